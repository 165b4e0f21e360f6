/* SPDX-License-Identifier: MIT */
/* Secrets from files, and who else may read them. */
#include "base/command.h"
#include "base/fd.h"
#include "config/config.h"
#include "config/credentials.h"
#include "config/diag.h"
#include "config/mask.h"
#include "config/service.h"
#include "config/text.h"
#include "config/yaml.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>

/* Bytes that only begin like UTF-16 stay as they are: a password need not be text. */
static void decode(struct buf *secret)
{
	AUTO(buf) struct buf text = {0};
	const bool may_be_utf16 = memchr(secret->data, '\0', secret->size) != NULL;
	(void)buf_reserve(&text, 2 * secret->size + 1); /* once, as in begin_secret */
	if (secret->size != 0 && (may_be_utf16 || secret->data[0] < 0xfe) &&
		text_decode(buf_bytes(secret), &text)) {
		explicit_bzero(secret->data, secret->size);
		buf_clear(secret);
		buf_add(secret, text.data, text.size);
	}
	explicit_bzero(text.data, text.cap);
}

/* The end of the line does not count for the limit. */
enum { LINE_MAX_BYTES = CONFIG_SECRET_MAX + 2 };

static enum rc check_text(const char *path, bool is_line, struct buf *ret, struct err *err)
{
	const bool is_cut = ret->size > LINE_MAX_BYTES;
	decode(ret);
	if (ret->size > 0 && ret->data[ret->size - 1] == '\n')
		ret->size -= ret->size > 1 && ret->data[ret->size - 2] == '\r' ? 2 : 1;
	if (is_cut || ret->size > CONFIG_SECRET_MAX)
		return err_set(
			err, RC_UNAVAILABLE, "%s: longer than %d bytes", path, CONFIG_SECRET_MAX);
	if (ret->size == 0)
		return err_set(err, RC_UNAVAILABLE, "%s is empty", path);
	if (memchr(ret->data, '\0', ret->size) != NULL)
		return err_set(err, RC_UNAVAILABLE, "%s contains a NUL", path);
	if (is_line && memchr(ret->data, '\n', ret->size) != NULL)
		return err_set(err, RC_UNAVAILABLE, "%s has more than one line", path);
	return RC_OK;
}

/* The room is taken at once, because growing would leave copies behind. */
static void begin_secret(struct buf *secret)
{
	buf_clear(secret);
	(void)buf_reserve(secret, 2 * CONFIG_SECRET_MAX - 1);
}

/* Nothing of a refused secret stays in freed memory. */
static enum rc end_secret(enum rc rc, struct buf *secret)
{
	if (rc != RC_OK) {
		explicit_bzero(secret->data, secret->cap);
		buf_clear(secret);
	}
	return rc;
}

static enum rc read_file(const char *path, bool is_line, struct buf *ret, struct err *err)
{
	/* Without O_NONBLOCK, opening a pipe waits for a program that writes to it. */
	AUTO(fd) int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	begin_secret(ret);
	if (fd < 0)
		return err_set(err, RC_UNAVAILABLE, "cannot open %s: %s%s", path, strerror(errno),
			strncmp(path, "/etc/credstore/", 15) == 0
				? "; write it as root, then restart the service"
				: "");
	if (fd_read_all(fd, is_line ? LINE_MAX_BYTES : CONFIG_SECRETS_MAX, ret, err) != RC_OK &&
		(!is_line || ret->size <= LINE_MAX_BYTES))
		return end_secret(err_set(err, RC_UNAVAILABLE, "%s: %s", path, err->text), ret);
	return end_secret(check_text(path, is_line, ret, err), ret);
}

/* A single string is a command line of the shell. */
static enum rc run_command(const struct string_list *command, bool is_shared, uint32_t timeout_ms,
	struct buf *ret, struct err *err)
{
	const char *const shell[] = {"/bin/sh", "-c", command->items[0], NULL};
	AUTO(free) const char **argv = xcalloc(command->n + 1, sizeof *argv);
	memcpy(argv, command->items, command->n * sizeof *argv);
	begin_secret(ret);
	if ((is_shared ? command_output_shared : command_output)(
		    command->n == 1 ? shell : argv, timeout_ms, LINE_MAX_BYTES, ret, err) != RC_OK)
		return err_ctx(err, "password_command");
	return end_secret(check_text("the output of password_command", true, ret, err), ret);
}

enum rc config_read_password(const char *path, const struct string_list *command, bool is_of_daemon,
	uint32_t timeout_ms, struct buf *ret, struct err *err)
{
	if (command->n != 0)
		return run_command(command, is_of_daemon, timeout_ms, ret, err);
	return path != NULL ? read_file(path, true, ret, err) : RC_OK;
}

enum rc config_read_secret(const char *path, struct buf *ret, struct err *err)
{
	return read_file(path, true, ret, err);
}

enum rc config_read_secrets(const char *path, struct buf *ret, struct err *err)
{
	return read_file(path, false, ret, err);
}

/* ---- who else may read them ---------------------------------------------------------------- */

/* Every user must have rights to the file and to every directory on the way to it. */
static bool may_all_read(const char *path)
{
	AUTO(free) char *part = realpath(path, NULL);
	struct stat st;
	if (part == NULL || stat(part, &st) != 0 || (st.st_mode & S_IROTH) == 0)
		return false;
	for (char *slash; (slash = strrchr(part, '/')) != NULL && slash != part;) {
		*slash = '\0';
		if (stat(part, &st) != 0 || (st.st_mode & S_IXOTH) == 0)
			return false;
	}
	return true;
}

static void warn_of_file(const char *path, struct buf *warnings)
{
	if (path != NULL && may_all_read(path))
		buf_addf(warnings,
			"%s: every user of this host may read this secret: chmod o= %s\n", path,
			path);
}

void config_warn_of_options(const struct yaml_node *options, struct buf *warnings)
{
	if (options != NULL && options->secret != NULL)
		warn_of_file(options->secret_file, warnings);
	for (size_t i = 0; options != NULL && i < options->n; i++)
		config_warn_of_options(options->items[i], warnings);
}

/* The value of a plugin's secret option is the name of a file or a credential. */
static bool names_file(
	const struct diag_file *file, struct credential *credentials, const char *value)
{
	const char *places[] = {file->directory, getenv("CREDENTIALS_DIRECTORY")};
	value += strspn(value, "\"'");
	AUTO(free) char *name = xstrndup(value, strcspn(value, " ,]}\"'\r\n"));
	for (size_t i = 0; i < 2 && places[i] != NULL; i++) {
		AUTO(free) char *path = xasprintf("%s/%s", *name == '/' ? "" : places[i], name);
		struct stat st;
		if (stat(path, &st) == 0 ? S_ISREG(st.st_mode) : errno == EACCES && *name == '/')
			return true;
	}
	AUTO(free) char *stored = service_credential_file(file->directory, name);
	return credentials_find(credentials, name) != NULL ||
		(stored != NULL && access(stored, F_OK) == 0);
}

/* The line of the first secret in a file of the configuration; 0: there is none.  Names of
 * variables and comments do not count. */
static uint32_t find_secret(const struct diag_file *file, struct credential *credentials)
{
	static const char mask[] = {MASK_BYTE, '\0'};
	AUTO(free) char *masked = xstrndup(file->text, file->size);
	char *rest = masked;
	mask_file(masked);
	for (uint32_t line = 1; rest != NULL; line++) {
		const char *text = strsep(&rest, "\n");
		bool is_comment = text[strspn(text, " \t")] == '#';
		for (const char *p = text; !is_comment && (p = strchr(p, MASK_BYTE)) != NULL;
			p += strspn(p, mask)) {
			const char *secret = file->text + (p - masked);
			if (strncmp(secret + strspn(secret, "\"'"), "${", 2) != 0 &&
				!names_file(file, credentials, secret))
				return line;
		}
	}
	return 0;
}

static bool have_other_content(const char *a, const char *b)
{
	AUTO(buf) struct buf first = {0}, second = {0};
	struct err ignored;
	begin_secret(&second);
	const bool do_differ = config_read_secrets(a, &first, &ignored) == RC_OK &&
		config_read_secrets(b, &second, &ignored) == RC_OK &&
		!bytes_equal(buf_bytes(&first), buf_bytes(&second));
	explicit_bzero(first.data, first.cap);
	explicit_bzero(second.data, second.cap);
	return do_differ;
}

/* systemd copies credentials only when it starts the service. */
static void warn_of_old_copies(const struct credential *c, struct buf *warnings)
{
	for (; c != NULL; c = c->next)
		if (c->source != NULL &&
			(c->is_late ||
				(c->given != NULL && have_other_content(c->source, c->given))))
			buf_addf(warnings,
				"%s: the running service has %s copy of this credential, and a "
				"reload "
				"makes no new one: restart the service\n",
				c->source, c->is_late ? "no" : "an older");
}

void config_warn_of_secrets(const struct config *c, struct buf *warnings)
{
	struct credential *credentials = service_credentials(c);
	warn_of_old_copies(credentials, warnings);
	for (size_t i = 0; i < c->n_brokers; i++) {
		warn_of_file(c->brokers[i]->password_file, warnings);
		warn_of_file(c->brokers[i]->tls.key, warnings);
	}
	for (size_t i = 0; i < c->n_databases; i++)
		warn_of_file(c->databases[i]->password_file, warnings);
	warn_of_file(c->web.token_file, warnings);
	warn_of_file(c->traces.headers_file, warnings);
	for (const struct diag_file *f = c->source->files; f != NULL; f = f->next) {
		uint32_t line = may_all_read(f->name) ? find_secret(f, credentials) : 0;
		if (line != 0)
			buf_addf(warnings,
				"%s:%u: every user of this host may read this secret: "
				"move it into a file of its own, such as a password_file, or chmod "
				"o= %s\n",
				f->name, line, f->name);
	}
}
