/* SPDX-License-Identifier: MIT */
/* Merges the lists of all workers. */
#include "web/running.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/json.h"
#include "message/key.h"
#include "stats/activity.h"

enum { SHOWN_MAX = 200 };

struct row {
	const struct stats_slot *slot;
	struct activity_message message;
};

struct oldest {
	size_t n, n_seen;
	struct row rows[2 * SHOWN_MAX];
};

/* The key decides within a batch, so that rows keep their places when the view is drawn again. */
static int compare_rows(const void *left, const void *right)
{
	const struct activity_message *a = &((const struct row *)left)->message;
	const struct activity_message *b = &((const struct row *)right)->message;
	if (a->since_us != b->since_us)
		return a->since_us < b->since_us ? -1 : 1;
	return memcmp(a->key, b->key, sizeof a->key);
}

static void keep_oldest(struct oldest *o)
{
	qsort(o->rows, o->n, sizeof o->rows[0], compare_rows);
	o->n = o->n < SHOWN_MAX ? o->n : SHOWN_MAX;
}

static void collect(void *arg, const struct stats_slot *slot, const struct activity_message *m)
{
	struct oldest *o = arg;
	if (o->n == sizeof o->rows / sizeof o->rows[0])
		keep_oldest(o);
	o->rows[o->n++] = (struct row){slot, *m};
	o->n_seen++;
}

static void add_row(struct buf *out, const struct row *row)
{
	AUTO(buf) struct buf key = {0};
	const struct activity_message *m = &row->message;
	const uint64_t running_us = clock_us() - m->since_us;
	if (m->key_size != 0)
		key_text(bytes_of(m->key, m->key_size), &key);
	buf_add_str(out, "{\"consumer\": ");
	json_add_string(out, bytes_str(row->slot->name));
	buf_add_str(out, ", \"key\": ");
	json_add_string(out, bytes_or_empty(buf_bytes(&key)));
	buf_add_str(out, ", \"route\": ");
	json_add_string(out, bytes_str(m->route));
	buf_addf(out,
		", \"worker\": %" PRIu32 ", \"pid\": %" PRId32 ", \"attempt\": %" PRIu32
		", \"batch\": %" PRIu32 ", \"since_ms\": %" PRIu64 ", \"running_ms\": %" PRIu64 "}",
		atomic_load(&row->slot->index) + 1, atomic_load(&row->slot->pid), m->attempt,
		m->batch, (clock_unix_us() - running_us) / 1000, running_us / 1000);
}

void running_add_json(struct buf *out, const struct stats *stats)
{
	AUTO(free) struct oldest *o = xcalloc(1, sizeof *o);
	size_t n_unreadable = 0;
	for (const struct stats_slot *slot = stats->slot; slot < stats->slot + stats->n_slots;
		slot++)
		if (atomic_load(&slot->role) == STATS_WORKER && !activity_read(slot, collect, o))
			n_unreadable += stats_get(slot, STATS_in_batch) != 0;
	keep_oldest(o);
	buf_addf(out, "{\"count\": %zu, \"unreadable\": %zu, \"messages\": [", o->n_seen,
		n_unreadable);
	for (size_t i = 0; i < o->n; i++) {
		buf_add_str(out, i != 0 ? ", " : "");
		add_row(out, &o->rows[i]);
	}
	buf_add_str(out, "]}\n");
}
