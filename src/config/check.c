/* SPDX-License-Identifier: MIT */
/* Checks of options against each other. */
#include "base/fd.h"
#include "base/timestamp.h"
#include "config/read.h"

#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>

const struct config_argument *config_find_argument(
	const struct config_topology *t, const char *name)
{
	for (size_t i = 0; i < t->n_arguments; i++)
		if (strcmp(t->arguments[i].name, name) == 0)
			return &t->arguments[i];
	return NULL;
}

void check_broker(struct reading *r, const struct config_broker *b)
{
	const struct level *at = &b->origin->level;
	const struct yaml_node *own = at->own, *tls = yaml_find(own, "tls");
	bool is_external = b->auth == BROKER_AUTH_EXTERNAL;
	bool is_plain = b->uris.n > 0 && strncmp(b->uris.items[0], "amqps", 5) != 0;
	bool has_password = yaml_find(own, "password") != NULL;
	bool has_file = yaml_find(own, "password_file") != NULL;
	bool has_cert = yaml_find(tls, "cert") != NULL, has_key = yaml_find(tls, "key") != NULL;
	refuse_if(r, at, has_password && has_file, "password",
		"and password_file exclude each other\n"
		"the file is better: it does not show in copies of the configuration");
	refuse_if(r, at, b->password_command.n != 0 && (has_password || has_file || is_external),
		"password_command",
		"excludes password, password_file and auth: external\nremove one of the two");
	refuse_if(r, at, is_external && is_plain, "auth",
		"external needs TLS\n"
		"the client certificate holds our name; write amqps:// in uri");
	refuse_if(r, at, is_external && !has_cert, "auth",
		"external needs a client certificate\n"
		"set tls.cert and tls.key");
	refuse_if(r, at, is_external && has_password, "password",
		"is not used with auth: external\n"
		"remove one of the two");
	refuse_if(r, at, is_external && has_file, "password_file",
		"is not used with auth: external\n"
		"remove one of the two");
	refuse_if(r, at, !is_external && is_plain && tls != NULL && tls->n > 0, "tls",
		"has no effect: uri says amqp://\n"
		"write amqps:// in uri, or remove tls");
	refuse_if(r, at, has_cert && !has_key, "tls.cert",
		"needs tls.key\n"
		"set key to the file of the private key; it may be the same file");
	refuse_if(r, at, has_key && !has_cert, "tls.key",
		"needs tls.cert\n"
		"set cert to the file of the certificate; it may be the same file");
}

void check_database(struct reading *r, const struct config_database *d)
{
	refuse_if(r, &d->origin->level, d->password_command.n != 0 && d->password_file != NULL,
		"password_command", "and password_file exclude each other\nremove one of the two");
}

/* ---- keys, fingerprints, dead letters ------------------------------------------------------- */

/* Compiles a rule.  After an error the source is replaced by a right one, so that all errors are
 * found. */
static void check_sources(struct reading *r, const char *option, const struct string_list *list,
	struct config_route *route)
{
	const struct level *at = &route->origin->level;
	AUTO(free) const char **sources = xcalloc(list->n, sizeof sources[0]);
	bool is_key = strcmp(option, "key") == 0;
	size_t mark = read_enter(r, option);
	for (size_t i = 0; i < list->n; i++)
		sources[i] = list->items[i];
	for (size_t tries = 0, bad; list->n != 0 && tries <= list->n; tries++) {
		struct err err;
		enum rc rc = is_key
			? key_rule_parse(
				  sources, list->n, route->key.on_missing, &route->key, &bad, &err)
			: fingerprint_rule_parse(sources, list->n, &route->fingerprint, &bad, &err);
		if (rc == RC_OK)
			break;
		if (yaml_find(at->own, option) != NULL) /* else it was reported in defaults */
			read_error(r, option_place(at, option, bad),
				": %s\nsources: message_id, header:NAME, json:/pointer, "
				"property:NAME, routing_key, body, cloudevents, msgpack:, "
				"protobuf:",
				err.text);
		sources[bad] = arena_printf(&r->pool->memory, "header:instead of source %zu", bad);
	}
	read_leave(r, mark);
}

static void check_order_source(struct reading *r, const struct level *at, const char *option,
	const char *text, struct source *ret)
{
	struct err err;
	bool is_own = yaml_at(at->own, option, '.', NULL) != NULL; /* else see defaults */
	if (text != NULL && source_parse(text, ret, &err) != RC_OK)
		refuse_if(r, at, is_own, option,
			": %s\nsources: header:NAME, json:/pointer, property:NAME, routing_key",
			err.text);
}

void check_route_rules(struct reading *r, struct config_consumer *c, struct config_route *route)
{
	check_sources(r, "key", &route->key_sources, route);
	check_sources(r, "fingerprint", &route->fingerprint_sources, route);
	check_order_source(r, &route->origin->level, "not_before", route->not_before_source,
		&route->not_before);
	check_order_source(
		r, &route->origin->level, "not_after", route->not_after_source, &route->not_after);
	check_endings(r, c, route);
	check_history(r, c, route);
	c->identifies_by_body |= route->key.needs_body;
	c->reads_routing_key |=
		route->key.reads_routing_key || route->fingerprint.reads_routing_key;
}

void check_rules(struct reading *r, struct config_consumer *c)
{
	const struct level *at = &c->origin->level;
	const char *exchange = c->dead_letter.exchange, *key = c->dead_letter.routing_key;
	bool is_own = yaml_find(at->own, "dead_letter") != NULL;
	bool needs_key = exchange != NULL && exchange[0] == '\0' && (key == NULL || key[0] == '\0');
	refuse_if(r, at, is_own && exchange == NULL && key != NULL, "dead_letter.routing_key",
		"needs an exchange\n"
		"set exchange; \"\" is the default one, whose routing keys are queues");
	refuse_if(r, at, is_own && needs_key, "dead_letter.exchange",
		"\"\" needs a routing_key\n"
		"by its own routing key a message would come back to the queue it is from; "
		"set routing_key to the queue that dead letters are meant for");
	check_route_rules(r, c, &c->defaults);
	check_order_source(r, at, "order.entity", c->order_entity, &c->order.entity);
	check_order_source(r, at, "order.version", c->order_version, &c->order.version);
	check_order_source(r, at, "group.by", c->group.source, &c->group.by);
	check_order_source(r, at, "route", c->route_source, &c->route);
	if (c->order.entity.text != NULL && c->order.version.text != NULL)
		c->order.text = xasprintf("%s %s", c->order.entity.text, c->order.version.text);
	c->identifies_by_body |= source_has(&c->order.entity, SOURCE_NEEDS_BODY) ||
		source_has(&c->route, SOURCE_NEEDS_BODY);
	c->reads_routing_key |=
		source_reads_routing_key(&c->order.entity) || source_reads_routing_key(&c->route);
}

/* Whether a dead letter comes back to its queue: it would fail again, for ever. */
static bool leads_back(const struct config_consumer *c)
{
	const char *exchange = c->dead_letter.exchange, *key = c->dead_letter.routing_key;
	if (exchange == NULL || key == NULL || c->queue == NULL)
		return false;
	if (exchange[0] == '\0')
		return strcmp(key, c->queue) == 0;
	for (size_t i = 0; i < c->topology.n_bindings; i++) {
		const struct config_binding *b = &c->topology.bindings[i];
		if (b->exchange != NULL && strcmp(b->exchange, exchange) == 0 &&
			b->routing_key != NULL && strcmp(b->routing_key, key) == 0)
			return true;
	}
	return false;
}

/* ---- broker and database of a consumer ----------------------------------------------------- */

/* Each section begins with its origin. */
void *find_server(
	struct reading *r, enum section_id id, void *base, const char *option, const char *name)
{
	const bool is_broker = strcmp(option, "broker") == 0;
	void *const *servers =
		is_broker ? (void *const *)r->config->brokers : (void *const *)r->config->databases;
	const size_t n = is_broker ? r->config->n_brokers : r->config->n_databases;
	AUTO(free) const char **names = xcalloc(n + 1, sizeof names[0]);
	const struct level *at = &(*(struct config_origin **)base)->level;
	for (size_t i = 0; i < n; i++)
		names[i] = (*(struct config_origin *const *)servers[i])->name;
	const char *wanted = name != NULL ? name : n == 1 ? names[0] : "default";
	for (size_t i = 0; i < n; i++) {
		if (strcmp(names[i], wanted) == 0) {
			read_computed(r, id, base, option, wanted);
			return servers[i];
		}
	}
	size_t mark = read_enter(r, option);
	if (n != 0 && name != NULL) { /* a role has only one of the two */
		AUTO(buf) struct buf hint = {0};
		const char *near = schema_nearest(name, names, n);
		buf_add_str(&hint, near != NULL ? "did you mean " : "there are: ");
		for (size_t i = 0; near == NULL && i < n; i++)
			buf_addf(&hint, "%s%s", i != 0 ? ", " : "", names[i]);
		read_error(r, option_place(at, option, 0), ": there is none named \"%s\"\n%s%s%s",
			diag_quoted(&r->pool->memory, name), buf_str(&hint),
			near != NULL ? near : "", near != NULL ? "?" : "");
	} else if (n != 0 && level_find(at, option) == NULL) {
		read_error(r, at->place,
			"is missing: there are several\n"
			"say which, or name one of them default");
	}
	read_leave(r, mark);
	return NULL;
}

/* ---- the consumer as a whole --------------------------------------------------------------- */

/* To a round number of some unit, for people. */
static uint64_t rounded_up(uint64_t ms)
{
	static const uint64_t units[] = {86400000, 3600000, 60000, 1000};
	size_t i = 0;
	while (i < 3 && ms <= 2 * units[i])
		i++;
	return (ms + units[i] - 1) / units[i] * units[i];
}

/* A copy of a message that arrives while the message may still be tried, or while another daemon
 * may still have it, must find the key. */
void check_keep(struct reading *r, const struct config_route *route)
{
	const struct level *at = &route->origin->level;
	uint64_t tries_ms = (uint64_t)route->handler_timeout_ms *
		(1 + route->retry_immediate + route->n_retry_delays);
	for (size_t i = 0; i < route->n_retry_delays; i++)
		tries_ms += UINT64_C(1) * route->retry_delays_ms[i] *
			(100 + route->retry_jitter_percent) / 100;
	uint64_t held_ms =
		route->consumer->broker != NULL ? route->consumer->broker->consumer_timeout_ms : 0;
	uint64_t least_ms = tries_ms > held_ms ? tries_ms : held_ms;
	if (route->consumer->keep_s == 0 || UINT64_C(1000) * route->consumer->keep_s >= least_ms)
		return;
	AUTO(buf) struct buf enough = {0};
	scalar_add(&enough, SCALAR_DURATION, rounded_up(least_ms));
	refuse_if(r, at, true, "retention.keep", "is too short: %s is enough\n%s", buf_str(&enough),
		tries_ms > held_ms ? "all attempts of a message may take so long: "
				     "handler_timeout for each, and retry.delays"
				   : "another daemon may hold a copy for so long: "
				     "consumer_timeout of the broker");
}

/* The broker closes the channel of a delivery that is not settled in time, which affects all others
 * on it.  Half of that time, because a message waits for its turn before it runs. */
void check_handler_timeout(
	struct reading *r, struct config_consumer *c, const struct config_route *route)
{
	uint32_t most_ms = c->broker != NULL ? c->broker->consumer_timeout_ms : 0;
	refuse_if(r, &route->origin->level,
		most_ms != 0 && route->handler_timeout_ms > most_ms / 2 && !r->is_role,
		"handler_timeout",
		"must be at most half of what the broker waits for an acknowledgement\n"
		"that is consumer_timeout of broker \"%s\", now %u s; if RabbitMQ waits longer, "
		"say so there",
		c->broker_name, most_ms / 1000);
	if (route->handler_timeout_ms > c->handler_timeout_ms)
		c->handler_timeout_ms = route->handler_timeout_ms;
}

uint32_t usual_batch_max(const struct config_route *route)
{
	if (route->batch_asked != 0)
		return route->batch_asked;
	/* With concurrency the program has no transaction, unless it is one route among others. */
	const bool has_transaction = route->name != NULL ||
		(route->consumer->route_source == NULL && !config_is_concurrent(route->consumer));
	return has_transaction && route->handler != NULL && strcmp(route->handler, "exec") == 0
		? 1
		: 100;
}

/* A stream has one offset, so `auto` in the defaults means one worker there. */
static void read_workers(struct config_consumer *c)
{
	enum { AUTO_MOST = 32 };
	char *rest;
	if (c->workers_text == NULL)
		return;
	const uint32_t first = (uint32_t)strtoul(c->workers_text, &rest, 10);
	if (first == 0)
		c->workers = c->stream ? 1 : AUTO_MOST;
	else
		c->workers =
			rest[0] != '\0' ? (uint32_t)strtoul(rest + strlen(".."), NULL, 10) : first;
	c->least_workers = first == c->workers ? 0 : first + (first == 0);
}

/* Workers that come and go share what a few would hold. */
static uint64_t usual_prefetch(const struct config_consumer *c, uint32_t batch)
{
	enum { FEW = 4, LEAST_EACH = 64 };
	const uint32_t n = MIN(c->workers, MAX(config_least_workers(c), FEW));
	return MAX(UINT64_C(4) * n * batch, (uint64_t)LEAST_EACH * c->workers);
}

/* Options that follow from others unless they are set. */
static void set_computed(struct reading *r, struct config_consumer *c)
{
	/* Messages with a transaction each still share the wait for the disk, so as many are held.
	 */
	uint32_t batch = c->defaults.batch_asked != 0 ? c->defaults.batch_asked : 100;
	uint64_t usual = usual_prefetch(c, batch);
	uint64_t for_calls = UINT64_C(2) * config_side_by_side(c);
	uint64_t held = rate_prefetch(c, usual > for_calls ? usual : for_calls);
	AUTO(free) char *prefetch = xasprintf("%" PRIu64, held < UINT16_MAX ? held : UINT16_MAX);
	c->defaults.batch_max = usual_batch_max(&c->defaults);
	if (c->prefetch == 0)
		read_computed(r, SECTION_CONSUMER, c, "prefetch_is_default", "true");
	read_computed(r, SECTION_CONSUMER, c, "prefetch", prefetch);
	read_computed(r, SECTION_CONSUMER, c, "on_missing_key",
		c->dedup == DEDUP_INBOX ? "park" : "process");
	read_computed(
		r, SECTION_CONSUMER, c, "unprotected", c->dedup == DEDUP_NONE ? "allow" : "pause");
	read_computed(r, SECTION_CONSUMER, c, "order.same_version",
		c->dedup == DEDUP_INBOX ? "latest" : "skip");
	c->is_traced = r->config->traces.enabled;
	c->topology.declare = yaml_find(c->origin->level.own, "topology") != NULL;
}

static void lower_default(struct reading *r, struct config_consumer *c, const char *option,
	uint64_t present, uint64_t most)
{
	const struct section *s = schema_section(SECTION_CONSUMER);
	const struct option *o = schema_find(s, option);
	if (most >= present || level_find(&c->origin->level, option) != NULL)
		return;
	AUTO(free) char *text = xasprintf("%" PRIu64 "KiB", (most > o->min ? most : o->min) / 1024);
	c->origin->values[o - s->options] = NULL;
	read_computed(r, SECTION_CONSUMER, c, option, text);
}

/* A worker has several copies of its batch.  Most of the memory is left to the handlers, and all
 * workers share that. */
void fit_to_memory(struct reading *r, struct config_consumer *c, uint64_t limit)
{
	const uint64_t share = limit / r->config->n_consumers;
	uint64_t workers = 0;
	for (size_t i = 0; i < r->config->n_consumers; i++)
		workers += config_least_workers(r->config->consumers[i]);
	lower_default(r, c, "prefetch_bytes", c->prefetch_bytes, share / 8);
	lower_default(
		r, c, "batch.bytes", c->batch_bytes, share / 32 / MAX(config_least_workers(c), 1));
	if (!config_is_concurrent(c)) /* Its handler would refuse the size of its results. */
		lower_default(r, c, "worker.memory_max", c->memory_max,
			limit / 4 * 3 / (workers + (workers == 0)));
}

/* The handler sql takes an empty `parameters` as if it were left out.  The table of a handler's
 * options cannot say that: its lists have at least one item. */
static void drop_empty_parameters(struct yaml_node *map)
{
	const struct yaml_node *parameters = yaml_find(map, "parameters");
	const struct yaml_node *statements = yaml_find(map, "statements");
	for (size_t i = 0; statements != NULL && i < statements->n; i++)
		drop_empty_parameters(statements->items[i]);
	if (parameters == NULL || parameters->kind == NODE_SCALAR || parameters->n != 0)
		return;
	size_t n = 0;
	for (size_t i = 0; i < map->n; i++) {
		map->keys[n] = map->keys[i];
		map->items[n] = map->items[i];
		n += map->items[i] != parameters;
	}
	map->n = n;
}

void complete_options(struct config_route *route)
{
	if (route->handler != NULL && strcmp(route->handler, "sql") == 0)
		drop_empty_parameters(route->options);
}

static void check_handler(struct reading *r, struct config_consumer *c)
{
	const struct level *at = &c->origin->level;
	const bool is_map = at->own == NULL ||
		(!at->own->is_broken && (at->own->kind == NODE_MAP || at->own->kind == NODE_NULL));
	refuse_if(r, at,
		is_map && level_find(at, "handler") == NULL &&
			yaml_find(at->own, "route") == NULL && yaml_find(at->own, "routes") == NULL,
		"handler", "is missing\nhandler: the name of the handler, such as sql");
	complete_options(&c->defaults);
}

static bool has_publish(const struct config_consumer *c)
{
	const struct yaml_node *routes = yaml_find(c->origin->level.own, "routes");
	for (size_t i = 0; routes != NULL && i < routes->n; i++)
		if (yaml_find(yaml_find(routes->items[i], "options"), "publish") != NULL)
			return true;
	return yaml_find(c->defaults.options, "publish") != NULL;
}

/* A small number is more likely an offset than a time in 1970. */
static bool parse_start(const char *text, int64_t *ret_s)
{
	enum { EARLIEST_S = 1000000000 };
	struct timestamp m;
	if (strcasecmp(text, "first") == 0)
		*ret_s = STREAM_START_FIRST;
	else if (strcasecmp(text, "end") == 0 || strcasecmp(text, "next") == 0)
		*ret_s = STREAM_START_END;
	else if (timestamp_parse(text, &m) && m.seconds >= EARLIEST_S)
		*ret_s = m.seconds;
	else
		return false;
	return true;
}

void check_stream_start(struct reading *r, struct config_consumer *c)
{
	const struct level *at = &c->origin->level;
	if (c->stream_start_text != NULL && !parse_start(c->stream_start_text, &c->stream_start_s))
		refuse_if(r, at, yaml_find(at->own, "stream_start") != NULL, "stream_start",
			"must be first, end, or a time\nwrite a time like 2026-01-31T12:00:00Z");
}

/* A recovery knows by the inbox what is missing. */
static void check_journal(struct reading *r, const struct config_consumer *c)
{
	const struct level *at = &c->origin->level;
	if (c->journal_s == 0)
		return;
	refuse_if(r, at, c->dedup != DEDUP_INBOX, "journal",
		"needs `dedup: inbox`, because only the keys show what the database lacks\n"
		"write `journal: off` for this consumer");
	refuse_if(r, at, c->stream, "journal",
		"is not for a stream, which is read again by itself after a loss\n"
		"write `journal: off` for this consumer");
	refuse_if(r, at, c->keep_s != 0 && c->journal_s > c->keep_s, "journal",
		"is longer than retention.keep, and a message whose key has expired cannot be "
		"recovered\nmake retention.keep as long");
	refuse_if(r, at, c->queue != NULL && strlen(c->queue) + strlen(CONFIG_JOURNAL_SUFFIX) > 255,
		"journal",
		"needs a shorter name of the queue\nits stream has that name, followed "
		"by " CONFIG_JOURNAL_SUFFIX);
}

static void check_stream(struct reading *r, struct config_consumer *c)
{
	const struct level *at = &c->origin->level;
	bool declares_one = c->topology.type != NULL && strcmp(c->topology.type, "stream") == 0;
	read_computed(r, SECTION_CONSUMER, c, "stream", declares_one ? "true" : "false");
	refuse_if(r, at, c->topology.declare && c->stream != declares_one, "stream",
		"contradicts topology.type\n"
		"for a stream write topology: {type: stream}, and leave this out");
	refuse_if(r, at, declares_one && !c->topology.durable, "topology.durable",
		"cannot be false: streams are durable\nremove it");
	refuse_if(r, at, !c->stream && yaml_find(at->own, "stream_start") != NULL && !r->is_role,
		"stream_start", "is only for streams\nset `stream: true`, or remove it");
	refuse_if(r, at, c->stream && c->workers > 1, "workers",
		"must be 1 for a stream, which has one offset\n"
		"for more throughput use several streams, each with its consumer");
}

/* Only its lease guards a call that has no transaction, and only a key of the inbox has one. */
void check_call_keys(struct reading *r, const struct config_route *route)
{
	refuse_if(r, &route->origin->level,
		config_is_concurrent(route->consumer) && route->consumer->dedup == DEDUP_INBOX &&
			route->key.on_missing == ON_MISSING_KEY_PROCESS,
		"on_missing_key",
		"cannot be process with concurrency: a call needs a key for its lease\n"
		"write park or body, or remove concurrency");
}

static void check_concurrency(struct reading *r, const struct config_consumer *c)
{
	const struct level *at = &c->origin->level;
	if (!config_is_concurrent(c))
		return;
	refuse_if(r, at, c->stream, "concurrency",
		"must be 1 for a stream, which has one offset\n"
		"for more throughput use several streams, each with its consumer");
	refuse_if(r, at, c->dedup != DEDUP_INBOX, "concurrency",
		"needs `dedup: inbox`: only then a call has a lease\nremove one of the two");
	refuse_if(r, at,
		c->rate.messages == 0 && c->prefetch < config_least_workers(c) * c->concurrency,
		"concurrency",
		"cannot be reached: workers × concurrency is %u, but prefetch is %u\n"
		"lower it, or raise prefetch, which is at most 65535",
		config_least_workers(c) * c->concurrency, c->prefetch);
	check_call_keys(r, &c->defaults);
}

void check_consumer(struct reading *r, struct config_consumer *c)
{
	c->defaults.origin = c->origin;
	c->defaults.consumer = c;
	c->handler_timeout_ms = c->defaults.handler_timeout_ms;
	const struct level *at = &c->origin->level;
	const struct config_argument *limit =
		config_find_argument(&c->topology, "x-delivery-limit");
	bool loses = limit != NULL &&
		(limit->kind != ARGUMENT_INTEGER || limit->integer < -1 || limit->integer == 0);
	bool is_quorum = c->topology.type != NULL && strcmp(c->topology.type, "quorum") == 0;
	refuse_if(r, at, loses, "topology.arguments.x-delivery-limit",
		"must be a whole number from 1 on, or -1 for no limit in RabbitMQ 4\n"
		"with 0, a message is lost with the first connection");
	refuse_if(r, at, limit != NULL && !loses && (uint64_t)limit->integer < c->delivery_limit,
		"topology.arguments.x-delivery-limit",
		"is less than delivery_limit\n"
		"lower delivery_limit, or leave it out");
	refuse_if(r, at, leads_back(c), "dead_letter",
		"leads back to the consumer's own queue\n"
		"name another queue, or write dead_letter: {}");
	refuse_if(r, at,
		is_quorum && !c->topology.durable &&
			yaml_at(at->own, "topology.durable", '.', NULL) != NULL,
		"topology.durable",
		"cannot be false: quorum queues are durable\n"
		"remove it, or write type: classic");
	refuse_if(r, at, c->order_version != NULL && c->order_entity == NULL, "order.version",
		"needs order.entity\nname what the versions belong to, as in entity: json:/id");
	refuse_if(r, at, c->reply_errors && !c->reply, "reply_errors",
		"needs `reply: true`\nadd that, or remove this option");
	refuse_if(r, at, c->reply_errors && c->dedup != DEDUP_INBOX, "reply_errors",
		"needs `dedup: inbox`\nonly the inbox knows which reply a duplicate must get; "
		"remove "
		"one of the two");
	check_handler(r, c);
	refuse_if(r, at,
		c->order_version == NULL &&
			yaml_at(at->own, "order.same_version", '.', NULL) != NULL && !r->is_role,
		"order.same_version", "needs order.version\nname the source of the version");
	rate_read(r, c);
	check_stream_start(r, c);
	read_workers(c);
	set_computed(r, c);
	check_stream(r, c);
	check_rules(r, c);
	check_concurrency(r, c);
	check_group(r, c);
	check_debounce(r, &c->defaults);
	c->broker = find_server(r, SECTION_CONSUMER, c, "broker", c->broker_name);
	c->database = find_server(r, SECTION_CONSUMER, c, "database", c->database_name);
	bool publishes = (c->database != NULL && c->database->outbox) || has_publish(c);
	read_computed(r, SECTION_CONSUMER, c, "outbox", publishes ? "true" : "false");
	check_handler_timeout(r, c, &c->defaults);
	check_keep(r, &c->defaults);
	check_journal(r, c);
	rate_check(r, c);
}

/* ---- page and traces ----------------------------------------------------------------------- */

void check_web(struct reading *r)
{
	struct config *c = r->config;
	struct config_web *web = &c->web;
	const struct level *at = &c->origin->level;
	bool is_named = web->database_name != NULL, has_tokens = web->token_file != NULL;
	for (size_t i = 0; is_named && i < c->n_databases; i++)
		if (strcmp(c->databases[i]->name, web->database_name) == 0)
			web->database = c->databases[i];
	refuse_if(r, at, (is_named || has_tokens) && level_find(at, "web.listen") == NULL, "web",
		"has no effect without listen\nadd listen: 9419");
	refuse_if(r, at, is_named && web->database == NULL, "web.database",
		"names none of databases\na single `database:` has the name default");
	refuse_if(r, at, web->write && (!is_named || !has_tokens), "web.write",
		"needs web.database and web.token_file\nsee PAGE in inboxd(8)");
	refuse_if(r, at, is_named && !has_tokens, "web.database",
		"would show messages to every user of this host\n"
		"set web.token_file, or remove web.database");
}

void check_traces(struct reading *r)
{
	struct config *c = r->config;
	const struct level *at = &c->origin->level;
	const struct yaml_node *traces = yaml_find(at->own, "traces");
	bool is_given = traces != NULL && traces->kind == NODE_MAP && traces->n != 0;
	read_computed(r, SECTION_TOP, c, "traces.enabled", is_given ? "true" : "false");
	refuse_if(r, at, c->traces.enabled && !r->is_role && yaml_find(traces, "endpoint") == NULL,
		"traces", "needs an endpoint\nendpoint: http://localhost:4318");
}
