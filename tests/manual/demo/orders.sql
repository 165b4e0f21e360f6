-- SPDX-License-Identifier: MIT
-- Where the statement and the program of the demo write to.
CREATE TABLE orders (id text NOT NULL, account text NOT NULL, amount numeric NOT NULL);
CREATE TABLE bills (id text NOT NULL, total numeric NOT NULL);
