/* SPDX-License-Identifier: MIT */
/* Writes the history with one statement in front of COMMIT, however many messages there are. */
#include "inbox/history.h"

#include "base/json.h"
#include "inbox/part.h"

/* Most values are empty for most messages, so an array ends with its last other value. */
void history_rows_add(struct history_rows *rows, const struct handled *h)
{
	const struct message *m = &h->message;
	const struct bytes bytes[HISTORY_BYTES] = {h->key, h->terms, bytes_str(h->route->name),
		h->entity, h->group, m->exchange, m->routing_key, m->properties, m->body};
	const int64_t numbers[HISTORY_ARRAYS - HISTORY_BYTES] = {
		h->is_duplicate ? 0 : h->route->history.keep_s,
		h->has_omitted + 2 * h->is_stale + 4 * h->is_duplicate + 8 * h->is_expired,
		(int64_t)h->attempts - 1, (int64_t)h->took_us, (int64_t)h->parked_at_ms,
		h->replay->id, h->replay->history, h->uid};
	for (size_t i = 0; i < HISTORY_BYTES; i++) {
		struct array *a = &rows->arrays[i];
		a->type = ARRAY_BYTEA;
		while (bytes[i].size != 0 && a->n <= rows->n)
			array_add_bytea(a, a->n == rows->n ? bytes[i] : bytes_of(NULL, 0));
	}
	for (size_t i = 0; i < HISTORY_ARRAYS - HISTORY_BYTES; i++) {
		struct array *a = &rows->arrays[HISTORY_BYTES + i];
		a->type = ARRAY_INT8;
		while (numbers[i] != 0 && a->n <= rows->n)
			array_add_int8(a, a->n == rows->n ? numbers[i] : 0);
	}
	rows->pasts.type = ARRAY_BYTEA;
	while (h->past.size != 0 && rows->pasts.n <= rows->n)
		array_add_bytea(
			&rows->pasts, rows->pasts.n == rows->n ? h->past : bytes_of(NULL, 0));
	rows->n++;
}

static void rows_free(struct history_rows *rows)
{
	for (size_t i = 0; i < HISTORY_ARRAYS; i++)
		buf_done(&rows->arrays[i].data);
	buf_done(&rows->pasts.data);
	free(rows);
}

static void queue_record(struct inbox *x, struct history_rows *rows)
{
	enum { N_SCALARS = 3 };
	struct db_value args[N_SCALARS + HISTORY_ARRAYS + 1] = {
		VALUE_INT(x->id), VALUE_INT(x->rules), inbox_host_name()};
	for (size_t i = 0; i < HISTORY_ARRAYS; i++)
		if (rows->arrays[i].n != 0)
			args[N_SCALARS + i] = array_value(&rows->arrays[i]);
	if (rows->pasts.n != 0)
		args[N_SCALARS + HISTORY_ARRAYS] = array_value(&rows->pasts);
	inbox_queue(x,
		"SELECT @.record_handled($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, "
		"$14, $15, $16, $17, $18, $19, $20, $21)",
		sizeof args / sizeof args[0], args, NULL);
}

static void queue_rows(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	(void)ret;
	if (tx->history == NULL)
		return;
	if (tx->history->n != 0)
		queue_record(x, tx->history);
	rows_free(tx->history);
	tx->history = NULL;
}

const struct tx_part history_part = {.queue_commit = queue_rows};

/* Each route has "keep" in seconds, "omits", "debounces", "after_commit", as "effect" a handler
 * that acts outside, and as "outside" the word of the SQL function outside_of. */
void history_add_traits(struct buf *out, const struct config_consumer *c, const struct handlers *h)
{
	buf_add_byte(out, '{');
	for (size_t i = 0; i < c->n_routes; i++) {
		const struct config_route *r = c->routes[i];
		if (r->is_ignored || (h == NULL && r->history.keep_s == 0))
			continue;
		buf_add_str(out, out->size > 1 ? "," : "");
		json_add_string(out, bytes_or_empty(bytes_str(r->name)));
		buf_addf(out, ": {\"keep\": %u, \"omits\": %s", r->history.keep_s,
			r->history.omitted.n != 0 ? "true" : "false");
		if (h == NULL) {
			buf_add_byte(out, '}');
			continue;
		}
		buf_add_str(out, r->debounce.quiet_ms != 0 ? ", \"debounces\": true" : "");
		const struct handler_traits *t = handlers_traits(h, r);
		buf_add_str(out, t->has_after_commit ? ", \"after_commit\": true" : "");
		if (handler_acts_outside(t))
			buf_addf(out, ", \"effect\": \"%s\"", r->handler);
		buf_addf(out, ", \"outside\": \"%s\"}",
			r->commit == COMMIT_REAL   ? "program"
				: !t->has_perform  ? "none"
				: t->has_reconcile ? "reconciled"
						   : "call");
	}
	buf_add_byte(out, '}');
}

enum rc history_register(struct inbox *x, const struct handlers *h, struct err *err)
{
	AUTO(buf) struct buf traits = {0};
	history_add_traits(&traits, x->consumer, h);
	inbox_queue_begin(x, END_QUICK);
	inbox_queue(x,
		"UPDATE @.rules SET traits = $2::jsonb WHERE id = $1::integer AND traits <> "
		"$2::jsonb",
		VALUES(VALUE_INT(x->rules), value_text(buf_str(&traits))), NULL);
	if (x->consumer->has_history)
		inbox_queue(x, "SELECT @.create_partitions()", 0, NULL, NULL);
	inbox_send_end(x, END_QUICK);
	return inbox_wait(x, "preparing the history", err);
}
