/* SPDX-License-Identifier: MIT */
/* Sends one value on the way that its message names.  test_values.py explains the ways. */
#include <inboxd/plugin.h>

#include <string.h>

#define IS(text, name) (strcmp(text, name) == 0)

/* Reads the node as a type of the language, and gives that to USE. */
#define AS_NATIVE(node, USE)                                                  \
	(inboxd_kind(node) == INBOXD_IS_NULL ? USE(NULL)                      \
			: IS(as, "int")      ? USE(inboxd_int(node, NULL))    \
			: IS(as, "double")   ? USE(inboxd_double(node, NULL)) \
			: IS(as, "bool")     ? USE(inboxd_bool(node, NULL))   \
			: IS(as, "bytes")    ? USE(inboxd_bytes(node, NULL))  \
					     : USE(inboxd_string(node, NULL)))
#define APPEND(value) inboxd_append(list, value)
#define INSERT(value) inboxd_queue(in, insert, id, value)

static int handle(inboxd_context *in)
{
	if (inboxd_get(in, "header:raw").data != NULL)
		return inboxd_queue(in, "INSERT INTO raw VALUES ($1, $2)",
			inboxd_get(in, "message_id"), inboxd_get(in, "body"));
	inboxd_node body = inboxd_body(in);
	const char *way = inboxd_string(body, "way"), *insert = inboxd_string(body, "insert");
	const int64_t id = inboxd_int(body, "id");
	if (IS(way, "queued"))
		return INSERT(inboxd_member(body, "v"));
	if (IS(way, "message"))
		return inboxd_exec(in, insert, id, inboxd_member(body, "v"));

	inboxd_node row = inboxd_query_row(in, inboxd_string(body, "select"), id);
	inboxd_node v = inboxd_member(row, "v");
	if (IS(way, "row"))
		return inboxd_publish(in, "", "out", row);
	if (IS(way, "member"))
		return inboxd_publish(in, "", "out", inboxd_object(in, "id", id, "v", v));
	if (IS(way, "column") || IS(way, "jsonb"))
		return INSERT(v);

	const char *as = inboxd_string(body, "as");
	if (IS(way, "native"))
		return AS_NATIVE(v, INSERT);
	inboxd_json *list = inboxd_array(in);
	INBOXD_EACH (item, v)
		AS_NATIVE(item, APPEND);
	return INSERT(list);
}

INBOXD_PLUGIN(.handle = handle, .flags = INBOXD_PUBLISHES | INBOXD_JOIN_INSERTS)
