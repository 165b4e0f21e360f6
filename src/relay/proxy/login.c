/* SPDX-License-Identifier: MIT */
/* Answers the startup packet of a program: libpq logs in to the server with the program's
 * parameters, and then the link takes over its socket. */
#include "relay/proxy/internal.h"

#include "base/fd.h"

#include <ctype.h>
#include <strings.h>
#include <sys/random.h>

enum { PROTOCOL_3_0 = 3 << 16 };

struct startup {
	const char *user, *database, *application, *encoding, *options, *replication;
	struct dict settings;
	struct buf unknown; /* Lists the options of newer protocols, each with a NUL. */
	uint32_t n_unknown;
};

static void auto_startup(struct startup *s)
{
	dict_done(&s->settings);
	buf_done(&s->unknown);
}

static void read_startup(struct reader *in, struct startup *s)
{
	const struct {
		const char *name, **place;
	} known[] = {{"user", &s->user}, {"database", &s->database}, {"options", &s->options},
		{"application_name", &s->application}, {"client_encoding", &s->encoding},
		{"replication", &s->replication}, {NULL, NULL}};
	for (struct bytes name; (name = wire_string(in)).size != 0;) {
		const char *value = (const char *)wire_string(in).data;
		size_t i = 0;
		while (known[i].name != NULL && !bytes_match(name, known[i].name))
			i++;
		if (known[i].name != NULL) {
			*known[i].place = value;
		} else if (bytes_match(name, "_pq_.*")) {
			wire_add_string(&s->unknown, name);
			s->n_unknown++;
		} else {
			dict_put(&s->settings, (const char *)name.data, value);
		}
	}
	s->database = s->database != NULL && s->database[0] != '\0' ? s->database : s->user;
}

/* libpq can send other settings only within `options`. */
static void add_option(struct buf *options, struct dict_entry setting)
{
	AUTO(free) char *text = xasprintf("%s=%s", setting.name, setting.value);
	buf_add_str(options, " -c ");
	for (const char *at = text; *at != '\0'; at++)
		buf_addf(options, isspace((unsigned char)*at) || *at == '\\' ? "\\%c" : "%c", *at);
}

/* A pooler takes no options, but keeps the settings that the server reports for each client. */
static void set_behind_pooler(PGconn *pg, const struct dict *settings)
{
	DICT_EACH (settings, p) {
		if (strcasecmp(p.name, "DateStyle") == 0 || strcasecmp(p.name, "TimeZone") == 0 ||
			strcasecmp(p.name, "standard_conforming_strings") == 0)
			PQclear(PQexecParams(pg, "SELECT pg_catalog.set_config($1, $2, false)", 2,
				NULL, (const char *[]){p.name, p.value}, NULL, NULL, 0));
	}
}

static void refuse_as_server(struct link *l, const char *said)
{
	static const char label[] = "FATAL:  ";
	const char *fatal = strstr(said, label);
	char sqlstate[] = RELAY_NO_CONNECTION_SQLSTATE;
	said = fatal != NULL ? fatal + strlen(label) : said;
	if (strcspn(said, ": ") == strlen(sqlstate) &&
		strncmp(said + strlen(sqlstate), ": ", 2) == 0) {
		memcpy(sqlstate, said, sizeof sqlstate - 1);
		said += strlen(sqlstate) + 2;
	}
	AUTO(free) char *text = xstrndup(said, strcspn(said, "\n"));
	if (fatal == NULL && !l->is_elsewhere) /* No server has answered. */
		memcpy(l->proxy->report.outage, sqlstate, sizeof sqlstate);
	relay_note_outage(&l->proxy->report, bytes_str(sqlstate));
	link_refuse(l, sqlstate, text);
}

static void welcome(struct link *l, struct bytes notices)
{
	struct buf *out = &l->client.out.buf;
	struct endpoint *server = server_of(l);
	const uint32_t backend = htobe32((uint32_t)PQbackendPID(l->pg));
	server->fd = PQsocket(l->pg);
	server->ssl = PQsslInUse(l->pg) ? PQsslStruct(l->pg, "OpenSSL") : NULL;
	wire_add(out, 'R', bytes_of("\0\0\0", 4));
	for (const char *const *name = wire_reported_settings; *name != NULL; name++) {
		const char *value = PQparameterStatus(l->pg, *name);
		if (value == NULL)
			continue;
		settings_report(out, *name, value);
		state_note_parameter(l, *name, value);
	}
	if (getrandom(l->key, sizeof l->key, 0) != sizeof l->key)
		abort();
	memcpy(l->key, &backend, sizeof backend);
	wire_add(out, 'K', bytes_of(l->key, sizeof l->key));
	buf_add(out, notices.data, notices.size);
	wire_ready(out, l->state);
	l->proxy->report.has_connected = true;
}

static void log_in(struct link *l, const struct startup *s)
{
	struct proxy *p = l->proxy;
	AUTO(buf) struct buf options = {0}, notices = {0};
	buf_add_str(&options, s->options != NULL ? s->options : "");
	DICT_EACH (&s->settings, setting) {
		if (!p->is_pooled)
			add_option(&options, setting);
	}
	const char *const parameters[] = {"dbname", s->database, "application_name", s->application,
		"client_encoding", s->encoding, "options", buf_str(&options), "gssencmode",
		"disable", NULL};
	l->pg = proxy_open_session(p, parameters, &notices);
	l->is_elsewhere = strcmp(s->database, p->database) != 0;
	if (p->has_read_only_role && PQstatus(l->pg) == CONNECTION_OK)
		PQclear(PQexec(l->pg, ALLOW_WRITES_SQL));
	if (p->is_pooled && PQstatus(l->pg) == CONNECTION_OK)
		set_behind_pooler(l->pg, &s->settings);
	if (PQstatus(l->pg) == CONNECTION_OK)
		welcome(l, buf_bytes(&notices));
	else
		refuse_as_server(l,
			PQstatus(l->pg) == CONNECTION_BAD
				? PQerrorMessage(l->pg)
				: "the server has not completed the login within connect_timeout");
}

static void take_startup(struct link *l, uint32_t version, struct reader *in)
{
	AUTO(startup) struct startup s = {.user = "", .replication = "off"};
	read_startup(in, &s);
	if (version >> 16 != 3 || in->bad) {
		link_refuse(l, "08P01", "invalid startup packet: only protocol 3.0 is supported");
	} else if (strcmp(s.user, l->proxy->user) != 0) {
		AUTO(free) char *text = xasprintf("this socket belongs to the user \"%s\": leave "
						  "the user out of the program's own settings",
			l->proxy->user);
		link_refuse(l, "28000", text);
	} else if (strstr("off false no 0", s.replication) == NULL) {
		link_refuse(
			l, "0A000", "replication is not available in a program that inboxd runs");
	} else {
		if (version != PROTOCOL_3_0 || s.n_unknown != 0) {
			const size_t begin = wire_begin(&l->client.out.buf, 'v');
			buf_add_u32(&l->client.out.buf, PROTOCOL_3_0);
			buf_add_u32(&l->client.out.buf, s.n_unknown);
			buf_add(&l->client.out.buf, s.unknown.data, s.unknown.size);
			wire_end(&l->client.out.buf, begin);
		}
		log_in(l, &s);
	}
}

void link_cancel(struct link *l)
{
	const struct proxy_hooks *hooks = &l->proxy->hooks;
	if (count_requests(l) == 0)
		return;
	if (l->side == SIDE_RELAY)
		hooks->cancel_relay(hooks->relay_arg);
	else
		socket_cancel(l->pg);
}

void login_take(struct link *l, const struct message *packet)
{
	struct reader in = reader_of(packet->body);
	const uint32_t code = reader_u32(&in);
	struct link *other;
	if (code == WIRE_SSL_REQUEST || code == WIRE_GSSENC_REQUEST) {
		buf_add_byte(&l->client.out.buf, 'N');
	} else if (code == WIRE_CANCEL_REQUEST) {
		DL_FOREACH (l->proxy->links, other) {
			if (bytes_equal(bytes_of(in.p, reader_left(&in)),
				    bytes_of(other->key, sizeof other->key)))
				link_cancel(other);
		}
		l->is_over = true;
	} else {
		buf_add(&l->handover.startup, packet->raw.data, packet->raw.size);
		take_startup(l, code, &in);
	}
}
