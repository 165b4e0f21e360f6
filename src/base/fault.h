/* SPDX-License-Identifier: MIT */
/* Fault points: named places in the code where a test can stop a process, and then kill it or a
 * server.  They do nothing without INBOXD_FAULTS (make faults-programs).
 *
 * The environment variable INBOXD_FAULT_MAP names a file with a struct fault_map, which test and
 * daemon share.  A process that reaches the armed point disarms it, connects to the test's socket,
 * writes "POINT PID ARGV0\n" and waits for an answer, at most FAULT_WAIT_S seconds. */
#ifndef INBOXD_BASE_FAULT_H
#define INBOXD_BASE_FAULT_H

#include <stdint.h>

enum { FAULT_WAIT_S = 30 };

struct fault_map {
	_Atomic uint32_t is_armed; /* set to 1 after the name */
	char name[60];
	char socket[96]; /* abstract: without the NUL in front */
};

#ifdef INBOXD_FAULTS
void fault_point(const char *name);
#define FAULT(name) fault_point(name)
#else
#define FAULT(name) ((void)0)
#endif

#endif
