/* SPDX-License-Identifier: MIT */
/* TLS for programs whose settings demand it, although their connection does not leave the host. */
#ifndef INBOXD_RELAY_CERTIFICATE_H
#define INBOXD_RELAY_CERTIFICATE_H

#include <openssl/ssl.h>

/* For a server, with a new key and a certificate that nobody has signed.  NULL if OpenSSL fails. */
SSL_CTX *certificate_new_context(void);

#endif
