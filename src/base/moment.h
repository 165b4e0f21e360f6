/* SPDX-License-Identifier: MIT */
/* Reads points in time as people and programs write them.  Pure. */
#ifndef INBOXD_BASE_MOMENT_H
#define INBOXD_BASE_MOMENT_H

#include <stdbool.h>
#include <stdint.h>

/* Since 1970. */
struct moment {
	int64_t seconds;
	uint32_t nanoseconds;
};

/* A date of ISO 8601, with or without time and zone; without a zone it is UTC.  Also the forms of
 * HTTP, and those of Go, Java, JavaScript and .NET that have only one meaning. */
bool moment_parse_date(const char *text, struct moment *ret);

/* A number that may have a fraction and an exponent.  Its size tells the unit: below 10^11 seconds,
 * then milliseconds, from 10^14 microseconds, and from 10^17 nanoseconds. */
bool moment_parse_number(const char *text, struct moment *ret);

/* Either one.  Eight digits are a date if they can be one. */
static inline bool moment_parse(const char *text, struct moment *ret)
{
	return moment_parse_date(text, ret) || moment_parse_number(text, ret);
}

#endif
