/* SPDX-License-Identifier: MIT */
/* These units have the configuration that is in force, so no edit of the files slips in. */
#include "supervisor/rollback.h"

#include "base/fd.h"
#include "base/log.h"
#include "plugin/accepted.h"

#include <utlist.h>

static struct unit *make_like(
	const struct unit *u, const struct config *config, const struct build_choice *choice)
{
	return unit_new(u->host, config, u->lead->spec.role, u->name,
		config_find_consumer(config, u->name), choice);
}

struct unit *rollback_stand_in(const struct unit *refused, const struct config *config)
{
	struct unit *u = make_like(refused, config, &(struct build_choice){.is_kept = true});
	if (u != NULL && (!u->has_handlers || builds_equal(&u->builds, &refused->builds))) {
		unit_free(u);
		u = NULL;
	}
	log_event(L_ERROR, "handler_refused", LS("consumer", refused->name),
		LS("error", refused->builds.refusal),
		LS("next",
			u != NULL ? "the last accepted build runs instead; fix the file, and reload"
				: refused->has_handlers
				? "its workers keep trying; fix the cause, and reload"
				: "this consumer does not run; fix the cause, and reload"));
	if (u != NULL) {
		builds_stand_in(&u->builds, &refused->builds);
		u->is_refusal_known = true;
	}
	return u;
}

static bool has_handler(const struct config_consumer *c, const char *handler)
{
	for (size_t i = 0; c != NULL && i < c->n_routes; i++)
		if (c->routes[i]->owns_file && strcmp(c->routes[i]->handler, handler) == 0)
			return true;
	return false;
}

/* Such a build is not in the list yet.  A rollback would go back two builds. */
static bool awaits_opening(const struct unit *u, const struct accepted *list, const char *handler)
{
	const struct accepted_build *current = accepted_current(list, handler);
	return u->has_handlers && !u->builds.is_accepted && current != NULL &&
		strcmp(builds_id(&u->builds, handler), current->id.s) != 0;
}

static enum rc make_unit(const struct unit *u, const struct config *config, const char *handler,
	const char *build, struct unit **ret, struct err *err)
{
	AUTO(accepted) struct accepted list = accepted_read(u->host->store, u->name);
	(void)accepted_inherit(&list, u->host->store, handler);
	if (build[0] == '\0' && awaits_opening(u, &list, handler))
		return err_set(err, RC_FATAL,
			"the new build of \"%s\" has not begun to run: "
			"try again, or install the earlier file and reload",
			handler);
	const struct accepted_build *b = build[0] != '\0' ? accepted_find(&list, handler, build)
							  : accepted_previous(&list, handler);
	if (b == NULL)
		return err_set(err, RC_FATAL, "%s \"%s\": see inboxctl builds",
			build[0] != '\0' ? "that names no build, or several, of"
					 : "there is no earlier build of",
			handler);
	struct unit *new = make_like(u, config, &(struct build_choice){true, handler, b->id.s});
	if (new == NULL)
		return err_set(err, RC_FATAL, "its processes cannot be prepared: see the log");
	DL_APPEND(*ret, new);
	return new->has_handlers ? RC_OK : err_set(err, RC_FATAL, "%s", new->builds.refusal);
}

enum rc rollback_make_units(struct unit *units, const struct config *config, const char *handler,
	const char *build, struct unit **ret, struct err *err)
{
	struct unit *u;
	if (config_is_shipped(handler))
		return err_set(
			err, RC_FATAL, "\"%s\" is a part of inboxd, and has no builds", handler);
	DL_FOREACH (units, u) {
		if (unit_consumes(u) && u->state == UNIT_RUNNING &&
			has_handler(config_find_consumer(config, u->name), handler) &&
			make_unit(u, config, handler, build, ret, err) != RC_OK)
			return err_ctx(err, "consumer \"%s\"", u->name);
	}
	if (*ret == NULL)
		return err_set(err, RC_FATAL,
			"no consumer has a handler \"%.64s\": see inboxctl builds", handler);
	return RC_OK;
}
