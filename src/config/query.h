/* SPDX-License-Identifier: MIT */
/* The parameters of a URI, "?heartbeat=30". */
#ifndef INBOXD_CONFIG_QUERY_H
#define INBOXD_CONFIG_QUERY_H

#include "base/bytes.h"

struct diags;
struct yaml_node;
struct yaml_pool;

/* The "?" that begins the parameters; NULL if there is none, or if it may be a part of a password
 * that was not escaped.  Pure. */
const char *query_find(const char *uri);

/* Whether an error may quote the name of a parameter: it is a short word.  Pure. */
bool query_is_word(struct bytes name);

/* Removes the parameters from the URIs of all brokers in a configuration's tree, and sets the
 * options that they stand for.  It runs after env_expand, and before mark_privacy, which would hide
 * the names of parameters in errors about a variable.  All errors go to d. */
void query_lift(struct yaml_pool *pool, struct yaml_node *root, struct diags *d);

#endif
