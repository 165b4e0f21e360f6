/* SPDX-License-Identifier: MIT */
/* What happened while a message was tried: line by line as it happens, or as one JSON object at the
 * end.  The first argument is a struct transcript; its type is that of callbacks. */
#ifndef INBOXD_CTL_TRANSCRIPT_H
#define INBOXD_CTL_TRANSCRIPT_H

#include "base/buf.h"
#include "db/db.h"

/* {.json = …} is a new one. */
struct transcript {
	bool json;
	struct buf facts;       /* owned; JSON members */
	struct buf *statements; /* owned; JSON objects, up to their results */
	size_t n, n_results;    /* results come in the order of the statements */
};

/* "name  value"; absent bytes are left out. */
void transcript_fact(void *transcript, const char *name, struct bytes value);

/* The same for a JSON array, with a line for each element. */
void transcript_list(struct transcript *t, const char *name, struct bytes array);

/* A statement is about to be sent; its result comes later, those of others may come first. */
void transcript_sql(void *transcript, const char *sql, size_t n, const struct db_value *args);
/* The result of the oldest statement without one: its command tag, or the error. */
void transcript_result(struct transcript *t, const char *text);

/* The statements without a result get none: the server has skipped them after an error. */
void transcript_skip_rest(struct transcript *t);

/* Writes the JSON object, and frees what the transcript owns. */
void transcript_end(struct transcript *t);

#endif
