/* SPDX-License-Identifier: MIT */
/* The HTTP server. */
#include "web/web.h"

#include "base/clock.h"
#include "base/embed.h"
#include "base/fd.h"
#include "base/json.h"
#include "base/log.h"
#include "web/access.h"
#include "web/api.h"
#include "stats/health.h"
#include "web/history.h"
#include "web/listen.h"
#include "stats/metrics.h"
#include "web/running.h"
#include "web/session.h"
#include "stats/status.h"

#include <microhttpd.h>
#include <poll.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

enum { HTTP_CONTENT_TOO_LARGE = 413 }; /* Its name in libmicrohttpd depends on the version. */
enum {
	AFTER_ERROR_MS = 1000,
	LISTEN_AGAIN_MS = 5000,
	CONNECTIONS_MAX = 64,
	CONNECTION_TIMEOUT_S = 10,
	/* Browsers send the cookies of all other services on the host. */
	HEAD_MAX = 64 << 10,
	CONNECTION_MEMORY = 4 * HEAD_MAX, /* half is for reading, and cookies are copied */
	LOG_DENIED_EVERY_MS = 10000,
};

#define TEXT "text/plain; charset=utf-8"
#define JSON "application/json"
#define SCRIPT "text/javascript; charset=utf-8"
#define API "/api/"

EMBED(page_html, "src/web/page/page.html");
EMBED(page_css, "src/web/page/page.css");
EMBED(page_js, "src/web/page/page.js");
EMBED(dom_js, "src/web/page/dom.js");
EMBED(client_js, "src/web/page/client.js");
EMBED(consumers_js, "src/web/page/consumers.js");
EMBED(parked_js, "src/web/page/parked.js");
EMBED(message_js, "src/web/page/message.js");
EMBED(story_js, "src/web/page/story.js");
EMBED(chain_js, "src/web/page/chain.js");
EMBED(search_js, "src/web/page/search.js");
EMBED(charts_js, "src/web/page/charts.js");
EMBED(activity_js, "src/web/page/activity.js");
EMBED(icon_svg, "src/web/page/icon.svg");

struct web {
	const struct config_web *config;
	const struct stats *stats;
	struct history *history;
	struct session *session; /* NULL: there is no web.database */
	int resumed_fd;          /* an eventfd; see serve */
	uint64_t denied, log_denied_at_ms;
};

static enum MHD_Result respond(
	struct MHD_Connection *connection, unsigned status, const char *type, struct bytes body)
{
	static const char *const headers[][2] = {
		{"Cache-Control", "no-store"},
		/* With trusted types the browser itself refuses to turn a text into markup. */
		{"Content-Security-Policy",
			"default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
			"connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors "
			"'none'; require-trusted-types-for 'script'; trusted-types 'none'"},
		{"Cross-Origin-Resource-Policy", "same-origin"},
		{"Referrer-Policy", "no-referrer"},
		{"X-Content-Type-Options", "nosniff"},
	};
	struct MHD_Response *response = MHD_create_response_from_buffer(
		body.size, (void *)(uintptr_t)body.data, MHD_RESPMEM_MUST_COPY);
	if (response == NULL)
		return MHD_NO;
	(void)MHD_add_response_header(response, MHD_HTTP_HEADER_CONTENT_TYPE, type);
	for (size_t i = 0; i < sizeof headers / sizeof headers[0]; i++)
		(void)MHD_add_response_header(response, headers[i][0], headers[i][1]);
	if (status == MHD_HTTP_METHOD_NOT_ALLOWED)
		(void)MHD_add_response_header(response, MHD_HTTP_HEADER_ALLOW, "GET, HEAD");
	if (status == MHD_HTTP_UNAUTHORIZED)
		(void)MHD_add_response_header(response, MHD_HTTP_HEADER_WWW_AUTHENTICATE, "Bearer");
	enum MHD_Result queued = MHD_queue_response(connection, status, response);
	MHD_destroy_response(response);
	return queued;
}

static enum MHD_Result refuse(struct MHD_Connection *connection, unsigned status, const char *why)
{
	AUTO(free) char *line = xasprintf("%s\n", why);
	return respond(connection, status, TEXT, bytes_str(line));
}

/* ---- what everybody may get ------------------------------------------------------------------ */

static bool get_metrics(const struct stats *s, struct buf *out)
{
	metrics_add(out, s);
	return true;
}

static const struct resource {
	const char *path, *type;
	const char *text;                                    /* NULL: get makes it */
	bool (*get)(const struct stats *s, struct buf *out); /* false: status 503 */
} resources[] = {
	{"/", "text/html; charset=utf-8", page_html},
	{"/page.css", "text/css; charset=utf-8", page_css},
	{"/page.js", SCRIPT, page_js},
	{"/dom.js", SCRIPT, dom_js},
	{"/client.js", SCRIPT, client_js},
	{"/consumers.js", SCRIPT, consumers_js},
	{"/parked.js", SCRIPT, parked_js},
	{"/message.js", SCRIPT, message_js},
	{"/story.js", SCRIPT, story_js},
	{"/chain.js", SCRIPT, chain_js},
	{"/search.js", SCRIPT, search_js},
	{"/charts.js", SCRIPT, charts_js},
	{"/activity.js", SCRIPT, activity_js},
	{"/icon.svg", "image/svg+xml", icon_svg},
	{"/metrics", METRICS_TYPE, .get = get_metrics},
	{"/livez", TEXT, .get = health_is_alive},
	{"/readyz", TEXT, .get = health_is_ready},
};

static enum MHD_Result get(
	const struct web *web, struct MHD_Connection *connection, const char *path)
{
	AUTO(buf) struct buf out = {0};
	for (size_t i = 0; i < sizeof resources / sizeof resources[0]; i++) {
		const struct resource *r = &resources[i];
		if (strcmp(path, r->path) != 0)
			continue;
		if (r->text != NULL)
			return respond(connection, MHD_HTTP_OK, r->type, bytes_str(r->text));
		unsigned status =
			r->get(web->stats, &out) ? MHD_HTTP_OK : MHD_HTTP_SERVICE_UNAVAILABLE;
		return respond(connection, status, r->type, buf_bytes(&out));
	}
	return refuse(connection, MHD_HTTP_NOT_FOUND,
		"there is no such page; see /, /metrics, /livez and /readyz");
}

/* ---- what the page's script asks for --------------------------------------------------------- */

struct request {
	enum {
		REQUEST_GET,
		REQUEST_STATUS,
		REQUEST_RUNNING,
		REQUEST_CALL,
		REQUEST_SUBMITTED
	} state;
	struct session_job job;
};

static const char *header(struct MHD_Connection *connection, const char *name)
{
	const char *value = MHD_lookup_connection_value(connection, MHD_HEADER_KIND, name);
	return value != NULL ? value : "";
}

static void log_denied(struct web *web, const char *why)
{
	web->denied++;
	if (clock_ms() < web->log_denied_at_ms)
		return;
	web->log_denied_at_ms = clock_ms() + LOG_DENIED_EVERY_MS;
	log_event(L_WARNING, "web_denied", LS("reason", why), LU("since_start", web->denied));
}

/* Decides by the headers alone, so strangers cannot make us keep a body. */
static enum MHD_Result admit(
	struct web *web, struct MHD_Connection *connection, const char *name, struct request *r)
{
	struct err err;
	const struct access_request asked = {.authorization = header(connection, "Authorization"),
		.content_type = header(connection, "Content-Type"),
		.site = header(connection, "Sec-Fetch-Site")};
	enum access access = access_decide(web->config, &asked, r->job.person, &err);
	if (access != ACCESS_GRANTED && access != ACCESS_NO_TOKEN)
		log_denied(web, err.text);
	if (access != ACCESS_GRANTED)
		return refuse(connection,
			access == ACCESS_FORBIDDEN ? MHD_HTTP_FORBIDDEN : MHD_HTTP_UNAUTHORIZED,
			err.text);
	r->state = strcmp(name, "status") == 0 ? REQUEST_STATUS : REQUEST_CALL;
	if (r->state == REQUEST_STATUS)
		return MHD_YES;
	r->job.call = api_find(name);
	if (strcmp(name, "running") == 0) /* It shows keys, so it also needs web.database. */
		r->state = REQUEST_RUNNING;
	else if (r->job.call == NULL)
		return refuse(connection, MHD_HTTP_NOT_FOUND, "there is no such call");
	if (web->session == NULL)
		return refuse(connection, MHD_HTTP_FORBIDDEN,
			"the web UI shows counters only: set web.database");
	if (r->job.call != NULL && api_is_writing(r->job.call) && !web->config->write)
		return refuse(
			connection, MHD_HTTP_FORBIDDEN, "the web UI is read-only: set web.write");
	return MHD_YES;
}

static enum MHD_Result get_status(
	const struct web *web, struct MHD_Connection *connection, const char *person)
{
	AUTO(buf) struct buf out = {0};
	char host[256] = "";
	(void)gethostname(host, sizeof host - 1);
	buf_addf(&out, "{\"has_database\": %s, \"may_write\": %s, \"person\": ",
		web->session != NULL ? "true" : "false", web->config->write ? "true" : "false");
	json_add_string(&out, bytes_str(person));
	buf_add_str(&out, ", \"host\": ");
	json_add_string(&out, bytes_str(host));
	buf_add_str(&out, ", \"history\": ");
	history_add_json(&out, web->history);
	buf_add_str(&out, ", \"status\": ");
	status_add(&out, web->stats,
		web->config->token_file != NULL ? STATUS_JSON : STATUS_ANONYMOUS_JSON,
		(uint64_t)time(NULL));
	buf_add_str(&out, "}\n");
	return respond(connection, MHD_HTTP_OK, JSON, buf_bytes(&out));
}

static enum MHD_Result get_running(const struct web *web, struct MHD_Connection *connection)
{
	AUTO(buf) struct buf out = {0};
	running_add_json(&out, web->stats);
	return respond(connection, MHD_HTTP_OK, JSON, buf_bytes(&out));
}

/* In the session's thread.  Then the library calls handle_request again. */
static void resume(void *web, void *connection)
{
	MHD_resume_connection(connection);
	(void)eventfd_write(((const struct web *)web)->resumed_fd, 1);
}

static enum MHD_Result answer(
	struct web *web, struct MHD_Connection *connection, const char *path, struct request *r)
{
	switch (r->state) {
	case REQUEST_GET:
		return get(web, connection, path);
	case REQUEST_STATUS:
		return get_status(web, connection, r->job.person);
	case REQUEST_RUNNING:
		return get_running(web, connection);
	case REQUEST_CALL:
		if (r->job.input.size > API_INPUT_MAX)
			return refuse(connection, HTTP_CONTENT_TOO_LARGE,
				"the request is too large for the web UI: use inboxctl");
		if (session_is_full(web->session))
			return refuse(connection, MHD_HTTP_SERVICE_UNAVAILABLE,
				"the database is slow, so nothing was done: try again");
		r->state = REQUEST_SUBMITTED;
		MHD_suspend_connection(connection);
		session_submit(web->session, &r->job, connection);
		return MHD_YES;
	case REQUEST_SUBMITTED:
		break;
	}
	if (r->job.rc == RC_OK)
		return respond(connection, MHD_HTTP_OK, JSON, buf_bytes(&r->job.output));
	return refuse(connection,
		r->job.rc == RC_REJECT ? MHD_HTTP_BAD_REQUEST : MHD_HTTP_SERVICE_UNAVAILABLE,
		err_words(&r->job.err));
}

/* Called when the headers are there, for each part of a body, and at its end.  An answer to the
 * first call closes the connection. */
static enum MHD_Result handle_request(void *arg, struct MHD_Connection *connection,
	const char *path, const char *method, const char *version, const char *body,
	size_t *body_size, void **context)
{
	struct request *r = *context;
	(void)version;
	if (r == NULL) {
		*context = r = xcalloc(1, sizeof *r);
		if (MHD_get_connection_info(connection, MHD_CONNECTION_INFO_REQUEST_HEADER_SIZE)
				->header_size > HEAD_MAX)
			return refuse(connection, MHD_HTTP_REQUEST_HEADER_FIELDS_TOO_LARGE,
				"the headers are too large: delete the cookies of this host");
		if (strcmp(method, "GET") == 0 || strcmp(method, "HEAD") == 0)
			return MHD_YES;
		if (strcmp(method, "POST") == 0 && strncmp(path, API, strlen(API)) == 0)
			return admit(arg, connection, path + strlen(API), r);
		return refuse(
			connection, MHD_HTTP_METHOD_NOT_ALLOWED, "only GET and HEAD are known");
	}
	if (*body_size == 0)
		return answer(arg, connection, path, r);
	if (r->state == REQUEST_CALL && r->job.input.size <= API_INPUT_MAX)
		buf_add(&r->job.input, body, *body_size);
	*body_size = 0;
	return MHD_YES;
}

/* The library does not end a request while it is suspended. */
static void end_request(void *arg, struct MHD_Connection *connection, void **context,
	enum MHD_RequestTerminationCode code)
{
	struct request *r = *context;
	(void)arg;
	(void)connection;
	(void)code;
	if (r == NULL)
		return;
	buf_done(&r->job.input);
	buf_done(&r->job.output);
	free(r);
	*context = NULL;
}

/* ---- connections ----------------------------------------------------------------------------- */

/* The open connections, the oldest first. */
struct clients {
	struct MHD_Connection *all[CONNECTIONS_MAX];
	size_t n;
	bool has_lost_one; /* in the last run of the library */
};

/* The time-out ends idle connections only, so slow clients could keep all places.  When the last
 * place is taken, the oldest connection that does not wait for the database is ended. */
static void note_connection(void *arg, struct MHD_Connection *connection, void **context,
	enum MHD_ConnectionNotificationCode code)
{
	struct clients *c = arg;
	size_t n = 0;
	(void)context;
	for (size_t i = 0; i < c->n; i++)
		if (c->all[i] != connection)
			c->all[n++] = c->all[i];
	c->n = n;
	c->has_lost_one = c->has_lost_one || code == MHD_CONNECTION_NOTIFY_CLOSED;
	if (code == MHD_CONNECTION_NOTIFY_STARTED && c->n < CONNECTIONS_MAX)
		c->all[c->n++] = connection;
	for (size_t i = 0; c->n == CONNECTIONS_MAX && i < c->n; i++) {
		if (MHD_get_connection_info(c->all[i], MHD_CONNECTION_INFO_CONNECTION_SUSPENDED)
				->suspended == MHD_YES)
			continue;
		int fd = MHD_get_connection_info(c->all[i], MHD_CONNECTION_INFO_CONNECTION_FD)
				 ->connect_fd;
		(void)shutdown(fd, SHUT_RDWR);
		break;
	}
}

/* NULL: the address cannot be used now, which is logged once. */
static struct MHD_Daemon *start(struct web *web, struct clients *clients, bool *is_logged)
{
	const char *address = web->config->listen;
	struct err err;
	int fd = -1;
	struct MHD_Daemon *daemon = NULL;
	if (listen_open(address, &fd, &err) == RC_OK) {
		daemon = MHD_start_daemon(MHD_USE_EPOLL | MHD_ALLOW_SUSPEND_RESUME, 0, NULL, NULL,
			handle_request, web, MHD_OPTION_NOTIFY_COMPLETED, end_request, NULL,
			MHD_OPTION_LISTEN_SOCKET, fd, MHD_OPTION_CONNECTION_LIMIT,
			(unsigned)CONNECTIONS_MAX, MHD_OPTION_CONNECTION_TIMEOUT,
			(unsigned)CONNECTION_TIMEOUT_S, MHD_OPTION_NOTIFY_CONNECTION,
			note_connection, clients, MHD_OPTION_CONNECTION_MEMORY_LIMIT,
			(size_t)CONNECTION_MEMORY, MHD_OPTION_END);
		if (daemon == NULL) {
			(void)close(fd);
			(void)err_set(&err, RC_UNAVAILABLE, "the HTTP server does not start");
		}
	}
	if (daemon != NULL)
		log_event(L_INFO, "web_listening", LS("address", address));
	else if (!*is_logged)
		log_event(L_WARNING, "web_unavailable", LS("address", address),
			LS("error", err.text), LS("next", "trying again every 5 s"));
	*is_logged = daemon == NULL;
	return daemon;
}

/* MHD_run_wait of version 0.9.75 sleeps on when a connection is resumed. */
static void serve(const struct web *web, struct MHD_Daemon *daemon, int timeout_ms)
{
	MHD_UNSIGNED_LONG_LONG own_ms;
	eventfd_t ignored;
	struct pollfd fds[] = {{web->resumed_fd, POLLIN}, {-1, POLLIN}};
	if (daemon != NULL)
		fds[1].fd = MHD_get_daemon_info(daemon, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd;
	if (daemon != NULL && MHD_get_timeout(daemon, &own_ms) == MHD_YES &&
		own_ms < (unsigned)timeout_ms)
		timeout_ms = (int)own_ms;
	if (poll(fds, 2, timeout_ms) > 0 && fds[0].revents != 0)
		(void)eventfd_read(web->resumed_fd, &ignored);
	if (daemon != NULL && MHD_run(daemon) != MHD_YES)
		(void)usleep(AFTER_ERROR_MS * 1000);
}

_Noreturn void web_main(
	const struct config_web *config, const struct stats *stats, struct stats_slot *slot)
{
	struct MHD_Daemon *daemon = NULL;
	struct web web = {.config = config,
		.stats = stats,
		.history = history_new(),
		.resumed_fd = eventfd(0, EFD_CLOEXEC)};
	struct clients clients = {0};
	bool is_logged = false;
	if (config->database != NULL)
		web.session = session_new(config->database, resume, &web);
	for (uint64_t start_at_ms = 0;;) {
		uint64_t now_ms = clock_ms();
		stats_add(slot, STATS_progress, 1);
		uint64_t next_ms = history_sample(web.history, stats, now_ms);
		if (daemon == NULL && now_ms >= start_at_ms) {
			daemon = start(&web, &clients, &is_logged);
			start_at_ms = now_ms + LISTEN_AGAIN_MS;
		}
		/* A library that was full watches its listening socket again in its next run. */
		const int timeout_ms = clients.has_lost_one ? 0 : clock_left_ms(next_ms);
		clients.has_lost_one = false;
		serve(&web, daemon, timeout_ms);
	}
}
