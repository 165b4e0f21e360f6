/* SPDX-License-Identifier: MIT */
/* Tests each rule by which values are written and columns are read.  `make check-plugins` compares
 * the results with a server's. */
#include "host/values/convert.h"

#include "base/fd.h"
#include "host/values/column.h"
#include "unit.h"

static const struct db_type text = {DB_FORM_TEXT}, boolean = {DB_FORM_BOOL};
static const struct db_type integer = {DB_FORM_INTEGER}, numeric = {DB_FORM_NUMBER};
static const struct db_type bytea = {DB_FORM_BYTEA}, json = {DB_FORM_JSON};
static const struct db_type timestamp = {DB_FORM_TIMESTAMP}, interval = {DB_FORM_INTERVAL};
static const struct db_type date = {DB_FORM_DATE}, instant = {DB_FORM_TIMESTAMPTZ};
static const struct db_type name = {.is_name = true}, dates = {DB_FORM_ARRAY, ',', &date};
static const struct db_type period = {DB_FORM_RANGE, .element = &date};
static const struct db_type periods = {DB_FORM_MULTIRANGE, .element = &period};
static const struct db_field stay_fields[] = {{"s", &text}, {"d", &date}};
static const struct db_type stay = {DB_FORM_ROW, .fields = stay_fields, .n_fields = 2};
static const struct db_type hstore = {DB_FORM_HSTORE}, dollars = {DB_FORM_MONEY};
static const struct db_type euros = {DB_FORM_MONEY, .has_decimal_comma = true};
static const struct db_type texts = {DB_FORM_ARRAY, ',', &text};
static const struct db_type boxes = {DB_FORM_ARRAY, ';', &text};
static const struct db_type integers = {DB_FORM_ARRAY, ',', &integer};
static const struct db_type byteas = {DB_FORM_ARRAY, ',', &bytea};
static const struct db_type jsons = {DB_FORM_ARRAY, ',', &json};
static const struct db_type lists = {DB_FORM_ARRAY, ',', &integers}; /* of a domain */
static const struct db_field fields[] = {{"n", &integer}, {"s", &text}};
static const struct db_type pair = {DB_FORM_ROW, .fields = fields, .n_fields = 2};
static const struct db_type other_pair = {DB_FORM_ROW, .fields = fields, .n_fields = 2};
static const struct db_type pairs = {DB_FORM_ARRAY, ',', &pair};
static const struct db_type nothing = {DB_FORM_ROW};
/* These two stand for convert_to_json and convert_to_body. */
static const struct db_type as_json, as_body;

enum { PARSED = 100, COLUMN };

struct value {
	uint32_t kind;
	const char *text;
	const struct db_type *type;
	uint32_t scale;
	size_t size; /* With 0, the text ends at its NUL. */
};

/* clang-format off */
#define J(text) {PARSED, text}
#define OF(type, text) {COLUMN, text, &(type)}
#define TEXT(text) {INBOXD_OWN_TEXT, text}
#define BYTES(text) {INBOXD_IS_BYTES, text}
#define NUMBER(text) {INBOXD_IS_NUMBER, text}
/* clang-format on */

/* A result begins with "!" for a refusal, with "bytes " for the binary format, and with "json " for
 * a body that is JSON. */
static const struct {
	struct value value;
	const struct db_type *to;
	const char *expected;
} rows[] = {
	{J("null"), &text, "NULL"},
	{J("true"), &text, "true"},
	{J("\"true\""), &json, "\"true\""},
	{J("null"), &json, "NULL"},
	{J("[1, 2]"), &text, "[1, 2]"},
	{J("[1, 2]"), &json, "[1, 2]"},
	{J("{\"a\": 1}"), &text, "{\"a\": 1}"},
	{J("{\"a\": 1}"), &json, "{\"a\": 1}"},
	{{INBOXD_IS_STRING}, &json, "\"\""},
	{J("true"), NULL, "true"},
	{J("\"\""), &text, ""},
	{TEXT("a"), &text, "a"},
	{BYTES("\xff"), &text, "!is not UTF-8"},
	{NUMBER("NaN"), &numeric, "NaN"},
	{{INBOXD_IS_ARRAY, ""}, &text, "[]"},
	{{INBOXD_IS_INVALID, "x"}, &text, "!unknown kind"},
	{J("3.0"), &integer, "3"},
	{J("-1e3"), &integer, "-1000"},
	{J("1e3"), &integer, "1000"},
	{J("10.0"), &integer, "10"},
	{NUMBER(&"x1007"[2]), &integer, "007"}, /* The digit in front is no part of it. */
	{NUMBER("-007"), &integer, "-007"},
	{J("3.5"), &integer, "3.5"},
	{J("3.0"), &numeric, "3.0"},
	{J("\"3.0\""), &integer, "3.0"},
	{TEXT("{\"a\": 1}"), &json, "{\"a\": 1}"},
	{BYTES("[]"), &json, "[]"},
	{{INBOXD_OWN_JSON, "[1]"}, &integers, "{\"1\"}"},
	{{INBOXD_OWN_JSON, "["}, &integers, "!is not JSON"},
	{{INBOXD_OWN_DECIMAL, "-1230", .scale = 2}, &numeric, "-12.30"},
	{{INBOXD_OWN_DECIMAL, "1", .scale = 19}, &numeric, "!scale from 0 to 18"},
	{{INBOXD_OWN_DECIMAL, "x"}, &as_json, "!scale from 0 to 18"},
	{{INBOXD_OWN_DECIMAL, "x"}, &as_body, "!scale from 0 to 18"},
	{{INBOXD_OWN_DECIMAL, "150", .scale = 1}, &as_json, "15.0"},
	{{INBOXD_OWN_DECIMAL, "150", .scale = 1}, &as_body, "15.0"},
	{{INBOXD_OWN_DURATION, "1500000000"}, &interval, "1.500000000 seconds"},
	{{INBOXD_OWN_DURATION, "15"}, &integer, "15"},
	{{INBOXD_OWN_DURATION, "15"}, &as_json, "15"},
	{{INBOXD_OWN_DURATION, "2000000000"}, &instant, "!a duration is no date"},
	{J("15"), &interval, "!without a unit"},
	{J("{\"seconds\": 5}"), &interval, "!no duration"},
	{OF(interval, "-1 2:00:00"), &interval, "-1 2:00:00"},
	{OF(instant, "2030-01-05 14:00:00+02"), &timestamp, "2030-01-05 14:00:00+02"},
	{OF(integer, "20300105"), &date, "2030-01-05"},
	{TEXT("[0:1]={ \"5 Jan 2030\" , null }"), &dates, "[0:1]={ \"2030-01-05\", null }"},
	{TEXT("{{20300105},{2030\\0106}}"), &dates, "{{\"2030-01-05\"},{\"2030-01-06\"}}"},
	{TEXT("{20300105"), &dates, "!no array, row or range"},
	{TEXT("{1.2.03}"), &dates, "!no century"},
	{TEXT("(\"a\"\",)\",20300105)"), &stay, "(\"a\"\",)\",\"2030-01-05\")"},
	{TEXT("(1.2.03,)"), &stay, "(1.2.03,)"},
	{TEXT("(a)"), &stay, "!no array, row or range"},
	{TEXT("empty"), &period, "empty"},
	{J("[20300105, \"2030-02-01\"]"), &period, "[\"2030-01-05\",\"2030-02-01\"]"},
	{TEXT("{[20300105,), (,20200105]}"), &periods, "{[\"2030-01-05\",), (,\"2020-01-05\"]}"},
	{TEXT("aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"), &name,
		"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"},
	{TEXT("aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"), &name,
		"!would cut it"},
	{OF(convert_json, "[\"YQ==\"]"), &byteas, "{\"\\\\x59513d3d\"}"},
	{OF(convert_json_of_msgpack, "[\"YQ==\"]"), &byteas, "!as Base64"},
	{OF(convert_json_of_msgpack, "[\"YQ==\"]"), &texts, "{\"YQ==\"}"},
	{BYTES("\xff"), &as_json, "\"\\\\xff\""},
	{{INBOXD_IS_BYTES, "a\0", .size = 2}, &as_json, "\"\\\\x6100\""},

	{J("12.30"), &dollars, "12.30"},
	{J("-12.30"), &euros, "-12,30"},
	{J("1.230"), &euros, "1,230"},
	{J("\"12.30\""), &euros, "12,30"},
	{J("\"1.230\""), &euros, "!for thousands or"},
	{J("\"1.230.000\""), &euros, "1.230.000"},
	{J("\"1.20-\""), &euros, "!for thousands or"},
	{J("\"1.20 EUR\""), &euros, "!for thousands or"},
	{J("\"1.2E\""), &euros, "!for thousands or"},
	{J("\"1.2-\""), &euros, "!for thousands or"},
	{J("\"$1.20\""), &euros, "!for thousands or"},
	{J("\"1.2.30\""), &euros, "!for thousands or"},
	{J("12"), &euros, "12"},
	{TEXT("12.30"), &euros, "12,30"},
	{TEXT("1.230,50"), &euros, "1.230,50"},
	{TEXT("12,30"), &dollars, "!for thousands or"},
	{TEXT("$1,230.50"), &dollars, "$1,230.50"},
	{OF(text, "12.30"), &euros, "12,30"},
	{OF(euros, "1.230"), &euros, "1.230"},

	{J("\"ab\""), &bytea, "bytes ab"},
	{J("\"\\\\x61 62\""), &bytea, "\\x61 62"},
	{J("\"\\\\x6\""), &bytea, "bytes \\x6"},
	{J("\"\\\\xg6\""), &bytea, "bytes \\xg6"},
	{J("\"\\\\x6g\""), &bytea, "bytes \\x6g"},
	{J("\"\\\\y61\""), &bytea, "bytes \\y61"},
	{J("\"0x61\""), &bytea, "bytes 0x61"},
	{J("\"\\\\x61\\u0000\""), &bytea, "bytes \\x61"},
	{{INBOXD_OWN_TEXT, "\\x61", .size = 1}, &bytea, "bytes \\"},
	{{INBOXD_OWN_TEXT, "\\x61", .size = 3}, &bytea, "bytes \\x6"},
	{OF(bytea, "\\x6100"), &bytea, "bytes a"},
	{OF(bytea, "a"), &bytea, "a"},
	{OF(bytea, "abcd"), &as_json, "\"abcd\""},
	{BYTES("\\x61"), &bytea, "bytes \\x61"},
	{TEXT("\\x61"), &bytea, "\\x61"},
	{TEXT("\\x00"), &bytea, "bytes \\x00"}, /* The conversion knows it as raw. */
	{J("\"\\\\x00\""), &bytea, "\\x00"},
	{OF(bytea, "\\x6162"), &bytea, "bytes ab"},
	{OF(bytea, "a\\001"), &bytea, "a\\001"},
	{OF(bytea, "\\x6100"), &text, "!has a NUL inside"},
	{BYTES("\"Gr\xfc\""), &json, "!body.encoding"},
	{{INBOXD_IS_BYTES, "a\0", .size = 2}, &text, "!body.encoding"},

	{J("[]"), &texts, "{}"},
	{J("[ \"a\\\"\\\\\", null, \"NULL\" ]"), &texts, "{\"a\\\"\\\\\",NULL,\"NULL\"}"},
	{J("[\"a\",\"b\"]"), &boxes, "{\"a\";\"b\"}"},
	{J("[[1,2.0],[3,4]]"), &integers, "{{\"1\",\"2\"},{\"3\",\"4\"}}"},
	{J("[[1],[2,3]]"), &integers, "!must have one length"},
	{J("[[1],2]"), &integers, "!must have one length"},
	{J("[1,[2]]"), &integers, "!must have one length"},
	{J("[[]]"), &integers, "!must have one length"},
	{J("[[[[[[[1]]]]]]]"), &integers, "!more than 6 dimensions"},
	{J("[ [1], \"s\", null ]"), &jsons, "{\"[1]\",\"\\\"s\\\"\",NULL}"},
	{J("[[1],[]]"), &lists, "{\"{\\\"1\\\"}\",\"{}\"}"},
	{J("[\"ab\"]"), &byteas, "{\"\\\\x6162\"}"},
	{J("\"{1}\""), &integers, "{1}"},
	{J("{\"s\":\"a\",\"n\":1,\"s\":\"b\"}"), &pair, "(\"1\",\"b\")"},
	{J("{\"s\":null}"), &pair, "(,)"},
	{J("{\"t\":1}"), &pair, "!no field of the composite type"},
	{J("[{\"t\":1}]"), &pairs, "!no field of the composite type"},
	{J("{\"a\":1,\"b\":null,\"a\":2}"), &hstore, "\"b\"=>NULL,\"a\"=>\"2\""},
	{J("\"a=>1\""), &hstore, "a=>1"},
	{J("[1]"), &hstore, "[1]"},
	{J("[1]"), &pair, "[1]"},
	{J("{\"n\":1}"), &integers, "{\"n\":1}"},
	{J("{\"\":1}"), &hstore, "\"\"=>\"1\""},
	{J("{\"\":1}"), &as_json, "{\"\":1}"},
	{{INBOXD_OWN_JSON, "{\"n\":1}"}, &pair, "(\"1\",)"},
	{{INBOXD_OWN_JSON, "{\"n\":1}"}, &hstore, "\"n\"=>\"1\""},
	{{INBOXD_OWN_JSON, "[1, 2]"}, &text, "[1, 2]"},

	{OF(integers, "[0:1]={7,8}"), &integers, "[0:1]={7,8}"},
	{OF(integers, "[0:1]={7,8}"), &texts, "{\"7\",\"8\"}"},
	{OF(integers, "{7,8}"), &text, "{7,8}"},
	{OF(integers, "{7,8}"), &json, "[7,8]"},
	{OF(pair, "(1,a)"), &pair, "(1,a)"},
	{OF(pair, "(1,a)"), &other_pair, "(\"1\",\"a\")"},
	{OF(pair, "(1,a)"), &hstore, "\"n\"=>\"1\",\"s\"=>\"a\""},
	{OF(pair, "(1,a)"), &json, "{\"n\":1,\"s\":\"a\"}"},
	{OF(pair, "(1,a)"), &text, "(1,a)"},
	{OF(pair, "(1)"), &text, "(1)"}, /* These two are not parsed. */
	{OF(pair, "(1)"), &pair, "(1)"},
	{OF(pair, "(1)"), &other_pair, "!has changed"},
	{OF(json, "{\"n\": 1}"), &pair, "(\"1\",)"},
	{OF(json, "[1, 2]"), &text, "[1, 2]"},
	{OF(json, " false"), &text, "false"},
	{OF(json, "3.0"), &integer, "3"},
	{OF(text, "a"), &json, "\"a\""},
	{OF(text, NULL), &json, "NULL"},
	{OF(bytea, "\\x61"), &json, "\"\\\\x61\""},
	{OF(json, "null"), &json, "null"},
	{OF(json, "null"), &text, "NULL"},
	{OF(json, "\"a\\n\""), &text, "a\n"},
	{OF(json, "[1]"), &integers, "{\"1\"}"},

	{J("\"a\\n\\\"\\\\\""), &as_json, "\"a\\u000a\\\"\\\\\""},
	{J("{\"a\": 1, \"b\": [null, true], \"a\": 2}"), &as_json, "{\"b\":[null,true],\"a\":2}"},
	{TEXT("\xff"), &as_json, "!not UTF-8"},
	{BYTES("ab"), &as_json, "\"ab\""},
	{NUMBER("NaN"), &as_json, "!no NaN"},
	{{INBOXD_IS_INVALID, ""}, &as_json, "!unknown kind"},
	{OF(numeric, "Infinity"), &as_json, "\"Infinity\""},
	{OF(numeric, "1.50"), &as_json, "1.50"},
	{OF(boolean, "t"), &as_json, "true"},
	{OF(boolean, "f"), &as_json, "false"},
	{OF(timestamp, "2027-01-02 03:04:05+01"), &as_json, "\"2027-01-02T03:04:05+01:00\""},
	{OF(timestamp, "0044-03-15 03:04:05-01 BC"), &as_json, "\"0044-03-15T03:04:05-01:00 BC\""},
	{OF(timestamp, "2027-01-02 03:04:05+05:30"), &as_json, "\"2027-01-02T03:04:05+05:30\""},
	{OF(text, "2027-01-02 03:04:05"), &as_json, "\"2027-01-02 03:04:05\""},
	{OF(timestamp, "infinity"), &as_json, "\"infinity\""},
	{OF(timestamp, "2027-01-02 03:04:05"), &as_json, "\"2027-01-02T03:04:05\""},
	{NUMBER(&"1"[1]), &as_json, "!no NaN"},
	{OF(json, " {\"a\": 1}"), &as_json, " {\"a\": 1}"},
	{OF(texts, "{}"), &as_json, "[]"},
	{OF(texts, "{NULL,\"NULL\",\"a,\\\"}\",NULLS,null}"), &as_json,
		"[null,\"NULL\",\"a,\\\"}\",\"NULLS\",\"null\"]"},
	{OF(boxes, "{1,2;3}"), &as_json, "[\"1,2\",\"3\"]"},
	{OF(integers, "{{1,2},{3,NULL}}"), &as_json, "[[1,2],[3,null]]"},
	{OF(integers, "{1,2"), &as_json, "!has changed"},
	{OF(integers, "1"), &as_json, "!has changed"},
	{OF(texts, "{a\\\0}"), &as_json, "!has changed"},
	{OF(texts, "{abcd}"), &as_json, "[\"abcd\"]"},
	{OF(texts, "{{\"}\",a},{b,c}}"), &as_json, "[[\"}\",\"a\"],[\"b\",\"c\"]]"},
	{OF(pair, "(1\0a)"), &as_json, "!has changed"},
	{OF(pair, "(1,\"\\\\\")"), &as_json, "{\"n\":1,\"s\":\"\\\\\"}"},
	{OF(pair, "(,\"a\"\"),\")"), &as_json, "{\"n\":null,\"s\":\"a\\\"),\"}"},
	{OF(pair, "(1,{)"), &as_json, "{\"n\":1,\"s\":\"{\"}"},
	{OF(pair, "(1)"), &as_json, "!has changed"},
	{OF(pair, "(1,a,b)"), &as_json, "!has changed"},
	{OF(nothing, "()"), &as_json, "{}"},
	{OF(pairs, "{\"(1,a)\"}"), &as_json, "[{\"n\":1,\"s\":\"a\"}]"},
	{OF(hstore, "\"a=\"=>\"1,\", \"b\"=>NULL"), &as_json, "{\"a=\":\"1,\",\"b\":null}"},
	{OF(hstore, ""), &as_json, "{}"},

	{J("\"a\""), &as_body, "a"},
	{J("null"), &as_body, "NULL"},
	{J("[1, 2]"), &as_body, "json [1, 2]"},
	{J("{}"), &as_body, "json {}"},
	{TEXT("\xff"), &as_body, "\xff"},
	{OF(text, "a"), &as_body, "a"},
	{OF(pair, "(1,a)"), &as_body, "json {\"n\":1,\"s\":\"a\"}"},
	{{INBOXD_OWN_JSON, "1"}, &as_body, "json 1"},
	{OF(json, "null"), &as_body, "json null"},
	{OF(integers, "{1}"), &as_body, "json [1]"},
	{OF(integers, "{"), &as_body, "!has changed"},
};

static struct inboxd_tree node_of(struct arena *memory, const struct value *v)
{
	const struct bytes bytes =
		v->text != NULL && v->size == 0 ? bytes_str(v->text) : bytes_of(v->text, v->size);
	if (v->kind == COLUMN) {
		struct inboxd_tree column = column_blank(memory, v->type);
		column_fill(memory, &column, bytes);
		return column;
	}
	if (v->kind != PARSED)
		return (struct inboxd_tree){
			.text = value_of_bytes(bytes), .count = v->scale, .kind = v->kind};
	AUTO(buf) struct buf scratch = {0};
	size_t room = SIZE_MAX;
	const struct inboxd_tree *parsed = tree_parse(bytes, memory, &scratch, &room);
	ck_assert_msg(parsed != NULL, "%s", v->text);
	return *parsed;
}

static void describe(struct arena *memory, const struct inboxd_tree *node, const struct db_type *to,
	struct buf *out)
{
	AUTO(buf) struct buf raw = {0};
	const struct bytes known = bytes_str("\\x00");
	buf_add(&raw, &known, sizeof known);
	struct conversion c = {memory, &raw};
	struct bytes result = {0};
	struct db_value parameter = {0};
	bool is_json = false;
	const bool is_done = to == &as_json ? convert_to_json(&c, node, &result)
		: to == &as_body            ? convert_to_body(&c, node, &result, &is_json)
					    : convert_to_parameter(&c, node, to, &parameter);
	ck_assert(!is_done || c.depth == 0);
	if (parameter.data != NULL)
		result = bytes_of(parameter.data, parameter.size);
	if (!is_done)
		buf_addf(out, "!%s", c.error);
	else
		buf_addf(out, "%s%s",
			is_json ? "json "
				: parameter.binary ? "bytes "
						   : "",
			result.data != NULL ? (const char *)result.data : "NULL");
}

static void expect(struct arena *memory, const struct inboxd_tree *node, const struct db_type *to,
	const char *expected)
{
	AUTO(buf) struct buf got = {0};
	describe(memory, node, to, &got);
	ck_assert_msg(expected[0] == '!'
			? got.data[0] == '!' && strstr(buf_str(&got), expected + 1) != NULL
			: strcmp(buf_str(&got), expected) == 0,
		"%s, expected %s", buf_str(&got), expected);
}

START_TEST(each_value_is_written_for_its_type)
{
	struct arena memory = {0};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		const struct inboxd_tree node = node_of(&memory, &rows[i].value);
		const struct inboxd_tree link = {.items = &node, .kind = INBOXD_OWN_LINK};
		expect(&memory, &node, rows[i].to, rows[i].expected);
		expect(&memory, &link, rows[i].to, rows[i].expected);
	}
	arena_done(&memory);
}
END_TEST

START_TEST(values_that_a_plugin_has_built_are_checked)
{
	struct arena memory = {0};
	const struct inboxd_tree word = {
		inboxd_text("w"), inboxd_text("1"), .kind = INBOXD_OWN_TEXT};
	const struct inboxd_tree list = {.items = &word, .count = 1, .kind = INBOXD_OWN_ARRAY};
	const struct inboxd_tree object = {.items = &word, .count = 1, .kind = INBOXD_OWN_OBJECT};
	expect(&memory, &list, &jsons, "{\"\\\"1\\\"\"}");
	expect(&memory, &list, &text, "[\"1\"]");
	expect(&memory, &object, &as_body, "json {\"w\":\"1\"}");

	struct inboxd_tree circle = {.items = &circle, .count = 1, .kind = INBOXD_OWN_ARRAY};
	expect(&memory, &circle, &as_json, "!contains itself");

	struct inboxd_tree *nameless = tree_new_items(&memory, 1, NULL);
	const struct inboxd_tree row = {.items = nameless, .count = 1, .kind = INBOXD_IS_RECORD};
	*nameless = (struct inboxd_tree){0};
	expect(&memory, &row, &as_json, "!the same name");
	expect(&memory, &row, &hstore, "!the same name");
	arena_done(&memory);
}
END_TEST

/* A search through all members for each of them would exceed the time limit of the suite. */
START_TEST(an_object_with_many_members_is_written_quickly)
{
	enum { N = 300000 };
	static char names[N][8];
	static struct inboxd_tree members[N];
	struct arena memory = {0};
	struct conversion c = {.memory = &memory};
	struct bytes written;
	for (int i = 0; i < N; i++) {
		(void)snprintf(names[i], sizeof names[i], "%06d", i);
		members[i] = (struct inboxd_tree){
			inboxd_text(names[i]), inboxd_text("1"), .kind = INBOXD_IS_NUMBER};
	}
	const struct inboxd_tree object = {.items = members, .count = N, .kind = INBOXD_OWN_OBJECT};
	ck_assert(convert_to_json(&c, &object, &written));
	ck_assert_uint_eq(written.size, N * strlen("\"000000\":1,") + 1);
	arena_done(&memory);
}
END_TEST

START_TEST(a_bad_value_is_refused_wherever_it_is)
{
	struct arena memory = {0};
	const struct inboxd_tree good = {
		inboxd_text("n"), inboxd_text("1"), .kind = INBOXD_IS_NUMBER};
	const struct inboxd_tree bad = {
		inboxd_text("s"), inboxd_text("x"), .kind = INBOXD_OWN_DECIMAL};
	const struct inboxd_tree items[] = {good, bad, good};
	for (size_t i = 0; i < 2; i++) {
		struct inboxd_tree v = {.items = items + i, .count = 2, .kind = INBOXD_OWN_ARRAY};
		expect(&memory, &v, &integers, "!scale from");
		expect(&memory, &v, &jsons, "!scale from");
		expect(&memory, &v, &as_json, "!scale from");
		v.kind = INBOXD_OWN_OBJECT;
		expect(&memory, &v, &pair, "!scale from");
		expect(&memory, &v, &hstore, "!scale from");
	}
	/* An element is parsed to find out whether it is another dimension. */
	const struct inboxd_tree broken[] = {
		good, {.text = inboxd_text("["), .kind = INBOXD_OWN_JSON}};
	const struct inboxd_tree list = {.items = broken, .count = 2, .kind = INBOXD_OWN_ARRAY};
	expect(&memory, &list, &integers, "!is not JSON");

	const struct inboxd_tree member = {.name = inboxd_text("\xff")};
	const struct inboxd_tree object = {.items = &member, .count = 1, .kind = INBOXD_OWN_OBJECT};
	expect(&memory, &object, &as_json, "!not UTF-8");
	arena_done(&memory);
}
END_TEST

START_TEST(the_list_of_raw_strings_is_optional)
{
	struct arena memory = {0};
	struct conversion c = {&memory};
	const struct inboxd_tree node = node_of(&memory, &(struct value)TEXT("\\x00"));
	struct db_value parameter;
	ck_assert(convert_to_parameter(&c, &node, &bytea, &parameter) && !parameter.binary);
	arena_done(&memory);
}
END_TEST

START_TEST(a_column_has_its_kind_and_is_opened_if_there_is_room)
{
	static const struct {
		struct value value;
		uint32_t kind, count;
		size_t room; /* With 0, it has nothing to open. */
	} cases[] = {{OF(json, "1"), INBOXD_IS_NUMBER}, {OF(json, "true"), INBOXD_IS_BOOL},
		{OF(json, "false"), INBOXD_IS_BOOL}, {OF(json, "\"\""), INBOXD_IS_STRING},
		{OF(text, NULL), INBOXD_IS_NULL}, {OF(json, " [1, 2]"), INBOXD_IS_ARRAY, 2, 3},
		{OF(json, "{\"a\": 1}"), INBOXD_IS_OBJECT, 1, 2},
		{OF(json, "[]"), INBOXD_IS_ARRAY, 0, 1},
		{OF(integers, "{1,2}"), INBOXD_IS_ARRAY, 2, 2},
		{OF(pair, "(1,a)"), INBOXD_IS_RECORD, 2, 2}};
	struct arena memory = {0};
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		struct inboxd_tree node = node_of(&memory, &cases[i].value);
		size_t room = cases[i].room, too_little = room - 1;
		ck_assert_msg(node.kind == cases[i].kind, "case %zu", i);
		if (room == 0)
			continue;
		ck_assert(!column_open(&memory, &node, &too_little) && column_is_closed(&node));
		ck_assert_msg(column_open(&memory, &node, &room) && room == 0, "case %zu", i);
		ck_assert(
			node.count == cases[i].count && tree_type_of(&node) == cases[i].value.type);
		ck_assert(node.count == 0 || inboxd_is(node.items[0].text, "1"));
	}
	/* A loop over an empty array opens it each time, and compares its items. */
	struct inboxd_tree empty = node_of(&memory, &(struct value)OF(integers, "{}"));
	const struct inboxd_tree *items = empty.items;
	ck_assert(column_open(&memory, &empty, &(size_t){0}) && empty.items == items);

	/* An opened column is passed on as it was printed, too. */
	struct inboxd_tree list = node_of(&memory, &(struct value)OF(integers, "{1,2}"));
	ck_assert(column_open(&memory, &list, &(size_t){2}));
	expect(&memory, &list, &integers, "{1,2}");
	arena_done(&memory);
}
END_TEST

START_TEST(the_server_is_asked_for_a_type_only_if_that_matters)
{
	static const struct {
		struct value value;
		bool needs_type;
	} cases[] = {{J("null")}, {J("true")}, {J("12")}, {J("-12")}, {TEXT("a \xc3\xa4")},
		{BYTES("a")}, {OF(boolean, "t")}, {J("1.0"), true}, {J("1e3"), true},
		{NUMBER("-"), true}, {NUMBER(".5"), true}, {J("\"a\""), true}, {J("[]"), true},
		{TEXT("\\"), true}, {TEXT("\xff"), true}, {BYTES("\\"), true},
		{OF(bytea, "\\x61"), true}, {OF(json, "null"), true}, {OF(json, "true"), true},
		{NUMBER(&"x112"[2])}, {NUMBER("1-2"), true}, {NUMBER("-1e3"), true},
		{NUMBER("-1.5"), true}, {{INBOXD_OWN_TEXT, "a\0b", .size = 3}, true}};
	struct arena memory = {0};
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		const struct inboxd_tree node = node_of(&memory, &cases[i].value);
		ck_assert_msg(convert_needs_type(&node) == cases[i].needs_type, "%s",
			cases[i].value.text);
	}
	arena_done(&memory);
}
END_TEST

UNIT_SUITE("host/convert", each_value_is_written_for_its_type,
	values_that_a_plugin_has_built_are_checked, a_bad_value_is_refused_wherever_it_is,
	an_object_with_many_members_is_written_quickly, the_list_of_raw_strings_is_optional,
	a_column_has_its_kind_and_is_opened_if_there_is_room,
	the_server_is_asked_for_a_type_only_if_that_matters)
