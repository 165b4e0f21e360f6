/* SPDX-License-Identifier: MIT */
/* The credentials that systemd gives a service, as its unit and the drop-ins name them. */
#ifndef INBOXD_CONFIG_CREDENTIALS_H
#define INBOXD_CONFIG_CREDENTIALS_H

#include "base/arena.h"

#define CREDENTIALS_STORE "/etc/credstore/"   /* where systemd finds credentials */
#define CREDENTIALS_GIVEN "/run/credentials/" /* where it puts copies for a service that runs */

struct credential {
	struct credential *next;
	char *name;
	char *source; /* The next start reads this file.  NULL: there is none that we can read. */
	char *given;  /* The running service has this copy.  NULL: it has none, or does not run. */
	bool is_late; /* The service runs, and has got its credentials, but not this one. */
};

/* Returns a list in `memory`.  `service` is a result of service_name. */
struct credential *credentials_of_service(struct arena *memory, const char *service);

/* Returns NULL if the list has no such credential. */
struct credential *credentials_find(struct credential *list, const char *name);

#endif
