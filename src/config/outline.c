/* SPDX-License-Identifier: MIT */
/* A reader of names and values that never fails.  Where it is wrong about a broken file, it takes a
 * value for that of an unknown option, which is hidden. */
#include "config/outline.h"

#include "config/privacy.h"
#include "config/scalar.h"
#include "config/yaml_limits.h"

enum { LEVELS_MAX = YAML_DEPTH_MAX + 1 };

struct outline {
	char *p;
	const char *line;
	unsigned brackets; /* This many brackets are open. */
	bool is_line_new;  /* The line has only whitespace before p. */
	bool has_name;     /* The line, or the item in brackets, already has a name. */
	/* These are the names of the maps that enclose p. */
	size_t n;
	struct bytes names[LEVELS_MAX];
	struct {
		size_t column;
		unsigned brackets;
		bool has_value;
	} levels[LEVELS_MAX];
};

static bool is_blank(char c)
{
	return strchr(" \t\n", c) != NULL; /* The terminating NUL matches, too. */
}

/* Closes the maps to which an item in this column cannot belong. */
static void leave(struct outline *o, size_t column)
{
	while (o->n != 0 &&
		(o->brackets != 0 ? o->levels[o->n - 1].brackets >= o->brackets
				  : o->levels[o->n - 1].column >= column))
		o->n--;
}

static void take_name(struct outline *o, struct bytes name, size_t column)
{
	leave(o, column);
	o->n -= o->n == LEVELS_MAX;
	o->names[o->n] = name;
	o->levels[o->n].column = column;
	o->levels[o->n].brackets = o->brackets;
	o->levels[o->n++].has_value = false;
	o->has_name = true;
}

static void take_value(struct outline *o, char *text, size_t size)
{
	bool is_first = o->n == 0 || !o->levels[o->n - 1].has_value;
	privacy_hide(privacy_of(o->names, o->n, is_first), text, size);
	if (o->n != 0)
		o->levels[o->n - 1].has_value = true;
}

/* Reads a block scalar: the lines after "|" or ">" that are indented deeper than their name. */
static void take_block(struct outline *o)
{
	char *begin = strchrnul(o->p, '\n'), *end = begin;
	while (*end != '\0') {
		size_t indent = strspn(end + 1, " \t");
		if (!is_blank(end[1 + indent]) && indent <= o->levels[o->n - 1].column)
			break;
		end = strchrnul(end + 1, '\n');
	}
	begin += strspn(begin, " \t\n");
	if (begin < end)
		take_value(o, begin, (size_t)(end - begin));
	o->p = end;
}

/* In a broken file, a value that contains a colon may include the options that follow it. */
static void hide_swallowed(char *begin, const char *end)
{
	char *colon = memmem(begin, (size_t)(end - begin), ": ", 2);
	if (colon != NULL)
		privacy_hide(PRIVACY_SECRET, colon + 2, (size_t)(end - colon) - 2);
}

static void take_quoted(struct outline *o)
{
	const char quote = *o->p;
	const size_t column = (size_t)(o->p - o->line);
	char *begin = o->p + 1, *end = begin;
	while (strchr("\n", *end) == NULL && (*end != quote || (quote == '\'' && end[1] == quote)))
		end += *end == (quote == '"' ? '\\' : quote) && strchr("\n", end[1]) == NULL ? 2
											     : 1;
	o->p = end + (*end == quote);
	const size_t size = (size_t)(end - begin);
	char *next = o->p + strspn(o->p, " \t");
	if (*end == quote && *next == ':' && !o->has_name) {
		take_name(o, bytes_of(begin, size), column);
		o->p = next + 1;
		return;
	}
	if (*end != quote || strchr(",]}#\n", *next) == NULL)
		hide_swallowed(begin, end);
	take_value(o, begin, size);
}

/* Handles a line that lacks the colon after its name, and returns where the value begins. */
static char *take_lost_name(struct outline *o, char *begin, const char *end)
{
	const size_t column = (size_t)(begin - o->line);
	size_t n = strspn(begin, SCALAR_LETTERS "0123456789_-");
	if (o->n == 0)
		return begin;
	const enum privacy privacy = privacy_of(o->names, o->n, true);
	n = begin + n < end && strchr(":= ", begin[n]) != NULL ? n : 0;
	if (column > o->levels[o->n - 1].column &&
		(n == 0 || (privacy != PRIVACY_UNKNOWN && privacy != PRIVACY_TARGET)))
		return begin; /* The line is the value of the name above it. */
	take_name(o, bytes_of(begin, n), column);
	return n != 0 ? begin + n + 1 : begin;
}

static void take_plain(struct outline *o)
{
	char *begin = o->p, *end = begin + 1;
	for (; strchr(o->brackets != 0 ? "\n,[]{}" : "\n", *end) == NULL; end++)
		if ((!o->has_name && *end == ':' && is_blank(end[1])) ||
			(*end == '#' && is_blank(end[-1])))
			break;
	o->p = end + (*end == ':');
	const bool is_name = *end == ':';
	while (end > begin + 1 && is_blank(end[-1]))
		end--;
	if (is_name) {
		take_name(o, bytes_of(begin, (size_t)(end - begin)), (size_t)(begin - o->line));
		return;
	}
	if (o->is_line_new && o->brackets == 0)
		begin = take_lost_name(o, begin, end);
	hide_swallowed(begin, end);
	take_value(o, begin, (size_t)(end - begin));
}

/* An anchor is hidden like a value, because it may be a password that begins with "&". */
static void take_anchor(struct outline *o, size_t size)
{
	if (o->is_line_new && o->brackets == 0)
		leave(o, (size_t)(o->p - o->line));
	privacy_hide(privacy_of(o->names, o->n, true), o->p, size);
	o->p += size;
}

static void take_next(struct outline *o)
{
	const char c = *o->p;
	const size_t anchor = c == '&' ? 1 + strspn(o->p + 1, SCALAR_LETTERS "0123456789_-") : 0;
	if (anchor > 1 && is_blank(o->p[anchor])) {
		take_anchor(o, anchor);
	} else if (c == '#') {
		o->p = strchrnul(o->p, '\n');
	} else if (c == '-' && is_blank(o->p[1]) && !o->has_name) {
		leave(o, (size_t)(o->p++ - o->line) + 1);
	} else if (c == ':' && is_blank(o->p[1])) {
		o->p++;
	} else if (c == '[' || c == '{') {
		o->brackets++;
		o->has_name = false;
		o->p++;
	} else if (o->brackets != 0 && strchr(",]}", c) != NULL) {
		leave(o, 0);
		o->brackets -= c != ',';
		o->has_name = c != ',';
		o->p++;
	} else if ((c == '|' || c == '>') && o->brackets == 0 && o->n != 0 &&
		is_blank(o->p[strspn(o->p, "|>+-0123456789")])) {
		take_block(o);
	} else if (c == '"' || c == '\'') {
		take_quoted(o);
	} else {
		take_plain(o);
	}
	o->is_line_new = false;
}

void outline_hide(char *text)
{
	struct outline o = {.line = text, .is_line_new = true};
	for (o.p = text; *o.p != '\0';) {
		if (*o.p == '\n') {
			o.line = o.p + 1;
			o.is_line_new = true;
			o.has_name = false;
		}
		if (is_blank(*o.p))
			o.p++;
		else
			take_next(&o);
	}
}
