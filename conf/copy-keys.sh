#!/bin/sh
# SPDX-License-Identifier: MIT
# Gives a new shard what it needs of an old one: see docs/speed.md.  With --check it changes nothing.
# usage: copy-keys.sh [--check] OLD-CONNINFO OLD-CONSUMER NEW-CONNINFO NEW-CONSUMER NEW-QUEUE
#
# Each table of sql/schema.sql has one of these treatments; a test compares the names.
#
# copied:  consumer rules inbox result entity
#          The routing key of such a row is not stored, so the new shard gets all rows.
# moved:   parked parked_chunk group_turn outbox_delayed
#          These move if their routing key does.  A trigger makes the turns.  Of outbox_delayed only timeouts move, because
#          nothing can change another delayed message.  The new shard recognizes it by consumer.copied_from.
# awaited: in_progress commit_mark sent_id due_batch outbox replay replay_item gap gap_key recovery_step
#          The script refuses while these have unfinished work that the new shard could repeat or overtake.
# drained: keyless_run started stream queue_lease consumer_entry
#          These are about the old queue, which is empty.
# stay:    action history history_count history_cursor history_gap replay_count group_limit schedule outside_call
#          daemon lineage witness original_queue migration order_lock outbox_broker outbox_lease room parked_wait wakeup
#          Each database has its own.  A moved message tells the new shard what it waits for when it runs next.
set -eu
is_check=false
if [ "${1-}" = --check ]; then
	is_check=true
	shift
fi
if [ $# != 5 ]; then
	echo "usage: $0 [--check] OLD-CONNINFO OLD-CONSUMER NEW-CONNINFO NEW-CONSUMER NEW-QUEUE" >&2
	exit 64
fi
export is_check old_database="$1" old_name="$2" new_database="$3" new_name="$4" new_queue="$5" PGCLIENTENCODING=UTF8
files=$(mktemp -d)
trap 'rm -r "$files"' EXIT
cd "$files"

# This runs its input on a database.  It is a file, because psql calls it, too.
cat >sql <<'END'
exec psql -XqAt -v ON_ERROR_STOP=1 -v VERBOSITY=terse -v is_check="$is_check" -v old_name="$old_name" \
    -v new_name="$new_name" -v new_queue="$new_queue" -d "$1" \
    -c 'BEGIN ISOLATION LEVEL READ COMMITTED; SET LOCAL search_path = messaging; SET LOCAL synchronous_commit = on' -f -
END

# ---- Register the new consumer.

sh sql "$old_database" <<'END'
SELECT id FROM consumer WHERE name = :'old_name' \gset
COPY (SELECT row_to_json(c) FROM consumer c WHERE id = :id) TO STDOUT BINARY \g consumer
COPY (SELECT id, definition, since, traits FROM rules WHERE consumer = :id) TO STDOUT BINARY \g rules
END

cat >new.sql <<'END'
CREATE TEMP TABLE packed (value json);
\copy packed FROM consumer BINARY
CREATE TEMP TABLE old_consumer AS SELECT c.* FROM packed, json_populate_record(NULL::consumer, value) c;
CREATE TEMP TABLE old_rules AS SELECT id, definition, since, traits FROM rules LIMIT 0;
\copy old_rules FROM rules BINARY
INSERT INTO consumer (name, queue, vhost, key_rule, fingerprint_rule, keep_s, key_form, routes, id_seed, rekeyed_at)
    SELECT :'new_name', :'new_queue', vhost, key_rule, fingerprint_rule, keep_s, key_form, routes, id_seed, rekeyed_at
    FROM old_consumer ON CONFLICT DO NOTHING;
SELECT max(c.id) AS id, count(*) = 0 AS differs
FROM consumer c JOIN old_consumer USING (key_rule, fingerprint_rule, key_form) WHERE c.name = :'new_name' \gset
\if :differs
    DO $$ BEGIN RAISE 'the new shard makes its keys or fingerprints by other rules than this one'; END $$;
\endif
END

sh sql "$new_database" <<'END'
\i new.sql
ROLLBACK;
END

# ---- Ask the broker which routing keys move.

# A timeout belongs to the message that has set it.  The history may know that of a timeout from before release 0.7.0.
cat >old.sql <<'END'
SELECT id FROM consumer WHERE name = :'old_name' \gset
CREATE TEMP VIEW timeouts AS
    SELECT d.id, d.name, convert_to(d.exchange, 'UTF8') AS exchange, convert_to(d.routing_key, 'UTF8') AS routing_key,
        CASE WHEN s.is_ours IS NOT FALSE THEN coalesce(d.cause_routing_key, (
            SELECT h.routing_key FROM (
                SELECT * FROM history WHERE terms @> ARRAY[term(':key', d.properties #>> '{headers, inboxd-key}')] OFFSET 0) h
            WHERE s.is_ours AND h.consumer = :id AND h.attempts IS NOT NULL AND h.exchange <> ''
            ORDER BY h.id DESC LIMIT 1)) END AS owner
    FROM outbox_delayed d,
        LATERAL (SELECT d.properties #>> '{headers, inboxd-consumer}' = ANY ((SELECT names_of(:'old_name'))::text[])) s (is_ours)
    WHERE d.name IS NOT NULL;
END

sh sql "$old_database" <<'END'
\i old.sql
SELECT encode(convert_to(vhost, 'UTF8'), 'hex'), encode(convert_to(queue, 'UTF8'), 'hex'),
    encode(convert_to(:'new_queue', 'UTF8'), 'hex') FROM consumer WHERE id = :id \g names
SELECT 'key:' || encode(k, 'hex') FROM (
    SELECT routing_key FROM parked WHERE consumer = :id UNION SELECT coalesce(owner, routing_key) FROM timeouts) t (k) \g asked
END

# The answer has the routing keys that the hash exchange gives to the new queue, and the exchanges that lead to the shards.
# Nothing is published.  RabbitMQ 3.13 has changed its type for messages.  In RabbitMQ 4, eval reads no input if it has an option.
IFS='|' read -r vhost old_queue queue <names
: >answer
if [ -s asked ] || $is_check; then
	rabbitmqctl eval >answer <<END
Bytes = fun(Hex) -> << <<(binary_to_integer(H, 16))>> || <<H:2/binary>> <= Hex >> end,
[Old, New] = [rabbit_misc:r(Bytes(<<"$vhost">>), queue, Bytes(Q)) || Q <- [<<"$old_queue">>, <<"$queue">>]],
Sources = fun(To) ->
    lists:usort([S || B <- rabbit_binding:list_for_destination(To), S <- [element(2, B)], element(4, S) =/= <<>>])
end,
Hash = case [X || S <- Sources(New), {ok, X} <- [rabbit_exchange:lookup(S)], element(3, X) =:= 'x-consistent-hash'] of
    [Only] -> Only;
    _ -> error(the_new_queue_must_be_bound_to_one_hash_exchange)
end,
Message = case code:which(mc_amqpl) of
    non_existing -> fun(K) -> rabbit_basic:delivery(false, false, rabbit_basic:message(element(2, Hash), K, [], <<>>), 0) end;
    _ -> fun(K) ->
        {ok, M} = mc_amqpl:message(element(2, Hash), K, rabbit_basic:build_content(rabbit_basic:properties([]), <<>>)),
        M
    end
end,
{[K || <<"key:", Hex/binary>> = K <- binary:split(<<"$(tr '\n' ' ' <asked)">>, <<" ">>, [global]),
    lists:member(New, rabbit_exchange:route(Hash, Message(Bytes(Hex))))],
 [iolist_to_binary(["exchange:" | [io_lib:format("~2.16.0b", [B]) || <<B>> <= element(4, S)]])
    || X <- Sources(Old) ++ Sources(New), S <- [X | Sources(X)]]}.
END
	grep -q '"exchange:' answer || { cat answer >&2; exit 1; }
fi
grep -oE '(key|exchange):[0-9a-f]*' answer >moving || :

# ---- Move what waits.

# The new shard commits first, while the old one has locked the rows.  If the old one then fails to commit, the two have
# different values of "run", and the next run deletes the rows that the new shard has got.
cat >import.sql <<'END'
\i new.sql
LOCK TABLE parked, outbox_delayed IN EXCLUSIVE MODE;
CREATE TEMP TABLE origin (queue text, facts jsonb, confirmed jsonb, token bigint);
\copy origin FROM origin BINARY
CREATE TEMP TABLE unconfirmed AS
    SELECT (f ->> 'parked')::int8range AS parked, (f ->> 'timeouts')::int8range AS timeouts
    FROM consumer c, origin o, LATERAL (SELECT c.copied_from -> o.queue) x (f)
    WHERE c.id = :id AND f -> 'run' <> coalesce(o.confirmed, 'null');
SELECT FROM delete_parked(ARRAY(SELECT p.id FROM parked p, unconfirmed u WHERE p.id <@ u.parked)) \g /dev/null
DELETE FROM outbox_delayed d USING unconfirmed u WHERE d.id <@ u.timeouts;

-- The facts of a parked message stay valid, because its rules come with it.
INSERT INTO rules (consumer, entry, definition, since, traits)
    SELECT DISTINCT ON (definition) :id, :'new_name', definition, since, traits FROM old_rules o
    WHERE NOT EXISTS (SELECT FROM rules r WHERE r.consumer = :id AND r.definition = o.definition) ORDER BY definition, since DESC;

TRUNCATE packed;
\copy packed FROM parked BINARY
CREATE TEMP TABLE new_parked AS SELECT p.* FROM packed, json_populate_record(NULL::parked, value) p;
TRUNCATE packed;
\copy packed FROM timeouts BINARY
CREATE TEMP TABLE new_timeouts AS SELECT d.* FROM packed, json_populate_record(NULL::outbox_delayed, value) d;
CREATE TEMP TABLE new_chunks AS SELECT parked, seq, data FROM parked_chunk LIMIT 0;
\copy new_chunks FROM chunks BINARY

-- Ids and places say which message is older.  So all ids grow by the same number, and places stay.
SELECT pg_get_serial_sequence('parked', 'id') AS parked_ids, pg_get_serial_sequence('outbox_delayed', 'id') AS timeout_ids \gset
SELECT nextval(:'parked_ids') AS first_parked, nextval(:'timeout_ids') AS first_timeout \gset
SELECT setval(:'parked_ids', :first_parked + (SELECT coalesce(max(id), 0) FROM new_parked)) AS last_parked,
    setval(:'timeout_ids', :first_timeout + (SELECT coalesce(max(id), 0) FROM new_timeouts)) AS last_timeout \gset
SELECT setval('parked_token', token) FROM origin WHERE token > nextval('parked_token') \g /dev/null
UPDATE new_parked p SET id = id + :first_parked, original = original + :first_parked, replaced_by = replaced_by + :first_parked,
    consumer = :id, entry = NULL, token = nextval('parked_token'), run_token = NULL, rules = coalesce((
        SELECT min(r.id) FROM old_rules o JOIN rules r USING (definition) WHERE o.id = p.rules AND r.consumer = :id), 0);
INSERT INTO parked OVERRIDING SYSTEM VALUE SELECT * FROM new_parked ORDER BY id;
INSERT INTO parked_chunk (parked, seq, data) SELECT parked + :first_parked, seq, data FROM new_chunks;
SELECT format('another shard has a timeout "%s", too: the one of %s is sent at its time, but cannot be cancelled',
    name, :'old_name')
FROM new_timeouts JOIN outbox_delayed USING (name);
UPDATE new_timeouts t SET id = id + :first_timeout, history = NULL,
    name = CASE WHEN NOT EXISTS (SELECT FROM outbox_delayed d WHERE d.name = t.name) THEN name END;
INSERT INTO outbox_delayed OVERRIDING SYSTEM VALUE SELECT * FROM new_timeouts;

UPDATE consumer c SET copied_from = c.copied_from || jsonb_build_object(o.queue, o.facts || jsonb_build_object(
    'parked', int8range(:first_parked, :last_parked, '[]'), 'timeouts', int8range(:first_timeout, :last_timeout, '[]')))
FROM origin o WHERE c.id = :id;
SELECT record_action('shard', :id, p_detail => format('%s parked messages and %s timeouts have come from %s',
    (SELECT count(*) FROM new_parked), (SELECT count(*) FROM new_timeouts), :'old_name')) \g /dev/null
SELECT extract(epoch FROM registered_at) FROM consumer WHERE id = :id \g registered
DISCARD TEMP;
COMMIT;
END

sh sql "$old_database" <<'END'
\i old.sql
CREATE TEMP TABLE answer (kind text, hex text);
\copy answer FROM moving DELIMITER ':'
CREATE TEMP TABLE moving AS SELECT decode(hex, 'hex') AS routing_key FROM answer WHERE kind = 'key';
CREATE TEMP TABLE entrances AS SELECT decode(hex, 'hex') AS exchange FROM answer WHERE kind = 'exchange';
ANALYZE moving, entrances;

-- A replay's messages stay with their history.  The default exchange has the name of a queue as its routing key.
CREATE TEMP VIEW moving_parked AS
    SELECT * FROM parked WHERE consumer = :id AND replay IS NULL AND exchange <> '' AND routing_key IN (TABLE moving);
-- A timeout whose cause is unknown belongs to its own routing key, if it is addressed to the shards.
CREATE TEMP VIEW owners AS
    SELECT id, name, coalesce(owner, CASE WHEN exchange IN (TABLE entrances) THEN routing_key END) AS owner FROM timeouts;
\if :is_check
    CREATE TEMP TABLE taken AS SELECT id FROM moving_parked;
    CREATE TEMP TABLE taken_timeouts AS SELECT id, owner FROM owners WHERE owner IN (TABLE moving);
\else
    SELECT FROM consumer WHERE id = :id FOR NO KEY UPDATE \g /dev/null
    CREATE TEMP TABLE taken AS SELECT id FROM moving_parked FOR UPDATE;
    CREATE TEMP TABLE taken_timeouts AS
        SELECT d.id, o.owner FROM outbox_delayed d JOIN owners o USING (id) WHERE o.owner IN (TABLE moving) FOR UPDATE OF d;
\endif
ANALYZE taken, taken_timeouts;

SELECT format('%s: the shard of %s timeouts is unknown, such as %s.  They stay here and are sent at their time, but the new '
    'shard cannot cancel or move them.  To assign them, see "Timeouts without a routing key" in speed.md.',
    :'old_name', count(*), array_to_string((array_agg(quote_literal(name) ORDER BY name))[:5], ', '))
FROM owners WHERE owner IS NULL HAVING count(*) > 0;
SELECT format('%s: the shard of %s parked messages is unknown, because they were sent directly to the queue.  They stay here.',
    :'old_name', count(*))
FROM parked WHERE consumer = :id AND replay IS NULL AND exchange = '' AND state <> 'discarded' HAVING count(*) > 0;
SELECT format('%s: %s delayed messages or timeouts are addressed directly to the old queue, and cannot be sent once it is '
    'deleted.  Give them the exchange of the shards and a routing key in messaging.outbox_delayed.', :'old_name', count(*))
FROM outbox_delayed d, consumer c WHERE c.id = :id AND d.exchange = '' AND d.routing_key = c.queue HAVING count(*) > 0;

-- While the shards still work, --check passes over what ends by itself.
SELECT coalesce(string_agg(format(E'\n  %s: %s', what, n), ''), '') AS obstacles, count(*) > 0 AS is_busy FROM (VALUES
    ('unsettled calls or programs, which the new shard would repeat; resolve or retry their messages', (
        SELECT count(*) FROM in_progress i
        WHERE i.consumer = :id AND i.kind <> 'entity' AND NOT (:is_check AND i.until > now()) AND NOT EXISTS (
            SELECT FROM parked p WHERE p.consumer = :id AND i.key IN (p.key, '\xfd'::bytea || int8send(p.id)) AND
                p.id NOT IN (TABLE taken)))),
    ('messages that are running; repeat the command, and pause the consumer if it has a backlog', (
        SELECT count(*) FROM parked JOIN taken USING (id)
        WHERE NOT :is_check AND state = 'waiting' AND
            (token = run_token OR token = ANY ((SELECT tokens_in_batches(:id))::bigint[])))),
    ('ordered messages or dead letters in the outbox; wait until they are published', (
        SELECT count(*) FROM outbox WHERE (order_key IS NOT NULL OR parked IN (TABLE taken) AND broker IS NOT NULL) AND
            NOT (:is_check AND attempts = 0 AND created_at > now() - interval '1 minute'))),
    ('replays that are running; wait for them, or stop them', (
        SELECT count(*) FROM replay_view WHERE consumer = :'old_name' AND state = 'running')),
    ('gaps, whose lost keys the new shard would lack; recover and resolve them', (
        SELECT count(*) FROM gap_view WHERE resolved_at IS NULL))) t (what, n) WHERE n > 0 \gset
\if :is_busy
    \warn :old_name 'has' :obstacles
    DO $$ BEGIN RAISE 'this shard is not ready, and nothing was moved'; END $$;
\endif
SELECT format('%s parked messages and %s timeouts', (SELECT count(*) FROM taken), (SELECT count(*) FROM taken_timeouts))
    AS counts, gen_random_uuid() AS run \gset
\if :is_check
    \echo :old_name 'is ready:' :counts 'would move to' :new_name
    ROLLBACK;
    \quit
\endif

UPDATE outbox_delayed d SET cause_routing_key = t.owner FROM taken_timeouts t WHERE d.id = t.id AND d.cause_routing_key IS NULL;
COPY (SELECT row_to_json(p) FROM parked p WHERE id IN (TABLE taken)) TO STDOUT BINARY \g parked
COPY (SELECT parked, seq, data FROM parked_chunk WHERE parked IN (TABLE taken)) TO STDOUT BINARY \g chunks
COPY (SELECT row_to_json(d) FROM outbox_delayed d WHERE id IN (SELECT id FROM taken_timeouts)) TO STDOUT BINARY \g timeouts
-- A shard is known by the time of its registration, because names may change or be equal.  erase needs the salts.
COPY (
    SELECT c.queue, jsonb_build_object('name', c.name, 'registered', extract(epoch FROM c.registered_at), 'at', clock_timestamp(),
        'run', :'run', 'names', names_of(c.name), 'salts', ARRAY(
            SELECT to_jsonb(salt) FROM consumer UNION SELECT jsonb_path_query(copied_from, '$.*.salts[*]') FROM consumer)),
        c.copied_to -> :'new_queue' -> 'run', nextval('parked_token')
    FROM consumer c WHERE c.id = :id) TO STDOUT BINARY \g origin
\set is_imported `sh sql "$new_database" <import.sql >&2 && echo true || echo false`
\if :is_imported
    \set registered `cat registered`
\else
    DO $$ BEGIN RAISE 'the new shard has failed, and nothing was moved'; END $$;
\endif
SELECT FROM delete_parked(ARRAY(TABLE taken)) \g /dev/null
DELETE FROM outbox_delayed WHERE id IN (SELECT id FROM taken_timeouts);
UPDATE consumer SET copied_to = copied_to ||
    jsonb_build_object(:'new_queue', jsonb_build_object('name', :'new_name', 'registered', :registered, 'run', :'run'))
WHERE id = :id;
SELECT record_action('shard', :id, p_detail => format('%s have moved to %s', :'counts', :'new_name')) \g /dev/null
DISCARD TEMP;
COMMIT;
\echo :old_name 'has given' :counts 'to' :new_name
END
! $is_check || exit 0

# ---- Copy the keys.  Nothing is left in the old shard that could add one for a routing key that moves.

# Each database numbers its own replays, so their keys would make duplicates of the new shard's: see replay_key.
sh sql "$old_database" <<'END'
SELECT id FROM consumer WHERE name = :'old_name' \gset
COPY (SELECT key, at, content_type, data FROM result WHERE consumer = :id) TO STDOUT BINARY \g results
COPY (SELECT key, fingerprint, labels, at FROM inbox WHERE consumer = :id AND
    CASE WHEN key LIKE '\001(replay %' THEN encode(substr(key, 2), 'escape') !~ '^\(replay \d+ of history \d+\)$' ELSE true END)
    TO STDOUT BINARY \g keys
COPY (SELECT entity, version, rule, place FROM entity WHERE consumer = :id) TO STDOUT BINARY \g versions
END

sh sql "$new_database" <<'END'
\i new.sql
CREATE TEMP TABLE keys AS SELECT key, fingerprint, labels, at FROM inbox LIMIT 0;
CREATE TEMP TABLE results AS SELECT key, at, content_type, data FROM result LIMIT 0;
CREATE TEMP TABLE versions AS SELECT entity, version, rule, place FROM entity LIMIT 0;
\copy keys FROM keys BINARY
\copy results FROM results BINARY
\copy versions FROM versions BINARY
INSERT INTO inbox AS x (consumer, key, fingerprint, labels, at) SELECT :id, * FROM keys
    ON CONFLICT (consumer, key) DO UPDATE
    SET fingerprint = excluded.fingerprint, labels = excluded.labels, at = excluded.at
    WHERE excluded.at > x.at;
INSERT INTO result AS x (consumer, key, at, content_type, data) SELECT :id, * FROM results WHERE key IN (SELECT key FROM keys)
    ON CONFLICT (consumer, key) DO UPDATE
    SET at = excluded.at, content_type = excluded.content_type, data = excluded.data WHERE excluded.at > x.at;
INSERT INTO entity AS x (consumer, entity, version, rule, place) SELECT :id, * FROM versions
    ON CONFLICT (consumer, entity) DO UPDATE SET version = excluded.version, rule = excluded.rule, place = excluded.place
    WHERE (excluded.version, excluded.place) > (x.version, x.place);
UPDATE consumer c SET expired_until = greatest(c.expired_until, o.expired_until) FROM old_consumer o WHERE c.id = :id;
DISCARD TEMP;
COMMIT;
END
