/* SPDX-License-Identifier: MIT */
/* Splits a text into SQL statements by the rules of PostgreSQL's lexer, and finds by the first
 * words what each statement does to the transaction or session.  Pure; allocates nothing; linear
 * time. */
#ifndef INBOXD_BASE_SQL_H
#define INBOXD_BASE_SQL_H

#include "base/bytes.h"

#define SQL_NAME_MAX 64 /* PostgreSQL cuts identifiers to one byte less */
#define SQL_WORDS_MAX 16

enum sql_verb {
	SQL_VERB_OTHER,
	SQL_VERB_BEGIN,       /* and START TRANSACTION */
	SQL_VERB_COMMIT,      /* and END */
	SQL_VERB_ROLLBACK,    /* and ABORT */
	SQL_VERB_SAVEPOINT,   /* name */
	SQL_VERB_RELEASE,     /* name */
	SQL_VERB_ROLLBACK_TO, /* name */
	SQL_VERB_PREPARE_TRANSACTION,
	SQL_VERB_FINISH_PREPARED, /* COMMIT PREPARED, ROLLBACK PREPARED */
	SQL_VERB_SET_TRANSACTION, /* and SESSION CHARACTERISTICS, transaction_read_only, … */
	SQL_VERB_SET_CONSTRAINTS,
	SQL_VERB_SET,        /* name: of the parameter */
	SQL_VERB_RESET,      /* name: of the parameter; none for RESET ALL */
	SQL_VERB_PREPARE,    /* name */
	SQL_VERB_EXECUTE,    /* name */
	SQL_VERB_DEALLOCATE, /* name; none for DEALLOCATE ALL */
	SQL_VERB_DECLARE,    /* name: of the cursor */
	SQL_VERB_DISCARD,    /* DISCARD ALL has ALL as its second word */
	SQL_VERB_LISTEN,
	SQL_VERB_UNLISTEN,
	SQL_VERB_LOAD,
	SQL_VERB_COPY,
};

struct sql_statement {
	enum sql_verb verb;
	/* From the last semicolon, so comments in front belong to it, to its own semicolon or the
	 * end of the text. */
	size_t begin, end;
	/* The first words as written, borrowed from the text.  Names and literals have their
	 * quotes; every other sign is a word of its own. */
	struct bytes words[SQL_WORDS_MAX];
	size_t n_words;    /* at least one */
	struct bytes name; /* one of the words; empty if there is none */
};

struct sql_cursor {
	struct bytes text;
	size_t at;        /* 0 at first */
	bool is_standard; /* standard_conforming_strings: a backslash in '…' is a plain character */
};

/* Finds the next statement that is not empty.  False: there is none.  The encoding must not use
 * ASCII bytes inside other characters.  That is so for all server encodings, but not for these
 * client encodings: SJIS, BIG5, GBK, UHC, GB18030, JOHAB, SHIFT_JIS_2004. */
bool sql_next(struct sql_cursor *c, struct sql_statement *ret);

/* The next word, in the form of those of a statement; a semicolon is one, too.  Empty at the end.
 */
struct bytes sql_next_word(struct sql_cursor *c);

/* Whether these keywords follow each other among the first words: sql_has(s, "READ ONLY").  Upper
 * case, one blank between them. */
bool sql_has(const struct sql_statement *s, const char *keywords);

/* The name as PostgreSQL stores it: in lower case unless it was quoted, and cut to its limit. */
void sql_name(struct bytes name, char ret[SQL_NAME_MAX]);

/* Returns whether a value may have a word such as "now" or "today", for which PostgreSQL's date and
 * time types take the time of the transaction. */
bool sql_names_present(struct bytes value);
/* Returns whether a literal may have one.  A prepared statement would keep its first value. */
bool sql_has_present_literal(const char *sql);

#endif
