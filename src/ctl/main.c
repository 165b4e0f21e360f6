/* SPDX-License-Identifier: MIT */
/* inboxctl. */
#include "ctl/ctl.h"

#include "plugin/tools.h"

int main(int argc, char **argv)
{
	/* They may have a password, a body, or the value of a search. */
	static char **arguments;
	arguments = tools_hide_arguments(argc, argv);
	ctl_main(argc, arguments);
}
