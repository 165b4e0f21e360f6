/* SPDX-License-Identifier: MIT */
/* Chooses which build of each plugin a consumer runs, and keeps the list of accepted builds. */
#ifndef INBOXD_SUPERVISOR_BUILDS_H
#define INBOXD_SUPERVISOR_BUILDS_H

#include "host/handlers.h"
#include "stats/stats.h"

/* All zeros chooses the files in the handler directories, except where a rollback still holds. */
struct build_choice {
	bool is_kept;                /* Chooses the builds that ran last, */
	const char *handler, *build; /* or for one handler another accepted build. */
};

/* Describes what the workers of a consumer load.  The struct begins zeroed. */
struct builds {
	const char *store;    /* borrowed; NULL: builds are not kept. */
	const char *consumer; /* borrowed */
	struct handler_copies copies;
	struct plugin_file { /* A copy has the entry with its index.  `name` is NULL if it is
				shipped. */
		char *name;
		struct handler_file file;
		struct buf libraries; /* Lists their paths, each with a NUL. */
		uint64_t stamp;       /* Sums up the sizes and times of all these files. */
		enum build_state state;
		struct build_id unloaded; /* A rollback has found this installed; or it is "". */
	} *files;
	struct string_list directories; /* owned */
	bool has_plugins;
	bool stands_in;               /* See builds_stand_in. */
	bool is_accepted;             /* A worker has opened all handlers. */
	char refusal[STATS_TEXT_MAX]; /* Says why the files in the directories do not run. */
};

/* builds_done is due in any case. */
enum rc builds_take(struct builds *b, const struct config *config, const struct config_consumer *c,
	const struct build_choice *choice, struct err *err) MUST_CHECK;
void builds_done(struct builds *b);

/* Returns whether both have the same build of each plugin. */
bool builds_equal(const struct builds *a, const struct builds *b);
/* A reload has found the same builds, although their files may have been written again. */
void builds_take_stamps(struct builds *b, const struct builds *same);
/* Says that the builds run in place of those of `refused`. */
void builds_stand_in(struct builds *b, const struct builds *refused);

/* Puts the builds into the counters, before the first worker starts. */
void builds_announce(const struct builds *b, struct stats *stats);
/* Records that a worker has opened them. */
void builds_accept(struct builds *b, struct stats *stats);
/* Returns the id of the handler's build, or "" if its file could not be taken. */
const char *builds_id(const struct builds *b, const char *handler);

/* Records a rollback, and returns the id of the handler's build.  Clears *is_stored if the list
 * cannot be written. */
const char *builds_choose(const struct builds *b, const char *handler, bool *is_stored);

/* Looks whether files have changed since they were taken, and notes that in the counters.  Returns
 * a number that changes with them. */
uint64_t builds_watch(const struct builds *b, struct stats *stats);

#endif
