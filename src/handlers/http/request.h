/* SPDX-License-Identifier: MIT */
/* One HTTP request for a message, sent at most once.  The connection stays open for the next. */
#ifndef INBOXD_HANDLERS_HTTP_REQUEST_H
#define INBOXD_HANDLERS_HTTP_REQUEST_H

#include <inboxd/handler.h>

#include "base/buf.h"

#include <curl/curl.h>

struct request {
	CURL *curl;
	size_t body_max; /* of an answer; 0: its body is not needed */
	int sockets[4];  /* the last that libcurl has made; it tries several addresses at once */
	unsigned n_sockets;
	bool gives_no_verdict; /* the server accepts our certificate in silence; see tls.h */

	/* Of the last request. */
	int verdict_ms;           /* how long to wait for the verdict on our certificate */
	bool is_refused;          /* by that verdict */
	bool is_sent;             /* the server may have it */
	long status;              /* 0: there was no answer */
	const char *error;        /* static; NULL: the answer is complete */
	struct buf beginning;     /* of the body, for operators */
	struct buf body;          /* cut off behind body_max + 1 bytes */
	const char *content_type; /* may be NULL */
	uint64_t retry_after_ms;
	uint64_t used_at_ms;
	char detail[CURL_ERROR_SIZE]; /* of error; it may name the URL */
};

/* In open, on a request that is zero; returns what open returns.  request_close is always due. */
int32_t request_open(struct request *r, const struct inboxd_host *host, struct inboxd_call *call);
void request_close(struct request *r);

/* Sends the message to the URL in this option, and waits for the answer.  method NULL: GET, without
 * the body.  Unless it returns INBOXD_DONE, no request was made, and the entry returns the same. */
int32_t request_send(struct request *r, const struct inboxd_host *host, struct inboxd_call *call,
	const char *url_option, const char *method);

#endif
