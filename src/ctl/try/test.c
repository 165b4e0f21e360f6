/* SPDX-License-Identifier: MIT */
/* Reads what a test of `inboxctl try` expects, and compares it with what has happened. */
#include "ctl/try/try.h"

#include "base/fd.h"
#include "base/nearest.h"
#include "base/sql.h"
#include "config/scalar.h"
#include "message/canonical_json.h"

#include <sys/param.h>

/* ---- reading --------------------------------------------------------------------------------- */

static const char *const test_members[] = {"message", "setup", "expect", "reason", "sent",
	"queries", "performed", "name", "comment", "description"};
static const char *const step_members[] = {"message", "to", "after", "at", "setup", "performed",
	"fails", "expect", "reason", "sent", "queries", "name", "comment"};
static const char *const sent_members[] = {
	"exchange", "routing_key", "body", "properties", "headers", "timeout", "delay"};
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

enum { STRING = 1u << JSON_STRING, ARRAY = 1u << JSON_ARRAY, OBJECT = 1u << JSON_OBJECT };

static enum rc read_common(struct try_test *test, struct bytes text, struct err *err)
{
	if (read_member(text, "/name", STRING, "string", &test->name, err) != RC_OK ||
		read_member(text, "/setup", STRING | ARRAY, "statement or list", &test->setup,
			err) != RC_OK ||
		read_member(text, "/sent", ARRAY, "list of messages", &test->sent, err) != RC_OK ||
		read_member(text, "/queries", OBJECT, "object of statements and their values",
			&test->queries, err) != RC_OK)
		return err->rc;
	return check_lists(test, err);
}

/* What is expected of the message stands beside its member "message". */
enum rc try_test_read(
	struct try_test *test, struct bytes text, const char *record_members, struct err *err)
{
	struct json whole;
	if (draft_json(&test->draft, text, err) != RC_OK)
		return err->rc;
	if (!has_member(text, "/message") || !json_find(text, "", &whole))
		return RC_OK;
	const bool is_record = has_member(text, "/id") && has_member(text, "/consumer");
	if (check_names(&whole, test_members, N_OF(test_members), is_record ? record_members : NULL,
		    err) != RC_OK ||
		read_member(text, "/expect", STRING, "string", &test->expect, err) != RC_OK ||
		read_member(text, "/performed", STRING | ARRAY | OBJECT, "string, list or object",
			&test->performed, err) != RC_OK)
		return err->rc;
	/* The reason in a record says why its message was parked, and is no expectation. */
	if (!is_record &&
		read_member(text, "/reason", STRING, "string", &test->reason, err) != RC_OK)
		return err->rc;
	return read_common(test, text, err);
}

enum rc try_step_read(struct try_test *step, const struct json *object, struct err *err)
{
	const struct bytes text = object->raw;
	if (object->kind != JSON_OBJECT)
		return err_set(err, RC_REJECT, "it is no object");
	if (check_names(object, step_members, N_OF(step_members), NULL, err) != RC_OK ||
		read_member(text, "/message", OBJECT, "object", &step->message, err) != RC_OK ||
		read_member(text, "/to", STRING, "name of a consumer", &step->to, err) != RC_OK ||
		read_member(text, "/after", STRING, "duration, such as \"3d\"", &step->after,
			err) != RC_OK ||
		read_member(text, "/at", STRING, "string", &step->at, err) != RC_OK ||
		read_member(text, "/performed", OBJECT, "object of routes and results",
			&step->performed, err) != RC_OK ||
		read_member(text, "/fails", OBJECT, "object of routes and outcomes", &step->fails,
			err) != RC_OK ||
		read_member(text, "/expect", STRING | ARRAY, "string or list", &step->expect,
			err) != RC_OK ||
		read_member(text, "/reason", STRING, "string", &step->reason, err) != RC_OK ||
		(step->message.kind != JSON_ABSENT && draft_json(&step->draft, text, err) != RC_OK))
		return err->rc;
	return read_common(step, text, err);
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

static enum rc change_in_trial(void *trial, const char *sql, struct err *err)
{
	return trial_change(trial, sql, err);
}

static enum rc query_in_trial(void *trial, const char *sql, struct buf *ret, struct err *err)
{
	return trial_query(trial, sql, ret, err);
}

struct try_session try_session_of(struct trial *trial)
{
	return (struct try_session){change_in_trial, query_in_trial, trial};
}

static bool set_up(struct try_session session, const struct json *script, struct buf *failed)
{
	AUTO(free) char *text = json_new_text(script);
	struct sql_cursor c = {.text = bytes_str(text), .is_standard = true};
	struct err err;
	for (struct sql_statement s; sql_next(&c, &s);) {
		AUTO(free) char *sql = xstrndup(text + s.begin, s.end - s.begin);
		if (session.change(session.arg, sql, &err) != RC_OK) {
			try_fail(
				failed, "setup: %s: %s", sql + strspn(sql, " \n"), err_words(&err));
			return false;
		}
	}
	return true;
}

bool try_test_set_up(const struct try_test *test, struct try_session session, struct buf *failed)
{
	bool is_good = test->setup.kind != JSON_STRING || set_up(session, &test->setup, failed);
	for (struct json_each e = json_each_of(&test->setup); is_good && json_each_next(&e);)
		is_good = set_up(session, &e.value, failed);
	return is_good;
}

void try_ask(struct try_session session, struct transcript *t, const char *sql, const char *value,
	enum json_kind kind, struct buf *failed)
{
	AUTO(buf) struct buf found = {0};
	struct err err;
	transcript_sql(t, sql, 0, NULL);
	bool is_fine = session.query(session.arg, sql, &found, &err) == RC_OK;
	const char *text = is_fine ? buf_str(&found) : err_words(&err);
	transcript_result(t, text);
	if (!is_fine || (value != NULL && !is_expected(text, value, kind)))
		try_fail(failed, "%s: found %s%s%s", sql, text, value != NULL ? ", expected " : "",
			value != NULL ? value : "");
}

/* Values are as PostgreSQL writes them, so true is t. */
void try_test_ask(const struct try_test *test, struct try_session session, struct transcript *t,
	struct buf *failed)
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
		try_ask(session, t, buf_str(&sql), buf_str(&value), e.value.kind, failed);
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
	"(o.properties - 'headers')::text, coalesce(o.properties -> 'headers', '{}')::text, o.name, o.body, "
	"ceil(1000 * extract(epoch FROM o.due_at - clock_timestamp()))::bigint, "
	"ceil(1000 * extract(epoch FROM o.due_at - now()))::bigint "
	"FROM (SELECT id, false AS is_delayed, exchange, routing_key, properties, NULL::text AS name, body, xmin, "
	"NULL::timestamptz AS due_at "
	"FROM @.outbox WHERE id > $1::bigint AND body IS NOT NULL UNION ALL "
	"SELECT id, true, exchange, routing_key, properties, name, body, xmin, nullif(due_at, 'infinity') "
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
	COLUMN_BODY,
	COLUMN_LEAST_DELAY,
	COLUMN_MOST_DELAY,
};

void try_add_sent(struct buf *list, const struct try_sent *m)
{
	struct json v;
	buf_add_str(list, list->size != 0 ? ", {\"exchange\": " : "{\"exchange\": ");
	json_add_string(list, m->exchange);
	buf_add_str(list, ", \"routing_key\": ");
	json_add_string(list, m->routing_key);
	buf_add_str(list, ", \"body\": ");
	if (json_find(m->body, "", &v) && v.kind >= JSON_ARRAY)
		buf_add(list, v.raw.data, v.raw.size);
	else
		json_add_string(list, m->body);
	if (m->timeout.data != NULL) {
		buf_add_str(list, ", \"timeout\": ");
		json_add_string(list, m->timeout);
	}
	if (m->delay_ms != 0) {
		buf_add_str(list, ", \"delay\": \"");
		scalar_add(list, SCALAR_DURATION, m->delay_ms);
		buf_add_byte(list, '"');
	}
	buf_addf(list, ", \"properties\": %.*s, \"headers\": %.*s}", (int)m->properties.size,
		(const char *)m->properties.data, (int)m->headers.size,
		(const char *)m->headers.data);
}

/* Only the time is stored at which a message is due.  Of the delays that may have given it since
 * the trial began, this returns the roundest one. */
static uint64_t roundest_ms(int64_t least_ms, int64_t most_ms)
{
	static const int64_t units_ms[] = {60000, 1000, 100};
	for (size_t i = 0; most_ms > 0 && i < N_OF(units_ms); i++)
		if (most_ms / units_ms[i] * units_ms[i] >= MAX(least_ms, 1))
			return (uint64_t)(most_ms / units_ms[i] * units_ms[i]);
	return (uint64_t)MAX(least_ms, 0);
}

static void add_sent(struct buf *list, const struct db_result *rows, size_t i)
{
	try_add_sent(list,
		&(struct try_sent){db_result_value(rows, i, COLUMN_EXCHANGE),
			db_result_value(rows, i, COLUMN_KEY), db_result_value(rows, i, COLUMN_BODY),
			db_result_value(rows, i, COLUMN_PROPERTIES),
			db_result_value(rows, i, COLUMN_HEADERS),
			db_result_value(rows, i, COLUMN_NAME),
			roundest_ms(db_result_int(rows, i, COLUMN_LEAST_DELAY),
				db_result_int(rows, i, COLUMN_MOST_DELAY))});
}

static bool is_same_duration(const struct json *a, const struct json *b)
{
	AUTO(free) char *first = json_new_text(a), *second = json_new_text(b);
	uint64_t first_ms, second_ms;
	return scalar_read(SCALAR_DURATION, first, &first_ms) == NULL &&
		scalar_read(SCALAR_DURATION, second, &second_ms) == NULL && first_ms == second_ms;
}

/* Gives JSON_ABSENT if the object lacks the member that `wanted` is at. */
static struct json member_like(const struct json *object, const struct json_each *wanted)
{
	for (struct json_each e = json_each_of(object); json_each_next(&e);)
		if (is_same(&(struct json){JSON_STRING, e.name},
			    &(struct json){JSON_STRING, wanted->name}))
			return e.value;
	return (struct json){JSON_ABSENT, bytes_str("nothing")};
}

/* Of properties and headers, only the expected ones count.  `place` names the two objects. */
static void compare_members(const struct json *found, const struct json *wanted, const char *place,
	bool is_top, struct buf *failed)
{
	for (struct json_each w = json_each_of(wanted); json_each_next(&w);) {
		const struct json value = member_like(found, &w);
		AUTO(free) char *name = json_new_text(&(struct json){JSON_STRING, w.name});
		AUTO(free) char *inner = xasprintf("%s, %s", place, name);
		const bool is_delay = is_top && strcmp(name, "delay") == 0;
		if (is_top && (strcmp(name, "properties") == 0 || strcmp(name, "headers") == 0))
			compare_members(&value, &w.value, inner, false, failed);
		else if (value.kind == JSON_ABSENT ||
			!(is_delay ? is_same_duration : is_same)(&value, &w.value))
			try_fail(failed, "%s: found %.*s, expected %.*s", inner,
				(int)value.raw.size, (const char *)value.raw.data,
				(int)w.value.raw.size, (const char *)w.value.raw.data);
	}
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
		AUTO(free) char *place = xasprintf("sent message %zu", i);
		if (is_sent != is_wanted)
			try_fail(failed, "%s: found %.*s, expected %.*s", place, (int)found.size,
				(const char *)found.data, (int)expected.size,
				(const char *)expected.data);
		if (!is_sent || !is_wanted)
			return;
		compare_members(&f.value, &w.value, place, true, failed);
	}
}

void try_test_compare_sent(
	const struct try_test *test, struct bytes list, struct transcript *t, struct buf *failed)
{
	AUTO(buf) struct buf all = {0};
	buf_add_byte(&all, '[');
	buf_add(&all, list.data, list.size);
	buf_add_byte(&all, ']');
	if (list.size != 0)
		transcript_list(t, "sent", buf_bytes(&all));
	if (test->sent.kind != JSON_ABSENT)
		compare_sent(&test->sent, buf_bytes(&all), failed);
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
	for (size_t i = 0; i < db_result_rows(rows); i++) {
		seen->id[db_result_int(rows, i, 1)] = db_result_int(rows, i, 0);
		add_sent(&all, rows, i);
	}
	try_test_compare_sent(test, buf_bytes(&all), t, failed);
}
