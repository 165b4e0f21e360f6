/* SPDX-License-Identifier: MIT */
/* Runs the statement of the option on_failure, with the conversions that a handler's would get. */
#ifndef INBOXD_HOST_ON_FAILURE_H
#define INBOXD_HOST_ON_FAILURE_H

#include "host/host.h"

/* Has the server check the statements of all routes, outside a transaction.  Returns RC_FATAL if
 * one is wrong, or RC_UNAVAILABLE. */
enum rc on_failure_check(
	struct db_conn *db, const struct config_consumer *c, struct err *err) MUST_CHECK;

/* Runs the statement of item->route in the open transaction.  If it fails, only its own work is
 * rolled back, and *ret_error says why; otherwise that has RC_OK.  After another result than RC_OK
 * the transaction cannot commit. */
enum rc on_failure_run(struct db_conn *db, const struct host_item *item, const char *reason,
	const char *detail, struct err *ret_error, struct err *err) MUST_CHECK;

#endif
