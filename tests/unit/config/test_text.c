/* SPDX-License-Identifier: MIT */
/* A file means the same, and has its errors in the same places, however an editor saved it. */
#include "base/fd.h"
#include "fixture.h"
#include "unit.h"

#include <uchar.h>

enum encoding { UTF8, UTF8_MARKED, UTF16_LE, UTF16_BE, ENCODINGS };

/* The lines of a file use the three line ends of a row in turn. */
static const char *const line_ends[][3] = {
	{"\n", "\n", "\n"}, {"\r\n", "\r\n", "\r\n"}, {"\r", "\r", "\r"}, {"\r\n", "\n", "\r"}};

static void add_unit(struct buf *out, enum encoding encoding, unsigned unit)
{
	const uint8_t low = unit & 0xff, high = (uint8_t)(unit >> 8);
	if (encoding == UTF16_LE || encoding == UTF16_BE)
		buf_add(out, encoding == UTF16_LE ? (uint8_t[]){low, high} : (uint8_t[]){high, low},
			2);
	else if (unit == 0xfeff)
		buf_add_str(out, "\xef\xbb\xbf");
	else if (unit >= 0x80)
		buf_add(out, (uint8_t[]){(uint8_t)(0xc0 | unit >> 6), 0x80 | (low & 0x3f)}, 2);
	else
		buf_add_byte(out, low);
}

/* Appends the errors, or else the printed configuration. */
static void load(const char16_t *text, enum encoding encoding, size_t ends, struct buf *out)
{
	AUTO(buf) struct buf file = {0};
	if (encoding != UTF8)
		add_unit(&file, encoding, 0xfeff);
	for (size_t line = 0; *text != 0; text++) {
		if (*text != '\n')
			add_unit(&file, encoding, *text);
		for (const char *p = *text == '\n' ? line_ends[ends][line++ % 3] : ""; *p != '\0';
			p++)
			add_unit(&file, encoding, (unsigned)*p);
	}
	struct config *c = config_parse("f", buf_bytes(&file), out);
	if (c != NULL)
		config_print(c, CONFIG_FOR_WORKER, NULL, out);
	config_free(c);
}

START_TEST(line_ends_and_utf16_change_neither_values_nor_errors)
{
	static const struct {
		const char16_t *text;
		const char *has;
	} samples[] = {
		{u"" CONSUMER("    options:\n      statement: |\n        -- \u00fc\n        END\n"),
			"statement: \"-- \xc3\xbc\\nEND\\n\"\n"},
		{u"# \u00fc\n" CONSUMER("    options: {\u00fc: 1, \u00fc: 2}\n"),
			"f:6:21: \"\xc3\xbc\" is set twice\n"},
		{u"broker:\n  password: sesame: x\n", "f:2:19: a colon is not expected here\n"},
	};
	for (size_t i = 0; i < sizeof samples / sizeof samples[0]; i++) {
		AUTO(buf) struct buf expected = {0};
		load(samples[i].text, UTF8, 0, &expected);
		ck_assert_msg(strstr(buf_str(&expected), samples[i].has) != NULL, "%s",
			buf_str(&expected));
		for (size_t k = 0; k < ENCODINGS * sizeof line_ends / sizeof line_ends[0]; k++) {
			AUTO(buf) struct buf got = {0};
			load(samples[i].text, (enum encoding)(k % ENCODINGS), k / ENCODINGS, &got);
			/* An error in UTF-16 has the same place, but shows no line. */
			if (k % ENCODINGS >= UTF16_LE && strncmp(samples[i].has, "f:", 2) == 0)
				ck_assert_msg(strncmp(buf_str(&got), samples[i].has,
						      strlen(samples[i].has)) == 0 &&
						strchr(buf_str(&got), '^') == NULL,
					"%s", buf_str(&got));
			else
				ck_assert_str_eq(buf_str(&got), buf_str(&expected));
		}
	}
}
END_TEST

START_TEST(damaged_utf16_is_refused_at_its_place)
{
	AUTO(buf) struct buf errors = {0};
	load(u"a: 1\nb: \xd800x\n", UTF16_LE, 1, &errors);
	ck_assert_ptr_nonnull(
		strstr(buf_str(&errors), "f: expected low surrogate area at byte 22\n"));
	ck_assert_ptr_nonnull(strstr(buf_str(&errors), "the file begins as UTF-16"));
}
END_TEST

UNIT_SUITE("config/text", line_ends_and_utf16_change_neither_values_nor_errors,
	damaged_utf16_is_refused_at_its_place)
