/* SPDX-License-Identifier: MIT */
/* Makes a dead letter of a failed message.  Pure. */
#ifndef INBOXD_MESSAGE_DEAD_LETTER_H
#define INBOXD_MESSAGE_DEAD_LETTER_H

#include "message/props.h"

/* The failed message.  Borrowed. */
struct dead_letter {
	struct bytes properties;                   /* as it was published, in wire form */
	struct bytes exchange, routing_key, queue; /* where it came from */
	struct bytes consumer, reason, detail;
	int64_t parked;
	uint32_t attempts;
	bool is_without_body; /* its body is too large to be sent */
	uint64_t body_size;
	uint64_t now_s; /* Unix time */
};

/* Largest size of the properties, in bytes.  The broker accepts less than a frame of 131072, and
 * adds headers when the dead letter leaves its queue. */
#define DEAD_LETTER_MAX (131072 - 4096)
#define DEAD_LETTER_DETAIL_MAX 8192

/* Appends the dead letter's properties in wire form.
 *
 * Properties and headers that mean nothing to a broker stay as they are, also the message id.  The
 * properties user_id, expiration and a reply_to for direct replies, which a broker would act on or
 * refuse, become the headers inboxd-user-id, inboxd-expiration and inboxd-reply-to.  Headers that
 * route, delay or count deaths get inboxd- in front of their name.  Headers in which a broker
 * counts deliveries are left out.  delivery_mode is 2.
 *
 * Added are inboxd-consumer, -parked-id, -reason, -detail (UTF-8 without NUL), -attempts, -queue,
 * -exchange, -routing-key, -failed-at, and -body-size if the body is not sent.  They replace the
 * same headers of an earlier dead letter, so that a dead letter of a dead letter is no larger.
 *
 * If all this is larger than DEAD_LETTER_MAX, the detail is cut first.  Then the largest headers of
 * the message are left out, and inboxd-headers-dropped counts them. */
void dead_letter_encode(const struct dead_letter *l, struct buf *out);

/* Returns whether a message is a dead letter of this consumer or queue.  *ret_sent_s is the Unix
 * time of its first dead letter, or 0 if that is not known. */
bool dead_letter_is_of(
	const struct props *p, const char *consumer, const char *queue, uint64_t *ret_sent_s);

#endif
