/* SPDX-License-Identifier: MIT */
/* The options of a command: takes them from the command line by their table, and prints its help.
 */
#include "ctl/ctl.h"

#include <getopt.h>
#include <stdlib.h>
#include <string.h>

#include "base/version.h"
#include "config/scalar.h"

enum { FIRST_LONG = 0x100 };

#define DEFAULT_CONFIG INBOXD_SYSCONFDIR "/inboxd/inboxd.yaml"
const char ctl_default_config[] = DEFAULT_CONFIG;

static enum rc take_draft(void *to, const char *option, const char *argument, struct err *err)
{
	if (strcmp(option, "header") == 0)
		return draft_header(to, argument, err);
	if (strcmp(option, "property") == 0)
		return draft_property(to, argument, err);
	enum prop p = strcmp(option, "id") == 0 ? PROP_MESSAGE_ID : PROP_CONTENT_TYPE;
	return draft_set(to, p, bytes_str(argument), err);
}

static enum rc take_config(void *to, const char *, const char *argument, struct err *err)
{
	const char **first = to;
	const struct ctl *ctl = (const void *)((char *)to - offsetof(struct ctl, config_path));
	if (*first == ctl->default_config_path)
		*first = argument;
	else if (!config_add_later_file(argument))
		return err_set(err, RC_REJECT, "-c is given too often");
	return RC_OK;
}

#define TO(member) offsetof(struct ctl, member)

static const struct ctl_option shared[] = {
	{0, "id", "ID", "property message_id", TO(draft), take_draft, .shared = CTL_MESSAGE},
	{0, "header", "NAME[:TYPE]=V", "a header; may be repeated", TO(draft), take_draft,
		.shared = CTL_MESSAGE},
	{0, "property", "NAME=VALUE", "a property by its AMQP name; may be repeated", TO(draft),
		take_draft, .shared = CTL_MESSAGE},
	{0, "content-type", "TYPE", "property content_type", TO(draft), take_draft,
		.shared = CTL_MESSAGE},
	{0, "database", "NAME", "the database to use, if several are configured", TO(database),
		.shared = CTL_LOGIN},
	{0, "conninfo", "TEXT", "connect with this libpq conninfo instead of the configured one",
		TO(conninfo), .shared = CTL_LOGIN},
	{0, "schema", "NAME", "use this schema instead of the configured one", TO(schema),
		.shared = CTL_LOGIN},
	{'c', "config", "FILE", "configuration (default " DEFAULT_CONFIG "); repeatable",
		TO(config_path), take_config},
	{0, "json", NULL, "print data as JSON", TO(json)},
	{'h', "help", NULL, "print this help", TO(help)},
};

size_t ctl_list_options(
	const struct ctl_command *command, const struct ctl_option *ret[CTL_OPTIONS_MAX])
{
	size_t n = 0;
	for (size_t i = 0; i < command->n_options; i++)
		ret[n++] = &command->options[i];
	for (size_t i = 0; i < sizeof shared / sizeof shared[0]; i++)
		if ((shared[i].shared & command->shared) == shared[i].shared)
			ret[n++] = &shared[i];
	return n;
}

static enum rc take(struct ctl *ctl, const struct ctl_option *o, struct err *err)
{
	void *to = (char *)ctl + o->to;
	if (o->values != NULL && ctl_find_name(o->name, optarg, o->values, err) == SIZE_MAX)
		return err->rc;
	if (o->take != NULL)
		return o->take(to, o->name, optarg, err);
	if (o->argument != NULL)
		memcpy(to, &optarg, sizeof optarg); /* the pointer; to const in most places */
	else
		*(bool *)to = true;
	return RC_OK;
}

void ctl_take_options(struct ctl *ctl, int argc, char **argv)
{
	const struct ctl_option *options[CTL_OPTIONS_MAX];
	struct option longs[CTL_OPTIONS_MAX + 1] = {0};
	/* "+": options behind the name of a command are the command's. */
	char shorts[2 * CTL_OPTIONS_MAX + 2] = "+";
	size_t n_shorts = 1;
	struct err err;
	int id, n = (int)ctl_list_options(ctl->command, options);
	for (int i = 0; i < n; i++) {
		const struct ctl_option *o = options[i];
		longs[i] = (struct option){.name = o->name,
			.has_arg = o->argument != NULL,
			.val = o->letter != 0 ? o->letter : FIRST_LONG + i};
		if (o->letter != 0)
			shorts[n_shorts++] = o->letter;
		if (o->letter != 0 && o->argument != NULL)
			shorts[n_shorts++] = ':';
	}
	while ((id = getopt_long(argc, argv, shorts + !ctl->command->takes_command, longs, NULL)) !=
		-1) {
		int i = 0;
		while (i < n && longs[i].val != id)
			i++;
		if (i == n) /* getopt has said what is wrong */
			ctl_point_to_help(ctl);
		if (take(ctl, options[i], &err) != RC_OK)
			ctl_fail(ctl, EX_USAGE, "%s", err.text);
		ctl->given |= 1u << i;
	}
	if (ctl->help)
		ctl_print_help(stdout, ctl->command);
	if (ctl->version)
		(void)printf("inboxctl " INBOXD_VERSION "\n");
	if (ctl->help || ctl->version)
		ctl_exit(ctl, EX_OK);
}

void ctl_print_help(FILE *out, const struct ctl_command *command)
{
	const struct ctl_option *options[CTL_OPTIONS_MAX];
	size_t n = ctl_list_options(command, options);
	(void)fprintf(out, "Usage: inboxctl %s%s[OPTION…]%s%s\n\n%s.\n", command->name,
		command->name[0] != '\0' ? " " : "", command->operands[0] != '\0' ? " " : "",
		command->operands, command->summary);
	const struct ctl_group *group = command->groups;
	for (size_t i = 0; command->commands != NULL && command->commands[i] != NULL; i++) {
		if (group->first == command->commands[i])
			(void)fprintf(out, "\n%s:\n", group++->heading);
		(void)fprintf(out, "  %-10s %s\n", command->commands[i]->name,
			command->commands[i]->summary);
	}
	if (command->details != NULL)
		(void)fprintf(out, "%s\n", command->details);
	(void)fprintf(out, "\nOptions:\n");
	for (size_t i = 0; i < n; i++) {
		const struct ctl_option *o = options[i];
		const char letter[] = {'-', o->letter, ',', '\0'};
		int width = fprintf(out, "  %3s --%s %s", o->letter != 0 ? letter : "", o->name,
			o->argument != NULL ? o->argument : "");
		(void)fprintf(out, "%*s%s\n", width < 35 ? 35 - width : 1, "", o->help);
	}
}

bool ctl_number(const char *text, uint64_t most, uint64_t *ret)
{
	uint64_t v;
	text += strspn(text, "0"); /* a script may pad its numbers */
	if (scalar_read(SCALAR_COUNT, text, &v) != NULL || v == 0 || v > most)
		return false;
	*ret = v;
	return true;
}

enum rc ctl_take_number(void *to, const char *option, const char *argument, struct err *err)
{
	return ctl_number(argument, UINT32_MAX, to)
		? RC_OK
		: err_set(err, RC_REJECT, "--%s: \"%s\" is no number from 1 on", option, argument);
}
