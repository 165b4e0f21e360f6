/* SPDX-License-Identifier: MIT */
/* Keeps the witness file of each database open for as long as the supervisor runs. */
#ifndef INBOXD_SUPERVISOR_WITNESSES_H
#define INBOXD_SUPERVISOR_WITNESSES_H

struct witnesses {
	char *directory; /* The directory is owned.  If it is NULL, the files are in memory. */
	struct open_witness *first;
};

/* Returns the descriptor for a database, which stays with the list.  If the file cannot be written,
 * it logs a warning and uses memory.  Returns -1 if that fails, too. */
int witnesses_fd(struct witnesses *list, const char *database);
/* Tells the janitors that all work has ended, so that they sign off when they are stopped. */
void witnesses_note_end(const struct witnesses *list);
void witnesses_done(struct witnesses *list);

#endif
