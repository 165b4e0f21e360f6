/* SPDX-License-Identifier: MIT */
/* The handler of `make bench`: one row for each message.  It queues its statement, or waits for it
 * with the option `wait: true`.  With `hot: true` it also adds to one of 100 balances. */
#include <inboxd/handler.h>

static const char insert[] =
	"INSERT INTO bench_row (id, account, amount, sent_us) VALUES ($1, $2, $3, $4)";
static const char with_cast[] =
	"INSERT INTO bench_row (id, account, amount, sent_us) VALUES ($1, $2, $3, $4::bigint)";
static const char update[] =
	"UPDATE bench_account SET balance = balance + $2::numeric WHERE id = $1::integer % 100";

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	const struct inboxd_value values[] = {host->get(call, "json:/id"), host->get(call, "json:/account"),
		host->get(call, "json:/amount"), host->get(call, "json:/sent_us")};
	struct inboxd_rows *rows;
	if (host->option_number(call, "wait") == 1)
		return host->exec(call, host->option_number(call, "cast") == 1 ? with_cast : insert,
			4, values, &rows);
	const int32_t result = host->queue(call, insert, 4, values);
	if (result != INBOXD_DONE || host->option_number(call, "hot") != 1)
		return result;
	return host->queue(call, update, 2, values + 1);
}

static const struct inboxd_option options[] = {
	{.name = "wait",
		.type = INBOXD_BOOLEAN,
		.def = "false",
		.help = "for the result of each statement"},
	{.name = "hot", .type = INBOXD_BOOLEAN, .def = "false", .help = "update a balance, too"},
	{.name = "cast", .type = INBOXD_BOOLEAN, .def = "false", .help = "with wait: no plain INSERT"},
	{.name = NULL},
};

INBOXD_HANDLER(.flags = INBOXD_JOIN_INSERTS, .handle = handle, .options = options)
