/* SPDX-License-Identifier: MIT */
/* The effective configuration as YAML, for people or for the roles. */
#include "base/fd.h"
#include "config/env.h"
#include "config/mask.h"
#include "config/read.h"
#include "config/route.h"

struct printing {
	struct buf *out;
	int depth;
	bool is_masked;
	bool shows_variables; /* the values of the present option cannot be secrets */
	bool only_topology;
	unsigned left_out; /* options with one of these flags */
};

/* ---- scalars ------------------------------------------------------------------------------- */

/* Whether every reader of YAML takes the text for a text without quotes. */
static bool is_plain(const char *text)
{
	size_t n = strspn(text, SCALAR_LETTERS "0123456789_./:@+-%=");
	return strspn(text, SCALAR_LETTERS "/_") != 0 && text[n] == '\0' && text[n - 1] != ':' &&
		!scalar_is_word_of_yaml(text);
}

void config_print_text(struct buf *out, const char *text)
{
	if (is_plain(text)) {
		buf_add_str(out, text);
		return;
	}
	buf_add_byte(out, '"');
	diag_quote(out, text, SIZE_MAX);
	buf_add_byte(out, '"');
}

/* "${DIRECTORY}/token" */
static bool is_in_directory(const struct yaml_node *node)
{
	const char *end = strchr(node->written, '}');
	return node->text[0] == '/' && node->written[0] == '$' && end != NULL && end[1] == '/' &&
		strchr(end, '$') == NULL;
}

/* People see no secrets, and a variable instead of its value.  Elsewhere "${" is escaped, because
 * it is no variable any more. */
static void put_scalar(struct printing *p, const struct yaml_node *node, bool is_secret)
{
	AUTO(buf) struct buf shown = {0}, escaped = {0};
	int64_t number;
	bool is_as_written = p->is_masked && node->written != NULL && !node->is_literal &&
		!p->shows_variables && !is_in_directory(node);
	if (p->is_masked && is_secret)
		buf_add_str(&shown, MASK);
	else if (p->is_masked)
		privacy_show(node->privacy, is_as_written ? node->written : node->text, &shown);
	else
		buf_add_str(&shown, node->text);
	env_escape(buf_str(&shown), &escaped);
	const char *text = buf_str(is_as_written ? &shown : &escaped);
	if ((node->is_literal && strcmp(text, MASK) != 0) ||
		(!node->is_quoted && scalar_integer(text, &number) == NULL))
		buf_add_str(p->out, text);
	else
		config_print_text(p->out, text);
}

static void put_name(struct printing *p, const char *name)
{
	const int n = (int)strcspn(name, "=: "); /* in {A=sesame} the value is a part of the name */
	AUTO(free) char *masked =
		p->is_masked && name[n] != '\0' ? xasprintf("%.*s" MASK, n + 1, name) : NULL;
	buf_addf(p->out, "%*s", 2 * p->depth, "");
	config_print_text(p->out, masked != NULL ? masked : name);
	buf_add_byte(p->out, ':');
}

/* What follows "name:" or "-", with the end of the line. */
static void print_node(struct printing *p, const struct yaml_node *node, bool is_secret)
{
	static const char *const empty[] = {[NODE_NULL] = " null",
		[NODE_SCALAR] = " ",
		[NODE_LIST] = " []",
		[NODE_MAP] = " {}"};
	buf_add_str(p->out, node->n > 0 ? "" : empty[node->kind]);
	if (node->kind == NODE_SCALAR)
		put_scalar(p, node, is_secret);
	buf_add_byte(p->out, '\n');
	p->depth++;
	for (size_t i = 0; i < node->n; i++) {
		const char *name = node->kind == NODE_MAP ? node->keys[i]->text : NULL;
		if (name != NULL)
			put_name(p, name);
		else
			buf_addf(p->out, "%*s-", 2 * p->depth, "");
		print_node(p, node->items[i],
			is_secret || (name != NULL && mask_is_secret_name(name)));
	}
	p->depth--;
}

/* ---- sections ------------------------------------------------------------------------------ */

/* Whether the option means something: some do only with TLS, with traces, with a stream, with
 * versions, or if the queue is declared. */
static bool has_effect(const struct option *o, enum section_id id, const void *base)
{
	if (id == SECTION_CONSUMER && strcmp(o->name, "commit") == 0) {
		const struct config_consumer *c = base;
		return config_has_routes(c) || strcmp(c->defaults.handler, "exec") == 0;
	}
	if (strncmp(o->name, "traces.", 7) == 0)
		return ((const struct config *)base)->traces.enabled;
	if (strcmp(o->name, "stream_start") == 0)
		return ((const struct config_consumer *)base)->stream;
	if (strcmp(o->name, "order.same_version") == 0)
		return ((const struct config_consumer *)base)->order_version != NULL;
	if (strncmp(o->name, "tls.", 4) == 0)
		return strncmp(((const struct config_broker *)base)->uris.items[0], "amqps", 5) ==
			0;
	return strncmp(o->name, "topology.", 9) != 0 ||
		((const struct config_consumer *)base)->topology.declare;
}

/* Words, directories, and names that the log has anyway. */
static bool is_public(const struct option *o)
{
	return o->words != NULL || o->type == OPTION_PATHS || o->type == OPTION_DIRECTORY ||
		o->type == OPTION_NAME || o->type == OPTION_HANDLER ||
		o->type == OPTION_IDENTIFIER || o->type == OPTION_ADDRESS ||
		strcmp(o->name, "queue") == 0;
}

/* base: a struct that begins with its origin. */
static void print_section(struct printing *p, enum section_id id, const void *base)
{
	const struct config_origin *origin = *(struct config_origin *const *)base;
	const struct section *s = schema_section(id);
	const char *last = ""; /* printed option */
	for (size_t i = 0; i < s->n; i++) {
		const struct option *o = &s->options[i];
		const struct yaml_node *value = origin->values[i];
		size_t n = strcspn(o->name, ".");
		bool is_inner = o->name[n] == '.';
		if (value == NULL || (o->flags & p->left_out) != 0 || !has_effect(o, id, base))
			continue;
		if (p->only_topology && strcmp(o->name, "queue") != 0 &&
			strncmp(o->name, "topology.", 9) != 0)
			continue;
		if (is_inner && strncmp(last, o->name, n + 1) != 0)
			buf_addf(p->out, "%*s%.*s:\n", 2 * p->depth, "", (int)n, o->name);
		last = o->name;
		p->depth += is_inner;
		put_name(p, o->name + (is_inner ? n + 1 : 0));
		p->shows_variables = is_public(o);
		print_node(p, value, (o->flags & OPTION_SECRET) != 0);
		p->depth -= is_inner;
	}
}

/* A name is not masked: it is a label of the metrics anyway. */
static void print_routes(struct printing *p, const struct config_consumer *c)
{
	if (!config_has_routes(c))
		return;
	buf_addf(p->out, "%*sroutes:\n", 2 * p->depth++, "");
	for (size_t i = 0; i < c->n_routes; i++) {
		const struct config_route *route = c->routes[i];
		buf_addf(p->out, "%*s", 2 * p->depth++, "");
		config_print_text(p->out, route->name);
		buf_add_str(p->out, route->is_ignored ? ": " ROUTE_IGNORE "\n" : ":\n");
		if (!route->is_ignored)
			print_section(p, SECTION_ROUTE, route);
		p->depth--;
	}
	p->depth--;
}

/* The brokers, databases or consumers: all, or the one named `only`.  A single broker or database
 * with the name default needs no name. */
static void print_sections(struct printing *p, const char *one, enum section_id id,
	void *const *sections, size_t n, const char *only)
{
	for (size_t i = 0, printed = 0; i < n; i++) {
		const char *name = (*(struct config_origin *const *)sections[i])->name;
		bool is_single = id < SECTION_CONSUMER && (n == 1 || only != NULL) &&
			strcmp(name, "default") == 0;
		if (only != NULL && strcmp(name, only) != 0)
			continue;
		if (!is_single && printed++ == 0)
			buf_addf(p->out, "%ss:\n", one);
		p->depth += !is_single;
		put_name(p, is_single ? one : name);
		buf_add_byte(p->out, '\n');
		p->depth++;
		print_section(p, id, sections[i]);
		if (id == SECTION_CONSUMER)
			print_routes(p, sections[i]);
		p->depth -= 1 + !is_single;
	}
}

/* Prints the schedules of a broker and a database, or all. */
static void print_schedules(
	struct printing *p, const struct config *c, const char *broker, const char *database)
{
	AUTO(free) void **chosen = xcalloc(c->n_schedules + 1, sizeof *chosen);
	size_t n = 0;
	for (size_t i = 0; i < c->n_schedules; i++)
		if (broker == NULL || database == NULL ||
			(strcmp(c->schedules[i]->broker_name, broker) == 0 &&
				strcmp(c->schedules[i]->database_name, database) == 0))
			chosen[n++] = c->schedules[i];
	print_sections(p, "schedule", SECTION_SCHEDULE, chosen, n, NULL);
}

/* An outbox publisher declares these.  Other changes of a consumer must not restart it, so each
 * has the same handler. */
static void print_topologies(struct printing p, const struct config *c, const char *broker)
{
	p.only_topology = true;
	for (size_t i = 0, printed = 0; i < c->n_consumers; i++) {
		const struct config_consumer *consumer = c->consumers[i];
		if (consumer->topology.n_bindings == 0 ||
			strcmp(consumer->broker_name, broker) != 0)
			continue;
		buf_add_str(p.out, printed++ == 0 ? "consumers:\n" : "");
		p.depth = 1;
		put_name(&p, consumer->name);
		buf_add_str(p.out, "\n    handler: sql\n");
		p.depth = 2;
		print_section(&p, SECTION_CONSUMER, consumer);
	}
}

void config_print(const struct config *c, enum config_part part, const char *only, struct buf *out)
{
	static const unsigned left_out[] = {
		[CONFIG_FOR_PEOPLE] = OPTION_OF_ROLES,
		[CONFIG_FOR_CONSUMER] = OPTION_OF_DATABASE | OPTION_OF_HANDLER | OPTION_OF_SERVICE,
		[CONFIG_FOR_WORKER] = OPTION_OF_BROKER | OPTION_OF_SERVICE,
		[CONFIG_FOR_PUBLISHER] = OPTION_OF_SERVICE,
		[CONFIG_FOR_JANITOR] = OPTION_OF_BROKER | OPTION_OF_HANDLER | OPTION_OF_SERVICE,
		[CONFIG_FOR_OBSERVER] = OPTION_OF_BROKER | OPTION_OF_SERVICE,
		[CONFIG_FOR_WEB] = OPTION_OF_BROKER,
		[CONFIG_FOR_TRACER] = OPTION_OF_BROKER | OPTION_OF_DATABASE | OPTION_OF_SERVICE,
	};
	struct printing p = {
		.out = out, .is_masked = part == CONFIG_FOR_PEOPLE, .left_out = left_out[part]};
	if (part != CONFIG_FOR_PEOPLE && part != CONFIG_FOR_TRACER)
		p.left_out |= OPTION_OF_TRACER;
	if (part == CONFIG_FOR_JANITOR)
		only = NULL;
	const struct config_consumer *consumer =
		only != NULL ? config_find_consumer(c, only) : NULL;
	const char *broker = consumer != NULL ? consumer->broker_name : NULL;
	const char *database = consumer != NULL ? consumer->database_name : NULL;
	AUTO(free) char *pair = part == CONFIG_FOR_PUBLISHER && only != NULL ? xstrdup(only) : NULL;
	if (pair != NULL) {
		char *rest = pair;
		broker = strsep(&rest, "/");
		database = rest;
	}
	if (part == CONFIG_FOR_OBSERVER)
		database = only;
	if (part == CONFIG_FOR_WEB)
		database = c->web.database != NULL ? c->web.database->name : "";
	print_section(&p, SECTION_TOP, c);
	if ((p.left_out & OPTION_OF_BROKER) == 0)
		print_sections(&p, "broker", SECTION_BROKER, (void *const *)c->brokers,
			c->n_brokers, broker);
	if ((p.left_out & OPTION_OF_DATABASE) == 0)
		print_sections(&p, "database", SECTION_DATABASE, (void *const *)c->databases,
			c->n_databases, database);
	if (pair == NULL && part < CONFIG_FOR_OBSERVER)
		print_sections(&p, "consumer", SECTION_CONSUMER, (void *const *)c->consumers,
			c->n_consumers, only);
	if (pair != NULL)
		print_topologies(p, c, broker);
	if (part == CONFIG_FOR_PEOPLE || part == CONFIG_FOR_PUBLISHER)
		print_schedules(&p, c, broker, database);
}
