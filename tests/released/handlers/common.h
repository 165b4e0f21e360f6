/* SPDX-License-Identifier: MIT */
/* Calls the functions that every release has, and notes what they return; as C and as C++.
 *
 * A fact is a line NAME=VALUE in the file of the option `report`.  test_handlers.py knows the
 * values.
 */
#ifndef INBOXD_TESTS_RELEASED_COMMON_H
#define INBOXD_TESTS_RELEASED_COMMON_H

#include <inboxd/handler.h>

#include <stdio.h>
#include <stdlib.h>

/* Absent values are written as NULL. */
static inline void note(const struct inboxd_host *host, struct inboxd_call *call, const char *name,
	struct inboxd_value v)
{
	FILE *file = fopen(host->option(call, "report").data, "ae");
	if (file == NULL)
		abort();
	if (v.data == NULL)
		v = inboxd_text("NULL");
	if (fprintf(file, "%s=%.*s\n", name, (int)v.size, v.data) < 0 || fclose(file) != 0)
		abort();
}

static inline void note_number(
	const struct inboxd_host *host, struct inboxd_call *call, const char *name, int64_t number)
{
	char text[24];
	(void)snprintf(text, sizeof text, "%lld", (long long)number);
	note(host, call, name, inboxd_text(text));
}

#define NOTE(name, value) note(host, call, (name), (value))
#define NOTE_NUMBER(name, number) note_number(host, call, (name), (int64_t)(number))

static inline void read_options(const struct inboxd_host *host, struct inboxd_call *call)
{
	NOTE("option list/1", host->option(call, "list/1"));
	NOTE("option map/a~1b", host->option(call, "map/a~1b"));
	NOTE("option list", host->option(call, "list"));
	NOTE("option missing", host->option(call, "missing"));
	NOTE_NUMBER("option_count list", host->option_count(call, "list"));
	NOTE_NUMBER("option_count report", host->option_count(call, "report"));
	NOTE_NUMBER("option_count missing", host->option_count(call, "missing"));
	NOTE("option_name map 0", host->option_name(call, "map", 0));
	NOTE("option_name map 9", host->option_name(call, "map", 9));
}

/* A handler calls prepare_statement in its entry open. */
static inline int32_t prepare_statement(const struct inboxd_host *host, struct inboxd_call *call)
{
	static int state = 42;
	uint32_t types[2] = {0, 0}, n = 2;
	host->set_state(call, &state);
	int32_t result =
		host->prepare(call, host->option(call, "statement").data, "statement", types, &n);
	NOTE_NUMBER("prepare n", n);
	NOTE_NUMBER("prepare type", types[0]);
	return result;
}

/* A handler calls note_close in its entry close. */
static inline void note_close(const struct inboxd_host *host, struct inboxd_call *call)
{
	NOTE_NUMBER("close state", *(const int *)host->state(call));
}

static inline void read_message(const struct inboxd_host *host, struct inboxd_call *call)
{
	int64_t integer = 0;
	uint64_t priority = 0;
	double real = 0;
	NOTE("get json", host->get(call, "json:/n"));
	NOTE("get null", host->get(call, "json:/nothing"));
	NOTE("get header", host->get(call, "header:amount"));
	NOTE("body", host->body(call));
	NOTE_NUMBER("header_kind", host->header_kind(call, "price"));
	NOTE_NUMBER("header_int", host->header_int(call, "amount", &integer));
	NOTE_NUMBER("header_int value", integer);
	(void)host->header_int(call, "at", &integer);
	NOTE_NUMBER("header_int timestamp", integer);
	(void)host->header_float(call, "price", &real);
	NOTE_NUMBER("header_float", real * 100);
	NOTE("header_name", host->header_name(call, 0));
	(void)host->property_int(call, "priority", &priority);
	NOTE_NUMBER("property_int", priority);
	NOTE_NUMBER("redelivered", host->redelivered(call));
	NOTE("idempotency_key", host->idempotency_key(call, "step"));
	NOTE_NUMBER("batch_size", host->batch_size(call));
	NOTE_NUMBER("batch_item", host->batch_item(call, 0) == call);
	NOTE_NUMBER("is_failed", host->is_failed(call));
	host->log(call, INBOXD_LOG_WARNING, "the message was read");
}

static inline int32_t read_rows(const struct inboxd_host *host, struct inboxd_call *call)
{
	const struct inboxd_value bytes = {"a\\\0\xff", 4};
	const struct inboxd_value args[] = {host->bytea(call, bytes),
		host->bytea(call, inboxd_text("ab")), host->bytea(call, inboxd_null())};
	struct inboxd_rows *rows = NULL;
	int32_t result = host->exec(call,
		"SELECT $1::bytea, $2::bytea, $3::bytea FROM generate_series(1, 2)", 3, args,
		&rows);
	if (result != INBOXD_DONE)
		return result;
	NOTE_NUMBER("rows_count", host->rows_count(rows));
	NOTE_NUMBER("rows_columns", host->rows_columns(rows));
	NOTE_NUMBER("rows_affected", host->rows_affected(rows));
	NOTE("bytea binary", host->rows_value(rows, 1, 0));
	NOTE("bytea plain", host->rows_value(rows, 1, 1));
	NOTE("bytea absent", host->rows_value(rows, 1, 2));
	NOTE_NUMBER("savepoint", host->exec(call, "SAVEPOINT s", 0, NULL, NULL));
	NOTE_NUMBER("exec error", host->exec(call, "SELECT 1 / 0", 0, NULL, NULL));
	NOTE_NUMBER("is_failed after error", host->is_failed(call));
	return host->exec(call, "ROLLBACK TO s", 0, NULL, NULL);
}

/* Inserts a row in the table `effect`.  The routing key is the name of the consumer. */
static inline int32_t write_effect(const struct inboxd_host *host, struct inboxd_call *call)
{
	const struct inboxd_value args[] = {
		host->get(call, "routing_key"), host->get(call, "message_id")};
	return host->queue(call, "INSERT INTO effect (consumer, id) VALUES ($1, $2)", 2, args);
}

static inline int32_t copy_effect(
	const struct inboxd_host *host, struct inboxd_call *call, struct inboxd_value data)
{
	const struct inboxd_value pieces[] = {
		host->get(call, "routing_key"), inboxd_text(",copied,"), data, inboxd_text("\n")};
	int32_t result =
		host->copy_begin(call, "COPY effect (consumer, id, data) FROM STDIN (FORMAT csv)");
	for (size_t i = 0; i < 4 && result == INBOXD_DONE; i++)
		result = host->copy_data(call, pieces[i].data, pieces[i].size);
	return result == INBOXD_DONE ? host->copy_end(call) : result;
}

static inline int32_t set_large_result(const struct inboxd_host *host, struct inboxd_call *call)
{
	static char large[2 << 20];
	return host->set_result(call, large, sizeof large, NULL);
}

/* Does what the id of the message says, and writes its effect. */
static inline int32_t handle_common(const struct inboxd_host *host, struct inboxd_call *call)
{
	const struct inboxd_value id = host->get(call, "message_id");
	int32_t result = write_effect(host, call);
	if (result != INBOXD_DONE)
		return result;
	if (inboxd_is(id, "retry") && host->attempt(call) == 0)
		return host->retry(call, "once more", 10);
	if (inboxd_is(id, "reject"))
		return host->reject(call, "never");
	if (inboxd_is(id, "large"))
		return set_large_result(host, call);
	if (!inboxd_is(id, "read"))
		return INBOXD_DONE;
	read_message(host, call);
	result = read_rows(host, call);
	return result == INBOXD_DONE ? host->set_result(call, "good", 4, "text/plain") : result;
}

#endif
