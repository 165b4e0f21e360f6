/* SPDX-License-Identifier: MIT */
/* Says which messages of a consumer share a transaction, and warns where that changes results. */
#ifndef INBOXD_CHECK_TRANSACTIONS_H
#define INBOXD_CHECK_TRANSACTIONS_H

#include "check/findings.h"
#include "host/handlers.h"

struct transactions_check {
	struct findings *f;
	const struct config_consumer *consumer;
	const struct handlers *handlers;
	struct buf *lines; /* Has one for each route, which is empty until its host is checked. */
};

struct transactions_check transactions_begin(
	struct findings *f, const struct config_consumer *c, const struct handlers *handlers);
/* Checks the routes of a host that is open on db. */
enum rc transactions_check_host(struct transactions_check *t, struct host *host, struct db_conn *db,
	struct err *err) MUST_CHECK;
/* Prints one line for the consumer, or one for each route if they differ, and frees them. */
void transactions_end(struct transactions_check *t);

#endif
