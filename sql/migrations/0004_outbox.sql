-- SPDX-License-Identifier: MIT
-- 0004: the outbox finds messages by their destination, and order keys can be locked without the server's table of locks.

-- The expression is that of the function outbox_lane.
CREATE INDEX outbox_untried ON @schema@.outbox (broker, (
  (((hashtext(exchange) # is_answer::integer) & 1048575)::bigint << 40) +
  ((coalesce(hashtext(routing_key), 0) & 1048575)::bigint << 20) +
  (coalesce(hashtext(order_key) | 1, 0) & 1048575)), id)
  WHERE attempts = 0;
CREATE INDEX outbox_refused ON @schema@.outbox (broker, created_at) WHERE attempts > 0;

ALTER TABLE @schema@.outbox ADD COLUMN writer xid8;
COMMENT ON COLUMN @schema@.outbox.writer IS 'of a message with an order_key: the transaction that wrote it';

CREATE UNLOGGED TABLE @schema@.order_lock (
  hash bigint PRIMARY KEY
);
COMMENT ON TABLE @schema@.order_lock IS 'always empty: the function lock_order_key deletes each row that it inserts';

-- For the function renamed_to.  Nearly all other actions are about single messages.
CREATE INDEX action_names ON @schema@.action (id) WHERE action IN ('rename', 'accept');
