/* SPDX-License-Identifier: MIT */
/* Compiles and checks a schedule of recurring messages. */
#include "base/fd.h"
#include "base/json.h"
#include "config/read.h"

#include <fcntl.h>

/* The C library takes an unknown name for UTC, without an error. */
static bool is_time_zone(const char *name)
{
	const char *directory = getenv("TZDIR");
	char magic[5] = "";
	if (strcmp(name, "UTC") == 0)
		return true;
	AUTO(free) char *path =
		xasprintf("%s/%s", directory != NULL ? directory : "/usr/share/zoneinfo", name);
	AUTO(fd) int fd = name[0] >= 'A' && name[0] <= 'Z' && strchr(name, '.') == NULL
		? open(path, O_RDONLY | O_CLOEXEC)
		: -1;
	return fd >= 0 && read(fd, magic, sizeof magic - 1) > 0 && strcmp(magic, "TZif") == 0;
}

void check_schedule(struct reading *r, struct config_schedule *s)
{
	const struct config *all = r->config;
	const struct level *at = &s->origin->level;
	struct err err;
	if (s->cron_text != NULL && cron_parse(s->cron_text, &s->cron, &err) != RC_OK)
		refuse_if(r, at, true, "cron",
			": %s\nwrite minute, hour, day, month and weekday, as in \"30 4 * * "
			"mon-fri\"",
			err.text);
	refuse_if(r, at, s->time_zone != NULL && !is_time_zone(s->time_zone), "time_zone",
		"is not a time zone that this host knows\n"
		"write a name such as Europe/Berlin; these come with the package tzdata");
	refuse_if(r, at,
		s->exchange != NULL && s->exchange[0] == '\0' && s->routing_key != NULL &&
			s->routing_key[0] == '\0',
		"routing_key", "is empty\nwithout an exchange, it is the name of the queue");
	refuse_if(r, at,
		s->body != NULL && s->body[0] != '\0' &&
			bytes_match(bytes_str(s->content_type), "application/json") &&
			!json_find(bytes_str(s->body), "", &(struct json){0}),
		"body",
		"is not JSON\nput placeholders in double quotes, or set another content_type");
	if (all->n_schedules == CONFIG_SCHEDULES_MAX + 1)
		read_error(r, at->place, "is one too many\na daemon has at most %d schedules",
			CONFIG_SCHEDULES_MAX);
	s->broker = find_server(r, SECTION_SCHEDULE, s, "broker", s->broker_name);
	s->database = find_server(r, SECTION_SCHEDULE, s, "database", s->database_name);
}
