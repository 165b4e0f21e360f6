/* SPDX-License-Identifier: MIT */
/* A unit: one consumer with its workers, or one other process.  A unit keeps all that its processes
 * are started with, so a restart does not depend on the configuration files. */
#ifndef INBOXD_SUPERVISOR_UNIT_H
#define INBOXD_SUPERVISOR_UNIT_H

#include "base/backoff.h"
#include "stats/stats.h"
#include "supervisor/builds.h"
#include "supervisor/report.h"
#include "supervisor/witnesses.h"

#include <signal.h>

/* A process of a unit, over all its restarts. */
struct process {
	struct unit *unit;
	struct child_spec spec;
	uint32_t life;    /* number of starts */
	pid_t pid;        /* 0: not running */
	bool timed_out;   /* killed by us: its handler took too long */
	bool over_memory; /* it used more memory than it may; perhaps we killed it for that */
	bool is_cut_off;  /* a stop killed it while it ran a message whose attempt was counted */
	bool is_replaced; /* a restart has asked for its end */
	bool is_spare;    /* unit_grant has asked for its end */
	bool has_rested;  /* It has ended for that, so its next start is no restart. */
	uint64_t started_ms;
	uint64_t start_at_ms;           /* not started again before this time */
	uint64_t progress, progress_ms; /* the counter `progress`, and when it changed last */
	struct backoff backoff;         /* see restart_delay_ms */
	struct stats_slot *slot;        /* NULL: it was never started */
	struct report report;           /* of a worker */
	uint64_t kill_at_ms;            /* it was told to record its stack and end; 0: it was not */
	struct { /* It has ended, and `pid` is that of the report's process. */
		bool is_on;
		siginfo_t si;
		uint64_t max_memory;
	} ended;
};

enum unit_state {
	UNIT_RUNNING,
	UNIT_DRAINING, /* the leader finishes its work, and keeps at least one worker */
	UNIT_DOWN,     /* no process runs, and none will be started */
};

/* What all units share; owned by the supervisor. */
struct unit_host {
	struct stats *stats;
	int stats_fd;
	int wake_fd;      /* see ROLE_WAKE_FD */
	int spans_fds[2]; /* see ROLE_SPANS_FD: the end of all others, and the tracer's */
	struct witnesses *witnesses;
	char *store; /* of the builds; NULL: they are not kept */
};

struct unit {
	const struct unit_host *host; /* borrowed */
	struct unit *next, *prev;
	char *name;
	struct buf config;       /* the configurations of leader and workers, with secrets */
	uint64_t stamp;          /* of a consumer: see consumer_stamp */
	int config_fds[2];       /* the same as files: of the leader, of the workers */
	struct builds builds;    /* workers load these even if the files have changed */
	struct buf sanitizers;   /* that these need */
	bool has_handlers;       /* false: a plugin's file is refused, and nothing is started */
	bool is_failing;         /* see unit_is_refused */
	bool is_refusal_known;   /* the supervisor has looked for other builds to run */
	struct buf routes;       /* their names, each with a NUL */
	uint64_t memory_limit;   /* bytes that a worker may use while its handler runs */
	uint64_t stuck_limit_ms; /* a leader without progress for this time is killed */
	char generation[64];     /* a variable of the workers: see unit_begin_generation */
	uint64_t start_limit_ms; /* a worker that can start at all is ready within this time */
	uint64_t overtime_ms;    /* Holds the result of consumer_overtime_ms. */
	bool has_programs;       /* long-running ones */
	struct probe *probe;     /* borrowed; of a reload, before the unit is started */
	bool awaits_probe;       /* Its turn has not come yet. */
	bool has_new_secrets;    /* Its probe has read other ones than the running unit. */
	int witness_fd;          /* borrowed; of the database that it works in; -1: none */
	int control_fd;          /* our end of the channel to the leader; -1: none */
	enum unit_state state;
	uint64_t drain_until_ms; /* then all processes are killed */
	bool is_undoing;         /* workers take back the attempts that the stop has cut off */
	struct process *lead;    /* owned; the workers follow it in the same array */
	struct process *workers;
	uint32_t n_workers; /* the most that may run */
	uint32_t least_workers;
	uint32_t n_granted;       /* the first so many are to run now */
	uint32_t worker_sessions; /* that each has; 0: not known yet */
	bool has_real_commits;
	char *database; /* in which it works; may be NULL */
};

/* Makes a unit; starts nothing yet.  name: the consumer's, BROKER/DATABASE of a publisher, or "".
 * consumer: NULL if the unit has no workers.  Returns NULL if it cannot be made; the log says why.
 * If only a plugin's file is refused, it returns a unit without has_handlers. */
struct unit *unit_new(const struct unit_host *host, const struct config *config,
	const struct role *lead, const char *name, const struct config_consumer *consumer,
	const struct build_choice *choice);
void unit_free(struct unit *u);

/* Programs that start from now on share no loaded code with earlier ones. */
void unit_begin_generation(struct unit *u);

/* Lets status and health checks know of a unit before its first process starts. */
void unit_take_counters(struct unit *u);

/* Gives the counters of a unit that is down to the one that takes its place, so that they go on
 * over a reload.  to: NULL if there is none. */
void unit_leave_counters(struct unit *from, struct unit *to);

/* Whether the processes of both would be started with the same configuration and handler. */
bool unit_equals(const struct unit *a, const struct unit *b);
/* Returns whether a worker has read secrets of a plugin that do not have this stamp. */
bool unit_has_other_secrets(const struct unit *u, uint64_t stamp);

/* Whether a consumer leads the unit. */
static inline bool unit_consumes(const struct unit *u)
{
	return u->n_workers != 0;
}

/* Whether its plugins have failed before any worker has opened them; builds.refusal says how. */
static inline bool unit_is_refused(const struct unit *u)
{
	return u->builds.has_plugins && !u->builds.is_accepted && u->is_failing;
}

/* The consumer of that name that is not being stopped; NULL: the list has none. */
struct unit *unit_find_consumer(struct unit *units, const char *name);
/* Returns the first unit that has the same role and name, or NULL. */
struct unit *unit_find_like(struct unit *units, const struct unit *like);

/* Lets so many workers run.  Further ones end when they have no message. */
void unit_grant(struct unit *u, uint32_t n);

/* Starts the processes that are due, and kills those that hang.  Returns when to call it again. */
uint64_t unit_step(struct unit *u, uint64_t now_ms);

/* Ends a worker whose handler runs; a plugin first records its stack.  Set timed_out or over_memory
 * before.  Returns when unit_step will kill the worker, or UINT64_MAX if that is done. */
uint64_t unit_stop_handler(struct process *p, uint64_t now_ms);

/* Lets the unit finish within timeout_ms and its overtime_ms, then kills what still runs;
 * UNIT_DOWN follows. */
void unit_drain(struct unit *u, uint64_t now_ms, uint64_t timeout_ms);
void unit_kill(struct unit *u);
/* Lets an open circuit breaker try a message at once. */
void unit_try_now(struct unit *u);

/* To be called when a process has ended.  max_memory: the most bytes that it ever used. */
void unit_process_ended(struct process *p, const siginfo_t *si, uint64_t max_memory);

/* Delay before a process is started again.  A process that lived long enough starts at once.  Quick
 * deaths in a row, which b->step counts from {0}, wait 0.1 s, doubling to 10 s.  A process that
 * says its configuration is wrong (exit code 78) waits 30 s, because only an edit can help.  Pure.
 */
uint64_t restart_delay_ms(
	struct backoff *b, uint64_t lived_ms, bool is_bad_configuration, uint32_t random);

#endif
