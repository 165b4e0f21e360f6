/* SPDX-License-Identifier: MIT */
/* Requests by libcurl.  No error names the URL, which may have values of the message in it. */
#include "request.h"

#include "template.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/version.h"

#include <errno.h>
#include <stdio.h>
#include <strings.h>

enum {
	CONNECT_MS = 10000,
	MOST_MARGIN_MS = 1000, /* before the end of handler_timeout */
	/* A server may close an idle connection just when we send, and then the outcome is unknown.
	 * Common servers wait two seconds or more. */
	IDLE_MS = 1000,
	MOST_RETRY_AFTER_S = 86400,
};

/* ---- headers --------------------------------------------------------------------------------- */

static void add_line(struct curl_slist **list, const char *line)
{
	*list = curl_slist_append(*list, line);
	if (*list == NULL)
		abort(); /* out of memory */
}

/* The first header of a name counts.  libcurl sends none whose value is empty. */
static void add_header(struct curl_slist **list, const char *name, struct inboxd_value value)
{
	if (value.data == NULL || !template_fits_header(value))
		return;
	AUTO(free) char *line = xasprintf("%s: %s", name, value.data);
	for (const struct curl_slist *l = *list; l != NULL; l = l->next)
		if (strncasecmp(l->data, line, strlen(name) + 1) == 0)
			return;
	add_line(list, line);
}

static bool add_configured(
	struct curl_slist **list, const struct inboxd_host *host, struct inboxd_call *call)
{
	struct inboxd_value name;
	for (uint32_t i = 0; (name = host->option_name(call, "headers", i)).data != NULL; i++) {
		AUTO(free) char *option = xasprintf("headers/%s", name.data);
		AUTO(buf) struct buf line = {0};
		buf_addf(&line, "%s: ", name.data);
		if (!template_fill(host, call, option, TEMPLATE_HEADER, &line))
			return false;
		add_line(list, buf_str(&line));
	}
	return true;
}

static void add_standard(struct curl_slist **list, const struct inboxd_host *host,
	struct inboxd_call *call, bool has_body)
{
	AUTO(free) char *attempt = xasprintf("%u", host->attempt(call) + 1);
	struct inboxd_value name;
	add_header(list, "Idempotency-Key", host->idempotency_key(call, NULL));
	add_header(list, "Inboxd-Key", host->key(call));
	add_header(list, "Inboxd-Attempt", inboxd_text(attempt));
	for (uint32_t i = 0; (name = host->header_name(call, i)).data != NULL; i++)
		if (inboxd_is(name, "traceparent") || inboxd_is(name, "tracestate"))
			add_header(list, name.data, host->header_text(call, i));
	if (!has_body)
		return;
	struct inboxd_value encoding = host->get(call, "property:content_encoding");
	if (inboxd_is(encoding, "gzip") || inboxd_is(encoding, "deflate")) /* often it is "utf-8" */
		add_header(list, "Content-Encoding", encoding);
	add_header(list, "Content-Type", host->get(call, "property:content_type"));
	add_header(list, "Content-Type", inboxd_text("application/json"));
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

/* If a connection that was used before ends without an answer, libcurl sends the request again by
 * itself.  But the server may have done the work. */
static int before_send(void *arg, char *ip, char *own_ip, int port, int own_port)
{
	struct request *r = arg;
	(void)ip, (void)own_ip, (void)port, (void)own_port;
	if (r->is_sent)
		return CURL_PREREQFUNC_ABORT;
	r->is_sent = true;
	return CURL_PREREQFUNC_OK;
}

static size_t on_body(char *data, size_t one, size_t size, void *arg)
{
	struct request *r = arg;
	size_t room = r->body_max + 1 - r->body.size;
	buf_add(&r->body, data, size < room ? size : room);
	return one * size;
}

int32_t request_open(struct request *r, const struct inboxd_host *host, struct inboxd_call *call)
{
	struct inboxd_value proxy = host->option(call, "proxy"), ca = host->option(call, "tls/ca");
	CURL *c = r->curl = curl_easy_init();
	if (c == NULL || curl_easy_setopt(c, CURLOPT_PREREQFUNCTION, before_send) != CURLE_OK)
		return host->reject(call, "libcurl cannot start, or is older than 7.80");
	if (host->option_number(call, "result") == 1)
		r->body_max = (size_t)host->consumer_option(call, "max_result_bytes");
	(void)curl_easy_setopt(c, CURLOPT_PREREQDATA, r);
	(void)curl_easy_setopt(c, CURLOPT_WRITEFUNCTION, on_body);
	(void)curl_easy_setopt(c, CURLOPT_WRITEDATA, r);
	(void)curl_easy_setopt(c, CURLOPT_NOSIGNAL, 1L);
	(void)curl_easy_setopt(c, CURLOPT_QUICK_EXIT, 1L); /* no wait for a lookup that hangs */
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
	AUTO(headers) struct curl_slist *tried = NULL;
	return add_secrets(&tried, host, call);
}

void request_close(struct request *r)
{
	curl_easy_cleanup(r->curl);
	buf_done(&r->body);
}

static long limit_ms(const struct inboxd_host *host, struct inboxd_call *call)
{
	int64_t wanted = host->option_number(call, "timeout"),
		left = (int64_t)host->time_left(call);
	left -= left / 4 < MOST_MARGIN_MS ? left / 4 : MOST_MARGIN_MS;
	return (long)(wanted > 0 && wanted < left ? wanted : left + 1); /* 0 would be no limit */
}

static void transfer(struct request *r)
{
	curl_off_t after_s = 0;
	r->is_sent = false;
	buf_clear(&r->body);
	(void)curl_easy_setopt(
		r->curl, CURLOPT_FRESH_CONNECT, (long)(clock_ms() > r->used_at_ms + IDLE_MS));
	CURLcode code = curl_easy_perform(r->curl);
	r->used_at_ms = clock_ms();
	if (code == CURLE_ABORTED_BY_CALLBACK)
		code = CURLE_GOT_NOTHING;
	r->error = code != CURLE_OK ? curl_easy_strerror(code) : NULL;
	(void)curl_easy_getinfo(r->curl, CURLINFO_RESPONSE_CODE, &r->status);
	(void)curl_easy_getinfo(r->curl, CURLINFO_CONTENT_TYPE, &r->content_type);
	(void)curl_easy_getinfo(r->curl, CURLINFO_RETRY_AFTER, &after_s);
	after_s = after_s < MOST_RETRY_AFTER_S ? after_s : MOST_RETRY_AFTER_S;
	r->retry_after_ms = after_s > 0 ? (uint64_t)after_s * 1000 : 0;
	if (!r->is_sent)
		r->status = 0;
}

int32_t request_send(struct request *r, const struct inboxd_host *host, struct inboxd_call *call,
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
		struct inboxd_value body = host->body(call);
		(void)curl_easy_setopt(r->curl, CURLOPT_POSTFIELDSIZE_LARGE, (curl_off_t)body.size);
		(void)curl_easy_setopt(r->curl, CURLOPT_POSTFIELDS, body.data);
	} else {
		(void)curl_easy_setopt(r->curl, CURLOPT_HTTPGET, 1L);
		add_header(&headers, "Cache-Control", inboxd_text("no-cache"));
	}
	(void)curl_easy_setopt(r->curl, CURLOPT_CUSTOMREQUEST, method);
	(void)curl_easy_setopt(r->curl, CURLOPT_URL, buf_str(&url));
	(void)curl_easy_setopt(r->curl, CURLOPT_HTTPHEADER, headers);
	(void)curl_easy_setopt(r->curl, CURLOPT_TIMEOUT_MS, limit_ms(host, call));
	transfer(r);
	(void)curl_easy_setopt(r->curl, CURLOPT_HTTPHEADER, NULL);
	return INBOXD_DONE;
}
