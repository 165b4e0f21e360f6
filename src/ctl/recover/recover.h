/* SPDX-License-Identifier: MIT */
/* Declares the parts of `inboxctl recover`.  An error ends the command. */
#ifndef INBOXD_CTL_RECOVER_RECOVER_H
#define INBOXD_CTL_RECOVER_RECOVER_H

#include "ctl/recover/journal_reader.h"
#include "ctl/recover/plan.h"
#include "inbox/lineage.h"
#include "worker/identify.h"

enum {
	STEP_MESSAGES = 100, /* Each takes a lock. */
	WAIT_MS = 200,
	/* The clocks of server, broker and daemons may differ by so much. */
	MARGIN_S = CLOCK_TOLERANCE_US / 1000000,
};
#define US INT64_C(1000000)

/* Describes the recovery of one consumer.  Times are Unix times. */
struct part {
	const struct config_consumer *consumer;
	enum key_form key_form;
	struct buf shards;        /* See message/resend.h. */
	int64_t from_s;           /* Reading begins here, somewhat before since_s. */
	int64_t since_s, until_s; /* A message without a key counts only between these times. */
	int64_t known_s;          /* Keys from before this time may be missing on purpose. */
	int64_t needed_s;         /* The journal must reach back to this time. */
	bool is_rekeyed, has_gap;
	bool is_chosen; /* Other journals are read only for the causes of messages. */
	bool is_read, is_covered;
	uint64_t n_read, n_damaged, lacking[VERDICT_NONE];
};

struct recover {
	struct ctl ctl;
	const char *since;
	bool yes, dry_run;

	int64_t server_ahead_s; /* Says how far the database's clock is ahead of ours. */
	struct part *parts;
	size_t n_parts;
	struct plan plan;
	bool has_read_commands;
};

/* ---- range.c --------------------------------------------------------------------------------- */

/* Makes a part for each consumer of the database that has a journal. */
void range_choose_parts(struct recover *r);
/* Sets the times of a part. */
void range_find(struct recover *r, struct part *p);
/* Returns whether a message from this time is lost if the database has no trace of it. */
bool range_counts_as_loss(const struct recover *r, const struct part *p, uint64_t at_us);
/* Ends the command, because the keys from before p->known_s cannot show what is done. */
void range_refuse(struct ctl *ctl, const struct part *p);
/* Does that if the key of a message from this time may have been deleted by now. */
void range_check_keys(struct recover *r, struct part *p, uint64_t oldest_us);

/* ---- step.c ---------------------------------------------------------------------------------- */

struct candidate {
	struct buf bytes; /* The identity points into these bytes. */
	struct identity id;
	enum journal_outcome outcome;
	uint64_t entry, at_us;
	enum verdict verdict;
	bool may_follow; /* Its cause may be lost. */
};

struct step {
	struct candidate all[STEP_MESSAGES];
	size_t n;
};

/* Fills an empty step, and returns false at the end of the journal.  A part that was read before
 * yields only what is planned. */
bool step_read(
	const struct recover *r, struct step *s, struct part *p, struct journal_reader *reader);
/* Gives a verdict to each candidate that the database lacks. */
void step_judge(struct ctl *ctl, struct step *s, const struct part *p);
/* Marks the follow-ups among these whose causes are lost, or may be. */
void step_find_causes(struct ctl *ctl, struct step *s, const struct part *p);
/* Returns whether a consumer runs messages that are due together in their order. */
bool step_is_serial(const struct config_consumer *c);
/* Parks candidates by their verdicts.  Returns how many of the first ones are dealt with. */
size_t step_park(
	struct ctl *ctl, const struct part *p, const struct candidate *const *list, size_t n);
void step_clear(struct step *s);

/* ---- commands.c, survey.c, run.c ------------------------------------------------------------- */

/* Restores the lost commands of a gap of unknown size, once. */
void recover_commands(struct recover *r);
/* Fills r->plan and the counts of the parts.  `s` is an empty step to work with. */
void recover_make_plan(struct recover *r, struct step *s);
/* Returns the exit code.  `sums` counts the messages of the chosen parts by verdict. */
int recover_run_plan(struct recover *r, struct step *s, const uint64_t *sums);

#endif
