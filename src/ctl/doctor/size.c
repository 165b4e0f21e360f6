/* SPDX-License-Identifier: MIT */
/* A random key changes a random page of the inbox's index.  So the whole index should stay in the
 * server's buffers.  And the first change of a page after a checkpoint writes all of it to the WAL,
 * so a full WAL must not bring the next checkpoint early.  Keys that ascend have neither cost. */
#include "ctl/doctor/size.h"

#include "base/fd.h"
#include "inbox/array.h"

#include <inttypes.h>

enum {
	MB = 1 << 20,
	PAGE_BYTES = 8192,
	KEY_WAL_BYTES = 300,    /* Estimates the WAL for one key, without full-page images. */
	SMALL_BYTES = 32 * MB,  /* An index up to SMALL_BYTES needs no advice. */
	OTHER_BYTES = 128 * MB, /* Reserves a part of shared_buffers for other data. */
	BUSY_PER_HOUR = 100 * 3600,
};

static uint64_t whole_mb(uint64_t bytes, uint64_t step_mb)
{
	return (bytes + step_mb * MB - 1) / (step_mb * MB) * step_mb;
}

/* The advice has room to spare, so that it is not given again soon. */
struct size_advice size_advise(const struct size_facts *facts)
{
	const uint64_t index = facts->index_bytes, pages = index / PAGE_BYTES;
	const uint64_t keys = facts->keys_per_hour * facts->checkpoint_s / 3600;
	/* A checkpoint begins when about half of max_wal_size is written. */
	const uint64_t wal =
		2 * ((keys < pages ? keys : pages) * PAGE_BYTES + keys * KEY_WAL_BYTES);
	struct size_advice advice = {0};
	if (index <= SMALL_BYTES)
		return advice;
	if (index > facts->buffer_bytes / 4 * 3)
		advice.buffers_mb = whole_mb(index / 2 * 3 + OTHER_BYTES, 256);
	if (wal > facts->wal_bytes)
		advice.wal_mb = whole_mb(wal / 2 * 3, 1024);
	return advice;
}

/* Samples one in 32 rows of 2000 pages.  With random keys, the next key in order is as often older
 * as newer.  With ascending keys, it is nearly always newer.  The rate is the last day's mean. */
static const char facts_sql[] =
	"WITH size AS (SELECT pg_relation_size('@.inbox_pkey') AS bytes, "
	"least(1, 2000 * 8192.0 / greatest(pg_relation_size('@.inbox'), 1))::float AS part), "
	"sample AS (SELECT consumer, at, "
	"lead(at) OVER (PARTITION BY consumer ORDER BY key) AS next_at "
	"FROM @.inbox TABLESAMPLE SYSTEM ((SELECT 100 * part FROM size)) REPEATABLE (0) "
	"WHERE (SELECT bytes FROM size) > $1::bigint AND hashtid(ctid) % 32 = 0), "
	"consumers AS (SELECT count(*) AS n, min(at) AS since, "
	"count(*) FILTER (WHERE at > now() - interval '1 day') AS young, "
	"count(*) FILTER (WHERE next_at < at) >= "
	"0.4 * count(*) FILTER (WHERE next_at <> at) AS is_random FROM sample GROUP BY consumer) "
	"SELECT coalesce(bytes * (SELECT sum(n) FILTER (WHERE is_random) / sum(n) "
	"FROM consumers), 0)::bigint, "
	"coalesce((SELECT sum(young * 32 / part / least(24, greatest(1 / 60.0, "
	"extract(epoch FROM now() - since) / 3600))) FROM consumers WHERE is_random), 0)::bigint, "
	"pg_size_bytes(current_setting('shared_buffers')), "
	"pg_size_bytes(current_setting('max_wal_size')), "
	"(SELECT setting::bigint FROM pg_settings WHERE name = 'checkpoint_timeout') FROM size";

static void report(struct findings *f, const struct size_facts *facts)
{
	const struct size_advice advice = size_advise(facts);
	const enum finding_level level =
		facts->keys_per_hour >= BUSY_PER_HOUR ? FINDING_WARNING : FINDING_NOTE;
	if (advice.buffers_mb != 0)
		findings_add(f, level, "size",
			"random keys take %" PRIu64 " MB of the index inbox_pkey, but "
			"shared_buffers is %" PRIu64 " MB, so a claim often has to read a "
			"page" FINDING_NEXT "ALTER SYSTEM SET shared_buffers = '%" PRIu64
			"MB', and restart; if the server's memory is less than three times that, "
			"shorten retention.keep, or use keys that begin with a timestamp",
			facts->index_bytes / MB, facts->buffer_bytes / MB, advice.buffers_mb);
	if (advice.wal_mb != 0)
		findings_add(f, level, "size",
			"%" PRIu64 " random keys a second in an index of %" PRIu64
			" MB fill max_wal_size (%" PRIu64 " MB) before checkpoint_timeout (%s), "
			"and each checkpoint adds to the WAL" FINDING_NEXT
			"ALTER SYSTEM SET max_wal_size = '%" PRIu64
			"MB', and reload; the disk of the WAL needs that much room",
			facts->keys_per_hour / 3600, facts->index_bytes / MB, facts->wal_bytes / MB,
			DURATION(facts->checkpoint_s * 1000), advice.wal_mb);
}

void doctor_check_size(struct findings *f, struct db_conn *db)
{
	AUTO(result) struct db_result *res = NULL;
	struct err err;
	if (db_exec(db, db_sql(db, facts_sql), VALUES(VALUE_INT(SMALL_BYTES)), true, &res, &err) !=
		RC_OK) {
		findings_add(f, FINDING_SKIPPED, "size", "%s", err.text);
		return;
	}
	report(f,
		&(struct size_facts){.index_bytes = (uint64_t)db_result_int(res, 0, 0),
			.keys_per_hour = (uint64_t)db_result_int(res, 0, 1),
			.buffer_bytes = (uint64_t)db_result_int(res, 0, 2),
			.wal_bytes = (uint64_t)db_result_int(res, 0, 3),
			.checkpoint_s = (uint64_t)db_result_int(res, 0, 4)});
}
