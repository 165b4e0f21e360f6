/* SPDX-License-Identifier: MIT */
/* Implements the handler API that takes values instead of texts: for statements, JSON and messages.
 */
#include "host/internal.h"

#include "base/fd.h"
#include "base/json.h"
#include "host/values/convert.h"

/* ---- statements ------------------------------------------------------------------------------ */

static int32_t read_rows(
	struct inboxd_call *call, const struct inboxd_rows *rows, const struct inboxd_tree **ret)
{
	const uint32_t width = lend_rows_count(rows) != 0 ? lend_rows_columns(rows) : 0;
	const struct db_type **types =
		arena_alloc(&call->host->entry.arena, width * sizeof(void *));
	for (uint32_t i = 0; i < width; i++) {
		const int32_t result =
			parameters_find_type(call, db_result_type(rows->result, i), &types[i]);
		if (result != INBOXD_DONE)
			return result;
	}
	*ret = trees_of_rows(call, rows, types);
	return INBOXD_DONE;
}

int32_t lend_execute(struct inboxd_call *call, const char *sql, uint32_t n,
	const struct inboxd_tree *values, int32_t how, struct inboxd_reading *ret)
{
	static const struct inboxd_tree no_rows = {.kind = INBOXD_IS_ARRAY};
	const struct arguments arguments = {n, .values = values};
	struct inboxd_rows *rows = NULL;
	*ret = (struct inboxd_reading){how == INBOXD_QUERY ? &no_rows : &tree_of_failure, {"", 0}};
	if (how == INBOXD_QUEUE)
		return sql_queue(call, sql, &arguments);
	int32_t result = sql_exec(call, sql, &arguments, &rows);
	ret->integer = (int64_t)lend_rows_affected(rows);
	if (result != INBOXD_DONE || how == INBOXD_EXEC)
		return result;
	if (how == INBOXD_QUERY_ROW && lend_rows_count(rows) > 1)
		return call_misuse(call, "query_row: the statement has returned %u rows",
			lend_rows_count(rows));
	result = read_rows(call, rows, &ret->node);
	if (result == INBOXD_DONE && how == INBOXD_QUERY_ROW)
		ret->node = ret->node->count != 0 ? ret->node->items : &tree_of_no_row;
	if (ret->node == &tree_of_no_row)
		call->query_without_row = call_copy(call, bytes_str(sql)).data;
	return result;
}

int32_t lend_exec_values(struct inboxd_call *call, const char *sql, uint32_t n,
	const struct inboxd_tree *values, struct inboxd_rows **rows)
{
	return sql_exec(call, sql, &(struct arguments){n, .values = values}, rows);
}

/* ---- JSON and messages ----------------------------------------------------------------------- */

static int32_t refuse(struct inboxd_call *call, const struct conversion *c)
{
	struct err why;
	(void)err_set(&why, RC_REJECT, "writing JSON: %s", c->error);
	return call_refuse_value(call, &why);
}

static struct inboxd_value json_without_call(const struct inboxd_tree *value)
{
	struct arena memory = {0};
	struct bytes text = {0};
	if (convert_to_json(&(struct conversion){&memory}, value, &text))
		text.data = memcpy(xmalloc(text.size + 1), text.data, text.size + 1);
	arena_done(&memory);
	return value_of_bytes(text);
}

struct inboxd_value lend_json_text(struct inboxd_call *call, const struct inboxd_tree *value)
{
	if (call == NULL)
		return json_without_call(value);
	struct conversion c = {&call->host->entry.arena};
	struct bytes text = {0};
	if (!convert_to_json(&c, value, &text))
		(void)refuse(call, &c);
	return value_of_bytes(text);
}

/* `properties` is JSON, or absent. */
static const char *with_content_type(struct arena *memory, struct bytes properties)
{
	const char *text = properties.data != NULL ? (const char *)properties.data : "{}";
	struct json named;
	if (*text != '{' || !json_find(bytes_str(text), "/content_type", &named) ||
		named.kind != JSON_ABSENT)
		return text;
	text += 1 + strspn(text + 1, " \t\r\n");
	return arena_printf(memory, "{\"content_type\": \"application/json\"%s%s",
		*text != '}' ? "," : "", text);
}

int32_t lend_publish_value(struct inboxd_call *call, const char *exchange, const char *routing_key,
	const struct inboxd_tree *body, const struct inboxd_tree *properties)
{
	struct conversion c = {&call->host->entry.arena};
	struct bytes content, json = {0};
	bool is_json;
	if (!convert_to_body(&c, body, &content, &is_json) ||
		(properties != NULL && !convert_to_json(&c, properties, &json)))
		return refuse(call, &c);
	return lend_publish(call, exchange, routing_key, value_of_bytes(content),
		is_json ? with_content_type(c.memory, json) : (const char *)json.data, NULL);
}

int32_t lend_set_result_value(struct inboxd_call *call, const struct inboxd_tree *value)
{
	struct conversion c = {&call->host->entry.arena};
	struct bytes content;
	bool is_json;
	if (!convert_to_body(&c, value, &content, &is_json))
		return refuse(call, &c);
	return lend_set_result(call, (const char *)content.data, content.size,
		is_json ? "application/json" : "text/plain");
}
