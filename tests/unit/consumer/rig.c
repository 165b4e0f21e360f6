/* SPDX-License-Identifier: MIT */
/* Puts a consumer between a fake broker and pairs of sockets. */
#include "rig.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/log.h"
#include "mq/recorder.h"

#include <poll.h>
#include <sys/mman.h>
#include <sys/socket.h>

enum { WORKERS = 3 };

static int log_fd = -1;
static struct consumer *c;
static struct {
	struct config *config;
	struct config_consumer options, journal_options;
	struct recorder broker, journal;
	struct stats_slot slot;
	struct witness witness;
	struct channel workers[WORKERS];
	struct buf entries;
	uint64_t tag;
} rig;

/* Only the log goes to the file, so the reports of sanitizers stay visible. */
static void capture_log(void)
{
	AUTO(fd) int errors = dup(STDERR_FILENO);
	log_fd = memfd_create("log", MFD_CLOEXEC);
	ck_assert(errors >= 0 && log_fd >= 0 && dup2(log_fd, STDERR_FILENO) >= 0);
	log_init(L_DEBUG, LOG_LOGFMT);
	log_leave_stderr();
	(void)dup2(errors, STDERR_FILENO);
}

int rig_logged(const char *text)
{
	char all[16384] = "";
	int n = 0;
	ck_assert_int_ge(pread(log_fd, all, sizeof all - 1, 0), 0);
	for (const char *at = all; (at = strstr(at, text)) != NULL; at++)
		n++;
	return n;
}

static void configure(const char *options)
{
	AUTO(buf) struct buf text = {0}, errors = {0};
	buf_addf(&text,
		"defaults: {workers: %d, max_message_bytes: %d}\n"
		"consumers: {main: {queue: q, handler: sql, %s}}",
		WORKERS, RIG_MAX_BYTES, options);
	rig.config = config_parse("rig", buf_bytes(&text), &errors);
	ck_assert_msg(rig.config != NULL, "%s", buf_str(&errors));
	rig.options = rig.journal_options = *rig.config->consumers[0];
	recorder_begin(&rig.broker);
	rig.options.broker = &rig.broker.fake.broker;
	if (rig.options.journal_s != 0)
		recorder_begin(&rig.journal);
	rig.journal_options.broker = &rig.journal.fake.broker;
}

static void connect_workers(void)
{
	workers_init(&c->workers, c->config->workers, 16);
	for (uint32_t i = 0; i < c->workers.n; i++) {
		int fds[2];
		struct err err;
		ck_assert_int_eq(channel_pair(SOCK_STREAM | SOCK_NONBLOCK, fds, &err), RC_OK);
		channel_init(&rig.workers[i], fds[0]);
		workers_connect(&c->workers, i, 1, fds[1], c->event);
		c->workers.all[i].is_ready = true;
	}
}

void rig_begin(struct consumer *consumer, const char *options)
{
	const struct config_consumer *config = &rig.options;
	memset(&rig, 0, sizeof rig);
	if (log_fd < 0)
		capture_log();
	configure(options);
	c = consumer;
	*c = (struct consumer){.config = config,
		.slot = &rig.slot,
		.incoming = {config, &rig.slot, &c->window, &c->stream, &c->limits.slow_start,
			&c->connection.limit.deliveries, .receive.config = config},
		.stream = {.queue = config->queue, .slot = &rig.slot},
		.status = {.config = config, .slot = &rig.slot},
		.now_us = clock_us()};
	ck_assert_int_ge(sd_event_new(&c->event), 0);
	window_init(&c->window, &config->defaults.fingerprint);
	limits_init(&c->limits, config, c->slot, rig_now_ms());
	tasks_init(&c->tasks, config);
	c->tasks.retry_at_ms = UINT64_MAX;
	large_init(&c->large, &c->incoming.receive, config->broker);
	connect_workers();
	connection_init(&c->connection, config, c->slot, c->event);
	const struct mq_limit assumed = c->connection.limit;
	c->connection.limit.past.lacks_channels = true; /* The fake broker describes no queue. */
	connection_open(&c->connection, rig_now_ms());
	while (c->connection.state == CONNECTION_OPENING && sd_event_run(c->event, UINT64_MAX) >= 0)
		connection_open(&c->connection, rig_now_ms());
	ck_assert_msg(connection_is_open(&c->connection), "%s", c->connection.error);
	c->connection.limit = assumed;
	c->journal = journal_begin(&rig.journal_options, &rig.witness, c->event);
	if (c->journal != NULL)
		journal_allow(c->journal);
}

void rig_end(void)
{
	ck_assert(connection_done(&c->connection));
	recorder_end(&rig.broker);
	while (!journal_end(c->journal))
		continue;
	if (c->journal != NULL)
		recorder_end(&rig.journal);
	for (uint32_t i = 0; i < c->workers.n; i++)
		channel_done(&rig.workers[i]);
	workers_done(&c->workers);
	tasks_done(&c->tasks);
	window_done(&c->window);
	receive_done(&c->incoming.receive);
	(void)sd_event_unref(c->event);
	buf_done(&rig.entries);
	config_free(rig.config);
	ck_assert(ftruncate(log_fd, 0) == 0 && lseek(log_fd, 0, SEEK_SET) == 0);
}

uint64_t rig_now_ms(void)
{
	return c->now_us / 1000;
}

void rig_pass_ms(uint64_t ms)
{
	c->now_us += ms * 1000;
}

/* Each run notes the events of one descriptor: a worker's, the broker's or the journal's. */
static void note_events(void)
{
	for (int i = 0; i < WORKERS + 2; i++)
		(void)sd_event_run(c->event, 0);
}

/* ---- the broker ------------------------------------------------------------------------------ */

void rig_send(struct buf *take_frames)
{
	recorder_send(&rig.broker, c->connection.mq, take_frames);
	note_events();
	deliveries_receive(c, rig_now_ms());
}

static void send_head(uint64_t tag, struct bytes properties, size_t body_size)
{
	struct buf frames = {0};
	rig.tag = tag;
	add_deliver(&frames, tag, false, "e", "rk");
	add_header(&frames, body_size, properties);
	rig_send(&frames);
}

void rig_send_head(uint64_t tag, const struct props *props, size_t body_size)
{
	AUTO(buf) struct buf properties = {0};
	props_encode(&properties, props);
	send_head(tag, buf_bytes(&properties), body_size);
}

void rig_send_body(size_t size)
{
	static const uint8_t zeros[2 * RIG_MAX_BYTES];
	struct buf frames = {0};
	add_body(&frames, bytes_of(zeros, size));
	rig_send(&frames);
}

/* The only header has the unknown type "?". */
void rig_send_undecodable(void)
{
	send_head(rig.tag + 1, bytes_of("\x20\0\0\0\0\3\1h?", 9), 0);
}

static void deliver(const char *id, size_t body_size)
{
	AUTO(buf) struct buf headers = {0};
	struct props props = {.value[PROP_MESSAGE_ID] = bytes_of(id, 1)};
	if (c->config->stream)
		field_add_integer(&headers, "x-stream-offset", (int64_t)rig.tag);
	if (headers.size != 0)
		props.value[PROP_HEADERS] = buf_bytes(&headers);
	rig_send_head(rig.tag + 1, &props, body_size);
}

void rig_deliver(const char *ids)
{
	for (; *ids != '\0'; ids++)
		deliver(ids, 0);
}

void rig_deliver_large(void)
{
	deliver("L", (size_t)2 * RIG_MAX_BYTES);
}

struct delivery *rig_delivery(uint64_t tag)
{
	struct delivery *d =
		window_find(&c->window, &(struct delivery_ref){c->window.generation, tag});
	ck_assert_msg(d != NULL, "the window has no delivery %d", (int)tag);
	return d;
}

const char *rig_sent(void)
{
	return recorder_heard(&rig.broker, c->connection.mq);
}

const char *rig_settle(void)
{
	(void)deliveries_settle(c, rig_now_ms(), 0);
	return rig_sent();
}

const char *rig_journal(void)
{
	do {
		(void)poll(NULL, 0, 1);
		journal_step(c->journal, &c->journal_state);
	} while (c->journal_state.pending_bytes != 0);
	c->window.confirmed = c->journal_state.confirmed;
	return recorder_confirmed(&rig.journal);
}

/* ---- the workers ----------------------------------------------------------------------------- */

struct worker_process *rig_give(uint32_t worker, enum task task, size_t n)
{
	struct worker_process *p = &c->workers.all[worker];
	const uint64_t before_us = p->since_us;
	while (clock_us() == before_us) /* The time of a task identifies its calls. */
		continue;
	workers_begin_batch(p, task);
	for (size_t i = 0; i < n; i++) {
		struct delivery *d = c->window.ready;
		ck_assert_ptr_nonnull(d);
		const struct item item = window_item(&c->window, d);
		workers_add_item(p, &item, buf_bytes(&d->item));
		window_take(&c->window, d);
		if (d->is_large)
			large_begin(&c->large, p);
	}
	workers_end_batch(p);
	workers_send(p);
	rate_limit_take(&c->limits.rate_limit, p, task == TASK_RETRY ? 1 : n, p->since_us);
	return p;
}

int rig_commands(const struct worker_process *p, enum command_type type)
{
	int n = 0;
	ck_assert_int_eq(channel_fill(&rig.workers[p->index]), RC_OK);
	for (struct frame f; channel_next(&rig.workers[p->index], &f) == 1;)
		n += f.type == type;
	return n;
}

struct notice rig_outcome(enum notice_type type, uint64_t tag, enum outcome v)
{
	buf_clear(&rig.entries);
	outcome_entry_encode(&rig.entries, (struct outcome_entry){{.tag = tag}, v});
	return (struct notice){
		type, .outcomes = {1, UINT64_MAX, {.size = 8}, buf_bytes(&rig.entries)}};
}

void rig_write(const struct worker_process *p, struct notice m)
{
	(void)notice_encode(&rig.workers[p->index], m);
	ck_assert_int_eq(channel_flush(&rig.workers[p->index]), RC_OK);
}

void rig_tell(const struct worker_process *p, struct notice m)
{
	rig_write(p, m);
	note_events();
	from_workers_read(c, rig_now_ms());
}

void rig_run(enum outcome v)
{
	const struct worker_process *p = rig_give(0, TASK_BATCH, 1);
	rig_tell(p, rig_outcome(FROM_OUTCOMES, p->deliveries[0].tag, v));
}
