/* SPDX-License-Identifier: MIT */
/* Makes the configuration from its files or from a text: reads each section, and has it checked. */
#include "base/fd.h"
#include "base/proc.h"
#include "config/dev.h"
#include "config/env.h"
#include "config/files.h"
#include "config/mask.h"
#include "config/prune.h"
#include "config/uri_query.h"
#include "config/read.h"
#include "config/service.h"

/* ---- values that people must not see --------------------------------------------------------- */

static void note_value(struct yaml_pool *pool, const struct yaml_node *node)
{
	AUTO(buf) struct buf shown = {0};
	struct diag_file *file = UNCONST(node->place.file);
	privacy_show(node->privacy, node->written != NULL ? node->written : node->text, &shown);
	if (strcmp(buf_str(&shown), node->text) == 0)
		return;
	struct diag_value *value = arena_alloc(&pool->memory, sizeof *value);
	*value = (struct diag_value){.line = node->place.line,
		.text = node->text,
		.shown = arena_printf(&pool->memory, "%s", buf_str(&shown)),
		.next = file->values,
		.is_hidden_by_alias = node->shared_privacy != NULL && !node->is_copy &&
			node->privacy == PRIVACY_SECRET};
	file->values = value;
}

/* An anchored scalar and its copies share the privacy of the anchor's place, unless one of them is
 * a secret, which makes all secret.  `name` is the scalar's key, and may be NULL. */
static void share_privacy(const struct yaml_node *node, const char *name)
{
	if (node->privacy == PRIVACY_SECRET ||
		(node->privacy != PRIVACY_OPEN && name != NULL && mask_is_secret_name(name)))
		*node->shared_privacy = PRIVACY_SECRET;
	else if (!node->is_copy && *node->shared_privacy != PRIVACY_SECRET)
		*node->shared_privacy = node->privacy;
}

static void mark_privacy(struct yaml_node *node, struct bytes *names, size_t n, bool is_first)
{
	if (node->kind == NODE_SCALAR && !node->is_broken) {
		node->privacy = privacy_of(names, n, is_first);
		if (node->shared_privacy != NULL)
			share_privacy(node, n != 0 ? (const char *)names[n - 1].data : NULL);
	}
	for (size_t i = 0; i < node->n; i++) {
		bool is_map = node->kind == NODE_MAP;
		if (is_map)
			names[n] = bytes_str(node->keys[i]->text);
		mark_privacy(node->items[i], names, n + is_map, is_first && (is_map || i == 0));
	}
}

/* Records with each file the values that errors must not quote, after mark_privacy has run. */
static void note_values(struct yaml_pool *pool, struct yaml_node *node)
{
	if (node->kind == NODE_SCALAR && !node->is_broken) {
		const enum privacy *shared = node->shared_privacy;
		if (shared != NULL && (*shared == PRIVACY_SECRET || node->privacy == PRIVACY_OPEN))
			node->privacy = *shared;
		if (node->written != NULL ||
			(node->privacy != PRIVACY_UNKNOWN && node->privacy != PRIVACY_ARGUMENT))
			note_value(pool, node);
	}
	for (size_t i = 0; i < node->n; i++)
		note_values(pool, node->items[i]);
}

/* ---- brokers, databases, consumers --------------------------------------------------------- */

/* Adds a broker, database or consumer to its list in the configuration, which is sorted by name. */
static void add_section(
	struct reading *r, enum section_id id, const char *name, const struct level *at)
{
	const struct section *section = schema_section(id);
	struct named {
		struct config_origin *origin;
		char *name;
	} *new = arena_zalloc(&r->pool->memory, section->size);
	struct {
		struct named **items;
		size_t n;
	} list;
	void *field = (char *)r->config + section->list;
	read_origin(r, id, name, at, new);
	new->name = new->origin->name;
	memcpy(&list, field, sizeof list);
	list.items = arena_grow(&r->pool->memory, list.items, list.n);
	size_t i = list.n++;
	for (; i > 0 && strcmp(list.items[i - 1]->name, name) > 0; i--)
		list.items[i] = list.items[i - 1];
	list.items[i] = new;
	memcpy(field, &list, sizeof list);
	if (id == SECTION_BROKER) {
		check_broker(r, (struct config_broker *)new);
		((struct config_broker *)new)->unset = yaml_find_unset(at->own);
	}
	if (id == SECTION_DATABASE) {
		check_database(r, (struct config_database *)new);
		((struct config_database *)new)->unset = yaml_find_unset(at->own);
	}
	if (id == SECTION_SCHEDULE)
		check_schedule(r, (struct config_schedule *)new);
	if (id == SECTION_CONSUMER)
		check_consumer(r, (struct config_consumer *)new);
}

/* Reads a map from names to brokers, databases or consumers. */
static void read_many(struct reading *r, const struct yaml_node *map, struct yaml_node *defaults,
	enum section_id id)
{
	bool is_empty = map->kind == NODE_NULL || (map->kind == NODE_MAP && map->n == 0);
	if (!map->is_broken && (is_empty || map->kind != NODE_MAP))
		read_error(r, map->place, "%s\nwrite a name, and its options indented below it",
			is_empty ? "is empty" : "must be a map of names");
	for (size_t i = 0; map->kind == NODE_MAP && i < map->n; i++) {
		const struct yaml_node *key = map->keys[i];
		struct level at = {map->items[i], defaults, key->place};
		if (!key->is_broken && !scalar_is_name(key->text))
			read_error(r, key->place, ": \"%s\" cannot be a name\n" SCALAR_NAME_HINT,
				diag_quoted(&r->pool->memory, key->text));
		size_t mark = read_enter(r, key->text);
		add_section(r, id, key->text, &at);
		read_leave(r, mark);
	}
}

/* Reads `broker:` or `brokers:`, and likewise for databases.  If both are missing, a section with
 * default options is added, except in the configuration of a child process. */
static void read_one_or_many(struct reading *r, const struct yaml_node *root, const char *one,
	const char *many, enum section_id id)
{
	struct yaml_node *single = yaml_find(root, one), *map = yaml_find(root, many);
	struct level at = {single, NULL, yaml_key_place(root, one)};
	if (single != NULL && map != NULL)
		diag_add(r->diags, yaml_key_place(root, many),
			"\"%s\" and \"%s\" cannot both be set\n"
			"move the single entry into \"%s\", under the name default",
			one, many, many);
	size_t mark = read_enter(r, map != NULL ? many : one);
	if (map != NULL)
		read_many(r, map, NULL, id);
	else if (single != NULL || !r->is_role)
		add_section(r, id, "default", &at);
	read_leave(r, mark);
}

/* Checks the values in `defaults:`, even if no consumer uses them. */
static void check_defaults(struct reading *r, struct yaml_node *defaults)
{
	struct config_consumer c = {0};
	struct level at = {defaults, NULL, defaults->place};
	size_t mark = read_enter(r, "defaults");
	r->is_defaults = true;
	read_origin(r, SECTION_CONSUMER, "", &at, &c);
	c.defaults.origin = c.origin;
	check_rules(r, &c);
	rate_read(r, &c);
	check_stream_start(r, &c);
	r->is_defaults = false;
	read_leave(r, mark);
	config_free_rules(&c);
}

/* ---- the whole ----------------------------------------------------------------------------- */

/* After an error, which goes to r->diags, the configuration can only be freed. */
static void build_config(struct reading *r, struct yaml_node *root)
{
	struct yaml_node *defaults = yaml_find(root, "defaults");
	const struct yaml_node *consumers = yaml_find(root, "consumers");
	const struct config *c = r->config;
	struct level at = {root, NULL, root->place};
	const struct yaml_node *schedules = yaml_find(root, "schedules");
	const uint64_t memory = r->is_role ? UINT64_MAX : proc_memory_limit();
	const bool has_consumers = consumers != NULL &&
		(consumers->n != 0 || consumers->kind == NODE_SCALAR || consumers->is_broken);
	bool has_work = r->is_role || has_consumers || (schedules != NULL && schedules->n != 0);
	read_origin(r, SECTION_TOP, "", &at, r->config);
	AUTO(free) char *service = service_name(root->place.file->directory);
	AUTO(free) char *runtime = service_runtime_directory(service != NULL ? service : "inboxd");
	read_computed(r, SECTION_TOP, r->config, "runtime_directory", runtime);
	AUTO(free) char *state = service_state_directory(
		c->runtime_directory != NULL ? c->runtime_directory : runtime);
	read_computed(r, SECTION_TOP, r->config, "state_directory", state);
	read_one_or_many(r, root, "broker", "brokers", SECTION_BROKER);
	read_one_or_many(r, root, "database", "databases", SECTION_DATABASE);
	check_web(r);
	check_traces(r);
	if (defaults != NULL)
		check_defaults(r, defaults);
	size_t mark = read_enter(r, "consumers");
	if (has_consumers)
		read_many(r, consumers, defaults, SECTION_CONSUMER);
	check_identities(r);
	for (size_t i = 0; i < c->n_consumers; i++) {
		size_t inner = read_enter(r, c->consumers[i]->name);
		fit_to_memory(r, c->consumers[i], memory);
		read_routes(r, c->consumers[i]);
		read_leave(r, inner);
	}
	for (size_t i = 0; i < c->n_databases; i++)
		/* Publishing an outbox is work, even without consumers. */
		has_work = has_work || c->databases[i]->outbox;
	if (!has_work && consumers != NULL)
		read_error(r, consumers->place,
			"is empty, or none is enabled\nwrite a name, and its options indented "
			"below it");
	else if (!has_work)
		read_error(r, root->place,
			"is missing\nconsumers: the consumers, by name; at least one");
	read_leave(r, mark);
	mark = read_enter(r, "schedules");
	if (schedules != NULL && (schedules->n != 0 || schedules->kind == NODE_SCALAR))
		read_many(r, schedules, NULL, SECTION_SCHEDULE);
	read_leave(r, mark);
}

enum reader_kind { FOR_DAEMON, FOR_COMMAND, FOR_ROLE };

/* Makes the configuration from its tree, or returns NULL and all errors. */
static struct config *finish(struct config *c, struct yaml_node *root, enum reader_kind kind,
	struct diags *d, struct buf *errors)
{
	const bool is_role = kind == FOR_ROLE;
	struct reading r = {.config = c, .pool = c->source, .diags = d, .is_role = is_role};
	if (root != NULL) {
		prune_disabled(c, root, d);
		env_expand(c->source, root, kind == FOR_COMMAND, d);
		prune_unset(root);
		uri_query_to_options(c->source, root, d);
		struct bytes names[YAML_DEPTH_MAX + 1];
		mark_privacy(root, names, 0, true);
		note_values(c->source, root);
		build_config(&r, root);
	}
	for (size_t i = 0; i < c->n_brokers; i++)
		c->brokers[i]->is_of_daemon = is_role;
	for (size_t i = 0; i < c->n_databases; i++)
		c->databases[i]->is_of_daemon = is_role;
	if (read_end(&r, errors) && root != NULL)
		return c;
	config_free(c);
	return NULL;
}

static struct config *config_new(void)
{
	struct config *c = xcalloc(1, sizeof *c);
	c->source = xcalloc(1, sizeof *c->source);
	return c;
}

static struct config *load(const char *path, enum reader_kind kind, struct buf *errors)
{
	struct diags d = {0};
	struct config *c = config_new();
	AUTO(free) char *whole = files_absolute(path);
	c->path = arena_printf(&c->source->memory, "%s", whole);
	AUTO(free) char *directory = xstrndup(c->path, (size_t)(strrchr(c->path, '/') - c->path));
	struct yaml_node *root = files_read(c, path, directory, &d);
	c = finish(c, root, kind, &d, errors);
	if (c != NULL)
		config_dev_apply(c, yaml_find(yaml_find(root, "handlers"), "directory") == NULL);
	return c;
}

struct config *config_load(const char *path, struct buf *errors)
{
	return load(path, FOR_DAEMON, errors);
}

struct config *config_load_lazily(const char *path, struct buf *errors)
{
	return load(path, FOR_COMMAND, errors);
}

struct config *config_parse(const char *name, struct bytes text, struct buf *errors)
{
	struct diags d = {0};
	struct config *c = config_new();
	const struct diag_file *file = yaml_add_file(c->source, name, "", text);
	c->path = file->name;
	return finish(c, files_parse(c, file, &d), FOR_ROLE, &d, errors);
}
