/* SPDX-License-Identifier: MIT */
/* Lets a check see that a running consumer has what a reload would give it. */
#ifndef INBOXD_HOST_LOAD_STAMP_H
#define INBOXD_HOST_LOAD_STAMP_H

#include "config/config.h"

/* Returns a number, never 0, that changes with a consumer's options and the files of its plugins.
 */
uint64_t consumer_stamp(const struct config *config, const struct config_consumer *c);

#endif
