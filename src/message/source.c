/* SPDX-License-Identifier: MIT */
/* Reads the text of a source.  source_table.c finds its value in a message. */
#include "message/source.h"

#include "base/fd.h"
#include "base/nearest.h"

#include <stdlib.h>
#include <strings.h>

#define COUNT(a) (sizeof(a) / sizeof(a)[0])

/* ---- names ----------------------------------------------------------------------- */

/* Names that people may expect to be sources. */
static const struct {
	const char *name, *why;
} mistakes[] = {
	{"delivery_tag",
		"delivery_tag is no source: it is a new number at each delivery and after each "
		"reconnect, so it cannot tell a message from its copy"},
	{"redelivered",
		"redelivered is no source: it tells how this copy came, not which message it is"},
	{"property:delivery_tag",
		"delivery_tag is not a property but a number of the delivery, new each "
		"time, so it cannot tell a message from its copy"},
	{"property:redelivered",
		"redelivered is not a property but a mark of this delivery; it does not "
		"tell which message it is"},
	{"property:headers", "headers are a table: take one of them with header:NAME"},
	{"headers", "headers are a table: take one of them with header:NAME"},
	{"exchange", "exchange is no source: it is the same for all messages of a publisher"},
	{"property:routing_key", "the routing key is not a property: write routing_key"},
	{"property:body", "the body is not a property: write body"},
};

#define HINT_KINDS                                                                               \
	"a source is message_id, header:NAME, json:/pointer, property:NAME, routing_key, body, " \
	"cloudevents, msgpack:/pointer or protobuf:NUMBER:TYPE"

static enum rc unknown_property(const char *name, struct err *err)
{
	const char *near = nearest_name(bytes_str(name), prop_names, PROP_COUNT);
	if (near != NULL && near != prop_names[PROP_HEADERS])
		return err_set(err, RC_FATAL,
			"AMQP messages have no property \"%s\"; did you mean property:%s?", name,
			near);
	return err_set(err, RC_FATAL,
		"AMQP messages have no property \"%s\"; a publisher's own values are headers: "
		"header:%s",
		name, name);
}

static enum rc unknown_source(const char *text, struct bytes word, struct err *err)
{
	if (*text == '\0')
		return err_set(err, RC_FATAL, "empty; " HINT_KINDS);
	if (prop_by_name(bytes_str(text)) != PROP_COUNT)
		return err_set(err, RC_FATAL, "\"%s\" is no source; did you mean property:%s?",
			text, text);
	AUTO(free) const char **names = xcalloc(n_source_types, sizeof *names);
	for (size_t i = 0; i < n_source_types; i++)
		names[i] = source_types[i].name;
	const char *near = *text != '/' ? nearest_name(word, names, n_source_types) : NULL;
	if (near != NULL)
		return err_set(err, RC_FATAL, "\"%s\" is no source; did you mean %s%s?", text, near,
			near[strlen(near) - 1] == ':' ? text + word.size : "");
	if (*text == '/' || strpbrk(text, ": ") == NULL) /* the name of a field, probably */
		return err_set(err, RC_FATAL, "\"%s\" is no source; did you mean json:/%s?", text,
			text + (*text == '/'));
	return err_set(err, RC_FATAL, "\"%s\" is no source; " HINT_KINDS, text);
}

static enum rc parse_choice(const char *text, struct source *first, struct err *err)
{
	struct source *s = &first->choices[first->n_choices];
	if (source_parse(text, s, err) != RC_OK)
		return RC_FATAL;
	first->n_choices++;
	first->type.flags |=
		s->type.flags & (SOURCE_NEEDS_BODY | SOURCE_NEEDS_ROUTING_KEY | SOURCE_HAS_PAIR);
	if (source_has(s, SOURCE_IS_BODY) || s->is_required)
		return err_set(err, RC_FATAL, "%s cannot stand behind first:", text);
	return RC_OK;
}

/* list: "A|B". */
static enum rc parse_first(struct source s, const char *list, struct source *ret, struct err *err)
{
	enum { MOST_CHOICES = 16 };
	AUTO(free) char *copy = xstrdup(list);
	AUTO(buf) struct buf text = {0};
	enum rc rc = RC_OK;
	if (strchr(list, '|') == NULL)
		return err_set(err, RC_FATAL,
			"first: needs several sources, as in first:json:/after/id|json:/before/id");
	s.choices = xcalloc(MOST_CHOICES, sizeof *s.choices);
	for (char *rest = copy; rest != NULL && rc == RC_OK;) {
		char *choice = strsep(&rest, "|");
		choice += strspn(choice, " ");
		for (char *end = strchr(choice, '\0'); end > choice && end[-1] == ' ';)
			*--end = '\0';
		rc = s.n_choices < MOST_CHOICES
			? parse_choice(choice, &s, err)
			: err_set(err, RC_FATAL, "first: takes at most %d sources", MOST_CHOICES);
	}
	if (rc != RC_OK) {
		source_done(&s);
		return rc;
	}
	for (size_t i = 0; i < s.n_choices; i++) {
		buf_addf(&text, "%s%s", i == 0 ? s.type.name : "|", s.choices[i].text);
		s.choices[i].needs_presence = i + 1 < s.n_choices;
	}
	s.argument = s.text = xstrdup(buf_str(&text));
	*ret = s;
	return RC_OK;
}

/* The word only ends a warning, so the text of a key's rule must not change with it. */
static bool drop_implicit(char *text)
{
	static const char word[] = "implicit_";
	char *type = strrchr(text, ':');
	if (!bytes_match(bytes_str(text), "protobuf:*") || strncmp(++type, word, strlen(word)) != 0)
		return false;
	memmove(type, type + strlen(word), strlen(type) - strlen(word) + 1);
	return true;
}

static enum rc parse_plain(const char *text, struct source *ret, struct err *err)
{
	struct source s = {.property = PROP_COUNT};
	size_t i = 0;
	for (size_t k = 0; k < COUNT(mistakes); k++)
		if (strcasecmp(text, mistakes[k].name) == 0)
			return err_set(err, RC_FATAL, "%s", mistakes[k].why);
	if (strcmp(text, "property:message_id") == 0)
		text = "message_id"; /* one source has one text */
	struct bytes word = bytes_of(text, strcspn(text, ":"));
	word.size += text[word.size] == ':';
	while (i < n_source_types && !bytes_equal(word, bytes_str(source_types[i].name)))
		i++;
	if (i == n_source_types)
		return unknown_source(text, word, err);
	s.type = source_types[i];
	const char *argument = text + word.size;
	if (s.type.takes == TAKES_SOURCES)
		return parse_first(s, argument, ret, err);
	const char *why = s.type.argument_error != NULL ? s.type.argument_error(argument) : NULL;
	if (why != NULL)
		return err_set(err, RC_FATAL, "%s: %s", text, why);
	if (s.type.takes == TAKES_HEADER && *argument == '\0')
		return err_set(err, RC_FATAL, "header: needs a name, as in header:x-order-id");
	if (s.type.takes == TAKES_HEADER && strlen(argument) > 255)
		return err_set(err, RC_FATAL, "header:%s: AMQP header names have at most 255 bytes",
			argument);
	if (s.type.takes == TAKES_PROPERTY)
		s.property = prop_by_name(bytes_str(strchr(text, ':') != NULL ? argument : text));
	if (s.type.takes == TAKES_PROPERTY && s.property == PROP_COUNT)
		return unknown_property(argument, err);
	s.text = xstrdup(text);
	s.means_zero = drop_implicit(s.text);
	s.argument = s.text + word.size;
	s.is_nested = s.type.takes == TAKES_POINTER && source_json_is_nested(argument);
	*ret = s;
	return RC_OK;
}

static void put_in_front(struct source *s, const char *prefix)
{
	char *text = xasprintf("%s%s", prefix, s->text);
	s->argument = text + strlen(prefix) + (s->argument - s->text);
	free(s->text);
	s->text = text;
}

/* What follows the prefix; NULL: the text does not begin with it. */
static const char *behind(const char *text, const char *prefix)
{
	const size_t n = strlen(prefix);
	return strncmp(text, prefix, n) == 0 ? text + n + strspn(text + n, " ") : NULL;
}

enum rc source_parse(const char *text, struct source *ret, struct err *err)
{
	const char *required = behind(text, "required:");
	const char *unique = behind(required != NULL ? required : text, "unique:");
	if (unique != NULL && strcmp(unique, "correlation_id") != 0 &&
		strcmp(unique, "property:correlation_id") != 0)
		return err_set(err, RC_FATAL, "unique: is only needed for correlation_id");
	text = unique != NULL ? "property:correlation_id" : required != NULL ? required : text;
	if (parse_plain(text, ret, err) != RC_OK)
		return RC_FATAL;
	ret->is_unique = unique != NULL;
	ret->is_required = ret->needs_presence = required != NULL;
	if (ret->n_choices != 0)
		ret->choices[ret->n_choices - 1].needs_presence = ret->is_required;
	if (ret->is_unique)
		put_in_front(ret, "unique:");
	if (ret->is_required)
		put_in_front(ret, "required:");
	return RC_OK;
}

void source_done(struct source *s)
{
	if (s == NULL)
		return;
	for (size_t i = 0; i < s->n_choices; i++)
		source_done(&s->choices[i]);
	free(s->choices);
	free(s->text);
	*s = (struct source){.property = PROP_COUNT};
}

/* ---- absent fields of Protobuf --------------------------------------------------- */

bool source_assumes_zero(const struct source *s)
{
	if (s->n_choices != 0)
		s = &s->choices[s->n_choices - 1];
	const char *value = source_protobuf_default(s);
	return value != NULL && *value != '\0' && !s->needs_presence && !s->means_zero;
}

bool source_differs_from_0_4(const struct source *s, enum source_use use)
{
	for (size_t i = 0; i + 1 < s->n_choices; i++) {
		const char *value = source_protobuf_default(&s->choices[i]);
		if (value != NULL && (*value != '\0' || use != SOURCE_AS_KEY))
			return true;
	}
	return false;
}

/* ---- fit for a key? -------------------------------------------------------------- */

#define BY_BROKER "is written by the broker and changes from delivery to delivery"
#define BY_ROUTE "is written by the brokers on the way and changes when a message takes another one"
#define BY_CONVERSATION                                                                   \
	"is shared by all messages of one conversation (a request, its replies and what " \
	"follows); if each message of this queue has its own, write unique:correlation_id"
#define BY_CLOCK "is a time: a copy sent again has another one, and many messages share it"

/* x-stream-offset is fit: each message of a stream has its own, at every delivery. */
static const struct {
	const char *header, *why;
} unfit_headers[] = {
	{"x-death", BY_BROKER},
	{"x-first-death-*", BY_BROKER},
	{"x-last-death-*", BY_BROKER},
	{"x-delivery-count", BY_BROKER},
	{"x-acquired-count", BY_BROKER},
	{"x-received-from", BY_ROUTE},
	{"x-shovelled*", BY_ROUTE},
	{"x-routed-by", BY_ROUTE},
	{"timestamp_in_ms", BY_CLOCK},
	{"x-opt-rabbitmq-received-time", BY_CLOCK},
};

static const char *const unfit_properties[PROP_COUNT] = {
	[PROP_TIMESTAMP] = BY_CLOCK,
	[PROP_CORRELATION_ID] = (BY_CONVERSATION),
	[PROP_DELIVERY_MODE] = "says how a message is stored, not which one it is",
	[PROP_PRIORITY] = "says how urgent a message is, not which one it is",
	[PROP_EXPIRATION] = "is taken away by the broker when it dead-letters a message",
};

const char *source_unfit_for_key(const struct source *s)
{
	for (size_t i = 0; s->type.takes == TAKES_HEADER && i < COUNT(unfit_headers); i++)
		if (bytes_match(bytes_str(s->argument), unfit_headers[i].header))
			return unfit_headers[i].why;
	for (size_t i = 0; i < s->n_choices; i++)
		if (source_unfit_for_key(&s->choices[i]) != NULL)
			return source_unfit_for_key(&s->choices[i]);
	return s->type.takes == TAKES_PROPERTY && !s->is_unique ? unfit_properties[s->property]
								: NULL;
}
