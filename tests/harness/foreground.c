/* SPDX-License-Identifier: MIT */
#include "foreground.h"

#include "base/fd.h"
#include "internal.h"

int run_inboxd(struct world *w, const char *config, const char *const arguments[])
{
	AUTO(free) char *path = xasprintf("%s/%s.yaml", w->dir, config);
	AUTO(free) char *log = xasprintf("%s/inboxd.out", w->dir);
	const char *argv[8] = {built("inboxd"), "-c", path};
	for (size_t i = 0; i < 4 && arguments[i] != NULL; i++)
		argv[3 + i] = arguments[i];
	(void)unlink(log);
	int code = run(log, argv);
	file_read(log, said, sizeof said);
	return code;
}
