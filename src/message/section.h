/* SPDX-License-Identifier: MIT */
/* Bodies that were sent by AMQP 1.0.  Pure.
 *
 * RabbitMQ hands a single data section on as a plain body.  Any other body stays encoded, and the
 * message gets the type "amqp-1.0".  Sections beside the body, such as a footer, are skipped. */
#ifndef INBOXD_MESSAGE_SECTION_H
#define INBOXD_MESSAGE_SECTION_H

#include "base/buf.h"

/* Whether the body is one section with a text or a binary value.  ret lies within the body. */
bool section_content(struct bytes body, struct bytes *ret);
/* Whether it is one or more such sections.  If so, their values are appended. */
bool section_join(struct bytes body, struct buf *out);

#endif
