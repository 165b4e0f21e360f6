/* SPDX-License-Identifier: MIT */
/* Marks the values of a configuration that people must not see. */
#ifndef INBOXD_CONFIG_MARK_H
#define INBOXD_CONFIG_MARK_H

#include "config/yaml.h"

/* Gives each scalar of a configuration its privacy, after env_expand.  The files learn the values
 * that errors must not quote. */
void mark_privacy(struct yaml_pool *pool, struct yaml_node *root);

#endif
