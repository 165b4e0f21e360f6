/* SPDX-License-Identifier: MIT */
/* inboxctl doctor. */
#include "ctl/ctl.h"

#include "ctl/doctor/doctor.h"

static int run(struct ctl *ctl)
{
	return doctor_main(ctl->config_path, ctl->json) ? EX_OK : CTL_NO;
}

const struct ctl_command ctl_doctor = {.name = "doctor",
	.operands = "",
	.summary = "Finds settings that can lose or repeat messages, or stop the work",
	.details = "\nChecks the configuration, this host, the queues and the databases, and\n"
		   "changes nothing.  The exit code is 1 if there is an error or a warning.",
	.size = sizeof(struct ctl),
	.verbs = {{NULL, 0, "no operands", run}}};
