/* SPDX-License-Identifier: MIT */
/* Reads what a test of `inboxctl try` expects, and compares it with what has happened. */
#include "ctl/try/try.h"

#include "base/fd.h"
#include "base/nearest.h"
#include "base/sql.h"
#include "message/canonical_json.h"

/* ---- reading --------------------------------------------------------------------------------- */

static const char *const test_members[] = {"message", "setup", "expect", "reason", "sent",
	"queries", "performed", "name", "comment", "description"};
static const char *const sent_members[] = {
	"exchange", "routing_key", "body", "properties", "headers", "timeout"};
#define N_OF(array) (sizeof(array) / sizeof(array)[0])

static bool has_member(struct bytes object, const char *pointer)
{
	struct json v;
	return json_find(object, pointer, &v) && v.kind != JSON_ABSENT;
}

static bool is_in_list(const char *list, const char *name)
{
	AUTO(free) char *all = xasprintf(" %s ", list);
	AUTO(free) char *text = xasprintf(" %s ", name);
	AUTO(free) char *number = xasprintf("#%s ", name);
	return strstr(all, text) != NULL || strstr(all, number) != NULL;
}

/* The object may also have the members that `more` lists with spaces between them. */
static enum rc check_names(const struct json *object, const char *const *names, size_t n,
	const char *more, struct err *err)
{
	AUTO(buf) struct buf all = {0};
	for (size_t i = 0; i < n; i++)
		buf_addf(&all, "%s%s", i != 0 ? ", " : "", names[i]);
	uint32_t seen = 0;
	for (struct json_each e = json_each_of(object); json_each_next(&e);) {
		AUTO(buf) struct buf name = {0};
		size_t i = 0;
		json_unescape(e.name, &name);
		while (i < n && !bytes_equal(buf_bytes(&name), bytes_str(names[i])))
			i++;
		if (i < n && (seen & 1u << i) != 0)
			return err_set(err, RC_REJECT, "\"%s\" is there twice", names[i]);
		seen |= i < n ? 1u << i : 0;
		if (i < n || (more != NULL && is_in_list(more, buf_str(&name))))
			continue;
		const char *near = nearest_name(buf_bytes(&name), names, n);
		return err_set(err, RC_REJECT, "there is no member \"%.60s\"%s%s%s", buf_str(&name),
			near != NULL ? "; did you mean " : ", only ",
			near != NULL ? near : buf_str(&all), near != NULL ? "?" : "");
	}
	return RC_OK;
}

static enum rc read_member(struct bytes text, const char *pointer, unsigned kinds, const char *what,
	struct json *ret, struct err *err)
{
	(void)json_find(text, pointer, ret);
	if (ret->kind == JSON_ABSENT || (kinds >> ret->kind & 1) != 0)
		return RC_OK;
	return err_set(err, RC_REJECT, "\"%s\" is no %s", pointer + 1, what);
}

static enum rc check_lists(const struct try_test *test, struct err *err)
{
	struct json ignored;
	for (struct json_each e = json_each_of(&test->setup); json_each_next(&e);)
		if (e.value.kind != JSON_STRING)
			return err_set(err, RC_REJECT, "\"setup\" has something that is no string");
	for (struct json_each e = json_each_of(&test->sent); json_each_next(&e);) {
		const unsigned object = 1u << JSON_OBJECT;
		if (e.value.kind != JSON_OBJECT)
			return err_set(err, RC_REJECT, "\"sent\" has something that is no object");
		if (check_names(&e.value, sent_members, N_OF(sent_members), NULL, err) != RC_OK ||
			read_member(e.value.raw, "/headers", object, "object", &ignored, err) !=
				RC_OK ||
			read_member(e.value.raw, "/properties", object, "object", &ignored, err) !=
				RC_OK)
			return err_ctx(err, "\"sent\"");
	}
	return RC_OK;
}

/* What is expected of the message stands beside its member "message". */
enum rc try_test_read(
	struct try_test *test, struct bytes text, const char *record_members, struct err *err)
{
	const unsigned string = 1u << JSON_STRING, array = 1u << JSON_ARRAY;
	struct json whole;
	if (draft_json(&test->draft, text, err) != RC_OK)
		return err->rc;
	if (!has_member(text, "/message") || !json_find(text, "", &whole))
		return RC_OK;
	const bool is_record = has_member(text, "/id") && has_member(text, "/consumer");
	if (check_names(&whole, test_members, N_OF(test_members), is_record ? record_members : NULL,
		    err) != RC_OK ||
		read_member(text, "/expect", string, "string", &test->expect, err) != RC_OK ||
		read_member(text, "/performed", string | array | 1u << JSON_OBJECT,
			"string, list or object", &test->performed, err) != RC_OK ||
		read_member(text, "/name", string, "string", &test->name, err) != RC_OK ||
		read_member(text, "/setup", string | array, "statement or list", &test->setup,
			err) != RC_OK ||
		read_member(text, "/sent", array, "list of messages", &test->sent, err) != RC_OK ||
		read_member(text, "/queries", 1u << JSON_OBJECT,
			"object of statements and their values", &test->queries, err) != RC_OK)
		return err->rc;
	/* The reason in a record says why its message was parked, and is no expectation. */
	if (!is_record &&
		read_member(text, "/reason", string, "string", &test->reason, err) != RC_OK)
		return err->rc;
	return check_lists(test, err);
}

bool try_test_has_expectations(const struct try_test *test)
{
	return test->expect.kind != JSON_ABSENT || test->reason.kind != JSON_ABSENT ||
		test->sent.kind != JSON_ABSENT || test->queries.kind != JSON_ABSENT;
}

/* ---- comparing ------------------------------------------------------------------------------- */

/* Writes 1200, 1200.0 and 1.2E3 as 12e2.  No digit is lost, as it would be in a double. */
static void add_number(struct buf *out, const struct json *number)
{
	AUTO(free) char *text = json_new_text(number);
	AUTO(buf) struct buf digits = {0};
	const size_t n = strcspn(text, "eE"), point = strcspn(text, ".");
	long long exponent = text[n] != '\0' ? strtoll(text + n + 1, NULL, 10) : 0;
	if (exponent > INT32_MAX || exponent < INT32_MIN) {
		buf_add_str(out, text);
		return;
	}
	exponent -= point < n ? (long long)(n - point - 1) : 0;
	for (size_t i = strspn(text, "-0."); i < n; i++)
		buf_add(&digits, text + i, i != point);
	for (; digits.size != 0 && digits.data[digits.size - 1] == '0'; digits.size--)
		exponent++;
	if (digits.size == 0)
		buf_add_byte(out, '0');
	else
		buf_addf(out, "%s%se%lld", text[0] == '-' ? "-" : "", buf_str(&digits), exponent);
}

static void add_with_plain_numbers(struct buf *out, const struct json *v)
{
	const uint8_t *copied = v->raw.data;
	if (v->kind == JSON_NUMBER) {
		add_number(out, v);
		return;
	}
	for (struct json_each e = json_each_of(v); json_each_next(&e);) {
		buf_add(out, copied, (size_t)(e.value.raw.data - copied));
		add_with_plain_numbers(out, &e.value);
		copied = e.value.raw.data + e.value.raw.size;
	}
	buf_add(out, copied, (size_t)(v->raw.data + v->raw.size - copied));
}

static void add_content(struct buf *out, const struct json *v)
{
	AUTO(buf) struct buf text = {0};
	add_with_plain_numbers(&text, v);
	canonical_json_add(out, &(struct json){v->kind, buf_bytes(&text)});
}

static bool is_same(const struct json *a, const struct json *b)
{
	AUTO(buf) struct buf first = {0}, second = {0};
	add_content(&first, a);
	add_content(&second, b);
	return bytes_equal(buf_bytes(&first), buf_bytes(&second));
}

/* An object, array or number may be written in any way.  Other values are compared as text. */
static bool is_expected(const char *found, const char *expected, enum json_kind kind)
{
	struct json value;
	if (kind != JSON_NUMBER && kind != JSON_OBJECT && kind != JSON_ARRAY)
		return strcmp(found, expected) == 0;
	return json_find(bytes_str(found), "", &value) &&
		is_same(&value, &(struct json){kind, bytes_str(expected)});
}

/* ---- fixtures and queries -------------------------------------------------------------------- */

void try_fail(struct buf *failed, const char *fmt, ...)
{
	char text[8192];
	FORMAT_ARGUMENTS(text, fmt);
	buf_addf(failed, "%s%s", failed->size != 0 ? "; " : "", text);
}

static bool set_up(struct trial *trial, const struct json *script, struct buf *failed)
{
	AUTO(free) char *text = json_new_text(script);
	struct sql_cursor c = {.text = bytes_str(text), .is_standard = true};
	struct err err;
	for (struct sql_statement s; sql_next(&c, &s);) {
		AUTO(free) char *sql = xstrndup(text + s.begin, s.end - s.begin);
		if (trial_change(trial, sql, &err) != RC_OK) {
			try_fail(
				failed, "setup: %s: %s", sql + strspn(sql, " \n"), err_words(&err));
			return false;
		}
	}
	return true;
}

bool try_test_set_up(const struct try_test *test, struct trial *trial, struct buf *failed)
{
	bool is_good = test->setup.kind != JSON_STRING || set_up(trial, &test->setup, failed);
	for (struct json_each e = json_each_of(&test->setup); is_good && json_each_next(&e);)
		is_good = set_up(trial, &e.value, failed);
	return is_good;
}

void try_ask(struct trial *trial, struct transcript *t, const char *sql, const char *value,
	enum json_kind kind, struct buf *failed)
{
	AUTO(buf) struct buf found = {0};
	struct err err;
	transcript_sql(t, sql, 0, NULL);
	bool is_fine = trial_query(trial, sql, &found, &err) == RC_OK;
	const char *text = is_fine ? buf_str(&found) : err_words(&err);
	transcript_result(t, text);
	if (!is_fine || (value != NULL && !is_expected(text, value, kind)))
		try_fail(failed, "%s: found %s%s%s", sql, text, value != NULL ? ", expected " : "",
			value != NULL ? value : "");
}

/* Values are as PostgreSQL writes them, so true is t. */
void try_test_ask(
	const struct try_test *test, struct trial *trial, struct transcript *t, struct buf *failed)
{
	for (struct json_each e = json_each_of(&test->queries); json_each_next(&e);) {
		AUTO(buf) struct buf sql = {0}, value = {0};
		json_unescape(e.name, &sql);
		if (e.value.kind == JSON_NULL)
			buf_add_str(&value, "NULL");
		else if (e.value.kind == JSON_BOOL)
			buf_add_byte(&value, e.value.raw.data[0]);
		else
			json_text(&e.value, &value);
		try_ask(trial, t, buf_str(&sql), buf_str(&value), e.value.kind, failed);
	}
}

void try_test_check_reason(const struct try_test *test, const char *reason, struct buf *failed)
{
	AUTO(free) char *wanted = json_new_text(&test->reason);
	if (strstr(reason, wanted) == NULL)
		try_fail(failed, "reason: found \"%s\", expected one with \"%s\"", reason, wanted);
}

/* ---- sent messages --------------------------------------------------------------------------- */

/* Other transactions may have written younger rows, but those that we see are committed. */
/* clang-format off */
static const char sent_sql[] =
	"SELECT o.id, o.is_delayed::integer::bigint, o.exchange, o.routing_key, "
	"(o.properties - 'headers')::text, coalesce(o.properties -> 'headers', '{}')::text, o.name, o.body "
	"FROM (SELECT id, false AS is_delayed, exchange, routing_key, properties, NULL::text AS name, body, xmin "
	"FROM @.outbox WHERE id > $1::bigint AND body IS NOT NULL UNION ALL "
	"SELECT id, true, exchange, routing_key, properties, name, body, xmin "
	"FROM @.outbox_delayed WHERE id > $2::bigint) o, CAST(pg_current_xact_id()::text AS bigint) x (own) "
	"WHERE CASE WHEN (o.xmin::text::bigint - x.own) & 4294967295 < 10000000 THEN pg_xact_status("
	"(x.own + ((o.xmin::text::bigint - x.own) & 4294967295))::text::xid8) = 'in progress' END ORDER BY 2, 1";
/* clang-format on */
enum {
	COLUMN_EXCHANGE = 2,
	COLUMN_KEY,
	COLUMN_PROPERTIES,
	COLUMN_HEADERS,
	COLUMN_NAME,
	COLUMN_BODY
};

static void add_sent(struct buf *out, const struct db_result *rows, size_t i)
{
	const struct bytes body = db_result_value(rows, i, COLUMN_BODY);
	struct json v;
	buf_add_str(out, "{\"exchange\": ");
	json_add_string(out, db_result_value(rows, i, COLUMN_EXCHANGE));
	buf_add_str(out, ", \"routing_key\": ");
	json_add_string(out, db_result_value(rows, i, COLUMN_KEY));
	buf_add_str(out, ", \"body\": ");
	if (json_find(body, "", &v) && v.kind >= JSON_ARRAY)
		buf_add(out, v.raw.data, v.raw.size);
	else
		json_add_string(out, body);
	if (db_result_value(rows, i, COLUMN_NAME).data != NULL) {
		buf_add_str(out, ", \"timeout\": ");
		json_add_string(out, db_result_value(rows, i, COLUMN_NAME));
	}
	buf_addf(out, ", \"properties\": %s, \"headers\": %s}",
		ctl_text(rows, i, COLUMN_PROPERTIES), ctl_text(rows, i, COLUMN_HEADERS));
}

/* Of properties and headers, only the expected ones count. */
static bool has_all(const struct json *found, const struct json *wanted, bool is_top)
{
	for (struct json_each w = json_each_of(wanted); json_each_next(&w);) {
		AUTO(buf) struct buf name = {0};
		bool has_it = false;
		json_unescape(w.name, &name);
		const bool is_part = is_top &&
			(strcmp(buf_str(&name), "properties") == 0 ||
				strcmp(buf_str(&name), "headers") == 0);
		for (struct json_each f = json_each_of(found); !has_it && json_each_next(&f);)
			has_it = is_same(&(struct json){JSON_STRING, f.name},
					 &(struct json){JSON_STRING, w.name}) &&
				(is_part ? has_all(&f.value, &w.value, false)
					 : is_same(&f.value, &w.value));
		if (!has_it)
			return false;
	}
	return true;
}

static void compare_sent(const struct json *wanted, struct bytes all, struct buf *failed)
{
	struct json list;
	(void)json_find(all, "", &list);
	struct json_each f = json_each_of(&list), w = json_each_of(wanted);
	for (size_t i = 1;; i++) {
		const bool is_sent = json_each_next(&f), is_wanted = json_each_next(&w);
		const struct bytes found = is_sent ? f.value.raw : bytes_str("nothing");
		const struct bytes expected = is_wanted ? w.value.raw : bytes_str("nothing");
		if (is_sent != is_wanted || (is_sent && !has_all(&f.value, &w.value, true)))
			try_fail(failed, "sent message %zu: found %.*s, expected %.*s", i,
				(int)found.size, (const char *)found.data, (int)expected.size,
				(const char *)expected.data);
		if (!is_sent || !is_wanted)
			return;
	}
}

void try_test_check_sent(const struct try_test *test, struct trial *trial, struct try_outbox *seen,
	struct transcript *t, struct buf *failed)
{
	AUTO(result) struct db_result *rows = NULL;
	AUTO(buf) struct buf all = {0};
	struct err err;
	if (trial_inspect_binary(trial, sent_sql,
		    VALUES(VALUE_INT(seen->id[0]), VALUE_INT(seen->id[1])), &rows, &err) != RC_OK) {
		if (test->sent.kind != JSON_ABSENT)
			try_fail(failed, "sent: %s", err_words(&err));
		return;
	}
	buf_add_byte(&all, '[');
	for (size_t i = 0; i < db_result_rows(rows); i++) {
		seen->id[db_result_int(rows, i, 1)] = db_result_int(rows, i, 0);
		buf_add_str(&all, i != 0 ? ", " : "");
		add_sent(&all, rows, i);
	}
	buf_add_byte(&all, ']');
	if (db_result_rows(rows) != 0)
		transcript_list(t, "sent", buf_bytes(&all));
	if (test->sent.kind != JSON_ABSENT)
		compare_sent(&test->sent, buf_bytes(&all), failed);
}
