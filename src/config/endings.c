/* SPDX-License-Identifier: MIT */
/* Checks the options that say how a message ends without its work: wait, not_after, on_failure and
 * reply_errors. */
#include "base/fd.h"
#include "base/template.h"
#include "config/read.h"

static bool is_own(const struct level *at, const char *option)
{
	return yaml_at(at->own, option, '.', nullptr) != nullptr;
}

static bool is_source(const char *text, struct err *err)
{
	struct source s;
	if (source_parse(text, &s, err) != RC_OK)
		return false;
	source_done(&s);
	return true;
}

static void check_wait_name(struct reading *r, const struct level *at, const char *rest)
{
	AUTO(buf) struct buf ignored = {};
	struct err err;
	for (char *name; (name = template_next(&rest, &ignored)) != nullptr; free(name))
		refuse_if(r, at, !is_source(name, &err), "wait.name",
			": %s\nwrite a source in braces, as in \"order {json:/id}\"", err.text);
	refuse_if(r, at, *rest != '\0', "wait.name", ": " TEMPLATE_NOT_CLOSED);
}

static void check_parameters(struct reading *r, const struct level *at, struct string_list list)
{
	const size_t mark = read_enter(r, "on_failure.parameters");
	struct err err;
	for (size_t i = 0; i < list.n; i++)
		if (strcmp(list.items[i], "reason") != 0 && strcmp(list.items[i], "detail") != 0 &&
			!is_source(list.items[i], &err))
			read_error(r, option_place(at, "on_failure.parameters", i),
				": %s\nsources: reason, detail, header:NAME, json:/pointer, "
				"property:NAME, routing_key",
				err.text);
	read_leave(r, mark);
}

static bool has_waiting_sqlstate(const struct config_route *route)
{
	for (size_t i = 0; i < route->n_sqlstates; i++)
		if (route->sqlstates[i].waits)
			return true;
	return false;
}

void check_endings(struct reading *r, struct config_consumer *c, struct config_route *route)
{
	const struct level *at = &route->origin->level;
	const bool is_debounced = route->debounce.quiet_ms != 0 && !route->is_ignored;
	if (route->wait.name != nullptr && is_own(at, "wait.name"))
		check_wait_name(r, at, route->wait.name);
	if (is_own(at, "on_failure.parameters"))
		check_parameters(r, at, route->on_failure.parameters);
	refuse_if(r, at,
		is_own(at, "on_failure.parameters") && route->on_failure.statement == nullptr &&
			!r->is_defaults && level_find(at, "on_failure.statement") == nullptr,
		"on_failure", "needs the option statement\nas in statement: UPDATE imports SET …");
	refuse_if(r, at, is_debounced && route->not_after_source != nullptr, "debounce",
		"cannot be used with not_after\nan expired message would supersede older ones that "
		"have not expired; remove one of the two");
	refuse_if(r, at, is_debounced && has_waiting_sqlstate(route), "debounce",
		"cannot be used with `wait` in retry.sqlstates\na waiting message would run after "
		"newer ones; write `retry` instead");
	c->has_on_failure |= route->on_failure.statement != nullptr;
}
