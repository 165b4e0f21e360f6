/* SPDX-License-Identifier: MIT */
/* Finds the shared libraries that a plugin needs, and makes the dynamic linker take copies. */
#ifndef INBOXD_PLUGIN_LIBRARIES_H
#define INBOXD_PLUGIN_LIBRARIES_H

#include "base/buf.h"

/* Calls `visit` for each library that the file would bring into this process, directly or not.
 * `name` is how it is asked for.  A missing library is left out.  Nothing of the file runs. */
typedef void library_visit_fn(void *arg, const char *name, const char *path);
void libraries_each(const char *path, struct buf *content, library_visit_fn *visit, void *arg);

/* Returns whether a library is the system's copy of a part of the C library or of a compiler. */
bool library_is_runtime(const char *path);
/* Returns whether a library may look for files beside itself, so that a copy would not work. */
bool library_knows_its_place(struct buf *content);

/* Makes an object ask for its libraries by their names, where it has whole paths. */
void library_drop_paths(struct buf *content);

/* Appends a shared object without code, which needs the objects in `names`, each with a NUL, and
 * looks for them in `directories` first.  Once these are loaded, the dynamic linker uses them
 * wherever they are asked for. */
void library_make_list(struct bytes names, const char *directories, struct buf *ret);

#endif
