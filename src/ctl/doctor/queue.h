/* SPDX-License-Identifier: MIT */
/* Settings of queues by which the broker drops messages, or delivers them too late. */
#ifndef INBOXD_CTL_DOCTOR_QUEUE_H
#define INBOXD_CTL_DOCTOR_QUEUE_H

#include "check/findings.h"
#include "config/config.h"

/* For all consumers of the broker. */
void doctor_check_queues(
	struct findings *f, const struct config *config, const struct config_broker *broker);

#endif
