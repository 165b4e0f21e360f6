/* SPDX-License-Identifier: MIT */
/* What is wrong with certificates: in their files, and by the word of a server. */
#ifndef INBOXD_HANDLERS_HTTP_TLS_H
#define INBOXD_HANDLERS_HTTP_TLS_H

#include <inboxd/handler.h>

#include <curl/curl.h>
#include <stdbool.h>

/* In check, for files that can be read: tls/ca; tls/cert with its key. */
void tls_check_authorities(const struct inboxd_host *host, struct inboxd_call *call);
void tls_check_certificate(const struct inboxd_host *host, struct inboxd_call *call);

/* Whether an error text of libcurl names an alert by which a server refuses a client certificate,
 * or the lack of one.  Such a server has handled no request of that connection. */
bool tls_is_refusal(const char *error);

/* With TLS 1.3 the client ends the handshake, and the server judges its certificate afterwards. */
enum tls_verdict {
	TLS_NO_VERDICT, /* none has come in time */
	TLS_ACCEPTED,
	TLS_REFUSED,
};
/* On a new connection, before anything is sent: whether its server has yet to judge. */
bool tls_is_verdict_due(CURL *curl);
/* Waits for the verdict on the socket of such a connection, and reads nothing. */
enum tls_verdict tls_await_verdict(int fd, int most_ms);

#endif
