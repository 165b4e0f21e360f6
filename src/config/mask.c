/* SPDX-License-Identifier: MIT */
/* Finding passwords by the text around them: it must also work on a file that cannot be parsed,
 * because errors show its lines. */
#include "config/mask.h"

#include "config/scalar.h"

#include <stdlib.h>
#include <strings.h>

#define NAME SCALAR_LETTERS "0123456789_-"

static bool ends_as_secret(const char *name, size_t n)
{
	static const char *const endings[] = {"password", "passwd", "passphrase", "pwd", "secret",
		"token", "api_key", "apikey", "private_key", "credential", "credentials",
		"authorization", "api-key", "cookie"};
	for (size_t i = 0; i < sizeof endings / sizeof endings[0]; i++) {
		size_t m = strlen(endings[i]);
		if (n >= m && strncasecmp(name + n - m, endings[i], m) == 0)
			return true;
	}
	return false;
}

bool mask_is_secret_name(const char *name)
{
	return ends_as_secret(name, strlen(name));
}

static void overwrite(char *from, const char *to)
{
	for (; from < to && *from != '\0'; from++)
		if (*from != '\n')
			*from = MASK_BYTE;
}

/* The word that contains a URI; it may contain "://" many times, and is searched once. */
struct word {
	char *end;
	char *last_at; /* its last '@'; NULL: none */
};

/* text: after "://".  A password may contain any character that should have been escaped: it ends
 * at the last '@' of the word, or of the line if the word has none and no port follows the colon.
 */
static void mask_userinfo(char *text, struct word *word)
{
	enum { REACH = 4096 }; /* of the line, so that no text takes long */
	if (text >= word->end) {
		word->end = text + strcspn(text, " \t\n");
		word->last_at = memrchr(text, '@', (size_t)(word->end - text));
	}
	char *host = word->last_at != NULL && word->last_at >= text ? word->last_at : word->end;
	char *colon = memchr(text, ':', (size_t)(host - text));
	if (colon == NULL)
		return;
	if (host == word->end) {
		const char *port = colon + 1 + strspn(colon + 1, "0123456789");
		if (*text == '[' || memchr(text, '/', (size_t)(colon - text)) != NULL ||
			strchr("/?,\"'})] \t\n", *port) != NULL)
			return;
		size_t rest = strcspn(host, "\n");
		rest = rest < REACH ? rest : REACH;
		char *at = memrchr(host, '@', rest);
		host = at != NULL ? at : host + rest;
	}
	overwrite(colon + 1, host);
}

/* The closing quote, or the end of the text; a backslash escapes the next character, which is wrong
 * only for YAML's single quotes and masks more there. */
static char *quoted_end(char *quote)
{
	char *end = quote + 1;
	while (*end != '\0' && *end != *quote)
		end += *end == '\\' && end[1] != '\0' ? 2 : 1;
	return end;
}

/* value: after the '=' of a conninfo or of a URI's parameter.  In a YAML file quotes may be doubled
 * or escaped once more: there a quoted value is the rest of the line. */
static void mask_conninfo_value(char *value, bool is_parameter, bool is_yaml)
{
	value += strspn(value, " \t");
	char *end = value;
	if (*value == '\'' && !is_yaml) {
		end = quoted_end(value);
		end += *end != '\0';
		if (strchr(" \t\n", *end) == NULL) /* a quote in the password was not escaped */
			end += strlen(end);
	} else if (*value == '\'') {
		end = value + strcspn(value, "\n");
	} else {
		while (strchr(is_parameter ? "& \t\n" : " \t\n", *end) == NULL)
			end += *end == '\\' && end[1] != '\0' ? 2 : 1;
	}
	overwrite(value, end);
}

/* value: after the ':' of a YAML key.  Unless it is quoted or in braces, lines that are indented
 * deeper than the key's line belong to it. */
static void mask_yaml_value(const char *line, const char *key, char *value)
{
	value += strspn(value, " \t");
	char *end = value + strcspn(value, "\n");
	if (*value == '"' || *value == '\'')
		end = quoted_end(value);
	else if (memchr(line, '{', (size_t)(key - line)) != NULL)
		end = value + strcspn(value, ",}\n");
	else
		while (*end != '\0') {
			char *next = end + 1 + strspn(end + 1, " \t");
			if (strchr("\n", *next) == NULL &&
				next - end - 1 <= (ptrdiff_t)strspn(line, " \t"))
				break;
			end = next + strcspn(next, "\n");
		}
	overwrite(value, end);
}

static void mask_text(char *text, bool is_yaml)
{
	struct word word = {.end = text};
	const char *line = text;
	for (char *p = text; *p != '\0'; p++) {
		size_t n = strspn(p, NAME);
		if (*p == '\n')
			line = p + 1;
		if (strncmp(p, "://", 3) == 0)
			mask_userinfo(p + 3, &word);
		if (n == 0)
			continue;
		char *name = p, *end = p + n;
		p = end - 1;
		if (!ends_as_secret(name, n))
			continue;
		end += *end == '"' || *end == '\'';
		end += strspn(end, " \t");
		if (*end == '=')
			mask_conninfo_value(
				end + 1, name > text && strchr("?&", name[-1]) != NULL, is_yaml);
		else if (is_yaml && *end == ':')
			mask_yaml_value(line, name, end + 1);
	}
}

void mask_file(char *text)
{
	mask_text(text, true);
}

void mask_more(const char *text, const char *hidden, struct buf *out)
{
	char *masked = xstrdup(text);
	mask_text(masked, false);
	for (size_t i = 0; masked[i] != '\0'; i++) {
		if (hidden[i] == MASK_BYTE)
			masked[i] = MASK_BYTE;
		if (masked[i] != MASK_BYTE || text[i] == MASK_BYTE)
			buf_add_byte(out, (uint8_t)masked[i]);
		else if (i == 0 || masked[i - 1] != MASK_BYTE)
			buf_add_str(out, MASK);
	}
	free(masked);
}
