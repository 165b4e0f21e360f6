/* SPDX-License-Identifier: MIT */
/* What an inbox row costs: claims of random UUIDs on one connection in batches of 100, nothing else
 * in them, by the inbox itself beside plain tables, on tables that hold some rows already.
 *
 *   inbox_rows CONNINFO SECONDS ROWS NAME...
 *
 * For each name it prints a line about the empty table and, unless ROWS is 0, one about the large
 * table: claims a second, the CPU time of the server's process and the WAL for each, and what one
 * row takes.  Each measurement begins after a checkpoint and takes SECONDS.  The names are: inboxd
 * the inbox by-time  the inbox, with keys that begin with the time, as UUIDs of version 7 do narrow
 * a smallint and 16 bytes, claimed by INSERT with ON CONFLICT DO NOTHING and nothing else text the
 * same, with consumer and key as text two      the best case for two generations: keys go into a
 * new table like narrow, after a look into narrow */
#include "base/backoff.h"
#include "base/clock.h"
#include "base/fd.h"
#include "db/migrate.h"
#include "inbox/array.h"
#include "inbox/tx.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { BATCH = 100, UUID_SIZE = 16, KEY_SIZE = 1 + UUID_SIZE, TEXT_SIZE = 36 };

#define SCHEMA "bench_inbox_rows"

struct bench {
	struct config *config;
	struct db_conn *db;
	struct inbox x;
	uint8_t keys[BATCH][KEY_SIZE];
};

static _Noreturn void give_up(const struct err *err)
{
	(void)fprintf(stderr, "inbox_rows: %s\n", err->text);
	exit(1);
}

#define MUST(call)                     \
	do {                           \
		struct err err;        \
		if ((call) != RC_OK)   \
			give_up(&err); \
	} while (0)

/* A statement by itself; the number that it says, if any. */
static int64_t ask(struct bench *b, const char *sql)
{
	AUTO(result) struct db_result *res = NULL;
	MUST(db_exec(b->db, sql, 0, NULL, true, &res, &err));
	return db_result_rows(res) != 0 ? db_result_int(res, 0, 0) : 0;
}

/* CPU time of the server's process, where it can be seen. */
static double server_us(int pid)
{
	AUTO(free) char *path = xasprintf("/proc/%d/stat", pid);
	unsigned long user = 0, system = 0;
	FILE *f = fopen(path, "re");
	if (f == NULL)
		return 0;
	/* The name in brackets has no blank, as "postgres" has none. */
	if (fscanf(f, "%*d %*s %*c %*d %*d %*d %*d %*d %*u %*u %*u %*u %*u %lu %lu", &user,
		    &system) != 2)
		user = system = 0;
	(void)fclose(f);
	return (double)(user + system) * 1e6 / (double)sysconf(_SC_CLK_TCK);
}

static int by_bytes(const void *a, const void *b)
{
	return memcmp(a, b, KEY_SIZE);
}

static void new_keys(struct bench *b, bool is_by_time)
{
	for (int i = 0; i < BATCH; i++) {
		uint64_t high = random_u64(), low = random_u64();
		if (is_by_time)
			high = htobe64(clock_ms() << 16 | (high & 0xffff));
		b->keys[i][0] = KEY_UUID;
		memcpy(b->keys[i] + 1, &high, sizeof high);
		memcpy(b->keys[i] + 9, &low, sizeof low);
	}
	qsort(b->keys, BATCH, KEY_SIZE, by_bytes);
}

/* ---- the contestants --------------------------------------------------------------------------
 */

static void claim_inboxd(struct bench *b)
{
	static const uint8_t fingerprint[FINGERPRINT_SIZE];
	struct claim claims[BATCH];
	struct tx tx = {.claims = claims, .n = BATCH};
	for (int i = 0; i < BATCH; i++)
		claims[i] = (struct claim){.key = bytes_of(b->keys[i], KEY_SIZE),
			.fingerprint = bytes_of(fingerprint, sizeof fingerprint)};
	MUST(inbox_begin(&b->x, &tx, &err));
	for (int i = 0; i < BATCH; i++)
		claims[i].is_handled = claims[i].state == CLAIM_NEW;
	MUST(inbox_commit(&b->x, &tx, NULL, NULL, &err));
}

static void claim_plain(struct bench *b, const char *sql, struct array *keys)
{
	const struct db_value arg = array_value(keys);
	db_queue_begin(b->db);
	db_queue(b->db, sql, 1, &arg, true, NULL);
	db_queue_commit(b->db);
	MUST(db_run(b->db, &err));
}

static void claim_bytes(struct bench *b, const char *sql)
{
	AUTO(array) struct array keys = {.type = ARRAY_BYTEA};
	for (int i = 0; i < BATCH; i++)
		array_add_bytea(&keys, bytes_of(b->keys[i] + 1, UUID_SIZE));
	claim_plain(b, sql, &keys);
}

static void claim_narrow(struct bench *b)
{
	claim_bytes(b,
		"INSERT INTO " SCHEMA
		".narrow SELECT 1, k FROM unnest($1::bytea[]) k ON CONFLICT DO "
		"NOTHING RETURNING key");
}

static void claim_in_two(struct bench *b)
{
	claim_bytes(b,
		"INSERT INTO " SCHEMA
		".generation SELECT 1, k FROM unnest($1::bytea[]) k WHERE (SELECT true FROM " SCHEMA
		".narrow WHERE consumer = 1 AND key = k) IS NULL ON CONFLICT DO NOTHING RETURNING "
		"key");
}

static void claim_text(struct bench *b)
{
	AUTO(array) struct array keys = {.type = ARRAY_BYTEA};
	for (int i = 0; i < BATCH; i++) {
		const uint8_t *k = b->keys[i] + 1;
		char text[TEXT_SIZE + 1];
		(void)snprintf(text, sizeof text,
			"%02x%02x%02x%02x-%02x%02x-%02x%02x-%02x%02x-%02x%02x%02x%02x%02x%02x",
			k[0], k[1], k[2], k[3], k[4], k[5], k[6], k[7], k[8], k[9], k[10], k[11],
			k[12], k[13], k[14], k[15]);
		array_add_bytea(&keys, bytes_of(text, TEXT_SIZE));
	}
	/* Bytes that are text have the same form on the wire. */
	claim_plain(b,
		"INSERT INTO " SCHEMA ".text SELECT 'orders', convert_from(k, 'UTF8') FROM "
		"unnest($1::bytea[]) k ON CONFLICT DO NOTHING RETURNING key",
		&keys);
}

/* Key number i of n.  These keys are spread as evenly as random ones, but in order, which fills an
 * index quickly. */
#define KEY                                                                                      \
	"(substr(int8send(i * ((1::bigint << 56) / n)), 2) || int8send(hashint8extended(i, 0)) " \
	"|| '\\x00')"
#define INBOX_ROW "now(), 1, '\\x02' || " KEY ", '\\x01' || " KEY

static const struct contestant {
	const char *name, *table;
	void (*claim)(struct bench *b);
	const char *row;
	bool is_by_time;
} contestants[] = {
	{"inboxd", SCHEMA ".inbox", claim_inboxd, INBOX_ROW},
	{"by-time", SCHEMA ".inbox", claim_inboxd, INBOX_ROW, true},
	{"narrow", SCHEMA ".narrow", claim_narrow, "1, " KEY},
	{"text", SCHEMA ".text", claim_text, "'orders', encode(" KEY ", 'hex')::uuid"},
	{"two", SCHEMA ".narrow", claim_in_two, "1, " KEY},
};

/* ---- measuring ------------------------------------------------------------------------------ */

struct cost {
	double rate, wal;
};

/* Prints a line without its end. */
static struct cost measure(
	struct bench *b, const struct contestant *c, int64_t rows, uint64_t seconds)
{
	enum { WARM = 20 };
	(void)ask(b, "CHECKPOINT");
	for (int i = 0; i < WARM; i++) { /* plans are made, pages are read */
		new_keys(b, c->is_by_time);
		c->claim(b);
	}
	int64_t wal = ask(b, "SELECT (pg_current_wal_insert_lsn() - '0/0'::pg_lsn)::bigint");
	int pid = (int)ask(b, "SELECT pg_backend_pid()");
	double cpu_us = server_us(pid);
	uint64_t begin = clock_us(), until = begin + seconds * 1000000, n = 0;
	while (clock_us() < until) {
		new_keys(b, c->is_by_time);
		c->claim(b);
		n += BATCH;
	}
	uint64_t took = clock_us() - begin;
	cpu_us = server_us(pid) - cpu_us;
	wal = ask(b, "SELECT (pg_current_wal_insert_lsn() - '0/0'::pg_lsn)::bigint") - wal;
	AUTO(free) char *heap = xasprintf(
		"SELECT pg_relation_size('%s') + pg_relation_size('" SCHEMA ".generation')",
		c->table);
	AUTO(free) char *index =
		xasprintf("SELECT pg_indexes_size('%s') + pg_indexes_size('" SCHEMA ".generation')",
			c->table);
	int64_t all = rows + (int64_t)WARM * BATCH + (int64_t)n;
	const struct cost cost = {(double)n * 1e6 / (double)took, (double)wal / (double)n};
	(void)printf("%-8s %9" PRId64 " rows %8.0f/s  %5.1f us  WAL %4.0f  row %3" PRId64
		     "  indexes %3" PRId64 " bytes",
		c->name, rows, cost.rate, cpu_us / (double)n, cost.wal, ask(b, heap) / all,
		ask(b, index) / all);
	return cost;
}

/* Random keys leave the pages of an index 70 % full on average.  Here all are, so fewer split than
 * in real life. */
static void fill(struct bench *b, const struct contestant *c, int64_t rows)
{
	AUTO(free) char *sql =
		xasprintf("DO $$ BEGIN TRUNCATE %s, " SCHEMA ".generation CASCADE; "
			  "ALTER INDEX %s_pkey SET (fillfactor = 70); "
			  "INSERT INTO %s SELECT %s FROM (SELECT generate_series(0, n - 1), n FROM "
			  "(SELECT %" PRId64 "::bigint) r (n) OFFSET 0) s (i, n); "
			  "ALTER INDEX %s_pkey RESET (fillfactor); END $$",
			c->table, c->table, c->table, c->row, rows, c->table);
	AUTO(free) char *vacuum = xasprintf("VACUUM ANALYZE %s", c->table);
	(void)ask(b, "SET default_transaction_read_only = off");
	(void)ask(b, sql);
	(void)ask(b, vacuum);
}

static void begin(struct bench *b, const char *conninfo)
{
	AUTO(buf) struct buf text = {0};
	AUTO(buf) struct buf errors = {0};
	struct migrate_result applied;
	const struct migrate_order order = {.schema = SCHEMA};
	buf_addf(&text,
		"database: {conninfo: \"%s options=-cdefault_transaction_read_only=off\", "
		"schema: " SCHEMA
		"}\nbroker: {uri: amqp://localhost}\nconsumers: {bench: {queue: q, handler: sql, "
		"options: {statement: SELECT 1}}}\n",
		conninfo);
	b->config = config_parse("bench", buf_bytes(&text), &errors);
	if (b->config == NULL) {
		(void)fprintf(stderr, "%s", buf_str(&errors));
		exit(1);
	}
	const struct config_consumer *consumer = b->config->consumers[0];
	MUST(db_conn_open(consumer->database, "bench", (struct db_limits){0}, &b->db, &err));
	MUST(migrate_run(b->db, &order, &applied, &err));
	(void)ask(b, "SET default_transaction_read_only = off");
	(void)ask(b,
		"CREATE TABLE " SCHEMA
		".text (consumer text, key text, PRIMARY KEY (consumer, key))");
	(void)ask(b,
		"CREATE TABLE " SCHEMA
		".narrow (consumer smallint, key bytea, PRIMARY KEY (consumer, key))");
	(void)ask(b, "CREATE TABLE " SCHEMA ".generation (LIKE " SCHEMA ".narrow INCLUDING ALL)");
	inbox_init(&b->x, b->db, consumer);
	inbox_choose_parts(&b->x, &(struct handler_traits){0});
	MUST(inbox_check_schema(&b->x, &err));
	MUST(inbox_register(&b->x, &(struct inbox_origin){"", "", "/"}, &err));
}

static void compare(struct bench *b, const struct contestant *c, uint64_t seconds, int64_t rows)
{
	fill(b, c, 0);
	const struct cost empty = measure(b, c, 0, seconds);
	if (rows != 0) {
		(void)printf("\n");
		fill(b, c, rows);
		const struct cost large = measure(b, c, rows, seconds);
		(void)printf("  rate x %.2f, WAL x %.1f", large.rate / empty.rate,
			large.wal / empty.wal);
		fill(b, c, 0);
	}
	(void)printf("\n");
	(void)fflush(stdout);
}

static const struct contestant *find_contestant(const char *name)
{
	for (size_t i = 0; i < sizeof contestants / sizeof contestants[0]; i++)
		if (strcmp(name, contestants[i].name) == 0)
			return &contestants[i];
	(void)fprintf(stderr, "inbox_rows: unknown name \"%s\"; see inbox_rows.c\n", name);
	exit(64);
}

int main(int argc, char **argv)
{
	static struct bench b;
	if (argc < 5) {
		(void)fprintf(stderr, "usage: inbox_rows CONNINFO SECONDS ROWS NAME...\n");
		return 64;
	}
	for (int i = 4; i < argc; i++)
		(void)find_contestant(argv[i]);
	begin(&b, argv[1]);
	for (int i = 4; i < argc; i++)
		compare(&b, find_contestant(argv[i]), strtoull(argv[2], NULL, 10),
			strtoll(argv[3], NULL, 10));
	(void)ask(&b, "SET client_min_messages = warning");
	(void)ask(&b, "DROP SCHEMA " SCHEMA " CASCADE");
	db_conn_close(b.db);
	config_free(b.config);
	return 0;
}
