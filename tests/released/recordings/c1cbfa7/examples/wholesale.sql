-- SPDX-License-Identifier: MIT
-- Tables of the example handler wholesale.c, and a function that fills them with sample data.
-- "ytd" is a sum for the year to date.
CREATE TABLE IF NOT EXISTS warehouse (
	id integer PRIMARY KEY,
	name text NOT NULL,
	tax numeric(4, 4) NOT NULL,
	ytd numeric(14, 2) NOT NULL DEFAULT 0
);
CREATE TABLE IF NOT EXISTS district (
	warehouse integer,
	id integer,
	name text NOT NULL,
	tax numeric(4, 4) NOT NULL,
	ytd numeric(14, 2) NOT NULL DEFAULT 0,
	next_order integer NOT NULL DEFAULT 1,
	PRIMARY KEY (warehouse, id)
);
CREATE TABLE IF NOT EXISTS customer (
	warehouse integer,
	district integer,
	id integer,
	discount numeric(4, 4) NOT NULL,
	has_bad_credit boolean NOT NULL,
	balance numeric(14, 2) NOT NULL DEFAULT 0,
	payments integer NOT NULL DEFAULT 0,
	notes text NOT NULL DEFAULT '',
	PRIMARY KEY (warehouse, district, id)
);
CREATE TABLE IF NOT EXISTS item (
	id integer PRIMARY KEY,
	name text NOT NULL,
	price numeric(7, 2) NOT NULL
);
CREATE TABLE IF NOT EXISTS stock (
	warehouse integer,
	item integer,
	shelf text NOT NULL,
	quantity integer NOT NULL CHECK (quantity >= 0),
	ytd integer NOT NULL DEFAULT 0,
	PRIMARY KEY (warehouse, item)
);
CREATE TABLE IF NOT EXISTS customer_order (
	warehouse integer,
	district integer,
	id integer,
	customer integer NOT NULL,
	reference text NOT NULL,
	lines integer NOT NULL CHECK (lines > 0),
	discount numeric(4, 4) NOT NULL,
	warehouse_tax numeric(4, 4) NOT NULL,
	district_tax numeric(4, 4) NOT NULL,
	entered_at timestamptz NOT NULL,
	PRIMARY KEY (warehouse, district, id)
);
-- These orders wait for their delivery.
CREATE TABLE IF NOT EXISTS new_order (
	warehouse integer,
	district integer,
	order_id integer,
	PRIMARY KEY (warehouse, district, order_id)
);
CREATE TABLE IF NOT EXISTS order_line (
	warehouse integer,
	district integer,
	order_id integer,
	line integer,
	item integer NOT NULL,
	quantity integer NOT NULL,
	price numeric(7, 2) NOT NULL,
	shelf text NOT NULL,
	PRIMARY KEY (warehouse, district, order_id, line)
);
CREATE TABLE IF NOT EXISTS payment (
	warehouse integer NOT NULL,
	district integer NOT NULL,
	customer integer NOT NULL,
	reference text NOT NULL,
	amount numeric(8, 2) NOT NULL CHECK (amount > 0),
	place text NOT NULL,
	paid_at timestamptz NOT NULL
);

-- Each warehouse gets so many districts, and each district so many customers.
CREATE OR REPLACE FUNCTION add_sample_data(warehouses integer, districts integer, customers integer, items integer)
RETURNS void LANGUAGE sql AS $$
	INSERT INTO warehouse SELECT n, 'warehouse ' || n, 0.05 FROM generate_series(1, warehouses) n;
	INSERT INTO district SELECT id, n, 'district ' || n, 0.02 FROM warehouse, generate_series(1, districts) n;
	INSERT INTO customer SELECT warehouse, id, n, n % 50 / 100.0, n % 10 = 0
	FROM district, generate_series(1, customers) n;
	INSERT INTO item SELECT n, 'item ' || n, n % 100 + 0.99 FROM generate_series(1, items) n;
	INSERT INTO stock SELECT w.id, i.id, 'shelf ' || i.id / 20, 10 + i.id % 91 FROM warehouse w, item i;
$$;
