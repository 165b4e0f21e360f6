/* SPDX-License-Identifier: MIT */
/* Reads the journals for the first time, and collects what the database lacks in the plan. */
#include "ctl/recover/recover.h"

#include "base/clock.h"
#include "base/fd.h"
#include "message/terms.h"

#include <inttypes.h>
#include <sys/param.h>

enum { START_S = 1 }; /* A daemon may log in so long before it begins its journal. */

static void add_to_plan(struct recover *r, const struct part *p, const struct candidate *c)
{
	AUTO(buf) struct buf key = {0}, cause_consumer = {0}, cause_key = {0};
	struct bytes cause[2];
	if (c->verdict == VERDICT_NONE ||
		(c->verdict == VERDICT_MISMATCH && !range_counts_as_loss(r, p, c->at_us)))
		return;
	if (c->id.key.size != 0)
		key_text(buf_bytes(&c->id.key), &key);
	if (c->may_follow && terms_find_cause(c->id.message.properties, &cause[0], &cause[1])) {
		buf_add(&cause_consumer, cause[0].data, cause[0].size);
		buf_add(&cause_key, cause[1].data, cause[1].size);
	}
	plan_add(&r->plan,
		&(struct lacking){.id = c->entry,
			.at_us = c->at_us,
			.consumer = p->consumer->identity,
			.key = buf_str(&key),
			.fingerprint = buf_bytes(&c->id.fingerprint),
			.outcome = c->outcome,
			.verdict = c->verdict,
			.is_ordered = c->id.entity.size != 0,
			.cause_consumer = buf_str(&cause_consumer),
			.cause_key = buf_str(&cause_key),
			.part = p});
}

/* Returns whether the journal has all deliveries that may be lost, or prints all reasons. */
static bool covers_gap(const struct part *p, int64_t begins_s, uint64_t hole_s)
{
	const char *name = p->consumer->name;
	const bool is_short = begins_s > p->needed_s + START_S || p->since_s > p->needed_s;
	if (is_short)
		(void)fprintf(stderr,
			"%s: %s reaches back only to %s, and commits may be lost from %s on\n",
			name, p->since_s > p->needed_s ? "--since" : "the journal",
			clock_text((uint64_t)MAX(begins_s, p->since_s)).s,
			clock_text((uint64_t)p->needed_s).s);
	if (hole_s != 0)
		(void)fprintf(stderr,
			"%s: the journal lacks messages from an alarm of the broker at %s\n", name,
			clock_text(hole_s).s);
	if (p->n_damaged != 0)
		(void)fprintf(stderr, "%s: %" PRIu64 " long bodies are not whole in the journal\n",
			name, p->n_damaged);
	return !is_short && hole_s == 0 && p->n_damaged == 0;
}

static void read_part(struct recover *r, struct part *p, struct step *s)
{
	range_find(r, p);
	const int64_t begins_s = (int64_t)journal_begins_s(&r->ctl, p->consumer);
	struct journal_reader *reader =
		journal_reader_open(&r->ctl, p->consumer, (uint64_t)p->from_s - MARGIN_S);
	uint64_t oldest_us = UINT64_MAX; /* of the messages that the database lacks */
	for (bool has_more = true; has_more; step_clear(s)) {
		has_more = step_read(r, s, p, reader);
		step_judge(&r->ctl, s, p);
		step_find_causes(&r->ctl, s, p);
		for (const struct candidate *c = s->all; c < s->all + s->n; c++) {
			add_to_plan(r, p, c);
			if (c->verdict != VERDICT_NONE)
				oldest_us = MIN(oldest_us, c->at_us);
		}
	}
	range_check_keys(r, p, oldest_us); /* The janitor has worked on meanwhile. */
	p->is_covered = covers_gap(p, begins_s,
		journal_reader_hole_s(reader, (uint64_t)p->needed_s, (uint64_t)p->until_s));
	p->is_read = true;
	journal_reader_close(reader);
}

/* The list of deliveries grows while the journals of their causes are read. */
void recover_make_plan(struct recover *r, struct step *s)
{
	struct part *const end = r->parts + r->n_parts;
	for (struct part *p = r->parts; p < end; p++)
		if (p->is_chosen)
			read_part(r, p, s);
	for (const struct lacking *d = r->plan.first; d != NULL; d = d->next)
		for (struct part *p = r->parts; p < end; p++)
			if (!p->is_read && strcmp(p->consumer->identity, d->cause_consumer) == 0)
				read_part(r, p, s);
	plan_decide(&r->plan);
	for (const struct lacking *d = r->plan.first; d != NULL; d = d->next) {
		struct part *p = &r->parts[(const struct part *)d->part - r->parts];
		if (d->verdict != VERDICT_NONE)
			p->lacking[d->verdict]++;
	}
}
