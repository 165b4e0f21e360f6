/* SPDX-License-Identifier: MIT */
/* Scans a statement or a function word by word for its effects. */
#include "relay/sql/sql.h"
#include "base/fd.h"
#include "base/sql.h"

#include <ctype.h>
#include <stdlib.h>
#include <strings.h>

enum {
	/* A limit on the bytes of a dictionary keeps the time of a scan linear. */
	LIST_MAX = 8 << 10,
	DEPTH_MAX = 3, /* Limits how deeply nested literals are scanned for statements. */
};

struct scan {
	struct effects *e;
	struct sql_cursor cursor; /* The cursor stands after `word`. */
	struct bytes word, before;
	struct bytes verb; /* The verb is the first word of the statement. */
	size_t parens;
	/* The depth is 0 in a statement of a program, and higher in procedural code. */
	unsigned depth;
	bool has_execute;
	char table[SQL_NAME_MAX]; /* Names the table being created, unless on_commit is NULL. */
	const char *on_commit;
};

static void scan(struct effects *e, struct bytes text, bool is_standard, unsigned depth);

/* ---- words ----------------------------------------------------------------------------------- */

/* Returns whether the word is in `keywords`, a list that is separated by spaces. */
static bool is_any(struct bytes word, const char *keywords)
{
	size_t n;
	for (const char *p = keywords; *p != '\0'; p += n + (p[n] == ' ')) {
		n = strcspn(p, " ");
		if (n == word.size && n != 0 && strncasecmp((const char *)word.data, p, n) == 0)
			return true;
	}
	return false;
}

static struct bytes peek(struct sql_cursor cursor)
{
	return sql_next_word(&cursor);
}

/* Skips the next word if it is one of the keywords. */
static bool skip(struct sql_cursor *cursor, const char *keywords)
{
	bool is_there = is_any(peek(*cursor), keywords);
	if (is_there)
		(void)sql_next_word(cursor);
	return is_there;
}

static bool is_name(struct bytes word)
{
	return word.size != 0 && word.data[word.size - 1] != '\'' &&
		(isalpha(word.data[0]) || word.data[0] == '_' || word.data[0] == '"' ||
			word.data[0] >= 0x80);
}

/* Appends the content of a literal.  Returns false if the word is not a literal. */
static bool unquote(struct bytes word, struct buf *ret)
{
	if (word.size < 2)
		return false;
	const uint8_t *p = word.data, *last = p + word.size - 1;
	if (*p == '$') {
		const uint8_t *tag_end = memchr(p + 1, '$', word.size - 1);
		size_t n = tag_end != NULL ? (size_t)(tag_end - p) + 1 : word.size;
		if (2 * n <= word.size)
			buf_add(ret, p + n, word.size - 2 * n);
		return true;
	}
	bool has_escapes = (*p | 0x20) == 'e';
	p += has_escapes;
	if (*p != '\'')
		return false;
	for (p++; p < last; p++) {
		bool is_escape = has_escapes && *p == '\\';
		p += is_escape || *p == '\'';
		buf_add_byte(ret, is_escape && strchr("nrt", *p) != NULL ? '\n' : *p);
	}
	return true;
}

static void add_letters(struct dict *list, const char *name, const char *letters)
{
	dict_add_letters(list, list->buf.size < LIST_MAX ? name : "", letters);
}

void effects_keep_ascii(char *name)
{
	char *to = name;
	for (; *name != '\0'; name++)
		if ((unsigned char)*name < 0x80)
			*to++ = *name;
	*to = '\0';
}

static void add_call(struct effects *e, const char *kind, struct bytes word)
{
	char name[sizeof EFFECTS_TABLE + SQL_NAME_MAX];
	sql_name(word, stpcpy(name, kind));
	effects_keep_ascii(name);
	if (e->calls.buf.size >= LIST_MAX)
		e->flags |= EFFECT_MANY_CALLS;
	else if (dict_get(&e->calls, name) == NULL)
		dict_add(&e->calls, name, "");
}

/* Reads a qualified name, and returns its last part. */
static struct bytes read_qualified(struct sql_cursor *cursor)
{
	struct bytes name = sql_next_word(cursor);
	while (skip(cursor, "."))
		name = sql_next_word(cursor);
	return name;
}

/* ---- settings -------------------------------------------------------------------------------- */

static void add_setting(struct effects *e, const char *name, const char *letters)
{
	struct bytes word = bytes_str(name);
	/* Ignores inboxd's own settings, and settings that do not outlast the transaction. */
	if (strncasecmp(name, "inboxd.", 7) == 0 ||
		is_any(word,
			"seed transaction_isolation "
			"transaction_read_only transaction_deferrable"))
		return;
	add_letters(&e->settings, strchr(name, '%') == NULL ? name : "", letters);
	if (is_any(word, "session_authorization"))
		add_letters(&e->settings, "role", letters);
}

/* Appends the name of a setting, or nothing if a part is missing, as in 'SET app.' || name. */
static void read_setting_name(struct sql_cursor *cursor, struct buf *ret)
{
	static const struct {
		const char *word, *second, *name;
	} phrases[] = {{"TIME", "ZONE", "timezone"}, {"XML", "OPTION", "xmloption"},
		{"AUTHORIZATION", "", "session_authorization"}, {"SCHEMA", "", "search_path"},
		{"NAMES", "", "client_encoding"}};
	char part[SQL_NAME_MAX];
	for (struct bytes word; is_name(word = sql_next_word(cursor));) {
		sql_name(word, part);
		buf_add_str(ret, part);
		if (skip(cursor, ".")) {
			buf_add_byte(ret, '.');
			continue;
		}
		for (size_t i = 0; i < sizeof phrases / sizeof phrases[0]; i++) {
			if (is_any(buf_bytes(ret), phrases[i].word)) {
				(void)skip(cursor, phrases[i].second);
				buf_clear(ret);
				buf_add_str(ret, phrases[i].name);
			}
		}
		return;
	}
	buf_clear(ret);
}

/* Reads a SET or RESET statement. */
static void read_set(struct scan *s)
{
	struct sql_cursor cursor = s->cursor, ahead = s->cursor;
	AUTO(buf) struct buf name = {0}, letters = {0};
	bool is_local = skip(&ahead, "LOCAL") && !is_any(peek(ahead), ".");
	cursor = is_local ? ahead : cursor;
	for (ahead = cursor; skip(&ahead, "SESSION") && !is_any(peek(ahead), ".");)
		cursor = ahead;
	/* In dynamic SQL, the text that is inserted after SET may begin with LOCAL. */
	ahead = cursor;
	bool may_be_local =
		peek(ahead).size == 0 || (skip(&ahead, "%") && !is_any(peek(ahead), "I"));
	read_setting_name(&cursor, &name);
	buf_add_str(&letters, may_be_local && is_any(s->word, "SET") ? SETS_LOCAL : "");
	if (is_any(buf_bytes(&name), "constraints"))
		s->e->flags |= EFFECT_CONSTRAINTS;
	if (is_any(buf_bytes(&name), "constraints transaction characteristics"))
		return;
	if (is_any(buf_bytes(&name), "all"))
		buf_clear(&name);
	(void)skip(&cursor, "TO =");
	buf_add_str(&letters, is_local ? SETS_LOCAL : SETS_SESSION);
	buf_add_str(&letters, s->depth == 0 ? SETS_SURELY : "");
	if (is_any(s->word, "RESET") || skip(&cursor, "DEFAULT LOCAL"))
		buf_add_str(&letters, SETS_DEFAULT);
	add_setting(s->e, buf_str(&name), buf_str(&letters));
}

/* Reads an argument and the comma or parenthesis after it.  Appends its value if the argument is
 * one literal, TRUE, FALSE or parameter, with or without a cast. */
static void read_argument(struct sql_cursor *cursor, struct buf *ret)
{
	struct bytes word = sql_next_word(cursor);
	size_t parens = 0;
	bool is_plain = true;
	if (is_any(word, "$")) {
		word = sql_next_word(cursor);
		buf_addf(ret, "$%.*s", (int)word.size, (const char *)word.data);
	} else if (is_any(word, "TRUE FALSE")) {
		buf_add(ret, word.data, word.size);
	} else {
		is_plain = unquote(word, ret);
	}
	if (is_plain)
		word = sql_next_word(cursor);
	while (is_plain && is_any(word, ":") && skip(cursor, ":")) {
		do
			word = sql_next_word(cursor);
		while (is_name(word) || is_any(word, "."));
	}
	for (; word.size != 0 && (parens != 0 || !is_any(word, ", )"));
		word = sql_next_word(cursor)) {
		buf_clear(ret);
		parens += is_any(word, "( [");
		parens -= parens != 0 && is_any(word, ") ]");
	}
}

/* is_local is the third argument of set_config, as text or as the byte of a binary parameter. */
static const char *scope_of(struct bytes is_local)
{
	if (is_any(is_local, "true t on yes y 1 \1"))
		return SETS_LOCAL;
	bool is_false = is_any(is_local, "false f off no n 0") ||
		(is_local.size == 1 && is_local.data[0] == 0);
	return is_false ? SETS_SESSION : SETS_LOCAL SETS_SESSION;
}

static void add_set_config(struct effects *e, const char *name, struct bytes is_local, bool is_sure)
{
	add_setting(e, name, scope_of(is_local));
	if (is_sure)
		add_setting(e, name, SETS_SURELY);
}

static void read_set_config(struct scan *s)
{
	struct sql_cursor cursor = s->cursor;
	AUTO(buf) struct buf name = {0}, value = {0}, is_local = {0};
	if (!skip(&cursor, "("))
		return;
	read_argument(&cursor, &name);
	const bool resets = is_any(peek(cursor), "NULL") && buf_str(&name)[0] != '$';
	read_argument(&cursor, &value);
	read_argument(&cursor, &is_local);
	if (resets)
		add_setting(s->e, buf_str(&name), SETS_DEFAULT);
	bool is_bound = buf_str(&name)[0] == '$' || buf_str(&is_local)[0] == '$';
	if (is_bound && s->depth == 0 && s->e->bound.buf.size < LIST_MAX)
		dict_add(&s->e->bound, buf_str(&name), buf_str(&is_local));
	else
		add_set_config(s->e, buf_str(&name)[0] != '$' ? buf_str(&name) : "",
			buf_bytes(&is_local), s->depth == 0 && !resets);
}

/* Returns the value of an argument, which may be like "$1".  An unknown value is absent. */
static struct bytes value_of(const char *argument, struct bytes parameters)
{
	struct reader in = reader_of(parameters);
	struct bytes value = {0};
	if (argument[0] != '$')
		return bytes_str(argument);
	(void)reader_bytes(&in, 2 * (size_t)reader_u16(&in)); /* Skips Bind's format codes. */
	unsigned long number = strtoul(argument + 1, NULL, 10), n = reader_u16(&in);
	for (unsigned long i = 0; i < number && number <= n; i++) {
		uint32_t size = reader_u32(&in);
		value = size != UINT32_MAX ? reader_bytes(&in, size) : bytes_of(NULL, 0);
	}
	return value;
}

/* ---- tables ---------------------------------------------------------------------------------- */

static void read_create(struct scan *s)
{
	struct sql_cursor cursor = s->cursor;
	bool is_temporary = false;
	while (skip(&cursor, "OR REPLACE GLOBAL LOCAL UNLOGGED"))
		continue;
	is_temporary = skip(&cursor, "TEMP TEMPORARY");
	s->e->flags |= EFFECT_WRITES | EFFECT_CREATES | (is_temporary ? 0 : EFFECT_DEFINES);
	if (!skip(&cursor, "TABLE"))
		return;
	while (skip(&cursor, "IF NOT EXISTS"))
		continue;
	struct bytes name = read_qualified(&cursor);
	/* The name may be completed at run time: format('… t_%s', n), or '… t_' || n. */
	bool is_whole = is_name(name) && peek(cursor).size != 0 && !is_any(peek(cursor), "%");
	sql_name(is_whole ? name : bytes_str(""), s->table);
	effects_keep_ascii(s->table);
	s->on_commit = ON_COMMIT_PRESERVE;
}

static void end_statement(struct scan *s)
{
	if (s->on_commit != NULL)
		add_letters(&s->e->tables, s->table, s->on_commit);
	s->on_commit = NULL;
	s->table[0] = '\0';
}

static void read_commit(struct scan *s)
{
	struct bytes action = peek(s->cursor);
	if (is_any(s->before, "ON") && is_any(action, "DROP DELETE"))
		s->on_commit = is_any(action, "DROP") ? ON_COMMIT_DROP : ON_COMMIT_DELETE;
}

/* ---- other words ----------------------------------------------------------------------------- */

/* Notes the target table of INSERT, UPDATE and the like, because its triggers run. */
static void read_target(struct scan *s, struct sql_cursor cursor)
{
	while (skip(&cursor, "INTO FROM ONLY"))
		continue;
	struct bytes name = read_qualified(&cursor);
	s->e->flags |= EFFECT_WRITES | (is_name(name) ? 0 : EFFECT_WRITES_ANY);
	if (is_name(name))
		add_call(s->e, EFFECTS_TABLE, name);
}

/* After THEN in a MERGE no table is named: the target is that of the MERGE. */
static void read_write(struct scan *s)
{
	if (!is_any(s->before, "THEN") || s->depth != 0)
		read_target(s, s->cursor);
}

static void read_update(struct scan *s)
{
	if (is_any(s->before, "FOR KEY"))
		s->e->flags |= EFFECT_LOCKS_ROWS;
	else
		read_write(s);
}

static void read_share(struct scan *s)
{
	s->e->flags |= is_any(s->before, "FOR KEY") ? EFFECT_LOCKS_ROWS : 0;
}

static void read_from(struct scan *s)
{
	struct sql_cursor behind_verb = s->cursor;
	behind_verb.at = (size_t)(s->verb.data + s->verb.size - s->cursor.text.data);
	if (s->parens == 0 && is_any(s->verb, "COPY"))
		read_target(s, behind_verb);
}

/* Outside of procedural code, SELECT … INTO creates a table. */
static void read_into(struct scan *s)
{
	if (s->depth == 0 && !is_any(s->before, "INSERT MERGE"))
		s->e->flags |= EFFECT_WRITES | EFFECT_CREATES |
			(is_any(peek(s->cursor), "TEMP TEMPORARY") ? 0 : EFFECT_DEFINES);
}

static void read_condition(struct scan *s)
{
	s->e->is_conditional = true;
}

static void read_execute(struct scan *s)
{
	s->has_execute = s->depth != 0;
	s->e->flags |= s->has_execute ? EFFECT_RUNS_TEXT | EFFECT_WRITES | EFFECT_WRITES_ANY : 0;
}

/* Reads a word that may be the condition of an exception handler. */
static void read_caught(struct scan *s)
{
	const bool is_general = is_any(s->word, "others integrity_constraint_violation") ||
		(is_any(s->word, "sqlstate") && bytes_match(peek(s->cursor), "'23*"));
	if (is_general || is_any(s->word, "foreign_key_violation"))
		s->e->flags |= EFFECT_CATCHES_FOREIGN_KEY;
	if (is_general || is_any(s->word, "unique_violation exclusion_violation"))
		s->e->flags |= EFFECT_CATCHES_UNIQUE;
}

#define DEFINES (EFFECT_DEFINES | EFFECT_WRITES)

static const struct keyword {
	const char *word;
	bool is_verb; /* The keyword counts only as the first word of a statement. */
	unsigned flags;
	void (*read)(struct scan *s);
} keywords[] = {
	{"alter", true, DEFINES | EFFECT_CREATES, NULL},
	{"case", false, 0, read_condition},
	{"close", true, EFFECT_CURSORS, NULL},
	{"comment", true, DEFINES, NULL},
	{"commit", false, 0, read_commit},
	{"create", true, 0, read_create},
	{"ctid", false, EFFECT_UNCOUNTED, NULL},
	{"currval", false, EFFECT_LASTVAL, NULL},
	{"cursor", false, EFFECT_CURSORS, NULL},
	{"delete", false, 0, read_write},
	{"drop", true, DEFINES | EFFECT_CREATES, NULL},
	{"execute", false, 0, read_execute},
	{"from", false, 0, read_from},
	{"grant", true, DEFINES, NULL},
	{"insert", false, 0, read_write},
	{"into", false, 0, read_into},
	{"lastval", false, EFFECT_LASTVAL, NULL},
	{"lo_creat", false, DEFINES, NULL},
	{"lo_create", false, DEFINES, NULL},
	{"lo_from_bytea", false, DEFINES, NULL},
	{"lo_import", false, DEFINES, NULL},
	{"lo_put", false, DEFINES, NULL},
	{"lo_unlink", false, DEFINES, NULL},
	{"lock", true, EFFECT_LOCKS_TABLE, NULL},
	{"lowrite", false, DEFINES, NULL},
	{"merge", false, 0, read_write},
	{"nextval", false, EFFECT_WRITES, NULL},
	{"notify", true, EFFECT_NOTIFIES, NULL},
	{"open", true, EFFECT_CURSORS, NULL},
	{"pg_advisory_lock", false, EFFECT_SESSION_LOCK, NULL},
	{"pg_advisory_lock_shared", false, EFFECT_SESSION_LOCK, NULL},
	{"pg_advisory_unlock", false, EFFECT_UNLOCKS, NULL},
	{"pg_advisory_unlock_all", false, EFFECT_UNLOCKS, NULL},
	{"pg_advisory_unlock_shared", false, EFFECT_UNLOCKS, NULL},
	{"pg_advisory_xact_lock", false, EFFECT_XACT_LOCK, NULL},
	{"pg_advisory_xact_lock_shared", false, EFFECT_XACT_LOCK, NULL},
	{"pg_notify", false, EFFECT_NOTIFIES, NULL},
	{"pg_try_advisory_lock", false, EFFECT_SESSION_LOCK, NULL},
	{"pg_try_advisory_lock_shared", false, EFFECT_SESSION_LOCK, NULL},
	{"pg_try_advisory_xact_lock", false, EFFECT_XACT_LOCK, NULL},
	{"pg_try_advisory_xact_lock_shared", false, EFFECT_XACT_LOCK, NULL},
	{"refresh", true, DEFINES, NULL},
	{"reset", true, 0, read_set},
	{"revoke", true, DEFINES, NULL},
	{"set", true, 0, read_set},
	{"set_config", false, 0, read_set_config},
	{"setval", false, EFFECT_WRITES, NULL},
	{"share", false, 0, read_share},
	{"truncate", true, DEFINES | EFFECT_WRITES_ANY, NULL},
	{"update", false, 0, read_update},
	{"where", false, 0, read_condition},
};

static int by_word(const void *name, const void *keyword)
{
	return strcmp(name, ((const struct keyword *)keyword)->word);
}

static void read_name(struct scan *s)
{
	char name[SQL_NAME_MAX];
	sql_name(s->word, name);
	if (name[0] == 'p' && strncmp(name, "pg_stat", 7) == 0)
		s->e->flags |= EFFECT_STATISTICS;
	if (s->depth != 0 && is_any(s->before, "WHEN OR"))
		read_caught(s);
	const struct keyword *k = bsearch(
		name, keywords, sizeof keywords / sizeof keywords[0], sizeof keywords[0], by_word);
	if (k == NULL || (k->is_verb && s->word.data != s->verb.data))
		return;
	s->e->flags |= k->flags;
	if (k->read != NULL)
		k->read(s);
}

/* ---- texts ----------------------------------------------------------------------------------- */

/* Scans the literals of a text as code, except for the messages of RAISE.  A literal that follows
 * the operator || does not begin a statement. */
static void scan_literals(struct effects *e, struct sql_cursor cursor, unsigned depth)
{
	AUTO(buf) struct buf code = {0};
	bool is_message = false;
	for (struct bytes word, before = {0}; (word = sql_next_word(&cursor)).size != 0;
		before = word) {
		is_message = is_any(word, "RAISE") || (is_message && !is_any(word, ";"));
		buf_clear(&code);
		buf_add_str(&code, is_any(before, "|") ? "- " : "");
		if (!is_message && unquote(word, &code))
			scan(e, bytes_of(buf_str(&code), code.size), true, depth);
	}
}

static bool begins_statement(const struct scan *s)
{
	return s->before.size == 0 ||
		(s->depth != 0 && is_any(s->before, "; BEGIN ATOMIC THEN ELSE LOOP"));
}

/* NOLINTNEXTLINE(misc-no-recursion): up to DEPTH_MAX */
static void scan(struct effects *e, struct bytes text, bool is_standard, unsigned depth)
{
	const struct sql_cursor start = {.text = text, .is_standard = is_standard};
	struct scan s = {.e = e, .cursor = start, .depth = depth};
	for (; (s.word = sql_next_word(&s.cursor)).size != 0; s.before = s.word) {
		uint8_t first = s.word.data[0];
		if (begins_statement(&s))
			s.verb = s.word;
		if (first == '(' && is_name(s.before))
			add_call(e, "", s.before);
		else if (first == ';')
			end_statement(&s);
		else if (is_name(s.word))
			read_name(&s);
		s.parens += first == '(';
		s.parens -= first == ')' && s.parens != 0;
	}
	end_statement(&s);
	if (depth < DEPTH_MAX && (s.has_execute || is_any(peek(start), "DO")))
		scan_literals(e, start, depth + 1);
}

void effects_of_statement(struct effects *e, struct bytes text, bool is_standard)
{
	scan(e, text, is_standard, 0);
}

void effects_of_function(struct effects *e, struct bytes source)
{
	scan(e, bytes_or_empty(source), true, 1);
}

/* ---- lists of effects ------------------------------------------------------------------------ */

void effects_add(struct effects *e, const struct effects *from, struct bytes parameters)
{
	e->flags |= from->flags;
	DICT_EACH (&from->settings, p) {
		for (const char *letter = p.value; *letter != '\0'; letter++)
			if (*letter != *SETS_SURELY || !from->is_conditional)
				add_letters(&e->settings, p.name, (const char[]){*letter, '\0'});
	}
	DICT_EACH (&from->tables, p) {
		add_letters(&e->tables, p.name, p.value);
	}
	DICT_EACH (&from->bound, p) {
		struct bytes given = bytes_or_empty(value_of(p.name, parameters));
		AUTO(free) char *name = xstrndup((const char *)given.data, given.size);
		add_set_config(e, name, value_of(p.value, parameters), !from->is_conditional);
	}
}

void effects_copy(struct effects *to, const struct effects *from)
{
	to->flags = from->flags;
	to->is_conditional = from->is_conditional;
	dict_copy(&to->settings, &from->settings);
	dict_copy(&to->tables, &from->tables);
	dict_copy(&to->calls, &from->calls);
	dict_copy(&to->bound, &from->bound);
}

void effects_done(struct effects *e)
{
	e->flags = 0;
	e->is_conditional = false;
	dict_done(&e->settings);
	dict_done(&e->tables);
	dict_done(&e->calls);
	dict_done(&e->bound);
}
