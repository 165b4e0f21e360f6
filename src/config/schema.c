/* SPDX-License-Identifier: MIT */
/* The table of options, and what errors say from it. */
#include "config/schema.h"

#include "base/arena.h"
#include "base/fd.h"
#include "base/nearest.h"
#include "config/config.h"

#include <strings.h>

#define TOP(field_) offsetof(struct config, field_)
#define BROKER(field_) offsetof(struct config_broker, field_)
#define DATABASE(field_) offsetof(struct config_database, field_)
#define CONSUMER(field_) offsetof(struct config_consumer, field_)
#define ROUTE(field_) offsetof(struct config_route, field_)
#define SCHEDULE(field_) offsetof(struct config_schedule, field_)
#define BINDING(field_) offsetof(struct config_binding, field_)
#define KIB UINT64_C(1024)
#define MIB (KIB * 1024)
#define GIB (MIB * 1024)
#define SECOND UINT64_C(1000)
#define MINUTE (60 * SECOND)
#define HOUR (60 * MINUTE)
#define DAY (24 * HOUR)

/* In the order of their enum, if they have one. */
#define WORDS(...) ((const char *const[]){__VA_ARGS__, NULL})

#ifndef INBOXD_FAULTS
#define COMMITS WORDS("on", "remote_apply", "remote_write", "local")
#define REFUSED_COMMIT "off"
#else /* the tests show that "off" loses messages */
#define COMMITS WORDS("on", "remote_apply", "remote_write", "local", "off")
#define REFUSED_COMMIT NULL
#endif

/* name, help, type, field, default, range, flags */
static const struct option top[] = {
	{"broker", "the RabbitMQ to take messages from", OPTION_ONE},
	{"brokers", "several, by name", OPTION_MANY},
	{"database", "the PostgreSQL to work in", OPTION_ONE},
	{"databases", "several, by name", OPTION_MANY},
	{"handlers.directory", "directories that hold handlers, NAME.so", OPTION_PATHS,
		TOP(handler_directories), INBOXD_HANDLERDIR, .flags = OPTION_OF_SERVICE},
	{"runtime_directory", "directory for the counters and the socket of the daemon",
		OPTION_DIRECTORY, TOP(runtime_directory),
		.flags = OPTION_AT_START | OPTION_OF_SERVICE,
		.computed = "$RUNTIME_DIRECTORY, else /run/inboxd or /run/inboxd-INSTANCE"},
	{"state_directory", "directory for what the daemon remembers of its databases",
		OPTION_DIRECTORY, TOP(state_directory),
		.flags = OPTION_AT_START | OPTION_OF_SERVICE,
		.computed = "$STATE_DIRECTORY, else runtime_directory"},
	{"log.level", "the lowest level that is logged", OPTION_WORD, TOP(log_level), "info",
		.words = WORDS("error", "warning", "info", "debug")},
	{"log.format", "the format of log lines", OPTION_WORD, TOP(log_format), "logfmt",
		.words = WORDS("logfmt", "json", "journal")},
	{"web.listen", "address that serves the web UI, metrics and health", OPTION_ADDRESS,
		TOP(web.listen), .flags = OPTION_OF_SERVICE,
		.computed = "none, and there is no web process"},
	{"web.database", "the entry of databases that the web UI uses, with an operator's rights",
		OPTION_NAME, TOP(web.database_name), .flags = OPTION_OF_SERVICE,
		.computed = "none, and the web UI shows counters only"},
	{"web.token_file", "file with a line NAME:TOKEN for each person who may use the web UI",
		OPTION_PATH, TOP(web.token_file), .flags = OPTION_OF_SERVICE},
	{"web.write", "the web UI may retry, edit, discard, pause and resume", OPTION_BOOL,
		TOP(web.write), .flags = OPTION_OF_SERVICE, .computed = "false"},
	{"traces.endpoint", "the collector that gets traces by OTLP/HTTP", OPTION_URL,
		TOP(traces.endpoint), .flags = OPTION_OF_TRACER},
	{"traces.enabled", "whether spans are recorded", OPTION_BOOL, TOP(traces.enabled),
		.computed = "true if there is an endpoint"},
	{"traces.sample", "share of the messages without trace context that begin a trace",
		OPTION_PERCENT, TOP(traces.sample_percent), "100%", 0, 100},
	{"traces.service", "the service.name of the spans", OPTION_TEXT, TOP(traces.service),
		"inboxd", 1, 255, OPTION_OF_TRACER},
	{"traces.headers_file",
		"file with HTTP headers for the collector, NAME: VALUE in each line", OPTION_PATH,
		TOP(traces.headers_file), .flags = OPTION_OF_TRACER},
	{"traces.ca", "certificate authorities to trust, PEM", OPTION_PATH, TOP(traces.ca),
		.flags = OPTION_OF_TRACER, .computed = "the system's"},
	{"stop_timeout", "how long unfinished work may take when the service stops",
		OPTION_DURATION, TOP(stop_timeout_ms), "25s", 100, HOUR, OPTION_OF_SERVICE},
	{"defaults", "options of all consumers that do not set their own", OPTION_ONE},
	{"consumers", "the consumers, by name; at least one", OPTION_MANY,
		.flags = OPTION_REQUIRED},
	{"schedules", "recurring messages, by name", OPTION_MANY},
};

static const struct option broker[] = {
	{"uri", "address of the broker; several are tried in turn", OPTION_URIS, BROKER(uris),
		"amqp://localhost", .others = " host hostname port url address server "},
	{"auth", "log in by password, or by the client certificate", OPTION_WORD, BROKER(auth),
		"plain", .words = WORDS("plain", "external")},
	{"user", "the user name", OPTION_TEXT, BROKER(user), NULL, 1, 255, .computed = "the URI's"},
	{"password", "the password; a password_file is better", OPTION_TEXT, BROKER(password), NULL,
		0, 1023, OPTION_SECRET, .computed = "the URI's"},
	{"password_file", "file with the password", OPTION_PATH, BROKER(password_file)},
	{"password_command", "command that prints the password or token for each login",
		OPTION_TEXTS, BROKER(password_command), .flags = OPTION_SECRET},
	{"vhost", "the virtual host", OPTION_TEXT, BROKER(vhost), NULL, 0, 255,
		.computed = "the URI's"},
	{"heartbeat", "heartbeat interval; two missed heartbeats close the connection",
		OPTION_SECONDS, BROKER(heartbeat_s), "15s", SECOND, HOUR, .refused = "0",
		.why = "without heartbeats a dead connection is never noticed; write 15s, or 5m "
		       "where they disturb"},
	{"consumer_timeout", "the broker's own timeout for acknowledgements", OPTION_DURATION,
		BROKER(consumer_timeout_ms), "30m", SECOND, 30 * DAY},
	{"connect_timeout", "how long connecting may take", OPTION_DURATION,
		BROKER(connect_timeout_ms), "10s", 100, 10 * MINUTE},
	{"not_mandatory", "exchanges whose messages need no subscriber", OPTION_TEXTS,
		BROKER(not_mandatory), NULL, 1, 255},
	{"management", "the broker's management API, where policies are read", OPTION_URL,
		BROKER(management)},
	{"tls.ca", "certificate authorities to trust, PEM", OPTION_PATH, BROKER(tls.ca),
		.computed = "the system's"},
	{"tls.cert", "our certificate, PEM", OPTION_PATH, BROKER(tls.cert)},
	{"tls.key", "the private key of tls.cert, PEM", OPTION_PATH, BROKER(tls.key)},
	{"tls.verify",
		"what to verify: certificate and host name, only the certificate, or nothing",
		OPTION_WORD, BROKER(tls.verify), "full", .words = WORDS("full", "peer", "none")},
};

static const struct option database[] = {
	{"conninfo", "connection string of libpq; what it leaves out comes from libpq's defaults",
		OPTION_CONNINFO, DATABASE(conninfo), "\"\"",
		.others = " host hostname port user username dbname database url uri dsn "},
	{"password_file", "file with the password", OPTION_PATH, DATABASE(password_file)},
	{"password_command", "command that prints the password or token for each login",
		OPTION_TEXTS, DATABASE(password_command), .flags = OPTION_SECRET},
	{"schema", "the schema that holds inboxd's tables", OPTION_IDENTIFIER, DATABASE(schema),
		.computed = CONFIG_SCHEMA},
	{"synchronous_commit", "how durable a commit must be before the message is acknowledged",
		OPTION_WORD_TEXT, DATABASE(synchronous_commit), "on", .words = COMMITS,
		.refused = REFUSED_COMMIT,
		.why = "a message is acknowledged after its commit, so the message would be lost "
		       "if PostgreSQL lost that commit"},
	{"prepared_statements", "false: no statement stays prepared", OPTION_BOOL,
		DATABASE(prepared_statements), "true"},
	{"pool_mode", "session: a pooler gives each connection a session of its own", OPTION_WORD,
		DATABASE(pool_mode), "transaction", .words = WORDS("transaction", "session")},
	{"connect_timeout", "how long connecting may take", OPTION_DURATION,
		DATABASE(connect_timeout_ms), "10s", 100, 10 * MINUTE},
	{"max_connections", "sessions that this daemon may have", OPTION_COUNT,
		DATABASE(max_connections), NULL, 1, 1000000, OPTION_OF_SERVICE,
		.computed = "what leaves a tenth of the server's connections free"},
	{"outbox", "publish what programs write by the SQL function publish", OPTION_BOOL,
		DATABASE(outbox), "false"},
};

static const struct option consumer[] = {
	{"queue", "the queue to take messages from", OPTION_TEXT, CONSUMER(queue), NULL, 1, 255,
		OPTION_REQUIRED | OPTION_OWN},
	{"enabled", "false leaves the consumer out", OPTION_BOOL, CONSUMER(is_enabled), "true"},
	{"handler", "the name of the handler, such as sql", OPTION_HANDLER,
		CONSUMER(defaults.handler), .computed = "none (required unless routes is set)"},
	{"route", "the source whose value selects a route", OPTION_SOURCE, CONSUMER(route_source),
		.flags = OPTION_OWN},
	{"routes", "a handler for each value of route", OPTION_MANY, .flags = OPTION_OWN},
	{"broker", "one of brokers", OPTION_NAME, CONSUMER(broker_name),
		.computed = "the only one, or the one named default"},
	{"database", "one of databases", OPTION_NAME, CONSUMER(database_name),
		.flags = OPTION_OF_DATABASE, .computed = "the only one, or the one named default"},
	{"key", "what makes two deliveries the same message", OPTION_SOURCES,
		CONSUMER(defaults.key_sources), "message_id"},
	{"on_missing_key", "what to do with a message without key", OPTION_WORD,
		CONSUMER(defaults.key.on_missing),
		.computed = "park, or process if dedup is not inbox",
		.words = WORDS("park", "body", "process")},
	{"fingerprint", "content that must not change under one key", OPTION_SOURCES,
		CONSUMER(defaults.fingerprint_sources), "auto"},
	{"dedup", "how duplicates are detected; with none and shadow they are handled again",
		OPTION_WORD, CONSUMER(dedup), "inbox",
		.words = WORDS("inbox", "own_key", "none", "shadow")},
	{"order.entity", "messages with the same value of this source run in order", OPTION_SOURCE,
		CONSUMER(order_entity)},
	{"order.version", "a message that is not newer than the entity's last one is skipped",
		OPTION_SOURCE, CONSUMER(order_version)},
	{"order.same_version", "what to do with another message with the entity's last version",
		OPTION_WORD, CONSUMER(same_version),
		.computed = "latest, or skip if dedup is not inbox",
		.words = WORDS("skip", "run", "latest")},
	{"not_before", "the time at which a message may run", OPTION_SOURCE,
		CONSUMER(defaults.not_before_source)},
	{"not_after", "the time after which a message expires instead of running", OPTION_SOURCE,
		CONSUMER(defaults.not_after_source)},
	{"wait.name", "what a message waits for, unless its handler says that", OPTION_TEXT,
		CONSUMER(defaults.wait.name), NULL, 1, 1000},
	{"wait.limit", "how long a message may wait before it fails", OPTION_DURATION,
		CONSUMER(defaults.wait.limit_ms), "1d", 100, 30 * DAY},
	{"wait.interval", "the longest time after which a waiting message runs without a wake",
		OPTION_DURATION, CONSUMER(defaults.wait.interval_ms), "10m", 100, DAY},
	{"on_failure.statement", "an SQL statement for the commit in which a message fails",
		OPTION_TEXT, CONSUMER(defaults.on_failure.statement), NULL, 1, 64 * KIB},
	{"on_failure.parameters", "the sources of its $1, $2, and so on; also reason and detail",
		OPTION_SOURCES, CONSUMER(defaults.on_failure.parameters)},
	{"debounce.quiet", "only an entity's newest message runs, after this quiet period",
		OPTION_DURATION, CONSUMER(defaults.debounce.quiet_ms), NULL, 1, DAY,
		.computed = "off", .zero = "off"},
	{"debounce.max_wait", "the longest time that debouncing delays a message", OPTION_DURATION,
		CONSUMER(defaults.debounce.max_wait_ms), NULL, 1, 30 * DAY,
		.computed = "10 × debounce.quiet"},
	{"group.by", "the tenant of a message; tenants take turns, and have limits of their own",
		OPTION_SOURCE, CONSUMER(group.source)},
	{"group.rate", "rate limit for each group, across all daemons", OPTION_TEXT,
		CONSUMER(group.rate_text), NULL, 1, 255, .computed = "no limit"},
	{"group.concurrency", "messages of a group that may run at once, across all daemons",
		OPTION_COUNT, CONSUMER(group.concurrency), NULL, 1, 1000000,
		.computed = "no limit"},
	{"group.max_waiting",
		"messages that may wait for their groups; further ones stay in the queue",
		OPTION_COUNT, CONSUMER(group.max_waiting), NULL, 1, 100000000,
		.computed = "1000000"},
	{"stream", "the queue is a stream, whose offset is committed with the work", OPTION_BOOL,
		CONSUMER(stream), .computed = "true if topology.type is stream"},
	{"stream_start", "where a new consumer begins in its stream: first, end, or a time",
		OPTION_TEXT, CONSUMER(stream_start_text), NULL, 1, 255, .computed = "first"},
	{"rate", "rate limit for messages, such as 5/s", OPTION_TEXT, CONSUMER(rate_text), NULL, 1,
		255, .computed = "no limit"},
	{"workers", "processes, each with a connection; more than one loses order", OPTION_RANGE,
		CONSUMER(workers_text), "1", 1, 64, .zero = "auto",
		.beyond = "for many calls to an endpoint at once, set concurrency"},
	{"shared_limit", "workers that run at once, in all consumers with this option",
		OPTION_COUNT, CONSUMER(shared_limit), NULL, 1, 1000, .computed = "no limit"},
	{"concurrency", "outside calls that each worker keeps in flight; more than one loses order",
		OPTION_COUNT, CONSUMER(concurrency), "1", 1, 10000},
	{"prefetch", "unacknowledged messages held at a time", OPTION_COUNT, CONSUMER(prefetch),
		NULL, 1, 65535,
		.computed = "4 × workers × batch.max, where auto is 100; at least 64 × workers",
		.refused = "0", .why = "0 would ask the broker for the whole queue at once"},
	{"prefetch_bytes", "bytes of messages held at a time; reading pauses above this limit",
		OPTION_SIZE, CONSUMER(prefetch_bytes), "256MiB", KIB, 64 * GIB},
	{"consumer_priority", "the broker prefers consumers with a higher number", OPTION_COUNT,
		CONSUMER(consumer_priority), "0", 0, 1000000},
	{"batch.max", "messages in one transaction", OPTION_COUNT, CONSUMER(defaults.batch_asked),
		"auto", 1, 1000, .zero = "auto"},
	{"batch.bytes", "bytes in one transaction", OPTION_SIZE, CONSUMER(batch_bytes), "4MiB", KIB,
		512 * MIB},
	{"batch.time", "how long a batch or a series of transactions may take", OPTION_DURATION,
		CONSUMER(batch_time_ms), "100ms", 1, 10 * MINUTE},
	{"batch.share_flush", "commits wait for the disk together, and are visible before that",
		OPTION_BOOL, CONSUMER(shares_flush), "false"},
	{"max_message_bytes", "a larger message is parked, not handled", OPTION_SIZE,
		CONSUMER(max_message_bytes), "16MiB", KIB, 512 * MIB},
	{"body.encoding", "the compression or character set of messages that name none",
		OPTION_TEXT, CONSUMER(body_encoding), NULL, 1, 255},
	{"body.decode", "the handler gets the decoded body, not the bytes that were sent",
		OPTION_BOOL, CONSUMER(defaults.decodes_body), "false"},
	{"max_result_bytes", "a larger result fails its message", OPTION_SIZE,
		CONSUMER(max_result_bytes), "1MiB", KIB, 512 * MIB},
	{"reply", "send the result to a message's reply_to, again for each duplicate", OPTION_BOOL,
		CONSUMER(reply), "false"},
	{"reply_errors", "answer a request that fails or expires with an error, and discard it",
		OPTION_BOOL, CONSUMER(reply_errors), "false"},
	{"outbox", "the handler publishes messages", OPTION_BOOL, CONSUMER(outbox),
		.computed = "true with the database's outbox or with options.publish"},
	{"unprotected", "what to do with a message whose work did not go through inboxd",
		OPTION_WORD, CONSUMER(unprotected), .computed = "pause, or allow if dedup is none",
		.words = WORDS("warn", "fail", "allow", "pause")},
	{"commit", "when the commits of a program become final", OPTION_WORD,
		CONSUMER(defaults.commit),
		.computed = "real, or at_end with outside or concurrency",
		.words = WORDS("at_end", "real")},
	{"interrupted", "what to do if a program is killed after a real commit", OPTION_WORD,
		CONSUMER(defaults.interrupted), .computed = "ask", .words = WORDS("ask", "retry")},
	{"handler_timeout", "how long one message may take", OPTION_DURATION,
		CONSUMER(defaults.handler_timeout_ms), "30s", 10, DAY},
	{"retry.immediate", "retries without delay", OPTION_COUNT,
		CONSUMER(defaults.retry_immediate), "2", 0, 100},
	{"retry.delays", "backoff: one more attempt after each of these delays", OPTION_DURATIONS,
		CONSUMER(defaults.retry_delays_ms), "[10s, 1m, 10m]", 1, 30 * DAY},
	{"retry.jitter", "random variation of the delays", OPTION_PERCENT,
		CONSUMER(defaults.retry_jitter_percent), "20%", 0, 100},
	{"retry.sqlstates", "the outcome for each SQLSTATE or class: retry, wait, reject or done",
		OPTION_SQLSTATES, CONSUMER(defaults.sqlstates)},
	{"crash_limit", "how often a message may crash its worker", OPTION_COUNT,
		CONSUMER(crash_limit), "3", 1, 1000},
	{"delivery_limit", "how often the broker delivers a message before it drops it",
		OPTION_COUNT, CONSUMER(delivery_limit), "auto", 1, DELIVERY_LIMIT_MAX,
		.zero = "auto"},
	{"breaker.failures", "messages parked in a row after which the consumer pauses",
		OPTION_COUNT, CONSUMER(breaker_failures), "auto", 1, 1000000, .zero = "auto"},
	{"breaker.pause", "the pauses of the circuit breaker; one message is tried after each",
		OPTION_DURATION, CONSUMER(breaker_pause_ms), "30s", 100, HOUR},
	{"parked.max", "parked messages at which the consumer pauses; discarded ones do not count",
		OPTION_COUNT, CONSUMER(parked_max), "10000", 1, 100000000},
	{"retention.keep", "the minimum time for which a key is kept", OPTION_SECONDS,
		CONSUMER(keep_s), "7d", MINUTE, 36500 * DAY, .zero = "forever"},
	{"journal", "how long the broker keeps acknowledged messages, for inboxctl recover",
		OPTION_SECONDS, CONSUMER(journal_s), NULL, MINUTE, 36500 * DAY, .computed = "off",
		.zero = "off"},
	{"history.keep", "how long handled messages are kept, with their content", OPTION_SECONDS,
		CONSUMER(defaults.history.keep_s), NULL, MINUTE, 36500 * DAY, .computed = "off",
		.zero = "off"},
	{"history.search", "the values to find messages by, each with a name", OPTION_NAMED_SOURCES,
		CONSUMER(defaults.history.named)},
	{"history.omit", "parts of messages that the history leaves out", OPTION_SOURCES,
		CONSUMER(defaults.history.omitted)},
	{"dead_letter.exchange",
		"the exchange; \"\" is the default exchange, which needs a routing_key",
		OPTION_TEXT, CONSUMER(dead_letter.exchange), NULL, 0, 255,
		.computed = "none, and nothing is sent"},
	{"dead_letter.routing_key", "the routing key", OPTION_TEXT,
		CONSUMER(dead_letter.routing_key), NULL, 0, 255, .computed = "the message's own"},
	{"worker.memory_max", "memory of a worker, in addition to what messages need", OPTION_SIZE,
		CONSUMER(memory_max), "512MiB", 32 * MIB, 1024 * GIB},
	{"worker.recycle_after", "messages after which a worker is restarted; 0: never",
		OPTION_COUNT, CONSUMER(recycle_after), "0", 0, UINT32_MAX},
	{"identity", "legacy: the name under which keys are stored; consumers may share one",
		OPTION_NAME, CONSUMER(identity), .flags = OPTION_OWN,
		.computed = "the consumer's name"},
	{"other_entries", "other consumers with this identity", OPTION_TEXT,
		CONSUMER(other_entries), .flags = OPTION_OF_ROLES},
	{"prefetch_is_default", "the configuration does not set prefetch", OPTION_BOOL,
		CONSUMER(is_prefetch_default), .flags = OPTION_OF_ROLES},
	{"topology.type", "the queue's type", OPTION_WORD_TEXT, CONSUMER(topology.type), NULL,
		.flags = OPTION_OWN, .words = WORDS("classic", "quorum", "stream")},
	{"topology.durable", "whether the queue survives a restart of the broker", OPTION_BOOL,
		CONSUMER(topology.durable), "true", .flags = OPTION_OWN},
	{"topology.arguments", "queue arguments x-…: strings, integers, true or false",
		OPTION_ARGUMENTS, CONSUMER(topology.arguments), .flags = OPTION_OWN},
	{"topology.bindings", "exchanges whose messages the queue gets", OPTION_BINDINGS,
		CONSUMER(topology.bindings), .flags = OPTION_OWN},
	{"options", "the handler's own options", OPTION_FREE, CONSUMER(defaults.options),
		.flags = OPTION_OF_HANDLER},
};

#define OF_CONSUMER .computed = "the consumer's"
static const struct option route[] = {
	{"handler", "the name of the handler, or ignore", OPTION_HANDLER, ROUTE(handler),
		OF_CONSUMER},
	{"key", "what makes two deliveries of this route the same message", OPTION_SOURCES,
		ROUTE(key_sources), OF_CONSUMER},
	{"on_missing_key", "what to do with a message without key", OPTION_WORD,
		ROUTE(key.on_missing), OF_CONSUMER, .words = WORDS("park", "body", "process")},
	{"fingerprint", "content that must not change under one key", OPTION_SOURCES,
		ROUTE(fingerprint_sources), OF_CONSUMER},
	{"not_before", "the time at which a message may run", OPTION_SOURCE,
		ROUTE(not_before_source), OF_CONSUMER},
	{"not_after", "the time after which a message expires instead of running", OPTION_SOURCE,
		ROUTE(not_after_source), OF_CONSUMER},
	{"wait.name", "what a message waits for, unless its handler says that", OPTION_TEXT,
		ROUTE(wait.name), NULL, 1, 1000, OF_CONSUMER},
	{"wait.limit", "how long a message may wait before it fails", OPTION_DURATION,
		ROUTE(wait.limit_ms), NULL, 100, 30 * DAY, OF_CONSUMER},
	{"wait.interval", "the longest time after which a waiting message runs without a wake",
		OPTION_DURATION, ROUTE(wait.interval_ms), NULL, 100, DAY, OF_CONSUMER},
	{"on_failure.statement", "an SQL statement for the commit in which a message fails",
		OPTION_TEXT, ROUTE(on_failure.statement), NULL, 1, 64 * KIB, OF_CONSUMER},
	{"on_failure.parameters", "the sources of its $1, $2, and so on; also reason and detail",
		OPTION_SOURCES, ROUTE(on_failure.parameters), OF_CONSUMER},
	{"debounce.quiet", "only an entity's newest message runs, after this quiet period",
		OPTION_DURATION, ROUTE(debounce.quiet_ms), NULL, 1, DAY, OF_CONSUMER,
		.zero = "off"},
	{"debounce.max_wait", "the longest time that debouncing delays a message", OPTION_DURATION,
		ROUTE(debounce.max_wait_ms), NULL, 1, 30 * DAY, OF_CONSUMER},
	{"batch.max", "messages in one transaction", OPTION_COUNT, ROUTE(batch_asked), NULL, 1,
		1000, OF_CONSUMER, .zero = "auto"},
	{"body.decode", "the handler gets the decoded body, not the bytes that were sent",
		OPTION_BOOL, ROUTE(decodes_body), OF_CONSUMER},
	{"commit", "when the commits of a program become final", OPTION_WORD, ROUTE(commit),
		OF_CONSUMER, .words = WORDS("at_end", "real")},
	{"interrupted", "what to do if a program is killed after a real commit", OPTION_WORD,
		ROUTE(interrupted), OF_CONSUMER, .words = WORDS("ask", "retry")},
	{"handler_timeout", "how long one message may take", OPTION_DURATION,
		ROUTE(handler_timeout_ms), NULL, 10, DAY, OF_CONSUMER},
	{"retry.immediate", "retries without delay", OPTION_COUNT, ROUTE(retry_immediate), NULL, 0,
		100, OF_CONSUMER},
	{"retry.delays", "backoff: one more attempt after each of these delays", OPTION_DURATIONS,
		ROUTE(retry_delays_ms), NULL, 1, 30 * DAY, OF_CONSUMER},
	{"retry.jitter", "random variation of the delays", OPTION_PERCENT,
		ROUTE(retry_jitter_percent), NULL, 0, 100, OF_CONSUMER},
	{"retry.sqlstates", "the outcome for each SQLSTATE or class: retry, wait, reject or done",
		OPTION_SQLSTATES, ROUTE(sqlstates), OF_CONSUMER},
	{"history.keep", "how long handled messages are kept, with their content", OPTION_SECONDS,
		ROUTE(history.keep_s), NULL, MINUTE, 36500 * DAY, OF_CONSUMER, .zero = "off"},
	{"history.search", "the values to find messages by, each with a name", OPTION_NAMED_SOURCES,
		ROUTE(history.named), OF_CONSUMER},
	{"history.omit", "parts of messages that the history leaves out", OPTION_SOURCES,
		ROUTE(history.omitted), OF_CONSUMER},
	{"options", "the handler's own options", OPTION_FREE, ROUTE(options),
		.flags = OPTION_OF_HANDLER},
};

static const struct option binding[] = {
	{"exchange", "an exchange that exists", OPTION_TEXT, BINDING(exchange), NULL, 1, 255,
		OPTION_REQUIRED},
	{"routing_key", "the binding's key or pattern", OPTION_TEXT, BINDING(routing_key), "\"\"",
		0, 255},
};

static const struct option schedule[] = {
	{"cron", "minute, hour, day, month and weekday, as for cron", OPTION_TEXT,
		SCHEDULE(cron_text), NULL, 1, 255, OPTION_REQUIRED,
		.others = " schedule crontab every at interval "},
	{"enabled", "false leaves the schedule out", OPTION_BOOL, SCHEDULE(is_enabled), "true"},
	{"time_zone", "the time zone of cron, such as Europe/Berlin", OPTION_TEXT,
		SCHEDULE(time_zone), "UTC", 1, 255, .others = " tz zone "},
	{"missed", "which ticks are sent after a time without a daemon", OPTION_WORD,
		SCHEDULE(missed), "last", .words = WORDS("last", "all", "skip")},
	{"exchange", "the exchange; \"\" is the default exchange", OPTION_TEXT, SCHEDULE(exchange),
		"\"\"", 0, 255},
	{"routing_key", "the routing key; without an exchange, the name of the queue", OPTION_TEXT,
		SCHEDULE(routing_key), NULL, 0, 255, OPTION_REQUIRED, .others = " queue "},
	{"body", "the body as a string; put JSON in single quotes", OPTION_TEXT, SCHEDULE(body),
		"{\"id\": \"{id}\", \"time\": \"{time}\"}", 0, 64 * KIB},
	{"content_type", "the property content_type", OPTION_TEXT, SCHEDULE(content_type),
		"application/json", 1, 255},
	{"type", "the property type", OPTION_TEXT, SCHEDULE(type), NULL, 1, 255,
		.computed = "the schedule's name"},
	{"headers", "headers: strings, integers, true or false", OPTION_ARGUMENTS,
		SCHEDULE(headers)},
	{"broker", "one of brokers", OPTION_NAME, SCHEDULE(broker_name),
		.computed = "the only one, or the one named default"},
	{"database", "one of databases", OPTION_NAME, SCHEDULE(database_name),
		.computed = "the only one, or the one named default"},
};

#define COUNT_OF(array_) (sizeof(array_) / sizeof((array_)[0]))
static const struct section sections[SECTION_COUNT] = {
	[SECTION_TOP] = {"the top level", top, COUNT_OF(top)},
	[SECTION_BROKER] = {"broker", broker, COUNT_OF(broker), sizeof(struct config_broker),
		TOP(brokers)},
	[SECTION_DATABASE] = {"database", database, COUNT_OF(database),
		sizeof(struct config_database), TOP(databases)},
	[SECTION_CONSUMER] = {"a consumer", consumer, COUNT_OF(consumer),
		sizeof(struct config_consumer), TOP(consumers)},
	[SECTION_BINDING] = {"a binding", binding, COUNT_OF(binding)},
	[SECTION_ROUTE] = {"a route", route, COUNT_OF(route)},
	[SECTION_SCHEDULE] = {"a schedule", schedule, COUNT_OF(schedule),
		sizeof(struct config_schedule), TOP(schedules)},
};

const struct section *schema_section(enum section_id id)
{
	return &sections[id];
}

const struct option *schema_find(const struct section *s, const char *name)
{
	size_t n = strlen(name);
	for (size_t i = 0; i < s->n; i++)
		if (strncmp(s->options[i].name, name, n) == 0 &&
			strchr(".", s->options[i].name[n]) != NULL)
			return &s->options[i];
	return NULL;
}

const char *schema_nearest(const char *name, const char *const *names, size_t n)
{
	if (strlen(name) < 3) /* everything is near */
		return NULL;
	for (size_t i = 0; i < n; i++)
		if (strncasecmp(name, names[i], strlen(name)) == 0)
			return names[i]; /* the beginning of a longer one: "warn" */
	return nearest_name(bytes_str(name), names, n);
}

/* Appends where an option of that name belongs, in any section; false: nowhere. */
static bool hint_home(const char *name, struct buf *out)
{
	/* Those of a schedule have common names, such as headers, which handlers use, too. */
	for (const struct section *s = sections; s < sections + SECTION_SCHEDULE; s++)
		for (const struct option *o = s->options; o < s->options + s->n; o++) {
			const char *dot = strchrnul(o->name, '.');
			bool is_inner = *dot != '\0' && strcmp(dot + 1, name) == 0;
			bool is_own = (size_t)(dot - o->name) == strlen(name) &&
				strncmp(o->name, name, strlen(name)) == 0;
			/* So have these, such as statement and limit. */
			is_inner &= strncmp(o->name, "wait.", 5) != 0 &&
				strncmp(o->name, "on_failure.", 11) != 0;
			if ((!is_inner && !is_own) || (o->flags & OPTION_OF_ROLES) != 0)
				continue;
			buf_addf(out, "it belongs to %.*s", is_inner ? (int)(dot - o->name) : 99,
				is_inner ? o->name : s->name);
			return true;
		}
	return false;
}

/* Appends the nearest of the names in a map, or all of them. */
static void hint_names(const struct section *s, const char *map, const char *name, struct buf *out)
{
	struct arena memory = {NULL};
	const char **names = arena_alloc(&memory, s->n * sizeof names[0]);
	size_t n = 0, skip = strlen(map);
	for (size_t i = 0; i < s->n; i++) {
		const char *known = s->options[i].name;
		if (strncmp(known, map, skip) != 0 || (s->options[i].flags & OPTION_OF_ROLES) != 0)
			continue;
		names[n] = arena_printf(
			&memory, "%.*s", (int)strcspn(known + skip, "."), known + skip);
		n += n == 0 || strcmp(names[n - 1], names[n]) != 0;
	}
	const char *near = schema_nearest(name, names, n);
	if (near != NULL)
		buf_addf(out, "did you mean \"%s\"?", near);
	else if (n == 0)
		buf_addf(out, "%s has none", s->name);
	else
		buf_addf(out, "known in %.*s: ", skip != 0 ? (int)skip - 1 : 99,
			skip != 0 ? map : s->name);
	for (size_t i = 0; near == NULL && i < n; i++)
		buf_addf(out, "%s%s", i != 0 ? ", " : "", names[i]);
	if (near == NULL && skip == 0 && schema_find(s, "options") != NULL)
		buf_add_str(out, "; an option of the handler goes under options");
	arena_done(&memory);
}

void schema_hint_unknown(
	const struct section *s, const char *map, const char *name, struct buf *out)
{
	AUTO(free) char *word = xasprintf(" %s ", name);
	const char *dot = strchr(name, '.');
	for (size_t i = 0; i < s->n; i++) {
		if (s->options[i].others != NULL && strstr(s->options[i].others, word) != NULL) {
			buf_addf(out, "did you mean \"%s\"?", s->options[i].name);
			return;
		}
	}
	AUTO(free) char *whole = xasprintf("%s%s", map, name);
	if (s == &sections[SECTION_ROUTE] && dot == NULL &&
		schema_find(&sections[SECTION_CONSUMER], whole) != NULL)
		buf_addf(out,
			"only a consumer has %s, for all its routes together; a kind of message "
			"that needs its own needs its own queue",
			whole);
	else if (s == &sections[SECTION_BINDING] && strcmp(name, "type") == 0)
		buf_add_str(out,
			"remove it: inboxd declares no exchange, and binds to one that exists");
	else if (dot != NULL && schema_find(s, name) != NULL)
		buf_addf(out, "write it as a map: \"%.*s: {%s: …}\"", (int)(dot - name), name,
			dot + 1);
	else if (strcmp(name, "<<") == 0)
		buf_add_str(out, "\"<<\" takes an alias of a map, or a list of them: <<: *name");
	else if (!hint_home(name, out))
		hint_names(s, map, name, out);
}
