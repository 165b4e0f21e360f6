/* SPDX-License-Identifier: MIT */
/* Answers the startup packet of a program: libpq logs in to the server with the program's
 * parameters, and then the link takes over its socket. */
#include "relay/proxy/internal.h"

#include "base/fd.h"

#include <sys/random.h>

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
	/* The message is not to blame if no server answers, or if inboxd's password is refused. */
	if ((fatal == NULL || proxy_is_password_refused(l->pg)) && !l->is_elsewhere)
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

static void log_in(struct link *l, struct startup *s)
{
	struct proxy *p = l->proxy;
	AUTO(buf) struct buf options = {0}, notices = {0};
	buf_add_str(&options, buf_str(&s->switches));
	DICT_EACH (&s->settings, setting) {
		if (!startup_is_parameter(setting.name))
			startup_add_option(&options, setting);
	}
	const char *const parameters[] = {"dbname", s->database, "application_name",
		dict_get(&s->settings, "application_name"), "client_encoding",
		dict_get(&s->settings, "client_encoding"), "options",
		p->is_pooled ? "" : buf_str(&options), "gssencmode", "disable", NULL};
	l->pg = proxy_open_session(p, parameters, &notices);
	l->is_elsewhere = strcmp(s->database, p->database) != 0;
	if (PQstatus(l->pg) != CONNECTION_OK)
		refuse_as_server(l,
			PQstatus(l->pg) == CONNECTION_BAD
				? PQerrorMessage(l->pg)
				: "the server has not completed the login within connect_timeout");
	else if (p->is_pooled)
		pooler_make_settings(l, s);
	if (!l->is_over)
		welcome(l, buf_bytes(&notices));
}

static void take_startup(struct link *l, uint32_t version, struct reader *in)
{
	AUTO(startup) struct startup s = {0};
	l->is_over = !startup_read(&s, version, bytes_of(in->p, reader_left(in)), l->proxy->user);
	buf_add(&l->client.out.buf, s.answer.data, s.answer.size);
	if (!l->is_over)
		log_in(l, &s);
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
