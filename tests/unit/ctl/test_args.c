/* SPDX-License-Identifier: MIT */
#include "ctl/ctl.h"

#include <getopt.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/fd.h"
#include "unit.h"

struct demo {
	struct ctl ctl;
	const char *message, *kind;
	bool dry;
	uint64_t count;
};

static int run(struct ctl *ctl)
{
	return ctl->n_operands;
}

#define TO(member) offsetof(struct demo, member)
static const char *const kinds[] = {"small", "large", NULL};
static const struct ctl_option options[] = {{'m', "message", "TEXT", "the body", TO(message)},
	{0, "dry", NULL, "only look", TO(dry)},
	{0, "count", "N", "so many", TO(count), ctl_take_number},
	{0, "kind", "KIND", "which", TO(kind), .values = kinds}};
static const struct ctl_command command = {.name = "demo",
	.operands = "NAME",
	.summary = "Shows how",
	.details = "And why.",
	.options = options,
	.n_options = sizeof options / sizeof options[0],
	.shared = CTL_MESSAGE,
	.size = sizeof(struct demo),
	.verbs = {{NULL, -1, NULL, run}}};

static char *words[32];
static int split(const char *text)
{
	static char copy[200];
	int n = 0;
	(void)snprintf(copy, sizeof copy, "%s", text);
	for (char *p = strtok(copy, " "); p != NULL; p = strtok(NULL, " "))
		words[n++] = p;
	words[n] = NULL;
	return n;
}

static void take(struct demo *d, const char *text)
{
	int n = split(text);
	*d = (struct demo){.ctl.command = &command};
	optind = 0;
	ctl_take_options(&d->ctl, n, words);
}

/* Runs what ends the process; returns its exit code and what it wrote to standard error. */
static int ends(void (*fn)(const char *text), const char *text, char ret_said[1000])
{
	int ends[2], status = 0;
	ck_assert_int_eq(pipe(ends), 0);
	(void)fflush(NULL);
	pid_t pid = fork();
	if (pid == 0) {
		(void)dup2(ends[1], STDERR_FILENO);
		fn(text);
		_exit(99);
	}
	(void)close(ends[1]);
	FILE *f = fdopen(ends[0], "r");
	ret_said[fread(ret_said, 1, 999, f)] = '\0';
	(void)fclose(f);
	ck_assert_int_eq(waitpid(pid, &status, 0), pid);
	return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

static void take_wrong(const char *text)
{
	struct demo d;
	take(&d, text);
}

START_TEST(puts_options_in_their_places_wherever_they_stand)
{
	struct demo d;
	take(&d, "demo a -m x --json b --dry --count 7 -c /etc/x --id i --message=y -- --z");
	ck_assert_str_eq(d.message, "y");
	ck_assert(d.dry && d.ctl.json && d.kind == NULL);
	ck_assert_uint_eq(d.count, 7);
	ck_assert_str_eq(d.ctl.config_path, "/etc/x");
	ck_assert(bytes_equal(d.ctl.draft.props.value[PROP_MESSAGE_ID], bytes_str("i")));
	ck_assert_str_eq(words[optind], "a");
	ck_assert_str_eq(words[optind + 2], "--z");
	draft_done(&d.ctl.draft);
}
END_TEST

START_TEST(stops_at_a_wrong_option)
{
	/* The command takes no database. */
	static const char *const texts[] = {"demo --nonsense", "demo -m", "demo --dry=1", "demo -z",
		"demo --count 0", "demo --kind middle", "demo --database x"};
	char said[1000];
	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
		ck_assert_msg(ends(take_wrong, texts[i], said) == EX_USAGE, "%s", texts[i]);
		ck_assert_ptr_nonnull(strstr(said, "see inboxctl demo --help\n"));
	}
}
END_TEST

START_TEST(prints_help_from_the_table)
{
	char *text = NULL;
	size_t size = 0;
	FILE *f = open_memstream(&text, &size);
	ctl_print_help(f, &command);
	(void)fclose(f);
	ck_assert_ptr_nonnull(
		strstr(text, "Usage: inboxctl demo [OPTION…] NAME\n\nShows how.\nAnd why.\n"));
	ck_assert_ptr_nonnull(strstr(text, "  -m, --message TEXT "));
	ck_assert_ptr_nonnull(strstr(text, "      --dry "));
	ck_assert_ptr_nonnull(strstr(text, "  -c, --config FILE "));
	free(text);
}
END_TEST

START_TEST(reads_numbers_within_their_bounds)
{
	uint64_t v = 0;
	ck_assert(ctl_number("1", 10, &v));
	ck_assert_uint_eq(v, 1);
	ck_assert(ctl_number("010", 10, &v));
	ck_assert_uint_eq(v, 10);
	ck_assert(ctl_number("18446744073709551615", UINT64_MAX, &v));
	ck_assert_uint_eq(v, UINT64_MAX);
	static const char *const texts[] = {
		"", "0", "11", "-1", "+1", " 1", "1 ", "1x", "0x1", "18446744073709551616"};
	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
		ck_assert_msg(!ctl_number(texts[i], 10, &v), "took \"%s\"", texts[i]);
}
END_TEST

START_TEST(maps_errors_to_exit_codes)
{
	ck_assert_int_eq(ctl_exit_code(&(struct err){.rc = RC_UNAVAILABLE}), EX_UNAVAILABLE);
	ck_assert_int_eq(ctl_exit_code(&(struct err){.rc = RC_UNKNOWN}), EX_TEMPFAIL);
	ck_assert_int_eq(ctl_exit_code(&(struct err){.rc = RC_REJECT}), EX_DATAERR);
	ck_assert_int_eq(ctl_exit_code(&(struct err){.rc = RC_FATAL}), EX_CONFIG);
	ck_assert_int_eq(
		ctl_exit_code(&(struct err){.rc = RC_FATAL, .sqlstate = "42501"}), EX_NOPERM);
	ck_assert_int_eq(
		ctl_exit_code(&(struct err){.rc = RC_UNAVAILABLE, .sqlstate = "28P01"}), EX_NOPERM);
}
END_TEST

START_TEST(shows_text_without_driving_the_terminal)
{
	AUTO(buf) struct buf out = {0};
	table_add_visible(&out, bytes_of("a b\xc3\xa4\x1b]\xff\0", 9));
	ck_assert_str_eq(buf_str(&out), "a b\xc3\xa4\\x1b]\\xff\\x00");
}
END_TEST

static struct config_broker main_broker = {.name = (char[]){"main"}},
			    spare = {.name = (char[]){"spare"}};
static struct config_broker *two[] = {&main_broker, &spare};
static struct config config = {.path = (char[]){"x.yaml"}, .brokers = two, .n_brokers = 2};
static struct ctl with_config = {.command = &command, .config = &config};

static void find_broker(const char *name)
{
	(void)ctl_find_broker(&with_config, name);
}

START_TEST(names_the_nearest_entry_of_the_configuration)
{
	char said[1000];
	ck_assert_ptr_eq(ctl_find_broker(&with_config, "spare"), &spare);
	ck_assert_int_eq(ends(find_broker, "spar", said), EX_CONFIG);
	ck_assert_ptr_nonnull(strstr(said, "did you mean \"spare\"?"));
	ck_assert_int_eq(ends(find_broker, NULL, said), EX_CONFIG);
	ck_assert_ptr_nonnull(strstr(said, "--broker NAME"));
	config.n_brokers = 1;
	ck_assert_ptr_eq(ctl_find_broker(&with_config, NULL), &main_broker);
	config.n_brokers = 2;
}
END_TEST

UNIT_SUITE("ctl/args", puts_options_in_their_places_wherever_they_stand, stops_at_a_wrong_option,
	prints_help_from_the_table, reads_numbers_within_their_bounds, maps_errors_to_exit_codes,
	shows_text_without_driving_the_terminal, names_the_nearest_entry_of_the_configuration)
