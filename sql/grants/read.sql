-- SPDX-License-Identifier: MIT
-- Rights of a role that only reads the views, which show no bodies and no headers.
REVOKE ALL ON ALL FUNCTIONS IN SCHEMA @schema@ FROM PUBLIC;
GRANT USAGE ON SCHEMA @schema@ TO @role@;
GRANT SELECT ON
  @schema@.migration, @schema@.consumer_view, @schema@.inbox_view, @schema@.parked_view,
  @schema@.parked_group_view, @schema@.outbox_view, @schema@.parked_count_view, @schema@.size_view,
  @schema@.action_view, @schema@.entry_view, @schema@.outgoing_view, @schema@.routes_view,
  @schema@.work_view, @schema@.group_view, @schema@.timeout_view, @schema@.history_view, @schema@.replay_view,
  @schema@.gap_view, @schema@.lost_view
  TO @role@;
GRANT EXECUTE ON FUNCTION
  @schema@.schema_serves, @schema@.key_text, @schema@.value_text, @schema@.key_of, @schema@.key_from_text,
  @schema@.key_in_form, @schema@.key_texts, @schema@.identity_of, @schema@.error_pattern, @schema@.transitions
  TO @role@;
