/* SPDX-License-Identifier: MIT */
/* Finds mistakes in schedules before their first tick, which may be weeks away. */
#include "check/check.h"

#include "base/fd.h"
#include "db/migrate.h"
#include "mq/mq.h"

#include <ctype.h>
#include <fnmatch.h>

/* Returns the consumer whose queue the schedule names, or NULL. */
static const struct config_consumer *consumer_of(
	const struct config *config, const struct config_schedule *s)
{
	for (size_t i = 0; s->exchange[0] == '\0' && i < config->n_consumers; i++)
		if (config->consumers[i]->broker == s->broker &&
			strcmp(config->consumers[i]->queue, s->routing_key) == 0)
			return config->consumers[i];
	return NULL;
}

/* ---- the message ----------------------------------------------------------------------------- */

static bool matches(const char *text, const char *pattern)
{
	return fnmatch(pattern, text, FNM_EXTMATCH) == 0;
}

static void check_placeholders(struct findings *f, const char *text)
{
	for (const char *at = text; (at = strchr(at, '{')) != NULL; at++) {
		size_t n = 0;
		while (isalpha((unsigned char)at[n + 1]) || at[n + 1] == '_')
			n++;
		AUTO(free) char *word = xstrndup(at + 1, n);
		if (n != 0 && at[n + 1] == '}' && !matches(word, "@(id|name|time|date)")) {
			findings_add(f, FINDING_WARNING, "schedule",
				"{%.40s} is sent as it is" FINDING_NEXT
				"the placeholders are {id}, {name}, {time} and {date}",
				word);
			return;
		}
	}
}

static bool names_tick(const struct config_schedule *s, const char *text)
{
	bool is_once_a_day = true;
	for (int field = CRON_SECOND; field <= CRON_HOUR; field++)
		is_once_a_day &= __builtin_popcountll(s->cron.allowed[field]) == 1;
	return strstr(text, "{id}") != NULL || strstr(text, "{time}") != NULL ||
		(is_once_a_day && strstr(text, "{date}") != NULL);
}

/* Returns whether a source, as the configuration has it, may differ from tick to tick. */
static bool may_vary(const struct config_schedule *s, const char *source)
{
	for (const struct config_argument *h = s->headers;
		h != NULL && h < s->headers + s->n_headers; h++)
		if (h->kind == ARGUMENT_STRING && names_tick(s, h->string) &&
			strstr(source, h->name) != NULL)
			return true;
	return matches(source, "*@(message_id|timestamp|cloudevents)*") ||
		(names_tick(s, s->body) && matches(source, "*@(json:|body)*"));
}

static void check_key(
	struct findings *f, const struct config_schedule *s, const struct config_consumer *c)
{
	if (c == NULL || c->dedup != DEDUP_INBOX)
		return;
	for (size_t i = 0; i < c->n_routes; i++)
		for (size_t j = 0; j < c->routes[i]->key_sources.n; j++)
			if (may_vary(s, c->routes[i]->key_sources.items[j]))
				return;
	findings_add(f, FINDING_WARNING, "schedule",
		"consumer \"%s\" would find the same key in several ticks, or none" FINDING_NEXT
		"put {id} into the header or the field that its `key` reads",
		c->name);
}

/* ---- the servers ----------------------------------------------------------------------------- */

/* A consumer's own queue has been checked, and may be declared at its start. */
static void check_destination(struct findings *f, const struct config *config,
	const struct config_schedule *s, struct mq_conn *mq)
{
	const bool is_queue = s->exchange[0] == '\0';
	const char *name = is_queue ? s->routing_key : s->exchange;
	struct err err;
	if (consumer_of(config, s) == NULL &&
		(is_queue ? mq_find_queue : mq_find_exchange)(mq, name, &err) == RC_REJECT)
		findings_add(f, FINDING_WARNING, "schedule",
			"the %s \"%s\" does not exist, so the ticks would wait in the "
			"outbox" FINDING_NEXT "declare it, or correct `%s`",
			is_queue ? "queue" : "exchange", name,
			is_queue ? "routing_key" : "exchange");
}

static enum rc check_outbox(const struct config_database *database, struct err *err)
{
	const struct db_limits limits = {.statement_ms = database->connect_timeout_ms};
	struct db_conn *db = NULL;
	enum rc rc = db_conn_open(database, "inboxd --check", limits, &db, err);
	if (rc == RC_OK)
		rc = migrate_check(db, err);
	db_conn_close(db);
	return rc;
}

/* After any error, a server's refusal would only be repeated. */
static void check_servers(struct findings *f, const struct config *config)
{
	const struct config_schedule *last = &(struct config_schedule){0};
	struct mq_conn *mq = NULL;
	struct err err;
	for (size_t i = 0; i < config->n_schedules && f->n[FINDING_ERROR] == 0; i++) {
		const struct config_schedule *s = config->schedules[i];
		findings_about(f, "schedule", s->name);
		if (s->database != last->database && check_outbox(s->database, &err) != RC_OK)
			findings_fail(f, "database", err.rc, err.text);
		if (mq != NULL && s->broker != last->broker) {
			mq_conn_close(mq, true);
			mq = NULL;
		}
		for (size_t j = 0; mq == NULL && j < s->broker->uris.n; j++)
			if (mq_conn_open(s->broker, j, "inboxd --check", -1, &mq,
				    &(struct mq_place){0}, &err) != RC_OK)
				findings_fail(f, "broker", err.rc, err.text);
		if (mq != NULL)
			check_destination(f, config, s, mq);
		last = s;
	}
	mq_conn_close(mq, true);
}

void check_schedules(struct findings *f, const struct config *config, bool with_connect)
{
	for (size_t i = 0; i < config->n_schedules; i++) {
		const struct config_schedule *s = config->schedules[i];
		findings_about(f, "schedule", s->name);
		if (s->cron.may_be_quartz)
			findings_add(f, FINDING_WARNING, "schedule",
				CRON_QUARTZ_WARNING FINDING_NEXT CRON_QUARTZ_NEXT);
		check_placeholders(f, s->body);
		for (size_t j = 0; j < s->n_headers; j++)
			if (s->headers[j].kind == ARGUMENT_STRING)
				check_placeholders(f, s->headers[j].string);
		check_key(f, s, consumer_of(config, s));
	}
	if (with_connect)
		check_servers(f, config);
}
