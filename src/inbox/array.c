/* SPDX-License-Identifier: MIT */
/* Parameters for the inbox's statements. */
#include "inbox/array.h"

#include "base/utf8.h"

#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <unistd.h>

enum { AT_N = 12 };

static void begin(struct array *a)
{
	const uint32_t header[] = {
		1 /* dimension */, 0 /* NULLs */, a->type, 0, 1 /* lower bound */};
	for (size_t i = 0; i < sizeof header / sizeof header[0] && a->data.size < sizeof header;
		i++)
		buf_add_u32(&a->data, header[i]);
}

void array_add_bytea(struct array *a, struct bytes value)
{
	begin(a);
	a->n++;
	buf_add_u32(&a->data, (uint32_t)value.size);
	buf_add(&a->data, value.data, value.size);
}

void array_add_int8(struct array *a, int64_t value)
{
	const uint64_t wire = htobe64((uint64_t)value);
	array_add_bytea(a, bytes_of(&wire, sizeof wire));
}

struct db_value array_value(struct array *a)
{
	begin(a);
	buf_put_number(&a->data, AT_N, a->n, 4);
	return value_bytea(buf_bytes(&a->data));
}

struct db_value value_int(struct number_text *store, int64_t v)
{
	(void)snprintf(store->text, sizeof store->text, "%" PRId64, v);
	return value_text(store->text);
}

struct db_value inbox_host_name(void)
{
	static char clean[HOST_NAME_MAX + 1];
	char name[HOST_NAME_MAX + 1] = "";
	(void)gethostname(name, sizeof name - 1);
	utf8_clean(bytes_str(name), clean, sizeof clean);
	return value_text(clean);
}
