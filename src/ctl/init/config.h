/* SPDX-License-Identifier: MIT */
/* Turns the line "application" of docs/protocol.md into a configuration. */
#ifndef INBOXD_CTL_INIT_CONFIG_H
#define INBOXD_CTL_INIT_CONFIG_H

#include "ctl/init/choices.h"
#include "ctl/init/variables.h"

/* Appends YAML.  Its comments have the commands that give inboxd logins of its own. */
void init_config_write(struct json application, const struct init_shape *shape,
	struct init_variables *s, struct buf *out);
/* Appends words for the shell, each behind a space. */
void init_add_words(struct buf *line, const char *const *words);

#endif
