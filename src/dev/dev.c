/* SPDX-License-Identifier: MIT */
/* Does the work that systemd and an administrator do for the service. */
#include "dev/dev.h"

#include "base/fd.h"
#include "check/check.h"
#include "config/dev.h"
#include "db/migrate.h"
#include "supervisor/supervisor.h"

#include <ftw.h>
#include <sysexits.h>

static enum rc migrate(struct db_conn *db, const struct config_database *database, struct err *err)
{
	struct migrate_result applied;
	const struct migrate_order order = {.schema = db_conn_schema_name(db)};
	if (migrate_run(db, &order, &applied, err) != RC_OK)
		return err->rc;
	log_event(L_INFO, "migrated", LS("database", database->name), LS("schema", order.schema));
	return RC_OK;
}

/* A schema that fits is left alone, because another role may own it. */
static int prepare_database(const struct config_database *database)
{
	struct db_conn *db = NULL;
	struct err err;
	enum rc rc = db_conn_open(database, "inboxd --dev", (struct db_limits){0}, &db, &err);
	const char *next = rc == RC_OK ? "inboxctl migrate says what is missing" : NULL;
	if (rc == RC_OK && migrate_check(db, &err) != RC_OK)
		rc = migrate(db, database, &err);
	db_conn_close(db);
	if (rc == RC_OK)
		return EX_OK;
	log_event(L_ERROR, "migration_failed", LS("database", database->name),
		LS("error", err_words(&err)), LS("next", next));
	return rc == RC_UNAVAILABLE ? EX_UNAVAILABLE : EX_CONFIG;
}

int dev_prepare(const char *config_path)
{
	AUTO(buf) struct buf errors = {0};
	struct config *config = config_load(config_path, &errors);
	int code = config != NULL ? EX_OK : EX_CONFIG;
	log_text(L_ERROR, "configuration", buf_bytes(&errors));
	for (size_t i = 0; code == EX_OK && i < config->n_databases; i++)
		if (!config_is_for_page_only(config, config->databases[i]))
			code = prepare_database(config->databases[i]);
	config_free(config);
	setlinebuf(stdout);
	if (code == EX_OK)
		(void)check_main(config_path, true, false);
	return code;
}

static int remove_entry(const char *path, const struct stat *st, int type, struct FTW *place)
{
	(void)st, (void)type, (void)place;
	return remove(path);
}

int dev_main(const char *config_path)
{
	AUTO(free) char *directory = NULL;
	struct err err;
	if (config_dev_lock(config_path, &directory, &err) != RC_OK) {
		log_event(L_ERROR, "start_failed", LS("error", err.text));
		return EX_TEMPFAIL;
	}
	(void)setenv("RUNTIME_DIRECTORY", directory, 1);
	(void)setenv("PYTHONUNBUFFERED", "1", 0);
	/* A desktop's terminal may have this variable, by which errors would blame the sandbox. */
	(void)unsetenv("INVOCATION_ID");
	const int code = supervisor_main(config_path, true);
	(void)nftw(directory, remove_entry, 8, FTW_DEPTH | FTW_PHYS | FTW_MOUNT);
	return code;
}
