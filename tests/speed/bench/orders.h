/* SPDX-License-Identifier: MIT */
/* The statements of orders.c. */
#ifndef INBOXD_BENCH_ORDERS_H
#define INBOXD_BENCH_ORDERS_H

static const char orders_number[] =
	"UPDATE district SET next_order = next_order + 1 WHERE warehouse = $1 AND id = $2 "
	"RETURNING next_order - 1 AS id, tax";
static const char orders_add[] =
	"INSERT INTO customer_order SELECT w.id, c.district, $4, c.id, $5, $6, c.discount, "
	"w.tax, $7, now() FROM warehouse w JOIN customer c ON c.warehouse = w.id "
	"WHERE w.id = $1 AND c.district = $2 AND c.id = $3";
static const char orders_add_new[] = "INSERT INTO new_order VALUES ($1, $2, $3)";
static const char orders_take[] =
	"UPDATE stock s SET ytd = ytd + $3, "
	"quantity = quantity - $3 + CASE WHEN quantity - $3 < 10 THEN 91 ELSE 0 END "
	"FROM item i WHERE s.warehouse = $1 AND s.item = $2 AND i.id = s.item RETURNING i.price, "
	"s.shelf";
static const char orders_add_line[] =
	"INSERT INTO order_line VALUES ($1, $2, $3, $4, $5, $6, $7, $8)";
static const char orders_pay_warehouse[] =
	"UPDATE warehouse SET ytd = ytd + $2 WHERE id = $1 RETURNING name";
static const char orders_pay_district[] =
	"UPDATE district SET ytd = ytd + $3 WHERE warehouse = $1 AND id = $2 RETURNING name";
static const char orders_credit[] =
	"UPDATE customer SET balance = balance - $4, payments = payments + 1, notes = "
	"CASE WHEN has_bad_credit THEN left('paid ' || $4 || '; ' || notes, 500) ELSE notes END "
	"WHERE warehouse = $1 AND district = $2 AND id = $3";
static const char orders_add_payment[] =
	"INSERT INTO payment VALUES ($1, $2, $3, $4, $5, $6 || ', ' || $7, now())";

#endif
