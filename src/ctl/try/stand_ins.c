/* SPDX-License-Identifier: MIT */
/* A stand-in is a callback, so the worker treats its outcome as that of a real call. */
#include "ctl/try/stand_ins.h"

#include "base/fd.h"
#include "base/json.h"

/* Callbacks have no argument for these. */
static struct stand_ins *all;
static struct json chosen;

bool try_names_route(const char *name, const struct config_route *route)
{
	const char *consumer = route->consumer->name;
	const size_t n = strlen(consumer);
	if (route->name == NULL)
		return strcmp(name, consumer) == 0;
	return strcmp(name, route->name) == 0 ||
		(strncmp(name, consumer, n) == 0 && name[n] == '/' &&
			strcmp(name + n + 1, route->name) == 0);
}

static char *name_of(const struct json_each *member)
{
	return json_new_text(&(struct json){JSON_STRING, member->name});
}

/* ---- failures: "retry", "reject" or "unknown", and perhaps ": " and a reason -------------------
 */

static bool is_failure(const char *text, const char *outcome)
{
	const size_t n = strlen(outcome);
	return strncmp(text, outcome, n) == 0 && (text[n] == '\0' || text[n] == ':');
}

static const char *reason_of(const char *text)
{
	const char *rest = text + strcspn(text, ":");
	return *rest != '\0' ? rest + strspn(rest, ": ") : "the test lets this call fail";
}

static enum rc check_names(const struct config *config, const struct json *object, struct err *err)
{
	for (struct json_each e = json_each_of(object); json_each_next(&e);) {
		AUTO(free) char *name = name_of(&e);
		bool is_known = false;
		for (size_t i = 0; i < config->n_consumers; i++)
			for (size_t k = 0; k < config->consumers[i]->n_routes; k++)
				is_known |= try_names_route(name, config->consumers[i]->routes[k]);
		if (!is_known)
			return err_set(err, RC_REJECT,
				"\"%.100s\" is neither a route nor a consumer without routes",
				name);
	}
	return RC_OK;
}

enum rc stand_ins_check(const struct config *config, const struct try_test *step, struct err *err)
{
	for (struct json_each e = json_each_of(&step->fails); json_each_next(&e);) {
		AUTO(free) char *text = json_new_text(&e.value);
		if (!is_failure(text, "retry") && !is_failure(text, "reject") &&
			!is_failure(text, "unknown"))
			return err_set(err, RC_REJECT,
				"\"fails\" has \"%.60s\": write retry, reject or unknown", text);
	}
	return check_names(config, &step->performed, err) == RC_OK
		? check_names(config, &step->fails, err)
		: err->rc;
}

/* ---- the callbacks --------------------------------------------------------------------------- */

static int32_t succeed(const struct inboxd_host *host, struct inboxd_call *call)
{
	AUTO(free) char *text = json_new_text(&chosen);
	return chosen.kind == JSON_NULL
		? INBOXD_DONE
		: host->set_result(call, text, strlen(text),
			  chosen.kind >= JSON_ARRAY ? "application/json" : NULL);
}

static int32_t fail(const struct inboxd_host *host, struct inboxd_call *call)
{
	AUTO(free) char *text = json_new_text(&chosen);
	return is_failure(text, "retry")     ? host->retry(call, reason_of(text), 0)
		: is_failure(text, "reject") ? host->reject(call, reason_of(text))
					     : host->unknown(call, reason_of(text));
}

/* The other side still does not answer, or says that nothing has happened. */
static int32_t fail_to_reconcile(const struct inboxd_host *host, struct inboxd_call *call)
{
	AUTO(free) char *text = json_new_text(&chosen);
	return is_failure(text, "unknown") ? host->retry(call, reason_of(text), 0)
					   : host->again(call);
}

static int32_t refuse(const struct inboxd_host *host, struct inboxd_call *call)
{
	return host->reject(call, "the call was not made");
}

static int32_t leave_out(const struct inboxd_host *, struct inboxd_call *)
{
	return INBOXD_DONE;
}

static bool choose_in(const struct json *object, const struct config_route *route)
{
	for (struct json_each e = json_each_of(object); json_each_next(&e);) {
		AUTO(free) char *name = name_of(&e);
		chosen = e.value;
		if (try_names_route(name, route))
			return true;
	}
	return false;
}

void stand_ins_begin(struct stand_ins *shared)
{
	all = shared;
}

void stand_ins_note_call(const struct config_route *route)
{
	size_t i = 0;
	while (i < all->n_calling && all->calling[i] != route)
		i++;
	if (i == all->n_calling && i < STATS_ROUTES)
		all->calling[all->n_calling++] = route;
}

static enum rc check_calls(const struct json *object, struct err *err)
{
	for (struct json_each e = json_each_of(object); json_each_next(&e);) {
		AUTO(free) char *name = name_of(&e);
		size_t i = 0;
		while (i < all->n_calling && !try_names_route(name, all->calling[i]))
			i++;
		if (i == all->n_calling)
			return err_set(err, RC_REJECT,
				"\"%.100s\" makes no outside call, so its handler would really "
				"run: "
				"remove it from \"performed\" and \"fails\"",
				name);
	}
	return RC_OK;
}

enum rc stand_ins_check_calls(const struct try_test *step, struct err *err)
{
	return check_calls(&step->performed, err) == RC_OK ? check_calls(&step->fails, err)
							   : err->rc;
}

host_entry_fn *stand_ins_find(const struct config_route *route, int which)
{
	if (which == INBOXD_HAS_AFTER_COMMIT)
		return all->steps->is_outside ? NULL : leave_out;
	for (size_t i = all->running + 1; i-- != 0;) {
		if (choose_in(&all->steps->all[i].fails, route))
			return which == INBOXD_HAS_PERFORM ? fail : fail_to_reconcile;
		if (choose_in(&all->steps->all[i].performed, route))
			return succeed;
	}
	if (all->steps->is_outside)
		return NULL;
	all->lacking = route;
	return refuse;
}
