/* SPDX-License-Identifier: MIT */
/* Opens the witness file of a database when its first unit is made. */
#include "supervisor/witnesses.h"

#include "base/fd.h"
#include "base/log.h"
#include "stats/witness.h"

#include <utlist.h>

struct open_witness {
	struct open_witness *next;
	char *database;
	int fd;
};

int witnesses_fd(struct witnesses *list, const char *database)
{
	struct open_witness *w;
	struct err err;
	LL_FOREACH(list->first, w)
	{
		if (strcmp(w->database, database) == 0)
			return w->fd;
	}
	w = xmalloc(sizeof *w);
	*w = (struct open_witness){.database = xstrdup(database), .fd = -1};
	LL_PREPEND(list->first, w);
	if (witness_open(list->directory, database, &w->fd, &err) == RC_OK)
		return w->fd;
	log_event(L_WARNING, "state_not_stored", LS("error", err.text),
		LS("next",
			"running on, but after a restart this daemon knows nothing of lost "
			"commits; give it a writable state_directory of its own, and restart"));
	(void)!witness_open(NULL, database, &w->fd, &err);
	return w->fd;
}

void witnesses_note_end(const struct witnesses *list)
{
	for (const struct open_witness *w = list->first; w != NULL; w = w->next) {
		struct witness *mapped = witness_map(w->fd);
		mapped->seen.has_ended = true;
		witness_unmap(mapped);
	}
}

void witnesses_done(struct witnesses *list)
{
	for (struct open_witness *w; (w = list->first) != NULL; free(w)) {
		list->first = w->next;
		auto_fd(&w->fd);
		free(w->database);
	}
	free(list->directory);
}
