/* SPDX-License-Identifier: MIT */
/* Reads the query parameters of a URI, such as "?heartbeat=30". */
#ifndef INBOXD_CONFIG_URI_QUERY_H
#define INBOXD_CONFIG_URI_QUERY_H

#include "base/bytes.h"

struct diags;
struct yaml_node;
struct yaml_pool;

/* Returns the "?" that begins the query, or NULL if there is none or it may be part of a
 * password. */
const char *uri_query_find(const char *uri);

/* Returns whether the name of a parameter is a short word, which an error may quote. */
bool uri_query_is_word(struct bytes name);

/* Removes the parameters from the URIs of all brokers in a configuration's tree, and sets the
 * options that they stand for.  It runs after env_expand, and before mark_privacy, which would hide
 * the names of parameters in errors about a variable.  All errors go to d. */
void uri_query_to_options(struct yaml_pool *pool, struct yaml_node *root, struct diags *d);

#endif
