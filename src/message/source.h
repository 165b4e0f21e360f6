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
#include "message/body.h"
#include "message/message.h"
#include "message/props.h"

enum source_kind {
	SOURCE_PROPERTY, /* property:NAME; property:message_id is also written message_id */
	SOURCE_HEADER,   /* header:NAME */
	SOURCE_JSON,     /* json:/pointer; json: alone is the whole body; see message/pointer.h */
	SOURCE_ROUTING_KEY,
	SOURCE_BODY,
	SOURCE_CLOUDEVENTS, /* its two parts, with a NUL byte between them */
	SOURCE_SENT_BODY,
	SOURCE_DECODED_BODY,
	SOURCE_FIRST, /* first:A|B */
	/* Parts of a CloudEvent, either one absent or empty: SOURCE_MISSING.  Binary mode: headers
	 * cloudEvents:id, cloudEvents_id, ce-id, ce_id (any case) and the same of source;
	 * structured mode: members of the body, if its content type is
	 * application/cloudevents+json, or if it has a specversion and there are no such headers.
	 * Where a value stands in several places they must agree.  Where it stands in none, the
	 * headers id and source count if there is a header specversion. */
	SOURCE_EVENT_SOURCE,
	SOURCE_EVENT_ID,
};

struct source {
	enum source_kind kind;
	enum prop property;   /* PROP_COUNT unless SOURCE_PROPERTY */
	char *text;           /* owned; as source_parse reads it, the same for equal sources */
	const char *argument; /* within text: the header's name, the pointer */
	bool is_required;     /* required:SOURCE: a missing value is unusable */
	bool is_unique;       /* unique:correlation_id: the user says that it is fit for a key */
	bool is_nested;       /* its pointer leads into a string */
	/* Of cloudevents: specversion alone is not enough.  Stored keys and fingerprints were made
	 * of such messages as of those that are no events. */
	bool needs_label;
	struct source *choices; /* owned; of SOURCE_FIRST */
	size_t n_choices;
};

/* Compiles a source; RC_FATAL with what is wrong and what would be right. */
enum rc source_parse(const char *text, struct source *ret, struct err *err) MUST_CHECK;
void source_done(struct source *s);

/* Why a source may not be part of a key or a fingerprint; NULL: it may.  Static text that continues
 * a sentence after the source's name: "header:x-death " "is …". */
const char *source_unfit_for_key(const struct source *s);

/* Whether its value depends on the decoded body. */
bool source_needs_body(const struct source *s);
bool source_reads_routing_key(const struct source *s);

static inline bool source_is_body(const struct source *s)
{
	return s->kind == SOURCE_BODY || s->kind == SOURCE_SENT_BODY ||
		s->kind == SOURCE_DECODED_BODY;
}

/* A message with its properties and its body decoded once, and its JSON scanned once. */
struct source_message {
	const struct message *message;
	struct props props;
	bool has_props;         /* false: the property list is malformed */
	struct body body;
	struct bytes sent;      /* the body of message, unless that is a decoded copy */
	struct json_index json; /* a cache, which the first json: source fills */
};
void source_message_init(struct source_message *sm, const struct message *m);
/* Before any source; without it, the body counts as decoded.  Then body_done is due. */
void source_message_decode(struct source_message *sm, const struct body_rule *rule);

/* What a value is wanted for. */
enum source_use { SOURCE_AS_VALUE, SOURCE_AS_KEY, SOURCE_AS_FINGERPRINT };

enum source_result {
	SOURCE_PRESENT,
	SOURCE_MISSING,  /* absent, JSON null, AMQP void; for keys empty counts as missing too */
	SOURCE_UNUSABLE, /* the body is not JSON, its encoding unknown, the header a table, … */
	/* Only for fingerprints: an array or object, in the form of message/canonical.h. */
	SOURCE_STRUCTURE,
	/* Only of pointer_get: the JSON has another shape than the pointer expects. */
	SOURCE_MISSHAPEN,
};

/* Appends the value's text to out if the result is SOURCE_PRESENT; err says why it is
 * SOURCE_UNUSABLE.  JSON arrays and objects are given as they are written; for keys they are
 * unusable, because the same content can be written in many ways.  JSON of a wrong shape makes a
 * value unusable.  For keys and fingerprints it is missing, as in those that are stored. */
enum source_result source_get(const struct source *s, const struct source_message *sm,
	enum source_use use, struct buf *out, struct err *err);

/* The value of a source for which source_is_body, borrowed; SOURCE_UNUSABLE if it is too large to
 * be in memory, or cannot be decoded.  `body` is as it was sent; but as a value it is taken out of
 * a section of AMQP 1.0. */
enum source_result source_body(enum source_kind kind, const struct source_message *sm,
	enum source_use use, struct bytes *ret, struct err *err);

#endif
