/* SPDX-License-Identifier: MIT */
/* Calls the functions of sql/functions/records/keyless_runs.sql. */
#include "inbox/keyless_runs.h"

#include "base/fd.h"
#include "inbox/array.h"
#include "inbox/sql.h"

static struct bytes hash_of(const struct keyless_run *run)
{
	return bytes_of(run->hash, sizeof run->hash);
}

enum rc inbox_begin_keyless_run(
	struct inbox *x, const struct keyless_run *run, uint64_t lease_ms, struct err *err)
{
	inbox_send(x, END_SAFE, "SELECT @.begin_keyless_run($1, $2, $3, $4, $5, $6, $7)",
		VALUES(VALUE_INT(x->id), VALUE_INT(db_conn_backend(x->db)), VALUE_INT(lease_ms),
			value_bytea(hash_of(run)), VALUE_INT(run->connection), VALUE_INT(run->tag),
			VALUE_INT(run->token)),
		NULL);
	return inbox_wait(x, "noting an early acknowledgement", err);
}

enum rc inbox_review_keyless_runs(struct inbox *x, struct keyless_run **runs, size_t n,
	uint64_t lease_ms, uint64_t lost, struct err *err)
{
	AUTO(array) struct array hashes = {.type = ARRAY_BYTEA}, connections = {.type = ARRAY_INT8};
	AUTO(array) struct array tags = {.type = ARRAY_INT8}, are_back = {.type = ARRAY_INT8};
	AUTO(result) struct db_result *res = NULL;
	for (size_t i = 0; i < n; i++) {
		array_add_bytea(&hashes, hash_of(runs[i]));
		array_add_int8(&connections, (int64_t)runs[i]->connection);
		array_add_int8(&tags, (int64_t)runs[i]->tag);
		array_add_int8(&are_back, runs[i]->is_back);
	}
	inbox_send(x, END_QUICK,
		"SELECT * FROM @.review_keyless_runs($1, $2, $3, $4, $5, $6, $7, $8)",
		VALUES(VALUE_INT(x->id), VALUE_INT(db_conn_backend(x->db)), VALUE_INT(lease_ms),
			array_value(&hashes), array_value(&connections), array_value(&tags),
			array_value(&are_back), VALUE_INT(lost)),
		&res);
	if (inbox_wait(x, "looking for earlier runs", err) != RC_OK)
		return err->rc;
	for (size_t row = 0; row < db_result_rows(res); row++) {
		struct keyless_run *run = runs[db_result_int(res, row, 0) - 1];
		run->must_wait = db_result_value(res, row, 1).data == NULL;
		run->token = run->must_wait ? 0 : db_result_int(res, row, 1);
	}
	return RC_OK;
}

enum rc inbox_end_keyless_runs(
	struct inbox *x, const struct keyless_run *list, bool is_idle, struct err *err)
{
	AUTO(array) struct array tokens = {.type = ARRAY_INT8}, connections = {.type = ARRAY_INT8};
	AUTO(array) struct array are_lost = {.type = ARRAY_INT8};
	for (const struct keyless_run *run = list; run != NULL; run = run->next) {
		if (run->fate == RUN_UNCONFIRMED)
			continue;
		array_add_int8(&tokens, run->token);
		array_add_int8(&connections, (int64_t)run->connection);
		array_add_int8(&are_lost, run->fate == RUN_LOST);
	}
	if (tokens.n == 0)
		return RC_OK;
	inbox_send(x, END_QUICK, "SELECT @.end_keyless_runs($1, $2, $3, $4, $5)",
		VALUES(VALUE_INT(x->id), array_value(&tokens), array_value(&connections),
			array_value(&are_lost), VALUE_INT(is_idle)),
		NULL);
	return inbox_wait(x, "ending runs", err);
}
