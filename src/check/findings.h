/* SPDX-License-Identifier: MIT */
/* What `inboxd --check` and `inboxctl doctor` find.  Each finding is written at once. */
#ifndef INBOXD_CHECK_FINDINGS_H
#define INBOXD_CHECK_FINDINGS_H

#include "base/buf.h"
#include "base/err.h"

enum finding_level {
	FINDING_ERROR,   /* something does not work, or a guarantee does not hold */
	FINDING_WARNING, /* it works, but not in every situation */
	FINDING_SKIPPED, /* something could not be checked */
	FINDING_NOTE,    /* nothing is wrong, but it may surprise */
	FINDING_LEVELS,
};

enum findings_form {
	FINDINGS_LOG,  /* to standard error */
	FINDINGS_TEXT, /* to standard output */
	FINDINGS_JSON, /* likewise */
};

enum { FINDINGS_AWAY_MAX = 32 };

struct findings {
	enum findings_form form;
	bool is_quiet;    /* what is right is not mentioned */
	char subject[96]; /* of the next findings; "": the whole configuration */
	size_t n[FINDING_LEVELS];
	/* For the steps of check_config: */
	bool needs_person;   /* not all errors are about servers that are unavailable */
	bool is_lasting;     /* not all errors may pass by themselves */
	bool spares_plugins; /* see check_for_start */
	bool is_for_reload;  /* consumers that it would not restart are skipped */
	bool lacks_secrets;  /* the unit's next step checks what needs credentials */
	bool is_done;        /* the check of the last consumer came to its end */
	/* The last brokers and databases that did not answer: nobody else waits for them. */
	const void *away[FINDINGS_AWAY_MAX];
	size_t n_away;
	/* The last databases in which messages share transactions. */
	const void *batched[FINDINGS_AWAY_MAX];
	size_t n_batched;
};

/* The memory is shared with child processes, and lasts as long as the process. */
struct findings *findings_new(enum findings_form form, bool is_quiet);
/* A process that checks beside others has findings of its own, which are added up at its end. */
struct findings *findings_branch(const struct findings *f);
void findings_take_branch(struct findings *f, struct findings *branch);
/* Writes the last line. */
void findings_end(const struct findings *f);

/* Sets the subject: consumer "orders".  kind NULL: there is none. */
void findings_about(struct findings *f, const char *kind, const char *name);

/* check: one word, for programs.  The text says what is wrong, then FINDING_NEXT and what to do. */
#define FINDING_NEXT "\nnext: "
void findings_add(struct findings *f, enum finding_level level, const char *check, const char *fmt,
	...) __attribute__((format(printf, 4, 5)));
/* Adds an error.  rc says whether waiting may help. */
void findings_fail(struct findings *f, const char *check, enum rc rc, const char *text);
/* Adds an error for which no server is to blame.  With may_pass, a start may be tried again. */
void findings_fail_here(struct findings *f, const char *check, bool may_pass, const char *text);
/* Does the same for errors in the form of config_load, if there are any. */
void findings_fail_config(struct findings *f, bool may_pass, const struct buf *errors);
/* Adds a warning for each line. */
void findings_warn_of_secrets(struct findings *f, struct buf *warnings);

void findings_note_away(struct findings *f, const void *server);
bool findings_is_away(const struct findings *f, const void *server);
void findings_note_batches(struct findings *f, const void *database);
bool findings_has_batches(const struct findings *f, const void *database);

/* A duration as the configuration has it, for the argument of a format: "90s". */
struct duration_text {
	char text[32];
};
struct duration_text duration_text(uint64_t ms);
#define DURATION(ms) (duration_text((uint64_t)(ms)).text)

#endif
