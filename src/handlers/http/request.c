/* SPDX-License-Identifier: MIT */
/* Requests by libcurl.  No error names the URL, which may have values of the message in it. */
#include "request.h"

#include "template.h"
#include "tls.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/utf8.h"
#include "base/version.h"
#include "handlers/common/unfit_values.h"

#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <stdio.h>
#include <strings.h>
#include <time.h>

enum {
	CONNECT_MS = 10000,
	MOST_MARGIN_MS = 1000, /* before the end of handler_timeout */
	/* A server may close an idle connection just when we send, and then the outcome is unknown.
	 * Common servers wait two seconds or more. */
	IDLE_MS = 1000,
	MOST_VERDICT_MS = 1000,
	MOST_RETRY_AFTER_S = 86400,
	MOST_KEY = 4096, /* common servers refuse a request whose headers have 8 KiB in all */
};

/* ---- headers --------------------------------------------------------------------------------- */

static void add_line(struct curl_slist **list, const char *line)
{
	*list = curl_slist_append(*list, line);
	if (*list == NULL)
		abort(); /* out of memory */
}

static bool has_header(const struct curl_slist *list, const char *name)
{
	size_t n = strlen(name);
	for (; list != NULL; list = list->next)
		if (strncasecmp(list->data, name, n) == 0 &&
			(list->data[n] == ':' || list->data[n] == ';'))
			return true;
	return false;
}

/* The first header of a name counts.  libcurl sends none whose value is empty. */
static void add_header(struct curl_slist **list, const char *name, struct inboxd_value value)
{
	if (value.data == NULL || !template_fits_header(value) || has_header(*list, name))
		return;
	AUTO(free) char *line = xasprintf("%s: %s", name, value.data);
	add_line(list, line);
}

static bool add_configured(
	struct curl_slist **list, const struct inboxd_host *host, struct inboxd_call *call)
{
	struct inboxd_value name;
	for (uint32_t i = 0; (name = host->option_name(call, "headers", i)).data != NULL; i++) {
		AUTO(free) char *option = xasprintf("headers/%s", name.data);
		AUTO(buf) struct buf value = {0};
		if (!template_fill(host, call, option, TEMPLATE_HEADER, &value))
			return false;
		const char *text = buf_str(&value);
		/* An option without a placeholder may be empty to remove a header.  Otherwise the
		 * header is sent empty, which libcurl wants written with a semicolon. */
		bool is_empty = text[strspn(text, " \t")] == '\0' &&
			strchr(host->option(call, option).data, '{') != NULL;
		AUTO(free) char *line = is_empty ? xasprintf("%s;", name.data)
						 : xasprintf("%s: %s", name.data, text);
		add_line(list, line);
	}
	return true;
}

/* If the key does not fit, its text does. */
static void add_key(
	struct curl_slist **list, const struct inboxd_host *host, struct inboxd_call *call)
{
	static const char what[] =
		"Inboxd-Key: the key has a control character, a space at an end, "
		"or more than 4 KiB, and does not fit a header as it came";
	struct inboxd_value key = host->key_value(call), text = host->key(call);
	const char *question = host->option(call, "reconcile/url").data;
	if (text.data == NULL || has_header(*list, "Inboxd-Key"))
		return;
	if (key.data != NULL && key.size <= MOST_KEY && template_fits_header(key) &&
		!template_has_outer_blank(key)) {
		add_header(list, "Inboxd-Key", key);
	} else if (question != NULL && strstr(question, "{key}") != NULL) {
		/* An endpoint that has stored the header would not find the work. */
		AUTO(free) char *reason =
			xasprintf("%s, so reconcile.url would ask for another one; if the endpoint "
				  "does not read that header, set `headers: {Inboxd-Key: \"\"}`",
				what);
		(void)host->reject(call, reason);
	} else if (unfit_passes(host, call, what, "put {key} into the URL")) {
		add_header(list, "Inboxd-Key", text);
	}
}

static void add_type(
	struct curl_slist **list, const struct inboxd_host *host, struct inboxd_call *call)
{
	struct inboxd_value type = host->get(call, "property:content_type");
	if (type.data != NULL && !template_fits_header(type) && !has_header(*list, "Content-Type"))
		(void)unfit_passes(host, call,
			"Content-Type: the message's content type has a control character",
			"put {property:content_type} into the URL");
	if (type.size == 0 || !template_fits_header(type))
		type = inboxd_text("application/json");
	/* The character set may be in content_encoding, or in body.encoding. */
	const char *charset = host->body_label(call, "charset").data;
	AUTO(free) char *labelled = charset != NULL && strcasestr(type.data, charset) == NULL
		? xasprintf("%.*s; charset=%s", (int)strcspn(type.data, ";"), type.data, charset)
		: NULL;
	add_header(list, "Content-Type", labelled != NULL ? inboxd_text(labelled) : type);
}

static void add_standard(struct curl_slist **list, const struct inboxd_host *host,
	struct inboxd_call *call, bool has_body)
{
	AUTO(free) char *attempt = xasprintf("%u", host->attempt(call) + 1);
	struct inboxd_value name;
	add_header(list, "Idempotency-Key", host->idempotency_key(call, NULL));
	add_key(list, host, call);
	add_header(list, "Inboxd-Attempt", inboxd_text(attempt));
	for (uint32_t i = 0; (name = host->header_name(call, i)).data != NULL; i++)
		if (inboxd_is(name, "traceparent") || inboxd_is(name, "tracestate"))
			add_header(list, name.data, host->header_text(call, i));
	if (!has_body)
		return;
	add_header(list, "Content-Encoding", host->body_label(call, "compression"));
	add_type(list, host, call);
	add_header(list, "Expect", inboxd_text(""));
}

/* Returns NULL, or what is wrong with the file. */
static const char *add_file(struct curl_slist **list, const char *name, const char *path)
{
	char text[16384];
	FILE *file = fopen(path, "re");
	if (file == NULL)
		return strerror(errno);
	struct inboxd_value value = {text, fread(text, 1, sizeof text - 1, file)};
	(void)fclose(file);
	while (value.size != 0 && (text[value.size - 1] == '\n' || text[value.size - 1] == '\r'))
		value.size--;
	text[value.size] = '\0';
	if (utf16_has_mark(bytes_of(text, value.size)))
		return "the file is UTF-16; save it as UTF-8";
	const struct bytes line = utf8_without_mark(bytes_of(text, value.size));
	value = (struct inboxd_value){(const char *)line.data, line.size};
	if (value.size == 0 || !template_fits_header(value))
		return "the file must have one line of at most 8 KiB";
	add_header(list, name, value);
	return NULL;
}

/* The files are read each time, because tokens expire. */
static int32_t add_secrets(
	struct curl_slist **list, const struct inboxd_host *host, struct inboxd_call *call)
{
	for (uint32_t i = 0; i < host->option_count(call, "header_files"); i++) {
		AUTO(free) char *name = xasprintf("header_files/%u/name", i);
		AUTO(free) char *option = xasprintf("header_files/%u/file", i);
		const char *error = add_file(
			list, host->option(call, name).data, host->option(call, option).data);
		if (error == NULL)
			continue;
		AUTO(free) char *reason = xasprintf("%s: %s", option, error);
		return host->retry(call, reason, 0);
	}
	return INBOXD_DONE;
}

static void auto_headers(struct curl_slist **list)
{
	curl_slist_free_all(*list);
}

/* ---- libcurl --------------------------------------------------------------------------------- */

static void set_resolving(struct request *r, bool is_resolving)
{
	r->peers->n_resolving = r->peers->n_resolving - r->is_resolving + is_resolving;
	r->is_resolving = is_resolving;
}

static int on_lookup(void *resolver, void *reserved, void *arg)
{
	(void)resolver, (void)reserved;
	set_resolving(arg, true);
	return 0;
}

static int on_socket(void *arg, curl_socket_t fd, curlsocktype purpose)
{
	struct request *r = arg;
	(void)purpose;
	(void)fcntl(fd, F_SETFD, FD_CLOEXEC); /* another route may start programs */
	set_resolving(r, false);
	r->sockets[r->n_sockets++ % (sizeof r->sockets / sizeof r->sockets[0])] = fd;
	return CURL_SOCKOPT_OK;
}

#if CURL_AT_LEAST_VERSION(7, 80, 0)

/* -1: it is not known.  libcurl tells it only after the transfer. */
static int socket_of(const struct request *r, int own_port)
{
	for (size_t i = 0; i < r->n_sockets && i < sizeof r->sockets / sizeof r->sockets[0]; i++) {
		struct sockaddr_in6 at = {0}; /* IPv4 has its port in the same place */
		socklen_t size = sizeof at;
		if (getsockname(r->sockets[i], (struct sockaddr *)&at, &size) == 0 &&
			(at.sin6_family == AF_INET || at.sin6_family == AF_INET6) &&
			ntohs(at.sin6_port) == own_port)
			return r->sockets[i];
	}
	return -1;
}

/* If we sent at once, a server that refuses our certificate would reset the connection.  Its alert
 * may get lost then, and the outcome would be unknown. */
static bool is_certificate_refused(struct request *r, int own_port)
{
	long n_new = 0;
	(void)curl_easy_getinfo(r->curl, CURLINFO_NUM_CONNECTS, &n_new);
	int fd = n_new != 0 && !r->peers->skips_verdict && tls_is_verdict_due(r->curl)
		? socket_of(r, own_port)
		: -1;
	if (fd < 0)
		return false;
	enum tls_verdict verdict = tls_await_verdict(fd, r->verdict_ms);
	/* The wait holds up a whole pool, so there one verdict counts for all connections. */
	r->peers->skips_verdict =
		verdict == TLS_NO_VERDICT || (verdict == TLS_ACCEPTED && r->peers->is_pool);
	return verdict == TLS_REFUSED;
}

/* If a connection that was used before ends without an answer, libcurl sends the request again by
 * itself.  But the server may have done the work. */
static int before_send(void *arg, char *ip, char *own_ip, int port, int own_port)
{
	struct request *r = arg;
	(void)ip, (void)own_ip, (void)port;
	if (r->is_sent)
		return CURL_PREREQFUNC_ABORT;
	r->is_refused = is_certificate_refused(r, own_port);
	if (r->is_refused)
		return CURL_PREREQFUNC_ABORT;
	r->is_sent = true;
	return CURL_PREREQFUNC_OK;
}

static bool prevent_repeats(struct request *r)
{
	return curl_easy_setopt(r->curl, CURLOPT_PREREQFUNCTION, before_send) == CURLE_OK &&
		curl_easy_setopt(r->curl, CURLOPT_PREREQDATA, r) == CURLE_OK;
}

static bool was_sent(const struct request *r)
{
	return r->is_sent;
}

#else

/* This libcurl has no callback before it sends.  But it repeats no request on a new connection. */
static bool prevent_repeats(struct request *r)
{
	return curl_easy_setopt(r->curl, CURLOPT_FORBID_REUSE, 1L) == CURLE_OK;
}

static bool was_sent(const struct request *r)
{
	curl_off_t begun_us = 1;
	(void)curl_easy_getinfo(r->curl, CURLINFO_PRETRANSFER_TIME_T, &begun_us);
	return begun_us != 0;
}

#endif

enum { BEGINNING_MAX = 4096 };

static size_t on_body(char *data, size_t one, size_t size, void *arg)
{
	struct request *r = arg;
	size_t room = r->body_max + 1 - r->body.size;
	buf_add(&r->body, data, size < room ? size : room);
	room = BEGINNING_MAX - r->beginning.size;
	buf_add(&r->beginning, data, size < room ? size : room);
	return one * size;
}

/* Seconds or a date.  libcurl reads it, too, but its versions have different limits. */
static uint64_t retry_after_ms(const char *text)
{
	text += strspn(text, " \t");
	size_t digits = strspn(text, "0123456789");
	bool is_number = digits != 0 && text[digits + strspn(text + digits, " \t\r\n")] == '\0';
	long long s = is_number ? strtoll(text, NULL, 10) : curl_getdate(text, NULL) - time(NULL);
	return s <= 0 ? 0 : (uint64_t)(s < MOST_RETRY_AFTER_S ? s : MOST_RETRY_AFTER_S) * 1000;
}

/* The list may be spread over several headers. */
static void note_encodings(struct request *r, const char *data, size_t size)
{
	static const char name[] = "Content-Encoding:";
	if (bytes_match(bytes_of(data, size), "HTTP/*")) /* a proxy may have answered before */
		buf_clear(&r->encodings);
	if (size < sizeof name || strncasecmp(data, name, sizeof name - 1) != 0)
		return;
	AUTO(free) char *line = xstrndup(data, size);
	char *rest = line + sizeof name - 1;
	for (const char *word; (word = strsep(&rest, ", \t\r\n\"\\")) != NULL;)
		if (word[0] != '\0' && strcasecmp(word, "identity") != 0)
			buf_addf(&r->encodings, "%s%s", r->encodings.size != 0 ? ", " : "", word);
}

static size_t on_header(char *data, size_t one, size_t size, void *arg)
{
	static const char name[] = "Retry-After:";
	struct request *r = arg;
	note_encodings(r, data, size);
	if (size >= sizeof name && strncasecmp(data, name, sizeof name - 1) == 0) {
		AUTO(free) char *line = xstrndup(data, size);
		r->retry_after_ms = retry_after_ms(line + sizeof name - 1);
	}
	return one * size;
}

/* The connections of a pool belong to no request, so libcurl must watch their age.  And it shares
 * the authorities among them only if these come from one file. */
static void prepare_for_pool(CURL *c)
{
	enum { EXACT_AGE_SINCE = 0x080f00, CA_CACHE_S = 60 }; /* before, it drops the fraction */
	const curl_version_info_data *version = curl_version_info(CURLVERSION_NOW);
	(void)curl_easy_setopt(c, CURLOPT_MAXAGE_CONN,
		(long)(IDLE_MS / 1000 - (version->version_num < EXACT_AGE_SINCE)));
#if CURL_AT_LEAST_VERSION(7, 87, 0)
	(void)curl_easy_setopt(c, CURLOPT_CA_CACHE_TIMEOUT, (long)CA_CACHE_S);
#endif
	if (version->cainfo != NULL)
		(void)curl_easy_setopt(c, CURLOPT_CAPATH, NULL);
}

int32_t request_open(struct request *r, struct request_peers *peers, const struct inboxd_host *host,
	struct inboxd_call *call)
{
	struct inboxd_value proxy = host->option(call, "proxy"), ca = host->option(call, "tls/ca");
	CURL *c = r->curl = curl_easy_init();
	r->peers = peers;
	if (c == NULL || !prevent_repeats(r))
		return host->reject(call, "libcurl cannot start, or is older than at the build");
	if (host->option_number(call, "result") == 1)
		r->body_max = (size_t)host->consumer_option(call, "max_result_bytes");
	(void)curl_easy_setopt(c, CURLOPT_PRIVATE, r);
	(void)curl_easy_setopt(c, CURLOPT_RESOLVER_START_FUNCTION, on_lookup);
	(void)curl_easy_setopt(c, CURLOPT_RESOLVER_START_DATA, r);
	(void)curl_easy_setopt(c, CURLOPT_SOCKOPTFUNCTION, on_socket);
	(void)curl_easy_setopt(c, CURLOPT_SOCKOPTDATA, r);
	(void)curl_easy_setopt(c, CURLOPT_WRITEFUNCTION, on_body);
	(void)curl_easy_setopt(c, CURLOPT_WRITEDATA, r);
	(void)curl_easy_setopt(c, CURLOPT_HEADERFUNCTION, on_header);
	(void)curl_easy_setopt(c, CURLOPT_HEADERDATA, r);
	(void)curl_easy_setopt(c, CURLOPT_ERRORBUFFER, r->detail);
	(void)curl_easy_setopt(c, CURLOPT_NOSIGNAL, 1L);
#if CURL_AT_LEAST_VERSION(7, 87, 0)
	(void)curl_easy_setopt(c, CURLOPT_QUICK_EXIT, 1L); /* no wait for a lookup that hangs */
#endif
	(void)curl_easy_setopt(c, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);
	(void)curl_easy_setopt(c, CURLOPT_USERAGENT, "inboxd/" INBOXD_VERSION);
	(void)curl_easy_setopt(c, CURLOPT_CONNECTTIMEOUT_MS, (long)CONNECT_MS);
	(void)curl_easy_setopt(c, CURLOPT_MAXCONNECTS, 1L);
	(void)curl_easy_setopt(c, CURLOPT_PROXY, proxy.data != NULL ? proxy.data : "");
	(void)curl_easy_setopt(c, CURLOPT_NOPROXY, "");
	(void)curl_easy_setopt(c, CURLOPT_SSLCERT, host->option(call, "tls/cert").data);
	(void)curl_easy_setopt(c, CURLOPT_SSLKEY, host->option(call, "tls/key").data);
	if (ca.data != NULL) {
		(void)curl_easy_setopt(c, CURLOPT_CAINFO, ca.data);
		(void)curl_easy_setopt(c, CURLOPT_CAPATH, NULL);
	}
	if (peers->is_pool)
		prepare_for_pool(c);
	return INBOXD_DONE;
}

int32_t request_check_secrets(const struct inboxd_host *host, struct inboxd_call *call)
{
	AUTO(headers) struct curl_slist *tried = NULL;
	return add_secrets(&tried, host, call);
}

void request_close(struct request *r)
{
	curl_easy_cleanup(r->curl);
	curl_slist_free_all(r->headers);
	buf_done(&r->encodings);
	buf_done(&r->body);
	buf_done(&r->beginning);
}

void request_forget(struct request *r)
{
	(void)curl_easy_setopt(r->curl, CURLOPT_POSTFIELDS, NULL);
	buf_done(&r->body);
	buf_done(&r->beginning);
}

static long limit_ms(const struct inboxd_host *host, struct inboxd_call *call)
{
	int64_t wanted = host->option_number(call, "timeout"),
		left = (int64_t)host->time_left(call);
	left -= left / 4 < MOST_MARGIN_MS ? left / 4 : MOST_MARGIN_MS;
	return (long)(wanted > 0 && wanted < left ? wanted : left + 1); /* 0 would be no limit */
}

void request_begin(struct request *r)
{
	const uint64_t now_ms = clock_ms();
	const long most_ms = r->until_ms > now_ms ? (long)(r->until_ms - now_ms) : 1;
	r->retry_after_ms = 0;
	r->is_sent = r->is_refused = false;
	r->verdict_ms = most_ms / 4 < MOST_VERDICT_MS ? (int)(most_ms / 4) : MOST_VERDICT_MS;
	(void)curl_easy_setopt(r->curl, CURLOPT_TIMEOUT_MS, most_ms);
	buf_clear(&r->body);
	buf_clear(&r->beginning);
}

void request_end(struct request *r, CURLcode code)
{
	set_resolving(r, false);
	r->is_sent = was_sent(r);
	if (code == CURLE_ABORTED_BY_CALLBACK)
		code = CURLE_GOT_NOTHING;
	r->error = code != CURLE_OK ? curl_easy_strerror(code) : NULL;
	(void)curl_easy_getinfo(r->curl, CURLINFO_RESPONSE_CODE, &r->status);
	(void)curl_easy_getinfo(r->curl, CURLINFO_CONTENT_TYPE, &r->content_type);
	if (code != CURLE_OK && (code != CURLE_OPERATION_TIMEDOUT || !r->peers->is_pool))
		r->peers->skips_verdict = false;
	if (r->is_refused || (code != CURLE_OK && r->status == 0 && tls_is_refusal(r->detail))) {
		r->is_sent = false;
		r->error = "it refuses our client certificate, or wants one: see tls.cert";
	}
	if (!r->is_sent)
		r->status = 0;
}

void request_send(struct request *r)
{
	request_begin(r);
	(void)curl_easy_setopt(
		r->curl, CURLOPT_FRESH_CONNECT, (long)(clock_ms() > r->used_at_ms + IDLE_MS));
	request_end(r, curl_easy_perform(r->curl));
	r->used_at_ms = clock_ms();
}

int32_t request_prepare(struct request *r, const struct inboxd_host *host, struct inboxd_call *call,
	const char *url_option, const char *method)
{
	AUTO(buf) struct buf url = {0};
	AUTO(headers) struct curl_slist *headers = NULL;
	if (add_secrets(&headers, host, call) != INBOXD_DONE)
		return INBOXD_RETRY;
	bool is_good = template_fill(host, call, url_option, TEMPLATE_URL, &url) &&
		add_configured(&headers, host, call);
	add_standard(&headers, host, call, method != NULL);
	if (!is_good || host->is_failed(call))
		return host->reject(call, NULL);
	if (method != NULL) {
		struct inboxd_value body = host->get(call, "body");
		(void)curl_easy_setopt(r->curl, CURLOPT_POSTFIELDSIZE_LARGE, (curl_off_t)body.size);
		if (curl_easy_setopt(r->curl,
			    r->peers->is_pool ? CURLOPT_COPYPOSTFIELDS : CURLOPT_POSTFIELDS,
			    body.data) != CURLE_OK)
			abort(); /* out of memory */
	} else {
		(void)curl_easy_setopt(r->curl, CURLOPT_HTTPGET, 1L);
		add_header(&headers, "Cache-Control", inboxd_text("no-cache"));
	}
	(void)curl_easy_setopt(r->curl, CURLOPT_CUSTOMREQUEST, method);
	(void)curl_easy_setopt(r->curl, CURLOPT_URL, buf_str(&url));
	(void)curl_easy_setopt(r->curl, CURLOPT_HTTPHEADER, headers);
	curl_slist_free_all(r->headers);
	r->headers = headers;
	headers = NULL;
	r->is_question = method == NULL;
	r->until_ms = clock_ms() + (uint64_t)limit_ms(host, call);
	return INBOXD_DONE;
}
