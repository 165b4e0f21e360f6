/* SPDX-License-Identifier: MIT */
/* Matches, compares and intersects topic patterns. */
#include "message/topic.h"

#include <assert.h>

enum { MOST_WORDS = TOPIC_MAX + 1 };

/* A place is the offset at which a word begins.  The place after the last word is size + 1. */
static size_t first_place(struct bytes text)
{
	return text.size == 0;
}

static bool is_end(struct bytes text, size_t at)
{
	return at > text.size;
}

static struct bytes take_word(struct bytes text, size_t *at)
{
	const size_t begin = *at;
	while (*at < text.size && text.data[*at] != '.')
		++*at;
	return bytes_of(text.data + begin, (*at)++ - begin);
}

static bool is_sign(struct bytes word, uint8_t sign)
{
	return word.size == 1 && word.data[0] == sign;
}

struct shape {
	int plain, hashes, words;
};

static struct shape shape_of(struct bytes text)
{
	struct shape s = {0};
	for (size_t at = first_place(text); !is_end(text, at); s.words++) {
		const struct bytes word = take_word(text, &at);
		s.hashes += is_sign(word, '#');
		s.plain += !is_sign(word, '#') && !is_sign(word, '*');
	}
	return s;
}

bool topic_is_pattern(struct bytes text)
{
	const struct shape s = shape_of(text);
	return s.plain != s.words;
}

int topic_compare(struct bytes a, struct bytes b)
{
	const struct shape x = shape_of(a), y = shape_of(b);
	if (x.plain != y.plain)
		return y.plain - x.plain;
	if (x.hashes != y.hashes)
		return x.hashes - y.hashes;
	return x.words != y.words ? y.words - x.words : bytes_compare(a, b);
}

/* After a mismatch, it is enough to let the most recent "#" take one more word. */
bool topic_matches(struct bytes pattern, struct bytes key)
{
	size_t p = first_place(pattern), k = first_place(key), after_hash = SIZE_MAX, taken = 0;
	while (!is_end(key, k)) {
		const bool has_word = !is_end(pattern, p);
		const struct bytes word = has_word ? take_word(pattern, &p) : bytes_of(NULL, 0);
		if (is_sign(word, '#')) {
			after_hash = p;
			taken = k;
			continue;
		}
		const struct bytes found = take_word(key, &k);
		if (has_word && (is_sign(word, '*') || bytes_equal(word, found)))
			continue;
		if (after_hash == SIZE_MAX)
			return false;
		(void)take_word(key, &taken);
		p = after_hash;
		k = taken;
	}
	while (!is_end(pattern, p))
		if (!is_sign(take_word(pattern, &p), '#'))
			return false;
	return true;
}

static size_t split(struct bytes text, struct bytes ret[MOST_WORDS])
{
	size_t n = 0;
	assert(text.size <= TOPIC_MAX);
	for (size_t at = first_place(text); !is_end(text, at);)
		ret[n++] = take_word(text, &at);
	return n;
}

/* meet[i % 2][k] says whether some key matches both a from its word i on and b from its word k
 * on. */
bool topics_overlap(struct bytes a, struct bytes b)
{
	struct bytes x[MOST_WORDS], y[MOST_WORDS];
	bool meet[2][MOST_WORDS + 1] = {0};
	const size_t n = split(a, x), m = split(b, y);
	for (size_t i = n + 1; i-- != 0;) {
		bool *row = meet[i % 2];
		const bool *next = meet[(i + 1) % 2];
		for (size_t k = m + 1; k-- != 0;) {
			if ((i < n && is_sign(x[i], '#')) || (k < m && is_sign(y[k], '#')))
				row[k] = (i < n && next[k]) || (k < m && row[k + 1]);
			else if (i == n || k == m)
				row[k] = i == n && k == m;
			else
				row[k] = next[k + 1] &&
					(is_sign(x[i], '*') || is_sign(y[k], '*') ||
						bytes_equal(x[i], y[k]));
		}
	}
	return meet[0][0];
}
