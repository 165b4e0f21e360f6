/* SPDX-License-Identifier: MIT */
/* A selection reaches the database as one parameter in JSON, so its values stay text. */
#include "ctl/common/selection.h"

#include "base/fd.h"
#include "base/json.h"
#include "base/utf8.h"
#include "config/route.h"
#include "config/scalar.h"
#include "inbox/search.h"

#include <inttypes.h>

enum { TIMEOUT_MS = 10000, TIMEOUT_MAX_MS = 3600000, BODY_MAX_BYTES = 512 << 20 };

const char *const selection_outcomes[] = {"done", "stale", "superseded", "expired", "delayed",
	"waiting", "failed", "mismatch", "unresolved", "discarded", "outbox", "sent", "unconfirmed",
	"cancelled", "withheld", NULL};

enum rc selection_take_timeout(void *to, const char *option, const char *argument, struct err *err)
{
	uint64_t *ms = to;
	if (scalar_read(SCALAR_DURATION, argument, ms) != NULL || *ms == 0 || *ms > TIMEOUT_MAX_MS)
		return err_set(
			err, RC_FATAL, "--%s takes a time of at most 1h, such as 30s", option);
	return RC_OK;
}

bool selection_is_empty(const struct selection *s)
{
	return s->ctl.n_operands == 0 && s->consumer == NULL && s->key == NULL &&
		s->route == NULL && s->outcome == NULL && s->since == NULL && s->until == NULL &&
		s->text == NULL && s->build == NULL && s->id == 0;
}

static char *name_of(const char *operand)
{
	return xstrndup(operand, strcspn(operand, "="));
}

/* ---- databases ------------------------------------------------------------------------------- */

static bool is_used(const struct config *c, const struct config_database *database)
{
	for (size_t i = 0; i < c->n_consumers; i++)
		if (c->consumers[i]->database == database)
			return true;
	return database->outbox;
}

bool selection_next_database(struct selection *s)
{
	struct ctl *ctl = &s->ctl;
	if (s->next_database == SIZE_MAX ||
		(s->next_database == 0 &&
			(ctl->database != NULL || ctl->conninfo != NULL ||
				ctl_config(ctl)->n_databases == 1))) {
		s->next_database = ~s->next_database;
		return s->next_database != 0;
	}
	db_conn_close(ctl->db);
	ctl->db = NULL;
	while (s->next_database < ctl->config->n_databases) {
		const struct config_database *d = ctl->config->databases[s->next_database++];
		ctl->database = d->name;
		if (is_used(ctl->config, d))
			return true;
	}
	ctl->database = NULL;
	s->next_database = 0;
	return false;
}

char *selection_widen(struct selection *s)
{
	char *chosen = s->ctl.database;
	if (s->ctl.conninfo == nullptr)
		s->ctl.database = nullptr;
	return chosen;
}

void selection_narrow(struct selection *s, char *database)
{
	db_conn_close(s->ctl.db);
	s->ctl.db = nullptr;
	s->ctl.database = database;
}

void selection_add_gaps(struct selection *s, struct buf *out)
{
	static const char sql[] = "SELECT FROM @.gap_view WHERE resolved_at IS NULL UNION "
				  "SELECT FROM @.lineage WHERE awaited_since IS NOT NULL";
	while (selection_next_database(s)) {
		AUTO(result) struct db_result *res = selection_run(s, sql, 0, nullptr);
		const char *name = s->ctl.database;
		if (db_result_rows(res) != 0)
			buf_addf(out,
				"messages that the database%s%s may have lost: repeat the command "
				"after inboxctl recover and inboxctl database resolve\n",
				name != nullptr ? " " : "", name != nullptr ? name : "");
	}
}

void selection_require_one_database(struct selection *s)
{
	char *last = NULL;
	size_t n = 0;
	(void)ctl_use_database_of(&s->ctl, s->consumer);
	for (; selection_next_database(s); n++)
		last = s->ctl.database;
	if (n > 1)
		ctl_fail(&s->ctl, EX_USAGE,
			"each database has its own history and ids: add --database");
	s->ctl.database = last;
}

/* ---- checks ---------------------------------------------------------------------------------- */

static void check_text(const struct ctl *ctl, const char *what, const char *text)
{
	if (text != NULL && (text[0] == '\0' || !utf8_is_valid(bytes_str(text))))
		ctl_fail(ctl, EX_USAGE, "the value of %s is empty, or is not UTF-8", what);
}

static void check_operands(const struct ctl *ctl)
{
	for (int i = 0; i < ctl->n_operands; i++) {
		const char *operand = ctl->operands[i];
		AUTO(free) char *name = name_of(operand);
		if (operand[strlen(name)] != '=')
			ctl_fail(ctl, EX_USAGE,
				"\"%s\" is not NAME=VALUE: use a name of history.search, as in "
				"order=17, or --key",
				operand);
		check_text(ctl, name, operand + strlen(name) + 1);
		for (int k = 0; k < i; k++)
			if (strncmp(ctl->operands[k], operand, strlen(name) + 1) == 0)
				ctl_fail(ctl, EX_USAGE,
					"%s is given twice: run the command once for each value",
					name);
	}
}

static bool has_name(struct buf *names, const char *name)
{
	AUTO(free) char *word = xasprintf(" %s ", name);
	return strstr(buf_str(names), word) != NULL;
}

static void add_names(struct ctl *ctl, const char *sql, struct buf *names)
{
	AUTO(result) struct db_result *res = ctl_query(ctl, sql, 0, NULL, false);
	for (size_t i = 0; i < db_result_rows(res); i++)
		if (!has_name(names, ctl_text(res, i, 0)))
			buf_addf(names, "%s%s ", names->size == 0 ? " " : "", ctl_text(res, i, 0));
}

/* A database that has only an outbox does not know where its messages have their values. */
static void add_sources(struct selection *s)
{
	AUTO(result) struct db_result *res = ctl_query(&s->ctl,
		"SELECT DISTINCT json_build_array(name, source)::text FROM @.search_view", 0, NULL,
		false);
	for (size_t i = 0; i < db_result_rows(res); i++)
		buf_addf(
			&s->sources, "%s%s", s->sources.size != 0 ? ", " : "", ctl_text(res, i, 0));
}

/* The records of a consumer that was removed outlast its rules. */
static void add_recorded_name(struct ctl *ctl, const char *operand, struct buf *names)
{
	AUTO(free) char *name = name_of(operand);
	if (has_name(names, name))
		return;
	AUTO(result) struct db_result *res = ctl_query(ctl,
		"SELECT FROM @.select_history(jsonb_build_object('values', "
		"jsonb_build_object($1::text, $2::text)), 1)",
		VALUES(value_text(name), value_text(operand + strlen(name) + 1)), false);
	if (db_result_rows(res) != 0)
		buf_addf(names, "%s%s ", names->size == 0 ? " " : "", name);
}

/* A misspelt name would select nothing, and look like an answer. */
static void check_name(const struct ctl *ctl, const char *what, const char *name, struct buf *names)
{
	if (name != NULL && !has_name(names, name))
		ctl_fail(ctl, EX_USAGE, "no known consumer has run with %s \"%s\"%s%.*s", what,
			name, names->size != 0 ? ", only with:" : "", (int)names->size - 1,
			buf_str(names));
}

void selection_check(struct selection *s)
{
	struct ctl *ctl = &s->ctl;
	AUTO(buf) struct buf consumers = {0}, routes = {0}, names = {0};
	check_operands(ctl);
	check_text(ctl, "--key", s->key);
	check_text(ctl, "--build", s->build);
	check_text(ctl, "--text", s->text);
	if (s->text != NULL && s->since == NULL)
		ctl_fail(ctl, EX_USAGE, "--text reads every body in a time range: add --since");
	(void)ctl_use_database_of(ctl, s->consumer);
	if (s->id != 0)
		selection_require_one_database(s);
	while (selection_next_database(s)) {
		add_names(ctl, "SELECT name FROM @.search_view ORDER BY 1", &names);
		if (ctl->n_operands != 0 && s->next_database != SIZE_MAX)
			add_sources(s);
		for (int i = 0; i < ctl->n_operands; i++)
			add_recorded_name(ctl, ctl->operands[i], &names);
		add_names(ctl,
			"SELECT name FROM @.consumer UNION SELECT entry FROM @.rules ORDER BY 1",
			&consumers);
		if (s->route != NULL)
			add_names(ctl,
				"SELECT n FROM @.rules, jsonb_object_keys(definition -> 'routes') "
				"n ORDER BY 1",
				&routes);
	}
	check_name(ctl, "the name", s->consumer, &consumers);
	check_name(ctl, "the route", s->route, &routes);
	for (int i = 0; i < ctl->n_operands; i++) {
		AUTO(free) char *name = name_of(ctl->operands[i]);
		check_name(ctl, "a history.search for", name, &names);
	}
}

/* ---- what the history lacks ------------------------------------------------------------------ */

/* Lists the consumers whose newest rules keep no history for a selected route.  A time says that
 * only earlier rules did not, which ended so recently that the history would still have their
 * messages. */
/* clang-format off */
static const char without_history_sql[] =
	"WITH r AS (SELECT u.entry, u.since, lead(u.since) OVER w AS until, k.least, "
	"last_value(k.most) OVER (w ROWS BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING) AS keep_s "
	"FROM @.rules u JOIN @.consumer c ON c.id = u.consumer, LATERAL ("
	"SELECT min((t.value ->> 'keep')::bigint) AS least, max((t.value ->> 'keep')::bigint) AS most "
	"FROM jsonb_each(u.traits) t WHERE t.key = coalesce($2::text, t.key)) k "
	"WHERE coalesce($1::text IN (c.name, u.entry), true) AND "
	"($3::text IS NULL OR EXISTS (SELECT FROM @.search_view v WHERE v.consumer = c.name AND v.name = $3)) "
	"WINDOW w AS (PARTITION BY u.consumer, u.entry ORDER BY u.since)) "
	"SELECT entry, " CTL_UTC("nullif(max(coalesce(until, 'infinity')), 'infinity')") " FROM r "
	"WHERE least = 0 AND (until IS NULL OR until > now() - keep_s * interval '1 s') "
	"GROUP BY entry ORDER BY entry";
/* clang-format on */

static bool selects_handled(const struct selection *s)
{
	static const char handled[] =
		" done stale superseded expired sent unconfirmed cancelled withheld ";
	AUTO(free) char *word = xasprintf(" %s ", s->outcome != NULL ? s->outcome : "done");
	return s->id == 0 && (s->key == NULL || s->build != NULL) && strstr(handled, word) != NULL;
}

/* Only a plugin has builds. */
static bool may_match(const struct selection *s, const char *consumer)
{
	if (s->build == NULL || s->consumer != NULL || s->ctl.config == NULL)
		return true;
	const struct config_consumer *c = config_find_consumer(s->ctl.config, consumer);
	return c != NULL && config_has_plugins(c);
}

bool selection_lacks_history(struct selection *s)
{
	AUTO(buf) struct buf names = {0};
	AUTO(free) char *value = s->ctl.n_operands != 0 ? name_of(s->ctl.operands[0]) : NULL;
	while (selects_handled(s) && selection_next_database(s)) {
		AUTO(result) struct db_result *res = ctl_query(&s->ctl, without_history_sql,
			VALUES(value_text(s->consumer), value_text(s->route), value_text(value)),
			false);
		for (size_t i = 0; i < db_result_rows(res); i++) {
			const char *name = ctl_text(res, i, 0), *since = ctl_text(res, i, 1);
			if (since == NULL && may_match(s, name))
				buf_addf(&names, "%s%s", names.size != 0 ? ", " : "", name);
			else if (since != NULL && s->build != NULL && may_match(s, name))
				(void)fprintf(stderr,
					"the history of %s begins at %s: messages that were "
					"handled before are missing\n",
					name, since);
		}
	}
	if (names.size != 0)
		(void)fprintf(stderr,
			"there is no history to search for %s: handled messages are missing, and "
			"only --key finds them.  To keep future ones, set history.keep.\n",
			buf_str(&names));
	return names.size != 0;
}

/* ---- queries --------------------------------------------------------------------------------- */

static void add_member(struct buf *out, const char *name, const char *value)
{
	if (value == NULL)
		return;
	buf_addf(out, "%s\"%s\": ", out->data[out->size - 1] != '{' ? ", " : "", name);
	json_add_string(out, bytes_str(value));
}

char *selection_json(struct selection *s, bool is_as_typed)
{
	AUTO(buf) struct buf out = {0};
	struct ctl *ctl = &s->ctl;
	const struct ctl_period period = ctl_period(ctl, s->since, s->until);
	buf_add_str(&out, ctl->n_operands != 0 ? "{\"values\": {" : "{");
	for (int i = 0; i < ctl->n_operands; i++) {
		AUTO(free) char *name = name_of(ctl->operands[i]);
		add_member(&out, name, ctl->operands[i] + strlen(name) + 1);
	}
	buf_add_str(&out, ctl->n_operands != 0 ? "}" : "");
	if (s->sources.size != 0 && !is_as_typed)
		buf_addf(&out, ", \"sources\": [%s]", buf_str(&s->sources));
	add_member(&out, "consumer", s->consumer);
	add_member(&out, "key", s->key);
	add_member(&out, "route", s->route);
	add_member(&out, "outcome", s->outcome);
	add_member(&out, "build", s->build);
	add_member(&out, "text", s->text);
	add_member(&out, "id", s->id != 0 ? VALUE_INT(s->id).data : NULL);
	add_member(&out, "since", is_as_typed || s->since == NULL ? s->since : period.since);
	add_member(&out, "until", is_as_typed || s->until == NULL ? s->until : period.until);
	return xasprintf("%s}", buf_str(&out));
}

static uint32_t limit_ms_of(const struct selection *s)
{
	return (uint32_t)(s->timeout_ms != 0 ? s->timeout_ms : TIMEOUT_MS);
}

static _Noreturn void fail(const struct selection *s, const struct err *err)
{
	if (db_error_is_cancel(err->sqlstate))
		ctl_fail(&s->ctl, EX_TEMPFAIL,
			"the search was cancelled at its time limit: narrow it with --since and "
			"--until, or raise --timeout");
	ctl_fail_err(&s->ctl, err);
}

char *selection_read(struct selection *s, const char *members, uint64_t most)
{
	AUTO(search) struct search_report report = {0};
	AUTO(free) char *own = selection_json(s, false);
	AUTO(free) char *json =
		xasprintf("{%s\"outbox_rows\": 0%s%s", members, own[1] != '}' ? ", " : "", own + 1);
	const struct search_limits limits = {
		.statement_ms = limit_ms_of(s), .max_bytes = BODY_MAX_BYTES, .most = most};
	struct err err;
	if (search_read(ctl_db(&s->ctl), json, limits, &report, &err) != RC_OK)
		fail(s, &err);
	s->digest += report.digest;
	if (report.n_unread != 0)
		buf_addf(&s->unread, "%" PRIu64 " that could not be read, and may match%s%s: %s\n",
			report.n_unread, s->ctl.database != NULL ? ", in the database " : "",
			s->ctl.database != NULL ? s->ctl.database : "", buf_str(&report.unread));
	return xstrdup(buf_str(&report.selection));
}

void selection_warn_of_unread(const struct selection *s)
{
	if (s->unread.size != 0)
		(void)fprintf(stderr, "warning: of the stored messages, there are %.*s",
			(int)s->unread.size, (const char *)s->unread.data);
}

struct db_result *selection_run(
	struct selection *s, const char *sql, size_t n, const struct db_value *args)
{
	struct db_result *res = NULL;
	struct err err;
	s->ctl.limit_ms = limit_ms_of(s);
	if (ctl_change(&s->ctl, sql, n, args, &res, &err) != RC_OK)
		fail(s, &err);
	return res;
}
