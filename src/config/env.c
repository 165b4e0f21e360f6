/* SPDX-License-Identifier: MIT */
/* Environment variables in values. */
#include "config/env.h"

#include "base/fd.h"
#include "base/utf8.h"
#include "config/scalar.h"

static size_t name_length(const char *name)
{
	return strspn(name, SCALAR_LETTERS "_0123456789");
}

void env_note_names(struct yaml_pool *pool, const struct yaml_node *node, struct string_list *names)
{
	for (const char *p = node->text; (p = strstr(p, "${")) != NULL; p += 2) {
		if (p != node->text && p[-1] == '$')
			continue;
		char *name = arena_printf(&pool->memory, "%.*s", (int)name_length(p + 2), p + 2);
		size_t i = 0;
		while (i < names->n && strcmp(names->items[i], name) != 0)
			i++;
		if (i < names->n)
			continue;
		names->items = arena_grow(&pool->memory, names->items, names->n);
		names->items[names->n++] = name;
	}
	for (size_t i = 0; i < node->n; i++)
		env_note_names(pool, node->items[i], names);
}

void config_forget_variables(const struct config *c)
{
	for (size_t i = 0; i < c->env_used.n; i++)
		(void)unsetenv(c->env_used.items[i]);
}

/* Appends the value of the variable at *p, a "${", and moves *p after its "}".  Returns an error
 * with its hint, or NULL. */
static const char *expand_variable(
	struct yaml_pool *pool, const char **p, bool *ret_is_set, struct buf *out)
{
#define SYNTAX "\n${NAME} and ${NAME:-default} are read; for a plain \"${\" write \"$${\""
	const char *name = *p + 2, *end = name + name_length(name);
	const char *close = strchr(end, '}');
	if (close == NULL)
		return "\"${\" without its \"}\"" SYNTAX;
	if (end == name || strchr("0123456789", *name) != NULL ||
		(*end != '}' && strncmp(end, ":-", 2) != 0))
		return "no name of an environment variable after \"${\"" SYNTAX;
	char *variable = arena_printf(&pool->memory, "%.*s", (int)(end - name), name);
	const char *value = getenv(variable);
	*p = close + 1;
	if (*end == ':' && memmem(end, (size_t)(close - end), "${", 2) != NULL)
		return "a default cannot hold a variable itself" SYNTAX;
	if (*end == ':' && (value == NULL || value[0] == '\0')) {
		buf_add(out, end + 2, (size_t)(close - end) - 2);
		return NULL;
	}
	if (value == NULL)
		return arena_printf(&pool->memory,
			"environment variable %s is not set\n"
			"set it for this command, too, if a service has it; or write "
			"${%s:-default}; for a plain \"${\" write \"$${\"",
			variable, variable);
	if (!utf8_is_valid(bytes_str(value)))
		return arena_printf(&pool->memory,
			"environment variable %s is not UTF-8\nset it to a string in UTF-8",
			variable);
	buf_add_str(out, value);
	*ret_is_set = true;
	return NULL;
}

/* ---- command lines of the shell -------------------------------------------------------------- */

/* Returns whether a command line ends between single quotes. */
static bool ends_in_single_quotes(const char *line)
{
	AUTO(buf) struct buf closers = {0};
	for (const char *p = line; *p != '\0'; p++) {
		const char closer = closers.size != 0 ? (char)closers.data[closers.size - 1] : ')';
		const bool is_code = closer == ')' || closer == '`';
		if (*p == closer)
			closers.size -= closers.size != 0;
		else if (closer == '\'' || closer == '\n')
			continue;
		else if (*p == '\\')
			p += p[1] != '\0';
		else if (*p == '`' || (is_code && (*p == '"' || *p == '\'')))
			buf_add_byte(&closers, (uint8_t)*p);
		else if (*p == '(' && (is_code || p[-1] == '$'))
			buf_add_byte(&closers, ')');
		else if (*p == '#' && is_code && (p == line || strchr(" \t\n;", p[-1]) != NULL))
			buf_add_byte(&closers, '\n');
	}
	return closers.size != 0 && closers.data[closers.size - 1] == '\'';
}

/* Appends a value to a command line.  If the shell would parse it, it is assigned to a variable of
 * the shell instead.  Outside of quotes it is still split at spaces, as any such variable. */
static void add_as_text(const char *value, struct buf *assignments, struct buf *line)
{
	const char *rest = value + (strncmp(value, "~/", 2) == 0);
	if (rest[strspn(rest, SCALAR_LETTERS "0123456789_-+./:=@%, ")] == '\0') {
		buf_add_str(line, value);
		return;
	}
	AUTO(free) char *name = xasprintf("inboxd_%zu", assignments->size);
	buf_addf(assignments, "%s='", name);
	for (const char *p = value; *p != '\0'; p++)
		buf_addf(assignments, "%c%s", *p, *p == '\'' ? "\\''" : "");
	buf_add_str(assignments, "'; ");
	if (ends_in_single_quotes(buf_str(line)))
		buf_addf(line, "'\"$%s\"'", name);
	else if (strchr(value, ' ') != NULL)
		buf_addf(line, "${%s}", name);
	else /* This form matches no file names, whether it stands in double quotes or not. */
		buf_addf(line, "${%s+\"$%s\"}", name, name);
}

/* ---- the tree -------------------------------------------------------------------------------- */

struct expansion {
	struct yaml_pool *pool;
	struct diags *diags;
	bool is_lazy;
	bool may_wait; /* A variable that is not set is only noted in the node. */
};

/* A variable at the beginning of a command line is the command itself, and a default is written by
 * the author of the line.  So the shell gets both as they are. */
static void expand_scalar(const struct expansion *e, struct yaml_node *node, bool is_command)
{
	AUTO(buf) struct buf out = {0}, assignments = {0}, value = {0};
	for (const char *p = node->text, *at = p; *p != '\0'; at = p, buf_clear(&value)) {
		bool is_variable = false;
		const char *error = NULL;
		if (strncmp(p, "$${", 3) == 0) {
			buf_add_str(&value, "${");
			p += 3;
		} else if (strncmp(p, "${", 2) == 0) {
			error = expand_variable(e->pool, &p, &is_variable, &value);
		} else {
			buf_add_byte(&value, (uint8_t)*p++);
		}
		if (error != NULL && e->may_wait &&
			bytes_match(bytes_str(error), "environment variable * is not set\n*")) {
			node->unset = arena_printf(&e->pool->memory, "%s:%u: %.*s",
				node->place.file->name, node->place.line, (int)strcspn(error, "\n"),
				error);
			return;
		} else if (error != NULL) {
			diag_add(e->diags, yaml_place_in(node, (size_t)(at - node->text)), "%s",
				error);
			node->is_broken = true;
			return;
		}
		if (is_command && is_variable && at != node->text)
			add_as_text(buf_str(&value), &assignments, &out);
		else
			buf_add_str(&out, buf_str(&value));
	}
	node->written = node->text;
	node->text = arena_printf(&e->pool->memory, "%s%s", buf_str(&assignments), buf_str(&out));
}

/* Returns whether few commands need a member of a map in this top-level section. */
static bool is_for_some(struct bytes section, struct bytes name)
{
	if (bytes_match(section, "database*"))
		return bytes_match(name, "conninfo") || bytes_match(name, "password_*");
	if (bytes_match(section, "consumers") || bytes_match(section, "defaults"))
		return bytes_match(name, "options");
	return bytes_match(section, "broker*") || bytes_match(section, "web") ||
		bytes_match(section, "traces");
}

/* The shell runs the password_command of a broker or database if that is a single string. */
static void expand(
	const struct expansion *e, struct yaml_node *node, struct bytes section, bool is_command)
{
	const bool is_in_login =
		bytes_match(section, "broker*") || bytes_match(section, "database*");
	if (node->kind == NODE_SCALAR && !node->is_broken && node->written == NULL &&
		strstr(node->text, "${") != NULL)
		expand_scalar(e, node, is_command);
	for (size_t i = 0; i < node->n; i++) {
		const struct bytes name =
			bytes_str(node->kind == NODE_MAP ? node->keys[i]->text : "");
		struct expansion inner = *e;
		inner.may_wait |= e->is_lazy && is_for_some(section, name);
		expand(&inner, node->items[i], section,
			node->kind == NODE_MAP
				? is_in_login && bytes_match(name, "password_command")
				: is_command && node->n == 1);
	}
}

void env_expand(struct yaml_pool *pool, struct yaml_node *root, bool is_lazy, struct diags *d)
{
	const struct expansion e = {pool, d, is_lazy};
	if (root->kind != NODE_MAP)
		expand(&e, root, bytes_str(""), false);
	for (size_t i = 0; root->kind == NODE_MAP && i < root->n; i++)
		expand(&e, root->items[i], bytes_str(root->keys[i]->text), false);
}

void env_escape(const char *text, struct buf *out)
{
	for (; *text != '\0'; text++) {
		if (strncmp(text, "${", 2) == 0)
			buf_add_byte(out, '$');
		buf_add_byte(out, (uint8_t)*text);
	}
}
