/* SPDX-License-Identifier: MIT */
/* Decides which files are source files, and sums up their names and times. */
#include "supervisor/sources.h"

#include "base/fd.h"
#include "base/hash.h"
#include "config/yaml.h"

#include <fnmatch.h>
#include <fts.h>
#include <libgen.h>
#include <sys/stat.h>

/* Formats in which programs often write data, such as JSON, XML and HTML, are left out. */
#define SOURCE_FILES                                                                 \
	"@(.env?(.!(?(*.)sw?|*~))|"                                                  \
	"*.@(py|php|twig|?([cm])[jt]s|[jt]sx|rb|p[lm]|sh|lua|go|java|class|jar|dll|" \
	"y?(a)ml|toml|ini))"
#define SKIPPED "@(.*|node_modules|vendor|site-packages|__pycache__|conf.d)"
/* Deeper in a tree, directories with these names usually hold code. */
#define SKIPPED_AT_TOP "@(tmp|log|logs|cache|storage|coverage)"

static bool matches(const char *pattern, const char *name)
{
	return fnmatch(pattern, name, FNM_EXTMATCH | FNM_PERIOD) == 0;
}

static bool contains(const FTSENT *directory, const char *name)
{
	AUTO(free) char *path = xasprintf("%s/%s", directory->fts_path, name);
	return access(path, F_OK) == 0;
}

static bool is_skipped(const FTSENT *d)
{
	if (strcmp(d->fts_name, "var") == 0 ||
		(d->fts_level == 1 && matches(SKIPPED_AT_TOP, d->fts_name)))
		return !contains(d, "__init__.py");
	return matches(SKIPPED, d->fts_name) || contains(d, "pyvenv.cfg") ||
		contains(d, "conda-meta");
}

static void add_file(struct sources *s, const char *path, const struct stat *st)
{
	const uint64_t at_ns =
		(uint64_t)st->st_ctim.tv_sec * 1000000000 + (uint64_t)st->st_ctim.tv_nsec;
	const uint64_t facts[] = {at_ns, (uint64_t)st->st_size};
	const struct bytes parts[] = {bytes_str(path), bytes_of(facts, sizeof facts)};
	uint8_t hash[HASH_SIZE];
	uint64_t term;
	hash_sha256_parts(parts, 2, hash);
	memcpy(&term, hash, sizeof term);
	s->digest += term;
	if (at_ns <= s->newest_ns)
		return;
	s->newest_ns = at_ns;
	(void)snprintf(s->newest, sizeof s->newest, "%s", path);
}

static bool add_path(struct sources *s, const char *path)
{
	struct stat st;
	if (stat(path, &st) != 0 || !S_ISREG(st.st_mode))
		return false;
	add_file(s, path, &st);
	return true;
}

static void add_tree(struct sources *s, const char *root, const char *config_name)
{
	FTS *tree = fts_open((char *[]){UNCONST(root), NULL}, FTS_LOGICAL | FTS_NOCHDIR, NULL);
	if (tree == NULL)
		return;
	for (FTSENT *e; s->n_entries < SOURCES_ENTRIES_MAX && (e = fts_read(tree)) != NULL;) {
		s->n_entries++;
		if (e->fts_info == FTS_D && e->fts_level > 0 && is_skipped(e))
			(void)fts_set(tree, e, FTS_SKIP);
		else if (e->fts_info == FTS_F && matches(SOURCE_FILES, e->fts_name) &&
			strcmp(e->fts_name, config_name) != 0)
			add_file(s, e->fts_path, e->fts_statp);
	}
	(void)fts_close(tree);
}

static void add_program(struct sources *s, const struct yaml_node *options, const char *config_name)
{
	const struct yaml_node *directory = yaml_find(options, "directory");
	const struct yaml_node *command = yaml_find(options, "command");
	const char *start = directory != NULL ? directory->text : ".";
	AUTO(free) char *inside = xasprintf("%s/", start);
	bool has_script = false;
	for (size_t i = 0; command != NULL && (i == 0 || i < command->n); i++) {
		const char *word = command->n != 0 ? command->items[i]->text : command->text;
		AUTO(free) char *path = xasprintf("%s%s", word[0] == '/' ? "" : inside, word);
		const bool is_script = matches(SOURCE_FILES, strrchr(path, '/') + 1);
		if ((is_script || access(path, X_OK) == 0) && add_path(s, path) && is_script &&
			strncmp(path, inside, strlen(inside)) != 0) {
			add_tree(s, dirname(path), config_name);
			has_script = true;
		}
	}
	if (directory != NULL || !has_script)
		add_tree(s, start, config_name);
}

void sources_scan(const struct config *config, const struct config_consumer *c, struct sources *ret)
{
	*ret = (struct sources){0};
	for (size_t i = 0; i < c->n_routes; i++)
		if (c->routes[i]->owns_plugin && strcmp(c->routes[i]->handler, "exec") == 0)
			add_program(ret, c->routes[i]->options, strrchr(config->path, '/') + 1);
}

void sources_scan_config(const struct config *config, struct sources *ret)
{
	AUTO(free) char *path = xstrdup(config->path);
	AUTO(free) char *drop_ins = xasprintf("%s/conf.d", dirname(path));
	*ret = (struct sources){0};
	(void)add_path(ret, config->path);
	add_tree(ret, drop_ins, "");
	for (const char *const *later = config_later_files(); *later != NULL; later++)
		(void)add_path(ret, *later);
}
