-- SPDX-License-Identifier: MIT
-- What every contestant of `make bench` writes to: one row of business for each message that is new, and a
-- inbox row for those that keep their own.  No unique constraint on the row: only the inbox row decides.
CREATE TABLE public.bench_row (id text NOT NULL, account text NOT NULL, amount numeric NOT NULL, sent_us bigint NOT NULL);
-- Routes write half of their rows here.  They are counted with the others.
CREATE TABLE public.bench_other_row () INHERITS (public.bench_row);
CREATE TABLE public.bench_inbox (consumer integer NOT NULL, key text NOT NULL, PRIMARY KEY (consumer, key));
-- The floor keeps UUIDs as 16 bytes, as inboxd does.  The second table could also forget old keys.
CREATE TABLE public.bench_keys (consumer integer NOT NULL, key uuid NOT NULL, PRIMARY KEY (consumer, key));
CREATE TABLE public.bench_aged_keys (LIKE public.bench_keys INCLUDING ALL, at timestamptz NOT NULL DEFAULT now());
CREATE INDEX ON public.bench_aged_keys (consumer, at);
-- And what the program of `handler: exec` adds up.
CREATE TABLE public.bench_sum (amount numeric NOT NULL);
INSERT INTO public.bench_sum VALUES (0);
-- The hot rows.
CREATE TABLE public.bench_account (id integer PRIMARY KEY, balance numeric NOT NULL);
-- The small work.  Its entries are counted with the other rows.
CREATE TABLE public.small_account (id integer PRIMARY KEY, balance numeric NOT NULL);
CREATE TABLE public.small_entry (at timestamptz NOT NULL DEFAULT now()) INHERITS (public.bench_row);
GRANT ALL ON public.small_account, public.small_entry, public.bench_row, public.bench_other_row, public.bench_inbox, public.bench_keys, public.bench_aged_keys,
  public.bench_sum, public.bench_account TO PUBLIC;
