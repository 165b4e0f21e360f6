/* SPDX-License-Identifier: MIT */
#include "relay/sql/sql.h"
#include "relay/wire/wire.h"

#include <ctype.h>
#include <strings.h>

void settings_copy(struct settings *to, const struct settings *from)
{
	dict_copy(&to->current, &from->current);
	dict_copy(&to->session, &from->session);
	dict_copy(&to->doubts, &from->doubts);
	to->has_unknown_local = from->has_unknown_local;
	to->has_unknown_session = from->has_unknown_session;
	to->n_unknown = from->n_unknown;
}

void settings_done(struct settings *s)
{
	dict_done(&s->current);
	dict_done(&s->session);
	dict_done(&s->doubts);
	*s = (struct settings){0};
}

void settings_set(struct settings *s, const char *name, const char *value, bool is_local)
{
	dict_put(&s->current, name, value);
	if (is_local)
		return;
	dict_put(&s->session, name, value);
	dict_put(&s->doubts, name, NULL);
}

static bool has(const struct dict *list, const char *name, const char *value, const char *otherwise)
{
	const char *known = dict_get(list, name);
	return strcmp(known != NULL ? known : otherwise, value) == 0;
}

void settings_note(struct settings *s, const char *name, const char *letters, const char *value,
	const char *otherwise)
{
	bool may_be_local = strstr(letters, SETS_LOCAL) != NULL;
	bool may_stay = strstr(letters, SETS_SESSION) != NULL;
	bool is_changed = !has(&s->current, name, value, otherwise);
	/* A function may not have come to its statement.  If the value is as it was, that matters
	 * only where the statement would have made a local value stay. */
	bool is_sure = is_changed || strstr(letters, SETS_SURELY) != NULL;
	if (may_stay && !may_be_local && is_sure) {
		settings_set(s, name, value, false);
		return;
	}
	if (may_stay && !has(&s->session, name, value, otherwise))
		dict_put(&s->doubts, name, SETS_SESSION SETS_SURELY);
	if (is_changed)
		settings_set(s, name, value, true);
}

void settings_adopt(struct settings *s, const char *name, const char *value)
{
	if (s->has_unknown_local || s->has_unknown_session)
		settings_set(s, name, value, s->has_unknown_local);
	if (s->has_unknown_local && s->has_unknown_session)
		dict_put(&s->doubts, name, SETS_SESSION SETS_SURELY);
}

bool settings_is_guard(const char *name)
{
	return strcasecmp(name, "default_transaction_read_only") == 0 ||
		strcasecmp(name, "idle_in_transaction_session_timeout") == 0;
}

static void reset(struct dict *list, const struct dict *startup)
{
	static const char *const kept[] = {"session_authorization", "role"};
	struct dict old = *list;
	*list = (struct dict){0};
	dict_copy(list, startup);
	for (size_t i = 0; i < sizeof kept / sizeof kept[0]; i++)
		dict_put(list, kept[i], dict_get(&old, kept[i]));
	dict_done(&old);
}

void settings_reset(struct settings *s, const struct dict *startup)
{
	reset(&s->current, startup);
	reset(&s->session, startup);
	dict_done(&s->doubts);
	s->has_unknown_local = s->has_unknown_session = false;
}

bool settings_are_alike(const char *name, const char *a, const char *b)
{
	if (strcasecmp(name, "client_encoding") != 0)
		return strcmp(a, b) == 0;
	for (;; a++, b++) {
		a += strspn(a, "'-_");
		b += strspn(b, "'-_");
		if (*a == '\0' || toupper((unsigned char)*a) != toupper((unsigned char)*b))
			return *a == *b;
	}
}

void settings_report(struct buf *b, const char *name, const char *value)
{
	size_t begin = wire_begin(b, 'S');
	wire_add_string(b, bytes_str(name));
	wire_add_string(b, bytes_str(value));
	wire_end(b, begin);
}
