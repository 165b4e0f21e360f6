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
#include <inboxd/plugin.h>

#include <stdio.h>
#include <stdlib.h>

struct measurement {
	const char *sensor, *at, *value; /* Only the value may be NULL. */
};

/* If the message is no measurement, it has failed afterwards. */
static struct measurement read_measurement(inboxd_context *in)
{
	const inboxd_node body = inboxd_body(in);
	struct measurement m = {.sensor = inboxd_scalar(body, "sensor")};
	m.at = inboxd_scalar(body, "at");
	m.value = inboxd_has(body, "value") ? inboxd_scalar(body, "value") : NULL;
	return m;
}

/* One message: at low load, and when a batch has failed. */
static int handle(inboxd_context *in)
{
	const struct measurement m = read_measurement(in);
	return inboxd_queue(in, "INSERT INTO measurement (sensor, at, value) VALUES ($1, $2, $3)",
		m.sensor, m.at, m.value);
}

/* A field in quotes, with quotes inside doubled, may hold commas, quotes and line ends.  An empty
 * field without quotes is NULL. */
static void add_field(FILE *csv, const char *text, char end)
{
	if (text != NULL) {
		(void)putc('"', csv);
		for (const char *p = text; *p != '\0'; p++) {
			if (*p == '"')
				(void)putc('"', csv);
			(void)putc(*p, csv);
		}
		(void)putc('"', csv);
	}
	(void)putc(end, csv);
}

/* Many messages.  COPY is among the rarer functions, which inboxd/handler.h describes. */
static int handle_batch(inboxd_context *in)
{
	char *text = NULL;
	size_t size = 0;
	FILE *csv = open_memstream(&text, &size);
	/* The worker may die at any time without harm: another one runs the batch again. */
	if (csv == NULL)
		abort();
	for (size_t i = 0; i < inboxd_batch_size(in); i++) {
		inboxd_context *item = inboxd_batch_item(in, i);
		const struct measurement m = read_measurement(item);
		/* A message that is rejected here is left out, and the others commit without it. */
		if (inboxd_failed(item)) {
			(void)inboxd_reject(item, "it is no measurement");
			continue;
		}
		add_field(csv, m.sensor, ',');
		add_field(csv, m.at, ',');
		add_field(csv, m.value, '\n');
	}
	if (fclose(csv) != 0)
		abort();
	int32_t result = in->host->copy_begin(
		in->call, "COPY measurement (sensor, at, value) FROM STDIN (FORMAT csv)");
	if (result == INBOXD_DONE)
		result = in->host->copy_data(in->call, text, size);
	free(text);
	return result == INBOXD_DONE ? in->host->copy_end(in->call) : result;
}

INBOXD_PLUGIN(.version = "1", .handle = handle, .handle_batch = handle_batch)
