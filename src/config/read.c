/* SPDX-License-Identifier: MIT */
/* Options of one value, and the errors about them. */
#include "config/read.h"

#include "base/fd.h"
#include "config/service.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <strings.h>

/* A scalar is checked after read_is_scalar. */
typedef bool check_scalar(struct reading *r, const struct option *o, struct yaml_node *node);
static check_scalar check_text, check_name, check_handler, check_identifier, check_path, check_uri,
	check_url, check_address, check_number, check_range, check_word, check_bool;

static const struct type {
	const char *what;
	check_scalar *check;   /* NULL: a list or a map */
	size_t size;           /* of a number's field; 0: a text */
	enum scalar_kind kind; /* how a number is written */
} types[OPTION_TYPE_COUNT] = {
	[OPTION_TEXT] = {"a string", check_text},
	[OPTION_NAME] = {"a name: " SCALAR_NAME_HINT, check_name},
	[OPTION_HANDLER] = {"the bare name of a handler", check_handler},
	[OPTION_IDENTIFIER] = {"an SQL identifier: letters, digits and \"_\", at most 63",
		check_identifier},
	[OPTION_PATH] = {"a path", check_path},
	[OPTION_DIRECTORY] = {"a path", check_path},
	[OPTION_WORD_TEXT] = {NULL, check_word},
	[OPTION_CONNINFO] = {"a connection string", check_text},
	[OPTION_URI] = {"a URI", check_uri},
	[OPTION_URL] = {"a URL", check_url},
	[OPTION_ADDRESS] = {"PORT or ADDRESS:PORT", check_address},
	[OPTION_SOURCE] = {"a source", check_text},
	[OPTION_RANGE] = {"a whole number", check_range},
	[OPTION_COUNT] = {"a whole number", check_number, sizeof(uint32_t), SCALAR_COUNT},
	[OPTION_PERCENT] = {"a percentage", check_number, sizeof(uint32_t), SCALAR_PERCENT},
	[OPTION_SECONDS] = {"a duration", check_number, sizeof(uint32_t), SCALAR_DURATION},
	[OPTION_DURATION] = {"a duration", check_number, sizeof(uint32_t), SCALAR_DURATION},
	[OPTION_SIZE] = {"a size", check_number, sizeof(uint64_t), SCALAR_SIZE},
	[OPTION_WORD] = {NULL, check_word, sizeof(unsigned)},
	[OPTION_BOOL] = {"true or false", check_bool, sizeof(bool)},
	[OPTION_PATHS] = {"a path or a list of paths"},
	[OPTION_TEXTS] = {"a string or a list of strings"},
	[OPTION_URIS] = {"a URI or a list of URIs"},
	[OPTION_SOURCES] = {"a source or a list of sources"},
	[OPTION_DURATIONS] = {"a list of durations, each", .kind = SCALAR_DURATION},
	[OPTION_NAMED_SOURCES] = {"a map of names to sources"},
	[OPTION_SQLSTATES] = {"a map of SQLSTATEs or their classes to retry, wait, reject or done"},
	[OPTION_ARGUMENTS] = {"a map of arguments"},
	[OPTION_BINDINGS] = {"a list of {exchange, routing_key}"},
	[OPTION_FREE] = {"a map"},
};

/* ---- errors -------------------------------------------------------------------------------- */

size_t read_enter(struct reading *r, const char *name)
{
	size_t mark = r->path.size;
	if (mark != 0)
		buf_add_byte(&r->path, '.');
	diag_quote(&r->path, name, DIAG_QUOTED_MAX);
	return mark;
}

void read_leave(struct reading *r, size_t mark)
{
	r->path.size = mark;
}

bool read_error(struct reading *r, struct place place, const char *fmt, ...)
{
	char text[1400];
	FORMAT_ARGUMENTS(text, fmt);
	if (!r->is_quiet)
		diag_add(r->diags, place, "%s%s%s", buf_str(&r->path), text[0] == ':' ? "" : " ",
			text);
	return false;
}

bool read_end(struct reading *r, struct buf *errors)
{
	bool is_fine = r->diags->n == 0;
	diags_print(r->diags, errors);
	diags_done(r->diags);
	buf_done(&r->path);
	return is_fine;
}

void read_describe(const struct option *o, struct buf *out)
{
	const struct type *t = &types[o->type];
	bool is_number =
		t->check == check_number || o->type == OPTION_DURATIONS || o->type == OPTION_RANGE;
	for (const char *const *w = o->words; w != NULL && *w != NULL; w++)
		buf_addf(out, "%s%s", w == o->words ? "" : w[1] != NULL ? ", " : " or ", *w);
	if (o->words == NULL)
		buf_add_str(out, t->what);
	if (o->type == OPTION_TEXT && o->max != NO_MOST)
		buf_addf(out, " of %" PRIu64 " to %" PRIu64 " bytes", o->min, o->max);
	if (is_number && (o->min != 0 || o->max != NO_MOST)) {
		buf_add_str(out, " from ");
		scalar_add(out, t->kind, o->min);
	}
	if (is_number && o->max != NO_MOST) {
		buf_add_str(out, " to ");
		scalar_add(out, t->kind, o->max);
	}
	if (o->type == OPTION_RANGE)
		buf_add_str(out, ", a range such as 2..8");
	if (o->zero != NULL)
		buf_addf(out, ", or %s", o->zero);
}

const char *read_quote(struct reading *r, const struct option *o, const struct yaml_node *node)
{
	if (node->kind == NODE_LIST || node->kind == NODE_MAP)
		return node->kind == NODE_LIST ? "a list" : "a map";
	if ((o->flags & OPTION_SECRET) != 0 || o->type == OPTION_URI || o->type == OPTION_URL ||
		o->type == OPTION_CONNINFO)
		return "this value";
	if (node->text[0] == '\0')
		return "an empty text";
	return arena_printf(&r->pool->memory, "\"%s\"%s",
		diag_quoted(&r->pool->memory, node->written != NULL ? node->written : node->text),
		node->written != NULL ? " with the variable's value" : "");
}

char *read_help(struct reading *r, const struct option *o)
{
	return arena_printf(&r->pool->memory, "%s: %s", o->name, o->help);
}

bool read_must_be(
	struct reading *r, const struct option *o, const struct yaml_node *node, const char *hint)
{
	AUTO(buf) struct buf what = {0};
	const char *def = o->def != NULL ? o->def : o->computed;
	read_describe(o, &what);
	if (hint == NULL)
		hint = def != NULL ? arena_printf(&r->pool->memory, "the default is %s", def) : "";
	return read_error(r, node->place, "must be %s, not %s\n%s", buf_str(&what),
		read_quote(r, o, node), hint);
}

/* ---- any value ----------------------------------------------------------------------------- */

/* place: of a value that is left out, which is behind its colon. */
static bool is_before_comment(struct place place)
{
	const char *p = place.file->text;
	for (uint32_t line = 1; line < place.line && strchr(p, '\n') != NULL; line++)
		p = strchr(p, '\n') + 1;
	p += strcspn(p, ":\n");
	return *p == ':' && p[1 + strspn(p + 1, " \t")] == '#';
}

bool read_is_scalar(struct reading *r, const struct option *o, const struct yaml_node *node)
{
	if (node->is_broken || node->kind == NODE_SCALAR)
		return !node->is_broken;
	if (node->kind != NODE_NULL)
		return read_must_be(r, o, node, read_help(r, o));
	if (node->text[0] != '\0')
		return read_error(r, node->place,
			"has no value\n%s means no value; put it in quotes if the text is meant",
			node->text);
	if (is_before_comment(node->place))
		return read_error(r, node->place,
			"has no value\n# begins a comment; put the value in quotes if it begins "
			"with one");
	return read_error(r, node->place, "has no value\ngive it one, or remove the line%s%s",
		o->def != NULL ? ": the default is " : "", o->def != NULL ? o->def : "");
}

bool read_scalar(struct reading *r, const struct option *o, struct yaml_node *node)
{
	return read_is_scalar(r, o, node) && types[o->type].check(r, o, node);
}

bool read_value(struct reading *r, const struct option *o, struct yaml_node *node, void *field)
{
	const struct type *t = &types[o->type];
	if (!read_scalar(r, o, node))
		return false;
	if (t->size == 0)
		*(char **)field = node->text;
	else if (t->size == sizeof(bool))
		*(bool *)field = node->number != 0;
	else if (t->size == sizeof(uint32_t))
		*(uint32_t *)field = (uint32_t)node->number; /* max is within */
	else
		*(uint64_t *)field = (uint64_t)node->number;
	return true;
}

/* ---- numbers and words --------------------------------------------------------------------- */

static bool check_number(struct reading *r, const struct option *o, struct yaml_node *node)
{
	enum scalar_kind kind = types[o->type].kind;
	uint64_t value = 0, unit = o->type == OPTION_SECONDS ? 1000 : 1;
	node->number = 0;
	node->is_literal = true;
	if (o->zero != NULL && strcasecmp(node->text, o->zero) == 0) {
		node->text = arena_printf(&r->pool->memory, "%s", o->zero);
		return true;
	}
	const char *hint = scalar_read(kind, node->text, &value);
	if (o->refused != NULL && value == 0 &&
		(hint == NULL || strcmp(node->text, o->refused) == 0))
		return read_error(r, node->place, "cannot be %s\n%s", o->refused, o->why);
	if (hint != NULL || value < o->min || value > o->max)
		return read_must_be(r, o, node, hint == NULL && value > o->max ? o->beyond : hint);
	if (value % unit != 0)
		return read_error(r, node->place,
			"must be whole seconds, not %s\nthe default is %s", read_quote(r, o, node),
			o->def);
	AUTO(buf) struct buf text = {0};
	scalar_add(&text, kind, value);
	node->text = arena_printf(&r->pool->memory, "%s", buf_str(&text));
	node->number = (int64_t)(value / unit);
	return true;
}

/* People also write "2-8" and "2 .. 8". */
static bool check_range(struct reading *r, const struct option *o, struct yaml_node *node)
{
	char least[8], between[4], most[8], more;
	if (sscanf(node->text, "%7[0-9] %3[-.] %7[0-9] %c", least, between, most, &more) != 3 ||
		(strcmp(between, "..") != 0 && strcmp(between, "-") != 0))
		return check_number(r, o, node);
	const uint64_t from = strtoull(least, NULL, 10), to = strtoull(most, NULL, 10);
	if (from < o->min || to > o->max || from > to)
		return read_must_be(
			r, o, node, from > to ? "write the smaller number first" : NULL);
	node->is_literal = true;
	node->text = arena_printf(&r->pool->memory, "%" PRIu64 "..%" PRIu64, from, to);
	return true;
}

/* The number is the word's index, as for its enum. */
static bool check_word(struct reading *r, const struct option *o, struct yaml_node *node)
{
	size_t n = 0;
	const char *word = NULL;
	if (o->refused != NULL && strcasecmp(node->text, o->refused) == 0)
		return read_error(r, node->place, "cannot be %s\n%s", o->refused, o->why);
	/* The words of a handler may differ in their case alone. */
	for (; o->words[n] != NULL; n++) {
		if ((word == NULL ? strcasecmp : strcmp)(o->words[n], node->text) != 0)
			continue;
		word = o->words[n];
		node->number = (int64_t)n;
	}
	if (word != NULL) {
		node->text = arena_printf(&r->pool->memory, "%s", word);
		return true;
	}
	const char *near = schema_nearest(node->text, o->words, n);
	return read_must_be(r, o, node,
		near != NULL ? arena_printf(&r->pool->memory, "did you mean %s?", near) : NULL);
}

static bool check_bool(struct reading *r, const struct option *o, struct yaml_node *node)
{
	bool value;
	node->is_literal = true;
	if (scalar_boolean(node->text, &value)) {
		node->number = value;
		node->text = arena_printf(&r->pool->memory, "%s", value ? "true" : "false");
		return true;
	}
	const bool is_letter = strlen(node->text) == 1;
	if (is_letter && strchr("yY1", node->text[0]) != NULL)
		return read_must_be(r, o, node, "write true");
	return read_must_be(r, o, node,
		is_letter && strchr("nN0", node->text[0]) != NULL ? "write false" : NULL);
}

/* ---- texts --------------------------------------------------------------------------------- */

static bool check_text(struct reading *r, const struct option *o, struct yaml_node *node)
{
	size_t n = strlen(node->text);
	if (n < o->min)
		return read_error(r, node->place, "is empty\n%s: %s", o->name, o->help);
	return n <= o->max || o->max == 0 ||
		read_error(r, node->place,
			"is %zu bytes long\nat most %" PRIu64 " bytes are possible here", n,
			o->max);
}

static bool check_name(struct reading *r, const struct option *o, struct yaml_node *node)
{
	return scalar_is_name(node->text) || read_must_be(r, o, node, read_help(r, o));
}

static bool check_handler(struct reading *r, const struct option *o, struct yaml_node *node)
{
	const char *text = node->text;
	size_t n = strlen(text);
	bool has_suffix = n > 3 && strcmp(text + n - 3, ".so") == 0;
	if (strchr(text, '/') != NULL)
		return read_must_be(r, o, node, "its directory goes into handlers.directory");
	if (has_suffix && node->written == NULL)
		return read_must_be(r, o, node,
			arena_printf(
				&r->pool->memory, "leave the \".so\" out: %.*s", (int)n - 3, text));
	return (!has_suffix && text[0] != '.' && scalar_is_name(text)) ||
		read_must_be(r, o, node, SCALAR_NAME_HINT);
}

static bool check_identifier(struct reading *r, const struct option *o, struct yaml_node *node)
{
	const char *text = node->text;
	if (!scalar_is_name(text) || strpbrk(text, ".-") != NULL ||
		isdigit((unsigned char)text[0]) != 0)
		return read_must_be(r, o, node,
			"it begins with a letter or \"_\"; the default is " CONFIG_SCHEMA);
	return strncmp(text, "pg_", 3) != 0 ||
		read_error(r, node->place,
			"cannot begin with \"pg_\"\n"
			"PostgreSQL keeps those names for itself");
}

/* Absolute.  A file may also be a credential of the service: the one that systemd gave this
 * process, or what systemd makes it from, for processes that systemd did not start. */
static char *absolute_path(
	struct arena *memory, const char *path, const char *directory, bool is_file)
{
	const char *credentials = is_file ? getenv("CREDENTIALS_DIRECTORY") : NULL;
	char *beside = arena_printf(memory, "%s/%s", directory, path);
	if (path[0] == '/')
		return arena_printf(memory, "%s", path);
	if (credentials != NULL && credentials[0] == '/') {
		char *given = arena_printf(memory, "%s/%s", credentials, path);
		if (access(given, F_OK) == 0)
			return given;
	}
	AUTO(free) char *source = is_file ? service_secret(directory, path) : NULL;
	/* If there is no file at all, the error names the place of credentials. */
	if (source != NULL && (access(source, F_OK) == 0 || access(beside, F_OK) != 0))
		return arena_printf(memory, "%s", source);
	return beside;
}

static bool check_path(struct reading *r, const struct option *o, struct yaml_node *node)
{
	if (node->text[0] == '\0')
		return read_error(r, node->place, "is empty\n%s: %s", o->name, o->help);
	if (strncmp(node->text, "~/", 2) == 0)
		return read_error(r, node->place,
			"cannot begin with \"~\"\nwrite the directory out, or ${HOME}%s",
			node->text + 1);
	node->text = absolute_path(
		&r->pool->memory, node->text, node->place.file->directory, o->type == OPTION_PATH);
	return true;
}

static bool check_address(struct reading *r, const struct option *o, struct yaml_node *node)
{
	if (node->text[strspn(node->text, "0123456789")] == '\0')
		node->text = arena_printf(&r->pool->memory, "127.0.0.1:%s", node->text);
	const char *colon = strrchr(node->text, ':'), *inner = strchr(node->text, ':');
	char *end = NULL;
	unsigned long port = colon != NULL ? strtoul(colon + 1, &end, 10) : 0;
	(void)o;
	if (port == 0 || port > 65535 || *end != '\0' || colon == node->text)
		return read_error(r, node->place,
			"must be an address and a port\n127.0.0.1:9419 is for this host alone, "
			"0.0.0.0:9419 for all");
	return inner == colon || colon[-1] == ']' ||
		read_error(r, node->place, "has an IPv6 address without brackets\n[::1]:9419");
}

/* libcurl checks the rest. */
static bool check_url(struct reading *r, const struct option *o, struct yaml_node *node)
{
	const struct bytes text = bytes_str(node->text);
	bool is_http = bytes_match(text, "http://*") || bytes_match(text, "https://*");
	return (is_http && strpbrk(node->text, " \t\r\n") == NULL) ||
		read_must_be(r, o, node, "it begins with http:// or https://, and has no space");
}

/* mq/uri checks the rest.  No error shows the text, which may hold a password. */
static bool check_uri(struct reading *r, const struct option *o, struct yaml_node *node)
{
#define ESCAPES                                                                                   \
	"\nin user, password and vhost write @ as %40, : as %3A, / as %2F, a space as %20 and % " \
	"as %25"
	const char *text = node->text, *error = NULL, *p = text;
	(void)o;
	if (strncmp(text, "amqp://", 7) != 0 && strncmp(text, "amqps://", 8) != 0)
		error = "must begin with amqp:// or amqps://\namqp://user@host:port/vhost";
	for (; error == NULL && *p != '\0'; p += error == NULL)
		if ((unsigned char)*p <= ' ' || *p == 0x7f)
			error = "contains a space or control character" ESCAPES;
		else if (strncmp(p, "%00", 3) == 0)
			error = "contains a NUL (%00)" ESCAPES;
		else if (*p == '%' && hex_byte(p + 1) < 0)
			error = "contains a \"%\" without two hexadecimal digits" ESCAPES;
	return error == NULL ||
		read_error(r,
			node->written != NULL ? node->place
					      : yaml_place_in(node, (size_t)(p - text)),
			"%s", error);
}
