/* SPDX-License-Identifier: MIT */
/* The texts of a story come from messages and other systems, so control codes are escaped. */
#include "ctl/common/story.h"

#include "base/fd.h"
#include "base/json.h"
#include "base/table.h"

static bool find(struct bytes json, const char *pointer, struct json *ret)
{
	return json_find(bytes_or_empty(json), pointer, ret) && ret->kind != JSON_ABSENT &&
		ret->kind != JSON_NULL;
}

/* Appends a value between two texts, or nothing if it is missing. */
static void add_part(struct buf *out, const char *before, struct bytes json, const char *pointer,
	const char *after)
{
	AUTO(buf) struct buf text = {0};
	struct json v;
	if (!find(json, pointer, &v))
		return;
	json_text(&v, &text);
	buf_add_str(out, before);
	table_add_visible(out, buf_bytes(&text));
	buf_add_str(out, after);
}

static struct json_each each_of(struct bytes json, const char *pointer)
{
	struct json all;
	if (!find(json, pointer, &all))
		(void)json_find(bytes_str("[]"), "", &all);
	return json_each_of(&all);
}

void story_describe(struct buf *out, struct bytes story)
{
	struct json has_steps;
	add_part(out, "endpoint     ", story, "/call/endpoint", "\n");
	for (struct json_each e = each_of(story, "/call/keys"); json_each_next(&e);) {
		add_part(out, "idempotency_key ", e.value.raw, "/idempotency_key", "");
		add_part(out, " for the step ", e.value.raw, "/step", "");
		if (find(story, "/call/has_steps", &has_steps) &&
			bytes_equal(has_steps.raw, bytes_str("false")))
			buf_add_str(
				out, " unless the plugin has named a step: see parked show --step");
		buf_add_byte(out, '\n');
	}
	add_part(out, "calls        ", story, "/call/calls", "\n");
	add_part(out, "result       ", story, "/result", "\n");
	for (struct json_each e = each_of(story, "/actions"); json_each_next(&e);) {
		add_part(out, "action       ", e.value.raw, "/at", "");
		add_part(out, " ", e.value.raw, "/action", "");
		add_part(out, " ", e.value.raw, "/detail", "");
		add_part(out, " by ", e.value.raw, "/person", "");
		add_part(out, " as ", e.value.raw, "/role", "\n");
	}
}

void story_describe_errors(struct buf *out, struct bytes story)
{
	for (struct json_each e = each_of(story, "/errors"); json_each_next(&e);) {
		add_part(out, "error        ", e.value.raw, "/at", "");
		add_part(out, " ", e.value.raw, "/reason", "");
		add_part(out, ": ", e.value.raw, "/detail", "");
		buf_add_byte(out, '\n');
	}
}

void story_print(struct buf *out, struct bytes story)
{
	static const char *const members[] = {
		"/call", "/result", "/all_attempts", "/errors", "/actions"};
	for (size_t i = 0; i < sizeof members / sizeof members[0]; i++) {
		struct json v;
		buf_addf(out, "%s  \"%s\": ", i != 0 ? ",\n" : "", members[i] + 1);
		json_add_visible(out, find(story, members[i], &v) ? v.raw : bytes_str("null"));
	}
}
