/* SPDX-License-Identifier: MIT */
/* The dynamic linker prefers the libraries of inboxd to a plugin's own functions and variables, so
 * a plugin with a function crc32 would call that of zlib.  This finds and corrects such bindings.
 */
#ifndef INBOXD_PLUGIN_SYMBOLS_H
#define INBOXD_PLUGIN_SYMBOLS_H

#include "base/buf.h"

/* Returns the object that was loaded last.  Call it before the plugin is loaded. */
struct link_map;
const struct link_map *symbols_mark(void);

/* Looks at the objects that dlopen has loaded behind the mark.  It binds their
 * references to their own definitions, unless a constructor may have used the wrong one already.
 * It appends each one that stays wrong, as in "crc32 (libz.so.1)", with commas between them. */
void symbols_bind(const struct link_map *mark, void *handle, struct buf *ret_wrong);

/* The extension modules of an interpreter, such as Python's _ssl, do not name its library, and
 * expect its symbols in the global scope.  This puts them there for each language of which the
 * objects behind the mark have exactly one interpreter.  Call it when all plugins are loaded, so
 * that none is bound to the interpreter of another. */
void symbols_share_interpreters(const struct link_map *mark);

/* Returns whether the shared object with this code, or a library that it needs, defines a symbol.
 */
bool symbols_are_linked(uintptr_t code, const char *name);

#endif
