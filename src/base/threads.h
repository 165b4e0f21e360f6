/* SPDX-License-Identifier: MIT */
/* The stack of a thread counts against RLIMIT_DATA with its whole size, although little of it is
 * ever used.  So a process with that limit gets more of it for the threads that a plugin starts. */
#ifndef INBOXD_BASE_THREADS_H
#define INBOXD_BASE_THREADS_H

#include <stdint.h>

/* Returns by how much the limit was raised. */
uint64_t threads_stack_bytes(void);

#endif
