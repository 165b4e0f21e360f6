/* SPDX-License-Identifier: MIT */
/* Does with the member "v" of a body what its member "do" says.  test_languages.py has the table.
 * A comment "at: NAME" marks the line that a backtrace must name. */
#include <inboxd/plugin.h>

#include <assert.h>
#include <stdio.h>
#include <string.h>

#define ANSWER(...) inboxd_set_result(in, inboxd_array(in, __VA_ARGS__))
#define IS(name) (strcmp(what, name) == 0)

static int types(inboxd_context *in, inboxd_node v)
{
	inboxd_node row = inboxd_query_row(in,
		"SELECT $1::text t, $2::bigint i, $3::float8 d, $4::boolean b, $5::text n, "
		"$6::bytea y, $7::bytea e, $8::jsonb::text j",
		"ä'\"", INT64_MIN, 0.1, true, NULL, inboxd_bytea(in, "\0\1\377", 3),
		inboxd_bytea(in, NULL, 0), v);
	return ANSWER(inboxd_string(row, "t"), inboxd_int(row, "i"), inboxd_double(row, "d"),
		inboxd_bool(row, "b"), inboxd_has(row, "n"), inboxd_bytes(row, "y").size,
		inboxd_has(row, "e"), inboxd_string(row, "j"));
}

#define COLUMNS "SELECT ARRAY['a', 'b c'] AS tags, '{\"n\": [7]}'::jsonb AS doc"

static int converting(inboxd_context *in, const char *what, inboxd_node v)
{
	if (IS("scaled"))
		return ANSWER(inboxd_scaled(v, NULL, 2));
	if (IS("decimal")) {
		inboxd_node money = inboxd_decimal(in, inboxd_int(v, NULL), 2);
		return ANSWER(money, inboxd_query_row(in, "SELECT $1::numeric::text AS t", money));
	}
	if (IS("any"))
		return ANSWER(inboxd_query_row(in, "SELECT 1 = ANY ($1) AS a, 'x' = ANY ($2) AS b",
			v, inboxd_array(in, "y", "x")));
	if (IS("twice"))
		return ANSWER(inboxd_object(in, "a", 1, "b", 2, "a", 3));
	if (IS("facts"))
		return ANSWER(inboxd_key(in), inboxd_attempt(in), (bool)(inboxd_time_left(in) > 0),
			inboxd_headers(in), *(const int *)inboxd_state(in));
	inboxd_node row = inboxd_query_row(in, COLUMNS);
	if (IS("columns"))
		return ANSWER(inboxd_string(inboxd_item(inboxd_member(row, "tags"), 1), NULL),
			inboxd_member(inboxd_member(row, "doc"), "n"));
	return ANSWER(inboxd_string(row, "tags"), inboxd_parse(in, inboxd_string(row, "doc")),
		inboxd_query_row(in,
			"SELECT $1::jsonb AS j, $2::bytea AS y, jsonb_array_elements_text($3) AS e",
			"[1]", "\\x41", v));
}

static int reading(inboxd_context *in, const char *what, inboxd_node v)
{
	inboxd_json *all = inboxd_array(in);
	int64_t sum = 0;
	if (IS("string"))
		return ANSWER(inboxd_string(v, NULL)); /* at: string */
	if (IS("int"))
		return ANSWER(inboxd_int(v, NULL));
	if (IS("double"))
		return ANSWER(inboxd_double(v, NULL));
	if (IS("bool"))
		return ANSWER(inboxd_bool(v, NULL));
	if (IS("scalar"))
		return ANSWER(inboxd_scalar(v, NULL));
	if (IS("member"))
		return ANSWER(inboxd_member(v, "n"));
	if (IS("has"))
		return ANSWER(inboxd_has(v, "n"));
	if (IS("item"))
		return ANSWER(inboxd_item(v, 2));
	if (IS("names")) {
		INBOXD_EACH_MEMBER (member, v)
			inboxd_append(all, inboxd_name(member));
		return inboxd_set_result(in, all);
	}
	if (IS("sum")) {
		INBOXD_EACH (line, v)
			sum += inboxd_int(line, "n");
		return ANSWER(sum);
	}
	return ANSWER(v);
}

static int handle(inboxd_context *in)
{
	const char *what = inboxd_string(inboxd_body(in), "do");
	inboxd_node v = inboxd_optional(inboxd_body(in), "v"), options = inboxd_options(in);
	if (IS("types"))
		return types(in, v);
	if (IS("scaled") || IS("decimal") || IS("any") || IS("twice") || IS("facts") ||
		IS("columns") || IS("as_text"))
		return converting(in, what, v);
	if (IS("catch") || IS("catch_queued")) {
		inboxd_savepoint(in);
		if (IS("catch"))
			inboxd_exec(in, "INSERT INTO seen VALUES ($1)", v);
		else
			inboxd_queue(in, "INSERT INTO seen VALUES ($1)", v);
		return ANSWER(inboxd_catch(in, "23505"));
	}
	if (IS("ignore")) {
		inboxd_exec(in, "INSERT INTO seen VALUES ($1)", v);
		return INBOXD_DONE;
	}
	if (IS("too_few"))
		return inboxd_queue(in, "SELECT $1::integer, $2::integer", 1);
	if (IS("too_many"))
		return inboxd_exec(in, "SELECT $1::integer", 1, 2);
	if (IS("column"))
		return ANSWER(inboxd_has(inboxd_query_row(in, "SELECT 1 AS a"), "b"));
	if (IS("row"))
		return ANSWER(inboxd_query_row(in, "SELECT generate_series(1, $1) AS a", v));
	if (IS("get"))
		return ANSWER(inboxd_get(in, inboxd_string(v, NULL)));
	if (IS("option"))
		return ANSWER(inboxd_member(options, inboxd_string(v, NULL)));
	if (IS("publish"))
		return inboxd_publish(in, "", "out", inboxd_object(in, "v", v));
	if (IS("reject"))
		return inboxd_reject(in, "no %d", 1);
	if (IS("retry"))
		return inboxd_retry(in, "not yet %d", 2);
	if (IS("retry_in"))
		return inboxd_retry_in(in, 3600000, "in an hour");
	if (IS("wait"))
		return inboxd_wait_for(in, "order %d", 17);
	if (IS("hold_back"))
		return inboxd_hold_back(in, 3600000, "busy");
	if (IS("duplicate"))
		return inboxd_duplicate(in);
	if (IS("mismatch"))
		return inboxd_mismatch(in);
	if (IS("misled") && !inboxd_has(inboxd_query_row(in, "SELECT 1 / 0 AS a"), "a"))
		return inboxd_reject(in, "no such row");
	if (IS("count"))
		inboxd_count(in, inboxd_string(v, NULL), 2);
	if (IS("print") || IS("fault"))
		(void)printf("first line\nsecond line\n");
	assert(!IS("throw")); /* at: throw */
	if (IS("fault"))
		*(volatile int *)inboxd_deferred(in) = 1; /* at: fault */
	for (volatile bool spins = IS("spin"); spins;) {  /* at: spin */
	}
	return reading(in, what, v);
}

static int open_session(inboxd_context *in)
{
	static int state = 42;
	inboxd_set_state(in, &state);
	return INBOXD_DONE;
}

static const struct inboxd_option options[] = {
	{.name = "limit", .type = INBOXD_NUMBER, .def = "7", .max = 100, .help = "a number"},
	{.name = "token", .type = INBOXD_SECRET, .help = "a secret"}, {0}};
static const char *const statements[] = {"INSERT INTO seen VALUES ($1)", NULL};
static const struct inboxd_counter counters[] = {{"things", "Counts things."}, {0}};

INBOXD_PLUGIN(.version = "1.2", .handle = handle, .open = open_session, .options = options,
	.statements = statements, .counters = counters, .flags = INBOXD_PUBLISHES)
