/* SPDX-License-Identifier: MIT */
/* `inboxd --dev` runs the daemon on a developer's machine, without root and systemd. */
#ifndef INBOXD_DEV_DEV_H
#define INBOXD_DEV_DEV_H

/* Runs the supervisor with a private runtime directory.  Returns the exit code. */
int dev_main(const char *config_path);

/* Migrates each database that needs it, and prints the findings of `--check --connect`.  Only a
 * failed migration fails, because the daemon waits for brokers and for corrected programs. */
int dev_prepare(const char *config_path);

#endif
