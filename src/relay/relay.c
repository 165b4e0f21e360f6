/* SPDX-License-Identifier: MIT */
#include "relay/relay.h"

#include "relay/protocol/protocol.h"

#include <stdlib.h>
#include <sys/random.h>

/* ---- making and freeing ---------------------------------------------------------------------- */

struct relay *relay_new(const char *user, const char *database, enum isolation isolation)
{
	struct relay *r = xcalloc(1, sizeof *r);
	r->user = xstrdup(user);
	r->database = xstrdup(database);
	r->isolation = isolation;
	r->remedy = "";
	r->sequences = (struct sequences){.connection = SEQUENCES_OF_WORKER, .is_closed = true};
	return r;
}

static void free_client(struct relay_client *c)
{
	levels_rollback(&c->relay->levels, &c->transaction);
	transaction_discard_all(c);
	if (c->relay->last_user == c)
		c->relay->last_user = NULL;
	DL_DELETE(c->relay->clients, c);
	buf_done(&c->in.queue.buf);
	buf_done(&c->out.buf);
	dict_done(&c->startup);
	dict_done(&c->told);
	dict_done(&c->wanted);
	settings_done(&c->transaction.settings);
	free(c->transaction.savepoints);
	buf_done(&c->tag);
	buf_done(&c->query);
	free(c);
}

void relay_free(struct relay *r)
{
	if (r == NULL)
		return;
	while (r->clients != NULL)
		free_client(r->clients);
	context_done(r);
	inspect_done(r);
	levels_done(&r->levels);
	buf_done(&r->in.queue.buf);
	buf_done(&r->out.buf);
	buf_done(&r->awaited.buf);
	buf_done(&r->closing);
	last_failure_done(&r->failed);
	free(r->user);
	free(r->database);
	free(r);
}

void relay_set_parameter(struct relay *r, const char *name, const char *value)
{
	/* The worker's sessions are read-only outside of its transactions, but drivers with
	 * target_session_attrs=read-write would refuse such a server. */
	if (value != NULL)
		dict_put(&r->settings.reported, name,
			strcmp(name, "default_transaction_read_only") == 0 ? "off" : value);
}

void relay_set_remedy(struct relay *r, const char *remedy)
{
	r->remedy = remedy;
}

void relay_set_trace(struct relay *r, relay_trace_fn *trace, void *arg)
{
	r->trace = trace;
	r->trace_arg = arg;
}

/* ---- a connection that is not read ----------------------------------------------------------- */

/* A program may read a result piece by piece, and use another connection for each piece.  So the
 * relay takes the rest of the result from the server, up to a limit. */
enum { KEPT_MAX = 64 << 20, UNREAD_MS = 5000 };

static bool is_another_waiting(const struct relay *r)
{
	const struct relay_client *c;
	struct message m;
	DL_FOREACH (r->clients, c) {
		if (c != r->turn && c->phase != PHASE_OVER &&
			(c->task != TASK_NONE || next_message(c, &m) == WIRE_MESSAGE))
			return true;
	}
	return false;
}

/* When the message fails because neither connection can go on; UINT64_MAX: they can. */
static uint64_t stalled_until_ms(const struct relay *r)
{
	bool is_stalled = r->turn != NULL && queue_size(&r->turn->out) >= KEPT_MAX &&
		r->report.state == RELAY_RUNS && is_another_waiting(r);
	return is_stalled ? r->turn->active_ms + UNREAD_MS : UINT64_MAX;
}

/* ---- the connections take turns -------------------------------------------------------------- */

/* A rollback may have undone what belongs to another connection.  A lost cursor fails the message
 * only when it is used, unless it would outlive the message. */
static void note_undone(struct relay *r)
{
	const struct relay_client *c;
	const struct name *portal, *next;
	if (r->levels.failure != NULL)
		fail_message(r, r->levels.failure);
	if (!r->levels.has_lost_cursors)
		return;
	DL_FOREACH (r->clients, c) {
		HASH_ITER (hh, c->portals, portal, next) {
			if (portal->verb.is_held)
				fail_message(r, answer_lost_cursor);
		}
	}
}

/* Whether others may get further now: it had its turn and has finished or yielded, or it has ended.
 */
static bool run_client(struct relay_client *c)
{
	struct relay *r = c->relay;
	bool had_turn = r->turn == c, was_over = c->phase == PHASE_OVER;
	start_run(c);
	client_run(c);
	unwind_run(c);
	note_undone(r);
	/* A program that is about to be ended must not hold up the end of its message. */
	const bool is_cut_off = r->report.state != RELAY_RUNS && c->phase != PHASE_UNWINDS &&
		queue_size(&c->out) >= OUT_MAX;
	c->is_leaving |= is_cut_off;
	if (c->is_gone || is_cut_off)
		queue_take(&c->out, queue_size(&c->out));
	if (r->turn != c)
		return had_turn || (c->phase == PHASE_OVER && !was_over);
	if (c->task != TASK_NONE || server_is_awaited(r))
		return false;
	r->turn = NULL;
	DL_DELETE(r->clients, c); /* the other connections come first now */
	DL_APPEND(r->clients, c);
	return true;
}

static void run_clients(struct relay *r)
{
	struct relay_client *c, *next;
	bool is_free;
	do {
		is_free = false;
		DL_FOREACH_SAFE (r->clients, c, next) {
			is_free |= run_client(c);
		}
	} while (is_free);
	DL_FOREACH_SAFE (r->clients, c, next) {
		if (c->is_gone && c->phase == PHASE_OVER)
			free_client(c);
	}
}

/* Between messages: commits the settings of programs. */
static void end_own_transaction(struct relay *r)
{
	server_catch_up(r);
	server_operation(r, OP_COMMIT, AUDIENCE_NOBODY);
	server_sync(r);
	levels_clear(&r->levels);
	context_end_transaction(r, PREVIOUS_COMMITTED);
	r->is_open = false;
}

/* Leaves the session in the state that the worker and libpq expect. */
static void give_back(struct relay *r)
{
	r->is_lent = false;
	r->report.savepoints = r->levels.written;
	if (r->report.state == RELAY_FAILED && !r->is_synced)
		server_sync(r);
	if (r->report.state != RELAY_RUNS)
		return;
	if (r->is_open || (r->loan.transaction != 0 && levels_end(&r->levels)))
		server_catch_up(r);
	context_give_back(r);
	if (r->is_open)
		end_own_transaction(r);
	else if (!r->is_synced)
		server_sync(r);
}

static void run(struct relay *r)
{
	run_clients(r);
	if (r->turn == NULL)
		(void)server_has_answered(r);
	server_flush(r); /* a program may never end its series by a Sync */
	if (!r->is_lent || server_is_awaited(r))
		return;
	if (r->is_ending)
		give_back(r);
	else if (r->is_open && r->turn == NULL && r->report.state == RELAY_RUNS)
		end_own_transaction(r);
}

/* ---- the session is lent --------------------------------------------------------------------- */

void relay_begin(struct relay *r, const struct relay_loan *loan)
{
	struct relay_client *c;
	if (loan->transaction == 0 || loan->transaction != r->loan.transaction) {
		levels_clear(&r->levels);
		if (r->loan.transaction != 0 || r->is_open)
			context_end_transaction(
				r, r->is_open ? PREVIOUS_ROLLED_BACK : loan->previous);
		r->is_open = false;
	}
	if (loan->is_clean)
		context_forget(r);
	r->loan = *loan;
	r->levels.may_write = loan->transaction != 0;
	r->report = (struct relay_report){.patience_ms = loan->patience_ms};
	r->is_lent = r->is_synced = true;
	r->is_ending = r->has_locked_below = false;
	r->is_first_loan = r->n_transactions == 0;
	r->unnamed_owner = NULL; /* the worker may have used it */
	DL_FOREACH (r->clients, c) {
		levels_forget_deeds(&c->transaction);
		c->waits_until_ms = 0;
	}
	context_take(r);
	inspect_catalog(r);
	run(r);
}

void relay_unwind(struct relay *r)
{
	struct relay_client *c;
	r->is_unwinding = true;
	DL_FOREACH (r->clients, c) {
		unwind_begin(c);
	}
	run(r);
}

void relay_end(struct relay *r)
{
	struct relay_client *c;
	DL_FOREACH (r->clients, c) {
		client_end_copy(c, "the program did not end it before its message");
		if (c->is_gone && c->phase == PHASE_RUNS)
			client_abandon(c);
		client_report(c);
		r->report.has_left_open |= c->task != TASK_NONE && c->waits_until_ms != UINT64_MAX;
		r->report.has_changed |= c->transaction.deeds.is_holding && relay_is_stopped(r);
	}
	note_undone(r);
	r->report.has_waited_below |= r->has_locked_below;
	if (r->has_locked_below &&
		(r->report.isolation == r->loan.isolation || !r->loan.may_repeat))
		fail_message(r,
			"a transaction takes locks at a lower isolation level than the message "
			"has, so its snapshot is older than they are: use one level, and make it "
			"the default");
	r->is_ending = true;
	r->is_unwinding = false;
	run(r);
}

void relay_tick(struct relay *r, uint64_t now_ms)
{
	r->now_ms = now_ms;
	bool is_due = relay_deadline_ms(r) <= now_ms;
	if (stalled_until_ms(r) <= now_ms)
		fail_message(r,
			"the program uses one connection while it has not read more than 64 MiB "
			"of a result on another one: read that by a cursor, or into a file first");
	if (is_due)
		run(r);
}

uint64_t relay_deadline_ms(const struct relay *r)
{
	const struct relay_client *c;
	uint64_t first_ms = stalled_until_ms(r);
	DL_FOREACH (r->clients, c) {
		if (c->waits_until_ms != 0 && c->waits_until_ms < first_ms && server_has_turn(c) &&
			!server_is_awaited(r))
			first_ms = c->waits_until_ms;
	}
	return first_ms;
}

bool relay_is_stopped(const struct relay *r)
{
	return r->report.state != RELAY_RUNS || r->report.isolation > r->loan.isolation;
}

bool relay_is_quiet(const struct relay *r)
{
	const struct relay_client *c;
	struct message m;
	if (r->report.state >= RELAY_LOST)
		return true;
	/* The server waits for more data of a COPY. */
	bool is_copying = !r->is_ending && r->turn != NULL && r->turn->is_copying;
	if ((server_is_awaited(r) && !is_copying) || queue_size(&r->out) != 0)
		return false;
	if (r->is_ending)
		return !r->is_lent;
	if (relay_is_stopped(r))
		return true;
	if (r->turn != NULL && !is_copying)
		return false;
	DL_FOREACH (r->clients, c) {
		if (c->phase == PHASE_RUNS &&
			(c->waits_until_ms != 0 || next_message(c, &m) == WIRE_MESSAGE))
			return false;
	}
	return true;
}

bool relay_is_wanted_by(const struct relay_client *c)
{
	struct message m;
	return c->phase != PHASE_OVER && (c->is_gone || next_message(c, &m) != WIRE_MORE);
}

bool relay_is_wanted(const struct relay *r)
{
	const struct relay_client *c;
	DL_FOREACH (r->clients, c) {
		if (relay_is_wanted_by(c))
			return true;
	}
	return false;
}

bool relay_last_failure(const struct relay *r, struct bytes *ret_statement, struct bytes *ret_error)
{
	if (r->failed.error.size == 0)
		return false;
	*ret_statement = buf_bytes(&r->failed.statement);
	*ret_error = buf_bytes(&r->failed.error);
	return true;
}

void relay_forget_failure(struct relay *r)
{
	last_failure_clear(&r->failed);
}

const struct relay_report *relay_report(const struct relay *r)
{
	return &r->report;
}

/* ---- the connections ------------------------------------------------------------------------- */

struct relay_client *relay_connect(struct relay *r)
{
	struct relay_client *c = xcalloc(1, sizeof *c);
	c->relay = r;
	c->transaction.state = 'I';
	if (getrandom(c->key, sizeof c->key, 0) != sizeof c->key)
		abort();
	c->key[0] &= 0x7f; /* the first half is a process id: no negative number */
	r->has_had_several |= r->clients != NULL;
	DL_APPEND(r->clients, c);
	return c;
}

void relay_disconnect(struct relay_client *c)
{
	c->is_gone = true;
	run(c->relay);
}

void relay_forget_connections(struct relay *r)
{
	while (r->clients != NULL) {
		client_abandon(r->clients);
		free_client(r->clients);
	}
}

bool relay_is_over(const struct relay_client *c)
{
	return c->phase == PHASE_OVER;
}

bool relay_reads(const struct relay *r, const struct relay_client *c)
{
	struct message m;
	if (c == NULL)
		return r->turn == NULL || queue_size(&r->turn->out) < OUT_MAX ||
			(queue_size(&r->turn->out) < KEPT_MAX && is_another_waiting(r));
	return c->phase != PHASE_OVER && !c->is_leaving &&
		(queue_size(&c->in.queue) < IN_MAX || next_message(c, &m) == WIRE_MORE);
}

void relay_receive(struct relay *r, struct relay_client *c, struct bytes b)
{
	buf_add(c != NULL ? &c->in.queue.buf : &r->in.queue.buf, b.data, b.size);
	if (c == NULL)
		answer_read(r);
	run(r);
}

struct bytes relay_output(const struct relay *r, const struct relay_client *c)
{
	return queue_bytes(c != NULL ? &c->out : &r->out);
}

void relay_wrote(struct relay *r, struct relay_client *c, size_t n)
{
	queue_take(c != NULL ? &c->out : &r->out, n);
	if (c != NULL)
		c->active_ms = r->now_ms;
	run(r);
}

bool relay_take_cancel(struct relay *r)
{
	bool has_cancel = r->has_cancel && server_is_awaited(r);
	r->has_cancel = false;
	return has_cancel;
}
