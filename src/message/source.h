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
#include "message/items.h"
#include "message/message.h"
#include "message/props.h"

/* What a value is wanted for. */
enum source_use {
	SOURCE_AS_VALUE,
	SOURCE_AS_KEY,
	SOURCE_AS_FINGERPRINT,
	SOURCE_AS_TYPED, /* It is like a value, but SOURCE_PRESENT then stands only for a string. */
};

enum source_result {
	SOURCE_PRESENT,
	SOURCE_MISSING,  /* absent, JSON null, AMQP void; for keys empty counts as missing too */
	SOURCE_UNUSABLE, /* the body is not JSON, its encoding unknown, the header a table, … */
	/* An array or object: for fingerprints in the form of message/canonical_json.h, and for
	 * SOURCE_AS_TYPED as JSON. */
	SOURCE_STRUCTURE,
	/* Only of source_json_get: the JSON has another shape than the pointer expects. */
	SOURCE_MISSHAPEN,
	/* Only for SOURCE_AS_TYPED: */
	SOURCE_NUMBER,
	SOURCE_BOOL,
	SOURCE_BYTES,
};

/* Returns the result for a value that is present, and of this kind. */
static inline enum source_result source_found(enum source_use use, enum source_result kind)
{
	return use == SOURCE_AS_TYPED ? kind : SOURCE_PRESENT;
}

/* What other files need to know about a type of source. */
enum source_flag {
	SOURCE_NEEDS_BODY = 1,        /* The value depends on the decoded body. */
	SOURCE_NEEDS_ROUTING_KEY = 2, /* The value depends on exchange or routing key. */
	SOURCE_NEEDS_NO_PROPS = 4,    /* A malformed property list does not affect the value. */
	SOURCE_IS_TOPIC = 8,          /* The names of routes are topic patterns for the value. */
	SOURCE_IS_PAIR = 16,          /* The source has two values: see `part` in struct source. */
	SOURCE_IS_BODY = 32,          /* The value is a whole body, and a key holds its hash. */
	SOURCE_IS_AS_SENT = 64,       /* The option body.decode does not change this body. */
	/* Handlers get this body without AMQP 1.0 sections.  Fingerprints also hash it decoded. */
	SOURCE_IS_CONTENT = 128,
	SOURCE_HAS_PAIR = 256, /* It is a pair, or one of its choices is. */
};

struct source;
struct source_message;

/* A row of the table of sources. */
struct source_type {
	const char *name; /* The name ends with a colon if an argument follows. */
	/* Appends the value.  source_get handles `required:`, and restores out after a failure. */
	enum source_result (*read)(const struct source *s, const struct source_message *sm,
		enum source_use use, struct buf *out, struct err *err);
	unsigned flags;
	enum {
		TAKES_NOTHING,
		TAKES_PROPERTY,
		TAKES_HEADER,
		TAKES_POINTER,
		TAKES_SOURCES,
		TAKES_PATH
	} takes;
	/* Returns what is wrong with a pointer or a path, or NULL. */
	const char *(*argument_error)(const char *argument);
};
extern const struct source_type source_types[];
extern const size_t n_source_types;

struct source {
	struct source_type type; /* `first:` also has the needs of its choices among its flags. */
	enum prop property;      /* PROP_COUNT unless TAKES_PROPERTY */
	char *text;              /* owned; as source_parse reads it, the same for equal sources */
	const char *argument;    /* within text: the header's name, the pointer */
	bool is_required;        /* required:SOURCE: a missing value is unusable */
	bool is_unique;          /* unique:correlation_id: the user says that it is fit for a key */
	/* A Protobuf field that is absent is missing, and not zero: see source_assumes_zero. */
	bool needs_presence;
	bool means_zero; /* protobuf:1:implicit_int64; its text has the plain type. */
	bool is_nested;  /* its pointer leads into a string */
	/* Of cloudevents: specversion alone is not enough.  Stored keys and fingerprints were made
	 * of such messages as of those that are no events. */
	bool needs_label;
	struct source *choices; /* owned; of first: */
	size_t n_choices;
	/* A pair gives both values with a NUL byte between them, unless a copy selects one here. */
	enum { PAIR_BOTH, PAIR_FIRST, PAIR_SECOND } part;
};

/* These are the compiled sources body, sent_body and decoded_body, without a text. */
extern const struct source source_of_body, source_of_sent_body, source_of_decoded_body;

/* Compiles a source; RC_FATAL with what is wrong and what would be right. */
enum rc source_parse(const char *text, struct source *ret, struct err *err) MUST_CHECK;
void source_done(struct source *s);

/* Why a source may not be part of a key or a fingerprint; NULL: it may.  Static text that continues
 * a sentence after the source's name: "header:x-death " "is …". */
const char *source_unfit_for_key(const struct source *s);

/* Returns whether an absent Protobuf field gives 0 or false, although the user has not said so. */
bool source_assumes_zero(const struct source *s);

/* Returns whether `first:` may go on after an absent Protobuf field, where 0.4.0 stopped with a
 * zero or, unless it made a key, with an empty string. */
bool source_differs_from_0_4(const struct source *s, enum source_use use);

static inline bool source_has(const struct source *s, enum source_flag flag)
{
	return (s->type.flags & flag) != 0;
}

static inline bool source_reads_routing_key(const struct source *s)
{
	return source_has(s, SOURCE_NEEDS_ROUTING_KEY);
}

/* What sources have found in a message so far.  The value of each item is absent until it is
 * needed, and stays so if the message has none that is well-formed. */
struct source_index {
	struct arena *memory;
	struct message_item json, msgpack, headers_by_name, headers_in_order;
	struct bytes binary; /* the body without a conversion of its character set */
};

/* A message with its properties and its body decoded once, and its JSON scanned once. */
struct source_message {
	const struct message *message;
	struct props props;
	bool has_props; /* false: the property list is malformed */
	struct body body;
	struct body_rule rule;                 /* by which the body was decoded */
	const struct source_message *original; /* of a decoded copy, or NULL */
	struct json_index json;                /* a cache, which the first json: source fills */
	struct source_index *index; /* NULL, unless source_message_indexed has made this copy */
};
/* Returns the choice of `first:` that gives a key its value, or NULL. */
const struct source *source_choice(const struct source *s, const struct source_message *sm);

void source_message_init(struct source_message *sm, const struct message *m);
/* Before any source; without it, the body counts as decoded.  Then body_done is due. */
void source_message_decode(struct source_message *sm, const struct body_rule *rule);

/* Returns a copy from which many values can be read: the time for one does not depend on the size
 * of the message.  The copy borrows from sm, and grows in `memory`. */
const struct source_message *source_message_indexed(
	const struct source_message *sm, struct arena *memory);

/* Like props_header. */
bool source_header(const struct source_message *sm, struct bytes name, struct field *ret);
/* Returns false if there are not so many headers. */
bool source_header_at(const struct source_message *sm, size_t i, struct field *ret);

/* Holds a message as if its publisher had sent the decoded body. */
struct decoded {
	struct source_message view;
	struct message message;
	struct buf properties;
};

/* Returns sm unless its body was decoded.  Otherwise it returns a copy with the decoded body and
 * matching properties.  The copy borrows from sm, and replaces *ret, which may be NULL. */
const struct source_message *decoded_of(const struct source_message *sm, struct decoded **ret);
void decoded_free(struct decoded *d);

/* Appends the value's text to out if the result is SOURCE_PRESENT; err says why it is
 * SOURCE_UNUSABLE.  JSON arrays and objects are given as they are written; for keys they are
 * unusable, because the same content can be written in many ways.  JSON of a wrong shape makes a
 * value unusable.  For keys and fingerprints it is missing, as in those that are stored. */
enum source_result source_get(const struct source *s, const struct source_message *sm,
	enum source_use use, struct buf *out, struct err *err);

/* The value of a source with SOURCE_IS_BODY, borrowed; SOURCE_UNUSABLE if it is too large to
 * be in memory, or cannot be decoded. */
enum source_result source_body(const struct source *s, const struct source_message *sm,
	struct bytes *ret, struct err *err);

/* Returns what is wrong with the pointer of a `json:` source, or NULL. */
const char *source_json_error(const char *pointer);
bool source_json_is_nested(const char *pointer);
/* Puts the first token of a pointer into *ret, and returns the rest of the pointer.  That begins
 * with "~" if the pointer leads into a string. */
const char *source_pointer_token(const char *pointer, struct buf *ret);
/* Returns a hint for invalid JSON that may be in another encoding than the message names. */
const char *source_json_hint(const struct source_message *sm, struct bytes text);
/* Reads a `json:` source from the decoded body.  err also explains SOURCE_MISSHAPEN. */
enum source_result source_json_get(const struct source *s, const struct source_message *sm,
	struct bytes text, enum source_use use, struct buf *out, struct err *err);

/* These do the same for `msgpack:` and `protobuf:`. */
enum source_result source_msgpack_get(const struct source *s, const struct source_message *sm,
	struct bytes body, enum source_use use, struct buf *out, struct err *err);
const char *source_protobuf_error(const char *argument);
/* Returns the text of an absent field, or NULL if it is missing or the source is another one. */
const char *source_protobuf_default(const struct source *s);
enum source_result source_protobuf_get(const struct source *s, struct bytes body,
	enum source_use use, struct buf *out, struct err *err);

#endif
