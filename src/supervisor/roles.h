/* SPDX-License-Identifier: MIT */
/* The table of roles: what distinguishes the processes of this program from each other. */
#ifndef INBOXD_SUPERVISOR_ROLES_H
#define INBOXD_SUPERVISOR_ROLES_H

#include "stats/stats.h"
#include "config/route.h"
#include "host/handlers.h"

/* Descriptors that a process is started with. */
enum role_fd {
	ROLE_CHANNEL_FD = 3, /* to the supervisor; of a worker: to its consumer */
	ROLE_CONFIG_FD,
	ROLE_STATS_FD,
	ROLE_WAKE_FD,    /* an eventfd: workers write when something is to be published */
	ROLE_HANDLER_FD, /* workers only */
	ROLE_SPANS_FD,   /* see ipc/span.h; only with traces */
	ROLE_WITNESS_FD, /* see stats/witness.h; only for roles that belong to a database */
	ROLE_REPORT_FD,  /* see plugin/crash.h; workers only */
	ROLE_OUTPUT_FD,  /* see plugin/capture.h; the two ends of the pipe, only with plugins */
	ROLE_OUTPUT_WRITER_FD,
	ROLE_MORE_HANDLERS_FD,
	ROLE_FD_END = ROLE_MORE_HANDLERS_FD + ROUTE_FILES_MAX - 1,
};

static inline int role_handler_fd(size_t file)
{
	return file == 0 ? ROLE_HANDLER_FD : ROLE_MORE_HANDLERS_FD + (int)file - 1;
}

/* What a process of a role runs with. */
struct role_start {
	const struct config *config;            /* its part */
	const struct config_consumer *consumer; /* NULL: it belongs to none */
	const char *handler;                    /* path of a worker's first handler */
	struct stats *stats;
	struct stats_slot *slot; /* its own */
};

struct role {
	const char *name; /* in ps and in the log */
	enum stats_role counters;
	enum config_part config;
	int (*run)(const struct role_start *start); /* returns the exit code */
	bool is_plain_environment; /* it sees only the variables that every program needs */
	/* For all roles but workers: */
	bool is_drained;   /* it is stopped by CONTROL_DRAIN; other roles by SIGTERM */
	bool stops_last;   /* the stop of the service reaches it when all others have ended */
	uint32_t stuck_ms; /* it is killed if it makes no progress for this time and twice the time
			      limit for connecting */
	uint32_t last_ms;  /* with stops_last: it gets so long to end */
	uint32_t again_ms; /* it is not started again sooner */
};

/* The handlers that a worker was started with.  first: the path of the first one. */
struct handler_copies role_handlers(const struct config_consumer *consumer, const char *first);

/* Returns NULL if there is no such role. */
const struct role *role_find(const char *name);

#endif
