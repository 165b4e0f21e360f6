/* SPDX-License-Identifier: MIT */
/* The systemd service that a configuration file belongs to.  inboxctl and `inboxd --check` find the
 * secrets where the service finds them, and run as the same user. */
#ifndef INBOXD_CONFIG_SERVICE_H
#define INBOXD_CONFIG_SERVICE_H

#include "config/config.h"

/* The unit's name, by the directory of a configuration file: "inboxd" for SYSCONFDIR/inboxd and its
 * conf.d, "inboxd-pay" for SYSCONFDIR/inboxd/pay; owned.  NULL: it belongs to no service. */
char *service_name(const char *directory);

/* The default of runtime_directory: RUNTIME_DIRECTORY of the environment, or /run/NAME; owned. */
char *service_runtime_directory(const char *name);
/* The default of state_directory: STATE_DIRECTORY of the environment, or the given one; owned. */
char *service_state_directory(const char *runtime_directory);

/* Where the unit takes a credential from: /etc/credstore/inboxd.broker-password; owned.  NULL: it
 * has none of that name, or there is no service. */
char *service_secret(const char *directory, const char *credential);

/* The same for a credential of any name. */
char *service_credential_file(const char *directory, const char *credential);

/* Returns the credentials of the configuration's service, in the memory of the configuration. */
struct credential *service_credentials(const struct config *c);

/* Whether this is an ExecReload= that sees no credentials.  Older versions of systemd name a
 * directory, but hide its content.  Version 257 names none, and is known by MAINPID. */
bool service_hides_credentials(void);

/* Reads the secret that a handler's option names, by an absolute path or as a credential.  err has
 * an explanation and a hint, in two lines, and does not quote the option. */
struct yaml_pool;
enum rc service_read_secret(struct yaml_pool *pool, struct yaml_node *option, struct buf *ret,
	struct err *err) MUST_CHECK;

/* After a server refused a password: adds to the error which file it came from (NULL: none), and
 * what to do after a change of that file. */
void service_advise(const char *path, struct err *err);

/* Only a plugin knows which options are files.  So the configuration of its workers begins with a
 * comment that names the directory of relative ones.  These write and read that comment. */
void service_print_directory(const struct config_consumer *c, struct buf *out);
void service_read_directory(struct config *c);

#endif
