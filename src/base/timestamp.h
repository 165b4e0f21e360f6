/* SPDX-License-Identifier: MIT */
/* Parses timestamps in the formats that people and programs write. */
#ifndef INBOXD_BASE_TIMESTAMP_H
#define INBOXD_BASE_TIMESTAMP_H

#include <stdbool.h>
#include <stdint.h>

/* A timestamp counts from the Unix epoch. */
struct timestamp {
	int64_t seconds;
	uint32_t nanoseconds;
};

/* Parses an ISO 8601 date with optional time and zone; the default zone is UTC.  Also accepts the
 * formats of HTTP, and the unambiguous formats of Go, Java, JavaScript and .NET. */
bool timestamp_parse_date(const char *text, struct timestamp *ret);

/* Parses a number with optional fraction and exponent.  The unit is seconds below 10^11,
 * milliseconds below 10^14, microseconds below 10^17, and nanoseconds from there on. */
bool timestamp_parse_number(const char *text, struct timestamp *ret);

/* Parses a date or a number.  Eight digits are read as a date if they form a valid one. */
static inline bool timestamp_parse(const char *text, struct timestamp *ret)
{
	return timestamp_parse_date(text, ret) || timestamp_parse_number(text, ret);
}

#endif
