/* SPDX-License-Identifier: MIT */
/* inboxctl actions: who did what, and when. */
#include "ctl/ctl.h"

#include "base/fd.h"

enum { LIST_LIMIT = 100 };

struct actions {
	struct ctl ctl;
	const char *consumer, *key, *since, *until; /* NULL: any */
	uint64_t limit;                             /* 0: not given */
};

/* clang-format off */
static const char list_sql[] =
	"SELECT " CTL_UTC("at") ", person, role, action, consumer, parked, key, detail "
	"FROM @.action_view WHERE ($1::text IS NULL OR "
	"consumer = (SELECT @.identity_of($1))) AND "
	"($2::text IS NULL OR key = ANY (@.key_texts($2))) AND "
	"at >= $3::timestamptz AND at < $4::timestamptz ORDER BY id DESC LIMIT $5::bigint + 1";
/* clang-format on */

static int list(struct ctl *ctl)
{
	const struct actions *a = (struct actions *)ctl;
	const size_t limit = a->limit != 0 ? a->limit : LIST_LIMIT;
	const char *identity = ctl_use_database_of(ctl, a->consumer);
	const struct ctl_period period = ctl_period(ctl, a->since, a->until);
	AUTO(result) struct db_result *res = ctl_query(ctl, list_sql,
		VALUES(value_text(identity), value_text(a->key), value_text(period.since),
			value_text(period.until), VALUE_INT(limit)),
		false);
	ctl_write_rows(ctl, "at person role action consumer #parked key detail", res, limit);
	if (db_result_rows(res) > limit)
		(void)fprintf(stderr, "and more: see --limit, --consumer, --key, --until\n");
	return EX_OK;
}

#define TO(member) offsetof(struct actions, member)

static const struct ctl_option options[] = {
	{0, "consumer", "NAME", "only actions on this consumer", TO(consumer)},
	{0, "key", "KEY", "only actions on this key", TO(key)},
	{0, "since", "TIME", "only since this time: 2026-01-31T12:00 (UTC), or an age: 2h",
		TO(since)},
	{0, "until", "TIME", "only before this time", TO(until)},
	{0, "limit", "N", "show only the newest N (default 100)", TO(limit), ctl_take_number},
};

const struct ctl_command ctl_actions = {.name = "actions",
	.operands = "",
	.summary = "Lists the actions of operators: who did what, and when",
	.options = options,
	.n_options = sizeof options / sizeof options[0],
	.shared = CTL_LOGIN,
	.size = sizeof(struct actions),
	.verbs = {{NULL, 0, "no operand", list}}};
