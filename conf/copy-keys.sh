#!/bin/sh
# SPDX-License-Identifier: MIT
# Copies the keys of a consumer to a new shard: see docs/shards.md.
# usage: copy-keys.sh OLD-CONNINFO OLD-CONSUMER NEW-CONNINFO NEW-CONSUMER NEW-QUEUE
set -eu
files=$(mktemp -d)
trap 'rm -r "$files"' EXIT
cd "$files"

psql -Xq -v ON_ERROR_STOP=1 -d "$1" -v name="$2" <<'END'
BEGIN ISOLATION LEVEL REPEATABLE READ;
SET LOCAL search_path = messaging;
SELECT id FROM consumer WHERE name = :'name' \gset
SELECT EXISTS (SELECT FROM parked WHERE consumer = :id AND state <> 'discarded') OR
    EXISTS (SELECT FROM in_progress WHERE consumer = :id AND get_byte(key, 0) <> 255) OR
    EXISTS (SELECT FROM outbox WHERE order_key IS NOT NULL) AS is_busy \gset
\if :is_busy
    DO $$ BEGIN RAISE 'this shard has parked messages, unsettled calls, or ordered messages in its outbox'; END $$;
\endif
COPY (SELECT vhost, key_rule, fingerprint_rule, keep_s, key_form, routes, id_seed FROM consumer WHERE id = :id)
    TO STDOUT BINARY \g rules
COPY (SELECT key, fingerprint, labels, at FROM inbox WHERE consumer = :id) TO STDOUT BINARY \g keys
COPY (SELECT key, at, content_type, data FROM result WHERE consumer = :id) TO STDOUT BINARY \g results
COPY (SELECT entity, version, rule FROM entity WHERE consumer = :id) TO STDOUT BINARY \g versions
END

psql -Xq -v ON_ERROR_STOP=1 -d "$3" -v name="$4" -v queue="$5" <<'END'
BEGIN;
SET LOCAL search_path = messaging;
CREATE TEMP TABLE rules AS SELECT vhost, key_rule, fingerprint_rule, keep_s, key_form, routes, id_seed
    FROM consumer LIMIT 0;
CREATE TEMP TABLE keys AS SELECT key, fingerprint, labels, at FROM inbox LIMIT 0;
CREATE TEMP TABLE results AS SELECT key, at, content_type, data FROM result LIMIT 0;
CREATE TEMP TABLE versions AS SELECT entity, version, rule FROM entity LIMIT 0;
\copy rules FROM rules BINARY
\copy keys FROM keys BINARY
\copy results FROM results BINARY
\copy versions FROM versions BINARY
INSERT INTO consumer (name, queue, vhost, key_rule, fingerprint_rule, keep_s, key_form, routes, id_seed)
    SELECT :'name', :'queue', * FROM rules ON CONFLICT DO NOTHING;
SELECT id FROM consumer JOIN rules USING (key_rule, fingerprint_rule, key_form) WHERE name = :'name' \gset
INSERT INTO inbox AS x (consumer, key, fingerprint, labels, at) SELECT :id, * FROM keys
    ON CONFLICT (consumer, key) DO UPDATE
    SET fingerprint = excluded.fingerprint, labels = excluded.labels, at = excluded.at
    WHERE excluded.at > x.at;
INSERT INTO result AS x (consumer, key, at, content_type, data) SELECT :id, * FROM results
    ON CONFLICT (consumer, key) DO UPDATE
    SET at = excluded.at, content_type = excluded.content_type, data = excluded.data WHERE excluded.at > x.at;
INSERT INTO entity AS x (consumer, entity, version, rule) SELECT :id, * FROM versions
    ON CONFLICT (consumer, entity) DO UPDATE SET version = excluded.version, rule = excluded.rule
    WHERE excluded.version > x.version;
COMMIT;
END
