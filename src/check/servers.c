/* SPDX-License-Identifier: MIT */
/* Logs in to a consumer's broker and database, and checks queue, journal, schema and statements. */
#include "check/internal.h"

#include "base/clock.h"
#include "base/fd.h"
#include "check/application.h"
#include "check/transactions.h"
#include "host/on_failure.h"
#include "inbox/inbox.h"
#include "mq/journal.h"
#include "mq/limit.h"

#include <stdio.h>
#include <string.h>

/* A daemon waits for a secret that is missing, since somebody may be about to write it; here it is
 * an error. */
static bool has_secret(struct findings *f, const char *path, const struct string_list *command,
	uint32_t timeout_ms)
{
	AUTO(buf) struct buf secret = {0};
	struct err err;
	if (config_read_password(path, command, false, timeout_ms, &secret, &err) != RC_OK) {
		findings_fail(f, "secrets", RC_FATAL, err.text);
		return false;
	}
	if (secret.data != NULL)
		explicit_bzero(secret.data, secret.size);
	return true;
}

static enum rc check_journal(const struct config_consumer *c, size_t which, struct err *err)
{
	struct mq_conn *mq = NULL;
	struct mq_place at;
	enum rc rc = mq_conn_open(c->broker, which, "inboxd --check", -1, &mq, &at, err);
	if (rc == RC_OK)
		rc = mq_journal_check(mq, c, err);
	mq_conn_close(mq, rc == RC_OK);
	return rc;
}

/* The broker deletes whole segments, so the oldest entry says only roughly how long they stay. */
static void check_journal_age(struct findings *f, const struct config_consumer *c, size_t which)
{
	struct mq_conn *mq = NULL;
	struct mq_place at;
	struct err err;
	const uint64_t cut_s =
		mq_conn_open(c->broker, which, "inboxd --check", -1, &mq, &at, &err) == RC_OK
		? mq_journal_cut_at_s(mq, c)
		: 0;
	mq_conn_close(mq, true);
	if (cut_s + c->journal_s / 2 > clock_unix_us() / 1000000 && cut_s != 0)
		findings_add(f, FINDING_WARNING, "journal",
			"the broker has deleted the entries from before %s, although they should "
			"stay for %u s" FINDING_NEXT
			"look for a policy with max-length-bytes or max-age that matches "
			"\"%s" CONFIG_JOURNAL_SUFFIX "\"",
			clock_text(cut_s).s, c->journal_s, c->queue);
}

static void check_limit(struct findings *f, const struct config_consumer *c, struct mq_conn *mq,
	const struct mq_place *at)
{
	struct mq_limit limit;
	struct err ignored;
	mq_limit_read(mq, at, c, (struct mq_limit_past){0}, -1, &limit, &ignored);
	if (limit.risk[0] != '\0')
		findings_add(f, FINDING_WARNING, "delivery_limit", "%s" FINDING_NEXT "%s",
			limit.risk, limit.remedy);
}

/* Logs in to each address.  The queue is checked at the first one that accepts us; *ret, which is
 * that place, stays empty if there is none.  The error for a missing queue goes to ret_missing,
 * because an application may declare it. */
static void check_broker(struct findings *f, const struct config_consumer *c, struct mq_place *ret,
	struct buf *ret_missing)
{
	bool has_answer = false;
	if (findings_is_away(f, c->broker) ||
		!has_secret(f, c->broker->password_file, &c->broker->password_command,
			c->broker->connect_timeout_ms))
		return;
	for (size_t i = 0; i < c->broker->uris.n; i++) {
		struct mq_conn *mq = NULL;
		struct mq_place at;
		struct err err;
		enum rc rc = mq_conn_open(c->broker, i, "inboxd --check", -1, &mq, &at, &err);
		has_answer = has_answer || rc == RC_OK || rc == RC_FATAL;
		if (rc == RC_OK && ret->vhost[0] == '\0') {
			*ret = at;
			rc = mq_check_queue(mq, c->queue, &c->topology, &err);
			if (rc == RC_OK)
				check_limit(f, c, mq, &at);
		}
		mq_conn_close(mq, rc == RC_OK);
		if (rc == RC_OK && c->journal_s != 0)
			rc = check_journal(c, i, &err);
		if (rc == RC_OK && c->journal_s != 0 && i == 0)
			check_journal_age(f, c, i);
		AUTO(free) char *text = xasprintf("broker %s, vhost \"%s\", user \"%s\": %s",
			at.address, at.vhost, at.user, rc == RC_OK ? "ready" : err.text);
		if (rc == RC_REJECT)
			buf_add_str(ret_missing, text);
		else if (rc != RC_OK)
			findings_fail(f, "broker", rc, text);
		else if (!f->is_quiet)
			(void)printf("%s: %s\n", f->subject, text);
	}
	if (!has_answer)
		findings_note_away(f, c->broker);
}

/* inboxctl doctor has a check of its own, which also looks into the other databases. */
static enum rc check_rival(
	struct findings *f, struct inbox *inbox, const struct inbox_origin *origin, struct err *err)
{
	AUTO(buf) struct buf rival = {0};
	if (f->form == FINDINGS_LOG && inbox_find_rival(inbox, origin, &rival, err) != RC_OK)
		return err->rc;
	const char *text = buf_str(&rival), *next = strchr(text, '\n');
	if (next != NULL)
		findings_add(f, FINDING_WARNING, "shared_queue", "%.*s" FINDING_NEXT "%s",
			(int)(next - text), text, next + 1);
	return RC_OK;
}

/* The next login notices if the pooler passes this session on as it is, before it changes any. */
static void leave_a_session(const struct config_database *database)
{
	struct db_conn *db = NULL;
	struct err ignored;
	if (db_conn_open(database, "inboxd --check", (struct db_limits){.is_check = true}, &db,
		    &ignored) == RC_OK)
		db_conn_close(db);
}

/* place: NULL for all but the last host of the consumer. */
static void check_database(struct findings *f, const struct config_consumer *c, struct host *host,
	const struct mq_place *place, struct transactions_check *transactions)
{
	struct db_conn *db = NULL;
	struct inbox inbox = {.db = NULL};
	struct err err;
	AUTO(buf) struct buf errors = {0};
	if (findings_is_away(f, c->database) ||
		!has_secret(f, c->database->password_file, &c->database->password_command,
			c->database->connect_timeout_ms))
		return;
	struct db_limits limits = host_limits(host, inbox_statement_limit_ms(c));
	limits.is_check = true;
	if (c->database->pool_mode == POOL_SESSION)
		leave_a_session(c->database);
	enum rc rc = db_conn_open(c->database, "inboxd --check", limits, &db, &err);
	if (rc == RC_OK) {
		inbox_init(&inbox, db, c);
		rc = inbox_check_schema(&inbox, &err);
	} else if (rc == RC_UNAVAILABLE) {
		findings_note_away(f, c->database);
	}
	if (rc == RC_OK)
		rc = lineage_check_rights(db, &err);
	if (rc == RC_OK)
		rc = host_open(host, db, &errors, &err);
	if (rc == RC_OK)
		rc = on_failure_check(db, c, &err);
	if (rc == RC_OK) {
		application_check_tables(f, buf_bytes(host_hooks(host)->application), db);
		rc = transactions_check_host(transactions, host, db, &err);
	}
	if (rc == RC_OK && place != NULL && place->vhost[0] != '\0') {
		const struct inbox_origin origin = {place->cluster, place->places, place->vhost};
		db_conn_try(db, DB_READ_COMMITTED);
		rc = inbox_register(&inbox, &origin, &err);
		if (rc == RC_OK)
			rc = check_rival(f, &inbox, &origin, &err);
		db_conn_end_trial(db);
	}
	if (errors.size != 0)
		findings_fail_config(f, false, &errors);
	else if (rc != RC_OK)
		findings_fail(f, "database", rc, err.text);
	else if (!f->is_quiet && place != NULL)
		(void)printf("consumer \"%s\": database \"%s\": schema and handler are ready\n"
			     "consumer \"%s\": database \"%s\": the connection is %s\n",
			c->name, c->database->name, c->name, c->database->name,
			link_text(db_link(db)));
	if (db != NULL && place != NULL && db_has_lost_options(db))
		findings_add(f, FINDING_WARNING, "settings",
			"a pooler drops the options of database \"%s\"" FINDING_NEXT
			"take them out of conninfo or PGOPTIONS, and use ALTER ROLE … SET",
			c->database->name);
	host_close(host);
	db_conn_close(db);
	if (rc == RC_OK && place != NULL)
		check_db_settings(f, c->database, limits);
}

/* What follows a semicolon in a handler's warning is its remedy. */
static void report_warnings(struct findings *f, const struct buf *warnings)
{
	for (size_t at = 0; at < warnings->size;) {
		const char *text = (const char *)warnings->data + at, *end = strchrnul(text, ';');
		findings_add(f, FINDING_WARNING, "handler", "%.*s%s%s", (int)(end - text), text,
			*end != '\0' ? FINDING_NEXT : "", end + strspn(end, "; "));
		at += strlen(text) + 1;
	}
}

void check_servers(struct findings *f, const struct config *config, const struct config_consumer *c,
	const struct handlers *handlers)
{
	AUTO(buf) struct buf missing = {0};
	struct mq_place place = {.vhost = ""};
	struct transactions_check transactions = transactions_begin(f, c, handlers);
	check_broker(f, c, &place, &missing);
	for (size_t i = 0; i < handlers->n_hosts; i++) {
		AUTO(buf) struct buf application = {0}, warnings = {0};
		struct host *host = handlers->hosts[i];
		host_hooks(host)->application = &application;
		host_hooks(host)->warnings = &warnings;
		check_database(
			f, c, host, i + 1 == handlers->n_hosts ? &place : NULL, &transactions);
		host_hooks(host)->application = host_hooks(host)->warnings = NULL;
		findings_about(f, "consumer", c->name);
		report_warnings(f, &warnings);
		if (place.vhost[0] != '\0')
			application_check_broker(f, buf_bytes(&application), config, c);
		application_check_routes(f, buf_bytes(&application), c, handlers, host);
		if (application_declares(buf_bytes(&application), c->queue))
			buf_clear(&missing);
	}
	transactions_end(&transactions);
	if (missing.size != 0)
		findings_fail(f, "broker", RC_FATAL, buf_str(&missing));
}
