/* SPDX-License-Identifier: MIT */
/* Writes the messages of a program to the outbox.
 *
 * A held message is written just before the COMMIT, or else by itself after the transaction.  That
 * leaves no mark, and takes an id that no later attempt uses. */
#include "relay/proxy/internal.h"

#include "base/base64.h"
#include "base/clock.h"
#include "base/fd.h"

#include <inttypes.h>
#include <sys/param.h>

enum { LOCK_LEAST_MS = 1000 };

struct held {
	uint64_t number;
	struct buf envelope, body;
	struct held *prev, *next;
};

static void add_bytea(struct buf *sql, struct bytes value, const char *behind)
{
	buf_add_str(sql, "pg_catalog.decode('");
	base64_encode(value, sql);
	buf_addf(sql, "', 'base64')%s", behind);
}

/* The program cannot commit while the proxy waits here, and PostgreSQL sees no deadlock in that. */
static void add_lock_timeout(struct buf *sql, const struct proxy *p)
{
	buf_addf(sql, "SET LOCAL lock_timeout = %d",
		MAX(clock_left_ms(p->send_until_ms) / 2, LOCK_LEAST_MS));
}

static void add_call(struct buf *sql, const struct proxy *p, const char *call, uint64_t number,
	struct bytes envelope, struct bytes body)
{
	buf_addf(sql, "; SELECT %s.%s", p->schema, call);
	add_bytea(sql, bytes_str(p->cause), ", ");
	buf_addf(sql, "%" PRIu64 ", ", number);
	add_bytea(sql, envelope, ", ");
	add_bytea(sql, body, ")");
}

void outbox_write(
	struct link *l, uint64_t number, struct bytes envelope, struct bytes body, enum owner owner)
{
	AUTO(buf) struct buf binary = {0};
	buf_add_u64(&binary, number);
	const struct bytes args[] = {
		bytes_str(l->proxy->cause), buf_bytes(&binary), envelope, body};
	link_execute_in_own_role(l, l->proxy->publish_sql, 4, args, owner);
}

bool outbox_can_write(const struct link *l)
{
	return !l->is_elsewhere && !l->has_other_user;
}

void outbox_commit(struct proxy *p, struct bytes envelope, struct bytes body)
{
	AUTO(buf) struct buf sql = {0};
	proxy_add_mark(p, &sql, 0);
	add_lock_timeout(&sql, p);
	add_call(&sql, p, "publish_for_program(", p->n_published, envelope, body);
	(void)proxy_commit(p, buf_str(&sql), PUBLISHING);
}

/* ---- held messages --------------------------------------------------------------------------- */

void held_forget(struct link *l)
{
	struct held *h, *next;
	DL_FOREACH_SAFE (l->held.list, h, next) {
		buf_done(&h->envelope);
		buf_done(&h->body);
		free(h);
	}
	memset(&l->held, 0, sizeof l->held);
}

void held_before_commit(struct link *l)
{
	const struct held *h;
	if (l->held.state != HELD_WAITING || l->state == 'E' || !outbox_can_write(l))
		return;
	DL_FOREACH (l->held.list, h) {
		outbox_write(
			l, h->number, buf_bytes(&h->envelope), buf_bytes(&h->body), OWNER_HELD);
		l->held.state = HELD_WRITTEN;
		l->is_committing = true;
	}
}

/* A COMMIT without an answer may have written them.  So they keep their ids, by which receivers
 * know a copy, and that needs a mark. */
void held_release(struct link *l)
{
	const bool may_be_sent = l->held.state == HELD_WRITTEN;
	AUTO(buf) struct buf sql = {0};
	const struct held *h;
	if (l->held.list != NULL) {
		if (may_be_sent)
			proxy_add_mark(l->proxy, &sql, 0);
		add_lock_timeout(&sql, l->proxy);
		DL_FOREACH (l->held.list, h) {
			add_call(&sql, l->proxy,
				may_be_sent ? "publish_for_program(" : "publish_after_rollback(",
				h->number, buf_bytes(&h->envelope), buf_bytes(&h->body));
		}
		(void)proxy_commit(l->proxy, buf_str(&sql), PUBLISHING);
	}
	held_forget(l);
}

void held_add(struct link *l, struct bytes envelope, struct bytes body)
{
	struct held *h = xcalloc(1, sizeof *h);
	h->number = l->proxy->n_published;
	buf_add(&h->envelope, envelope.data, envelope.size);
	buf_add(&h->body, body.data, body.size);
	DL_APPEND(l->held.list, h);
}
