/* SPDX-License-Identifier: MIT */
/* What systemd/inboxd.service sets up, for programs that a person starts. */
#include "config/service.h"

#include "base/fd.h"
#include "base/hash.h"
#include "config/credentials.h"
#include "config/yaml.h"

#include <dirent.h>
#include <errno.h>
#include <grp.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define CONFIGURATIONS INBOXD_SYSCONFDIR "/inboxd"
#define OPEN_FILES "/proc/self/fd/"

static const char *const credentials[] = {
	"broker-password", "database-password", "web-password", "web-tokens", "traces-headers"};

char *service_name(const char *directory)
{
	AUTO(free) char *real = realpath(directory, NULL); /* also of "." and "/etc/inboxd/" */
	const char *place = real != NULL ? real : directory;
	if (strncmp(place, CONFIGURATIONS, strlen(CONFIGURATIONS)) != 0)
		return NULL;
	place += strlen(CONFIGURATIONS);
	if (place[0] == '\0' || strcmp(place, "/conf.d") == 0)
		return xstrdup("inboxd");
	size_t n = strcspn(place + 1, "/");
	const char *rest = place + 1 + n;
	if (place[0] != '/' || n == 0 || (rest[0] != '\0' && strcmp(rest, "/conf.d") != 0))
		return NULL;
	return xasprintf("inboxd-%.*s", (int)n, place + 1);
}

char *service_runtime_directory(const char *name)
{
	/* systemd gives a list where a unit has several; the first one is meant. */
	const char *given = getenv("RUNTIME_DIRECTORY");
	return given != NULL && given[0] == '/' ? xstrndup(given, strcspn(given, ":"))
						: xasprintf("/run/%s", name);
}

char *service_state_directory(const char *runtime_directory)
{
	const char *given = getenv("STATE_DIRECTORY");
	return given != NULL && given[0] == '/' ? xstrndup(given, strcspn(given, ":"))
						: xstrdup(runtime_directory);
}

char *service_credential_file(const char *directory, const char *credential)
{
	AUTO(free) char *name = service_name(directory);
	return name != NULL ? xasprintf(CREDENTIALS_STORE "%s.%s", name, credential) : NULL;
}

char *service_secret(const char *directory, const char *credential)
{
	for (size_t i = 0; i < sizeof credentials / sizeof credentials[0]; i++)
		if (strcmp(credential, credentials[i]) == 0)
			return service_credential_file(directory, credential);
	return NULL;
}

void service_advise(const char *path, struct err *err)
{
	if (path == NULL || strncmp(path, OPEN_FILES, strlen(OPEN_FILES)) == 0)
		return;
	(void)err_set(err, err->rc, "%s; the password is that of %s%s", err->text, path,
		strncmp(path, CREDENTIALS_GIVEN, strlen(CREDENTIALS_GIVEN)) == 0
			? ", a copy that systemd makes when the service starts: restart it after a "
			  "change"
			: "");
}

/* A copy that can be read after root's rights are gone; it lasts as long as the process. */
static enum rc keep_file(struct arena *memory, char **path, struct err *err)
{
	AUTO(buf) struct buf secret = {0};
	int fd;
	enum rc rc = config_read_secret_list(*path, &secret, err);
	if (rc != RC_OK)
		return rc;
	rc = fd_memfd("inboxd-secret", buf_bytes(&secret), &fd, err);
	explicit_bzero(secret.data, secret.size);
	if (rc != RC_OK)
		return rc;
	*path = arena_printf(memory, OPEN_FILES "%d", fd);
	return RC_OK;
}

static enum rc keep_secret(struct arena *memory, char **path, struct err *err)
{
	const bool is_credential = bytes_match(bytes_str(*path), CREDENTIALS_STORE "*") ||
		bytes_match(bytes_str(*path), CREDENTIALS_GIVEN "*");
	return *path != NULL && is_credential ? keep_file(memory, path, err) : RC_OK;
}

struct credential *service_credentials(const struct config *c)
{
	const char *slash = strrchr(c->path, '/');
	AUTO(free) char *directory =
		xstrndup(c->path, slash != NULL ? (size_t)(slash - c->path) : 0);
	AUTO(free) char *name = service_name(directory);
	return name != NULL ? credentials_of_service(&c->source->memory, name) : NULL;
}

/* Only a handler knows which credentials it needs, and it must not run as root, so all are kept.  A
 * check that systemd runs for a reload gets those that the service has, and any other check those
 * of its next start. */
static void keep_credentials(const struct config *config)
{
	const bool is_reload =
		getenv("CREDENTIALS_DIRECTORY") != NULL && !service_hides_credentials();
	struct err ignored;
	config->source->credentials = service_credentials(config);
	for (struct credential *c = config->source->credentials; c != NULL; c = c->next) {
		if (is_reload || c->source == NULL)
			c->source = c->given;
		if (c->source != NULL)
			(void)keep_file(&config->source->memory, &c->source, &ignored);
	}
}

/* Without any option, the defaults of a plugin may still name files. */
void service_print_directory(const struct config_consumer *c, struct buf *out)
{
	const struct diag_file *file = NULL;
	for (size_t i = 0; i < c->n_routes; i++) {
		const struct yaml_node *options = c->routes[i]->options;
		if (options != NULL && options->n != 0 && options->items[0]->place.file != NULL) {
			file = options->items[0]->place.file;
			break;
		}
		file = file == NULL && options != NULL ? options->place.file : file;
	}
	if (file != NULL && strpbrk(file->directory, "\r\n") == NULL)
		buf_addf(out, "#%s\n", file->directory);
}

void service_read_directory(struct config *c)
{
	struct diag_file *file = c->source->files;
	if (strncmp(file->text, "#/", 2) == 0)
		file->directory = arena_printf(&c->source->memory, "%.*s",
			(int)strcspn(file->text + 1, "\n"), file->text + 1);
}

bool service_hides_credentials(void)
{
	const char *directory = getenv("CREDENTIALS_DIRECTORY");
	if (directory == NULL)
		return getenv("MAINPID") != NULL;
	DIR *listing = opendir(directory);
	size_t n = 0;
	while (listing != NULL && readdir(listing) != NULL)
		n++;
	if (listing != NULL)
		(void)closedir(listing);
	return n <= 2; /* "." and ".." */
}

static const char *directory_of(const struct yaml_node *option)
{
	const struct diag_file *file = option->place.file;
	return file != NULL && file->directory[0] != '\0' ? file->directory : ".";
}

/* Returns NULL if there is no such credential or file. */
static char *find_secret(struct yaml_pool *pool, const struct yaml_node *option)
{
	const char *directory = getenv("CREDENTIALS_DIRECTORY"), *name = option->text;
	const struct credential *kept = credentials_find(pool->credentials, name);
	if (name[0] == '/')
		return option->text;
	if (directory != NULL && strchr(name, '/') == NULL) {
		char *given = arena_printf(&pool->memory, "%s/%s", directory, name);
		if (access(given, F_OK) == 0)
			return given;
	}
	if (kept != NULL && kept->source != NULL)
		return kept->source;
	char *beside = arena_printf(&pool->memory, "%s/%s", directory_of(option), name);
	return access(beside, F_OK) == 0 ? beside : NULL;
}

static uint64_t add_stamp(uint64_t stamp, const char *path)
{
	struct stat st = {0};
	if (path != NULL)
		(void)stat(path, &st);
	const uint64_t facts[] = {1, st.st_ino, (uint64_t)st.st_size, (uint64_t)st.st_ctim.tv_sec,
		(uint64_t)st.st_ctim.tv_nsec};
	return hash_quick(stamp, bytes_of(facts, sizeof facts));
}

enum rc service_read_secret(
	struct yaml_pool *pool, struct yaml_node *option, struct buf *ret, struct err *err)
{
	char *path = find_secret(pool, option);
	pool->secrets_stamp = add_stamp(pool->secrets_stamp, path);
	if (path == NULL && credentials_find(pool->credentials, option->text) != NULL)
		return err_set(err, RC_FATAL,
			"is a credential of the unit, but the service has not got it\n"
			"write the file that its LoadCredential= names, and restart the service");
	if (path == NULL)
		return err_set(err, RC_FATAL,
			"is neither a file nor a credential of the service\n"
			"put the file into %s, or give its absolute path; for a credential NAME, "
			"write /etc/credstore/inboxd.NAME, add LoadCredential=NAME:inboxd.NAME by "
			"`systemctl edit inboxd`, and restart",
			directory_of(option));
	if (config_read_secrets(path, ret, err) != RC_OK)
		return err_set(err, RC_FATAL, "cannot be read: %s", err->text);
	if (strncmp(path, OPEN_FILES, strlen(OPEN_FILES)) != 0)
		option->secret_file = path;
	return RC_OK;
}

/* A drop-in of the unit may name another user than inboxd.  While the service runs, that user owns
 * its runtime directory. */
static const struct passwd *find_user(const struct config *c)
{
	struct stat st;
	const struct passwd *user = NULL;
	if (stat(c->runtime_directory, &st) == 0 && st.st_uid != 0)
		user = getpwuid(st.st_uid);
	return user != NULL ? user : getpwnam("inboxd");
}

enum rc config_become_service(struct config *c, struct err *err)
{
	const char *slash = strrchr(c->path, '/');
	AUTO(free) char *directory = xstrndup(c->path, (size_t)(slash - c->path));
	AUTO(free) char *name = service_name(directory);
	const struct passwd *user = name != NULL && geteuid() == 0 ? find_user(c) : NULL;
	if (user == NULL)
		return RC_OK;
	for (size_t i = 0; i < c->n_brokers; i++)
		if (keep_secret(&c->source->memory, &c->brokers[i]->password_file, err) != RC_OK)
			return err->rc;
	for (size_t i = 0; i < c->n_databases; i++)
		if (keep_secret(&c->source->memory, &c->databases[i]->password_file, err) != RC_OK)
			return err->rc;
	/* Commands that do not need these files must work without them. */
	(void)keep_secret(&c->source->memory, &c->traces.headers_file, err);
	(void)keep_secret(&c->source->memory, &c->web.token_file, err);
	keep_credentials(c);
	if (initgroups(user->pw_name, user->pw_gid) != 0 ||
		setresgid(user->pw_gid, user->pw_gid, user->pw_gid) != 0 ||
		setresuid(user->pw_uid, user->pw_uid, user->pw_uid) != 0)
		return err_set(
			err, RC_FATAL, "cannot become user %s: %s", user->pw_name, strerror(errno));
	/* libpq looks for its own files in HOME, and logs in by the user's name. */
	(void)setenv("HOME", user->pw_dir, 1);
	(void)setenv("USER", user->pw_name, 1);
	(void)setenv("LOGNAME", user->pw_name, 1);
	return RC_OK;
}
