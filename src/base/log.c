/* SPDX-License-Identifier: MIT */
#include "base/log.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/json.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <syslog.h>
#include <sysexits.h>
#include <systemd/sd-journal.h>
#include <time.h>
#include <unistd.h>

#define JOURNAL_SOCKET "/run/systemd/journal/socket"

static struct {
	enum log_level level;
	enum log_format format;
	log_formatter *formatter;
	struct log_field fixed[2]; /* on every line */
	uint64_t lost;             /* lines dropped since one was written */
	bool is_torn;              /* only a part of the last line was written */
	int fd;
	log_observer *observer;
} sink = {.level = L_INFO, .format = LOG_LOGFMT, .fd = STDERR_FILENO};

/* Protects `lost` and `is_torn`: a process may have a second thread that logs. */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

void log_init(enum log_level level, enum log_format format)
{
	sink.level = log_is_interactive() && level < L_INFO ? L_INFO : level;
	sink.format = log_is_interactive() ? LOG_LOGFMT : format;
}

void log_set_interactive(log_formatter *formatter)
{
	sink.formatter = formatter;
}

bool log_is_interactive(void)
{
	return sink.formatter != NULL;
}

void log_set_role(const char *role, const char *consumer)
{
	sink.fixed[0] = LS("role", role);
	sink.fixed[1] = LS("consumer", consumer);
}

/* The number is high, because a handler may close descriptors and open files in their place. */
void log_leave_stderr(void)
{
	enum { FIRST_FD = 200 };
	const int fd = fcntl(sink.fd, F_DUPFD_CLOEXEC, FIRST_FD);
	sink.fd = fd >= 0 ? fd : fcntl(sink.fd, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
}

bool log_enabled(enum log_level level)
{
	return level <= sink.level;
}

static const struct {
	const char *name;
	int priority; /* as in syslog(3) */
} levels[] = {
	{"error", LOG_ERR}, {"warning", LOG_WARNING}, {"info", LOG_INFO}, {"debug", LOG_DEBUG}};

static bool is_plain(struct bytes value)
{
	for (size_t i = 0; i < value.size; i++)
		if (value.data[i] <= ' ' || value.data[i] >= 0x7f || value.data[i] == '"' ||
			value.data[i] == '=' || value.data[i] == '\\')
			return false;
	return value.size != 0;
}

static void add_value(struct buf *line, const struct log_field *f, bool json)
{
	if (f->kind == LOG_FIELD_INT)
		buf_addf(line, "%" PRId64, f->i);
	else if (f->kind == LOG_FIELD_UINT)
		buf_addf(line, "%" PRIu64, f->u);
	else if (!json && is_plain(f->value))
		buf_add(line, f->value.data, f->value.size);
	else
		json_add_string(line, f->value);
}

static bool is_absent(const struct log_field *f)
{
	return f->name == NULL || (f->kind == LOG_FIELD_TEXT && f->value.data == NULL);
}

static void add_field(struct buf *line, const struct log_field *f)
{
	bool json = sink.format == LOG_JSON;
	if (is_absent(f))
		return;
	buf_addf(line, json ? ",\"%s\":" : " %s=", f->name);
	add_value(line, f, json);
}

static void add_time(struct buf *line)
{
	struct timespec now;
	struct tm tm;
	char text[32];
	(void)clock_gettime(CLOCK_REALTIME, &now);
	if (gmtime_r(&now.tv_sec, &tm) == NULL)
		return;
	size_t n = strftime(text, sizeof text, "%Y-%m-%dT%H:%M:%S", &tm);
	buf_addf(line, "%.*s.%03ldZ", (int)n, text, now.tv_nsec / 1000000);
}

/* ---- to standard error, which may be full, closed, or read by nobody ------------ */

enum { WAIT_MS = 1000 }; /* for a slow reader, if it read the last line */

static int reopen(int fd)
{
	char path[32];
	(void)snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
	return open(path, O_WRONLY | O_NONBLOCK | O_CLOEXEC);
}

/* O_NONBLOCK on standard error would also hold for other processes that share it.  A socket takes
 * the flag for one write; a pipe is opened anew with it; files do not block. */
static ssize_t write_without_waiting(int fd, const struct stat *st, const void *data, size_t n)
{
	if (S_ISSOCK(st->st_mode))
		return send(fd, data, n, MSG_DONTWAIT | MSG_NOSIGNAL);
	if (!S_ISFIFO(st->st_mode))
		return write(fd, data, n);
	AUTO(fd) int own = reopen(fd);
	if (own < 0 && errno == ENXIO) /* nobody has the other end of the pipe open */
		return -1;
	return write(own >= 0 ? own : fd, data, n);
}

/* A pipe mixes lines of several processes if one is longer than PIPE_BUF.  Returns a descriptor
 * that keeps the others out until it is closed, unless that has taken too long. */
static int lock_pipe(const struct stat *st, uint64_t until_ms)
{
	const int own = S_ISFIFO(st->st_mode) ? reopen(sink.fd) : -1;
	while (own >= 0 && flock(own, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK &&
		clock_ms() < until_ms)
		(void)poll(NULL, 0, 1);
	return own;
}

/* Counts the line as lost if it was not written whole. */
static void emit(struct bytes line)
{
	struct stat st;
	if (sink.fd != STDERR_FILENO && fstat(sink.fd, &st) != 0)
		sink.fd = STDERR_FILENO; /* A handler has closed the copy. */
	struct pollfd p = {.fd = sink.fd, .events = POLLOUT};
	uint64_t until_ms = clock_ms() + (sink.lost == 0 ? WAIT_MS : 0);
	sink.lost++;
	if (fstat(sink.fd, &st) != 0)
		return;
	AUTO(fd) int locked = lock_pipe(&st, until_ms);
	(void)locked;
	for (sink.is_torn = false; line.size != 0;) {
		if (poll(&p, 1, clock_left_ms(until_ms)) == 0)
			return;
		ssize_t n = write_without_waiting(sink.fd, &st, line.data, line.size);
		if (n < 0 && ((errno != EAGAIN && errno != EINTR) || clock_ms() >= until_ms))
			return;
		if (n > 0)
			line = bytes_of(line.data + n, line.size - (size_t)n);
		sink.is_torn = line.size != 0 && (sink.is_torn || n > 0);
	}
	sink.lost = 0;
}

/* If standard error is connected to the journal (see JOURNAL_STREAM in systemd.exec(5)), it takes a
 * priority in front of each line, see sd-daemon(3). */
static void add_priority(struct buf *line, enum log_level level)
{
	const char *journal = getenv("JOURNAL_STREAM");
	char own[48];
	struct stat st;
	if (journal == NULL || fstat(sink.fd, &st) != 0)
		return;
	(void)snprintf(own, sizeof own, "%llu:%llu", (unsigned long long)st.st_dev,
		(unsigned long long)st.st_ino);
	if (strcmp(own, journal) == 0)
		buf_addf(line, "<%d>", levels[level].priority);
}

static void add_line(struct buf *line, enum log_level level, const char *event, struct bytes object,
	const struct log_field *fields, size_t n)
{
	bool json = sink.format == LOG_JSON;
	if (sink.formatter != NULL) {
		sink.formatter(line, level, sink.fixed[1].value, event, fields, n);
		return;
	}
	add_priority(line, level);
	if (object.size != 0 && !json) {
		json_add_visible(line, object);
		buf_add_byte(line, '\n');
		return;
	}
	buf_add_str(line, json ? "{\"time\":\"" : "time=");
	add_time(line);
	buf_addf(line, json ? "\",\"level\":\"%s\",\"event\":\"%s\"" : " level=%s event=%s",
		levels[level].name, event);
	for (size_t i = 0; i < n + 2; i++)
		add_field(line, i < 2 ? &sink.fixed[i] : &fields[i - 2]);
	if (object.size != 0) {
		buf_add_str(line, ",\"json\":");
		json_add_visible(line, object);
	}
	buf_add_str(line, json ? "}\n" : "\n");
}

static void to_stderr(enum log_level level, const char *event, struct bytes object,
	const struct log_field *fields, size_t n)
{
	AUTO(buf) struct buf lines = {0};
	(void)pthread_mutex_lock(&lock);
	const struct log_field lost = LU("lines", sink.lost);
	if (sink.is_torn)
		buf_add_str(&lines, "\n");
	if (sink.lost != 0)
		add_line(&lines, L_WARNING, "log_lines_lost", bytes_str(NULL), &lost, 1);
	add_line(&lines, level, event, object, fields, n);
	/* One write, or lines of other processes might come in between. */
	emit(buf_bytes(&lines));
	(void)pthread_mutex_unlock(&lock);
}

/* Journal fields are upper case; MESSAGE has the whole line for people. */
static void to_journal(enum log_level level, const char *event, struct bytes object,
	const struct log_field *fields, size_t n)
{
	enum { MOST = 24 };
	struct buf text[MOST] = {0};
	struct iovec iov[MOST];
	size_t used = 0;

	buf_addf(&text[used++], "PRIORITY=%d", levels[level].priority);
	buf_addf(&text[used++], "SYSLOG_IDENTIFIER=inboxd");
	buf_addf(&text[used++], "INBOXD_EVENT=%s", event);
	struct buf *message = &text[used++];
	buf_addf(message, "MESSAGE=%s", object.size == 0 ? event : "");
	json_add_visible(message, object);
	for (size_t i = 0; i < n + 2; i++) {
		const struct log_field *f = i < 2 ? &sink.fixed[i] : &fields[i - 2];
		if (object.size == 0)
			add_field(message, f);
		if (is_absent(f) || used == MOST)
			continue;
		struct buf *b = &text[used++];
		buf_add_str(b, "INBOXD_");
		for (const char *c = f->name; *c != '\0'; c++)
			buf_add_byte(b, (uint8_t)toupper((unsigned char)*c));
		buf_add_byte(b, '=');
		if (f->kind == LOG_FIELD_TEXT)
			buf_add(b, f->value.data, f->value.size);
		else
			add_value(b, f, false);
	}
	for (size_t i = 0; i < used; i++)
		iov[i] = (struct iovec){.iov_base = text[i].data, .iov_len = text[i].size};
	/* Without a journal the library does nothing and calls it a success. */
	if (access(JOURNAL_SOCKET, F_OK) != 0 || sd_journal_sendv(iov, (int)used) < 0)
		to_stderr(level, event, object, fields, n);
	for (size_t i = 0; i < used; i++)
		buf_done(&text[i]);
}

void log_set_observer(log_observer *observer)
{
	sink.observer = observer;
}

void log_write(enum log_level level, const char *event, const struct log_field *fields, size_t n)
{
	if (level != L_DEBUG && sink.observer != NULL)
		sink.observer(event, fields, n);
	log_write_object(level, event, bytes_str(NULL), fields, n);
}

void log_lack_and_exit(const char *what, int error)
{
	log_event(L_ERROR, "resource_lacking", LS("purpose", what), LS("error", strerror(error)),
		LS("next", "the process starts again; raise LimitNOFILE, TasksMax or MemoryMax"));
	_exit(EX_OSERR);
}

void log_write_object(enum log_level level, const char *event, struct bytes object,
	const struct log_field *fields, size_t n)
{
	if (!log_enabled(level))
		return;
	if (sink.format == LOG_JOURNAL)
		to_journal(level, event, object, fields, n);
	else
		to_stderr(level, event, object, fields, n);
}

void log_text(enum log_level level, const char *event, struct bytes text)
{
	if (text.size == 0)
		return;
	if (sink.format == LOG_JSON) {
		log_event(level, event, LB("text", text));
		return;
	}
	AUTO(buf) struct buf lines = {0};
	for (size_t i = 0, end; i < text.size; i = end) {
		const uint8_t *feed = memchr(text.data + i, '\n', text.size - i);
		end = feed != NULL ? (size_t)(feed - text.data) + 1 : text.size;
		add_priority(&lines, level);
		buf_add(&lines, text.data + i, end - i);
	}
	(void)pthread_mutex_lock(&lock);
	emit(buf_bytes(&lines));
	(void)pthread_mutex_unlock(&lock);
}
