/* SPDX-License-Identifier: MIT */
/* `inboxctl doctor`: the checks of `inboxd --check --connect`, and settings that work today but
 * lose or repeat messages on a bad day.  It changes nothing. */
#ifndef INBOXD_CTL_DOCTOR_DOCTOR_H
#define INBOXD_CTL_DOCTOR_DOCTOR_H

#include <stdbool.h>

/* Writes the findings to standard output.  False: there is an error or a warning. */
bool doctor_main(const char *config_path, bool is_json);

#endif
