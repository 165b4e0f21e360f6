/* SPDX-License-Identifier: MIT */
/* Accepts the requests of `inboxctl restart`, and moves each restart through its stages. */
#include "supervisor/restart.h"

#include "base/fd.h"
#include "ipc/control.h"
#include "ipc/request.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <sysexits.h>
#include <utlist.h>

enum {
	ACCEPT_EVERY_MS = 500,
	STEP_EVERY_MS = 50,
	REQUEST_MS = 10000, /* Limits how long a client may take to send its request. */
	MOST_RESTARTS = 64, /* Clients beyond MOST_RESTARTS wait in the listen queue. */
	EXIT_NO = 1,
};

enum stage {
	STAGE_READING,
	STAGE_CHANGE,
	STAGE_WAITING,
	STAGE_PROBING,
	STAGE_REPLACING,
	STAGE_OVER
};

struct restart {
	struct restart *next;
	int fd; /* Holds the client's socket, or -1. A restart continues if the client leaves. */
	enum stage stage;
	char *name;              /* The restart owns its copy of the consumer's name. */
	char *change;            /* Holds a request for a reload or a rollback. */
	const struct unit *unit; /* The pointer is only compared, as a reload may free the unit. */
	struct probe *probe;
	uint32_t index, life; /* index and life identify the worker that is being replaced. */
	uint32_t asked_life;  /* Identifies the consumer process that owes an answer, or is 0. */
	bool has_told_wait;   /* The client knows that the worker is busy. */
	uint64_t until_ms;
	bool is_at_once; /* All workers are asked to leave together, and then awaited in turn. */
	uint32_t *old_lives; /* With is_at_once, holds the life of each worker that was asked. */
};

__attribute__((format(printf, 3, 4))) static void reply(
	struct restart *r, int code, const char *fmt, ...)
{
	char text[REQUEST_TEXT_MAX];
	FORMAT_ARGUMENTS(text, fmt);
	request_reply(r->fd, code, text);
	if (code == REQUEST_GOES_ON)
		return;
	if (code == EX_OK)
		log_event(L_INFO, "restarted", LS("consumer", r->name));
	else if (r->unit != NULL)
		log_event(L_WARNING, "restart_failed", LS("consumer", r->name), LS("error", text));
	r->stage = STAGE_OVER;
}

/* ---- the stages ------------------------------------------------------------------------------ */

static void read_request(struct restart *r, uint64_t now_ms)
{
	char text[REQUEST_TEXT_MAX];
	const int got = request_receive(r->fd, text);
	if (got < 0 || (got == 0 && now_ms >= r->until_ms)) {
		r->stage = STAGE_OVER;
	} else if (got == 1 &&
		(strcmp(text, REQUEST_RELOAD) == 0 ||
			strncmp(text, REQUEST_ROLLBACK, strlen(REQUEST_ROLLBACK)) == 0)) {
		r->change = xstrdup(text);
		r->stage = STAGE_CHANGE;
	} else if (got == 1 && strncmp(text, REQUEST_RESTART, strlen(REQUEST_RESTART)) != 0) {
		reply(r, EX_UNAVAILABLE,
			"restart the running inboxd, or use the inboxctl that belongs to it");
	} else if (got == 1) {
		r->name = xstrdup(text + strlen(REQUEST_RESTART));
		r->stage = STAGE_WAITING;
	}
}

static void say_unknown(struct restart *r, const struct unit *units)
{
	AUTO(buf) struct buf names = {0};
	for (const struct unit *u = units; u != NULL; u = u->next)
		if (unit_consumes(u) && u->state == UNIT_RUNNING)
			buf_addf(&names, "%s%s", names.size != 0 ? ", " : "", u->name);
	if (r->unit != NULL)
		reply(r, EXIT_NO, "a reload has removed the consumer");
	else
		reply(r, EX_CONFIG, "this inboxd runs no consumer \"%s\"%s%s", r->name,
			names.size != 0 ? ", only: " : "", buf_str(&names));
}

/* A unit that a reload has made is not started before its predecessor has ended. */
static void begin_if_next(struct restarts *rs, struct restart *r, const struct unit *u)
{
	for (const struct restart *other = rs->all; other != NULL; other = other->next)
		if (other->stage > STAGE_WAITING && other->name != NULL &&
			strcmp(other->name, r->name) == 0)
			return;
	if (!u->has_handlers)
		reply(r, EXIT_NO, "the consumer does not run: %s", u->builds.refusal);
	if (u->lead->life == 0 || u->n_granted == 0)
		return;
	log_event(L_INFO, "restarting", LS("consumer", r->name), LU("workers", u->n_granted));
	r->unit = u;
	r->probe = probe_begin(rs->probes, u);
	r->stage = STAGE_PROBING;
}

static void turn_to(struct restart *r, struct unit *u, uint32_t index, uint64_t now_ms)
{
	struct process *p = &u->workers[index];
	r->stage = STAGE_REPLACING;
	r->index = index;
	r->life = r->is_at_once ? r->old_lives[index] : p->life;
	p->is_replaced = p->pid != 0 && p->life == r->life;
	r->has_told_wait = false;
	r->asked_life = 0;
	r->until_ms = now_ms + u->start_limit_ms;
}

/* A request that is lost here is repeated in the worker's turn. */
static void ask_all(struct restart *r, struct unit *u)
{
	struct err ignored;
	bool can_send = u->control_fd >= 0;
	r->old_lives = xrealloc(r->old_lives, u->n_workers * sizeof *r->old_lives);
	for (uint32_t i = 0; i < u->n_workers; i++) {
		struct process *p = &u->workers[i];
		const struct control question = {
			.kind = CONTROL_REPLACE, .index = i, .life = p->life};
		r->old_lives[i] = p->life;
		p->is_replaced = p->pid != 0;
		can_send =
			can_send && control_send(u->control_fd, &question, -1, &ignored) == RC_OK;
	}
}

static void await_probe(struct restart *r, struct unit *u, uint64_t now_ms)
{
	const enum probe_result result = probe_poll(r->probe, now_ms);
	if (result == PROBE_STARTS)
		unit_begin_generation(u);
	if (result == PROBE_STARTS && r->is_at_once)
		ask_all(r, u);
	if (result == PROBE_STARTS)
		turn_to(r, u, 0, now_ms);
	else if (result != PROBE_RUNNING)
		reply(r, result == PROBE_FAILS ? EXIT_NO : EX_UNAVAILABLE,
			"%s; see the log for more; no worker was stopped", r->probe->reason);
}

static void say_not_ready(struct restart *r, const struct unit *u, const char *why)
{
	reply(r, EXIT_NO, "worker %u is not ready: %s; %u of %u workers were not stopped",
		r->index + 1, why, r->is_at_once ? 0 : u->n_granted - r->index - 1, u->n_granted);
}

static void take_answer(
	struct restart *r, struct unit *u, const struct control_answer *a, uint64_t now_ms)
{
	r->asked_life = 0;
	switch ((enum control_progress)a->progress) {
	case CONTROL_WAITING:
		if (now_ms >= r->until_ms)
			say_not_ready(r, u, a->trouble[0] != '\0' ? a->trouble : "see the log");
		break;
	case CONTROL_BUSY: /* The worker is finishing a message, within handler_timeout. */
		r->until_ms = now_ms + u->start_limit_ms;
		if (u->overtime_ms != 0 && !r->has_told_wait)
			reply(r, REQUEST_GOES_ON, "waiting for worker %u to finish its message",
				r->index + 1);
		r->has_told_wait = true;
		break;
	case CONTROL_REPLACED:
		reply(r, REQUEST_GOES_ON, "worker %u of %u is ready", r->index + 1, u->n_granted);
		if (r->index + 1 < u->n_granted)
			turn_to(r, u, r->index + 1, now_ms);
		else
			reply(r, EX_OK, "restarted");
		break;
	case CONTROL_FAILED:
		say_not_ready(r, u, a->trouble);
		break;
	case CONTROL_NO_BROKER:
		reply(r, EX_UNAVAILABLE, "the workers start when the broker is reached: %s",
			a->trouble);
		break;
	}
}

/* Only one request is pending at a time, so a stuck consumer's channel cannot fill up. */
static void replace(struct restart *r, struct unit *u, uint64_t now_ms)
{
	struct control_answer answer;
	struct err err;
	if (r->index >= u->n_granted) /* The remaining workers end anyway. */
		reply(r, EX_OK, "restarted");
	while (r->stage == STAGE_REPLACING && u->control_fd >= 0 &&
		control_receive_answer(u->control_fd, &answer))
		if (answer.index == r->index && answer.life == r->life)
			take_answer(r, u, &answer, now_ms);
	if (r->stage != STAGE_REPLACING)
		return;
	const struct control question = {
		.kind = CONTROL_REPLACE, .index = r->index, .life = r->life};
	if (now_ms >= r->until_ms + u->stuck_limit_ms)
		say_not_ready(r, u, "the consumer process does not answer");
	else if (u->control_fd >= 0 && r->asked_life != u->lead->life &&
		control_send(u->control_fd, &question, -1, &err) == RC_OK)
		r->asked_life = u->lead->life;
}

static void step(struct restarts *rs, struct restart *r, struct unit *units, uint64_t now_ms)
{
	if (r->stage == STAGE_READING)
		read_request(r, now_ms);
	if (r->stage < STAGE_WAITING || r->stage == STAGE_OVER)
		return;
	struct unit *u = unit_find_consumer(units, r->name);
	if (u == NULL) {
		say_unknown(r, units);
		return;
	}
	if (r->stage != STAGE_WAITING && u != r->unit) {
		reply(r, REQUEST_GOES_ON, "a reload has changed the consumer; beginning again");
		probe_end(rs->probes, r->probe);
		r->probe = NULL;
		r->stage = STAGE_WAITING;
	}
	if (r->stage == STAGE_WAITING)
		begin_if_next(rs, r, u);
	if (r->stage == STAGE_PROBING)
		await_probe(r, u, now_ms);
	if (r->stage == STAGE_REPLACING)
		replace(r, u, now_ms);
}

/* ---- the list -------------------------------------------------------------------------------- */

static void accept_clients(struct restarts *rs, uint64_t now_ms)
{
	struct restart *r;
	int n, fd;
	LL_COUNT(rs->all, r, n);
	while (n++ < MOST_RESTARTS &&
		(fd = accept4(rs->listener, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK)) >= 0) {
		r = xcalloc(1, sizeof *r);
		*r = (struct restart){.fd = fd, .until_ms = now_ms + REQUEST_MS};
		LL_APPEND(rs->all, r);
	}
}

void restarts_add(struct restarts *rs, const char *consumer)
{
	struct restart *r = xcalloc(1, sizeof *r);
	*r = (struct restart){
		.fd = -1, .stage = STAGE_WAITING, .name = xstrdup(consumer), .is_at_once = true};
	LL_APPEND(rs->all, r);
}

char *restarts_take_change(struct restarts *rs, int *ret_fd)
{
	struct restart *r = rs->all;
	while (r != NULL && r->stage != STAGE_CHANGE)
		r = r->next;
	if (r == NULL)
		return NULL;
	r->stage = STAGE_OVER;
	*ret_fd = TAKE_FD(r->fd);
	return xstrdup(r->change);
}

bool restarts_has(const struct restarts *rs, const char *consumer)
{
	const struct restart *r = rs->all;
	while (r != NULL && (r->name == NULL || strcmp(r->name, consumer) != 0))
		r = r->next;
	return r != NULL;
}

static void restart_free(struct restarts *rs, struct restart *r)
{
	probe_end(rs->probes, r->probe);
	auto_fd(&r->fd);
	free(r->old_lives);
	free(r->name);
	free(r->change);
	free(r);
}

uint64_t restarts_step(struct restarts *rs, struct unit *units, uint64_t now_ms)
{
	if (rs->listener < 0)
		return UINT64_MAX;
	accept_clients(rs, now_ms);
	for (struct restart **link = &rs->all; *link != NULL;) {
		struct restart *r = *link;
		step(rs, r, units, now_ms);
		if (r->stage != STAGE_OVER) {
			link = &r->next;
			continue;
		}
		*link = r->next;
		restart_free(rs, r);
	}
	return now_ms + (rs->all != NULL ? STEP_EVERY_MS : ACCEPT_EVERY_MS);
}

void restarts_open(struct restarts *rs, const char *directory)
{
	rs->listener = request_listen(directory);
	if (rs->listener >= 0)
		rs->directory = xstrdup(directory);
	else
		log_event(L_WARNING, "control_failed", LS("directory", directory),
			LS("error", strerror(errno)),
			LS("next", "continuing, but inboxctl restart is not available"));
}

void restarts_close(struct restarts *rs)
{
	if (rs->listener < 0)
		return;
	AUTO(free) char *path = xasprintf("%s/" REQUEST_SOCKET, rs->directory);
	(void)unlink(path);
	(void)close(TAKE_FD(rs->listener));
	free(rs->directory);
	rs->directory = NULL;
	while (rs->all != NULL) {
		struct restart *r = rs->all;
		request_reply(r->fd, EX_UNAVAILABLE, "inboxd is stopping");
		rs->all = r->next;
		restart_free(rs, r);
	}
}
