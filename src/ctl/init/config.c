/* SPDX-License-Identifier: MIT */
/* Writes the configuration of `inboxctl init`.  Each name of the application is quoted for its
 * place: YAML, a comment, the shell, SQL, or a regular expression. */
#include "ctl/init/config.h"

#include "base/fd.h"
#include "base/json.h"
#include "base/utf8.h"
#include "config/config.h"
#include "config/env.h"
#include "config/scalar.h"
#include "ctl/init/description.h"
#include "mq/uri.h"

#include <ctype.h>
#include <inttypes.h>
#include <libpq-fe.h>

enum { NAME_SIZE = 56, COMMENT_WIDTH = 98 };

/* ---- YAML ------------------------------------------------------------------------------------ */

static void add_comment(struct buf *out, const char *text, size_t size)
{
	buf_add_str(out, "# ");
	for (size_t i = 0; i < size;) {
		uint32_t c = 0;
		const size_t n = utf8_decode((const uint8_t *)text + i, size - i, &c);
		if (n != 0 && utf8_is_visible(c))
			buf_add(out, text + i, n);
		else
			buf_add_byte(out, ' ');
		i += n != 0 ? n : 1;
	}
	buf_add_byte(out, '\n');
}

static void add_paragraph(struct buf *out, const char *text)
{
	while (*text != '\0') {
		size_t n = strcspn(text, " ");
		while (text[n] != '\0' && n + 1 + strcspn(text + n + 1, " ") <= COMMENT_WIDTH)
			n += 1 + strcspn(text + n + 1, " ");
		add_comment(out, text, n);
		text += n + (text[n] != '\0');
	}
}

static void add_name(struct buf *out, struct bytes raw)
{
	AUTO(buf) struct buf name = {0};
	json_unescape(raw, &name);
	config_print_text(out, buf_str(&name));
	buf_add_str(out, ": ");
}

static void add_text(struct buf *out, const char *text)
{
	AUTO(buf) struct buf escaped = {0};
	env_escape(text, &escaped);
	config_print_text(out, buf_str(&escaped));
}

static void add_value(struct buf *out, struct json value)
{
	AUTO(free) char *text = json_new_text(&value);
	const char *separator = "";
	if (value.kind == JSON_STRING) {
		add_text(out, text);
	} else if (value.kind != JSON_ARRAY && value.kind != JSON_OBJECT) {
		buf_add_str(out, text);
	} else {
		buf_add_byte(out, value.raw.data[0]);
		for (struct json_each e = json_each_of(&value); json_each_next(&e);
			separator = ", ") {
			buf_add_str(out, separator);
			if (e.is_object)
				add_name(out, e.name);
			add_value(out, e.value);
		}
		buf_add_byte(out, value.raw.data[value.raw.size - 1]);
	}
}

/* Adds the members that need no further work, and then the defaults that they do not replace. */
static void add_members(
	struct buf *out, int indent, struct json object, const char *const *defaults)
{
	for (struct json_each e = json_each_of(&object); json_each_next(&e);) {
		if (bytes_match(e.name, "\"options\"") || bytes_match(e.name, "\"environment\"") ||
			bytes_match(e.name, "\"prefetch_each\"") || e.value.kind == JSON_NULL)
			continue;
		buf_addf(out, "%*s", indent, "");
		add_name(out, e.name);
		add_value(out, e.value);
		buf_add_byte(out, '\n');
	}
	for (; *defaults != NULL; defaults++) {
		AUTO(free) char *pointer =
			xasprintf("/%.*s", (int)strcspn(*defaults, ":"), *defaults);
		if (description_member(object, pointer).kind == JSON_ABSENT)
			buf_addf(out, "%*s%s\n", indent, "", *defaults);
	}
}

/* A consumer is named after its queue.  `used` has the earlier names, each between spaces. */
static void add_consumer_name(struct buf *out, struct json consumer, struct buf *used)
{
	AUTO(free) char *queue = description_text(consumer, "/queue");
	for (char *c = queue; *c != '\0'; c++)
		if (!isalnum((unsigned char)*c) && (c == queue || strchr(".-", *c) == NULL))
			*c = '_';
	for (unsigned n = 1;; n++) {
		AUTO(free) char *name = n == 1 ? xasprintf("%.*s", NAME_SIZE, queue)
					       : xasprintf("%.*s-%u", NAME_SIZE, queue, n);
		AUTO(free) char *word = xasprintf(" %s ", name);
		if (strstr(buf_str(used), word) == NULL) {
			buf_add_str(used, word);
			config_print_text(out, name);
			return;
		}
	}
}

static void add_environment(struct buf *out, struct json own, const struct init_variables *s)
{
	AUTO(buf) struct buf lines = {0};
	for (struct json_each e = json_each_of(&own); json_each_next(&e);) {
		buf_add_str(&lines, "\n        ");
		add_name(&lines, e.name);
		add_value(&lines, e.value);
	}
	DICT_EACH (&s->variables, each) {
		AUTO(free) char *pointer = xasprintf("/%s", each.name);
		if (description_member(own, pointer).kind != JSON_ABSENT)
			continue;
		buf_add_str(&lines, "\n        ");
		config_print_text(&lines, each.name);
		buf_add_str(&lines, ": ");
		add_text(&lines, each.value);
	}
	if (lines.size != 0)
		buf_addf(out, "      environment:%s\n", buf_str(&lines));
}

static void add_shape(struct buf *out, struct json consumer, const struct init_shape *shape)
{
	const uint64_t prefetch = shape->workers * description_number(consumer, "/prefetch_each");
	buf_addf(out, "    workers: %" PRIu64 "\n", shape->workers);
	if (shape->shared_limit != 0)
		buf_addf(out, "    shared_limit: %" PRIu64 "\n", shape->shared_limit);
	if (prefetch != 0)
		buf_addf(out, "    prefetch: %" PRIu64 "\n", prefetch);
	buf_add_str(out, "    handler_timeout: ");
	scalar_add(out, SCALAR_DURATION, shape->timeout_ms);
	buf_add_byte(out, '\n');
}

static void add_option(struct buf *out, const char *name, const char *value)
{
	if (value == NULL)
		return;
	buf_addf(out, "      %s: ", name);
	add_text(out, value);
	buf_add_byte(out, '\n');
}

static void add_consumers(struct buf *out, struct json application, const struct init_shape *shape,
	const struct init_variables *s)
{
	const char *const defaults[] = {"handler: exec", "commit: real", "outbox: true",
		"parked: {max: 1000000}  # At this number of failed messages the consumer pauses.",
		s->has_other_database ? "unprotected: allow" : NULL, NULL};
	static const char *const options[] = {"long_running: true", NULL};
	AUTO(buf) struct buf used = {0};
	buf_add_str(out, "consumers:\n");
	for (struct json_each e = description_each(application, "/consumers");
		json_each_next(&e);) {
		buf_add_str(out, "  ");
		add_consumer_name(out, e.value, &used);
		buf_add_str(out, ":\n");
		add_members(out, 4, e.value, defaults);
		add_shape(out, e.value, shape);
		buf_add_str(out, "    options:\n");
		add_members(out, 6, description_member(e.value, "/options"), options);
		add_option(out, "url_scheme", s->url_scheme);
		add_option(out, "url_parameters", s->url_parameters);
		add_environment(out, description_member(e.value, "/options/environment"), s);
	}
}

static void add_address(struct buf *out, struct json address, const char *variable)
{
	if (address.kind != JSON_ABSENT)
		add_value(out, address);
	else
		buf_addf(out, "${%s}  # The application has named no address.", variable);
	buf_add_byte(out, '\n');
}

static void add_servers(struct buf *out, struct json application, uint64_t consumer_timeout_ms,
	const char *conninfo)
{
	buf_add_str(out, "broker:\n  uri: ");
	add_address(out, description_member(application, "/broker"), "AMQP_URL");
	if (consumer_timeout_ms != 0) {
		buf_add_str(out, "  consumer_timeout: ");
		scalar_add(out, SCALAR_DURATION, consumer_timeout_ms);
		buf_add_byte(out, '\n');
	}
	if (description_member(application, "/tls").kind == JSON_OBJECT) {
		buf_add_str(out, "  tls: ");
		add_value(out, description_member(application, "/tls"));
		buf_add_byte(out, '\n');
	}
	AUTO(buf) struct buf quoted = {0};
	json_add_string(&quoted, bytes_str(conninfo));
	buf_add_str(out, "database:\n  conninfo: ");
	add_address(out,
		(struct json){conninfo[0] != '\0' ? JSON_STRING : JSON_ABSENT, buf_bytes(&quoted)},
		"DATABASE_URL");
}

/* ---- commands to copy ------------------------------------------------------------------------ */

static void add_quoted(struct buf *out, char quote, const char *escaped, const char *text)
{
	buf_add_byte(out, (uint8_t)quote);
	for (; *text != '\0'; text++)
		buf_add(out, *text == quote ? escaped : text, *text == quote ? strlen(escaped) : 1);
	buf_add_byte(out, (uint8_t)quote);
}

void init_add_words(struct buf *line, const char *const *words)
{
	for (; *words != NULL; words++) {
		const size_t n = strspn(*words, SCALAR_LETTERS "0123456789_./,:-");
		buf_add_str(line, " ");
		if (n != 0 && (*words)[n] == '\0')
			buf_add_str(line, *words);
		else
			add_quoted(line, '\'', "'\\''", *words);
	}
}

static void add_command(struct buf *out, const char *const *words)
{
	AUTO(buf) struct buf line = {0};
	buf_add_str(&line, " ");
	init_add_words(&line, words);
	add_comment(out, buf_str(&line), line.size);
}
#define ADD_COMMAND(out, ...) add_command(out, (const char *const[]){__VA_ARGS__, NULL})

static void add_search_path(struct buf *list, const char *options)
{
	AUTO(startup) struct startup s = {0};
	startup_read_options(&s, options);
	const char *path = dict_get(&s.settings, "search_path");
	AUTO(free) char *copy = xstrdup(path != NULL ? path : "");
	for (char *rest = copy; rest != NULL;) {
		const char *name = strsep(&rest, ",");
		name += strspn(name, " ");
		if (name[0] != '\0' && strstr(name, "$user") == NULL &&
			strncmp(name, "pg_", 3) != 0)
			buf_addf(list, " %s,", name);
	}
	buf_add_str(list, list->size == 0 ? " public," : "");
}

/* Appends the schemas of the search path, and each that qualifies the name of a table. */
static void add_schemas(struct buf *list, struct json application, const char *options)
{
	add_search_path(list, options);
	for (struct json_each e = description_each(application, "/tables"); json_each_next(&e);) {
		AUTO(free) char *table = json_new_text(&e.value);
		int n = 0;
		for (bool is_quoted = false; table[n] != '\0' && (is_quoted || table[n] != '.');
			n++)
			is_quoted ^= table[n] == '"';
		AUTO(free) char *item = xasprintf(" %.*s,", n, table);
		if (table[n] == '.' && strstr(buf_str(list), item) == NULL)
			buf_add_str(list, item);
	}
	list->size--;
}

static const char *parameter(const PQconninfoOption *o, const char *name, const char *otherwise)
{
	for (; o != NULL && o->keyword != NULL; o++)
		if (strcmp(o->keyword, name) == 0 && o->val != NULL && o->val[0] != '\0')
			return o->val;
	return otherwise;
}

/* The grants cover whole schemas, because an application also has tables that its ORM does not map,
 * and creates new ones. */
static void add_grants(struct buf *out, struct json application, const char *conninfo)
{
	static const char *const rights[][2] = {
		{"SELECT, INSERT, UPDATE, DELETE", "TABLES"}, {"USAGE", "SEQUENCES"}};
	AUTO(buf) struct buf schemas = {0}, owner = {0};
	PQconninfoOption *options = PQconninfoParse(conninfo, NULL);
	const char *database = parameter(options, "dbname", "DATABASE");
	AUTO(free) char *given = description_text(application, "/database");
	PQconninfoOption *own = PQconninfoParse(given, NULL);
	add_schemas(&schemas, application,
		parameter(own, "options", parameter(options, "options", "")));
	PQconninfoFree(own);
	add_quoted(&owner, '"', "\"\"", parameter(options, "user", "OWNER"));
	AUTO(free) char *usage = xasprintf("GRANT USAGE ON SCHEMA%s TO inboxd", buf_str(&schemas));
	buf_add_str(out, "#\n# As the user postgres:\n");
	ADD_COMMAND(out, "createuser", "--pwprompt", "inboxd");
	ADD_COMMAND(out, "psql", "-d", database, "-c", usage);
	for (size_t i = 0; i < sizeof rights / sizeof rights[0]; i++) {
		AUTO(free) char *present = xasprintf("GRANT %s ON ALL %s IN SCHEMA%s TO inboxd",
			rights[i][0], rights[i][1], buf_str(&schemas));
		AUTO(free) char *future = xasprintf(
			"ALTER DEFAULT PRIVILEGES FOR ROLE %s IN SCHEMA%s GRANT %s ON %s TO inboxd",
			buf_str(&owner), buf_str(&schemas), rights[i][0], rights[i][1]);
		ADD_COMMAND(out, "psql", "-d", database, "-c", present);
		ADD_COMMAND(out, "psql", "-d", database, "-c", future);
	}
	buf_add_str(out, "#\n# With this file as it is:\n");
	ADD_COMMAND(out, "inboxctl", "-c", "inboxd.yaml", "migrate", "--grant-run", "inboxd",
		"--grant-operator", "inboxd");
	PQconninfoFree(options);
}

/* Returns a regular expression for `always`, and for the name at `pointer` in each element. */
static char *pattern_of(struct json_each e, const char *pointer, const char *always)
{
	AUTO(buf) struct buf names = {0};
	buf_add_str(&names, always);
	while (json_each_next(&e)) {
		AUTO(free) char *name = description_text(e.value, pointer);
		buf_add_str(&names, names.size != 0 && name[0] != '\0' ? "|" : "");
		for (const char *c = name; *c != '\0'; c++)
			buf_addf(&names, "%s%c", strchr("\\^$.|?*+()[]{}", *c) != NULL ? "\\" : "",
				*c);
	}
	return xasprintf("^(%s)$", buf_str(&names));
}

static void add_permissions(struct buf *out, struct json application)
{
	const bool is_list = description_member(application, "/broker").kind == JSON_ARRAY;
	AUTO(free) char *text = description_text(application, is_list ? "/broker/0" : "/broker");
	AUTO(free) char *reads =
		pattern_of(description_each(application, "/consumers"), "/queue", "");
	AUTO(free) char *writes =
		pattern_of(description_each(application, "/exchanges"), "", "amq\\.default");
	struct mq_uri uri;
	struct err ignored;
	text[strcspn(text, "?")] = '\0';
	const char *vhost = mq_uri_parse(text, &uri, &ignored) == RC_OK ? uri.vhost : "/";
	buf_add_str(out,
		"#\n# As root on the broker's host.  The patterns replace earlier permissions of "
		"that user.\n"
		"# The second one must match each exchange that a handler publishes to.\n");
	ADD_COMMAND(out, "rabbitmqctl", "add_user", "inboxd");
	ADD_COMMAND(
		out, "rabbitmqctl", "set_permissions", "-p", vhost, "inboxd", "^$", writes, reads);
}

void init_config_write(struct json application, const struct init_shape *shape,
	struct init_variables *s, struct buf *out)
{
	AUTO(free) char *framework = description_text(application, "/framework");
	AUTO(free) char *title = xasprintf("inboxd for an application of %s.  This file has the "
					   "application's passwords: keep it private.",
		framework);
	add_paragraph(out, title);
	buf_add_str(out,
		"# Stop the application's own workers, and try it: inboxd --dev -c inboxd.yaml\n");
	for (struct json_each e = description_each(application, "/notes"); json_each_next(&e);) {
		AUTO(free) char *note = json_new_text(&e.value);
		buf_add_str(out, "#\n");
		add_paragraph(out, note);
	}
	if (s->has_service) {
		buf_add_str(out, "#\n");
		add_paragraph(out,
			"The daemon needs PGSERVICEFILE to find the service, and any other PG "
			"variables "
			"of your login.");
	}
	add_servers(out, application, shape->consumer_timeout_ms, buf_str(&s->conninfo));
	add_consumers(out, application, shape, s);
	buf_add_str(out,
		"\n# inboxd logs in as the application does, which needs no further rights if its "
		"role may create a\n"
		"# schema.  For logins of its own, run these commands, and then change `uri` and "
		"`conninfo`.\n");
	add_grants(out, application, buf_str(&s->conninfo));
	add_permissions(out, application);
}
