/* SPDX-License-Identifier: MIT */
/* Polls the outbox.  One transaction records the broker's answers, and a second one reads the next
 * messages, while the broker still works on earlier messages. */
#include "publisher/internal.h"

#include "base/clock.h"
#include "base/fault.h"
#include "base/fd.h"
#include "db/migrate.h"

#include <sys/param.h>

enum {
	BATCH_BYTES = 16 << 20, /* Roughly limits the bytes that one poll reads from the outbox. */
	POLL_EVERY_MS = 900,    /* Other programs write to the outbox without waking us. */
	POLL_SOON_MS = 25,      /* They have just done so. */
	POLL_SHARE = 20,        /* Polls slow down to this share of the time since then. */
	LEASE_MS = 10000,
	LEASE_STALLED_MS = 15000, /* Says when a lease holder stuck at one message is reported. */
	STATEMENT_MS = 30000,
	QUICK_STEP_MS = 1000, /* p->step doubles if a full step takes less than QUICK_STEP_MS. */
	REFUSED_MS = 5000,    /* Spaces the tries with a broker that the database has refused. */
};

static void database_lost(struct publisher *p, const struct err *err)
{
	db_conn_close(p->outbox.db);
	p->outbox.db = NULL;
	p->next_db_ms = clock_ms() + backoff_next_ms(&p->db_backoff, random_u32());
	if (db_error_cause(err->sqlstate) == DB_CAUSE_CANCELLED) /* The statement timed out. */
		p->step = p->step > 8 ? p->step / 8 : 1;
	errors_set(&p->errors, PUBLISHER_NO_DATABASE, err->text);
	publisher_log_lost(p, "outbox_unavailable", err->text);
}

/* A copy of the database must not publish to the virtual host of the original, because the
 * consumers there would handle its messages.  Nor may it publish elsewhere before it is adopted. */
static enum rc enter_broker(struct publisher *p, struct err *err)
{
	const struct mq_place *at = &p->place;
	AUTO(buf) struct buf refused = {0};
	if (p->mq == NULL)
		return RC_OK;
	if (outbox_enter_broker(&p->outbox, at->cluster, at->places, at->vhost, &refused, err) !=
		RC_OK)
		return err->rc;
	p->is_recorded = refused.size == 0;
	if (!p->is_recorded) {
		broker_lost(p, buf_str(&refused));
		p->next_mq_ms = clock_ms() + REFUSED_MS;
	}
	return RC_OK;
}

void publisher_open_outbox(struct publisher *p)
{
	struct err err;
	const struct db_limits limits = {.statement_ms = STATEMENT_MS,
		.idle_ms = STATEMENT_MS,
		.first_host = lineage_first_host(&p->outbox.lineage)};
	if (db_conn_open(p->database, "inboxd publisher", limits, &p->outbox.db, &err) != RC_OK ||
		migrate_check(p->outbox.db, &err) != RC_OK ||
		lineage_enter(&p->outbox.lineage, p->outbox.db, &err) != RC_OK ||
		enter_broker(p, &err) != RC_OK) {
		database_lost(p, &err);
		return;
	}
	/* After a restart or a failover of the server, the ids of the messages in flight may belong
	 * to other rows.  So their confirms are dropped, and rows that still exist are published
	 * again. */
	if (p->incarnation != p->outbox.lineage.incarnation && p->confirms.n != 0) {
		broker_disconnect(p, true);
		confirms_forget_answered(&p->confirms);
	}
	p->incarnation = p->outbox.lineage.incarnation;
	/* The token of the lease is kept in the stats slot, which outlives this process. */
	if (stats_get(p->slot, STATS_lease) == 0)
		stats_set(p->slot, STATS_lease, random_u64() >> 1 | 1);
	p->outbox.token = (int64_t)stats_get(p->slot, STATS_lease);
}

/* Counts and logs the answers among the first n messages. */
static void report_outcomes(struct publisher *p, size_t n)
{
	static const char unroutable[] =
		"trying again; for events without a subscriber, see the option not_mandatory";
	for (size_t i = 0; i < n; i++) {
		char reason[REFUSAL_REASON_MAX];
		const struct confirm *f = &p->confirms.items[i];
		const enum stats_counter counter =
			f->error == NULL ? STATS_published : STATS_publish_failed;
		if (f->is_open)
			continue;
		stats_add(p->slot, counter, 1);
		if (f->error == NULL)
			continue;
		p->failing_polls = FAILING_POLLS;
		topology_doubt(p);
		errors_reason(f->error, reason);
		if (errors_should_log(&p->errors, reason, clock_ms()))
			log_event(L_WARNING, "publish_failed", LS("broker", p->broker->name),
				LI("outbox", f->id), LS("error", reason),
				LS("next",
					strncmp(reason, "returned", 8) == 0 ? unroutable
									    : "trying again"));
	}
}

/* Records the broker's answers.  Each step commits, so a later error does not undo the step. */
static enum rc record(struct publisher *p, struct err *err)
{
	struct confirms *c = &p->confirms;
	/* The broker has answered, so the window may grow again. */
	if (c->n != c->n_open)
		p->window = p->window < WINDOW_MAX / 4 ? p->window * 4 : WINDOW_MAX;
	while (c->n != c->n_open) {
		AUTO(outbox_outcomes) struct outbox_outcomes outcomes = OUTBOX_NO_OUTCOMES;
		const uint64_t begun_ms = clock_ms();
		size_t n = 0, n_answered = 0;
		for (; n < c->n && n_answered < p->step; n++) {
			if (!c->items[n].is_open)
				outbox_outcomes_add(&outcomes, c->items[n].id, c->items[n].error);
			n_answered += !c->items[n].is_open;
		}
		if (outbox_record(&p->outbox, &outcomes, err) != RC_OK)
			return err->rc;
		FAULT("outcomes-recorded");
		report_outcomes(p, n);
		confirms_forget_first(c, n);
		stats_add(p->slot, STATS_progress, 1);
		if (n_answered == p->step && c->n == c->n_open && p->step < WINDOW_MAX &&
			clock_ms() < begun_ms + QUICK_STEP_MS)
			p->step *= 2;
	}
	return RC_OK;
}

/* Reports an error if another publisher holds the lease but makes no progress. */
static void note_lease(struct publisher *p, int64_t waits_for)
{
	if (waits_for != p->waits_for)
		p->waits_since_ms = clock_ms();
	p->waits_for = waits_for;
	bool is_stalled = waits_for != 0 && clock_ms() >= p->waits_since_ms + LEASE_STALLED_MS;
	errors_set(&p->errors, PUBLISHER_NO_LEASE,
		is_stalled ? "another publisher has the lease, and publishes nothing" : "");
}

/* Takes as many messages as the window has room for.  Without a broker, or at a stop, it releases
 * the lease instead.  The caller must have recorded the broker's answers. */
static enum rc take(struct publisher *p, struct outbox_taken *ret, struct err *err)
{
	const bool is_taking = p->mq != NULL && !p->is_stopping;
	AUTO(array) struct array held = {.type = ARRAY_INT8};
	for (size_t i = 0; i < p->confirms.n; i++)
		array_add_int8(&held, p->confirms.items[i].id);
	const uint32_t room = p->window > held.n && !p->is_blocked ? p->window - held.n : 0;
	const struct outbox_request request = {.held = &held,
		.most = room < p->step ? room : p->step,
		.bytes = BATCH_BYTES,
		.lease_ms = is_taking ? LEASE_MS : 0,
		.are_failing = p->failing_polls != 0};
	if (outbox_take(&p->outbox, &request, ret, err) != RC_OK)
		return err->rc;
	p->has_lease = is_taking;
	p->is_empty = ret->n == 0 && !ret->has_more && ret->waits_for == 0 && held.n == 0;
	if (is_taking && p->failing_polls != 0)
		p->failing_polls--;
	note_lease(p, ret->waits_for);
	return RC_OK;
}

/* Refused messages are counted in the outbox, because other daemons and operators change it too. */
static enum rc count_refused(struct publisher *p, struct err *err)
{
	struct outbox_refused refused;
	char reason[REFUSAL_REASON_MAX];
	if (outbox_count_refused(&p->outbox, &refused, err) != RC_OK)
		return err->rc;
	errors_reason(refused.error, reason);
	errors_set(&p->errors, PUBLISHER_WELL, reason);
	stats_set(p->slot, STATS_refused, refused.n);
	return RC_OK;
}

/* A connection to the broker is opened to record it, and then only when there is a message. */
static enum rc connect_if_due(struct publisher *p, struct err *err)
{
	bool is_due = false;
	if (outbox_is_due(&p->outbox, &is_due, err) != RC_OK)
		return err->rc;
	if (is_due || !p->is_recorded)
		broker_connect(p);
	else
		errors_set(&p->errors, PUBLISHER_NO_BROKER, "");
	return enter_broker(p, err);
}

/* NOTIFY would make the commits of all who publish wait for each other. */
static uint64_t next_poll_ms(const struct publisher *p, uint64_t now_ms)
{
	const uint64_t most_ms =
		lineage_is_recovering(&p->outbox.lineage) ? RECOVERY_LOOK_MS : POLL_EVERY_MS;
	const uint64_t usual_ms = p->found_at_ms != 0 && p->waits_for == 0
		? MAX((now_ms - p->found_at_ms) / POLL_SHARE, POLL_SOON_MS)
		: most_ms;
	return now_ms + MIN(usual_ms, most_ms);
}

void publisher_poll(struct publisher *p)
{
	struct outbox_taken taken = {0};
	struct err err;
	uint64_t now = clock_ms();
	const bool is_by_timer = p->is_empty && p->poll_at_ms != 0; /* Nobody has woken us. */
	p->poll_at_ms = next_poll_ms(p, now);
	enum rc rc = record(p, &err);
	if (rc == RC_OK && lineage_takes_watch(&p->outbox.lineage))
		rc = lineage_watch(&p->outbox.lineage, p->outbox.db, &err);
	if (rc == RC_OK)
		rc = schedules_advance(&p->schedules, &p->poll_at_ms, &err);
	if (rc == RC_OK && now >= p->next_count_ms) {
		p->next_count_ms = now + POLL_EVERY_MS;
		rc = count_refused(p, &err);
	}
	if (rc == RC_OK && p->mq == NULL && now >= p->next_mq_ms)
		rc = connect_if_due(p, &err);
	now = clock_ms(); /* The lease starts after connecting, which may take long. */
	bool is_due = true;
	if (rc == RC_OK && p->mq != NULL && is_by_timer && p->outbox.floor.at_ms == 0)
		rc = outbox_is_due(&p->outbox, &is_due, &err);
	if (rc == RC_OK && is_due && (p->mq != NULL || p->has_lease))
		rc = take(p, &taken, &err);
	AUTO(result) struct db_result *rows = taken.rows;
	if (rc != RC_OK) {
		database_lost(p, &err);
		return;
	}
	backoff_reset(&p->db_backoff);
	errors_set(&p->errors, PUBLISHER_NO_DATABASE, "");
	p->has_more = taken.has_more;
	if (taken.n == 0)
		return;
	if (is_by_timer)
		p->found_at_ms = now;
	FAULT("outbox-taken");
	const size_t n_before = p->confirms.n;
	send_taken(p, &taken, now + LEASE_MS);
	p->has_more = p->has_more || p->confirms.n < n_before + taken.n;
}

/* The next messages are taken while a quarter of the window is still unconfirmed. */
bool publisher_must_poll(const struct publisher *p, uint64_t now_ms)
{
	const struct confirms *c = &p->confirms;
	return now_ms >= p->poll_at_ms || (p->has_more && c->n_open <= p->window / 4) ||
		(c->n != 0 && c->n_open == 0);
}

enum rc publisher_last_poll(struct publisher *p, struct err *err)
{
	struct outbox_taken taken = {0};
	enum rc rc = record(p, err) == RC_OK ? take(p, &taken, err) : err->rc;
	db_result_free(taken.rows);
	return rc;
}
