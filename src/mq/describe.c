/* SPDX-License-Identifier: MIT */
/* The settings of a queue.  AMQP has no request for them.  But a broker that refuses a declaration
 * names the first setting that differs, with its value.  So the queue is declared again and again,
 * each time with one more setting.  Policies can be read from the management API only. */
#include "mq/internal.h"

#include "base/arena.h"
#include "base/fd.h"
#include "base/http.h"
#include "base/json.h"
#include "mq/classify.h"

enum { ARGUMENTS_MAX = 32 };

struct settings {
	bool durable, auto_delete;
	struct config_argument arguments[ARGUMENTS_MAX];
	size_t n;
	struct arena memory;
};

static void auto_settings(struct settings *s)
{
	arena_done(&s->memory);
}

static enum rc declare(struct mq_conn *c, const char *queue, const struct settings *s,
	bool is_passive, struct err *err)
{
	/* The broker compares this argument last, and its value is invalid.  So a queue that
	 * somebody has just deleted is not made anew. */
	amqp_table_entry_t entries[1 + ARGUMENTS_MAX] = {mq_text_entry(MQ_LEADER_LOCATOR, "none")};
	for (size_t i = 0; i < s->n; i++)
		entries[1 + i] = mq_argument_entry(&s->arguments[i]);
	amqp_queue_declare_t m = {.queue = amqp_cstring_bytes(queue),
		.passive = is_passive,
		.durable = s->durable,
		.auto_delete = s->auto_delete,
		.arguments = {.num_entries = 1 + (int)s->n, .entries = entries}};
	if (!c->is_channel_open && mq_channel_reopen(c, err) != RC_OK)
		return err->rc;
	return mq_call(c, AMQP_QUEUE_DECLARE_METHOD, AMQP_QUEUE_DECLARE_OK_METHOD, &m, err);
}

/* Takes the setting that the refusal names.  False: it names none. */
static bool learn(struct settings *s, const char *refusal)
{
	struct mq_setting found;
	if (s->n == ARGUMENTS_MAX || !mq_differing_setting(refusal, &found))
		return false;
	if (found.kind == MQ_SETTING_DURABLE)
		s->durable = found.number != 0;
	else if (found.kind == MQ_SETTING_AUTO_DELETE)
		s->auto_delete = found.number != 0;
	else
		s->arguments[s->n++] =
			(struct config_argument){.name = arena_printf(&s->memory, "%s", found.name),
				.kind = found.kind == MQ_SETTING_STRING ? ARGUMENT_STRING
					: found.kind == MQ_SETTING_BOOL ? ARGUMENT_BOOL
									: ARGUMENT_INTEGER,
				.string = arena_printf(&s->memory, "%s", found.value),
				.integer = found.number};
	return true;
}

static void add_json(struct buf *out, const struct settings *s)
{
	buf_addf(out, "{\"durable\": %s, \"auto_delete\": %s, \"arguments\": {",
		s->durable ? "true" : "false", s->auto_delete ? "true" : "false");
	for (size_t i = 0; i < s->n; i++) {
		buf_add_str(out, i != 0 ? ", " : "");
		json_add_string(out, bytes_str(s->arguments[i].name));
		buf_add_str(out, ": ");
		json_add_string(out, bytes_str(s->arguments[i].string));
	}
	buf_add_str(out, "}}");
}

/* No refusal may have named the type yet: a declaration without one gets the default of its virtual
 * host, and with relaxed checks a quorum queue accepts it.  Such a queue has compared only some
 * arguments, so true is returned if it is a quorum queue. */
static bool learn_type(struct mq_conn *c, const char *queue, struct settings *s, struct err *err)
{
	for (size_t i = 0; i < s->n; i++)
		if (strcmp(s->arguments[i].name, MQ_QUEUE_TYPE) == 0)
			return false;
	if (s->n == ARGUMENTS_MAX)
		return false;
	s->arguments[s->n++] = (struct config_argument){.name = UNCONST(MQ_QUEUE_TYPE),
		.kind = ARGUMENT_STRING,
		.string = UNCONST("quorum")};
	(void)declare(c, queue, s, false, err);
	if (c->refusal_code == 0 || c->refusal.cause != MQ_CAUSE_QUEUE_TYPE)
		return true;
	s->n--;
	(void)learn(s, c->refusal.text);
	return false;
}

enum rc mq_describe_queue(struct mq_conn *c, const char *queue, struct buf *out, struct err *err)
{
	AUTO(settings) struct settings s = {.durable = true};
	if (declare(c, queue, &s, true, err) != RC_OK)
		return c->refusal_code == AMQP_NOT_FOUND ? (err->rc = RC_REJECT) : err->rc;
	for (int i = 0; i < ARGUMENTS_MAX; i++) {
		if (declare(c, queue, &s, false, err) == RC_OK ||
			(c->refusal_code != 0 && c->refusal.cause == MQ_CAUSE_LEADER_LOCATOR)) {
			const bool has_more = learn_type(c, queue, &s, err);
			if (c->is_lost)
				return err->rc;
			if (has_more)
				continue;
			add_json(out, &s);
			return RC_OK;
		}
		if (c->refusal_code == AMQP_ACCESS_REFUSED)
			return err_set(
				err, RC_FATAL, "the user lacks the permission `configure` on it");
		if (c->refusal_code == 0)
			return err->rc;
		if (!learn(&s, c->refusal.text))
			break;
	}
	return err_set(
		err, RC_FATAL, "the broker does not name its arguments: %s", c->refusal.text);
}

enum rc mq_ask_management(const struct config_broker *broker, const char *kind, const char *name,
	const char *rest, struct buf *out, struct err *err)
{
	AUTO(mq_target) struct mq_target t = {0};
	AUTO(buf) struct buf url = {0};
	struct mq_place place;
	struct http h;
	if (mq_choose_target(broker, 0, &t, &place, err) != RC_OK)
		return err->rc;
	buf_add_str(&url, broker->management);
	buf_addf(&url, "%sapi/%s/", url.data[url.size - 1] == '/' ? "" : "/", kind);
	buf_add_percent_encoded(&url, bytes_str(t.vhost));
	buf_add_byte(&url, '/');
	buf_add_percent_encoded(&url, bytes_str(name));
	buf_add_str(&url, rest);
	http_init(&h, broker->tls.ca, broker->connect_timeout_ms);
	(void)curl_easy_setopt(h.curl, CURLOPT_USERNAME, t.user);
	(void)curl_easy_setopt(h.curl, CURLOPT_PASSWORD, buf_str(&t.password));
	http_begin(&h, buf_str(&url));
	enum rc rc = http_end(&h, curl_easy_perform(h.curl), err);
	struct json json;
	if (rc == RC_OK && h.status == 401)
		rc = err_set(
			err, RC_FATAL, "status 401: user \"%s\" needs the tag management", t.user);
	else if (rc == RC_OK && !json_find(bytes_or_empty(buf_bytes(&h.answer)), "", &json))
		rc = err_set(err, RC_FATAL, "status %ld, and the answer is not JSON", h.status);
	else if (rc == RC_OK && h.status != 200)
		rc = err_set(err, h.status == 404 ? RC_REJECT : RC_FATAL, "status %ld", h.status);
	if (rc == RC_OK)
		buf_add(out, h.answer.data, h.answer.size);
	http_done(&h);
	return rc == RC_OK ? RC_OK : err_ctx(err, "management API");
}

/* Copies the limit that the queue applies, which is among its statistics, into its description. */
static void add_applied_limit(struct buf *description, struct bytes statistics)
{
	AUTO(free) char *limit = mq_text_at(statistics, "/delivery_limit", "");
	const uint8_t *end = memrchr(description->data, '}', description->size);
	if (limit == NULL || end == NULL)
		return;
	description->size = (size_t)(end - description->data);
	buf_add_str(description, ", \"delivery_limit\": ");
	json_add_string(description, bytes_str(limit));
	buf_add_byte(description, '}');
}

/* From 4.2.5 on, the first answer has the present policy.  Older versions have it only among the
 * statistics, which come seconds later. */
enum rc mq_ask_management_for_queue(
	const struct config_broker *broker, const char *name, struct buf *ret, struct err *err)
{
	AUTO(buf) struct buf statistics = {0};
	buf_clear(ret);
	if (mq_ask_management(broker, "queues", name, "?disable_stats=true", ret, err) != RC_OK)
		return err->rc;
	const bool has_policy = mq_queue_has_policy(buf_bytes(ret));
	if (!has_policy)
		buf_clear(ret);
	const enum rc rc =
		mq_ask_management(broker, "queues", name, "", has_policy ? &statistics : ret, err);
	if (rc == RC_OK && has_policy)
		add_applied_limit(ret, buf_bytes(&statistics));
	return rc;
}

/* ---- reading a description ------------------------------------------------------------------- */

char *mq_text_at(struct bytes json, const char *before, const char *name)
{
	AUTO(free) char *pointer = xasprintf("%s%s", before, name);
	AUTO(buf) struct buf text = {0};
	struct json value;
	if (!json_find(bytes_or_empty(json), pointer, &value) || value.kind == JSON_ABSENT)
		return NULL;
	json_text(&value, &text);
	return xstrdup(buf_str(&text));
}

int64_t mq_queue_number(struct bytes queue, const char *name)
{
	AUTO(free) char *argument = mq_text_at(queue, "/arguments/x-", name);
	AUTO(free) char *policy = mq_text_at(queue, "/effective_policy_definition/", name);
	int64_t a = argument != NULL ? strtoll(argument, NULL, 10) : MQ_NOT_SET;
	int64_t p = policy != NULL ? strtoll(policy, NULL, 10) : MQ_NOT_SET;
	return (a < 0 || p < 0) == (a > p) ? a : p;
}

bool mq_queue_has_policy(struct bytes queue)
{
	AUTO(free) char *policy = mq_text_at(queue, "/effective_policy_definition", "");
	return policy != NULL;
}

bool mq_queue_is_single(struct bytes queue)
{
	AUTO(free) char *value = mq_text_at(queue, "/arguments/", "x-single-active-consumer");
	return value != NULL && strcmp(value, "true") == 0;
}

bool mq_queue_has_type(struct bytes queue, const char *type)
{
	AUTO(free) char *own = mq_text_at(queue, "/type", "");
	AUTO(free) char *declared = mq_text_at(queue, "/arguments/", MQ_QUEUE_TYPE);
	return (own != NULL && strcmp(own, type) == 0) ||
		(declared != NULL && strcmp(declared, type) == 0);
}
