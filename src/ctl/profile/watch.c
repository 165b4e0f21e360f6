/* SPDX-License-Identifier: MIT */
/* Samples what a consumer's workers are doing.  They always show that in their counters, so nothing
 * is switched on.  The server is asked less often, and only divides the time that they wait for it.
 */
#include "ctl/profile/profile.h"

#include "base/backoff.h"
#include "base/catalog.h"
#include "base/clock.h"
#include "base/fd.h"
#include "config/route.h"

#include <sys/param.h>
#include <unistd.h>

enum { MEAN_PAUSE_US = 1000, ASK_EVERY = 16, MOST_STATEMENTS = 1000 };

/* Counts the samples of a route.  Parts in the server have their own, smaller number of samples. */
struct tally {
	double samples[PART_COUNT];
	uint64_t handler_waits;
	uint64_t messages, handler_us; /* Hold the counters as of the beginning. */
};

struct watching {
	struct ctl *ctl;
	const struct stats *stats;
	const struct stats_slot *place;
	struct profile *profile;
	struct tally routes[STATS_ROUTES + 1]; /* by stats_route_number */
	uint64_t handler_waits[STATS_SLOTS];   /* of each worker, at its last sample */
	double n_looks, n_questions, n_workers, n_busy;
};

static bool is_worker_of(const struct stats_slot *slot, const struct stats_slot *place)
{
	return slot != place && stats_belongs_to(slot, place) && atomic_load(&slot->pid) != 0;
}

static struct tally *tally_of(struct watching *w, const struct stats_slot *worker)
{
	return &w->routes[MIN(stats_get(worker, STATS_route), STATS_ROUTES)];
}

static struct usage *add_usage(struct usages *list, const char *name)
{
	list->all = xrealloc(list->all, (list->n + 1) * sizeof *list->all);
	list->all[list->n] = (struct usage){.name = name != NULL ? xstrdup(name) : NULL};
	return &list->all[list->n++];
}

/* ---- the workers ----------------------------------------------------------------------------- */

/* All waits for the server count as round trips, until the server's part is known. */
static void look_at_workers(struct watching *w)
{
	static const enum part parts[] = {[DOING_OWN_WORK] = PART_INBOXD,
		[DOING_HANDLER] = PART_HANDLER,
		[DOING_OUTSIDE_CALL] = PART_OUTSIDE};
	for (size_t i = 0; i < w->stats->n_slots; i++) {
		const struct stats_slot *slot = &w->stats->slot[i];
		if (!is_worker_of(slot, w->place))
			continue;
		const uint64_t doing = stats_get(slot, STATS_doing);
		const uint64_t waits = stats_get(slot, STATS_handler_waits);
		const bool awaits = stats_get(slot, STATS_awaits_server) != 0;
		struct tally *t = tally_of(w, slot);
		if (w->handler_waits[i] != 0 && waits > w->handler_waits[i])
			t->handler_waits += waits - w->handler_waits[i];
		w->handler_waits[i] = waits;
		w->n_workers++;
		if (doing == DOING_NOTHING || doing > DOING_OUTSIDE_CALL)
			continue;
		w->n_busy++;
		t->samples[awaits ? PART_ROUND_TRIPS : parts[doing]]++;
	}
	w->n_looks++;
}

/* ---- the server ------------------------------------------------------------------------------ */

static enum part part_of_wait(const char *type, const char *event)
{
	if (type == NULL || event == NULL)
		return PART_SERVER;
	if (strcmp(type, "Client") == 0)
		return PART_ROUND_TRIPS;
	if (strcmp(type, "Lock") == 0)
		return PART_LOCKS;
	return strcmp(type, "IO") == 0 || strcmp(event, "WALWrite") == 0 ||
			strcmp(event, "SyncRep") == 0
		? PART_DISK
		: PART_SERVER;
}

/* inboxd always quotes its schema, and names that of each built-in function. */
static bool is_own_statement(struct watching *w, const char *sql)
{
	static const char *const starts[] = {
		"BEGIN", "END", "RESET", "SELECT pg_catalog.", "SELECT WHERE pg_catalog."};
	if (strncmp(sql, SQL_FOR_PRIMARY, strlen(SQL_FOR_PRIMARY)) == 0)
		sql += strlen(SQL_FOR_PRIMARY);
	for (size_t i = 0; i < sizeof starts / sizeof *starts; i++)
		if (strncmp(sql, starts[i], strlen(starts[i])) == 0)
			return true;
	return strstr(sql, db_sql(w->ctl->db, "@.")) != NULL;
}

static struct usage *statement_of(struct watching *w, const char *sql)
{
	struct usages *list = &w->profile->statements;
	AUTO(buf) struct buf shape = {0};
	profile_add_shape(&shape, list->n < MOST_STATEMENTS ? sql : "(others)");
	const char *name = is_own_statement(w, sql) ? NULL : buf_str(&shape);
	for (struct usage *u = list->all; u < list->all + list->n; u++)
		if (bytes_equal(bytes_str(u->name), bytes_str(name)))
			return u;
	return add_usage(list, name);
}

struct asked {
	const struct stats_slot *worker;
	struct tally *route;
};

/* The server has seen the session at some time between question and answer, and the worker may have
 * gone on to another route meanwhile. */
static void note_session(
	struct watching *w, const struct asked *asked, const struct db_result *res, size_t row)
{
	const char *sql = ctl_text(res, row, DB_SAMPLE_STATEMENT);
	const char *holder = ctl_text(res, row, DB_SAMPLE_HOLDER);
	const enum part part = part_of_wait(
		ctl_text(res, row, DB_SAMPLE_WAIT_TYPE), ctl_text(res, row, DB_SAMPLE_WAIT));
	if (sql == NULL)
		ctl_fail(w->ctl, EX_NOPERM,
			"the server does not show what the workers' sessions do: use the "
			"configuration of the daemon, and leave track_activities on");
	if (part == PART_ROUND_TRIPS)
		return;
	asked->route->samples[part] += 0.5;
	tally_of(w, asked->worker)->samples[part] += 0.5;
	struct usage *statement = statement_of(w, sql);
	statement->seconds[part]++;
	if (holder != NULL) {
		free(statement->holder);
		statement->holder = xstrdup(holder);
	}
}

static void ask_server(struct watching *w)
{
	AUTO(array) struct array backends = {.type = ARRAY_INT8}, marks = {.type = ARRAY_INT8};
	AUTO(free) struct asked *asked = xcalloc(STATS_SLOTS, sizeof *asked);
	AUTO(result) struct db_result *res = NULL;
	struct err err;
	for (size_t i = 0; i < w->stats->n_slots; i++) {
		const struct stats_slot *slot = &w->stats->slot[i];
		if (!is_worker_of(slot, w->place) || stats_get(slot, STATS_sessions) == 0)
			continue;
		asked[marks.n] = (struct asked){slot, tally_of(w, slot)};
		array_add_int8(&backends, (int64_t)stats_get(slot, STATS_backend));
		array_add_int8(&marks, (int64_t)stats_get(slot, STATS_mark));
	}
	if (db_sample_sessions(
		    w->ctl->db, array_value(&backends), array_value(&marks), &res, &err) != RC_OK)
		ctl_fail_err(w->ctl, &err);
	for (size_t row = 0; row < db_result_rows(res); row++)
		note_session(w, &asked[ctl_integer(res, row, DB_SAMPLE_PLACE) - 1], res, row);
	w->n_questions++;
}

/* ---- from samples to seconds ----------------------------------------------------------------- */

/* Returns false if the number is not that of a route of the consumer.  With routes, the number 0
 * has only work that belongs to no message. */
static bool read_counters(const struct watching *w, size_t number, struct tally *ret)
{
	const struct stats_route *r = stats_route_at(w->stats, number);
	if (r != NULL && !stats_route_is_of(r, w->place->name))
		return false;
	ret->messages = ret->handler_us = 0;
	if (r == NULL && stats_route_find(UNCONST(w->stats), w->place->name, "") != NULL)
		return true;
	for (int c = 0; c < STATS_ROUTE_COUNT; c++)
		if (c != STATS_same_version)
			ret->messages += r != NULL
				? r->counter[c]
				: stats_sum(w->stats, w->place, UINT64_C(1) << c);
	ret->handler_us = r != NULL
		? r->histogram[STATS_handler_seconds].sum
		: stats_sum_buckets(w->stats, w->place, STATS_handler_seconds).sum;
	return true;
}

/* Queued statements run while the worker goes on, and then cost it no time. */
static struct usage usage_of(
	const struct watching *w, const struct tally *t, const struct tally *end)
{
	const double seconds = w->profile->seconds;
	struct usage u = {.messages = end->messages - MIN(t->messages, end->messages),
		.handler_waits = t->handler_waits};
	double in_server = 0;
	for (int part = 0; part < PART_COUNT; part++) {
		u.seconds[part] = t->samples[part] * seconds /
			(part < PART_SERVER ? w->n_looks : w->n_questions);
		in_server += part < PART_SERVER ? 0 : u.seconds[part];
	}
	const double awaited = u.seconds[PART_ROUND_TRIPS];
	for (int part = PART_SERVER; part < PART_COUNT && in_server > awaited; part++)
		u.seconds[part] *= awaited / in_server;
	u.seconds[PART_ROUND_TRIPS] = MAX(awaited - in_server, 0);
	/* A worker does not wait for its calls in flight, so only their sum shows them. */
	if (config_is_concurrent(w->profile->consumer) && end->handler_us > t->handler_us)
		u.seconds[PART_OUTSIDE] = MAX(
			(double)(end->handler_us - t->handler_us) / 1e6 - u.seconds[PART_HANDLER],
			0);
	return u;
}

static int by_time(const void *a, const void *b)
{
	return (usage_seconds(a) < usage_seconds(b)) - (usage_seconds(a) > usage_seconds(b));
}

static void sum_up_routes(struct watching *w)
{
	struct profile *p = w->profile;
	for (size_t number = 0; number <= STATS_ROUTES; number++) {
		const struct stats_route *r = stats_route_at(w->stats, number);
		struct tally end;
		if (!read_counters(w, number, &end))
			continue;
		struct usage u = usage_of(w, &w->routes[number], &end);
		p->total.messages += u.messages;
		for (int part = 0; part < PART_COUNT; part++)
			p->total.seconds[part] += u.seconds[part];
		if (u.messages == 0 &&
			(usage_seconds(&u) == 0 || (r == NULL && config_has_routes(p->consumer))))
			continue;
		struct usage *added = add_usage(&p->routes, r != NULL ? r->name : NULL);
		u.name = added->name;
		*added = u;
	}
	if (p->routes.n != 0)
		qsort(p->routes.all, p->routes.n, sizeof *p->routes.all, by_time);
}

/* The statements divide what the routes have in the server. */
static void sum_up_statements(struct profile *p)
{
	struct usages *list = &p->statements;
	for (int part = PART_SERVER; part < PART_COUNT; part++) {
		double samples = 0;
		for (size_t i = 0; i < list->n; i++)
			samples += list->all[i].seconds[part];
		for (size_t i = 0; i < list->n && samples != 0; i++)
			list->all[i].seconds[part] *= p->total.seconds[part] / samples;
	}
	if (list->n != 0)
		qsort(list->all, list->n, sizeof *list->all, by_time);
}

static void need_daemon(const struct watching *w)
{
	const struct stats_slot *supervisor =
		stats_slot_find(UNCONST(w->stats), STATS_SUPERVISOR, "", 0);
	if (supervisor == NULL || !stats_is_alive(supervisor))
		ctl_fail(w->ctl, EX_UNAVAILABLE, "inboxd has ended");
}

static bool has_backlog(const struct watching *w)
{
	const uint64_t left = stats_get(w->place, STATS_work_left);
	return (left != STATS_UNKNOWN && left > 2 * config_side_by_side(w->profile->consumer)) ||
		stats_get(w->place, STATS_group_waiting) != 0 ||
		(stats_get(w->place, STATS_parked) != 0 &&
			stats_sum(w->stats, w->place, STATS_BIT(behind)) != 0);
}

/* The pauses vary, so that the samples cannot fall in step with the messages. */
void profile_watch(struct ctl *ctl, const struct stats *stats, const struct stats_slot *place,
	uint64_t seconds, struct profile *p)
{
	(void)ctl_db(ctl); /* The login must not count as time of the profile. */
	AUTO(free) struct watching *w = xmalloc(sizeof *w);
	*w = (struct watching){.ctl = ctl, .stats = stats, .place = place, .profile = p};
	for (size_t number = 0; number <= STATS_ROUTES; number++)
		(void)read_counters(w, number, &w->routes[number]);
	const uint64_t begun_us = clock_us();
	for (uint64_t i = 0; clock_us() < begun_us + seconds * 1000000; i++) {
		if (i % ASK_EVERY == 0) {
			need_daemon(w);
			ask_server(w);
		}
		(void)usleep(random_u32() % (2 * MEAN_PAUSE_US));
		look_at_workers(w);
	}
	p->seconds = (double)(clock_us() - begun_us) / 1e6;
	p->workers = w->n_workers / w->n_looks;
	p->busy = w->n_workers != 0 ? w->n_busy / w->n_workers : 0;
	p->has_backlog = has_backlog(w);
	p->is_pooled = db_is_shared(ctl->db);
	p->state = stats_state(place);
	sum_up_routes(w);
	sum_up_statements(p);
}

static void usages_done(struct usages *list)
{
	for (size_t i = 0; i < list->n; i++) {
		free(list->all[i].name);
		free(list->all[i].holder);
	}
	free(list->all);
}

void profile_done(struct profile *p)
{
	usages_done(&p->routes);
	usages_done(&p->statements);
}
