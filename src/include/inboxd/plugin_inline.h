/* SPDX-License-Identifier: MIT */
/* inboxd/plugin_inline.h - implements inboxd/plugin.h, which is the file to read, on top of
 * inboxd/handler.h.  A name that ends with an underscore is private. */
#include <inboxd/plugin.h>

#ifndef INBOXD_PLUGIN_INLINE_H
#define INBOXD_PLUGIN_INLINE_H

#include <locale.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

/* ---- memory, log and outcomes ---------------------------------------------------------------- */

INBOXD_API void *inboxd_alloc(inboxd_context *in, size_t size)
{
	return in->host->alloc(in->call, size);
}

__attribute__((format(printf, 2, 0))) INBOXD_API char *inboxd_vformat_(
	inboxd_context *in, const char *format, va_list arguments)
{
	va_list again;
	va_copy(again, arguments);
	const int n = vsnprintf(NULL, 0, format, arguments);
	const size_t size = n > 0 ? (size_t)n + 1 : 1;
	char *text = inboxd_alloc(in, size);
	(void)vsnprintf(text, size, format, again);
	va_end(again);
	return text;
}

#define INBOXD_FORMAT_(text, in, format)                       \
	va_list arguments;                                     \
	va_start(arguments, format);                           \
	char *(text) = inboxd_vformat_(in, format, arguments); \
	va_end(arguments)

INBOXD_API char *inboxd_format(inboxd_context *in, const char *format, ...)
{
	INBOXD_FORMAT_(text, in, format);
	return text;
}

INBOXD_API void inboxd_log(inboxd_context *in, int level, const char *format, ...)
{
	INBOXD_FORMAT_(text, in, format);
	in->host->log(in->call, level, text);
}

INBOXD_API bool inboxd_failed(inboxd_context *in)
{
	return in->host->is_failed(in->call) != 0;
}

/* After a failure that the plugin has not looked at, its own reasons rest on empty values.  A
 * deadlock must not become "no such account". */
INBOXD_API bool inboxd_is_misled_(inboxd_context *in)
{
	return in->failure_ != INBOXD_DONE && inboxd_failed(in);
}

INBOXD_API int inboxd_note_(inboxd_context *in, int32_t result)
{
	if (result != INBOXD_DONE && in->failure_ == INBOXD_DONE)
		in->failure_ = result;
	else if (in->failure_ != INBOXD_DONE && !inboxd_failed(in))
		in->failure_ = INBOXD_DONE; /* The plugin has rolled back to a savepoint. */
	return in->failure_ != INBOXD_DONE ? in->failure_ : result;
}

/* If the failure is caught, the plugin's own outcome holds after all. */
INBOXD_API int inboxd_end_(inboxd_context *in, struct inboxd_ending_ e)
{
	in->later_ = e;
	if (inboxd_is_misled_(in))
		return in->failure_;
	in->later_.how = INBOXD_NONE_;
	return e.how == INBOXD_REJECT_       ? in->host->reject(in->call, e.reason)
		: e.how == INBOXD_RETRY_     ? in->host->retry(in->call, e.reason, e.ms)
		: e.how == INBOXD_HOLD_BACK_ ? in->host->hold_back(in->call, e.reason, e.ms)
		: e.how == INBOXD_WAIT_      ? in->host->wait(in->call, e.reason)
					     : in->host->mismatch(in->call);
}

INBOXD_API int inboxd_reject(inboxd_context *in, const char *format, ...)
{
	INBOXD_FORMAT_(text, in, format);
	return inboxd_end_(in, (struct inboxd_ending_){INBOXD_REJECT_, text, 0});
}

INBOXD_API int inboxd_retry(inboxd_context *in, const char *format, ...)
{
	INBOXD_FORMAT_(text, in, format);
	return inboxd_end_(in, (struct inboxd_ending_){INBOXD_RETRY_, text, 0});
}

INBOXD_API int inboxd_retry_in(inboxd_context *in, uint64_t delay_ms, const char *format, ...)
{
	INBOXD_FORMAT_(text, in, format);
	return inboxd_end_(in, (struct inboxd_ending_){INBOXD_RETRY_, text, delay_ms});
}

INBOXD_API int inboxd_hold_back(inboxd_context *in, uint64_t least_ms, const char *format, ...)
{
	INBOXD_FORMAT_(text, in, format);
	return inboxd_end_(in, (struct inboxd_ending_){INBOXD_HOLD_BACK_, text, least_ms});
}

INBOXD_API int inboxd_wait(inboxd_context *in)
{
	return inboxd_end_(in, (struct inboxd_ending_){INBOXD_WAIT_, NULL, 0});
}

INBOXD_API int inboxd_wait_for(inboxd_context *in, const char *format, ...)
{
	INBOXD_FORMAT_(text, in, format);
	return inboxd_end_(in, (struct inboxd_ending_){INBOXD_WAIT_, text, 0});
}

INBOXD_API int inboxd_mismatch(inboxd_context *in)
{
	return inboxd_end_(in, (struct inboxd_ending_){INBOXD_MISMATCH_, NULL, 0});
}

INBOXD_API int inboxd_duplicate(inboxd_context *in)
{
	return in->host->duplicate(in->call);
}

INBOXD_API int inboxd_unknown(inboxd_context *in, const char *format, ...)
{
	INBOXD_FORMAT_(text, in, format);
	return in->host->unknown(in->call, text);
}

INBOXD_API void inboxd_omit_perform(inboxd_context *in)
{
	in->host->omit_entry(in->call, "perform");
}

INBOXD_API int inboxd_again(inboxd_context *in)
{
	return inboxd_failed(in) ? INBOXD_RETRY : in->host->again(in->call);
}

INBOXD_API void inboxd_misuse_(inboxd_context *in, const char *function, const char *what)
{
	(void)in->host->misuse(in->call, inboxd_format(in, "%s: %s", function, what));
}

INBOXD_API void inboxd_count(inboxd_context *in, const char *name, uint64_t n)
{
	in->host->count(in->call, name, n);
}

INBOXD_API void inboxd_set_state(inboxd_context *in, void *state)
{
	in->host->set_state(in->call, state);
}

INBOXD_API void *inboxd_state(inboxd_context *in)
{
	return in->host->state(in->call);
}

INBOXD_API struct inboxd_value inboxd_get(inboxd_context *in, const char *source)
{
	const bool has_failed = inboxd_failed(in);
	const struct inboxd_value value = in->host->get(in->call, source);
	if (value.data == NULL && !has_failed && inboxd_failed(in))
		(void)inboxd_note_(in, INBOXD_REJECT);
	return value;
}

INBOXD_API const char *inboxd_key(inboxd_context *in)
{
	return in->host->key(in->call).data;
}

INBOXD_API uint32_t inboxd_attempt(inboxd_context *in)
{
	return in->host->attempt(in->call) + 1;
}

INBOXD_API uint64_t inboxd_time_left(inboxd_context *in)
{
	return in->host->time_left(in->call);
}

INBOXD_API const char *inboxd_idempotency_key(inboxd_context *in, const char *step)
{
	const char *key = in->host->idempotency_key(in->call, step).data;
	if (key == NULL)
		inboxd_misuse_(in, "inboxd_idempotency_key", "there is no message with a key here");
	return key != NULL ? key : "";
}

INBOXD_API struct inboxd_value inboxd_result(inboxd_context *in)
{
	return in->host->result(in->call);
}

/* INBOXD_PLUGIN defines it, and the first ticket sets it. */
extern __attribute__((visibility("hidden"))) inboxd_complete_fn *inboxd_complete_;

INBOXD_API struct inboxd_ticket *inboxd_defer(inboxd_context *in, void *data)
{
	if (inboxd_complete_ == NULL)
		inboxd_complete_ = in->host->complete;
	return inboxd_failed(in) ? NULL
				 : in->host->defer(in->call, data); /* A failure must stick. */
}

INBOXD_API void inboxd_complete(struct inboxd_ticket *ticket)
{
	if (ticket != NULL)
		inboxd_complete_(ticket);
}

INBOXD_API void *inboxd_deferred(inboxd_context *in)
{
	return in->host->deferred(in->call);
}

INBOXD_API size_t inboxd_batch_size(inboxd_context *in)
{
	return in->host->batch_size(in->call);
}

INBOXD_API inboxd_context *inboxd_batch_item(inboxd_context *in, size_t index)
{
	if (index >= inboxd_batch_size(in)) {
		inboxd_misuse_(in, "inboxd_batch_item",
			inboxd_format(in, "there is no message %zu", index));
		return in;
	}
	inboxd_context *item = inboxd_alloc(in, sizeof *item);
	item->host = in->host;
	item->call = in->host->batch_item(in->call, (uint32_t)index);
	return item;
}

/* ---- trees ----------------------------------------------------------------------------------- */

INBOXD_API inboxd_node inboxd_body(inboxd_context *in)
{
	return (inboxd_node){in, in->host->json_tree(in->call, inboxd_null())};
}

INBOXD_API inboxd_node inboxd_headers(inboxd_context *in)
{
	return (inboxd_node){in, in->host->header_tree(in->call)};
}

INBOXD_API inboxd_node inboxd_parse(inboxd_context *in, const char *json)
{
	return (inboxd_node){
		in, in->host->json_tree(in->call, inboxd_text(json != NULL ? json : ""))};
}

INBOXD_API inboxd_node inboxd_options(inboxd_context *in)
{
	return (inboxd_node){in, in->host->option_tree(in->call)};
}

INBOXD_API int inboxd_kind(inboxd_node node)
{
	return (int)node.tree->kind;
}

INBOXD_API struct inboxd_reading inboxd_read_(
	inboxd_node node, const char *function, const char *name, int32_t as, int64_t n)
{
	struct inboxd_reading r;
	(void)node.in->host->read(
		node.in->call, inboxd_text(function), node.tree, inboxd_text(name), as, n, &r);
	return r;
}

INBOXD_API inboxd_node inboxd_member(inboxd_node node, const char *name)
{
	return (inboxd_node){node.in, inboxd_read_(node, __func__, name, INBOXD_AS_NODE, 0).node};
}

INBOXD_API inboxd_node inboxd_optional(inboxd_node node, const char *name)
{
	return (inboxd_node){
		node.in, inboxd_read_(node, __func__, name, INBOXD_AS_OPTIONAL, 0).node};
}

INBOXD_API bool inboxd_has(inboxd_node node, const char *name)
{
	return inboxd_read_(node, __func__, name, INBOXD_AS_OPTIONAL, 0).node->kind !=
		INBOXD_IS_NULL;
}

INBOXD_API const char *inboxd_c_string_(
	inboxd_node node, const char *function, const char *name, int32_t as)
{
	const struct inboxd_value text = inboxd_read_(node, function, name, as, 0).text;
	if (strlen(text.data) == text.size)
		return text.data;
	node.in->host->unexpected(node.in->call, function, inboxd_member(node, name).tree, NULL,
		"a string without NUL");
	return "";
}

INBOXD_API const char *inboxd_string(inboxd_node node, const char *name)
{
	return inboxd_c_string_(node, __func__, name, INBOXD_AS_STRING);
}

INBOXD_API const char *inboxd_scalar(inboxd_node node, const char *name)
{
	return inboxd_c_string_(node, __func__, name, INBOXD_AS_SCALAR);
}

INBOXD_API struct inboxd_value inboxd_bytes(inboxd_node node, const char *name)
{
	return inboxd_read_(node, __func__, name, INBOXD_AS_BYTES, 0).text;
}

INBOXD_API bool inboxd_bool(inboxd_node node, const char *name)
{
	return inboxd_read_(node, __func__, name, INBOXD_AS_BOOL, 0).integer != 0;
}

INBOXD_API int64_t inboxd_int(inboxd_node node, const char *name)
{
	return inboxd_read_(node, __func__, name, INBOXD_AS_INT, 0).integer;
}

INBOXD_API int64_t inboxd_scaled(inboxd_node node, const char *name, int scale)
{
	return inboxd_read_(node, __func__, name, INBOXD_AS_SCALED, scale).integer;
}

INBOXD_API double inboxd_double(inboxd_node node, const char *name)
{
	return inboxd_read_(node, __func__, name, INBOXD_AS_DOUBLE, 0).real;
}

INBOXD_API size_t inboxd_length(inboxd_node array)
{
	return inboxd_read_(array, __func__, NULL, INBOXD_AS_LIST, 0).node->count;
}

INBOXD_API inboxd_node inboxd_item(inboxd_node array, size_t index)
{
	return (inboxd_node){
		array.in, inboxd_read_(array, __func__, NULL, INBOXD_AS_ITEM, (int64_t)index).node};
}

INBOXD_API struct inboxd_loop_ inboxd_first_(inboxd_node node, const char *function, int32_t as)
{
	const struct inboxd_tree *all = inboxd_read_(node, function, NULL, as, 0).node;
	return (struct inboxd_loop_){
		{node.in, all->items}, all->count != 0 ? all->items + all->count : NULL};
}

INBOXD_API const char *inboxd_name(inboxd_node member)
{
	const struct inboxd_value name = member.tree->name;
	if (name.data != NULL && strlen(name.data) == name.size)
		return name.data;
	member.in->host->unexpected(
		member.in->call, __func__, member.tree, NULL, "a member with a name without NUL");
	return "";
}

/* ---- values ---------------------------------------------------------------------------------- */

INBOXD_API struct inboxd_value inboxd_digits_(
	inboxd_context *in, unsigned long long n, bool is_negative)
{
	char *end = (char *)inboxd_alloc(in, 24) + 23, *p = end;
	do
		*--p = (char)('0' + n % 10);
	while ((n /= 10) != 0);
	if (is_negative)
		*--p = '-';
	const struct inboxd_value value = {p, (size_t)(end - p)};
	return value;
}

/* Returns the shortest text that means the same number, so 0.1 stays 0.1 in a column `numeric`. */
INBOXD_API struct inboxd_value inboxd_real_(inboxd_context *in, double x, bool is_float)
{
	char *text = inboxd_alloc(in, 40);
	for (int digits = is_float ? 6 : 15; digits <= 17; digits++) {
		(void)snprintf(text, 40, "%.*g", digits, x);
		const double back = is_float ? (double)strtof(text, NULL) : strtod(text, NULL);
		if (!(back < x) && !(back > x))
			break;
	}
	const char *point = localeconv()->decimal_point;
	char *at = strstr(text, point);
	if (at != NULL) {
		*at = '.';
		memmove(at + 1, at + strlen(point), strlen(at + strlen(point)) + 1);
	}
	return inboxd_text(strcmp(text, "-nan") == 0 ? "nan" : text);
}

INBOXD_API struct inboxd_tree inboxd_plain_(uint32_t kind, struct inboxd_value text)
{
	return (struct inboxd_tree){
		{NULL, 0}, text, NULL, 0, text.data != NULL ? kind : INBOXD_IS_NULL};
}

INBOXD_API struct inboxd_tree inboxd_tree_(inboxd_context *in, const struct inboxd_arg_ *arg)
{
	const bool is_negative = arg->type == INBOXD_INT_ && arg->as.integer < 0;
	if (arg->type == INBOXD_TEXT_)
		return inboxd_plain_(INBOXD_OWN_TEXT, arg->as.text);
	if (arg->type == INBOXD_NODE_)
		return *arg->as.tree;
	if (arg->type == INBOXD_INT_ || arg->type == INBOXD_UINT_)
		return inboxd_plain_(INBOXD_IS_NUMBER,
			inboxd_digits_(in, is_negative ? 0 - arg->as.natural : arg->as.natural,
				is_negative));
	if (arg->type == INBOXD_FLOAT_ || arg->type == INBOXD_DOUBLE_)
		return inboxd_plain_(INBOXD_IS_NUMBER,
			inboxd_real_(in, arg->as.real, arg->type == INBOXD_FLOAT_));
	if (arg->type == INBOXD_BOOL_)
		return inboxd_plain_(
			INBOXD_IS_BOOL, inboxd_text(arg->as.integer != 0 ? "true" : "false"));
	if (arg->type == INBOXD_JSON_ && arg->as.json != NULL)
		return (struct inboxd_tree){
			{NULL, 0}, {NULL, 0}, &arg->as.json->value_, 1, INBOXD_OWN_LINK};
	if (arg->as.pointer != NULL)
		inboxd_misuse_(
			in, "a value", "a void pointer must be NULL; for bytes, use inboxd_bytea");
	return inboxd_plain_(INBOXD_IS_NULL, inboxd_null());
}

INBOXD_API inboxd_node inboxd_decimal(inboxd_context *in, int64_t units, int scale)
{
	const struct inboxd_arg_ whole = inboxd_of_int_(units);
	struct inboxd_tree *tree = inboxd_alloc(in, sizeof *tree);
	*tree = inboxd_tree_(in, &whole);
	tree->kind = INBOXD_OWN_DECIMAL;
	tree->count = (uint32_t)scale;
	*tree = inboxd_plain_(INBOXD_IS_NUMBER, in->host->json_text(in->call, tree));
	return (inboxd_node){in, tree};
}

INBOXD_API struct inboxd_value inboxd_bytea(inboxd_context *in, const void *data, size_t size)
{
	const struct inboxd_value bytes = {size != 0 ? data : "", size};
	if (bytes.data == NULL)
		inboxd_misuse_(in, "inboxd_bytea", "data is NULL, but size is not 0");
	return in->host->bytea(in->call, bytes);
}

/* ---- arrays and objects ---------------------------------------------------------------------- */

INBOXD_API struct inboxd_value inboxd_copy_(inboxd_context *in, struct inboxd_value v)
{
	v.data = v.data != NULL ? memcpy(inboxd_alloc(in, v.size + 1), v.data, v.size) : NULL;
	return v;
}

INBOXD_API void inboxd_put_(inboxd_json *json, const char *name, struct inboxd_arg_ value)
{
	const size_t n = json->value_.count, size = sizeof *json->items_;
	if ((json->value_.kind == INBOXD_OWN_OBJECT) != (name != NULL)) {
		inboxd_misuse_(
			json->in, "writing JSON", "an object takes put, and an array append");
		return;
	}
	if ((n & (n - 1)) == 0) { /* The room doubles at each power of two. */
		void *larger = inboxd_alloc(json->in, (2 * n + 1) * size);
		json->items_ = n != 0 ? memcpy(larger, json->items_, n * size) : larger;
		json->value_.items = json->items_;
	}
	if (value.type == INBOXD_TEXT_)
		value.as.text = inboxd_copy_(json->in, value.as.text);
	json->items_[n] = inboxd_tree_(json->in, &value);
	json->items_[n].name = inboxd_copy_(json->in, inboxd_text(name));
	json->value_.count++;
}

INBOXD_API inboxd_json *inboxd_new_json_(char opener, size_t n, const struct inboxd_arg_ *args)
{
	inboxd_context *in = NULL;
	if (args[0].type != INBOXD_POINTER_ || args[0].as.pointer == NULL)
		abort(); /* The first argument must be the context. */
	memcpy((void *)&in, (const void *)&args[0].as.pointer, sizeof(void *));
	inboxd_json *json = inboxd_alloc(in, sizeof *json);
	json->in = in;
	json->value_.kind = opener == '{' ? INBOXD_OWN_OBJECT : INBOXD_OWN_ARRAY;
	for (size_t i = 1; i < n; i++) {
		if (opener != '{')
			inboxd_put_(json, NULL, args[i]);
		else if (++i < n && args[i - 1].type == INBOXD_TEXT_)
			inboxd_put_(json, args[i - 1].as.text.data, args[i]);
		else
			inboxd_misuse_(in, "inboxd_object", "names and values must alternate");
	}
	return json;
}

INBOXD_API const char *inboxd_json_text(const inboxd_json *json)
{
	const char *text = json->in->host->json_text(json->in->call, &json->value_).data;
	return text != NULL ? text : "";
}

INBOXD_API int inboxd_set_result_(inboxd_context *in, struct inboxd_arg_ arg)
{
	const struct inboxd_tree value = inboxd_tree_(in, &arg);
	return inboxd_note_(in, in->host->set_result_value(in->call, &value));
}

INBOXD_API int inboxd_publish_(inboxd_context *in, const char *exchange, const char *routing_key,
	struct inboxd_arg_ body, const inboxd_json *properties)
{
	const struct inboxd_tree value = inboxd_tree_(in, &body);
	return inboxd_note_(in,
		in->host->publish_value(in->call, exchange, routing_key, &value,
			properties != NULL ? &properties->value_ : NULL));
}

/* ---- statements ------------------------------------------------------------------------------ */

/* The first argument is the statement. */
INBOXD_API int inboxd_execute_(inboxd_context *in, int32_t how, size_t n,
	const struct inboxd_arg_ *args, struct inboxd_reading *ret)
{
	struct inboxd_tree values[33];
	const char *sql = args[0].type == INBOXD_TEXT_ ? args[0].as.text.data : NULL;
	for (size_t i = 1; i < n; i++)
		values[i - 1] = inboxd_tree_(in, &args[i]);
	const int32_t result =
		in->host->execute(in->call, sql, (uint32_t)n - 1, n > 1 ? values : NULL, how, ret);
	in->has_queued_ = how == INBOXD_QUEUE;
	in->n_affected_ = (uint64_t)ret->integer;
	return inboxd_note_(in, result);
}

INBOXD_API int inboxd_send_(
	inboxd_context *in, int32_t how, size_t n, const struct inboxd_arg_ *args)
{
	struct inboxd_reading r;
	return inboxd_execute_(in, how, n, args, &r);
}

INBOXD_API inboxd_node inboxd_query_(
	inboxd_context *in, int32_t how, size_t n, const struct inboxd_arg_ *args)
{
	struct inboxd_reading r;
	(void)inboxd_execute_(in, how, n, args, &r);
	return (inboxd_node){in, r.node};
}

INBOXD_API uint64_t inboxd_affected(inboxd_context *in)
{
	if (in->has_queued_)
		inboxd_misuse_(
			in, "inboxd_affected", "inboxd_queue does not wait: use inboxd_exec");
	return in->n_affected_;
}

INBOXD_API const char *inboxd_sqlstate(inboxd_context *in)
{
	const char *sqlstate = in->host->sqlstate(in->call);
	if (sqlstate[0] != '\0')
		in->failure_ = INBOXD_DONE;
	return sqlstate;
}

INBOXD_API int inboxd_control_(inboxd_context *in, const char *verb)
{
	const char *sql = inboxd_format(in, "%s inboxd_plugin_%u", verb, in->n_savepoints_);
	return inboxd_note_(in, in->host->exec(in->call, sql, 0, NULL, NULL));
}

/* After a failure it sets none, so that its inboxd_catch cannot take that failure for its own. */
INBOXD_API void inboxd_savepoint(inboxd_context *in)
{
	in->n_savepoints_++;
	if (inboxd_failed(in) || inboxd_control_(in, "SAVEPOINT") != INBOXD_DONE)
		in->n_unset_++;
}

INBOXD_API bool inboxd_catch(inboxd_context *in, const char *sqlstate)
{
	const size_t n = sqlstate != NULL ? strlen(sqlstate) : 0;
	bool is_caught = false;
	if ((n != 2 && n != 5) || in->n_savepoints_ == 0) {
		inboxd_misuse_(in, "inboxd_catch",
			in->n_savepoints_ == 0 ? "it needs an inboxd_savepoint"
					       : "an SQLSTATE has 5 characters, and a class has 2");
		return false;
	}
	if (in->n_unset_ != 0) {
		in->n_unset_--;
	} else {
		is_caught = strncmp(in->host->sqlstate(in->call), sqlstate, n) == 0 &&
			inboxd_control_(in, "ROLLBACK TO") == INBOXD_DONE;
		if (is_caught && in->later_.how != INBOXD_NONE_)
			(void)inboxd_end_(in, in->later_);
		if (!inboxd_failed(in))
			(void)inboxd_control_(in, "RELEASE");
	}
	in->n_savepoints_--;
	return is_caught && !inboxd_failed(in);
}

/* ---- the plugin ------------------------------------------------------------------------------ */

INBOXD_API int32_t inboxd_run_(
	inboxd_callback *callback, const struct inboxd_host *host, struct inboxd_call *call)
{
	inboxd_context in = {.host = host, .call = call};
	const int result = callback != NULL ? callback(&in) : INBOXD_DONE;
	return inboxd_is_misled_(&in) ? in.failure_ : result;
}

/* The plugin's own callbacks are those of all routes that it does not name. */
INBOXD_API struct inboxd_route inboxd_route_at_(const struct inboxd_plugin *p, size_t index)
{
	const struct inboxd_route others = {
		NULL, p->handle, p->perform, p->reconcile, p->after_commit, p->collect};
	return p->routes != NULL && p->routes[index].name != NULL ? p->routes[index] : others;
}

/* Returns the callbacks that any route has.  The table stays until the process ends. */
INBOXD_API uint64_t inboxd_describe_routes_(const struct inboxd_plugin *p, struct inboxd_handler *h)
{
	size_t n = 0;
	uint64_t all = 0;
	while (inboxd_route_at_(p, n++).name != NULL)
		continue;
	struct inboxd_route_entry *table = calloc(n, sizeof *table);
	for (size_t i = 0; table != NULL && i < n; i++) {
		const struct inboxd_route r = inboxd_route_at_(p, i);
		table[i].name = r.name;
		table[i].callbacks = (r.handle != NULL ? INBOXD_HAS_HANDLE : 0u) |
			(r.perform != NULL ? INBOXD_HAS_PERFORM : 0u) |
			(r.reconcile != NULL ? INBOXD_HAS_RECONCILE : 0u) |
			(r.after_commit != NULL ? INBOXD_HAS_AFTER_COMMIT : 0u) |
			(r.collect != NULL ? INBOXD_HAS_COLLECT : 0u);
		all |= table[i].callbacks | (r.name != NULL ? INBOXD_HAS_HANDLE : 0u);
	}
	h->routes = table;
	h->flags |= n > 1 ? INBOXD_HAS_ROUTES : 0;
	return all;
}

#define INBOXD_CALLBACK_(name)                                                                    \
	static int32_t inboxd_##name##_(const struct inboxd_host *host, struct inboxd_call *call) \
	{                                                                                         \
		return inboxd_run_(inboxd_plugin_.name, host, call);                              \
	}
#define INBOXD_OF_ROUTE_(name)                                                                    \
	static int32_t inboxd_##name##_(const struct inboxd_host *host, struct inboxd_call *call) \
	{                                                                                         \
		const size_t index = inboxd_plugin_.routes != NULL ? host->route(call) : 0;       \
		return inboxd_run_(inboxd_route_at_(&inboxd_plugin_, index).name, host, call);    \
	}
#define INBOXD_OFFER_(name) h->name = inboxd_plugin_.name != NULL ? inboxd_##name##_ : NULL
#define INBOXD_OFFER_IF_(name, bit) \
	h->name = (any & INBOXD_HAS_##bit) != 0 ? inboxd_##name##_ : NULL

/* clang-format off */
#define INBOXD_PLUGIN(...) \
	static const struct inboxd_plugin inboxd_plugin_ = {__VA_ARGS__}; \
	INBOXD_CALLBACK_(check) INBOXD_CALLBACK_(open) INBOXD_CALLBACK_(handle_batch) \
	INBOXD_OF_ROUTE_(handle) INBOXD_OF_ROUTE_(perform) INBOXD_OF_ROUTE_(reconcile) \
	INBOXD_OF_ROUTE_(after_commit) INBOXD_OF_ROUTE_(collect) \
	inboxd_complete_fn *inboxd_complete_; \
	static void inboxd_close_(const struct inboxd_host *host, struct inboxd_call *call) \
	{ \
		(void)inboxd_run_(inboxd_plugin_.close, host, call); \
	} \
	extern INBOXD_EXPORT struct inboxd_handler inboxd_handler; \
	struct inboxd_handler inboxd_handler = {.abi_major = INBOXD_ABI_MAJOR, \
		.abi_minor = INBOXD_ABI_MINOR, .size = sizeof(struct inboxd_handler)}; \
	INBOXD_EXPORT void inboxd_describe(struct inboxd_handler *h); \
	void inboxd_describe(struct inboxd_handler *h) \
	{ \
		h->version = inboxd_plugin_.version; \
		h->flags = inboxd_plugin_.flags; \
		h->options = inboxd_plugin_.options; \
		h->statements = inboxd_plugin_.statements; \
		h->counters = inboxd_plugin_.counters; \
		const uint64_t any = inboxd_describe_routes_(&inboxd_plugin_, h); \
		INBOXD_OFFER_(check); INBOXD_OFFER_(open); INBOXD_OFFER_(close); \
		INBOXD_OFFER_(handle_batch); INBOXD_OFFER_IF_(handle, HANDLE); \
		INBOXD_OFFER_IF_(perform, PERFORM); INBOXD_OFFER_IF_(reconcile, RECONCILE); \
		INBOXD_OFFER_IF_(after_commit, AFTER_COMMIT); INBOXD_OFFER_IF_(collect, COLLECT); \
	}
/* clang-format on */

#endif
