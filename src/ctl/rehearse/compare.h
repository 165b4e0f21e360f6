/* SPDX-License-Identifier: MIT */
/* Compares what two handlers have done with one message.  Pure.
 *
 * Serials, times and random ids differ in any two runs, and no catalog says where a handler puts
 * them.  So each handler may run twice.  A value is a difference if both runs of one handler have
 * it more often than either run of the other. */
#ifndef INBOXD_CTL_REHEARSE_COMPARE_H
#define INBOXD_CTL_REHEARSE_COMPARE_H

#include "base/buf.h"

/* The sides take turns, so the side of a run is its number modulo SIDES. */
enum { SIDE_PRESENT, SIDE_NEW, SIDES, RUNS_MAX = 2 * SIDES };

/* A fact is one thing that a run has shown.  Its texts are borrowed. */
struct fact {
	const char *subject; /* Names a table, or is "" for the outcome and the error. */
	const char *name;    /* Names a count or a column, with the path of a value in JSON. */
	const char *value;
	uint32_t row;  /* Is the same for the values of one row, and 0 for all other facts. */
	bool may_vary; /* If another fact varies, the comparison is inconclusive. */
};

/* A gap says in its value why the rows of a table are missing.  Only counts are compared then. */
static inline bool fact_is_gap(const struct fact *f)
{
	return f->name[0] == '\0' && f->row == 0;
}

/* The facts of a run are kept in one buffer, because they come from another process. */
void fact_encode(struct buf *out, const struct fact *f);
bool fact_decode(struct reader *r, struct fact *ret);

enum finding_kind { FINDING_NONE, FINDING_DIFFERS, FINDING_VARIES, FINDING_UNSTABLE };

struct finding {
	enum finding_kind kind;
	const char *subject, *name; /* Both point into the facts. */
	bool is_content;
	struct buf values[SIDES]; /* Lists the first values that the other side lacks. */
};

struct findings {
	struct finding *each;
	size_t n;
};

/* Compares the facts of SIDES or RUNS_MAX runs.  The findings are sorted by subject. */
struct findings findings_of(const struct buf *runs, size_t n_runs);
/* Removes those whose subject begins so, or with NULL all. */
void findings_drop(struct findings *f, const char *subject);
void findings_done(struct findings *f);

#endif
