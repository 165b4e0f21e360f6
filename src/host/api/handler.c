/* SPDX-License-Identifier: MIT */
/* Implements the handler API for a handler's state, descriptors, time limit and log. */
#include "host/internal.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/log.h"
#include "message/key.h"

enum { LOG_TEXT_MAX = 8192 };

void lend_set_state(struct inboxd_call *call, void *state)
{
	call->host->plugin->data.state = state;
}

void *lend_state(struct inboxd_call *call)
{
	return call->host->plugin->data.state;
}

void *lend_alloc(struct inboxd_call *call, size_t size)
{
	if (size > PTRDIFF_MAX / 2)
		/* Such a size comes from an overflow in the plugin.  The crash report shows
		 * where. */
		abort();
	return arena_zalloc(&call->host->entry.arena, size);
}

int64_t lend_consumer_option(struct inboxd_call *call, const char *name)
{
	const struct host *h = call->host;
	const struct config_consumer *c = h->consumer;
	const bool is_trial = h->db != NULL && db_is_for_trial(h->db);
	_Static_assert((int)DEDUP_SHADOW == INBOXD_DEDUP_SHADOW,
		"enum dedup has the order of INBOXD_DEDUP_...");
	if (strcmp(name, "commit") == 0)
		return h->real.is_on                         ? INBOXD_COMMIT_REAL
			: call_has_message(call) || is_trial ? INBOXD_COMMIT_AT_END
							     : commits_of(h);
	const struct {
		const char *name;
		int64_t value;
	} options[] = {
		{"dedup", c->dedup},
		{"last_attempt", call->item->attempt + 1 >= retry_attempts_max(h->route)},
		{"interrupted", h->route->interrupted != INTERRUPTED_ASK},
		{"replay", call->item->replay != NULL},
		{"withheld", call->item->replay != NULL && call->item->replay->withholds},
		{"ordered", config_is_ordered(c)},
		{"debounce", h->route->debounce.quiet_ms != 0},
		{"outbox", c->outbox},
		{"unprotected", c->unprotected},
		{"reply", c->reply},
		{"concurrency", config_is_concurrent(c) ? c->concurrency : 1},
		{"worker", h->hooks.worker},
		{"workers", c->workers},
		{"worker.memory_max", (int64_t)c->memory_max},
		{"handler_timeout", entry_timeout_ms(h)},
		{"max_result_bytes", (int64_t)c->max_result_bytes},
		{"checking", h->db != NULL && db_is_check(h->db)},
		{"describe", h->hooks.application != NULL},
		{"trial", is_trial},
	};
	for (size_t i = 0; i < sizeof options / sizeof options[0]; i++)
		if (strcmp(name, options[i].name) == 0)
			return options[i].value;
	return -1;
}

struct inboxd_value lend_consumer_text(struct inboxd_call *call, const char *name)
{
	const struct config_consumer *c = call->host->consumer;
	const char *const texts[][2] = {{"name", c->name}, {"queue", c->queue},
		{"key", call->host->route->key.text},
		{"not_before", call->host->route->not_before.text},
		{"schema", call->host->db != NULL ? db_conn_schema(call->host->db) : NULL},
		{"attempt", call->host->real.name}, {"cause", call->host->real.cause}};
	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
		if (strcmp(name, texts[i][0]) == 0)
			return inboxd_text(texts[i][1]);
	return inboxd_null();
}

uint64_t lend_time_left(struct inboxd_call *call)
{
	return (uint64_t)clock_left_ms(call->host->entry.until_ms);
}

int32_t lend_watch(struct inboxd_call *call, int32_t fd, int32_t on)
{
	struct host *h = call->host;
	int *watched = (int *)(void *)h->plugin->data.watched.data;
	size_t n = h->plugin->data.watched.size / sizeof fd, i = 0;
	if (h->plugin->handler->idle == NULL || h->entry.kind == ENTRY_CHECK || fd < 0)
		return INBOXD_REJECT;
	while (i < n && watched[i] != fd)
		i++;
	if (i == n && on != 0)
		buf_add(&h->plugin->data.watched, &fd, sizeof fd);
	if (i < n && on == 0) {
		watched[i] = watched[n - 1];
		h->plugin->data.watched.size -= sizeof fd;
	}
	return INBOXD_DONE;
}

const int *host_watched(const struct host *h, size_t *ret_n)
{
	*ret_n = h->plugin->data.watched.size / sizeof(int);
	return (const int *)(const void *)h->plugin->data.watched.data;
}

void lend_log(struct inboxd_call *call, int32_t level, const char *text)
{
	_Static_assert(
		(int)L_DEBUG == INBOXD_LOG_DEBUG, "enum log_level has the order of INBOXD_LOG_...");
	enum log_level l = level < INBOXD_LOG_ERROR ? L_ERROR
		: level > INBOXD_LOG_DEBUG          ? L_DEBUG
						    : (enum log_level)level;
	AUTO(buf) struct buf key = {0};
	struct field trace = {.kind = FIELD_ABSENT};
	if (!log_enabled(l))
		return;
	(void)props_header(&call->item->message->props, bytes_str("traceparent"), &trace);
	if (call->item->key.size != 0)
		key_text(call->item->key, &key);
	const char *handler = call->host->route->handler;
	struct json object = {0};
	if (text[0] == '{' && strcmp(handler, "exec") == 0)
		(void)json_find(bytes_str(text), "", &object);
	log_object(l, "handler_says", object.raw,
		LB("text", bytes_of(text, strnlen(text, LOG_TEXT_MAX))), LS("handler", handler),
		LB("key", buf_bytes(&key)), LB("traceparent", trace.content));
}

int32_t lend_trace(
	struct inboxd_call *call, struct inboxd_value statement, struct inboxd_value outcome)
{
	const struct host_hooks *hooks = &call->host->hooks;
	if (hooks->trace != NULL && statement.data != NULL) {
		struct inboxd_value text =
			call_copy(call, bytes_of(statement.data, statement.size));
		hooks->trace(hooks->trace_arg, text.data, 0, NULL);
	}
	if (hooks->trace_result != NULL && outcome.data != NULL) {
		struct err err;
		(void)err_set(&err, RC_OK, "%.*s", (int)outcome.size, outcome.data);
		hooks->trace_result(hooks->trace_arg, NULL, &err);
	}
	return hooks->trace != NULL;
}
