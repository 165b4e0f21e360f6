/* SPDX-License-Identifier: MIT */
/* Serves handlers that were written for the first layout of ABI 1.0.
 *
 * A binary of that layout is recognized by the size of its struct.  It gets a function table of
 * that layout, with the behaviour that the old header describes.
 *
 * Old source that is built with the current header looks like a later handler that uses nothing
 * new.  Such a handler gets functions that suit both layouts, or else the current functions. */
#include "host/internal.h"

#include "base/fd.h"
#include "base/nearest.h"

/* ---- the first layout ---------------------------------------------------------------- */

struct first_handler {
	uint32_t abi_major, abi_minor;
	size_t size;
	const char *version;
	uint64_t flags;
	int32_t (*check)(const struct inboxd_host *host, struct inboxd_call *call);
	int32_t (*open)(const struct inboxd_host *host, struct inboxd_call *call);
	int32_t (*handle)(const struct inboxd_host *host, struct inboxd_call *call);
	int32_t (*handle_batch)(const struct inboxd_host *host, struct inboxd_call *call);
	void (*close)(const struct inboxd_host *host, struct inboxd_call *call);
};

/* Lists the functions in order.  lend_NAME implements those in SAME, first_NAME those in OWN. */
/* clang-format off */
#define FIRST_FUNCTIONS(SAME, OWN) \
	SAME(get) SAME(body) SAME(header_kind) SAME(header_int) SAME(header_float) \
	SAME(header_name) SAME(property_int) SAME(attempt) SAME(redelivered) \
	SAME(idempotency_key) SAME(batch_size) SAME(batch_item) OWN(exec) OWN(queue) \
	SAME(rows_count) OWN(rows_columns) OWN(rows_affected) SAME(rows_value) OWN(bytea) \
	OWN(copy_begin) SAME(copy_data) SAME(copy_end) OWN(conn) SAME(retry) SAME(reject) \
	SAME(is_failed) OWN(set_result) SAME(log) SAME(option) SAME(option_count) \
	SAME(option_name) SAME(bad_option) SAME(only_options) SAME(prepare) SAME(source_error) \
	SAME(statement_error) SAME(set_state) SAME(state)
/* clang-format on */

#define MEMBER(name) __typeof__(lend_##name) *(name);
struct first_host {
	uint32_t abi_major, abi_minor;
	size_t size;
	FIRST_FUNCTIONS(MEMBER, MEMBER)
};

/* ---- options without a table --------------------------------------------------------- */

static bool is_one_of(struct inboxd_value name, uint32_t n, const char *const *names)
{
	for (uint32_t i = 0; i < n; i++)
		if (inboxd_is(name, names[i]))
			return true;
	return false;
}

static void report_unknown(struct inboxd_call *call, const char *map, const char *name, uint32_t n,
	const char *const *names)
{
	AUTO(buf) struct buf path = {0}, text = {0};
	buf_addf(&path, "%s%s", map, *map != '\0' ? "/" : "");
	for (const char *p = name; *p != '\0'; p++) {
		if (*p == '~' || *p == '/')
			buf_add_str(&path, *p == '~' ? "~0" : "~1");
		else
			buf_add_byte(&path, (uint8_t)*p);
	}
	const char *near = nearest_name(bytes_str(name), names, n);
	buf_addf(&text, "this handler has no option \"%s\"; ", name);
	if (near != NULL)
		buf_addf(&text, "did you mean %s?", near);
	else if (n == 0)
		buf_add_str(&text, "it has none");
	for (uint32_t i = 0; near == NULL && i < n; i++)
		buf_addf(&text, "%s%s", i == 0 ? "it has " : ", ", names[i]);
	(void)lend_bad_option(call, buf_str(&path), buf_str(&text));
}

int32_t lend_only_options(
	struct inboxd_call *call, const char *path, uint32_t n, const char *const *names)
{
	int32_t result = INBOXD_DONE;
	for (uint32_t i = 0;; i++) {
		struct inboxd_value name = lend_option_name(call, path, i);
		if (name.data == NULL)
			return result;
		if (!is_one_of(name, n, names)) {
			report_unknown(call, path, name.data, n, names);
			result = INBOXD_REJECT;
		}
	}
}

const char *lend_source_error(struct inboxd_call *call, const char *source)
{
	struct source parsed = {0};
	struct err err;
	if (source_parse(source, &parsed, &err) != RC_OK)
		return call_copy(call, bytes_str(err.text)).data;
	source_done(&parsed);
	return NULL;
}

const char *lend_statement_error(struct inboxd_call *call, const char *sql)
{
	(void)call;
	return statement_parse(sql).error;
}

/* ---- binaries of the first layout ---------------------------------------------------- */

/* A temporary table or a setting that handle_batch creates for the whole batch must apply to the
 * statements of each message.  INSERTs are not joined then, as their plan would ignore it. */
static int32_t keep_batch_state(struct inboxd_call *call, int32_t result)
{
	struct host *h = call->host;
	if (h->entry.kind == ENTRY_BATCH && call == &h->calls.whole) {
		h->sharing.is_one_user = true;
		h->join.is_on = false;
	}
	return result;
}

static int32_t first_exec(struct inboxd_call *call, const char *sql, uint32_t n,
	const struct inboxd_value *args, struct inboxd_rows **rows)
{
	return keep_batch_state(call, lend_exec(call, sql, n, args, rows));
}

static int32_t first_queue(
	struct inboxd_call *call, const char *sql, uint32_t n, const struct inboxd_value *args)
{
	return keep_batch_state(call, lend_queue(call, sql, n, args));
}

static int32_t first_copy_begin(struct inboxd_call *call, const char *sql)
{
	return keep_batch_state(call, lend_copy_begin(call, sql));
}

/* A handler of the second layout whose struct ends after `idle` is mistaken for the first layout.
 * Its exec and queue then arrive at first_rows_columns and first_rows_affected.  If those returned
 * 0, which is INBOXD_DONE, the message would be committed without its work. */
static bool refuse_second_layout(const struct inboxd_rows *rows)
{
	struct host *h = rows != NULL ? *(struct host *const *)(const void *)rows : NULL;
	if (h != NULL)
		(void)call_refuse(UNCONST((const struct inboxd_call *)(const void *)rows),
			"inboxd_handler has the size of the first layout, but the handler calls "
			"functions of the second: give the struct all fields of inboxd/handler.h");
	return h != NULL;
}

static uint32_t first_rows_columns(const struct inboxd_rows *rows)
{
	return refuse_second_layout(rows) ? INBOXD_REJECT : lend_rows_columns(rows);
}

static uint64_t first_rows_affected(const struct inboxd_rows *rows)
{
	return refuse_second_layout(rows) ? INBOXD_REJECT : lend_rows_affected(rows);
}

static size_t hex_size(size_t size)
{
	return strlen("\\x") + 2 * size;
}

/* Writes bytes in bytea's hex format.  `text` needs room for hex_size bytes and a NUL. */
static struct inboxd_value write_hex(char *text, struct inboxd_value bytes)
{
	static const char digits[] = "0123456789abcdef";
	char *p = stpcpy(text, "\\x");
	for (size_t i = 0; i < bytes.size; i++) {
		*p++ = digits[(uint8_t)bytes.data[i] / 16];
		*p++ = digits[(uint8_t)bytes.data[i] % 16];
	}
	*p = '\0';
	return (struct inboxd_value){.data = text, .size = hex_size(bytes.size)};
}

/* Returns the bytes as hex text, which the handler may also put into an array or a COPY line. */
static struct inboxd_value first_bytea(struct inboxd_call *call, struct inboxd_value bytes)
{
	if (bytes.data == NULL)
		return bytes;
	return write_hex(arena_alloc(&call->host->entry.arena, hex_size(bytes.size) + 1), bytes);
}

/* In the first layout, a refused request for the raw connection does not fail the message. */
static struct pg_conn *first_conn(struct inboxd_call *call)
{
	enum host_outcome mark = call->mark;
	struct pg_conn *conn = lend_conn(call);
	call->mark = mark;
	return conn;
}

/* A handler of the first layout may ignore that its result was refused.  Only a reply has a size
 * limit, because the broker has one. */
static int32_t first_set_result(
	struct inboxd_call *call, const char *data, size_t size, const char *content_type)
{
	const struct config_consumer *c = call->host->consumer;
	enum host_outcome mark = call->mark;
	bool is_too_large = c->reply && size > c->max_result_bytes;
	int32_t result = call_set_result(call, (struct inboxd_value){data, size}, content_type,
		c->reply ? c->max_result_bytes : UINT64_MAX);
	if (!is_too_large)
		call->mark = mark;
	return result;
}

#define SAME(name) .name = lend_##name,
#define OWN(name) .name = first_##name,
static const struct first_host first_table = {.abi_major = 1,
	.abi_minor = 0,
	.size = sizeof(struct first_host),
	FIRST_FUNCTIONS(SAME, OWN)};

static void adapt_binary(struct host *h)
{
	struct first_handler first;
	memcpy(&first, h->plugin->handler, sizeof first);
	h->plugin->first.handler = (struct inboxd_handler){.abi_major = first.abi_major,
		.size = first.size,
		.version = first.version,
		.flags = first.flags,
		.check = first.check,
		.open = first.open,
		.handle = first.handle,
		.handle_batch = first.handle_batch,
		.close = first.close};
	h->plugin->handler = &h->plugin->first.handler;
	h->plugin->table = (const struct inboxd_host *)(const void *)&first_table;
}

/* ---- sources that may be written for it ---------------------------------------------- */

/* Holds a bytea value in two forms.  The handler sees hex text.  If it passes that text as a
 * parameter, the server gets the value of lend_bytea, which also suits a text column. */
struct either_bytea {
	struct inboxd_value parameter;
	char text[];
};

static struct inboxd_value either_bytea(struct inboxd_call *call, struct inboxd_value bytes)
{
	if (bytes.data == NULL)
		return bytes;
	struct either_bytea *both =
		arena_alloc(&call->host->hex, sizeof *both + hex_size(bytes.size) + 1);
	both->parameter = lend_bytea(call, call_copy(call, bytes_of(bytes.data, bytes.size)));
	return write_hex(both->text, bytes);
}

static struct inboxd_value parameter_of(const struct host *h, struct inboxd_value v)
{
	/* Only a complete hex text begins with a backslash and is followed by a NUL. */
	if (v.size == 0 || !arena_has(&h->hex, bytes_of(v.data, v.size)) || v.data[0] != '\\')
		return v;
	const void *both = v.data - offsetof(struct either_bytea, text);
	return ((const struct either_bytea *)both)->parameter;
}

static const struct inboxd_value *parameters_of(
	struct host *h, uint32_t n, const struct inboxd_value *args)
{
	if (h->hex.last == NULL || n == 0 || n > DB_PARAMETERS_MAX)
		return args;
	struct inboxd_value *parameters = arena_alloc(&h->entry.arena, n * sizeof *parameters);
	for (uint32_t i = 0; i < n; i++)
		parameters[i] = parameter_of(h, args[i]);
	return parameters;
}

static int32_t either_exec(struct inboxd_call *call, const char *sql, uint32_t n,
	const struct inboxd_value *args, struct inboxd_rows **rows)
{
	return lend_exec(call, sql, n, parameters_of(call->host, n, args), rows);
}

static int32_t either_queue(
	struct inboxd_call *call, const char *sql, uint32_t n, const struct inboxd_value *args)
{
	return lend_queue(call, sql, n, parameters_of(call->host, n, args));
}

/* A handler without a table of options has no typed options. */
static int64_t either_option_number(struct inboxd_call *call, const char *path)
{
	(void)call;
	(void)path;
	return -1;
}

static void adapt_source(struct host *h)
{
	h->plugin->first.table = *h->plugin->table;
	h->plugin->first.table.exec = either_exec;
	h->plugin->first.table.queue = either_queue;
	h->plugin->first.table.bytea = either_bytea;
	h->plugin->first.table.conn = first_conn;
	h->plugin->first.table.option_number = either_option_number;
	h->plugin->table = &h->plugin->first.table;
}

/* ---- which one it is ----------------------------------------------------------------- */

bool first_abi_is_binary(const struct inboxd_handler *handler)
{
	return handler->abi_minor == 0 && handler->size == sizeof(struct first_handler) &&
		(handler->flags & ~INBOXD_USES_CONN) == 0;
}

static bool may_be_first_source(const struct inboxd_handler *handler)
{
	return handler->abi_minor != 0 && (handler->flags & ~INBOXD_USES_CONN) == 0 &&
		handler->idle == NULL && handler->options == NULL &&
		handler->after_commit == NULL && handler->perform == NULL &&
		handler->reconcile == NULL && handler->resume == NULL &&
		handler->statements == NULL && handler->counters == NULL;
}

void first_abi_adapt(struct host *h)
{
	if (first_abi_is_binary(h->plugin->handler))
		adapt_binary(h);
	else if (may_be_first_source(h->plugin->handler))
		adapt_source(h);
	else
		return;
	h->plugin->first.has_free_options = true;
}
