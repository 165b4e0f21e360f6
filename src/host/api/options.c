/* SPDX-License-Identifier: MIT */
/* Reads the options of a handler by its table, and gives them to the handler. */
#include "host/internal.h"

#include "base/fd.h"
#include "config/read.h"
#include "config/service.h"

/* ---- the table ------------------------------------------------------------------------- */

/* Describes the option like one of inboxd's own, for the functions that read those. */
static struct option describe(const struct inboxd_option *o)
{
	static const enum option_type types[] = {
		[INBOXD_TEXT] = OPTION_TEXT,
		[INBOXD_NUMBER] = OPTION_COUNT,
		[INBOXD_BOOLEAN] = OPTION_BOOL,
		[INBOXD_DURATION] = OPTION_DURATION,
		[INBOXD_SIZE] = OPTION_SIZE,
		[INBOXD_WORD] = OPTION_WORD,
		[INBOXD_SOURCE] = OPTION_TEXT,
		[INBOXD_STATEMENT] = OPTION_TEXT,
		[INBOXD_OPTIONS] = OPTION_FREE,
		[INBOXD_SECRET] = OPTION_TEXT,
	};
	return (struct option){.name = o->name,
		.type = o->type < sizeof types / sizeof types[0] ? types[o->type] : OPTION_TEXT,
		.flags = (o->flags & INBOXD_REQUIRED) != 0 ? OPTION_REQUIRED : 0,
		.min = o->min,
		.max = o->max != 0 && o->max < NO_MOST ? o->max : NO_MOST,
		.words = o->type == INBOXD_WORD ? o->words : NULL,
		.def = o->def,
		.help = o->help != NULL ? o->help : ""};
}

static void check_map(
	struct reading *r, const struct inboxd_option *options, struct yaml_node *map);

/* Turns a value into a list of itself, or into a map that has it under this name. */
static void wrap(struct reading *r, struct yaml_node *node, const char *name)
{
	struct yaml_node *inner = yaml_new(r->pool, node->kind, node->place);
	*inner = *node;
	*node = *yaml_new(r->pool, name != NULL ? NODE_MAP : NODE_LIST, node->place);
	yaml_append(r->pool, node,
		name != NULL ? yaml_new_scalar(r->pool, node->place, bytes_str(name)) : NULL,
		inner);
}

static bool is_source(const char *text, struct err *err)
{
	struct source source = {0};
	if (strcmp(text, ALL_HEADERS) == 0)
		return true;
	enum rc rc = source_parse(text, &source, err);
	if (rc == RC_OK && source_has(&source, SOURCE_HAS_PAIR))
		rc = err_set(err, RC_FATAL,
			"cloudevents is two values; take them one by one, by json: or header:");
	source_done(&source);
	return rc == RC_OK;
}

static void read_secret(struct reading *r, struct yaml_node *node)
{
	AUTO(buf) struct buf secret = {0};
	struct err err;
	if (service_read_secret(r->pool, node, &secret, &err) != RC_OK) {
		read_error(r, node->place, "%s", err.text);
		return;
	}
	node->secret = arena_printf(&r->pool->memory, "%s", buf_str(&secret));
	explicit_bzero(secret.data, secret.size);
}

static void check_value(struct reading *r, const struct inboxd_option *o, const struct option *as,
	struct yaml_node *node)
{
	char *written = node->text;
	struct err err;
	if (o->type == INBOXD_OPTIONS) {
		if (node->kind != NODE_MAP)
			wrap(r, node, o->options[0].name);
		check_map(r, o->options, node);
	} else if (read_scalar(r, as, node)) {
		/* A handler may parse the text itself, so it gets one of few forms. */
		if ((o->type == INBOXD_DURATION && scalar_is_plain(SCALAR_DURATION, written)) ||
			(o->type == INBOXD_SIZE && scalar_is_plain(SCALAR_SIZE, written)))
			node->text = written;
		if (o->type == INBOXD_SOURCE && !is_source(written, &err))
			read_error(r, node->place, ": %s", err.text);
		if (o->type == INBOXD_SECRET)
			read_secret(r, node);
		if (o->type == INBOXD_STATEMENT && statement_parse(written).error != NULL)
			read_error(r, node->place, ": %s", statement_parse(written).error);
	}
}

/* A list or a map of values. */
static void check_values(struct reading *r, const struct inboxd_option *o, struct option as,
	const struct yaml_node *node)
{
	struct option name = as;
	name.type = OPTION_COUNT;
	name.words = NULL;
	if ((o->flags & INBOXD_NUMBERED) != 0) {
		as.min = 0;
		as.max = NO_MOST;
	}
	for (size_t i = 0; i < node->n; i++) {
		AUTO(free) char *index = xasprintf("%zu", i);
		size_t mark = read_enter(r, node->kind == NODE_MAP ? node->keys[i]->text : index);
		if ((o->flags & INBOXD_NUMBERED) != 0)
			(void)read_scalar(r, &name, node->keys[i]);
		check_value(r, o, &as, node->items[i]);
		read_leave(r, mark);
	}
}

static void check_option(struct reading *r, const struct inboxd_option *o, const struct option *as,
	struct yaml_node *node)
{
	bool is_list = (o->flags & INBOXD_LIST) != 0, is_map = (o->flags & INBOXD_MAP) != 0;
	if (is_list && node->kind == NODE_LIST && node->n == 0)
		read_error(r, node->place, "is an empty list\n%s", read_help(r, as));
	else if (is_map && node->kind != NODE_MAP)
		read_error(r, node->place, "must be a map, not %s\n%s", read_quote(r, as, node),
			read_help(r, as));
	else if (is_map || (is_list && node->kind == NODE_LIST))
		check_values(r, o, *as, node);
	else
		check_value(r, o, as, node);
	if (is_list && !is_map && node->kind != NODE_LIST)
		wrap(r, node, NULL);
}

/* Checks the options that the map has, and adds the defaults of the others. */
static void check_map(struct reading *r, const struct inboxd_option *options, struct yaml_node *map)
{
	struct section section = {.name = "this handler"};
	while (options != NULL && options[section.n].name != NULL)
		section.n++;
	AUTO(free) struct option *as = xcalloc(section.n, sizeof *as);
	for (size_t i = 0; i < section.n; i++)
		as[i] = describe(&options[i]);
	section.options = as;
	read_names(r, &section, "", map);
	for (size_t i = 0; i < section.n; i++) {
		struct yaml_node *node = yaml_find(map, as[i].name);
		size_t mark = read_enter(r, as[i].name);
		if (node == NULL && as[i].def != NULL) {
			node = read_default(r, &as[i], map->place);
			yaml_append(r->pool, map,
				yaml_new_scalar(r->pool, map->place, bytes_str(as[i].name)), node);
		}
		if (node != NULL)
			check_option(r, &options[i], &as[i], node);
		else if ((as[i].flags & OPTION_REQUIRED) != 0)
			read_error(r, map->place, "is missing\n%s", read_help(r, &as[i]));
		read_leave(r, mark);
	}
}

static bool declares_secret(const struct inboxd_option *o)
{
	for (; o != NULL && o->name != NULL; o++)
		if (o->type == INBOXD_SECRET ||
			(o->type == INBOXD_OPTIONS && declares_secret(o->options)))
			return true;
	return false;
}

bool host_has_secrets(const struct host *h)
{
	return declares_secret(h->plugin->handler->options);
}

bool host_read_options(struct host *h, struct buf *errors)
{
	struct diags diags = {0};
	struct reading r = {.pool = h->route->origin->pool, .diags = &diags};
	const char *unset = yaml_find_unset(h->route->options);
	if (unset != NULL) {
		buf_addf(errors, "%s\n", unset);
		return false;
	}
	buf_addf(&r.path, "%s.options", h->route->origin->path);
	check_map(&r, h->plugin->handler->options, h->route->options);
	return read_end(&r, errors);
}

/* ---- functions for the handler ------------------------------------------------------- */

static const char *next_name(const char *path)
{
	path += strcspn(path, "/");
	return path + (*path == '/');
}

/* Returns the entry of the table that describes a path, or NULL. */
static const struct inboxd_option *find_declared(const struct inboxd_option *o, const char *path)
{
	const struct bytes name = bytes_of(path, strcspn(path, "/"));
	while (o != NULL && o->name != NULL && !bytes_equal(name, bytes_str(o->name)))
		o++;
	if (o == NULL || o->name == NULL)
		return NULL;
	path = next_name(path);
	if ((o->flags & (INBOXD_LIST | INBOXD_MAP)) != 0)
		path = next_name(path);
	return *path == '\0' ? o
			     : find_declared(o->type == INBOXD_OPTIONS ? o->options : NULL, path);
}

static const struct yaml_node *find(struct inboxd_call *call, const char *path)
{
	const struct plugin *p = call->host->plugin;
	/* Of the routes that share a plugin, only the first has types and defaults in its options.
	 */
	const struct yaml_node *node = yaml_at(p->route->options, path, '/', NULL);
	if (node == NULL && *path != '\0' && find_declared(p->handler->options, path) == NULL)
		(void)call_misuse(call, "option: the handler's table has no \"%.60s\"", path);
	return node;
}

struct inboxd_value lend_option(struct inboxd_call *call, const char *path)
{
	const struct yaml_node *node = find(call, path);
	if (node == NULL || node->kind != NODE_SCALAR)
		return inboxd_null();
	return inboxd_text(node->secret != NULL ? node->secret : node->text);
}

int64_t lend_option_number(struct inboxd_call *call, const char *path)
{
	const struct yaml_node *node = find(call, path);
	const struct inboxd_option *o = node != NULL && !node->is_literal
		? find_declared(call->host->plugin->handler->options, path)
		: NULL;
	if (o != NULL &&
		(node->kind != NODE_SCALAR || o->type == INBOXD_TEXT || o->type > INBOXD_WORD))
		(void)call_misuse(call, "option_number: \"%.60s\" is not a number", path);
	return node != NULL && node->kind == NODE_SCALAR ? node->number : -1;
}

uint32_t lend_option_count(struct inboxd_call *call, const char *path)
{
	const struct yaml_node *node = find(call, path);
	return node == NULL ? 0 : (uint32_t)node->n + (node->kind == NODE_SCALAR);
}

struct inboxd_value lend_option_name(struct inboxd_call *call, const char *path, uint32_t i)
{
	const struct yaml_node *node = find(call, path);
	bool has_name = node != NULL && node->kind == NODE_MAP && i < node->n;
	return call_copy(call, bytes_str(has_name ? node->keys[i]->text : NULL));
}

int32_t lend_bad_option(struct inboxd_call *call, const char *path, const char *text)
{
	struct host *h = call->host;
	if (h->entry.kind == ENTRY_CHECK || h->entry.kind == ENTRY_OPEN) {
		h->entry.wrong_options++;
		if (h->entry.errors != NULL)
			config_option_error(h->route, path, text, h->entry.errors);
	}
	/* The first error becomes the reason. */
	if (call->item->err.text[0] == '\0')
		(void)call_refuse(call, "options%s%s: %s", *path != '\0' ? "/" : "", path, text);
	return INBOXD_REJECT;
}

int32_t lend_check_source(struct inboxd_call *call, const char *source, const char *option_path)
{
	struct err err;
	return is_source(source, &err) ? INBOXD_DONE : lend_bad_option(call, option_path, err.text);
}
