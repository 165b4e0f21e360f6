/* SPDX-License-Identifier: MIT */
/* The supervisor: reads the configuration, starts, reaps and restarts everybody, answers signals
 * and systemd.  Opens no connection and loads no handler. */
#ifndef INBOXD_SUPERVISOR_SUPERVISOR_H
#define INBOXD_SUPERVISOR_SUPERVISOR_H

#include <stdbool.h>

/* Runs until SIGTERM or SIGINT; returns the exit code.  With is_dev it also prepares the databases,
 * watches files, and stops without waiting for long messages. */
int supervisor_main(const char *config_path, bool is_dev);

#endif
