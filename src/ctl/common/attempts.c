/* SPDX-License-Identifier: MIT */
/* Prints attempts.  Their texts come from programs and messages, so control codes are escaped. */
#include "ctl/common/attempts.h"

#include "base/fd.h"
#include "base/json.h"
#include "base/table.h"

#include <string.h>

/* Lists the JSON members printed after an attempt's number; N_IN_HEADING are in the heading. */
static const char *const members[] = {"/at", "/host", "/reason", "/detail", "/statement", "/error",
	"/output", "/backtrace", "/build", "/version"};
enum { N_MEMBERS = sizeof members / sizeof members[0], N_IN_HEADING = 3 };

static struct json_each each_of(struct bytes attempts)
{
	struct json all;
	(void)json_find(bytes_or_empty(attempts), "", &all);
	return json_each_of(&all);
}

/* Returns a member of an attempt as text, which is empty if the member is missing or null. */
static struct buf text_of(const struct json *attempt, const char *pointer)
{
	struct buf text = {0};
	struct json v;
	if (json_find(attempt->raw, pointer, &v) && v.kind != JSON_ABSENT && v.kind != JSON_NULL)
		json_text(&v, &text);
	return text;
}

static void add_visible(struct buf *out, const struct json *attempt, const char *pointer)
{
	AUTO(buf) struct buf text = text_of(attempt, pointer);
	table_add_visible(out, buf_bytes(&text));
}

/* Each line is indented, so that it cannot be mistaken for a line of inboxctl. */
static void add_lines(struct buf *out, const char *name, const char *text)
{
	buf_addf(out, "  %-10s ", name);
	for (;;) {
		const size_t n = strcspn(text, "\n\t");
		table_add_visible(out, bytes_of(text, n));
		if (text[n] == '\0')
			break;
		buf_add_str(out, text[n] == '\t' ? "    " : "\n             ");
		text += n + 1;
	}
	buf_add_byte(out, '\n');
}

void attempts_describe(struct buf *out, struct bytes attempts)
{
	static const char *const before[N_IN_HEADING] = {" at ", " on ", ": "};
	for (struct json_each e = each_of(attempts); json_each_next(&e);) {
		buf_add_str(out, "\nattempt ");
		add_visible(out, &e.value, "/attempt");
		for (size_t i = 0; i < N_IN_HEADING; i++) {
			buf_add_str(out, before[i]);
			add_visible(out, &e.value, members[i]);
		}
		buf_add_byte(out, '\n');
		for (size_t i = N_IN_HEADING; i < N_MEMBERS; i++) {
			AUTO(buf) struct buf text = text_of(&e.value, members[i]);
			if (text.size != 0)
				add_lines(out, members[i] + 1, buf_str(&text));
		}
	}
}

void attempts_print(struct buf *out, struct bytes attempts)
{
	size_t n = 0;
	buf_add_byte(out, '[');
	for (struct json_each e = each_of(attempts); json_each_next(&e); n++) {
		buf_addf(out, "%s\n    {\"attempt\": ", n != 0 ? "," : "");
		add_visible(out, &e.value, "/attempt");
		for (size_t i = 0; i < N_MEMBERS; i++) {
			AUTO(buf) struct buf text = text_of(&e.value, members[i]);
			buf_addf(out, ", \"%s\": ", members[i] + 1);
			if (text.size != 0)
				json_add_string(out, buf_bytes(&text));
			else
				buf_add_str(out, "null");
		}
		buf_add_byte(out, '}');
	}
	buf_add_str(out, n != 0 ? "\n  ]" : "]");
}
