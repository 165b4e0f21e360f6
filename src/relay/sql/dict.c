/* SPDX-License-Identifier: MIT */
/* A short list of names with values. */
#include "relay/pairs.h"

#include <strings.h>

static const char *behind(const char *text)
{
	return text + strlen(text) + 1;
}

bool pairs_next(const struct pairs *list, struct pair *p)
{
	const char *all = (const char *)list->buf.data;
	size_t at = p->value != NULL ? (size_t)(behind(p->value) - all) : 0;
	if (at == list->buf.size)
		return false;
	*p = (struct pair){.name = all + at, .value = behind(all + at)};
	return true;
}

static struct pair find(const struct pairs *list, const char *name)
{
	PAIRS_EACH (list, p) {
		if (strcasecmp(p.name, name) == 0)
			return p;
	}
	return (struct pair){0};
}

const char *pairs_get(const struct pairs *list, const char *name)
{
	return find(list, name).value;
}

void pairs_add(struct pairs *list, const char *name, const char *value)
{
	buf_add(&list->buf, name, strlen(name) + 1);
	buf_add(&list->buf, value, strlen(value) + 1);
}

/* Replaces the bytes from `begin` up to `end` by n others. */
static void replace(struct buf *b, const char *begin, const char *end, const char *with, size_t n)
{
	size_t at = (size_t)(begin - (const char *)b->data), old = (size_t)(end - begin);
	(void)buf_reserve(b, n);
	memmove(b->data + at + n, b->data + at + old, b->size - at - old);
	memcpy(b->data + at, with, n);
	b->size = b->size + n - old;
}

void pairs_put(struct pairs *list, const char *name, const char *value)
{
	const struct pair p = find(list, name);
	if (p.name != NULL && value != NULL)
		replace(&list->buf, p.value, behind(p.value), value, strlen(value) + 1);
	else if (p.name != NULL)
		replace(&list->buf, p.name, behind(p.value), "", 0);
	else if (value != NULL)
		pairs_add(list, name, value);
}

void pairs_add_letters(struct pairs *list, const char *name, const char *letters)
{
	if (pairs_get(list, name) == NULL)
		pairs_add(list, name, "");
	for (; *letters != '\0'; letters++) {
		const char *value = pairs_get(list, name);
		if (value != NULL && strchr(value, *letters) == NULL)
			replace(&list->buf, value, value, letters, 1);
	}
}

void pairs_copy(struct pairs *to, const struct pairs *from)
{
	buf_clear(&to->buf);
	buf_add(&to->buf, from->buf.data, from->buf.size);
}

void pairs_done(struct pairs *list)
{
	buf_done(&list->buf);
}
