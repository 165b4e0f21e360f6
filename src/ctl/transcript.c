/* SPDX-License-Identifier: MIT */
/* Lines for people go out at once: what comes next may end the process. */
#include "ctl/transcript.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/fd.h"
#include "base/json.h"
#include "base/utf8.h"
#include "ctl/ctl.h"

enum { VALUE_SHOWN = 400 }; /* bytes of a value, for people */

static void add_shown(struct buf *out, struct bytes value)
{
	size_t n = value.size < VALUE_SHOWN ? value.size : VALUE_SHOWN;
	table_add_visible(out, bytes_of(value.data, n));
	if (n < value.size)
		buf_addf(out, "… (%zu bytes)", value.size);
}

static void say(const struct transcript *t, struct buf *line)
{
	if (t->json)
		return;
	buf_add_byte(line, '\n');
	ctl_write(buf_bytes(line));
	ctl_flush();
}

void transcript_fact(void *transcript, const char *name, struct bytes value)
{
	struct transcript *t = transcript;
	AUTO(buf) struct buf line = {0};
	if (value.data == NULL)
		return;
	buf_addf(&t->facts, "  \"%s\": ", name);
	json_add_string(&t->facts, value);
	buf_add_str(&t->facts, ",\n");
	buf_addf(&line, "%-12s ", name);
	for (const uint8_t *end; strcmp(name, "backtrace") == 0 &&
		(end = memchr(value.data, '\n', value.size)) != NULL;) {
		table_add_visible(&line, bytes_of(value.data, (size_t)(end - value.data)));
		buf_addf(&line, "\n%-12s ", "");
		value = bytes_of(end + 1, value.size - (size_t)(end + 1 - value.data));
	}
	if (strcmp(name, "failed") == 0) /* The part that matters is often its end. */
		table_add_visible(&line, value);
	else
		add_shown(&line, value);
	say(t, &line);
}

void transcript_list(struct transcript *t, const char *name, struct bytes array)
{
	struct json list;
	(void)json_find(array, "", &list);
	buf_addf(&t->facts, "  \"%s\": ", name);
	json_add_visible(&t->facts, array);
	buf_add_str(&t->facts, ",\n");
	for (struct json_each e = json_each_of(&list); json_each_next(&e);) {
		AUTO(buf) struct buf line = {0};
		buf_addf(&line, "%-12s ", name);
		add_shown(&line, e.value.raw);
		say(t, &line);
	}
}

static bool is_text(struct bytes b)
{
	for (size_t i = 0; i < b.size; i++)
		if (b.data[i] < ' ' && b.data[i] != '\n' && b.data[i] != '\t')
			return false;
	return utf8_is_valid(b);
}

/* Bytes as psql shows them. */
static struct bytes text_of(const struct db_value *v, struct buf *hexadecimal)
{
	const uint8_t *p = v->data;
	if (!v->binary || p == NULL)
		return bytes_of(v->data, v->size);
	buf_clear(hexadecimal);
	buf_add_str(hexadecimal, "\\x");
	buf_add_hex(hexadecimal, bytes_of(p, v->size));
	return buf_bytes(hexadecimal);
}

void transcript_sql(void *transcript, const char *sql, size_t n, const struct db_value *args)
{
	struct transcript *t = transcript;
	AUTO(buf) struct buf line = {0}, hexadecimal = {0};
	t->statements = xrealloc(t->statements, (t->n + 1) * sizeof *t->statements);
	struct buf *json = &t->statements[t->n++];
	*json = (struct buf){0};
	buf_addf(&line, "%-12s (%zu) ", "statement", t->n);
	table_add_visible(&line, bytes_str(sql));
	buf_add_str(json, "{\"sql\": ");
	json_add_string(json, bytes_str(sql));
	buf_add_str(json, ", \"parameters\": [");
	for (size_t i = 0; i < n; i++) {
		const struct bytes text = text_of(&args[i], &hexadecimal);
		buf_addf(&line, "\n%-12s     $%zu = ", "", i + 1);
		buf_add_str(json, i != 0 ? ", " : "");
		if (text.data == NULL) {
			buf_add_str(&line, "NULL");
			buf_add_str(json, "null");
		} else {
			const struct bytes sent = bytes_of(args[i].data, args[i].size);
			add_shown(&line, is_text(sent) ? sent : text);
			json_add_string(json, text);
		}
	}
	buf_add_str(json, "], \"result\": ");
	say(t, &line);
}

void transcript_result(struct transcript *t, const char *text)
{
	AUTO(buf) struct buf line = {0};
	if (t->n_results == t->n)
		return;
	json_add_string(&t->statements[t->n_results++], bytes_str(text));
	buf_addf(&line, "%-12s (%zu) ", "result", t->n_results);
	table_add_visible(&line, bytes_str(text));
	say(t, &line);
}

void transcript_skip_rest(struct transcript *t)
{
	while (t->n_results < t->n) {
		AUTO(buf) struct buf line = {0};
		buf_add_str(&t->statements[t->n_results++], "null");
		buf_addf(&line, "%-12s (%zu) none", "result", t->n_results);
		say(t, &line);
	}
}

void transcript_end(struct transcript *t)
{
	AUTO(buf) struct buf out = {0};
	buf_addf(&out, "{\n%s  \"statements\": [", buf_str(&t->facts));
	for (size_t i = 0; i < t->n; i++) {
		buf_addf(&out, "%s\n    %s%s}", i != 0 ? "," : "", buf_str(&t->statements[i]),
			i < t->n_results ? "" : "null");
		buf_done(&t->statements[i]);
	}
	buf_add_str(&out, t->n != 0 ? "\n  ]\n}\n" : "]\n}\n");
	if (t->json)
		ctl_write(buf_bytes(&out));
	buf_done(&t->facts);
	free(t->statements);
	*t = (struct transcript){0};
}
