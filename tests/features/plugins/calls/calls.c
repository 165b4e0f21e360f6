/* SPDX-License-Identifier: MIT */
/* Each call makes the file GATE.N, waits for the file GATE, and ends as its message says. */
#include <inboxd/plugin.h>

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

struct call {
	struct inboxd_ticket *ticket;
	char gate[4096], end[16];
	int n;
};

static void *make(void *arg)
{
	const struct call *c = arg;
	char mark[sizeof c->gate + 16];
	(void)snprintf(mark, sizeof mark, "%s.%d", c->gate, c->n);
	FILE *file = fopen(mark, "we");
	if (file != NULL)
		(void)fclose(file);
	while (access(c->gate, F_OK) != 0)
		(void)usleep(10000);
	inboxd_complete(c->ticket);
	return NULL;
}

static int finish(inboxd_context *in, struct call *c)
{
	const int result = strcmp(c->end, "reject") == 0 ? inboxd_reject(in, "refused")
		: strcmp(c->end, "unknown") == 0         ? inboxd_unknown(in, "no answer")
							 : inboxd_set_result(in, c->n);
	free(c);
	return result;
}

static int perform(inboxd_context *in)
{
	inboxd_node body = inboxd_body(in);
	struct call *c = calloc(1, sizeof *c);
	pthread_t thread;
	if (c == NULL)
		abort();
	(void)snprintf(c->gate, sizeof c->gate, "%s", inboxd_string(body, "gate"));
	(void)snprintf(c->end, sizeof c->end, "%s", inboxd_string(body, "end"));
	c->n = (int)inboxd_int(body, "n");
	c->ticket = inboxd_defer(in, c);
	if (c->ticket == NULL) {
		(void)make(c);
		return finish(in, c);
	}
	if (pthread_create(&thread, NULL, make, c) != 0)
		abort();
	return pthread_detach(thread);
}

static int collect(inboxd_context *in)
{
	return finish(in, inboxd_deferred(in));
}

static int handle(inboxd_context *in)
{
	return inboxd_queue(
		in, "INSERT INTO booked VALUES ($1, $2)", inboxd_key(in), inboxd_result(in));
}

INBOXD_PLUGIN(.handle = handle, .perform = perform, .collect = collect)
