/* SPDX-License-Identifier: MIT */
/* One HTTP request for a message, sent at most once.  The connection stays open for the next. */
#ifndef INBOXD_HANDLERS_HTTP_REQUEST_H
#define INBOXD_HANDLERS_HTTP_REQUEST_H

#include <inboxd/handler.h>

#include "base/buf.h"

#include <curl/curl.h>

/* What the requests of one thread know together. */
struct request_peers {
	bool is_pool;
	bool skips_verdict; /* the server accepts our certificate, perhaps in silence; see tls.h */
	unsigned n_resolving; /* lookups of names that libcurl runs */
};

struct request {
	CURL *curl;
	struct request_peers *peers; /* borrowed */
	size_t body_max;             /* of an answer; 0: its body is not needed */
	int sockets[4]; /* the last that libcurl has made; it tries several addresses at once */
	unsigned n_sockets;

	/* Of the last request. */
	struct curl_slist *headers; /* owned */
	uint64_t until_ms;          /* when its time is over */
	bool is_question;           /* a GET for reconcile */
	bool is_resolving;
	int verdict_ms;           /* how long to wait for the verdict on our certificate */
	bool is_refused;          /* by that verdict */
	bool is_sent;             /* the server may have it */
	long status;              /* 0: there was no answer */
	const char *error;        /* static; NULL: the answer is complete */
	struct buf beginning;     /* of the body, for operators */
	struct buf body;          /* cut off behind body_max + 1 bytes */
	const char *content_type; /* may be NULL */
	struct buf encodings;     /* of the body, as in "gzip, br"; may be empty */
	uint64_t retry_after_ms;
	uint64_t used_at_ms;
	char detail[CURL_ERROR_SIZE]; /* of error; it may name the URL */

	struct inboxd_ticket *ticket; /* in a pool */
	struct request *prev, *next;
};

/* On a request that is zero; INBOXD_DONE, or what the entry returns.  request_close is always due.
 */
int32_t request_open(struct request *r, struct request_peers *peers, const struct inboxd_host *host,
	struct inboxd_call *call);
void request_close(struct request *r);
/* In open: whether the files with secrets can be read.  Returns what open returns. */
int32_t request_check_secrets(const struct inboxd_host *host, struct inboxd_call *call);

/* Prepares sending the message to the URL in this option.  method NULL: GET, without the body.
 * Unless it returns INBOXD_DONE, no request is to be made, and the entry returns the same. */
int32_t request_prepare(struct request *r, const struct inboxd_host *host, struct inboxd_call *call,
	const char *url_option, const char *method);
/* Sends it, and waits for the answer. */
void request_send(struct request *r);
/* In its place, in the thread of a pool: before and after libcurl has the request. */
void request_begin(struct request *r);
void request_end(struct request *r, CURLcode code);
/* Frees the bodies of the last request. */
void request_forget(struct request *r);

#endif
