/* SPDX-License-Identifier: MIT */
/* Collecting and showing errors. */
#include "config/diag.h"

#include "base/fd.h"
#include "base/utf8.h"
#include "config/mask.h"
#include "config/privacy.h"
#include "config/scalar.h"

#include <inttypes.h>
#include <stdio.h>

enum {
	LINE_SHOWN = 100, /* code points of a long line that are shown */
	PART_MIN = 6,     /* bytes; a shorter part of a value is in an error's text by chance */
};

static size_t n_stored(const struct diags *d)
{
	return d->n < DIAG_SHOWN_MAX ? d->n : DIAG_SHOWN_MAX;
}

bool diag_add(struct diags *d, struct place place, const char *fmt, ...)
{
	char text[2048];
	size_t n = n_stored(d), i = n;
	FORMAT_ARGUMENTS(text, fmt);
	while (i > 0 && place_compare(d->items[i - 1].place, place) > 0)
		i--;
	if (i > 0 && place_compare(d->items[i - 1].place, place) == 0 &&
		strcmp(d->items[i - 1].text, text) == 0)
		return false;
	d->n++;
	if (i == DIAG_SHOWN_MAX)
		return false;
	if (n == DIAG_SHOWN_MAX)
		free(d->items[--n].text);
	memmove(&d->items[i + 1], &d->items[i], (n - i) * sizeof d->items[0]);
	d->items[i] = (struct diag){place, xstrdup(text)};
	return false;
}

void diags_done(struct diags *d)
{
	for (size_t i = 0; i < n_stored(d); i++)
		free(d->items[i].text);
	d->n = 0;
}

void diag_quote(struct buf *out, const char *text, size_t most)
{
	const uint8_t *p = (const uint8_t *)text, *end = p + strlen(text);
	for (size_t n; p < end && most > 0; p += n, most--) {
		uint32_t code;
		n = diag_step(p, (size_t)(end - p), &code);
		if (code == '\n' || code == '\t')
			buf_add_str(out, code == '\n' ? "\\n" : "\\t");
		else if (code == '"' || code == '\\')
			buf_addf(out, "\\%c", (int)code);
		else if (code == ' ' || (code != 0xfffd && utf8_is_visible(code)))
			buf_add(out, p, n);
		else if (n == 1)
			buf_addf(out, "\\x%02x", *p);
		else
			buf_addf(out, code < 0x10000 ? "\\u%04" PRIx32 : "\\U%08" PRIx32, code);
	}
	if (p < end)
		buf_add_str(out, "…");
}

char *diag_quoted(struct arena *memory, const char *text)
{
	AUTO(buf) struct buf quoted = {0};
	diag_quote(&quoted, text, DIAG_QUOTED_MAX);
	return arena_printf(memory, "%s", buf_str(&quoted));
}

size_t diag_step(const uint8_t *p, size_t left, uint32_t *ret_code)
{
	size_t n = utf8_decode(p, left, ret_code);
	if (n == 0)
		*ret_code = 0xfffd;
	return n != 0 ? n : 1;
}

struct bytes diag_line(const struct diag_file *file, uint32_t line)
{
	const char *p = file->text, *end = p + file->size;
	for (; line > 1 && p != end; line--) {
		const char *lf = memchr(p, '\n', (size_t)(end - p));
		p = lf != NULL ? lf + 1 : end;
	}
	const char *lf = p != end ? memchr(p, '\n', (size_t)(end - p)) : NULL;
	return bytes_of(p, (size_t)((lf != NULL ? lf : end) - p));
}

/* The line with the caret below; of a long line the part around the caret.  A masked run becomes
 * eight stars, whatever its length; a place inside it moves to its beginning. */
static void add_excerpt(struct buf *out, struct bytes line, uint32_t column)
{
	AUTO(free) uint32_t *codes = xcalloc(line.size * strlen(MASK) + 1, sizeof codes[0]);
	size_t n = 0, caret = 0, n_step;
	uint32_t at = 1, code = 0;
	for (size_t i = 0; i < line.size; i += n_step, at++) {
		bool was_mask = code == MASK_BYTE;
		n_step = diag_step(line.data + i, line.size - i, &code);
		if (at == column)
			caret = was_mask && code == MASK_BYTE ? n - strlen(MASK) : n;
		if (code != MASK_BYTE)
			codes[n++] = (code < 0x20 && code != '\t') || code == 0x7f ? 0xfffd : code;
		for (size_t k = 0; code == MASK_BYTE && !was_mask && k < strlen(MASK); k++)
			codes[n++] = '*';
	}
	caret = column >= at ? n : caret;
	size_t from = n > LINE_SHOWN && caret > LINE_SHOWN / 2 ? caret - LINE_SHOWN / 2 : 0;
	size_t to = n - from > LINE_SHOWN ? from + LINE_SHOWN : n;
	buf_add_str(out, from != 0 ? "  …" : "  ");
	for (size_t i = from; i < to; i++)
		utf8_add(out, codes[i]);
	buf_add_str(out, to != n ? "…\n" : "\n");
	buf_add_str(out, from != 0 ? "   " : "  ");
	for (size_t i = from; i < caret; i++)
		buf_add_byte(out, codes[i] == '\t' ? '\t' : ' ');
	buf_add_str(out, "^\n");
}

/* How much of the beginning of text is a part of the value. */
static size_t common_size(const char *text, const char *value)
{
	size_t n = 0;
	while (text[n] != '\0' && (value = memmem(value, strlen(value), text, n + 1)) != NULL)
		n++;
	return n;
}

/* Appends what may be seen of a part of the value with which text begins, and returns its size;
 * 0: there is none. */
static size_t add_instead(struct buf *out, const char *text, const struct diag_value *v)
{
	AUTO(buf) struct buf escaped = {0};
	diag_quote(&escaped, v->text, SIZE_MAX);
	size_t n = common_size(text, v->text), quoted = common_size(text, buf_str(&escaped));
	const size_t shown = common_size(text, v->shown);
	const bool is_whole = v->text[n] == '\0' && strncmp(text, v->text, n) == 0;
	n = n > quoted ? n : quoted;
	if (shown >= PART_MIN && shown >= n) {
		buf_add(out, text, shown);
		return shown;
	}
	if (n < PART_MIN)
		return 0;
	buf_add_str(out, is_whole ? v->shown : MASK);
	return n;
}

/* Handlers and libraries write errors, too, and may quote a value of this line or a part of it. */
static void add_without_values(struct buf *out, struct place at, const char *text)
{
	for (const char *p = text; *p != '\0';) {
		const bool is_begin = p != text && strchr(SCALAR_LETTERS "_.", p[-1]) == NULL;
		size_t n = 0;
		for (const struct diag_value *v = at.file->values; is_begin && n == 0 && v != NULL;
			v = v->next)
			n = v->line == at.line ? add_instead(out, p, v) : 0;
		if (n == 0)
			buf_add_byte(out, (uint8_t)*p);
		p += n != 0 ? n : 1;
	}
}

/* A copy of the file's text; the caller frees it. */
static char *hide_secrets(const struct diag_file *file)
{
	char *by_name = memcpy(xmalloc(file->size + 1), file->text, file->size + 1);
	for (size_t i = 0; i < file->size; i++)
		if (by_name[i] == MASK_BYTE || by_name[i] == '\0')
			by_name[i] = MASK_BYTE + 1; /* shown alike */
	AUTO(free) char *by_place = xstrdup(by_name);
	mask_file(by_name);
	privacy_hide_file(by_place);
	for (size_t i = 0; i < file->size; i++)
		if (by_place[i] == MASK_BYTE)
			by_name[i] = MASK_BYTE;
	return by_name;
}

static void hide_anchored(struct diag_file *masked, uint32_t number)
{
	const struct bytes line = diag_line(masked, number);
	for (const struct diag_value *v = masked->values; v != NULL; v = v->next) {
		if (v->line != number || !v->is_hidden_by_alias)
			continue;
		/* The value may be written with escapes, so all behind the first anchor is hidden.
		 */
		char *anchor = UNCONST(memchr(line.data, '&', line.size));
		if (anchor != NULL)
			memset(anchor, MASK_BYTE,
				line.size - (size_t)(anchor - (const char *)line.data));
		return;
	}
}

void diag_print(struct place at, const char *text, struct buf *out)
{
	AUTO(buf) struct buf harmless = {0};
	add_without_values(&harmless, at, text);
	diag_print_harmless(at, buf_str(&harmless), out);
}

void diag_print_harmless(struct place at, const char *text, struct buf *out)
{
	const char *hint = strchrnul(text, '\n');
	buf_addf(out, "%s:", at.file->name);
	if (at.line != 0)
		buf_addf(out, "%u:%u:", at.line, at.column);
	buf_addf(out, " %.*s\n", (int)(hint - text), text);
	if (at.line != 0 && at.file->utf16.size == 0) {
		struct diag_file masked = *at.file;
		masked.text = hide_secrets(at.file);
		hide_anchored(&masked, at.line);
		add_excerpt(out, diag_line(&masked, at.line), at.column);
		free(masked.text);
	}
	if (hint[0] != '\0' && hint[1] != '\0')
		buf_addf(out, "  hint: %s\n", hint + 1);
}

int place_compare(struct place a, struct place b)
{
	const uint32_t x[] = {a.file->order, a.line, a.column},
		       y[] = {b.file->order, b.line, b.column};
	size_t i = 0;
	while (i < 2 && x[i] == y[i])
		i++;
	return (x[i] > y[i]) - (x[i] < y[i]);
}

void diags_print(const struct diags *d, struct buf *out)
{
	for (size_t i = 0; i < n_stored(d); i++)
		diag_print(d->items[i].place, d->items[i].text, out);
	if (d->n > DIAG_SHOWN_MAX)
		buf_addf(out, "… and %zu more\n", d->n - DIAG_SHOWN_MAX);
}
