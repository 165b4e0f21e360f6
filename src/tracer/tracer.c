/* SPDX-License-Identifier: MIT */
/* One request at a time goes to the collector.  Meanwhile new spans are read into a queue of
 * limited size. */
#include "tracer/tracer.h"

#include "base/backoff.h"
#include "base/clock.h"
#include "base/fd.h"
#include "base/http.h"
#include "ipc/span.h"
#include "tracer/otlp.h"

#include <sys/socket.h>
#include <sysexits.h>

enum {
	REQUEST_BYTES = 512 << 10, /* half of what nginx takes by default */
	URGENT_SPANS = 1000,
	QUEUE_BYTES = 16 << 20, /* about 100 000 spans */
	DATAGRAMS_PER_STEP = 1000,
	SEND_EVERY_MS = 1000,
	TIMEOUT_MS = 10000,
	RETRY_AFTER_MAX_S = 300,
	STOP_MS = 1500,
	LOG_DROPPED_EVERY_MS = 60000,
};

struct tracer {
	const struct config_traces *config;
	struct stats_slot *slot;
	int spans_fd, stop_fd;
	uint64_t stop_at_ms; /* 0: not stopping */
	char host[256];

	struct buf queue; /* encoded spans */
	size_t n_queued;

	CURLM *multi;
	struct http http;
	char *url;
	struct curl_slist *headers;
	struct buf request;
	size_t n_request, request_end; /* its spans, which are the first of the queue; 0: none */
	size_t most_bytes;             /* of a request; less after the status 413 */
	bool is_sending;
	uint64_t send_at_ms;
	struct backoff backoff;

	uint64_t logged_dropped, log_dropped_at_ms;
	long failed_status;               /* of the last failure; 0: it got no answer */
	char drop_reason[STATS_TEXT_MAX]; /* the collector's last, if it is not logged yet */
};

/* ---- from workers and publishers ------------------------------------------------------------- */

/* A handler may have written anything to the socket, so only whole spans are queued. */
static void receive(struct tracer *t)
{
	uint8_t datagram[SPAN_DATAGRAM_MAX];
	ssize_t size;
	for (int i = 0; i < DATAGRAMS_PER_STEP &&
		(size = recv(t->spans_fd, datagram, sizeof datagram, MSG_DONTWAIT)) >= 0;
		i++) {
		struct reader r = reader_of(bytes_of(datagram, (size_t)size));
		struct span span;
		size_t n = 0, good = 0;
		for (; span_decode(&r, &span); n++)
			good = (size_t)(r.p - datagram);
		if (t->queue.size + good > QUEUE_BYTES) {
			stats_add(t->slot, STATS_spans_dropped, n);
			continue;
		}
		buf_add(&t->queue, datagram, good);
		t->n_queued += n;
	}
}

static void log_dropped(struct tracer *t, uint64_t now_ms)
{
	uint64_t dropped = stats_get(t->slot, STATS_spans_dropped);
	if (dropped == t->logged_dropped || now_ms < t->log_dropped_at_ms)
		return;
	log_event(L_WARNING, "spans_dropped", LU("spans", dropped - t->logged_dropped),
		LS("error", t->drop_reason[0] != '\0' ? t->drop_reason : NULL),
		LS("next", "traces are incomplete; messages are not affected"));
	t->drop_reason[0] = '\0';
	t->logged_dropped = dropped;
	t->log_dropped_at_ms = now_ms + LOG_DROPPED_EVERY_MS;
}

/* ---- to the collector ------------------------------------------------------------------------ */

static void add_header(struct curl_slist **list, const char *line)
{
	*list = curl_slist_append(*list, line);
	if (*list == NULL)
		abort(); /* out of memory */
}

static enum rc read_headers(const char *path, struct curl_slist **list, struct err *err)
{
	AUTO(buf) struct buf file = {0};
	if (config_read_secrets(path, &file, err) != RC_OK)
		return err_ctx(err, "traces.headers_file");
	char *rest = UNCONST(buf_str(&file));
	for (unsigned number = 1; rest != NULL; number++) {
		char *line = strsep(&rest, "\n");
		line[strcspn(line, "\r")] = '\0';
		size_t name_size = strcspn(line, ": \t");
		if (line[0] == '\0' || line[0] == '#')
			continue;
		if (name_size == 0 || line[name_size] != ':')
			return err_set(err, RC_FATAL,
				"traces.headers_file, line %u: write NAME: VALUE", number);
		add_header(list, line);
	}
	return RC_OK;
}

enum rc tracer_check_headers(const char *path, struct err *err)
{
	struct curl_slist *list = NULL;
	enum rc rc = read_headers(path, &list, err);
	curl_slist_free_all(list);
	return rc;
}

/* OTLP allows to repeat a request that got no answer, or one of four statuses. */
static bool is_repeated(long status)
{
	return status == 0 || status == 429 || (status >= 502 && status <= 504);
}

/* status 0: there is no answer. */
static void note_failure(struct tracer *t, long status, const char *error, uint64_t least_delay_ms)
{
	uint64_t delay_ms = backoff_next_ms(&t->backoff, random_u32());
	if (t->slot->trouble[0] == '\0' || is_repeated(status) != is_repeated(t->failed_status))
		log_event(L_WARNING, "traces_failed", LS("error", error),
			LS("next",
				is_repeated(status)
					? "trying again; messages are not affected"
					: "these spans are dropped; messages are not affected"));
	t->failed_status = status;
	stats_set_trouble(t->slot, error);
	t->send_at_ms = clock_ms() + (delay_ms > least_delay_ms ? delay_ms : least_delay_ms);
}

/* The file of headers is read each time, because tokens expire. */
static void begin_request(struct tracer *t)
{
	CURL *curl = t->http.curl;
	struct err err;
	if (t->n_request == 0) {
		struct reader r = reader_of(buf_bytes(&t->queue));
		buf_clear(&t->request);
		t->n_request = otlp_add_request(
			&t->request, t->config->service, t->host, &r, t->most_bytes);
		t->request_end = t->queue.size - reader_left(&r);
	}
	curl_slist_free_all(t->headers);
	t->headers = NULL;
	add_header(&t->headers, "Content-Type: application/json");
	add_header(&t->headers, "Expect:");
	if (t->config->headers_file != NULL &&
		read_headers(t->config->headers_file, &t->headers, &err) != RC_OK) {
		note_failure(t, 0, err.text, 0);
		return;
	}
	http_begin(&t->http, t->url);
	(void)curl_easy_setopt(curl, CURLOPT_HTTPHEADER, t->headers);
	(void)curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE, (long)t->request.size);
	(void)curl_easy_setopt(curl, CURLOPT_POSTFIELDS, t->request.data);
	if (curl_multi_add_handle(t->multi, curl) != CURLM_OK)
		abort(); /* out of memory */
	t->is_sending = true;
}

static void forget_request(struct tracer *t, uint64_t n_dropped)
{
	n_dropped = n_dropped < t->n_request ? n_dropped : t->n_request;
	stats_add(t->slot, STATS_spans_exported, t->n_request - n_dropped);
	stats_add(t->slot, STATS_spans_dropped, n_dropped);
	t->n_queued -= t->n_request;
	buf_consume(&t->queue, t->request_end);
	t->n_request = 0;
}

static void describe_answer(const struct tracer *t, struct err *ret)
{
	AUTO(buf) struct buf reason = {0}, secrets = {0};
	for (const struct curl_slist *h = t->headers->next->next; h != NULL; h = h->next)
		buf_add_str(&secrets, strchr(h->data, ':')); /* those of the file */
	otlp_add_reason(&reason, buf_bytes(&t->http.answer),
		bytes_of(t->queue.data, t->request_end), buf_bytes(&secrets));
	(void)err_set(ret, RC_RETRY, "the collector answers with status %ld%s%s", t->http.status,
		reason.size != 0 ? ": " : "", buf_str(&reason));
}

static void note_refusal(struct tracer *t, uint64_t n_dropped)
{
	struct err err;
	describe_answer(t, &err);
	(void)snprintf(t->drop_reason, sizeof t->drop_reason, "%.*s", STATS_TEXT_MAX - 1, err.text);
	forget_request(t, n_dropped);
}

static void end_request(struct tracer *t, CURLcode code)
{
	struct err err;
	curl_off_t after_s = 0;
	(void)curl_multi_remove_handle(t->multi, t->http.curl);
	t->is_sending = false;
	if (http_end(&t->http, code, &err) != RC_OK) {
		note_failure(t, 0, err.text, 0);
		return;
	}
	const long status = t->http.status;
	if (status == 413 && t->n_request > 1) {
		t->most_bytes = t->request.size / 2;
		t->n_request = 0;
		log_event(L_INFO, "traces_too_large", LU("bytes", t->request.size),
			LS("next", "sending these spans, and all later ones, in smaller requests"));
		return;
	}
	if (status / 100 != 2) {
		(void)curl_easy_getinfo(t->http.curl, CURLINFO_RETRY_AFTER, &after_s);
		after_s = after_s < RETRY_AFTER_MAX_S ? after_s : RETRY_AFTER_MAX_S;
		describe_answer(t, &err);
		note_failure(t, status, err.text, after_s > 0 ? (uint64_t)after_s * 1000 : 0);
		if (!is_repeated(status))
			note_refusal(t, t->n_request);
		return;
	}
	const uint64_t n_rejected = otlp_rejected(buf_bytes(&t->http.answer));
	const bool was_full = t->request.size > t->most_bytes / 2;
	if (n_rejected != 0)
		note_refusal(t, n_rejected);
	else
		forget_request(t, 0);
	if (t->slot->trouble[0] != '\0')
		log_event(L_INFO, "traces_resumed", LU("queued", t->n_queued));
	stats_set_trouble(t->slot, "");
	backoff_reset(&t->backoff);
	t->send_at_ms = clock_ms() + (was_full ? 0 : SEND_EVERY_MS);
}

/* ---- the loop -------------------------------------------------------------------------------- */

static bool has_spans(const struct tracer *t)
{
	return t->n_queued != 0;
}

/* A full request does not wait for its time, unless the last one has failed. */
static uint64_t next_request_ms(const struct tracer *t)
{
	bool is_urgent = t->n_queued >= URGENT_SPANS || t->stop_at_ms != 0;
	if (t->is_sending || !has_spans(t))
		return UINT64_MAX;
	return is_urgent && t->backoff.next_ms == 0 ? 0 : t->send_at_ms;
}

static void wait_for_something(struct tracer *t)
{
	struct curl_waitfd fds[] = {
		{t->spans_fd, CURL_WAIT_POLLIN}, {t->stop_fd, CURL_WAIT_POLLIN}};
	const bool is_stopping = t->stop_at_ms != 0;
	uint64_t until_ms = is_stopping ? t->stop_at_ms : clock_ms() + SEND_EVERY_MS;
	until_ms = next_request_ms(t) < until_ms ? next_request_ms(t) : until_ms;
	(void)curl_multi_poll(t->multi, fds, is_stopping ? 1 : 2, clock_left_ms(until_ms), NULL);
	if (fds[1].revents != 0) {
		t->stop_at_ms = clock_ms() + STOP_MS;
		t->send_at_ms = 0;
	}
}

static void run(struct tracer *t)
{
	do {
		int n;
		wait_for_something(t);
		receive(t);
		if (clock_ms() >= next_request_ms(t))
			begin_request(t);
		(void)curl_multi_perform(t->multi, &n);
		const CURLMsg *done = curl_multi_info_read(t->multi, &n);
		if (done != NULL)
			end_request(t, done->data.result);
		log_dropped(t, clock_ms());
		stats_add(t->slot, STATS_progress, 1);
	} while (t->stop_at_ms == 0 || (has_spans(t) && clock_ms() < t->stop_at_ms));
}

void tracer_name_ignored(const struct config *config, struct buf *out)
{
	for (char **e = environ; *e != NULL; e++) {
		const struct bytes name = bytes_of(*e, strcspn(*e, "="));
		bool is_ignored = strncmp(*e, "OTEL_", 5) == 0;
		for (size_t i = 0; is_ignored && i < config->env_used.n; i++)
			is_ignored = !bytes_equal(name, bytes_str(config->env_used.items[i]));
		if (is_ignored)
			buf_addf(out, "%s%.*s", out->size != 0 ? ", " : "", (int)name.size, *e);
	}
}

/* An endpoint without a path gets the standard one. */
static char *url_of(const char *endpoint)
{
	const char *path = strchr(strstr(endpoint, "://") + 3, '/');
	if (path != NULL && path[1] != '\0')
		return xstrdup(endpoint);
	return xasprintf("%s%sv1/traces", endpoint, path != NULL ? "" : "/");
}

int tracer_main(const struct config_traces *config, int spans_fd, struct stats_slot *slot)
{
	struct tracer t = {.config = config,
		.slot = slot,
		.spans_fd = spans_fd,
		.most_bytes = REQUEST_BYTES,
		.stop_fd = fd_stop_signals(),
		.backoff = {.first_ms = 500, .cap_ms = 30000},
		.logged_dropped = stats_get(slot, STATS_spans_dropped)};
	t.multi = curl_multi_init();
	if (t.stop_fd < 0 || t.multi == NULL)
		return EX_OSERR;
	t.url = url_of(config->endpoint);
	(void)gethostname(t.host, sizeof t.host - 1);
	stats_set_trouble(slot, "");
	http_init(&t.http, config->ca, TIMEOUT_MS);
	run(&t);
	stats_add(slot, STATS_spans_dropped, t.n_queued);
	log_dropped(&t, UINT64_MAX);
	(void)curl_multi_remove_handle(t.multi, t.http.curl);
	http_done(&t.http);
	(void)curl_multi_cleanup(t.multi);
	curl_slist_free_all(t.headers);
	buf_done(&t.queue);
	buf_done(&t.request);
	free(t.url);
	(void)close(t.stop_fd);
	return EX_OK;
}
