/* SPDX-License-Identifier: MIT */
/* Entities and the offset of a stream: the claim locks and reads them, the commit writes them. */
#include "inbox/sql.h"

#include "base/fd.h"

/* Consumers have positive ids, so no key has this lock. */
int64_t inbox_entity_lock_id(const struct inbox *x, struct bytes entity)
{
	return (int64_t)key_lock_id(db_conn_schema_name(x->db), (uint32_t)-x->id, entity);
}

void inbox_queue_entities(
	struct inbox *x, const struct claim *claims, size_t n, struct db_result **ret)
{
	AUTO(array) struct array entities = {.type = ARRAY_BYTEA};
	AUTO(array) struct array locks = {.type = ARRAY_INT8};
	for (size_t i = 0; i < n; i++)
		claims[i].entity->row = SIZE_MAX;
	for (size_t i = 0; i < n; i++) {
		struct entity *e = claims[i].entity;
		if (e->row != SIZE_MAX)
			continue;
		e->row = entities.n;
		array_add_bytea(&entities, buf_bytes(&e->name));
		array_add_int8(&locks, inbox_entity_lock_id(x, buf_bytes(&e->name)));
	}
	inbox_queue(x, "SELECT * FROM @.lock_entities($1, $2, $3, $4, $5)",
		VALUES(VALUE_INT(x->id), array_value(&entities), array_value(&locks),
			value_text(x->consumer->order.text),
			claims[0].parked != 0 ? VALUE_INT(claims[0].parked) : value_text(NULL)),
		ret);
}

void inbox_read_entities(const struct claim *claims, size_t n, const struct db_result *res)
{
	for (size_t i = 0; i < n; i++) {
		struct entity *e = claims[i].entity;
		bool has_version = db_result_value(res, e->row, 1).data != NULL;
		e->state = (enum entity_state)db_result_int(res, e->row, 0);
		e->committed = has_version ? db_result_int(res, e->row, 1) : VERSION_NONE;
	}
}

void inbox_queue_versions(struct inbox *x, const struct claim *claims, size_t n)
{
	static const char sql[] = "INSERT INTO @.entity (consumer, entity, version, rule) SELECT "
				  "$1::integer, t.e, t.v, $4::text "
				  "FROM ROWS FROM (pg_catalog.unnest((SELECT $2::bytea[])), "
				  "pg_catalog.unnest((SELECT $3::bigint[]))) AS t (e, v) "
				  "ON CONFLICT (consumer, entity) DO UPDATE SET version = "
				  "excluded.version, rule = excluded.rule";
	AUTO(array) struct array entities = {.type = ARRAY_BYTEA};
	AUTO(array) struct array versions = {.type = ARRAY_INT8};
	for (size_t i = 0; i < n; i++) {
		struct entity *e = claims[i].entity;
		if (e->version == e->committed)
			continue;
		e->committed = e->version; /* each entity once */
		array_add_bytea(&entities, buf_bytes(&e->name));
		array_add_int8(&versions, e->version);
	}
	if (entities.n != 0)
		inbox_queue(x, sql,
			VALUES(VALUE_INT(x->id), array_value(&entities), array_value(&versions),
				value_text(x->consumer->order.text)),
			NULL);
}

/* ---- streams --------------------------------------------------------------------------------- */

void inbox_queue_offset(struct inbox *x, struct db_result **ret)
{
	static const char sql[] = "SELECT next_offset FROM @.stream WHERE consumer = $1::integer "
				  "AND queue = $2::text FOR UPDATE SKIP LOCKED";
	inbox_queue(x, sql, VALUES(VALUE_INT(x->id), value_text(x->consumer->queue)), ret);
}

uint64_t inbox_read_offset(const struct db_result *res)
{
	return db_result_rows(res) != 0 ? (uint64_t)db_result_int(res, 0, 0) : OFFSET_UNKNOWN;
}

void inbox_queue_position(struct inbox *x, struct position to)
{
	static const char sql[] =
		"UPDATE @.stream SET next_offset = $3::bigint, marked_at = $3::bigint, mark = "
		"$4::bigint WHERE consumer = $1::integer AND queue = $2::text";
	inbox_queue(x, sql,
		VALUES(VALUE_INT(x->id), value_text(x->consumer->queue), VALUE_INT(to.offset),
			VALUE_INT(to.mark)),
		NULL);
}
