/* SPDX-License-Identifier: MIT */
/* The limits of a configuration file, for the parser and for what reads a file that is no YAML. */
#ifndef INBOXD_CONFIG_YAML_LIMITS_H
#define INBOXD_CONFIG_YAML_LIMITS_H

#define YAML_DEPTH_MAX 32
#define YAML_SIZE_MAX (1024 * 1024)
/* What all aliases of a file may copy. */
#define YAML_COPIES_MAX 100000
#define YAML_COPIED_SIZE_MAX (4 << 20)

#endif
