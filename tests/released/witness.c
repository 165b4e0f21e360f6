/* SPDX-License-Identifier: MIT */
/* This handler writes down what it gets, or fails as the header `fault` says (witness.sql).  It
 * compiles with the header of each release.  With -DOUTSIDE its effect counts as one outside the
 * database. */
#include <inboxd/handler.h>

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { NO_RESULT_OF_AN_ENTRY = 42 };

static void describe_source(
	const struct inboxd_host *host, struct inboxd_call *call, const char *source, FILE *out)
{
	struct inboxd_value value = host->get(call, source);
	if (value.data != NULL)
		(void)fwrite(value.data, 1, value.size, out);
	(void)fputc('\n', out);
}

/* Prints the properties, and the headers whose names begin with "typed". */
static void describe(const struct inboxd_host *host, struct inboxd_call *call, FILE *out)
{
	describe_source(host, call, "property:content_type", out);
	describe_source(host, call, "property:priority", out);
	describe_source(host, call, "property:timestamp", out);
	for (uint32_t i = 0; host->header_name(call, i).data != NULL; i++) {
		const char *name = host->header_name(call, i).data;
		int32_t kind = host->header_kind(call, name);
		char source[300];
		if (strncmp(name, "typed", strlen("typed")) != 0)
			continue;
		(void)fprintf(out, "%s %d ", name, (int)kind);
		(void)snprintf(source, sizeof source, "header:%s", name);
		if (kind != INBOXD_KIND_ARRAY && kind != INBOXD_KIND_TABLE)
			describe_source(host, call, source, out);
	}
}

static int fails_after_its_effect(const struct inboxd_host *host, struct inboxd_call *call)
{
	return host->get(call, "header:fails_after").data != NULL && host->attempt(call) == 0;
}

/* The reason of a failure is the idempotency key, so that it is known of parked messages, too. */
static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
	char *seen = NULL;
	size_t size = 0;
	struct inboxd_rows *rows = NULL;
	if (inboxd_is(host->get(call, "header:fault"), "once") && host->attempt(call) == 0)
		return host->retry(call, "the first attempt fails", 0);
	/* An effect that has written to the database would be unknown after the rollback. */
	if (fails_after_its_effect(host, call))
		return host->set_result(call, "performed", strlen("performed"), "text/plain");

	FILE *out = open_memstream(&seen, &size);
	if (out == NULL)
		abort();
	describe(host, call, out);
	(void)fclose(out);

	struct inboxd_value name = host->get(call, "header:name");
	struct inboxd_value key = host->idempotency_key(call, "step");
	const struct inboxd_value args[] = {name, host->get(call, "header:fault"), key,
		host->bytea(call, (struct inboxd_value){seen, size}),
		host->bytea(call, host->body(call))};
	int32_t result =
		host->exec(call, "SELECT public.witness($1, $2, $3, $4, $5)", 5, args, &rows);
	free(seen);
	if (result != INBOXD_DONE)
		return result;

	struct inboxd_value fault = host->rows_value(rows, 0, 0);
	if (inboxd_is(fault, "reject"))
		return host->reject(call, key.data);
	if (inboxd_is(fault, "retry"))
		return host->retry(call, key.data, 0);
	if (inboxd_is(fault, "broken"))
		return NO_RESULT_OF_AN_ENTRY;
	if (inboxd_is(fault, "crash"))
		_exit(1);
#ifdef OUTSIDE
	if (inboxd_is(fault, "unknown"))
		return host->unknown(call, key.data);
#endif
	return host->set_result(call, name.data, name.size, "text/x-name");
}

#ifdef OUTSIDE
static int32_t after_the_effect(const struct inboxd_host *host, struct inboxd_call *call)
{
	if (fails_after_its_effect(host, call))
		return host->retry(call, "the first attempt fails after its effect", 0);
	return INBOXD_DONE;
}

INBOXD_HANDLER(.handle = after_the_effect, .perform = handle)
#else
INBOXD_HANDLER(.handle = handle)
#endif
