/* SPDX-License-Identifier: MIT */
/* The loop of a publisher, from its start to its stop. */
#include "publisher/publisher.h"

#include "base/clock.h"
#include "base/fd.h"
#include "publisher/internal.h"

#include <errno.h>
#include <sys/epoll.h>
#include <sysexits.h>

enum { STOP_MS = 1000 }; /* how long a stop waits for the broker's answers */

static void run(struct publisher *p)
{
	while (!p->is_stopping) {
		uint64_t now = clock_ms();
		stats_add(p->slot, STATS_progress, 1);
		stats_set(p->slot, STATS_in_flight, p->confirms.n_open);
		broker_read(p);
		broker_check_silence(p, now);
		if (p->outbox.db == NULL && now >= p->next_db_ms)
			publisher_open_outbox(p);
		if (p->outbox.db != NULL && publisher_must_poll(p, now))
			publisher_poll(p);
		else
			publisher_wait(p, p->outbox.db != NULL ? p->poll_at_ms : p->next_db_ms);
	}
}

/* Waits a moment for the broker's answers, so that fewer messages are published again. */
static void finish(struct publisher *p)
{
	struct err err;
	uint64_t until_ms = clock_ms() + STOP_MS;
	(void)epoll_ctl(p->events, EPOLL_CTL_DEL, p->stop_fd, NULL);
	while (p->mq != NULL && !p->is_blocked && p->confirms.n_open != 0 &&
		clock_ms() < until_ms) {
		publisher_wait(p, until_ms);
		broker_read(p);
	}
	if (p->outbox.db != NULL && publisher_last_poll(p, &err) != RC_OK)
		log_event(L_WARNING, "outbox_unavailable", LS("broker", p->broker->name),
			LS("database", p->database->name), LS("error", err.text),
			LS("next", "what was published last may be published again"));
	broker_disconnect(p, true);
}

bool publisher_is_wanted(const struct config *config, const struct config_broker *broker,
	const struct config_database *database)
{
	for (size_t i = 0; i < config->n_consumers; i++) {
		const struct config_consumer *c = config->consumers[i];
		if (c->broker == broker && c->database == database &&
			(c->dead_letter.exchange != NULL || c->outbox || c->reply))
			return true;
	}
	for (size_t i = 0; i < config->n_schedules; i++)
		if (config->schedules[i]->broker == broker &&
			config->schedules[i]->database == database)
			return true;
	return database->outbox;
}

int publisher_main(const struct config *config, int wake_fd, struct spans spans,
	struct stats *stats, struct stats_slot *slot, struct witness *witness)
{
	const struct config_broker *broker = config->brokers[0];
	const struct config_database *database = config->databases[0];
	struct publisher p = {
		.config = config,
		.broker = broker,
		.database = database,
		.stats = stats,
		.slot = slot,
		.errors = {.slot = slot},
		.spans = spans,
		.outbox = {.database = database,
			.broker = broker->name,
			.lineage = {witness, stats, database, LINEAGE_PUBLISHER}},
		.events = epoll_create1(EPOLL_CLOEXEC),
		.wake_fd = wake_fd,
		.stop_fd = fd_stop_signals(),
		.db_backoff = {.first_ms = 200, .cap_ms = 5000},
		.mq_backoff = {.first_ms = 500, .cap_ms = 10000},
		.which_uri = random_u32(), /* not all daemons at the first node */
		.window = WINDOW_MAX,
		.step = WINDOW_MAX,
	};
	if (p.events < 0 || p.stop_fd < 0)
		log_lack_and_exit("waiting for events", errno);
	publisher_watch(&p, p.stop_fd, EPOLLIN);
	/* Edge-triggered: each write wakes all publishers, and none of them has to read. */
	publisher_watch(&p, wake_fd, EPOLLIN | EPOLLET);
	p.schedules = schedules_of(config, &p.outbox, slot->name);
	run(&p);
	finish(&p);
	free(p.schedules.all);
	buf_done(&p.bound);
	db_conn_close(p.outbox.db);
	lineage_done(&p.outbox.lineage);
	confirms_done(&p.confirms);
	destinations_done(&p.destinations);
	spans_done(&p.spans);
	(void)close(p.stop_fd);
	(void)close(p.events);
	return EX_OK;
}
