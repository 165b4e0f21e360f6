/* SPDX-License-Identifier: MIT */
/* Says what stands between inboxd and a PostgreSQL server.  db/link.c finds that out. */
#ifndef INBOXD_BASE_LINK_H
#define INBOXD_BASE_LINK_H

#include <stdbool.h>

enum link_kind {
	LINK_UNKNOWN,
	LINK_DIRECT,
	LINK_PROXY,          /* The session is ours, but it may come from a pool. */
	LINK_KEEPING_POOLER, /* Sessions count as shared, and the pooler keeps our statements. */
	LINK_POOLER,         /* Sessions count as shared. */
	LINK_COUNT,
};

static inline bool link_is_shared(enum link_kind link)
{
	return link >= LINK_KEEPING_POOLER;
}

static inline const char *link_text(enum link_kind link)
{
	static const char *const texts[LINK_COUNT] = {
		[LINK_UNKNOWN] = "",
		[LINK_DIRECT] = "direct",
		[LINK_PROXY] = "through a proxy, in sessions of their own",
		[LINK_KEEPING_POOLER] = "through a pooler, with prepared statements",
		[LINK_POOLER] = "through a pooler, without prepared statements",
	};
	return link < LINK_COUNT ? texts[link] : "";
}

#endif
