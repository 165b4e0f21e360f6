/* SPDX-License-Identifier: MIT */
/* Retries: parked messages whose time has come, and the schedule. */
#include "inbox/inbox.h"
#include "base/utf8.h"
#include "inbox/sql.h"

#include "base/backoff.h"
#include "base/fault.h"
#include "base/fd.h"

uint32_t retry_attempts_max(const struct config_consumer *c)
{
	return 1 + c->retry_immediate + (uint32_t)c->n_retry_delays;
}

uint64_t retry_delay_ms(const struct config_consumer *c, uint32_t attempts, uint32_t random)
{
	if (attempts <= c->retry_immediate || c->n_retry_delays == 0)
		return 0;
	size_t step = attempts - c->retry_immediate - 1;
	if (step >= c->n_retry_delays)
		step = c->n_retry_delays - 1;
	return jitter(c->retry_delays_ms[step], c->retry_jitter_percent, random);
}

static void read_due(struct due *d, struct db_result *res, size_t row)
{
	struct bytes body = db_result_value(res, row, 10);
	*d = (struct due){
		.parked = db_result_int(res, row, 0),
		.token = db_result_int(res, row, 1),
		.attempts = (uint32_t)db_result_int(res, row, 2),
		.crashes = (uint32_t)db_result_int(res, row, 3),
		.key = db_result_value(res, row, 4),
		.fingerprint = db_result_value(res, row, 5),
		.message =
			{
				.exchange = db_result_value(res, row, 6),
				.routing_key = db_result_value(res, row, 7),
				.redelivered = db_result_int(res, row, 8) != 0,
				.properties = db_result_value(res, row, 9),
				.body = body,
				.body_size = body.size,
			},
		.state = db_result_value(res, row, 11),
		.reason = db_result_value(res, row, 12),
		.detail = db_result_value(res, row, 13),
		.losses = (uint32_t)db_result_int(res, row, 14),
		.must_be_alone = db_result_int(res, row, 15) != 0,
		.result = res,
	};
}

enum rc inbox_take_due(struct inbox *x, uint64_t lease_ms, bool is_alone,
	void (*ended)(void *arg, const struct due *d), void *arg, bool *ret_found, struct due *ret,
	struct err *err)
{
	const struct config_consumer *c = x->consumer;
	const struct db_value args[] = {VALUE_INT(x->id), VALUE_INT(retry_attempts_max(c)),
		VALUE_INT(c->crash_limit), VALUE_INT(lease_ms), VALUE_INT(c->max_message_bytes),
		value_text(is_alone ? "t" : "f")};
	struct db_result *res = NULL;
	FAULT("before-due-taken");
	if (inbox_run(x, SQL_TAKE_DUE, 6, args, &res, err) != RC_OK)
		return err_ctx(err, "taking a message that is due");
	*ret_found = false;
	for (size_t row = 0; row < db_result_rows(res) && !*ret_found; row++) {
		read_due(ret, res, row);
		*ret_found = bytes_equal(ret->state, bytes_str("waiting"));
		if (!*ret_found)
			ended(arg, ret);
	}
	if (!*ret_found)
		db_result_free(res);
	else
		FAULT("due-taken");
	return RC_OK;
}

void due_done(struct due *d)
{
	db_result_free(d->result);
	d->result = NULL;
}

enum rc inbox_summarize_parked(struct inbox *x, struct parked_summary *ret, struct err *err)
{
	const struct db_value args[] = {VALUE_INT(x->id), VALUE_INT(x->consumer->parked_max)};
	AUTO(result) struct db_result *res = NULL;
	if (inbox_run(x, SQL_SUMMARIZE, 2, args, &res, err) != RC_OK)
		return err_ctx(err, "looking for parked messages");
	int64_t ms = db_result_int(res, 0, 0);
	bool does_one_wait = db_result_value(res, 0, 0).data != NULL;
	ret->next_due_ms = !does_one_wait ? UINT64_MAX : ms > 0 ? (uint64_t)ms : 0;
	ret->parked = (uint32_t)db_result_int(res, 0, 1);
	ret->has_never_run = db_result_int(res, 0, 2) != 0;
	utf8_clean(db_result_value(res, 0, 3), ret->pause, sizeof ret->pause);
	return RC_OK;
}

enum rc inbox_adopt_key(struct inbox *x, int64_t parked, int64_t token, struct bytes key,
	struct bytes fingerprint, enum park_outcome *ret, struct err *err)
{
	const struct db_value args[] = {VALUE_INT(parked), VALUE_INT(token), value_bytea(key),
		value_bytea_or_empty(fingerprint)};
	if (inbox_run_decision(x, x->consumer->database->synchronous_commit, SQL_ADOPT_KEY, 4, args,
		    ret, NULL, err) != RC_OK)
		return err_ctx(err, "giving a parked message its key");
	return RC_OK;
}

enum rc inbox_give_back(struct inbox *x, int64_t parked, int64_t token, uint64_t delay_ms,
	bool is_lost, struct err *err)
{
	const struct db_value args[] = {VALUE_INT(parked), VALUE_INT(token), VALUE_INT(delay_ms),
		value_text(is_lost ? "t" : "f")};
	if (inbox_run(x, SQL_GIVE_BACK, 4, args, NULL, err) != RC_OK)
		return err_ctx(err, "giving an attempt back");
	return RC_OK;
}

enum rc inbox_count_crash(struct inbox *x, int64_t parked, int64_t token, const char *reason,
	const char *detail, enum park_outcome *ret, struct err *err)
{
	const struct config_consumer *c = x->consumer;
	const struct db_value args[] = {VALUE_INT(parked), VALUE_INT(token), value_text(reason),
		value_text(detail), VALUE_INT(retry_attempts_max(c)), VALUE_INT(c->crash_limit),
		VALUE_INT(retry_delay_ms(c, c->retry_immediate + 1, random_u32()))};
	if (inbox_run_decision(x, c->database->synchronous_commit, SQL_COUNT_CRASH, 7, args, ret,
		    NULL, err) != RC_OK)
		return err_ctx(err, "counting a crash");
	return RC_OK;
}
