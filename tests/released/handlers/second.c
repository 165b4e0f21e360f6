/* SPDX-License-Identifier: MIT */
/* This handler uses each callback and many functions of the header.  It is valid C and C++. */
#include "common.h"

#include <unistd.h>

static const struct inboxd_option options[] = {
	{"report", INBOXD_TEXT, INBOXD_REQUIRED, 0, 0, NULL, NULL, "a file for facts", NULL},
	{"statement", INBOXD_STATEMENT, 0, 0, 0, NULL, NULL, "is prepared", NULL},
	{"source", INBOXD_TEXT, 0, 0, 0, NULL, NULL, "is checked", NULL},
	{"list", INBOXD_TEXT, INBOXD_LIST, 0, 0, NULL, NULL, "some texts", NULL},
	{"map", INBOXD_TEXT, INBOXD_MAP, 0, 0, NULL, NULL, "some texts by name", NULL},
	{"missing", INBOXD_TEXT, 0, 0, 0, NULL, NULL, "is never set", NULL},
	{"wait", INBOXD_DURATION, 0, 0, 0, NULL, "2s", "is only read", NULL},
	{"outside", INBOXD_BOOLEAN, 0, 0, 0, NULL, "false", "whether perform runs", NULL},
	{NULL, 0, 0, 0, 0, NULL, NULL, NULL, NULL},
};

static int idle_pipe[2];

static int32_t check(const struct inboxd_host *host, struct inboxd_call *call)
{
	if (host->option_number(call, "outside") == 0) {
		host->omit_entry(call, "perform");
		host->omit_entry(call, "reconcile");
	}
	if (host->option_count(call, "list") > 2)
		return host->bad_option(call, "list", "two are enough");
	return host->check_source(call, host->option(call, "source").data, "source");
}

static int32_t open_session(const struct inboxd_host *host, struct inboxd_call *call)
{
	read_options(host, call);
	NOTE_NUMBER("option_number", host->option_number(call, "wait"));
	NOTE_NUMBER("consumer_option", host->consumer_option(call, "max_result_bytes"));
	host->keep_session(call);
	host->changed_limits(call);
	int32_t result = prepare_statement(host, call);
	/* A pipe whose writing end is closed is always readable. */
	if (pipe(idle_pipe) != 0 || close(idle_pipe[1]) != 0)
		abort();
	NOTE_NUMBER("watch", host->watch(call, idle_pipe[0], 1));
	return result;
}

static int32_t idle(const struct inboxd_host *host, struct inboxd_call *call)
{
	NOTE_NUMBER("idle", host->watch(call, idle_pipe[0], 0));
	return INBOXD_DONE;
}

static int32_t read_more(const struct inboxd_host *host, struct inboxd_call *call)
{
	const struct inboxd_value arg = host->bytea(call, inboxd_text("ab"));
	struct inboxd_rows *rows = NULL;
	NOTE("header_text", host->header_text(call, 0));
	NOTE("key", host->key(call));
	NOTE_NUMBER(
		"message_json", strstr(host->message_json(call).data, "\"priority\": 4") != NULL);
	NOTE_NUMBER("conn", host->conn(call) != NULL);
	NOTE_NUMBER("transaction", host->transaction(call) != 0);
	NOTE_NUMBER("time_left", host->time_left(call) != 0);
	NOTE_NUMBER("trace", host->trace(call, inboxd_null(), inboxd_null()));
	host->end_batch(call);
	int32_t result = host->exec(call, "SELECT $1::text", 1, &arg, &rows);
	if (result != INBOXD_DONE)
		return result;
	NOTE("bytea as text", host->rows_value(rows, 0, 0));
	result = copy_effect(host, call, inboxd_text("\\x5c00ff"));
	if (result != INBOXD_DONE)
		return result;
	return host->publish(call, "", "published", host->get(call, "routing_key"), NULL, NULL);
}

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	static int was_lost;
	const struct inboxd_value id = host->get(call, "message_id");
	if (inboxd_is(id, "duplicate"))
		return host->duplicate(call);
	if (inboxd_is(id, "mismatch"))
		return host->mismatch(call);
	if (inboxd_is(id, "failed"))
		return host->failed(call, "22012", "divided by zero");
	if (inboxd_is(id, "lost") && was_lost++ == 0)
		return host->lost(call, NULL, NULL);
	if (inboxd_is(id, "unknown"))
		NOTE("result", host->result(call));
	int32_t result = inboxd_is(id, "read") ? read_more(host, call) : (int32_t)INBOXD_DONE;
	return result == INBOXD_DONE ? handle_common(host, call) : result;
}

static int32_t after_commit(const struct inboxd_host *host, struct inboxd_call *call)
{
	if (inboxd_is(host->get(call, "message_id"), "read"))
		NOTE("after_commit", host->body(call));
	return INBOXD_DONE;
}

static int32_t perform(const struct inboxd_host *host, struct inboxd_call *call)
{
	if (host->attempt(call) == 0)
		return host->unknown(call, "no answer");
	return host->set_result(call, "performed", 9, NULL);
}

static int32_t reconcile(const struct inboxd_host *host, struct inboxd_call *call)
{
	NOTE_NUMBER("reconcile", 1);
	return host->again(call);
}

INBOXD_HANDLER(.version = "second", .flags = INBOXD_HOLDS_TRANSACTION | INBOXD_BATCH_IN_ORDER,
	.check = check, .open = open_session, .handle = handle, .idle = idle, .close = note_close,
	.options = options, .after_commit = after_commit, .perform = perform,
	.reconcile = reconcile)
