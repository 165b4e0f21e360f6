/* SPDX-License-Identifier: MIT */
#include "host/session/statement.h"

#include <stdlib.h>

static const char ours[] =
	"the transaction belongs to inboxd: BEGIN, COMMIT, ROLLBACK and the like are refused";

static const struct {
	const char *error;
	bool leaves_state;
} rules[SQL_VERB_COPY + 1] = {
	[SQL_VERB_COPY] = {.error = "COPY goes through copy_begin, not exec or queue"},
	[SQL_VERB_BEGIN] = {.error = ours},
	[SQL_VERB_COMMIT] = {.error = ours},
	[SQL_VERB_ROLLBACK] = {.error = ours},
	[SQL_VERB_PREPARE_TRANSACTION] = {.error = ours},
	[SQL_VERB_FINISH_PREPARED] = {.error = ours},
	/* After SET TRANSACTION READ ONLY our own statements would fail. */
	[SQL_VERB_SET_TRANSACTION] = {.error = ours},
	[SQL_VERB_SET_CONSTRAINTS] = {.leaves_state = true},
	[SQL_VERB_PREPARE] = {.leaves_state = true},
	[SQL_VERB_DEALLOCATE] = {.leaves_state = true},
	[SQL_VERB_DECLARE] = {.leaves_state = true},
	[SQL_VERB_DISCARD] = {.leaves_state = true},
	[SQL_VERB_LISTEN] = {.leaves_state = true},
	[SQL_VERB_UNLISTEN] = {.leaves_state = true},
	[SQL_VERB_LOAD] = {.leaves_state = true},
};

static int64_t count_parameters(const char *sql)
{
	struct sql_cursor c = {.text = bytes_str(sql), .is_standard = true};
	int64_t most = 0;
	for (struct bytes word; (word = sql_next_word(&c)).size != 0;) {
		const char *next = (const char *)word.data + 1;
		if (word.size == 1 && word.data[0] == '$' && *next >= '0' && *next <= '9' &&
			strtoll(next, NULL, 10) > most)
			most = strtoll(next, NULL, 10);
	}
	return most;
}

struct statement statement_parse(const char *sql)
{
	struct statement s = {.verb = SQL_VERB_OTHER};
	struct sql_statement first;
	struct sql_cursor c = {.text = bytes_str(sql), .is_standard = true};
	if (!sql_next(&c, &first)) {
		s.error = "there is no statement in it";
		return s;
	}
	s.verb = first.verb;
	s.error = rules[s.verb].error;
	s.leaves_state = rules[s.verb].leaves_state;
	sql_name(first.words[0], s.name);
	s.is_write = strcmp(s.name, "insert") == 0 || strcmp(s.name, "update") == 0 ||
		strcmp(s.name, "delete") == 0;
	s.parameters = s.verb == SQL_VERB_PREPARE || strcmp(s.name, "create") == 0
		? -1
		: count_parameters(sql);
	sql_name(first.name, s.name);
	return s;
}

/* Where the newest savepoint of that name ends, in bytes; 0 if there is none. */
static size_t find(const struct buf *savepoints, const char *name)
{
	size_t end = savepoints->size;
	while (end != 0 && strcmp((const char *)savepoints->data + end - SQL_NAME_MAX, name) != 0)
		end -= SQL_NAME_MAX;
	return end;
}

bool savepoints_allow(const struct buf *savepoints, const struct statement *statement)
{
	return (statement->verb != SQL_VERB_RELEASE && statement->verb != SQL_VERB_ROLLBACK_TO) ||
		find(savepoints, statement->name) != 0;
}

void savepoints_note(struct buf *savepoints, const struct statement *statement)
{
	if (statement->verb == SQL_VERB_SAVEPOINT)
		buf_add(savepoints, statement->name, SQL_NAME_MAX);
	else if (statement->verb == SQL_VERB_RELEASE)
		savepoints->size = find(savepoints, statement->name) - SQL_NAME_MAX;
	else if (statement->verb == SQL_VERB_ROLLBACK_TO)
		savepoints->size = find(savepoints, statement->name);
}
