/* SPDX-License-Identifier: MIT */
/* Describes outside calls for operators, in the round trips of their leases.  See
 * sql/functions/records/calls.sql. */
#include "inbox/calls.h"

#include "base/fd.h"
#include "config/privacy.h"
#include "config/route.h"
#include "config/yaml.h"
#include "inbox/sql.h"

/* The option `url`, or the program, or else the name of the plugin. */
static void add_endpoint(struct array *endpoints, const struct config_route *route)
{
	AUTO(buf) struct buf shown = {0};
	const struct yaml_node *target = yaml_find(route->options, "url");
	if (target == nullptr)
		target = yaml_find(route->options, "command");
	if (target != nullptr && target->kind == NODE_LIST && target->n != 0)
		target = target->items[0];
	if (target != nullptr && target->kind == NODE_SCALAR)
		privacy_show(PRIVACY_TARGET,
			target->written != nullptr ? target->written : target->text, &shown);
	else
		buf_add_str(&shown, route->handler);
	array_add_bytea(endpoints, buf_bytes(&shown));
}

void calls_queue_begin(struct inbox *x, struct lease **leases, size_t n)
{
	AUTO(array) struct array keys = {.type = ARRAY_BYTEA}, endpoints = keys;
	AUTO(array) struct array rows = {.type = ARRAY_INT8}, name_steps = rows;
	for (size_t i = 0; i < n; i++) {
		array_add_bytea(&keys, buf_bytes(&leases[i]->key));
		array_add_int8(&rows, leases[i]->parked);
		add_endpoint(&endpoints, leases[i]->route);
		array_add_int8(&name_steps, !config_is_shipped(leases[i]->route->handler));
	}
	inbox_queue(x, "SELECT @.begin_calls($1, $2, $3, $4, $5, $6)",
		VALUES(VALUE_INT(x->id), array_value(&keys), array_value(&rows),
			VALUE_INT(leases[0]->token), array_value(&endpoints),
			array_value(&name_steps)),
		nullptr);
}

void calls_queue_end(struct inbox *x, const struct lease *l)
{
	if (!l->effect.is_called)
		inbox_queue(x, "SELECT @.cancel_call($1, $2, $3)",
			VALUES(VALUE_INT(x->id), value_bytea(buf_bytes(&l->key)),
				VALUE_INT(l->token)),
			nullptr);
	calls_queue_steps(x, buf_bytes(&l->key), l->effect.steps);
}

void calls_queue_steps(struct inbox *x, struct bytes key, const char *steps)
{
	if (steps != nullptr)
		inbox_queue(x, "SELECT @.note_steps($1, $2, $3)",
			VALUES(VALUE_INT(x->id), value_key(key), value_text(steps)), nullptr);
}

void calls_queue_steps_of_row(struct inbox *x, int64_t parked, const char *steps)
{
	if (steps != nullptr)
		inbox_queue(x,
			"SELECT @.note_steps(consumer, key, $2) FROM @.parked WHERE id = "
			"$1::bigint",
			VALUES(VALUE_INT(parked), value_text(steps)), nullptr);
}
