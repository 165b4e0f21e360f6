/* SPDX-License-Identifier: MIT */
/* Collects a handler's statements, and finds those that use the time or id of their transaction.
 *
 * Messages of a batch share both.  The result is only a warning: see find_transaction_use in sql/.
 */
#include "host/internal.h"

#include "base/clock.h"
#include "base/fd.h"
#include "base/sql.h"
#include "host/batch/together.h"

#include <ctype.h>

/* A handler may generate texts without end, so each list has limits. */
enum { MOST_TEXTS = 256, MOST_BYTES = 256 * 1024, AFTER_ERROR_MS = 60000 };

/* Adds a copy, and returns false if the list has the text or no room for it. */
static bool add_new(struct string_list *list, const char *text)
{
	size_t size = strlen(text);
	for (size_t i = 0; i < list->n; i++) {
		if (strcmp(list->items[i], text) == 0)
			return false;
		size += strlen(list->items[i]);
	}
	if (list->n == MOST_TEXTS || size > MOST_BYTES)
		return false;
	list->items = xrealloc(list->items, (list->n + 1) * sizeof *list->items);
	list->items[list->n++] = xstrdup(text);
	return true;
}

static void list_done(struct string_list *list)
{
	for (size_t i = 0; i < list->n; i++)
		free(list->items[i]);
	free(list->items);
}

void time_use_done(struct time_use *t)
{
	list_done(&t->declared);
	list_done(&t->shapes);
	list_done(&t->found);
}

static bool is_word(struct bytes word, const char *text)
{
	return word.size == strlen(text) &&
		strncasecmp((const char *)word.data, text, word.size) == 0;
}

static bool is_value(struct bytes word)
{
	return word.data[0] == '$' || isdigit(word.data[0]) ||
		(word.data[word.size - 1] == '\'' && !is_word(word, "'now'"));
}

/* The shape of a statement lacks its comments and values.  The literal of a DO is code. */
void time_use_note(struct host *h, const char *sql)
{
	struct string_list *shapes = &h->plugin->time_use.shapes;
	struct sql_cursor c = {.text = bytes_str(sql), .is_standard = true};
	AUTO(buf) struct buf shape = {0};
	bool is_code = false, follows_value = false;
	if (shapes->n == MOST_TEXTS)
		return;
	for (struct bytes word; (word = sql_next_word(&c)).size != 0;) {
		is_code = is_code || (shape.size == 0 && is_word(word, "do"));
		if (is_code || !is_value(word))
			buf_addf(&shape, "%.*s ", (int)word.size, (const char *)word.data);
		else if (!follows_value)
			buf_add_str(&shape, "? ");
		follows_value = is_value(word);
	}
	(void)add_new(shapes, buf_str(&shape));
}

void time_use_declare(struct host *h, const char *sql)
{
	if (h->entry.kind == ENTRY_OPEN && add_new(&h->plugin->time_use.declared, sql))
		time_use_note(h, sql);
}

bool time_use_matters(const struct host *h)
{
	return !is_outside_transaction(h) && host_sharing_allowed(h, h->route, true) == SHARING_ALL;
}

enum rc host_next_time_use(
	struct host *h, const struct config_route *route, const char **ret, struct err *err)
{
	static const char sql[] =
		DB_QUALIFIED "SELECT @.find_transaction_use($1, pg_catalog.current_schemas(true))";
	struct time_use *t = &h->plugins[route->plugin]->time_use;
	*ret = NULL;
	while (t->n_examined < t->shapes.n && clock_ms() >= t->again_ms) {
		AUTO(result) struct db_result *res = NULL;
		const struct db_value shape = {.data = t->shapes.items[t->n_examined]};
		db_queue_own_limits(h->db);
		if (db_exec(h->db, db_sql(h->db, sql), 1, &shape, false, &res, err) != RC_OK) {
			/* After its second error a statement is skipped, so that the following ones
			 * are examined. */
			t->n_examined += t->again_ms != 0;
			t->again_ms = clock_ms() + AFTER_ERROR_MS;
			return err->rc;
		}
		t->n_examined++;
		t->again_ms = 0;
		const char *use = db_result_text(res, 0, 0);
		if (use != NULL && add_new(&t->found, use)) {
			*ret = t->found.items[t->found.n - 1];
			break;
		}
	}
	return RC_OK;
}
