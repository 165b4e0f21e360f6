/* SPDX-License-Identifier: MIT */
/* Takes a pointer apart. */
#include "message/nesting.h"

#include "base/fd.h"
#include "base/json.h"

size_t nesting_outer_size(const char *pointer)
{
	size_t n = 0;
	while (pointer[n] != '\0' &&
		(pointer[n] != '~' || (pointer[n + 1] != '/' && pointer[n + 1] != '\0')))
		n++;
	return n;
}

bool pointer_is_nested(const char *pointer)
{
	return pointer[nesting_outer_size(pointer)] != '\0';
}

const char *pointer_error(const char *pointer)
{
	const size_t n = nesting_outer_size(pointer);
	AUTO(free) char *outer = xstrndup(pointer, n);
	const char *why = json_pointer_error(outer);
	return why != NULL || pointer[n] == '\0' ? why : pointer_error(pointer + n + 1);
}
