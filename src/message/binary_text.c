/* SPDX-License-Identifier: MIT */
/* Formats the floating-point numbers and timestamps of Protobuf and MessagePack. */
#include "message/binary_text.h"

#include <float.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

bool binary_add_real(struct buf *out, uint64_t pattern, unsigned bits, enum source_use use)
{
	const bool is_stored = use == SOURCE_AS_KEY || use == SOURCE_AS_FINGERPRINT;
	char text[40] = "";
	float single;
	double value;
	memcpy(&single, &(uint32_t){(uint32_t)pattern}, sizeof single);
	memcpy(&value, &pattern, sizeof value);
	value = bits == 32 ? (double)single : value;
	if (!isfinite(value)) {
		buf_add_str(out, isnan(value) ? "NaN" : value < 0 ? "-Infinity" : "Infinity");
		return false;
	}
	for (int digits = bits == 32 ? FLT_DIG : DBL_DIG; digits <= DBL_DECIMAL_DIG; digits++) {
		(void)snprintf(text, sizeof text, "%.*g", digits, value);
		if (!islessgreater(
			    bits == 32 ? (double)strtof(text, NULL) : strtod(text, NULL), value))
			break;
	}
	/* JavaScript sends large integers as floating-point numbers. */
	if (strstr(text, "e+") != NULL && value > -1e19 && value < 1e19)
		buf_addf(out, "%.0f", is_stored ? strtod(text, NULL) : value);
	else
		buf_add_str(out, text);
	return true;
}

bool binary_add_time(struct buf *out, int64_t seconds, uint64_t nanoseconds)
{
	struct tm t;
	if (nanoseconds > 999999999 || gmtime_r(&(time_t){seconds}, &t) == NULL ||
		t.tm_year < 1 - 1900 || t.tm_year > 9999 - 1900)
		return false;
	buf_addf(out, "%04d-%02d-%02dT%02d:%02d:%02d.%09uZ", t.tm_year + 1900, t.tm_mon + 1,
		t.tm_mday, t.tm_hour, t.tm_min, t.tm_sec, (unsigned)nanoseconds);
	return true;
}
