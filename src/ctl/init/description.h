/* SPDX-License-Identifier: MIT */
/* Reads the JSON in which an adapter describes an application.  A null counts as absent. */
#ifndef INBOXD_CTL_INIT_DESCRIPTION_H
#define INBOXD_CTL_INIT_DESCRIPTION_H

#include "base/json.h"

#include <stdlib.h>

static inline struct json description_member(struct json object, const char *pointer)
{
	struct json value;
	(void)json_find(bytes_or_empty(object.raw), pointer, &value);
	return value.kind != JSON_NULL ? value : (struct json){0};
}

/* The caller frees the text, which is empty for an absent member. */
static inline char *description_text(struct json object, const char *pointer)
{
	const struct json value = description_member(object, pointer);
	return json_new_text(&value);
}

static inline uint64_t description_number(struct json object, const char *pointer)
{
	char *text = description_text(object, pointer);
	const uint64_t number = strtoull(text, NULL, 10);
	free(text);
	return number;
}

static inline struct json_each description_each(struct json object, const char *pointer)
{
	const struct json value = description_member(object, pointer);
	return json_each_of(&value);
}

#endif
