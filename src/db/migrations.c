/* SPDX-License-Identifier: MIT */
/* Embeds the files of sql/.  The build lists them in sql_files.h: the migrations first, and the
 * definitions in the order in which they run. */
#include "db/migrations.h"

#include <stdio.h>
#include <string.h>

#include "base/catalog.h"
#include "base/embed.h"
#include "base/hash.h"
#include "db/plans.h"

#define SQL_FILE(symbol, name, path) EMBED(inboxd_sql_##symbol, path);
#include "sql_files.h"
#undef SQL_FILE

static const struct sql_file files[] = {
#define SQL_FILE(symbol, name, path) {name, inboxd_sql_##symbol},
#include "sql_files.h"
#undef SQL_FILE
};

enum { N_FILES = sizeof files / sizeof files[0] };

#define MACRO(name) "@" #name "@", name
static const struct sql_file macros[] = {
	{MACRO(CATALOG_STAMP)},
	{MACRO(CATALOG_HAS_CACHED_SEQUENCES)},
	{MACRO(CATALOG_DEFERRABLE)},
	{MACRO(NO_JIT)},
	{MACRO(BY_INDEX)},
	{MACRO(NO_SORT)},
	{MACRO(IN_INDEX_ORDER)},
	{MACRO(NO_BITMAP)},
	{MACRO(NO_PARALLEL)},
	{MACRO(PLAN_ONCE)},
	{MACRO(PLAN_EACH_CALL)},
	{MACRO(FENCE)},
	{MACRO(LOOKUP)},
	{MACRO(UNINDEXED)},
	{MACRO(UNINDEXED_NUMBER)},
	{MACRO(IN_DUE_INDEX)},
	{MACRO(IS_IN_ORDER)},
};
enum { N_MACROS = sizeof macros / sizeof macros[0] };

const struct sql_file *migrations(void)
{
	return files;
}

uint32_t migrations_newest(void)
{
	uint32_t n = 0;
	while (files[n].name[0] <= '9')
		n++;
	return n;
}

const struct sql_file *migrations_definition(size_t i)
{
	for (size_t f = 0; f < N_FILES; f++) {
		const char *name = files[f].name;
		if ((strncmp(name, "functions/", 10) == 0 || strcmp(name, "views") == 0 ||
			    strcmp(name, "public") == 0) &&
			i-- == 0)
			return &files[f];
	}
	return NULL;
}

void sql_sha256(const char *text, char ret[SQL_SHA256_SIZE])
{
	struct bytes texts[N_FILES + N_MACROS] = {bytes_str(text)};
	size_t n = text != NULL;
	uint8_t hash[HASH_SIZE];
	for (const struct sql_file *f; text == NULL && (f = migrations_definition(n)) != NULL; n++)
		texts[n] = bytes_str(f->text);
	for (size_t i = 0; text == NULL && i < N_MACROS; i++)
		texts[n++] = bytes_str(macros[i].text);
	hash_sha256_parts(texts, n, hash);
	(void)hex_write(ret, bytes_of(hash, HASH_SIZE));
}

const char *migrations_template(const char *name)
{
	for (size_t i = migrations_newest(); i < N_FILES; i++)
		if (strcmp(files[i].name, name) == 0)
			return files[i].text;
	return NULL;
}

void sql_add_identifier(struct buf *out, const char *name)
{
	buf_add_byte(out, '"');
	for (; *name != '\0'; name++) {
		if (*name == '"')
			buf_add_byte(out, '"');
		buf_add_byte(out, (uint8_t)*name);
	}
	buf_add_byte(out, '"');
}

void sql_add_filled(struct buf *out, const char *text, const char *schema, const char *role)
{
	for (const char *at; (at = strchr(text, '@')) != NULL;) {
		bool is_schema = strncmp(at, "@schema@", 8) == 0,
		     is_role = strncmp(at, "@role@", 6) == 0;
		struct sql_file macro = {"@", "@"};
		for (size_t i = 0; i < N_MACROS; i++)
			if (strncmp(at, macros[i].name, strlen(macros[i].name)) == 0)
				macro = macros[i];
		buf_add(out, text, (size_t)(at - text));
		if (is_schema || is_role)
			sql_add_identifier(out, is_schema ? schema : role);
		else
			buf_add_str(out, macro.text);
		text = at + (is_schema ? 8 : is_role ? 6 : strlen(macro.name));
	}
	buf_add_str(out, text);
}
