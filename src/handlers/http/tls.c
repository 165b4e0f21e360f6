/* SPDX-License-Identifier: MIT */
/* Checks certificates with OpenSSL, because libcurl reads their files only when it connects. */
#include "tls.h"

#include "base/buf.h"
#include "base/fd.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/socket.h>

enum { ALERT_BYTES = 24 }; /* A TLS alert record has 24 bytes; a session ticket is longer. */

static const char no_pem[] = "the file has no certificate in PEM (-----BEGIN CERTIFICATE-----)";

static SSL_CTX *context_new(void)
{
	static char no_password[] = ""; /* Without a password OpenSSL asks on the terminal. */
	SSL_CTX *context = SSL_CTX_new(TLS_client_method());
	if (context == NULL)
		abort(); /* The process is out of memory. */
	/* libcurl decides whether a key is too short. */
	SSL_CTX_set_security_level(context, 0);
	SSL_CTX_set_default_passwd_cb_userdata(context, no_password);
	return context;
}

static void context_free(SSL_CTX *context)
{
	SSL_CTX_free(context);
	ERR_clear_error();
}

/* A bad file is only a warning: other consumers can work, and each connection reads it again. */
static void warn(const struct inboxd_host *host, struct inboxd_call *call, const char *option,
	const char *what)
{
	AUTO(free) char *text = xasprintf("%s: %s, so no request can be made", option, what);
	host->log(call, INBOXD_LOG_WARNING, text);
}

void tls_check_authorities(const struct inboxd_host *host, struct inboxd_call *call)
{
	SSL_CTX *context = context_new();
	if (SSL_CTX_load_verify_locations(context, host->option(call, "tls/ca").data, NULL) != 1)
		warn(host, call, "tls.ca", no_pem);
	context_free(context);
}

void tls_check_certificate(const struct inboxd_host *host, struct inboxd_call *call)
{
	const char *cert = host->option(call, "tls/cert").data;
	const char *key = host->option(call, "tls/key").data;
	SSL_CTX *context = context_new();
	if (SSL_CTX_use_certificate_chain_file(context, cert) != 1)
		warn(host, call, "tls.cert", no_pem);
	else if (SSL_CTX_use_PrivateKey_file(context, key != NULL ? key : cert, SSL_FILETYPE_PEM) !=
			1 ||
		SSL_CTX_check_private_key(context) != 1)
		warn(host, call, key != NULL ? "tls.key" : "tls.cert",
			"the file does not have the private key of tls.cert, in PEM and without a "
			"password");
	context_free(context);
}

bool tls_is_refusal(const char *error)
{
	/* libcurl has no error codes for TLS alerts.  The prefix "alert certificate " matches the
	 * alerts "required", "expired" and more. */
	static const char *const alerts[] = {"alert unknown ca", "alert access denied",
		"alert bad certificate", "alert unsupported certificate", "alert certificate "};
	for (size_t i = 0; i < sizeof alerts / sizeof alerts[0]; i++)
		if (strstr(error, alerts[i]) != NULL)
			return true;
	return false;
}

bool tls_is_verdict_due(CURL *curl)
{
	struct curl_tlssessioninfo *info = NULL;
	if (curl_easy_getinfo(curl, CURLINFO_TLS_SSL_PTR, &info) != CURLE_OK || info == NULL ||
		info->backend != CURLSSLBACKEND_OPENSSL || info->internals == NULL)
		return false;
	/* A server names algorithms of signatures only when it asks for a certificate. */
	return SSL_version(info->internals) >= TLS1_3_VERSION &&
		SSL_get_sigalgs(info->internals, -1, NULL, NULL, NULL, NULL, NULL) > 0;
}

enum tls_verdict tls_await_verdict(int fd, int most_ms)
{
	char record[ALERT_BYTES + 1];
	struct pollfd wanted = {.fd = fd, .events = POLLIN};
	if (poll(&wanted, 1, most_ms) <= 0)
		return TLS_NO_VERDICT;
	ssize_t n = recv(fd, record, sizeof record, MSG_PEEK | MSG_DONTWAIT);
	return n <= 0 || n == ALERT_BYTES ? TLS_REFUSED : TLS_ACCEPTED;
}
