/* SPDX-License-Identifier: MIT */
#include "config/config.h"

#include "base/fd.h"
#include "fixture.h"
#include "unit.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

static enum rc read_from(const char *text, size_t size, struct buf *ret, struct err *err)
{
	struct fixture f;
	fixture_init(&f);
	fixture_write(&f, "pw", text, size);
	char *path = xasprintf("%s/pw", f.directory);
	enum rc rc = config_read_secret(path, ret, err);
	if (rc != RC_OK)
		ck_assert_msg(strstr(err->text, path) != NULL, "%s", err->text);
	free(path);
	fixture_done(&f);
	return rc;
}

static void expect(const char *text, const char *secret)
{
	struct buf out = {0};
	struct err err;
	buf_add_str(&out, "old");
	ck_assert_int_eq(read_from(text, strlen(text), &out, &err), RC_OK);
	ck_assert_str_eq(buf_str(&out), secret);
	buf_done(&out);
}

static void expect_refusal(const char *text, size_t size, const char *why)
{
	struct buf out = {0};
	struct err err;
	buf_add_str(&out, "old");
	ck_assert_int_eq(read_from(text, size, &out, &err), RC_UNAVAILABLE);
	ck_assert_int_eq(err.rc, RC_UNAVAILABLE);
	ck_assert_msg(strstr(err.text, why) != NULL, "%s", err.text);
	ck_assert_ptr_null(strstr(err.text, "sesame"));
	ck_assert_uint_eq(out.size, 0);
	buf_done(&out);
}

START_TEST(drops_one_newline_at_the_end_and_nothing_else)
{
	expect("sesame", "sesame");
	expect("sesame\n", "sesame");
	expect("sesame\r\n", "sesame");
	expect(" ses ame \n", " ses ame ");
	expect("0123\n", "0123");
	expect("p@:/#%\xc3\xa9\n", "p@:/#%\xc3\xa9");
}
END_TEST

START_TEST(drops_a_byte_order_mark_and_refuses_utf16)
{
	expect("\xef\xbb\xbfsesame", "sesame");
	expect("\xef\xbb\xbfsesame\r\n", "sesame");
	expect("\xef\xbbsesame\r", "\xef\xbbsesame\r");
	expect("\xff\xfesesame", "\xff\xfesesame");
	expect_refusal("\xef\xbb\xbf\r\n", 5, "is empty");
	expect_refusal("\xff\xfes\0\xfc\0\r\0\n\0", 10, "it is UTF-16; save it as UTF-8");
}
END_TEST

START_TEST(refuses_files_that_cannot_hold_a_secret)
{
	char *large = xmalloc(CONFIG_SECRET_MAX + 1);
	memset(large, 'x', CONFIG_SECRET_MAX + 1);
	expect_refusal("", 0, "is empty");
	expect_refusal("\n", 1, "is empty");
	expect_refusal("ses\0ame\n", 8, "contains a NUL");
	expect_refusal("sesame\nsesame\n", 14, "has more than one line");
	expect_refusal("sesame\n\n", 8, "has more than one line");
	expect_refusal(large, CONFIG_SECRET_MAX + 1, "longer than 65536 bytes");
	struct buf out = {0};
	struct err err;
	ck_assert_int_eq(read_from(large, CONFIG_SECRET_MAX, &out, &err), RC_OK);
	buf_done(&out);
	free(large);
}
END_TEST

START_TEST(does_not_wait_for_a_fifo_and_tells_a_missing_file)
{
	struct fixture f;
	struct buf out = {0};
	struct err err;
	fixture_init(&f);
	char *path = xasprintf("%s/pw", f.directory);
	ck_assert_int_eq(config_read_secret(path, &out, &err), RC_UNAVAILABLE);
	ck_assert_ptr_nonnull(strstr(err.text, "No such file"));
	ck_assert_int_eq(mkfifo(path, 0600), 0);
	ck_assert_int_eq(config_read_secret(path, &out, &err), RC_UNAVAILABLE);
	ck_assert_ptr_nonnull(strstr(err.text, "is empty"));
	ck_assert_int_eq(config_read_secret(f.directory, &out, &(struct err){0}), RC_UNAVAILABLE);
	free(path);
	buf_done(&out);
	fixture_done(&f);
}
END_TEST

static const char *warnings(struct fixture *f, struct buf *out)
{
	fixture_load(f);
	ck_assert_msg(f->config != NULL, "%s", buf_str(&f->errors));
	buf_clear(out);
	config_warn_of_secrets(f->config, out);
	return buf_str(out);
}

static void set_mode(const struct fixture *f, const char *name, mode_t mode)
{
	char path[200];
	(void)snprintf(path, sizeof path, "%s/%s", f->directory, name);
	ck_assert_int_eq(chmod(path, mode), 0);
}

START_TEST(warns_of_secrets_that_everybody_may_read)
{
	static const char by_file[] = "broker: {password_file: pw}\n# password: none\n"
				      "consumers: {c: {queue: q, handler: sql}}\n";
	static const char inside[] = "broker:\n  uri: amqp://me:sesame@host\n"
				     "consumers: {c: {queue: q, handler: sql}}\n";
	static const char variable[] = "broker: {password: \"${PATH}\"}\n"
				       "consumers: {c: {queue: q, handler: sql}}\n";
	static const uint16_t utf16[] = u"\ufeffconsumers: {c: {queue: q, handler: sql}}\n";
	struct fixture f;
	struct buf out = {0};
	fixture_init(&f);
	fixture_write(&f, "pw", "sesame", 6);
	fixture_write(&f, "inboxd.yaml", by_file, strlen(by_file));
	set_mode(&f, "pw", 0644);
	set_mode(&f, "inboxd.yaml", 0644);
	ck_assert_str_eq(warnings(&f, &out), ""); /* nobody gets as far as the directory */
	set_mode(&f, ".", 0711);
	ck_assert_ptr_nonnull(strstr(warnings(&f, &out), "/pw: every user of this host may read"));
	ck_assert_ptr_null(strstr(warnings(&f, &out), "inboxd.yaml"));
	set_mode(&f, "pw", 0640);
	ck_assert_str_eq(warnings(&f, &out), "");
	fixture_write(&f, "inboxd.yaml", inside, strlen(inside));
	ck_assert_ptr_nonnull(strstr(warnings(&f, &out), "/inboxd.yaml:2: every user"));
	ck_assert_ptr_null(strstr(warnings(&f, &out), "sesame"));
	fixture_write(&f, "inboxd.yaml", variable, strlen(variable));
	ck_assert_str_eq(warnings(&f, &out), "");
	fixture_write(&f, "inboxd.yaml", (const char *)utf16, sizeof utf16 - sizeof utf16[0]);
	ck_assert_ptr_nonnull(strstr(warnings(&f, &out), "UTF-16 is not searched for secrets"));
	buf_done(&out);
	fixture_done(&f);
}
END_TEST

UNIT_SUITE("config/secret", warns_of_secrets_that_everybody_may_read,
	drops_a_byte_order_mark_and_refuses_utf16, drops_one_newline_at_the_end_and_nothing_else,
	refuses_files_that_cannot_hold_a_secret, does_not_wait_for_a_fifo_and_tells_a_missing_file)
