/* SPDX-License-Identifier: MIT */
/* Starts probes, and reads what they have found. */
#include "supervisor/probe.h"

#include "base/clock.h"
#include "base/fd.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sysexits.h>
#include <utlist.h>

static void conclude(struct probe *p, enum probe_result result, const char *reason)
{
	p->pid = 0;
	p->result = result;
	(void)snprintf(p->reason, sizeof p->reason, "%s", reason);
}

struct probe *probe_begin(struct probe **list, const struct unit *u)
{
	static const struct role role = {.name = PROBE_ROLE};
	AUTO(free) char *name = xasprintf(PROBE_ROLE " %s", u->name);
	struct err err;
	struct probe *p = xcalloc(1, sizeof *p);
	struct child_spec spec = u->workers[0].spec;
	LL_PREPEND(*list, p);
	p->until_ms = clock_ms() + u->start_limit_ms;
	p->reason_fd = memfd_create("inboxd-reason", MFD_CLOEXEC);
	spec.role = &role;
	spec.name = name;
	spec.fds[0] = p->reason_fd;
	spec.fds[ROLE_STATS_FD - ROLE_CHANNEL_FD] = spec.fds[ROLE_WAKE_FD - ROLE_CHANNEL_FD] =
		spec.fds[ROLE_SPANS_FD - ROLE_CHANNEL_FD] =
			spec.fds[ROLE_WITNESS_FD - ROLE_CHANNEL_FD] = -1;
	for (enum role_fd fd = ROLE_REPORT_FD; fd < ROLE_MORE_HANDLERS_FD; fd++)
		spec.fds[fd - ROLE_CHANNEL_FD] = -1;
	if (p->reason_fd < 0)
		conclude(p, PROBE_UNKNOWN, strerror(errno));
	else if (child_start(&spec, &p->pid, &err) != RC_OK)
		conclude(p, PROBE_UNKNOWN, err.text);
	return p;
}

void probe_end(struct probe **list, struct probe *p)
{
	if (p == NULL)
		return;
	if (p->pid != 0)
		(void)kill(-p->pid, SIGKILL);
	LL_DELETE(*list, p);
	auto_fd(&p->reason_fd);
	free(p);
}

struct probe *probe_find(struct probe *list, pid_t pid)
{
	struct probe *p;
	LL_SEARCH_SCALAR(list, p, pid, pid);
	return p;
}

/* The exit code counts only if the probe wrote a reason, since a handler may call exit itself. */
void probe_process_ended(struct probe *p, const siginfo_t *si)
{
	char reason[sizeof p->reason] = "";
	const bool has_exited = si->si_code == CLD_EXITED;
	(void)!pread(p->reason_fd, &p->secrets, sizeof p->secrets, 0);
	if (pread(p->reason_fd, reason, sizeof reason - 1, sizeof p->secrets) <= 0 || !has_exited) {
		(void)snprintf(reason, sizeof reason, "the check has ended with %s %d",
			has_exited ? "exit code" : "signal", si->si_status);
		conclude(p, PROBE_FAILS, reason);
	} else if (si->si_status == EX_OK) {
		conclude(p, PROBE_STARTS, "");
	} else {
		conclude(p, si->si_status == EX_UNAVAILABLE ? PROBE_UNKNOWN : PROBE_FAILS, reason);
	}
}

/* A timeout of the probe is not blamed on the program, whose start has a shorter limit. */
enum probe_result probe_poll(struct probe *p, uint64_t now_ms)
{
	if (p->pid != 0 && now_ms >= p->until_ms) {
		(void)kill(-p->pid, SIGKILL);
		conclude(p, PROBE_UNKNOWN, "the check took too long; does the database answer?");
	}
	return p->result;
}
