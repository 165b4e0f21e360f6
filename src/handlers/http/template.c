/* SPDX-License-Identifier: MIT */
/* A publisher chooses the values, so they must not change the host, the path's segments, or the set
 * of headers. */
#include "template.h"

#include "base/fd.h"
#include "base/template.h"

#include <curl/curl.h>

enum { MOST_VALUE = 8192 };

bool template_fits_header(struct inboxd_value value)
{
	for (size_t i = 0; i < value.size; i++)
		if (((uint8_t)value.data[i] < ' ' && value.data[i] != '\t') ||
			value.data[i] == 0x7f)
			return false;
	return value.size <= MOST_VALUE;
}

static bool is_blank(char c)
{
	return c == ' ' || c == '\t';
}

bool template_has_outer_blank(struct inboxd_value value)
{
	return value.size != 0 && (is_blank(value.data[0]) || is_blank(value.data[value.size - 1]));
}

/* example: the template with its placeholders filled.  Returns NULL if the URL is right. */
static const char *url_error(const char *text, const char *example)
{
	if (strncmp(text, "http://", 7) != 0 && strncmp(text, "https://", 8) != 0)
		return "it must begin with http:// or https://";
	const char *server = strchr(text, '/') + 2;
	size_t n = strcspn(server, "/?{");
	if (n == 0 || server[n] == '{')
		return "it must name a host and a \"/\" before the first placeholder";
	const char *fragment = strchr(example, '#');
	if (fragment != NULL && strchr(strrchr(text, '#'), '{') != NULL)
		return "what stands behind \"#\" is not sent, so no placeholder can stand there";
	CURLU *url = curl_url();
	CURLUcode code = curl_url_set(url, CURLUPART_URL, example, 0);
	curl_url_cleanup(url);
#if CURL_AT_LEAST_VERSION(7, 80, 0)
	return code != CURLUE_OK ? curl_url_strerror(code) : NULL;
#else
	return code != CURLUE_OK ? "the URL is malformed" : NULL;
#endif
}

void template_check(const struct inboxd_host *host, struct inboxd_call *call, const char *option,
	enum template_kind kind)
{
	AUTO(buf) struct buf example = {0};
	const struct inboxd_value text = host->option(call, option);
	const char *rest = text.data, *error = NULL;
	for (char *name; (name = template_next(&rest, &example)) != NULL; free(name)) {
		if (strcmp(name, "key") != 0 && strcmp(name, "idempotency_key") != 0)
			(void)host->check_source(call, name, option);
		buf_add_str(&example, "x");
	}
	if (*rest != '\0')
		error = TEMPLATE_NOT_CLOSED;
	else if (kind == TEMPLATE_URL)
		error = url_error(text.data, buf_str(&example));
	else if (!template_fits_header(text))
		error = "a header is one line of at most 8 KiB";
	if (error != NULL)
		(void)host->bad_option(call, option, error);
}

/* Returns NULL, or why the value cannot be used. */
static const char *add_value(struct inboxd_value value, enum template_kind kind, struct buf *out)
{
	if (value.data == NULL)
		return "is missing; let the publisher send it, or remove the placeholder";
	if (value.size > MOST_VALUE)
		return "is longer than 8 KiB; let the endpoint read it from the body";
	if (kind == TEMPLATE_HEADER) {
		buf_add(out, value.data, value.size);
		return template_fits_header(value) ? NULL
						   : "has a control character; put it into the URL";
	}
	if (value.size == 0 || inboxd_is(value, ".") || inboxd_is(value, ".."))
		return "is empty or only dots; put it into a header";
	buf_add_percent_encoded(out, bytes_of(value.data, value.size));
	return NULL;
}

/* Whether a server would remove some of the bytes from `from` to `to` with the blanks at the ends
 * of this header. */
static bool is_trimmed(struct buf *header, size_t from, size_t to)
{
	const char *text = buf_str(header);
	size_t end = header->size;
	while (end != 0 && is_blank(text[end - 1]))
		end--;
	return from < to && (from < strspn(text, " \t") || to > end);
}

static bool refuse(const struct inboxd_host *host, struct inboxd_call *call, char *take_reason)
{
	(void)host->reject(call, host->is_failed(call) ? NULL : take_reason);
	free(take_reason);
	return false;
}

bool template_fill(const struct inboxd_host *host, struct inboxd_call *call, const char *option,
	enum template_kind kind, struct buf *out)
{
	size_t from = SIZE_MAX, to = 0; /* the first and last bytes from the message */
	for (const char *rest = host->option(call, option).data;;) {
		AUTO(free) char *name = template_next(&rest, out);
		if (name == NULL)
			break;
		struct inboxd_value value = strcmp(name, "key") == 0 ? host->key_value(call)
			: strcmp(name, "idempotency_key") == 0 ? host->idempotency_key(call, NULL)
							       : host->get(call, name);
		const char *error = add_value(value, kind, out);
		if (error != NULL)
			return refuse(host, call, xasprintf("%s: {%s} %s", option, name, error));
		if (value.size != 0) {
			from = from != SIZE_MAX ? from : out->size - value.size;
			to = out->size;
		}
	}
	if (kind == TEMPLATE_URL || !is_trimmed(out, from, to))
		return true;
	return refuse(host, call,
		xasprintf("%s: a server would remove the space at an end of the value; put quotes "
			  "around the placeholder, or put it into the URL",
			option));
}
