/* SPDX-License-Identifier: MIT */
/* Reads docs/keys.md, so that tests run what the page says. */
#ifndef INBOXD_TESTS_HARNESS_PUBLISHERS_H
#define INBOXD_TESTS_HARNESS_PUBLISHERS_H

#include "harness.h"

/* Returns the first block of code in this language in the publisher's section, or NULL if there is
 * none.  The caller frees the result. */
char *publisher_block(const char *publisher, const char *language);

/* Returns the options from the publisher's row of the table and from its section, as YAML that is
 * indented by four.  `routes` is the text between the braces of the option routes, or NULL if the
 * row has no route.  The caller frees the result. */
char *publisher_options(const char *publisher, const char *routes);

#endif
