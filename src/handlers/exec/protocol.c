/* SPDX-License-Identifier: MIT */
/* Encodes a message for a long-running program, and decodes the program's answer. */
#include "protocol.h"

#include "environment.h"
#include "options.h"

#include "base/base64.h"
#include "base/fd.h"
#include "base/utf8.h"
#include "handlers/common/unfit_values.h"

#include <inttypes.h>
#include <stdio.h>
#include <strings.h>

/* ---- the message ----------------------------------------------------------------------------- */

#define NO_FIT " is not UTF-8, and cannot be passed in JSON unchanged"

static bool is_text(struct inboxd_value value)
{
	return utf8_is_valid(bytes_of(value.data, value.size));
}

/* Returns an error text if the routing key, a property or a header name is not valid text, and
 * otherwise NULL.  In those fields, message_json would write an invalid byte as \xNN. */
static const char *find_changed(const struct inboxd_host *host, struct inboxd_call *call)
{
	static const char *const sources[] = {"routing_key", "message_id", "property:content_type",
		"property:content_encoding", "property:correlation_id", "property:reply_to",
		"property:expiration", "property:type", "property:user_id", "property:app_id",
		"property:cluster_id"};
	struct inboxd_value name;
	for (size_t i = 0; i < sizeof sources / sizeof sources[0]; i++)
		if (!is_text(host->get(call, sources[i])))
			return "message: the routing key or a property" NO_FIT;
	for (uint32_t i = 0; (name = host->header_name(call, i)).data != NULL; i++)
		if (!is_text(name))
			return "message: the name of a header" NO_FIT;
	return NULL;
}

static void add_member(struct buf *line, const char *name, struct inboxd_value value)
{
	if (value.data == NULL)
		return;
	buf_addf(line, "\"%s\": ", name);
	json_add_string(line, bytes_of(value.data, value.size));
	buf_add_str(line, ", ");
}

static void add_circumstances(
	const struct inboxd_host *host, struct inboxd_call *call, struct buf *line)
{
	if (host->is_batched(call) != 0)
		buf_add_str(line, "\"batched\": true, ");
	if (host->consumer_option(call, "commit") == INBOXD_COMMIT_REAL) {
		buf_add_str(line, "\"commit\": \"real\", ");
		if (host->consumer_option(call, "interrupted") == 1)
			buf_add_str(line, "\"interrupted\": \"retry\", ");
	}
	static const char *const flags[] = {"last_attempt", "replay", "withheld"};
	for (size_t i = 0; i < sizeof flags / sizeof flags[0]; i++)
		if (host->consumer_option(call, flags[i]) == 1)
			buf_addf(line, "\"%s\": true, ", flags[i]);
	buf_addf(line, "\"timeout_ms\": %" PRIu64 ", ", host->time_left(call));
}

bool protocol_add_message(
	const struct inboxd_host *host, struct inboxd_call *call, bool greets, struct buf *line)
{
	struct inboxd_value message = host->message_json(call), key = host->key_value(call);
	const char *unfit = NULL;
	if (key.data == NULL || !is_text(key)) {
		key = host->key(call);
		unfit = key.data != NULL ? "key: the key" NO_FIT : NULL;
	}
	if (unfit == NULL && strstr(message.data, "\\x") != NULL)
		unfit = find_changed(host, call);
	if (unfit != NULL && !unfit_passes(host, call, unfit, "let the publisher send it as text"))
		return false;
	buf_add_str(line, "{");
	add_member(line, "key", key);
	add_member(line, "idempotency_key", host->idempotency_key(call, NULL));
	buf_addf(line, "\"attempt\": %" PRIu32 ", ", host->attempt(call) + 1);
	/* A slow program may get its first message before its handshake has arrived. */
	if (greets || host->consumer_option(call, "commit") == INBOXD_COMMIT_REAL)
		add_circumstances(host, call, line);
	add_member(line, "traceparent", environment_traceparent(host, call));
	buf_add_str(line, "\"message\": ");
	buf_add(line, message.data, message.size);
	buf_add_str(line, "}");
	return true;
}

/* ---- the answer ------------------------------------------------------------------------------ */

struct members {
	struct json inboxd, protocol, outcome, delay_ms, after_commit, concurrent, call, unexpected,
		breaker, alone, pid, on, wait, framework;
};

static bool is_string(const struct json *v, const char *text)
{
	return v->kind == JSON_STRING &&
		bytes_equal(bytes_of(v->raw.data + 1, v->raw.size - 2), bytes_str(text));
}

static bool is_true(const struct json *v)
{
	return v->kind == JSON_BOOL && v->raw.data[0] == 't';
}

/* An answer may be large, so its members are found in one pass. */
static void find_members(const struct json *object, struct members *m, struct answer *a)
{
	const struct {
		const char *name;
		struct json *place;
	} known[] = {{"inboxd", &m->inboxd}, {"protocol", &m->protocol}, {"outcome", &m->outcome},
		{"delay_ms", &m->delay_ms}, {"after_commit", &m->after_commit},
		{"reason", &a->reason}, {"name", &a->name}, {"result", &a->value},
		{"publish", &a->publish}, {"warning", &a->warning}, {"concurrent", &m->concurrent},
		{"call", &m->call}, {"unexpected", &m->unexpected}, {"breaker", &m->breaker},
		{"alone", &m->alone}, {"pid", &m->pid}, {"on", &m->on}, {"wait", &m->wait},
		{"framework", &m->framework}};
	for (struct json_each e = json_each_of(object); json_each_next(&e);)
		for (size_t i = 0; i < sizeof known / sizeof known[0]; i++)
			if (is_string(&(struct json){JSON_STRING, e.name}, known[i].name))
				*known[i].place =
					e.value.kind != JSON_NULL ? e.value : (struct json){0};
}

/* Returns false if the value is present and is not a whole number. */
static bool read_count(const struct json *v, uint64_t *ret)
{
	enum { MOST_DIGITS = 18 };
	for (size_t i = 0; i < v->raw.size; i++) {
		if (v->raw.data[i] < '0' || v->raw.data[i] > '9' || i == MOST_DIGITS)
			return false;
		*ret = 10 * *ret + (uint64_t)(v->raw.data[i] - '0');
	}
	return true;
}

/* Returns false if the word names no outcome. */
static bool read_word(struct bytes word, int32_t *ret)
{
	static const struct {
		const char *word;
		int32_t result;
	} words[] = {{"ok", INBOXD_DONE}, {"done", INBOXD_DONE}, {"retry", INBOXD_RETRY},
		{"reject", INBOXD_REJECT}};
	for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
		if (word.size == strlen(words[i].word) &&
			strncasecmp((const char *)word.data, words[i].word, word.size) == 0) {
			*ret = words[i].result;
			return true;
		}
	}
	return false;
}

/* read_outcome and read_additions return an error text, or NULL on success. */

static const char *read_outcome(const struct json *v, int32_t *ret)
{
	/* These three count only in JSON: the bare words may be log output. */
	if (is_string(v, "duplicate"))
		*ret = RESULT_DUPLICATE;
	else if (is_string(v, "mismatch"))
		*ret = RESULT_MISMATCH;
	else if (is_string(v, "wait"))
		*ret = RESULT_WAIT;
	else if (v->kind != JSON_STRING ||
		!read_word(bytes_of(v->raw.data + 1, v->raw.size - 2), ret))
		return "the program's answer has an outcome other than done, retry, wait, reject, "
		       "duplicate and mismatch";
	return NULL;
}

static const char *read_additions(const struct members *m, struct answer *a)
{
	if (!read_count(&m->delay_ms, &a->delay_ms))
		return "the program's answer has a delay_ms that is not a whole number";
	if (m->after_commit.kind != JSON_ABSENT && m->after_commit.kind != JSON_BOOL)
		return "the program's answer has an after_commit that is neither true nor false";
	if (a->publish.kind != JSON_ABSENT && a->publish.kind != JSON_ARRAY)
		return "the program's answer has a publish that is not an array";
	a->spares_breaker = m->breaker.kind == JSON_BOOL && !is_true(&m->breaker);
	a->awaits_commit = is_true(&m->after_commit);
	return NULL;
}

/* A damaged line with messages must fail the attempt, and not go to the log. */
static bool is_cut_publish(struct bytes line)
{
	return bytes_match(line, "{\"inboxd\": \"publish\"*") ||
		bytes_match(line, "{\"inboxd\":\"publish\"*");
}

struct answer protocol_parse(struct bytes line, bool has_greeted)
{
	struct answer a = {0};
	struct members m = {0};
	struct json object;
	while (line.size != 0 &&
		(line.data[line.size - 1] == '\r' || line.data[line.size - 1] == ' '))
		line.size--;
	if (line.size == 0 || line.data[0] != '{') {
		a.kind = !has_greeted && read_word(line, &a.result) ? LINE_ANSWER : LINE_OTHER;
		return a;
	}
	if (json_find(line, "", &object))
		find_members(&object, &m, &a);
	if (m.outcome.kind == JSON_ABSENT) {
		if (is_string(&m.inboxd, "hello") && read_count(&m.protocol, &a.protocol))
			a.kind = LINE_HELLO;
		else if (is_string(&m.inboxd, "ready") && has_greeted)
			a.kind = LINE_READY;
		else if (is_string(&m.inboxd, "application") && has_greeted)
			a.kind = LINE_APPLICATION;
		else if (has_greeted && (is_string(&m.inboxd, "publish") || is_cut_publish(line)))
			a.kind = LINE_PUBLISH;
		else if (is_string(&m.inboxd, "repeatable") && has_greeted)
			a.kind = LINE_REPEATABLE;
		else if (is_string(&m.inboxd, "acknowledge") && has_greeted)
			a.kind = LINE_ACKNOWLEDGE;
		a.waits = is_true(&m.wait);
		a.is_framework = is_true(&m.framework);
		(void)read_count(&m.pid, &a.pid);
		a.is_on = is_true(&m.on);
		a.is_alone = is_true(&m.alone);
		a.is_concurrent = is_true(&m.concurrent);
		return a;
	}
	a.kind = LINE_ANSWER;
	a.invalid = read_outcome(&m.outcome, &a.result);
	a.has_outcome = a.invalid == NULL;
	a.is_unknown = is_string(&m.outcome, "unknown");
	a.is_unexpected = is_true(&m.unexpected);
	a.is_busy = is_string(&m.outcome, "busy");
	if (!read_count(&m.call, &a.call))
		a.call = 0;
	if (!has_greeted)
		a.publish = a.warning = (struct json){0};
	else if (a.has_outcome)
		a.invalid = read_additions(&m, &a);
	else if (a.is_busy && !read_count(&m.delay_ms, &a.delay_ms))
		a.delay_ms = 0;
	a.result = a.invalid != NULL ? INBOXD_RETRY : a.result;
	return a;
}

struct buf protocol_text(const struct json *member)
{
	struct buf text = {0};
	if (member->kind != JSON_ABSENT)
		json_text(member, &text);
	return text;
}

bool protocol_publishes(const struct answer *a)
{
	if (a->publish.kind != JSON_ARRAY)
		return false;
	struct json_each e = json_each_of(&a->publish);
	return json_each_next(&e);
}

/* ---- messages that the answer publishes ------------------------------------------------------ */

/* An outgoing message has the form of an incoming one.  SQL's publish checks its properties. */
enum member {
	EXCHANGE,
	ROUTING_KEY,
	ORDER_KEY,
	BODY,
	BODY_BASE64,
	PROPERTIES,
	AFTER_ROLLBACK,
	N_MEMBERS
};

static const char *const names[] = {"exchange", "routing_key", "order_key", "body", "body_base64",
	"properties", "after_rollback"};

struct outgoing {
	struct buf value[N_MEMBERS];
	bool has[N_MEMBERS];
	char wrong[160]; /* Says why the outgoing message is invalid, or is empty. */
};

static void auto_outgoing(struct outgoing *o)
{
	for (size_t i = 0; i < N_MEMBERS; i++)
		buf_done(&o->value[i]);
}

static const char *read_member(struct outgoing *o, enum member i, const struct json *v)
{
	AUTO(buf) struct buf text = {0};
	if (v->kind == JSON_NULL)
		return NULL;
	if (v->kind != (i >= PROPERTIES ? JSON_OBJECT : JSON_STRING))
		return i >= PROPERTIES ? "is no object" : "is no string";
	if (o->has[i] || (i == BODY && o->has[BODY_BASE64]) || (i == BODY_BASE64 && o->has[BODY]))
		return "stands twice";
	o->has[i] = true;
	json_text(v, i == BODY_BASE64 ? &text : &o->value[i]);
	if (i == BODY_BASE64)
		return base64_decode(buf_bytes(&text), &o->value[BODY]) ? NULL : "is not base64";
	return i != BODY && strlen(buf_str(&o->value[i])) != o->value[i].size ? "has a NUL" : NULL;
}

static void read_outgoing(struct outgoing *o, const struct json *message)
{
	if (message->kind != JSON_OBJECT) {
		(void)snprintf(o->wrong, sizeof o->wrong, "a message is not an object");
		return;
	}
	for (struct json_each e = json_each_of(message);
		o->wrong[0] == '\0' && json_each_next(&e);) {
		AUTO(buf) struct buf name = {0};
		enum member i = 0;
		json_unescape(e.name, &name);
		while (i < N_MEMBERS && strcmp(buf_str(&name), names[i]) != 0)
			i++;
		const char *why = i < N_MEMBERS
			? read_member(o, i, &e.value)
			: "is not one of exchange, routing_key, body, "
			  "body_base64, properties, order_key and after_rollback";
		if (why != NULL)
			(void)snprintf(o->wrong, sizeof o->wrong, "%.40s %s", buf_str(&name), why);
	}
}

static int32_t publish_one(const struct inboxd_host *host, struct inboxd_call *call,
	const struct json *message, protocol_send_fn *send, void *arg)
{
	AUTO(outgoing) struct outgoing o = {0};
	read_outgoing(&o, message);
	if (o.wrong[0] != '\0') {
		AUTO(free) char *reason =
			xasprintf("in the program's answer, publish: %s", o.wrong);
		return host->reject(call, reason);
	}
	return send(arg,
		&(struct outgoing_message){buf_str(&o.value[EXCHANGE]),
			buf_str(&o.value[ROUTING_KEY]),
			bytes_of(buf_str(&o.value[BODY]), o.value[BODY].size),
			o.has[PROPERTIES] ? buf_str(&o.value[PROPERTIES]) : NULL,
			o.has[ORDER_KEY] ? buf_str(&o.value[ORDER_KEY]) : NULL,
			o.has[AFTER_ROLLBACK] ? buf_str(&o.value[AFTER_ROLLBACK]) : NULL});
}

int32_t protocol_publish(const struct inboxd_host *host, struct inboxd_call *call,
	const struct json *messages, protocol_send_fn *send, void *arg)
{
	int32_t result = INBOXD_DONE;
	if (messages->kind != JSON_ARRAY)
		return host->reject(call, "the program's publish line is not JSON with an array");
	for (struct json_each e = json_each_of(messages);
		result == INBOXD_DONE && json_each_next(&e);)
		result = publish_one(host, call, &e.value, send, arg);
	return result;
}
