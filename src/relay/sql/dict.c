/* SPDX-License-Identifier: MIT */
/* Implements a small ordered dictionary of strings in one buffer. */
#include "relay/sql/sql.h"

#include <strings.h>

static const char *behind(const char *text)
{
	return text + strlen(text) + 1;
}

bool dict_next(const struct dict *list, struct dict_entry *p)
{
	const char *all = (const char *)list->buf.data;
	size_t at = p->value != NULL ? (size_t)(behind(p->value) - all) : 0;
	if (at == list->buf.size)
		return false;
	*p = (struct dict_entry){.name = all + at, .value = behind(all + at)};
	return true;
}

static struct dict_entry find(const struct dict *list, const char *name)
{
	DICT_EACH (list, p) {
		if (strcasecmp(p.name, name) == 0)
			return p;
	}
	return (struct dict_entry){0};
}

const char *dict_get(const struct dict *list, const char *name)
{
	return find(list, name).value;
}

void dict_add(struct dict *list, const char *name, const char *value)
{
	buf_add(&list->buf, name, strlen(name) + 1);
	buf_add(&list->buf, value, strlen(value) + 1);
}

/* Replaces the bytes from `begin` up to `end` by the n bytes of `with`. */
static void replace(struct buf *b, const char *begin, const char *end, const char *with, size_t n)
{
	size_t at = (size_t)(begin - (const char *)b->data), old = (size_t)(end - begin);
	(void)buf_reserve(b, n);
	memmove(b->data + at + n, b->data + at + old, b->size - at - old);
	memcpy(b->data + at, with, n);
	b->size = b->size + n - old;
}

void dict_put(struct dict *list, const char *name, const char *value)
{
	const struct dict_entry p = find(list, name);
	if (p.name != NULL && value != NULL)
		replace(&list->buf, p.value, behind(p.value), value, strlen(value) + 1);
	else if (p.name != NULL)
		replace(&list->buf, p.name, behind(p.value), "", 0);
	else if (value != NULL)
		dict_add(list, name, value);
}

void dict_add_letters(struct dict *list, const char *name, const char *letters)
{
	if (dict_get(list, name) == NULL)
		dict_add(list, name, "");
	for (; *letters != '\0'; letters++) {
		const char *value = dict_get(list, name);
		if (value != NULL && strchr(value, *letters) == NULL)
			replace(&list->buf, value, value, letters, 1);
	}
}

void dict_copy(struct dict *to, const struct dict *from)
{
	buf_clear(&to->buf);
	buf_add(&to->buf, from->buf.data, from->buf.size);
}

void dict_done(struct dict *list)
{
	buf_done(&list->buf);
}
