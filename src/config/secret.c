/* SPDX-License-Identifier: MIT */
/* Secrets from files and commands. */
#include "base/command.h"
#include "base/fd.h"
#include "base/utf8.h"
#include "config/config.h"
#include "config/read.h"

#include <errno.h>
#include <fcntl.h>

/* The end of the line does not count for the limit. */
enum { LINE_MAX_BYTES = CONFIG_SECRET_MAX + 2 };

/* Only a list may be empty. */
enum form { FORM_LINE, FORM_TEXT, FORM_LIST };

static enum rc check_text(const char *path, enum form form, struct buf *ret, struct err *err)
{
	const bool is_line = form == FORM_LINE;
	const bool is_cut = ret->size > LINE_MAX_BYTES;
	const size_t mark = ret->size - utf8_without_mark(buf_bytes(ret)).size;
	buf_consume(ret, mark);
	explicit_bzero(ret->data + ret->size, mark); /* Callers erase only up to the size. */
	if (ret->size > 0 && ret->data[ret->size - 1] == '\n')
		ret->size -= ret->size > 1 && ret->data[ret->size - 2] == '\r' ? 2 : 1;
	if (is_cut || ret->size > CONFIG_SECRET_MAX)
		return err_set(
			err, RC_UNAVAILABLE, "%s: longer than %d bytes", path, CONFIG_SECRET_MAX);
	if (ret->size == 0 && form != FORM_LIST)
		return err_set(err, RC_UNAVAILABLE, "%s is empty", path);
	if (memchr(ret->data, '\0', ret->size) != NULL)
		return err_set(err, RC_UNAVAILABLE, "%s contains a NUL%s", path,
			utf16_has_mark(buf_bytes(ret)) ? ": it is UTF-16; save it as UTF-8" : "");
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

static enum rc read_file(const char *path, enum form form, struct buf *ret, struct err *err)
{
	const bool is_line = form == FORM_LINE;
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
	return end_secret(check_text(path, form, ret, err), ret);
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
	return end_secret(check_text("the output of password_command", FORM_LINE, ret, err), ret);
}

enum rc config_read_password(const char *path, const struct string_list *command, bool is_of_daemon,
	uint32_t timeout_ms, struct buf *ret, struct err *err)
{
	if (command->n != 0)
		return run_command(command, is_of_daemon, timeout_ms, ret, err);
	return path != NULL ? read_file(path, FORM_LINE, ret, err) : RC_OK;
}

enum rc config_read_secret(const char *path, struct buf *ret, struct err *err)
{
	return read_file(path, FORM_LINE, ret, err);
}

enum rc config_read_secrets(const char *path, struct buf *ret, struct err *err)
{
	return read_file(path, FORM_TEXT, ret, err);
}

enum rc config_read_secret_list(const char *path, struct buf *ret, struct err *err)
{
	return read_file(path, FORM_LIST, ret, err);
}

uint64_t config_secrets_stamp(const struct config_consumer *c)
{
	return c->origin->pool->secrets_stamp;
}
