/* SPDX-License-Identifier: MIT */
/* Finds the one step that would help most, from the part that has the most time.  Pure. */
#include "ctl/profile/profile.h"

#include "base/fd.h"
#include "base/sql.h"
#include "config/route.h"

#include <ctype.h>

#define BUSY 0.7    /* More workers can help only if this share of their time is used. */
#define SEVERAL 3.5 /* So many workers share most of their flushes. */
#define LITTLE 0.25 /* Work for this share of one worker does not explain a backlog. */

static bool is_literal(struct bytes word)
{
	return isdigit(word.data[0]) || (word.data[0] == '$' && word.size > 1) ||
		(word.data[0] != '"' && memchr(word.data, '\'', word.size) != NULL);
}

/* A parameter has two words, and a number such as 1.5e3 has several. */
void profile_add_shape(struct buf *out, const char *sql)
{
	struct sql_cursor c = {.text = bytes_str(sql), .is_standard = true};
	struct bytes last = {0};
	bool is_hidden = false;
	for (struct bytes word; (word = sql_next_word(&c)).size != 0; last = word) {
		const bool is_glued = last.size != 0 && word.data == last.data + last.size;
		if (is_glued && is_hidden && (isalnum(word.data[0]) || strchr("._", word.data[0])))
			continue;
		if (last.size != 0 && !is_glued)
			buf_add_byte(out, ' ');
		is_hidden = is_literal(word) && !(is_glued && bytes_equal(last, bytes_str("$")));
		if (is_hidden)
			buf_add_byte(out, '?');
		else
			buf_add(out, word.data, word.size);
		/* Without standard_conforming_strings, such a literal would go on. */
		if (is_hidden && word.size > 1 && memcmp(word.data + word.size - 2, "\\'", 2) == 0)
			return;
	}
}

const struct usage *profile_heaviest(const struct usages *list, enum part part)
{
	const struct usage *most = NULL;
	for (size_t i = 0; i < list->n; i++)
		if (list->all[i].seconds[part] > (most != NULL ? most->seconds[part] : 0))
			most = &list->all[i];
	return most;
}

static const struct config_route *route_of(const struct profile *p, enum part part)
{
	const struct usage *route = profile_heaviest(&p->routes, part);
	const char *name = route != NULL ? route->name : NULL;
	return route_named(p->consumer, bytes_str(name != NULL ? name : ""));
}

static const char *handler_of(const struct profile *p, enum part part)
{
	const char *handler = route_of(p, part)->handler;
	return handler != NULL ? handler : "";
}

/* ---- steps ----------------------------------------------------------------------------------- */

static const char *keep_up(const struct profile *p, struct buf *out)
{
	buf_add_str(out,
		p->has_backlog ? "Messages wait although the workers have time.  Look at "
				 "`inboxctl status`, and at the options rate, group and order."
			       : "No step is needed: the consumer keeps up with its messages.");
	return p->has_backlog ? "limits" : "none";
}

static const char *add_workers(const struct profile *p, const char *why, struct buf *out)
{
	const struct config_consumer *c = p->consumer;
	if (p->busy < BUSY)
		return keep_up(p, out);
	buf_addf(out, "Most time goes to %s.  ", why);
	if (c->stream) {
		buf_add_str(out, "A stream has one worker, so divide it into several streams.");
		return "streams";
	}
	if (p->workers < c->workers - 0.5) {
		if (config_least_workers(c) < c->workers)
			buf_addf(out,
				"inboxd adds workers while they help, so look again in a minute.  "
				"If their number stays, more have not helped%s, or have got no "
				"connections.",
				config_is_ordered(c) ? ", as with few entities under `order`" : "");
		else
			buf_add_str(out, "Some workers have got no connections.");
		buf_add_str(out, "  `inboxctl doctor` names the limit of connections.");
		return "connections";
	}
	buf_add_str(out,
		config_least_workers(c) < c->workers ? "Raise the greatest number of `workers`."
						     : "Set `workers: auto`.");
	if (c->workers == 1 && !config_is_ordered(c))
		buf_add_str(out, "  Add `order` if messages of one entity must keep their order.");
	return "workers";
}

static const char *save_round_trips(const struct profile *p, struct buf *out)
{
	const struct usage *route = profile_heaviest(&p->routes, PART_ROUND_TRIPS);
	if (p->is_pooled && p->workers >= 2 && p->busy >= BUSY)
		buf_add_str(out,
			"Round trips include waits for a connection of the pooler, so first see "
			"whether its pool is too small.  ");
	if (route == NULL || config_is_shipped(handler_of(p, PART_ROUND_TRIPS)) ||
		route->messages == 0 || 2 * route->handler_waits < 3 * route->messages)
		return add_workers(p, "round trips to the database", out);
	buf_addf(out,
		"The plugin %s waits for the database about %.0f times for each message.  Use "
		"inboxd_queue for statements whose results it does not read.",
		handler_of(p, PART_ROUND_TRIPS),
		(double)route->handler_waits / (double)route->messages);
	return "queue";
}

static const char *save_flushes(const struct profile *p, struct buf *out)
{
	if (p->workers < SEVERAL || p->busy < BUSY || route_of(p, PART_DISK)->batch_asked != 0 ||
		p->consumer->shares_flush)
		return add_workers(p, "commits, which several workers can flush together", out);
	buf_add_str(out,
		"Most time goes to commits.  Consider `batch.max` or `batch.share_flush`; the "
		"manual says what they change.");
	return "batch";
}

static const char *speed_up_calls(const struct profile *p, struct buf *out)
{
	const struct config_consumer *c = p->consumer;
	const double in_flight = p->total.seconds[PART_OUTSIDE] / p->seconds;
	if (!config_is_concurrent(c) &&
		(c->stream || strcmp(handler_of(p, PART_OUTSIDE), "http") != 0))
		return add_workers(p, "outside calls", out);
	if (in_flight < BUSY * p->workers * c->concurrency)
		return keep_up(p, out);
	buf_addf(out, "Most time goes to outside calls.  Raise `concurrency`, which is %u.",
		c->concurrency);
	return "concurrency";
}

static const char *avoid_locks(const struct profile *p, const struct usage *s, struct buf *out)
{
	AUTO(free) char *own_name = xasprintf("inboxd %s", p->consumer->name);
	const char *statement = s->name != NULL ? s->name : "inboxd's own statements";
	if (s->holder != NULL && strcmp(s->holder, own_name) == 0) {
		buf_addf(out,
			"The workers wait for each other's locks.  %sLet each message change the "
			"row that they share last, or use fewer workers.  They wait in: %s",
			config_is_ordered(p->consumer)
				? ""
				: "If each row belongs to one entity, set `order`.  ",
			statement);
		return "contention";
	}
	buf_addf(out,
		"The workers wait for locks of the application \"%s\".  Shorten its "
		"transactions, or set `order` so that other messages pass.  They wait in: %s",
		s->holder != NULL ? s->holder : "", statement);
	return "locks";
}

static const char *speed_up_statement(const char *sql, struct buf *out)
{
	buf_addf(out,
		"Examine this statement with EXPLAIN ANALYZE, also its generic plan, triggers and "
		"foreign keys: %s",
		sql);
	return "statement";
}

const char *profile_advise(const struct profile *p, struct buf *out)
{
	enum part part = PART_HANDLER;
	if (p->state != CONSUMER_CONSUMING && p->busy < BUSY) {
		buf_addf(out, "The consumer's state is \"%s\".  `inboxctl status` says why.",
			stats_state_name(p->state));
		return "status";
	}
	for (enum part other = 0; other < PART_COUNT; other++)
		part = p->total.seconds[other] > p->total.seconds[part] ? other : part;
	const bool is_held_up = p->has_backlog && p->busy * p->workers < LITTLE;
	if (p->total.seconds[part] == 0 || ((p->busy < IDLE || is_held_up) && part != PART_OUTSIDE))
		return keep_up(p, out);
	const struct usage *s = profile_heaviest(&p->statements, part);
	if (part == PART_HANDLER && p->consumer->has_real_commits) {
		buf_add_str(out,
			"Most time goes to a program with real commits.  That includes its own "
			"statements and waits for locks, so look for them in pg_stat_activity.");
		return "program";
	}
	if (part == PART_ROUND_TRIPS)
		return save_round_trips(p, out);
	if (part == PART_OUTSIDE)
		return speed_up_calls(p, out);
	if (part == PART_LOCKS && s != NULL)
		return avoid_locks(p, s, out);
	if (part == PART_DISK && (s == NULL || s->name == NULL || strcmp(s->name, "COMMIT") == 0))
		return save_flushes(p, out);
	if (s != NULL && s->name != NULL)
		return speed_up_statement(s->name, out);
	return add_workers(
		p, part == PART_HANDLER ? "the handler's own code" : "inboxd's own work", out);
}
