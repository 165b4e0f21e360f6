/* SPDX-License-Identifier: MIT */
/* An answer may be large, so its members are found in one pass. */
#include "answer.h"

#include "options.h"

#include "base/fd.h"

#include <strings.h>

struct members {
	struct json inboxd, protocol, outcome, delay_ms, after_commit, concurrent, call;
};

static bool is_string(const struct json *v, const char *text)
{
	return v->kind == JSON_STRING &&
		bytes_equal(bytes_of(v->raw.data + 1, v->raw.size - 2), bytes_str(text));
}

static bool is_true(const struct json *v)
{
	return v->kind == JSON_BOOL && v->raw.data[0] == 't';
}

static void find_members(const struct json *object, struct members *m, struct answer *a)
{
	const struct {
		const char *name;
		struct json *place;
	} known[] = {{"inboxd", &m->inboxd}, {"protocol", &m->protocol}, {"outcome", &m->outcome},
		{"delay_ms", &m->delay_ms}, {"after_commit", &m->after_commit},
		{"reason", &a->reason}, {"result", &a->value}, {"publish", &a->publish},
		{"warning", &a->warning}, {"concurrent", &m->concurrent}, {"call", &m->call}};
	for (struct json_each e = json_each_of(object); json_each_next(&e);)
		for (size_t i = 0; i < sizeof known / sizeof known[0]; i++)
			if (is_string(&(struct json){JSON_STRING, e.name}, known[i].name))
				*known[i].place =
					e.value.kind != JSON_NULL ? e.value : (struct json){0};
}

/* False: the value is there, and is no whole number. */
static bool read_count(const struct json *v, uint64_t *ret)
{
	enum { MOST_DIGITS = 18 };
	for (size_t i = 0; i < v->raw.size; i++) {
		if (v->raw.data[i] < '0' || v->raw.data[i] > '9' || i == MOST_DIGITS)
			return false;
		*ret = 10 * *ret + (uint64_t)(v->raw.data[i] - '0');
	}
	return true;
}

/* False: it is none of these. */
static bool read_word(struct bytes word, int32_t *ret)
{
	static const struct {
		const char *word;
		int32_t result;
	} words[] = {{"ok", INBOXD_DONE}, {"done", INBOXD_DONE}, {"retry", INBOXD_RETRY},
		{"reject", INBOXD_REJECT}};
	for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
		if (word.size == strlen(words[i].word) &&
			strncasecmp((const char *)word.data, words[i].word, word.size) == 0) {
			*ret = words[i].result;
			return true;
		}
	}
	return false;
}

/* These return NULL, or what is wrong. */

static const char *read_outcome(const struct json *v, int32_t *ret)
{
	/* Not as bare words: a program may print these for people. */
	if (is_string(v, "duplicate"))
		*ret = RESULT_DUPLICATE;
	else if (is_string(v, "mismatch"))
		*ret = RESULT_MISMATCH;
	else if (v->kind != JSON_STRING ||
		!read_word(bytes_of(v->raw.data + 1, v->raw.size - 2), ret))
		return "the program's answer has an outcome that is none of done, retry, reject, "
		       "duplicate and mismatch";
	return NULL;
}

static const char *read_additions(const struct members *m, struct answer *a)
{
	if (!read_count(&m->delay_ms, &a->delay_ms))
		return "the program's answer has a delay_ms that is no whole number";
	if (m->after_commit.kind != JSON_ABSENT && m->after_commit.kind != JSON_BOOL)
		return "the program's answer has an after_commit that is neither true nor false";
	if (a->publish.kind != JSON_ABSENT && a->publish.kind != JSON_ARRAY)
		return "the program's answer has a publish that is no array";
	a->awaits_commit = is_true(&m->after_commit);
	return NULL;
}

struct answer answer_of(struct bytes line, bool has_greeted)
{
	struct answer a = {0};
	struct members m = {0};
	struct json object;
	while (line.size != 0 &&
		(line.data[line.size - 1] == '\r' || line.data[line.size - 1] == ' '))
		line.size--;
	if (line.size == 0 || line.data[0] != '{') {
		a.kind = !has_greeted && read_word(line, &a.result) ? LINE_ANSWER : LINE_OTHER;
		return a;
	}
	if (json_find(line, "", &object))
		find_members(&object, &m, &a);
	if (m.outcome.kind == JSON_ABSENT) {
		if (is_string(&m.inboxd, "hello") && read_count(&m.protocol, &a.protocol))
			a.kind = LINE_HELLO;
		else if (is_string(&m.inboxd, "ready") && has_greeted)
			a.kind = LINE_READY;
		a.is_concurrent = is_true(&m.concurrent);
		return a;
	}
	a.kind = LINE_ANSWER;
	a.invalid = read_outcome(&m.outcome, &a.result);
	a.has_outcome = a.invalid == NULL;
	a.is_unknown = is_string(&m.outcome, "unknown");
	a.is_busy = is_string(&m.outcome, "busy");
	if (!read_count(&m.call, &a.call))
		a.call = 0;
	if (!has_greeted)
		a.publish = a.warning = (struct json){0};
	else if (a.has_outcome)
		a.invalid = read_additions(&m, &a);
	else if (a.is_busy && !read_count(&m.delay_ms, &a.delay_ms))
		a.delay_ms = 0;
	a.result = a.invalid != NULL ? INBOXD_RETRY : a.result;
	return a;
}

struct buf answer_text(const struct json *member)
{
	struct buf text = {0};
	if (member->kind != JSON_ABSENT)
		json_text(member, &text);
	return text;
}

bool answer_publishes(const struct answer *a)
{
	if (a->publish.kind != JSON_ARRAY)
		return false;
	struct json_each e = json_each_of(&a->publish);
	return json_each_next(&e);
}
