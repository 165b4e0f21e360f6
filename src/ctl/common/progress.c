/* SPDX-License-Identifier: MIT */
/* Draws a progress bar, and says so when nothing moves. */
#include "ctl/common/progress.h"

#include "base/clock.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

enum { LINE_MS = 5000, STALL_MS = 15000, BAR_WIDTH = 30 };

struct progress progress_begin(const char *name, uint64_t all)
{
	struct progress p = {.all = all, .moved_at_ms = clock_ms()};
	(void)snprintf(p.name, sizeof p.name, "%s", name);
	return p;
}

void progress_show(struct progress *p, uint64_t passed, bool is_last)
{
	const bool is_terminal = isatty(STDERR_FILENO) != 0;
	char bar[BAR_WIDTH + 1] = "";
	passed = MIN(passed, p->all);
	if (passed != p->passed)
		p->moved_at_ms = clock_ms();
	p->passed = passed;
	if (!is_terminal && !is_last && clock_ms() < p->line_at_ms)
		return;
	p->line_at_ms = clock_ms() + LINE_MS;
	memset(bar, '#', p->all != 0 ? BAR_WIDTH * passed / p->all : BAR_WIDTH);
	(void)fprintf(stderr, "%s%s [%-*s] %" PRIu64 "/%" PRIu64 "%s%s",
		is_terminal ? "\r\033[K" : "", p->name, BAR_WIDTH, bar, passed, p->all,
		clock_ms() > p->moved_at_ms + STALL_MS ? " waits: see inboxctl status" : "",
		is_terminal && !is_last ? "" : "\n");
}
