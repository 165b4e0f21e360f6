/* SPDX-License-Identifier: MIT */
/* Values as people type them are read, and printed in one form. */
#include "base/fd.h"
#include "fixture.h"
#include "unit.h"

struct sample {
	const char *text, *has;
};

/* `has` is a part of the errors, or else of the printed configuration. */
static void check_samples(const struct sample *samples, size_t n)
{
	for (const struct sample *s = samples; s < samples + n; s++) {
		struct fixture f;
		fixture_open(&f, s->text);
		if (f.config != NULL)
			config_print(f.config, CONFIG_FOR_PEOPLE, NULL, &f.errors);
		ck_assert_msg(strstr(buf_str(&f.errors), s->has) != NULL, "%s\n%.900s", s->text,
			buf_str(&f.errors));
		fixture_done(&f);
	}
}

START_TEST(booleans_and_words_are_read_in_any_case)
{
	static const struct sample samples[] = {
		{CONSUMER("    reply: True"), "    reply: true\n"},
		{CONSUMER("    reply: YES"), "    reply: true\n"},
		{CONSUMER("    reply: 'on'"), "    reply: true\n"},
		{CONSUMER("    outbox: FALSE"), "    outbox: false\n"},
		{CONSUMER("    outbox: No"), "    outbox: false\n"},
		{CONSUMER("    outbox: off"), "    outbox: false\n"},
		{CONSUMER("    reply: y"), "hint: write true\n"},
		{CONSUMER("    reply: 0"), "hint: write false\n"},
		{CONSUMER("log: {level: DEBUG}"), "  level: debug\n"},
		{CONSUMER("database: {synchronous_commit: Local}"), "synchronous_commit: local\n"},
		{CONSUMER("database: {synchronous_commit: OFF}"), "cannot be off\n"},
		{CONSUMER("    topology: {type: Stream}"), "    stream: true\n"},
		{CONSUMER("    retention: {keep: Forever}"), "keep: forever\n"},
		{CONSUMER("    retry: {sqlstates: {P0001: Reject}}"), "P0001: reject\n"},
		{CONSUMER("    topology: {arguments: {x-a: True}}"), "x-a: true\n"},
		{CONSUMER("    topology: {arguments: {x-a: FALSE}}"), "x-a: false\n"},
		{CONSUMER("    topology: {arguments: {x-a: 'True'}}"), "x-a: \"True\"\n"},
		{CONSUMER("    topology: {arguments: {x-a: yes}}"), "could be a string"},
		{CONSUMER("broker: {user: True}"), "user: \"True\"\n"},
	};
	check_samples(samples, sizeof samples / sizeof samples[0]);
}
END_TEST

START_TEST(durations_and_sizes_are_printed_with_one_unit)
{
	static const struct sample samples[] = {
		{CONSUMER("    retry: {delays: [1h30m]}"), "- 90m\n"},
		{CONSUMER("    retention: {keep: 2 weeks}"), "keep: 14d\n"},
		{CONSUMER("    prefetch_bytes: 1.5GB"), "prefetch_bytes: 1536MiB\n"},
		{CONSUMER("broker: {heartbeat: 1.5s}"), "must be whole seconds"},
		{CONSUMER("    options: {own: 1h 30m}"), "own: \"1h 30m\"\n"},
		{CONSUMER("    options: {own: 512MB}"), "own: \"512MB\"\n"},
		{CONSUMER("    options: {own: 123456k}"), "own: \"********\"\n"},
		{CONSUMER("    options: {own: 123d456s}"), "own: \"********\"\n"},
	};
	check_samples(samples, sizeof samples / sizeof samples[0]);
}
END_TEST

UNIT_SUITE("config/read", booleans_and_words_are_read_in_any_case,
	durations_and_sizes_are_printed_with_one_unit)
