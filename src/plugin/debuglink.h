/* SPDX-License-Identifier: MIT */
/* Finds the file with the debugging information that `objcopy --add-gnu-debuglink` has named. */
#ifndef INBOXD_PLUGIN_DEBUGLINK_H
#define INBOXD_PLUGIN_DEBUGLINK_H

#include "base/buf.h"

/* Looks where gdb does, and where a build keeps it.  Returns the path of a file with the right
 * checksum, which the caller frees, and puts its content into *ret; or returns NULL. */
char *debuglink_find(const char *object_path, const char *link, uint32_t crc, struct buf *ret);

/* Does the same for an object's content.  Returns the name that the file has in a build. */
char *debuglink_read(const char *object_path, struct buf *content, struct buf *ret);

#endif
