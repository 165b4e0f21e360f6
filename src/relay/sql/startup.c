/* SPDX-License-Identifier: MIT */
/* Reads a program's startup packet, for the relay and for the proxy. */
#include "relay/sql/sql.h"
#include "relay/wire/wire.h"

#include "base/fd.h"

#include <ctype.h>
#include <strings.h>

enum { PROTOCOL_3_0 = 3 << 16 };

void auto_startup(struct startup *s)
{
	dict_done(&s->settings);
	buf_done(&s->switches);
	buf_done(&s->answer);
}

/* ---- options --------------------------------------------------------------------------------- */

/* Behind a backslash, a blank is part of the word. */
static bool next_word(struct reader *in, struct buf *ret)
{
	buf_clear(ret);
	while (reader_left(in) != 0 && isspace(*in->p))
		in->p++;
	while (reader_left(in) != 0 && !isspace(*in->p)) {
		if (*in->p == '\\' && reader_left(in) > 1)
			in->p++;
		buf_add_byte(ret, reader_u8(in));
	}
	return buf_str(ret)[0] != '\0';
}

/* Takes "-c name=value", "-cname=value" and "--name=value" as settings. */
void startup_read_options(struct startup *s, const char *options)
{
	struct reader in = reader_of(bytes_or_empty(bytes_str(options)));
	AUTO(buf) struct buf word = {0};
	for (const uint8_t *begin = in.p; next_word(&in, &word); begin = in.p) {
		const bool is_apart = strcmp(buf_str(&word), "-c") == 0;
		const bool is_setting = bytes_match(buf_bytes(&word), "-c*") ||
			bytes_match(buf_bytes(&word), "--*");
		if (is_apart)
			(void)next_word(&in, &word);
		char *equals = strchr((char *)word.data, '=');
		if (!is_setting || equals == NULL) {
			buf_add(&s->switches, begin, (size_t)(in.p - begin));
			continue;
		}
		*equals = '\0';
		char *name = (char *)word.data + (is_apart ? 0 : 2);
		for (char *dash = name; (dash = strchr(dash, '-')) != NULL;)
			*dash = '_';
		dict_put(&s->settings, name, equals + 1);
	}
}

bool startup_is_parameter(const char *name)
{
	return strcasecmp(name, "application_name") == 0 ||
		strcasecmp(name, "client_encoding") == 0;
}

void startup_add_option(struct buf *options, struct dict_entry setting)
{
	AUTO(free) char *text = xasprintf("%s=%s", setting.name, setting.value);
	buf_add_str(options, " -c ");
	for (const char *at = text; *at != '\0'; at++)
		buf_addf(options, isspace((unsigned char)*at) || *at == '\\' ? "\\%c" : "%c", *at);
}

/* ---- the packet ------------------------------------------------------------------------------ */

static const char *value_of(struct bytes packet, const char *name, const char *otherwise)
{
	struct reader in = reader_of(packet);
	for (struct bytes next; (next = wire_string(&in)).size != 0;) {
		const struct bytes value = wire_string(&in);
		if (bytes_match(next, name) && value.size != 0)
			otherwise = (const char *)value.data;
	}
	return otherwise;
}

/* Returns false if the packet is malformed. */
static bool read_settings(struct startup *s, uint32_t version, struct bytes packet)
{
	struct reader in = reader_of(packet);
	AUTO(buf) struct buf unknown = {0};
	uint32_t n_unknown = 0;
	/* The other parameters override these. */
	startup_read_options(s, value_of(packet, "options", ""));
	for (struct bytes name; (name = wire_string(&in)).size != 0;) {
		const struct bytes value = wire_string(&in);
		if (bytes_match(name, "_pq_.*")) {
			wire_add_string(&unknown, name);
			n_unknown++;
		} else if (!in.bad && !bytes_match(name, "user") &&
			!bytes_match(name, "database") && !bytes_match(name, "replication") &&
			!bytes_match(name, "options")) {
			dict_put(&s->settings, (const char *)name.data, (const char *)value.data);
		}
	}
	if (version != PROTOCOL_3_0 || n_unknown != 0) {
		const size_t begin = wire_begin(&s->answer, 'v');
		buf_add_u32(&s->answer, PROTOCOL_3_0);
		buf_add_u32(&s->answer, n_unknown);
		buf_add(&s->answer, unknown.data, unknown.size);
		wire_end(&s->answer, begin);
	}
	return !in.bad;
}

static bool refuse(struct startup *s, const char *sqlstate, const char *text)
{
	buf_clear(&s->answer);
	wire_error(&s->answer, 'E', "FATAL", sqlstate, text, NULL);
	return false;
}

bool startup_read(struct startup *s, uint32_t version, struct bytes packet, const char *user)
{
	if (version >> 16 != 3)
		return refuse(s, "0A000", "unsupported frontend protocol: only 3.0 is supported");
	if (!read_settings(s, version, packet))
		return refuse(s, "08P01", "invalid startup packet layout");
	if (strcmp(value_of(packet, "user", ""), user) != 0) {
		AUTO(free) char *text = xasprintf("this socket belongs to the user \"%s\": leave "
						  "the user out of the program's own settings, or "
						  "name the server's host to bypass inboxd",
			user);
		return refuse(s, "28000", text);
	}
	if (strcasestr("off false no 0", value_of(packet, "replication", "off")) == NULL)
		return refuse(
			s, "0A000", "replication is not available in a program that inboxd runs");
	s->database = value_of(packet, "database", user);
	return true;
}
