/* SPDX-License-Identifier: MIT */
/* Runs inboxd as a command that ends by itself. */
#ifndef INBOXD_TESTS_INTEGRATION_FOREGROUND_H
#define INBOXD_TESTS_INTEGRATION_FOREGROUND_H

#include "harness.h"

#include <string.h>

/* Runs inboxd -c DIR/CONFIG.yaml ARGUMENT…; returns the exit code, and its output in `said`. */
int run_inboxd(struct world *w, const char *config, const char *const arguments[]);

#define HAS_SAID(text) ck_assert_msg(strstr(said, (text)) != NULL, "%.3000s", said)

#endif
