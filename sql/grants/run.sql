-- SPDX-License-Identifier: MIT
-- Rights of the role that the daemon logs in as.  Its handlers need further ones for their own tables.
REVOKE ALL ON ALL FUNCTIONS IN SCHEMA @schema@ FROM PUBLIC;
GRANT USAGE ON SCHEMA @schema@ TO @role@;
GRANT SELECT ON ALL TABLES IN SCHEMA @schema@ TO @role@;
GRANT INSERT, UPDATE (cluster, places, keep_s, dead_letter_broker, dead_letter_exchange, dead_letter_routing_key,
  paused_at, paused_by, pause_reason, resumed_at, routes) ON @schema@.consumer TO @role@;
GRANT INSERT, UPDATE (cluster, places, dead_letter_broker, dead_letter_exchange, dead_letter_routing_key)
  ON @schema@.consumer_entry TO @role@;
GRANT INSERT, UPDATE, DELETE ON
  @schema@.inbox, @schema@.started, @schema@.result, @schema@.parked, @schema@.parked_chunk, @schema@.room,
  @schema@.outbox, @schema@.outbox_lease, @schema@.in_progress, @schema@.entity, @schema@.stream, @schema@.order_lock,
  @schema@.outbox_delayed, @schema@.rules, @schema@.commit_mark, @schema@.sent_id,
  @schema@.due_batch, @schema@.group_turn, @schema@.group_limit, @schema@.queue_lease, @schema@.keyless_run,
  @schema@.parked_wait, @schema@.wakeup, @schema@.outside_call
  TO @role@;
GRANT INSERT ON @schema@.witness TO @role@;
GRANT INSERT (person, action, consumer, key, parked, detail) ON @schema@.action TO @role@;
GRANT USAGE ON SEQUENCE @schema@.parked_token TO @role@;
GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA @schema@ TO @role@;
