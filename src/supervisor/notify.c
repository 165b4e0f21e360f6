/* SPDX-License-Identifier: MIT */
/* Tells systemd when the service is ready, what it does, and that it needs more time. */
#include "supervisor/internal.h"

#include "base/fd.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <systemd/sd-daemon.h>
#include <utlist.h>

enum {
	STATUS_EVERY_MS = 2000,
	EXTEND_MS = 30000, /* systemd is asked to wait for stop_timeout plus EXTEND_MS. */
};

static uint64_t sum(const struct supervisor *s, enum stats_counter c)
{
	uint64_t total = 0;
	for (size_t i = 0; i < s->host.stats->n_slots; i++)
		if (atomic_load(&s->host.stats->slot[i].role) != STATS_FREE)
			total += stats_get(&s->host.stats->slot[i], c);
	return total;
}

static bool is_consuming(const struct unit *u)
{
	return u->lead->slot != NULL && stats_get(u->lead->slot, STATS_state) == CONSUMER_CONSUMING;
}

void notify_status(struct supervisor *s, uint64_t now_ms)
{
	AUTO(buf) struct buf text = {0}, troubles = {0};
	unsigned consuming = 0, all = 0;
	const struct unit *u;
	if (now_ms < s->status_at_ms)
		return;
	s->status_at_ms = now_ms + STATUS_EVERY_MS;
	DL_FOREACH (s->units, u) {
		const struct stats_slot *slot = u->lead->slot;
		if (is_waiting(s, u))
			continue;
		all += unit_consumes(u);
		consuming += is_consuming(u);
		if (unit_consumes(u) && !is_consuming(u) && slot != NULL && !is_stopping(s))
			buf_addf(&troubles, "; %s: %s%s%.*s", u->name,
				stats_state_name(stats_state(slot)),
				slot->trouble[0] != '\0' ? ", " : "", STATS_TEXT_MAX,
				slot->trouble);
	}
	buf_addf(&text,
		"%s%u of %u consumers consuming; processed %" PRIu64 ", duplicates %" PRIu64
		", parked %" PRIu64 " times%s", /* a message may be parked again after a retry */
		is_stopping(s) ? "stopping; " : "", consuming, all, sum(s, STATS_processed),
		sum(s, STATS_duplicates_redelivered) + sum(s, STATS_duplicates_republished) +
			sum(s, STATS_duplicates_concurrent),
		sum(s, STATS_mismatches) + sum(s, STATS_rejected) + sum(s, STATS_failed) +
			sum(s, STATS_unresolved) + sum(s, STATS_retried),
		buf_str(&troubles));
	if (strncmp(buf_str(&text), s->status, sizeof s->status - 1) == 0)
		return;
	(void)snprintf(s->status, sizeof s->status, "%s", buf_str(&text));
	(void)sd_notifyf(0, "STATUS=%s", s->status);
}

/* The service is ready when each consumer consumes, or has said why it cannot: then the queues that
 * we declare exist, and other services may publish to them.  A server that does not answer delays
 * this for a limited time. */
void notify_ready(struct supervisor *s, uint64_t now_ms)
{
	const struct unit *u;
	bool is_tried = true;
	DL_FOREACH (s->units, u) {
		is_tried = is_tried &&
			(!unit_consumes(u) || is_consuming(u) || u->lead->life > 1 ||
				(u->lead->slot != NULL && u->lead->slot->trouble[0] != '\0'));
	}
	if (s->ready_until_ms == 0 || (!is_tried && now_ms < s->ready_until_ms))
		return;
	s->ready_until_ms = s->status_at_ms = 0;
	notify_status(s, now_ms); /* first, so that it has the reasons */
	(void)sd_notify(0, "READY=1");
}

/* A stop waits for programs with real commits, and a reload for its probes.  Both may exceed the
 * limits of systemd.  Each step asks for a short time only, so a stuck supervisor is killed. */
void notify_delay(const struct supervisor *s)
{
	if (is_stopping(s) ? has_real_commits(s) : s->change.config != NULL)
		(void)sd_notifyf(0, "EXTEND_TIMEOUT_USEC=%" PRIu64,
			((uint64_t)s->stop_timeout_ms + EXTEND_MS) * 1000);
}
