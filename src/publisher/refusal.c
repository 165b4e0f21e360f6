/* SPDX-License-Identifier: MIT */
/* Classifies the errors of a publisher, shows them in its status, and limits their log lines. */
#include "publisher/refusal.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

static bool begins(struct bytes text, const char *with)
{
	return text.size >= strlen(with) && memcmp(text.data, with, strlen(with)) == 0;
}

enum refusal_cause refusal_cause(struct bytes error)
{
	static const struct {
		const char *text;
		enum refusal_cause cause;
	} known[] = {
		{"404 ", REFUSAL_EXCHANGE},
		{"403 ACCESS_REFUSED - access to exchange ", REFUSAL_EXCHANGE},
		{"403 ACCESS_REFUSED - write access to exchange ", REFUSAL_EXCHANGE},
		{"403 ACCESS_REFUSED - cannot publish to internal exchange ", REFUSAL_EXCHANGE},
		{"403 ACCESS_REFUSED - access to topic ", REFUSAL_ROUTING_KEY},
		{"403 ACCESS_REFUSED - write access to topic ", REFUSAL_ROUTING_KEY},
	};
	for (size_t i = 0; i < sizeof known / sizeof known[0]; i++)
		if (begins(error, known[i].text))
			return known[i].cause;
	return error.size != 0 && isdigit(error.data[0]) != 0 ? REFUSAL_MESSAGE : REFUSAL_NONE;
}

void refusal_reason(const char *error, char ret[REFUSAL_REASON_MAX])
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
