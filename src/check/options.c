/* SPDX-License-Identifier: MIT */
/* Checks what needs neither a handler nor a server: addresses, limits, sources and memory. */
#include "check/internal.h"

#include "base/fd.h"
#include "base/proc.h"
#include "mq/uri.h"
#include "supervisor/unit_list.h"
#include "tracer/tracer.h"

#include <inttypes.h>
#include <string.h>

/* The error stands at the last of the consumers with the most workers. */
bool check_room_for_processes(struct findings *f, const struct config *config)
{
	AUTO(buf) struct buf errors = {0};
	const size_t n = unit_list_count_processes(config);
	if (n <= STATS_SLOTS)
		return true;
	const struct config_consumer *largest = config->consumers[0];
	for (size_t i = 1; i < config->n_consumers; i++)
		if (config_least_workers(config->consumers[i]) >= config_least_workers(largest))
			largest = config->consumers[i];
	AUTO(free) char *text = xasprintf(
		"the configuration needs %zu processes, and a daemon has at most %d\n"
		"each consumer needs one more than its workers: lower these, or divide the "
		"consumers among several daemons",
		n, STATS_SLOTS);
	config_error(largest->origin, "workers", 0, text, &errors);
	findings_fail_config(f, false, &errors);
	return false;
}

/* Each has counters, and so have the messages of a consumer that have no route. */
static void check_room_for_routes(const struct config *config, struct buf *errors)
{
	for (size_t i = 0, n = 0; i < config->n_consumers && n <= STATS_ROUTES; i++) {
		const struct config_consumer *c = config->consumers[i];
		n += config_has_routes(c) ? c->n_routes + 1 : 0;
		if (n <= STATS_ROUTES)
			continue;
		AUTO(free) char *text = xasprintf("a daemon has at most %d routes, and one less "
						  "for each consumer with routes\n"
						  "divide the consumers among several daemons",
			STATS_ROUTES);
		config_error(c->origin, "route", 0, text, errors);
	}
}

/* All addresses must lead to the same virtual host, and so to the same queues. */
static void check_uris(struct findings *f, const struct config_broker *b, struct buf *errors)
{
	struct mq_uri first, uri;
	struct err err;
	size_t n_good = 0;
	for (size_t i = 0; i < b->uris.n; i++) {
		if (mq_uri_parse(b->uris.items[i], &uri, &err) != RC_OK)
			config_error(b->origin, "uri", i, err.text, errors);
		else if (n_good++ == 0)
			first = uri;
		else if (strcmp(uri.vhost, first.vhost) != 0)
			config_error(b->origin, "uri", i,
				"has another virtual host than those before it; all are to lead to "
				"the same queues",
				errors);
	}
	if (n_good != 0 && b->vhost == NULL && first.vhost[0] == '\0')
		findings_add(f, FINDING_WARNING, "configuration", "broker \"%s\": %s", b->name,
			MQ_EMPTY_VHOST_HINT);
	explicit_bzero(&first, sizeof first);
	explicit_bzero(&uri, sizeof uri);
}

static void check_addresses(struct findings *f, const struct config *config)
{
	AUTO(buf) struct buf errors = {0};
	struct err err;
	for (size_t i = 0; i < config->n_brokers; i++)
		check_uris(f, config->brokers[i], &errors);
	for (size_t i = 0; i < config->n_databases; i++)
		if (db_check_conninfo(config->databases[i], &err) != RC_OK)
			config_harmless_error(
				config->databases[i]->origin, "conninfo", err.text, &errors);
	check_shared_queues(config, &errors);
	check_room_for_routes(config, &errors);
	findings_fail_config(f, false, &errors);
}

static void check_zero(struct findings *f, const char *option, const struct source *s)
{
	if (source_assumes_zero(s))
		findings_add(f, FINDING_WARNING, "configuration",
			"%s: %s reads an absent field as zero, so all messages without it have the "
			"same value" FINDING_NEXT
			"write required: in front; or, if the publisher leaves out a real zero, "
			"write implicit_ before the type",
			option, s->text);
}

static void check_copies_under_debounce(struct findings *f, const struct config_consumer *c)
{
	bool debounces_keyless = false;
	for (size_t i = 0; i < c->n_routes; i++)
		debounces_keyless |= !c->routes[i]->is_ignored &&
			c->routes[i]->debounce.quiet_ms != 0 &&
			c->routes[i]->key.on_missing == ON_MISSING_KEY_PROCESS;
	if (debounces_keyless && c->order_version == NULL)
		findings_add(f, FINDING_WARNING, "configuration",
			"debounce cannot recognize a late copy of a message without a key, so that "
			"copy would supersede newer messages" FINDING_NEXT
			"set order.version, or on_missing_key: park");
}

/* A wrong value of these sources makes a message pass for a duplicate, or for a stale one. */
static void check_deciding_sources(struct findings *f, const struct config *config)
{
	for (size_t i = 0; i < config->n_consumers; i++) {
		const struct config_consumer *c = config->consumers[i];
		findings_about(f, "consumer", c->name);
		for (size_t k = 0; k < c->n_routes; k++) {
			const struct key_rule *key = &c->routes[k]->key;
			for (size_t n = 0; key->scope != NULL && n < key->n; n++)
				check_zero(f, "key", &key->sources[n]);
		}
		for (size_t n = 0; n < c->defaults.key.n; n++)
			check_zero(f, "key", &c->defaults.key.sources[n]);
		check_zero(f, "order.entity", &c->order.entity);
		check_zero(f, "order.version", &c->order.version);
		check_copies_under_debounce(f, c);
	}
	findings_about(f, NULL, NULL);
}

static void check_variables(struct findings *f, const struct config *config)
{
	AUTO(buf) struct buf names = {0};
	tracer_name_ignored(config, &names);
	if (names.size != 0)
		findings_add(f, FINDING_NOTE, "configuration",
			"inboxd does not read %s" FINDING_NEXT TRACER_IGNORED_NEXT,
			buf_str(&names));
}

static void check_memory(struct findings *f, const struct config *config)
{
	const uint64_t limit = proc_memory_limit();
	uint64_t held = 0;
	for (size_t i = 0; i < config->n_consumers; i++) {
		const struct config_consumer *c = config->consumers[i];
		held += c->prefetch_bytes;
		/* A worker has several copies of its message. */
		if (c->max_message_bytes * config_least_workers(c) * 4 >= limit)
			findings_add(f, FINDING_WARNING, "memory",
				"large messages of consumer \"%s\" may exceed the memory limit of "
				"%" PRIu64 " MiB" FINDING_NEXT
				"lower its max_message_bytes or workers",
				c->name, limit >> 20);
	}
	if (held > limit / 2)
		findings_add(f, FINDING_WARNING, "memory",
			"a backlog may take %" PRIu64 " MiB, and the memory limit is %" PRIu64
			" MiB" FINDING_NEXT "lower or remove prefetch_bytes, or raise the limit",
			held >> 20, limit >> 20);
}

void check_options(struct findings *f, const struct config *config)
{
	check_addresses(f, config);
	check_variables(f, config);
	check_deciding_sources(f, config);
	check_memory(f, config);
}
