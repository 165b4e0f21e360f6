/* SPDX-License-Identifier: MIT */
/* One line per event: `level event key=value …`, as logfmt, JSON or to the journal. */
#ifndef INBOXD_BASE_LOG_H
#define INBOXD_BASE_LOG_H

#include "base/bytes.h"

#include <stdint.h>

enum log_level { L_ERROR, L_WARNING, L_INFO, L_DEBUG };
enum log_format { LOG_LOGFMT, LOG_JSON, LOG_JOURNAL };

enum log_kind { LOG_FIELD_TEXT, LOG_FIELD_INT, LOG_FIELD_UINT };

struct log_field {
	const char *name;
	enum log_kind kind;
	struct bytes value; /* LOG_FIELD_TEXT; absent fields are left out */
	int64_t i;
	uint64_t u;
};

/* Fields: LS text (NULL is left out), LB bytes (escaped), LI and LU numbers. */
#define LS(name_, text_) LB((name_), bytes_str(text_))
#define LB(name_, bytes_) ((struct log_field){.name = (name_), .value = (bytes_)})
#define LI(name_, i_) ((struct log_field){(name_), LOG_FIELD_INT, .i = (int64_t)(i_)})
#define LU(name_, u_) ((struct log_field){(name_), LOG_FIELD_UINT, .u = (uint64_t)(u_)})

/* log_event(L_INFO, "consuming", LS("queue", q), LU("prefetch", n)); at least one field. */
#define log_event(level_, event_, ...)                                         \
	log_write((level_), (event_), (const struct log_field[]){__VA_ARGS__}, \
		sizeof((const struct log_field[]){__VA_ARGS__}) / sizeof(struct log_field))

/* Sets level and format, and fields put on every line (role, consumer); strings are borrowed. */
void log_init(enum log_level level, enum log_format format);
void log_set_role(const char *role, const char *consumer);
/* Writes to a copy of standard error from now on, so that this can be redirected. */
void log_leave_stderr(void);
bool log_enabled(enum log_level level);
/* Writes one line with one write(2) to standard error; any thread may call it.  If nobody reads
 * standard error, one line waits for a second and the next ones are dropped at once; the event
 * `log_lines_lost` says so as soon as a line can be written again. */
void log_write(enum log_level level, const char *event, const struct log_field *fields, size_t n);

/* The observer gets each event above the level debug, also one that is not written. */
typedef void log_observer(const char *event, const struct log_field *fields, size_t n);
void log_set_observer(log_observer *observer);

/* Ends a process that cannot get a descriptor, a thread or a timer.  `error` is an errno. */
_Noreturn void log_lack_and_exit(const char *what, int error);

/* Appends the line of an event, or nothing.  `consumer` is that of log_set_role. */
struct buf;
typedef void log_formatter(struct buf *line, enum log_level level, struct bytes consumer,
	const char *event, const struct log_field *fields, size_t n);

/* Makes the log interactive: whatever log_init says later, lines go through the formatter to
 * standard error, at the level info at least.  Such a log also has a line for each message. */
void log_set_interactive(log_formatter *formatter);
bool log_is_interactive(void);

/* Writes an event that comes with a JSON object on one line.  With LOG_JSON the object becomes the
 * member `json`.  Otherwise it stands in place of the line, for the user's log collector. */
#define log_object(level_, event_, object_, ...)                                                 \
	log_write_object((level_), (event_), (object_), (const struct log_field[]){__VA_ARGS__}, \
		sizeof((const struct log_field[]){__VA_ARGS__}) / sizeof(struct log_field))
void log_write_object(enum log_level level, const char *event, struct bytes object,
	const struct log_field *fields, size_t n);

/* Writes lines made for people as they are, or with LOG_JSON one event with all of them. */
void log_text(enum log_level level, const char *event, struct bytes text);

#endif
