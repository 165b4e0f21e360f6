/* SPDX-License-Identifier: MIT */
/* Reads all facts by one statement, which needs no more rights than a daemon has. */
#include "ctl/doctor/lineage.h"

#include "base/fd.h"
#include "inbox/array.h"

#include <inttypes.h>
#include <linux/magic.h>
#include <sys/vfs.h>

/* A walsender without a database serves a standby, or pg_basebackup or pg_receivewal. */
static const char facts_sql[] =
	"SELECT d.refused, d.kinship IN ('physical', 'logical'), d.has_identity, "
	"to_char(w.gap_since AT TIME ZONE 'UTC', 'YYYY-MM-DD\"T\"HH24:MI:SS\"Z\"'), "
	"(SELECT count(*) FROM pg_stat_replication r JOIN pg_stat_activity a USING (pid) "
	"WHERE a.datid IS NULL AND r.application_name <> 'pg_basebackup'), "
	"current_setting('synchronous_standby_names') <> '', "
	"EXISTS (SELECT FROM pg_publication_tables p WHERE p.tablename = 'history' AND "
	"p.schemaname = $1), current_setting('max_locks_per_transaction')::bigint * "
	"current_setting('max_connections')::bigint / 2, (SELECT min(r.application_name) "
	"FROM pg_stat_replication r JOIN pg_stat_activity a USING (pid), "
	"lower(current_setting('synchronous_standby_names')) s (names) "
	"WHERE (a.datid IS NOT NULL OR r.application_name = 'pg_receivewal') AND "
	"regexp_split_to_array(s.names, '[\\s,()\"]+') && ARRAY['*', lower(r.application_name)]) "
	"FROM @.describe_database() d, @.watch_lineage() w";
enum {
	REFUSED,
	IS_FOREIGN,
	HAS_IDENTITY,
	GAP,
	STANDBYS,
	HAS_SYNCHRONOUS,
	IS_PUBLISHED,
	LOCKS,
	NO_STANDBY
};

static bool is(const struct db_result *facts, size_t column)
{
	return db_result_int(facts, 0, column) != 0;
}

static void check_state(
	struct findings *f, const struct config_database *database, const struct db_result *facts)
{
	bool is_read_only = false;
	struct err ignored;
	if (db_result_text(facts, 0, REFUSED) != NULL)
		findings_add(f, FINDING_ERROR, "lineage",
			"%s" FINDING_NEXT "daemons wait until that has changed",
			db_result_text(facts, 0, REFUSED));
	else if (db_is_set_read_only(database, &is_read_only, &ignored) == RC_OK && is_read_only)
		findings_add(f, FINDING_ERROR, "lineage",
			"the server is read-only, so daemons wait" FINDING_NEXT
			"set default_transaction_read_only off");
	else if (is(facts, IS_FOREIGN))
		findings_add(f, FINDING_WARNING, "lineage",
			"it is a copy, or was moved, and no daemon of the original has taken it "
			"over" FINDING_NEXT "in a copy, run inboxctl database adopt --copy; after "
			"a move, start such a daemon, or use --moved");
	if (!is(facts, HAS_IDENTITY))
		findings_add(f, FINDING_NOTE, "lineage",
			"the server hides its identity, or a part of it, so a copy may differ only "
			"by its address" FINDING_NEXT
			"let the schema's owner execute pg_control_system(), pg_current_wal_lsn() "
			"and pg_walfile_name(), or run inboxctl database adopt --copy --force in "
			"each copy");
	if (db_result_text(facts, 0, GAP) != NULL)
		findings_add(f, FINDING_WARNING, "lineage",
			"it has lost commits after %s" FINDING_NEXT "inboxctl database",
			db_result_text(facts, 0, GAP));
}

static void check_standbys(
	struct findings *f, const struct config_database *database, const struct db_result *facts)
{
	if (db_result_text(facts, 0, NO_STANDBY) != NULL)
		findings_add(f, FINDING_WARNING, "standby",
			"\"%s\" confirms commits as a synchronous standby, but cannot be promoted, "
			"so a failover can lose acknowledged messages" FINDING_NEXT
			"list only the names of the physical standbys in "
			"synchronous_standby_names, and not *",
			db_result_text(facts, 0, NO_STANDBY));
	if (!is(facts, STANDBYS))
		return;
	if (!is(facts, HAS_SYNCHRONOUS))
		findings_add(f, FINDING_NOTE, "standby",
			"all standbys are asynchronous, so a failover can lose acknowledged "
			"messages" FINDING_NEXT
			"set synchronous_standby_names, and synchronous_commit = local for the "
			"server: then only inboxd waits for a standby; or give the consumers a "
			"journal");
	else if (strcmp(database->synchronous_commit, "local") == 0)
		findings_add(f, FINDING_NOTE, "standby",
			"inboxd does not wait for the synchronous standby, so a failover can lose "
			"acknowledged messages" FINDING_NEXT
			"remove the option synchronous_commit, or give the consumers a journal");
}

static void check_neighbours(struct findings *f, const struct config *config,
	const struct config_database *database, const struct db_result *facts)
{
	int64_t locks = 0;
	bool has_history = false;
	for (size_t i = 0; i < config->n_consumers; i++) {
		const struct config_consumer *c = config->consumers[i];
		if (c->database != database)
			continue;
		locks += (int64_t)config_least_workers(c) * c->defaults.batch_max *
			(c->order.entity.text != NULL ? 2 : 1);
		has_history |= c->has_history;
	}
	if (locks > db_result_int(facts, 0, LOCKS))
		findings_add(f, FINDING_NOTE, "batches",
			"full batches of all workers would take %" PRId64
			" locks, and inboxd takes at most %" PRId64
			", half of the lock table; so batches stay smaller" FINDING_NEXT
			"raise max_locks_per_transaction, or lower batch.max",
			locks, db_result_int(facts, 0, LOCKS));
	if (has_history && is(facts, IS_PUBLISHED))
		findings_add(f, FINDING_NOTE, "history",
			"a publication includes the history, so it gets no partitions, and expired "
			"records are deleted row by row" FINDING_NEXT
			"if that is too slow, publish only the application's tables");
}

/* The file is there only if a daemon has run with this directory.  That of a service is elsewhere.
 */
static void check_witness(
	struct findings *f, const struct config *config, const struct config_database *database)
{
	AUTO(free) char *path = xasprintf("%s/witness.%s", config->state_directory, database->name);
	struct statfs fs;
	if (statfs(path, &fs) == 0 && fs.f_type == TMPFS_MAGIC)
		findings_add(f, FINDING_NOTE, "state_directory",
			"%s is in memory, so after a reboot this daemon notices no lost "
			"commits" FINDING_NEXT "set state_directory to a directory on a disk",
			config->state_directory);
}

void doctor_check_lineage(struct findings *f, const struct config *config,
	const struct config_database *database, struct db_conn *db)
{
	AUTO(result) struct db_result *facts = NULL;
	struct err err;
	check_witness(f, config, database);
	if (db_exec(db, db_sql(db, facts_sql), VALUES(value_text(db_conn_schema_name(db))), true,
		    &facts, &err) != RC_OK) {
		findings_add(f, FINDING_SKIPPED, "lineage", "%s", err.text);
		return;
	}
	check_state(f, database, facts);
	check_standbys(f, database, facts);
	check_neighbours(f, config, database, facts);
}
