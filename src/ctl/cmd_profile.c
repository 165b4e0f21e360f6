/* SPDX-License-Identifier: MIT */
/* inboxctl profile: shows where the time of a consumer's messages goes, and what would help most.
 */
#include "ctl/common/daemon.h"

#include "base/fd.h"
#include "base/json.h"
#include "base/utf8.h"
#include "ctl/profile/profile.h"

enum { USUAL_SECONDS = 5, MOST_SECONDS = 600, SHOWN_STATEMENTS = 10, SHOWN_BYTES = 80 };

struct profiling {
	struct ctl ctl;
	const char *directory;
	uint64_t seconds;
};

static void add_decimal(struct table *t, int digits, double value)
{
	AUTO(free) char *text = xasprintf("%.*f", digits, value);
	table_add(t, bytes_str(text));
}

static void add_percent(struct table *t, double part, double whole)
{
	AUTO(free) char *text =
		xasprintf("%.0f%s", whole != 0 ? 100 * part / whole : 0, t->is_json ? "" : "%");
	table_add(t, bytes_str(text));
}

static void add_routes(const struct profile *p, bool is_json, struct buf *out)
{
	AUTO(table) struct table t = {0};
	table_init(&t, is_json,
		"route #messages #ms_each #handler #outside #inboxd #round_trips #server #locks "
		"#disk");
	for (const struct usage *u = p->routes.all; u < p->routes.all + p->routes.n; u++) {
		table_add(&t, bytes_str(u->name));
		table_add_number(&t, u->messages);
		if (u->messages != 0)
			add_decimal(&t, 2, 1000 * usage_seconds(u) / (double)u->messages);
		else
			table_add(&t, bytes_str(NULL));
		for (int part = 0; part < PART_COUNT; part++)
			add_percent(&t, u->seconds[part], usage_seconds(u));
	}
	table_print(&t, out);
}

static void add_statements(const struct profile *p, bool is_json, struct buf *out)
{
	AUTO(table) struct table t = {0};
	table_init(&t, is_json, "#server #locks #disk statement");
	for (size_t i = 0; i < p->statements.n && (is_json || i < SHOWN_STATEMENTS); i++) {
		const struct usage *u = &p->statements.all[i];
		const char *name = u->name != NULL ? u->name : "(inboxd's own)";
		char beginning[SHOWN_BYTES];
		utf8_clean(bytes_str(name), beginning, sizeof beginning);
		for (int part = PART_SERVER; part < PART_COUNT; part++)
			add_percent(&t, u->seconds[part], usage_seconds(&p->total));
		table_add(&t, bytes_str(is_json ? name : beginning));
	}
	table_print(&t, out);
}

static void add_text(const struct profile *p, struct buf *out)
{
	AUTO(buf) struct buf advice = {0};
	(void)profile_advise(p, &advice);
	buf_addf(out,
		"%" PRIu64 " messages in %.0f s; workers: %.3g, busy for %.0f%% of the time\n\n",
		p->total.messages, p->seconds, p->workers, 100 * p->busy);
	const bool is_idle = p->total.messages == 0 && p->busy < IDLE;
	if (!is_idle && p->routes.n != 0) {
		add_routes(p, false, out);
		buf_add_byte(out, '\n');
	}
	if (!is_idle && p->statements.n != 0) {
		add_statements(p, false, out);
		buf_add_byte(out, '\n');
	}
	table_add_visible(out, buf_bytes(&advice));
	buf_add_byte(out, '\n');
}

static void add_json(const struct profile *p, struct buf *out)
{
	AUTO(buf) struct buf advice = {0};
	buf_addf(out,
		"{\"seconds\": %.1f, \"messages\": %" PRIu64 ", \"workers\": %.1f, \"busy\": %.0f, "
		"\"step\": \"%s\", \"advice\": ",
		p->seconds, p->total.messages, p->workers, 100 * p->busy,
		profile_advise(p, &advice));
	json_add_string(out, buf_bytes(&advice));
	buf_add_str(out, ",\n\"routes\": ");
	add_routes(p, true, out);
	buf_add_str(out, ", \"statements\": ");
	add_statements(p, true, out);
	buf_add_str(out, "}\n");
}

static int run(struct ctl *ctl)
{
	const struct profiling *asked = (const struct profiling *)ctl;
	struct profile p = {.consumer = ctl_find_consumer(ctl, ctl->operands[0])};
	AUTO(buf) struct buf out = {0};
	if (asked->seconds > MOST_SECONDS)
		ctl_fail(ctl, EX_USAGE, "--seconds takes a number from 1 to %d", MOST_SECONDS);
	const struct stats *stats = daemon_counters(ctl, asked->directory);
	const struct stats_slot *place =
		stats_slot_find(UNCONST(stats), STATS_CONSUMER, p.consumer->name, 0);
	if (place == NULL)
		ctl_fail(ctl, EX_UNAVAILABLE,
			"the daemon does not run the consumer \"%s\"; reload it first",
			p.consumer->name);
	(void)ctl_use_database_of(ctl, p.consumer->name);
	profile_watch(ctl, stats, place, asked->seconds != 0 ? asked->seconds : USUAL_SECONDS, &p);
	(ctl->json ? add_json : add_text)(&p, &out);
	ctl_write(buf_bytes(&out));
	profile_done(&p);
	return EX_OK;
}

static const struct ctl_option options[] = {
	{0, "seconds", "N", "how long to watch; default: 5", offsetof(struct profiling, seconds),
		ctl_take_number},
	{0, "runtime-directory", "DIR", "the daemon's runtime directory",
		offsetof(struct profiling, directory)},
};

const struct ctl_command ctl_profile = {.name = "profile",
	.operands = "CONSUMER",
	.summary = "Shows where a consumer's time goes, and what would help most",
	.details = "\nRun this on the daemon's host while messages arrive.  It shows no content.",
	.options = options,
	.n_options = sizeof options / sizeof options[0],
	.size = sizeof(struct profiling),
	.verbs = {{NULL, 1, "a consumer", run, true}}};
