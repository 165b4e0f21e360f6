/* SPDX-License-Identifier: MIT */
/* Starts a worker with the descriptors that a supervisor gives it, and reads their other ends. */
#include "process.h"

#include "runner.h"

#include "host/load/loader.h"
#include "ipc/span.h"
#include "plugin/crash.h"
#include "stats/activity.h"
#include "supervisor/roles.h"

#include <fcntl.h>
#include <regex.h>
#include <sys/eventfd.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>

static struct err err;
#define MUST(call) ck_assert_msg((call) == RC_OK, "%s", err.text)

_Noreturn static void become_worker(int *fds, const char *const *argv)
{
	(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
	for (int i = STDOUT_FILENO; i < ROLE_FD_END; i++)
		fds[i] = fds[i] != 0 ? fcntl(fds[i], F_DUPFD_CLOEXEC, 2 * ROLE_FD_END) : -1;
	for (int i = STDOUT_FILENO; i < ROLE_FD_END; i++)
		if (dup2(fds[i], i) < 0)
			(void)close(i);
	(void)execv(argv[0], UNCONST(argv));
	_exit(127);
}

static void open_handlers(const struct config *config, int *fds)
{
	const struct config_consumer *c = config->consumers[0];
	for (size_t i = 0, n = 0; i < c->n_routes; i++) {
		struct handler_copy copy;
		if (!c->routes[i]->owns_file)
			continue;
		MUST(handler_copy_take(&config->handler_directories, c->routes[i]->handler,
			environment("INBOXD_TEST_DIR"), &copy, &err));
		fds[role_handler_fd(n++)] = copy.fd;
	}
}

void process_start(struct process *p, const struct config *config, bool is_dev)
{
	AUTO(buf) struct buf text = {0};
	AUTO(free) char *log = xasprintf("%s/worker.log", environment("INBOXD_TEST_DIR"));
	int fds[ROLE_FD_END] = {0}, channel[2], spans[2];
	config_print(config, CONFIG_FOR_WORKER, "main", &text);
	MUST(fd_memfd("config", buf_bytes(&text), &fds[ROLE_CONFIG_FD], &err));
	MUST(stats_create(NULL, &fds[ROLE_STATS_FD], &p->stats, &err));
	MUST(witness_open(NULL, "default", &fds[ROLE_WITNESS_FD], &err));
	MUST(channel_pair(SOCK_STREAM, channel, &err));
	MUST(channel_pair(SOCK_DGRAM, spans, &err));
	open_handlers(config, fds);
	crash_report_free(crash_report_new(&fds[ROLE_REPORT_FD]));
	ck_assert_int_eq(pipe2(&fds[ROLE_OUTPUT_FD], O_CLOEXEC | O_NONBLOCK), 0);
	(void)stats_slot_take(p->stats, STATS_CONSUMER, "main", 0);
	p->slot = stats_slot_take(p->stats, STATS_WORKER, "main", 0);
	p->witness = witness_map(fds[ROLE_WITNESS_FD]);
	p->witness->seen.watched_ms = UINT64_MAX / 2; /* The time sets off no statement. */
	p->tick = witness_tick(p->witness);
	p->wake_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	p->spans_fd = spans[0];
	p->log = fopen(log, "w+e");
	channel_init(&p->channel, channel[0]);
	fds[STDOUT_FILENO] = open(log, O_WRONLY | O_APPEND | O_CLOEXEC);
	fds[STDERR_FILENO] = open(log, O_WRONLY | O_APPEND | O_CLOEXEC);
	fds[ROLE_CHANNEL_FD] = channel[1];
	fds[ROLE_SPANS_FD] = spans[1];
	fds[ROLE_WAKE_FD] = dup(p->wake_fd);
	const char *const *argv = ARGS(built("inboxd"), "--role", "worker", "--unit", "main",
		"--index", "0", "--handler", "first.so", is_dev ? "--dev" : NULL);
	p->pid = fork();
	if (p->pid == 0)
		become_worker(fds, argv);
	p->slot->pid = p->pid;
	for (int i = 0; i < ROLE_FD_END; i++)
		if (fds[i] != 0)
			(void)close(fds[i]);
}

int process_end(struct process *p)
{
	int status;
	channel_done(&p->channel);
	ck_assert_int_eq(waitpid(p->pid, &status, 0), p->pid);
	stats_unmap(p->stats);
	witness_unmap(p->witness);
	(void)close(p->wake_fd);
	(void)close(p->spans_fd);
	(void)fclose(p->log);
	*p = (struct process){0};
	return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
}

/* ---- what can be seen ------------------------------------------------------------------------ */

/* Removes what each line has, and what differs from run to run. */
static void say_log(struct process *p)
{
	static const char dull[] =
		"^[0-9:.]+ +|(ts|time|pid|role|consumer|worker|message_id)=[^ \n]* ?|"
		"level=|event=| traceparent=[^ \n]*| next=.*";
	static regex_t pattern;
	char line[4096];
	if (pattern.re_nsub == 0)
		ck_assert_int_eq(regcomp(&pattern, dull, REG_EXTENDED), 0);
	for (clearerr(p->log); fgets(line, sizeof line, p->log) != NULL;) {
		for (regmatch_t m; regexec(&pattern, line, 1, &m, 0) == 0;)
			memmove(line + m.rm_so, line + m.rm_eo, strlen(line + m.rm_eo) + 1);
		say("log %s", line);
	}
}

#define OLD_US (INT64_C(10) * 365 * 86400 * 1000000) /* The server counts from 2000. */
#define NAMED(name) [STATS_##name] = #name

/* The gauges among these must be 0 between two commands. */
static void add_counters(struct buf *out, struct stats_slot *slot)
{
	static const char *const counters[STATS_COUNT] = {NAMED(processed), NAMED(unkeyed),
		NAMED(duplicates_redelivered), NAMED(duplicates_republished),
		NAMED(duplicates_concurrent), NAMED(mismatches), NAMED(rejected), NAMED(failed),
		NAMED(unresolved), NAMED(stale), NAMED(behind), NAMED(delayed), NAMED(same_version),
		NAMED(retried), NAMED(crashed), NAMED(timed_out), NAMED(ignored), NAMED(superseded),
		NAMED(unprotected), NAMED(warned), NAMED(interrupted), NAMED(joined_rows),
		NAMED(batch_failures), NAMED(near_limit), NAMED(in_batch), NAMED(handler_ran),
		NAMED(handler_until_ms), NAMED(retry), NAMED(counted_by)};
	static const char *const histograms[STATS_HISTOGRAM_COUNT] = {
		[STATS_transaction_seconds] = "commits", [STATS_handler_seconds] = "runs"};
	for (size_t i = 0; i < STATS_COUNT; i++) {
		const uint64_t n = counters[i] != NULL ? atomic_exchange(&slot->counter[i], 0) : 0;
		if (n != 0 && i < STATS_FIRST_GAUGE)
			buf_addf(out, "%s=%" PRIu64 " ", counters[i], n);
		else if (n != 0 && i == STATS_handler_until_ms)
			buf_addf(out, "deadline=%" PRId64 "s ",
				((int64_t)n - now_ms() + 4990) / 5000 * 5);
		else if (n != 0)
			buf_addf(out, "%s ", counters[i]);
	}
	for (size_t h = 0; h < STATS_HISTOGRAM_COUNT; h++) {
		uint64_t n = 0;
		for (size_t i = 0; i <= STATS_BUCKETS; i++)
			n += atomic_exchange(&slot->histogram[h].bucket[i], 0);
		if (n != 0 && histograms[h] != NULL)
			buf_addf(out, "%s=%" PRIu64 " ", histograms[h], n);
	}
	const uint64_t claims = atomic_exchange(&slot->histogram[STATS_batch_messages].sum, 0);
	if (claims != 0)
		buf_addf(out, "claims=%" PRIu64 " ", claims);
}

/* A note must name a row of the table witness, or a later login would take its commit for lost. */
static void add_notes(struct buf *out, struct process *p)
{
	struct notes notes = {0};
	const struct note *note;
	(void)witness_read(p->witness, RING_MESSAGES, p->tick, &notes);
	p->tick = witness_tick(p->witness);
	for (size_t at = 0; (note = notes_next(&notes, &at)) != NULL;) {
		buf_add_str(out,
			note->kind == NOTE_DONE             ? "noted"
				: note->kind == NOTE_FAILED ? "failure"
							    : "stored");
		for (struct reader r = reader_of(note_keys(note)); reader_left(&r) != 0;) {
			buf_add_str(out, r.p == note_keys(note).data ? "=" : ",");
			key_text(short_decode(&r), out);
		}
		buf_add_str(out, note->kind == NOTE_DONE && note->at_us < OLD_US ? "(old) " : " ");
		if (note->kind != NOTE_DONE &&
			*tables_ask("SELECT 1 FROM witness WHERE tick = %" PRId64, note->proof) !=
				'1')
			script_fail("a commit is noted without its proof");
	}
	buf_done(&notes.data);
}

static void say_spans(const struct process *p)
{
	uint8_t data[SPAN_DATAGRAM_MAX];
	struct span s;
	for (ssize_t n; (n = recv(p->spans_fd, data, sizeof data, MSG_DONTWAIT)) > 0;)
		for (struct reader r = reader_of(bytes_of(data, (size_t)n)); span_decode(&r, &s);)
			say("span %.*s %.*s", (int)s.text[SPAN_OUTCOME].size,
				s.text[SPAN_OUTCOME].data, (int)s.text[SPAN_ERROR].size,
				s.text[SPAN_ERROR].data);
}

static void say_message(
	void *unused, const struct stats_slot *slot, const struct activity_message *m)
{
	AUTO(buf) struct buf key = {0};
	(void)unused, (void)slot;
	key_text(bytes_of(m->key, m->key_size), &key);
	say("running %s of %" PRIu32, buf_str(&key), m->batch);
}

void process_say_running(const struct process *p)
{
	(void)activity_read(p->slot, say_message, NULL);
}

void process_say(struct process *p)
{
	AUTO(buf) struct buf line = {0};
	eventfd_t wakes;
	say_log(p);
	process_say_running(p);
	if (p->slot->error[0] != '\0')
		say("status %s", p->slot->error);
	p->slot->error[0] = '\0';
	add_counters(&line, p->slot);
	add_notes(&line, p);
	if (eventfd_read(p->wake_fd, &wakes) == 0)
		buf_add_str(&line, "wakes_outbox");
	say("%s", buf_str(&line));
	say_spans(p);
}
