/* SPDX-License-Identifier: MIT */
/* The configuration's files as one tree. */
#ifndef INBOXD_CONFIG_FILES_H
#define INBOXD_CONFIG_FILES_H

#include "config/config.h"
#include "config/yaml.h"

/* The caller frees the result. */
char *files_absolute(const char *path);

/* Returns the tree of one file, or NULL. */
struct yaml_node *files_parse(struct config *c, const struct diag_file *file, struct diags *d);

/* Reads and merges the files that config_load describes.
 * directory: that of path, absolute.  NULL if one of them cannot be read or is not YAML; all errors
 * go to d. */
struct yaml_node *files_read(
	struct config *c, const char *path, const char *directory, struct diags *d);

#endif
