/* SPDX-License-Identifier: MIT */
/* The table of limits in inboxd(8) says what the code does. */
#include "base/fd.h"
#include "config/config.h"

#include "fixture.h"
#include "unit.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>

static char *read_whole(const char *path)
{
	AUTO(buf) struct buf text = {0};
	struct err err;
	ck_assert_msg(fd_read_file(path, 1 << 20, &text, &err) == RC_OK, "%s", err.text);
	return xstrdup(buf_str(&text));
}

/* Returns the lines of the table of limits, which the caller frees. */
static char *read_table(void)
{
	AUTO(free) char *manual = read_whole("docs/inboxd.8.md");
	const char *begin = strstr(manual, "\n### Sizes and numbers\n");
	ck_assert_ptr_nonnull(begin);
	return xstrndup(begin, (size_t)(strstr(begin + 1, "\n#") - begin));
}

/* Returns the limit that a row states, converted to bytes or seconds if it has a unit. */
static uint64_t limit_in_row(const char *row)
{
	char *unit;
	const uint64_t n = strtoull(strstr(row, " | ") + 3, &unit, 10);
	ck_assert_msg(n != 0, "%s", row);
	return n *
		(strncmp(unit, " KiB", 4) == 0                  ? 1 << 10
				: strncmp(unit, " MiB", 4) == 0 ? 1 << 20
				: strncmp(unit, " h ", 3) == 0  ? 3600
								: 1);
}

/* `place` names a file and a string in it.  A number follows that string, or two with an
 * operator. */
static uint64_t limit_in_code(const char *place)
{
	AUTO(free) char *path = xstrndup(place, strcspn(place, " "));
	AUTO(free) char *code = read_whole(path);
	const char *before = place + strlen(path) + 1;
	for (char *p = code; (p = strstr(p, before)) != NULL;) {
		p += strlen(before);
		const uint64_t n = strtoull(p + strspn(p, " ("), &p, 10);
		const uint64_t other = strtoull(p + strspn(p, " <*-"), NULL, 10);
		if (n != 0)
			return strncmp(p, " <<", 3) == 0   ? n << other
				: strncmp(p, " *", 2) == 0 ? n * other
				: strncmp(p, " -", 2) == 0 ? n - other
							   : n;
	}
	ck_abort_msg("there is no number behind %s", place);
}

START_TEST(each_row_has_the_number_of_the_code)
{
	AUTO(free) char *table = read_table();
	size_t rows = 0;
	for (char *rest = table, *line; (line = strsep(&rest, "\n")) != NULL;) {
		if (strncmp(line, "| ", 2) != 0 || strstr(line, "| limit |") != NULL)
			continue;
		const char *comment = strstr(line, "<!-- ");
		ck_assert_msg(comment != NULL, "no comment names the code of %s", line);
		for (rows++; comment != NULL; comment = strstr(comment, "<!-- ")) {
			comment += strlen("<!-- ");
			AUTO(free) char *place =
				xstrndup(comment, (size_t)(strstr(comment, " -->") - comment));
			ck_assert_msg(strcmp(place, "library") == 0 ||
					limit_in_code(place) == limit_in_row(line),
				"%s differs from %s", line, place);
		}
	}
	ck_assert_uint_gt(rows, 30);
}
END_TEST

#define START "consumers:\n  a:\n    queue: q\n    handler: h\n"

/* A configuration has `begin`, then `item` for each unit, `end`, and `closing` for each unit. */
static const struct {
	const char *row, *begin, *item, *end, *closing;
	size_t given; /* Counts the units that `begin` and `end` already contain. */
} makers[] = {
	{"one file", START "#", "x", "\n", "", sizeof START + 1},
	{"nesting depth", START "    options: ", "{a: ", "1", "}", 3},
	{"bytes of a name", START "    identity: ", "x", "", ""},
	{"name of a queue's argument", START "    topology: {arguments: {x-", "x", ": 1}}", "", 2},
	{"sources of a key", START "    key: [", "json:/a%zu, ", "message_id]", "", 1},
	{"sources of a key", START "    fingerprint: [", "json:/a%zu, ", "json:/b]", "", 1},
	{"delays;", START "    retry: {delays: [", "1s, ", "1s]}", "", 1},
	{"delays;", START "broker: {uri: [", "'amqp://h%zu', ", "'amqp://h']}", "", 1},
	{"delays;", START "handlers: {directory: [", "/d%zu, ", "/d]}", "", 1},
};

static bool is_accepted(size_t maker, uint64_t units, struct buf *errors)
{
	AUTO(buf) struct buf text = {0};
	const char *item = makers[maker].item, *number = strstr(item, "%zu");
	buf_add_str(&text, makers[maker].begin);
	for (size_t i = makers[maker].given; i < units; i++)
		if (number != NULL)
			buf_addf(&text, "%.*s%zu%s", (int)(number - item), item, i, number + 3);
		else
			buf_add_str(&text, item);
	buf_add_str(&text, makers[maker].end);
	for (size_t i = makers[maker].given; i < units; i++)
		buf_add_str(&text, makers[maker].closing);
	char directory[] = "/tmp/inboxd-limits-XXXXXX";
	ck_assert_ptr_nonnull(mkdtemp(directory));
	AUTO(free) char *path = xasprintf("%s/inboxd.yaml", directory);
	AUTO(fd) int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	ck_assert(fd_write_all(fd, text.data, text.size));
	buf_clear(errors);
	struct config *c = config_load(path, errors);
	const bool is_good = c != NULL;
	config_free(c);
	ck_assert(unlink(path) == 0 && rmdir(directory) == 0);
	return is_good;
}

START_TEST(a_configuration_may_reach_each_limit_and_an_error_beyond_names_it)
{
	AUTO(free) char *table = read_table();
	AUTO(buf) struct buf errors = {0};
	for (size_t i = 0; i < sizeof makers / sizeof makers[0]; i++) {
		AUTO(free) char *start = xasprintf("| %s", makers[i].row);
		const char *row = strstr(table, start);
		ck_assert_msg(row != NULL, "%s", start);
		const uint64_t limit = limit_in_row(row);
		const char *cell = strstr(row, " | ") + 2;
		AUTO(free) char *number = xstrndup(cell, (size_t)(strstr(cell, " | ") - cell));
		ck_assert_msg(is_accepted(i, limit, &errors), "%s: %s", start, buf_str(&errors));
		ck_assert_msg(!is_accepted(i, 10 * limit, &errors), "%s", start);
		ck_assert_msg(!is_accepted(i, limit + 1, &errors), "%s", start);
		ck_assert_msg(strstr(buf_str(&errors), number) != NULL, "%s", buf_str(&errors));
	}
}
END_TEST

UNIT_SUITE_TIMEOUT(60, "config/fixed_limits", each_row_has_the_number_of_the_code,
	a_configuration_may_reach_each_limit_and_an_error_beyond_names_it)
