/* SPDX-License-Identifier: MIT */
/* An HTTP server for the handler http: see endpoint.py. */
#ifndef INBOXD_TESTS_INTEGRATION_ENDPOINT_H
#define INBOXD_TESTS_INTEGRATION_ENDPOINT_H

#include "harness.h"

/* Configurations find it as ${ENDPOINT}, such as http://127.0.0.1:1234.  It ends with the test.
 * pem: a certificate with its key, which the client must show, too; NULL: no TLS. */
void endpoint_start(struct world *w, const char *pem);
/* The same for a collector of traces: see collector.py. */
void collector_start(struct world *w);

#endif
