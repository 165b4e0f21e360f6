/* SPDX-License-Identifier: MIT */
/* docs/internals.md leads from the socket to the acknowledgement, function by function. */
#include "base/fd.h"

#include "unit.h"

#include <ctype.h>
#include <stdio.h>

static void read_whole(const char *path, struct buf *ret)
{
	struct err err;
	ck_assert_msg(fd_read_file(path, 1 << 20, ret, &err) == RC_OK, "%s", err.text);
}

/* A definition begins at the start of a line; calls are indented. */
static bool is_defined(const char *source, const char *function)
{
	size_t size = strlen(function);
	for (const char *at = source; (at = strstr(at, function)) != NULL; at += size) {
		const char *line = at;
		while (line > source && line[-1] != '\n')
			line--;
		if (at > line && strchr(" *", at[-1]) != NULL && at[size] == '(' &&
			isalpha((unsigned char)*line))
			return true;
	}
	return false;
}

START_TEST(each_function_on_the_way_of_a_message_is_in_the_file_that_the_page_names)
{
	AUTO(buf) struct buf page = {0};
	char path[128], function[64];
	size_t n = 0;
	read_whole("docs/internals.md", &page);
	for (const char *at = buf_str(&page); (at = strstr(at, "\n| `src/")) != NULL; at++) {
		AUTO(buf) struct buf source = {0};
		const int n_read = sscanf(at, "\n| `%127[^`]` | `%63[^`]` |", path, function);
		ck_assert_int_ge(n_read, 1);
		read_whole(path, &source);
		if (n_read == 1) /* The table of runners names only files. */
			continue;
		ck_assert_msg(is_defined(buf_str(&source), function),
			"docs/internals.md looks for %s in %s", function, path);
		n++;
	}
	ck_assert_uint_gt(n, 15);
}
END_TEST

UNIT_SUITE("consumer/internals",
	each_function_on_the_way_of_a_message_is_in_the_file_that_the_page_names)
