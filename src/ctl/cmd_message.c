/* SPDX-License-Identifier: MIT */
/* inboxctl message: what is known of one key, and how to change that. */
#include "ctl/ctl.h"

#include "base/fd.h"
#include "ctl/common/story.h"

struct message_options {
	struct ctl ctl;
	const char *reason;
	bool yes;
};

static const char columns[] = "consumer key state done_at #result_bytes parked";
enum { COLUMN_DONE_AT = 3, COLUMN_IS_KNOWN = 6 /* not printed */, COLUMN_STORY };

/* clang-format off */
static const char facts_sql[] =
	"SELECT c.name, @.key_text(k.key), CASE WHEN i.at IS NOT NULL THEN coalesce((SELECT 'erased' "
	"FROM @.action a WHERE a.action = 'erase' AND a.consumer = c.id AND a.key = k.key AND a.xmin = i.xmin LIMIT 1), r.error, 'done') "
	"WHEN p.ids IS NOT NULL THEN 'parked' WHEN l.committed_at IS NOT NULL AND l.backend IS NULL "
	"THEN CASE l.effect WHEN 'unknown' THEN 'unresolved' ELSE 'failed' END "
	"WHEN l.key IS NOT NULL THEN 'in_progress' "
	"ELSE 'unknown' END, " CTL_UTC("i.at") ", pg_catalog.length(r.data), p.ids, "
	"i.at IS NOT NULL OR p.ids IS NOT NULL OR l.key IS NOT NULL, @.key_story(c.id, k.key) "
	"FROM @.consumer c CROSS JOIN @.key_in_form($2, c.key_form) k (key) "
	"LEFT JOIN @.inbox i ON i.consumer = c.id AND i.key = k.key "
	"LEFT JOIN @.in_progress l ON l.consumer = c.id AND l.key = k.key "
	"LEFT JOIN @.result r ON r.consumer = c.id AND r.key = k.key, "
	"LATERAL (SELECT pg_catalog.string_agg(pg_catalog.concat(x.id, ' ', "
	"(SELECT v.state FROM @.parked_view v WHERE v.id = x.id)), ', ' "
	"ORDER BY x.id) FROM @.parked x WHERE x.consumer = c.id AND x.key = k.key) p (ids) "
	"WHERE c.name = @.identity_of($1)";
/* clang-format on */

static struct db_result *read_facts(struct ctl *ctl)
{
	const char *identity = ctl_use_database_of(ctl, ctl->operands[0]);
	struct db_result *res = ctl_query(
		ctl, facts_sql, VALUES(value_text(identity), value_text(ctl->operands[1])), false);
	if (db_result_rows(res) == 0)
		ctl_fail(ctl, CTL_NO, "there is no consumer \"%s\"", ctl->operands[0]);
	return res;
}

static void hint_at_parts(const struct ctl *ctl)
{
	const struct config_consumer *c =
		ctl->config != NULL ? config_find_consumer(ctl->config, ctl->operands[0]) : NULL;
	if (c != NULL && c->defaults.key.n > 1 && strstr(ctl->operands[1], ", ") == NULL)
		(void)fprintf(stderr,
			"this consumer's key has %zu values (%s): join them by a comma and a "
			"space\n",
			c->defaults.key.n, c->defaults.key.text);
}

static void write_facts(const struct ctl *ctl, const struct db_result *res)
{
	AUTO(buf) struct buf out = {0};
	AUTO(table) struct table t = {0};
	const struct bytes story = db_result_value(res, 0, COLUMN_STORY);
	table_init(&t, ctl->json, columns);
	for (size_t k = 0; k < t.n_columns; k++)
		table_add(&t, db_result_value(res, 0, k));
	if (ctl->json) {
		buf_add_str(&out, "[{\n");
		table_print_row(&t, &out);
		story_print(&out, story);
		buf_add_str(&out, "\n}]\n");
	} else {
		table_print(&t, &out);
		story_describe_errors(&out, story);
		story_describe(&out, story);
	}
	ctl_write(buf_bytes(&out));
}

static int show(struct ctl *ctl)
{
	AUTO(result) struct db_result *res = read_facts(ctl);
	write_facts(ctl, res);
	if (ctl_text(res, 0, COLUMN_IS_KNOWN)[0] == 't')
		return EX_OK;
	hint_at_parts(ctl);
	return CTL_NO;
}

static int change(struct ctl *ctl, bool must_be_done, const char *sql, const char *consequence)
{
	const struct message_options *o = (struct message_options *)ctl;
	AUTO(result) struct db_result *facts = read_facts(ctl), *res = NULL;
	const struct config_consumer *c =
		ctl->config != NULL ? config_find_consumer(ctl->config, ctl->operands[0]) : NULL;
	struct err err;
	if (c != NULL && c->dedup != DEDUP_INBOX)
		ctl_fail(ctl, CTL_NO,
			"this consumer has another dedup than inbox, so its keys decide nothing");
	if ((ctl_text(facts, 0, COLUMN_DONE_AT) != NULL) != must_be_done)
		ctl_fail(ctl, CTL_NO, "the key is %s",
			must_be_done ? "not known as done" : "known as done already");
	(void)fputs(consequence, stderr);
	if (!o->yes && !ctl_says_yes(""))
		ctl_fail(ctl, CTL_NO, "nothing was done: add --yes");
	if (ctl_change(ctl, sql,
		    VALUES(value_text(ctl_text(facts, 0, 0)), value_text(ctl->operands[1]),
			    value_text(o->reason)),
		    &res, &err) != RC_OK)
		ctl_fail_err(ctl, &err);
	if (ctl_text(res, 0, 0) != NULL)
		ctl_fail(ctl, CTL_NO, "%s", ctl_text(res, 0, 0));
	(void)show(ctl);
	return EX_OK;
}

static int forget(struct ctl *ctl)
{
	return change(ctl, true, "SELECT @.message_forget($1, $2, $3)",
		"The next message with this key will run, also a copy that is still in the queue.\n"
		"Its effect then happens a second time, unless you have undone the first one.\n"
		"The stored result is deleted.  Replays leave out the forgotten run.\n");
}

static int mark(struct ctl *ctl)
{
	return change(ctl, false, "SELECT @.message_mark($1, $2, $3)",
		"Messages with this key will be acknowledged as duplicates, whatever their "
		"content.\n"
		"Their effect never happens, unless you have made it yourself.\n"
		"Parked messages with this key are discarded.\n"
		"So are the older messages that they supersede by debounce.\n");
}

#define TO(member) offsetof(struct message_options, member)

static const struct ctl_option options[] = {
	{0, "reason", "TEXT", "the reason, for inboxctl actions", TO(reason),
		.verbs = "forget mark"},
	{0, "yes", NULL, "do not ask", TO(yes), .verbs = "forget mark"},
};

const struct ctl_command ctl_message = {.name = "message",
	.operands = "show|forget|mark CONSUMER KEY",
	.summary = "Shows whether a key is done, forgets it, or marks it as done",
	.details =
		"\nWrite the key as \"inboxctl parked\" shows it.  After \"forget\", a message "
		"with\n"
		"this key runs again.  After \"mark\", such a message is skipped as a duplicate,\n"
		"although it has never run.",
	.options = options,
	.n_options = sizeof options / sizeof options[0],
	.shared = CTL_LOGIN,
	.size = sizeof(struct message_options),
	.verbs = {{"show", 2, "a consumer and a key", show, true},
		{"forget", 2, "a consumer and a key", forget, true},
		{"mark", 2, "a consumer and a key", mark, true}}};
