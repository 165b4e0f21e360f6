/* SPDX-License-Identifier: MIT */
/* Lets a check compare its environment with the daemon's, which no reload can change. */
#include "stats/stats.h"

#include "base/hash.h"

#include <unistd.h>

static struct stats_variable hashes_of(struct bytes name, const char *value)
{
	return (struct stats_variable){(uint32_t)hash_quick(HASH_QUICK_START, name) | 1,
		(uint16_t)hash_short(bytes_str(value))};
}

void stats_note_variables(struct stats *s)
{
	for (size_t i = 0; i < STATS_VARIABLES && environ[i] != NULL; i++) {
		const char *entry = environ[i], *end = strchrnul(entry, '=');
		s->variable[i] =
			hashes_of(bytes_of(entry, (size_t)(end - entry)), end + (*end == '='));
	}
}

bool stats_variable_differs(const struct stats *s, const char *name, const char *value)
{
	const struct stats_variable own = hashes_of(bytes_str(name), value != NULL ? value : "");
	for (const struct stats_variable *v = s->variable; v < s->variable + STATS_VARIABLES; v++) {
		if (v->name == own.name)
			return v->value != own.value;
		if (v->name == 0)
			return value != NULL && value[0] != '\0';
	}
	return false;
}
