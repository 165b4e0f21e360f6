/* SPDX-License-Identifier: MIT */
/* The HTTP server. */
#include "web/web.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/log.h"
#include "web/health.h"
#include "web/listen.h"
#include "web/metrics.h"

#include <microhttpd.h>
#include <string.h>
#include <unistd.h>

enum {
	STEP_MS = 1000,
	LISTEN_AGAIN_MS = 5000,
	CONNECTIONS_MAX = 64,
	CONNECTION_TIMEOUT_S = 10,
};

static unsigned get_metrics(const struct stats *s, struct buf *out)
{
	metrics_add(out, s);
	return MHD_HTTP_OK;
}

static unsigned get_alive(const struct stats *s, struct buf *out)
{
	return health_is_alive(s, out) ? MHD_HTTP_OK : MHD_HTTP_SERVICE_UNAVAILABLE;
}

static unsigned get_ready(const struct stats *s, struct buf *out)
{
	return health_is_ready(s, out) ? MHD_HTTP_OK : MHD_HTTP_SERVICE_UNAVAILABLE;
}

static unsigned get_index(const struct stats *s, struct buf *out);

static const struct resource {
	const char *path, *type;
	unsigned (*get)(const struct stats *s, struct buf *out); /* returns the status */
} resources[] = {
	{"/", "text/plain; charset=utf-8", get_index},
	{"/metrics", METRICS_TYPE, get_metrics},
	{"/livez", "text/plain; charset=utf-8", get_alive},
	{"/readyz", "text/plain; charset=utf-8", get_ready},
};
enum { N_RESOURCES = sizeof resources / sizeof resources[0] };

static unsigned get_index(const struct stats *s, struct buf *out)
{
	(void)s;
	for (size_t i = 1; i < N_RESOURCES; i++)
		buf_addf(out, "%s\n", resources[i].path);
	return MHD_HTTP_OK;
}

static enum MHD_Result respond(struct MHD_Connection *connection, unsigned status, const char *type,
	const struct buf *body)
{
	struct MHD_Response *response =
		MHD_create_response_from_buffer(body->size, body->data, MHD_RESPMEM_MUST_COPY);
	if (response == NULL)
		return MHD_NO;
	(void)MHD_add_response_header(response, MHD_HTTP_HEADER_CONTENT_TYPE, type);
	(void)MHD_add_response_header(response, MHD_HTTP_HEADER_CACHE_CONTROL, "no-store");
	if (status == MHD_HTTP_METHOD_NOT_ALLOWED)
		(void)MHD_add_response_header(response, MHD_HTTP_HEADER_ALLOW, "GET, HEAD");
	enum MHD_Result queued = MHD_queue_response(connection, status, response);
	MHD_destroy_response(response);
	return queued;
}

/* Called once when the headers are there, and then for each part of a body; *request is NULL the
 * first time.  We answer the second call, since an answer to the first one closes the connection.
 */
static enum MHD_Result handle_request(void *arg, struct MHD_Connection *connection,
	const char *path, const char *method, const char *version, const char *body,
	size_t *body_size, void **request)
{
	const struct stats *s = arg;
	AUTO(buf) struct buf out = {0};
	bool is_get = strcmp(method, MHD_HTTP_METHOD_GET) == 0 ||
		strcmp(method, MHD_HTTP_METHOD_HEAD) == 0;
	(void)version;
	(void)body;
	if (*request == NULL) {
		*request = connection;
		return MHD_YES;
	}
	if (*body_size != 0) {
		*body_size = 0;
		return MHD_YES;
	}
	for (size_t i = 0; is_get && i < N_RESOURCES; i++)
		if (strcmp(path, resources[i].path) == 0) {
			unsigned status = resources[i].get(s, &out);
			return respond(connection, status, resources[i].type, &out);
		}
	buf_add_str(
		&out, is_get ? "there is no such page; see /\n" : "only GET and HEAD are known\n");
	return respond(connection, is_get ? MHD_HTTP_NOT_FOUND : MHD_HTTP_METHOD_NOT_ALLOWED,
		"text/plain; charset=utf-8", &out);
}

/* Sockets of the open connections, the oldest first. */
struct clients {
	int fds[CONNECTIONS_MAX];
	size_t n;
};

/* The time-out ends idle connections only, so slow clients could keep all places.  When the last
 * place is taken, the oldest connection is ended. */
static void note_connection(void *arg, struct MHD_Connection *connection, void **context,
	enum MHD_ConnectionNotificationCode code)
{
	struct clients *c = arg;
	int fd = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
	size_t n = 0;
	(void)context;
	for (size_t i = 0; i < c->n; i++)
		if (c->fds[i] != fd)
			c->fds[n++] = c->fds[i];
	c->n = n;
	if (code == MHD_CONNECTION_NOTIFY_STARTED && c->n < CONNECTIONS_MAX)
		c->fds[c->n++] = fd;
	if (c->n == CONNECTIONS_MAX)
		(void)shutdown(c->fds[0], SHUT_RDWR);
}

/* NULL: the address cannot be used now, which is logged once. */
static struct MHD_Daemon *start(
	const char *address, const struct stats *stats, struct clients *clients, bool *is_logged)
{
	struct err err;
	int fd = -1;
	struct MHD_Daemon *daemon = NULL;
	if (listen_open(address, &fd, &err) == RC_OK) {
		daemon = MHD_start_daemon(MHD_USE_EPOLL, 0, NULL, NULL, handle_request,
			(void *)(uintptr_t)stats, MHD_OPTION_LISTEN_SOCKET, fd,
			MHD_OPTION_CONNECTION_LIMIT, (unsigned)CONNECTIONS_MAX,
			MHD_OPTION_CONNECTION_TIMEOUT, (unsigned)CONNECTION_TIMEOUT_S,
			MHD_OPTION_NOTIFY_CONNECTION, note_connection, clients, MHD_OPTION_END);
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

_Noreturn void web_main(const char *address, const struct stats *stats, struct stats_slot *slot)
{
	struct MHD_Daemon *daemon = NULL;
	struct clients clients = {0};
	bool is_logged = false;
	for (uint64_t start_at_ms = 0;;) {
		uint64_t now_ms = clock_ms();
		stats_add(slot, STATS_progress, 1);
		if (daemon == NULL && now_ms >= start_at_ms) {
			daemon = start(address, stats, &clients, &is_logged);
			start_at_ms = now_ms + LISTEN_AGAIN_MS;
		}
		if (daemon == NULL || MHD_run_wait(daemon, STEP_MS) != MHD_YES)
			(void)usleep(STEP_MS * 1000);
	}
}
