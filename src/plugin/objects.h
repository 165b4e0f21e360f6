/* SPDX-License-Identifier: MIT */
/* Finds the program or shared object that an address belongs to. */
#ifndef INBOXD_PLUGIN_OBJECTS_H
#define INBOXD_PLUGIN_OBJECTS_H

#include <link.h>
#include <stdint.h>

/* Returns NULL if there is none.  A signal handler may call it. */
const struct link_map *object_at(uintptr_t address);

#endif
