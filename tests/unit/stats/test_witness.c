/* SPDX-License-Identifier: MIT */
/* Tests the rings of the witness file, and what a new daemon finds in it. */
#include "stats/witness.h"

#include "base/fd.h"

#include "unit.h"

#include <sched.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

static int fd = -1;
static struct witness *w;

static void begin(const char *directory)
{
	struct err err;
	ck_assert_msg(witness_open(directory, "test", &fd, &err) == RC_OK, "%s", err.text);
	w = witness_map(fd);
}

static void end(void)
{
	witness_unmap(w);
	auto_fd(&fd);
}

/* The keys of a note follow from its number, so that a mixture of two notes shows. */
static struct bytes key_of(int64_t number, uint8_t store[static 200])
{
	memset(store, (int)(number % 251), 200);
	return bytes_of(store, (size_t)number % 200);
}

static int64_t keep(enum note_kind kind, int64_t number, size_t n_keys)
{
	struct notes n = {0};
	uint8_t store[200];
	notes_begin(&n, (struct note){.kind = (uint8_t)kind, .proof = number}, "orders");
	for (size_t i = 0; i < n_keys; i++)
		notes_add_key(&n, key_of(number, store));
	const int64_t tick = witness_keep(w, &n);
	buf_done(&n.data);
	return tick;
}

struct found {
	bool is_whole;
	size_t n_keys;
	int64_t first, last;
};

static struct found read_ring(enum note_ring ring, int64_t covered)
{
	struct notes n = {0};
	struct found f = {.is_whole = witness_read(w, ring, covered, &n), .first = -1};
	uint8_t store[200];
	size_t at = 0;
	for (const struct note *note; (note = notes_next(&n, &at)) != NULL; f.last = note->proof) {
		f.first = f.first < 0 ? note->proof : f.first;
		bool is_right = bytes_equal(note_name(note), bytes_str("orders"));
		for (struct reader r = reader_of(note_keys(note)); is_right && reader_left(&r) != 0;
			f.n_keys++)
			is_right = bytes_equal(
				reader_bytes(&r, reader_u16(&r)), key_of(note->proof, store));
		if (!is_right)
			ck_abort_msg("note %lld is damaged", (long long)note->proof);
	}
	buf_done(&n.data);
	return f;
}

START_TEST(notes_are_read_from_a_tick_on_with_all_their_keys)
{
	begin(NULL);
	(void)keep(NOTE_DONE, 1, 1);
	const int64_t covered = keep(NOTE_DONE, 199, 500);
	(void)keep(NOTE_STORED, 200, 1);
	ck_assert_uint_eq(read_ring(RING_MESSAGES, 1).n_keys, 502);
	const struct found f = read_ring(RING_MESSAGES, covered + 1);
	ck_assert(f.is_whole && f.first == 200 && f.n_keys == 1);
	end();
}
END_TEST

START_TEST(a_full_ring_says_what_it_has_lost_and_displaces_no_call)
{
	enum { N = 100000 };
	int64_t covered = 0;
	begin(NULL);
	(void)keep(NOTE_CALL, 7, 1);
	for (int64_t i = 0; i < N; i++) {
		const int64_t tick = keep(NOTE_DONE, i, 1);
		covered = i == N - 1000 ? tick : covered;
	}
	struct found f = read_ring(RING_MESSAGES, 1);
	ck_assert(
		!f.is_whole && f.first > 0 && f.last == N - 1 && f.n_keys == (size_t)(N - f.first));
	f = read_ring(RING_MESSAGES, covered);
	ck_assert(f.is_whole && f.n_keys == 1000);
	f = read_ring(RING_CALLS, 1);
	ck_assert(f.is_whole && f.first == 7 && f.n_keys == 1);
	end();
}
END_TEST

START_TEST(killed_writers_damage_no_note)
{
	begin(NULL);
	for (int64_t round = 0; round < 10; round++) {
		const uint64_t before = w->end[RING_MESSAGES];
		const pid_t child = fork();
		if (child == 0)
			for (int64_t i = 0;; i++)
				(void)keep(NOTE_DONE, i, 20);
		while (w->end[RING_MESSAGES] < before + 100000)
			(void)sched_yield();
		ck_assert(kill(child, SIGKILL) == 0 && waitpid(child, NULL, 0) == child);
		(void)keep(NOTE_DONE, 1000000 + round, 1);
		ck_assert_int_eq(read_ring(RING_MESSAGES, 1).last, 1000000 + round);
	}
	end();
}
END_TEST

START_TEST(the_next_daemon_finds_the_notes_unless_the_file_is_from_another_machine)
{
	char directory[] = "/tmp/inboxd-witness.XXXXXX";
	ck_assert_ptr_nonnull(mkdtemp(directory));
	AUTO(free) char *path = xasprintf("%s/witness.test", directory);
	begin(directory);
	const int64_t daemon = w->daemon, tick = keep(NOTE_DONE, 5, 3);
	(void)witness_meet(w, 42);
	end();
	begin(directory);
	ck_assert(w->daemon == daemon && w->tick > tick && witness_find(w, 42) != NULL);
	ck_assert_uint_eq(read_ring(RING_MESSAGES, 1).n_keys, 3);
	w->machine++;
	end();
	begin(directory);
	ck_assert(w->daemon != daemon && witness_find(w, 42) == NULL);
	ck_assert_uint_eq(read_ring(RING_MESSAGES, 1).n_keys, 0);
	end();
	ck_assert(unlink(path) == 0 && rmdir(directory) == 0);
}
END_TEST

UNIT_SUITE("stats/witness", notes_are_read_from_a_tick_on_with_all_their_keys,
	a_full_ring_says_what_it_has_lost_and_displaces_no_call, killed_writers_damage_no_note,
	the_next_daemon_finds_the_notes_unless_the_file_is_from_another_machine)
