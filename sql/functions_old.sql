-- SPDX-License-Identifier: MIT
-- Functions: old ones that operators may call.  inboxd itself does not use them.

-- Whether other content has taken a key: its work is committed, or it is parked and not discarded.
CREATE OR REPLACE FUNCTION @schema@.is_key_taken(p_consumer integer, p_key bytea, p_fingerprint bytea) RETURNS boolean
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp SET enable_seqscan = off SET jit = off AS $$
  SELECT EXISTS (
    SELECT FROM @schema@.inbox x
    WHERE x.consumer = p_consumer AND x.key = p_key AND @schema@.fingerprints_differ(x.fingerprint, p_fingerprint)
  ) OR EXISTS (
    SELECT FROM @schema@.parked x
    WHERE x.consumer = p_consumer AND x.key = p_key AND x.fingerprint <> p_fingerprint AND x.state || '' <> 'discarded')
$$;

-- accept_entry without broker and retention.
CREATE OR REPLACE FUNCTION @schema@.accept_consumer(
  p_identity text, p_entry text, p_vhost text, p_queue text, p_key_rule text, p_fingerprint_rule text) RETURNS void
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
  SELECT @schema@.accept_entry(p_entry, p_identity, NULL, NULL, p_vhost, p_queue, p_key_rule, p_fingerprint_rule, NULL)
$$;
