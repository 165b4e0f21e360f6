/* SPDX-License-Identifier: MIT */
/* Reads bodies that were sent by AMQP 1.0.  RabbitMQ delivers a single data section as a plain
 * body.  Any other body stays encoded, and its message gets the type "amqp-1.0".  Other sections,
 * such as a footer, are skipped. */
#ifndef INBOXD_MESSAGE_AMQP1_H
#define INBOXD_MESSAGE_AMQP1_H

#include "base/buf.h"

/* Returns whether the body is one section with text or binary data; *ret then points to the
 * data. */
bool amqp1_content(struct bytes body, struct bytes *ret);
/* Appends the values if the body is one or more text or binary sections, or else returns false. */
bool amqp1_join(struct bytes body, struct buf *out);

#endif
