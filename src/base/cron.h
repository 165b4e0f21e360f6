/* SPDX-License-Identifier: MIT */
/* Reads cron expressions, and finds their ticks in the time zone of the process. */
#ifndef INBOXD_BASE_CRON_H
#define INBOXD_BASE_CRON_H

#include "base/err.h"

#include <stdint.h>

enum { CRON_SECOND, CRON_MINUTE, CRON_HOUR, CRON_DAY, CRON_MONTH, CRON_WEEKDAY, CRON_FIELDS };

struct cron {
	uint64_t allowed[CRON_FIELDS]; /* Has a bit for each value.  Day 0 is the month's last. */
	bool takes_either_day;         /* Day and weekday are both restricted, so one must match. */
	/* It has ? or #, and weekdays as numbers, which Quartz counts differently. */
	bool may_be_quartz;
};

#define CRON_QUARTZ_WARNING "its weekday 1 is Monday, as in crontab, but Sunday in Quartz"
#define CRON_QUARTZ_NEXT "write the weekdays as names, such as mon-fri"

/* Takes five fields, six with seconds in front, or a word such as @daily.  An expression without
 * any tick is an error. */
enum rc cron_parse(const char *text, struct cron *ret, struct err *err) MUST_CHECK;

/* Returns the first tick after a Unix time.
 *
 * A schedule for every hour ignores changes of daylight saving time.  In any other one, skipped
 * local times have one tick at the change, and a repeated local time has only its first tick. */
int64_t cron_next(const struct cron *c, int64_t after_s);

/* Returns the last tick that is not later than a Unix time. */
int64_t cron_last(const struct cron *c, int64_t until_s);

#endif
