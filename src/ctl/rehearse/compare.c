/* SPDX-License-Identifier: MIT */
/* Sorts the facts of all runs into one list, so that the order of writing does not matter. */
#include "ctl/rehearse/compare.h"

#include "base/fd.h"

#include <sys/param.h>

enum { VALUES_SHOWN = 5 };

void fact_encode(struct buf *out, const struct fact *f)
{
	buf_add(out, f->subject, strlen(f->subject) + 1);
	buf_add(out, f->name, strlen(f->name) + 1);
	buf_add(out, f->value, strlen(f->value) + 1);
	buf_add_u32(out, f->row);
	buf_add_byte(out, f->may_vary);
}

static const char *read_text(struct reader *r)
{
	return (const char *)reader_bytes(r, strnlen((const char *)r->p, reader_left(r)) + 1).data;
}

bool fact_decode(struct reader *r, struct fact *ret)
{
	if (r->p == NULL)
		return false;
	ret->subject = read_text(r);
	ret->name = read_text(r);
	ret->value = read_text(r);
	ret->row = reader_u32(r);
	ret->may_vary = reader_u8(r) != 0;
	return !r->bad;
}

/* ---- the list -------------------------------------------------------------------------------- */

struct entry {
	struct fact fact;
	size_t run;
};

static int by_subject(const struct entry *a, const struct entry *b)
{
	return strcmp(a->fact.subject, b->fact.subject);
}

static int by_name(const struct entry *a, const struct entry *b)
{
	const int order = (a->fact.row != 0) - (b->fact.row != 0);
	return order != 0 ? order : strcmp(a->fact.name, b->fact.name);
}

static int by_value(const struct entry *a, const struct entry *b)
{
	return strcmp(a->fact.value, b->fact.value);
}

static int by_row(const struct entry *a, const struct entry *b)
{
	return a->run != b->run ? (int)a->run - (int)b->run : (int)a->fact.row - (int)b->fact.row;
}

static int in_columns(const void *a, const void *b)
{
	int order = by_subject(a, b);
	order = order != 0 ? order : by_name(a, b);
	return order != 0 ? order : by_value(a, b);
}

static int in_rows(const void *a, const void *b)
{
	const int order = by_row(a, b);
	return order != 0 ? order : in_columns(a, b);
}

/* Returns how many entries at the front are equal. */
static size_t span(
	const struct entry *e, size_t n, int (*by)(const struct entry *, const struct entry *))
{
	size_t i = 1;
	while (i < n && by(e, e + i) == 0)
		i++;
	return i;
}

/* ---- the comparison -------------------------------------------------------------------------- */

struct comparison {
	size_t n_runs;
	struct findings found;
	bool subject_differs;
	const char *gap; /* Names the last table with a gap, or is NULL. */
};

/* A tally says how often the runs of each side have some entries. */
struct tally {
	size_t least[SIDES], most[SIDES];
};

static struct tally tally_of(const struct comparison *c, const struct entry *e, size_t n)
{
	size_t counts[RUNS_MAX] = {0};
	struct tally t = {.least = {SIZE_MAX, SIZE_MAX}};
	for (size_t i = 0; i < n; i++)
		counts[e[i].run]++;
	for (size_t run = 0; run < c->n_runs; run++) {
		t.least[run % SIDES] = MIN(t.least[run % SIDES], counts[run]);
		t.most[run % SIDES] = MAX(t.most[run % SIDES], counts[run]);
	}
	return t;
}

static bool has_more(struct tally t, size_t side)
{
	return t.least[side] > t.most[SIDES - 1 - side];
}

static bool differs(struct tally t)
{
	return has_more(t, SIDE_PRESENT) || has_more(t, SIDE_NEW);
}

static bool varies(struct tally t, size_t side)
{
	return t.least[side] != t.most[side];
}

static enum finding_kind judge(const struct comparison *c, const struct entry *e, size_t n)
{
	/* An additional row has been reported already, so its serial is no further difference. */
	bool is_different = !c->subject_differs && differs(tally_of(c, e, n)), is_varying = false;
	for (size_t i = 0, k; i < n; i += k) {
		k = span(e + i, n - i, by_value);
		const struct tally t = tally_of(c, e + i, k);
		const bool is_this_varying = varies(t, SIDE_PRESENT) || varies(t, SIDE_NEW);
		if (is_this_varying && !e[i].fact.may_vary)
			return FINDING_UNSTABLE;
		is_different |= differs(t);
		is_varying |= is_this_varying;
	}
	return is_different ? FINDING_DIFFERS : is_varying ? FINDING_VARIES : FINDING_NONE;
}

static void list_values(
	const struct comparison *c, const struct entry *e, size_t n, size_t side, struct buf *out)
{
	size_t n_shown = 0;
	bool is_varying = false;
	for (size_t i = 0, k; i < n && n_shown <= VALUES_SHOWN; i += k) {
		k = span(e + i, n - i, by_value);
		const struct tally t = tally_of(c, e + i, k);
		is_varying |= varies(t, side);
		if (!has_more(t, side))
			continue;
		buf_addf(out, "%s%s", n_shown != 0 ? ", " : "",
			n_shown < VALUES_SHOWN ? e[i].fact.value : "...");
		n_shown++;
	}
	if (n_shown == 0 && is_varying)
		buf_add_str(out, "(varies)");
}

/* Returns whether all runs have the same values. */
static bool compare_column(struct comparison *c, const struct entry *e, size_t n)
{
	struct finding f = {.kind = judge(c, e, n),
		.subject = e->fact.subject,
		.name = e->fact.name,
		.is_content = e->fact.row != 0};
	if (f.kind == FINDING_NONE)
		return true;
	for (size_t side = 0; side < SIDES; side++)
		list_values(c, e, n, side, &f.values[side]);
	c->subject_differs |= f.kind == FINDING_DIFFERS;
	c->found.each = xrealloc(c->found.each, (c->found.n + 1) * sizeof f);
	c->found.each[c->found.n++] = f;
	return false;
}

/* Equal columns may still form other rows, as when debit and credit are swapped. */
static void compare_rows(struct comparison *c, struct entry *e, size_t n)
{
	AUTO(free) struct buf *texts = xcalloc(n, sizeof *texts);
	size_t n_rows = 0;
	qsort(e, n, sizeof *e, in_rows);
	for (size_t i = 0, k; i < n; i += k, n_rows++) {
		struct buf *text = &texts[n_rows];
		k = span(e + i, n - i, by_row);
		for (size_t at = i; at < i + k; at++)
			buf_addf(text, "%s%s=%s", at == i ? "(" : " ", e[at].fact.name,
				e[at].fact.value);
		buf_add_str(text, ")");
		e[n_rows] = (struct entry){
			{.subject = e[i].fact.subject, .name = "rows", .value = buf_str(text)},
			e[i].run};
	}
	qsort(e, n_rows, sizeof *e, in_columns);
	(void)compare_column(c, e, n_rows);
	for (size_t i = 0; i < n_rows; i++)
		buf_done(&texts[i]);
}

/* The subjects "TABLE (...)" follow their table in the list, and share its gap. */
static bool has_gap(const struct comparison *c, const char *subject)
{
	const size_t n = c->gap != NULL ? strlen(c->gap) : 0;
	return n != 0 && strncmp(subject, c->gap, n) == 0 &&
		(subject[n] == '\0' || subject[n] == ' ');
}

static void compare_subject(struct comparison *c, struct entry *e, size_t n)
{
	size_t n_equal = 0;
	c->subject_differs = false;
	for (size_t i = 0, k; i < n; i += k) {
		k = span(e + i, n - i, by_name);
		if (fact_is_gap(&e[i].fact))
			c->gap = e[i].fact.subject;
		else if (e[i].fact.row == 0)
			(void)compare_column(c, e + i, k);
		else if (!has_gap(c, e[i].fact.subject) && compare_column(c, e + i, k)) {
			memmove(e + n_equal, e + i, k * sizeof *e);
			n_equal += k;
		}
	}
	if (!c->subject_differs && n_equal != 0)
		compare_rows(c, e, n_equal);
}

struct findings findings_of(const struct buf *runs, size_t n_runs)
{
	struct comparison c = {.n_runs = n_runs};
	AUTO(buf) struct buf list = {0};
	for (struct entry e = {0}; e.run < n_runs; e.run++)
		for (struct reader r = reader_of(buf_bytes(&runs[e.run]));
			fact_decode(&r, &e.fact);)
			buf_add(&list, &e, sizeof e);
	void *memory = list.data;
	struct entry *all = memory;
	const size_t n = list.size / sizeof *all;
	if (n != 0)
		qsort(all, n, sizeof *all, in_columns);
	for (size_t i = 0, k; i < n; i += k) {
		k = span(all + i, n - i, by_subject);
		compare_subject(&c, all + i, k);
	}
	return c.found;
}

void findings_drop(struct findings *f, const char *subject)
{
	size_t n_kept = 0;
	for (size_t i = 0; i < f->n; i++) {
		struct finding *each = &f->each[i];
		if (subject != NULL && strncmp(each->subject, subject, strlen(subject)) != 0)
			f->each[n_kept++] = *each;
		else
			for (size_t side = 0; side < SIDES; side++)
				buf_done(&each->values[side]);
	}
	f->n = n_kept;
}

void findings_done(struct findings *f)
{
	findings_drop(f, NULL);
	free(f->each);
	*f = (struct findings){0};
}
