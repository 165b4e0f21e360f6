/* SPDX-License-Identifier: MIT */
/* This plugin does the steps in the body of a message, one in each line.  A step is the name of a
 * host function, or else a statement.  With -DFLAGS=INBOXD_USES_CONN it has the step `conn`. */
#include <inboxd/handler.h>

#include <libpq-fe.h>

#define INSERT "INSERT INTO effect (id) VALUES ($1)"

static int32_t copy(
	const struct inboxd_host *host, struct inboxd_call *call, struct inboxd_value id)
{
	(void)host->copy_begin(call, "COPY effect (id) FROM STDIN");
	(void)host->copy_data(call, id.data, id.size);
	return host->copy_end(call);
}

static int32_t step(const struct inboxd_host *host, struct inboxd_call *call, const char *text)
{
	const struct inboxd_value id = host->get(call, "message_id"), name = inboxd_text(text);
	const struct inboxd_tree value = {.text = id, .kind = INBOXD_IS_STRING};
	struct inboxd_reading reading;
	uint32_t type, n = 1;
	int32_t was_waiting;
	if (inboxd_is(name, "exec"))
		return host->exec(call, INSERT, 1, &id, NULL);
	if (inboxd_is(name, "queue"))
		return host->queue(call, INSERT, 1, &id);
	if (inboxd_is(name, "execute"))
		return host->execute(call, "INSERT INTO effect (id) VALUES ($1::public.label)", 1,
			&value, INBOXD_QUEUE, &reading);
	if (inboxd_is(name, "prepare"))
		return host->prepare(call, INSERT, NULL, &type, &n);
	if (inboxd_is(name, "copy"))
		return copy(host, call, id);
	if (inboxd_is(name, "conn")) {
		PQclear(PQexecParams(host->conn(call), INSERT, 1, NULL, &id.data, NULL, NULL, 0));
		return INBOXD_DONE;
	}
	if (inboxd_is(name, "publish"))
		return host->publish(call, "", "sink", id, NULL, NULL);
	if (inboxd_is(name, "publish_value"))
		return host->publish_value(call, "", "sink", &value, NULL);
	if (inboxd_is(name, "set_timeout"))
		return host->set_timeout(call, id, 1, "", "sink", id, NULL, NULL, NULL);
	if (inboxd_is(name, "cancel_timeout"))
		return host->cancel_timeout(call, inboxd_text("none"), &was_waiting);
	if (inboxd_is(name, "set_result"))
		return host->set_result(call, id.data, id.size, NULL);
	if (inboxd_is(name, "set_result_value"))
		return host->set_result_value(call, &value);
	if (inboxd_is(name, "reject"))
		return host->reject(call, "as asked");
	if (inboxd_is(name, "retry once"))
		return host->attempt(call) == 0 ? host->retry(call, "as asked", 0) : INBOXD_DONE;
	if (inboxd_is(name, "fail")) {
		(void)host->exec(call, "SELECT missing", 0, NULL, NULL);
		return INBOXD_DONE;
	}
	return host->exec(call, text, 0, NULL, NULL);
}

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	const struct inboxd_value body = host->body(call);
	char *text = memcpy(host->alloc(call, body.size + 1), body.data, body.size), *rest;
	int32_t result = INBOXD_DONE;
	text[body.size] = '\0';
	while (result == INBOXD_DONE && (text = strtok_r(text, "\n", &rest)) != NULL) {
		result = step(host, call, text);
		text = NULL;
	}
	return result;
}

#ifndef FLAGS
#define FLAGS 0
#endif

INBOXD_HANDLER(.handle = handle, .flags = FLAGS)
