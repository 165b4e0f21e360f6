/* SPDX-License-Identifier: MIT */
/* Reads the operands NAME=VALUE and the options by which commands select messages. */
#ifndef INBOXD_CTL_COMMON_SELECTION_H
#define INBOXD_CTL_COMMON_SELECTION_H

#include "ctl/ctl.h"

/* The struct of such a command begins with a selection. */
struct selection {
	struct ctl ctl;
	const char *consumer, *key, *route, *outcome, *since, *until, *text, *build;
	uint64_t id, timeout_ms;
	size_t next_database;
	/* Lists the sources of history.search in JSON, if there are several databases. */
	struct buf sources;
	/* selection_read adds to these: a hash of the matches, and a line for each database with
	 * messages that it could not read. */
	uint64_t digest;
	struct buf unread;
};

extern const char *const selection_outcomes[];
enum rc selection_take_timeout(void *to, const char *option, const char *argument, struct err *err);

#define SELECTION_NO_MATCH                                                                 \
	"no message was found.  A value must match exactly.  Messages that were handled\n" \
	"without the option history are found only by --key.\n"

/* clang-format off */
#define SELECTION_TO(member) offsetof(struct selection, member)
#define SELECTION_OPTIONS \
	{0, "consumer", "NAME", "only messages of this consumer", SELECTION_TO(consumer)}, \
	{0, "route", "NAME", "only messages of this route", SELECTION_TO(route)}, \
	{0, "key", "KEY", "only messages with this key", SELECTION_TO(key)}, \
	{0, "id", "ID", "only the message with this id in the history", SELECTION_TO(id), \
		ctl_take_number}, \
	{0, "outcome", "STATE", "only done, stale, waiting, failed, outbox, sent, ...", \
		SELECTION_TO(outcome), .values = selection_outcomes}, \
	{0, "build", "BUILD", "only messages that this build or version of a plugin has run", \
		SELECTION_TO(build)}, \
	{0, "since", "TIME", "from then on: 2026-01-31T12:00 (UTC), or an age: 2h", \
		SELECTION_TO(since)}, \
	{0, "until", "TIME", "before then", SELECTION_TO(until)}, \
	{0, "text", "TEXT", "only bodies that contain TEXT; needs --since", SELECTION_TO(text)}, \
	{0, "timeout", "TIME", "the time limit of a search (default 10s)", \
		SELECTION_TO(timeout_ms), selection_take_timeout}
/* clang-format on */

/* Returns whether the command line selects all messages. */
bool selection_is_empty(const struct selection *s);

/* Ends the command if the selection is malformed, or has a name that no database knows. */
void selection_check(struct selection *s);

/* Says on standard error which of the selected consumers keep no history, so that their handled
 * messages cannot be found.  Returns whether there are any.  It is due after selection_check. */
bool selection_lacks_history(struct selection *s);

/* Connects to the next database that consumers use, or to the one that the options name.  After the
 * last one it returns false, and may begin again. */
bool selection_next_database(struct selection *s);

/* Lets selection_next_database pass through all databases of the configuration, although --database
 * or --consumer has chosen one.  Returns the argument for selection_narrow, which undoes that. */
char *selection_widen(struct selection *s);
void selection_narrow(struct selection *s, char *database);

/* Appends a line for each database that has lost commits, or may have, so that a search there is
 * incomplete. */
void selection_add_gaps(struct selection *s, struct buf *out);

/* Chooses the only such database, or ends the command. */
void selection_require_one_database(struct selection *s);

/* Returns the JSON that sql/functions/commands/search.sql describes.  With is_as_typed, an age
 * stays an age. The caller frees the text. */
char *selection_json(struct selection *s, bool is_as_typed);

/* Reads the stored messages that SQL cannot judge, and returns the selection with those that match.
 * `members` are further members in JSON, each with a comma behind it.  `most` is as in struct
 * search_limits.  The caller frees the text. */
char *selection_read(struct selection *s, const char *members, uint64_t most);
/* Says on standard error which messages selection_read could not read. */
void selection_warn_of_unread(const struct selection *s);

/* Calls ctl_change within the time limit, and ends the command after an error. */
struct db_result *selection_run(
	struct selection *s, const char *sql, size_t n, const struct db_value *args);

#endif
