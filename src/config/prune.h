/* SPDX-License-Identifier: MIT */
/* Removes the parts of a configuration that are not to be read. */
#ifndef INBOXD_CONFIG_PRUNE_H
#define INBOXD_CONFIG_PRUNE_H

#include "config/config.h"
#include "config/yaml.h"

/* Removes the consumers and schedules with `enabled: false`.  That comes before env_expand, so they
 * need no variables. */
void prune_disabled(struct config *c, struct yaml_node *root, struct diags *d);
/* After a lazy env_expand: removes the options of brokers, databases, web and traces that lack a
 * variable.  Their map gets the `unset`. */
void prune_unset(struct yaml_node *root);

#endif
