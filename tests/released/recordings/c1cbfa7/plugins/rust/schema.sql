-- `make test` and `make run` create these tables in their private databases.
CREATE TABLE customer (id text PRIMARY KEY, credit_limit bigint NOT NULL);
CREATE TABLE purchase (id text NOT NULL, customer text NOT NULL REFERENCES customer);
CREATE TABLE purchase_line (purchase text NOT NULL, article text NOT NULL, cents bigint NOT NULL CHECK (cents > 0));
CREATE TABLE payment (purchase text NOT NULL, receipt text);
