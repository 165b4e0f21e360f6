/* SPDX-License-Identifier: MIT */
/* What tells one broker from another. */
#include "mq/internal.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "mq/uri.h"

/* A word that does not fit is left out: one common word is enough to recognise a broker. */
static void add_place(struct mq_place *place, const char *word)
{
	const size_t n = strlen(place->places);
	if (n + 1 + strlen(word) < sizeof place->places)
		(void)snprintf(place->places + n, sizeof place->places - n, "%s%s",
			n != 0 ? " " : "", word);
}

static bool is_loopback(const char *host)
{
	return strcmp(host, "localhost") == 0 || strncmp(host, "127.", 4) == 0 ||
		strcmp(host, "::1") == 0;
}

static void add_address(struct mq_place *place, const char *text)
{
	struct mq_uri uri;
	struct err err;
	char own[256] = "", word[300];
	if (mq_uri_parse(text, &uri, &err) != RC_OK)
		return;
	/* The loopback address means another broker on every host. */
	(void)gethostname(own, sizeof own - 1);
	(void)snprintf(
		word, sizeof word, "%s:%u", is_loopback(uri.host) ? own : uri.host, uri.port);
	add_place(place, word);
	explicit_bzero(&uri, sizeof uri);
}

void mq_find_origin(
	const struct config_broker *broker, const amqp_table_t *properties, struct mq_place *place)
{
	char name[MQ_TEXT_SIZE] = "", version[MQ_TEXT_SIZE] = "";
	for (int i = 0; i < properties->num_entries; i++) {
		const amqp_table_entry_t *e = &properties->entries[i];
		const struct bytes key = bytes_of(e->key.bytes, e->key.len);
		if (e->value.kind == AMQP_FIELD_KIND_UTF8 && bytes_match(key, "cluster_name"))
			mq_text(name, e->value.value.bytes);
		if (e->value.kind == AMQP_FIELD_KIND_UTF8 && bytes_match(key, "version"))
			mq_text(version, e->value.value.bytes);
	}
	char *rest;
	place->version = (unsigned)strtoul(version, &rest, 10);
	place->minor_version = *rest == '.' ? (unsigned)strtoul(rest + 1, NULL, 10) : 0;
	place->places[0] = '\0';
	if (strchr(name, '@') != NULL) /* the name of the node */
		add_place(place, name);
	else
		(void)snprintf(place->cluster, sizeof place->cluster, "%s", name);
	for (size_t i = 0; i < broker->uris.n; i++)
		add_address(place, broker->uris.items[i]);
}
