/* SPDX-License-Identifier: MIT */
/* Declares the settings by which the server reads times.  zone_and_order.c finds them. */
#ifndef INBOXD_DB_TIME_SETTINGS_H
#define INBOXD_DB_TIME_SETTINGS_H

#include "db/db.h"

enum db_zone { DB_ZONE_UNKNOWN, DB_ZONE_UTC, DB_ZONE_OTHER };
enum db_date_order {
	DB_ORDER_UNKNOWN,
	DB_ORDER_UNSTATED,
	DB_ORDER_DMY,
	DB_ORDER_MDY,
	DB_ORDER_YMD
};
struct db_time_settings {
	enum db_zone zone;
	enum db_date_order order;
};

/* Returns those of a clean session.  One is unknown if the server has last reported another value,
 * and the order also until db_ask_date_order. */
struct db_time_settings db_usual_time_settings(const struct db_conn *c);
/* Returns the zone that the server has last reported. */
enum db_zone db_present_zone(const struct db_conn *c);
/* Nothing may be queued.  `is_clean` says that no handler can have changed the setting. */
enum rc db_ask_date_order(
	struct db_conn *c, bool is_clean, enum db_date_order *ret, struct err *err) MUST_CHECK;

#endif
