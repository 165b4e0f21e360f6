/* SPDX-License-Identifier: MIT */
/* The statements of small.c. */
#ifndef INBOXD_BENCH_SMALL_H
#define INBOXD_BENCH_SMALL_H

#define SMALL_UPDATE \
	"UPDATE small_account SET balance = balance + $2 WHERE id = $1::integer % 10000"
#define SMALL_INSERT "INSERT INTO small_entry (id, account, amount, sent_us) VALUES ($1, $2, $3, 0)"

#endif
