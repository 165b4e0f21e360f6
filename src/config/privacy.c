/* SPDX-License-Identifier: MIT */
/* Decides which parts of a value may be shown, and hides the rest in values and in whole files. */
#include "config/privacy.h"

#include "base/fd.h"
#include "config/mask.h"
#include "config/schema.h"
#include "config/yaml_limits.h"

#define DIGITS "0123456789"
#define SMALL "abcdefghijklmnopqrstuvwxyz"
#define NAME SCALAR_LETTERS DIGITS "_"

/* ---- places ---------------------------------------------------------------------------------- */

/* Lists the options of the bundled handlers.  Any other option of a handler may hold a secret. */
static const struct {
	const char *name;
	enum privacy privacy;
} handler_options[] = {
	{"statement", PRIVACY_OPEN},
	{"statements", PRIVACY_OPEN},
	{"parameters", PRIVACY_OPEN},
	{"on_no_rows", PRIVACY_OPEN},
	{"typed", PRIVACY_OPEN},
	{"compare", PRIVACY_OPEN},
	{"result", PRIVACY_OPEN},
	{"publish", PRIVACY_OPEN},
	{"exit_codes", PRIVACY_OPEN},
	{"method", PRIVACY_OPEN},
	{"statuses", PRIVACY_OPEN},
	{"header_files", PRIVACY_OPEN},
	{"directory", PRIVACY_PATH},
	{"tls", PRIVACY_PATH},
	{"command", PRIVACY_TARGET},
	{"reconcile", PRIVACY_TARGET},
	{"url", PRIVACY_TARGET},
	{"proxy", PRIVACY_TARGET},
	{"environment", PRIVACY_PASSED},
	{"headers", PRIVACY_PASSED},
};

static enum privacy of_handler_option(struct bytes name, bool is_first)
{
	for (size_t i = 0; i < sizeof handler_options / sizeof handler_options[0]; i++) {
		enum privacy privacy = handler_options[i].privacy;
		if (bytes_equal(name, bytes_str(handler_options[i].name)))
			return privacy == PRIVACY_TARGET && !is_first ? PRIVACY_ARGUMENT : privacy;
	}
	return PRIVACY_UNKNOWN;
}

/* Searches all sections and maps, because errors also show options that stand in the wrong
 * place. */
static const struct option *find_option(struct bytes name)
{
	for (enum section_id id = 0; id < SECTION_COUNT; id++) {
		const struct section *s = schema_section(id);
		for (const struct option *o = s->options; o < s->options + s->n; o++) {
			const char *dot = strchrnul(o->name, '.');
			if (bytes_equal(name, bytes_of(o->name, (size_t)(dot - o->name))) ||
				(*dot != '\0' && bytes_equal(name, bytes_str(dot + 1))))
				return o;
		}
	}
	return NULL;
}

enum privacy privacy_of(const struct bytes *names, size_t n, bool is_first)
{
	const struct option *o = NULL;
	if (n != 0 && bytes_match(names[0], "x-*")) /* An alias may copy the value to any option. */
		return PRIVACY_SECRET;
	for (size_t i = 0; i < n; i++) {
		if (o != NULL && o->type == OPTION_MANY &&
			/* The name of a broker, database, consumer or route is skipped. */
			++i == n)
			return PRIVACY_UNKNOWN;
		o = find_option(names[i]);
		if (o == NULL)
			return PRIVACY_UNKNOWN;
		if (o->type == OPTION_FREE)
			return i + 1 < n ? of_handler_option(names[i + 1], is_first)
					 : PRIVACY_UNKNOWN;
		if (strcmp(o->name, "headers") == 0)
			return PRIVACY_PASSED;
		if (o->type == OPTION_ARGUMENTS || o->type == OPTION_SQLSTATES ||
			o->type == OPTION_NAMED_SOURCES)
			return PRIVACY_OPEN;
	}
	if (o == NULL)
		return PRIVACY_OPEN;
	if ((o->flags & OPTION_SECRET) != 0)
		return PRIVACY_SECRET;
	/* A string in the place of a section is probably an address. */
	if (o->type == OPTION_URL || o->type == OPTION_ONE || o->type == OPTION_MANY)
		return PRIVACY_TARGET;
	return o->type == OPTION_URIS        ? PRIVACY_URI
		: o->type == OPTION_CONNINFO ? PRIVACY_CONNINFO
					     : PRIVACY_OPEN;
}

/* ---- values ---------------------------------------------------------------------------------- */

static void hide(char *from, size_t size)
{
	for (size_t i = 0; i < size; i++)
		from[i] = from[i] == '\n' ? '\n' : MASK_BYTE;
}

/* Returns the length of the ${NAME} that the text begins with, or 0. */
static size_t variable_size(const char *text)
{
	size_t n = strncmp(text, "${", 2) == 0 ? 2 + strspn(text + 2, NAME) : 0;
	return n != 0 && text[n] == '}' ? n + 1 : 0;
}

/* A value is harmless if it is very short, a small number or quantity, a boolean, or a plain
 * path. */
static bool is_harmless(const char *text)
{
	size_t digits = 0;
	uint64_t ignored;
	for (const char *p = text; *p != '\0'; p++)
		digits += strchr(DIGITS, *p) != NULL;
	if (digits <= 5 && text[strspn(text, DIGITS)] == '\0')
		return true;
	for (enum scalar_kind kind = SCALAR_PERCENT; digits <= 5 && kind <= SCALAR_SIZE; kind++)
		if (scalar_read(kind, text, &ignored) == NULL)
			return true;
	return strlen(text) <= 4 || scalar_is_word_of_yaml(text) ||
		(text[0] == '/' && text[strspn(text, SMALL DIGITS "/_-.")] == '\0');
}

/* Accepts very short values, flags and placeholders: "eu", "--verbose", "{header:tenant}". */
static bool is_without_content(const char *text)
{
	enum { FLAG_MAX = 20 };
	const size_t size = strlen(text);
	if (size <= 3)
		return true;
	if (strncmp(text, "--", 2) == 0)
		return size <= FLAG_MAX && strspn(text, SMALL "-") == size;
	return text[0] == '{' && strcspn(text, "}") + 1 == size &&
		(strspn(text + 1, SMALL "_") + 2 == size || strncmp(text, "{json:", 6) == 0 ||
			strncmp(text, "{header:", 8) == 0 || strncmp(text, "{property:", 10) == 0);
}

/* Accepts the arguments that say which program an interpreter runs, such as "dist/main.js". */
static bool is_script(const char *text)
{
	static const char *const ends[] = {".js", ".mjs", ".cjs", ".ts", ".py", ".php", ".rb",
		".pl", ".sh", ".jar", "bin/console", "inboxd.celery"};
	const size_t size = strlen(text);
	for (size_t i = 0; i < sizeof ends / sizeof ends[0]; i++)
		if (size >= strlen(ends[i]) && strcmp(text + size - strlen(ends[i]), ends[i]) == 0)
			return text[0] != '-' && strspn(text, NAME "/-.") == size;
	return strcmp(text, "inboxd:consume") == 0;
}

static bool is_shown_whole(enum privacy privacy, const char *value)
{
	if (privacy == PRIVACY_ARGUMENT && is_script(value))
		return true;
	if (privacy == PRIVACY_PATH)
		return value[0] == '/' || variable_size(value) != 0;
	if (privacy == PRIVACY_UNKNOWN)
		return is_harmless(value);
	return privacy != PRIVACY_SECRET && is_without_content(value);
}

/* Accepts path segments such as "orders", "v2" and "{json:/id}", but not the token of a webhook. */
static bool is_plain_segment(const char *text, size_t size)
{
	enum { WORD_MAX = 20 };
	size_t letters = strspn(text, SMALL "-_.");
	if (text[0] == '{')
		return strcspn(text, "}") + 1 == size;
	return variable_size(text) == size || (letters == size && size <= WORD_MAX) ||
		(text[0] == 'v' && size <= 3 && 1 + strspn(text + 1, DIGITS) == size);
}

static void hide_segments(char *path, const char *end)
{
	while (path < end && *path == '/') {
		char *segment = ++path;
		for (bool is_inside = false; path < end && (*path != '/' || is_inside); path++)
			is_inside = *path == '{' || (is_inside && *path != '}');
		if (path != segment && !is_plain_segment(segment, (size_t)(path - segment)))
			hide(segment, (size_t)(path - segment));
	}
}

/* Hides the values in the query of a URL, and keeps the names of the parameters. */
static void hide_query(char *query)
{
	while (*query != '\0') {
		char *name = query + 1;
		size_t size = strcspn(name, "&"), n = strcspn(name, "=&");
		n = n < size ? n + 1 : 0;
		if (variable_size(name + n) != size - n)
			hide(name + n, size - n);
		query = name + size;
	}
}

/* A password may contain any character that should have been escaped, so the host follows the last
 * "@".  A user may be a token, except for a broker. */
static void hide_url(char *text, bool is_broker)
{
	char *scheme_end = strstr(text, "://");
	char *user = scheme_end != NULL ? scheme_end + 3 : text, *at = strrchr(user, '@');
	char *query = user + strcspn(user, "?#"), *path = user + strcspn(user, "/?#");
	char *colon = user + strcspn(user, ":@");
	if (at != NULL && (at < path || colon < path)) {
		char *from = !is_broker ? user : *colon == ':' ? colon + 1 : at;
		if (at > query) /* The "@" may belong to the query, so all the rest is hidden. */
			at += strlen(at);
		hide(from, (size_t)(at - from));
		query = at + strcspn(at, "?#");
		path = at + strcspn(at, "/?#");
	}
	if (!is_broker && (scheme_end != NULL || variable_size(text) != 0))
		hide_segments(path, query);
	hide_query(query);
}

static void hide_target(char *text)
{
	char *rest = text + strcspn(text, " \t\n");
	const char blank = *rest;
	*rest = '\0';
	hide_url(text, false);
	*rest = blank;
	if (blank != '\0')
		hide(rest + 1, strlen(rest + 1));
}

/* Hides keys and custom settings in a conninfo: scram_client_key=…, options='-c app.name=…'. */
static void hide_settings(char *text)
{
	for (char *p = text; *p != '\0';) {
		size_t n = strspn(p, NAME ".");
		bool is_private =
			memchr(p, '.', n) != NULL || (n > 4 && strncmp(p + n - 4, "_key", 4) == 0);
		p += n != 0 ? n : 1;
		size_t sign = *p == '=' ? 1 : strncasecmp(p, "%3D", 3) == 0 ? 3 : 0;
		if (!is_private || sign == 0)
			continue;
		p += sign;
		char *end = p + (*p == '\'');
		while (strchr(" \t\n&'", *end) == NULL)
			end += *end == '\\' && end[1] != '\0' ? 2 : 1;
		hide(p, (size_t)(end - p));
		p = end;
	}
}

void privacy_hide(enum privacy privacy, char *text, size_t size)
{
	if (privacy == PRIVACY_OPEN)
		return;
	AUTO(free) char *value = xstrndup(text, size);
	if (variable_size(value) == size)
		return;
	if (privacy == PRIVACY_CONNINFO)
		hide_settings(value);
	else if (privacy == PRIVACY_URI)
		hide_url(value, true);
	else if (privacy == PRIVACY_TARGET)
		hide_target(value);
	else if (!is_shown_whole(privacy, value))
		hide(value, size);
	memcpy(text, value, size);
}

void privacy_show(enum privacy privacy, const char *text, struct buf *out)
{
	AUTO(free) char *hidden = xstrdup(text);
	privacy_hide(privacy, hidden, strlen(hidden));
	mask_more(text, hidden, out);
}

/* ---- whole files ----------------------------------------------------------------------------- */

enum { LEVELS_MAX = YAML_DEPTH_MAX + 1 };

/* The scanner finds names and values in any text, and never fails.  Where it misreads a broken
 * file, it assigns a value to an unknown option, so that the value is hidden. */
struct scanner {
	char *p;
	const char *line;
	unsigned brackets; /* Counts the open brackets. */
	bool is_line_new;  /* The line has only whitespace before p. */
	bool has_name;     /* The line, or the item in brackets, already has a name. */
	/* `names` holds the names of the n maps that enclose the scanner's position. */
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
	return strchr(" \t\n", c) != NULL; /* strchr also matches the terminating NUL. */
}

/* Closes the maps to which an item in this column cannot belong. */
static void leave(struct scanner *s, size_t column)
{
	while (s->n != 0 &&
		(s->brackets != 0 ? s->levels[s->n - 1].brackets >= s->brackets
				  : s->levels[s->n - 1].column >= column))
		s->n--;
}

static void take_name(struct scanner *s, struct bytes name, size_t column)
{
	leave(s, column);
	s->n -= s->n == LEVELS_MAX;
	s->names[s->n] = name;
	s->levels[s->n].column = column;
	s->levels[s->n].brackets = s->brackets;
	s->levels[s->n++].has_value = false;
	s->has_name = true;
}

static void take_value(struct scanner *s, char *text, size_t size)
{
	bool is_first = s->n == 0 || !s->levels[s->n - 1].has_value;
	privacy_hide(privacy_of(s->names, s->n, is_first), text, size);
	if (s->n != 0)
		s->levels[s->n - 1].has_value = true;
}

/* Reads a block scalar: the lines after "|" or ">" that are indented deeper than their name. */
static void take_block(struct scanner *s)
{
	char *begin = strchrnul(s->p, '\n'), *end = begin;
	while (*end != '\0') {
		size_t indent = strspn(end + 1, " \t");
		if (!is_blank(end[1 + indent]) && indent <= s->levels[s->n - 1].column)
			break;
		end = strchrnul(end + 1, '\n');
	}
	begin += strspn(begin, " \t\n");
	if (begin < end)
		take_value(s, begin, (size_t)(end - begin));
	s->p = end;
}

/* In a broken file, a value that contains a colon may include the options that follow it. */
static void hide_swallowed(char *begin, const char *end)
{
	char *colon = memmem(begin, (size_t)(end - begin), ": ", 2);
	if (colon != NULL)
		privacy_hide(PRIVACY_SECRET, colon + 2, (size_t)(end - colon) - 2);
}

static void take_quoted(struct scanner *s)
{
	const char quote = *s->p;
	const size_t column = (size_t)(s->p - s->line);
	char *begin = s->p + 1, *end = begin;
	while (strchr("\n", *end) == NULL && (*end != quote || (quote == '\'' && end[1] == quote)))
		end += *end == (quote == '"' ? '\\' : quote) && strchr("\n", end[1]) == NULL ? 2
											     : 1;
	s->p = end + (*end == quote);
	const size_t size = (size_t)(end - begin);
	char *next = s->p + strspn(s->p, " \t");
	if (*end == quote && *next == ':' && !s->has_name) {
		take_name(s, bytes_of(begin, size), column);
		s->p = next + 1;
		return;
	}
	if (*end != quote || strchr(",]}#\n", *next) == NULL)
		hide_swallowed(begin, end);
	take_value(s, begin, size);
}

/* Handles a line that lacks the colon after its name, and returns where the value begins. */
static char *take_lost_name(struct scanner *s, char *begin, const char *end)
{
	const size_t column = (size_t)(begin - s->line);
	size_t n = strspn(begin, SCALAR_LETTERS "0123456789_-");
	if (s->n == 0)
		return begin;
	const enum privacy privacy = privacy_of(s->names, s->n, true);
	n = begin + n < end && strchr(":= ", begin[n]) != NULL ? n : 0;
	if (column > s->levels[s->n - 1].column &&
		(n == 0 || (privacy != PRIVACY_UNKNOWN && privacy != PRIVACY_TARGET)))
		return begin; /* The line is the value of the name above it. */
	take_name(s, bytes_of(begin, n), column);
	return n != 0 ? begin + n + 1 : begin;
}

static void take_plain(struct scanner *s)
{
	char *begin = s->p, *end = begin + 1;
	for (; strchr(s->brackets != 0 ? "\n,[]{}" : "\n", *end) == NULL; end++)
		if ((!s->has_name && *end == ':' && is_blank(end[1])) ||
			(*end == '#' && is_blank(end[-1])))
			break;
	s->p = end + (*end == ':');
	const bool is_name = *end == ':';
	while (end > begin + 1 && is_blank(end[-1]))
		end--;
	if (is_name) {
		take_name(s, bytes_of(begin, (size_t)(end - begin)), (size_t)(begin - s->line));
		return;
	}
	if (s->is_line_new && s->brackets == 0)
		begin = take_lost_name(s, begin, end);
	hide_swallowed(begin, end);
	take_value(s, begin, (size_t)(end - begin));
}

/* An anchor is hidden like a value, because it may be a password that begins with "&". */
static void take_anchor(struct scanner *s, size_t size)
{
	if (s->is_line_new && s->brackets == 0)
		leave(s, (size_t)(s->p - s->line));
	privacy_hide(privacy_of(s->names, s->n, true), s->p, size);
	s->p += size;
}

static void take_next(struct scanner *s)
{
	const char c = *s->p;
	const size_t anchor = c == '&' ? 1 + strspn(s->p + 1, SCALAR_LETTERS "0123456789_-") : 0;
	if (anchor > 1 && is_blank(s->p[anchor])) {
		take_anchor(s, anchor);
	} else if (c == '#') {
		s->p = strchrnul(s->p, '\n');
	} else if (c == '-' && is_blank(s->p[1]) && !s->has_name) {
		leave(s, (size_t)(s->p++ - s->line) + 1);
	} else if (c == ':' && is_blank(s->p[1])) {
		s->p++;
	} else if (c == '[' || c == '{') {
		s->brackets++;
		s->has_name = false;
		s->p++;
	} else if (s->brackets != 0 && strchr(",]}", c) != NULL) {
		leave(s, 0);
		s->brackets -= c != ',';
		s->has_name = c != ',';
		s->p++;
	} else if ((c == '|' || c == '>') && s->brackets == 0 && s->n != 0 &&
		is_blank(s->p[strspn(s->p, "|>+-0123456789")])) {
		take_block(s);
	} else if (c == '"' || c == '\'') {
		take_quoted(s);
	} else {
		take_plain(s);
	}
	s->is_line_new = false;
}

void privacy_hide_file(char *text)
{
	struct scanner s = {.line = text, .is_line_new = true};
	for (s.p = text; *s.p != '\0';) {
		if (*s.p == '\n') {
			s.line = s.p + 1;
			s.is_line_new = true;
			s.has_name = false;
		}
		if (is_blank(*s.p))
			s.p++;
		else
			take_next(&s);
	}
}
