/* SPDX-License-Identifier: MIT */
/* Makes a server on this host a distant one:  distance PORT MICROSECONDS
 * Prints a port of 127.0.0.1, and passes its connections on to PORT there.  What a client sends
 * arrives so much later, however much is on its way; the answers come at once. */
#include "amqp.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

enum { PIECE_BYTES = 16384, MOST_PIECES = 256 };

struct line {
	struct piece {
		int64_t due_us;
		ssize_t size;
		char data[PIECE_BYTES];
	} pieces[MOST_PIECES];
	size_t first, end; /* both indexes only grow, and are used modulo MOST_PIECES */
};

/* Forwards data with the delay, until one side closes its connection. */
static void pass_on(int from, int to, int64_t delay_us)
{
	static struct line line;
	for (;;) {
		struct piece *first = &line.pieces[line.first % MOST_PIECES];
		struct piece *next = &line.pieces[line.end % MOST_PIECES];
		const bool is_empty = line.first == line.end;
		const int64_t wait_us = first->due_us - steady_us();
		if (!is_empty && wait_us <= 0) {
			if (write(to, first->data, (size_t)first->size) != first->size)
				return;
			line.first++;
			continue;
		}
		struct pollfd input = {
			.fd = line.end - line.first < MOST_PIECES ? from : -1, .events = POLLIN};
		const struct timespec wait = {wait_us / 1000000, wait_us % 1000000 * 1000};
		if (ppoll(&input, 1, is_empty ? NULL : &wait, NULL) != 1)
			continue;
		if ((next->size = read(from, next->data, PIECE_BYTES)) <= 0)
			return;
		next->due_us = steady_us() + delay_us;
		line.end++;
	}
}

/* Serves a client with one process for each direction. */
static void serve(int client, const struct sockaddr_in *address, int64_t delay_us)
{
	const int on = 1, server = socket(AF_INET, SOCK_STREAM, 0);
	if (server < 0 || connect(server, (const struct sockaddr *)address, sizeof *address) != 0)
		give_up("connect", strerror(errno));
	(void)setsockopt(client, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
	(void)setsockopt(server, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
	if (fork() == 0)
		pass_on(server, client, 0);
	else
		pass_on(client, server, delay_us);
	(void)shutdown(client, SHUT_RDWR);
	(void)shutdown(server, SHUT_RDWR);
}

int main(int argc, char **argv)
{
	struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
	socklen_t size = sizeof address;
	if (argc != 3)
		give_up("usage", "distance PORT MICROSECONDS");
	const int listener = socket(AF_INET, SOCK_STREAM, 0);
	if (listener < 0 || bind(listener, (struct sockaddr *)&address, size) != 0 ||
		listen(listener, SOMAXCONN) != 0 ||
		getsockname(listener, (struct sockaddr *)&address, &size) != 0)
		give_up("listen", strerror(errno));
	(void)printf("%u\n", ntohs(address.sin_port));
	(void)fflush(stdout);
	(void)signal(SIGCHLD, SIG_IGN);
	(void)prctl(PR_SET_TIMERSLACK, 1);
	address.sin_port = htons((uint16_t)strtoul(argv[1], NULL, 10));
	for (;;) {
		const int client = accept(listener, NULL, NULL);
		if (client < 0)
			give_up("accept", strerror(errno));
		if (fork() == 0) {
			(void)close(listener);
			serve(client, &address, strtoll(argv[2], NULL, 10));
			return 0;
		}
		(void)close(client);
	}
}
