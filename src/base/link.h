/* SPDX-License-Identifier: MIT */
/* Says what stands between inboxd and a PostgreSQL server.  db/link.c finds that out. */
#ifndef INBOXD_BASE_LINK_H
#define INBOXD_BASE_LINK_H

#include <stdbool.h>

enum link_kind {
	LINK_UNKNOWN,
	LINK_DIRECT,
	LINK_FORWARDED, /* The server has another port, but the session is as a direct one. */
	LINK_SESSION_POOLER,
	LINK_KEEPING_POOLER, /* It is in transaction mode, and keeps prepared statements. */
	LINK_POOLER,         /* It is in transaction mode, or must be treated so. */
	LINK_COUNT,
};

static inline bool link_is_pooled(enum link_kind link)
{
	return link >= LINK_SESSION_POOLER;
}

static inline const char *link_text(enum link_kind link)
{
	static const char *const texts[LINK_COUNT] = {
		[LINK_UNKNOWN] = "",
		[LINK_DIRECT] = "direct",
		[LINK_FORWARDED] = "through a forwarded port, or a proxy such as Pgpool-II",
		[LINK_SESSION_POOLER] = "through a pooler in session mode",
		[LINK_KEEPING_POOLER] =
			"through a pooler in transaction mode, with prepared statements",
		[LINK_POOLER] = "through a pooler in transaction mode, without prepared statements",
	};
	return link < LINK_COUNT ? texts[link] : "";
}

#endif
