/* SPDX-License-Identifier: MIT */
/* Reading debugging information takes time and memory, so the supervisor leaves it to a child. */
#include "supervisor/report.h"

#include "base/fd.h"
#include "base/log.h"

static int *fd_in(struct child_spec *spec, enum role_fd which)
{
	return &spec->fds[which - ROLE_CHANNEL_FD];
}

void report_begin(struct report *r, struct child_spec *spec, bool captures)
{
	report_end(r);
	*r = (struct report){.fd = -1, .writer = -1, .output.fd = -1, .consumer = spec->unit};
	r->shared = crash_report_new(&r->fd);
	if (r->shared != NULL && captures)
		(void)capture_open(&r->output, &r->shared->output, &r->writer);
	*fd_in(spec, ROLE_REPORT_FD) = r->fd;
	*fd_in(spec, ROLE_OUTPUT_FD) = r->output.fd;
	*fd_in(spec, ROLE_OUTPUT_WRITER_FD) = r->writer;
}

void report_started(struct report *r)
{
	auto_fd(&r->writer);
	r->writer = -1;
}

static void log_line(void *report, const char *line)
{
	const struct report *r = report;
	log_event(L_INFO, "handler_says", LS("consumer", r->consumer), LS("text", line));
}

/* The text of a failed assertion must not be hidden from those who read only warnings. */
static void log_last_line(void *report, const char *line)
{
	const struct report *r = report;
	log_event(L_WARNING, "handler_says", LS("consumer", r->consumer), LS("text", line));
}

bool report_watch(struct report *r)
{
	return r->output.shared != NULL && r->output.fd >= 0 &&
		capture_watch(&r->output, log_line, r);
}

pid_t report_finish(struct report *r, const struct child_spec *spec, bool is_expected)
{
	static const struct role role = {.name = REPORT_ROLE};
	struct child_spec reader = *spec;
	struct err ignored;
	pid_t pid = 0;
	if (r->output.shared != NULL)
		capture_finish(&r->output, is_expected ? log_line : log_last_line, r);
	if (r->shared == NULL || r->shared->stack.n_frames == 0)
		return 0;
	AUTO(free) char *name = xasprintf(REPORT_ROLE " %s", spec->unit);
	reader.role = &role;
	reader.name = name;
	reader.preload = NULL;
	for (enum role_fd fd = ROLE_CHANNEL_FD; fd < ROLE_MORE_HANDLERS_FD; fd++)
		if (fd != ROLE_HANDLER_FD && fd != ROLE_REPORT_FD)
			*fd_in(&reader, fd) = -1;
	return child_start(&reader, &pid, &ignored) == RC_OK ? pid : 0;
}

int report_fd(const struct report *r)
{
	return r->shared != NULL &&
			(crash_backtrace(r->shared).size != 0 ||
				crash_failure(r->shared).size != 0 ||
				crash_steps(r->shared).size != 0 ||
				capture_tail(&r->shared->output).size != 0)
		? r->fd
		: -1;
}

void report_end(struct report *r)
{
	if (r->shared == NULL)
		return;
	crash_report_free(r->shared);
	auto_fd(&r->fd);
	auto_fd(&r->writer);
	auto_fd(&r->output.fd);
	*r = (struct report){0};
}
