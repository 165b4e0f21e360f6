/* SPDX-License-Identifier: MIT */
/* The handler that sends each message to an HTTP endpoint.
 *
 *     options:
 *       url: http://localhost:8000/orders
 *       reconcile: {url: "http://localhost:8000/orders/{json:/id}"}
 *
 * See inboxd-handler(7). */
#include "pool.h"
#include "template.h"
#include "tls.h"

#include "base/fd.h"
#include "handlers/common/results.h"
#include "handlers/common/unfit_values.h"

#include <errno.h>
#include <sys/stat.h>

/* ---- options --------------------------------------------------------------------------------- */

enum meaning { DONE, RETRY, REJECT, DUPLICATE, MISMATCH, UNKNOWN, BUSY };
static const char *const meanings[] = {
	"done", "retry", "reject", "duplicate", "mismatch", "unknown", "busy", NULL};
static const char *const methods[] = {"POST", "PUT", "PATCH", "DELETE", NULL};

static const struct inboxd_option tls_options[] = {
	{.name = "ca",
		.type = INBOXD_TEXT,
		.help = "certificate authorities to trust instead of the system's, PEM"},
	{.name = "cert", .type = INBOXD_TEXT, .help = "the client certificate, PEM"},
	{.name = "key",
		.type = INBOXD_TEXT,
		.help = "the certificate's private key, if it is in a separate file"},
	{.name = NULL}};

static const struct inboxd_option file_options[] = {
	{.name = "file",
		.type = INBOXD_TEXT,
		.flags = INBOXD_REQUIRED,
		.help = "the file with the header's whole value"},
	{.name = "name",
		.type = INBOXD_TEXT,
		.def = "Authorization",
		.help = "the name of the header"},
	{.name = NULL}};

static const struct inboxd_option reconcile_options[] = {
	{.name = "url",
		.type = INBOXD_TEXT,
		.flags = INBOXD_REQUIRED,
		.help = "a URL that responds to GET with 200 if the work is done, and with 404 if "
			"it is not"},
	{.name = NULL}};

static const struct inboxd_option options[] = {
	{.name = "url",
		.type = INBOXD_TEXT,
		.flags = INBOXD_REQUIRED,
		.help = "where the body is sent; {SOURCE} is a value of the message"},
	{.name = "method",
		.type = INBOXD_WORD,
		.words = methods,
		.def = "POST",
		.help = "the HTTP method of the request"},
	{.name = "headers",
		.type = INBOXD_TEXT,
		.flags = INBOXD_MAP,
		.help = "further headers; {SOURCE} is a value of the message"},
	{.name = "header_files",
		.type = INBOXD_OPTIONS,
		.flags = INBOXD_LIST,
		.options = file_options,
		.help = "headers whose secret values are in files"},
	{.name = "timeout",
		.type = INBOXD_DURATION,
		.min = 1,
		.help = "how long a request may take, if less than handler_timeout"},
	{.name = "tls", .type = INBOXD_OPTIONS, .options = tls_options, .help = "files for https"},
	{.name = "proxy", .type = INBOXD_TEXT, .min = 1, .help = "URL of a proxy"},
	{.name = "statuses",
		.type = INBOXD_WORD,
		.flags = INBOXD_MAP | INBOXD_NUMBERED,
		.min = 200,
		.max = 599,
		.words = meanings,
		.help = "outcomes of HTTP statuses, where they differ from the defaults"},
	{.name = "result",
		.type = INBOXD_BOOLEAN,
		.def = "false",
		.help = "the body of the response is stored as the message's result"},
	{.name = "idempotent",
		.type = INBOXD_BOOLEAN,
		.def = "false",
		.help = "the endpoint does its work once for each Idempotency-Key, so a request "
			"may be repeated"},
	{.name = "reconcile",
		.type = INBOXD_OPTIONS,
		.options = reconcile_options,
		.help = "how to ask whether a request without a response was done"},
	UNFIT_OPTION, {.name = NULL}};

static bool can_ask(const struct inboxd_host *host, struct inboxd_call *call)
{
	return host->option(call, "reconcile/url").data != NULL;
}

static bool check_name(const struct inboxd_host *host, struct inboxd_call *call, const char *option,
	const char *name)
{
	static const char letters[] =
		"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_";
	if (name[0] == '\0' || name[strspn(name, letters)] != '\0')
		(void)host->bad_option(call, option,
			"the name of a header has only letters, digits, \"-\" and \"_\"");
	else if (strcasecmp(name, "Content-Length") == 0 ||
		strcasecmp(name, "Transfer-Encoding") == 0)
		(void)host->bad_option(call, option, "inboxd says how long the body is");
	else
		return true;
	return false;
}

/* True: there is a file that can be read. */
static bool check_file(const struct inboxd_host *host, struct inboxd_call *call, const char *option,
	bool is_secret)
{
	const char *path = host->option(call, option).data;
	struct stat st;
	if (path == NULL)
		return false;
	AUTO(free) char *warning =
		xasprintf("every user of this host may read the secret %s", path);
	if (path[0] != '/' || access(path, R_OK) != 0 || stat(path, &st) != 0) {
		(void)host->bad_option(
			call, option, path[0] != '/' ? "write an absolute path" : strerror(errno));
		return false;
	}
	if (is_secret && (st.st_mode & S_IROTH) != 0)
		host->log(call, INBOXD_LOG_WARNING, warning);
	return true;
}

static void check_headers(const struct inboxd_host *host, struct inboxd_call *call)
{
	for (uint32_t i = 0; i < host->option_count(call, "headers"); i++) {
		const char *name = host->option_name(call, "headers", i).data;
		AUTO(free) char *option = xasprintf("headers/%s", name);
		if (check_name(host, call, option, name))
			template_check(host, call, option, TEMPLATE_HEADER);
	}
	for (uint32_t i = 0; i < host->option_count(call, "header_files"); i++) {
		AUTO(free) char *name = xasprintf("header_files/%u/name", i);
		AUTO(free) char *file = xasprintf("header_files/%u/file", i);
		(void)check_name(host, call, name, host->option(call, name).data);
		(void)check_file(host, call, file, true);
	}
}

static void check_reconcile(const struct inboxd_host *host, struct inboxd_call *call)
{
	template_check(host, call, "reconcile/url", TEMPLATE_URL);
	/* A route such as /orders/:id would always give 404, and the work would be done twice. */
	if (strchr(host->option(call, "reconcile/url").data, '{') == NULL)
		(void)host->bad_option(call, "reconcile/url",
			"it must name the message by a placeholder, such as {json:/id} or {key}");
	if (host->consumer_option(call, "dedup") != INBOXD_DEDUP_INBOX)
		(void)host->bad_option(call, "reconcile", "it needs `dedup: inbox`");
}

/* The check fails if bad_option was called. */
static int32_t check(const struct inboxd_host *host, struct inboxd_call *call)
{
	const char *proxy = host->option(call, "proxy").data;
	template_check(host, call, "url", TEMPLATE_URL);
	check_headers(host, call);
	(void)results_check_room(host, call);
	if (check_file(host, call, "tls/ca", false))
		tls_check_authorities(host, call);
	bool has_key = check_file(host, call, "tls/key", true) ||
		host->option(call, "tls/key").data == NULL;
	if (check_file(host, call, "tls/cert", false) && has_key)
		tls_check_certificate(host, call);
	if (proxy != NULL && strstr(proxy, "://") == NULL)
		(void)host->bad_option(call, "proxy", "write a URL, such as http://proxy:3128");
	if (can_ask(host, call))
		check_reconcile(host, call);
	else if (host->option_number(call, "idempotent") != 1)
		host->omit_entry(call, "reconcile");
	return INBOXD_DONE;
}

/* ---- answers --------------------------------------------------------------------------------- */

static const struct {
	long from, to;
	enum meaning meaning;
} usual[] = {
	{200, 299, DONE},
	{302, 303, UNKNOWN}, /* to a page that shows the result, or to one for the login */
	{408, 409, RETRY},   /* 409: a request with this Idempotency-Key is still running */
	{425, 425, RETRY}, {429, 429, RETRY},
	{300, 499, REJECT},  /* 422: invalid, or the Idempotency-Key is known with other content */
	{500, 599, UNKNOWN}, /* the endpoint may have failed after its work */
};

static enum meaning usual_meaning(const struct request *r)
{
	for (size_t i = 0; i < sizeof usual / sizeof usual[0]; i++)
		if (r->status >= usual[i].from && r->status <= usual[i].to)
			return usual[i].meaning;
	return r->is_sent ? UNKNOWN : RETRY;
}

static bool lacks_result(const struct request *r)
{
	return r->body_max != 0 && r->error != NULL;
}

static bool says_busy(const struct request *r)
{
	return r->status == 429 || r->status == 503;
}

/* A wrong URL or token fails all messages alike. */
static bool may_be_misconfigured(const struct request *r)
{
	return (r->status >= 300 && r->status <= 407 && r->status != 400 && r->status != 402) ||
		r->status == 415;
}

static int64_t configured_meaning(
	const struct inboxd_host *host, struct inboxd_call *call, const struct request *r)
{
	AUTO(free) char *option = xasprintf("statuses/%ld", r->status);
	return host->option_number(call, option);
}

static enum meaning meaning_of(
	const struct inboxd_host *host, struct inboxd_call *call, const struct request *r)
{
	int64_t configured = configured_meaning(host, call, r);
	enum meaning m = configured >= 0 ? (enum meaning)configured : usual_meaning(r);
	/* No 5xx proves that nothing has happened.  So we ask wherever we can. */
	if (m == RETRY && r->status >= 500 && can_ask(host, call))
		return UNKNOWN;
	return (m == DONE || m == DUPLICATE) && lacks_result(r) ? UNKNOWN : m;
}

/* Without the body of the answer, which may quote the message. */
static char *describe(const struct request *r, const char *who)
{
	if (r->error == NULL)
		return xasprintf("%s answered with status %ld", who, r->status);
	if (r->status != 0)
		return xasprintf(
			"%s broke off an answer with status %ld: %s", who, r->status, r->error);
	return xasprintf(
		"%s %s: %s", who, r->is_sent ? "did not answer" : "was not reached", r->error);
}

static int32_t say_later(const struct inboxd_host *host, struct inboxd_call *call,
	const struct request *r, const char *reason)
{
	return says_busy(r) || configured_meaning(host, call, r) == BUSY
		? host->hold_back(call, reason, r->retry_after_ms)
		: host->retry_after(call, reason, r->retry_after_ms);
}

/* The type to store, or NULL.  write_answer in sql/ makes a property of the encodings again. */
static char *label_of(const char *type, const char *encodings)
{
	if (type == NULL && encodings[0] == '\0')
		return NULL;
	char *label = encodings[0] == '\0'
		? xstrdup(type)
		: xasprintf("%s; content-encoding=\"%s\"",
			  type != NULL ? type : "application/octet-stream", encodings);
	for (size_t i = 0; label[i] != '\0'; i++)
		if (i == 127 || label[i] < ' ' || label[i] > '~') {
			free(label);
			return NULL;
		}
	return label;
}

static int32_t store_result(
	const struct inboxd_host *host, struct inboxd_call *call, struct request *r)
{
	if (r->body_max == 0)
		return INBOXD_DONE;
	const char *encodings = r->body.size != 0 ? buf_str(&r->encodings) : "";
	AUTO(free) char *label = label_of(r->content_type, encodings);
	if (label == NULL && (r->content_type != NULL || encodings[0] != '\0')) {
		label = label_of(NULL, encodings);
		host->warn(call,
			label == NULL && encodings[0] != '\0'
				? "the result is stored without its Content-Type and "
				  "Content-Encoding, which are not ASCII or too long"
				: "the result is stored without its Content-Type, which is not "
				  "ASCII or longer than 127 bytes");
	}
	return host->set_result(call, buf_str(&r->body), r->body.size, label);
}

static int32_t read_answer(
	const struct inboxd_host *host, struct inboxd_call *call, struct request *r)
{
	AUTO(free) char *reason = describe(r, "the endpoint");
	switch (meaning_of(host, call, r)) {
	case DONE:
		break;
	case DUPLICATE:
		(void)host->duplicate(call);
		break;
	case RETRY:
	case BUSY:
		return say_later(host, call, r, reason);
	case REJECT:
		if (may_be_misconfigured(r) && configured_meaning(host, call, r) < 0)
			host->blame_handler(call);
		return host->reject(call, reason);
	case MISMATCH:
		return host->mismatch(call);
	case UNKNOWN:
		if (!can_ask(host, call) && host->option_number(call, "idempotent") == 1)
			(void)host->again(call); /* after a hold, without a wait for the lease */
		(void)say_later(host, call, r, reason);
		return host->unknown(call, reason);
	}
	return store_result(host, call, r);
}

static int32_t read_reply_to_question(
	const struct inboxd_host *host, struct inboxd_call *call, struct request *r)
{
	AUTO(free) char *reason = describe(r, "reconcile.url");
	if (r->status == 404)
		return host->again(call);
	if (usual_meaning(r) == DONE && r->status != 202 && !lacks_result(r))
		return store_result(host, call, r);
	return usual_meaning(r) == REJECT && configured_meaning(host, call, r) != BUSY
		? host->reject(call, reason)
		: say_later(host, call, r, reason);
}

/* ---- entries --------------------------------------------------------------------------------- */

struct state {
	struct request own; /* for calls that are not deferred */
	struct request_peers peers;
	struct pool *pool; /* NULL: the consumer has no `concurrency` */
};

static int32_t read_any(const struct inboxd_host *host, struct inboxd_call *call, struct request *r)
{
	host->attach(call, "output",
		(struct inboxd_value){(const char *)r->beginning.data, r->beginning.size});
	return r->is_question ? read_reply_to_question(host, call, r) : read_answer(host, call, r);
}

static int32_t send_request(const struct inboxd_host *host, struct inboxd_call *call,
	const char *url_option, const char *method)
{
	struct state *s = host->state(call);
	struct request *r = s->pool != NULL ? pool_take(s->pool, call) : &s->own;
	int32_t result =
		r != NULL ? request_prepare(r, host, call, url_option, method) : INBOXD_REJECT;
	if (r != NULL && r != &s->own) {
		struct inboxd_ticket *ticket = result == INBOXD_DONE ? host->defer(call, r) : NULL;
		if (ticket != NULL) {
			pool_send(s->pool, r, ticket);
			return INBOXD_DONE;
		}
		pool_put(s->pool, r);
		if (result == INBOXD_DONE)
			result = request_prepare(&s->own, host, call, url_option, method);
	}
	if (result != INBOXD_DONE)
		return result;
	request_send(&s->own);
	return read_any(host, call, &s->own);
}

static int32_t perform(const struct inboxd_host *host, struct inboxd_call *call)
{
	AUTO(buf) struct buf question = {0};
	/* No request is sent about which we could not ask later. */
	if (can_ask(host, call) &&
		!template_fill(host, call, "reconcile/url", TEMPLATE_URL, &question))
		return INBOXD_REJECT;
	return send_request(host, call, "url", methods[host->option_number(call, "method")]);
}

static int32_t reconcile(const struct inboxd_host *host, struct inboxd_call *call)
{
	if (!can_ask(host, call)) /* it is idempotent */
		return host->again(call);
	return send_request(host, call, "reconcile/url", NULL);
}

static int32_t collect(const struct inboxd_host *host, struct inboxd_call *call)
{
	const struct state *s = host->state(call);
	struct request *r = host->deferred(call);
	const int32_t result = read_any(host, call, r);
	pool_put(s->pool, r);
	return result;
}

/* The inbox row and the result are all that is written. */
static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	(void)host, (void)call;
	return INBOXD_DONE;
}

static int32_t open_all(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct state *s = xcalloc(1, sizeof *s);
	const int64_t concurrency = host->consumer_option(call, "concurrency");
	host->set_state(call, s);
	if (request_open(&s->own, &s->peers, host, call) != INBOXD_DONE)
		return INBOXD_REJECT;
	if (concurrency > 1 && (s->pool = pool_new(host, (long)concurrency)) == NULL)
		return host->retry(call, "the thread for the requests cannot start", 0);
	return request_check_secrets(host, call);
}

static void close_all(const struct inboxd_host *host, struct inboxd_call *call)
{
	struct state *s = host->state(call);
	pool_free(s->pool);
	request_close(&s->own);
	free(s);
}

INBOXD_HANDLER(.flags = INBOXD_JOIN_INSERTS, .check = check, .open = open_all, .handle = handle,
	.close = close_all, .options = options, .perform = perform, .reconcile = reconcile,
	.collect = collect)
