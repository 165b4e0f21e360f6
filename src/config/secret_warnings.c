/* SPDX-License-Identifier: MIT */
/* Warns of secrets that every user may read, and of those that the service has not got yet. */
#include "base/fd.h"
#include "config/config.h"
#include "config/credentials.h"
#include "config/diag.h"
#include "config/mask.h"
#include "config/service.h"
#include "config/yaml.h"

#include <errno.h>
#include <sys/stat.h>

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
	const bool do_differ = config_read_secrets(a, &first, &ignored) == RC_OK &&
		config_read_secrets(b, &second, &ignored) == RC_OK &&
		!bytes_equal(buf_bytes(&first), buf_bytes(&second));
	explicit_bzero(first.data, first.cap);
	if (second.data != NULL)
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
				"reload makes no new one: restart the service\n",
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
		if (f->utf16.size != 0 && may_all_read(f->name))
			buf_addf(warnings,
				"%s: every user of this host may read this file, and UTF-16 is not "
				"searched for secrets: save it as UTF-8, or chmod o= %s\n",
				f->name, f->name);
	}
}
