/* SPDX-License-Identifier: MIT */
/* What is known of a message's effect goes before the reason for which it is parked. */
#include "inbox/next_step.h"

#include "base/fd.h"
#include "base/json.h"
#include "ipc/reasons.h"

static bool says(struct bytes story, const char *pointer, const char *word)
{
	AUTO(buf) struct buf text = {0};
	struct json v;
	if (!json_find(story, pointer, &v) || v.kind == JSON_ABSENT || v.kind == JSON_NULL)
		return false;
	json_text(&v, &text);
	return bytes_equal(buf_bytes(&text), bytes_str(word));
}

const char *parked_next_step(struct bytes story)
{
#define ROW(reason, name, next) [reason] = {name, next},
	static const struct {
		const char *name, *next;
	} reasons[] = {PARK_REASONS(ROW)};
#undef ROW
	const bool is_unresolved = says(story, "/facts/state", "unresolved");
	const bool has_run = is_unresolved || says(story, "/facts/state", "failed");
	if (!has_run && !says(story, "/facts/state", "mismatch"))
		return nullptr;
	if (says(story, "/facts/is_freed", "true"))
		return "its key may be free now: retry it";
	if (has_run && says(story, "/facts/effect", "committed"))
		return "check what its program has committed, and use `inboxctl parked resolve "
		       "done`; "
		       "`resolve again` and `retry` repeat that work";
	if (says(story, "/facts/takes_result", "true"))
		return "its call is done: give the handler the result that it needs by "
		       "`inboxctl parked resolve done ID --result TEXT`, or fix the cause and "
		       "retry it";
	if (is_unresolved && says(story, "/facts/can_ask", "true"))
		return "retry it, so that its handler asks again; or find out whether its outside "
		       "call "
		       "has had its effect, and use `inboxctl parked resolve`";
	if (is_unresolved)
		return reasons[PARK_UNKNOWN].next;
	for (size_t i = 0; i < sizeof reasons / sizeof reasons[0]; i++)
		if (says(story, "/facts/reason", reasons[i].name))
			return reasons[i].next;
	return nullptr;
}
