/* SPDX-License-Identifier: MIT */
/* The three forms of a finding. */
#include "check/findings.h"

#include "base/fd.h"
#include "base/json.h"
#include "base/log.h"
#include "base/table.h"
#include "config/scalar.h"

#include <sys/mman.h>

static const char *const level_names[FINDING_LEVELS] = {"error", "warning", "skipped", "note"};

struct findings *findings_new(enum findings_form form, bool is_quiet)
{
	struct findings *f =
		mmap(NULL, sizeof *f, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (f == MAP_FAILED)
		abort(); /* out of memory */
	*f = (struct findings){.form = form, .is_quiet = is_quiet};
	return f;
}

struct findings *findings_branch(const struct findings *f)
{
	struct findings *branch = findings_new(f->form, f->is_quiet);
	*branch = *f;
	memset(branch->n, 0, sizeof branch->n);
	return branch;
}

void findings_take_branch(struct findings *f, struct findings *branch)
{
	for (size_t i = 0; i < FINDING_LEVELS; i++)
		f->n[i] += branch->n[i];
	for (size_t i = 0; i < FINDINGS_AWAY_MAX; i++)
		if (!findings_is_away(f, branch->away[i]))
			findings_note_away(f, branch->away[i]);
	f->needs_person |= branch->needs_person;
	f->is_lasting |= branch->is_lasting;
	(void)munmap(branch, sizeof *branch);
}

static size_t count(const struct findings *f)
{
	return f->n[FINDING_ERROR] + f->n[FINDING_WARNING] + f->n[FINDING_SKIPPED] +
		f->n[FINDING_NOTE];
}

void findings_end(const struct findings *f)
{
	size_t errors = f->n[FINDING_ERROR], warnings = f->n[FINDING_WARNING];
	if (f->form == FINDINGS_JSON)
		(void)puts(count(f) != 0 ? "\n]" : "[]");
	else
		(void)printf("%zu error%s, %zu warning%s, %zu skipped\n", errors,
			errors == 1 ? "" : "s", warnings, warnings == 1 ? "" : "s",
			f->n[FINDING_SKIPPED]);
}

void findings_about(struct findings *f, const char *kind, const char *name)
{
	f->subject[0] = '\0';
	if (kind != NULL)
		(void)snprintf(f->subject, sizeof f->subject, "%s \"%s\"", kind, name);
}

static void add_member(struct buf *out, const char *name, struct bytes value)
{
	buf_addf(out, ", \"%s\": ", name);
	if (value.size != 0)
		json_add_string(out, value);
	else
		buf_add_str(out, "null");
}

static void add_json(struct buf *out, const struct findings *f, enum finding_level level,
	const char *check, const char *text)
{
	const char *next = strstr(text, FINDING_NEXT);
	buf_addf(out, "%s\n{\"level\": \"%s\", \"check\": \"%s\"", count(f) == 0 ? "[" : ",",
		level_names[level], check);
	add_member(out, "subject", bytes_str(f->subject));
	add_member(
		out, "text", bytes_of(text, next != NULL ? (size_t)(next - text) : strlen(text)));
	add_member(out, "next", bytes_str(next != NULL ? next + strlen(FINDING_NEXT) : NULL));
	buf_add_byte(out, '}');
}

/* Texts of servers must not control the terminal. */
static void add_lines(struct buf *out, char *text)
{
	for (const char *line; (line = strsep(&text, "\n")) != NULL;) {
		table_add_visible(out, bytes_str(line));
		buf_add_str(out, text != NULL ? "\n  " : "\n");
	}
}

void findings_add(
	struct findings *f, enum finding_level level, const char *check, const char *fmt, ...)
{
	AUTO(buf) struct buf out = {0};
	AUTO(free) char *text = NULL;
	const char *colon = f->subject[0] != '\0' ? ": " : "";
	va_list ap;
	if (level == FINDING_NOTE && f->form == FINDINGS_LOG && f->is_quiet)
		return;
	va_start(ap, fmt);
	if (vasprintf(&text, fmt, ap) < 0)
		abort(); /* out of memory */
	va_end(ap);
	switch (f->form) {
	case FINDINGS_LOG:
		buf_addf(&out, "%s%s%s\n", f->subject, colon, text);
		log_text(level == FINDING_ERROR ? L_ERROR : L_WARNING, "check", buf_bytes(&out));
		break;
	case FINDINGS_TEXT:
		buf_addf(&out, "%s [%s]: %s%s", level_names[level], check, f->subject, colon);
		add_lines(&out, text);
		(void)puts(buf_str(&out));
		break;
	case FINDINGS_JSON:
		add_json(&out, f, level, check, text);
		(void)fputs(buf_str(&out), stdout);
		break;
	}
	(void)fflush(stdout); /* a handler may end this process */
	f->n[level]++;
}

void findings_note_batches(struct findings *f, const void *database)
{
	if (!findings_has_batches(f, database))
		f->batched[f->n_batched++ % FINDINGS_AWAY_MAX] = database;
}

bool findings_has_batches(const struct findings *f, const void *database)
{
	for (size_t i = 0; i < FINDINGS_AWAY_MAX; i++)
		if (f->batched[i] == database)
			return true;
	return false;
}

void findings_fail(struct findings *f, const char *check, enum rc rc, const char *text)
{
	findings_add(f, FINDING_ERROR, check, "%s", text);
	if (rc != RC_UNAVAILABLE && rc != RC_RETRY)
		f->needs_person = f->is_lasting = true;
}

void findings_fail_here(struct findings *f, const char *check, bool may_pass, const char *text)
{
	findings_fail(f, check, may_pass ? RC_RETRY : RC_FATAL, text);
	f->needs_person = true;
}

void findings_fail_config(struct findings *f, bool may_pass, const struct buf *errors)
{
	if (errors->size == 0)
		return;
	AUTO(free) char *text = xstrndup((const char *)errors->data, errors->size - 1);
	findings_about(f, NULL, NULL);
	findings_fail_here(f, "configuration", may_pass, text);
}

void findings_warn_of_secrets(struct findings *f, struct buf *warnings)
{
	char *rest = UNCONST(buf_str(warnings));
	while (*rest != '\0')
		findings_add(f, FINDING_WARNING, "secrets", "%s", strsep(&rest, "\n"));
}

void findings_note_away(struct findings *f, const void *server)
{
	f->away[f->n_away++ % FINDINGS_AWAY_MAX] = server;
}

bool findings_is_away(const struct findings *f, const void *server)
{
	size_t i = 0;
	while (i < FINDINGS_AWAY_MAX && f->away[i] != server)
		i++;
	return i < FINDINGS_AWAY_MAX;
}

struct duration_text duration_text(uint64_t ms)
{
	AUTO(buf) struct buf text = {0};
	struct duration_text d;
	scalar_add(&text, SCALAR_DURATION, ms);
	(void)snprintf(d.text, sizeof d.text, "%s", buf_str(&text));
	return d;
}
