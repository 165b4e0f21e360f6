/* SPDX-License-Identifier: MIT */
/* The text of a pointer that may lead into strings: see message/pointer.h.  Pure. */
#ifndef INBOXD_MESSAGE_NESTING_H
#define INBOXD_MESSAGE_NESTING_H

#include <stdbool.h>
#include <stddef.h>

/* NULL, or what is wrong with it. */
const char *pointer_error(const char *pointer);
bool pointer_is_nested(const char *pointer);

/* The length of the part in front of the first "~" that leads into a string. */
size_t nesting_outer_size(const char *pointer);

#endif
