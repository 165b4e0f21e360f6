/* SPDX-License-Identifier: MIT */
/* Runs the scripts of tests/kernel/scripts/, whose README explains their language. */
#ifndef INBOXD_TESTS_KERNEL_RUNNER_H
#define INBOXD_TESTS_KERNEL_RUNNER_H

#include "harness.h"

#include "base/buf.h"
#include "base/fd.h"

/* A command gets the rest of its line, and may change that text. */
struct script_command {
	const char *name;
	void (*run)(char *arguments);
};

/* ---- script.c -------------------------------------------------------------------------------- */

/* Adds lines to the output of the present command. */
void say(const char *fmt, ...) PRINTF(1, 2);
/* Ends the test, and says where it was.  No accepted output can hide such a failure. */
_Noreturn void script_fail(const char *fmt, ...) PRINTF(1, 2);
/* Writes a file that consists of two texts. */
void script_write(const char *path, const char *text, const char *more);

/* ---- tables.c -------------------------------------------------------------------------------- */

#define SCRIPT_SCHEMA "messaging"
extern const struct script_command table_commands[];

void tables_begin(void);
/* Empties the tables for the next case. */
void tables_reset(void);
void tables_end(void);
/* Says which rows have changed, and fails if one of the neighbour's has. */
void tables_say_changes(void);
void tables_run_other(const char *statement);
/* Runs a statement that must succeed.  Its first value is valid until the next call. */
const char *tables_ask(const char *fmt, ...) PRINTF(1, 2);

/* ---- statements.c ---------------------------------------------------------------------------- */

extern const struct script_command statement_commands[];

/* The worker reaches PostgreSQL by this port, where its statements are seen and disturbed. */
uint16_t statements_port(void);
/* Restarts the pooler under test, if there is one. */
void statements_renew_pool(void);
int statements_sessions(void);
void statements_reset(void);
void statements_end(void);
/* Refuses new sessions, or accepts them again. */
void statements_refuse(bool is_on);
/* Statements are counted and disturbed only while this is on. */
void statements_watch(bool is_on);
/* Plans the nth of all faults that the following statements allow. */
void statements_plan_nth(size_t n);
/* Describes the fault that has happened, or returns NULL.  No other one follows. */
const char *statements_take_fault(void);

/* ---- worker.c -------------------------------------------------------------------------------- */

extern const struct script_command worker_commands[];

/* Stops the worker, and forgets its configuration and its deliveries. */
void worker_reset(void);
/* Says which messages the worker shows as running. */
void worker_peek(void);
/* Offers deliveries again and runs retries, as a consumer does, until no work is left. */
void worker_drain(void);

#endif
