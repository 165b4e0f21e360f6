/* SPDX-License-Identifier: MIT */
/* OpenSSL checks the broker's certificate during the handshake and can say what is wrong.
 * rabbitmq-c would check only afterwards, and only say that the check failed. */
#include "mq/tls.h"

#include "mq/rabbitmq.h"

#include <arpa/inet.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <stdio.h>
#include <string.h>

static struct mq_tls *tls_of(const SSL *ssl)
{
	return SSL_CTX_get_app_data(SSL_get_SSL_CTX(ssl));
}

/* "DNS:mq.example.org, IP Address:192.0.2.1" */
static void note_names(struct mq_tls *tls, const X509 *cert)
{
	int at = X509_get_ext_by_NID(cert, NID_subject_alt_name, -1);
	BIO *out = BIO_new(BIO_s_mem());
	if (at >= 0 && out != NULL && X509V3_EXT_print(out, X509_get_ext(cert, at), 0, 0) == 1)
		(void)BIO_gets(out, tls->names, sizeof tls->names);
	BIO_free(out);
}

/* Keeps the first failure; never overrules OpenSSL. */
static int on_verify(int is_ok, X509_STORE_CTX *store)
{
	const SSL *ssl = X509_STORE_CTX_get_ex_data(store, SSL_get_ex_data_X509_STORE_CTX_idx());
	struct mq_tls *tls = tls_of(ssl);
	if (is_ok || tls->verify_error != X509_V_OK)
		return is_ok;
	tls->verify_error = X509_STORE_CTX_get_error(store);
	const X509 *cert = X509_STORE_CTX_get_current_cert(store);
	if (cert == NULL)
		return is_ok;
	(void)X509_NAME_oneline(X509_get_subject_name(cert), tls->subject, sizeof tls->subject);
	note_names(tls, cert);
	return is_ok;
}

/* rabbitmq-c knows only the address of the broker.  The broker chooses its certificate by the
 * host's name, so the name is set before the first message of the handshake is built. */
static void on_info(const SSL *ssl, int where, int value)
{
	(void)value;
	if ((where & SSL_CB_HANDSHAKE_START) == 0 || SSL_is_init_finished(ssl))
		return;
	struct mq_tls *tls = tls_of(ssl);
	tls->ssl = UNCONST(ssl);
	char *name = tls->server_name[0] != '\0' ? tls->server_name : NULL;
	(void)SSL_set_tlsext_host_name(UNCONST(ssl), name);
}

/* A daemon cannot ask for the password of a key. */
static int no_password(char *buf, int size, int is_writing, void *data)
{
	(void)buf, (void)size, (void)is_writing, (void)data;
	return -1;
}

static enum rc failed(struct err *err, const char *option, const char *what)
{
	const char *reason = ERR_reason_error_string(ERR_peek_error());
	return err_set(err, RC_UNAVAILABLE, "%s%s: %s", option, what,
		reason != NULL ? reason : "unknown error");
}

static enum rc load_identity(SSL_CTX *ctx, const char *cert, const char *key, struct err *err)
{
	if (cert == NULL)
		return RC_OK;
	if (key == NULL)
		key = cert;
	SSL_CTX_set_default_passwd_cb(ctx, no_password);
	if (SSL_CTX_use_certificate_chain_file(ctx, cert) != 1)
		return failed(err, "tls.cert ", cert);
	if (SSL_CTX_use_PrivateKey_file(ctx, key, SSL_FILETYPE_PEM) != 1 ||
		SSL_CTX_check_private_key(ctx) != 1)
		return failed(err, "tls.key ", key);
	return RC_OK;
}

static bool is_address(const char *host)
{
	struct in6_addr ignored;
	return inet_pton(AF_INET, host, &ignored) == 1 || inet_pton(AF_INET6, host, &ignored) == 1;
}

enum rc mq_tls_prepare(struct mq_tls *tls, void *ssl_ctx, const struct config_broker *broker,
	const char *host, struct err *err)
{
	SSL_CTX *ctx = ssl_ctx;
	ERR_clear_error();
	*tls = (struct mq_tls){.verify_error = X509_V_OK};
	if (!is_address(host))
		(void)snprintf(tls->server_name, sizeof tls->server_name, "%s", host);
	SSL_CTX_set_app_data(ctx, tls);
	SSL_CTX_set_info_callback(ctx, on_info);
	if (SSL_CTX_set_min_proto_version(ctx, TLS1_2_VERSION) != 1)
		return failed(err, "", "TLS 1.2");
	if (load_identity(ctx, broker->tls.cert, broker->tls.key, err) != RC_OK)
		return err->rc;
	if (broker->tls.verify == TLS_VERIFY_NONE) {
		SSL_CTX_set_verify(ctx, SSL_VERIFY_NONE, NULL);
		return RC_OK;
	}
	SSL_CTX_set_verify(ctx, SSL_VERIFY_PEER, on_verify);
	const char *ca = broker->tls.ca;
	if (ca == NULL && SSL_CTX_set_default_verify_paths(ctx) != 1)
		return failed(err, "", "the system's CA certificates");
	if (ca != NULL && SSL_CTX_load_verify_locations(ctx, ca, NULL) != 1)
		return failed(err, "tls.ca ", ca);
	if (broker->tls.verify == TLS_VERIFY_PEER)
		return RC_OK;
	X509_VERIFY_PARAM *param = SSL_CTX_get0_param(ctx);
	X509_VERIFY_PARAM_set_hostflags(param, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
	int ok = is_address(host) ? X509_VERIFY_PARAM_set1_ip_asc(param, host)
				  : X509_VERIFY_PARAM_set1_host(param, host, 0);
	return ok == 1 ? RC_OK : failed(err, "", host);
}

int mq_tls_receive(struct mq_tls *tls, void *into, int size)
{
	ERR_clear_error();
	const int n = SSL_read(tls->ssl, into, size);
	if (n > 0)
		return n;
	const int error = SSL_get_error(tls->ssl, n);
	if (error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE)
		return 0;
	return error == SSL_ERROR_ZERO_RETURN ? AMQP_STATUS_CONNECTION_CLOSED
					      : AMQP_STATUS_SSL_ERROR;
}

enum rc mq_tls_failed(const struct mq_tls *tls, const char *fallback, int error, struct err *err)
{
	const char *why = X509_verify_cert_error_string(tls->verify_error);
	bool is_other_name = tls->verify_error == X509_V_ERR_HOSTNAME_MISMATCH ||
		tls->verify_error == X509_V_ERR_IP_ADDRESS_MISMATCH;
	if (tls->verify_error != X509_V_OK)
		return err_set(err, RC_UNAVAILABLE,
			"TLS: the broker's certificate is refused: %s: %s%s", why,
			is_other_name && tls->names[0] != '\0' ? "it is for " : "",
			is_other_name && tls->names[0] != '\0' ? tls->names : tls->subject);
	/* What OpenSSL has queued as an error, or else what the system said. */
	const char *reason = ERR_reason_error_string(ERR_peek_error());
	if (reason == NULL && error != 0)
		reason = strerror(error);
	return err_set(err, RC_UNAVAILABLE, "TLS: %s%s%s", fallback, reason != NULL ? ": " : "",
		reason != NULL ? reason : "");
}
