/* SPDX-License-Identifier: MIT */
/* Declares the parts of `inboxctl try`, some of which `inboxctl rehearse` uses as well. */
#ifndef INBOXD_CTL_TRY_TRY_H
#define INBOXD_CTL_TRY_TRY_H

#include "base/clock.h"
#include "ctl/ctl.h"
#include "ctl/transcript.h"
#include "plugin/crash.h"
#include "worker/trial.h"

/* ---- process.c ------------------------------------------------------------------------------- */

struct try_end {
	int exit; /* Holds the exit code, or -1 if the handler has ended the process. */
	/* With -1, it is "crashed", "timed_out" or "failed_at_exit", or that of a failure before.
	 */
	const char *outcome;
	char reason[1024];
	struct crash_report report; /* With -1, it has the backtrace and output of a plugin. */
};

/* Calls `run` in a child process, which is killed at the deadline in the slot.  `run` returns an
 * exit code, or calls ctl_fail.  Its `output` is NULL without plugins.  No descendant is left
 * afterwards. */
typedef int try_run_fn(void *arg, struct stats_slot *slot, struct capture *output);
void try_in_process(
	struct ctl *ctl, bool has_plugins, try_run_fn *run, void *arg, struct try_end *ret);

/* Fills *ret for a process that has ended with this status, and that a handler may have ended. */
void try_describe_loss(struct try_end *ret, struct crash_report *report, int status, bool is_late,
	bool has_finished);

/* ---- test.c ---------------------------------------------------------------------------------- */

/* A test is a message, and what is to become of it.  Its members are borrowed from the file. */
struct try_test {
	struct draft draft;
	struct json name, setup, expect, reason, sent, queries, performed;
	struct json message, to, after, at, fails; /* Only a step of a process has these. */
};

/* Runs the fixtures and the queries of tests. */
struct try_session {
	enum rc (*change)(void *arg, const char *sql, struct err *err);
	enum rc (*query)(void *arg, const char *sql, struct buf *ret, struct err *err);
	void *arg;
};
struct try_session try_session_of(struct trial *trial);

/* Describes a message that was sent.  The last two members may be empty. */
struct try_sent {
	struct bytes exchange, routing_key, body;
	struct bytes properties, headers; /* These are JSON objects. */
	struct bytes timeout;
	uint64_t delay_ms;
};
/* Appends it to a list in JSON, which lacks its brackets. */
void try_add_sent(struct buf *list, const struct try_sent *m);

/* Holds the last ids of outbox and outbox_delayed that belong to earlier messages. */
struct try_outbox {
	int64_t id[2];
};

/* The output of `parked show --json` or `history --json` is a test, too.  `record_members` lists
 * the members of these records, as for table_init. */
enum rc try_test_read(struct try_test *test, struct bytes text, const char *record_members,
	struct err *err) MUST_CHECK;

enum rc try_step_read(struct try_test *step, const struct json *object, struct err *err) MUST_CHECK;

bool try_test_has_expectations(const struct try_test *test);

/* These functions append to `failed` what is not as expected. */
void try_fail(struct buf *failed, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
bool try_test_set_up(const struct try_test *test, struct try_session session, struct buf *failed);
void try_test_check_reason(const struct try_test *test, const char *reason, struct buf *failed);
/* It also shows what the last message has sent. */
void try_test_check_sent(const struct try_test *test, struct trial *trial, struct try_outbox *seen,
	struct transcript *t, struct buf *failed);
/* Shows a list of try_add_sent, and compares it. */
void try_test_compare_sent(
	const struct try_test *test, struct bytes list, struct transcript *t, struct buf *failed);
void try_test_ask(const struct try_test *test, struct try_session session, struct transcript *t,
	struct buf *failed);
/* Runs a query.  If `value` is NULL, any result is right.  `kind` is that of `value`. */
void try_ask(struct try_session session, struct transcript *t, const char *sql, const char *value,
	enum json_kind kind, struct buf *failed);

/* ---- plugin.c -------------------------------------------------------------------------------- */

_Noreturn void try_start_gdb(const struct ctl *ctl);
/* Returns unless a plugin needs a sanitizer: the one in `file`, a kept `build`, or else those of
 * the configuration.  Each argument may be NULL. */
void try_restart_for_sanitizers(
	struct ctl *ctl, const char *file, const char *build, const char *consumer);

/* Returns the name of the handler in a file.  The caller frees it. */
char *try_name_of(const char *file);
/* Returns the handler that a file with this name replaces: its namesake, or the only one. */
const char *try_find_replaced(const struct ctl *ctl, const struct config_consumer *c,
	const char *option, const char *name);
/* A file is read while we are the person, and copied when we are the user who will load it. */
void try_read_file(
	const struct ctl *ctl, const char *path, struct handler_file *ret_file, struct build *ret);
struct handler_copy try_copy_file(
	const struct ctl *ctl, const struct handler_file *file, struct build *take);
/* Copies a build that the daemon has kept, and returns the name of its handler. */
const char *try_copy_build(struct ctl *ctl, const struct config_consumer *c, const char *build,
	struct handler_copy *ret);
/* `name` and `replacement` are those of handler_copies_read. */
void try_copy_all(const struct ctl *ctl, const struct config_consumer *c, const char *name,
	const struct handler_copy *replacement, struct handler_copies *ret);

/* Reads the configuration, and returns an array with the copies of each consumer.  `file` replaces
 * the handler of its name, and may be NULL. */
struct handler_copies *try_copy_for_all(struct ctl *ctl, const char *file);

/* Gives ctl a configuration with one consumer for this file.  `options` is YAML, or NULL. */
void try_make_config(struct ctl *ctl, const char *file, const char *options);

/* ---- database.c ------------------------------------------------------------------------------ */

/* Starts an empty PostgreSQL that ends with this command, and returns its conninfo.  With a
 * shift, it sets clock_shift, which the server then follows. */
char *try_database_start(struct ctl *ctl, const struct clock_shift *shift);
/* A bare session has none of inboxd's settings. */
struct db_conn *try_database_log_in(
	const struct ctl *ctl, const struct config_database *database, bool is_bare);
/* Returns the name of inboxd's schema, which the caller frees. */
char *try_database_migrate(const struct ctl *ctl, const struct config_database *database);
/* Runs and commits the statements of a file, but not those that pg_dump has written for `schema`.
 */
void try_database_run(const struct ctl *ctl, const struct config_database *database,
	const char *schema, const char *path, struct bytes content);

/* ---- steps.c --------------------------------------------------------------------------------- */

/* Describes a test of a whole process. */
struct try_steps {
	struct ctl *ctl;
	struct try_test *all; /* owned */
	size_t n;
	struct handler_copies *copies; /* Has those of each consumer. */
	bool is_outside;               /* Outside calls without a stand-in are made. */
};

/* Reads a list of steps, and checks their names against the configuration. */
enum rc try_steps_read(struct try_steps *steps, struct bytes text, struct err *err) MUST_CHECK;
/* Returns the shift with which the clock begins. */
struct clock_shift try_steps_start(const struct try_steps *steps);
/* Takes a struct try_steps, whose private database is ready. */
try_run_fn try_steps_run;

/* ---- parked.c -------------------------------------------------------------------------------- */

#define TRY_MAY_REPEAT                                                            \
	"its effect outside may have happened, and a trial could repeat it: see " \
	"\"inboxctl parked resolve\""

struct try_parked {
	const struct config_consumer *consumer;
	struct message message;
	struct trial_parked row;
	const char *state;
	bool is_key_taken;        /* The work for the message's key is already committed. */
	struct db_result *result; /* The result is owned.  message and state point into it. */
};

/* Reads a parked message of the consumer `name`, or of any consumer of the default database if name
 * is NULL.  No session stays open. */
struct try_parked try_parked_read(struct ctl *ctl, uint64_t id, const char *name);

/* Reads a message of the table parked or history, and leaves ret->consumer NULL.  Returns NULL, or
 * why the message cannot run.  The caller frees ret->result in both cases. */
const char *try_read_stored(struct ctl *ctl, bool is_parked, uint64_t id, struct try_parked *ret);

#endif
