/* SPDX-License-Identifier: MIT */
/* The settings that all our requests have. */
#include "base/http.h"

#include "base/version.h"

#include <stdlib.h>

enum { ANSWER_MAX = 16 << 20 };

static size_t add_answer(char *data, size_t one, size_t size, void *arg)
{
	struct buf *answer = arg;
	if (answer->size + size > ANSWER_MAX)
		return 0;
	buf_add(answer, data, size);
	return one * size;
}

void http_init(struct http *h, const char *ca, uint32_t timeout_ms)
{
	CURL *c = curl_easy_init();
	if (c == NULL)
		abort(); /* out of memory */
	*h = (struct http){.curl = c};
	(void)curl_easy_setopt(c, CURLOPT_WRITEFUNCTION, add_answer);
	(void)curl_easy_setopt(c, CURLOPT_WRITEDATA, &h->answer);
	(void)curl_easy_setopt(c, CURLOPT_ERRORBUFFER, h->error);
	(void)curl_easy_setopt(c, CURLOPT_NOSIGNAL, 1L);
#if CURL_AT_LEAST_VERSION(7, 87, 0)
	(void)curl_easy_setopt(c, CURLOPT_QUICK_EXIT, 1L); /* no wait for a lookup that hangs */
#endif
	(void)curl_easy_setopt(c, CURLOPT_USERAGENT, "inboxd/" INBOXD_VERSION);
	(void)curl_easy_setopt(c, CURLOPT_TIMEOUT_MS, (long)timeout_ms);
	(void)curl_easy_setopt(c, CURLOPT_PROXY, "");
	if (ca != NULL) {
		(void)curl_easy_setopt(c, CURLOPT_CAINFO, ca);
		(void)curl_easy_setopt(c, CURLOPT_CAPATH, NULL);
	}
}

void http_done(struct http *h)
{
	curl_easy_cleanup(h->curl);
	buf_done(&h->answer);
}

void http_begin(struct http *h, const char *url)
{
	h->status = 0;
	buf_clear(&h->answer);
	(void)curl_easy_setopt(h->curl, CURLOPT_URL, url);
}

enum rc http_end(struct http *h, CURLcode code, struct err *err)
{
	if (code != CURLE_OK)
		return err_set(err, RC_UNAVAILABLE, "%s",
			h->error[0] != '\0' ? h->error : curl_easy_strerror(code));
	(void)curl_easy_getinfo(h->curl, CURLINFO_RESPONSE_CODE, &h->status);
	return RC_OK;
}
