/* SPDX-License-Identifier: MIT */
/* Builds a sentence from the name and the fields of an event. */
#include "base/log_readable.h"

#include "base/buf.h"
#include "base/table.h"

#include <inttypes.h>
#include <time.h>

static const char *const routine_events[] = {
	"connected", "draining", "ended", "process_ended", "publisher_connected", "stopped", NULL};
/* These fields continue the sentence, in this order. */
static const char *const phrases[] = {"reason", "detail", "error", "next", NULL};
static const char *const unlisted[] = {
	"consumer", "key", "message_id", "correlation_id", "traceparent", "pid", NULL};

static bool is_among(const char *name, const char *const *names)
{
	while (*names != NULL && strcmp(name, *names) != 0)
		names++;
	return *names != NULL;
}

static struct bytes text_of(const char *name, const struct log_field *fields, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (fields[i].name != NULL && strcmp(fields[i].name, name) == 0)
			return fields[i].value;
	return bytes_of(NULL, 0);
}

static void add_words(struct buf *line, const char *name)
{
	for (; *name != '\0'; name++)
		buf_add_byte(line, *name == '_' ? ' ' : (uint8_t)*name);
}

static void add_other_fields(struct buf *line, const struct log_field *fields, size_t n)
{
	const size_t before = line->size;
	for (const struct log_field *f = fields; f < fields + n; f++) {
		if (f->name == NULL || is_among(f->name, phrases) || is_among(f->name, unlisted) ||
			(f->kind == LOG_FIELD_TEXT && f->value.size == 0) ||
			(strcmp(f->name, "attempt") == 0 && f->u <= 1))
			continue;
		buf_add_str(line, line->size == before ? " (" : ", ");
		add_words(line, f->name);
		const bool is_ms = strcmp(buf_str(line) + line->size - 3, " ms") == 0;
		line->size -= is_ms ? 3 : 0;
		buf_add_byte(line, ' ');
		if (f->kind == LOG_FIELD_TEXT)
			table_add_visible(line, f->value);
		else if (f->kind == LOG_FIELD_INT)
			buf_addf(line, "%" PRId64, f->i);
		else
			buf_addf(line, "%" PRIu64, f->u);
		buf_add_str(line, is_ms ? " ms" : "");
	}
	if (line->size != before)
		buf_add_byte(line, ')');
}

static void add_sentence(struct buf *line, enum log_level level, const char *event,
	const struct log_field *fields, size_t n)
{
	struct bytes key = text_of("key", fields, n);
	if (key.size == 0)
		key = text_of("message_id", fields, n);
	if (key.size == 0 && strcmp(event, "done") == 0)
		key = bytes_str("without a key");
	if (key.size != 0) {
		buf_add_str(line, "message ");
		table_add_visible(line, key);
		buf_add_str(line, ": ");
	}
	add_words(line, event);
	if (strcmp(event, "parked") == 0 && level >= L_INFO)
		buf_add_str(line, " to run later");
	add_other_fields(line, fields, n);
	for (const char *const *name = phrases; *name != NULL; name++) {
		const struct bytes text = text_of(*name, fields, n);
		if (text.size == 0)
			continue;
		buf_add_str(line, strcmp(*name, "next") == 0 ? "; " : ": ");
		table_add_visible(line, text);
	}
}

void log_readable(struct buf *line, enum log_level level, struct bytes consumer, const char *event,
	const struct log_field *fields, size_t n)
{
	const time_t now = time(NULL);
	struct tm tm = {0};
	const bool is_routine = is_among(event, routine_events) ||
		bytes_equal(text_of("reason", fields, n), bytes_str("restart"));
	if (is_routine && !log_enabled(L_DEBUG))
		return;
	if (consumer.size == 0)
		consumer = text_of("consumer", fields, n);
	if (consumer.size == 0)
		consumer = bytes_str("inboxd");
	(void)localtime_r(&now, &tm);
	buf_addf(line, "%02d:%02d:%02d %-8.*s ", tm.tm_hour, tm.tm_min, tm.tm_sec,
		(int)consumer.size, (const char *)consumer.data);
	if (level <= L_WARNING)
		buf_add_str(line, level == L_ERROR ? "error: " : "warning: ");
	if (strcmp(event, "handler_says") == 0) {
		const struct bytes text = text_of("text", fields, n);
		buf_add_str(line, "| ");
		buf_add(line, text.data, text.size);
	} else {
		add_sentence(line, level, event, fields, n);
	}
	buf_add_byte(line, '\n');
}
