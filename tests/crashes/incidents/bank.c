/* SPDX-License-Identifier: MIT */
/* Books an amount on an account.  The member "act" of a message makes it misbehave. */
#include <inboxd/plugin.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

static int handle(inboxd_context *in)
{
	const inboxd_node m = inboxd_body(in);
	const inboxd_node world = inboxd_query_row(in, "SELECT act, sleep_ms FROM world");
	const char *act = inboxd_string(inboxd_has(m, "act") ? m : world, "act");
	if (strcmp(act, "reject") == 0)
		return inboxd_reject(in, "the message is invalid");
	if (strcmp(act, "retry") == 0)
		return inboxd_retry(in, "the partner does not answer");
	if (strcmp(act, "hang_in_sql") == 0)
		return inboxd_exec(in, "SELECT pg_sleep(3600)");
	if (strcmp(act, "crash") == 0)
		(void)raise(SIGKILL);
	while (strcmp(act, "hang") == 0)
		(void)pause();

	const int64_t account = inboxd_int(m, "account"), amount = inboxd_int(m, "amount");
	inboxd_exec(in, "UPDATE account SET balance = balance + $2 WHERE id = $1", account, amount);
	(void)usleep((useconds_t)inboxd_int(world, "sleep_ms") * 1000);
	if (account == 1)
		inboxd_queue(in, "UPDATE account SET is_audited = true WHERE id = 1");
	return inboxd_queue(in, "INSERT INTO entry (id, account, amount) VALUES ($1, $2, $3)",
		inboxd_string(m, "id"), account, amount);
}

INBOXD_PLUGIN(.version = "1", .handle = handle)
