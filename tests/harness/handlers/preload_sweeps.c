/* SPDX-License-Identifier: MIT */
/* Preloaded into a janitor, this lets a test run one sweep after the other, and set the clocks.
 *
 * A pause takes no time, but moves the monotonic clock.  At the end of each sweep, the janitor
 * writes a byte to the socket on its standard input.  At its start and after that byte, it reads
 * three numbers: by how many seconds its wall clock is wrong, how many seconds have passed, and by
 * how many seconds the server's clock seems to jump ahead after the first step of the sweep. */
#include <dlfcn.h>
#include <poll.h>
#include <stdint.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

void *PQconnectdbParams(const char *const *names, const char *const *values, int expands);
void PQfinish(void *session);

static int64_t wrong_s, passed_s, jump_s, jumped_s;
static void *outer; /* A sweep may open a second session while its own is open. */

__attribute__((constructor)) static void await_test(void)
{
	int64_t numbers[3];
	if (read(STDIN_FILENO, numbers, sizeof numbers) != sizeof numbers)
		_exit(0);
	wrong_s = numbers[0];
	passed_s += numbers[1];
	jump_s = numbers[2];
	jumped_s = 0;
}

void *PQconnectdbParams(const char *const *names, const char *const *values, int expands)
{
	__typeof__(PQconnectdbParams) *real = dlsym(RTLD_NEXT, "PQconnectdbParams");
	void *session = real(names, values, expands);
	outer = outer != NULL ? outer : session;
	return session;
}

void PQfinish(void *session)
{
	__typeof__(PQfinish) *real = dlsym(RTLD_NEXT, "PQfinish");
	const int ends_sweep = session == outer;
	real(session);
	if (!ends_sweep)
		return;
	outer = NULL;
	if (write(STDIN_FILENO, "", 1) != 1)
		_exit(0);
	await_test();
}

/* NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name): libc's are reserved */
int poll(struct pollfd *fds, nfds_t n, int timeout_ms)
{
	struct timespec timeout = {timeout_ms / 1000, timeout_ms % 1000 * 1000000L};
	if (n != 0)
		return (int)syscall(SYS_ppoll, fds, n, timeout_ms >= 0 ? &timeout : NULL, NULL, 0);
	passed_s++;
	jumped_s = outer != NULL ? jump_s : 0;
	return 0;
}

/* NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name): libc's are reserved */
int clock_gettime(clockid_t id, struct timespec *ret)
{
	const int rc = (int)syscall(SYS_clock_gettime, id, ret);
	ret->tv_sec += id == CLOCK_REALTIME ? wrong_s : id == CLOCK_MONOTONIC ? passed_s : 0;
	if (id == CLOCK_REALTIME || id == CLOCK_BOOTTIME) /* Only the difference can be seen. */
		ret->tv_sec -= jumped_s;
	return rc;
}
