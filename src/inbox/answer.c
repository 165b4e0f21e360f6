/* SPDX-License-Identifier: MIT */
/* Answers to messages that have a reply_to. */
#include "inbox/ending.h"
#include "inbox/part.h"

#include "base/fd.h"
#include "message/cause.h"

#define ANSWER_SQL "SELECT @.write_answer($1, $2, $3, $4, $5, $6, $7, $8, $9, $10)"
/* With a fingerprint of another rule, it is known only after the parking whether it is a duplicate.
 */
static const char if_comparable_sql[] =
	ANSWER_SQL " WHERE (SELECT @.are_comparable(i.fingerprint, $3::bytea) AND "
		   "NOT @.labels_differ(i.labels, $11::bytea) FROM @.inbox i "
		   "WHERE i.consumer = $1::integer AND i.key = $2::bytea)";

static void add_cause(struct buf *out, const struct inbox *x, const struct claim *c, bool is_stored)
{
	cause_add_json(out,
		&(struct cause){.consumer = x->consumer->identity,
			.broker = x->consumer->broker_name,
			.key = c->key,
			.props = c->props,
			.history_s = c->history_s,
			.uid = c->uid,
			.step = is_stored ? "inboxd answer" : NULL});
}

static void queue_answer(struct inbox *x, const char *sql, const struct claim *c)
{
	AUTO(buf) struct buf json = {0};
	bool is_stored = inbox_decides(x) && c->key.size != 0;
	if (c->props == NULL || c->props->value[PROP_REPLY_TO].size == 0)
		return;
	add_cause(&json, x, c, is_stored);
	const struct db_value args[] = {
		VALUE_INT(x->id),
		value_key(c->key),
		value_bytea_or_empty(c->fingerprint),
		value_text(buf_str(&json)),
		value_bytea(c->props->value[PROP_REPLY_TO]),
		value_bytea(c->props->value[PROP_CORRELATION_ID]),
		is_stored ? value_text(NULL) : value_bytea_or_empty(c->result),
		value_text(is_stored ? NULL : c->content_type),
		value_text(c->is_expired ? "expired" : NULL),
		VALUE_INT(x->consumer->reply_errors),
		value_bytea_or_empty(c->labels),
	};
	inbox_queue(x, sql, sizeof args / sizeof args[0] - (sql != if_comparable_sql), args, NULL);
}

static bool is_needed(const struct config_consumer *c, const struct handler_traits *handler)
{
	(void)handler;
	return c->reply;
}

/* A duplicate gets the stored result.  The function write_answer sees whether there is one. */
static void queue_answers(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	(void)ret;
	for (const struct claim *c = tx->claims; c < tx->claims + tx->n; c++)
		if (c->is_handled || (inbox_decides(x) && tx_may_be_duplicate(tx, c)))
			queue_answer(x, c->is_handled ? ANSWER_SQL : if_comparable_sql, c);
}

const struct tx_part answer_part = {.is_needed = is_needed, .queue_commit = queue_answers};

enum rc inbox_answer_again(struct inbox *x, const struct park *duplicate, struct err *err)
{
	struct props props;
	(void)props_decode(duplicate->message->properties, &props);
	inbox_queue_begin(x, END_SAFE);
	queue_answer(x, ANSWER_SQL,
		&(struct claim){.key = duplicate->key,
			.fingerprint = duplicate->fingerprint,
			.props = &props});
	inbox_queue_end(x, END_SAFE);
	db_sync(x->db);
	return inbox_wait(x, "answering a duplicate", err);
}

/* If the key is committed, duplicates get the same id.  A mismatch must not get that of its key. */
enum rc inbox_answer_failure(struct inbox *x, const struct failed *f, const struct props *props,
	uint32_t history_s, bool *ret, struct err *err)
{
	AUTO(buf) struct buf json = {0};
	AUTO(result) struct db_result *res = NULL;
	add_cause(&json, x,
		&(struct claim){
			.key = f->key, .props = props, .history_s = history_s, .uid = f->uid},
		f->is_failure && !f->is_unread && f->key.size != 0);
	inbox_queue(x, "SELECT @.answer_failure($1, $2, $3, $4)",
		VALUES(VALUE_INT(f->parked), value_text(buf_str(&json)),
			value_bytea(props->value[PROP_REPLY_TO]),
			value_bytea(props->value[PROP_CORRELATION_ID])),
		&res);
	db_sync(x->db);
	if (inbox_wait(x, "answering a failed request", err) != RC_OK)
		return err->rc;
	*ret = db_result_int(res, 0, 0) != 0;
	return RC_OK;
}
