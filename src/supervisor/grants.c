/* SPDX-License-Identifier: MIT */
/* Asks the budget of each database how many workers its consumers may run, and tells their units.
 */
#include "supervisor/internal.h"

#include "base/fd.h"
#include "supervisor/budget.h"

#include <sys/param.h>
#include <utlist.h>

enum { ROUND_EVERY_MS = 20, WARN_EVERY_MS = 600000, WARN_AFTER_MS = 3000 };

struct database_budget {
	struct database_budget *next;
	char *name;
	struct budget budget;
	uint64_t warn_at_ms; /* Is 0 while every consumer has its least number. */
};

static struct database_budget *budget_of(struct supervisor *s, const char *database)
{
	struct database_budget *b = s->budgets;
	while (b != NULL && strcmp(b->name, database) != 0)
		b = b->next;
	if (b == NULL) {
		b = xcalloc(1, sizeof *b);
		b->name = xstrdup(database);
		LL_PREPEND(s->budgets, b);
	}
	return b;
}

static struct claimant claimant_of(struct unit *u, uint64_t round_ms, bool *is_logging_in)
{
	const uint64_t wanted = u->lead->pid != 0 ? stats_get(u->lead->slot, STATS_workers) : 0;
	struct claimant c = {.least = u->least_workers,
		.has_programs = u->has_real_commits,
		.wanted = (uint32_t)MIN(MAX(wanted, u->least_workers), u->n_workers),
		.granted = u->n_granted};
	for (uint32_t i = 0; i < u->n_workers; i++) {
		const struct process *p = &u->workers[i];
		const uint64_t sessions = p->pid != 0 ? stats_get(p->slot, STATS_sessions) : 0;
		const bool is_new = p->pid != 0 && stats_get(p->slot, STATS_capacity_at_ms) == 0;
		c.running += p->pid != 0;
		c.logging_in += is_new;
		u->worker_sessions = (uint32_t)MAX(u->worker_sessions, sessions);
		*is_logging_in |= is_new && p->started_ms >= round_ms;
	}
	c.cost = MAX(u->worker_sessions, 1);
	return c;
}

static void warn_of_lack(struct database_budget *b, const struct budget_facts *f, uint32_t missing)
{
	if (missing == 0)
		b->warn_at_ms = 0;
	else if (b->warn_at_ms == 0)
		b->warn_at_ms = f->now_ms + WARN_AFTER_MS;
	if (b->warn_at_ms == 0 || f->now_ms < b->warn_at_ms)
		return;
	b->warn_at_ms = f->now_ms + WARN_EVERY_MS;
	log_event(L_WARNING, "workers_limited", LS("database", b->name), LU("missing", missing),
		LS("next", "each consumer runs; inboxctl doctor names the limit of connections"));
}

static bool decide(struct supervisor *s, const struct config_database *database, uint64_t now_ms)
{
	struct database_budget *b = budget_of(s, database->name);
	const struct holdings holdings = capacity_holdings(s->host.stats, database->name);
	struct budget_facts f = {.now_ms = now_ms,
		.capacity = holdings.newest,
		.logged_in = holdings.sessions,
		.most = database->max_connections};
	struct unit *u;
	size_t n = 0;
	DL_COUNT(s->units, u, n);
	AUTO(free) struct unit **units = xcalloc(n + 1, sizeof(struct unit *));
	AUTO(free) struct claimant *all = xcalloc(n + 1, sizeof *all);
	n = 0;
	DL_FOREACH (s->units, u) {
		if (u->database == NULL || strcmp(u->database, database->name) != 0)
			continue;
		f.occasional += !unit_consumes(u) && u->state == UNIT_RUNNING;
		if (!u->has_handlers || is_waiting(s, u))
			continue;
		all[n] = claimant_of(u, b->budget.round_ms, &f.is_logging_in);
		if (u->state == UNIT_RUNNING)
			units[n++] = u;
		else
			f.draining += all[n].running * all[n].cost;
	}
	const bool is_busy = budget_decide(&b->budget, &f, all, n);
	uint32_t missing = 0;
	int64_t needed = 0;
	for (size_t i = 0; i < n; i++) {
		unit_grant(units[i], all[i].granted);
		needed += (int64_t)units[i]->least_workers * all[i].cost;
		missing += units[i]->least_workers - MIN(all[i].granted, units[i]->least_workers);
	}
	/* Workers are also missing during a slow start or an outage. */
	warn_of_lack(b, &f, budget_allows(&f, needed) ? 0 : missing);
	return is_busy;
}

uint64_t grants_step(struct supervisor *s, uint64_t now_ms)
{
	bool is_busy = false;
	for (size_t i = 0; i < s->config->n_databases; i++)
		is_busy |= decide(s, s->config->databases[i], now_ms);
	return is_busy ? now_ms + ROUND_EVERY_MS : UINT64_MAX;
}

void grants_done(struct supervisor *s)
{
	for (struct database_budget *b; (b = s->budgets) != NULL; free(b)) {
		s->budgets = b->next;
		free(b->name);
	}
}
