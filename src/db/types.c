/* SPDX-License-Identifier: MIT */
/* Asks the catalog what a type is made of, and remembers that for the session. */
#include "db/types.h"

#include "base/fd.h"
#include "db/internal.h"

/* A handler that needs more keeps creating types, as it does with temporary tables. */
enum { MOST_LASTING = 256 };

struct db_known_type {
	struct db_known_type *next;
	uint32_t oid;
	const struct db_type *type;
};

/* PostgreSQL never changes these OIDs. */
static const struct db_type *find_built_in(uint32_t oid)
{
	static const struct db_type forms[] = {{DB_FORM_TEXT}, {DB_FORM_BOOL}, {DB_FORM_INTEGER},
		{DB_FORM_NUMBER}, {DB_FORM_BYTEA}, {DB_FORM_JSON}, {DB_FORM_DATE}, {DB_FORM_TIME},
		{DB_FORM_TIMETZ}, {DB_FORM_TIMESTAMP}, {DB_FORM_TIMESTAMPTZ}, {DB_FORM_INTERVAL}};
	static const struct db_type name = {DB_FORM_TEXT, .is_name = true};
	switch (oid) {
	case 25:   /* text */
	case 1042: /* character */
	case 1043: /* character varying */
	case 2278: /* void */
	case 2950: /* uuid */
		return &forms[DB_FORM_TEXT];
	case 16:
		return &forms[DB_FORM_BOOL];
	case 20: /* bigint */
	case 21: /* smallint */
	case 23: /* integer */
	case 26: /* oid */
		return &forms[DB_FORM_INTEGER];
	case 700:  /* real */
	case 701:  /* double precision */
	case 1700: /* numeric */
		return &forms[DB_FORM_NUMBER];
	case 17:
		return &forms[DB_FORM_BYTEA];
	case 114:  /* json */
	case 3802: /* jsonb */
		return &forms[DB_FORM_JSON];
	case 19:
		return &name;
	case 1082:
		return &forms[DB_FORM_DATE];
	case 1083:
		return &forms[DB_FORM_TIME];
	case 1266:
		return &forms[DB_FORM_TIMETZ];
	case 1114:
		return &forms[DB_FORM_TIMESTAMP];
	case 1184:
		return &forms[DB_FORM_TIMESTAMPTZ];
	case 1186:
		return &forms[DB_FORM_INTERVAL];
	default:
		return NULL;
	}
}

static const struct db_type *find_in(const struct db_type_list *list, uint32_t oid)
{
	for (const struct db_known_type *known = list->first; known != NULL; known = known->next)
		if (known->oid == oid)
			return known->type;
	return NULL;
}

const struct db_type *db_type_find(const struct db_conn *c, uint32_t oid)
{
	const struct db_type *type = find_built_in(oid);
	if (type == NULL && c != NULL)
		type = find_in(&c->lasting_types, oid);
	return type == NULL && c != NULL ? find_in(&c->row_types, oid) : type;
}

static struct db_type_list *list_for(struct db_conn *c, const struct db_type *type)
{
	while (type->element != NULL)
		type = type->element;
	const bool may_change = type->form == DB_FORM_ROW || type->form == DB_FORM_MONEY;
	return may_change ? &c->row_types : &c->lasting_types;
}

static const struct db_type *keep(struct db_conn *c, struct db_type type)
{
	return memcpy(arena_alloc(&list_for(c, &type)->memory, sizeof type), &type, sizeof type);
}

/* A type has one row, or one for each of its fields.  HAS_COMMA is NULL unless the type is money.
 * A currency without decimal places shows its decimal comma only by the dot between thousands. */
enum { BASE, ELEMENT, DELIMITER, IS_ROW, FIELD_NAME, FIELD_TYPE, IS_HSTORE, HAS_COMMA };
enum { SUBTYPE = HAS_COMMA + 1, RANGE };
static const char type_sql[] =
	"SELECT t.typbasetype, CASE t.typinput WHEN 'pg_catalog.array_in'::pg_catalog.regproc "
	"THEN t.typelem END, t.typdelim, t.typrelid <> 0, a.attname, a.atttypid, "
	"(SELECT p.prosrc = 'hstore_in' FROM pg_catalog.pg_proc p WHERE p.oid = t.typinput), "
	"CASE t.oid WHEN 790 THEN 1000.5::pg_catalog.money::pg_catalog.text ~ '0,5|1[.]00' END, "
	"(SELECT r.rngsubtype FROM pg_catalog.pg_range r WHERE r.rngtypid = t.oid), "
	"(SELECT r.rngtypid FROM pg_catalog.pg_range r WHERE r.rngmultitypid = t.oid) "
	"FROM pg_catalog.pg_type t LEFT JOIN pg_catalog.pg_attribute a "
	"ON a.attrelid = t.typrelid AND a.attnum > 0 AND NOT a.attisdropped "
	"WHERE t.oid = $1::pg_catalog.oid ORDER BY a.attnum";

static uint32_t oid_at(const struct db_result *res, size_t row, size_t column)
{
	return (uint32_t)db_result_int(res, row, column);
}

static enum rc read_fields(
	struct db_conn *c, const struct db_result *res, struct db_type *type, struct err *err)
{
	struct arena *memory = &c->row_types.memory;
	const size_t n = db_result_text(res, 0, FIELD_NAME) != NULL ? db_result_rows(res) : 0;
	struct db_field *fields = arena_alloc(memory, n * sizeof *fields);
	for (size_t i = 0; i < n; i++) {
		fields[i].name = arena_printf(memory, "%s", db_result_text(res, i, FIELD_NAME));
		if (db_type_ask(c, oid_at(res, i, FIELD_TYPE), &fields[i].type, err) != RC_OK)
			return err->rc;
	}
	*type = (struct db_type){DB_FORM_ROW, .fields = fields, .n_fields = (uint32_t)n};
	return RC_OK;
}

static enum rc read_type(
	struct db_conn *c, const struct db_result *res, const struct db_type **ret, struct err *err)
{
	struct db_type type = {DB_FORM_TEXT};
	enum rc rc = RC_OK;
	if (oid_at(res, 0, BASE) != 0)
		return db_type_ask(c, oid_at(res, 0, BASE), ret, err);
	if (oid_at(res, 0, ELEMENT) != 0) {
		type = (struct db_type){DB_FORM_ARRAY, (char)db_result_int(res, 0, DELIMITER)};
		rc = db_type_ask(c, oid_at(res, 0, ELEMENT), &type.element, err);
	} else if (oid_at(res, 0, SUBTYPE) != 0) {
		type.form = DB_FORM_RANGE;
		rc = db_type_ask(c, oid_at(res, 0, SUBTYPE), &type.element, err);
	} else if (oid_at(res, 0, RANGE) != 0) {
		type.form = DB_FORM_MULTIRANGE;
		rc = db_type_ask(c, oid_at(res, 0, RANGE), &type.element, err);
	} else if (db_result_int(res, 0, IS_ROW) != 0) {
		rc = read_fields(c, res, &type, err);
	} else if (db_result_int(res, 0, IS_HSTORE) != 0) {
		type.form = DB_FORM_HSTORE;
	} else if (db_result_text(res, 0, HAS_COMMA) != NULL) {
		type.form = DB_FORM_MONEY;
		type.has_decimal_comma = db_result_int(res, 0, HAS_COMMA) != 0;
	}
	if (rc == RC_OK)
		*ret = keep(c, type);
	return rc;
}

enum rc db_type_ask(struct db_conn *c, uint32_t oid, const struct db_type **ret, struct err *err)
{
	AUTO(result) struct db_result *res = NULL;
	const struct db_type *type = db_type_find(c, oid);
	if (type != NULL) {
		*ret = type;
		return RC_OK;
	}
	AUTO(free) char *number = xasprintf("%u", oid);
	if (db_exec(c, type_sql, 1, &(struct db_value){.data = number}, true, &res, err) != RC_OK)
		return err->rc;
	if (db_result_rows(res) == 0) /* It is dropped, or is newer than the snapshot. */
		return err_set(
			err, RC_RETRY, "the type with the OID %u is not in the catalog", oid);
	if (read_type(c, res, &type, err) != RC_OK)
		return err->rc;
	struct db_type_list *list = list_for(c, type);
	struct db_known_type *known = arena_alloc(&list->memory, sizeof *known);
	*known = (struct db_known_type){list->first, oid, type};
	list->first = known;
	list->n++;
	*ret = type;
	return RC_OK;
}

static void forget(struct db_type_list *list)
{
	arena_done(&list->memory);
	*list = (struct db_type_list){0};
}

void db_types_done(struct db_conn *c)
{
	forget(&c->row_types);
	forget(&c->lasting_types);
}

void db_types_expire(struct db_conn *c)
{
	if (c->lasting_types.n > MOST_LASTING)
		db_types_done(c);
	else if (c->row_types.memory.last != NULL)
		forget(&c->row_types);
}
