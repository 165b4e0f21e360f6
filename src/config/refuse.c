/* SPDX-License-Identifier: MIT */
/* The error of a check, at the option that it is about. */
#include "base/fd.h"
#include "config/read.h"

void refuse_if(struct reading *r, const struct level *at, bool is_wrong, const char *option,
	const char *fmt, ...)
{
	const struct yaml_node *map = at->own;
	struct place place = at->place;
	char text[1400];
	if (!is_wrong)
		return;
	FORMAT_ARGUMENTS(text, fmt);
	AUTO(free) char *names = xstrdup(option);
	for (char *rest = names, *name;
		(name = strsep(&rest, ".")) != NULL && yaml_find(map, name) != NULL;) {
		place = yaml_key_place(map, name);
		map = yaml_find(map, name);
	}
	size_t mark = read_enter(r, option);
	read_error(r, place, "%s", text);
	read_leave(r, mark);
}
