/* SPDX-License-Identifier: MIT */
/* Checks a file's bytes, and translates libyaml's errors.  libyaml says what its
 * scanner expected; an operator needs to know which quote, bracket or indentation is wrong. */
#include "config/text.h"

#include "base/utf8.h"

bool text_decode(struct bytes text, struct buf *out)
{
	if (utf16_has_mark(text))
		return false;
	text = utf8_without_mark(text);
	buf_add(out, text.data, text.size);
	return true;
}

void text_unify_line_ends(struct buf *text)
{
	size_t n = 0;
	for (size_t i = 0; i < text->size; i++) {
		const bool is_return = text->data[i] == '\r';
		text->data[n++] = is_return ? '\n' : text->data[i];
		if (is_return && i + 1 < text->size && text->data[i + 1] == '\n')
			i++;
	}
	text->size = n;
}

bool text_check(const struct diag_file *file, struct diags *d)
{
	struct place at = {.file = file, .line = 1, .column = 1};
	const uint8_t *p = (const uint8_t *)file->text, *end = p + file->size;
	for (size_t n; p < end; p += n, at.column++) {
		uint32_t code;
		n = utf8_decode(p, (size_t)(end - p), &code);
		if (n == 0)
			return diag_add(d, at,
				"a byte that is not UTF-8 (0x%02X)\n"
				"save the file as UTF-8; in vim: \":set fileencoding=utf-8\"",
				p[0]);
		if (code == 0)
			return diag_add(d, at,
				"a NUL byte: this is not a text file\n"
				"is it the right file, and saved as UTF-8 (not UTF-16)?");
		if (code == 0x85 || code == 0x2028 || code == 0x2029)
			return diag_add(d, at,
				"an invisible character that ends the line (0x%02X)\n"
				"remove it, or write \"\\u…\" inside double quotes if it is meant",
				code);
		if ((code < 0x20 && code != '\t' && code != '\n') ||
			(code >= 0x7f && code < 0xa0) || code == 0xfeff || code == 0xfffe ||
			code == 0xffff)
			return diag_add(d, at,
				"a control character (0x%02X)\n"
				"write \"\\x…\" inside double quotes if it is meant",
				code);
		if (code == '\n')
			at = (struct place){.file = file, .line = at.line + 1};
	}
	return true;
}

struct translation {
	const char *problem; /* beginning of libyaml's text */
	bool at_context;     /* the mistake is where the thing began */
	const char *text;
	const char *hint;
};

static const struct translation translations[] = {
	{"found unexpected end of stream", true, "this quote is never closed",
		"close it; a quote inside single quotes is doubled, inside "
		"double quotes written \\\""},
	{"found unexpected document indicator", true, "this quote is never closed",
		"close it before the \"---\" or \"...\""},
	{"did not find expected ',' or ']'", true, "this list is not closed, or lacks a comma",
		"write [a, b]; a string with a comma, colon, bracket or ${NAME} inside must be "
		"quoted"},
	{"did not find expected ',' or '}'", true, "this map is not closed, or lacks a comma",
		"write {a: 1, b: 2}; a string with a comma, colon, bracket or ${NAME} inside must "
		"be quoted"},
	{"mapping values are not allowed", false, "a colon is not expected here",
		"a string with \": \" inside must be quoted; or the line is indented too deep"},
	{"found unexpected ':'", false, "a colon is not expected here",
		"a string with a colon inside brackets must be quoted"},
	{"could not find expected ':'", false, "the name before this place has no colon",
		"write \"name: value\", with a space after the colon"},
	{"did not find expected node content", false,
		"a value is missing here, or a bracket is not closed",
		"write \"\" for an empty text; {a: 1} and [a, b] end with their brackets"},
	{"did not find expected key", false, "no option can begin here",
		"the names of one map begin in the same column; a value that continues after its "
		"closing quote must be quoted as a whole"},
	{"did not find expected '-' indicator", false, "an item of a list is expected here",
		"all items of one list begin with \"- \" in the same column"},
	{"block sequence entries are not allowed", false, "a list cannot begin here",
		"put the \"- \" into a line of its own; a string that begins with it must be "
		"quoted"},
	{"found unknown escape character", false, "no such escape inside double quotes",
		"write a backslash as \\\\, or use single quotes"},
	{"found character that cannot start any token", false,
		"a value cannot begin with this character", "put the string in quotes"},
	{"did not find expected alphabetic or numeric character", false,
		"a string cannot begin with \"*\" or \"&\"", "put the string in quotes"},
	{"found undefined tag handle", false, "tags are not read",
		"a string that begins with \"!\" must be quoted"},
	{"found incompatible YAML document", false, "this version of YAML is not known",
		"remove the %YAML line"},
	{"found a tab character", false, "a tab cannot indent", "use spaces"},
};

/* A tab in the indentation confuses the scanner in several ways; the tab is what to mend. */
static bool is_about_a_tab(struct place *at)
{
	struct bytes line = diag_line(at->file, at->line);
	for (size_t i = 0; i < line.size && (line.data[i] == ' ' || line.data[i] == '\t'); i++) {
		if (line.data[i] != '\t')
			continue;
		at->column = (uint32_t)i + 1;
		return true;
	}
	return false;
}

void text_syntax_error(struct diags *d, struct place at, const char *problem,
	struct place context_at, const char *context)
{
	if (is_about_a_tab(&at)) {
		diag_add(d, at, "a tab cannot indent\nuse spaces");
		return;
	}
	for (size_t i = 0; i < sizeof translations / sizeof translations[0]; i++) {
		const struct translation *t = &translations[i];
		if (problem == NULL || strncmp(problem, t->problem, strlen(t->problem)) != 0)
			continue;
		diag_add(d, t->at_context ? context_at : at, "%s\n%s", t->text, t->hint);
		return;
	}
	diag_add(d, at, "this is not YAML: %s%s%s\nlook at quotes, brackets and indentation",
		problem != NULL ? problem : "unreadable", context != NULL ? " " : "",
		context != NULL ? context : "");
}
