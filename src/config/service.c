/* SPDX-License-Identifier: MIT */
/* What systemd/inboxd.service sets up, for programs that a person starts. */
#include "config/service.h"

#include "base/fd.h"
#include "config/yaml.h"

#include <dirent.h>
#include <errno.h>
#include <grp.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define CONFIGURATIONS INBOXD_SYSCONFDIR "/inboxd"
#define CREDENTIALS "/etc/credstore/" /* where systemd finds credentials */
#define GIVEN "/run/credentials/"     /* where it puts copies for a service that runs */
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

char *service_secret(const char *directory, const char *credential)
{
	AUTO(free) char *name = service_name(directory);
	for (size_t i = 0; name != NULL && i < sizeof credentials / sizeof credentials[0]; i++)
		if (strcmp(credential, credentials[i]) == 0)
			return xasprintf(CREDENTIALS "%s.%s", name, credential);
	return NULL;
}

void service_advise(const char *path, struct err *err)
{
	if (path == NULL || strncmp(path, OPEN_FILES, strlen(OPEN_FILES)) == 0)
		return;
	(void)err_set(err, err->rc, "%s; the password is that of %s%s", err->text, path,
		strncmp(path, GIVEN, strlen(GIVEN)) == 0
			? ", a copy that systemd makes when the service starts: restart it after a "
			  "change"
			: "");
}

/* A copy that can be read after root's rights are gone; it lasts as long as the process. */
static enum rc keep_secret(struct arena *memory, char **path, struct err *err)
{
	AUTO(buf) struct buf secret = {0};
	int fd;
	if (*path == NULL ||
		(strncmp(*path, CREDENTIALS, strlen(CREDENTIALS)) != 0 &&
			strncmp(*path, GIVEN, strlen(GIVEN)) != 0))
		return RC_OK;
	enum rc rc = config_read_secrets(*path, &secret, err);
	if (rc != RC_OK)
		return rc;
	rc = fd_memfd("inboxd-secret", buf_bytes(&secret), &fd, err);
	explicit_bzero(secret.data, secret.size);
	if (rc != RC_OK)
		return rc;
	*path = arena_printf(memory, OPEN_FILES "%d", fd);
	return RC_OK;
}

/* Only a handler knows which of its options are secrets, and it must not run as root.  So each
 * credential of the service is kept whose name is the value of an option. */
static void keep_credentials(struct arena *memory, const char *service, struct yaml_node *node)
{
	struct err ignored;
	for (size_t i = 0; node != NULL && i < node->n; i++)
		keep_credentials(memory, service, node->items[i]);
	if (node == NULL || node->kind != NODE_SCALAR || node->credential != NULL ||
		strchr(node->text, '/') != NULL)
		return;
	char *path = arena_printf(memory, CREDENTIALS "%s.%s", service, node->text);
	if (access(path, F_OK) == 0 && keep_secret(memory, &path, &ignored) == RC_OK)
		node->credential = path;
}

void service_print_directory(const struct config_consumer *c, struct buf *out)
{
	for (size_t i = 0; i < c->n_routes; i++) {
		const struct yaml_node *options = c->routes[i]->options;
		const struct diag_file *file =
			options != NULL && options->n != 0 ? options->items[0]->place.file : NULL;
		if (file != NULL && strpbrk(file->directory, "\r\n") == NULL) {
			buf_addf(out, "#%s\n", file->directory);
			return;
		}
	}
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
	DIR *listing = directory != NULL ? opendir(directory) : NULL;
	size_t n = 0;
	while (listing != NULL && readdir(listing) != NULL)
		n++;
	if (listing != NULL)
		(void)closedir(listing);
	return directory != NULL && n <= 2; /* "." and ".." */
}

enum rc service_read_secret(const struct yaml_node *option, struct buf *ret, struct err *err)
{
	const char *directory = getenv("CREDENTIALS_DIRECTORY");
	AUTO(free) char *given = directory != NULL && strchr(option->text, '/') == NULL
		? xasprintf("%s/%s", directory, option->text)
		: NULL;
	const char *home = option->place.file != NULL ? option->place.file->directory : "";
	AUTO(free) char *beside = xasprintf("%s/%s", home[0] != '\0' ? home : ".", option->text);
	const char *path = option->text[0] == '/'           ? option->text
		: option->credential != NULL                ? option->credential
		: given != NULL && access(given, F_OK) == 0 ? given
							    : beside;
	if (path == beside && access(path, F_OK) != 0)
		return err_set(err, RC_FATAL,
			"is neither a file nor a credential of the service\n"
			"for a credential NAME, write /etc/credstore/inboxd.NAME, add "
			"LoadCredential=NAME:inboxd.NAME by `systemctl edit inboxd`, and restart");
	if (config_read_secrets(path, ret, err) != RC_OK)
		return err_set(err, RC_FATAL, "cannot be read: %s", err->text);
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
	for (size_t i = 0; i < c->n_consumers; i++)
		for (size_t k = 0; k < c->consumers[i]->n_routes; k++)
			keep_credentials(
				&c->source->memory, name, c->consumers[i]->routes[k]->options);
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
