-- SPDX-License-Identifier: MIT
-- Keeps two daemons from subscribing at the same time to a queue whose order matters.

CREATE TABLE @schema@.queue_lease (
  queue text PRIMARY KEY,
  token bigint NOT NULL,
  until timestamptz NOT NULL
) WITH (vacuum_truncate = false, toast.vacuum_truncate = false);
COMMENT ON TABLE @schema@.queue_lease IS 'the daemon that may subscribe to a queue with `order`, if that has no consumer';
