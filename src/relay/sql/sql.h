/* SPDX-License-Identifier: MIT */
/* Finds out from its text what a statement means and may do.  No function here uses the server. */
#ifndef INBOXD_RELAY_SQL_SQL_H
#define INBOXD_RELAY_SQL_SQL_H

#include "base/sql.h"
#include "relay/relay.h"

/* ---- dict.c ---------------------------------------------------------------------------------- */

/* A dictionary is a short list of names with values, in the order of their insertion. */
struct dict {
	struct buf buf; /* Names and values alternate, and each ends with a NUL. */
};

/* The strings of an entry are valid until the dictionary changes. */
struct dict_entry {
	const char *name, *value;
};

/* Moves *p, which is zero at first, to the next entry.  Returns false after the last entry. */
bool dict_next(const struct dict *list, struct dict_entry *p);
#define DICT_EACH(list, p) for (struct dict_entry p = {0}; dict_next(list, &(p));)

static inline bool dict_is_empty(const struct dict *list)
{
	return list->buf.size == 0;
}

static inline bool dict_equal(const struct dict *a, const struct dict *b)
{
	return bytes_equal(buf_bytes(&a->buf), buf_bytes(&b->buf));
}

/* Returns NULL for an unknown name.  Names are compared without regard to case. */
const char *dict_get(const struct dict *list, const char *name);
/* Adds an entry, even if the name exists already. */
void dict_add(struct dict *list, const char *name, const char *value);
/* Sets the value; NULL removes the entry.  Neither string may point into the dictionary. */
void dict_put(struct dict *list, const char *name, const char *value);
/* Adds to the value those letters that the value does not have yet. */
void dict_add_letters(struct dict *list, const char *name, const char *letters);

void dict_copy(struct dict *to, const struct dict *from);
void dict_done(struct dict *list);

/* ---- verb.c ---------------------------------------------------------------------------------- */

/* A refusal is an error that the relay itself sends. */
struct refusal {
	const char *sqlstate, *text;
};

enum access { ACCESS_DEFAULT, ACCESS_READ_ONLY, ACCESS_READ_WRITE };

struct verb {
	enum sql_verb kind;
	bool is_ours;         /* The relay executes the statement, and not the server. */
	bool is_exit;         /* The statement also works in a failed transaction. */
	bool is_query;        /* The statement may read or write rows, or call functions. */
	bool is_declaration;  /* The statement calls nothing, and creates only functions. */
	bool unlocks_all;     /* The statement is exactly SELECT pg_advisory_unlock_all(). */
	bool uses_cursor;     /* The statement is FETCH, MOVE or CLOSE of the cursor `name`. */
	bool drops_temporary; /* The statement is DISCARD TEMP. */
	bool has_chain;       /* The statement ends with AND CHAIN. */
	bool is_held;         /* The cursor is declared WITH HOLD. */
	bool is_default;      /* The statement sets a default for later transactions. */
	bool is_local;        /* SET LOCAL sets the default for later transactions. */
	bool is_reset;        /* RESET or SET … TO DEFAULT resets the default for transactions. */
	bool has_isolation;
	enum isolation isolation;
	enum access access;
	const struct refusal *refusal; /* Holds the error for an unsupported statement, or NULL. */
	const char *tag;               /* Holds the command tag for the relay's own answer. */
	char name[SQL_NAME_MAX];       /* Names the statement's object; is empty for none or ALL. */
};

struct verb verb_of(const struct sql_statement *s);

/* Returns whether the command tag shows that a statement has written. */
bool verb_tag_writes(struct bytes tag);

/* ---- effects.c ------------------------------------------------------------------------------- */

/* Effects are what a statement, or the source of a function, may do besides reading.  PostgreSQL
 * does not tell which custom settings exist, how long a setting holds, or what a commit does to a
 * temporary table.  So the whole text is scanned.  The result says what to ask the server
 * afterwards, and may include effects that do not happen. */
enum effect {
	EFFECT_WRITES = 1 << 0,     /* The text writes rows or advances a sequence. */
	EFFECT_DEFINES = 1 << 1,    /* The text changes a permanent object as a whole. */
	EFFECT_CREATES = 1 << 2,    /* The text creates, alters or drops any object. */
	EFFECT_LOCKS_ROWS = 1 << 3, /* The text has FOR UPDATE or a similar clause. */
	EFFECT_LOCKS_TABLE = 1 << 4,
	EFFECT_XACT_LOCK = 1 << 5, /* The text takes a transaction-level advisory lock. */
	EFFECT_SESSION_LOCK = 1 << 6,
	EFFECT_UNLOCKS = 1 << 7,
	EFFECT_CURSORS = 1 << 8,     /* The text opens or closes a cursor. */
	EFFECT_CONSTRAINTS = 1 << 9, /* The text has SET CONSTRAINTS. */
	EFFECT_NOTIFIES = 1 << 10,
	EFFECT_LASTVAL = 1 << 11,    /* The text calls lastval or currval. */
	EFFECT_RUNS_TEXT = 1 << 12,  /* A function executes dynamic SQL. */
	EFFECT_WRITES_ANY = 1 << 13, /* The text writes a table that it does not name. */
	EFFECT_UNCOUNTED = 1 << 14,  /* The text reads by ctid, which counts as no scan. */
	EFFECT_MANY_CALLS = 1 << 15, /* The text has more calls than `calls` holds. */
	EFFECT_STATISTICS = 1 << 16, /* The text reads a view or function named pg_stat…. */
	/* An exception handler may catch the violation of such a constraint. */
	EFFECT_CATCHES_FOREIGN_KEY = 1 << 17,
	EFFECT_CATCHES_UNIQUE = 1 << 18,
	EFFECT_DEFERS = 1 << 19, /* The text reaches a deferrable trigger. */
};
#define EFFECTS_ADVISORY (EFFECT_XACT_LOCK | EFFECT_SESSION_LOCK | EFFECT_UNLOCKS)

/* The letters SETS_… say how a setting is changed. */
#define SETS_LOCAL "l"
#define SETS_SESSION "s"
#define SETS_SURELY "!"  /* The statement itself changes the setting, and not a function. */
#define SETS_DEFAULT "d" /* The setting gets its default, as by RESET. */

/* The letters ON_COMMIT_… say what a commit does to a temporary table. */
#define ON_COMMIT_PRESERVE "p"
#define ON_COMMIT_DELETE "d"
#define ON_COMMIT_DROP "x"

#define EFFECTS_TABLE "table "

/* Removes all bytes but ASCII from a name, so that the name is the same in every encoding. */
void effects_keep_ascii(char *name);

/* In the dictionaries of struct effects, the name "" stands for all names computed at run time. */
struct effects {
	unsigned flags;       /* Holds the EFFECT_… flags of the SQL text. */
	bool is_conditional;  /* The text has CASE or WHERE, so a call may not happen. */
	struct dict settings; /* Maps each changed setting to letters SETS_…. */
	struct dict tables;   /* Maps each created table to letters ON_COMMIT_…. */
	/* Lists the called functions, and the written tables with the prefix EFFECTS_TABLE. */
	struct dict calls;
	struct dict bound; /* Maps name to scope for each set_config with a parameter like $1. */
};

/* Adds the effects of an SQL text to e.  is_standard is standard_conforming_strings. */
void effects_of_statement(struct effects *e, struct bytes text, bool is_standard);
void effects_of_function(struct effects *e, struct bytes source);

/* Adds the effects of `from` to e, without following its calls.  `parameters` is the rest of a Bind
 * message after its two names, and is absent if there is no Bind. */
void effects_add(struct effects *e, const struct effects *from, struct bytes parameters);
void effects_copy(struct effects *to, const struct effects *from);
void effects_done(struct effects *e); /* Afterwards e is empty, and can be used again. */

static inline void auto_effects(struct effects *e)
{
	effects_done(e);
}

/* ---- call_graph.c ---------------------------------------------------------------------------- */

/* The call graph tells what the functions of the database may do.  A table counts as a function
 * that calls its triggers, and that writes the tables which a write to it may reach. */

/* Says when a function may run although the statement does not name the function. */
enum use {
	USE_NAMED = 'n',    /* The function runs only if it is named. */
	USE_TRIGGER = 't',  /* The function runs when an unknown table is written. */
	USE_DEFERRED = 'd', /* The function runs like a trigger, and also at a commit. */
	USE_WRITES = 'w',   /* A default or a constraint may call the function at any write. */
	USE_ALWAYS = 'a',   /* A view, a policy, an operator or a cast calls the function. */
};

struct call_graph {
	struct function *functions; /* Functions of the same name share one entry of this hash. */
	/* The effects of all functions are combined for each enum use except USE_NAMED. */
	struct effects triggers, deferred, writes, always;
	bool has_calls; /* Functions were added that the combined effects do not include yet. */
	unsigned n_searches;
};

void call_graph_done(struct call_graph *c); /* Afterwards the graph is empty, and can be reused. */
void call_graph_add_function(
	struct call_graph *c, const char *name, enum use use, struct bytes source);

/* Adds to ret what a statement may do, with all functions that it may reach.  effects_add describes
 * `parameters`. */
void call_graph_resolve(struct call_graph *c, const struct effects *statement,
	struct bytes parameters, struct effects *ret);
/* Adds to ret what deferred triggers may do at a commit. */
void call_graph_resolve_commit(struct call_graph *c, struct effects *ret);

/* ---- settings.c ------------------------------------------------------------------------------ */

/* The relay keeps those settings of a connection that may differ from the worker's, and gives them
 * to the server when the connection uses the server. */
struct settings {
	struct dict current;
	struct dict session; /* Holds the values of settings that remain after a commit. */
	struct dict doubts;  /* Lists the settings that may or may not remain after a commit. */
	/* The server may have settings whose names are not known. */
	bool has_unknown_local, has_unknown_session;
	unsigned n_unknown; /* Counts the statements that may have made such settings. */
};

void settings_copy(struct settings *to, const struct settings *from);
void settings_done(struct settings *s);

/* Sets a value for the session, or with is_local for the transaction.  NULL removes the value. */
void settings_set(struct settings *s, const char *name, const char *value, bool is_local);
/* Notes the server's value after a statement that may have changed a setting as the letters SETS_…
 * say.  `otherwise` is the value for a connection that has not changed the setting. */
void settings_note(struct settings *s, const char *name, const char *letters, const char *value,
	const char *otherwise);
/* Notes the server's value of a setting that no statement has named so far. */
void settings_adopt(struct settings *s, const char *name, const char *value);
/* Returns whether a setting protects the worker's session, so that no program may change it. */
bool settings_is_guard(const char *name);
/* Executes RESET ALL, which leaves the role alone. */
void settings_reset(struct settings *s, const struct dict *startup);

/* Returns whether two values of a setting mean the same, as the encodings utf-8 and UTF8 do. */
bool settings_are_alike(const char *name, const char *a, const char *b);
/* Appends a ParameterStatus message. */
void settings_report(struct buf *b, const char *name, const char *value);

/* ---- startup.c ------------------------------------------------------------------------------- */

struct startup {
	const char *database;
	struct dict settings; /* Holds the parameters that are settings, and those of `options`. */
	struct buf switches;  /* Holds the rest of `options`, such as -e, as it was written. */
	struct buf answer;    /* Holds a FATAL error, a NegotiateProtocolVersion, or nothing. */
};

/* Reads the packet behind its version into s, which is zero.  Returns false if the login is
 * refused, as for another user than `user`. */
bool startup_read(struct startup *s, uint32_t version, struct bytes packet, const char *user);
void startup_read_options(struct startup *s, const char *options);
void auto_startup(struct startup *s);
/* Returns whether libpq has a parameter for a setting.  It sends all others within `options`. */
bool startup_is_parameter(const char *name);
/* Appends a setting in the syntax of `options`. */
void startup_add_option(struct buf *options, struct dict_entry setting);

#endif
