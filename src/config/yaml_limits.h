/* SPDX-License-Identifier: MIT */
/* Defines the limits of a configuration file, which the parser and privacy.c share. */
#ifndef INBOXD_CONFIG_YAML_LIMITS_H
#define INBOXD_CONFIG_YAML_LIMITS_H

#define YAML_DEPTH_MAX 32
#define YAML_SIZE_MAX (1024 * 1024)
/* Two limits bound the nodes and the bytes that all aliases of a file may copy together. */
#define YAML_COPIES_MAX 100000
#define YAML_COPIED_SIZE_MAX (4 << 20)

#endif
