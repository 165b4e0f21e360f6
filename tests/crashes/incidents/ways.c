/* SPDX-License-Identifier: MIT */
/* Inserts the body into the table `entry`, in the way that the option `way` names.  With RAW, it
 * has the raw connection. */
#include <inboxd/handler.h>

#include <libpq-fe.h>

#define INSERT "INSERT INTO entry SELECT $1::jsonb"

static int32_t insert_raw(const struct inboxd_host *host, struct inboxd_call *call)
{
	const char *body = host->body(call).data;
	PGresult *res = PQexecParams(host->conn(call), INSERT, 1, NULL, &body, NULL, NULL, 0);
	const char *state = PQresultErrorField(res, PG_DIAG_SQLSTATE);
	const int32_t result = state != NULL ? host->failed(call, state, "it failed") : INBOXD_DONE;
	PQclear(res);
	return result;
}

static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	const char *way = host->option(call, "way").data;
	const struct inboxd_value body = host->body(call);
	if (strcmp(way, "raw") == 0)
		return insert_raw(host, call);
	if (strcmp(way, "queue") == 0)
		return host->queue(call, INSERT, 1, &body);
	if (strcmp(way, "copy") == 0) {
		(void)host->copy_begin(call, "COPY entry FROM STDIN");
		(void)host->copy_data(call, body.data, body.size);
		return host->copy_end(call);
	}
	if (strcmp(way, "exec") == 0)
		return host->exec(call, INSERT, 1, &body, NULL);
	(void)host->exec(call, "SAVEPOINT s", 0, NULL, NULL);
	if (host->exec(call, INSERT, 1, &body, NULL) == INBOXD_DONE)
		return INBOXD_DONE;
	if (strcmp(way, "gives_up") == 0)
		return host->reject(call, "it failed");
	return host->exec(call, "ROLLBACK TO s", 0, NULL, NULL);
}

static const struct inboxd_option options[] = {{.name = "way"}, {.name = NULL}};

#ifdef RAW
INBOXD_HANDLER(.flags = INBOXD_USES_CONN, .handle = handle, .options = options)
#else
INBOXD_HANDLER(.handle = handle, .options = options)
#endif
