/* SPDX-License-Identifier: MIT */
/* What the commands of inboxctl share: the command line, errors, configuration, database, output.
 *
 * A command that fails says why and ends the process: the functions here return only when they have
 * succeeded, unless their comment says otherwise. */
#ifndef INBOXD_CTL_CTL_H
#define INBOXD_CTL_CTL_H

#include "config/config.h"
#include "base/table.h"
#include "db/db.h"
#include "inbox/array.h"
#include "message/draft.h"
#include "mq/mq.h"

#include <stdio.h>
#include <stdlib.h>
#include <sysexits.h>

/* Exit codes are those of sysexits.h, and: */
#define CTL_NO 1 /* the question was answered with no */

/* A command that runs.  The struct of a command with options of its own begins with it. */
struct ctl {
	const struct ctl_command *program; /* inboxctl itself, with all commands */
	const struct ctl_command *command;
	const char *verb; /* NULL: the command has none */
	int n_operands;
	char **operands;
	const char *config_path, *default_config_path;
	char person[64]; /* who has started us; known before we become the service's user */
	bool json;       /* data is printed as JSON */
	bool help, version;
	uint32_t given;                     /* a bit for each of the command's own options */
	char *database, *conninfo, *schema; /* of CTL_LOGIN; NULL: as configured */
	struct draft draft;                 /* of CTL_MESSAGE */
	struct config *config;              /* NULL: not read yet */
	struct db_conn *db;                 /* NULL: not connected yet */
	uint32_t limit_ms;                  /* of the statement of ctl_change; 0: none */
	int *ret_exit; /* also set to the exit code when the process ends; NULL: nobody asks */
	bool runs_exit_handlers; /* Sanitizers and --coverage report there. */
	int keeper_fd; /* A private server ends when this socket is shut down; 0: there is none. */
};

/* An option.  Its value is stored in the command's struct, at the offset `to`: true for an option
 * without argument, otherwise the argument, or what `take` makes of it. */
struct ctl_option {
	char letter; /* its short form; 0: none */
	const char *name;
	const char *argument; /* its name in the help; NULL: it takes none */
	const char *help;
	size_t to;
	enum rc (*take)(void *to, const char *option, const char *argument, struct err *err);
	const char *verbs;         /* that take the option; NULL: all */
	const char *const *values; /* allowed values, up to a NULL; NULL: any */
	unsigned shared;           /* enum ctl_shared: by the commands with this bit */
};

/* Options that several commands take. */
enum ctl_shared {
	CTL_LOGIN = 1,   /* which database, and how to log in */
	CTL_MESSAGE = 2, /* properties and headers */
};

/* What a command does, by its first operand. */
struct ctl_verb {
	const char *name;            /* NULL: the command does one thing only */
	int operands;                /* how many it takes; -1: it counts itself */
	const char *takes;           /* the same in words */
	int (*run)(struct ctl *ctl); /* returns the exit code */
	bool takes_consumer;         /* as its first operand; for completion */
};

/* In the help, the heading stands in front of this command. */
struct ctl_group {
	const char *heading;
	const struct ctl_command *first;
};

struct ctl_command {
	const char *name;
	const char *operands; /* for the help */
	const char *summary;  /* one line */
	const char *details;  /* further lines for the help; NULL: none */
	const struct ctl_option *options;
	size_t n_options;
	unsigned shared;          /* enum ctl_shared */
	bool takes_command;       /* options behind its first operand are not its own */
	size_t size;              /* of its struct */
	struct ctl_verb verbs[9]; /* up to one without `run`; the first is the default */
	const struct ctl_command *const *commands; /* up to a NULL; only the program has some */
	const struct ctl_group *groups;            /* of these, up to one without a heading */
};

extern const struct ctl_command ctl_migrate, ctl_publish, ctl_try, ctl_once, ctl_status,
	ctl_metrics, ctl_pause, ctl_resume, ctl_consumers, ctl_parked, ctl_message, ctl_actions,
	ctl_doctor, ctl_complete, ctl_restart, ctl_init, ctl_find, ctl_history, ctl_replay,
	ctl_rehearse, ctl_erase, ctl_database, ctl_recover, ctl_builds, ctl_rollback, ctl_profile,
	ctl_reload;

/* ---- commands.c ----------------------------------------------------------------------------- */

/* The program itself, and then its commands, up to a NULL. */
extern const struct ctl_command *const ctl_commands[];

/* Finds the command, takes its options and runs it. */
_Noreturn void ctl_main(int argc, char **argv);

/* ---- other commands ------------------------------------------------------------------------- */

/* These return the names that `parked show --json` and `history --json` print beside "message". */
const char *ctl_parked_members(void);
const char *ctl_history_members(void);

/* ---- args.c --------------------------------------------------------------------------------- */

extern const char ctl_default_config[]; /* a path */

/* All options of a command, its own first.  Returns their number. */
enum { CTL_OPTIONS_MAX = 32 };
size_t ctl_list_options(
	const struct ctl_command *command, const struct ctl_option *ret[CTL_OPTIONS_MAX]);

/* Stores the values of options, and answers --help.  The operands begin at argv[optind]. */
void ctl_take_options(struct ctl *ctl, int argc, char **argv);

void ctl_print_help(FILE *out, const struct ctl_command *command);

/* Reads a decimal number from 1 to most; false if the text is anything else. */
bool ctl_number(const char *text, uint64_t most, uint64_t *ret);
/* `take` for a uint64_t. */
enum rc ctl_take_number(void *to, const char *option, const char *argument, struct err *err);

/* ---- ctl.c ---------------------------------------------------------------------------------- */

/* Ends the process; with EX_IOERR if the output could not be written. */
_Noreturn void ctl_exit(const struct ctl *ctl, int exit);
/* Writes "inboxctl publish: text" to standard error, for EX_USAGE also how to get help, and ends
 * the process. */
_Noreturn void ctl_fail(const struct ctl *ctl, int exit, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));
/* The same with err's text and the exit code that belongs to it. */
_Noreturn void ctl_fail_err(const struct ctl *ctl, const struct err *err);
/* Says how to get help, and ends the process with EX_USAGE. */
_Noreturn void ctl_point_to_help(const struct ctl *ctl);
int ctl_exit_code(const struct err *err);

/* Returns the index of a name among names, which end with a NULL, or SIZE_MAX with a proposal in
 * err. */
size_t ctl_find_name(const char *what, const char *name, const char *const *names, struct err *err);

/* The configuration; it is read once. */
const struct config *ctl_config(struct ctl *ctl);

/* The entry with that name in the configuration; if name is NULL, the only one or "default". */
const struct config_broker *ctl_find_broker(struct ctl *ctl, const char *name);
const struct config_database *ctl_find_database(struct ctl *ctl, const char *name);
const struct config_consumer *ctl_find_consumer(struct ctl *ctl, const char *name);

/* Connects to the first of the broker's URIs that answers.  Returns errors. */
enum rc ctl_open_broker(const struct config_broker *broker, const char *name, struct mq_conn **ret,
	struct mq_place *ret_place, struct err *err) MUST_CHECK;

/* Reads a file, or standard input if path is "-". */
void ctl_read_file(const struct ctl *ctl, const char *path, size_t max, struct buf *ret);

/* Writes to standard output. */
void ctl_write(struct bytes text);
void ctl_flush(void);
/* Makes these two use a copy of standard output, so that this can be redirected. */
void ctl_leave_stdout(void);
void ctl_write_table(const struct table *t);
/* Writes at most so many rows as a table with these columns. */
void ctl_write_rows(
	const struct ctl *ctl, const char *columns, const struct db_result *res, size_t limit);

/* Writes the text and asks whether to go on.  False without a terminal. */
bool ctl_says_yes(const char *text);

/* Unless options name a database: that of this consumer, if it is configured.  name may be NULL.
 * Returns the consumer's identity if that is its database, and else the name. */
const char *ctl_use_database_of(struct ctl *ctl, const char *name);

/* The options --since and --until as timestamps; either may be NULL.  An age counts from now, by
 * the database's clock. */
struct ctl_period {
	char since[48], until[48];
};
struct ctl_period ctl_period(struct ctl *ctl, const char *since, const char *until);

/* The database to log in to.  With --conninfo the configuration is optional: the database's owner
 * need not be able to read the daemon's file. */
struct config_database ctl_login(struct ctl *ctl);

/* The session; connects at the first call. */
struct db_conn *ctl_db(struct ctl *ctl);

/* Connects.  With --conninfo alone, the schema depends on whether the user can read the
 * configuration.  Then this calls db_check_only_inbox, so that no key is overlooked. */
enum rc ctl_check_inbox(struct ctl *ctl, bool only_if_new, struct err *err) MUST_CHECK;

/* A time in a SELECT list. */
#define CTL_UTC(column) \
	"pg_catalog.to_char(" column " AT TIME ZONE 'UTC', 'YYYY-MM-DD\"T\"HH24:MI:SS\"Z\"')"

/* Runs a statement, with the schema in place of "@".  The caller frees the result. */
struct db_result *ctl_query(
	struct ctl *ctl, const char *sql, size_t n, const struct db_value *args, bool binary);

/* The same in a transaction of its own that may write, committed.  Returns errors. */
enum rc ctl_change(struct ctl *ctl, const char *sql, size_t n, const struct db_value *args,
	struct db_result **ret, struct err *err) MUST_CHECK;
/* Does the same, but ends the command after an error.  The caller frees the result. */
struct db_result *ctl_commit(
	struct ctl *ctl, const char *sql, size_t n, const struct db_value *args);

/* A value as text, NULL for an SQL NULL. */
static inline const char *ctl_text(const struct db_result *res, size_t row, size_t column)
{
	return (const char *)db_result_value(res, row, column).data;
}

/* Returns the number in a result of texts, or 0 for an SQL NULL. */
static inline int64_t ctl_integer(const struct db_result *res, size_t row, size_t column)
{
	const char *text = ctl_text(res, row, column);
	return text != NULL ? strtoll(text, NULL, 10) : 0;
}

#endif
