/* SPDX-License-Identifier: MIT */
/* What a session knows of the server's types, to convert values for them and from them. */
#ifndef INBOXD_DB_TYPES_H
#define INBOXD_DB_TYPES_H

#include "db/db.h"

/* Says how the values of a type are written.  A domain has the form of its base type. */
enum db_form {
	DB_FORM_TEXT, /* All other types have it. */
	DB_FORM_BOOL,
	DB_FORM_INTEGER,
	DB_FORM_NUMBER,
	DB_FORM_BYTEA,
	DB_FORM_JSON,
	DB_FORM_DATE,
	DB_FORM_TIME,
	DB_FORM_TIMETZ,
	DB_FORM_TIMESTAMP,
	DB_FORM_TIMESTAMPTZ,
	DB_FORM_INTERVAL,
	DB_FORM_ARRAY,
	DB_FORM_ROW,
	DB_FORM_MONEY,
	DB_FORM_HSTORE,
	DB_FORM_RANGE,
	DB_FORM_MULTIRANGE,
};

struct db_field {
	const char *name;
	const struct db_type *type;
};

struct db_type {
	enum db_form form;
	char delimiter;                /* It separates the elements of an array. */
	const struct db_type *element; /* An array, a range or a multirange has one. */
	const struct db_field *fields; /* Only a row has them. */
	uint32_t n_fields;
	bool has_decimal_comma; /* Money has it in some locales. */
	bool is_name;           /* The server cuts a long text for the type name. */
};

/* Returns NULL if the server must be asked.  Types are valid until db_types_expire.  Without a
 * session, it finds only the usual built-in types. */
const struct db_type *db_type_find(const struct db_conn *c, uint32_t oid);
/* Asks the server if that is necessary.  Nothing may be queued. */
enum rc db_type_ask(
	struct db_conn *c, uint32_t oid, const struct db_type **ret, struct err *err) MUST_CHECK;
/* Forgets the types that contain a row, because ALTER TABLE and ALTER TYPE change them, and those
 * that contain money, which depends on a setting. */
void db_types_expire(struct db_conn *c);

#endif
