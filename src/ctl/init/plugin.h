/* SPDX-License-Identifier: MIT */
/* Writes the files of a new plugin: source, Makefile, configuration, tables and a test. */
#ifndef INBOXD_CTL_INIT_PLUGIN_H
#define INBOXD_CTL_INIT_PLUGIN_H

#include "ctl/ctl.h"

/* `directory` is made, and gives the plugin its name.  With NULL, the files go into the present
 * directory.  Overwrites nothing, and returns the exit code. */
int init_plugin(const struct ctl *ctl, const char *language, const char *directory);

#endif
