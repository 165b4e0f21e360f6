/* SPDX-License-Identifier: MIT */
/* A message has the form of the one that the program gets.  The function publish in sql/ checks its
 * properties. */
#include "publish.h"

#include "base/base64.h"
#include "base/fd.h"

#include <stdio.h>

enum member { EXCHANGE, ROUTING_KEY, ORDER_KEY, BODY, BODY_BASE64, PROPERTIES, N_MEMBERS };

static const char *const names[] = {
	"exchange", "routing_key", "order_key", "body", "body_base64", "properties"};

struct outgoing {
	struct buf value[N_MEMBERS];
	bool has[N_MEMBERS];
	char wrong[160]; /* "": nothing is */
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
	if (v->kind != (i == PROPERTIES ? JSON_OBJECT : JSON_STRING))
		return i == PROPERTIES ? "is no object" : "is no string";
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
		(void)snprintf(o->wrong, sizeof o->wrong, "a message is no object");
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
			: "is none of exchange, routing_key, body, body_base64, properties and "
			  "order_key";
		if (why != NULL)
			(void)snprintf(o->wrong, sizeof o->wrong, "%.40s %s", buf_str(&name), why);
	}
}

static int32_t publish_one(
	const struct inboxd_host *host, struct inboxd_call *call, const struct json *message)
{
	AUTO(outgoing) struct outgoing o = {0};
	read_outgoing(&o, message);
	if (o.wrong[0] != '\0') {
		AUTO(free) char *reason =
			xasprintf("in the program's answer, publish: %s", o.wrong);
		return host->reject(call, reason);
	}
	return host->publish(call, buf_str(&o.value[EXCHANGE]), buf_str(&o.value[ROUTING_KEY]),
		(struct inboxd_value){buf_str(&o.value[BODY]), o.value[BODY].size},
		o.has[PROPERTIES] ? buf_str(&o.value[PROPERTIES]) : NULL,
		o.has[ORDER_KEY] ? buf_str(&o.value[ORDER_KEY]) : NULL);
}

int32_t publish_all(
	const struct inboxd_host *host, struct inboxd_call *call, const struct json *messages)
{
	int32_t result = INBOXD_DONE;
	for (struct json_each e = json_each_of(messages);
		result == INBOXD_DONE && json_each_next(&e);)
		result = publish_one(host, call, &e.value);
	return result;
}
