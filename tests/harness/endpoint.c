/* SPDX-License-Identifier: MIT */
#include "endpoint.h"

#include "base/buf.h"
#include "base/fd.h"

#include <netinet/in.h>
#include <signal.h>
#include <sys/prctl.h>

static void start(struct world *w, const char *script, const char *pem)
{
	struct sockaddr_in at = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
	socklen_t size = sizeof at;
	int fd = socket(AF_INET, SOCK_STREAM, 0);
	ck_assert(bind(fd, (struct sockaddr *)&at, size) == 0 && listen(fd, 1024) == 0 &&
		getsockname(fd, (struct sockaddr *)&at, &size) == 0);
	AUTO(free) char *number = xasprintf("%d", fd);
	AUTO(free) char *url =
		xasprintf("http%s://127.0.0.1:%d", pem != NULL ? "s" : "", ntohs(at.sin_port));
	AUTO(free) char *conninfo = xasprintf("host=%s port=%s user=%s password='%s' dbname=%s "
					      "options='-csearch_path=%s -csynchronous_commit=off'",
		PQhost(w->db), PQport(w->db), PQuser(w->db), PQpass(w->db), PQdb(w->db), w->name);
	if (fork() == 0) {
		(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
		(void)execl("/usr/bin/python3", "/usr/bin/python3", "-B", script, number, conninfo,
			pem, NULL);
		_exit(1);
	}
	(void)close(fd);
	(void)setenv("ENDPOINT", url, 1);
	WAIT_FOR(sql_int(w, "SELECT count(to_regclass('go'))") == 1, 60);
}

void endpoint_start(struct world *w, const char *pem)
{
	start(w, "tests/harness/endpoint.py", pem);
}

void collector_start(struct world *w)
{
	start(w, "tests/harness/collector.py", NULL);
}
