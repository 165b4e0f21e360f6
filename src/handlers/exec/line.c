/* SPDX-License-Identifier: MIT */
/* A string of JSON is Unicode.  Bodies and values of headers have another form for other bytes; in
 * all other strings each such byte stands as \xNN. */
#include "line.h"

#include "environment.h"

#include "base/json.h"
#include "base/utf8.h"
#include "handlers/common/unfit.h"

#include <inttypes.h>

#define NO_FIT " is not UTF-8, and does not fit JSON as it came"

static bool is_text(struct inboxd_value value)
{
	return utf8_is_valid(bytes_of(value.data, value.size));
}

/* Returns NULL, or what message_json has changed. */
static const char *find_changed(const struct inboxd_host *host, struct inboxd_call *call)
{
	static const char *const sources[] = {"routing_key", "message_id", "property:content_type",
		"property:content_encoding", "property:correlation_id", "property:reply_to",
		"property:expiration", "property:type", "property:user_id", "property:app_id",
		"property:cluster_id"};
	struct inboxd_value name;
	for (size_t i = 0; i < sizeof sources / sizeof sources[0]; i++)
		if (!is_text(host->get(call, sources[i])))
			return "message: the routing key or a property" NO_FIT;
	for (uint32_t i = 0; (name = host->header_name(call, i)).data != NULL; i++)
		if (!is_text(name))
			return "message: the name of a header" NO_FIT;
	return NULL;
}

static void add_member(struct buf *line, const char *name, struct inboxd_value value)
{
	if (value.data == NULL)
		return;
	buf_addf(line, "\"%s\": ", name);
	json_add_string(line, bytes_of(value.data, value.size));
	buf_add_str(line, ", ");
}

bool line_write(
	const struct inboxd_host *host, struct inboxd_call *call, bool greets, struct buf *line)
{
	struct inboxd_value message = host->message_json(call), key = host->key_value(call);
	const char *unfit = NULL;
	if (key.data == NULL || !is_text(key)) {
		key = host->key(call);
		unfit = key.data != NULL ? "key: the key" NO_FIT : NULL;
	}
	if (unfit == NULL && strstr(message.data, "\\x") != NULL)
		unfit = find_changed(host, call);
	if (unfit != NULL && !unfit_passes(host, call, unfit, "let the publisher send it as text"))
		return false;
	buf_add_str(line, "{");
	add_member(line, "key", key);
	add_member(line, "idempotency_key", host->idempotency_key(call, NULL));
	buf_addf(line, "\"attempt\": %" PRIu32 ", ", host->attempt(call) + 1);
	if (greets && host->is_batched(call) != 0)
		buf_add_str(line, "\"batched\": true, ");
	add_member(line, "traceparent", environment_traceparent(host, call));
	buf_add_str(line, "\"message\": ");
	buf_add(line, message.data, message.size);
	buf_add_str(line, "}");
	return true;
}
