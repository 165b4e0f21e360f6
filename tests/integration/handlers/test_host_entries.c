/* SPDX-License-Identifier: MIT */
/* Calls each function of the host from each entry, also where it makes no sense. */
#include "as_handler.h"
#include "host/internal.h"

#include "base/fd.h"
#include "unit.h"

enum place { CHECK, OPEN, IDLE, HANDLE, BATCH, AFTER_COMMIT, CLOSE, N_PLACES };
static const char *const places[] = {
	"check", "open", "idle", "handle", "handle_batch", "after_commit", "close"};

static int64_t integer;
static uint64_t natural;
static double real;
static uint32_t n_types;
static struct inboxd_reading reading;
static const struct inboxd_tree string = {.text = {"x", 1}, .kind = INBOXD_IS_STRING};

/* Returns NULL in an entry that has no database. */
static const struct inboxd_rows *rows_of(const struct inboxd_host *h, struct inboxd_call *c)
{
	struct inboxd_rows *rows = NULL;
	(void)h->exec(c, "SELECT 1", 0, NULL, &rows);
	return rows;
}

#define THERE(value) ((value).data != NULL)
/* Runs a function that has no result, and tells whether it has made the call fail. */
#define FAILS(statement) ((statement), h->is_failed(c))

/* Each row has a function, a call of it, and a digit for its result at each place, in the order of
 * enum place. */
/* clang-format off */
#define CALLS(X) \
	X(get,             "0001010", THERE(h->get(c, "message_id")) || THERE(h->get(c, NULL))) \
	X(body,            "0001010", THERE(h->body(c))) \
	X(header_kind,     "0003030", h->header_kind(c, "n")) \
	X(header_int,      "0001010", h->header_int(c, "n", &integer)) \
	X(header_float,    "0001010", h->header_float(c, "n", &real)) \
	X(header_name,     "0001010", THERE(h->header_name(c, 0))) \
	X(header_text,     "0001010", THERE(h->header_text(c, 0))) \
	X(property_int,    "0001010", h->property_int(c, "priority", &natural)) \
	X(message_json,    "0001010", THERE(h->message_json(c))) \
	X(key,             "0001010", THERE(h->key(c))) \
	X(attempt,         "0003030", h->attempt(c)) \
	X(redelivered,     "0001010", h->redelivered(c)) \
	X(idempotency_key, "0001010", THERE(h->idempotency_key(c, NULL))) \
	X(batch_size,      "0001210", h->batch_size(c)) \
	X(batch_item,      "0001110", h->batch_item(c, 0) != NULL) \
	X(exec,            "2000022", h->exec(c, "SELECT 1", 0, NULL, NULL)) \
	X(queue,           "2220022", h->queue(c, "SELECT 1", 0, NULL)) \
	X(rows_count,      "0111100", h->rows_count(rows_of(h, c))) \
	X(rows_columns,    "0111100", h->rows_columns(rows_of(h, c))) \
	X(rows_affected,   "0111100", h->rows_affected(rows_of(h, c))) \
	X(rows_value,      "0111100", THERE(h->rows_value(rows_of(h, c), 0, 0))) \
	X(bytea,           "1111111", THERE(h->bytea(c, inboxd_text("\\")))) \
	X(copy_begin,      "2220022", h->copy_begin(c, "COPY copied FROM STDIN")) \
	X(copy_data,       "2222222", h->copy_data(c, "1", 1)) \
	X(copy_end,        "2222222", h->copy_end(c)) \
	X(conn,            "0000000", h->conn(c) != NULL) \
	X(transaction,     "0001000", h->transaction(c) != 0) \
	X(keep_session,    "1111111", FAILS(h->keep_session(c))) \
	X(changed_limits,  "0000000", FAILS(h->changed_limits(c))) \
	X(end_batch,       "0000000", FAILS(h->end_batch(c))) \
	X(lost,            "1111111", h->lost(c, "57P01", "terminated")) \
	X(failed,          "2222222", h->failed(c, "22012", "divided by zero")) \
	X(retry,           "1111111", h->retry(c, NULL, 0)) \
	X(reject,          "2222222", h->reject(c, NULL)) \
	X(duplicate,       "0000000", h->duplicate(c)) \
	X(mismatch,        "2222222", h->mismatch(c)) \
	X(unknown,         "1111111", h->unknown(c, NULL)) \
	X(again,           "1111111", h->again(c)) \
	X(is_failed,       "0000000", h->is_failed(c)) \
	X(set_result,      "2220202", h->set_result(c, "x", 1, NULL)) \
	X(result,          "0000000", THERE(h->result(c))) \
	X(publish,         "2220222", h->publish(c, "", "q", inboxd_text("x"), NULL, NULL)) \
	X(log,             "0000000", FAILS(h->log(c, INBOXD_LOG_INFO, "hello"))) \
	X(trace,           "0000000", h->trace(c, inboxd_text("SELECT 1"), inboxd_null())) \
	X(option,          "1111111", THERE(h->option(c, "limit"))) \
	X(option_number,   "5555555", h->option_number(c, "limit")) \
	X(option_count,    "1111111", h->option_count(c, "")) \
	X(option_name,     "1111111", THERE(h->option_name(c, "", 0))) \
	X(bad_option,      "2222222", h->bad_option(c, "limit", "is wrong")) \
	X(check_source,    "2222222", h->check_source(c, "nonsense", "limit")) \
	X(prepare,         "2000022", h->prepare(c, "SELECT 1", "limit", NULL, &n_types)) \
	X(time_left,       "1111111", h->time_left(c) != 0) \
	X(watch,           "2000000", h->watch(c, 0, 1)) \
	X(consumer_option, "1111111", h->consumer_option(c, "outbox")) \
	X(omit_entry,      "0111111", FAILS(h->omit_entry(c, "perform"))) \
	X(set_state,       "1111111", (h->set_state(c, &real), h->state(c) == &real)) \
	X(state,           "0000000", h->state(c) != NULL) \
	X(isolation,       "0000000", h->isolation(c)) \
	X(repeat,          "2222222", h->repeat(c, INBOXD_SERIALIZABLE, NULL)) \
	X(previous,        "0000000", h->previous(c)) \
	X(unprotected,     "2220202", h->unprotected(c, "why")) \
	X(bypassed,        "2222222", h->bypassed(c, "why")) \
	X(acknowledge,     "0000000", h->acknowledge(c)) \
	X(warn,            "0000000", FAILS(h->warn(c, "why"))) \
	X(hold_back,       "1111111", h->hold_back(c, NULL, UINT64_MAX)) \
	X(wait,            "1111111", h->wait(c, NULL)) \
	X(retry_after,     "1111111", h->retry_after(c, NULL, 1)) \
	X(key_value,       "0001010", THERE(h->key_value(c))) \
	X(body_label,      "0000000", THERE(h->body_label(c, "compression"))) \
	X(consumer_text,   "1111111", THERE(h->consumer_text(c, "queue"))) \
	X(suspend,         "1111111", FAILS(h->suspend(c))) \
	X(attach,          "0000000", FAILS(h->attach(c, "output", inboxd_text("trace")))) \
	X(defer,           "0000000", h->defer(c, &real) != NULL) \
	X(complete,        "0000000", FAILS(h->complete(NULL))) \
	X(deferred,        "0000000", h->deferred(c) != NULL) \
	X(is_batched,      "0000000", h->is_batched(c)) \
	X(short_wait,      "0000000", h->short_wait(c)) \
	X(waited,          "1111111", h->waited(c, 0, 1) != 0) \
	X(raised,          "1111111", h->raised(c, "40001", "try again")) \
	X(failed_in,       "1111111", h->failed_in(c, "23514", "ExecFindPartition", "not yet")) \
	X(open_session,    "0000000", h->open_session(c, (const char *[]){NULL}) != NULL) \
	X(spare_breaker,   "0000000", FAILS(h->spare_breaker(c))) \
	X(blame_handler,   "0000000", FAILS(h->blame_handler(c))) \
	X(set_timeout,     "2220222", h->set_timeout(c, inboxd_text("t"), 1, "", "q", \
					      inboxd_text("x"), NULL, NULL, NULL)) \
	X(cancel_timeout,  "2220222", h->cancel_timeout(c, inboxd_text("t"), NULL)) \
	X(alloc,           "1111111", h->alloc(c, 0) != NULL) \
	X(json_tree,       "4444444", h->json_tree(c, inboxd_text("[1]"))->kind) \
	X(rows_tree,       "0111100", h->rows_tree(c, rows_of(h, c))->count) \
	X(option_tree,     "1111111", h->option_tree(c)->count) \
	X(unexpected,      "1111111", FAILS(h->unexpected(c, "f", h->option_tree(c), "x", NULL))) \
	X(misuse,          "2222222", h->misuse(c, "wrong")) \
	X(sqlstate,        "0000000", *h->sqlstate(c)) \
	X(count,           "1111111", FAILS(h->count(c, "undeclared", 1))) \
	X(backtrace,       "0000000", FAILS(h->backtrace(c))) \
	X(header_tree,     "0001010", h->header_tree(c)->count) \
	X(read,            "0000000", h->read(c, inboxd_text("f"), h->option_tree(c), \
					      inboxd_text("limit"), INBOXD_AS_INT, 0, &reading)) \
	X(execute,         "2000022", h->execute(c, "SELECT $1::jsonb", 1, &string, INBOXD_QUERY, \
					      &reading)) \
	X(get_node,        "0003030", h->get_node(c, "message_id")->kind) \
	X(exec_values,     "2000022", h->exec_values(c, "SELECT $1::jsonb", 1, &string, NULL)) \
	X(json_text,       "3333333", h->json_text(c, &string).size) \
	X(publish_value,   "2220222", h->publish_value(c, "", "q", &string, NULL)) \
	X(route,           "0000000", h->route(c)) \
	X(misfit,          "1111111", FAILS(h->misfit(c, "f", &string, 0, "why"))) \
	X(set_result_value, "2220202", h->set_result_value(c, &string))
/* clang-format on */

#define DEFINE(name, results, expression)                                             \
	static int64_t try_##name(const struct inboxd_host *h, struct inboxd_call *c) \
	{                                                                             \
		return (int64_t)(expression);                                         \
	}
CALLS(DEFINE)

#define ROW(name, results, expression) {#name, (results), try_##name},
static const struct row {
	const char *name, *results;
	int64_t (*call)(const struct inboxd_host *h, struct inboxd_call *c);
} table[] = {CALLS(ROW)};

#define NUMBER(name) NUMBER_OF_##name,
enum { LENT_FUNCTIONS(NUMBER) N_FUNCTIONS };
_Static_assert(sizeof table / sizeof table[0] == N_FUNCTIONS, "CALLS lacks a function");

static const struct row *row; /* the handler calls the function of this row */
static int64_t returned;

static int32_t entry(const struct inboxd_host *h, struct inboxd_call *c)
{
	returned = row->call(h, c);
	return INBOXD_DONE;
}

static void close_entry(const struct inboxd_host *h, struct inboxd_call *c)
{
	(void)entry(h, c);
}

static void exec(struct db_conn *db, const char *sql)
{
	struct err err;
	ck_assert_msg(db_exec(db, as_handler(sql), 0, NULL, false, NULL, &err) == RC_OK,
		"%s: %s: %s", row->name, sql, err.text);
}

static void handle_and_roll_back(
	struct host *host, struct db_conn *db, struct host_item *items, size_t n)
{
	struct err err;
	struct host_report report;
	exec(db, "BEGIN READ WRITE");
	exec(db, "CREATE TEMPORARY TABLE copied (n int)");
	(void)!host_handle(host, items, n, &(struct host_try){0}, &report, &err);
	if (db_tx_state(db) == DB_TX_LOST)
		return;
	if (db_queued(db) != 0) {
		db_sync(db);
		(void)!db_sync_end(db, &err);
	}
	exec(db, "ROLLBACK");
}

/* Runs the life of a handler that calls the row's function at one place. */
static void run_at(enum place place, const struct config_consumer *consumer, struct db_conn *db,
	const struct source_message *message)
{
	static const struct inboxd_option options[] = {
		{.name = "limit", .type = INBOXD_NUMBER, .def = "5", .help = "a number"},
		{.name = NULL}};
	const struct inboxd_handler handler = {.check = place == CHECK ? entry : NULL,
		.open = place == OPEN ? entry : NULL,
		.handle = entry,
		.handle_batch = entry,
		.idle = entry,
		.close = place == CLOSE ? close_entry : NULL,
		.options = options,
		.after_commit = entry};
	const struct host_item item = {.message = message, .key = bytes_str("\001k"), .attempt = 3};
	struct host_item items[] = {item, item};
	AUTO(buf) struct buf errors = {0};
	struct err err;
	struct host *host = host_new(&handler, &consumer->defaults);
	enum rc rc = host_check(host, &errors);
	ck_assert_msg((rc == RC_OK) == (errors.size == 0), "%s in check: %s", row->name,
		buf_str(&errors));
	if (place != CHECK)
		(void)!host_open(host, db, &errors, &err);
	if (place == IDLE)
		(void)!host_idle(host, &err);
	if (place == HANDLE || place == BATCH)
		handle_and_roll_back(host, db, items, place == BATCH ? 2 : 1);
	if (place == AFTER_COMMIT)
		(void)!host_after_commit(host, items, &err);
	host_free(host);
}

static struct config *make_config(void)
{
	const char *conninfo = getenv("INBOXD_TEST_CONNINFO");
	AUTO(buf) struct buf text = {0}, errors = {0};
	ck_assert_ptr_nonnull(conninfo);
	buf_addf(&text,
		"database: {conninfo: \"%s\"}\nbroker: {uri: amqp://localhost}\n"
		"consumers: {main: {queue: q, handler: any, outbox: true}}\n",
		conninfo);
	struct config *config = config_parse("test.yaml", buf_bytes(&text), &errors);
	ck_assert_msg(config != NULL, "%s", buf_str(&errors));
	return config;
}

START_TEST(each_function_answers_in_each_entry_and_leaves_the_session_usable)
{
	AUTO(buf) struct buf headers = {0}, properties = {0};
	struct config *config = make_config();
	const struct config_consumer *consumer = config->consumers[0];
	struct props props = {0};
	struct source_message source;
	struct db_conn *db = NULL;
	struct err err;
	field_add_integer(&headers, "n", 5);
	props.value[PROP_MESSAGE_ID] = bytes_str("m");
	props.value[PROP_PRIORITY] = bytes_str("\7");
	props.value[PROP_HEADERS] = buf_bytes(&headers);
	props_encode(&properties, &props);
	const struct message message = {.properties = buf_bytes(&properties), .redelivered = true};
	source_message_init(&source, &message);

	for (row = table; row < table + sizeof table / sizeof table[0]; row++) {
		for (int place = 0; place < N_PLACES; place++) {
			if (db == NULL)
				ck_assert_msg(db_conn_open(consumer->database, "test",
						      (struct db_limits){.is_for_handlers = true},
						      &db, &err) == RC_OK,
					"%s", err.text);
			returned = -1;
			run_at((enum place)place, consumer, db, &source);
			ck_assert_msg(returned == row->results[place] - '0', "%s in %s: %lld",
				row->name, places[place], (long long)returned);
			if (row->call == try_lost) {
				db_conn_close(db);
				db = NULL;
			} else {
				ck_assert_int_eq(db_tx_state(db), DB_TX_NONE);
				exec(db, "SELECT 1");
			}
		}
	}
	db_conn_close(db);
	config_free(config);
}
END_TEST

UNIT_SUITE_TIMEOUT(60, "integration/host_entries",
	each_function_answers_in_each_entry_and_leaves_the_session_usable)
