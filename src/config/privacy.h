/* SPDX-License-Identifier: MIT */
/* Decides by the place of a value in the configuration how much of it people may see.  A place that
 * is not known to be harmless may hold a secret.  mask.h finds passwords in what remains. */
#ifndef INBOXD_CONFIG_PRIVACY_H
#define INBOXD_CONFIG_PRIVACY_H

#include "base/buf.h"

enum privacy {
	PRIVACY_OPEN,
	PRIVACY_CONNINFO, /* Hides keys, and settings that are not PostgreSQL's own. */
	PRIVACY_URI,      /* Hides the password and the query values of a broker's URI. */
	PRIVACY_TARGET,   /* Shows a program without arguments, or a URL's host and plain words. */
	PRIVACY_PATH,     /* Shows only a path that is absolute or begins with a variable. */
	PRIVACY_UNKNOWN,  /* Shows only short values, small quantities, and plain paths. */
	PRIVACY_PASSED,   /* Shows a header or variable if it is tiny, a flag, or a placeholder. */
	PRIVACY_ARGUMENT, /* Acts like PRIVACY_PASSED, but an error may name the value as a file. */
	PRIVACY_SECRET,   /* Shows nothing. */
};

/* Returns the privacy of the value to which the keys in `names` lead from the top level.  is_first
 * is false for the second and later items of a list. */
enum privacy privacy_of(const struct bytes *names, size_t n, bool is_first);

/* Overwrites the secret parts of a value, as the file has it, with MASK_BYTE. */
void privacy_hide(enum privacy privacy, char *text, size_t size);

/* Appends a value with MASK in place of its secret parts. */
void privacy_show(enum privacy privacy, const char *text, struct buf *out);

/* Applies privacy_hide to each value in the text of a file.  The text need not be valid YAML: the
 * place of a value follows from indentation and brackets alone. */
void privacy_hide_file(char *text);

#endif
