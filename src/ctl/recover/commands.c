/* SPDX-License-Identifier: MIT */
/* Passes the operators' commands of the journals to the database, if no daemon has reported them.
 * The database lists those that it lacks, and keeps their messages from running. */
#include "ctl/recover/recover.h"

#include "base/fd.h"

enum { COMMANDS_AT_ONCE = 5000 };

struct commands {
	struct array names, whats, ids, ats;
};

static void pass_on(struct ctl *ctl, struct commands *c)
{
	if (c->ids.n != 0)
		db_result_free(ctl_commit(ctl, "SELECT @.recover_actions($1, $2, $3, $4)",
			VALUES(array_value(&c->names), array_value(&c->whats), array_value(&c->ids),
				array_value(&c->ats))));
	auto_array(&c->names);
	auto_array(&c->whats);
	auto_array(&c->ids);
	auto_array(&c->ats);
	*c = (struct commands){{ARRAY_BYTEA}, {ARRAY_BYTEA}, {ARRAY_INT8}, {ARRAY_INT8}};
}

static void read_commands(struct ctl *ctl, const struct config_consumer *consumer, int64_t since_s)
{
	struct commands c = {0};
	struct journal_reader *reader =
		journal_reader_open(ctl, consumer, (uint64_t)since_s - MARGIN_S);
	pass_on(ctl, &c);
	for (struct journal_command each; journal_reader_next_command(reader, &each);) {
		array_add_bytea(&c.names, each.consumer);
		array_add_bytea(&c.whats, each.what);
		array_add_int8(&c.ids, each.id);
		array_add_int8(&c.ats, each.at_us);
		if (c.ids.n == COMMANDS_AT_ONCE)
			pass_on(ctl, &c);
	}
	pass_on(ctl, &c);
	journal_reader_close(reader);
}

void recover_commands(struct recover *r)
{
	AUTO(result) struct db_result *res = ctl_query(&r->ctl,
		"SELECT pg_catalog.floor(extract(epoch FROM pg_catalog.min(since))) FROM @.gap "
		"WHERE resolved_at IS NULL AND NOT (is_settled AND has_all_calls)",
		0, NULL, false);
	if (r->has_read_commands || ctl_text(res, 0, 0) == NULL)
		return;
	r->has_read_commands = true;
	for (const struct part *p = r->parts; p < r->parts + r->n_parts; p++)
		read_commands(&r->ctl, p->consumer,
			ctl_integer(res, 0, 0) - (r->server_ahead_s > 0 ? r->server_ahead_s : 0));
}
