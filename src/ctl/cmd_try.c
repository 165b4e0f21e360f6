/* SPDX-License-Identifier: MIT */
/* inboxctl try: shows what a handler would do with messages, and tests it. */
#include "ctl/ctl.h"

#include <errno.h>
#include <string.h>
#include <sys/mman.h>

#include "base/clock.h"
#include "base/fd.h"
#include "base/json.h"
#include "ctl/common/daemon.h"
#include "ctl/transcript.h"
#include "ctl/try/try.h"
#include "plugin/tools.h"
#include "worker/trial.h"

enum { MOST_QUERIES = 64, MOST_SCRIPTS = 64, FILE_MAX = 1024 * 1024 * 1024 };
enum { DEBUG_TIMEOUT_MS = 7 * 24 * 3600 * 1000 };

struct trying {
	struct ctl ctl; /* its draft wins over the file */
	const struct config_consumer *consumer;
	bool is_body, is_outside, is_private, is_process, wants_gdb;
	const char *routing_key, *expect;
	const char *handler, *build, *options;
	bool has_no_config;
	struct scripts { /* for a private database */
		struct {
			const char *path;
			struct buf content;
		} items[MOST_SCRIPTS];
		size_t n;
	} scripts;
	struct handler_copies copies;
	uint64_t parked_id; /* 0: the messages are in a file */
	struct try_parked parked;
	struct queries { /* after the last message */
		struct {
			const char *sql, *value; /* value NULL: any */
		} items[MOST_QUERIES];
		size_t n;
	} queries;
	struct buf file;
	struct try_test *tests; /* owned */
	size_t n;
	size_t *running; /* the index of the test, in memory that the handler's process shares */
};

/* What the messages of one run have in common. */
struct run {
	struct trial *trial;
	struct try_outbox seen;
	struct capture *output;
	bool is_apart; /* the handler was done without a statement in our session */
};

/* ---- the file ------------------------------------------------------------------------------- */

static struct try_test *add_test(struct trying *t)
{
	t->tests = xrealloc(t->tests, (t->n + 1) * sizeof *t->tests);
	t->tests[t->n] = (struct try_test){0};
	return &t->tests[t->n++];
}

/* The file has one message or a list. */
static enum rc read_tests(struct trying *t, struct bytes text, struct err *err)
{
	AUTO(free) char *members = xasprintf("%s %s", ctl_parked_members(), ctl_history_members());
	struct json v;
	if (!json_find(text, "", &v) || v.kind != JSON_ARRAY)
		return try_test_read(add_test(t), text, members, err);
	for (struct json_each e = json_each_of(&v); json_each_next(&e);)
		if (try_test_read(add_test(t), e.value.raw, members, err) != RC_OK)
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
static void complete(const struct trying *t, size_t index)
{
	const struct config_consumer *c = t->consumer;
	struct draft *d = &t->tests[index].draft;
	draft_merge(d, &t->ctl.draft);
	if (t->routing_key != NULL)
		d->message.routing_key = bytes_str(t->routing_key);
	else if (d->message.routing_key.size == 0 && d->message.exchange.size == 0)
		d->message.routing_key = bytes_str(c->queue);
	if (t->has_no_config && d->props.value[PROP_MESSAGE_ID].data == NULL)
		d->props.value[PROP_MESSAGE_ID] =
			bytes_str(arena_printf(&d->memory, "try-%zu", index + 1));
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
	if (t->ctl.n_operands != 2 && !t->has_no_config)
		ctl_fail(&t->ctl, EX_USAGE,
			"it takes a consumer and a file, --handler and a file, or --parked");
	/* The file first: perhaps only root may read it, and reading the configuration makes us the
	 * service's user. */
	read_file(t, t->ctl.operands[t->ctl.n_operands - 1]);
	if (!t->has_no_config)
		return ctl_find_consumer(&t->ctl, t->ctl.operands[0]);
	try_make_config(&t->ctl, t->handler, t->options);
	return t->ctl.config->consumers[0];
}

static struct message message_of(const struct trying *t, struct try_test *test)
{
	return t->parked_id != 0 ? t->parked.message : draft_message(&test->draft);
}

/* The caller frees it. */
static char *expected_of(const struct trying *t, const struct try_test *test)
{
	if (test->expect.kind != JSON_ABSENT)
		return json_new_text(&test->expect);
	return xstrdup(t->expect != NULL ? t->expect : "done");
}

/* ---- the run -------------------------------------------------------------------------------- */

static void trace_result(void *arg, const struct db_result *res, const struct err *err)
{
	const char *tag = res != NULL ? db_result_tag(res) : "COPY";
	transcript_result(arg, err != NULL ? err_words(err) : tag);
}

/* What is said of one message. */
struct telling {
	struct transcript script;
	struct buf reason, counts;
	const char *expected; /* Holds the outcome that the test names, or NULL. */
	bool is_as_expected;
};

static void tell(void *telling, const char *name, struct bytes value)
{
	struct telling *t = telling;
	if (strcmp(name, "outcome") == 0) {
		transcript_skip_rest(&t->script);
		t->is_as_expected =
			t->expected != NULL && bytes_equal(value, bytes_str(t->expected));
	}
	if (strcmp(name, "backtrace") == 0 && t->is_as_expected && !t->script.json)
		return; /* It would make a test that passes look like one that fails. */
	if (strcmp(name, "reason") == 0 || strcmp(name, "error") == 0)
		buf_addf(&t->reason, "%s%.*s", t->reason.size != 0 && value.size != 0 ? ": " : "",
			(int)value.size, value.size != 0 ? (const char *)value.data : "");
	transcript_fact(&t->script, name, value);
}

static void count(void *telling, const struct inboxd_counter *counter, uint64_t n)
{
	struct telling *t = telling;
	if (n != 0)
		buf_addf(&t->counts, "%s%s +%" PRIu64, t->counts.size != 0 ? ", " : "",
			counter->name, n);
}

static void tell_builds(
	const struct trying *t, const struct trial *trial, struct transcript *script)
{
	AUTO(buf) struct buf text = {0};
	for (size_t i = 0; i < t->copies.n; i++) {
		const char *id = t->copies.each[i].build.s;
		const char *version = trial != NULL ? trial_version(trial, i) : NULL;
		if (strstr(buf_str(&text), id) != NULL) /* It is shipped, or a further copy. */
			continue;
		buf_addf(&text, "%s%s", text.size != 0 ? ", " : "", id);
		if (version != NULL)
			buf_addf(&text, " (%s)", version);
	}
	if (text.size != 0)
		transcript_fact(script, "build", buf_bytes(&text));
}

static enum trial_outcome run_parked(
	const struct try_parked *p, struct trial *trial, struct telling *t)
{
	transcript_fact(&t->script, "state", bytes_str(p->state));
	if (p->is_key_taken && p->consumer->dedup == DEDUP_INBOX)
		transcript_fact(&t->script, "note",
			bytes_str("work for its key is committed, so a daemon would not run it"));
	if (p->row.has_effect)
		transcript_fact(
			&t->script, "call", bytes_str("it may have happened, so only handle runs"));
	return trial_run_parked(trial, &p->message, &p->row, tell, t);
}

static void run_message(const struct trying *t, struct run *r, struct try_test *test,
	struct telling *telling, struct buf *failed)
{
	struct transcript *script = &telling->script;
	AUTO(free) char *expected = expected_of(t, test);
	const struct message m = message_of(t, test);
	const uint64_t begun_us = clock_us();
	telling->expected = test->expect.kind != JSON_ABSENT ? expected : NULL;
	AUTO(free) char *performed = json_new_text(&test->performed);
	const struct bytes result = bytes_str(performed);
	trial_skip_call(r->trial, test->performed.kind != JSON_ABSENT ? &result : NULL);
	const enum trial_outcome outcome = t->parked_id != 0
		? run_parked(&t->parked, r->trial, telling)
		: trial_run(r->trial, &m, tell, telling);
	const char *found = trial_outcome_name(outcome);
	AUTO(free) char *took = xasprintf("%.1f ms", (double)(clock_us() - begun_us) / 1000);
	if (r->output != NULL)
		transcript_fact(script, "took", bytes_str(took));
	if (telling->counts.size != 0)
		transcript_fact(script, "counted", buf_bytes(&telling->counts));
	bool is_unprotected = outcome == TRIAL_UNPROTECTED; /* but done, so it may be expected */
	if (trial_was_unprotected(r->trial) ||
		(outcome == TRIAL_DONE && trial_may_have_bypassed(r->trial, script->n != 0))) {
		r->is_apart = true;
		transcript_fact(script, "warning",
			bytes_str("the handler did not use inboxd's session: what it did "
				  "elsewhere, as by a connection of its own, was not rolled back"));
	}
	if (strcmp(found, expected) != 0 && !(is_unprotected && strcmp(expected, "done") == 0))
		try_fail(failed, "outcome: found %s, expected %s", found, expected);
	try_test_check_reason(test, buf_str(&telling->reason), failed);
	if (t->consumer->outbox || test->sent.kind != JSON_ABSENT)
		try_test_check_sent(test, r->trial, &r->seen, script, failed);
	try_test_ask(test, try_session_of(r->trial), script, failed);
	for (size_t i = 0; test == &t->tests[t->n - 1] && i < t->queries.n; i++)
		try_ask(try_session_of(r->trial), script, t->queries.items[i].sql,
			t->queries.items[i].value, JSON_STRING, failed);
}

/* Whether all is as expected. */
static bool try_message(const struct trying *t, struct run *r, struct try_test *test)
{
	AUTO(buf) struct buf failed = {0};
	AUTO(free) char *name = json_new_text(&test->name);
	struct telling telling = {.script.json = t->ctl.json};
	const struct message m = message_of(t, test);
	struct err err;
	transcript_fact(&telling.script, "consumer", bytes_str(t->consumer->name));
	transcript_fact(&telling.script, "test", bytes_str(name[0] != '\0' ? name : NULL));
	tell_builds(t, r->trial, &telling.script);
	trial_trace(r->trial,
		&(struct host_hooks){.trace = transcript_sql,
			.trace_result = trace_result,
			.trace_arg = &telling.script,
			.count = count,
			.count_arg = &telling,
			.output = r->output});
	if (test->setup.kind != JSON_ABSENT && trial_connect(r->trial, &m, &err) != RC_OK)
		try_fail(&failed, "setup: %s", err_words(&err));
	else if (try_test_set_up(test, try_session_of(r->trial), &failed))
		run_message(t, r, test, &telling, &failed);
	trial_trace(r->trial, &(struct host_hooks){.output = r->output});
	if (failed.size != 0)
		transcript_fact(&telling.script, "failed", buf_bytes(&failed));
	transcript_end(&telling.script);
	buf_done(&telling.reason);
	buf_done(&telling.counts);
	return failed.size == 0;
}

static bool has_effect_outside(const struct trying *t, struct trial *trial)
{
	bool has_one = false;
	for (size_t i = 0; i < t->n; i++) {
		const struct message m = message_of(t, &t->tests[i]);
		const bool is_skipped =
			t->tests[i].performed.kind != JSON_ABSENT && trial_can_skip_call(trial, &m);
		has_one = has_one || (!is_skipped && trial_has_effect_outside(trial, &m));
	}
	return has_one;
}

static void say_end(
	const struct trying *t, const struct run *r, size_t n_failed, const char *numbers)
{
	AUTO(free) char *text =
		xasprintf("%s was rolled back; it ran outside the service's sandbox\n",
			t->is_outside         ? "only the database"
				: r->is_apart ? "all else"
					      : "all of it");
	AUTO(free) char *sum = xasprintf("%zu of %zu tests %s%s\n", n_failed != 0 ? n_failed : t->n,
		t->n, n_failed != 0 ? "failed" : "passed", numbers);
	if (t->ctl.json)
		return;
	ctl_write(bytes_str(text));
	if (t->n > 1 || try_test_has_expectations(&t->tests[0]))
		ctl_write(bytes_str(sum));
}

static int try_all(void *trying, struct stats_slot *slot, struct capture *output)
{
	struct trying *t = trying;
	const struct config_consumer *c = t->consumer;
	AUTO(buf) struct buf errors = {0}, numbers = {0};
	struct err err;
	size_t n_failed = 0;
	struct run r = {trial_begin(c, &t->copies, slot, &errors, &err), .output = output};
	if (r.trial == NULL) {
		(void)fputs(buf_str(&errors), stderr);
		ctl_fail_err(&t->ctl, &err);
	} else if (t->parked.row.has_effect && !trial_can_skip_call(r.trial, &t->parked.message)) {
		trial_end(r.trial);
		ctl_fail(&t->ctl, CTL_NO, TRY_MAY_REPEAT);
	} else if (!t->parked.row.has_effect && has_effect_outside(t, r.trial) && !t->is_outside) {
		trial_end(r.trial);
		ctl_fail(&t->ctl, EX_USAGE,
			"this handler has an effect outside the database, which cannot be rolled "
			"back: add --outside to let it happen; for a plugin, a test may give its "
			"result as \"performed\" instead");
	}
	for (*t->running = 0; *t->running < t->n; ++*t->running)
		if (!try_message(t, &r, &t->tests[*t->running]))
			buf_addf(&numbers, "%s%zu", n_failed++ == 0 ? ": " : ", ", *t->running + 1);
	trial_end(r.trial);
	say_end(t, &r, n_failed, buf_str(&numbers));
	if (tools_count_errors() != 0)
		ctl_fail(&t->ctl, CTL_NO, "valgrind has reported errors");
	t->ctl.runs_exit_handlers = config_has_plugins(c) || t->handler != NULL;
	stats_set(slot, STATS_handler_until_ms, clock_ms() + c->handler_timeout_ms);
	return n_failed == 0 ? EX_OK : CTL_NO;
}

/* What the end of a worker would be to its message.  Later tests have not run. */
static int report_loss(const struct trying *t, const struct try_end *end)
{
	const struct try_test *test = &t->tests[t->n - 1];
	AUTO(buf) struct buf failed = {0};
	AUTO(free) char *expected = expected_of(t, test);
	struct transcript script = {.json = t->ctl.json};
	const struct bytes output = capture_tail(&end->report.output);
	transcript_fact(&script, "outcome", bytes_str(end->outcome));
	transcript_fact(&script, "reason", bytes_str(end->reason));
	transcript_fact(&script, "backtrace", crash_backtrace(&end->report));
	if (t->ctl.json) { /* People have seen both already. */
		tell_builds(t, NULL, &script);
		transcript_fact(&script, "output", output.size != 0 ? output : bytes_of(NULL, 0));
	}
	try_test_check_reason(test, end->reason, &failed);
	const bool is_expected =
		t->n == 1 && *t->running == 0 && strcmp(expected, end->outcome) == 0;
	if (is_expected && failed.size != 0)
		transcript_fact(&script, "failed", buf_bytes(&failed));
	AUTO(free) char *sum = xasprintf(
		"test %zu of %zu failed, and no later one has run\n", *t->running + 1, t->n);
	transcript_end(&script);
	if (!t->ctl.json && t->n > 1 && *t->running < t->n)
		ctl_write(bytes_str(sum));
	return is_expected && failed.size == 0 ? EX_OK : CTL_NO;
}

/* ---- before the run ------------------------------------------------------------------------- */

static void check_options(struct trying *t)
{
	const struct ctl *ctl = &t->ctl;
	t->has_no_config = t->handler != NULL && t->parked_id == 0 && ctl->n_operands == 1;
	t->is_private |= t->scripts.n != 0 || (t->has_no_config && ctl->conninfo == NULL);
	if (!t->has_no_config && (t->options != NULL || ctl->conninfo != NULL))
		ctl_fail(ctl, EX_USAGE,
			"--options and --conninfo are for --handler without a consumer");
	if (t->is_private && (t->parked_id != 0 || ctl->conninfo != NULL))
		ctl_fail(ctl, EX_USAGE,
			"--setup and --private start an empty database, so they go with neither "
			"--parked nor --conninfo");
	if (t->build != NULL && t->handler != NULL)
		ctl_fail(ctl, EX_USAGE,
			"--build and --handler both name the code: give one of them");
	if (t->wants_gdb && ctl->n_operands != 0 &&
		strcmp(ctl->operands[ctl->n_operands - 1], "-") == 0)
		ctl_fail(
			ctl, EX_USAGE, "gdb needs the standard input: put the message into a file");
}

/* All databases of the configuration become the same one.  `shift` is that of try_database_start.
 */
static void use_private_database(struct trying *t, const struct clock_shift *shift)
{
	const struct config *config = t->ctl.config;
	char *conninfo = try_database_start(&t->ctl, shift);
	const struct config_database *first =
		t->consumer != NULL ? t->consumer->database : config->databases[0];
	AUTO(free) char *schema = NULL;
	for (size_t i = 0; i < config->n_databases; i++) {
		struct config_database *database = config->databases[i];
		config_replace_login(database, conninfo);
		if (database == first)
			schema = try_database_migrate(&t->ctl, database);
		else if (t->is_process)
			free(try_database_migrate(&t->ctl, database));
	}
	for (size_t i = 0; i < t->scripts.n; i++)
		try_database_run(&t->ctl, first, schema, t->scripts.items[i].path,
			buf_bytes(&t->scripts.items[i].content));
}

static void read_scripts(struct trying *t)
{
	for (size_t i = 0; i < t->scripts.n; i++)
		ctl_read_file(
			&t->ctl, t->scripts.items[i].path, FILE_MAX, &t->scripts.items[i].content);
}

/* The user's files come first, for the reason in read_messages. */
static void read_all(struct trying *t)
{
	struct ctl *ctl = &t->ctl;
	struct handler_file named;
	struct handler_copy copy;
	const char *replaced = NULL;
	read_scripts(t);
	struct build build = {0};
	if (t->handler != NULL)
		try_read_file(ctl, t->handler, &named, &build);
	t->consumer = read_messages(t);
	if (t->handler != NULL) {
		AUTO(free) char *name = try_name_of(t->handler);
		replaced = try_find_replaced(ctl, t->consumer, "--handler", name);
		copy = try_copy_file(ctl, &named, &build);
	} else if (t->build != NULL) {
		replaced = try_copy_build(ctl, t->consumer, t->build, &copy);
	}
	try_copy_all(ctl, t->consumer, replaced, &copy, &t->copies);
	daemon_warn_of_other_builds(ctl, t->consumer, &t->copies, replaced, "--build");
	for (size_t i = 0; i < t->n; i++)
		complete(t, i);
}

/* A debugger must see the handler in its own process, and may hold it for any time. */
static int run_here(struct trying *t)
{
	static struct stats_slot slot;
	struct config_consumer *c = UNCONST(t->consumer);
	c->handler_timeout_ms = c->defaults.handler_timeout_ms = DEBUG_TIMEOUT_MS;
	for (size_t i = 0; i < c->n_routes; i++)
		c->routes[i]->handler_timeout_ms = DEBUG_TIMEOUT_MS;
	setlinebuf(stdout);
	config_forget_variables(t->ctl.config);
	return try_all(t, &slot, NULL);
}

static int run_process(struct trying *t)
{
	struct ctl *ctl = &t->ctl;
	struct try_steps steps = {ctl, .is_outside = t->is_outside};
	struct try_end end;
	struct err err;
	if (ctl->n_operands != 1 || t->parked_id != 0 || t->build != NULL || t->options != NULL ||
		ctl->conninfo != NULL || t->is_body || t->wants_gdb || t->routing_key != NULL ||
		t->expect != NULL || t->queries.n != 0)
		ctl_fail(ctl, EX_USAGE,
			"--process takes one file, and of this command's options only --setup, "
			"--handler and --outside");
	try_restart_for_sanitizers(ctl, t->handler, NULL, NULL);
	read_scripts(t);
	ctl_read_file(ctl, ctl->operands[0], FILE_MAX, &t->file);
	steps.copies = try_copy_for_all(ctl, t->handler);
	if (try_steps_read(&steps, buf_bytes(&t->file), &err) != RC_OK)
		ctl_fail(ctl, EX_DATAERR, "%s: %s", ctl->operands[0], err.text);
	const struct clock_shift start = try_steps_start(&steps);
	use_private_database(t, &start);
	try_in_process(ctl, false, try_steps_run, &steps, &end);
	if (end.exit < 0)
		ctl_fail(ctl, EX_SOFTWARE, "%s", end.reason);
	for (size_t i = 0; i < ctl->config->n_consumers; i++)
		handler_copies_done(&steps.copies[i]);
	for (size_t i = 0; i < steps.n; i++)
		draft_done(&steps.all[i].draft);
	free(steps.copies);
	free(steps.all);
	return end.exit;
}

static int run(struct ctl *ctl)
{
	struct trying *t = (struct trying *)ctl;
	const bool is_debugged = tools_has_debugger();
	struct try_end end;
	if (t->is_process)
		return run_process(t);
	check_options(t);
	if (t->wants_gdb && !is_debugged)
		try_start_gdb(ctl);
	try_restart_for_sanitizers(ctl, t->handler, t->build,
		ctl->n_operands > (t->parked_id == 0) ? ctl->operands[0] : NULL);
	read_all(t);
	log_init(ctl->config->log_level, LOG_LOGFMT); /* the handler's log: to standard error */
	if (t->is_private)
		use_private_database(t, NULL);
	t->running = mmap(NULL, sizeof *t->running, PROT_READ | PROT_WRITE,
		MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (t->running == MAP_FAILED)
		ctl_fail(ctl, EX_OSERR, "%s", strerror(errno));
	if (is_debugged)
		return run_here(t);
	try_in_process(
		ctl, config_has_plugins(t->consumer) || t->handler != NULL, try_all, t, &end);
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

static enum rc take_script(void *to, const char *option, const char *argument, struct err *err)
{
	struct scripts *s = to;
	if (s->n == MOST_SCRIPTS)
		return err_set(err, RC_REJECT, "more than %d times --%s", MOST_SCRIPTS, option);
	s->items[s->n++].path = argument;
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
	{0, "gdb", NULL, "run the handler in gdb, without a time limit", TO(wants_gdb)},
	{0, "handler", "FILE", "run this shared object; CONSUMER may then be left out",
		TO(handler)},
	{0, "build", "BUILD", "run this build or version that the daemon has kept", TO(build)},
	{0, "private", NULL, "start an empty PostgreSQL for this run", TO(is_private)},
	{0, "setup", "FILE", "the same, and run this SQL there first; repeatable", TO(scripts),
		take_script},
	{0, "process", NULL, "without CONSUMER: FILE has steps for all consumers, and a clock",
		TO(is_process)},
	{0, "options", "YAML", "without CONSUMER: the handler's options, as in '{limit: 5}'",
		TO(options)},
	{0, "conninfo", "TEXT", "without CONSUMER: this database instead of a private one",
		TO(ctl.conninfo)},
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
		"A test adds fixtures and what is expected; again all of it is optional:\n"
		"\n"
		"  {\"setup\": \"INSERT INTO accounts VALUES (1)\", \"message\": {...},\n"
		"   \"expect\": \"done\", \"reason\": \"a part of it\",\n"
		"   \"sent\": [{\"routing_key\": \"paid\", \"body\": {\"id\": 1}}],\n"
		"   \"queries\": {\"SELECT count(*) FROM orders\": 1}}\n"
		"\n"
		"FILE may also be a list of messages or tests.  They run in order, and each sees\n"
		"the effects of earlier ones.  The exit code is 0 if all outcomes and query\n"
		"results are as expected, and 1 otherwise.  Outcomes: done, retry, reject,\n"
		"wait, expired, duplicate, mismatch, stale, behind, unresolved, parked, busy,\n"
		"crashed, timed_out, lost, ignored, no_route.\n"
		"Statements and their results are shown as the handler runs them; effects\n"
		"outside the database are not undone.\n"
		"\n"
		"With --process, follow-ups, retries and timeouts run as in the daemon, in a\n"
		"private database.  FILE is a list of steps, such as:\n"
		"\n"
		"  [{\"to\": \"billing\", \"message\": {...}, \"performed\": {\"charge\": "
		"\"declined\"}},\n"
		"   {\"after\": \"3d\", \"expect\": [\"remind done\"], \"sent\": [...], "
		"\"queries\": {...}}]",
	.options = options,
	.n_options = sizeof options / sizeof options[0],
	.shared = CTL_MESSAGE,
	.size = sizeof(struct trying),
	.verbs = {{NULL, -1, NULL, run, true}}};
