/* SPDX-License-Identifier: MIT */
/* The configuration as a whole: read, checked, frozen, freed. */
#include "config/config.h"

#include "base/fd.h"
#include "config/env.h"
#include "config/files.h"
#include "config/read.h"

#include <arpa/inet.h>

/* Makes the configuration from its tree, or returns NULL and all errors. */
static struct config *finish(
	struct config *c, struct yaml_node *root, bool is_role, struct diags *d, struct buf *errors)
{
	struct reading r = {.config = c, .pool = c->source, .diags = d, .is_role = is_role};
	if (root != NULL) {
		env_expand(c->source, root, &c->env_used, d);
		privacy_mark(c->source, root);
		build_config(&r, root);
	}
	if (read_end(&r, errors) && root != NULL)
		return c;
	config_free(c);
	return NULL;
}

static struct config *config_new(void)
{
	struct config *c = xcalloc(1, sizeof *c);
	c->source = xcalloc(1, sizeof *c->source);
	return c;
}

struct config *config_load(const char *path, struct buf *errors)
{
	struct diags d = {0};
	struct config *c = config_new();
	AUTO(free) char *here = path[0] != '/' ? getcwd(NULL, 0) : NULL;
	c->path = arena_printf(&c->source->memory, "%s%s%s", here != NULL ? here : "",
		path[0] != '/' ? "/" : "", path);
	AUTO(free) char *directory = xstrndup(c->path, (size_t)(strrchr(c->path, '/') - c->path));
	return finish(c, files_read(c->source, path, directory, &d), false, &d, errors);
}

struct config *config_parse(const char *name, struct bytes text, struct buf *errors)
{
	struct diags d = {0};
	struct config *c = config_new();
	const struct diag_file *file = yaml_add_file(c->source, name, "", text);
	c->path = file->name;
	return finish(c, yaml_parse(c->source, file, &d), true, &d, errors);
}

void config_free(struct config *c)
{
	if (c == NULL)
		return;
	for (size_t i = 0; i < c->n_consumers; i++) {
		key_rule_done(&c->consumers[i]->key);
		key_rule_done(&c->consumers[i]->fingerprint);
		order_rule_done(&c->consumers[i]->order);
	}
	yaml_pool_done(c->source);
	free(c->source);
	free(c);
}

const struct config_consumer *config_find_consumer(const struct config *c, const char *name)
{
	for (size_t i = 0; i < c->n_consumers; i++)
		if (strcmp(c->consumers[i]->name, name) == 0)
			return c->consumers[i];
	return NULL;
}

bool config_is_for_page_only(const struct config *c, const struct config_database *database)
{
	for (size_t i = 0; i < c->n_consumers; i++)
		if (c->consumers[i]->database == database)
			return false;
	return database == c->web.database && !database->outbox;
}

bool config_is_loopback(const char *address)
{
	struct in_addr ip;
	AUTO(free) char *host = xstrndup(address, strcspn(address, ":"));
	return strncmp(address, "[::1]", 5) == 0 || strcmp(host, "localhost") == 0 ||
		(inet_pton(AF_INET, host, &ip) == 1 && ntohl(ip.s_addr) >> 24 == IN_LOOPBACKNET);
}

void config_error(const struct config_origin *origin, const char *option, size_t item,
	const char *text, struct buf *errors)
{
	AUTO(free) char *whole = xasprintf("%s.%s: %s", origin->path, option, text);
	diag_print(option_place(&origin->level, option, item), whole, errors);
}

void config_option_error(
	const struct config_consumer *c, const char *path, const char *text, struct buf *errors)
{
	struct place place;
	AUTO(buf) struct buf whole = {0};
	(void)yaml_at(c->options, path, '/', &place);
	buf_addf(&whole, "%s.options%s", c->origin->path, path[0] != '\0' ? "." : "");
	for (const char *p = path; *p != '\0'; p++)
		buf_add_byte(&whole, (uint8_t)(*p == '/' ? '.' : *p));
	buf_addf(&whole, ": %s", text);
	diag_print(place, buf_str(&whole), errors);
}
