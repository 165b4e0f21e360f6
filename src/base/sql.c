/* SPDX-License-Identifier: MIT */
/* Words are those of PostgreSQL's src/backend/parser/scan.l; statements end as in psqlscan.l, which
 * its clients use. */
#include "base/sql.h"

#include "base/utf8.h"

#include <strings.h>

static bool is_space(uint8_t c)
{
	return c == ' ' || (c >= '\t' && c <= '\r');
}

static bool is_digit(uint8_t c)
{
	return c >= '0' && c <= '9';
}

static bool begins_word(uint8_t c)
{
	return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || c >= 0x80;
}

static bool is_at(const uint8_t *p, const uint8_t *end, const char two[2])
{
	return end - p >= 2 && p[0] == (uint8_t)two[0] && p[1] == (uint8_t)two[1];
}

/* Skips white space and comments that end with their line. */
static const uint8_t *skip_lines(const uint8_t *p, const uint8_t *end, bool *ret_has_newline)
{
	bool is_comment = false;
	*ret_has_newline = false;
	for (; p < end; p++) {
		if (*p == '\n' || *p == '\r') {
			*ret_has_newline = true;
			is_comment = false;
		} else if (!is_comment && is_at(p, end, "--")) {
			is_comment = true;
		} else if (!is_comment && !is_space(*p)) {
			break;
		}
	}
	return p;
}

static const uint8_t *skip_comment(const uint8_t *p, const uint8_t *end)
{
	size_t depth = 0;
	do {
		bool opens = is_at(p, end, "/*"), closes = is_at(p, end, "*/");
		depth = depth + opens - closes;
		p += opens || closes ? 2 : 1;
	} while (depth != 0 && p < end);
	return p;
}

static const uint8_t *skip_blanks(const uint8_t *p, const uint8_t *end)
{
	bool has_newline;
	while (is_at(p = skip_lines(p, end, &has_newline), end, "/*"))
		p = skip_comment(p, end);
	return p;
}

/* p is after the opening quote; returns the position after the closing one. */
static const uint8_t *skip_name(const uint8_t *p, const uint8_t *end)
{
	while (p < end && (*p != '"' || is_at(p, end, "\"\"")))
		p += *p == '"' ? 2 : 1;
	return p < end ? p + 1 : end;
}

/* The same for a literal.  It continues if another one follows on a later line, with only comments
 * between them. */
static const uint8_t *skip_literal(const uint8_t *p, const uint8_t *end, bool has_escapes)
{
	while (p < end) {
		if (is_at(p, end, "''") || (has_escapes && *p == '\\' && end - p >= 2)) {
			p += 2;
		} else if (*p++ == '\'') {
			bool has_newline;
			const uint8_t *next = skip_lines(p, end, &has_newline);
			if (!has_newline || next == end || *next != '\'')
				break;
			p = next + 1;
		}
	}
	return p;
}

/* Skips $tag$ … $tag$, or else the dollar sign alone. */
static const uint8_t *skip_dollar(const uint8_t *p, const uint8_t *end)
{
	const uint8_t *tag = p++;
	if (p < end && begins_word(*p))
		while (p < end && (begins_word(*p) || is_digit(*p)))
			p++;
	if (p == end || *p != '$')
		return tag + 1;
	size_t n = (size_t)(++p - tag);
	const uint8_t *close = memmem(p, (size_t)(end - p), tag, n);
	return close != NULL ? close + n : end;
}

static const uint8_t *skip_word(const uint8_t *p, const uint8_t *end, bool is_standard)
{
	uint8_t first = *p | 0x20;
	if (*p == '"')
		return skip_name(p + 1, end);
	if (*p == '\'')
		return skip_literal(p + 1, end, !is_standard);
	if (*p == '$')
		return skip_dollar(p, end);
	if ((first == 'e' || first == 'b' || first == 'x') && end - p >= 2 && p[1] == '\'')
		return skip_literal(p + 2, end, first == 'e');
	if (first == 'u' && is_at(p + 1, end, "&'"))
		return skip_literal(p + 3, end, false);
	if (first == 'u' && is_at(p + 1, end, "&\""))
		return skip_name(p + 3, end);
	if (begins_word(*p)) {
		while (p < end && (begins_word(*p) || is_digit(*p) || *p == '$'))
			p++;
		return p;
	}
	if (!is_digit(*p))
		return p + 1;
	while (p < end && is_digit(*p)) /* 1e'…' is a number and a literal */
		p++;
	return p;
}

static bool is_keyword(struct bytes word, const char *keyword, size_t n)
{
	return word.size == n && strncasecmp((const char *)word.data, keyword, n) == 0;
}
#define IS(word, keyword) is_keyword(word, keyword, sizeof(keyword) - 1)

/* Whether the words from number i on fit a pattern.  In a pattern [WORD] may be missing, and is
 * taken as a name if nothing follows it; a word in lower case is a name, which may be quoted; @ is
 * any name, which goes to *ret_name. */
static bool has_at(
	const struct sql_statement *s, size_t i, const char *pattern, struct bytes *ret_name)
{
	size_t n;
	for (const char *p = pattern; *p != '\0'; p += n + (p[n] == ' ')) {
		struct bytes word = i < s->n_words ? s->words[i] : bytes_str("");
		n = strcspn(p, " ");
		if (*p == '[') {
			i += is_keyword(word, p + 1, n - 2) && i + 1 < s->n_words;
			continue;
		}
		if (*p >= 'a' && word.size >= 2 && word.data[0] == '"')
			word = bytes_of(word.data + 1, word.size - 2);
		if (*p == '@' && ret_name != NULL)
			*ret_name = word;
		else if (!is_keyword(word, p, n))
			return false;
		i++;
	}
	return true;
}

/* The first pattern that fits decides; most statements begin with a letter that no pattern has. */
static void set_verb(struct sql_statement *s)
{
	static const struct {
		const char *pattern;
		enum sql_verb verb;
	} verbs[] = {
		{"BEGIN", SQL_VERB_BEGIN},
		{"START TRANSACTION", SQL_VERB_BEGIN},
		{"COMMIT PREPARED", SQL_VERB_FINISH_PREPARED},
		{"COMMIT", SQL_VERB_COMMIT},
		{"END", SQL_VERB_COMMIT},
		{"ROLLBACK PREPARED", SQL_VERB_FINISH_PREPARED},
		{"ROLLBACK [WORK] [TRANSACTION] TO [SAVEPOINT] @", SQL_VERB_ROLLBACK_TO},
		{"ROLLBACK", SQL_VERB_ROLLBACK},
		{"ABORT", SQL_VERB_ROLLBACK},
		{"SAVEPOINT @", SQL_VERB_SAVEPOINT},
		{"RELEASE [SAVEPOINT] @", SQL_VERB_RELEASE},
		{"SET [LOCAL] [SESSION] TRANSACTION", SQL_VERB_SET_TRANSACTION},
		{"SET [LOCAL] [SESSION] CHARACTERISTICS", SQL_VERB_SET_TRANSACTION},
		{"SET [LOCAL] [SESSION] transaction_isolation", SQL_VERB_SET_TRANSACTION},
		{"SET [LOCAL] [SESSION] transaction_read_only", SQL_VERB_SET_TRANSACTION},
		{"SET [LOCAL] [SESSION] transaction_deferrable", SQL_VERB_SET_TRANSACTION},
		{"SET CONSTRAINTS", SQL_VERB_SET_CONSTRAINTS},
		{"SET [LOCAL] [SESSION] @", SQL_VERB_SET},
		{"RESET ALL", SQL_VERB_RESET},
		{"RESET @", SQL_VERB_RESET},
		{"PREPARE TRANSACTION", SQL_VERB_PREPARE_TRANSACTION},
		{"PREPARE @", SQL_VERB_PREPARE},
		{"EXECUTE @", SQL_VERB_EXECUTE},
		{"DEALLOCATE [PREPARE] ALL", SQL_VERB_DEALLOCATE},
		{"DEALLOCATE [PREPARE] @", SQL_VERB_DEALLOCATE},
		{"DECLARE @", SQL_VERB_DECLARE},
		{"DISCARD", SQL_VERB_DISCARD},
		{"LISTEN", SQL_VERB_LISTEN},
		{"UNLISTEN", SQL_VERB_UNLISTEN},
		{"LOAD", SQL_VERB_LOAD},
		{"COPY", SQL_VERB_COPY},
	};
	s->verb = SQL_VERB_OTHER;
	s->name = (struct bytes){0};
	if (s->n_words == 0)
		return;
	char first = (char)(s->words[0].data[0] & ~0x20);
	for (size_t i = 0; i < sizeof verbs / sizeof verbs[0]; i++) {
		if (verbs[i].pattern[0] == first && has_at(s, 0, verbs[i].pattern, &s->name)) {
			s->verb = verbs[i].verb;
			return;
		}
	}
}

static bool makes_routine(const struct sql_statement *s)
{
	return has_at(s, 0, "CREATE [OR] [REPLACE] FUNCTION", NULL) ||
		has_at(s, 0, "CREATE [OR] [REPLACE] PROCEDURE", NULL);
}

bool sql_next(struct sql_cursor *c, struct sql_statement *ret)
{
	const uint8_t *text = c->text.data, *end = text + c->text.size, *next;
	size_t parens = 0, blocks = 0; /* BEGIN ATOMIC and CASE inside it, up to their END */
	struct bytes before = {0};

	ret->n_words = 0;
	ret->begin = c->at;
	for (const uint8_t *p = skip_blanks(text + c->at, end); p < end;
		p = skip_blanks(next, end)) {
		next = skip_word(p, end, c->is_standard);
		if (*p == ';' && parens == 0 && blocks == 0) {
			c->at = (size_t)(next - text);
			if (ret->n_words != 0) {
				ret->end = (size_t)(p - text);
				set_verb(ret);
				return true;
			}
			ret->begin = c->at;
			continue;
		}
		struct bytes word = bytes_of(p, (size_t)(next - p));
		if (*p == '(') {
			parens++;
		} else if (*p == ')') {
			parens -= parens != 0;
		} else if (parens == 0 && blocks == 0) {
			blocks = IS(word, "ATOMIC") && IS(before, "BEGIN") && makes_routine(ret);
		} else if (parens == 0 && !IS(before, "AS") && !IS(before, ".")) {
			blocks += IS(word, "CASE");
			blocks -= IS(word, "END");
		}
		if (ret->n_words < SQL_WORDS_MAX)
			ret->words[ret->n_words++] = word;
		before = word;
	}
	c->at = ret->end = c->text.size;
	set_verb(ret);
	return ret->n_words != 0;
}

struct bytes sql_next_word(struct sql_cursor *c)
{
	const uint8_t *text = c->text.data, *end = text + c->text.size;
	const uint8_t *p = skip_blanks(text + c->at, end);
	const uint8_t *next = p < end ? skip_word(p, end, c->is_standard) : p;
	c->at = (size_t)(next - text);
	return bytes_of(p, (size_t)(next - p));
}

bool sql_has(const struct sql_statement *s, const char *keywords)
{
	for (size_t i = 0; i < s->n_words; i++)
		if (has_at(s, i, keywords, NULL))
			return true;
	return false;
}

void sql_name(struct bytes name, char ret[SQL_NAME_MAX])
{
	char buf[SQL_NAME_MAX + 4]; /* a whole character more than is kept */
	size_t n = 0;
	bool is_quoted = name.size != 0 && name.data[name.size - 1] == '"';
	bool is_bare = is_quoted && name.data[0] == '"'; /* U&"…" stays as it is */
	for (size_t i = is_bare; i + is_bare < name.size && n < sizeof buf; i++) {
		char c = (char)name.data[i];
		buf[n++] = !is_quoted && c >= 'A' && c <= 'Z' ? (char)(c | 0x20) : c;
		i += is_bare && c == '"';
	}
	n = utf8_cut(bytes_of(buf, n), SQL_NAME_MAX - 1);
	memcpy(ret, buf, n);
	ret[n] = '\0';
}

/* A backslash may hide a letter, and in a range or an array, quotes may split a word. */
bool sql_names_present(struct bytes value)
{
	static const char *const words[] = {"now", "today", "tomorrow", "yesterday"};
	char word[sizeof "yesterday"];
	size_t n = 0;
	for (size_t at = 0; at <= value.size; at++) {
		const uint8_t c = at < value.size ? value.data[at] : ' ', lower = c | ' ';
		if (c == '\\')
			return true;
		if (lower >= 'a' && lower <= 'z') {
			if (n < sizeof word)
				word[n++] = (char)lower;
		} else if (c != '"') {
			for (size_t i = 0; n >= 3 && i < sizeof words / sizeof words[0]; i++)
				if (bytes_equal(bytes_of(word, n), bytes_str(words[i])))
					return true;
			n = 0;
		}
	}
	return false;
}

/* U&'…' has escapes of its own choice, and a literal may go on in the next line. */
static bool is_spelt_out(struct bytes literal)
{
	return (literal.data[0] | ' ') != 'u' && memchr(literal.data, '\n', literal.size) == NULL &&
		memchr(literal.data, '\r', literal.size) == NULL;
}

bool sql_has_present_literal(const char *sql)
{
	struct sql_cursor c = {.text = bytes_str(sql), .is_standard = true};
	for (struct bytes word; (word = sql_next_word(&c)).size != 0;)
		if (strchr("'$", word.data[word.size - 1]) != NULL &&
			(!is_spelt_out(word) || sql_names_present(word)))
			return true;
	return false;
}
