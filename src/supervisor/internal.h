/* SPDX-License-Identifier: MIT */
/* Declares the state that the loop in supervisor.c shares with change.c and notify.c. */
#ifndef INBOXD_SUPERVISOR_INTERNAL_H
#define INBOXD_SUPERVISOR_INTERNAL_H

#include "supervisor/memory.h"
#include "supervisor/restart.h"
#include "supervisor/unit.h"
#include "supervisor/watcher.h"

/* A configuration that is not in force yet. */
struct change {
	struct config *config; /* owned; NULL: there is no change */
	struct unit *units;    /* all that it asks for; none is started */
	/* A rollback has no configuration, and only the units that it replaces. */
	char *handler;   /* owned; NULL: it is no rollback */
	int client;      /* of inboxctl; -1: nobody waits for the result */
	struct buf said; /* Holds the errors or warnings of a reload, for its client. */
};

struct supervisor {
	const char *config_path;
	struct unit_host host; /* what the units share */
	struct witnesses witnesses;
	struct stats_slot *slot;
	struct config *config; /* owned; the one in force */
	struct unit *units;
	struct database_budget *budgets;
	struct change change;
	struct probe *probes;
	struct restarts restarts;
	bool is_dev, is_stop_forced;
	struct watcher watcher;
	uint32_t stop_timeout_ms;
	uint64_t stopping_since_ms; /* 0: not stopping */
	uint64_t ready_until_ms;    /* 0: READY=1 was sent */
	uint64_t status_at_ms, builds_at_ms, memory_at_ms, orphans_at_ms;
	struct memory_suspect suspect;
	char status[2048];
};

static inline bool is_stopping(const struct supervisor *s)
{
	return s->stopping_since_ms != 0;
}

/* After a reload, a new unit waits until the old one of the same name has ended. */
static inline bool is_waiting(const struct supervisor *s, const struct unit *u)
{
	return u->lead->life == 0 && unit_find_like(s->units, u) != u;
}

static inline bool has_real_commits(const struct supervisor *s)
{
	const struct unit *u = s->units;
	while (u != NULL && u->overtime_ms == 0)
		u = u->next;
	return u != NULL;
}

/* ---- grants.c -------------------------------------------------------------------------------- */

/* Decides how many workers each unit runs.  Returns when to call it again. */
uint64_t grants_step(struct supervisor *s, uint64_t now_ms);
void grants_done(struct supervisor *s);

/* ---- change.c -------------------------------------------------------------------------------- */

/* Returns whether SIGTERM or SIGINT waits for the loop. */
bool change_is_stop_pending(void);

/* Reads and checks a configuration, and logs what it adds to `said`.  Returns the exit code of a
 * start that fails here; systemd does not try again after EX_CONFIG. */
int change_load(
	const char *config_path, bool is_dev, bool is_first, struct buf *said, struct config **ret);
/* Puts the first configuration into force.  Returns false if one of its units cannot be made. */
bool change_start(struct supervisor *s, struct config *take);

void change_begin_reload(struct supervisor *s);
/* Begins the reload or rollback that inboxctl has asked for. */
void change_begin_if_asked(struct supervisor *s);
/* Ends a reload or a rollback when one of its probes has failed, or when all have ended. */
void change_finish(struct supervisor *s, uint64_t now_ms);

/* Replaces the units whose plugin is refused by those with an earlier build. */
void change_replace_refused(struct supervisor *s);
/* Looks for newly installed plugins, and returns when to call it again. */
uint64_t change_watch_builds(struct supervisor *s, uint64_t now_ms);

/* ---- notify.c -------------------------------------------------------------------------------- */

/* The loop calls these in each step.  They send only what is due. */
void notify_ready(struct supervisor *s, uint64_t now_ms);
void notify_status(struct supervisor *s, uint64_t now_ms);
void notify_delay(const struct supervisor *s);

#endif
