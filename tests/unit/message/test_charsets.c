/* SPDX-License-Identifier: MIT */
/* Tests bodies in each character set that iconv lists. */
#include "message/body.h"

#include "base/fd.h"
#include "base/utf8.h"
#include "unit.h"

#include <iconv.h>
#include <stdio.h>

enum { TEXT_MAX = 32 };

/* Returns false if the bytes are not valid, or convert to a NUL. */
static bool by_iconv(iconv_t converter, const char *sent, char ret[TEXT_MAX])
{
	char *from = UNCONST(sent), *to = ret;
	size_t left = strlen(sent), room = TEXT_MAX - 1;
	(void)iconv(converter, &from, &left, &to, &room);
	(void)iconv(converter, NULL, NULL, &to, &room);
	*to = '\0';
	return left == 0 && ret + strlen(ret) == to;
}

static void expect(const char *charset, const char *sent, const char *text)
{
	const struct props props = {.value[PROP_CONTENT_ENCODING] = bytes_str(charset)};
	struct body b = {0};
	body_decode(&b, &props, bytes_str(sent), &(struct body_rule){.max_bytes = 1 << 20});
	ck_assert_msg(b.state == BODY_DECODED && bytes_equal(b.content, bytes_str(text)),
		"%s is read as other text", charset);
	body_done(&b);
}

/* Adds the bytes below 128 that the set has.  Returns whether iconv changes any. */
static bool add_ascii(iconv_t converter, struct buf *sent, struct buf *text)
{
	char result[TEXT_MAX];
	bool is_changed = false;
	/* ISO 6937-2 and CSN 369103 have moved the dollar sign, so 0x24 really is another one. */
	const bool has_own_dollar = by_iconv(converter, "\xa4", result) && result[0] == '$';
	for (int c = 1; c < 128; c++) {
		const char one[] = {(char)c, '\0'};
		if (!by_iconv(converter, one, result))
			continue;
		/* Vietnamese sets have letters in the place of control characters. */
		const bool is_letter = c < ' ' && strlen(result) > 1;
		buf_add_str(text, is_letter || (c == '$' && has_own_dollar) ? result : one);
		buf_add_str(sent, one);
		is_changed |= strcmp(one, result) != 0;
	}
	return is_changed;
}

/* Adds characters of one or two bytes beyond ASCII.  They must stay as iconv reads them. */
static void add_others(iconv_t converter, bool wants_all, struct buf *sent, struct buf *text)
{
	char result[TEXT_MAX];
	for (int first = 128; first < 256; first++)
		for (int second = ' '; second < 256; second += wants_all ? 1 : 0x81) {
			const char one[] = {' ', (char)first, (char)second, ' ', '\0'};
			if (!by_iconv(converter, one, result))
				continue;
			buf_add_str(sent, one);
			buf_add_str(text, result);
			if (second == ' ')
				break;
		}
}

/* Returns false if the character set does not extend ASCII. */
static bool check_charset(const char *name)
{
	AUTO(buf) struct buf sent = {0}, text = {0};
	char result[TEXT_MAX];
	iconv_t converter = iconv_open("UTF-8", name);
	if ((intptr_t)converter == -1)
		return false;
	if (by_iconv(converter, "Az0", result) && strcmp(result, "Az0") == 0)
		add_others(converter, add_ascii(converter, &sent, &text), &sent, &text);
	const bool is_converted = !utf8_is_valid(buf_bytes(&sent));
	if (is_converted)
		expect(name, buf_str(&sent), buf_str(&text));
	(void)iconv_close(converter);
	return is_converted;
}

START_TEST(each_extension_of_ascii_keeps_ascii_and_its_own_characters)
{
	/* NOLINTNEXTLINE(cert-env33-c,bugprone-command-processor): a fixed command */
	FILE *list = popen("iconv -l", "r");
	char name[128];
	int n = 0;
	ck_assert_ptr_nonnull(list);
	while (fscanf(list, "%127s", name) == 1) {
		name[strcspn(name, "/")] = '\0';
		if (strpbrk(name, ":()") == NULL) /* A label cannot contain ":", "(" or ")". */
			n += check_charset(name);
	}
	ck_assert_int_eq(pclose(list), 0);
	ck_assert_int_gt(n, 400);
}
END_TEST

START_TEST(an_escape_is_told_from_a_second_byte_and_from_a_real_yen_sign)
{
	expect("Shift_JIS", "\"\x95\\\\n\\\"~\x81\x8f\"", "\"表\\n\\\"~￥\"");
	expect("latin1", "\xa5\xa4\\", "¥¤\\");
	expect("ISO-2022-JP", "\x1b(J\\\x1b(B\\", "¥\\");
	expect("IBM037", "\xc1\xb2\xe0", "A¥\\");
}
END_TEST

START_TEST(plain_utf8_stays_although_its_label_says_iso_2022)
{
	const struct props props = {.value[PROP_CONTENT_ENCODING] = bytes_str("ISO-2022-JP")};
	const struct body_rule rule = {.max_bytes = 1 << 20};
	struct body plain = {0}, mixed = {0};
	body_decode(&plain, &props, bytes_str("grün"), &rule);
	body_decode(&mixed, &props, bytes_str("\x1b(Jgrün"), &rule);
	ck_assert_int_eq(plain.state, BODY_AS_SENT);
	ck_assert_int_eq(mixed.state, BODY_WRONG_CHARSET);
}
END_TEST

UNIT_SUITE_TIMEOUT(60, "message/charsets",
	each_extension_of_ascii_keeps_ascii_and_its_own_characters,
	an_escape_is_told_from_a_second_byte_and_from_a_real_yen_sign,
	plain_utf8_stays_although_its_label_says_iso_2022)
