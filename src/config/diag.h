/* SPDX-License-Identifier: MIT */
/* Errors in files: collected with their places, printed at once with line, caret and hint. */
#ifndef INBOXD_CONFIG_DIAG_H
#define INBOXD_CONFIG_DIAG_H

#include "base/arena.h"
#include "base/buf.h"

#define DIAG_SHOWN_MAX 50 /* errors; the rest is a number */

/* A value that no error about it may quote. */
struct diag_value {
	uint32_t line;
	const char *text;
	const char *shown; /* what may be seen of it */
	struct diag_value *next;
	bool is_hidden_by_alias; /* so its line does not tell that it is a secret */
};

/* A file as it was read. */
struct diag_file {
	char *name;      /* as shown */
	char *directory; /* absolute; relative paths in the file start here */
	char *text;      /* NUL-terminated, without byte order mark */
	size_t size;
	/* A file in UTF-16, as it was read.  Only libyaml decodes it, and text is empty. */
	struct bytes utf16;
	uint32_t order; /* files are shown in this order */
	struct diag_file *next;
	struct diag_value *values;
};

struct place {
	const struct diag_file *file;
	uint32_t line;   /* from 1; 0: the file as a whole */
	uint32_t column; /* from 1, in code points */
};

/* Orders by file, line and column, as strcmp does. */
int place_compare(struct place a, struct place b);

/* The first errors by place, the same one once. */
struct diags {
	struct diag {
		struct place place;
		char *text; /* owned */
	} items[DIAG_SHOWN_MAX];
	size_t n; /* all errors; only the first ones are stored */
};

/* Adds an error: one line without its place, then, after a line feed, a hint what to do about it.
 * Neither may hold a secret; the line of the file is masked when it is shown.  Returns false. */
bool diag_add(struct diags *d, struct place place, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));
void diags_done(struct diags *d);

/* Appends the errors:
 *
 *     inboxd.yaml:4:3: unknown option "hearbeat" in broker
 *       hearbeat: 10s
 *       ^
 *       hint: did you mean "heartbeat"?
 */
void diags_print(const struct diags *d, struct buf *out);
/* One error; text as for diag_add. */
void diag_print(struct place at, const char *text, struct buf *out);
/* The same without hiding the parts of the line's values that the text has. */
void diag_print_harmless(struct place at, const char *text, struct buf *out);

/* Appends the first characters of text, escaped as in YAML's double quotes; "…" stands for the
 * rest. */
void diag_quote(struct buf *out, const char *text, size_t most);

/* The same in memory, cut to fit an error. */
#define DIAG_QUOTED_MAX 48
char *diag_quoted(struct arena *memory, const char *text);

/* Length and code point of the character at p; a byte that is not UTF-8 counts as one U+FFFD. */
size_t diag_step(const uint8_t *p, size_t left, uint32_t *ret_code);

/* A line's bytes within its file, without the line feed; empty after the last line. */
struct bytes diag_line(const struct diag_file *file, uint32_t line);

#endif
