/* SPDX-License-Identifier: MIT */
/* Is scripted.c, but asks for joined INSERTs. */
#define HAS_OTHER_CALLBACKS
#include "scripted.c" /* NOLINT(bugprone-suspicious-include) */

INBOXD_HANDLER(.handle = handle, .flags = INBOXD_JOIN_INSERTS)
