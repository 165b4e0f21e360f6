/* SPDX-License-Identifier: MIT */
/* The consumer's loop fills pages.  The thread takes all of them, publishes them, and waits for
 * their confirms.  So the entries of a busy consumer share few pages. */
#include "consumer/broker/journal.h"

#include "base/backoff.h"
#include "base/clock.h"
#include "base/fault.h"
#include "base/fd.h"
#include "base/log.h"
#include "mq/journal.h"

#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <sys/eventfd.h>
#include <sys/param.h>
#include <utlist.h>

enum { CONFIRM_MS = 30000, IDLE_MS = 500 };

struct page {
	struct page *prev, *next;
	struct buf bytes;
	uint64_t last;  /* Holds the number of its last entry. */
	uint64_t at_us; /* Says when it was begun. */
};

struct journal {
	const struct config_consumer *config;
	char *name;
	uint64_t writer; /* This random number keeps the ids of different processes apart. */
	int work_fd, stop_fd, done_fd;
	pthread_t thread;

	/* Only the loop uses these. */
	bool has_thread;
	struct watch watch;
	uint64_t n_entries, n_announced;
	struct witness *witness;
	struct hole *hole; /* `hole` is NULL unless acknowledgements are ahead of the journal. */
	uint64_t released; /* The entries up to this number were not waited for. */
	bool has_dropped;  /* Entries are missing, and no mark says so yet. */

	pthread_mutex_t lock; /* Protects the next five members. */
	struct page *filled;
	struct journal_state state;
	uint64_t whole_us; /* The broker has all entries from before this time. */
	bool is_stopping, is_blocked;

	/* Only the thread uses these. */
	struct page *taken;
	struct mq_conn *mq;
	uint64_t tag; /* Counts the pages that were published on the connection. */
	size_t which_uri;
	bool has_warned;
	int64_t action;     /* The commands up to this sighting of the witness are written. */
	int64_t first_tick; /* Those in the notes from this tick on are not. */
};

static uint64_t free_pages(struct page **list)
{
	uint64_t size = 0;
	for (struct page *p; (p = *list) != NULL; free(p)) {
		DL_DELETE(*list, p);
		size += p->bytes.size;
		buf_done(&p->bytes);
	}
	return size;
}

/* ---- the thread ------------------------------------------------------------------------------ */

/* `why` is NULL when the trouble is over. */
static void set_trouble(struct journal *j, const char *why)
{
	char text[STATS_TEXT_MAX] = "";
	if (why != NULL)
		(void)snprintf(text, sizeof text, "journal \"%.100s\": %.390s", j->name, why);
	(void)pthread_mutex_lock(&j->lock);
	const bool is_new = strcmp(text, j->state.trouble) != 0;
	memcpy(j->state.trouble, text, sizeof text);
	(void)pthread_mutex_unlock(&j->lock);
	if (is_new && why != NULL)
		log_event(L_WARNING, "journal_unavailable", LS("stream", j->name), LS("error", why),
			LS("next", "acknowledgements wait; trying again"));
	else if (is_new)
		log_event(L_INFO, "journal_resumed", LS("stream", j->name));
	if (is_new)
		(void)eventfd_write(j->done_fd, 1);
}

static void set_blocked(struct journal *j, bool is_blocked)
{
	if (is_blocked == j->is_blocked)
		return;
	(void)pthread_mutex_lock(&j->lock);
	j->is_blocked = is_blocked;
	(void)pthread_mutex_unlock(&j->lock);
	set_trouble(j, NULL);
	if (is_blocked)
		log_event(L_WARNING, "journal_blocked", LS("stream", j->name),
			LS("error", "the broker has an alarm, and blocks publishers"),
			LS("next",
				"acknowledgements go on, and entries wait in memory up to "
				"prefetch_bytes"));
	else
		log_event(L_INFO, "journal_resumed", LS("stream", j->name));
	(void)eventfd_write(j->done_fd, 1);
}

static enum rc connect_to_broker(struct journal *j, struct err *err)
{
	AUTO(free) char *name = xasprintf("inboxd %s journal", j->config->name);
	struct mq_place place;
	bool differs;
	j->tag = 0;
	if (mq_conn_open(j->config->broker, j->which_uri++, name, j->stop_fd, &j->mq, &place,
		    err) != RC_OK ||
		mq_journal_open(j->mq, j->config, &differs, err) != RC_OK)
		return err->rc;
	if (differs && !j->has_warned)
		log_event(L_WARNING, "journal_differs", LS("stream", j->name),
			LS("error", err->text),
			LS("next",
				"the stream is used with the x-max-age that it has; to change "
				"that, delete the stream while the database has no gap"));
	j->has_warned |= differs;
	return RC_OK;
}

/* Handles events until all pages are confirmed.  Without pages, it waits for work instead.  A
 * broker with an alarm confirms when the alarm is over, however long that takes. */
static enum rc await_broker(struct journal *j, size_t n_pages, struct err *err)
{
	const bool is_idle = n_pages == 0;
	for (struct mq_event ev; is_idle || n_pages != 0;) {
		const uint64_t until_ms = clock_ms() + (is_idle ? IDLE_MS : CONFIRM_MS);
		if (mq_journal_wait(j->mq, until_ms, is_idle ? j->work_fd : j->stop_fd, &ev, err) !=
			RC_OK)
			return err->rc;
		if (ev.kind == MQ_NONE && is_idle)
			return RC_OK;
		if (ev.kind == MQ_NONE && (!j->is_blocked || clock_ms() < until_ms))
			return err_set(err, RC_UNAVAILABLE, "the broker has not confirmed a page");
		if (ev.kind == MQ_BLOCKED || ev.kind == MQ_UNBLOCKED)
			set_blocked(j, ev.kind == MQ_BLOCKED);
		/* A stream confirms in order. */
		if (ev.kind == MQ_CONFIRMED && j->tag - ev.tag < n_pages)
			n_pages = j->tag - ev.tag;
	}
	return RC_OK;
}

static enum rc write_page(struct journal *j, struct buf *page, struct err *err)
{
	if (page->size == 0)
		return RC_OK;
	j->tag++;
	const enum rc rc = mq_publish(j->mq, bytes_str(""), bytes_str(j->name),
		journal_properties(), buf_bytes(page), err);
	buf_clear(page);
	return rc == RC_OK ? await_broker(j, 1, err) : rc;
}

/* A long page could fill the socket before an alarm is noticed, so a connection begins with a short
 * one.  It also tells a reader that a new stream has all entries from whole_us on. */
static enum rc write_mark(struct journal *j, struct err *err)
{
	AUTO(buf) struct buf page = {0};
	journal_add(&page,
		&(struct journal_entry){JOURNAL_MARK, j->writer,
			j->state.confirmed == 0 ? j->whole_us : clock_unix_us()},
		bytes_of(NULL, 0));
	if (write_page(j, &page, err) != RC_OK)
		return err->rc;
	set_blocked(j, false);
	return RC_OK;
}

/* Copies the operators' commands from the notes, which may be lost with this host. */
static enum rc write_commands(struct journal *j, struct err *err)
{
	AUTO(buf) struct buf page = {0};
	AUTO(notes) struct notes notes = {0};
	const int64_t action = j->witness->seen.action, tick = j->witness->tick;
	if (action == j->action)
		return RC_OK;
	(void)witness_read(j->witness, RING_CALLS, j->first_tick, &notes);
	size_t at = 0;
	for (const struct note *note; (note = notes_next(&notes, &at)) != NULL;) {
		struct reader keys = reader_of(note_keys(note));
		const struct journal_command command = {note->proof, note->at_us, note_name(note),
			reader_bytes(&keys, reader_u16(&keys))};
		if (note->kind == NOTE_ACTION &&
			note->incarnation == j->witness->seen.incarnation &&
			(command.consumer.size == 0 ||
				bytes_match(command.consumer, j->config->identity)))
			journal_add_command(&page, &command, clock_unix_us());
		if (page.size >= JOURNAL_PAGE_BYTES && write_page(j, &page, err) != RC_OK)
			return err->rc;
	}
	if (write_page(j, &page, err) != RC_OK)
		return err->rc;
	j->action = action;
	j->first_tick = tick;
	return RC_OK;
}

static enum rc write_taken(struct journal *j, struct err *err)
{
	size_t n_pages = 0;
	for (const struct page *p = j->taken; p != NULL; p = p->next, n_pages++, j->tag++)
		if (mq_publish(j->mq, bytes_str(""), bytes_str(j->name), journal_properties(),
			    buf_bytes(&p->bytes), err) != RC_OK)
			return err->rc;
	if (await_broker(j, n_pages, err) != RC_OK)
		return err->rc;
	if (j->taken == NULL)
		return RC_OK;
	const uint64_t last = j->taken->prev->last, at_us = j->taken->prev->at_us;
	const uint64_t size = free_pages(&j->taken);
	(void)pthread_mutex_lock(&j->lock);
	j->state.confirmed = last;
	j->whole_us = at_us;
	j->state.pending_bytes -= size;
	(void)pthread_mutex_unlock(&j->lock);
	set_trouble(j, NULL);
	(void)eventfd_write(j->done_fd, 1);
	return RC_OK;
}

/* Returns false at the stop. */
static bool take_pages(struct journal *j)
{
	eventfd_t ignored;
	(void)eventfd_read(j->work_fd, &ignored);
	(void)pthread_mutex_lock(&j->lock);
	const bool goes_on = !j->is_stopping;
	DL_CONCAT(j->taken, j->filled);
	j->filled = NULL;
	(void)pthread_mutex_unlock(&j->lock);
	return goes_on;
}

static void *run(void *arg)
{
	struct journal *j = arg;
	struct backoff backoff = {.first_ms = 200, .cap_ms = 5000};
	struct err err;
	while (take_pages(j)) {
		const bool is_new = j->mq == NULL;
		enum rc rc = is_new ? connect_to_broker(j, &err) : RC_OK;
		if (rc != RC_OK)
			set_blocked(j, false);
		else if (is_new)
			rc = write_mark(j, &err);
		if (rc == RC_OK && is_new && j->taken == NULL)
			set_trouble(j, NULL);
		if (rc == RC_OK && write_commands(j, &err) == RC_OK &&
			write_taken(j, &err) == RC_OK) {
			backoff_reset(&backoff);
			continue;
		}
		mq_conn_close(j->mq, false);
		j->mq = NULL;
		if (poll(&(struct pollfd){j->stop_fd, POLLIN}, 1, 0) != 0)
			break;
		if (is_new && !j->is_blocked) /* One lost connection is no trouble yet. */
			set_trouble(j, err.text);
		(void)poll(&(struct pollfd){j->stop_fd, POLLIN}, 1,
			is_new ? (int)backoff_next_ms(&backoff, random_u32()) : 0);
	}
	mq_conn_close(j->mq, !j->is_blocked);
	return NULL;
}

/* ---- the loop -------------------------------------------------------------------------------- */

struct journal *journal_begin(
	const struct config_consumer *config, struct witness *witness, sd_event *event)
{
	if (config->journal_s == 0)
		return NULL;
	struct journal *j = xmalloc(sizeof *j);
	*j = (struct journal){.config = config,
		.name = mq_journal_name(config),
		.writer = random_u64(),
		.witness = witness,
		.whole_us = clock_unix_us(),
		.work_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK),
		.stop_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK),
		.done_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK),
		.lock = PTHREAD_MUTEX_INITIALIZER,
		.which_uri = random_u32()};
	j->hole = witness_find_hole(witness, j->name);
	j->has_dropped = j->hole != NULL;
	if (j->work_fd < 0 || j->stop_fd < 0 || j->done_fd < 0)
		log_lack_and_exit("writing the journal", errno);
	watch_begin(&j->watch, event, j->done_fd);
	return j;
}

void journal_allow(struct journal *j)
{
	const int error = j->has_thread ? 0 : pthread_create(&j->thread, NULL, run, j);
	if (error != 0)
		log_lack_and_exit("writing the journal", error);
	j->has_thread = true;
}

bool journal_end(struct journal *j)
{
	struct timespec until;
	if (j == NULL)
		return true;
	(void)pthread_mutex_lock(&j->lock);
	j->is_stopping = true;
	(void)pthread_mutex_unlock(&j->lock);
	(void)eventfd_write(j->stop_fd, 1);
	(void)eventfd_write(j->work_fd, 1);
	(void)clock_gettime(CLOCK_REALTIME, &until);
	until.tv_sec++;
	if (j->has_thread && pthread_timedjoin_np(j->thread, NULL, &until) != 0)
		return false;
	watch_end(&j->watch);
	(void)free_pages(&j->filled);
	(void)free_pages(&j->taken);
	(void)close(j->work_fd);
	(void)close(j->stop_fd);
	(void)close(j->done_fd);
	free(j->name);
	free(j);
	return true;
}

static void add(struct journal *j, const struct journal_entry *entry, struct bytes more)
{
	(void)pthread_mutex_lock(&j->lock);
	j->n_entries++;
	if (j->is_blocked && j->hole != NULL && entry->kind != JOURNAL_MARK &&
		j->state.pending_bytes > j->config->prefetch_bytes) {
		j->has_dropped = true;
		(void)pthread_mutex_unlock(&j->lock);
		return;
	}
	if (j->filled == NULL || j->filled->prev->bytes.size >= JOURNAL_PAGE_BYTES) {
		struct page *empty = xcalloc(1, sizeof *empty);
		empty->at_us = clock_unix_us();
		DL_APPEND(j->filled, empty);
	}
	struct page *p = j->filled->prev;
	const size_t before = p->bytes.size;
	journal_add(&p->bytes, entry, more);
	p->last = j->n_entries;
	j->state.pending_bytes += p->bytes.size - before;
	(void)pthread_mutex_unlock(&j->lock);
}

static uint64_t id_of(const struct journal *j, const struct delivery_ref *ref)
{
	return j->writer + ((uint64_t)ref->generation << 40) + ref->tag;
}

void journal_add_piece(
	struct journal *j, const struct delivery_ref *ref, uint64_t offset, struct bytes piece)
{
	for (size_t at = 0; at < piece.size; at += JOURNAL_PAGE_BYTES) {
		const size_t left = piece.size - at;
		add(j, &(struct journal_entry){JOURNAL_PIECE, id_of(j, ref), offset + at},
			bytes_of(piece.data + at,
				left < JOURNAL_PAGE_BYTES ? left : JOURNAL_PAGE_BYTES));
	}
}

uint64_t journal_add_message(struct journal *j, const struct delivery_ref *ref, bool is_undecodable,
	enum journal_outcome outcome, struct bytes item)
{
	const enum journal_kind kind = is_undecodable ? JOURNAL_UNDECODABLE
		: outcome == JOURNAL_WAS_DUPLICATE    ? JOURNAL_DUPLICATE
						      : JOURNAL_MESSAGE;
	AUTO(buf) struct buf head = {0};
	struct reader r = reader_of(item);
	struct message m;
	const bool is_valid = message_decode(&r, &m);
	assert(is_valid); /* This process has encoded it. */
	if (m.body.size > JOURNAL_PAGE_BYTES) {
		journal_add_piece(j, ref, 0, m.body);
		m.body.size = 0;
	}
	message_encode_head(&head, &m);
	add(j,
		&(struct journal_entry){
			kind, id_of(j, ref), clock_unix_us(), buf_bytes(&head), outcome},
		m.body);
	return j->n_entries;
}

static void add_hole(struct journal *j)
{
	AUTO(buf) struct buf until = {0};
	buf_add_u64(&until, clock_unix_us());
	add(j,
		&(struct journal_entry){
			JOURNAL_MARK, j->writer, j->hole->since_us, buf_bytes(&until)},
		bytes_of(NULL, 0));
	j->released = j->n_entries;
	j->has_dropped = false;
	log_event(L_WARNING, "journal_incomplete", LS("stream", j->name),
		LS("since", clock_text(j->hole->since_us / 1000000).s),
		LS("next",
			"it lacks messages from an alarm of the broker, which inboxctl recover "
			"cannot bring back"));
}

/* Lets acknowledgements go on during an alarm.  If the witness file has no room, they wait. */
static void pass_alarm(
	struct journal *j, struct journal_state *state, bool is_blocked, uint64_t whole_us)
{
	if (is_blocked && j->hole == NULL && j->n_entries > state->confirmed)
		j->hole = witness_begin_hole(j->witness, j->name, whole_us);
	if (j->hole == NULL)
		return;
	if (is_blocked) {
		j->released = j->n_entries;
		state->pending_bytes = 0;
	} else if (j->has_dropped) {
		add_hole(j);
	} else if (state->confirmed >= j->released) {
		witness_end_hole(j->hole);
		j->hole = NULL;
	}
	state->confirmed = MAX(state->confirmed, j->released);
}

void journal_step(struct journal *j, struct journal_state *ret)
{
	eventfd_t ignored;
	if (watch_take(&j->watch) != 0)
		(void)eventfd_read(j->done_fd, &ignored);
	(void)pthread_mutex_lock(&j->lock);
	*ret = j->state;
	const bool is_blocked = j->is_blocked;
	const uint64_t whole_us = j->whole_us;
	(void)pthread_mutex_unlock(&j->lock);
	pass_alarm(j, ret, is_blocked, whole_us);
	if (j->n_announced != j->n_entries) {
		FAULT("before-journal");
		(void)eventfd_write(j->work_fd, 1);
	}
	j->n_announced = j->n_entries;
}
