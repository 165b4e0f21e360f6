/* SPDX-License-Identifier: MIT */
/* A descriptor that the loop watches.  Its events are only noted; the next step asks for them. */
#ifndef INBOXD_BASE_WATCH_H
#define INBOXD_BASE_WATCH_H

#include <systemd/sd-event.h>

struct watch {
	sd_event_source *source; /* NULL: nothing is watched */
	uint32_t asked, noted;   /* events, as for epoll */
};

/* The caller keeps fd open until watch_end.  The struct must not move. */
void watch_begin(struct watch *w, sd_event *event, int fd);
void watch_end(struct watch *w);

/* Changes the events: EPOLLIN, EPOLLOUT, both or 0.  Errors are always noted. */
void watch_for(struct watch *w, uint32_t events);

/* The events since the last call. */
uint32_t watch_take(struct watch *w);

#endif
