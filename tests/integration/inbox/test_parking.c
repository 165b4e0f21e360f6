/* SPDX-License-Identifier: MIT */
/* Parking, every outcome of it; retries from their row to their end. */
#include "inbox_world.h"

#include "inbox/rules.h"

#include "base/fd.h"

#include <stdio.h>
#include <time.h>
#include <unistd.h>

static int rows(const char *where)
{
	return admin_int("SELECT count(*) FROM parked WHERE %s", where);
}

static const char *row(const char *what)
{
	return admin("SELECT %s FROM parked WHERE id = %ld", what, (long)world.parked);
}

static const char body[] = "the body";

/* Parks one, in a state, with a key and content. */
static enum park_outcome park_one(const char *key, char content, const char *state)
{
	const struct message m = message_of(body);
	const struct park p = park_of(&m, key, content, state);
	return park(&world.a, &p);
}

static enum park_outcome park_redelivered(const char *key, char content, const char *state)
{
	struct message m = message_of(body);
	m.redelivered = true;
	const struct park p = park_of(&m, key, content, state);
	return park(&world.a, &p);
}

static void hold(const char *key)
{
	struct claim c = claim_of(key, 'x');
	if (world.b.db == NULL)
		session_open(&world.b, NULL);
	MUST_OK(begin(&world.b, &c, 1));
	ck_assert_int_ne(c.state, CLAIM_BUSY);
}

/* ---- outcomes of a delivery ------------------------------------------------------------------ */

START_TEST(a_message_is_parked_whole)
{
	static const char bytes[] = "\0\1\xff binary";
	inbox_world_begin("");
	struct message m = message_of("");
	m.body = bytes_of(bytes, sizeof bytes);
	m.body_size = sizeof bytes;
	m.redelivered = true;
	struct park p = park_of(&m, "\001k", 'x', "failed");
	p.sqlstate = "23505";
	p.attempts = 3;
	p.crashes = 2;
	ck_assert_int_eq(park(&world.a, &p), PARK_PARKED);
	ck_assert_str_eq(row("concat_ws('|', consumer, state, reason, detail, sqlstate, attempts, "
			     "crashes, next_at IS NULL, key, queue, redelivered)"),
		admin("SELECT concat_ws('|', %d, 'failed', 'retry', 'why', '23505', 3, 2, "
		      "true, "
		      "'\\x016b'::bytea, 'q', true)",
			(int)world.a.x.id));
	ck_assert_str_eq(row("exchange::text || routing_key || properties"),
		"\\x6578\\x72006b\\x80000474657874");
	ck_assert_str_eq(row("body"), "\\x0001ff2062696e61727900");
	ck_assert_str_eq(row("body_size"), "11");
	ck_assert_str_eq(row("fingerprint"), "\\x0000787878787878787878787878787878");
	ck_assert_int_eq(world_inbox_rows(), 0); /* claimed on the way, and taken back */
	inbox_world_end();
}
END_TEST

START_TEST(a_waiting_message_is_due_after_its_delay)
{
	struct parked_summary o;
	inbox_world_begin("");
	MUST_OK(inbox_summarize_parked(&world.a.x, true, &o, &world.err));
	ck_assert_uint_eq(o.next_due_ms, UINT64_MAX);
	const struct message m = message_of(body);
	struct park p = park_of(&m, "\001k", 'x', "waiting");
	p.delay_ms = 3600000;
	ck_assert_int_eq(park(&world.a, &p), PARK_PARKED);
	MUST_OK(inbox_summarize_parked(&world.a.x, true, &o, &world.err));
	ck_assert_uint_le(o.next_due_ms, 3600000);
	ck_assert_uint_ge(o.next_due_ms, 3500000);
	p = park_of(&m, "\001l", 'x', "waiting");
	ck_assert_int_eq(park(&world.a, &p), PARK_PARKED);
	MUST_OK(inbox_summarize_parked(&world.a.x, true, &o, &world.err));
	ck_assert_uint_eq(o.next_due_ms, 0);
	ck_assert_uint_eq(o.parked, 2);
	inbox_world_end();
}
END_TEST

START_TEST(a_delay_of_a_year_is_a_delay_of_a_year)
{
	inbox_world_begin("");
	const struct message m = message_of(body);
	struct park p = park_of(&m, "\001k", 'x', "waiting");
	p.delay_ms = UINT64_C(366) * 24 * 3600 * 1000;
	ck_assert_int_eq(park(&world.a, &p), PARK_PARKED);
	ck_assert_str_eq(row("round(extract(epoch FROM next_at - parked_at) / 86400)"), "366");
	inbox_world_end();
}
END_TEST

START_TEST(other_content_is_a_mismatch_where_work_is_committed)
{
	inbox_world_begin("");
	(void)run_one(&world.a, "\001k", 'x');
	ck_assert_int_eq(park_one("\001k", 'y', "failed"), PARK_MISMATCH);
	ck_assert_str_eq(row("state || ' ' || reason || ': ' || detail"),
		"mismatch mismatch: the key is known with other content");
	ck_assert_int_eq(park_one("\001k", 'z', NULL), PARK_MISMATCH);
	ck_assert_int_eq(park_one("\001k", 'w', "waiting"), PARK_MISMATCH);
	ck_assert_str_eq(row("(next_at IS NULL)::text"), "true");
	ck_assert_int_eq(rows("state = 'mismatch'"), 3);
	inbox_world_end();
}
END_TEST

START_TEST(a_known_mismatch_is_there_already)
{
	inbox_world_begin("");
	(void)run_one(&world.a, "\001k", 'x');
	ck_assert_int_eq(park_one("\001k", 'y', NULL), PARK_MISMATCH);
	ck_assert_int_eq(park_one("\001k", 'y', NULL), PARK_PRESENT);
	ck_assert_int_eq(park_redelivered("\001k", 'y', "failed"), PARK_PRESENT);
	ck_assert_int_eq(rows("true"), 1);
	inbox_world_end();
}
END_TEST

START_TEST(a_parked_message_does_not_keep_its_key_from_other_content)
{
	static const char *const states[] = {"failed", "waiting", "unresolved", "discarded"};
	inbox_world_begin("");
	for (size_t i = 0; i < 4; i++) {
		ck_assert_int_eq(park_one("\001k", 'x', "failed"), PARK_PARKED);
		(void)admin("UPDATE parked SET state = '%s', next_at = %s", states[i],
			i == 1 ? "now()" : "NULL");
		ck_assert_int_eq(park_one("\001k", 'y', NULL), PARK_AGAIN);
		ck_assert_int_eq(park_one("\001k", 'y', "failed"), PARK_PARKED);
		ck_assert_int_eq(run_one(&world.a, "\001k", 'z'), CLAIM_NEW);
		(void)admin("DELETE FROM parked");
		(void)admin("DELETE FROM inbox");
	}
	inbox_world_end();
}
END_TEST

START_TEST(committed_work_makes_it_a_duplicate_whatever_is_to_be_parked)
{
	inbox_world_begin("");
	(void)run_one(&world.a, "\001k", 'x');
	(void)run_one(&world.a, "\001n", '\0');
	ck_assert_int_eq(park_one("\001k", 'x', "failed"), PARK_DUPLICATE);
	ck_assert_int_eq(park_one("\001k", 'x', "waiting"), PARK_DUPLICATE);
	ck_assert_int_eq(park_one("\001k", 'x', NULL), PARK_DUPLICATE);
	ck_assert_int_eq(park_one("\001k", '\0', "failed"), PARK_DUPLICATE);
	ck_assert_int_eq(park_one("\001n", 'x', "failed"), PARK_DUPLICATE);
	ck_assert_int_eq(rows("true"), 0);
	ck_assert_int_eq(world_inbox_rows(), 2);
	inbox_world_end();
}
END_TEST

START_TEST(a_copy_of_what_is_parked_finds_it_present)
{
	static const char *const states[] = {"waiting", "unresolved", "failed", "discarded"};
	inbox_world_begin("");
	ck_assert_int_eq(park_one("\001k", 'x', "waiting"), PARK_PARKED);
	int64_t id = world.parked;
	for (size_t i = 0; i < 4; i++) {
		(void)admin("UPDATE parked SET state = '%s', next_at = %s", states[i],
			i == 0 ? "now() + interval '1 hour'" : "NULL");
		world.parked = 0;
		ck_assert_int_eq(park_one("\001k", 'x', "failed"), PARK_PRESENT);
		ck_assert_int_eq(world.parked, id);
		if (i < 2) {
			ck_assert_int_eq(park_redelivered("\001k", 'x', NULL), PARK_PRESENT);
			ck_assert_int_eq(park_one("\001k", 'x', NULL), PARK_PRESENT);
		}
		ck_assert_str_eq(row("state"), states[i]);
	}
	ck_assert_int_eq(rows("true"), 1);
	inbox_world_end();
}
END_TEST

/* Whether the copy was sent again or is the one that failed, nobody can tell. */
START_TEST(what_may_have_been_sent_again_gets_all_its_attempts)
{
	inbox_world_begin("");
	ck_assert_int_eq(park_one("\001k", 'x', "failed"), PARK_PARKED);
	for (int i = 0; i < 3; i++) {
		(void)admin(
			"UPDATE parked SET state = '%s', next_at = NULL, attempts = 6, crashes = 3",
			i == 0 ? "discarded" : "failed");
		const char *token = row("token");
		ck_assert_int_eq(i == 2 ? park_redelivered("\001k", 'x', NULL)
					: park_one("\001k", 'x', NULL),
			PARK_REVIVED);
		ck_assert_str_eq(row("concat_ws('|', state, attempts, crashes, next_at <= "
				     "clock_timestamp())"),
			"waiting|0|0|t");
		ck_assert_str_ne(row("token"), token);
	}
	inbox_world_end();
}
END_TEST

START_TEST(a_redelivered_copy_wakes_neither_what_is_discarded_nor_what_did_harm)
{
	static const char *const states[] = {"state = 'discarded'",
		"last_outcome = outcome_of('broken')",
		"last_outcome = outcome_of('daemon_crashed')"};
	inbox_world_begin("");
	for (size_t i = 0; i < 3; i++) {
		ck_assert_int_eq(park_one("\001k", 'x', "failed"), PARK_PARKED);
		(void)admin("UPDATE parked SET %s", states[i]);
		ck_assert_int_eq(park_redelivered("\001k", 'x', NULL), PARK_PRESENT);
		ck_assert_int_eq(rows("state = 'waiting'"), 0);
		ck_assert_int_eq(park_one("\001k", 'x', NULL), PARK_REVIVED);
		(void)admin("DELETE FROM parked");
	}
	inbox_world_end();
}
END_TEST

START_TEST(a_discarded_mismatch_that_is_restored_is_one_while_its_key_is_taken)
{
	inbox_world_begin("");
	(void)run_one(&world.a, "\001k", 'x');
	ck_assert_int_eq(park_one("\001k", 'y', "failed"), PARK_MISMATCH);
	(void)admin("UPDATE parked SET state = 'discarded', reason = 'why', sqlstate = '23505'");
	ck_assert_str_eq(admin("SELECT parked_restore(%ld) IS NULL", (long)world.parked), "t");
	ck_assert_str_eq(
		row("concat_ws('|', state, reason, sqlstate, attempts)"), "mismatch|mismatch||1");
	(void)admin("UPDATE parked SET state = 'discarded'");
	(void)admin("DELETE FROM inbox");
	ck_assert_str_eq(admin("SELECT parked_restore(%ld) IS NULL", (long)world.parked), "t");
	ck_assert_str_eq(row("state"), "failed");
	inbox_world_end();
}
END_TEST

START_TEST(a_key_locked_elsewhere_is_busy_for_parking_too)
{
	inbox_world_begin("");
	hold("\001k");
	ck_assert_int_eq(park_one("\001k", 'x', "failed"), PARK_BUSY);
	ck_assert_int_eq(park_one("\001k", 'y', NULL), PARK_BUSY);
	ck_assert_int_eq(park_one("\001l", 'x', "failed"), PARK_PARKED);
	roll_back(&world.b);
	ck_assert_int_eq(park_one("\001k", 'x', "failed"), PARK_PARKED);
	inbox_world_end();
}
END_TEST

START_TEST(nothing_known_means_claim_it_again)
{
	inbox_world_begin("");
	ck_assert_int_eq(park_one("\001k", 'x', NULL), PARK_AGAIN);
	ck_assert_int_eq(rows("true") + world_inbox_rows(), 0);
	ck_assert_int_eq(run_one(&world.a, "\001k", 'x'), CLAIM_NEW);
	inbox_world_end();
}
END_TEST

START_TEST(without_a_key_no_copy_is_taken_for_another)
{
	inbox_world_begin("");
	ck_assert_int_eq(park_one(NULL, '\0', "failed"), PARK_PARKED);
	ck_assert_int_eq(park_one(NULL, '\0', "failed"), PARK_PARKED);
	ck_assert_int_eq(park_redelivered(NULL, '\0', "failed"), PARK_PARKED);
	ck_assert_int_eq(rows("key IS NULL AND fingerprint = ''"), 3);
	inbox_world_end();
}
END_TEST

START_TEST(empty_and_absent_parts_are_parked_as_empty)
{
	inbox_world_begin("");
	const struct message m = {.body_size = 0};
	const struct park p = {.message = &m,
		.key = bytes_str("\001k"),
		.state = PARK_STATE_FAILED,
		.reason = PARK_REJECTED};
	ck_assert_int_eq(park(&world.a, &p), PARK_PARKED);
	ck_assert_str_eq(
		row("concat_ws('|', exchange, routing_key, properties, body, fingerprint, detail)"),
		"\\x|\\x|\\x|\\x|\\x|");
	inbox_world_end();
}
END_TEST

START_TEST(an_unknown_state_is_refused_and_leaves_the_session_fit_for_work)
{
	inbox_world_begin("");
	const struct message m = message_of(body);
	const struct park p = park_of(&m, "\001k", 'x', "nonsense");
	enum park_outcome outcome;
	enum rc rc = inbox_park(&world.a.x, &p, &outcome, NULL, &world.err);
	ck_assert(rc != RC_OK && rc != RC_UNKNOWN && rc != RC_UNAVAILABLE);
	ck_assert_int_eq(rows("true"), 0);
	ck_assert_int_eq(park_one("\001k", 'x', "failed"), PARK_PARKED);
	inbox_world_end();
}
END_TEST

/* ---- bodies in pieces ------------------------------------------------------------------------ */

static void stream(const struct message *m, const char *const *pieces, size_t n)
{
	const struct park p = park_of(m, NULL, '\0', "failed");
	struct park_pieces s = {0};
	MUST_OK(inbox_park_begin(&world.a.x, &p, &s, &world.err));
	for (size_t i = 0; i < n; i++)
		MUST_OK(inbox_park_piece(&world.a.x, &s, bytes_str(pieces[i]), &world.err));
	MUST_OK(inbox_park_end(&world.a.x, &world.err));
	world.parked = s.id;
	ck_assert_int_eq(db_tx_state(world.a.db), DB_TX_NONE);
}

START_TEST(a_body_in_pieces_is_parked_whole)
{
	static const char *const pieces[] = {"the ", "bo", "dy"};
	inbox_world_begin("");
	struct message m = message_of(body);
	m.body = bytes_of(NULL, 0);
	stream(&m, pieces, 3);
	ck_assert_str_eq(row("parked_body(id)"), admin("SELECT 'the body'::bytea"));
	ck_assert_str_eq(row("concat_ws('|', state, body IS NULL, body_size)"), "failed|t|8");
	ck_assert_int_eq(admin_int("SELECT count(*) FROM parked_chunk"), 3);
	inbox_world_end();
}
END_TEST

START_TEST(a_body_that_does_not_end_leaves_nothing)
{
	inbox_world_begin("");
	const struct message m = message_of(body);
	const struct park p = park_of(&m, NULL, '\0', "failed");
	struct park_pieces s = {0};
	MUST_OK(inbox_park_begin(&world.a.x, &p, &s, &world.err));
	MUST_OK(inbox_park_piece(&world.a.x, &s, bytes_str("x"), &world.err));
	MUST_OK(inbox_rollback(&world.a.x, &world.err));
	ck_assert_int_eq(rows("true") + admin_int("SELECT count(*) FROM parked_chunk"), 0);
	ck_assert_int_eq(park_one("\001k", 'x', "failed"), PARK_PARKED);
	inbox_world_end();
}
END_TEST

/* ---- taking a retry -------------------------------------------------------------------------- */

enum { LEASE_MS = 60000 };

/* Takes one that is due; false if there is none. */
/* What was ended on the way: key, state, reason. */
static char ended[256];

static void note_ended(const struct due *d)
{
	size_t n = strlen(ended);
	(void)snprintf(ended + n, sizeof ended - n, "%.*s %s %.*s;", (int)d->key.size - 1,
		(const char *)d->key.data + 1, park_state_name(d->state), (int)d->reason.size,
		(const char *)d->reason.data);
}

/* *d is valid for the next 63 calls. */
static bool take_on(struct inbox *x, bool is_alone, struct due *d)
{
	static struct due_list lists[64];
	static size_t n;
	struct due_list *list = &lists[n++ % 64];
	const struct due_request request = {LANE_DELAYED, 1, 0, LEASE_MS, is_alone};
	due_list_done(list);
	MUST_OK(inbox_take_due(x, &request, list, &world.err));
	for (size_t i = 0; i < list->n_ended; i++)
		note_ended(&list->ended[i]);
	*d = *list->taken;
	return list->n_taken != 0;
}

static bool take(struct due *d)
{
	return take_on(&world.a.x, false, d);
}

static void take_none(void)
{
	struct due d;
	ck_assert(!take(&d));
}

START_TEST(a_due_message_is_taken_whole_and_only_once)
{
	struct due d;
	inbox_world_begin("");
	take_none();
	ck_assert_int_eq(park_one("\001k", 'x', "waiting"), PARK_PARKED);
	const char *before = row("token");
	ck_assert(take(&d));
	ck_assert_int_eq(d.parked, world.parked);
	ck_assert_str_eq(row("token"), admin("SELECT %ld", (long)d.token));
	ck_assert_str_ne(row("token"), before);
	ck_assert_uint_eq(d.attempts, 2);
	ck_assert_uint_eq(d.crashes, 0);
	ck_assert(bytes_equal(d.key, bytes_str("\001k")));
	ck_assert(bytes_equal(d.fingerprint, fingerprint_of('x')));
	ck_assert(bytes_equal(d.message.exchange, bytes_str("ex")));
	ck_assert(bytes_equal(d.message.routing_key, bytes_of("r\0k", 3)));
	ck_assert(bytes_equal(d.message.properties, bytes_of("\x80\0\4text", 7)));
	ck_assert(bytes_equal(d.message.body, bytes_str(body)));
	ck_assert_uint_eq(d.message.body_size, 8);
	ck_assert(!d.message.redelivered);
	ck_assert_str_eq(row("concat_ws('|', state, attempts, "
			     "round(extract(epoch FROM next_at - changed_at)))"),
		"waiting|2|60");
	take_none();
	inbox_world_end();
}
END_TEST

START_TEST(a_message_is_not_taken_before_its_time_nor_by_another_consumer)
{
	struct due d;
	bool found;
	inbox_world_begin("");
	const struct message m = message_of(body);
	struct park p = park_of(&m, "\001k", 'x', "waiting");
	p.delay_ms = 3600000;
	(void)park(&world.a, &p);
	take_none();
	(void)admin("UPDATE parked SET next_at = now()");
	world.b.consumer = other_config("  other:\n    queue: other\n    handler: sql\n");
	session_open(&world.b, NULL);
	found = take_on(&world.b.x, false, &d);
	ck_assert(!found);
	ck_assert(take(&d));
	inbox_world_end();
}
END_TEST

START_TEST(the_one_due_longest_is_taken_first)
{
	struct due d;
	inbox_world_begin("");
	(void)park_one("\001a", 'x', "waiting");
	(void)park_one("\001b", 'x', "waiting");
	(void)admin(
		"UPDATE parked SET next_at = now() - interval '1 minute' WHERE key = '\\x0162'");
	ck_assert(take(&d));
	ck_assert(bytes_equal(d.key, bytes_str("\001b")));
	ck_assert(take(&d));
	ck_assert(bytes_equal(d.key, bytes_str("\001a")));
	inbox_world_end();
}
END_TEST

START_TEST(a_busy_key_is_passed_over)
{
	struct due d;
	inbox_world_begin("");
	(void)park_one("\001a", 'x', "waiting");
	(void)park_one("\001b", 'x', "waiting");
	hold("\001a");
	ck_assert(take(&d));
	ck_assert(bytes_equal(d.key, bytes_str("\001b")));
	take_none();
	roll_back(&world.b);
	(void)admin("UPDATE parked SET next_at = now() WHERE key = '\\x0161'");
	ck_assert(take(&d));
	ck_assert(bytes_equal(d.key, bytes_str("\001a")));
	inbox_world_end();
}
END_TEST

START_TEST(those_behind_many_busy_keys_have_their_turn)
{
	enum { BUSY = 45 };
	struct claim claims[BUSY];
	char keys[BUSY][16];
	struct due d;
	inbox_world_begin("batch: {max: 100}");
	session_open(&world.b, NULL);
	for (int i = 0; i < BUSY; i++) {
		(void)snprintf(keys[i], sizeof keys[i], "\001%02d", i);
		(void)park_one(keys[i], 'x', "waiting");
		claims[i] = claim_of(keys[i], 'y');
	}
	(void)park_one("\001free", 'x', "waiting");
	MUST_OK(begin(&world.b, claims, BUSY));
	ck_assert(take(&d));
	ck_assert(bytes_equal(d.key, bytes_str("\001free")));
	take_none();
	roll_back(&world.b);
	(void)admin("UPDATE parked SET next_at = now() WHERE attempts = 1");
	ck_assert(take(&d));
	inbox_world_end();
}
END_TEST

START_TEST(what_needs_no_run_is_ended_on_the_way)
{
	struct due d;
	inbox_world_begin("retry: {immediate: 1, delays: [1s]}\ncrash_limit: 3");
	(void)park_one("\001done", 'x', "waiting");
	(void)park_one("\001other", 'x', "waiting");
	(void)park_one("\001used", 'x', "waiting");
	(void)park_one("\001died", 'x', "waiting");
	(void)admin("UPDATE parked SET attempts = 3, run_token = token, unanswered = 4 "
		    "WHERE key = '\\x01' || 'used'::bytea");
	(void)admin("UPDATE parked SET crashes = 3 WHERE key = '\\x01' || 'died'::bytea");
	(void)admin("UPDATE parked SET sqlstate = '23505' WHERE key = '\\x01' || 'other'::bytea");
	(void)admin("INSERT INTO inbox (consumer, key, fingerprint) "
		    "SELECT consumer, key, CASE WHEN key = '\\x01' || 'done'::bytea THEN "
		    "fingerprint ELSE "
		    "'\\x0000797979797979797979797979797979' END FROM parked "
		    "WHERE key IN ('\\x01' || 'done'::bytea, '\\x01' || 'other'::bytea)");
	(void)park_one("\001last", 'x', "waiting");
	ck_assert(take(&d));
	ck_assert(bytes_equal(d.key, bytes_str("\001last")));
	ck_assert_str_eq(
		admin("SELECT string_agg(key_text(key) || ' ' || state || ' ' || attempts, "
		      "', ' ORDER BY key) FROM parked"),
		"died failed 1, last waiting 2, other mismatch 1, used failed 3");
	/* None of them without a word. */
	ck_assert_str_eq(ended,
		"done duplicate retry;"
		"other mismatch mismatch;used failed daemon_crashed;died failed retry;");
	ck_assert_int_eq(rows("state = 'mismatch' AND sqlstate = ''"), 1);
	take_none();
	inbox_world_end();
}
END_TEST

/* A shorter schedule ends what waits; nothing has crashed. */
START_TEST(a_crash_is_the_reason_only_where_a_run_was_not_answered)
{
	struct due d;
	inbox_world_begin("retry: {immediate: 1, delays: [1s]}");
	(void)park_one("\001k", 'x', "waiting");
	ck_assert(take(&d));
	MUST_OK(inbox_give_back(&world.a.x, d.parked, d.token, 0, GIVE_BACK_PLAIN, &world.err));
	(void)admin("UPDATE parked SET attempts = 4");
	take_none();
	ck_assert_str_eq(row("concat_ws('|', state, reason, detail)"),
		"failed|retry|it has no runs left (runs 4 of 3, crashes 0 of 3); before: why");
	(void)admin("UPDATE parked SET state = 'waiting', attempts = 2, next_at = now()");
	ck_assert(take(&d));
	(void)admin("UPDATE parked SET next_at = now(), unanswered = 4");
	take_none();
	ck_assert_str_eq(row("concat_ws('|', state, reason, attempts)"), "failed|daemon_crashed|3");
	ck_assert_ptr_nonnull(strstr(row("detail"), "the last 5 times"));
	inbox_world_end();
}
END_TEST

START_TEST(what_ran_when_a_daemon_ended_is_not_charged_and_the_second_time_must_be_alone)
{
	struct due d;
	bool found = false;
	inbox_world_begin("retry: {immediate: 0, delays: []}");
	(void)park_one("\001a", 'x', "waiting");
	(void)admin("UPDATE parked SET attempts = 0");
	for (int i = 0; i < 2; i++) {
		ck_assert(take(&d));
		ck_assert_uint_eq(d.attempts, 1);
		ck_assert(!d.must_be_alone);
		(void)admin("UPDATE parked SET next_at = now()");
	}
	ck_assert(take(&d));
	ck_assert(d.must_be_alone);
	ck_assert_int_eq(rows("next_at <= now() AND unanswered = 1"), 1); /* not taken */
	found = take_on(&world.a.x, true, &d);
	ck_assert(found && !d.must_be_alone);
	ck_assert_uint_eq(d.attempts, 1);
	/* Whoever answers for a run ends that. */
	MUST_OK(inbox_give_back(&world.a.x, d.parked, d.token, 0, GIVE_BACK_PLAIN, &world.err));
	ck_assert(take(&d));
	ck_assert(!d.must_be_alone);
	ck_assert_uint_eq(d.attempts, 1);
	inbox_world_end();
}
END_TEST

START_TEST(a_body_parked_in_pieces_is_taken_whole)
{
	static const char *const pieces[] = {"the ", "bo", "dy"};
	struct due d;
	inbox_world_begin("");
	const struct message m = message_of(body);
	stream(&m, pieces, 3);
	(void)admin("UPDATE parked SET state = 'waiting', next_at = now()");
	ck_assert(take(&d));
	ck_assert(bytes_equal(d.message.body, bytes_str(body)));
	ck_assert_uint_eq(d.key.size, 0);
	inbox_world_end();
}
END_TEST

/* ---- running it ------------------------------------------------------------------------------ */

/* From now on the transactions of session a are those of this retry. */
static struct claim claim_of_due(const struct due *d)
{
	static struct claimed_row row;
	row = (struct claimed_row){d->parked, d->token};
	world.a.tx.retry.is_on = true;
	return (struct claim){.key = d->key, .fingerprint = d->fingerprint, .row = &row};
}

static void take_one(const char *key, struct due *d)
{
	ck_assert_int_eq(park_one(key, 'x', "waiting"), PARK_PARKED);
	ck_assert(take(d));
}

static void run_due(const char *key, bool right_token)
{
	struct due d;
	take_one(key, &d);
	struct claim c = claim_of_due(&d);
	c.row->token += !right_token;
	MUST_OK(begin(&world.a, &c, 1));
	ck_assert_int_eq(c.state,
		!right_token          ? CLAIM_EXISTS
			: key != NULL ? CLAIM_NEW
				      : CLAIM_UNKEYED);
	if (right_token) {
		work(&world.a, &c);
		MUST_OK(commit(&world.a, &c, 1, 1, NULL));
	} else {
		roll_back(&world.a);
	}
	ck_assert_int_eq(world_effects(), right_token);
	ck_assert_int_eq(rows("true"), !right_token);
	ck_assert_int_eq(world_inbox_rows(), right_token && key != NULL);
	(void)admin("DELETE FROM parked");
	(void)admin("DELETE FROM inbox");
	(void)admin("DELETE FROM effect");
}

START_TEST(the_row_of_a_retry_goes_with_its_work_if_it_still_has_that_token)
{
	inbox_world_begin("");
	run_due("\001k", true);
	run_due("\001k", false);
	run_due(NULL, true);
	run_due(NULL, false);
	inbox_world_end();
}
END_TEST

START_TEST(a_retry_rolled_back_keeps_its_row)
{
	struct due d;
	inbox_world_begin("");
	take_one("\001k", &d);
	struct claim c = claim_of_due(&d);
	MUST_OK(begin(&world.a, &c, 1));
	ck_assert_int_eq(c.state, CLAIM_NEW);
	roll_back(&world.a);
	ck_assert_int_eq(rows("state = 'waiting' AND attempts = 2"), 1);
	inbox_world_end();
}
END_TEST

START_TEST(a_retry_whose_key_was_committed_or_is_busy_is_not_run)
{
	struct due d;
	inbox_world_begin("");
	take_one("\001k", &d);
	struct claim c = claim_of_due(&d);
	session_open(&world.b, NULL);
	struct claim held = claim_of("\001k", 'x');
	MUST_OK(begin(&world.b, &held, 1));
	MUST_OK(begin(&world.a, &c, 1));
	ck_assert_int_eq(c.state, CLAIM_BUSY);
	roll_back(&world.a);
	roll_back(&world.b);
	(void)admin("INSERT INTO inbox (consumer, key, fingerprint) SELECT consumer, key, "
		    "fingerprint FROM parked");
	MUST_OK(begin(&world.a, &c, 1));
	ck_assert_int_eq(c.state, CLAIM_EXISTS);
	roll_back(&world.a);
	ck_assert_int_eq(rows("true"), 1);
	inbox_world_end();
}
END_TEST

/* ---- parking it again ------------------------------------------------------------------------ */

static struct park park_of_due(const struct due *d, const char *state)
{
	struct park p = {.message = &d->message,
		.key = d->key,
		.fingerprint = d->fingerprint,
		.state = park_state_of(bytes_str(state)),
		.reason = PARK_REJECTED,
		.detail = "no good",
		.sqlstate = "23514",
		.attempts = d->attempts,
		.crashes = d->crashes,
		.delay_ms = 5000,
		.parked = d->parked,
		.parked_token = d->token};
	return p;
}

START_TEST(a_retry_that_fails_again_changes_its_row)
{
	struct due d;
	inbox_world_begin("");
	take_one("\001k", &d);
	struct park p = park_of_due(&d, "waiting");
	ck_assert_int_eq(park(&world.a, &p), PARK_PARKED);
	ck_assert_int_eq(world.parked, d.parked);
	ck_assert_str_eq(row("concat_ws('|', state, reason, detail, sqlstate, attempts, "
			     "round(extract(epoch FROM next_at - changed_at)))"),
		"waiting|rejected|no good|23514|2|5");
	ck_assert_int_eq(park(&world.a, &p), PARK_DROPPED); /* that token is used up */
	(void)admin("UPDATE parked SET next_at = now()");
	ck_assert(take(&d));
	p = park_of_due(&d, "failed");
	ck_assert_int_eq(park(&world.a, &p), PARK_PARKED);
	ck_assert_str_eq(row("concat_ws('|', state, next_at IS NULL)"), "failed|t");
	inbox_world_end();
}
END_TEST

START_TEST(a_retry_whose_row_was_changed_by_somebody_else_is_dropped)
{
	static const char *const changes[] = {
		"UPDATE parked SET state = 'discarded', next_at = NULL",
		"UPDATE parked SET token = token + 1", "DELETE FROM parked"};
	inbox_world_begin("");
	for (size_t i = 0; i < 3; i++) {
		struct due d;
		take_one("\001k", &d);
		(void)admin("%s", changes[i]);
		const char *before = admin("SELECT string_agg(parked::text, '') FROM parked");
		struct park p = park_of_due(&d, "failed");
		ck_assert_int_eq(park(&world.a, &p), PARK_DROPPED);
		ck_assert_str_eq(admin("SELECT string_agg(parked::text, '') FROM parked"), before);
		(void)admin("DELETE FROM parked");
	}
	inbox_world_end();
}
END_TEST

START_TEST(a_retry_that_turns_out_committed_or_mismatched_is_ended)
{
	struct due d;
	inbox_world_begin("");
	take_one("\001k", &d);
	(void)admin("INSERT INTO inbox (consumer, key, fingerprint) SELECT consumer, key, "
		    "fingerprint FROM parked");
	struct park p = park_of_due(&d, "failed");
	ck_assert_int_eq(park(&world.a, &p), PARK_DUPLICATE);
	ck_assert_int_eq(rows("true"), 0);
	(void)admin("DELETE FROM inbox");
	take_one("\001k", &d);
	(void)admin("INSERT INTO inbox (consumer, key, fingerprint) "
		    "SELECT consumer, key, '\\x0000797979797979797979797979797979' FROM parked");
	p = park_of_due(&d, "waiting");
	ck_assert_int_eq(park(&world.a, &p), PARK_MISMATCH);
	ck_assert_int_eq(rows("state = 'mismatch' AND next_at IS NULL AND sqlstate = ''"), 1);
	inbox_world_end();
}
END_TEST

static enum park_outcome give_key(const struct due *d)
{
	struct facts f = {.parked = d->parked,
		.token = d->token,
		.key = bytes_str("\001k"),
		.fingerprint = fingerprint_of('y')};
	MUST_OK(rules_store_facts(&world.a.x, &f, 1, true, &world.err));
	return f.outcome;
}

START_TEST(a_retry_without_key_gets_one_or_wakes_the_same_message_under_it)
{
	struct due d;
	inbox_world_begin("");
	ck_assert_int_eq(park_one("\001k", 'x', "failed"), PARK_PARKED);
	take_one(NULL, &d);
	ck_assert_int_eq(give_key(&d), PARK_AGAIN);
	(void)admin("UPDATE parked SET state = 'failed', next_at = NULL");
	take_one(NULL, &d);
	ck_assert_int_eq(give_key(&d), PARK_PRESENT);
	ck_assert_str_eq(
		admin("SELECT string_agg(state, ' ' ORDER BY id) FROM parked"), "failed waiting");
	inbox_world_end();
}
END_TEST

START_TEST(a_retry_without_key_is_parked_again_as_well)
{
	struct due d;
	inbox_world_begin("");
	take_one(NULL, &d);
	struct park p = park_of_due(&d, "failed");
	ck_assert_int_eq(park(&world.a, &p), PARK_PARKED);
	ck_assert_int_eq(rows("state = 'failed' AND key IS NULL"), 1);
	inbox_world_end();
}
END_TEST

/* As when another session parks it while the statement that takes is under way: that statement's
 * own snapshot does not have the row. */
START_TEST(the_body_of_a_row_younger_than_the_statement_is_found)
{
	inbox_world_begin("");
	ck_assert_str_eq(
		admin("SELECT p.outcome || ' ' || encode(parked_body(p.id), 'escape') FROM "
		      "park_row(jsonb_populate_record(NULL::parked, jsonb_build_object("
		      "'consumer', %d, 'key', 'k', 'fingerprint', '', 'state', 'waiting', "
		      "'reason', 'retry', 'detail', '', 'sqlstate', '', 'attempts', 1, "
		      "'crashes', 0, 'rules', 0, 'queue', 'q', 'exchange', '', 'routing_key', '', "
		      "'redelivered', false, 'properties', '', 'body_size', 8)), "
		      "'the body', 0, 0, true, NULL, '{}') p",
			(int)world.a.x.id),
		"parked the body");
	inbox_world_end();
}
END_TEST

/* ---- attempts given back, crashes counted ---------------------------------------------------- */

START_TEST(an_attempt_is_given_back_once_and_only_with_its_token)
{
	struct due d;
	inbox_world_begin("");
	take_one("\001k", &d);
	MUST_OK(inbox_give_back(&world.a.x, d.parked, d.token + 1, 0, GIVE_BACK_PLAIN, &world.err));
	ck_assert_str_eq(row("attempts"), "2");
	MUST_OK(inbox_give_back(&world.a.x, d.parked, d.token, 0, GIVE_BACK_PLAIN, &world.err));
	ck_assert_str_eq(row("concat_ws('|', attempts, next_at <= clock_timestamp())"), "1|t");
	MUST_OK(inbox_give_back(&world.a.x, d.parked, d.token, 0, GIVE_BACK_PLAIN, &world.err));
	ck_assert_str_eq(row("attempts"), "1");
	MUST_OK(inbox_give_back(&world.a.x, 999999, 1, 0, GIVE_BACK_PLAIN, &world.err));
	ck_assert(take(&d));
	ck_assert_uint_eq(d.attempts, 2);
	inbox_world_end();
}
END_TEST

static enum park_outcome count_crash(int64_t parked, int64_t token)
{
	enum park_outcome outcome = PARK_AGAIN;
	MUST_OK(inbox_count_crash(&world.a.x, &world.a.x.consumer->defaults, parked, token,
		&(struct crash_count){PARK_CRASHED, "signal 11"}, &(struct attached){0}, &outcome,
		&world.err));
	return outcome;
}

START_TEST(a_crash_is_counted_once_until_there_are_enough)
{
	struct due d;
	inbox_world_begin("retry: {immediate: 1, delays: [10s, 10s, 10s, 10s]}\ncrash_limit: 2");
	take_one("\001k", &d);
	ck_assert_int_eq(count_crash(d.parked, d.token + 1), PARK_DROPPED);
	ck_assert_int_eq(count_crash(d.parked, d.token), PARK_PARKED);
	ck_assert_str_eq(row("concat_ws('|', state, reason, detail, attempts, crashes)"),
		"waiting|crashed|signal 11|2|1");
	ck_assert_str_eq(row("(next_at - changed_at BETWEEN '7 s' AND '13 s')::text"), "true");
	ck_assert_int_eq(count_crash(d.parked, d.token), PARK_DROPPED);
	(void)admin("UPDATE parked SET next_at = now()");
	ck_assert(take(&d));
	ck_assert_uint_eq(d.crashes, 1);
	ck_assert_int_eq(count_crash(d.parked, d.token), PARK_FAILED);
	ck_assert_str_eq(
		row("concat_ws('|', state, attempts, crashes, next_at IS NULL)"), "failed|3|2|t");
	inbox_world_end();
}
END_TEST

START_TEST(a_crash_on_the_last_attempt_is_the_end)
{
	struct due d;
	inbox_world_begin("retry: {immediate: 1, delays: []}\ncrash_limit: 5");
	take_one("\001k", &d);
	ck_assert_int_eq(count_crash(d.parked, d.token), PARK_FAILED);
	ck_assert_str_eq(row("concat_ws('|', state, attempts, crashes)"), "failed|2|1");
	inbox_world_end();
}
END_TEST

START_TEST(a_crash_is_not_counted_while_the_dead_session_holds_the_key)
{
	struct due d;
	inbox_world_begin("");
	take_one("\001k", &d);
	session_open(&world.b, NULL);
	struct claim c = claim_of_due(&d);
	world.b.tx = world.a.tx;
	MUST_OK(begin(&world.b, &c, 1));
	ck_assert_int_eq(count_crash(d.parked, d.token), PARK_BUSY);
	session_terminate(&world.b);
	ck_assert_int_eq(count_crash(d.parked, d.token), PARK_PARKED);
	ck_assert_int_eq(count_crash(999999, 1), PARK_DROPPED);
	inbox_world_end();
}
END_TEST

START_TEST(a_crash_without_key_waits_for_no_row_that_the_dead_session_holds)
{
	struct due d;
	inbox_world_begin("");
	take_one(NULL, &d);
	session_open(&world.b, NULL);
	struct claim c = claim_of_due(&d);
	world.b.tx = world.a.tx;
	MUST_OK(begin(&world.b, &c, 1));
	MUST_OK(db_exec(world.a.db, "SET lock_timeout = '2s'", 0, NULL, false, NULL, &world.err));
	ck_assert_int_eq(count_crash(d.parked, d.token), PARK_BUSY);
	ck_assert_int_eq(count_crash(d.parked, d.token + 1), PARK_DROPPED);
	session_terminate(&world.b);
	ck_assert_int_eq(count_crash(d.parked, d.token), PARK_PARKED);
	inbox_world_end();
}
END_TEST

/* Its row is gone with the commit: the crash came after it. */
START_TEST(a_crash_after_the_commit_counts_for_nothing)
{
	struct due d;
	inbox_world_begin("");
	take_one("\001k", &d);
	struct claim c = claim_of_due(&d);
	MUST_OK(begin(&world.a, &c, 1));
	work(&world.a, &c);
	MUST_OK(commit(&world.a, &c, 1, 1, NULL));
	ck_assert_int_eq(count_crash(d.parked, d.token), PARK_DROPPED);
	inbox_world_end();
}
END_TEST

UNIT_SUITE_TIMEOUT(60, "inbox/park", a_message_is_parked_whole,
	a_waiting_message_is_due_after_its_delay, a_delay_of_a_year_is_a_delay_of_a_year,
	other_content_is_a_mismatch_where_work_is_committed, a_known_mismatch_is_there_already,
	a_parked_message_does_not_keep_its_key_from_other_content,
	committed_work_makes_it_a_duplicate_whatever_is_to_be_parked,
	a_copy_of_what_is_parked_finds_it_present,
	what_may_have_been_sent_again_gets_all_its_attempts,
	a_redelivered_copy_wakes_neither_what_is_discarded_nor_what_did_harm,
	a_discarded_mismatch_that_is_restored_is_one_while_its_key_is_taken,
	a_key_locked_elsewhere_is_busy_for_parking_too, nothing_known_means_claim_it_again,
	without_a_key_no_copy_is_taken_for_another, empty_and_absent_parts_are_parked_as_empty,
	an_unknown_state_is_refused_and_leaves_the_session_fit_for_work,
	a_body_in_pieces_is_parked_whole, a_body_that_does_not_end_leaves_nothing,
	a_due_message_is_taken_whole_and_only_once,
	a_message_is_not_taken_before_its_time_nor_by_another_consumer,
	the_one_due_longest_is_taken_first, a_busy_key_is_passed_over,
	those_behind_many_busy_keys_have_their_turn, what_needs_no_run_is_ended_on_the_way,
	a_body_parked_in_pieces_is_taken_whole,
	a_crash_is_the_reason_only_where_a_run_was_not_answered,
	what_ran_when_a_daemon_ended_is_not_charged_and_the_second_time_must_be_alone,
	the_row_of_a_retry_goes_with_its_work_if_it_still_has_that_token,
	a_retry_rolled_back_keeps_its_row, a_retry_whose_key_was_committed_or_is_busy_is_not_run,
	a_retry_that_fails_again_changes_its_row,
	a_retry_whose_row_was_changed_by_somebody_else_is_dropped,
	a_retry_that_turns_out_committed_or_mismatched_is_ended,
	a_retry_without_key_gets_one_or_wakes_the_same_message_under_it,
	a_retry_without_key_is_parked_again_as_well,
	the_body_of_a_row_younger_than_the_statement_is_found,
	an_attempt_is_given_back_once_and_only_with_its_token,
	a_crash_is_counted_once_until_there_are_enough, a_crash_on_the_last_attempt_is_the_end,
	a_crash_is_not_counted_while_the_dead_session_holds_the_key,
	a_crash_without_key_waits_for_no_row_that_the_dead_session_holds,
	a_crash_after_the_commit_counts_for_nothing)
