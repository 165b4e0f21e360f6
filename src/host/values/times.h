/* SPDX-License-Identifier: MIT */
/* Rewrites a time or a duration so that PostgreSQL reads what its writer has meant.  Pure.
 *
 * The server's own parser guesses: it takes some numbers for dates, drops zones, and reverses the
 * sign of UTC+2.  So it gets only forms that it reads alike under all settings. */
#ifndef INBOXD_HOST_TIMES_H
#define INBOXD_HOST_TIMES_H

#include "base/buf.h"
#include "db/time_settings.h"
#include "db/types.h"

/* These two are returned if the value depends on a setting that is unknown. */
extern const char times_need_zone[], times_need_order[];

/* Appends the text for a parameter of one of the forms from DB_FORM_DATE to DB_FORM_TIMESTAMPTZ.
 * Returns NULL, or why the value is refused, which quotes nothing of it. */
const char *times_add(
	struct buf *out, struct bytes text, enum db_form form, struct db_time_settings settings);
/* Does the same for DB_FORM_INTERVAL. */
const char *times_add_duration(struct buf *out, struct bytes text);

#endif
