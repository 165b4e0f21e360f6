/* SPDX-License-Identifier: MIT */
/* Writes the canonical form of JSON that is known to be valid.  Long content is replaced by its
 * hash, so that the enclosing objects do not sort the same bytes again. */
#include "message/canonical_json.h"

#include "base/fd.h"
#include "base/hash.h"

enum { HEAD_SIZE = 5, LONGEST_CONTENT = 64 };

struct text {
	const uint8_t *p, *end;
};

static bool is_one_of(uint8_t c, const char *set)
{
	return c != '\0' && strchr(set, c) != NULL;
}

/* Goes to the next value, name or closing bracket. */
static void skip_separators(struct text *t)
{
	while (is_one_of(*t->p, " \t\r\n,:"))
		t->p++;
}

/* Returns the canonical value that begins at p, including its letter and size. */
static struct bytes form_at(const uint8_t *p)
{
	size_t size = 0;
	for (size_t i = 1; i < HEAD_SIZE; i++)
		size = size << 8 | p[i];
	return bytes_of(p, HEAD_SIZE + size);
}

static int by_name_and_place(const void *a, const void *b)
{
	const uint8_t *x = *(const uint8_t *const *)a, *y = *(const uint8_t *const *)b;
	const int order = bytes_compare(form_at(x), form_at(y));
	return order != 0 ? order : (x > y) - (x < y);
}

static size_t member_size(const uint8_t *member)
{
	const size_t name = form_at(member).size;
	return name + form_at(member + name).size;
}

/* Sorts the n members that begin at the offset `at`, and keeps only the last of each name. */
static void sort_members(struct buf *out, size_t at, size_t n)
{
	AUTO(free) const uint8_t **members = xcalloc(n, sizeof *members);
	AUTO(buf) struct buf sorted = {0};
	for (size_t i = 0; i < n; i++)
		members[i] = i == 0 ? out->data + at : members[i - 1] + member_size(members[i - 1]);
	qsort(members, n, sizeof *members, by_name_and_place);
	for (size_t i = 0; i < n; i++)
		if (i + 1 == n || !bytes_equal(form_at(members[i]), form_at(members[i + 1])))
			buf_add(&sorted, members[i], member_size(members[i]));
	out->size = at;
	buf_add(out, sorted.data, sorted.size);
}

static void add_value(struct buf *out, struct text *t);

/* The next three functions append the content of a value, and return the letter of its type. */

static uint8_t add_container(struct buf *out, struct text *t)
{
	const bool is_object = *t->p++ == '{';
	const size_t at = out->size;
	uint8_t hash[HASH_SIZE];
	size_t n = 0;
	for (skip_separators(t); !is_one_of(*t->p, "]}"); skip_separators(t), n++)
		add_value(out, t);
	t->p++;
	if (is_object && n > 2)
		sort_members(out, at, n / 2);
	if (out->size - at <= LONGEST_CONTENT)
		return is_object ? 'o' : 'a';
	hash_sha256(bytes_of(out->data + at, out->size - at), hash);
	out->size = at;
	buf_add(out, hash, sizeof hash);
	return is_object ? 'O' : 'A';
}

static uint8_t add_string(struct buf *out, struct text *t)
{
	const uint8_t *begin = t->p++;
	while (*t->p != '"')
		t->p += *t->p == '\\' ? 2 : 1;
	t->p++;
	json_unescape(bytes_of(begin, (size_t)(t->p - begin)), out);
	return 's';
}

static uint8_t add_token(struct buf *out, struct text *t)
{
	while (t->p < t->end && !is_one_of(*t->p, " \t\r\n,]}"))
		buf_add_byte(out, *t->p++);
	return 't';
}

static void add_value(struct buf *out, struct text *t)
{
	const size_t head = out->size;
	buf_add_number(out, 0, HEAD_SIZE);
	const uint8_t letter = is_one_of(*t->p, "[{") ? add_container(out, t)
		: *t->p == '"'                        ? add_string(out, t)
						      : add_token(out, t);
	out->data[head] = letter;
	buf_put_number(out, head + 1, out->size - head - HEAD_SIZE, HEAD_SIZE - 1);
}

void canonical_json_add(struct buf *out, const struct json *value)
{
	add_value(out, &(struct text){value->raw.data, value->raw.data + value->raw.size});
}
