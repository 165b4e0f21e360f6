/* SPDX-License-Identifier: MIT */
/* Makes a server on this host a distant one:  distance PORT MICROSECONDS
 * Prints a port of 127.0.0.1, and passes its connections on to PORT there.  What a client sends
 * arrives so much later, however much is on its way; the answers come at once. */
#include "amqp.h"
#include "proxy.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <unistd.h>

int main(int argc, char **argv)
{
	if (argc != 3)
		give_up("usage", "distance PORT MICROSECONDS");
	(void)prctl(PR_SET_TIMERSLACK, 1); /* The proxy's thread inherits this. */
	struct proxy *p = proxy_start(PROXY_BYTES, (uint16_t)strtoul(argv[1], NULL, 10));
	proxy_delay(p, PROXY_TO_SERVER, strtod(argv[2], NULL) / 1000);
	(void)printf("%u\n", proxy_port(p));
	(void)fflush(stdout);
	for (;;)
		(void)pause();
}
