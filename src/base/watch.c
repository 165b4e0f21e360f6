/* SPDX-License-Identifier: MIT */
/* Watched descriptors. */
#include "base/watch.h"

#include "base/log.h"

#include <errno.h>
#include <sys/epoll.h>

static int note(sd_event_source *source, int fd, uint32_t revents, void *arg)
{
	struct watch *w = arg;
	(void)source;
	(void)fd;
	w->noted |= revents;
	return 0;
}

void watch_begin(struct watch *w, sd_event *event, int fd)
{
	*w = (struct watch){.asked = EPOLLIN};
	const int error = -sd_event_add_io(event, &w->source, fd, w->asked, note, w);
	if (error == ENOMEM || error == ENOSPC)
		log_lack_and_exit("watching a descriptor", error);
}

void watch_end(struct watch *w)
{
	(void)sd_event_source_unref(w->source);
	*w = (struct watch){0};
}

void watch_for(struct watch *w, uint32_t events)
{
	if (w->source == NULL || w->asked == events)
		return;
	w->asked = events;
	(void)sd_event_source_set_io_events(w->source, events);
}

uint32_t watch_take(struct watch *w)
{
	uint32_t noted = w->noted;
	w->noted = 0;
	return noted;
}
