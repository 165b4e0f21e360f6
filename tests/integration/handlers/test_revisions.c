/* SPDX-License-Identifier: MIT */
/* Tests when a corrected message gets a new idempotency key, and when it must keep the old one. */
#include "endpoint.h"

#include "base/buf.h"
#include "base/fd.h"

static struct world w;
static struct daemon d;

/* The key of a case is its name.  Its steps are a letter and a body, which is read by the number of
 * the request: p publishes, q too, with a further header, e edits the newest parked message, h
 * edits only its routing key, r retries it, f the first one, o marks all as parked by an earlier
 * release, x deletes those that are discarded, and u leaves the lease of a daemon that has died in
 * the call.  w withdraws the correction.  E is an edit that must be refused.  `keys` has a letter
 * for the idempotency key of each request. */
static const struct {
	const char *name, *steps[5], *keys;
} cases[] = {
	{"edit", {"pstatus:400", "ework"}, "ab"},
	{"same fingerprint", {"pstatus:400 work", "h"}, "ab"},
	{"twice", {"pstatus:400", "estatus:422", "ework"}, "abc"},
	{"twice the same", {"pstatus:400 status:400 work", "h", "h"}, "abc"},
	{"retry", {"pstatus:400 work", "r"}, "aa"},
	{"resend", {"pstatus:400 work", "pstatus:400 work"}, "aa"},
	{"correction", {"pstatus:400", "pwork"}, "ab"},
	{"corrected header", {"pstatus:400 work", "qstatus:400 work"}, "ab"},
	{"correction lost", {"pstatus:400", "p- drop work"}, "abb"},
	{"correction retried", {"pstatus:400", "p- status:500 work"}, "abb"},
	{"original gone", {"pstatus:400", "e- status:400 work", "x", "r"}, "abb"},
	{"no refusal", {"pstatus:500", "ework"}, "aaa"},
	{"no refusal, then one", {"pstatus:500", "pstatus:422", "ework"}, "aaaa"},
	{"refused, then none", {"pstatus:400", "estatus:500", "ework"}, "abbb"},
	{"unknown before", {"pdrop status:401", "E"}, "aa"},
	{"503 before", {"pstatus:503 status:401", "E"}, "aa"},
	{"503 before a resend", {"pstatus:503 status:401 work", "qstatus:503 status:401 work"},
		"aaa"},
	{"original retried", {"pstatus:400", "p- status:400 work", "f"}, "abb"},
	{"correction withdrawn", {"pstatus:400 - work", "p- status:400", "w", "f"}, "aba"},
	{"original after an unknown correction",
		{"pstatus:400 - - work", "p- drop status:500", "w", "f"}, "abb"},
	{"daemon died", {"u", "pstatus:401", "E"}, "a"},
	{"daemon died, retry", {"u", "pstatus:401", "r", "E"}, "aa"},
	{"daemon died, busy", {"u", "pstatus:429 status:401", "E"}, "aa"},
	{"refused earlier", {"pstatus:400", "o", "ework"}, "ab"},
	{"copied earlier", {"pstatus:400", "p- status:400 work", "o", "r"}, "aba"},
};
/* After an unknown outcome no other content runs, so six messages stay parked. */
enum { N_CASES = sizeof cases / sizeof cases[0], N_PARKED = 6 };

static void take_step(const char *name, const char *step)
{
	AUTO(free) char *own = xasprintf("key = key_of('%s')", name);
	AUTO(free) char *newest = xasprintf("(SELECT max(id) FROM parked WHERE %s)", own);
	const char *refused = "";
	if (step[0] == 'p')
		publish_text(&w, name, step + 1);
	else if (step[0] == 'q')
		publish(&w, w.queue, &(struct msg){.id = name, .body = step + 1, .act = "x"});
	else if (step[0] == 'e')
		refused =
			sql_text(&w, "SELECT refused FROM parked_edit(%s, '%s')", newest, step + 1);
	else if (step[0] == 'E')
		refused = sql_text(&w,
			"SELECT CASE WHEN refused IS NULL THEN 'it was edited' ELSE '' END "
			"FROM parked_edit(%s, 'work')",
			newest);
	else if (step[0] == 'h')
		refused = sql_text(
			&w, "SELECT refused FROM parked_edit(%s, NULL, NULL, NULL, 'x')", newest);
	else if (step[0] == 'r')
		refused = sql_text(&w, "SELECT parked_retry(%s)", newest);
	else if (step[0] == 'f')
		refused = sql_text(&w, "SELECT parked_retry(min(id)) FROM parked WHERE %s", own);
	else if (step[0] == 'w')
		refused = sql_text(&w, "SELECT parked_discard(%s)", newest);
	else if (step[0] == 'u')
		sql(&w,
			"INSERT INTO in_progress (consumer, key, fingerprint, token, until, "
			"effect) "
			"SELECT id, key_of('%s'), '', 1, now(), 'none' FROM consumer",
			name);
	else if (step[0] == 'o')
		sql(&w, "UPDATE parked SET revision = 0 WHERE %s", own);
	else
		sql(&w, "DELETE FROM parked WHERE %s AND state = 'discarded'", own);
	ck_assert_msg(refused[0] == '\0', "%s: %s", name, refused);
}

/* Lets leases and delays end. */
static bool is_at_rest(void)
{
	sql(&w, "UPDATE in_progress SET until = now()");
	make_due(&w, "next_at > now() AND token IS DISTINCT FROM run_token");
	return is_settled(w.queue) &&
		sql_int(&w, "SELECT count(*) FROM parked WHERE state = 'waiting'") == 0;
}

START_TEST(only_a_correction_of_what_was_definitely_refused_gets_a_new_idempotency_key)
{
	world_begin(&w, "revisions");
	endpoint_start(&w, NULL);
	config_handler(&w, "http",
		"    retry: {immediate: 1, delays: []}\n    breaker: {failures: 1000, pause: "
		"100ms}\n"
		"    options: {url: \"${ENDPOINT}/\", idempotent: true, statuses: {500: retry}}\n");
	daemon_start_main(&w, &d);
	for (size_t step = 0; step < 4; step++) {
		for (size_t i = 0; i < N_CASES; i++)
			if (cases[i].steps[step] != NULL)
				take_step(cases[i].name, cases[i].steps[step]);
		publish_confirm(&w);
		WAIT_FOR(is_at_rest(), 60);
	}
	for (size_t i = 0; i < N_CASES; i++) {
		const char *keys = sql_text(&w,
			"SELECT string_agg(chr(96 + n::integer), '' ORDER BY at) FROM (SELECT at, "
			"dense_rank() OVER (ORDER BY first) n FROM (SELECT at, min(at) OVER "
			"(PARTITION BY headers -> 'Idempotency-Key') first FROM request "
			"WHERE headers ->> 'Inboxd-Key' = '%s') r) r",
			cases[i].name);
		ck_assert_msg(strcmp(keys, cases[i].keys) == 0, "%s: %s, not %s", cases[i].name,
			keys, cases[i].keys);
	}
	ck_assert_int_eq(effects(&w), N_CASES - N_PARKED);
	ck_assert_int_eq(effect_keys(&w), N_CASES - N_PARKED);
	world_end(&w);
}
END_TEST

UNIT_SUITE_TIMEOUT(300, "integration/revisions",
	only_a_correction_of_what_was_definitely_refused_gets_a_new_idempotency_key)
