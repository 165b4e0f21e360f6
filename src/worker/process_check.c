/* SPDX-License-Identifier: MIT */
/* System calls after each message would take longer than many quick messages.  So most checks are
 * made after the last message of a transaction. */
#include "worker/process_check.h"

#include "worker/deadline.h"

enum { MOST_UNCHECKED = 16 }; /* calls of a handler; libpq sends their statements at 8 KiB */

static void require(void *arg)
{
	struct worker *w = arg;
	const struct db_conn *db = w->session.db;
	process_state_require(&w->process.state, db != NULL ? db_conn_fd(db) : -1);
	w->process.unchecked = 0;
}

/* While the host keeps statements back, nothing can reach a wrong descriptor. */
static void after_entry(void *arg)
{
	struct worker *w = arg;
	process_state_require_parent(&w->process.state);
	if (++w->process.unchecked >= MOST_UNCHECKED && !host_has_waiting(w->host))
		require(w);
}

void process_check_begin(struct worker *w, int channel_fd)
{
	process_state_begin(&w->process.state, channel_fd);
	for (size_t i = 0; i < w->handlers.n_hosts; i++) {
		struct host_hooks *hooks = host_hooks(w->handlers.hosts[i]);
		hooks->after_entry = after_entry;
		hooks->before_sending = require;
		hooks->after_entry_arg = w;
	}
}

void process_check_require(struct worker *w)
{
	if (w->process.unchecked != 0)
		require(w);
}

void process_check_restore(struct worker *w)
{
	process_check_require(w);
	if (!process_state_restore(&w->process.state))
		w->process.is_changed = true;
}

void process_check_enter(struct worker *w)
{
	deadline_set_for_entry(w->slot, w->consumer);
}

void process_check_leave(struct worker *w)
{
	process_check_restore(w);
	deadline_clear(w->slot);
}
