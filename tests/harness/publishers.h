/* SPDX-License-Identifier: MIT */
/* Reads docs/publishers.md, so that tests run what the page says. */
#ifndef INBOXD_TESTS_HARNESS_PUBLISHERS_H
#define INBOXD_TESTS_HARNESS_PUBLISHERS_H

#include "harness.h"

/* The first block of code in this language in the publisher's section; NULL if there is none.  The
 * caller frees it. */
char *publisher_block(const char *publisher, const char *language);

/* Lines for a consumer, indented by four: the options in the publisher's row of the table, and
 * those in its section.  routes: what stands between the braces of that option; NULL if the row has
 * no route.  The caller frees the result. */
char *publisher_options(const char *publisher, const char *routes);

#endif
