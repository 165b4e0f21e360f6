/* SPDX-License-Identifier: MIT */
/* This handler uses each function and macro of the first header, and compiles as C and as C++.
 * With -DFLAGS=INBOXD_USES_CONN it gets the raw connection, and no batches. */
#define INBOXD_HANDLER_NAME first_handler
#include "common.h"

#ifndef FLAGS
#define FLAGS 0
#endif

static void read_free_options(const struct inboxd_host *host, struct inboxd_call *call)
{
	NOTE("option deep", host->option(call, "deep/0/list/1"));
	NOTE("option null", host->option(call, "nothing"));
	NOTE("option quoted null", host->option(call, "word"));
	NOTE("option root", host->option(call, ""));
	NOTE_NUMBER("option_count null", host->option_count(call, "nothing"));
	NOTE_NUMBER("option_count empty", host->option_count(call, "deep/1"));
	NOTE_NUMBER("option_count root", host->option_count(call, ""));
	NOTE("option_name root", host->option_name(call, "", 0));
}

static int32_t check(const struct inboxd_host *host, struct inboxd_call *call)
{
	static const char *const names[] = {
		"report", "statement", "source", "list", "map", "deep", "nothing", "word"};
	static const char *const in_map[] = {"a/b", "c"};
	if (!INBOXD_HAS(host, statement_error) || host->abi_major != INBOXD_ABI_MAJOR)
		return INBOXD_REJECT;
	(void)host->only_options(call, "", sizeof names / sizeof names[0], names);
	(void)host->only_options(call, "map", 2, in_map);
	const char *wrong = host->source_error(call, host->option(call, "source").data);
	if (wrong != NULL)
		(void)host->bad_option(call, "source", wrong);
	wrong = host->statement_error(call, host->option(call, "statement").data);
	if (wrong != NULL)
		(void)host->bad_option(call, "statement", wrong);
	NOTE_NUMBER("check conn", host->conn(call) != NULL);
	NOTE_NUMBER("check exec", host->exec(call, "SELECT 1", 0, NULL, NULL));
	NOTE("check body", host->body(call));
	return INBOXD_DONE;
}

static int32_t open_session(const struct inboxd_host *host, struct inboxd_call *call)
{
	read_options(host, call);
	read_free_options(host, call);
	return prepare_statement(host, call);
}

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	const struct inboxd_value id = host->get(call, "message_id"), bytes = {"\\\0\xff", 3};
	char long_type[200] = "";
	int32_t result = INBOXD_DONE;
	memset(long_type, 't', sizeof long_type - 1);
	if (inboxd_is(id, "read")) {
		NOTE_NUMBER("conn", host->conn(call) != NULL);
		NOTE("bytea text", host->bytea(call, bytes));
		result = copy_effect(host, call, host->bytea(call, bytes));
	} else if (inboxd_is(id, "long type")) {
		NOTE_NUMBER("long type", host->set_result(call, "", 0, long_type));
	} else if (inboxd_is(host->get(call, "body"), "slow")) {
		/* While this message sleeps, the next messages form a batch. */
		result = host->exec(call, "SELECT pg_sleep(0.1)", 0, NULL, NULL);
	}
	return result == INBOXD_DONE ? handle_common(host, call) : result;
}

/* Takes only batches of slow messages.  The column `mark` has the setting as its default. */
static int32_t handle_batch(const struct inboxd_host *host, struct inboxd_call *call)
{
	int32_t result = host->queue(call, "SET LOCAL test.mark = 'batch'", 0, NULL);
	for (uint32_t i = 0; i < host->batch_size(call) && result == INBOXD_DONE; i++) {
		struct inboxd_call *item = host->batch_item(call, i);
		result = inboxd_is(host->body(item), "slow") ? write_effect(host, item)
							     : (int32_t)INBOXD_RETRY;
	}
	return result;
}

INBOXD_HANDLER(.version = "first", .flags = FLAGS, .check = check, .open = open_session,
	.handle = handle, .handle_batch = handle_batch, .close = note_close)

/* This is the name that inboxd looks for. */
INBOXD_QUIETLY
INBOXD_EXTERN INBOXD_EXPORT const struct inboxd_handler inboxd_handler
	__attribute__((alias("first_handler")));
INBOXD_ALOUD
