/* SPDX-License-Identifier: MIT */
/* Each run has a new process and session, because a handler or program may remember what was rolled
 * back.  The process leaves its result and its facts in a memory file. */
#include "ctl/rehearse/run.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/hash.h"
#include "base/json.h"

#include <errno.h>
#include <sys/mman.h>

enum { HINTS_MAX_BYTES = 65536, RESULT_MAX_BYTES = 1024 * 1024 * 1024 };

struct run {
	struct ctl *ctl;
	const struct run_options *options;
	struct side *side;
	const struct try_parked *stored;
	int fd;
	struct trial *trial;
	struct run_result result;
	struct buf facts, reason;
	struct buf parameters; /* Holds a JSON array of values by which rows may be found. */
	struct buf sent;       /* Holds the parameters of each statement as facts. */
	uint32_t n_statements;
};

static void add_text(struct buf *facts, const char *name, const char *text)
{
	const struct fact f = {.subject = "", .name = name, .value = text, .may_vary = true};
	if (text[0] != '\0')
		fact_encode(facts, &f);
}

static void add_outcome(
	struct run_result *result, struct buf *facts, const char *outcome, const char *reason)
{
	(void)snprintf(result->outcome, sizeof result->outcome, "%s", outcome);
	fact_encode(facts, &(struct fact){.subject = "", .name = "outcome", .value = outcome});
	/* PostgreSQL's detail may quote a row with its serial, which must not hide the error. */
	const char *state = strstr(reason, " (SQLSTATE ");
	const char *end = state != NULL ? strstr(state, "): ") : NULL;
	AUTO(free) char *error =
		xstrndup(reason, end != NULL ? (size_t)(end + 1 - reason) : strlen(reason));
	add_text(facts, "reason", error);
	add_text(facts, "reason detail", end != NULL ? end + strlen("): ") : "");
}

static void set_obstacle(struct run *r, const char *what, const char *why)
{
	(void)snprintf(r->result.obstacle, sizeof r->result.obstacle, "%s: %.400s", what, why);
}

static _Noreturn void fail(const struct run *r, int exit, const char *why)
{
	trial_end(r->trial);
	ctl_fail(r->ctl, exit, "the %s handler of \"%s\": %s", r->side->name,
		r->side->consumer->name, why);
}

/* ---- what the trial tells -------------------------------------------------------------------- */

static void note_fact(void *run, const char *name, struct bytes value)
{
	struct run *r = run;
	AUTO(buf) struct buf text = {0};
	buf_add(strcmp(name, "reason") == 0 ? &r->reason : &text, value.data, value.size);
	if (value.size == 0 || strcmp(name, "sqlstate") != 0)
		return;
	fact_encode(
		&r->facts, &(struct fact){.subject = "", .name = name, .value = buf_str(&text)});
	r->result.has_met_key = strcmp(buf_str(&text), DB_UNIQUE_VIOLATION) == 0;
}

/* Statements are known by their numbers, because the new handler may have other texts. */
static void note_sent(struct run *r, size_t n, const struct db_value *args)
{
	AUTO(free) char *subject = xasprintf(SUBJECT_SENT " %u", ++r->n_statements);
	r->result.shape = hash_quick(r->result.shape + HASH_QUICK_START, bytes_of(&n, sizeof n));
	for (size_t i = 0; i < n; i++) {
		AUTO(free) char *name = xasprintf("$%zu", i + 1);
		AUTO(buf) struct buf value = {0};
		if (args[i].data == NULL)
			buf_add_str(&value, "NULL");
		else
			table_add_visible(&value, bytes_of(args[i].data, args[i].size));
		fact_encode(
			&r->sent, &(struct fact){subject, name, buf_str(&value), .may_vary = true});
	}
}

static void note_statement(void *run, const char *sql, size_t n, const struct db_value *args)
{
	struct run *r = run;
	(void)sql;
	note_sent(r, n, args);
	for (size_t i = 0; i < n; i++) {
		if (args[i].binary || r->parameters.size + args[i].size > HINTS_MAX_BYTES)
			continue;
		json_add_string(&r->parameters, bytes_of(args[i].data, args[i].size));
		buf_add_byte(&r->parameters, ',');
	}
}

/* ---- what was written ------------------------------------------------------------------------ */

/* The last column counts the scans of the application's tables, without the one scan by which
 * PostgreSQL checks a foreign key of a new row. */
static const char counts_sql[] =
	"SELECT @.rehearsal_counts(), @.rehearsal_transactions(), "
	"(SELECT coalesce(sum(pg_stat_get_xact_numscans(c.oid)), 0) FROM pg_class c "
	"WHERE c.relkind IN ('r', 'i', 'm') AND c.relpersistence <> 't' AND c.relnamespace NOT IN "
	"('@'::regnamespace, 'pg_catalog'::regnamespace, 'pg_toast'::regnamespace)) - "
	"(SELECT coalesce(sum(pg_stat_get_xact_tuples_inserted(k.conrelid)), 0) FROM pg_constraint "
	"k "
	"WHERE k.contype = 'f' AND k.connamespace <> '@'::regnamespace AND NOT EXISTS (SELECT FROM "
	"pg_attribute a WHERE a.attrelid = k.conrelid AND a.attnum = ANY (k.conkey) AND NOT "
	"a.attnotnull))";
enum { COUNTS, TRANSACTIONS, SCANS };
static const char facts_sql[] = "SELECT * FROM @.rehearsal_facts($1, $2, $3, $4, $5, $6, $7, "
				"pg_catalog.string_to_array($8, E'\\n'))";
enum { SUBJECT, NAME, VALUE, ROW, MAY_VARY };

static enum rc read_facts(struct run *r, const struct db_result *before,
	const struct db_result *after, bool is_rolled_back, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	const struct bytes body = r->stored->message.body;
	if (trial_inspect(r->trial, facts_sql,
		    VALUES(value_text(ctl_text(before, 0, COUNTS)),
			    value_text(ctl_text(after, 0, COUNTS)),
			    value_text(ctl_text(after, 0, TRANSACTIONS)), VALUE_INT(is_rolled_back),
			    value_bytea(buf_bytes(&r->parameters)),
			    body.size <= HINTS_MAX_BYTES ? value_bytea(body) : value_text(NULL),
			    VALUE_INT(r->options->scan_bytes), value_text(r->options->ignored)),
		    &res, err) != RC_OK)
		return err->rc;
	for (size_t i = 0; i < db_result_rows(res); i++) {
		const struct fact f = {.subject = ctl_text(res, i, SUBJECT),
			.name = ctl_text(res, i, NAME),
			.value = ctl_text(res, i, VALUE),
			.row = (uint32_t)strtoul(ctl_text(res, i, ROW), NULL, 10),
			.may_vary = ctl_text(res, i, MAY_VARY)[0] == 't'};
		r->result.has_written = true;
		fact_encode(&r->facts, &f);
		if (fact_is_gap(&f))
			set_obstacle(r, f.subject, f.value);
	}
	return RC_OK;
}

static enum rc read_writes(struct run *r, const struct db_result *before, struct err *err)
{
	AUTO(result) struct db_result *after = NULL;
	if (trial_inspect(r->trial, counts_sql, 0, NULL, &after, err) != RC_OK ||
		read_facts(r, before, after, false, err) != RC_OK)
		return err->rc;
	r->result.has_read = strtoll(ctl_text(after, 0, SCANS), NULL, 10) >
		strtoll(ctl_text(before, 0, SCANS), NULL, 10);
	trial_roll_back(r->trial);
	return read_facts(r, before, after, true, err);
}

/* ---- the process ----------------------------------------------------------------------------- */

static void run_message(struct run *r)
{
	AUTO(result) struct db_result *before = NULL;
	struct err err;
	if (trial_connect(r->trial, &r->stored->message, &err) != RC_OK)
		fail(r, ctl_exit_code(&err), err_words(&err));
	if (trial_inspect(r->trial, counts_sql, 0, NULL, &before, &err) != RC_OK)
		fail(r, ctl_exit_code(&err),
			db_error_cause(err.sqlstate) == DB_CAUSE_NO_FUNCTION
				? "its database lacks a function: run inboxctl migrate there"
				: err_words(&err));
	trial_trace(r->trial, &(struct host_hooks){.trace = note_statement, .trace_arg = r});
	trial_keep_deferred(r->trial);
	buf_add_str(&r->parameters, "[");
	const uint64_t begun_us = clock_us();
	const enum trial_outcome outcome =
		trial_run_parked(r->trial, &r->stored->message, &r->stored->row, note_fact, r);
	r->result.took_us = clock_us() - begun_us;
	buf_add_str(&r->parameters, "null]");

	if (trial_was_unprotected(r->trial))
		set_obstacle(r, "the program did not use inboxd's session",
			"what it did elsewhere was neither compared nor rolled back");
	if (outcome == TRIAL_LOST)
		set_obstacle(r, "the session was lost", buf_str(&r->reason));
	else if (outcome == TRIAL_BUSY)
		set_obstacle(r, "other transactions held its rows", "try again, or use --copy");
	else if (outcome == TRIAL_DONE && read_writes(r, before, &err) != RC_OK)
		set_obstacle(r, "reading the written rows", err_words(&err));
	else
		add_outcome(
			&r->result, &r->facts, trial_outcome_name(outcome), buf_str(&r->reason));
	if (r->result.has_met_key)
		buf_add(&r->facts, r->sent.data, r->sent.size);
}

static int run_in_child(void *run, struct stats_slot *slot, struct capture *output)
{
	(void)output;
	struct run *r = run;
	AUTO(buf) struct buf errors = {0};
	struct err err;
	(void)dup2(STDERR_FILENO, STDOUT_FILENO); /* A handler must not print into the report. */
	config_forget_variables(r->side->config);
	r->trial = trial_load(r->side->consumer, &r->side->copies, slot, &errors, &err);
	if (r->trial == NULL) {
		(void)fputs(buf_str(&errors), stderr);
		fail(r, ctl_exit_code(&err), err_words(&err));
	}
	if (trial_has_effect_outside(r->trial, &r->stored->message))
		set_obstacle(r, "it makes an outside call, which cannot be rolled back",
			"select other messages with --route");
	else if (trial_has_programs(r->trial) && !r->options->allows_programs)
		fail(r, EX_USAGE,
			"it starts a program, whose effects outside the database cannot be rolled "
			"back: to allow that, add --programs");
	else
		run_message(r);
	trial_end(r->trial);
	if (!fd_write_all(r->fd, r->facts.data, r->facts.size) ||
		!fd_write_all(r->fd, &r->result, sizeof r->result))
		ctl_fail(r->ctl, EX_OSERR, "cannot store the result of a run: %s", strerror(errno));
	return EX_OK;
}

struct run_result rehearse_run(struct ctl *ctl, const struct run_options *options,
	struct side *side, const struct try_parked *stored, struct buf *facts)
{
	AUTO(fd) int fd = memfd_create("rehearsal", MFD_CLOEXEC);
	struct run r = {.ctl = ctl, .options = options, .side = side, .stored = stored, .fd = fd};
	struct err err;
	if (fd < 0)
		ctl_fail(ctl, EX_OSERR, "cannot create a memory file: %s", strerror(errno));
	const uint64_t begun_us = clock_us();
	struct try_end end;
	try_in_process(ctl, false, run_in_child, &r, &end);
	if (end.exit > 0) /* The child has said why. */
		ctl_exit(ctl, end.exit);
	if (end.exit < 0) {
		r.result.took_us = clock_us() - begun_us;
		add_outcome(&r.result, facts, end.outcome, end.reason);
		return r.result;
	}
	if (lseek(fd, 0, SEEK_SET) != 0 ||
		fd_read_all(fd, RESULT_MAX_BYTES, facts, &err) != RC_OK ||
		facts->size < sizeof r.result)
		ctl_fail(ctl, EX_OSERR, "cannot read the result of the %s handler", side->name);
	facts->size -= sizeof r.result;
	memcpy(&r.result, facts->data + facts->size, sizeof r.result);
	return r.result;
}
