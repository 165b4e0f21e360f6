/* SPDX-License-Identifier: MIT */
/* Turns the status codes of rabbitmq-c into errors. */
#include "mq/internal.h"

#include <errno.h>
#include <string.h>

enum rc mq_explain(const struct mq_conn *c, int status, struct err *err)
{
	int error = errno;
	switch (status) {
	case AMQP_STATUS_HEARTBEAT_TIMEOUT:
		return err_set(err, RC_UNAVAILABLE,
			"nothing from the broker for %u s (two heartbeats)", 2 * c->heartbeat_s);
	case AMQP_STATUS_CONNECTION_CLOSED:
	case AMQP_STATUS_SOCKET_CLOSED:
		return err_set(err, RC_UNAVAILABLE, "the broker closed the socket");
	case AMQP_STATUS_TIMEOUT:
		return err_set(err, RC_UNAVAILABLE, "no answer in time");
	case AMQP_STATUS_SOCKET_ERROR:
	case AMQP_STATUS_TCP_ERROR:
		return err_set(err, RC_UNAVAILABLE, "socket: %s",
			error != 0 ? strerror(error) : "unknown error");
	case AMQP_STATUS_BAD_AMQP_DATA:
	case AMQP_STATUS_UNKNOWN_CLASS:
	case AMQP_STATUS_UNKNOWN_METHOD:
	case AMQP_STATUS_WRONG_METHOD:
		return err_set(err, RC_UNAVAILABLE,
			"the received data is not AMQP 0-9-1 as expected: %s",
			amqp_error_string2(status));
	default:
		if (c->is_tls && status <= AMQP_STATUS_SSL_ERROR)
			return mq_tls_failed(&c->tls, amqp_error_string2(status), error, err);
		return err_set(err, RC_UNAVAILABLE, "%s", amqp_error_string2(status));
	}
}

enum rc mq_lost(struct mq_conn *c, int status, struct err *err)
{
	c->is_lost = true;
	return mq_explain(c, status, err);
}
