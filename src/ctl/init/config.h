/* SPDX-License-Identifier: MIT */
/* Turns the line "application" of docs/protocol.md into a configuration. */
#ifndef INBOXD_CTL_INIT_CONFIG_H
#define INBOXD_CTL_INIT_CONFIG_H

#include "base/buf.h"

/* Appends YAML.  Its comments have the commands that give inboxd logins of its own. */
void init_config_write(struct bytes description, struct buf *out);

#endif
