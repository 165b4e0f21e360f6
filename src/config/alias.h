/* SPDX-License-Identifier: MIT */
/* Replaces the aliases and merges of one file with copies of their anchors. */
#ifndef INBOXD_CONFIG_ALIAS_H
#define INBOXD_CONFIG_ALIAS_H

#include "config/yaml.h"

/* Changes a tree of yaml_parse, which may be NULL, and removes its top-level names that begin with
 * "x-".  Returns it, or NULL if the copies exceed a limit of yaml_limits.h.  All errors go
 * to d. */
struct yaml_node *alias_expand(struct yaml_pool *pool, struct yaml_node *root, struct diags *d);

#endif
