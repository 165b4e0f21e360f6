/* SPDX-License-Identifier: MIT */
/* This handler calls the functions of ABI 1.10.  It leaves one timeout, which is due in an hour. */
#include <inboxd/handler.h>

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	const struct inboxd_value name = host->get(call, "routing_key"), body = {"a\0\xff", 3};
	int32_t first = -1, second = -1, cancelled = -1, missing = -1;
	(void)host->set_timeout(call, name, 0, "", "q", body, NULL, NULL, &first);
	(void)host->set_timeout(call, name, 0, "", "q", body, NULL, NULL, &second);
	(void)host->cancel_timeout(call, name, &cancelled);
	(void)host->cancel_timeout(call, name, &missing);
	if (first != 0 || second != 1 || cancelled != 1 || missing != 0)
		return host->reject(call, "a call has given a wrong answer");
	(void)host->set_timeout(
		call, name, 3600000, "x", "q", body, "{\"type\": \"t\"}", "k", NULL);
	return host->exec(call, "INSERT INTO effect (id) VALUES ('set')", 0, NULL, NULL);
}

INBOXD_HANDLER(.handle = handle)
