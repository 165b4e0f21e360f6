/* SPDX-License-Identifier: MIT */
/* The configuration: read once, checked whole, then frozen.  See the table in schema.c for every
 * option's type, range, default, unit, and whether it is a secret. */
#ifndef INBOXD_CONFIG_CONFIG_H
#define INBOXD_CONFIG_CONFIG_H

#include "base/cron.h"
#include "base/err.h"
#include "base/log.h"
#include "message/key.h"
#include "message/order.h"

/* No role is called so: "$user" on the search path would put the tables of users into it. */
#define CONFIG_SCHEMA "messaging"
#define CONFIG_NAME_MAX 63 /* of consumers, brokers, databases: [A-Za-z0-9_.-]+ */

struct string_list {
	char **items; /* owned */
	size_t n;
};

enum broker_auth { BROKER_AUTH_PLAIN, BROKER_AUTH_EXTERNAL };
enum tls_verify { TLS_VERIFY_FULL, TLS_VERIFY_PEER, TLS_VERIFY_NONE };

/* What the files say of a broker, database or consumer, and where; for config_error. */
struct config_origin;
struct yaml_node;

struct config_broker {
	struct config_origin *origin;
	char *name;              /* "default" for the single `broker:` */
	struct string_list uris; /* as written, secrets included; tried in turn */
	enum broker_auth auth;
	char *user;          /* overrides the URI's; NULL: the URI's */
	char *password;      /* secret; NULL: the URI's */
	char *password_file; /* absolute path; read at each connect; NULL: none */
	struct string_list password_command;
	bool is_of_daemon; /* see config_read_password */
	char *vhost;       /* overrides the URI's; NULL: the URI's */
	uint32_t heartbeat_s;
	uint32_t consumer_timeout_ms; /* the broker's own setting */
	uint32_t connect_timeout_ms;
	struct string_list not_mandatory; /* exchanges */
	const char *unset;                /* Says why it cannot be used: see config_load_lazily. */
	char *management;                 /* URL; NULL: none */
	struct {
		char *ca; /* absolute paths; NULL: the system's */
		char *cert;
		char *key;
		enum tls_verify verify;
	} tls;
};

struct config_database {
	struct config_origin *origin;
	char *name;
	char *conninfo;      /* secret as far as it holds a password */
	char *password_file; /* absolute path; read at each connect; NULL: none */
	struct string_list password_command;
	bool is_of_daemon;        /* see config_read_password */
	char *schema;             /* NULL: CONFIG_SCHEMA, but see db/other_inbox.h */
	char *synchronous_commit; /* on, remote_apply, remote_write, local */
	bool prepared_statements; /* false also says that a pooler may share the session */
	enum { POOL_TRANSACTION, POOL_SESSION } pool_mode;
	bool outbox; /* is published, whether a consumer needs that or not */
	uint32_t connect_timeout_ms;
	const char *unset;        /* Says why it cannot be used: see config_load_lazily. */
	uint32_t max_connections; /* of the daemon; 0: only the server limits them */
};

/* The configured password belongs to the configured login, and is dropped with it. */
static inline void config_replace_login(struct config_database *database, char *conninfo)
{
	database->conninfo = conninfo;
	database->unset = NULL;
	database->password_file = NULL;
	database->password_command.n = 0;
}

struct config_binding {
	char *exchange;
	char *routing_key;
};

struct config_topology {
	bool declare;            /* false: nothing is declared (no `topology:` at all) */
	char *type;              /* classic, quorum, stream */
	bool durable;            /* true */
	struct config_argument { /* x-…; its YAML form decides the kind */
		char *name;
		enum { ARGUMENT_STRING, ARGUMENT_INTEGER, ARGUMENT_BOOL } kind;
		char *string;
		int64_t integer; /* ARGUMENT_BOOL: 0 or 1 */
	} *arguments;
	size_t n_arguments;
	struct config_binding *bindings;
	size_t n_bindings;
};

/* What decides that a message is a duplicate. */
enum dedup { DEDUP_INBOX, DEDUP_OWN_KEY, DEDUP_NONE, DEDUP_SHADOW };
/* What becomes of a message whose work did not go through its transaction. */
enum unprotected { UNPROTECTED_WARN, UNPROTECTED_FAIL, UNPROTECTED_ALLOW, UNPROTECTED_PAUSE };

enum { STREAM_START_FIRST = 0, STREAM_START_END = -1 };

struct config_history {
	uint32_t keep_s; /* 0: handled messages are not kept */
	struct config_named {
		char *name, *source;
	} *named;
	size_t n_search;
	struct string_list omitted;
	struct source *search, *omit; /* These are compiled from `named` and `omitted`. */
};

/* The options that each route may set for its own messages.  See config/route.h. */
struct config_route {
	struct config_origin *origin;
	const struct config_consumer *consumer;
	const char *name; /* is NULL in the defaults of a consumer */
	bool is_ignored;
	char *handler;             /* bare name, without .so; may be NULL if it never runs */
	struct yaml_node *options; /* the handler's own, a map; only workers have any */
	struct string_list key_sources, fingerprint_sources; /* what the two rules were made from */
	struct key_rule key, fingerprint;
	struct string_list caller_headers; /* With `reply`, these are among the labels. */
	char *not_before_source;
	struct source not_before; /* its text is NULL if there is none */
	char *not_after_source;
	struct source not_after; /* likewise */
	struct {
		char *name; /* has sources in braces; NULL: none */
		uint32_t limit_ms, interval_ms;
	} wait;
	struct {
		char *statement; /* NULL: none */
		struct string_list parameters;
	} on_failure;
	struct {
		uint32_t quiet_ms;    /* 0: messages are not debounced */
		uint32_t max_wait_ms; /* see config_max_wait_ms */
	} debounce;
	struct config_history history;
	uint32_t batch_asked; /* Holds the option batch.max, or 0 for `auto`. */
	uint32_t batch_max;   /* Limits a batch, also with `auto`. */
	enum { COMMIT_AT_END, COMMIT_REAL } commit; /* Only the handler exec has COMMIT_REAL. */
	enum { INTERRUPTED_ASK, INTERRUPTED_RETRY } interrupted;
	uint32_t handler_timeout_ms;
	bool decodes_body;        /* the handler gets the decoded body in place of the sent one */
	uint32_t retry_immediate; /* attempts without delay before delays[] */
	uint32_t *retry_delays_ms;
	size_t n_retry_delays;
	uint32_t retry_jitter_percent;
	struct config_sqlstate {
		char state[6]; /* five characters, or a class of two */
		enum rc rc;    /* RC_RETRY, RC_REJECT; RC_OK: done */
		bool waits;    /* with RC_RETRY */
	} *sqlstates;          /* what differs from db_error_class */
	size_t n_sqlstates;
	uint32_t index;  /* among the routes */
	uint32_t plugin; /* the same for routes with the same handler and options */
	uint32_t file;   /* the same for routes that can share a copy of their handler */
	bool owns_plugin, owns_file; /* it is the first route with them */
};

struct config_consumer {
	struct config_origin *origin;
	char *name;
	char *identity;      /* the name that its keys have in the database */
	char *other_entries; /* other consumers with that identity, with spaces; NULL: none */
	char *queue;
	bool is_enabled;                   /* It is always true: see prune_disabled. */
	char *broker_name, *database_name; /* NULL where broker and database are */
	struct config_broker *broker;      /* borrowed; NULL in a worker's own copy */
	struct config_database *database;  /* borrowed; NULL in a consumer process's own copy */
	enum dedup dedup;
	enum unprotected unprotected;
	bool has_real_commits;              /* One of its routes has `commit: real`. */
	bool has_history;                   /* One of its routes keeps handled messages. */
	bool has_on_failure;                /* It or one of its routes has that statement. */
	char *order_entity, *order_version; /* what order was made from */
	struct order_rule order;
	enum { SAME_VERSION_SKIP, SAME_VERSION_RUN, SAME_VERSION_LATEST } same_version;
	bool stream;
	char *stream_start_text;
	int64_t stream_start_s; /* a Unix time, STREAM_START_FIRST or STREAM_START_END */
	char *rate_text;
	struct config_rate {
		uint32_t messages; /* 0: no limit */
		uint32_t per_ms;
	} rate;
	struct {
		char *source, *rate_text; /* what `by` and `rate` were made from */
		struct source by;
		struct config_rate rate;
		uint32_t concurrency; /* 0: no limit */
		uint32_t max_waiting; /* 0: GROUP_MAX_WAITING */
	} group;
	bool is_traced; /* traces.enabled */
	char *workers_text;
	uint32_t workers;        /* Holds the greatest number. */
	uint32_t least_workers;  /* Is 0 if the number is fixed: see config_least_workers. */
	uint32_t concurrency;    /* calls in flight, in each worker */
	uint32_t prefetch;       /* messages; never 0; see schema.c for the default */
	uint64_t prefetch_bytes; /* of bodies held; reading pauses above it */
	bool is_prefetch_default;
	uint32_t consumer_priority;
	uint64_t batch_bytes;
	uint32_t batch_time_ms;
	bool shares_flush;
	uint64_t max_message_bytes;
	uint64_t max_result_bytes;
	char *body_encoding;         /* see body_label_read; NULL: none */
	bool identifies_by_body;     /* key, entity or route need the decoded body */
	bool reads_routing_key;      /* for key, fingerprint, entity or route */
	bool reply;                  /* messages with a reply_to are answered */
	bool reply_errors;           /* also if they fail or expire */
	bool outbox;                 /* its handler publishes messages */
	uint32_t handler_timeout_ms; /* Is the longest of its own and its routes'. */
	uint32_t crash_limit;
	uint32_t shared_limit;     /* 0: none */
	uint32_t delivery_limit;   /* of the queue; 0: auto, see mq/limit.h */
	uint32_t breaker_failures; /* parked in a row; 0: auto */
	uint32_t breaker_pause_ms;
	uint32_t parked_max;
	uint32_t keep_s;    /* how long a key is known at least; 0: for ever */
	uint32_t journal_s; /* how long the broker keeps acknowledged messages; 0: it keeps none */
	struct {
		char *exchange;    /* NULL: nothing is sent */
		char *routing_key; /* NULL: the message's own */
	} dead_letter;
	uint64_t memory_max;    /* of a worker, in bytes */
	uint32_t recycle_after; /* messages; 0: never */
	struct config_topology topology;

	/* See config/route.h. */
	struct config_route defaults;
	char *route_source;
	struct source route;          /* its text is NULL if there is none */
	struct config_route **routes; /* in the order in which they are tried */
	size_t n_routes, n_exact_routes;
	bool has_keys_by_route; /* some route has another rule for keys than the consumer */
};

/* The stream of a journal has the name of the queue, and this behind it. */
#define CONFIG_JOURNAL_SUFFIX ".journal"

/* Whether a message that is not finished holds back others. */
static inline bool config_is_ordered(const struct config_consumer *c)
{
	return c->stream || c->order.entity.text != NULL;
}

static inline uint32_t config_shortest_timeout_ms(const struct config_consumer *c)
{
	uint32_t ms = c->handler_timeout_ms;
	for (size_t i = 0; i < c->n_routes; i++)
		ms = c->routes[i]->handler_timeout_ms < ms ? c->routes[i]->handler_timeout_ms : ms;
	return ms;
}

static inline bool config_has_deadlines(const struct config_consumer *c)
{
	for (size_t i = 0; i < c->n_routes; i++)
		if (c->routes[i]->not_after.text != NULL)
			return true;
	return false;
}

/* An argument of a queue that is declared, such as x-delivery-limit; NULL: it has none. */
const struct config_argument *config_find_argument(
	const struct config_topology *t, const char *name);

static inline bool config_declares_single_consumer(const struct config_topology *t)
{
	const struct config_argument *a = config_find_argument(t, "x-single-active-consumer");
	return a != NULL && a->integer != 0;
}

/* Parses a rate such as "5/s" or "100/10m". */
bool config_parse_rate(const char *text, struct config_rate *ret);

/* Whether messages are stored with the terms to find them by. */
static inline bool config_has_terms(const struct config_route *route)
{
	return route->history.keep_s != 0 || route->history.n_search != 0;
}

/* The time between two messages; 0 without a limit. */
static inline uint64_t config_interval_us(struct config_rate rate)
{
	return rate.messages != 0 ? (UINT64_C(1000) * rate.per_ms - 1) / rate.messages + 1 : 0;
}

enum { GROUP_MAX_WAITING = 1000000 };

static inline bool config_has_groups(const struct config_consumer *c)
{
	return c->group.source != NULL;
}

/* Whether each delivery is parked before it runs, for its group or to be debounced. */
bool config_parks_all(const struct config_consumer *c);
/* How long newer messages may postpone an entity whose route is debounced. */
uint64_t config_max_wait_ms(const struct config_route *route);

/* Whether calls run without a transaction, many in each worker. */
static inline bool config_is_concurrent(const struct config_consumer *c)
{
	return c->concurrency > 1;
}

static inline uint32_t config_least_workers(const struct config_consumer *c)
{
	return c->least_workers != 0 ? c->least_workers : c->workers;
}

/* How many handlers or calls may run side by side.  1: the queue's order is kept. */
static inline uint32_t config_side_by_side(const struct config_consumer *c)
{
	return config_is_concurrent(c) ? c->workers * c->concurrency : c->workers;
}

static inline struct body_rule config_body_rule(const struct config_consumer *c)
{
	return (struct body_rule){c->max_message_bytes, c->body_encoding};
}

enum { CONFIG_SCHEDULES_MAX = 256 };

struct config_schedule {
	struct config_origin *origin;
	char *name;
	bool is_enabled; /* It is always true: see prune_disabled. */
	char *cron_text, *time_zone;
	struct cron cron;
	enum { MISSED_LAST, MISSED_ALL, MISSED_SKIP } missed;
	char *exchange, *routing_key, *body, *content_type;
	char *type; /* NULL: the name */
	struct config_argument *headers;
	size_t n_headers;
	char *broker_name, *database_name;
	struct config_broker *broker; /* borrowed, like the database */
	struct config_database *database;
};

struct config_web {
	char *listen; /* ADDRESS:PORT; NULL: there is no web process */
	char *database_name;
	struct config_database *database; /* borrowed; NULL: the page shows counters only */
	char *token_file;                 /* read for each request; NULL: no token is needed */
	bool write;
};

struct config_traces {
	bool enabled;
	uint32_t sample_percent;
	char *endpoint; /* URL; this and the rest are for the tracer only */
	char *service;
	char *headers_file, *ca; /* NULL: none */
};

struct config {
	struct config_origin *origin;
	char *path; /* main file, absolute; for messages */
	struct string_list handler_directories;
	char *runtime_directory; /* $RUNTIME_DIRECTORY or /run/SERVICE */
	char *state_directory;   /* $STATE_DIRECTORY or runtime_directory */
	enum log_level log_level;
	enum log_format log_format;
	uint32_t stop_timeout_ms;
	struct config_web web;
	struct config_traces traces;
	/* Four lists, each sorted by name. */
	struct config_broker **brokers;
	size_t n_brokers;
	struct config_database **databases;
	size_t n_databases;
	struct config_consumer **consumers;
	size_t n_consumers;
	struct config_schedule **schedules;
	size_t n_schedules;
	struct string_list env_used; /* names of the environment variables in values */
	struct yaml_pool *source;    /* owns everything here; has the files, for errors */
};

/* Reads path, the *.yaml files of conf.d beside it in order of name, and the later files.  Each
 * overrides those before it.  NULL if there is any error; *errors has all of them, each as
 * `file:line:col: text`, the line, a caret and a hint. */
struct config *config_load(const char *path, struct buf *errors);
/* The same for a command, which may need only some of the environment's variables.  If one is not
 * set, only the use of its broker, database or handler fails. */
struct config *config_load_lazily(const char *path, struct buf *errors);

/* Removes the variables that the files name from this process.  No handler must get them. */
void config_forget_variables(const struct config *c);

/* Each further -c of the command line is a later file.  Returns false if there are too many. */
enum { CONFIG_LATER_FILES_MAX = 15 };
bool config_add_later_file(const char *path) MUST_CHECK;
const char *const *config_later_files(void); /* The list ends with NULL. */

/* The same from a text as config_print(…, secrets shown) wrote it; for the roles. */
struct config *config_parse(const char *name, struct bytes text, struct buf *errors);

/* For programs that a person starts.  If root starts one with a configuration of the service
 * (SYSCONFDIR/inboxd), the process becomes the service's user and keeps the secrets that only root
 * may read.  Otherwise this does nothing. */
enum rc config_become_service(struct config *c, struct err *err) MUST_CHECK;

void config_free(struct config *c);

/* What to put into a printed configuration. */
enum config_part {
	CONFIG_FOR_PEOPLE,    /* everything, secrets masked as ******** */
	CONFIG_FOR_CONSUMER,  /* one consumer with its broker, no database; secrets shown */
	CONFIG_FOR_WORKER,    /* one consumer with its database, no broker; secrets shown */
	CONFIG_FOR_PUBLISHER, /* a broker, a database and their schedules; secrets shown */
	CONFIG_FOR_JANITOR,   /* all, but no broker and no handler's options; secrets shown */
	CONFIG_FOR_OBSERVER,  /* the database that `only` names; secrets shown */
	CONFIG_FOR_WEB,       /* the page's database, no broker or consumer; secrets shown */
	CONFIG_FOR_TRACER,    /* traces only; secrets shown */
};
/* Writes YAML that config_parse reads back.  only: a consumer's name, or "BROKER/DATABASE" for a
 * publisher; NULL, and always for a janitor: all.  Only workers get the handlers' options, which
 * may contain secrets. */
void config_print(const struct config *c, enum config_part part, const char *only, struct buf *out);
/* Appends a string as a scalar of YAML, in quotes if it needs them. */
void config_print_text(struct buf *out, const char *text);

const struct config_consumer *config_find_consumer(const struct config *c, const char *name);

/* Whether only the page uses a database.  Then it needs no janitor. */
bool config_is_for_page_only(const struct config *c, const struct config_database *database);

/* Reads a secret from a file into *ret (replaced): one trailing newline (LF or CR LF) is dropped.
 * So is the byte order mark of UTF-8.
 * RC_UNAVAILABLE, as the file may be about to be written, if it cannot be read, is empty, contains
 * a NUL or another newline, or is longer than CONFIG_SECRET_MAX. */
#define CONFIG_SECRET_MAX 65536
enum rc config_read_secret(const char *path, struct buf *ret, struct err *err) MUST_CHECK;

/* The same for the options password_file and password_command.  Without both, *ret stays empty.
 * The processes of a daemon that log in at the same time share one run of the command. */
enum rc config_read_password(const char *path, const struct string_list *command, bool is_of_daemon,
	uint32_t timeout_ms, struct buf *ret, struct err *err) MUST_CHECK;

/* The same for a file of several lines, of at most CONFIG_SECRETS_MAX bytes. */
#define CONFIG_SECRETS_MAX 16384
enum rc config_read_secrets(const char *path, struct buf *ret, struct err *err) MUST_CHECK;
/* The same for a file that may be empty. */
enum rc config_read_secret_list(const char *path, struct buf *ret, struct err *err) MUST_CHECK;

/* Sums up the sizes and times of the files that this process has read for the secret options of
 * handlers; 0: there were none.  The number says nothing about their content. */
uint64_t config_secrets_stamp(const struct config_consumer *c);

/* Adds a line for each file that holds a secret - a password file, a private key, a file of the
 * configuration with a password in it - and that every user of this host may read.  Also adds one
 * for each credential of which the running service has no current copy. */
void config_warn_of_secrets(const struct config *c, struct buf *warnings);
/* Does the first for the secrets of a handler's options, after host_check has read them. */
void config_warn_of_options(const struct yaml_node *options, struct buf *warnings);

/* Adds to errors, in the form of config_load, an error at an option of a consumer's `options:`
 * (path: as for yaml_at, with '/'). */
void config_option_error(
	const struct config_route *route, const char *path, const char *text, struct buf *errors);

/* The same at an option of a broker, database or consumer; item: of a list, from 0.  For errors
 * that other rooms find: config_error(b->origin, "uri", 1, err.text, errors). */
void config_error(const struct config_origin *origin, const char *option, size_t item,
	const char *text, struct buf *errors);

/* The same for a text that has no secret, and is shown whole although it quotes a hidden value. */
void config_harmless_error(const struct config_origin *origin, const char *option, const char *text,
	struct buf *errors);

/* Returns how many attempts a message gets before it is failed. */
static inline uint32_t retry_attempts_max(const struct config_route *route)
{
	return 1 + route->retry_immediate + (uint32_t)route->n_retry_delays;
}

#endif
