/* SPDX-License-Identifier: MIT */
/* Keys, names and values may come from messages, so each is escaped for the terminal or for JSON.
 */
#include "ctl/rehearse/report.h"

#include "base/fd.h"
#include "base/json.h"

#include <inttypes.h>

enum { VARYING_MAX = 100 };

static double in_ms(uint64_t us)
{
	return (double)us / 1000;
}

static char *label_of(const struct finding *f)
{
	return xasprintf("%s%s%s", f->subject,
		f->subject[0] == '\0'   ? ""
			: f->is_content ? ": "
					: " ",
		f->name);
}

static void note_varying(struct string_list *list, const struct finding *f)
{
	AUTO(free) char *label = list->n < VARYING_MAX ? label_of(f) : xstrdup("...");
	for (size_t i = 0; i < list->n; i++)
		if (strcmp(list->items[i], label) == 0)
			return;
	list->items = xrealloc(list->items, (list->n + 1) * sizeof *list->items);
	list->items[list->n++] = xstrdup(label);
}

/* ---- text ------------------------------------------------------------------------------------ */

static void print_value(const char *before, struct bytes value)
{
	AUTO(buf) struct buf text = {0};
	table_add_visible(&text, value);
	(void)printf("%s%s", before, value.size != 0 ? buf_str(&text) : "(none)");
}

static void print_message(const struct rehearsed *m, const char *result)
{
	(void)printf("%s: %s %" PRIu64 " (%s%s)", result, m->is_parked ? "parked" : "history",
		m->id, m->state, m->is_incomplete ? ", incomplete" : "");
	print_value(", key ", bytes_str(m->key != NULL ? m->key : ""));
	for (size_t i = 0; i < m->findings.n; i++) {
		const struct finding *f = &m->findings.each[i];
		if (f->kind != FINDING_DIFFERS)
			continue;
		AUTO(free) char *label = label_of(f);
		print_value("\n  ", bytes_str(label));
		print_value("  ", buf_bytes(&f->values[SIDE_PRESENT]));
		print_value(" -> ", buf_bytes(&f->values[SIDE_NEW]));
	}
	if (m->doubt.size != 0)
		print_value("\n  ", buf_bytes(&m->doubt));
	(void)printf("\n\n");
}

static void print_summary(const struct rehearsal_report *r)
{
	(void)printf("%zu same, %zu different, %zu inconclusive\n", r->n_same, r->n_different,
		r->n_inconclusive);
	(void)printf("done: %zu -> %zu; time: %.1f ms -> %.1f ms\n", r->n_done[SIDE_PRESENT],
		r->n_done[SIDE_NEW], in_ms(r->took_us[SIDE_PRESENT]), in_ms(r->took_us[SIDE_NEW]));
	if (r->n_without_writes != 0)
		(void)printf("messages for which neither handler wrote or sent anything: %zu\n",
			r->n_without_writes);
	if (r->n_incomplete != 0)
		(void)printf(
			"messages that lack parts because of history.omit: %zu\n", r->n_incomplete);
	if (r->is_limited)
		(void)printf("older messages match too: raise --limit to rehearse them\n");
	if (r->varying.n != 0)
		(void)printf("not compared, because they change with each run:\n");
	for (size_t i = 0; i < r->varying.n; i++) {
		print_value("  ", bytes_str(r->varying.items[i]));
		(void)printf("\n");
	}
}

/* ---- JSON ------------------------------------------------------------------------------------ */

static void add_value(struct buf *out, const char *before, struct bytes value)
{
	buf_add_str(out, before);
	if (value.size != 0)
		json_add_string(out, value);
	else
		buf_add_str(out, "null");
}

static void add_message(struct buf *out, const struct rehearsed *m, const char *result)
{
	buf_addf(out, "%s\n  {\"kind\": \"%s\", \"id\": %" PRIu64 ", \"state\": \"%s\", ",
		out->size != 0 ? "," : "", m->is_parked ? "parked" : "history", m->id, m->state);
	add_value(out, "\"key\": ", bytes_str(m->key != NULL ? m->key : ""));
	buf_addf(out, ", \"incomplete\": %s, \"result\": \"%s\"",
		m->is_incomplete ? "true" : "false", result);
	add_value(out, ", \"warning\": ", buf_bytes(&m->doubt));
	for (size_t side = 0; side < SIDES; side++) {
		buf_addf(out, ", \"%s\": ", side == SIDE_NEW ? "new" : "present");
		add_value(out, "{\"outcome\": ", bytes_str(m->sides[side].outcome));
		buf_addf(out, ", \"ms\": %.1f}", in_ms(m->sides[side].took_us));
	}
	buf_add_str(out, ", \"differences\": [");
	for (size_t i = 0, n = 0; i < m->findings.n; i++) {
		const struct finding *f = &m->findings.each[i];
		if (f->kind != FINDING_DIFFERS)
			continue;
		add_value(out, n++ != 0 ? ", {\"in\": " : "{\"in\": ", bytes_str(f->subject));
		add_value(out, ", \"name\": ", bytes_str(f->name));
		add_value(out, ", \"present\": ", buf_bytes(&f->values[SIDE_PRESENT]));
		add_value(out, ", \"new\": ", buf_bytes(&f->values[SIDE_NEW]));
		buf_addf(out, ", \"is_content\": %s}", f->is_content ? "true" : "false");
	}
	buf_add_str(out, "]}");
}

static void print_json(struct rehearsal_report *r)
{
	AUTO(buf) struct buf varying = {0};
	for (size_t i = 0; i < r->varying.n; i++)
		add_value(&varying, i != 0 ? ", " : "", bytes_str(r->varying.items[i]));
	(void)printf("{\"same\": %zu, \"different\": %zu, \"inconclusive\": %zu, ", r->n_same,
		r->n_different, r->n_inconclusive);
	(void)printf("\"incomplete\": %zu, \"without_writes\": %zu, \"limit_reached\": %s,\n",
		r->n_incomplete, r->n_without_writes, r->is_limited ? "true" : "false");
	(void)printf(" \"not_compared\": [%s],\n \"messages\": [%s\n]}\n", buf_str(&varying),
		buf_str(&r->messages));
}

/* ---- both ------------------------------------------------------------------------------------ */

void rehearsal_report_add(struct rehearsal_report *r, const struct rehearsed *m)
{
	bool is_different = false;
	for (size_t i = 0; i < m->findings.n; i++) {
		is_different |= m->findings.each[i].kind == FINDING_DIFFERS;
		if (m->findings.each[i].kind == FINDING_VARIES)
			note_varying(&r->varying, &m->findings.each[i]);
	}
	const bool is_same = !is_different && m->doubt.size == 0;
	const char *result = is_same ? "same" : is_different ? "different" : "inconclusive";
	r->n_same += is_same;
	r->n_different += is_different;
	r->n_inconclusive += !is_same && !is_different;
	r->n_incomplete += m->is_incomplete;
	r->n_without_writes += is_same && !m->sides[SIDE_NEW].has_written;
	for (size_t side = 0; side < SIDES; side++) {
		r->n_done[side] += strcmp(m->sides[side].outcome, "done") == 0;
		r->took_us[side] += m->sides[side].took_us;
	}
	if (r->is_json)
		add_message(&r->messages, m, result);
	else if (!is_same)
		print_message(m, result);
}

int rehearsal_report_end(struct rehearsal_report *r)
{
	if (r->is_json)
		print_json(r);
	else
		print_summary(r);
	for (size_t i = 0; i < r->varying.n; i++)
		free(r->varying.items[i]);
	free(r->varying.items);
	buf_done(&r->messages);
	return r->n_different != 0 ? CTL_NO : r->n_inconclusive != 0 ? EX_DATAERR : EX_OK;
}
