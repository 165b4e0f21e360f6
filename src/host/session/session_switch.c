/* SPDX-License-Identifier: MIT */
/* Switches the session from one message of a batch to the next, and cleans it in between. */
#include "host/internal.h"

#include "base/base64.h"
#include "base/fd.h"
#include "message/cause.h"
#include "message/resend.h"
#include "message/terms.h"

void session_switch_begin(struct session_use *use)
{
	use->last_user = SIZE_MAX;
	use->is_shared = use->is_dirty = false;
}

/* Without `dedup: inbox`, messages with one key and different bodies are all handled.  The ids that
 * they publish must differ, so a hash of the body becomes part of inboxd.cause. */
static void add_cause(struct buf *out, const struct config_consumer *c,
	const struct host_item *item, const char *occasion, uint32_t n)
{
	AUTO(buf) struct buf step = {0}, entity = {0}, terms = {0};
	const struct source_message *m = item->message;
	buf_addf(&step, "inboxd %s %u ", occasion, n);
	/* A replay publishes under new ids, or its receivers would drop the messages as
	 * duplicates. */
	if (item->replay != NULL)
		buf_addf(&step, "replay %d ", item->replay->id);
	if (c->dedup != DEDUP_INBOX) {
		uint8_t hash[HASH_SIZE];
		hash_sha256(bytes_or_empty(m->message->body), hash);
		base64_encode(bytes_of(hash, sizeof hash), &step);
	}
	if (item->route != NULL)
		resend_add_entity(&entity, c->identity, item->route->name, &c->order, m);
	const bool is_recorded = item->uid != 0 && item->route != NULL;
	for (size_t i = 0; is_recorded && i < item->route->history.n_search; i++) {
		AUTO(buf) struct buf value = terms_search_value(&item->route->history.search[i], m);
		terms_add_hashed(&terms, item->route->history.named[i].name, buf_bytes(&value));
	}
	cause_add_json(out,
		&(struct cause){.consumer = c->identity,
			.broker = c->broker_name,
			.key = item->key,
			.present_key = item->present_key,
			.entity = buf_bytes(&entity),
			.routing_key = m->message->exchange.size != 0 ? m->message->routing_key
								      : bytes_of(NULL, 0),
			.history_s = item->route != NULL ? item->route->history.keep_s : 0,
			.uid = item->uid,
			.terms = buf_bytes(&terms),
			.replay = item->replay,
			.props = &m->props,
			.step = buf_str(&step),
			.may_resend = c->dedup == DEDUP_INBOX});
}

void host_add_first_cause(
	struct buf *out, const struct config_consumer *c, const struct host_item *item)
{
	add_cause(out, c, item, "turn", 0);
}

void session_switch_add_cause(
	struct buf *out, const struct inboxd_call *call, const char *occasion, uint32_t n)
{
	add_cause(out, call->host->consumer, call->item, occasion, n);
}

void session_switch_set_cause(struct inboxd_call *call, const char *occasion, uint32_t n)
{
	struct host *h = call->host;
	AUTO(buf) struct buf json = {0};
	add_cause(&json, h->consumer, call->item, occasion, n);
	const bool is_set =
		h->calls.how.cause != NULL && strcmp(h->calls.how.cause, buf_str(&json)) == 0;
	h->calls.how.cause = NULL;
	if (is_set)
		return;
	const struct db_value value = {.data = buf_str(&json), .size = json.size};
	/* A call of publish follows in inboxd's role. */
	db_queue(h->db,
		strcmp(occasion, "call") == 0 ? DB_TAKING_OVER CAUSE_SQL : DB_QUALIFIED CAUSE_SQL,
		1, &value, false, NULL);
	queue_note_owner(h, h->calls.n);
}

/* Checks the deferred constraints of the previous message, and undoes its settings.  `user` is the
 * index of the next call, or SIZE_MAX for joined statements, which leave nothing to undo. */
static void pass_session(struct host *h, size_t user)
{
	const struct sharing *s = &h->sharing;
	bool is_checked = s->checks_constraints && sharing_queue_check(h);
	if (is_checked)
		queue_note_owner(h, s->unchecked);
	if (h->use.last_user != SIZE_MAX) {
		h->use.is_shared = true;
		db_queue_clean(h->db);
	}
	if (user != SIZE_MAX)
		db_queue_forget_numbers(h->db);
	if (is_checked && !s->is_over)
		db_queue_initial_constraints(h->db);
	queue_note_owner(h, h->calls.n);
	h->use.last_user = user;
	h->described.epoch += h->described.may_have_settings;
	h->described.may_have_settings = false;
}

void session_switch_note_use(struct host *h, size_t index, size_t owner)
{
	struct err err;
	if (h->sharing.is_over || sharing_note_use(h, index, owner))
		return;
	(void)err_set(&err, RC_RETRY, "handle_batch came back to a message that was checked");
	queue_note_failure(h, h->calls.n, &err, true);
}

void session_switch_to(struct inboxd_call *call)
{
	struct host *h = call->host;
	const bool has_it = h->use.last_user == call->index;
	if (!has_it)
		pass_session(h, call->index);
	/* Outside a transaction, the format settings last for one statement only. */
	if (needs_plain_forms(call) && (!has_it || is_outside_transaction(h))) {
		db_queue_plain_forms(h->db);
		queue_note_owner(h, h->calls.n);
	}
	if (has_it)
		return;
	if (h->sharing.checks_constraints)
		session_switch_note_use(h, call->index, call->index);
	/* Session switches are numbered, because handle_batch may come back to a message. */
	if ((h->consumer->outbox || call->item->replay != NULL) && !is_outside_transaction(h))
		session_switch_set_cause(call, "turn", call->switches++);
}

void session_switch_to_join(struct host *h)
{
	pass_session(h, SIZE_MAX);
}

void session_switch_end(struct host *h)
{
	/* The last message's constraints are checked here, unless no other message used the
	 * session: then COMMIT checks them. */
	h->sharing.is_over = true;
	if (h->use.is_shared || (h->sharing.checked_below != 0 && h->use.last_user != SIZE_MAX)) {
		h->use.last_user = 0; /* Forces a cleanup even if the batch's own call ran last. */
		session_switch_to(&h->calls.whole);
		db_queue_check_names(h->db);
		queue_note_owner(h, h->calls.n);
	}
}
