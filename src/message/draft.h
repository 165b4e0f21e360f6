/* SPDX-License-Identifier: MIT */
/* Makes a message from command line options or from a JSON text, and prints one as such a text.
 * Pure.
 *
 * The text is {"exchange": "", "routing_key": "", "redelivered": false, "properties": {NAME:
 * VALUE}, "headers": {NAME: VALUE}, "body": TEXT} or, where the body is not text, "body_base64"; a
 * body that is an object or an array stands for its own text.  All members are optional.  If there
 * is a member "message" (as `inboxctl parked show --json` prints it), the message is that one. */
#ifndef INBOXD_MESSAGE_DRAFT_H
#define INBOXD_MESSAGE_DRAFT_H

#include "base/arena.h"
#include "base/err.h"
#include "message/message.h"
#include "message/props.h"

struct draft {
	struct message message; /* without properties; borrowed, like props */
	struct props props;     /* without headers */
	struct buf headers;     /* owned; in wire form */
	struct buf wire;        /* owned; of draft_message */
	struct arena memory;    /* owned; of what the functions here put into message and props */
	/* draft_json has failed at a text that is no JSON or has unknown members, as a body has. */
	bool looks_like_body;
};

void draft_done(struct draft *d);
static inline void auto_draft(struct draft *d)
{
	draft_done(d);
}

/* Sets a property; value is its text, of a number in decimal. */
enum rc draft_set(struct draft *d, enum prop p, struct bytes value, struct err *err) MUST_CHECK;
/* "NAME=VALUE" of a property by its AMQP name, - and _ alike. */
enum rc draft_property(struct draft *d, const char *assignment, struct err *err) MUST_CHECK;
/* "NAME=VALUE", "NAME:TYPE=VALUE" or "NAME:void" of a header.  If the part after the last colon is
 * not a type, it belongs to the name. */
enum rc draft_header(struct draft *d, const char *assignment, struct err *err) MUST_CHECK;

/* Takes a JSON object of properties by their AMQP names; `headers` is an object in it. */
enum rc draft_properties(struct draft *d, struct bytes json, struct err *err) MUST_CHECK;
/* Takes a whole message; RC_REJECT with what is wrong and where. */
enum rc draft_json(struct draft *d, struct bytes text, struct err *err) MUST_CHECK;

/* Puts the properties and headers of changes over those of d, which then borrows from changes. */
void draft_merge(struct draft *d, const struct draft *changes);

/* The message; valid until the draft changes. */
struct message draft_message(struct draft *d);

/* Appends a message as draft_json reads it, without its body if that is absent.  indent is put in
 * front of each line but the first; NULL: all in one line. */
void draft_print(struct buf *out, const struct message *m, const char *indent);

/* Appends properties and headers for people, one in a line.  Invisible characters are escaped. */
void draft_describe(struct buf *out, const struct message *m);

#endif
