/* SPDX-License-Identifier: MIT */
/* Lists the commands of inboxctl, and runs the one that the command line names. */
#include "ctl/ctl.h"

#include <getopt.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/utf8.h"

enum { MOST_NAMES = 32 };

static const struct ctl_option program_options[] = {
	{'V', "version", NULL, "print the version", offsetof(struct ctl, version)},
};

static const struct ctl_group groups[] = {{"Daily work", &ctl_status},
	{"Finding the cause of trouble", &ctl_doctor}, {"Developing a handler", &ctl_init},
	{"Deploying", &ctl_migrate}, {"Repairs and rare tasks", &ctl_replay}, {NULL}};

static const struct ctl_command program = {.name = "",
	.operands = "COMMAND …",
	.summary = "Manages inboxd and its messages",
	.details =
		"\nExit codes: 0 success, 1 negative result, otherwise as in sysexits(3): 64 "
		"usage,\n"
		"65 data, 66 input file, 69 server down, 74 output, 75 try again, 77 permission,\n"
		"78 configuration.",
	.options = program_options,
	.n_options = 1,
	.takes_command = true,
	.commands = ctl_commands + 1,
	.groups = groups};

/* clang-format off */
const struct ctl_command *const ctl_commands[] = {&program,
	&ctl_status, &ctl_parked, &ctl_message, &ctl_find, &ctl_history, &ctl_pause, &ctl_resume,
	&ctl_doctor, &ctl_profile, &ctl_metrics,
	&ctl_init, &ctl_try, &ctl_publish, &ctl_rehearse, &ctl_once,
	&ctl_migrate, &ctl_reload, &ctl_restart, &ctl_builds, &ctl_rollback,
	&ctl_replay, &ctl_erase, &ctl_consumers, &ctl_database, &ctl_recover, &ctl_actions,
	&ctl_complete, NULL};
/* clang-format on */

static const struct ctl_command *find_command(const struct ctl *ctl, const char *name)
{
	const char *names[MOST_NAMES] = {NULL};
	struct err err;
	for (size_t i = 1; ctl_commands[i] != NULL; i++)
		names[i - 1] = ctl_commands[i]->name;
	size_t at = ctl_find_name("command", name, names, &err);
	if (at != SIZE_MAX)
		return ctl_commands[at + 1];
	for (size_t i = 1; ctl_commands[i] != NULL; i++)
		for (const struct ctl_verb *v = ctl_commands[i]->verbs; v->name != NULL; v++)
			if (strcmp(v->name, name) == 0)
				ctl_fail(ctl, EX_USAGE,
					"there is no command \"%s\"; did you mean \"%s %s\"?", name,
					ctl_commands[i]->name, name);
	ctl_fail(ctl, EX_USAGE, "%s", err.text);
}

static const struct ctl_verb *find_verb(const struct ctl *ctl, const char *name)
{
	const struct ctl_verb *verbs = ctl->command->verbs;
	const char *names[MOST_NAMES] = {NULL};
	struct err err;
	if (verbs[0].name == NULL || name == NULL)
		return &verbs[0];
	for (size_t i = 0; verbs[i].run != NULL; i++)
		names[i] = verbs[i].name;
	size_t at = ctl_find_name("command", name, names, &err);
	if (at == SIZE_MAX)
		ctl_fail(ctl, EX_USAGE, "%s", err.text);
	return &verbs[at];
}

static int run(struct ctl *ctl, int argc, char **argv)
{
	ctl_take_options(ctl, argc, argv);
	const struct ctl_verb *verb = find_verb(ctl, argv[optind]);
	optind += verb->name != NULL && optind < argc;
	if (verb->name != NULL && ctl->command->takes_command) /* Options ended at the verb. */
		ctl_take_options(ctl, argc, argv);
	/* An option of another verb is an error: `discard --all --limit 1` would discard all. */
	for (size_t i = 0; i < ctl->command->n_options; i++) {
		const struct ctl_option *o = &ctl->command->options[i];
		if ((ctl->given & 1u << i) != 0 && o->verbs != NULL && verb->name != NULL &&
			strstr(o->verbs, verb->name) == NULL)
			ctl_fail(ctl, EX_USAGE, "--%s is not for %s", o->name, verb->name);
	}
	const int first = optind;
	ctl->verb = verb->name;
	ctl->n_operands = argc - first;
	ctl->operands = argv + first;
	if (verb->operands >= 0 && ctl->n_operands != verb->operands)
		ctl_fail(ctl, EX_USAGE, "%s takes %s",
			verb->name != NULL ? verb->name : ctl->command->name, verb->takes);
	return verb->run(ctl);
}

static const char *person(void)
{
	const struct passwd *user = getpwuid(getuid());
	const char *sudo_user = getenv("SUDO_USER");
	return sudo_user != NULL ? sudo_user : user != NULL ? user->pw_name : "";
}

void ctl_main(int argc, char **argv)
{
	struct ctl start = {.program = &program,
		.command = &program,
		.config_path = ctl_default_config,
		.default_config_path = ctl_default_config};
	ctl_take_options(&start, argc, argv);
	if (optind == argc)
		ctl_fail(&start, EX_USAGE, "a command is missing");
	const struct ctl_command *command = find_command(&start, argv[optind]);
	struct ctl *ctl = xcalloc(1, command->size);
	*ctl = start;
	ctl->command = command;
	ctl->given = 0;
	utf8_clean(bytes_str(person()), ctl->person, sizeof ctl->person);
	argc -= optind;
	argv += optind;
	optind = 0; /* Setting optind to 0 resets getopt. */
	ctl_exit(ctl, run(ctl, argc, argv));
}
