/* SPDX-License-Identifier: MIT */
/* Reads the files of the unit, because systemd does not tell which credentials a unit loads. */
#include "config/credentials.h"

#include "base/fd.h"

#include <glob.h>

/* A later directory overrides an earlier one. */
#define UNITS "{/lib,/usr/lib,/usr/local/lib,/run,/etc}/systemd/system/"
#define STORES "{/usr/lib,/run,/etc}/credstore/"

enum { UNIT_MAX_BYTES = 1 << 20 };

struct unit_reading {
	struct arena *memory;
	const char *instance; /* It is "" for inboxd.service. */
	struct credential *list;
};

struct credential *credentials_find(struct credential *list, const char *name)
{
	while (list != NULL && strcmp(list->name, name) != 0)
		list = list->next;
	return list;
}

static struct credential *add(struct unit_reading *r, const char *name)
{
	struct credential *c = credentials_find(r->list, name);
	if (c != NULL)
		return c;
	c = arena_alloc(r->memory, sizeof *c);
	*c = (struct credential){r->list, arena_printf(r->memory, "%s", name)};
	return r->list = c;
}

static void auto_glob(glob_t *found)
{
	globfree(found);
}

static glob_t find_files(const char *beginning, const char *pattern)
{
	AUTO(free) char *whole = xasprintf("%s%s", beginning, pattern);
	glob_t found = {0};
	(void)glob(whole, GLOB_BRACE, NULL, &found);
	return found;
}

/* If `name` is NULL, each credential has the name of its file. */
static void add_sources(struct unit_reading *r, const char *name, const char *pattern)
{
	AUTO(glob) glob_t found = find_files(pattern[0] == '/' ? "" : STORES, pattern);
	for (size_t i = 0; i < found.gl_pathc; i++) {
		const char *path = found.gl_pathv[i];
		add(r, name != NULL ? name : strrchr(path, '/') + 1)->source =
			arena_printf(r->memory, "%s", path);
	}
}

static char *trim(char *text)
{
	text += strspn(text, " \t");
	for (char *end = strchr(text, '\0'); end > text && strchr(" \t\r", end[-1]) != NULL;)
		*--end = '\0';
	return text;
}

static void read_setting(struct unit_reading *r, const char *setting, char *value)
{
	const bool is_loaded = strcmp(setting, "LoadCredential") == 0;
	if (strcmp(setting, "ImportCredential") == 0) {
		add_sources(r, NULL, strsep(&value, ":"));
	} else if (is_loaded && value[0] == '\0') {
		r->list = NULL;
	} else if (bytes_match(bytes_str(setting), "LoadCredential*") ||
		bytes_match(bytes_str(setting), "SetCredential*")) {
		const char *name = add(r, strsep(&value, ":"))->name;
		if (is_loaded)
			add_sources(r, name, value != NULL ? value : name);
	}
}

static void read_unit_file(struct unit_reading *r, const char *path)
{
	AUTO(buf) struct buf content = {0}, text = {0};
	struct err ignored;
	if (fd_read_file(path, UNIT_MAX_BYTES, &content, &ignored) != RC_OK)
		return;
	const char *rest = buf_str(&content);
	for (const char *at; (at = strstr(rest, "%i")) != NULL; rest = at + strlen("%i"))
		buf_addf(&text, "%.*s%s", (int)(at - rest), rest, r->instance);
	buf_add_str(&text, rest);
	for (char *lines = UNCONST(buf_str(&text)); lines != NULL;) {
		char *value = strsep(&lines, "\n"), *setting = strsep(&value, "=");
		if (value != NULL)
			read_setting(r, trim(setting), trim(value));
	}
}

static void add_given(struct unit_reading *r, const char *unit)
{
	AUTO(free) char *pattern = xasprintf("%s.service/*", unit);
	AUTO(glob) glob_t found = find_files(CREDENTIALS_GIVEN, pattern);
	for (size_t i = 0; i < found.gl_pathc; i++)
		add(r, strrchr(found.gl_pathv[i], '/') + 1)->given =
			arena_printf(r->memory, "%s", found.gl_pathv[i]);
	for (struct credential *c = r->list; c != NULL; c = c->next)
		c->is_late = found.gl_pathc != 0 && c->given == NULL;
}

struct credential *credentials_of_service(struct arena *memory, const char *service)
{
	const char *dash = strchr(service, '-');
	struct unit_reading r = {memory, dash != NULL ? dash + 1 : ""};
	AUTO(free) char *unit = xasprintf("inboxd%s%s", dash != NULL ? "@" : "", r.instance);
	AUTO(free) char *names =
		xasprintf(UNITS "{%s,%s}.service", dash != NULL ? "inboxd@" : "inboxd", unit);
	AUTO(glob) glob_t units = find_files(names, "");
	AUTO(glob) glob_t drop_ins = find_files(names, ".d/*.conf");
	if (units.gl_pathc != 0)
		read_unit_file(&r, units.gl_pathv[units.gl_pathc - 1]);
	for (size_t i = 0; i < drop_ins.gl_pathc; i++)
		read_unit_file(&r, drop_ins.gl_pathv[i]);
	add_given(&r, unit);
	return r.list;
}
