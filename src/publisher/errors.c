/* SPDX-License-Identifier: MIT */
/* Classifies the errors of a publisher, shows them in its status, and limits their log lines. */
#include "publisher/errors.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

static bool begins(struct bytes text, const char *with)
{
	return text.size >= strlen(with) && memcmp(text.data, with, strlen(with)) == 0;
}

enum refusal_cause errors_cause(struct bytes error)
{
	static const struct {
		const char *text;
		enum refusal_cause cause;
	} known[] = {
		{"404 ", REFUSAL_EXCHANGE},
		{"403 ACCESS_REFUSED - access to exchange ", REFUSAL_EXCHANGE},
		{"403 ACCESS_REFUSED - write access to exchange ", REFUSAL_EXCHANGE},
		{"403 ACCESS_REFUSED - cannot publish to internal exchange ", REFUSAL_EXCHANGE},
		/* These three refuse a consumer's binding. */
		{"403 ACCESS_REFUSED - read access to exchange ", REFUSAL_EXCHANGE},
		{"403 ACCESS_REFUSED - access to queue ", REFUSAL_EXCHANGE},
		{"403 ACCESS_REFUSED - write access to queue ", REFUSAL_EXCHANGE},
		{"403 ACCESS_REFUSED - access to topic ", REFUSAL_ROUTING_KEY},
		{"403 ACCESS_REFUSED - write access to topic ", REFUSAL_ROUTING_KEY},
	};
	for (size_t i = 0; i < sizeof known / sizeof known[0]; i++)
		if (begins(error, known[i].text))
			return known[i].cause;
	return error.size != 0 && isdigit(error.data[0]) != 0 ? REFUSAL_MESSAGE : REFUSAL_NONE;
}

void errors_reason(const char *error, char ret[REFUSAL_REASON_MAX])
{
	const char *prefix = "";
	size_t size = strlen(error);
	if (begins(bytes_str(error), "returned")) {
		const char *colon = strrchr(error, ':');
		prefix = "returned: ";
		error = colon != NULL ? colon + 1 + strspn(colon + 1, " ") : "";
	}
	if (isdigit((uint8_t)error[0]) != 0) { /* The broker writes "404 NOT_FOUND - ...". */
		size = strspn(error, "0123456789");
		if (error[size] == ' ')
			size += 1 + strspn(error + size + 1, "ABCDEFGHIJKLMNOPQRSTUVWXYZ_");
	} else if (prefix[0] != '\0') {
		size = 0;
	} else if (begins(bytes_str(error), "properties:")) {
		size = strlen("properties");
	}
	(void)snprintf(ret, REFUSAL_REASON_MAX, "%s%.*s", prefix, (int)size, error);
}

void errors_set(struct errors *t, enum publisher_state of, const char *text)
{
	enum publisher_state state = PUBLISHER_WELL;
	(void)snprintf(t->texts[of], sizeof t->texts[of], "%s", text);
	for (int i = PUBLISHER_NOT_RUNNING - 1; i > PUBLISHER_WELL; i--)
		if (t->texts[i][0] != '\0')
			state = (enum publisher_state)i;
	if (stats_get(t->slot, STATS_stalled) != state)
		stats_set(t->slot, STATS_state_since_s, (uint64_t)time(NULL));
	stats_set_trouble(t->slot, t->texts[state]);
	stats_set(t->slot, STATS_stalled, state);
}

bool errors_should_log(struct errors *t, const char *text, uint64_t now_ms)
{
	struct logged_error *oldest = &t->logged[0];
	for (size_t i = 0; i < ERRORS_LOGGED; i++) {
		struct logged_error *e = &t->logged[i];
		if (strncmp(e->text, text, sizeof e->text - 1) == 0 && now_ms < e->until_ms)
			return false;
		if (e->until_ms < oldest->until_ms)
			oldest = e;
	}
	(void)snprintf(oldest->text, sizeof oldest->text, "%s", text);
	oldest->until_ms = now_ms + ERRORS_LOG_AGAIN_MS;
	return true;
}
