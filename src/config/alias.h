/* SPDX-License-Identifier: MIT */
/* Replaces the aliases and merges of one file with copies of their anchors. */
#ifndef INBOXD_CONFIG_ALIAS_H
#define INBOXD_CONFIG_ALIAS_H

#include "config/yaml.h"

/* Expands a tree from yaml_parse in place, and removes its top-level keys that begin with "x-".
 * Returns root, which may be NULL, or NULL if the copies exceed a limit.  All errors go to d. */
struct yaml_node *alias_expand(struct yaml_pool *pool, struct yaml_node *root, struct diags *d);

#endif
