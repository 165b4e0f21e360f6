/* SPDX-License-Identifier: MIT */
/* Calls one part of the plugin API many times, as the member `do` of the body says. */
#include <inboxd/plugin.h>

#include <string.h>

static size_t size_of(inboxd_node all)
{
	size_t size = 0;
	INBOXD_EACH (item, all)
		size += strlen(inboxd_string(item, "id")) + strlen(inboxd_string(item, "name")) +
			strlen(inboxd_string(item, "unit"));
	return size;
}

static int build(inboxd_context *in, int64_t count)
{
	inboxd_json *list = inboxd_array(in);
	for (int64_t n = 0; n < count; n++)
		inboxd_append(list, inboxd_object(in, "id", n, "name", "a pen", "unit", "box"));
	return inboxd_set_result(in, inboxd_object(in, "order", inboxd_object(in, "lines", list)));
}

static int handle(inboxd_context *in)
{
	const inboxd_node body = inboxd_body(in);
	const char *action = inboxd_string(body, "do");
	const int64_t count = inboxd_int(body, "count");
	if (strcmp(action, "build") == 0)
		return build(in, count);
	if (strcmp(action, "insert") == 0)
		return inboxd_queue(
			in, "INSERT INTO effect SELECT 'a', generate_series(1, $1)", count);
	for (int64_t n = 0; strcmp(action, "queue") == 0 && n < count; n++)
		inboxd_queue(in, "INSERT INTO effect VALUES ($1, $2)", "a", n);
	const inboxd_node items = strcmp(action, "query") != 0
		? inboxd_member(body, "items")
		: inboxd_query(in,
			  "SELECT n::text AS id, 'a pen' AS name, 'box' AS unit "
			  "FROM generate_series(1, $1) n",
			  count);
	return inboxd_queue(in, "INSERT INTO effect VALUES ('size', $1)", (int64_t)size_of(items));
}

INBOXD_PLUGIN(.handle = handle)
