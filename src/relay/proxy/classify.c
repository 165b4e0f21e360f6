/* SPDX-License-Identifier: MIT */
/* Finds out from an SQL text where it may commit.  A statement that is wrongly taken for plain work
 * cannot commit unnoticed: inside the proxy's transaction block, PostgreSQL refuses that. */
#include "relay/proxy/internal.h"

#include <ctype.h>
#include <strings.h>

static bool is_among(struct bytes word, const char *list)
{
	for (size_t n; *list != '\0'; list += n + (list[n] != '\0')) {
		n = strcspn(list, " ");
		if (word.size == n && strncasecmp((const char *)word.data, list, n) == 0)
			return true;
	}
	return false;
}

/* The word may be the end of a name, as in spi_commit. */
static bool mentions(struct bytes text, const char *word)
{
	const size_t n = strlen(word);
	for (size_t i = 0; i + n <= text.size; i++)
		if ((text.data[i] | 0x20) == word[0] &&
			strncasecmp((const char *)text.data + i, word, n) == 0 &&
			(i + n == text.size || !isalpha(text.data[i + n])))
			return true;
	return false;
}

static bool commits_by_itself(const struct sql_statement *s, struct bytes text)
{
	if (is_among(s->words[0], "DO"))
		return mentions(text, "commit") || mentions(text, "rollback") ||
			mentions(text, "call");
	if (is_among(s->words[0], "CREATE ALTER DROP"))
		return mentions(text, "concurrently") ||
			(s->n_words > 1 &&
				is_among(s->words[1], "DATABASE TABLESPACE SYSTEM SUBSCRIPTION"));
	return is_among(s->words[0], "CALL VACUUM ANALYZE ANALYSE CLUSTER REINDEX REPACK");
}

static struct shape shape_of_other(const struct sql_statement *s, struct bytes text)
{
	if (is_among(s->words[0], "SHOW CLOSE LOCK CHECKPOINT"))
		return (struct shape){0};
	if (is_among(s->words[0], "FETCH MOVE"))
		return (struct shape){.work = WORK_IN_BLOCK};
	return (struct shape){.work = commits_by_itself(s, text) ? WORK_ALONE : WORK_PLAIN,
		.is_procedure = is_among(s->words[0], "CALL DO"),
		.acts_at_commit = is_among(s->words[0], "NOTIFY") || mentions(text, "pg_notify"),
		.changes_session = mentions(text, "set_config")};
}

static struct shape shape_of(const struct sql_statement *s, struct bytes text)
{
	switch ((int)s->verb) {
	case SQL_VERB_BEGIN:
		return (struct shape){.control = CONTROL_BEGIN, .changes_session = true};
	case SQL_VERB_COMMIT:
		return (struct shape){
			.control = CONTROL_COMMIT, .has_chain = sql_has(s, "AND CHAIN")};
	case SQL_VERB_ROLLBACK:
		return (struct shape){
			.control = CONTROL_ROLLBACK, .has_chain = sql_has(s, "AND CHAIN")};
	case SQL_VERB_SAVEPOINT:
	case SQL_VERB_RELEASE:
	case SQL_VERB_ROLLBACK_TO:
		return (struct shape){.control = CONTROL_SAVEPOINT};
	case SQL_VERB_PREPARE_TRANSACTION:
	case SQL_VERB_FINISH_PREPARED:
		return (struct shape){.control = CONTROL_UNKNOWN};
	case SQL_VERB_DECLARE:
		return sql_has(s, "WITH HOLD")
			? (struct shape){.work = WORK_PLAIN, .acts_at_commit = true}
			: (struct shape){.work = WORK_IN_BLOCK};
	case SQL_VERB_COPY:
		return (struct shape){.work = WORK_PLAIN, .is_copy = true};
	case SQL_VERB_OTHER:
		return shape_of_other(s, text);
	default:
		return (struct shape){.changes_session = true};
	}
}

/* EXECUTE also runs what a Parse message has prepared, which may be any statement. */
static struct shape shape_of_execute(const struct link *l, const struct sql_statement *s)
{
	char name[SQL_NAME_MAX];
	sql_name(s->name, name);
	const struct prepared *p = prepared_find(l->statements, bytes_str(name));
	if (p != NULL && (p->shape.control != CONTROL_NONE || p->shape.work != WORK_PLAIN))
		return (struct shape){.control = CONTROL_UNKNOWN, .works_after_end = true};
	return (struct shape){.work = WORK_PLAIN,
		.acts_at_commit = p != NULL &&
			(p->shape.acts_at_commit || mentions(buf_bytes(&p->body), "pg_notify"))};
}

/* Several statements of a Query form a transaction block, unless they begin or end one themselves.
 */
static void add_shape(struct shape *all, struct shape next)
{
	const bool has_ended = all->control == CONTROL_COMMIT || all->control == CONTROL_ROLLBACK;
	if (next.control == CONTROL_UNKNOWN || next.control == CONTROL_COMMIT ||
		(has_ended && next.work != WORK_NONE))
		all->control = CONTROL_UNKNOWN;
	else if (all->control == CONTROL_NONE ||
		(next.control == CONTROL_ROLLBACK && !has_ended && all->control != CONTROL_UNKNOWN))
		all->control = next.control;
	all->work = all->work != WORK_NONE || next.work != WORK_NONE ? WORK_PLAIN : WORK_NONE;
	all->works_after_end |= next.works_after_end || (all->has_end && next.work != WORK_NONE);
	all->has_several = true;
	all->acts_at_commit |= next.acts_at_commit;
	all->changes_session |= next.changes_session;
}

struct shape classify(const struct link *l, struct bytes text)
{
	struct sql_cursor cursor = {.text = text, .is_standard = l->is_standard};
	struct sql_statement s;
	struct shape all = {0};
	for (bool is_first = true; sql_next(&cursor, &s); is_first = false) {
		const struct bytes own = bytes_of(text.data + s.begin, s.end - s.begin);
		const struct shape next =
			s.verb == SQL_VERB_EXECUTE ? shape_of_execute(l, &s) : shape_of(&s, own);
		if (is_first)
			all = next;
		else
			add_shape(&all, next);
		all.has_end |= next.control == CONTROL_COMMIT || next.control == CONTROL_ROLLBACK ||
			next.control == CONTROL_UNKNOWN;
		all.names_read_only |= next.changes_session &&
			(sql_has(&s, "READ ONLY") || mentions(own, "read_only"));
	}
	return all;
}
