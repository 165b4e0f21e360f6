/* SPDX-License-Identifier: MIT */
/* Reads up to 100 messages of a journal, and passes them to the database in one statement. */
#include "ctl/recover/recover.h"

#include "base/fd.h"
#include "base/utf8.h"
#include "message/terms.h"

#include <sys/param.h>
#include <time.h>

enum { STEP_BYTES = 16 << 20 };

void step_clear(struct step *s)
{
	while (s->n != 0) {
		identity_done(&s->all[--s->n].id);
		buf_done(&s->all[s->n].bytes);
	}
}

static struct candidate candidate_of(const struct part *p, const struct journaled *j)
{
	struct candidate c = {
		.outcome = j->outcome, .entry = j->id, .at_us = j->at_us, .verdict = VERDICT_NONE};
	message_encode_head(&c.bytes, &j->message);
	buf_add(&c.bytes, j->message.body.data, j->message.body.size);
	struct reader r = reader_of(buf_bytes(&c.bytes));
	(void)message_decode(&r, &c.id.message);
	if (j->kind == JOURNAL_UNDECODABLE ||
		j->message.body_size > p->consumer->max_message_bytes) {
		c.id.refusal = j->kind == JOURNAL_UNDECODABLE ? PARK_UNDECODABLE : PARK_TOO_LARGE;
		(void)err_set(&c.id.why, RC_REJECT, "the database had lost it");
	} else {
		const struct message m = c.id.message;
		identify(p->consumer, p->key_form, buf_bytes(&p->shards), &m, &c.id);
	}
	return c;
}

bool step_read(
	const struct recover *r, struct step *s, struct part *p, struct journal_reader *reader)
{
	struct journaled j;
	for (size_t bytes = 0; s->n < STEP_MESSAGES && bytes < STEP_BYTES;) {
		if (!journal_reader_next(reader, &j))
			return false;
		const int64_t at_s = (int64_t)(j.at_us / US);
		if (at_s < p->from_s ||
			(p->is_read && plan_verdict(&r->plan, j.id, j.at_us) == VERDICT_NONE))
			continue;
		p->n_read++;
		if (j.message.body.size != j.message.body_size) {
			p->n_damaged += at_s >= p->since_s;
			continue;
		}
		struct candidate *c = &s->all[s->n];
		*c = candidate_of(p, &j);
		if (c->id.is_ignored ||
			(c->id.key.size == 0 && !range_counts_as_loss(r, p, j.at_us))) {
			identity_done(&c->id);
			buf_done(&c->bytes);
			continue;
		}
		bytes += c->bytes.size;
		s->n++;
	}
	return true;
}

/* Holds the arrays of find_lacking or recover_messages.  The first six are the same for both. */
enum { N_ARRAYS = 15 };
struct arrays {
	struct array each[N_ARRAYS];
	struct db_value values[N_ARRAYS + 4];
	size_t n_values;
};

static void auto_arrays(struct arrays *a)
{
	for (size_t i = 0; i < N_ARRAYS; i++)
		auto_array(&a->each[i]);
}

static void add_bytes(struct arrays *a, size_t first, const struct bytes *values, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		a->each[first + i].type = ARRAY_BYTEA;
		array_add_bytea(&a->each[first + i], values[i]);
	}
}

static void add_number(struct arrays *a, size_t which, int64_t value)
{
	a->each[which].type = ARRAY_INT8;
	array_add_int8(&a->each[which], value);
}

static void add_common(struct arrays *a, const struct candidate *c)
{
	const struct bytes values[] = {buf_bytes(&c->id.key), buf_bytes(&c->id.fingerprint),
		bytes_str(c->id.route), c->id.message.properties};
	add_bytes(a, 0, values, 4);
	add_number(a, 4, (int64_t)c->id.message.body_size);
	add_number(a, 5, (int64_t)c->at_us);
}

static void add_values(struct arrays *a, size_t n_arrays)
{
	for (size_t i = 0; i < n_arrays; i++)
		a->values[a->n_values++] = array_value(&a->each[i]);
}

/* Returns the element of p_dues. */
static int64_t due_us_of(const struct part *p, const struct candidate *c)
{
	if (c->outcome < JOURNAL_WAS_PARKED)
		return 0;
	return (int64_t)(c->id.not_before_ms / 1000) <= MIN(p->until_s, time(NULL))
		? (int64_t)MAX(c->at_us, c->id.not_before_ms * 1000)
		: -1;
}

void step_judge(struct ctl *ctl, struct step *s, const struct part *p)
{
	AUTO(arrays) struct arrays a = {
		.values = {value_text(p->consumer->identity)}, .n_values = 1};
	if (s->n == 0)
		return;
	for (const struct candidate *c = s->all; c < s->all + s->n; c++) {
		add_common(&a, c);
		const struct message *m = &c->id.message;
		add_number(&a, 6, c->outcome);
		add_bytes(&a, 7, (const struct bytes[]){m->exchange, m->routing_key, m->body}, 3);
	}
	add_values(&a, 10);
	AUTO(result) struct db_result *res = ctl_query(ctl,
		"SELECT * FROM @.find_lacking($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11)",
		a.n_values, a.values, false);
	for (size_t row = 0; row < db_result_rows(res); row++) {
		struct candidate *c = &s->all[ctl_integer(res, row, 0) - 1];
		for (enum verdict v = 0; v < VERDICT_NONE; v++)
			if (strcmp(ctl_text(res, row, 1), verdict_names[v]) == 0)
				c->verdict = v;
		/* A call whose time has not come is doubted only if it may have been made early. */
		if (c->verdict == VERDICT_UNRESOLVED && due_us_of(p, c) < 0)
			c->verdict = VERDICT_RUN;
		if ((int64_t)(c->at_us / US) < p->known_s)
			range_refuse(ctl, p);
	}
}

void step_find_causes(struct ctl *ctl, struct step *s, const struct part *p)
{
	AUTO(arrays) struct arrays a = {
		.values = {value_text(p->consumer->identity)}, .n_values = 1};
	size_t list[STEP_MESSAGES] = {0}, n = 0;
	for (struct candidate *c = s->all; c < s->all + s->n; c++) {
		struct bytes cause[2];
		if (c->verdict >= VERDICT_ERASED ||
			!terms_find_cause(c->id.message.properties, &cause[0], &cause[1]))
			continue;
		add_bytes(&a, 0, (const struct bytes[]){buf_bytes(&c->id.key)}, 1);
		add_number(&a, 1, (int64_t)c->at_us);
		add_bytes(&a, 2, cause, 2);
		list[n++] = (size_t)(c - s->all);
	}
	if (n == 0)
		return;
	add_values(&a, 4);
	AUTO(result) struct db_result *res =
		ctl_query(ctl, "SELECT * FROM @.find_lost_causes($1, $2, $3, $4, $5)", a.n_values,
			a.values, false);
	for (size_t row = 0; row < db_result_rows(res); row++) {
		struct candidate *c = &s->all[list[ctl_integer(res, row, 0) - 1]];
		if (ctl_text(res, row, 1)[0] == 't')
			c->verdict = VERDICT_FOLLOWS;
		else
			c->may_follow = true;
	}
}

/* With versions, a parked message usually holds nobody back.  But one that was done must not be
 * passed, or it would be stale.  A debounced one is superseded by its entity. */
static struct bytes entity_to_hold(
	const struct config_consumer *consumer, const struct candidate *c)
{
	const bool follows = c->verdict == VERDICT_FOLLOWS;
	const bool may_have_run =
		c->outcome <= JOURNAL_WAS_DONE && (c->verdict == VERDICT_RUN || follows);
	const bool is_debounced = c->id.is_debounced && c->verdict <= VERDICT_UNRESOLVED;
	return consumer->order.version.text == NULL || may_have_run || is_debounced
		? buf_bytes(&c->id.entity)
		: bytes_of(NULL, 0);
}

static const char *verdict_to_park(const struct candidate *c)
{
	return c->verdict == VERDICT_FOLLOWS && c->outcome == JOURNAL_WAS_FAILED
		? "follows failed"
		: verdict_names[c->verdict];
}

/* Only an id that is a text can be that of a message in the outbox. */
static struct bytes message_id_of(const struct candidate *c)
{
	struct props props;
	(void)props_decode(c->id.message.properties, &props);
	const struct bytes id = bytes_or_empty(props.value[PROP_MESSAGE_ID]);
	return utf8_is_valid(id) && memchr(id.data, 0, id.size) == NULL ? id : bytes_str("");
}

bool step_is_serial(const struct config_consumer *c)
{
	return config_side_by_side(c) == 1 && !config_is_ordered(c) && !config_has_groups(c);
}

size_t step_park(
	struct ctl *ctl, const struct part *p, const struct candidate *const *list, size_t n)
{
	const struct config_consumer *consumer = p->consumer;
	AUTO(arrays) struct arrays a = {.n_values = 3,
		.values = {value_text(consumer->identity), value_text(consumer->name),
			value_text(consumer->queue)}};
	for (size_t i = 0; i < n; i++) {
		const struct identity *id = &list[i]->id;
		const bool is_refused = id->refusal != PARK_NO_REASON;
		const struct bytes values[] = {bytes_str(verdict_to_park(list[i])),
			bytes_str(is_refused ? park_reason_name(id->refusal) : ""),
			bytes_str(is_refused ? id->why.text : ""),
			entity_to_hold(consumer, list[i]), id->message.exchange,
			id->message.routing_key, id->message.body};
		add_common(&a, list[i]);
		add_bytes(&a, 6, values, 7);
		add_number(&a, 13, due_us_of(p, list[i]));
		add_bytes(&a, 14, (const struct bytes[]){message_id_of(list[i])}, 1);
	}
	add_values(&a, N_ARRAYS);
	a.values[a.n_values++] = value_text(step_is_serial(consumer) ? "true" : "false");
	AUTO(result) struct db_result *res = ctl_commit(ctl,
		"SELECT @.recover_messages($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, "
		"$13, $14, $15, $16, $17, $18, $19)",
		a.n_values, a.values);
	return (size_t)ctl_integer(res, 0, 0);
}
