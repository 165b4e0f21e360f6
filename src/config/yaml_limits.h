/* SPDX-License-Identifier: MIT */
/* The limits of a configuration file, for the parser and for what reads a file that is no YAML. */
#ifndef INBOXD_CONFIG_YAML_LIMITS_H
#define INBOXD_CONFIG_YAML_LIMITS_H

#define YAML_DEPTH_MAX 32
#define YAML_SIZE_MAX (1024 * 1024)

#endif
