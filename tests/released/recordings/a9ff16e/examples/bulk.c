/* SPDX-License-Identifier: MIT */
/* An example of a handler that takes a whole batch at once: measurements,
 *
 *     {"sensor": "north-3", "at": "2024-05-01T12:00:00Z", "value": 21.5}
 *
 * written with COPY, PostgreSQL's fastest way to insert (bulk.sql beside this file makes the
 * table). A batch has whatever messages are waiting, up to `batch.max`, and all of them commit
 * together. When one fails, all are rolled back and run again by `handle`, message by message, so
 * that a bad one does no harm to the others.
 */
#include <inboxd/handler.h>

#include <stdio.h>
#include <stdlib.h>

struct measurement {
	struct inboxd_value sensor, at, value;
};

/* 0 if the message is no measurement; then it is marked as failed. */
static int read_measurement(
	const struct inboxd_host *host, struct inboxd_call *call, struct measurement *ret)
{
	ret->sensor = host->get(call, "json:/sensor");
	ret->at = host->get(call, "json:/at");
	ret->value = host->get(call, "json:/value");
	/* If the body is no JSON, get has failed the message; reject without a reason keeps the
	 * reason of get. */
	if (host->is_failed(call))
		(void)host->reject(call, NULL);
	else if (ret->sensor.data == NULL || ret->at.data == NULL)
		(void)host->reject(call, "sensor or at is missing");
	return !host->is_failed(call);
}

/* One message: at low load, and when a batch has failed. */
static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct measurement m;
	if (!read_measurement(host, call, &m))
		return INBOXD_REJECT;
	const struct inboxd_value args[] = {m.sensor, m.at, m.value};
	return host->queue(
		call, "INSERT INTO measurement (sensor, at, value) VALUES ($1, $2, $3)", 3, args);
}

/* A field in quotes, with quotes inside doubled, may hold commas, quotes and line ends.  An empty
 * field without quotes is NULL. */
static void add_field(FILE *csv, struct inboxd_value v, char end)
{
	if (v.data != NULL) {
		(void)putc('"', csv);
		for (size_t i = 0; i < v.size; i++) {
			if (v.data[i] == '"')
				(void)putc('"', csv);
			(void)putc(v.data[i], csv);
		}
		(void)putc('"', csv);
	}
	(void)putc(end, csv);
}

/* Many messages.  Functions about a message take that message's own call, `item`; those about the
 * transaction take the batch's. */
static int32_t handle_batch(const struct inboxd_host *host, struct inboxd_call *call)
{
	char *text = NULL;
	size_t size = 0;
	FILE *csv = open_memstream(&text, &size);
	/* The worker may die at any time without harm: another one runs the batch again. */
	if (csv == NULL)
		abort();
	for (uint32_t i = 0; i < host->batch_size(call); i++) {
		struct measurement m;
		/* One that is marked as failed is left out; the others commit without it. */
		if (read_measurement(host, host->batch_item(call, i), &m)) {
			add_field(csv, m.sensor, ',');
			add_field(csv, m.at, ',');
			add_field(csv, m.value, '\n');
		}
	}
	if (fclose(csv) != 0)
		abort();
	int32_t result = host->copy_begin(
		call, "COPY measurement (sensor, at, value) FROM STDIN (FORMAT csv)");
	if (result == INBOXD_DONE)
		result = host->copy_data(call, text, size);
	free(text);
	return result == INBOXD_DONE ? host->copy_end(call) : result;
}

static const struct inboxd_option no_options[] = {{NULL}};

INBOXD_HANDLER(
	.version = "1", .handle = handle, .handle_batch = handle_batch, .options = no_options)
