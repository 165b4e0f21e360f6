/* SPDX-License-Identifier: MIT */
/* Detects unusable certificate files, and client certificates that a server refuses. */
#ifndef INBOXD_HANDLERS_HTTP_TLS_H
#define INBOXD_HANDLERS_HTTP_TLS_H

#include <inboxd/handler.h>

#include <curl/curl.h>
#include <stdbool.h>

/* The checks warn if a readable file of tls.ca, tls.cert or its key has the wrong content. */
void tls_check_authorities(const struct inboxd_host *host, struct inboxd_call *call);
void tls_check_certificate(const struct inboxd_host *host, struct inboxd_call *call);

/* Returns whether an error text of libcurl names an alert by which a server refuses a client
 * certificate, or the lack of one.  Such a server has handled no request of that connection. */
bool tls_is_refusal(const char *error);

/* With TLS 1.3 the client ends the handshake, and the server judges its certificate afterwards. */
enum tls_verdict {
	TLS_NO_VERDICT, /* The server has sent nothing in time. */
	TLS_ACCEPTED,
	TLS_REFUSED,
};
/* Returns whether the server of a new, unused connection has yet to judge the certificate. */
bool tls_is_verdict_due(CURL *curl);
/* Waits for the server's verdict on the client certificate, without consuming any bytes. */
enum tls_verdict tls_await_verdict(int fd, int most_ms);

#endif
