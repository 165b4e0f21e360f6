/* SPDX-License-Identifier: MIT */
#include "ctl/ctl.h"

#include "base/fd.h"
#include "unit.h"

/* Valid until the next call. */
static char *help_of(const struct ctl_command *command)
{
	static char text[8192];
	FILE *f = fmemopen(text, sizeof text, "w");
	ctl_print_help(f, command);
	(void)fclose(f);
	return text;
}

/* The next line "  -l, --long …" or "      --long …" behind at; NULL: there is none. */
static const char *next_option(const char *at)
{
	while ((at = strchr(at, '\n')) != NULL)
		if (strlen(++at) > 8 && at[0] == ' ' && strncmp(at + 5, " --", 3) == 0)
			return at;
	return NULL;
}

START_TEST(manual_names_every_command_and_option)
{
	AUTO(buf) struct buf manual = {0};
	struct err err;
	char words[80];
	ck_assert_int_eq(fd_read_file("docs/inboxctl.8.md", 1 << 20, &manual, &err), RC_OK);
	const char *text = buf_str(&manual);
	for (size_t i = 0; ctl_commands[i] != NULL; i++) {
		(void)snprintf(words, sizeof words, "\n### %s\n", ctl_commands[i]->name);
		ck_assert_msg(i == 0 || strstr(text, words) != NULL, "%s", words);
		for (const char *at = help_of(ctl_commands[i]); (at = next_option(at)) != NULL;) {
			(void)snprintf(
				words, sizeof words, "--%.*s", (int)strcspn(at + 8, " "), at + 8);
			/* A short form may stand for the long one. */
			if (at[4] == ',' && strstr(text, words) == NULL)
				(void)snprintf(words, sizeof words, "[-%c ", at[3]);
			ck_assert_msg(strstr(text, words) != NULL, "%s: %s", ctl_commands[i]->name,
				words);
		}
	}
}
END_TEST

START_TEST(options_of_a_command_differ)
{
	for (size_t i = 0; ctl_commands[i] != NULL; i++)
		for (const char *at = help_of(ctl_commands[i]); (at = next_option(at)) != NULL;)
			for (const char *other = at; (other = next_option(other)) != NULL;) {
				ck_assert(at[3] == ' ' || at[3] != other[3]);
				ck_assert_int_ne(
					strncmp(at + 8, other + 8, strcspn(at + 8, " ") + 1), 0);
			}
}
END_TEST

START_TEST(help_fits_a_terminal)
{
	for (size_t i = 0; ctl_commands[i] != NULL; i++) {
		char *text = help_of(ctl_commands[i]);
		for (char *line = strtok(text, "\n"); line != NULL; line = strtok(NULL, "\n"))
			ck_assert_msg(strlen(line) <= 100, "%s: %s", ctl_commands[i]->name, line);
	}
}
END_TEST

UNIT_SUITE("ctl/commands", manual_names_every_command_and_option, options_of_a_command_differ,
	help_fits_a_terminal)
