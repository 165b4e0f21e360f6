/* SPDX-License-Identifier: MIT */
/* Compares topic patterns with their definition, on all short strings. */
#include "unit.h"

#include "message/topic.h"

enum { MOST = 4, N_PATTERNS = 1 + 4 + 16 + 64 + 256, N_KEYS = 511 };

/* Writes the string with this number, whose words are among the first `base` letters of "ab*#". */
static void word_list(unsigned number, unsigned base, char ret[32])
{
	char *to = ret;
	for (; number != 0; number = (number - 1) / base)
		*to++ = "ab*#"[(number - 1) % base];
	*to = '\0';
}

static struct bytes with_dots(const char *words, char ret[32])
{
	size_t n = 0;
	for (const char *p = words; *p != '\0'; p++) {
		ret[n++] = *p;
		ret[n++] = '.';
	}
	return bytes_of(ret, n != 0 ? n - 1 : 0);
}

static bool by_definition(const char *pattern, const char *key)
{
	if (*pattern == '#')
		return by_definition(pattern + 1, key) ||
			(*key != '\0' && by_definition(pattern, key + 1));
	if (*pattern == '\0' || *key == '\0')
		return *pattern == *key;
	return (*pattern == '*' || *pattern == *key) && by_definition(pattern + 1, key + 1);
}

START_TEST(patterns_match_and_overlap_as_their_definition_says)
{
	static bool matches[N_PATTERNS][N_KEYS];
	char p[32], q[32], x[32], y[32];
	for (unsigned i = 0; i < N_PATTERNS * N_KEYS; i++) {
		word_list(i / N_KEYS, MOST, p);
		word_list(i % N_KEYS, 2, q);
		const bool is_match = matches[i / N_KEYS][i % N_KEYS] = by_definition(p, q);
		if (topic_matches(with_dots(p, x), with_dots(q, y)) != is_match)
			ck_abort_msg("pattern %s, key %s", p, q);
	}
	for (unsigned i = 0; i < N_PATTERNS * N_PATTERNS; i++) {
		bool have_key = false;
		for (unsigned k = 0; !have_key && k < N_KEYS; k++)
			have_key = matches[i / N_PATTERNS][k] && matches[i % N_PATTERNS][k];
		word_list(i / N_PATTERNS, MOST, p);
		word_list(i % N_PATTERNS, MOST, q);
		if (topics_overlap(with_dots(p, x), with_dots(q, y)) != have_key)
			ck_abort_msg("patterns %s and %s", p, q);
	}
}
END_TEST

START_TEST(a_sign_is_a_whole_word_and_a_word_may_be_empty)
{
	ck_assert(!topic_is_pattern(bytes_str("order*.#1")));
	ck_assert(topic_matches(bytes_str("a.*.b"), bytes_str("a..b")));
	ck_assert(topic_matches(bytes_str("a.*"), bytes_str("a.")));
	ck_assert(!topic_matches(bytes_str("a.b"), bytes_str("a.*")));
	ck_assert(!topic_matches(bytes_str("order.*"), bytes_str("orders.placed")));
}
END_TEST

UNIT_SUITE("message/topic", patterns_match_and_overlap_as_their_definition_says,
	a_sign_is_a_whole_word_and_a_word_may_be_empty)
