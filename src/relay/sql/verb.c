/* SPDX-License-Identifier: MIT */
#include "relay/sql/sql.h"

#include <strings.h>

static const struct refusal prepare_transaction = {
	"0A000", "PREPARE TRANSACTION is not available: inboxd commits this transaction"};
static const struct refusal listen_refusal = {"0A000",
	"LISTEN is not available in a program that inboxd runs; listen in a separate service"};
static const struct refusal reserved = {
	"42939", "prepared statements whose names begin with inboxd_ are inboxd's own"};

/* ---- words ----------------------------------------------------------------------------------- */

static bool is_word(struct bytes word, const char *text)
{
	return word.size == strlen(text) &&
		strncasecmp((const char *)word.data, text, word.size) == 0;
}

/* A setting may be a word or a literal. */
static bool has_value(const struct sql_statement *s, const char *value)
{
	for (size_t i = 1; i < s->n_words; i++) {
		struct bytes word = s->words[i];
		if (word.size >= 2 && word.data[0] == '\'')
			word = bytes_of(word.data + 1, word.size - 2);
		if (is_word(word, value))
			return true;
	}
	return false;
}

/* Whether statements that begin with this word, or have this command tag, change nothing that a
 * rollback would undo. */
static bool is_reading(struct bytes word)
{
	static const char *const words[] = {"SELECT", "WITH", "VALUES", "TABLE", "(", "SHOW", "SET",
		"RESET", "FETCH", "MOVE", "CLOSE", "DECLARE", "DISCARD", "DEALLOCATE", "PREPARE",
		"EXECUTE", "EXPLAIN", "LOCK", "COPY", "UNLISTEN", "LOAD"};
	for (size_t i = 0; i < sizeof words / sizeof words[0]; i++)
		if (is_word(word, words[i]))
			return true;
	return false;
}

bool verb_tag_writes(struct bytes tag)
{
	const uint8_t *blank = tag.size != 0 ? memchr(tag.data, ' ', tag.size) : NULL;
	return !is_reading(blank != NULL ? bytes_of(tag.data, (size_t)(blank - tag.data)) : tag);
}

/* ---- transactions ---------------------------------------------------------------------------- */

enum isolation relay_isolation_of(const char *name)
{
	if (strcasecmp(name, "serializable") == 0)
		return ISOLATION_SERIALIZABLE;
	return strcasecmp(name, "repeatable read") == 0 ? ISOLATION_REPEATABLE_READ
							: ISOLATION_READ_COMMITTED;
}

static enum isolation isolation_of(const struct sql_statement *s)
{
	if (has_value(s, "SERIALIZABLE"))
		return ISOLATION_SERIALIZABLE;
	if (sql_has(s, "REPEATABLE READ") || has_value(s, "REPEATABLE READ"))
		return ISOLATION_REPEATABLE_READ;
	return ISOLATION_READ_COMMITTED;
}

static enum access access_of(const struct sql_statement *s)
{
	bool is_setting = has_value(s, "transaction_read_only") ||
		has_value(s, "default_transaction_read_only");
	if (sql_has(s, "READ ONLY"))
		return ACCESS_READ_ONLY;
	if (sql_has(s, "READ WRITE"))
		return ACCESS_READ_WRITE;
	if (!is_setting)
		return ACCESS_DEFAULT;
	return has_value(s, "on") || has_value(s, "true") || has_value(s, "yes") ||
			has_value(s, "1")
		? ACCESS_READ_ONLY
		: ACCESS_READ_WRITE;
}

static bool is_transaction_default(const struct verb *v, const struct sql_statement *s)
{
	if (v->kind == SQL_VERB_SET_TRANSACTION)
		return sql_has(s, "CHARACTERISTICS");
	return (v->kind == SQL_VERB_SET || v->kind == SQL_VERB_RESET) && settings_is_guard(v->name);
}

static void read_modes(struct verb *v, const struct sql_statement *s)
{
	v->has_isolation = sql_has(s, "ISOLATION LEVEL") || sql_has(s, "transaction_isolation");
	v->isolation = isolation_of(s);
	v->access = access_of(s);
	v->is_local = sql_has(s, "SET LOCAL");
	v->is_reset = has_value(s, "default_transaction_read_only") &&
		(s->verb == SQL_VERB_RESET || sql_has(s, "DEFAULT"));
	if (s->verb == SQL_VERB_RESET)
		v->tag = "RESET";
}

/* The name stands last.  The relay closes all cursors itself, since the others are not the
 * connection's. */
static void read_cursor(struct verb *v, const struct sql_statement *s)
{
	v->uses_cursor = true;
	if (is_word(s->words[0], "CLOSE") && s->n_words == 2 && is_word(s->words[1], "ALL")) {
		v->is_ours = true;
		v->tag = "CLOSE CURSOR ALL";
	} else {
		sql_name(s->words[s->n_words - 1], v->name);
	}
}

static bool is_declaration(const struct sql_statement *s)
{
	static const char *const verbs[] = {"CREATE", "ALTER", "COMMENT", "GRANT", "REVOKE"};
	size_t i = 0, n = sizeof verbs / sizeof verbs[0],
	       kind = sql_has(s, "CREATE OR REPLACE") ? 3 : 1;
	while (i < n && !is_word(s->words[0], verbs[i]))
		i++;
	if (i >= 2)
		return i < n;
	return kind < s->n_words && !sql_has(s, "pg_temp") &&
		(is_word(s->words[kind], "FUNCTION") || is_word(s->words[kind], "PROCEDURE"));
}

/* Statements that the relay executes, if they have these words. */
static const struct {
	const char *words, *tag;
	const struct refusal *refusal;
} own_verbs[] = {
	[SQL_VERB_BEGIN] = {"", "BEGIN", NULL},
	[SQL_VERB_COMMIT] = {"", "COMMIT", NULL},
	[SQL_VERB_ROLLBACK] = {"", "ROLLBACK", NULL},
	[SQL_VERB_SAVEPOINT] = {"", "SAVEPOINT", NULL},
	[SQL_VERB_RELEASE] = {"", "RELEASE", NULL},
	[SQL_VERB_ROLLBACK_TO] = {"", "ROLLBACK", NULL},
	[SQL_VERB_SET_TRANSACTION] = {"", "SET", NULL},
	[SQL_VERB_RESET] = {"RESET ALL", "RESET", NULL},
	[SQL_VERB_DEALLOCATE] = {"", "DEALLOCATE", NULL},
	[SQL_VERB_DISCARD] = {"DISCARD ALL", "DISCARD ALL", NULL},
	[SQL_VERB_PREPARE_TRANSACTION] = {"", NULL, &prepare_transaction},
	[SQL_VERB_LISTEN] = {"", NULL, &listen_refusal},
	[SQL_VERB_COPY] = {NULL, NULL, NULL},
};

struct verb verb_of(const struct sql_statement *s)
{
	struct verb v = {.kind = s->verb};
	if (s->name.data != NULL)
		sql_name(s->name, v.name);
	if (is_transaction_default(&v, s)) {
		v.kind = SQL_VERB_SET_TRANSACTION;
		v.is_default = true;
	}
	const char *words = own_verbs[v.kind].words;
	v.is_ours = words != NULL && sql_has(s, words);
	v.tag = own_verbs[v.kind].tag;
	v.refusal = own_verbs[v.kind].refusal;
	v.is_exit = v.kind == SQL_VERB_COMMIT || v.kind == SQL_VERB_ROLLBACK ||
		v.kind == SQL_VERB_ROLLBACK_TO;
	v.has_chain = v.is_exit && sql_has(s, "AND CHAIN");
	v.is_query = v.kind == SQL_VERB_OTHER || v.kind == SQL_VERB_EXECUTE ||
		v.kind == SQL_VERB_COPY || v.kind == SQL_VERB_DECLARE;
	v.is_declaration = is_declaration(s);
	v.unlocks_all = s->n_words == 4 && sql_has(s, "SELECT PG_ADVISORY_UNLOCK_ALL ( )");
	if (v.kind == SQL_VERB_BEGIN || v.kind == SQL_VERB_SET_TRANSACTION)
		read_modes(&v, s);
	if (is_word(s->words[0], "FETCH") || is_word(s->words[0], "MOVE") ||
		is_word(s->words[0], "CLOSE"))
		read_cursor(&v, s);
	if (v.kind == SQL_VERB_DISCARD && (sql_has(s, "TEMP") || sql_has(s, "TEMPORARY"))) {
		v.is_ours = v.drops_temporary = true;
		v.tag = "DISCARD TEMP";
	}
	if (is_word(s->words[0], "START"))
		v.tag = "START TRANSACTION";
	if (v.kind == SQL_VERB_DEALLOCATE && v.name[0] == '\0')
		v.tag = "DEALLOCATE ALL";
	if ((v.kind == SQL_VERB_SAVEPOINT || v.kind == SQL_VERB_RELEASE ||
		    v.kind == SQL_VERB_ROLLBACK_TO) &&
		v.name[0] == '\0')
		v.is_ours = false; /* the server reports the syntax error */
	if ((v.kind == SQL_VERB_PREPARE || v.kind == SQL_VERB_EXECUTE) &&
		strncmp(v.name, "inboxd_", 7) == 0) {
		v.is_ours = true;
		v.refusal = &reserved;
	}
	return v;
}
