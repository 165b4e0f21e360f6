/* SPDX-License-Identifier: MIT */
/* The thread that opens a connection. */
#include "consumer/broker/opening.h"

#include "base/buf.h"
#include "base/fd.h"
#include "base/log.h"

#include <errno.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <time.h>

struct opening {
	const struct config_consumer *config;
	struct opening_request request;
	int stop_fd, finished_fd;
	pthread_t thread;
	/* Only the thread uses these until finished_fd is readable. */
	enum rc rc;
	struct mq_conn *mq;
	struct mq_place place;
	struct mq_limit limit;
	bool is_declaring, has_limit;
	enum opening_single single;
	struct err err;
};

static enum rc declare(struct opening *o)
{
	const struct config_consumer *config = o->config;
	bool is_new;
	if (mq_ensure_queue(o->mq, config->queue, &config->topology, &is_new, &o->err) != RC_OK)
		return o->err.rc;
	if (is_new)
		mq_log_new_queue(config->queue, o->request.has_seen_queue);
	return mq_declare(o->mq, config->queue, &config->topology, &o->err);
}

static enum rc read_limit(struct opening *o)
{
	mq_limit_read(
		o->mq, &o->place, o->config, o->request.limit_past, o->stop_fd, &o->limit, &o->err);
	return mq_is_lost(o->mq) ? err_ctx(&o->err, "reading the delivery limit") : RC_OK;
}

/* A user who may only read gets no description from AMQP. */
static enum rc ask_for_single(struct opening *o)
{
	const struct config_consumer *config = o->config;
	AUTO(buf) struct buf queue = {0};
	if (config->broker->management == NULL ||
		mq_ask_management_for_queue(config->broker, config->queue, &queue, &o->err) !=
			RC_OK)
		(void)!mq_describe_queue(o->mq, config->queue, &queue, &o->err);
	if (mq_channel_ensure(o->mq, &o->err) != RC_OK) {
		o->single = mq_lacks_channels(o->mq) ? SINGLE_LACKS_CHANNELS : SINGLE_NOT_SEEN;
		return err_ctx(&o->err, "asking for a single active consumer");
	}
	o->single = mq_queue_is_single(buf_bytes(&queue)) ? SINGLE_SEEN : SINGLE_NOT_SEEN;
	return RC_OK;
}

static void *run(void *arg)
{
	struct opening *o = arg;
	const struct config_consumer *config = o->config;
	AUTO(free) char *name = xasprintf("inboxd %s", config->name);
	o->rc = mq_conn_open(
		config->broker, o->request.which, name, o->stop_fd, &o->mq, &o->place, &o->err);
	const bool is_open = o->rc == RC_OK;
	if (is_open && config->topology.declare) {
		o->rc = declare(o);
		o->is_declaring = o->rc != RC_OK;
	}
	/* Each connection asks, because the queue may have been replaced. */
	o->has_limit = o->rc == RC_OK && !config->stream &&
		(o->place.version != 3 || o->request.is_not_classic);
	if (o->has_limit)
		o->rc = read_limit(o);
	if (o->rc == RC_OK && o->request.asks_for_single)
		o->rc = ask_for_single(o);
	if (is_open && o->rc != RC_OK)
		mq_conn_close(o->mq, true);
	(void)eventfd_write(o->finished_fd, 1);
	return NULL;
}

struct opening *opening_begin(const struct config_consumer *config, struct opening_request request)
{
	struct opening *o = xcalloc(1, sizeof *o);
	o->config = config;
	o->request = request;
	o->stop_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	o->finished_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	const int error = o->stop_fd < 0 || o->finished_fd < 0
		? errno
		: pthread_create(&o->thread, NULL, run, o);
	if (error != 0)
		log_lack_and_exit("connecting to the broker", error);
	return o;
}

int opening_fd(const struct opening *o)
{
	return o->finished_fd;
}

const struct mq_limit *opening_limit(const struct opening *o)
{
	return o->has_limit ? &o->limit : NULL;
}

enum opening_single opening_single(const struct opening *o)
{
	return o->single;
}

static void opening_free(struct opening *o)
{
	(void)close(o->stop_fd);
	(void)close(o->finished_fd);
	free(o);
}

enum rc opening_end(struct opening *o, struct mq_conn **ret, struct mq_place *ret_place,
	bool *ret_is_declaring, struct err *err)
{
	(void)pthread_join(o->thread, NULL);
	enum rc rc = o->rc;
	*ret_place = o->place;
	*ret_is_declaring = o->is_declaring;
	if (rc == RC_OK)
		*ret = o->mq;
	else
		*err = o->err;
	opening_free(o);
	return rc;
}

bool opening_abandon(struct opening *o)
{
	struct timespec until;
	(void)eventfd_write(o->stop_fd, 1);
	(void)clock_gettime(CLOCK_REALTIME, &until);
	until.tv_sec++;
	if (pthread_timedjoin_np(o->thread, NULL, &until) != 0)
		return false;
	if (o->rc == RC_OK)
		mq_conn_close(o->mq, true);
	opening_free(o);
	return true;
}
