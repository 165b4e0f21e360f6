/* SPDX-License-Identifier: MIT */
/* Writes the ticks of schedules to the outbox, by the clock of the database.  All daemons try each
 * tick, and sql/functions/records/schedules.sql decides. */
#include "publisher/schedules.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/json.h"

#include <inttypes.h>

enum {
	MISSED_AFTER_S = 60,
	LOCKED_MS = 250, /* The daemon that has taken a tick may die before its commit. */
	FAILED_MS = 10000,
	TICKS_AT_ONCE = 50,    /* Then the publisher turns to the outbox again. */
	READ_EVERY_MS = 60000, /* A clock may be set meanwhile. */
};

struct schedule {
	const struct config_schedule *config;
	struct stats_schedule *shown;
	uint64_t read_at_ms;
	int64_t next_s;
	bool was_read;
};

struct schedules schedules_of(const struct config *config, struct outbox *outbox, const char *owner)
{
	struct stats *stats = outbox->lineage.stats;
	struct schedules found = {outbox, xcalloc(config->n_schedules + 1, sizeof *found.all)};
	stats_schedules_clear(stats, owner);
	for (size_t i = 0; i < config->n_schedules; i++) {
		const struct config_schedule *c = config->schedules[i];
		if (c->database == outbox->database && strcmp(c->broker->name, outbox->broker) == 0)
			found.all[found.n++] =
				(struct schedule){c, stats_schedule_take(stats, owner, c->name)};
	}
	return found;
}

/* ---- the message of a tick ------------------------------------------------------------------- */

static char *fill_in(const char *text, const char *name, int64_t tick_s)
{
	struct buf out = {0};
	struct tm local;
	char date[16];
	const struct clock_text time = clock_text((uint64_t)tick_s);
	AUTO(free) char *id = xasprintf("%s@%s", name, time.s);
	(void)strftime(date, sizeof date, "%F", localtime_r(&(time_t){tick_s}, &local));
	const char *const values[][2] = {
		{"{id}", id}, {"{name}", name}, {"{time}", time.s}, {"{date}", date}, {NULL}};
	while (*text != '\0') {
		size_t i = 0;
		while (values[i][0] != NULL &&
			strncmp(text, values[i][0], strlen(values[i][0])) != 0)
			i++;
		if (values[i][0] == NULL) {
			buf_add(&out, text++, 1);
		} else {
			buf_add_str(&out, values[i][1]);
			text += strlen(values[i][0]);
		}
	}
	return UNCONST(buf_str(&out));
}

static void add_properties(struct buf *out, const struct config_schedule *c, int64_t tick_s)
{
	AUTO(free) char *id = fill_in("{id}", c->name, tick_s);
	buf_addf(
		out, "{\"message_id\": \"%s\", \"timestamp\": %" PRId64 ", \"type\": ", id, tick_s);
	json_add_string(out, bytes_str(c->type != NULL ? c->type : c->name));
	buf_add_str(out, ", \"content_type\": ");
	json_add_string(out, bytes_str(c->content_type));
	buf_add_str(out, ", \"headers\": {");
	for (size_t i = 0; i < c->n_headers; i++) {
		const struct config_argument *h = &c->headers[i];
		buf_add_str(out, i != 0 ? ", " : "");
		json_add_string(out, bytes_str(h->name));
		buf_add_str(out, ": ");
		if (h->kind == ARGUMENT_STRING) {
			AUTO(free) char *value = fill_in(h->string, c->name, tick_s);
			json_add_string(out, bytes_str(value));
		} else if (h->kind == ARGUMENT_BOOL) {
			buf_add_str(out, h->integer != 0 ? "true" : "false");
		} else {
			buf_addf(out, "%" PRId64, h->integer);
		}
	}
	buf_add_str(out, "}}");
}

/* ---- ticks ----------------------------------------------------------------------------------- */

/* Returns the time up to which ticks are left out. */
static int64_t skipped_until_s(const struct config_schedule *c, int64_t now_s)
{
	const int64_t missed_s = now_s - MISSED_AFTER_S;
	return c->missed == MISSED_ALL     ? 0
		: c->missed == MISSED_SKIP ? missed_s
					   : cron_last(&c->cron, missed_s) - 1;
}

/* Publishes the first tick after done_s, or leaves it out together with the following ones. */
static enum rc pass(
	struct outbox *x, struct schedule *s, int64_t done_s, int64_t now_s, struct err *err)
{
	const struct config_schedule *c = s->config;
	const int64_t first_s = cron_next(&c->cron, done_s), until_s = skipped_until_s(c, now_s);
	const bool is_skipped = first_s <= until_s;
	const int64_t tick_s = is_skipped ? cron_last(&c->cron, until_s) : first_s;
	AUTO(free) char *body = is_skipped ? NULL : fill_in(c->body, c->name, tick_s);
	AUTO(buf) struct buf properties = {0};
	bool is_ours = false;
	add_properties(&properties, c, tick_s);
	const struct outbox_tick tick = {c, done_s, tick_s, body, buf_str(&properties)};
	if (outbox_pass_tick(x, &tick, &is_ours, err) != RC_OK)
		return err->rc;
	if (!is_ours)
		s->read_at_ms = clock_ms() + LOCKED_MS;
	if (is_ours && is_skipped)
		log_event(L_WARNING, "ticks_skipped", LS("schedule", c->name),
			LS("first", clock_text((uint64_t)first_s).s),
			LS("last", clock_text((uint64_t)tick_s).s),
			LS("next",
				"they were missed, and only `missed: all` sends each such tick"));
	return RC_OK;
}

/* Returns the former value of TZ, which a password_command must get.  glibc never frees it. */
static const char *use_zone(const char *name)
{
	const char *former = getenv("TZ");
	/* NOLINTNEXTLINE(clang-analyzer-security.cert.env.InvalidPtr) */
	(void)(name != NULL ? setenv("TZ", name, 1) : unsetenv("TZ"));
	tzset();
	return former;
}

static enum rc advance(struct outbox *x, struct schedule *s, struct err *err)
{
	struct outbox_schedule stored;
	if (outbox_open_schedule(x, s->config, &stored, err) != RC_OK)
		return err->rc;
	/* Ticks that a wrong clock has sent early would be missing at their real time. */
	const int64_t host_ms = (int64_t)clock_unix_us() / 1000,
		      tolerance_ms = CLOCK_TOLERANCE_US / 1000;
	const int64_t now_ms = stored.now_ms > host_ms + tolerance_ms ? host_ms : stored.now_ms;
	const int64_t done_s = stored.done_s;
	if (1000 * done_s > now_ms + tolerance_ms)
		log_event(L_WARNING, "schedule_ahead", LS("schedule", s->config->name),
			LS("done_until", clock_text((uint64_t)done_s).s),
			LS("next",
				"no tick comes before that; correct the clock, or if it was wrong "
				"earlier, delete this row of the table schedule"));
	if (stored.is_changed)
		log_event(L_WARNING, "schedule_changed", LS("schedule", s->config->name),
			LS("from", clock_text((uint64_t)done_s).s),
			LS("next",
				"earlier ticks are left out; if this repeats, another daemon has "
				"other times for this schedule, and both are sent"));
	const int64_t next_s = cron_next(&s->config->cron, done_s),
		      left_ms = 1000 * next_s - now_ms;
	if (!s->was_read && next_s <= stored.elsewhere_s)
		log_event(L_WARNING, "schedule_changed", LS("schedule", s->config->name),
			LS("from", clock_text((uint64_t)done_s).s),
			LS("next",
				"it may catch up on ticks that went to another destination under "
				"its name; check for repeated work"));
	if (!s->was_read && s->config->cron.may_be_quartz)
		log_event(L_WARNING, "schedule_ambiguous", LS("schedule", s->config->name),
			LS("reason", CRON_QUARTZ_WARNING), LS("next", CRON_QUARTZ_NEXT));
	s->was_read = true;
	s->next_s = next_s;
	if (s->shown != NULL)
		s->shown->next_s = (uint64_t)next_s;
	if (left_ms <= 0)
		return pass(x, s, done_s, now_ms / 1000, err);
	s->read_at_ms =
		clock_ms() + (uint64_t)(left_ms < READ_EVERY_MS ? left_ms + 1 : READ_EVERY_MS);
	return RC_OK;
}

/* An error that leaves the session usable holds back neither other schedules nor the outbox. */
static enum rc try_advance(struct outbox *x, struct schedule *s, struct err *err)
{
	const char *usual_zone = use_zone(s->config->time_zone);
	const enum rc rc = advance(x, s, err);
	(void)use_zone(usual_zone);
	if (rc != RC_RETRY && rc != RC_REJECT)
		return rc;
	log_event(L_ERROR, "schedule_failed", LS("schedule", s->config->name),
		LS("error", err->text), LS("next", "trying again; no tick is sent meanwhile"));
	s->read_at_ms = clock_ms() + FAILED_MS;
	db_queue_rollback(x->db);
	return db_run(x->db, err);
}

enum rc schedules_advance(const struct schedules *all, uint64_t *again_at_ms, struct err *err)
{
	for (struct schedule *s = all->all; s < all->all + all->n; s++) {
		for (int i = 0; i < TICKS_AT_ONCE && clock_ms() >= s->read_at_ms; i++)
			if (try_advance(all->outbox, s, err) != RC_OK)
				return err_ctx(err, "schedule %s", s->config->name);
		*again_at_ms = s->read_at_ms < *again_at_ms ? s->read_at_ms : *again_at_ms;
	}
	return RC_OK;
}

int64_t schedules_next_s(const struct schedules *all)
{
	int64_t next_s = INT64_MAX;
	for (const struct schedule *s = all->all; s < all->all + all->n; s++)
		next_s = s->next_s < next_s ? s->next_s : next_s;
	return next_s;
}
