/* SPDX-License-Identifier: MIT */
/* Replaces environment variables in scalars: ${NAME}, ${NAME:-default}; $${ stands for ${. */
#ifndef INBOXD_CONFIG_ENV_H
#define INBOXD_CONFIG_ENV_H

#include "config/config.h"
#include "config/yaml.h"

/* In all values below root, never in names; what a variable holds is not expanded again.  In a
 * command line for the shell, their values stay text. */
void env_expand(struct yaml_pool *pool, struct yaml_node *root, bool is_lazy, struct diags *d);

/* Adds the variables that the values below a node name. */
void env_note_names(
	struct yaml_pool *pool, const struct yaml_node *node, struct string_list *names);

/* Appends text so that env_expand gives it back: "${" as "$${". */
void env_escape(const char *text, struct buf *out);

#endif
