/* SPDX-License-Identifier: MIT */
/* Checks a configuration with its handlers, and with its servers on request. */
#include "check/check.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/proc.h"
#include "check/application.h"
#include "check/transactions.h"
#include "config/config.h"
#include "config/service.h"
#include "config/yaml.h"
#include "host/handlers.h"
#include "inbox/inbox.h"
#include "mq/journal.h"
#include "mq/limit.h"
#include "mq/uri.h"
#include "plugin/accepted.h"
#include "plugin/crash.h"
#include "supervisor/unit_list.h"
#include "tracer/tracer.h"
#include "web/access.h"
#include "web/session.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <sysexits.h>
#include <unistd.h>

enum { PLUGINS_S = 8 }; /* Twice this time is below the supervisor's limit for the whole check. */

/* An error on this host.  A start may be tried again if it may pass, but no server is to blame. */
static void report_here(struct findings *f, const char *check, bool may_pass, const char *text)
{
	findings_fail(f, check, may_pass ? RC_RETRY : RC_FATAL, text);
	f->needs_person = true;
}

/* Errors that have their place in a file. */
static void report_all(struct findings *f, bool may_pass, const struct buf *errors)
{
	if (errors->size == 0)
		return;
	AUTO(free) char *text = xstrndup((const char *)errors->data, errors->size - 1);
	findings_about(f, NULL, NULL);
	report_here(f, "configuration", may_pass, text);
}

/* The error stands at the last of the consumers with the most workers. */
static bool has_room_for_processes(struct findings *f, const struct config *config)
{
	AUTO(buf) struct buf errors = {0};
	const size_t n = unit_list_count_processes(config);
	if (n <= STATS_SLOTS)
		return true;
	const struct config_consumer *largest = config->consumers[0];
	for (size_t i = 1; i < config->n_consumers; i++)
		if (config->consumers[i]->workers >= largest->workers)
			largest = config->consumers[i];
	AUTO(free) char *text = xasprintf(
		"the configuration needs %zu processes, and a daemon has at most %d\n"
		"each consumer needs one more than its workers: lower these, or divide the "
		"consumers among several daemons",
		n, STATS_SLOTS);
	config_error(largest->origin, "workers", 0, text, &errors);
	report_all(f, false, &errors);
	return false;
}

/* Each has counters, and so have the messages of a consumer that have no route. */
static void check_room_for_routes(const struct config *config, struct buf *errors)
{
	for (size_t i = 0, n = 0; i < config->n_consumers && n <= STATS_ROUTES; i++) {
		const struct config_consumer *c = config->consumers[i];
		n += config_has_routes(c) ? c->n_routes + 1 : 0;
		if (n <= STATS_ROUTES)
			continue;
		AUTO(free) char *text = xasprintf("a daemon has at most %d routes, and one less "
						  "for each consumer with routes\n"
						  "divide the consumers among several daemons",
			STATS_ROUTES);
		config_error(c->origin, "route", 0, text, errors);
	}
}

static void check_patterns(struct findings *f, const struct config_consumer *c)
{
	for (size_t i = 0; config_has_routes(c) && i < c->n_exact_routes; i++)
		if (route_is_pattern(c->routes[i]->name, true))
			findings_add(f, FINDING_WARNING, "routes",
				"the route \"%s\" takes only this very text, because patterns need "
				"`route: routing_key`" FINDING_NEXT
				"name each value, or write \"#\" for all others",
				c->routes[i]->name);
}

static void check_marks(struct findings *f, const struct config_consumer *c)
{
	size_t i = 0;
	while (i < c->n_routes && c->routes[i]->commit != COMMIT_REAL)
		i++;
	if (i < c->n_routes && c->dedup != DEDUP_INBOX)
		findings_add(f, FINDING_NOTE, "commit",
			"real commits are not recorded without `dedup: inbox`, so each retry "
			"repeats them" FINDING_NEXT
			"remove the option dedup, unless the program is safe to repeat");
}

/* All addresses must lead to the same virtual host, and so to the same queues. */
static void check_uris(struct findings *f, const struct config_broker *b, struct buf *errors)
{
	struct mq_uri first, uri;
	struct err err;
	size_t n_good = 0;
	for (size_t i = 0; i < b->uris.n; i++) {
		if (mq_uri_parse(b->uris.items[i], &uri, &err) != RC_OK)
			config_error(b->origin, "uri", i, err.text, errors);
		else if (n_good++ == 0)
			first = uri;
		else if (strcmp(uri.vhost, first.vhost) != 0)
			config_error(b->origin, "uri", i,
				"has another virtual host than those before it; all are to lead to "
				"the same queues",
				errors);
	}
	if (n_good != 0 && b->vhost == NULL && first.vhost[0] == '\0')
		findings_add(f, FINDING_WARNING, "configuration", "broker \"%s\": %s", b->name,
			MQ_EMPTY_VHOST_HINT);
	explicit_bzero(&first, sizeof first);
	explicit_bzero(&uri, sizeof uri);
}

/* What can be checked without a server. */
static void check_addresses(struct findings *f, const struct config *config)
{
	AUTO(buf) struct buf errors = {0};
	struct err err;
	for (size_t i = 0; i < config->n_brokers; i++)
		check_uris(f, config->brokers[i], &errors);
	for (size_t i = 0; i < config->n_databases; i++)
		if (db_check_conninfo(config->databases[i], &err) != RC_OK)
			config_harmless_error(
				config->databases[i]->origin, "conninfo", err.text, &errors);
	check_shared_queues(config, &errors);
	check_room_for_routes(config, &errors);
	report_all(f, false, &errors);
}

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
	mq_limit_read(mq, at, c, &limit);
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
		report_all(f, false, &errors);
	else if (rc != RC_OK)
		findings_fail(f, "database", rc, err.text);
	else if (!f->is_quiet && place != NULL)
		(void)printf("consumer \"%s\": database \"%s\": schema and handler are ready\n",
			c->name, c->database->name);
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

static void check_servers(struct findings *f, const struct config *config,
	const struct config_consumer *c, const struct handlers *handlers)
{
	AUTO(buf) struct buf missing = {0};
	struct mq_place place = {.vhost = ""};
	struct transactions_check transactions = transactions_begin(f, c, handlers);
	check_broker(f, c, &place, &missing);
	for (size_t i = 0; i < handlers->n_hosts; i++) {
		AUTO(buf) struct buf application = {0};
		struct host *host = handlers->hosts[i];
		host_hooks(host)->application = &application;
		check_database(
			f, c, host, i + 1 == handlers->n_hosts ? &place : NULL, &transactions);
		host_hooks(host)->application = NULL;
		findings_about(f, "consumer", c->name);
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

/* The handler refuses its other variables. */
static void check_program_url(struct findings *f, const struct config_route *route)
{
	const struct yaml_node *variables = yaml_find(route->options, "environment");
	if (strcmp(route->handler, "exec") == 0 &&
		route->consumer->unprotected != UNPROTECTED_ALLOW &&
		yaml_find(variables, "DATABASE_URL") != NULL)
		findings_add(f, FINDING_WARNING, "unprotected",
			"options.environment replaces DATABASE_URL, which leads to the message's "
			"transaction, so the program's work there may be done twice" FINDING_NEXT
			"remove it; if it is meant, set `unprotected: allow`");
}

/* Of the handler sql: each list `parameters`, at whatever level. */
static void check_parameters(const struct config_route *route, const struct yaml_node *node,
	const char *path, struct buf *errors)
{
	for (size_t i = 0; i < node->n; i++) {
		const char *name = node->kind == NODE_MAP ? node->keys[i]->text : NULL;
		AUTO(free) char *inner = name != NULL ? xasprintf("%s/%s", path, name)
						      : xasprintf("%s/%zu", path, i);
		if (name == NULL || strcmp(name, "parameters") != 0 ||
			node->items[i]->n <= DB_PARAMETERS_MAX) {
			check_parameters(route, node->items[i], inner, errors);
			continue;
		}
		AUTO(free) char *text =
			xasprintf("has %zu sources, and a statement takes at most %d\n"
				  "pass the body, and take its fields apart in SQL",
				node->items[i]->n, DB_PARAMETERS_MAX);
		config_option_error(route, inner + 1, text, errors);
	}
}

/* Whether a handler's option `file`, `…_file`, or one below `tls` names a file that is missing or
 * empty.  An agent that renews tokens or certificates may be about to write it. */
static bool lacks_file(const struct yaml_node *node, bool is_file)
{
	struct stat st;
	if (is_file && node->kind == NODE_SCALAR && node->text[0] == '/')
		return stat(node->text, &st) != 0 ? errno == ENOENT : st.st_size == 0;
	for (size_t i = 0; i < node->n; i++) {
		const char *name = node->kind == NODE_MAP ? node->keys[i]->text : "";
		const char *last = strrchr(name, '_');
		if (lacks_file(node->items[i],
			    is_file || strcmp(name, "tls") == 0 ||
				    strcmp(last != NULL ? last + 1 : name, "file") == 0))
			return true;
	}
	return false;
}

static void report_secrets(struct findings *f, struct buf *warnings)
{
	char *rest = UNCONST(buf_str(warnings));
	while (*rest != '\0')
		findings_add(f, FINDING_WARNING, "secrets", "%s", strsep(&rest, "\n"));
}

static bool check_route(struct findings *f, const struct config_route *route, struct host *host)
{
	AUTO(buf) struct buf errors = {0}, warnings = {0};
	if (f->lacks_secrets && host_has_secrets(host))
		return false;
	check_program_url(f, route);
	if (strcmp(route->handler, "sql") == 0)
		check_parameters(route, route->options, "", &errors);
	const enum rc rc = host_check(host, &errors);
	config_warn_of_options(route->options, &warnings);
	report_secrets(f, &warnings);
	if (rc == RC_OK && errors.size == 0)
		return true;
	if (errors.size == 0)
		findings_fail(
			f, "handler", RC_FATAL, "the handler's check failed and said no more");
	else
		report_all(f, lacks_file(route->options, false), &errors);
	return false;
}

static void check_consumer(struct findings *f, const struct config *config,
	const struct config_consumer *c, bool with_connect)
{
	/* The parent reads a plugin's file for a backtrace, so that needs a name. */
	const struct handler_source source = {config->runtime_directory, .is_for_tools = true};
	struct handler_copies copies = {0};
	struct handlers handlers = {0};
	struct err err;
	const bool is_loaded =
		handler_copies_read(config, c, &source, NULL, NULL, &copies, &err) == RC_OK &&
		handlers_load(c, &copies, &handlers, &err) == RC_OK;
	bool is_good = is_loaded;
	check_patterns(f, c);
	check_marks(f, c);
	if (!is_loaded)
		report_here(f, "handler", err.rc == RC_RETRY, err.text);
	if (handlers.foreign.size != 0)
		findings_add(f, FINDING_WARNING, "symbols",
			"a handler uses symbols of inboxd's libraries in place of its own: "
			"%s" FINDING_NEXT
			"build it again, with today's header or with -fvisibility=hidden",
			buf_str(&handlers.foreign));
	for (size_t i = 0; is_loaded && i < c->n_routes; i++)
		if (c->routes[i]->owns_plugin)
			is_good = check_route(f, c->routes[i],
					  handlers_choose(&handlers, c->routes[i])) &&
				is_good;
	AUTO(buf) struct buf errors = {0};
	if (is_good && !handlers_check_concurrency(&handlers, c, &errors)) {
		report_all(f, false, &errors);
		is_good = false;
	}
	if (is_good && with_connect)
		check_servers(f, config, c, &handlers);
	handlers_done(&handlers);
	handler_copies_done(&copies);
}

static void describe_crash(struct crash_report *crash, struct buf *out)
{
	crash_describe(crash);
	if (crash_top(crash).size != 0)
		buf_addf(out, ", in %s", crash->top);
}

/* Checks in a process of its own: a handler may crash or exit, and the errors of the others are
 * reported all the same. */
static void check_apart(struct findings *f, const struct config *config,
	const struct config_consumer *c, bool with_connect, unsigned limit_s)
{
	int status = 0;
	struct crash_report *crash = config_has_plugins(c) ? crash_report_new(NULL) : NULL;
	f->is_done = false;
	findings_about(f, "consumer", c->name);
	(void)fflush(NULL);
	pid_t pid = fork();
	if (pid < 0) {
		crash_report_free(crash);
		findings_fail(f, "handler", RC_RETRY, "cannot fork to check the handler");
		return;
	}
	if (pid == 0) {
		(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
		(void)alarm(limit_s);
		/* A worker does not get these, so its programs and commands must do without. */
		for (size_t i = 0; i < config->env_used.n; i++)
			(void)unsetenv(config->env_used.items[i]);
		if (crash != NULL)
			crash_watch(crash);
		check_consumer(f, config, c, with_connect);
		(void)fflush(NULL);
		f->is_done = true;
		_exit(EX_OK);
	}
	while (waitpid(pid, &status, 0) < 0 && errno == EINTR)
		continue;
	AUTO(buf) struct buf place = {0};
	if (!f->is_done && crash != NULL)
		describe_crash(crash, &place);
	crash_report_free(crash);
	if (f->is_done)
		return;
	AUTO(free) char *who = config_has_routes(c)
		? xstrdup("the handler of a route")
		: xasprintf("handler \"%s\"", c->defaults.handler);
	AUTO(free) char *text = xasprintf("%s ended the process that checks it (%s %d)%s", who,
		WIFEXITED(status) ? "exit code" : "signal",
		WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status), buf_str(&place));
	findings_about(f, "consumer", c->name);
	/* The kernel sends SIGKILL when it needs memory. */
	report_here(f, "handler",
		WIFSIGNALED(status) && (WTERMSIG(status) == SIGKILL || WTERMSIG(status) == SIGTERM),
		text);
}

static bool has_accepted_build(const struct config *config, const struct config_consumer *c)
{
	AUTO(free) char *store = accepted_store(config->state_directory);
	AUTO(accepted) struct accepted list = accepted_read(store, c->name);
	return list.n != 0;
}

/* A program may need many seconds to load, and systemd limits the time of a reload.  doctor prints
 * its findings in order, so it does not do this. */
static bool is_checked_beside(const struct findings *f, const struct config_consumer *c)
{
	for (size_t i = 0; f->form == FINDINGS_LOG && i < c->n_routes; i++)
		if (yaml_find(c->routes[i]->options, "long_running") != NULL)
			return true;
	return false;
}

static void check_side_by_side(struct findings *f, const struct config *config)
{
	enum { AT_ONCE = 16 };
	struct {
		pid_t pid;
		struct findings *own;
	} running[AT_ONCE];
	size_t n = 0;
	for (size_t i = 0; i < config->n_consumers; i++) {
		if (is_checked_beside(f, config->consumers[i])) {
			(void)fflush(NULL);
			running[n].own = findings_branch(f);
			running[n].pid = fork();
			if (running[n].pid == 0)
				(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
			if (running[n].pid <= 0)
				check_apart(running[n].own, config, config->consumers[i], true, 0);
			if (running[n++].pid == 0)
				_exit(EX_OK);
		}
		if (n < AT_ONCE && i + 1 < config->n_consumers)
			continue;
		for (; n != 0; n--) {
			int status = 0;
			while (running[n - 1].pid > 0 &&
				waitpid(running[n - 1].pid, &status, 0) < 0 && errno == EINTR)
				continue;
			findings_take_branch(f, running[n - 1].own);
			if (status != 0)
				report_here(
					f, "handler", true, "the check of a program was killed");
		}
	}
}

/* At a start, the supervisor replaces a refused plugin by its last build, or runs without it. */
static void check_consumers(struct findings *f, const struct config *config, bool with_connect)
{
	const uint64_t until_ms = clock_ms() + PLUGINS_S * UINT64_C(1000);
	struct findings counted = *f;
	bool may_run = false;
	for (size_t i = 0; i < config->n_consumers; i++) {
		const struct config_consumer *c = config->consumers[i];
		if ((f->spares_plugins && config_has_plugins(c)) ||
			(with_connect && is_checked_beside(f, c)))
			continue;
		check_apart(f, config, c, with_connect, 0);
		counted = *f;
		may_run = true;
	}
	for (size_t i = 0; f->spares_plugins && i < config->n_consumers; i++) {
		const struct config_consumer *c = config->consumers[i];
		const size_t n_errors = f->n[FINDING_ERROR];
		if (!config_has_plugins(c))
			continue;
		may_run = may_run || has_accepted_build(config, c);
		if (clock_ms() < until_ms)
			check_apart(f, config, c, with_connect,
				may_run || config->n_consumers > 1 ? PLUGINS_S : 0);
		may_run = may_run || f->n[FINDING_ERROR] == n_errors;
	}
	if (may_run)
		*f = counted;
	if (with_connect)
		check_side_by_side(f, config);
}

static void check_page(struct findings *f, const struct config_web *web)
{
	struct err err;
	if (web->token_file != NULL && access_check_file(web->token_file, &err) != RC_OK)
		findings_fail(f, "secrets", RC_FATAL, err.text);
	if (web->database != NULL && !findings_is_away(f, web->database) &&
		session_check(web->database, &err) != RC_OK)
		findings_fail(f, "database", err.rc, err.text);
}

static void check_secrets(struct findings *f, const struct config *config)
{
	AUTO(buf) struct buf warnings = {0};
	config_warn_of_secrets(config, &warnings);
	report_secrets(f, &warnings);
}

static void check_zero(struct findings *f, const char *option, const struct source *s)
{
	if (source_assumes_zero(s))
		findings_add(f, FINDING_WARNING, "configuration",
			"%s: %s reads an absent field as zero, so all messages without it have the "
			"same value" FINDING_NEXT
			"write required: in front; or, if the publisher leaves out a real zero, "
			"write implicit_ before the type",
			option, s->text);
}

/* A wrong value of these sources makes a message pass for a duplicate, or for a stale one. */
static void check_deciding_sources(struct findings *f, const struct config *config)
{
	for (size_t i = 0; i < config->n_consumers; i++) {
		const struct config_consumer *c = config->consumers[i];
		findings_about(f, "consumer", c->name);
		for (size_t k = 0; k < c->n_routes; k++) {
			const struct key_rule *key = &c->routes[k]->key;
			for (size_t n = 0; key->scope != NULL && n < key->n; n++)
				check_zero(f, "key", &key->sources[n]);
		}
		for (size_t n = 0; n < c->defaults.key.n; n++)
			check_zero(f, "key", &c->defaults.key.sources[n]);
		check_zero(f, "order.entity", &c->order.entity);
		check_zero(f, "order.version", &c->order.version);
	}
	findings_about(f, NULL, NULL);
}

static void check_variables(struct findings *f, const struct config *config)
{
	AUTO(buf) struct buf names = {0};
	tracer_name_ignored(config, &names);
	if (names.size != 0)
		findings_add(f, FINDING_NOTE, "configuration",
			"inboxd does not read %s" FINDING_NEXT TRACER_IGNORED_NEXT,
			buf_str(&names));
}

static void check_memory(struct findings *f, const struct config *config)
{
	const uint64_t limit = proc_memory_limit();
	uint64_t held = 0;
	for (size_t i = 0; i < config->n_consumers; i++) {
		const struct config_consumer *c = config->consumers[i];
		held += c->prefetch_bytes;
		/* A worker has several copies of its message. */
		if (c->max_message_bytes * c->workers * 4 >= limit)
			findings_add(f, FINDING_WARNING, "memory",
				"large messages of consumer \"%s\" may exceed the memory limit of "
				"%" PRIu64 " MiB" FINDING_NEXT
				"lower its max_message_bytes or workers",
				c->name, limit >> 20);
	}
	if (held > limit / 2)
		findings_add(f, FINDING_WARNING, "memory",
			"a backlog may take %" PRIu64 " MiB, and the memory limit is %" PRIu64
			" MiB" FINDING_NEXT "lower or remove prefetch_bytes, or raise the limit",
			held >> 20, limit >> 20);
}

struct config *check_config(struct findings *f, const char *path, bool with_connect)
{
	AUTO(buf) struct buf errors = {0};
	struct err err;
	struct config *config = config_load(path, &errors);
	report_all(f, false, &errors);
	if (config != NULL)
		handlers_restart_for_sanitizers(config, NULL);
	if (config == NULL || !has_room_for_processes(f, config)) {
		config_free(config);
		return NULL;
	}
	if (!f->lacks_secrets)
		check_secrets(f, config);
	if (config_become_service(config, &err) != RC_OK) {
		findings_fail(f, "secrets", RC_FATAL, err.text);
		config_free(config);
		return NULL;
	}
	check_addresses(f, config);
	check_variables(f, config);
	check_deciding_sources(f, config);
	check_memory(f, config);
	check_consumers(f, config, with_connect);
	check_schedules(f, config, with_connect);
	findings_about(f, NULL, NULL);
	if (with_connect)
		check_page(f, &config->web);
	if (with_connect && config->traces.enabled && config->traces.headers_file != NULL &&
		tracer_check_headers(config->traces.headers_file, &err) != RC_OK)
		findings_fail(f, "secrets", RC_FATAL, err.text);
	return config;
}

int check_main(const char *config_path, bool with_connect, bool is_quiet)
{
	struct findings *f = findings_new(FINDINGS_LOG, is_quiet);
	f->lacks_secrets = !with_connect && service_hides_credentials();
	struct config *config = check_config(f, config_path, with_connect);
	const size_t n = config != NULL ? config->n_consumers : 0;
	config_free(config);
	if (f->n[FINDING_ERROR] != 0)
		return f->needs_person ? EX_CONFIG : EX_UNAVAILABLE;
	if (!is_quiet)
		(void)printf("%s: ok, %zu consumer%s\n", config_path, n, n == 1 ? "" : "s");
	return EX_OK;
}

int check_for_start(const char *config_path, bool is_first)
{
	struct findings *f = findings_new(FINDINGS_LOG, true);
	f->spares_plugins = is_first;
	config_free(check_config(f, config_path, false));
	if (f->n[FINDING_ERROR] == 0)
		return EX_OK;
	return f->is_lasting ? EX_CONFIG : EX_TEMPFAIL;
}
