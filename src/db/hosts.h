/* SPDX-License-Identifier: MIT */
/* Reads and reorders the lists of hosts in a conninfo. */
#ifndef INBOXD_DB_HOSTS_H
#define INBOXD_DB_HOSTS_H

#include "base/buf.h"

/* Returns the list `keyword` of the conninfo or the environment, with its first n elements moved to
 * its end.  Returns NULL if that changes nothing.  The caller frees the result. */
char *db_rotate_list(const char *conninfo, const char *keyword, uint32_t n);

#endif
