-- SPDX-License-Identifier: MIT
-- Rights of a role whose programs publish messages and claim keys in their own transactions.
REVOKE ALL ON ALL FUNCTIONS IN SCHEMA @schema@ FROM PUBLIC;
GRANT USAGE ON SCHEMA @schema@ TO @role@;
GRANT EXECUTE ON FUNCTION
  @schema@.publish(text, text, text, jsonb, text, text), @schema@.publish(text, text, bytea, jsonb, text, text),
  @schema@.claim, @schema@.set_result, @schema@.result
  TO @role@;
