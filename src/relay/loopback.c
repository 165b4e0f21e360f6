/* SPDX-License-Identifier: MIT */
/* Handles a login by TCP: the request for TLS, the startup packet and the password.  A login holds
 * only a few kilobytes, and when there are too many logins, the oldest one is dropped. */
#include "relay/loopback.h"

#include "base/fd.h"
#include "relay/wire/wire.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/x509.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/random.h>

enum {
	MOST_LOGINS = 256,
	MOST_PACKET = 10000, /* PostgreSQL also limits a startup packet to 10000 bytes. */
	MOST_EVENTS = 64,    /* Limits the events that one call of loopback_next handles. */
	PASSWORD_BYTES = 16,
	/* A read takes a whole TLS record, so OpenSSL keeps nothing back. */
	RECORD_SIZE = 16 << 10,
};

struct login {
	struct admitted c;
	size_t startup_size; /* The size is 0 until the whole startup packet has arrived. */
};

struct loopback {
	int listener, all_fd;
	unsigned port;
	char password[2 * PASSWORD_BYTES + 1];
	const char *second_password;
	SSL_CTX *tls;                     /* The first request for TLS creates the context. */
	struct login logins[MOST_LOGINS]; /* The oldest login comes first. */
	size_t n;
};

static bool watch(const struct loopback *l, int fd)
{
	return epoll_ctl(l->all_fd, EPOLL_CTL_ADD, fd,
		       &(struct epoll_event){.events = EPOLLIN, .data.fd = fd}) == 0;
}

static struct admitted take_out(struct loopback *l, size_t i)
{
	const struct admitted c = l->logins[i].c;
	(void)epoll_ctl(l->all_fd, EPOLL_CTL_DEL, c.fd, NULL);
	memmove(&l->logins[i], &l->logins[i + 1], (--l->n - i) * sizeof l->logins[0]);
	return c;
}

static void drop(struct loopback *l, size_t i)
{
	struct admitted c = take_out(l, i);
	SSL_free(c.ssl);
	(void)close(c.fd);
	buf_done(&c.input);
}

struct loopback *loopback_open(void)
{
	struct loopback *l = xcalloc(1, sizeof *l);
	struct sockaddr_in address = {
		.sin_family = AF_INET, .sin_addr = {.s_addr = htonl(INADDR_LOOPBACK)}};
	socklen_t size = sizeof address;
	l->all_fd = epoll_create1(EPOLL_CLOEXEC);
	l->listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (l->listener < 0 || bind(l->listener, (struct sockaddr *)&address, size) != 0 ||
		listen(l->listener, MOST_LOGINS) != 0 ||
		getsockname(l->listener, (struct sockaddr *)&address, &size) != 0 ||
		!watch(l, l->listener)) {
		loopback_close(l);
		return NULL;
	}
	l->port = ntohs(address.sin_port);
	loopback_change_password(l);
	return l;
}

void loopback_close(struct loopback *l)
{
	if (l == NULL)
		return;
	while (l->n != 0)
		drop(l, l->n - 1);
	auto_fd(&l->listener);
	auto_fd(&l->all_fd);
	SSL_CTX_free(l->tls);
	free(l);
}

unsigned loopback_port(const struct loopback *l)
{
	return l->port;
}

const char *loopback_password(const struct loopback *l)
{
	return l->password;
}

void loopback_change_password(struct loopback *l)
{
	uint8_t random[PASSWORD_BYTES];
	if (getrandom(random, sizeof random, 0) != sizeof random)
		abort(); /* getrandom does not fail for up to 256 bytes. */
	(void)hex_write(l->password, bytes_of(random, sizeof random));
}

void loopback_add_password(struct loopback *l, const char *password)
{
	if (password != NULL && strlen(password) == strlen(l->password))
		l->second_password = password;
}

int loopback_fd(const struct loopback *l)
{
	return l->all_fd;
}

/* ---- TLS ------------------------------------------------------------------------------------- */

static bool fill_certificate(X509 *certificate, EVP_PKEY *key)
{
	enum { DAY_S = 86400, VALID_DAYS = 3650 };
	X509_NAME *name = X509_get_subject_name(certificate);
	return X509_set_version(certificate, X509_VERSION_3) == 1 &&
		ASN1_INTEGER_set(X509_get_serialNumber(certificate), 1) == 1 &&
		X509_gmtime_adj(X509_getm_notBefore(certificate), -DAY_S) != NULL &&
		X509_time_adj_ex(X509_getm_notAfter(certificate), VALID_DAYS, 0, NULL) != NULL &&
		X509_NAME_add_entry_by_txt(name, "CN", MBSTRING_ASC,
			(const unsigned char *)"inboxd", -1, -1, 0) == 1 &&
		X509_set_issuer_name(certificate, name) == 1 &&
		X509_set_pubkey(certificate, key) == 1 &&
		X509_sign(certificate, key, EVP_sha256()) != 0;
}

/* With sslnegotiation=direct, libpq demands that the server names its protocol. */
static int choose_protocol(SSL *ssl, const unsigned char **ret, unsigned char *ret_size,
	const unsigned char *offered, unsigned size, void *arg)
{
	static const unsigned char own[] = "\012postgresql";
	(void)ssl;
	(void)arg;
	*ret = own + 1;
	*ret_size = own[0];
	return memmem(offered, size, own, sizeof own - 1) != NULL ? SSL_TLSEXT_ERR_OK
								  : SSL_TLSEXT_ERR_NOACK;
}

/* Some programs demand TLS although their connection does not leave the host.  They get a
 * self-signed certificate, whose key never leaves this process.  Returns NULL if OpenSSL fails. */
static SSL_CTX *new_tls_context(void)
{
	SSL_CTX *context = SSL_CTX_new(TLS_server_method());
	EVP_PKEY *key = EVP_PKEY_Q_keygen(NULL, NULL, "EC", "P-256");
	X509 *certificate = X509_new();
	const bool is_good = context != NULL && key != NULL && certificate != NULL &&
		fill_certificate(certificate, key) &&
		SSL_CTX_use_certificate(context, certificate) == 1 &&
		SSL_CTX_use_PrivateKey(context, key) == 1;
	X509_free(certificate);
	EVP_PKEY_free(key);
	if (!is_good) {
		SSL_CTX_free(context);
		return NULL;
	}
	(void)SSL_CTX_set_mode(
		context, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
	SSL_CTX_set_alpn_select_cb(context, choose_protocol, NULL);
	(void)SSL_CTX_set_num_tickets(context, 0);
	(void)SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
	return context;
}

/* ---- one login ------------------------------------------------------------------------------- */

enum progress { PROGRESS_WAITS, PROGRESS_OVER, PROGRESS_ADMITTED };

/* A write never has to wait, because all messages of a login fit into the socket's buffer. */
static enum progress say(const struct admitted *c, struct bytes b)
{
	const ssize_t n = c->ssl != NULL ? SSL_write(c->ssl, b.data, (int)b.size)
					 : send(c->fd, b.data, b.size, MSG_NOSIGNAL);
	return n == (ssize_t)b.size ? PROGRESS_WAITS : PROGRESS_OVER;
}

/* Returns false if the connection has ended. */
static bool receive(struct admitted *c)
{
	void *room = buf_reserve(&c->input, RECORD_SIZE);
	ERR_clear_error();
	const ssize_t n = c->ssl != NULL ? SSL_read(c->ssl, room, RECORD_SIZE)
					 : recv(c->fd, room, RECORD_SIZE, 0);
	if (n > 0) {
		c->input.size += (size_t)n;
		return true;
	}
	return c->ssl != NULL ? SSL_get_error(c->ssl, (int)n) == SSL_ERROR_WANT_READ
			      : n < 0 && (errno == EAGAIN || errno == EINTR);
}

static bool has_tls(struct loopback *l)
{
	if (l->tls == NULL)
		l->tls = new_tls_context();
	return l->tls != NULL;
}

static bool begin_tls(struct loopback *l, struct admitted *c)
{
	if (!has_tls(l) || (c->ssl = SSL_new(l->tls)) == NULL || SSL_set_fd(c->ssl, c->fd) != 1)
		return false;
	SSL_set_accept_state(c->ssl);
	return true;
}

static enum progress answer_request(struct loopback *l, struct admitted *c, bool is_for_tls)
{
	buf_clear(&c->input);
	if (c->ssl != NULL)
		return PROGRESS_OVER;
	if (!is_for_tls || !has_tls(l))
		return say(c, bytes_str("N"));
	return say(c, bytes_str("S")) == PROGRESS_WAITS && begin_tls(l, c) ? PROGRESS_WAITS
									   : PROGRESS_OVER;
}

static enum progress take_packet(struct loopback *l, struct login *login)
{
	static const char ask_for_password[] = {'R', 0, 0, 0, 8, 0, 0, 0, 3};
	struct reader in = reader_of(buf_bytes(&login->c.input));
	const uint32_t size = reader_u32(&in), code = reader_u32(&in);
	if (in.bad)
		return PROGRESS_WAITS;
	if (size < 2 * sizeof code || size > MOST_PACKET)
		return PROGRESS_OVER;
	if (login->c.input.size < size)
		return PROGRESS_WAITS;
	if (code == WIRE_SSL_REQUEST || code == WIRE_GSSENC_REQUEST)
		return answer_request(l, &login->c, code == WIRE_SSL_REQUEST);
	/* A CancelRequest has its own secret, so it needs no password. */
	if (code == WIRE_CANCEL_REQUEST)
		return PROGRESS_ADMITTED;
	login->startup_size = size;
	return say(&login->c, bytes_of(ask_for_password, sizeof ask_for_password));
}

static enum progress refuse(const struct admitted *c)
{
	AUTO(buf) struct buf out = {0};
	wire_error(&out, 'E', "FATAL", "28P01", "wrong password for this port of inboxd",
		"the password changes with each start of the program, so take it from "
		"DATABASE_URL");
	(void)say(c, buf_bytes(&out));
	return PROGRESS_OVER;
}

static enum progress take_password(const struct loopback *l, struct login *login)
{
	struct buf *input = &login->c.input;
	struct reader in = reader_of(
		bytes_of(input->data + login->startup_size, input->size - login->startup_size));
	const uint8_t type = reader_u8(&in);
	const uint32_t size = reader_u32(&in);
	if (in.bad)
		return PROGRESS_WAITS;
	if (type != 'p' || size != sizeof size + sizeof l->password)
		return refuse(&login->c);
	if (reader_left(&in) < sizeof l->password)
		return PROGRESS_WAITS;
	if (CRYPTO_memcmp(in.p, l->password, sizeof l->password) != 0 &&
		(l->second_password == NULL ||
			CRYPTO_memcmp(in.p, l->second_password, sizeof l->password) != 0))
		return refuse(&login->c);
	memmove(input->data + login->startup_size, in.p + sizeof l->password,
		reader_left(&in) - sizeof l->password);
	input->size -= sizeof type + size;
	return PROGRESS_ADMITTED;
}

/* No startup packet begins with the byte of a TLS handshake. */
static bool is_direct_tls(const struct admitted *c)
{
	uint8_t first = 0;
	return c->ssl == NULL && c->input.size == 0 && recv(c->fd, &first, 1, MSG_PEEK) == 1 &&
		first == SSL3_RT_HANDSHAKE;
}

static enum progress go_on(struct loopback *l, struct login *login)
{
	if ((is_direct_tls(&login->c) && !begin_tls(l, &login->c)) || !receive(&login->c))
		return PROGRESS_OVER;
	const enum progress p = login->startup_size == 0 ? take_packet(l, login) : PROGRESS_WAITS;
	return p == PROGRESS_WAITS && login->startup_size != 0 ? take_password(l, login) : p;
}

/* ---- all logins ------------------------------------------------------------------------------ */

/* Returns false if the process has no descriptor for the connection. */
static bool accept_one(struct loopback *l)
{
	const int fd = accept4(l->listener, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);
	if (fd < 0)
		return errno != EMFILE && errno != ENFILE;
	if (l->n == MOST_LOGINS)
		drop(l, 0);
	(void)setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
	l->logins[l->n++] = (struct login){.c = {.fd = fd}};
	if (!watch(l, fd))
		drop(l, l->n - 1);
	return true;
}

enum loopback_result loopback_next(struct loopback *l, struct admitted *ret)
{
	struct epoll_event event;
	for (int n = 0; n < MOST_EVENTS && epoll_wait(l->all_fd, &event, 1, 0) == 1; n++) {
		size_t i = 0;
		while (i < l->n && l->logins[i].c.fd != event.data.fd)
			i++;
		if (i == l->n) {
			if (!accept_one(l))
				return LOOPBACK_FULL;
			continue;
		}
		const enum progress p = go_on(l, &l->logins[i]);
		if (p == PROGRESS_OVER)
			drop(l, i);
		if (p == PROGRESS_ADMITTED) {
			*ret = take_out(l, i);
			return LOOPBACK_ADMITTED;
		}
	}
	return LOOPBACK_NOTHING;
}
