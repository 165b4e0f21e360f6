/* SPDX-License-Identifier: MIT */
/* Turns the arguments of a statement into parameters, and finds out their types if that is needed.
 *
 * A type can change at any time, so an earlier answer of the server counts only in three cases:
 *   - The statement stays prepared.  Then its guard covers the types.
 *   - Its row is joined.  Then the joined statement checks its table: see join_buffer_types.
 *   - The answer is of the present epoch.  Its locks keep the tables as they are.  An epoch ends
 * with the transaction, and when a statement may have changed what a name means.
 *
 * An integer or a plain string is the same for all types but those of convert_is_checked.  So it
 * needs its type only if one of those could misread it. */
#include "host/internal.h"

#include "base/fd.h"
#include "base/utf8.h"
#include "host/values/convert.h"
#include "host/values/times.h"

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

static size_t n_types(const struct buf *oids)
{
	return oids->size / sizeof(uint32_t);
}

static uint32_t oid_at(const struct buf *oids, size_t i)
{
	return ((const uint32_t *)(const void *)oids->data)[i];
}

bool parameters_need_check(const struct arguments *a, const struct db_value *bound)
{
	for (uint32_t i = 0; !a->is_ours && i < a->n; i++)
		if (convert_may_be_misread(bytes_of(bound[i].data, bound[i].size)))
			return true;
	return false;
}

/* Takes the results of all that is queued, so that the server can be asked. */
static int32_t prepare_question(struct inboxd_call *call)
{
	struct host *h = call->host;
	if (h->hooks.before_sending != NULL)
		h->hooks.before_sending(h->hooks.after_entry_arg);
	return queue_run(call, NULL);
}

/* Finds the setting that a conversion lacks.  Only a call that has the session can ask for it. */
static int32_t find_time_setting(struct inboxd_call *call, bool has_session, struct conversion *c)
{
	struct host *h = call->host;
	const bool is_zone = c->error == times_need_zone;
	const bool is_clean = !has_session || !h->described.may_have_settings;
	struct db_time_settings now = db_usual_time_settings(h->db);
	struct err err;
	if (has_session &&
		(!is_clean ||
			(is_zone ? now.zone == DB_ZONE_UNKNOWN : now.order == DB_ORDER_UNKNOWN))) {
		const int32_t result = prepare_question(call);
		if (result != INBOXD_DONE)
			return result;
		now = (struct db_time_settings){
			db_present_zone(h->db), db_usual_time_settings(h->db).order};
		if (!is_zone && now.order <= DB_ORDER_UNSTATED &&
			db_ask_date_order(h->db, is_clean, &now.order, &err) != RC_OK)
			return queue_fail_call(call, &err);
	}
	if (is_zone)
		c->settings.zone = now.zone;
	else
		c->settings.order = now.order;
	return INBOXD_DONE;
}

/* Leaves c->error set if the value is refused. */
static int32_t convert_one(struct inboxd_call *call, bool has_session, struct conversion *c,
	const struct inboxd_tree *value, const struct db_type *type, struct db_value *ret)
{
	for (const char *lacked = NULL; !convert_to_parameter(c, value, type, ret);) {
		if (c->error == lacked ||
			(c->error != times_need_zone && c->error != times_need_order))
			break;
		const int32_t result = find_time_setting(call, has_session, c);
		if (result != INBOXD_DONE)
			return result;
		lacked = c->error;
		c->error = NULL;
		c->depth = 0;
	}
	return INBOXD_DONE;
}

int32_t parameters_convert(struct inboxd_call *call, const struct arguments *a,
	const struct buf *oids, bool has_session, struct db_value *ret, struct err *ret_refusal)
{
	struct entry *entry = &call->host->entry;
	struct conversion c = {&entry->arena, &entry->raw, .most_nodes = most_nodes(call->host)};
	ret_refusal->rc = RC_OK;
	for (uint32_t i = 0; i < a->n; i++) {
		const struct db_type *type =
			i < n_types(oids) ? db_type_find(call->host->db, oid_at(oids, i)) : NULL;
		if (type != NULL && a->values != NULL && convert_is_verbatim(&a->values[i], type)) {
			ret[i] = terminated(call->host, bytes_of_value(a->values[i].text));
			continue;
		}
		const bool is_bound = a->values == NULL || !convert_needs_type(&a->values[i]);
		if (is_bound && (ret[i].data == NULL || ret[i].binary))
			continue;
		/* The server refuses a value for which the statement has no parameter. */
		int32_t result = type == NULL && i < n_types(oids)
			? parameters_find_type(call, oid_at(oids, i), &type)
			: INBOXD_DONE;
		if (result == INBOXD_DONE &&
			(!is_bound || (type != NULL && convert_is_checked(type))))
			result = convert_one(call, has_session, &c,
				a->values != NULL ? &a->values[i]
						  : &(struct inboxd_tree){.text = a->texts[i],
							    .kind = INBOXD_OWN_TEXT},
				type, &ret[i]);
		if (result != INBOXD_DONE)
			return result;
		if (c.error == NULL)
			continue;
		(void)err_set(ret_refusal, RC_REJECT, "parameter $%u: %s", i + 1, c.error);
		if (c.member.data != NULL) /* A name may be personal data, so it is only stored. */
			utf8_clean(
				bytes_str(arena_printf(c.memory, "%s: \"%.*s\"", ret_refusal->text,
					(int)utf8_cut(bytes_of_value(c.member), 100),
					c.member.data)),
				ret_refusal->said, sizeof ret_refusal->said);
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
	const int32_t result = prepare_question(call);
	if (result != INBOXD_DONE)
		return result;
	return db_type_ask(h->db, oid, ret, &err) == RC_OK ? INBOXD_DONE
							   : queue_fail_call(call, &err);
}
