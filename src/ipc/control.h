/* SPDX-License-Identifier: MIT */
/* What the supervisor tells a consumer: datagrams over a pair of sockets (SOCK_SEQPACKET and
 * SOCK_NONBLOCK), one of them with a descriptor.  Both ends are the same program, so the struct is
 * sent as it is. */
#ifndef INBOXD_IPC_CONTROL_H
#define INBOXD_IPC_CONTROL_H

#include "base/err.h"

#include <stdbool.h>
#include <stdint.h>

enum control_kind {
	CONTROL_WORKER = 1, /* a worker was started; its channel comes with it */
	CONTROL_GONE,       /* that worker is reaped; its crash report may come with it */
	CONTROL_DRAIN,      /* stop taking, finish what runs, give the rest back, exit */
	CONTROL_REPLACE,    /* end that worker when it is free; answered by struct control_answer */
	CONTROL_SPARE,      /* end that worker when it is free, or if it was never ready */
	CONTROL_TRY,        /* a reload has kept the consumer: an open breaker tries at once */
};

struct control {
	uint32_t kind;
	uint32_t index; /* of the worker, from 0 */
	uint32_t life;  /* which life of that worker */
	int32_t status;      /* CONTROL_GONE: as from waitid: exit code or signal */
	uint8_t was_killed;  /* by a signal */
	uint8_t timed_out;   /* by us, because its handler took too long */
	uint8_t over_memory; /* it held more than it may, then or when we killed it for that */
	uint8_t handler_ran; /* a handler had been started for what it had not answered for */
	uint64_t running_tag; /* see STATS_running_tag */
	uint64_t timeout_ms;  /* of CONTROL_DRAIN, or of the handler of CONTROL_GONE */
};

/* How far the replacement of a worker is.  The supervisor repeats CONTROL_REPLACE to learn that. */
enum control_progress {
	CONTROL_WAITING,   /* for a worker to get ready, or to end */
	CONTROL_BUSY,      /* the old one has a task */
	CONTROL_REPLACED,  /* a later one has become ready */
	CONTROL_FAILED,    /* a later one has said why it cannot work */
	CONTROL_NO_BROKER, /* no worker gets ready before the broker was reached once */
};

struct control_answer {
	uint32_t index, life; /* of the question */
	uint32_t progress;
	char trouble[512];
};

/* Neither waits.  False: nothing was sent, or there is no answer. */
bool control_send_answer(int socket, const struct control_answer *a);
bool control_receive_answer(int socket, struct control_answer *ret);

/* fd < 0: none goes with it.  The peer gets a copy. */
enum rc control_send(int socket, const struct control *c, int fd, struct err *err) MUST_CHECK;
/* 1: *ret is set, *ret_fd a descriptor or -1; 0: nothing there; -1: the peer is gone. */
int control_receive(int socket, struct control *ret, int *ret_fd);

#endif
