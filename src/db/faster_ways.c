/* SPDX-License-Identifier: MIT */
/* A crash of the server undoes the commits of a series that are not flushed, and their messages run
 * again.  That shows if their SQL has acted outside the database, because the other side commits by
 * itself.  With remote_apply, the user relies on a standby having a commit as soon as it shows. */
#include "db/faster_ways.h"

#include "base/catalog.h"
#include "base/clock.h"
#include "base/fd.h"
#include "db/internal.h"

#define REMOTE_APPLY ", because synchronous_commit is remote_apply"

/* The session may have the role and the search path of a program.  The query has a column for each
 * of the reasons. */
static const char obstacles_sql[] = DB_QUALIFIED
	"SELECT pg_catalog.texteq(pg_catalog.current_setting('synchronous_commit'), "
	"'remote_apply'), EXISTS (SELECT FROM pg_catalog.pg_foreign_server), "
	"EXISTS (SELECT FROM pg_catalog.pg_extension "
	"WHERE extname OPERATOR(pg_catalog.=) ANY ('{dblink,http,pg_background}')), "
	"EXISTS (SELECT FROM pg_catalog.pg_language WHERE lanispl AND NOT lanpltrusted)";
static const char *const reasons[] = {REMOTE_APPLY,
	", because the database has a foreign server, which commits by itself",
	", because the database has the extension dblink, http or pg_background, which acts "
	"outside "
	"the transaction",
	", because the database has an untrusted language, which can act outside the transaction"};

static enum rc refresh_obstacle(struct db_conn *c, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	const uint64_t now_us = clock_us();
	if (now_us < c->flush.valid_until_us)
		return RC_OK;
	db_queue_own_limits(c);
	if (db_exec(c, obstacles_sql, 0, NULL, true, &res, err) != RC_OK)
		return err_ctx(err, "reading the catalog");
	c->flush.obstacle = NULL;
	for (size_t i = sizeof reasons / sizeof reasons[0]; i-- != 0;)
		if (db_result_int(res, 0, i) != 0)
			c->flush.obstacle = reasons[i];
	/* The first call of a session also fills the server's caches. */
	const uint64_t took_us = c->flush.valid_until_us != 0 ? clock_us() - now_us : 0;
	c->flush.valid_until_us = now_us + catalog_valid_us(took_us, CATALOG_FRESH_MS);
	return RC_OK;
}

enum rc db_why_no_shared_flush(struct db_conn *c, const struct config_consumer *consumer,
	const char **ret, struct err *err)
{
	if (!consumer->shares_flush)
		*ret = " (batch.share_flush: false)";
	else if (strcmp(consumer->database->synchronous_commit, "remote_apply") == 0)
		*ret = REMOTE_APPLY;
	else if (refresh_obstacle(c, err) == RC_OK)
		*ret = c->flush.obstacle;
	else
		return err->rc;
	return RC_OK;
}

enum rc db_find_false_immutables(struct db_conn *c, struct buf *out, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	db_queue_own_limits(c);
	if (db_exec(c, db_sql(c, "SELECT @.false_immutables(NULL)"), 0, NULL, false, &res, err) !=
		RC_OK)
		return err->rc;
	if (db_result_text(res, 0, 0) != NULL)
		buf_add_str(out, db_result_text(res, 0, 0));
	return RC_OK;
}
