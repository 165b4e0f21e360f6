/* SPDX-License-Identifier: MIT */
/* Gives all JSON texts with the same content the same form, for fingerprints.
 *
 * Spaces, escapes and the order of members do not count; of a name that stands twice, the last
 * value does.  Numbers count as they are written.  Hashes of this form are stored, so it never
 * changes:
 *   a value    a letter, the size of its content (u32), and the content
 *   s          a string, with its escapes resolved
 *   t          the text of a number, true, false or null
 *   a          the values of an array
 *   o          name and value of each member, sorted by the bytes of the names' forms
 *   A, O       the SHA-256 of such content, if that is longer than 64 bytes */
#ifndef INBOXD_MESSAGE_CANONICAL_JSON_H
#define INBOXD_MESSAGE_CANONICAL_JSON_H

#include "base/json.h"

/* Appends the form of a value that json_find or json_find_by has found. */
void canonical_json_add(struct buf *out, const struct json *value);

#endif
