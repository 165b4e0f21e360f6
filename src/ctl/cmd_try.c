/* SPDX-License-Identifier: MIT */
/* inboxctl try: shows what a handler would do with messages, and tests it. */
#include "ctl/ctl.h"

#include <string.h>

#include "base/fd.h"
#include "base/json.h"
#include "ctl/transcript.h"
#include "ctl/try.h"
#include "worker/trial.h"

enum { MOST_QUERIES = 64, FILE_MAX = 1024 * 1024 * 1024 };

/* A message, and what is to become of it. */
struct test {
	struct draft draft;
	struct buf expect;   /* empty: it does not say */
	struct json queries; /* an object, borrowed from the file; absent: none */
};

struct trying {
	struct ctl ctl; /* its draft wins over the file */
	const struct config_consumer *consumer;
	bool is_body, is_outside;
	const char *routing_key, *expect;
	uint64_t parked_id; /* 0: the messages are in a file */
	struct try_parked parked;
	struct queries { /* after the last message */
		struct {
			const char *sql, *value; /* value NULL: any */
		} items[MOST_QUERIES];
		size_t n;
	} queries;
	struct buf file;
	struct test *tests; /* owned */
	size_t n;
};

/* ---- the file ------------------------------------------------------------------------------- */

static struct test *add_test(struct trying *t)
{
	t->tests = xrealloc(t->tests, (t->n + 1) * sizeof *t->tests);
	t->tests[t->n] = (struct test){0};
	return &t->tests[t->n++];
}

/* What is expected of the message stands beside its member "message". */
static enum rc read_test(struct test *test, struct bytes text, struct err *err)
{
	struct json expect;
	if (draft_json(&test->draft, text, err) != RC_OK)
		return err->rc;
	if (json_find(text, "/expect", &expect) && expect.kind == JSON_STRING)
		json_unescape(expect.raw, &test->expect);
	else if (expect.kind != JSON_ABSENT)
		return err_set(err, RC_REJECT, "\"expect\" is no string");
	(void)json_find(text, "/queries", &test->queries);
	if (test->queries.kind != JSON_OBJECT && test->queries.kind != JSON_ABSENT)
		return err_set(
			err, RC_REJECT, "\"queries\" is no object of statements and their values");
	return RC_OK;
}

/* The file has one message or a list. */
static enum rc read_tests(struct trying *t, struct bytes text, struct err *err)
{
	struct json v;
	if (!json_find(text, "", &v) || v.kind != JSON_ARRAY)
		return read_test(add_test(t), text, err);
	for (struct json_each e = json_each_of(&v); json_each_next(&e);)
		if (read_test(add_test(t), e.value.raw, err) != RC_OK)
			return err_ctx(err, "message %zu", t->n);
	return t->n != 0 ? RC_OK : err_set(err, RC_REJECT, "there is no message in it");
}

static void read_file(struct trying *t, const char *path)
{
	struct err err;
	ctl_read_file(&t->ctl, path, FILE_MAX, &t->file);
	if (t->is_body)
		add_test(t)->draft.message.body = buf_bytes(&t->file);
	else if (read_tests(t, buf_bytes(&t->file), &err) != RC_OK)
		ctl_fail(&t->ctl, EX_DATAERR, "%s: %s%s", path, err.text,
			t->n != 0 && t->tests[t->n - 1].draft.looks_like_body
				? " (--body takes a file that is the body)"
				: "");
}

/* What the options say goes over what the file says; the queue's name stands in for a routing key,
 * as the default exchange has it. */
static void complete(const struct trying *t, struct draft *d, const struct config_consumer *c)
{
	draft_merge(d, &t->ctl.draft);
	if (t->routing_key != NULL)
		d->message.routing_key = bytes_str(t->routing_key);
	else if (d->message.routing_key.size == 0 && d->message.exchange.size == 0)
		d->message.routing_key = bytes_str(c->queue);
}

static const struct config_consumer *read_parked(struct trying *t)
{
	struct ctl *ctl = &t->ctl;
	struct draft none = {0};
	const bool has_properties = !bytes_equal(
		draft_message(&ctl->draft).properties, draft_message(&none).properties);
	draft_done(&none);
	if (ctl->n_operands > 1 || t->is_body || t->routing_key != NULL || has_properties)
		ctl_fail(ctl, EX_USAGE,
			"--parked takes the message as it is; to change it, try the file that "
			"\"inboxctl parked show --json\" prints");
	t->parked =
		try_parked_read(ctl, t->parked_id, ctl->n_operands != 0 ? ctl->operands[0] : NULL);
	(void)add_test(t);
	return t->parked.consumer;
}

/* Returns their consumer. */
static const struct config_consumer *read_messages(struct trying *t)
{
	if (t->parked_id != 0)
		return read_parked(t);
	if (t->ctl.n_operands != 2)
		ctl_fail(&t->ctl, EX_USAGE, "it takes a consumer and a file, or --parked");
	/* The file first: perhaps only root may read it, and reading the configuration makes us the
	 * service's user. */
	read_file(t, t->ctl.operands[1]);
	return ctl_find_consumer(&t->ctl, t->ctl.operands[0]);
}

static struct message message_of(const struct trying *t, struct test *test)
{
	return t->parked_id != 0 ? t->parked.message : draft_message(&test->draft);
}

static const char *expected_of(const struct trying *t, struct test *test)
{
	if (test->expect.size != 0)
		return buf_str(&test->expect);
	return t->expect != NULL ? t->expect : "done";
}

/* ---- the run -------------------------------------------------------------------------------- */

static void trace_result(void *arg, const struct db_result *res, const struct err *err)
{
	const char *tag = res != NULL ? db_result_tag(res) : "COPY";
	transcript_result(arg, err != NULL ? err_words(err) : tag);
}

/* Runs a query; adds to failed if it does not find value (NULL: any). */
static void ask(struct trial *trial, struct transcript *t, const char *sql, const char *value,
	struct buf *failed)
{
	AUTO(buf) struct buf found = {0};
	struct err err;
	transcript_sql(t, sql, 0, NULL);
	bool is_fine = trial_query(trial, sql, &found, &err) == RC_OK;
	const char *text = is_fine ? buf_str(&found) : err_words(&err);
	transcript_result(t, text);
	if (!is_fine || (value != NULL && strcmp(value, text) != 0))
		buf_addf(failed, "%s%s: found %s%s%s", failed->size != 0 ? "; " : "", sql, text,
			value != NULL ? ", expected " : "", value != NULL ? value : "");
}

/* Values are as PostgreSQL writes them: a number is its literal, true is t. */
static void ask_all(
	struct trial *trial, struct transcript *t, const struct json *queries, struct buf *failed)
{
	for (struct json_each e = json_each_of(queries); json_each_next(&e);) {
		AUTO(buf) struct buf sql = {0}, value = {0};
		json_unescape(e.name, &sql);
		if (e.value.kind == JSON_NULL)
			buf_add_str(&value, "NULL");
		else if (e.value.kind == JSON_BOOL)
			buf_add_byte(&value, e.value.raw.data[0]);
		else
			json_text(&e.value, &value);
		ask(trial, t, buf_str(&sql), buf_str(&value), failed);
	}
}

static enum trial_outcome run_parked(
	const struct try_parked *p, struct trial *trial, struct transcript *script)
{
	transcript_fact(script, "state", bytes_str(p->state));
	if (p->is_key_taken && p->consumer->dedup == DEDUP_INBOX)
		transcript_fact(script, "note",
			bytes_str("work for its key is committed, so a daemon would not run it"));
	return trial_run_parked(trial, &p->message, &p->row, transcript_fact, script);
}

/* Whether all is as expected.  *ret_is_apart becomes true if the handler was done without a
 * statement in our session. */
static bool try_message(const struct trying *t, struct trial *trial,
	const struct config_consumer *c, const struct try_compat *old, struct test *test,
	bool *ret_is_apart)
{
	AUTO(buf) struct buf failed = {0};
	struct transcript script = {.json = t->ctl.json};
	const char *expected = expected_of(t, test);
	const struct message m = message_of(t, test);
	transcript_fact(&script, "consumer", bytes_str(c->name));
	trial_trace(trial,
		&(struct host_hooks){.trace = transcript_sql,
			.trace_result = trace_result,
			.trace_arg = &script});
	const enum trial_outcome outcome = t->parked_id != 0
		? run_parked(&t->parked, trial, &script)
		: trial_run(trial, &m, transcript_fact, &script);
	const char *found = trial_outcome_name(outcome);
	try_compat_add_members(old, &script, &m, outcome);
	bool is_unprotected = outcome == TRIAL_UNPROTECTED; /* but done, so it may be expected */
	if (trial_was_unprotected(trial) || (outcome == TRIAL_DONE && script.n == 0)) {
		*ret_is_apart = true;
		transcript_fact(&script, "warning",
			bytes_str("the handler did not use inboxd's session: what it did "
				  "elsewhere, as by a connection of its own, was not rolled back"));
	}
	if (strcmp(found, expected) != 0 && !(is_unprotected && strcmp(expected, "done") == 0))
		buf_addf(&failed, "outcome: found %s, expected %s", found, expected);
	ask_all(trial, &script, &test->queries, &failed);
	for (size_t i = 0; test == &t->tests[t->n - 1] && i < t->queries.n; i++)
		ask(trial, &script, t->queries.items[i].sql, t->queries.items[i].value, &failed);
	if (failed.size != 0)
		transcript_fact(&script, "failed", buf_bytes(&failed));
	transcript_end(&script);
	return failed.size == 0;
}

/* Completes the messages, too. */
static bool has_effect_outside(
	const struct trying *t, struct trial *trial, const struct config_consumer *c)
{
	bool has_one = false;
	for (size_t i = 0; i < t->n; i++) {
		complete(t, &t->tests[i].draft, c);
		const struct message m = message_of(t, &t->tests[i]);
		has_one = has_one || trial_has_effect_outside(trial, &m);
	}
	return has_one;
}

static int try_all(void *trying, struct stats_slot *slot)
{
	const struct trying *t = trying;
	const struct config_consumer *c = t->consumer;
	const struct config *config = t->ctl.config;
	struct buf errors = {0};
	struct handler_copies copies = {0};
	struct err err;
	bool is_fine = true, is_apart = false;
	if (handler_copies_take(config, c, &copies, &err) != RC_OK)
		ctl_fail_err(&t->ctl, &err);
	struct trial *trial = trial_begin(c, &copies, slot, &errors, &err);
	if (trial == NULL) {
		(void)fputs(buf_str(&errors), stderr);
		ctl_fail_err(&t->ctl, &err);
	} else if (has_effect_outside(t, trial, c) && !t->is_outside) {
		trial_end(trial);
		ctl_fail(&t->ctl, EX_USAGE,
			"this handler has an effect outside the database, which cannot be rolled "
			"back: add --outside to let it happen");
	}
	const struct try_compat old = t->parked_id != 0
		? (struct try_compat){0}
		: try_compat_prepare(&t->ctl, c, copies.each[0].file.path);
	for (size_t i = 0; i < t->n; i++)
		is_fine = try_message(t, trial, c, &old, &t->tests[i], &is_apart) && is_fine;
	trial_end(trial);
	handler_copies_done(&copies);
	if (!t->ctl.json)
		(void)printf("%s was rolled back; it ran outside the service's sandbox\n",
			t->is_outside      ? "only the database"
				: is_apart ? "all else"
					   : "all of it");
	return is_fine ? EX_OK : CTL_NO;
}

/* What the end of a worker would be to its message. */
static int report_loss(const struct trying *t, const struct try_end *end)
{
	struct transcript script = {.json = t->ctl.json};
	transcript_fact(&script, "outcome", bytes_str(end->outcome));
	transcript_fact(&script, "reason", bytes_str(end->reason));
	transcript_end(&script);
	return t->n == 1 && strcmp(expected_of(t, &t->tests[0]), end->outcome) == 0 ? EX_OK
										    : CTL_NO;
}

static int run(struct ctl *ctl)
{
	struct trying *t = (struct trying *)ctl;
	t->consumer = read_messages(t);
	log_init(ctl->config->log_level, LOG_LOGFMT); /* the handler's log: to standard error */
	const struct try_end end = try_in_process(ctl, try_all, t);
	return end.exit >= 0 ? end.exit : report_loss(t, &end);
}

/* ---- the command line ----------------------------------------------------------------------- */

static enum rc take_query(void *to, const char *option, const char *argument, struct err *err)
{
	struct queries *q = to;
	if (strcmp(option, "query") == 0) {
		if (q->n == MOST_QUERIES)
			return err_set(err, RC_REJECT, "more than %d queries", MOST_QUERIES);
		q->items[q->n++].sql = argument;
		return RC_OK;
	}
	if (q->n == 0 || q->items[q->n - 1].value != NULL)
		return err_set(err, RC_REJECT, "--value belongs to the --query in front of it");
	q->items[q->n - 1].value = argument;
	return RC_OK;
}

#define TO(member) offsetof(struct trying, member)

static const struct ctl_option options[] = {
	{0, "body", NULL, "FILE is the body itself", TO(is_body)},
	{0, "routing-key", "KEY", "routing key", TO(routing_key)},
	{0, "outside", NULL, "allow the handler to make real outside calls", TO(is_outside)},
	{0, "expect", "OUTCOME", "expected outcome of each message (default: done)", TO(expect)},
	{0, "query", "SQL", "run after the last message and print the result; repeatable",
		TO(queries), take_query},
	{0, "value", "TEXT", "expected result of the preceding --query", TO(queries), take_query},
	{0, "parked", "ID", "run this parked message instead of FILE", TO(parked_id),
		ctl_take_number},
};

const struct ctl_command ctl_try = {.name = "try",
	.operands = "CONSUMER FILE",
	.summary = "Runs a consumer's handler on messages from a file and rolls back",
	.details =
		"\n"
		"FILE (- is standard input) is a message in JSON; all members are optional:\n"
		"\n"
		"  {\"exchange\": \"\", \"routing_key\": \"orders\", \"redelivered\": false,\n"
		"   \"properties\": {\"message_id\": \"o-1\"}, \"headers\": {\"tries\": 1},\n"
		"   \"body\": \"text\" (or an object, or \"body_base64\")}\n"
		"\n"
		"A test adds the expected outcome, and queries with their expected results:\n"
		"\n"
		"  {\"message\": {...}, \"expect\": \"done\",\n"
		"   \"queries\": {\"SELECT count(*) FROM orders\": 1}}\n"
		"\n"
		"FILE may also be a list of messages or tests.  They run in order, and each sees\n"
		"the effects of earlier ones.  The exit code is 0 if all outcomes and query\n"
		"results are as expected, and 1 otherwise.  Outcomes: done, retry, reject,\n"
		"duplicate, mismatch, stale, behind, unresolved, parked, busy, crashed,\n"
		"timed_out, lost, ignored, no_route.\n"
		"Statements and their results are shown as the handler runs them; effects\n"
		"outside the database are not undone.",
	.options = options,
	.n_options = sizeof options / sizeof options[0],
	.shared = CTL_MESSAGE,
	.size = sizeof(struct trying),
	.verbs = {{NULL, -1, NULL, run, true}}};
