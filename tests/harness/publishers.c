/* SPDX-License-Identifier: MIT */
/* Finds rows, sections and blocks of code in docs/keys.md, and the sample messages. */
#include "publishers.h"

#include "base/buf.h"
#include "base/fd.h"

#define PAGE "../docs/keys.md"
#define SAMPLES "clients/publishers/samples.txt"

/* Returns a copy of the page's text from behind `begin` up to `end`, or up to the end of the
 * page. */
static char *page_part(const char *file, const char *begin, const char *end)
{
	static char page[1 << 16];
	AUTO(free) char *path = xasprintf("%s/%s", environment("INBOXD_TEST_SOURCES"), file);
	file_read(path, page, sizeof page);
	const char *from = strstr(page, begin);
	if (from == NULL)
		return NULL;
	from += strlen(begin);
	const char *to = strstr(from, end);
	return to != NULL ? xstrndup(from, (size_t)(to - from)) : xstrdup(from);
}

char *publisher_block(const char *publisher, const char *language)
{
	AUTO(free) char *heading = xasprintf("\n### %s\n", publisher);
	AUTO(free) char *fence = xasprintf("\n```%s\n", language);
	AUTO(free) char *section =
		page_part(strcmp(language, "text") == 0 ? SAMPLES : PAGE, heading, "\n##");
	const char *from = section != NULL ? strstr(section, fence) : NULL;
	if (from == NULL)
		return NULL;
	from += strlen(fence);
	const char *to = strstr(from, "\n```");
	return to != NULL ? xstrndup(from, (size_t)(to - from)) : NULL;
}

char *publisher_options(const char *publisher, const char *routes)
{
	static const char *const columns[] = {"key", "fingerprint", "route"};
	AUTO(free) char *first_cell = xasprintf("\n| [%s](", publisher);
	AUTO(free) char *row = page_part(PAGE, first_cell, "\n");
	AUTO(free) char *block = publisher_block(publisher, "yaml");
	AUTO(buf) struct buf options = {0};
	ck_assert_msg(row != NULL, "the table has no row for %s", publisher);
	char *rest = row;
	(void)strsep(&rest, "|");
	for (size_t i = 0; i < sizeof columns / sizeof columns[0] && rest != NULL; i++) {
		char *cell = strsep(&rest, "|");
		(void)strsep(&cell, "`");
		if (cell != NULL)
			buf_addf(&options, "    %s: %s\n", columns[i], strsep(&cell, "`"));
	}
	for (rest = block; rest != NULL;)
		buf_addf(&options, "    %s\n", strsep(&rest, "\n"));
	if (routes != NULL)
		buf_addf(&options, "    routes: {%s}\n", routes);
	return xstrdup(buf_str(&options));
}
