/* SPDX-License-Identifier: MIT */
/* The handler of tests/kernel/scripts/.  It inserts the message's id into the table effect.  Then
 * it takes the steps that the body names, such as "warn+reject", until one fails.  See `take`.
 *
 * A step "N@STEP" is taken only in attempt N, and "1st@STEP" only once in the life of the process.
 * A body that begins with "!" has no effect.  The files scripted_*.c add other callbacks. */
#include <inboxd/handler.h>

#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <unistd.h>

typedef const struct inboxd_host host_t;

static int32_t ask_host(host_t *host, struct inboxd_call *call, const char *step, long n)
{
#define STEP(name, ...)              \
	if (strcmp(step, name) == 0) \
	return (__VA_ARGS__)
	STEP("reject", host->reject(call, "never"));
	STEP("retry", host->retry(call, "not yet", (uint64_t)n));
	STEP("wait", host->wait(call, n != 0 ? (char[]){'n', (char)('0' + n % 10), 0} : NULL));
	STEP("duplicate", host->duplicate(call));
	STEP("mismatch", host->mismatch(call));
	STEP("unknown", host->unknown(call, "no answer"));
	STEP("again", host->again(call));
	STEP("hold_back", host->hold_back(call, "busy", (uint64_t)n));
	STEP("repeat", host->repeat(call, (int32_t)n, "once more"));
	STEP("result", host->set_result(call, "42", 2, "text/plain"));
	STEP("publish", host->publish(call, "x", "next", inboxd_text("body"), NULL, NULL));
	STEP("warn", host->warn(call, "beware"), INBOXD_DONE);
	STEP("spare", host->spare_breaker(call), INBOXD_DONE);
	STEP("blame", host->blame_handler(call), INBOXD_DONE);
	STEP("end_batch", host->end_batch(call), INBOXD_DONE);
	STEP("suspend", host->suspend(call), INBOXD_DONE);
	STEP("key", host->log(call, INBOXD_LOG_INFO, host->key(call).data), INBOXD_DONE);
	STEP("return", (int32_t)n);
	STEP("crash", raise(SIGKILL));
	STEP("sleep", usleep((useconds_t)n * 1000));
	STEP("close", close((int)n));
	STEP("limit",
		setrlimit(RLIMIT_NOFILE, &(struct rlimit){500, 500}) != 0 ||
			(getuid() == 0 && setuid(65534) != 0));
	return INBOXD_DONE;
}

#ifndef MORE_STEPS
#define MORE_STEPS(host, call, step, value) (void)0
#endif

/* In the value of a step, "_" stands for a space, and "~" for "_". */
static int32_t take(host_t *host, struct inboxd_call *call, char *step)
{
	static bool was_first;
	char *value = strchrnul(step, '=');
	if (*value != '\0')
		*value++ = '\0';
	for (char *c = value; *c != '\0'; c++)
		*c = (char)(*c == '_' ? ' ' : *c == '~' ? '_' : *c);
	if (strncmp(step, "1st@", 4) == 0 && !was_first) {
		was_first = true;
		step += 4;
	} else if (step[0] == (char)('1' + host->attempt(call)) && step[1] == '@') {
		step += 2;
	}
	const struct inboxd_value argument = inboxd_text(value);
	STEP("error", host->exec(call, "SELECT raise($1)", 1, &argument, NULL));
	STEP("late", host->queue(call, "SELECT raise($1)", 1, &argument));
	/* This row has the value as a text, a NULL, and the value as bytes. */
	STEP("row",
		host->queue(call, "INSERT INTO t VALUES ($1, $2, $3)", 3,
			(struct inboxd_value[]){argument, {0}, host->bytea(call, argument)}));
	/* The parameter $1 of a statement follows its text behind "|". */
	char *bar = strchr(value, '|');
	const uint32_t n = bar != NULL && strstr(value, "$1") != NULL;
	if (n != 0)
		*bar++ = '\0';
	const struct inboxd_value parameter = inboxd_text(bar);
	STEP("exec", host->exec(call, value, n, &parameter, NULL));
	STEP("queue", host->queue(call, value, n, &parameter));
	STEP("try", (void)!host->exec(call, value, n, &parameter, NULL), INBOXD_DONE);
	/* These three give it as a string of a message, which is converted for its type. */
	const struct inboxd_tree string = {.text = parameter, .kind = INBOXD_IS_STRING};
	struct inboxd_reading ignored;
	STEP("execute", host->execute(call, value, n, &string, INBOXD_QUERY, &ignored));
	STEP("enqueue", host->execute(call, value, n, &string, INBOXD_QUEUE, &ignored));
	STEP("ignore", (void)!host->execute(call, value, n, &string, INBOXD_QUEUE, &ignored),
		INBOXD_DONE);
	STEP("misuse", (void)!host->misuse(call, "wrong"), INBOXD_DONE);
	MORE_STEPS(host, call, step, value);
	return ask_host(host, call, step, strtol(value, NULL, 10));
}

static int32_t take_all(host_t *host, struct inboxd_call *call, struct inboxd_value steps)
{
	char text[256], *rest = text;
	int32_t rc = INBOXD_DONE;
	(void)snprintf(text, sizeof text, "%.*s", (int)steps.size, steps.size ? steps.data : "");
	for (rest += *rest == '!'; rest != NULL && rc == INBOXD_DONE;)
		rc = take(host, call, strsep(&rest, "+"));
	return rc;
}

static int32_t handle(host_t *host, struct inboxd_call *call)
{
	const struct inboxd_value body = host->body(call), id = host->get(call, "message_id");
	const struct inboxd_value key = id.data != NULL ? id : inboxd_text("-");
	const int32_t rc = body.size != 0 && body.data[0] == '!'
		? INBOXD_DONE
		: host->queue(call, "INSERT INTO effect (key) VALUES ($1)", 1, &key);
	return rc == INBOXD_DONE ? take_all(host, call, body) : rc;
}

#ifndef HAS_OTHER_CALLBACKS
INBOXD_HANDLER(.handle = handle)
#endif
