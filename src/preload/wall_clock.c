/* SPDX-License-Identifier: MIT */
/* Is loaded into the private PostgreSQL of `inboxctl try --process`, and shifts the two functions
 * from which that takes its time.  The variable INBOXD_CLOCK names the file that has the shift. */
#include "base/clock.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <unistd.h>

__attribute__((constructor)) static void map_shift(void)
{
	const char *path = getenv("INBOXD_CLOCK");
	const int fd = path != NULL ? open(path, O_RDONLY | O_CLOEXEC) : -1;
	if (fd < 0)
		return;
	void *shift = mmap(NULL, sizeof *clock_shift, PROT_READ, MAP_SHARED, fd, 0);
	clock_shift = shift != MAP_FAILED ? shift : NULL;
	(void)close(fd);
}

/* NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name): libc's are reserved */
int gettimeofday(struct timeval *restrict ret, void *restrict)
{
	const uint64_t us = clock_unix_us();
	*ret = (struct timeval){(time_t)(us / 1000000), (suseconds_t)(us % 1000000)};
	return 0;
}

/* NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name): libc's are reserved */
time_t time(time_t *ret)
{
	const time_t now = (time_t)(clock_unix_us() / 1000000);
	if (ret != NULL)
		*ret = now;
	return now;
}
