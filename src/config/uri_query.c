/* SPDX-License-Identifier: MIT */
/* Turns the parameters of a broker's URI into its options, which are then read like all others.  No
 * error quotes a value. */
#include "config/uri_query.h"

#include "base/fd.h"
#include "base/nearest.h"
#include "base/utf8.h"
#include "config/scalar.h"
#include "config/yaml.h"

#include <strings.h>

#define DIGITS "0123456789"

/* The parameters have the names and units that RabbitMQ's clients use. */
static const struct parameter {
	const char *name;
	const char *option;
	const char *unit; /* The unit is NULL for paths, whose options are in the map tls. */
	const char *what;
} parameters[] = {
	{"heartbeat", "heartbeat", "s", "a whole number of seconds"},
	{"connection_timeout", "connect_timeout", "ms", "a whole number of milliseconds"},
	{"cacertfile", "ca", NULL, "a path"},
	{"certfile", "cert", NULL, "a path"},
	{"keyfile", "key", NULL, "a path"},
};
enum { N_PARAMETERS = sizeof parameters / sizeof parameters[0] };

struct conversion {
	struct yaml_pool *pool;
	struct diags *diags;
	struct yaml_node *broker;
	/* `path` names the broker in errors, as in "brokers.main". */
	const char *path;
	const struct yaml_node *uri; /* Points to the URI whose parameters are being read. */
	bool is_from_uri[N_PARAMETERS];
};

const char *uri_query_find(const char *uri)
{
	const char *host = strstr(uri, "://"), *query = strchr(uri, '?');
	if (host == NULL || query == NULL || query < host || strpbrk(query, "@#") != NULL)
		return NULL;
	const char *at = strrchr(host, '@');
	host = at != NULL ? at + 1 : host + 3;
	/* Anything but a port after the colon may be a password in a URI that lacks its host. */
	const char *end = host + strcspn(host, "/?"),
		   *colon = memrchr(host, ':', (size_t)(end - host));
	if (colon != NULL && end[-1] != ']' && colon + 1 + strspn(colon + 1, DIGITS) != end)
		return NULL;
	return query;
}

bool uri_query_is_word(struct bytes name)
{
	enum { WORD_MAX = 40 };
	for (size_t i = 0; i < name.size; i++)
		if (strchr(SCALAR_LETTERS "_-", name.data[i]) == NULL)
			return false;
	return name.size != 0 && name.size <= WORD_MAX;
}

static const char *hint_for(struct conversion *v, const char *name)
{
	const char *names[N_PARAMETERS];
	for (size_t i = 0; i < N_PARAMETERS; i++)
		names[i] = parameters[i].name;
	const char *near = nearest_name(bytes_str(name), names, N_PARAMETERS);
	if (near != NULL)
		return arena_printf(&v->pool->memory, "did you mean \"%s\"?", near);
	if (strcmp(name, "verify") == 0)
		return "write the option tls.verify instead";
	if (strcmp(name, "auth_mechanism") == 0)
		return "write the option auth instead";
	return "remove it; known are heartbeat, connection_timeout, cacertfile, certfile and "
	       "keyfile";
}

/* Converts the value of a parameter to that of its option.  Returns NULL if the value is wrong. */
static const char *option_text(struct conversion *v, const struct parameter *p, const char *value)
{
	AUTO(buf) struct buf text = {0};
	uint64_t ignored;
	if (p->unit != NULL)
		return scalar_read(SCALAR_COUNT, value, &ignored) == NULL
			? arena_printf(&v->pool->memory, "%s%s", value, p->unit)
			: NULL;
	for (; *value != '\0'; value++) {
		const int c = *value == '%' ? hex_byte(value + 1) : (uint8_t)*value;
		if (c < ' ')
			return NULL;
		value += *value == '%' ? 2 : 0;
		buf_add_byte(&text, (uint8_t)c);
	}
	return text.size != 0 && utf8_is_valid(buf_bytes(&text))
		? arena_printf(&v->pool->memory, "%s", buf_str(&text))
		: NULL;
}

static bool is_same(const struct parameter *p, const char *a, const char *b)
{
	uint64_t x, y;
	return strcmp(a, b) == 0 ||
		(p->unit != NULL && scalar_read(SCALAR_DURATION, a, &x) == NULL &&
			scalar_read(SCALAR_DURATION, b, &y) == NULL && x == y);
}

static void add_option(
	struct conversion *v, struct yaml_node *map, const char *name, struct yaml_node *value)
{
	yaml_append(v->pool, map, yaml_new_scalar(v->pool, v->uri->place, bytes_str(name)), value);
}

/* Finds or adds the broker's map tls.  Returns NULL if tls is no map; read_section reports that. */
static struct yaml_node *tls_map(struct conversion *v)
{
	struct yaml_node *tls = yaml_find(v->broker, "tls");
	if (tls == NULL)
		add_option(v, v->broker, "tls", tls = yaml_new(v->pool, NODE_MAP, v->uri->place));
	if (tls->kind == NODE_NULL)
		tls->kind = NODE_MAP;
	return tls->kind == NODE_MAP ? tls : NULL;
}

static bool set_option(struct conversion *v, const struct parameter *p, const char *value)
{
	const struct place place = v->uri->place;
	const char *text = option_text(v, p, value);
	if (text == NULL)
		return diag_add(v->diags, place,
			"%s.uri: the parameter \"%s\" must be %s\nwrite %s=%s", v->path, p->name,
			p->what, p->name, p->unit != NULL ? "NUMBER" : "PATH, with % as %25");
	struct yaml_node *map = p->unit != NULL ? v->broker : tls_map(v);
	const struct yaml_node *old = yaml_find(map, p->option);
	if (map != NULL && old == NULL) {
		add_option(v, map, p->option, yaml_new_scalar(v->pool, place, bytes_str(text)));
		v->is_from_uri[p - parameters] = true;
	}
	if (old == NULL || is_same(p, old->text, text))
		return true;
	if (v->is_from_uri[p - parameters])
		return diag_add(v->diags, place,
			"%s.uri: the parameter \"%s\" has two different values\n"
			"the parameter applies to all URIs of the broker; write it once",
			v->path, p->name);
	return diag_add(v->diags, place,
		"%s.uri: the parameter \"%s\" contradicts the option %s%s\nremove one of the two",
		v->path, p->name, p->unit != NULL ? "" : "tls.", p->option);
}

/* Sets the option for one parameter.  The value is NULL if the parameter has no "=". */
static bool convert_parameter(struct conversion *v, const char *name, const char *value)
{
	for (const struct parameter *p = parameters; p < parameters + N_PARAMETERS; p++)
		if (strcasecmp(name, p->name) == 0)
			return set_option(v, p, value != NULL ? value : "");
	if (value == NULL || !uri_query_is_word(bytes_str(name)))
		return diag_add(v->diags, v->uri->place,
			"%s.uri has an unknown parameter\n"
			"write ?NAME=VALUE&NAME=VALUE; a ? within the vhost is written as %%3F",
			v->path);
	return diag_add(v->diags, v->uri->place, "%s.uri has the unknown parameter \"%s\"\n%s",
		v->path, name, hint_for(v, name));
}

static void convert_uri(struct conversion *v, struct yaml_node *uri)
{
	const char *query =
		uri->kind == NODE_SCALAR && !uri->is_broken ? uri_query_find(uri->text) : NULL;
	if (query == NULL)
		return;
	v->uri = uri;
	/* The first error stops the loop, because an "&" may be part of a password. */
	AUTO(free) char *copy = xstrdup(query + 1);
	for (char *rest = copy; rest != NULL;) {
		char *value = strsep(&rest, "&");
		const char *name = strsep(&value, "=");
		if ((name[0] != '\0' || value != NULL) && !convert_parameter(v, name, value))
			break;
	}
	const char *written = uri->written != NULL ? strchr(uri->written, '?') : NULL;
	if (written != NULL && strcmp(written, query) == 0)
		uri->written = arena_printf(
			&v->pool->memory, "%.*s", (int)(written - uri->written), uri->written);
	uri->text = arena_printf(&v->pool->memory, "%.*s", (int)(query - uri->text), uri->text);
}

static void convert_broker(
	struct yaml_pool *pool, struct yaml_node *broker, const char *path, struct diags *d)
{
	struct conversion v = {.pool = pool, .diags = d, .broker = broker, .path = path};
	struct yaml_node *uris = yaml_find(broker, "uri");
	if (uris == NULL)
		return;
	convert_uri(&v, uris);
	for (size_t i = 0; uris->kind == NODE_LIST && i < uris->n; i++)
		convert_uri(&v, uris->items[i]);
}

void uri_query_to_options(struct yaml_pool *pool, struct yaml_node *root, struct diags *d)
{
	const struct yaml_node *brokers = yaml_find(root, "brokers");
	convert_broker(pool, yaml_find(root, "broker"), "broker", d);
	for (size_t i = 0; brokers != NULL && brokers->kind == NODE_MAP && i < brokers->n; i++)
		convert_broker(pool, brokers->items[i],
			arena_printf(&pool->memory, "brokers.%s",
				diag_quoted(&pool->memory, brokers->keys[i]->text)),
			d);
}
