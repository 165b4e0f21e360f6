/* SPDX-License-Identifier: MIT */
/* Keeps what successive messages publish, to write it to the outbox in one statement.
 *
 * A publication waits only if its message has not used the session, and if all buffered INSERTs are
 * known to be plain.  Then nothing can tell in which order the two kinds of rows are written. */
#include "host/internal.h"

#include "base/base64.h"
#include "base/fd.h"
#include "base/json.h"
#include "base/utf8.h"

#define PUBLISH_SQL "SELECT @.publish_all($1, $2)"

enum { MOST_BYTES = 1 << 20, LARGEST_BODY = 16 << 10 };

void publications_clear(struct publications *p)
{
	buf_clear(&p->json);
	p->owner = SIZE_MAX;
}

bool publications_add(struct inboxd_call *call, const char *exchange, const char *routing_key,
	struct bytes body, const char *properties)
{
	struct publications *p = &call->host->publications;
	AUTO(buf) struct buf cause = {0};
	if (body.data == NULL || body.size > LARGEST_BODY || p->json.size > MOST_BYTES ||
		(p->owner != SIZE_MAX && p->owner > call->index))
		return false;
	session_switch_add_cause(&cause, call, "call", call->publications);
	const char *const texts[] = {buf_str(&cause), exchange, routing_key, properties};
	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
		if (texts[i] == NULL || !utf8_is_valid(bytes_str(texts[i])))
			return false;
	if (p->owner != call->index)
		p->owner_at = p->json.size;
	p->owner = call->index;
	buf_add_str(&p->json, ",[");
	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
		json_add_string(&p->json, bytes_str(texts[i]));
		buf_add_byte(&p->json, ',');
	}
	buf_add_byte(&p->json, '"');
	base64_encode(body, &p->json);
	buf_add_str(&p->json, "\"]");
	call->publications++;
	call->statements++;
	return true;
}

/* Queues the publications in this range of the JSON text. */
static void queue_range(struct host *h, size_t begin, size_t end, size_t owner)
{
	struct err err;
	AUTO(free) char *list = xasprintf("[%.*s]", (int)(end - begin - 1),
		(const char *)h->publications.json.data + begin + 1);
	const struct db_value args[] = {
		{.data = list, .size = end - begin + 1}, {.data = h->consumer->broker_name}};
	/* After a failure, the messages run again with a statement for each publication. */
	h->queue.joined_ms = h->join.now_ms;
	/* Only in a used session can the role be another one. */
	const char *sql = db_is_used(h->db) ? PUBLISH_SQL : DB_QUALIFIED PUBLISH_SQL;
	if (db_queue_for_handler(h->db, db_sql(h->db, sql), 2, args, &err) != RC_OK)
		queue_note_failure(h, owner, &err, true);
	queue_note_owner(h, owner);
}

void publications_send_others(struct host *h, size_t next)
{
	const struct publications *p = &h->publications;
	const size_t end = p->json.size != 0 && p->owner == next ? p->owner_at : p->json.size;
	if (end == 0)
		return;
	session_switch_to_join(h);
	queue_range(h, 0, end, h->calls.n);
}

void publications_send_own(struct host *h, size_t next)
{
	struct publications *p = &h->publications;
	if (p->json.size != 0 && p->owner == next) {
		session_switch_to(&h->calls.each[next]);
		queue_range(h, p->owner_at, p->json.size, next);
	}
	publications_clear(p);
}
