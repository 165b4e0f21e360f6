/* SPDX-License-Identifier: MIT */
/* Takes an AMQP URI apart.  Whatever stands in front of the host may be a password or a piece of
 * one (a '/', '@' or '#' somebody forgot to escape cuts the text in unexpected places), so messages
 * name positions and never quote the text.  amqp_parse_url of rabbitmq-c takes no escapes beyond
 * %7F and does not say what is wrong. */
#include "mq/uri.h"

#include "base/bytes.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

struct place {
	const char *text; /* the whole URI */
	struct err *err;
};

static enum rc bad(const struct place *p, const char *at, const char *why)
{
	return err_set(
		p->err, RC_FATAL, "broker URI, character %zu: %s", (size_t)(at - p->text) + 1, why);
}

static const char *find(const char *begin, const char *end, char c)
{
	return memchr(begin, c, (size_t)(end - begin));
}

static enum rc decode(const struct place *place, const char *what, const char *begin,
	const char *end, char *ret, size_t size)
{
	size_t n = 0;
	for (const char *p = begin; p < end; p++) {
		uint8_t c = (uint8_t)*p;
		if (n + 1 >= size)
			return err_set(place->err, RC_FATAL,
				"broker URI, character %zu: the %s is longer than %zu bytes",
				(size_t)(p - place->text) + 1, what, size - 1);
		if (c <= ' ' || c == 0x7f)
			return bad(place, p, "spaces and control characters are written as %XX");
		if (c == '%') {
			const int value = end - p > 2 ? hex_byte(p + 1) : -1;
			if (value < 0)
				return bad(place, p,
					"% is followed by two hexadecimal digits; a % itself is "
					"%25");
			c = (uint8_t)value;
			if (c == '\0')
				return bad(place, p, "a NUL is not allowed");
			p += 2;
		}
		ret[n++] = (char)c;
	}
	ret[n] = '\0';
	return RC_OK;
}

static enum rc parse_user(
	const struct place *p, const char *begin, const char *end, struct mq_uri *ret)
{
	const char *colon = begin + strcspn(begin, ":@");
	const char *password = colon + (*colon == ':');
	const char *again = find(password, end, ':');
	if (again != NULL)
		return bad(p, again, "a : within the password is written as %3A");
	ret->has_password = *colon == ':';
	if (decode(p, "user", begin, colon, ret->user, sizeof ret->user) != RC_OK)
		return p->err->rc;
	return decode(p, "password", password, end, ret->password, sizeof ret->password);
}

static bool is_ipv6(const char *host)
{
	char address[INET6_ADDRSTRLEN];
	struct in6_addr ignored;
	int n = (int)strcspn(host, "%"); /* a zone, as in fe80::1%eth0 */
	return snprintf(address, sizeof address, "%.*s", n, host) == n &&
		inet_pton(AF_INET6, address, &ignored) == 1;
}

static enum rc parse_host(
	const struct place *p, const char *begin, const char *end, struct mq_uri *ret)
{
	static const char allowed[] =
		"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_";
	bool in_brackets = begin < end && *begin == '[';
	const char *host = begin + in_brackets;
	const char *behind = host + strcspn(host, in_brackets ? "]/" : ":/");
	if (in_brackets && *behind != ']')
		return bad(p, begin, "the bracket is not closed");
	const char *port = behind + in_brackets; /* its colon */
	if (!in_brackets && port < end && find(port + 1, end, ':') != NULL)
		return bad(p, begin,
			"an IPv6 address stands in brackets; a : within user or password is %3A");
	if (host == behind)
		return bad(p, host, "no host");
	if (decode(p, "host", host, behind, ret->host, sizeof ret->host) != RC_OK)
		return p->err->rc;
	if (in_brackets && !is_ipv6(ret->host))
		return bad(p, host, "only an IPv6 address stands in brackets");
	if (!in_brackets && ret->host[strspn(ret->host, allowed)] != '\0')
		return bad(p, host, "this is no host name");
	if (port == end)
		return RC_OK;
	if (*port != ':')
		return bad(p, port, "a : and the port, or a / and the vhost, come next");
	size_t digits = strspn(port + 1, "0123456789");
	unsigned long number = digits <= 5 ? strtoul(port + 1, NULL, 10) : 0;
	bool is_number = port + 1 + digits == end;
	if (!is_number || number == 0 || number > UINT16_MAX)
		return bad(p, port + 1 + (is_number ? 0 : digits),
			"a port is a number from 1 to 65535");
	ret->port = (uint16_t)number;
	return RC_OK;
}

static enum rc parse(const struct place *p, struct mq_uri *ret)
{
	ret->tls = strncasecmp(p->text, "amqps://", 8) == 0;
	ret->port = ret->tls ? 5671 : 5672;
	if (!ret->tls && strncasecmp(p->text, "amqp://", 7) != 0)
		return err_set(p->err, RC_FATAL, "broker URI: it begins with amqp:// or amqps://");
	const char *host = p->text + (ret->tls ? 8 : 7);
	const char *slash = host + strcspn(host, "/"), *at = find(host, slash, '@');
	const char *special = strpbrk(host, "?#");
	if (special != NULL)
		return bad(p, special,
			"within user, password or vhost ? is written as %3F and # as %23; "
			"within a parameter @ is written as %40");
	if (at == NULL && strchr(slash, '@') != NULL)
		return bad(p, slash,
			"a / within user or password is written as %2F, an @ within the vhost as "
			"%40");
	if (at != NULL && find(at + 1, slash, '@') != NULL)
		return bad(p, at, "an @ within user or password is written as %40");
	enum rc rc = at != NULL ? parse_user(p, host, at, ret) : RC_OK;
	if (rc == RC_OK)
		rc = parse_host(p, at != NULL ? at + 1 : host, slash, ret);
	if (rc != RC_OK || *slash == '\0')
		return rc;
	/* Many clients take "//" for the virtual host "/". */
	const char *again = strchr(slash + (slash[1] == '/' ? 2 : 1), '/');
	if (again != NULL)
		return bad(p, again, "a / within the vhost is written as %2F");
	return decode(p, "vhost", slash + 1, slash + strlen(slash), ret->vhost, sizeof ret->vhost);
}

enum rc mq_uri_parse(const char *text, struct mq_uri *ret, struct err *err)
{
	struct mq_uri uri = {.user = "guest", .password = "guest", .vhost = "/"};
	enum rc rc = parse(&(struct place){text, err}, &uri);
	if (rc == RC_OK)
		*ret = uri;
	explicit_bzero(&uri, sizeof uri);
	return rc;
}
