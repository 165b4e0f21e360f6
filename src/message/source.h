/* SPDX-License-Identifier: MIT */
/* A source names one value of a message, in the same way for `key`, `fingerprint`, the parameters
 * of the handler sql, and `get` of all handlers.  Pure.
 *
 * The text of a value: strings and byte arrays as they are, true and false, integers in decimal,
 * numbers in JSON as they are written.  So the header 42 and the JSON values 42 and "42" have the
 * same text, while 42.0 and 4.2e1 have others. */
#ifndef INBOXD_MESSAGE_SOURCE_H
#define INBOXD_MESSAGE_SOURCE_H

#include "base/err.h"
#include "base/json.h"
#include "message/message.h"
#include "message/props.h"

enum source_kind {
	SOURCE_PROPERTY, /* property:NAME; property:message_id is also written message_id */
	SOURCE_HEADER,   /* header:NAME */
	SOURCE_JSON,     /* json:/pointer; json: alone is the whole body */
	SOURCE_ROUTING_KEY,
	SOURCE_BODY,
	SOURCE_CLOUDEVENTS, /* its two parts, with a NUL byte between them */
	/* Parts of a CloudEvent, either one absent or empty: SOURCE_MISSING.  Binary mode: headers
	 * cloudEvents:id, cloudEvents_id, ce-id, ce_id (any case) and the same of source;
	 * structured mode: content type application/cloudevents+json, members of the body.  Where a
	 * value stands in several places they must agree. */
	SOURCE_EVENT_SOURCE,
	SOURCE_EVENT_ID,
};

struct source {
	enum source_kind kind;
	enum prop property;   /* PROP_COUNT unless SOURCE_PROPERTY */
	char *text;           /* owned; as source_parse reads it, the same for equal sources */
	const char *argument; /* within text: the header's name, the pointer */
};

/* Compiles a source; RC_FATAL with what is wrong and what would be right. */
enum rc source_parse(const char *text, struct source *ret, struct err *err) MUST_CHECK;
void source_done(struct source *s);

/* Why a source may not be part of a key or a fingerprint; NULL: it may.  Static text that continues
 * a sentence after the source's name: "header:x-death " "is …". */
const char *source_unfit_for_key(const struct source *s);

/* A message with its properties decoded once, and its JSON scanned once. */
struct source_message {
	const struct message *message;
	struct props props;
	bool has_props;         /* false: the property list is malformed */
	struct json_index json; /* a cache, which the first json: source fills */
};
void source_message_init(struct source_message *sm, const struct message *m);

enum source_result {
	SOURCE_PRESENT,
	SOURCE_MISSING,  /* absent, JSON null, AMQP void; for keys empty counts as missing too */
	SOURCE_UNUSABLE, /* the body is not JSON, its encoding unknown, the header a table, … */
};

/* Appends the value's text to out if the result is SOURCE_PRESENT; err says why it is
 * SOURCE_UNUSABLE.  JSON arrays and objects are given as they are written; for keys and
 * fingerprints (scalars_only) they are unusable, because the same content can be written in many
 * ways. */
enum source_result source_get(const struct source *s, const struct source_message *sm,
	bool scalars_only, struct buf *out, struct err *err);

/* Whether the broker says that the body is still encoded as AMQP 1.0.  Sources then read the text
 * or binary value in it; only `body` in keys and fingerprints takes the body as it came. */
bool source_is_amqp1(const struct source_message *sm);

/* The whole body, borrowed; SOURCE_UNUSABLE if it is too large to be in memory. */
enum source_result source_body(const struct source_message *sm, struct bytes *ret, struct err *err);

#endif
