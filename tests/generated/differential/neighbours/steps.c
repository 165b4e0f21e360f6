/* SPDX-License-Identifier: MIT */
/* This plugin runs the steps that a message lists, as Plain.handle in sides.py does.
 *
 * Each step is [how, sql, value].  At the end the message's row is inserted into the table done. */
#include <inboxd/plugin.h>
#include <string.h>

enum { SENSORS = 16 };

static const char *text_at(inboxd_node step, size_t index)
{
	return inboxd_string(inboxd_item(step, index), NULL);
}

/* Returns the first column of the step's only row, or 0 if there is no row. */
static int64_t read_number(inboxd_context *in, inboxd_node step)
{
	const inboxd_node row = inboxd_query_row(in, text_at(step, 1), inboxd_item(step, 2));
	return inboxd_kind(row) == INBOXD_IS_NULL ? 0 : inboxd_int(inboxd_item(row, 0), NULL);
}

static int64_t read_once(inboxd_context *in, inboxd_node step)
{
	static struct {
		bool is_known;
		int64_t factor;
	} sensors[SENSORS];
	const uint64_t i = (uint64_t)inboxd_int(inboxd_item(step, 2), NULL) % SENSORS;
	if (!sensors[i].is_known)
		sensors[i].factor = read_number(in, step);
	sensors[i].is_known = true;
	return sensors[i].factor;
}

static int handle(inboxd_context *in)
{
	const inboxd_node message = inboxd_body(in);
	int64_t last_read = 0;
	INBOXD_EACH (step, inboxd_member(message, "steps")) {
		const char *how = text_at(step, 0), *sql = text_at(step, 1);
		if (strcmp(how, "run") == 0) {
			inboxd_exec(in, sql);
		} else if (strcmp(how, "queue") == 0) {
			inboxd_queue(in, sql, inboxd_item(step, 2));
		} else if (strcmp(how, "read") == 0) {
			last_read = read_number(in, step);
		} else if (strcmp(how, "read once") == 0) {
			last_read = read_once(in, step);
		} else if (strcmp(how, "need") == 0) {
			if (read_number(in, step) == 0 && !inboxd_failed(in))
				return inboxd_retry(in, "the order has not arrived");
		} else if (strcmp(how, "catch") == 0) {
			inboxd_savepoint(in);
			if (inboxd_int(message, "n") % 2 == 0)
				inboxd_exec(in, sql);
			else
				inboxd_queue(in, sql);
			(void)inboxd_catch(in, text_at(step, 2));
		} else if (strcmp(how, "publish") == 0) {
			inboxd_publish(in, "", "out", "{}");
		}
	}
	return inboxd_queue(in, "INSERT INTO done (n, value, attempt) VALUES ($1, $2, $3)",
		inboxd_int(message, "n"), last_read, inboxd_attempt(in));
}

INBOXD_PLUGIN(.version = "1", .handle = handle)
