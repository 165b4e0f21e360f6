/* SPDX-License-Identifier: MIT */
/* The table of roles. */
#include "supervisor/roles.h"

#include "base/fd.h"
#include "consumer/consumer.h"
#include "janitor/janitor.h"
#include "observer/observer.h"
#include "plugin/crash.h"
#include "publisher/publisher.h"
#include "tracer/tracer.h"
#include "web/web.h"
#include "worker/worker.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>

enum {
	STUCK_MS = 30000,
	DATABASE_STUCK_MS = 300000, /* a server may have several addresses, each with a time-out */
	JANITOR_AGAIN_MS = 5000,    /* nobody waits for it */
};

/* It stays mapped until the process ends. */
static struct witness *take_witness(void)
{
	AUTO(fd) int fd = ROLE_WITNESS_FD;
	return witness_map(fd);
}

static int run_consumer(const struct role_start *s)
{
	return consumer_main(s->consumer, ROLE_CHANNEL_FD, s->stats, s->slot, take_witness());
}

static struct spans spans_of(const struct role_start *s)
{
	struct spans spans = {0};
	if (s->config->traces.enabled)
		spans_init(&spans, ROLE_SPANS_FD, s->config->traces.sample_percent, s->stats);
	return spans;
}

struct handler_copies role_handlers(const struct config_consumer *consumer, const char *first)
{
	struct handler_copies copies = {0};
	for (size_t i = 0; i < consumer->n_routes; i++) {
		const struct config_route *route = consumer->routes[i];
		struct handler_copy copy = {.fd = role_handler_fd(copies.n)};
		if (!route->owns_file)
			continue;
		(void)snprintf(copy.file.path, sizeof copy.file.path, "%s",
			copies.n == 0 ? first : route->handler);
		(void)fcntl(copy.fd, F_SETFD, FD_CLOEXEC);
		handler_copies_add(&copies, &copy);
	}
	return copies;
}

/* The report stays mapped until the process ends.  Returns NULL if the output is not captured. */
static struct capture *take_report(struct capture *room)
{
	struct crash_report *report = crash_report_map(ROLE_REPORT_FD);
	if (report == NULL)
		return NULL;
	(void)close(ROLE_REPORT_FD);
	crash_watch(report);
	if (fcntl(ROLE_OUTPUT_FD, F_SETFD, FD_CLOEXEC) != 0)
		return NULL;
	*room = (struct capture){&report->output, ROLE_OUTPUT_FD};
	capture_begin(ROLE_OUTPUT_WRITER_FD);
	return room;
}

static int run_worker(const struct role_start *s)
{
	struct capture room;
	struct capture *output = take_report(&room);
	struct handler_copies copies = role_handlers(s->consumer, s->handler);
	const int code = worker_main(s->consumer, &copies, output, ROLE_CHANNEL_FD, ROLE_WAKE_FD,
		spans_of(s), s->stats, s->slot, take_witness(), NULL);
	crash_expect_exit();
	return code;
}

static int run_publisher(const struct role_start *s)
{
	return publisher_main(
		s->config, ROLE_WAKE_FD, spans_of(s), s->stats, s->slot, take_witness());
}

static int run_janitor(const struct role_start *s)
{
	janitor_main(s->config, s->stats, s->slot, take_witness());
}

static int run_observer(const struct role_start *s)
{
	observer_main(s->config->databases[0], s->stats, s->slot);
}

static int run_web(const struct role_start *s)
{
	web_main(&s->config->web, s->stats, s->slot);
}

static int run_tracer(const struct role_start *s)
{
	return tracer_main(&s->config->traces, ROLE_SPANS_FD, s->slot);
}

static const struct role roles[] = {
	{"consumer", STATS_CONSUMER, CONFIG_FOR_CONSUMER, run_consumer,
		.is_plain_environment = true, .is_drained = true, .stuck_ms = STUCK_MS},
	{"worker", STATS_WORKER, CONFIG_FOR_WORKER, run_worker},
	{"publisher", STATS_PUBLISHER, CONFIG_FOR_PUBLISHER, run_publisher,
		.stuck_ms = DATABASE_STUCK_MS},
	{"janitor", STATS_JANITOR, CONFIG_FOR_JANITOR, run_janitor, .stops_last = true,
		.last_ms = JANITOR_SIGN_OFF_MS, .stuck_ms = DATABASE_STUCK_MS,
		.again_ms = JANITOR_AGAIN_MS},
	{"observer", STATS_OBSERVER, CONFIG_FOR_OBSERVER, run_observer, .stops_last = true,
		.stuck_ms = DATABASE_STUCK_MS},
	{"web", STATS_WEB, CONFIG_FOR_WEB, run_web, .stuck_ms = STUCK_MS},
	{"tracer", STATS_TRACER, CONFIG_FOR_TRACER, run_tracer, .is_plain_environment = true,
		.stops_last = true, .stuck_ms = STUCK_MS},
};

const struct role *role_find(const char *name)
{
	for (size_t i = 0; i < sizeof roles / sizeof roles[0]; i++)
		if (strcmp(roles[i].name, name) == 0)
			return &roles[i];
	return NULL;
}
