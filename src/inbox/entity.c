/* SPDX-License-Identifier: MIT */
/* Keeps `order`: the claim locks and reads the entities, and the commit writes their versions. */
#include "inbox/part.h"

#include "base/fd.h"

static bool is_needed(const struct config_consumer *c, const struct handler_traits *handler)
{
	(void)handler;
	return c->order.entity.text != NULL;
}

/* Lists the rows of all retries, and the last row of each of the n entities. */
static void list_rows(const struct tx *tx, size_t n, struct array *ret_all, struct array *ret_last)
{
	AUTO(free) struct claimed_row *last = xcalloc(n + 1, sizeof *last);
	for (const struct claim *c = tx->claims; c < tx->claims + tx->n; c++) {
		array_add_int8(ret_all, c->row->id);
		if (c->entity != NULL && c->row->position >= last[c->entity->row].position)
			last[c->entity->row] = *c->row;
	}
	for (size_t i = 0; i < n; i++)
		array_add_int8(ret_last, last[i].id);
}

static void queue_entities(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	AUTO(array) struct array entities = {.type = ARRAY_BYTEA};
	AUTO(array) struct array locks = {.type = ARRAY_INT8};
	AUTO(array) struct array rows = {.type = ARRAY_INT8}, last = {.type = ARRAY_INT8};
	for (size_t i = 0; i < tx->n; i++)
		if (tx->claims[i].entity != NULL) /* An ignored message has no entity. */
			tx->claims[i].entity->row = SIZE_MAX;
	for (size_t i = 0; i < tx->n; i++) {
		struct entity *e = tx->claims[i].entity;
		if (e == NULL || e->row != SIZE_MAX)
			continue;
		e->row = entities.n;
		array_add_bytea(&entities, buf_bytes(&e->name));
		array_add_int8(&locks, inbox_entity_lock_id(x, buf_bytes(&e->name)));
	}
	if (tx->retry.is_on)
		list_rows(tx, entities.n, &rows, &last);
	inbox_queue(x, DB_QUALIFIED "SELECT * FROM @.claim_entities($1, $2, $3, $4, $5, $6)",
		VALUES(VALUE_INT(x->id), array_value(&entities), array_value(&locks),
			value_text(x->consumer->order.text), array_value(&rows),
			array_value(&last)),
		ret);
}

static void read_entities(struct inbox *x, struct tx *tx, const struct db_result *res)
{
	size_t n_entities = 0;
	(void)x;
	for (size_t i = 0; i < tx->n; i++)
		if (tx->claims[i].entity != NULL && tx->claims[i].entity->row >= n_entities)
			n_entities = tx->claims[i].entity->row + 1;
	for (size_t i = 0; i < tx->n; i++) {
		struct entity *e = tx->claims[i].entity;
		if (e == NULL)
			continue;
		e->has_roused = false;
		for (size_t row = n_entities; row < db_result_rows(res); row++)
			e->has_roused |= (size_t)db_result_int(res, row, 1) == e->row + 1;
		bool has_version = db_result_value(res, e->row, 1).data != NULL;
		e->state = (enum entity_state)db_result_int(res, e->row, 0);
		e->committed = has_version ? db_result_int(res, e->row, 1) : VERSION_NONE;
		e->committed_place = 0;
	}
}

static void queue_versions(struct inbox *x, struct tx *tx)
{
	static const char sql[] =
		"INSERT INTO @.entity (consumer, entity, version, rule, place) SELECT $1::integer, "
		"t.e, t.v, $4::text, least(t.p, (SELECT "
		"coalesce(pg_catalog.pg_sequence_last_value('@.parked_token'), 0))) "
		"FROM ROWS FROM (pg_catalog.unnest((SELECT $2::bytea[])), "
		"pg_catalog.unnest((SELECT $3::bigint[])), pg_catalog.unnest((SELECT "
		"$5::bigint[]))) "
		"AS t (e, v, p) ON CONFLICT (consumer, entity) DO UPDATE SET "
		"version = excluded.version, rule = excluded.rule, place = excluded.place";
	AUTO(array) struct array entities = {.type = ARRAY_BYTEA};
	AUTO(array) struct array versions = {.type = ARRAY_INT8}, places = {.type = ARRAY_INT8};
	for (size_t i = 0; i < tx->n; i++) {
		struct entity *e = tx->claims[i].entity;
		if (e == NULL || (e->version == e->committed && e->place == e->committed_place))
			continue;
		e->committed = e->version; /* Prevents a second write for the same entity. */
		e->committed_place = e->place;
		array_add_int8(&places, e->place);
		array_add_bytea(&entities, buf_bytes(&e->name));
		array_add_int8(&versions, e->version);
	}
	if (entities.n != 0)
		inbox_queue(x, sql,
			VALUES(VALUE_INT(x->id), array_value(&entities), array_value(&versions),
				value_text(x->consumer->order.text), array_value(&places)),
			NULL);
}

static void queue_rousing_and_versions(struct inbox *x, struct tx *tx, struct db_result **)
{
	AUTO(array) struct array entities = {.type = ARRAY_BYTEA};
	for (const struct claim *c = tx->claims; c < tx->claims + tx->n; c++)
		if (c->entity != nullptr && c->entity->has_roused)
			array_add_bytea(&entities, buf_bytes(&c->entity->name));
	if (entities.n != 0)
		inbox_queue(x, "SELECT @.rouse_entities($1, $2)",
			VALUES(VALUE_INT(x->id), array_value(&entities)), nullptr);
	queue_versions(x, tx);
}

const struct tx_part entity_part = {.is_needed = is_needed,
	.queue_claim = queue_entities,
	.read_claim = read_entities,
	.queue_commit = queue_rousing_and_versions};

/* ---- the order of arrival -------------------------------------------------------------------- */

static bool has_versions(const struct config_consumer *c, const struct handler_traits *handler)
{
	(void)handler;
	return c->order.version.text != NULL;
}

/* Only a parked message can have arrived before the one that was committed last.  It counts as
 * having arrived with the first of its copies. */
static void queue_places(struct inbox *x, struct tx *tx, struct db_result **ret)
{
	static const char sql[] =
		"SELECT (SELECT pg_catalog.min((SELECT coalesce(p.own_place, p.place) "
		"FROM @.parked p WHERE p.id = c.id)) FROM @.copies_of(t.id) c), "
		"(SELECT e.place FROM @.entity e "
		"WHERE e.consumer = $1::integer AND e.entity = t.entity) "
		"FROM ROWS FROM (pg_catalog.unnest((SELECT $2::bigint[])), "
		"pg_catalog.unnest((SELECT $3::bytea[]))) WITH ORDINALITY AS t (id, entity, o) "
		"ORDER BY t.o";
	AUTO(array) struct array rows = {.type = ARRAY_INT8}, entities = {.type = ARRAY_BYTEA};
	if (!tx->retry.is_on)
		return;
	for (const struct claim *c = tx->claims; c < tx->claims + tx->n; c++) {
		array_add_int8(&rows, c->row->id);
		array_add_bytea(
			&entities, c->entity != NULL ? buf_bytes(&c->entity->name) : bytes_str(""));
	}
	inbox_queue(
		x, sql, VALUES(VALUE_INT(x->id), array_value(&rows), array_value(&entities)), ret);
}

static void read_places(struct inbox *x, struct tx *tx, const struct db_result *res)
{
	(void)x;
	for (size_t i = 0; tx->retry.is_on && i < tx->n; i++) {
		tx->claims[i].row->place = db_result_int(res, i, 0);
		if (tx->claims[i].entity != NULL)
			tx->claims[i].entity->committed_place = db_result_int(res, i, 1);
	}
}

const struct tx_part place_part = {
	.is_needed = has_versions, .queue_claim = queue_places, .read_claim = read_places};
