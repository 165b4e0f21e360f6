/* SPDX-License-Identifier: MIT */
/* Finds the directories of `inboxd --dev`, for that daemon and for inboxctl. */
#ifndef INBOXD_CONFIG_DEV_H
#define INBOXD_CONFIG_DEV_H

#include "config/config.h"

/* Creates the private runtime directory for this user and file, and locks it until the process
 * ends.  The caller frees *ret_directory. */
enum rc config_dev_lock(const char *path, char **ret_directory, struct err *err) MUST_CHECK;

/* While that lock is held, replaces runtime_directory by the private directory, and the default of
 * handlers.directory by the handlers that were built or installed with the running program. */
void config_dev_apply(struct config *c, bool has_default_handlers);

/* Returns the directory of the handlers that were built or installed with this program, or NULL.
 * The caller frees it. */
char *config_find_own_handlers(void);

#endif
