/* SPDX-License-Identifier: MIT */
/* Finds consumers that would take each other's messages because they share a queue. */
#include "check/check.h"

#include "base/fd.h"
#include "config/yaml.h"
#include "mq/uri.h"

#include <strings.h>

static const char *plain_host(const char *host)
{
	return strcmp(host, "127.0.0.1") == 0 || strcmp(host, "::1") == 0 ? "localhost" : host;
}

/* Returns whether two URIs name the same virtual host.  Another check reports invalid URIs. */
static bool is_same_vhost(const struct config_broker *a, const char *a_text,
	const struct config_broker *b, const char *b_text)
{
	struct mq_uri x, y;
	struct err ignored;
	bool is_same = mq_uri_parse(a_text, &x, &ignored) == RC_OK &&
		mq_uri_parse(b_text, &y, &ignored) == RC_OK && x.port == y.port &&
		strcasecmp(plain_host(x.host), plain_host(y.host)) == 0 &&
		strcmp(a->vhost != NULL ? a->vhost : x.vhost,
			b->vhost != NULL ? b->vhost : y.vhost) == 0;
	explicit_bzero(&x, sizeof x);
	explicit_bzero(&y, sizeof y);
	return is_same;
}

static bool have_one_queue(const struct config_consumer *a, const struct config_consumer *b)
{
	const struct string_list *ours = &a->broker->uris, *theirs = &b->broker->uris;
	if (strcmp(a->queue, b->queue) != 0)
		return false;
	for (size_t i = 0; i < ours->n * theirs->n; i++)
		if (is_same_vhost(a->broker, ours->items[i / theirs->n], b->broker,
			    theirs->items[i % theirs->n]))
			return true;
	return false;
}

static bool do_same_work(const struct config_consumer *a, const struct config_consumer *b)
{
	bool is_same = a->n_routes == b->n_routes &&
		bytes_equal(bytes_str(a->route.text), bytes_str(b->route.text));
	for (size_t i = 0; is_same && i < a->n_routes; i++) {
		const struct config_route *x = a->routes[i], *y = b->routes[i];
		is_same = bytes_equal(bytes_str(x->name), bytes_str(y->name)) &&
			x->is_ignored == y->is_ignored &&
			(x->is_ignored ||
				(strcmp(x->handler, y->handler) == 0 &&
					yaml_equal(x->options, y->options)));
	}
	return is_same;
}

static bool is_one_database(const struct config_database *a, const struct config_database *b)
{
	return strcmp(a->conninfo, b->conninfo) == 0 &&
		bytes_equal(bytes_str(a->schema), bytes_str(b->schema));
}

/* Returns what goes wrong if the two consumers share a queue, or NULL if sharing is safe. */
static const char *harm(const struct config_consumer *a, const struct config_consumer *b)
{
	if (a->stream && b->stream) /* Each consumer of a stream reads all messages. */
		return NULL;
	if (a->stream || b->stream)
		return "only one of them treats the queue as a stream";
	if (!do_same_work(a, b) || !is_one_database(a->database, b->database))
		return "each would get a part of the messages, and they do different work";
	if (a->dedup != b->dedup ||
		(a->dedup == DEDUP_INBOX && strcmp(a->identity, b->identity) != 0))
		return "each has its own keys, so a message and its copy would both take effect";
	return NULL;
}

void check_shared_queues(const struct config *config, struct buf *errors)
{
	for (size_t i = 1; i < config->n_consumers; i++) {
		const struct config_consumer *c = config->consumers[i];
		for (size_t k = 0; k < i; k++) {
			const struct config_consumer *other = config->consumers[k];
			const char *why = have_one_queue(other, c) ? harm(other, c) : NULL;
			if (why == NULL)
				continue;
			AUTO(free) char *text = xasprintf(
				"is also the queue of consumers.%s: %s\n"
				"give each consumer a queue of its own, bound to the same "
				"exchange; or keep one, with routes for the kinds of messages, or "
				"with more workers",
				other->name, why);
			config_error(c->origin, "queue", 0, text, errors);
			break;
		}
	}
}
