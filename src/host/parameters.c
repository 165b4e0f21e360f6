/* SPDX-License-Identifier: MIT */
/* Turns the arguments of a statement into parameters, and finds out their types if that is needed.
 *
 * A type can change at any time, so an earlier answer of the server counts only in three cases:
 *   - The statement stays prepared.  Then its guard covers the types.
 *   - Its row is joined.  Then the joined statement checks its table: see join_buffer_types.
 *   - The answer is of the present epoch.  Its locks keep the tables as they are.  An epoch ends
 * with the transaction, and when a statement may have changed what a name means. */
#include "host/internal.h"

#include "base/fd.h"
#include "host/convert.h"

/* libpq reads a text up to its first NUL, so one that may lack it is copied. */
static struct db_value terminated(struct host *h, struct bytes text)
{
	if (!arena_has(&h->entry.arena, text))
		text = arena_copy(&h->entry.arena, text);
	return (struct db_value){.data = text.data, .size = text.size};
}

/* Values of lend_bytea are sent as binary. */
static int32_t bind_texts(struct inboxd_call *call, const struct arguments *a, struct db_value *ret)
{
	for (uint32_t i = 0; i < a->n; i++) {
		const struct bytes text = bytes_of_value(a->texts[i]);
		if (arena_has(&call->host->entry.bytes, text))
			ret[i] = (struct db_value){text.data, text.size, .binary = true};
		else if (text.data == NULL || memchr(text.data, '\0', text.size) == NULL)
			ret[i] = terminated(call->host, text);
		else
			return queue_refuse(call,
				"parameter $%u has a NUL inside, which text cannot hold (bytes for "
				"a bytea go through the function bytea)",
				i + 1);
	}
	return INBOXD_DONE;
}

int32_t parameters_bind(struct inboxd_call *call, const struct arguments *a, struct db_value *ret,
	bool *ret_needs_types)
{
	*ret_needs_types = false;
	if (a->values == NULL)
		return bind_texts(call, a, ret);
	for (uint32_t i = 0; i < a->n; i++) {
		const struct inboxd_tree *value = &a->values[i];
		if (convert_needs_type(value))
			*ret_needs_types = true;
		else if (value->kind == INBOXD_IS_NULL)
			ret[i] = (struct db_value){0};
		else
			ret[i] =
				terminated(call->host, bytes_or_empty(bytes_of_value(value->text)));
	}
	return INBOXD_DONE;
}

int32_t parameters_convert(struct inboxd_call *call, const struct arguments *a,
	const struct buf *oids, struct db_value *ret, struct err *ret_refusal)
{
	struct entry *entry = &call->host->entry;
	ret_refusal->rc = RC_OK;
	for (uint32_t i = 0; i < a->n; i++) {
		struct conversion c = {&entry->arena, &entry->raw};
		const struct db_type *type = NULL;
		if (!convert_needs_type(&a->values[i]))
			continue;
		/* The server refuses a value for which the statement has no parameter. */
		const int32_t result = i < oids->size / sizeof(uint32_t)
			? parameters_find_type(
				  call, ((const uint32_t *)(void *)oids->data)[i], &type)
			: INBOXD_DONE;
		if (result != INBOXD_DONE)
			return result;
		if (convert_to_parameter(&c, &a->values[i], type, &ret[i]))
			continue;
		(void)err_set(ret_refusal, RC_REJECT, "parameter $%u: %s", i + 1, c.error);
		break;
	}
	return INBOXD_DONE;
}

int32_t parameters_types(
	struct inboxd_call *call, struct cached_text *statement, const struct buf **ret)
{
	struct host *h = call->host;
	AUTO(result) struct db_result *answer = NULL;
	const struct buf *kept = db_kept_types(h->db, statement->text);
	if (kept == NULL && statement->described_in != h->described.epoch) {
		db_queue_describe(h->db, statement->text);
		const int32_t result = queue_ask(call, &answer);
		if (result != INBOXD_DONE)
			return result;
		buf_clear(&statement->described);
		db_read_types(answer, &statement->described);
		statement->described_in = h->described.epoch;
	}
	*ret = kept != NULL ? kept : &statement->described;
	return INBOXD_DONE;
}

void parameters_doubt_types(struct host *h)
{
	h->described.epoch++;
	h->described.may_have_settings = true;
}

int32_t parameters_find_type(struct inboxd_call *call, uint32_t oid, const struct db_type **ret)
{
	struct host *h = call->host;
	const struct db_type *known = db_type_find(h->db, oid);
	struct err err;
	if (known != NULL) {
		*ret = known;
		return INBOXD_DONE;
	}
	if (h->hooks.before_sending != NULL)
		h->hooks.before_sending(h->hooks.after_entry_arg);
	const int32_t result = queue_run(call, NULL);
	if (result != INBOXD_DONE)
		return result;
	return db_type_ask(h->db, oid, ret, &err) == RC_OK ? INBOXD_DONE
							   : queue_fail_call(call, &err);
}
