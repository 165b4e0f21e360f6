/* SPDX-License-Identifier: MIT */
/* The files are those of src/bindings/project/, a working plugin whose name is then replaced. */
#include "ctl/init/plugin.h"

#include "base/backoff.h"
#include "base/embed.h"
#include "base/fd.h"
#include "base/json.h"
#include "config/dev.h"
#include "config/route.h"
#include "config/scalar.h"
#include "config/schema.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <sys/stat.h>

#define EXAMPLE "orders"
#define PROJECT "src/bindings/project/"

EMBED(project_schema, PROJECT "schema.sql");
EMBED(project_config, PROJECT "inboxd.yaml");
EMBED(project_test, PROJECT "test.json");
EMBED(project_process, PROJECT "process.json");
EMBED(project_targets, PROJECT "common.mk");
EMBED(project_run, PROJECT "run.sh");
EMBED(c_build, PROJECT "c/build.mk");
EMBED(c_source, PROJECT "c/orders.c");
EMBED(cxx_build, PROJECT "cxx/build.mk");
EMBED(cxx_source, PROJECT "cxx/orders.cc");
EMBED(rust_build, PROJECT "rust/build.mk");
EMBED(rust_source, PROJECT "rust/lib.rs");
EMBED(rust_package, PROJECT "rust/Cargo.toml");
EMBED(rust_binding, "src/bindings/rust/inboxd.rs");
EMBED(go_build, PROJECT "go/build.mk");
EMBED(go_source, PROJECT "go/main.go");
EMBED(go_test, PROJECT "go/main_test.go");
EMBED(go_module, PROJECT "go/go.mod");
EMBED(go_binding, "src/bindings/go/inboxd.go");

static const struct file {
	const char *language; /* NULL: the file is for all. */
	const char *path, *text;
	const char *more;
	bool has_name;  /* The text has the name of the plugin. */
	bool is_secret; /* The file is private, and ends with a random token. */
} files[] = {
	{"c", EXAMPLE ".c", c_source},
	{"c", "Makefile", c_build, project_targets, true},
	{"c++", EXAMPLE ".cc", cxx_source},
	{"c++", "Makefile", cxx_build, project_targets, true},
	{"rust", "src/lib.rs", rust_source},
	{"rust", "src/inboxd.rs", rust_binding},
	{"rust", "Cargo.toml", rust_package},
	{"rust", "Makefile", rust_build, project_targets, true},
	{"go", "main.go", go_source},
	{"go", "main_test.go", go_test},
	{"go", "inboxd/inboxd.go", go_binding},
	{"go", "go.mod", go_module},
	{"go", "Makefile", go_build, project_targets, true},
	{NULL, "inboxd.yaml", project_config, NULL, true},
	{NULL, "schema.sql", project_schema},
	{NULL, "test.json", project_test},
	{NULL, "process.json", project_process},
	{NULL, "run.sh", project_run, NULL, true},
	{NULL, "web-tokens", "developer:", .is_secret = true},
};
#define FILES_END (files + sizeof files / sizeof files[0])

static void add_renamed(struct buf *out, const char *text, const char *name)
{
	for (const char *at; (at = strstr(text, EXAMPLE)) != NULL; text = at + strlen(EXAMPLE))
		buf_addf(out, "%.*s%s", (int)(at - text), text, name);
	buf_add_str(out, text);
}

static bool is_for(const struct file *f, const char *language)
{
	return f->language == NULL || strcmp(f->language, language) == 0;
}

static char *path_of(const struct file *f, const char *directory, const char *name)
{
	AUTO(buf) struct buf path = {0};
	add_renamed(&path, f->path, name);
	return xasprintf("%s%s%s", directory != NULL ? directory : "", directory != NULL ? "/" : "",
		buf_str(&path));
}

static void fill_in_handlers(struct buf *text)
{
	static const char mark[] = "\"@HANDLERS@\"";
	const char *at = strstr(buf_str(text), mark);
	if (at == NULL)
		return;
	AUTO(free) char *rest = xstrdup(at + strlen(mark)), *own = config_find_own_handlers();
	text->size = (size_t)(at - buf_str(text));
	config_print_text(text,
		own != NULL ? own
			    : schema_find(schema_section(SECTION_TOP), "handlers.directory")->def);
	buf_add_str(text, rest);
}

static void write_file(
	const struct ctl *ctl, const struct file *f, const char *path, const char *name)
{
	AUTO(buf) struct buf text = {0};
	AUTO(free) char *copy = xstrdup(path);
	add_renamed(&text, f->text, f->has_name ? name : EXAMPLE);
	add_renamed(&text, f->more != NULL ? f->more : "", name);
	fill_in_handlers(&text);
	if (f->is_secret) {
		uint8_t token[16];
		random_fill(token, sizeof token);
		buf_add_hex(&text, bytes_of(token, sizeof token));
		buf_add_byte(&text, '\n');
	}
	(void)mkdir(dirname(copy), 0755);
	AUTO(fd) int fd =
		open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, f->is_secret ? 0600 : 0644);
	if (fd < 0 || !fd_write_all(fd, text.data, text.size))
		ctl_fail(ctl, EX_CANTCREAT, "cannot write %s: %s", path, strerror(errno));
}

int init_plugin(const struct ctl *ctl, const char *language, const char *directory)
{
	AUTO(free) char *copy = xstrdup(directory != NULL ? directory : EXAMPLE);
	AUTO(buf) struct buf written = {0};
	const char *name = strcmp(basename(copy), ".") == 0 ? EXAMPLE : basename(copy);
	if (!scalar_is_name(name) || strchr(name, '.') != NULL || name[0] == '-' ||
		config_is_shipped(name) || strcmp(name, ROUTE_IGNORE) == 0 ||
		strcmp(name, "null") == 0)
		ctl_fail(ctl, EX_USAGE,
			"a plugin cannot be called \"%s\": use letters, digits, \"_\" and \"-\", "
			"and not the name of a handler that comes with inboxd",
			name);
	for (const struct file *f = files; f < FILES_END; f++) {
		AUTO(free) char *path = path_of(f, directory, name);
		if (is_for(f, language) &&
			faccessat(AT_FDCWD, path, F_OK, AT_SYMLINK_NOFOLLOW) == 0)
			ctl_fail(ctl, EX_CANTCREAT,
				"%s exists, so nothing was written: give the name of a new "
				"directory",
				path);
	}
	if (directory != NULL && mkdir(directory, 0755) != 0 && errno != EEXIST)
		ctl_fail(ctl, EX_CANTCREAT, "cannot make %s: %s", directory, strerror(errno));
	for (const struct file *f = files; f < FILES_END; f++) {
		AUTO(free) char *path = path_of(f, directory, name);
		if (!is_for(f, language))
			continue;
		write_file(ctl, f, path, name);
		buf_add_str(&written, written.size != 0 ? ", " : "");
		if (ctl->json)
			json_add_string(&written, bytes_str(path));
		else
			table_add_visible(&written, bytes_str(path));
	}
	if (ctl->json)
		(void)printf("{\"files\": [%s]}\n", buf_str(&written));
	else
		(void)printf("wrote %s\nnext: make%s%s test run\n", buf_str(&written),
			directory != NULL ? " -C " : "", directory != NULL ? directory : "");
	return EX_OK;
}
