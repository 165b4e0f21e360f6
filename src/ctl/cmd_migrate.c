/* SPDX-License-Identifier: MIT */
/* inboxctl migrate: brings a database's schema to this version. */
#include "ctl/ctl.h"

#include <string.h>

#include "base/fd.h"
#include "base/json.h"
#include "db/grants.h"
#include "db/migrate.h"

enum { MOST_GRANTS = 16 };

struct migrate {
	struct ctl ctl;
	bool print, all;
	struct grants {
		struct migrate_grant items[MOST_GRANTS];
		size_t n;
	} grants;
};

static enum rc take_grant(void *to, const char *option, const char *argument, struct err *err)
{
	static const char *const options[] = {[MIGRATE_RUN] = "grant-run",
		[MIGRATE_OPERATOR] = "grant-operator",
		[MIGRATE_READ] = "grant-read",
		[MIGRATE_CLIENT] = "grant-client"};
	struct grants *grants = to;
	enum migrate_part part = MIGRATE_RUN;
	while (strcmp(options[part], option) != 0)
		part++;
	if (grants->n == MOST_GRANTS)
		return err_set(err, RC_REJECT, "more than %d roles in one go", MOST_GRANTS);
	grants->items[grants->n++] = (struct migrate_grant){.part = part, .role = argument};
	return RC_OK;
}

static _Noreturn void fail(const struct ctl *ctl, const struct err *err)
{
	if (db_error_cause(err->sqlstate) != DB_CAUSE_NO_PRIVILEGE)
		ctl_fail_err(ctl, err);
	ctl_fail(ctl, EX_NOPERM,
		"%s; nothing was changed: log in by --conninfo as the role that owns the schema, "
		"or "
		"may create it",
		err_words(err));
}

/* Names the statements that help, if a right or a role is missing. */
static _Noreturn void fail_order(
	struct ctl *ctl, const struct migrate_order *order, const struct err *err)
{
	static const char undefined_object[] = "42704";
	AUTO(buf) struct buf missing = {0}, text = {0};
	struct err ignored;
	if (db_error_cause(err->sqlstate) != DB_CAUSE_NO_PRIVILEGE &&
		strcmp(err->sqlstate, undefined_object) != 0)
		fail(ctl, err);
	db_conn_close(ctl->db);
	ctl->db = NULL;
	if (grants_find_missing(ctl_db(ctl), order->schema, order->grants, order->n_grants,
		    ((struct migrate *)ctl)->print, &missing, &ignored) != RC_OK ||
		missing.size == 0)
		fail(ctl, err);
	buf_add_str(&text, "inboxctl migrate: ");
	table_add_visible(&text, bytes_str(err_words(err)));
	buf_add_str(&text,
		"\nNothing was changed. Log in by --conninfo as the role that owns the schema or "
		"the\ndatabase. Or let an administrator run this in the same database, and try "
		"again:\n");
	for (char *rest = UNCONST(buf_str(&missing)); rest != NULL && *rest != '\0';) {
		buf_add_str(&text, "\n    ");
		table_add_visible(&text, bytes_str(strsep(&rest, "\n")));
	}
	(void)fprintf(stderr, "%s\n", buf_str(&text));
	ctl_exit(ctl, ctl_exit_code(err));
}

static void print(struct ctl *ctl, const struct migrate_order *order)
{
	AUTO(buf) struct buf out = {0};
	struct err err;
	if (migrate_print(ctl->db, order, &out, &err) != RC_OK)
		fail_order(ctl, order, &err);
	ctl_write(buf_bytes(&out));
}

static void apply(struct ctl *ctl, const struct migrate_order *order)
{
	AUTO(buf) struct buf schema = {0};
	struct err err;
	struct migrate_result done = {0};
	if (migrate_run(ctl->db, order, &done, &err) != RC_OK)
		fail_order(ctl, order, &err);
	if (done.applied == migrations_newest() && order->n_grants == 0)
		(void)fprintf(stderr,
			"if other roles than its owner use the schema, give them their rights by "
			"the --grant options\n");
	if (ctl->json)
		json_add_string(&schema, bytes_str(order->schema));
	else
		buf_add_str(&schema, order->schema);
	(void)printf(ctl->json ? "{\"schema\": %s, \"version\": %u, \"applied\": %u}\n"
			       : "schema %s is at version %u (%u applied now)\n",
		buf_str(&schema), done.version, done.applied);
}

static int run(struct ctl *ctl)
{
	const struct migrate *m = (struct migrate *)ctl;
	if (m->all && !m->print)
		ctl_fail(ctl, EX_USAGE, "--all goes with --print");
	/* With the schema named as well, --all needs neither configuration nor database. */
	const char *given = ctl->schema != NULL ? ctl->schema : ctl_login(ctl).schema;
	struct err err;
	if (!m->all && ctl_check_inbox(ctl, true, &err) != RC_OK)
		fail(ctl, &err);
	const struct migrate_order order = {.schema = given != NULL ? given : CONFIG_SCHEMA,
		.is_default = given == NULL,
		.grants = m->grants.items,
		.n_grants = m->grants.n,
		.progress = stderr}; /* steps are no data: --print stays clean */
	(m->print ? print : apply)(ctl, &order);
	return EX_OK;
}

#define TO(member) offsetof(struct migrate, member)

static const struct ctl_option options[] = {
	{0, "print", NULL, "print what is missing as a script for psql, change nothing", TO(print)},
	{0, "all", NULL, "with --print: print everything, without looking at a database", TO(all)},
	{0, "grant-run", "ROLE", "let the daemon work as this role", TO(grants), take_grant},
	{0, "grant-operator", "ROLE", "let this role read everything and call operator functions",
		TO(grants), take_grant},
	{0, "grant-read", "ROLE", "let this role see the views", TO(grants), take_grant},
	{0, "grant-client", "ROLE", "let this role publish, claim, wake and set timeouts",
		TO(grants), take_grant},
};

const struct ctl_command ctl_migrate = {.name = "migrate",
	.operands = "",
	.summary = "Migrates the database schema to this version of inboxd",
	.details =
		"\nThis command is safe to run at any time, and to repeat; concurrent runs take\n"
		"turns.  Log in as a role that owns the schema or may create it.  The --grant\n"
		"options give other roles, which must exist, the privileges that they need.\n"
		"Later migrations renew these grants.",
	.options = options,
	.n_options = sizeof options / sizeof options[0],
	.shared = CTL_LOGIN,
	.size = sizeof(struct migrate),
	.verbs = {{NULL, 0, "no operand", run}}};
