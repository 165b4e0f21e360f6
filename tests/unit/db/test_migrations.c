/* SPDX-License-Identifier: MIT */
#include "db/migrate.h"

#include <glob.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/fd.h"
#include "base/version.h"
#include "db/script.h"
#include "unit.h"

START_TEST(holds_every_file_of_sql_byte_for_byte)
{
	glob_t found;
	size_t n_migrations = 0;
	ck_assert_int_eq(glob("sql/{*,*/*,*/*/*,*/*/*/*}.sql", GLOB_BRACE, NULL, &found), 0);
	for (size_t i = 0; i < found.gl_pathc; i++) {
		char *path = found.gl_pathv[i], *name = path + strlen("sql/");
		AUTO(buf) struct buf file = {0};
		struct err err;
		ck_assert_int_eq(fd_read_file(path, 1 << 20, &file, &err), RC_OK);
		*strrchr(name, '.') = '\0';
		if (strcmp(name, "schema") == 0)
			continue;
		if (strncmp(name, "migrations/", 11) == 0)
			name += 11;
		const char *text = migrations_template(name);
		if (text == NULL) {
			ck_assert_str_eq(migrations()[n_migrations].name, name);
			text = migrations()[n_migrations++].text;
		}
		ck_assert_uint_eq(strlen(text), file.size);
		ck_assert_str_eq(text, buf_str(&file));
	}
	globfree(&found);
	ck_assert_uint_eq(n_migrations, migrations_newest());
}
END_TEST

START_TEST(numbers_migrations_from_one_without_gaps)
{
	ck_assert_uint_ge(migrations_newest(), 1);
	for (size_t i = 0; i < migrations_newest(); i++)
		ck_assert_uint_eq(strtoul(migrations()[i].name, NULL, 10), i + 1);
}
END_TEST

static void expect_without(const char *name, const char *text, const char *word)
{
	ck_assert_msg(strstr(text, word) == NULL, "%s holds %s", name, word);
}

START_TEST(leaves_transactions_to_the_program_that_applies_it)
{
	static const char *const words[] = {
		"\nBEGIN;", "\nCOMMIT", "\nROLLBACK", "\nSTART TRANSACTION", "CONCURRENTLY"};
	const struct sql_file *f;
	for (size_t w = 0; w < sizeof words / sizeof words[0]; w++) {
		for (size_t i = 0; i < migrations_newest(); i++)
			expect_without(migrations()[i].name, migrations()[i].text, words[w]);
		for (size_t i = 0; (f = migrations_definition(i)) != NULL; i++)
			expect_without(f->name, f->text, words[w]);
	}
}
END_TEST

/* Whoever replaces a function replaces its settings, so each one has to say its own search_path. */
START_TEST(functions_and_views_can_be_created_again_and_have_a_search_path)
{
	const struct sql_file *f;
	size_t n = 0;
	for (; (f = migrations_definition(n)) != NULL; n++) {
		const char *name = f->name, *text = f->text;
		expect_without(name, text, "\nCREATE FUNCTION");
		expect_without(name, text, "\nCREATE VIEW");
		expect_without(name, text, "\nCREATE TABLE");
		expect_without(name, text, "SET enable_seqscan"); /* see db/plans.h */
		expect_without(name, text, "SET plan_cache_mode");
		expect_without(name, text, "SET jit");
		while ((text = strstr(text, "\nCREATE OR REPLACE FUNCTION")) != NULL) {
			const char *body = strstr(++text, "$$"), *end = strstr(text, ";\n");
			if (body == NULL ||
				end < body) /* Its names are bound when it is created. */
				continue;
			if (memmem(text, (size_t)(body - text), "_session(p_sequences", 20) !=
					NULL ||
				memmem(text, (size_t)(body - text), ".note_session(", 14) != NULL)
				continue; /* It must reset search_path. */
			ck_assert_msg(memmem(text, (size_t)(body - text),
					      "SET search_path = pg_catalog, pg_temp", 37) != NULL,
				"%s: %.80s", name, text);
		}
	}
	ck_assert_uint_gt(n, 2);
	ck_assert_str_eq(migrations_definition(n - 1)->name, "public");
}
END_TEST

START_TEST(tells_newer_functions_from_older_ones)
{
	struct migrate_row row = {.program = "0.0.9"};
	ck_assert_int_eq(migrate_definitions_fit(&row), MIGRATE_OLDER);
	row.program = INBOXD_VERSION;
	ck_assert_int_eq(migrate_definitions_fit(&row), MIGRATE_OLDER);
	row.program = "0.10.0";
	ck_assert_int_eq(migrate_definitions_fit(&row), MIGRATE_NEWER);
	sql_sha256(NULL, row.sha256);
	ck_assert_int_eq(migrate_definitions_fit(&row), MIGRATE_SAME);
}
END_TEST

START_TEST(has_a_template_for_each_kind_of_role)
{
	ck_assert_ptr_nonnull(migrations_template("grants/run"));
	ck_assert_ptr_nonnull(migrations_template("grants/operator"));
	ck_assert_ptr_nonnull(migrations_template("grants/read"));
	ck_assert_ptr_null(migrations_template("grants"));
	ck_assert_ptr_null(migrations_template("0001_tables"));
}
END_TEST

START_TEST(fills_in_quoted_names_and_nothing_else)
{
	AUTO(buf) struct buf out = {0};
	sql_add_filled(&out, "GRANT x ON @schema@.t TO @role@; -- a@b.c @schema @ @@schema@",
		"my \"s", "r");
	ck_assert_str_eq(buf_str(&out),
		"GRANT x ON \"my \"\"s\".t TO \"r\"; -- a@b.c @schema @ @\"my \"\"s\"");
}
END_TEST

START_TEST(finds_the_line_of_a_character)
{
	ck_assert_uint_eq(script_line("SELECT 1", 1), 1);
	ck_assert_uint_eq(script_line("a\nb\nc", 3), 2);
	ck_assert_uint_eq(script_line("a\nb\nc", 5), 3);
	/* Two bytes, one character. */
	ck_assert_uint_eq(script_line("\xc3\xa4\xc3\xa4\nx", 3), 1);
	ck_assert_uint_eq(script_line("\xc3\xa4\xc3\xa4\nx", 4), 2);
	ck_assert_uint_eq(script_line("a", 99), 1);
}
END_TEST

static const struct sql_file three[] = {
	{"0001_a", "CREATE a"}, {"0002_b", "CREATE b"}, {"0003_c", "CREATE c"}};

static struct migrate_row row_of(uint32_t version, const char *name, const char *text)
{
	struct migrate_row row = {.version = version, .name = name, .program = "7.8.9"};
	sql_sha256(text, row.sha256);
	return row;
}

START_TEST(accepts_a_database_that_has_the_first_ones)
{
	struct migrate_row rows[] = {
		row_of(1, "0001_a", "CREATE a"), row_of(2, "0002_b", "CREATE b")};
	struct err err;
	ck_assert_int_eq(migrate_plan(three, 3, NULL, 0, &err), RC_OK);
	ck_assert_int_eq(migrate_plan(three, 3, rows, 2, &err), RC_OK);
	ck_assert_int_eq(migrate_plan(three, 2, rows, 2, &err), RC_OK);
}
END_TEST

START_TEST(refuses_a_newer_database_and_names_the_program_to_use)
{
	struct migrate_row rows[] = {
		row_of(1, "0001_a", "CREATE a"), row_of(2, "0002_b", "CREATE b")};
	struct err err;
	ck_assert_int_eq(migrate_plan(three, 1, rows, 2, &err), RC_FATAL);
	ck_assert_ptr_nonnull(strstr(err.text, "inboxctl 7.8.9"));
	ck_assert_ptr_nonnull(strstr(err.text, "version 2 (0002_b)"));
}
END_TEST

START_TEST(refuses_a_file_that_was_changed_after_it_was_applied)
{
	struct migrate_row rows[] = {
		row_of(1, "0001_a", "CREATE a"), row_of(2, "0002_b", "CREATE B")};
	struct err err;
	ck_assert_int_eq(migrate_plan(three, 3, rows, 2, &err), RC_FATAL);
	ck_assert_ptr_nonnull(strstr(err.text, "0002_b"));
	ck_assert_ptr_nonnull(strstr(err.text, "other content"));
}
END_TEST

START_TEST(refuses_a_gap)
{
	struct migrate_row rows[] = {
		row_of(1, "0001_a", "CREATE a"), row_of(3, "0003_c", "CREATE c")};
	struct err err;
	ck_assert_int_eq(migrate_plan(three, 3, rows, 2, &err), RC_FATAL);
	ck_assert_ptr_nonnull(strstr(err.text, "0002_b belongs"));
}
END_TEST

START_TEST(prints_a_script_that_records_what_it_does)
{
	AUTO(buf) struct buf out = {0};
	struct err err;
	struct migrate_grant grants[] = {{MIGRATE_RUN, "shop"}};
	struct migrate_order order = {.schema = "other", .grants = grants, .n_grants = 1};
	ck_assert_int_eq(migrate_print(NULL, &order, &out, &err), RC_OK);
	const char *text = buf_str(&out);
	const char *schema = strstr(text, "CREATE SCHEMA \"other\"");
	const char *record = strstr(text, "INSERT INTO \"other\".migration");
	const char *inbox = strstr(text, "CREATE TABLE \"other\".inbox");
	const char *grant = strstr(text, "GRANT USAGE ON SCHEMA \"other\" TO \"shop\"");
	ck_assert(schema != NULL && record != NULL && inbox != NULL && grant != NULL);
	ck_assert(schema < inbox && inbox < record && record < grant);
	ck_assert_ptr_nonnull(strstr(text, "\\set ON_ERROR_STOP on"));
	ck_assert_ptr_null(strstr(text, "@schema@."));
	ck_assert_ptr_null(strstr(text, "@role@"));
}
END_TEST

START_TEST(refuses_schema_names_that_would_break_out_of_quotes)
{
	static const char *const names[] = {"", "a'b", "a\"b", "a$b", "a\\b", "a@b",
		"a234567890123456789012345678901234567890123456789012345678901234"};
	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
		AUTO(buf) struct buf out = {0};
		struct err err;
		struct migrate_order order = {.schema = names[i]};
		ck_assert_int_eq(migrate_print(NULL, &order, &out, &err), RC_FATAL);
		ck_assert_uint_eq(out.size, 0);
	}
}
END_TEST

/* Only functions with the owner's rights write these tables, and these views are for operators. */
static const char withheld[] =
	" history history_id replay replay_item timeline_view search_view "
	"replay_count history_count history_cursor history_gap lineage daemon gap gap_key "
	"original_queue outbox_broker recovery_step schedule last_value ";

/* Every other name that `text` creates as `what` stands in the template. */
static void expect_granted(const char *text, const char *what, const char *in)
{
	char head[60];
	(void)snprintf(head, sizeof head, "\nCREATE %s @schema@.", what);
	for (const char *p = text; (p = strstr(p, head)) != NULL;) {
		char name[64];
		p += strlen(head);
		(void)snprintf(name, sizeof name, " %.*s ", (int)strcspn(p, " (;"), p);
		if (strstr(withheld, name) != NULL)
			continue;
		(void)snprintf(name, sizeof name, "@schema@.%.*s", (int)strcspn(p, " (;"), p);
		ck_assert_msg(strstr(migrations_template(in), name) != NULL, "%s grants no %s %s",
			in, what, name);
	}
}

START_TEST(grants_everything_that_is_created_to_somebody)
{
	const struct sql_file *f;
	for (size_t i = 0; i < migrations_newest(); i++) {
		const char *text = migrations()[i].text;
		expect_granted(text, "TABLE", "grants/run");
		expect_granted(text, "UNLOGGED TABLE", "grants/run");
		expect_granted(text, "SEQUENCE", "grants/run");
	}
	/* The daemon's role has all functions and views. */
	for (size_t i = 0; (f = migrations_definition(i)) != NULL; i++)
		expect_granted(f->text, "OR REPLACE VIEW", "grants/read");
}
END_TEST

UNIT_SUITE("db/migrations", grants_everything_that_is_created_to_somebody,
	holds_every_file_of_sql_byte_for_byte, numbers_migrations_from_one_without_gaps,
	leaves_transactions_to_the_program_that_applies_it,
	functions_and_views_can_be_created_again_and_have_a_search_path,
	tells_newer_functions_from_older_ones, has_a_template_for_each_kind_of_role,
	fills_in_quoted_names_and_nothing_else, finds_the_line_of_a_character,
	accepts_a_database_that_has_the_first_ones,
	refuses_a_newer_database_and_names_the_program_to_use,
	refuses_a_file_that_was_changed_after_it_was_applied, refuses_a_gap,
	prints_a_script_that_records_what_it_does,
	refuses_schema_names_that_would_break_out_of_quotes)
