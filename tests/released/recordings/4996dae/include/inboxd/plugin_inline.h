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

/* If the failure is caught, the plugin's own reason holds after all. */
INBOXD_API int inboxd_end_(inboxd_context *in, int32_t result, const char *reason)
{
	const bool is_misled = inboxd_is_misled_(in);
	in->later_reason_ = is_misled ? reason : NULL;
	in->later_result_ = result;
	return is_misled                  ? in->failure_
		: result == INBOXD_REJECT ? in->host->reject(in->call, reason)
					  : in->host->retry(in->call, reason, 0);
}

INBOXD_API int inboxd_reject(inboxd_context *in, const char *format, ...)
{
	INBOXD_FORMAT_(text, in, format);
	return inboxd_end_(in, INBOXD_REJECT, text);
}

INBOXD_API int inboxd_retry(inboxd_context *in, const char *format, ...)
{
	INBOXD_FORMAT_(text, in, format);
	return inboxd_end_(in, INBOXD_RETRY, text);
}

INBOXD_API int inboxd_unknown(inboxd_context *in, const char *format, ...)
{
	INBOXD_FORMAT_(text, in, format);
	return in->host->unknown(in->call, text);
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

INBOXD_API inboxd_node inboxd_node_(inboxd_context *in, const struct inboxd_tree *tree)
{
	static const struct inboxd_tree nothing = {{NULL, 0}, {NULL, 0}, NULL, 0, INBOXD_IS_NULL};
	const inboxd_node node = {in, tree != NULL ? tree : &nothing};
	return node;
}

INBOXD_API inboxd_node inboxd_body(inboxd_context *in)
{
	return inboxd_node_(in, in->host->json_tree(in->call, inboxd_null()));
}

INBOXD_API inboxd_node inboxd_parse(inboxd_context *in, const char *json)
{
	return inboxd_node_(
		in, in->host->json_tree(in->call, inboxd_text(json != NULL ? json : "")));
}

INBOXD_API inboxd_node inboxd_options(inboxd_context *in)
{
	return inboxd_node_(in, in->host->option_tree(in->call));
}

INBOXD_API int inboxd_kind(inboxd_node node)
{
	return (int)node.tree->kind;
}

INBOXD_API inboxd_node inboxd_refuse_(
	inboxd_node node, const char *function, const char *name, const char *wanted)
{
	node.in->host->unexpected(node.in->call, function, node.tree, name, wanted);
	return inboxd_node_(node.in, NULL);
}

/* PHP writes an empty object as []. */
INBOXD_API bool inboxd_is_map_(const struct inboxd_tree *tree)
{
	return tree->kind == INBOXD_IS_OBJECT || tree->kind == INBOXD_IS_RECORD ||
		(tree->kind == INBOXD_IS_ARRAY && tree->count == 0 && tree->text.data != NULL);
}

INBOXD_API inboxd_node inboxd_find_(
	inboxd_node node, const char *function, const char *name, bool is_optional)
{
	static const struct inboxd_tree absent = {{"", 0}, {NULL, 0}, NULL, 0, INBOXD_IS_NULL};
	const struct inboxd_tree *tree = node.tree;
	if (name == NULL || (is_optional && tree->kind == INBOXD_IS_NULL))
		return node;
	if (!inboxd_is_map_(tree))
		return inboxd_refuse_(node, function, NULL, "an object or a row");
	const size_t size = strlen(name);
	for (uint32_t i = tree->count; i-- != 0;)
		if (tree->items[i].name.size == size &&
			memcmp(tree->items[i].name.data, name, size) == 0)
			return inboxd_node_(node.in, &tree->items[i]);
	if (is_optional && tree->kind != INBOXD_IS_RECORD)
		return inboxd_node_(node.in, &absent);
	return inboxd_refuse_(node, function, name, NULL);
}

INBOXD_API inboxd_node inboxd_member(inboxd_node node, const char *name)
{
	return inboxd_find_(node, "inboxd_member", name, false);
}

INBOXD_API inboxd_node inboxd_optional(inboxd_node node, const char *name)
{
	return inboxd_find_(node, "inboxd_optional", name, true);
}

INBOXD_API bool inboxd_has(inboxd_node node, const char *name)
{
	return inboxd_find_(node, "inboxd_has", name, true).tree->kind != INBOXD_IS_NULL;
}

/* Returns the text of a node whose kind has a bit in `kinds`, or else fails the message. */
INBOXD_API struct inboxd_value inboxd_text_of_(
	inboxd_node node, const char *function, unsigned kinds, const char *wanted)
{
	if ((kinds >> node.tree->kind & 1U) != 0)
		return node.tree->text;
	(void)inboxd_refuse_(node, function, NULL, wanted);
	return inboxd_text("");
}

INBOXD_API const char *inboxd_c_string_(
	inboxd_node node, const char *function, unsigned kinds, const char *wanted)
{
	const struct inboxd_value text = inboxd_text_of_(node, function, kinds, wanted);
	if (strlen(text.data) == text.size)
		return text.data;
	(void)inboxd_refuse_(node, function, NULL, "a string without NUL");
	return "";
}

INBOXD_API const char *inboxd_string(inboxd_node node, const char *name)
{
	node = inboxd_find_(node, "inboxd_string", name, false);
	return inboxd_c_string_(node, "inboxd_string", 1U << INBOXD_IS_STRING, "a string");
}

INBOXD_API const char *inboxd_scalar(inboxd_node node, const char *name)
{
	return inboxd_c_string_(inboxd_find_(node, "inboxd_scalar", name, false), "inboxd_scalar",
		1U << INBOXD_IS_STRING | 1U << INBOXD_IS_NUMBER | 1U << INBOXD_IS_BOOL,
		"a single value");
}

INBOXD_API struct inboxd_value inboxd_bytes(inboxd_node node, const char *name)
{
	return inboxd_text_of_(inboxd_find_(node, "inboxd_bytes", name, false), "inboxd_bytes",
		1U << INBOXD_IS_STRING | 1U << INBOXD_IS_BYTES, "a string or bytes");
}

INBOXD_API bool inboxd_bool(inboxd_node node, const char *name)
{
	node = inboxd_find_(node, "inboxd_bool", name, false);
	return *inboxd_text_of_(node, "inboxd_bool", 1U << INBOXD_IS_BOOL, "true or false").data ==
		't';
}

INBOXD_API int64_t inboxd_int(inboxd_node node, const char *name)
{
	node = inboxd_find_(node, "inboxd_int", name, false);
	const char *p =
		inboxd_text_of_(node, "inboxd_int", 1U << INBOXD_IS_NUMBER, "a number").data;
	const bool is_negative = *p == '-';
	const char *digits = p += is_negative;
	uint64_t n = 0;
	for (; *p >= '0' && *p <= '9'; p++)
		n = n * 10 + (uint64_t)(*p - '0');
	const bool fits = p - digits <= 19 && n <= (uint64_t)INT64_MAX + is_negative;
	if (*p == '.')
		p += 1 + strspn(p + 1, "0");
	if (*p == '\0' && fits)
		return is_negative ? (int64_t)(0 - n) : (int64_t)n;
	(void)inboxd_refuse_(node, "inboxd_int", NULL, "a whole number of 64 bits");
	return 0;
}

/* The plugin may have set a locale with a decimal comma. */
INBOXD_API double inboxd_double(inboxd_node node, const char *name)
{
	node = inboxd_find_(node, "inboxd_double", name, false);
	const char *text =
		inboxd_text_of_(node, "inboxd_double", 1U << INBOXD_IS_NUMBER, "a number").data;
	char *end = NULL;
	const double x = strtod(text, &end);
	if (*end != '.')
		return x;
	return strtod(inboxd_format(node.in, "%.*s%s%s", (int)(end - text), text,
			      localeconv()->decimal_point, end + 1),
		NULL);
}

INBOXD_API bool inboxd_is_list_(inboxd_node node, const char *function)
{
	if (node.tree->kind == INBOXD_IS_ARRAY || node.tree->kind == INBOXD_IS_RECORD)
		return true;
	(void)inboxd_refuse_(node, function, NULL, "an array");
	return false;
}

INBOXD_API size_t inboxd_length(inboxd_node array)
{
	return inboxd_is_list_(array, "inboxd_length") ? array.tree->count : 0;
}

INBOXD_API inboxd_node inboxd_item(inboxd_node array, size_t index)
{
	if (inboxd_is_list_(array, "inboxd_item") && index < array.tree->count)
		return inboxd_node_(array.in, &array.tree->items[index]);
	return inboxd_refuse_(array, "inboxd_item", inboxd_format(array.in, "%zu", index), NULL);
}

INBOXD_API struct inboxd_loop_ inboxd_first_(inboxd_node node, int kind)
{
	struct inboxd_loop_ loop = {{node.in, node.tree->items}, NULL};
	if (kind == INBOXD_IS_ARRAY && inboxd_kind(node) != kind)
		(void)inboxd_refuse_(node, "INBOXD_EACH", NULL, "an array");
	else if (kind != INBOXD_IS_ARRAY && !inboxd_is_map_(node.tree))
		(void)inboxd_refuse_(node, "INBOXD_EACH_MEMBER", NULL, "an object");
	else if (node.tree->count != 0)
		loop.end = node.tree->items + node.tree->count;
	return loop;
}

INBOXD_API const char *inboxd_name(inboxd_node member)
{
	const struct inboxd_value name = member.tree->name;
	if (name.data != NULL && strlen(name.data) == name.size)
		return name.data;
	(void)inboxd_refuse_(member, "inboxd_name", NULL, "a member with a name without NUL");
	return "";
}

/* ---- numbers as text ------------------------------------------------------------------------- */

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

/* ---- writing JSON ---------------------------------------------------------------------------- */

INBOXD_API void inboxd_write_(inboxd_json *json, const char *text, size_t size)
{
	if (json->size + size >= json->room) {
		json->room = 2 * (json->size + size) + 64;
		char *larger = inboxd_alloc(json->in, json->room);
		json->text = json->size != 0 ? memcpy(larger, json->text, json->size) : larger;
	}
	memcpy(json->text + json->size, text, size);
	json->size += size;
	json->text[json->size] = '\0';
}

/* Returns the number of bytes of the character at p, or 0 if it is not UTF-8. */
INBOXD_API size_t inboxd_character_(const unsigned char *p, size_t left)
{
	const size_t n = *p < 0x80 ? 1
		: *p < 0xc2        ? 0
		: *p < 0xe0        ? 2
		: *p < 0xf0        ? 3
		: *p < 0xf5        ? 4
				   : 0;
	for (size_t i = 1; i < n; i++)
		if (i >= left || (p[i] & 0xc0) != 0x80)
			return 0;
	if (n > 2 &&
		((*p == 0xe0 && p[1] < 0xa0) || (*p == 0xed && p[1] > 0x9f) ||
			(*p == 0xf0 && p[1] < 0x90) || (*p == 0xf4 && p[1] > 0x8f)))
		return 0;
	return n;
}

INBOXD_API void inboxd_write_string_(inboxd_json *json, struct inboxd_value text)
{
	inboxd_write_(json, "\"", 1);
	for (size_t i = 0, n; i < text.size; i += n) {
		const unsigned char *p = (const unsigned char *)text.data + i;
		char escape[8] = {'\\', (char)*p};
		n = inboxd_character_(p, text.size - i);
		if (n == 0) {
			inboxd_misuse_(json->in, "writing JSON", "a string is not UTF-8");
			break;
		}
		if (*p < ' ')
			(void)snprintf(escape, sizeof escape, "\\u%04x", (unsigned)*p);
		if (*p < ' ' || *p == '"' || *p == '\\')
			inboxd_write_(json, escape, strlen(escape));
		else
			inboxd_write_(json, text.data + i, n);
	}
	inboxd_write_(json, "\"", 1);
}

INBOXD_API void inboxd_write_number_(inboxd_json *json, struct inboxd_value text)
{
	if (text.data[text.size - 1] < '0' || text.data[text.size - 1] > '9')
		inboxd_misuse_(json->in, "writing JSON", "it has no NaN and no infinity");
	inboxd_write_(json, text.data, text.size);
}

INBOXD_API void inboxd_write_tree_(inboxd_json *json, const struct inboxd_tree *tree)
{
	const bool is_array = tree->kind == INBOXD_IS_ARRAY;
	if (tree->kind == INBOXD_IS_BYTES || tree->kind == INBOXD_IS_INVALID) {
		(void)inboxd_refuse_(inboxd_node_(json->in, tree), "writing JSON", NULL,
			"a value that JSON has");
	} else if (tree->kind == INBOXD_IS_NULL) {
		inboxd_write_(json, "null", 4);
	} else if (tree->kind == INBOXD_IS_STRING) {
		inboxd_write_string_(json, tree->text);
	} else if (tree->kind == INBOXD_IS_NUMBER) {
		inboxd_write_number_(json, tree->text);
	} else if (tree->kind == INBOXD_IS_BOOL) {
		inboxd_write_(json, tree->text.data, tree->text.size);
	} else {
		inboxd_write_(json, is_array ? "[" : "{", 1);
		for (uint32_t i = 0; i < tree->count; i++) {
			inboxd_write_(json, ",", i != 0);
			if (!is_array)
				inboxd_write_string_(json, tree->items[i].name);
			inboxd_write_(json, ":", !is_array);
			inboxd_write_tree_(json, &tree->items[i]);
		}
		inboxd_write_(json, is_array ? "]" : "}", 1);
	}
}

/* ---- arguments as values --------------------------------------------------------------------- */

INBOXD_API struct inboxd_value inboxd_bytea(inboxd_context *in, const void *data, size_t size)
{
	const struct inboxd_value bytes = {size != 0 ? data : "", size};
	if (bytes.data == NULL)
		inboxd_misuse_(in, "inboxd_bytea", "data is NULL, but size is not 0");
	return in->host->bytea(in->call, bytes);
}

INBOXD_API struct inboxd_value inboxd_tree_value_(
	inboxd_context *in, const struct inboxd_tree *tree)
{
	inboxd_json json = {in, NULL, 0, 0};
	if (tree->kind == INBOXD_IS_BYTES)
		return inboxd_bytea(in, tree->text.data, tree->text.size);
	if (tree->kind != INBOXD_IS_INVALID && tree->text.data != NULL)
		return tree->text;
	inboxd_write_tree_(&json, tree);
	const struct inboxd_value value = {json.text, json.size};
	return value;
}

INBOXD_API struct inboxd_value inboxd_other_value_(
	inboxd_context *in, const struct inboxd_arg_ *arg)
{
	if (arg->type == INBOXD_INT_ && arg->as.integer < 0)
		return inboxd_digits_(in, 0 - arg->as.natural, true);
	if (arg->type == INBOXD_INT_ || arg->type == INBOXD_UINT_)
		return inboxd_digits_(in, arg->as.natural, false);
	if (arg->type == INBOXD_FLOAT_ || arg->type == INBOXD_DOUBLE_)
		return inboxd_real_(in, arg->as.real, arg->type == INBOXD_FLOAT_);
	if (arg->type == INBOXD_BOOL_)
		return inboxd_text(arg->as.integer != 0 ? "true" : "false");
	if (arg->type == INBOXD_NODE_)
		return inboxd_tree_value_(in, arg->as.tree);
	if (arg->type == INBOXD_JSON_ && arg->as.json != NULL)
		return inboxd_text(arg->as.json->text);
	if (arg->as.pointer != NULL)
		inboxd_misuse_(
			in, "a value", "a void pointer must be NULL; for bytes, use inboxd_bytea");
	return inboxd_null();
}

INBOXD_API struct inboxd_value inboxd_value_(inboxd_context *in, const struct inboxd_arg_ *arg)
{
	if (arg->type == INBOXD_TEXT_)
		return arg->as.text;
	if (arg->type == INBOXD_NODE_ && arg->as.tree->kind <= INBOXD_IS_STRING)
		return arg->as.tree->text;
	return inboxd_other_value_(in, arg);
}

INBOXD_API void inboxd_write_arg_(inboxd_json *json, const struct inboxd_arg_ *arg)
{
	if (arg->type == INBOXD_NODE_) {
		inboxd_write_tree_(json, arg->as.tree);
		return;
	}
	const struct inboxd_value value = inboxd_value_(json->in, arg);
	if (value.data == NULL)
		inboxd_write_(json, "null", 4);
	else if (arg->type == INBOXD_TEXT_)
		inboxd_write_string_(json, value);
	else if (arg->type == INBOXD_FLOAT_ || arg->type == INBOXD_DOUBLE_)
		inboxd_write_number_(json, value);
	else
		inboxd_write_(json, value.data, value.size);
}

INBOXD_API void inboxd_put_(inboxd_json *json, const char *name, struct inboxd_arg_ value)
{
	const bool is_object = json->text[0] == '{';
	if (is_object != (name != NULL) || (value.type == INBOXD_JSON_ && value.as.json == json)) {
		inboxd_misuse_(json->in, "writing JSON",
			"an object takes a name and another value, and an array only such a value");
		return;
	}
	json->size--;
	inboxd_write_(json, ",", json->size > 1);
	if (is_object)
		inboxd_write_string_(json, inboxd_text(name));
	inboxd_write_(json, ":", is_object);
	inboxd_write_arg_(json, &value);
	inboxd_write_(json, is_object ? "}" : "]", 1);
}

INBOXD_API inboxd_json *inboxd_new_json_(char opener, size_t n, const struct inboxd_arg_ *args)
{
	inboxd_context *in = NULL;
	if (args[0].type != INBOXD_POINTER_ || args[0].as.pointer == NULL)
		abort(); /* The first argument must be the context. */
	memcpy((void *)&in, (const void *)&args[0].as.pointer, sizeof(void *));
	inboxd_json *json = inboxd_alloc(in, sizeof *json);
	json->in = in;
	inboxd_write_(json, opener == '{' ? "{}" : "[]", 2);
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
	return json->text;
}

INBOXD_API bool inboxd_is_json_(const struct inboxd_arg_ *arg)
{
	return arg->type == INBOXD_JSON_ ||
		(arg->type == INBOXD_NODE_ && arg->as.tree->kind >= INBOXD_IS_ARRAY &&
			arg->as.tree->kind <= INBOXD_IS_RECORD);
}

INBOXD_API int inboxd_set_result_(inboxd_context *in, struct inboxd_arg_ arg)
{
	const struct inboxd_value value = inboxd_value_(in, &arg);
	return inboxd_note_(in,
		in->host->set_result(in->call, value.data, value.size,
			inboxd_is_json_(&arg) ? "application/json" : "text/plain"));
}

INBOXD_API int inboxd_publish_(inboxd_context *in, const char *exchange, const char *routing_key,
	struct inboxd_arg_ body, const inboxd_json *properties)
{
	const char *plain =
		inboxd_is_json_(&body) ? "{\"content_type\": \"application/json\"}" : NULL;
	return inboxd_note_(in,
		in->host->publish(in->call, exchange, routing_key, inboxd_value_(in, &body),
			properties != NULL ? properties->text : plain, NULL));
}

/* ---- statements ------------------------------------------------------------------------------ */

/* The first argument is the statement. */
INBOXD_API int inboxd_send_(
	inboxd_context *in, size_t n, const struct inboxd_arg_ *args, bool waits)
{
	struct inboxd_value values[33];
	const char *sql = args[0].type == INBOXD_TEXT_ ? args[0].as.text.data : NULL;
	for (size_t i = 1; i < n; i++)
		values[i - 1] = inboxd_value_(in, &args[i]);
	const struct inboxd_value *given = n > 1 ? values : NULL;
	in->has_queued_ = !waits;
	if (!waits)
		return inboxd_note_(in, in->host->queue(in->call, sql, (uint32_t)n - 1, given));
	in->rows_ = NULL;
	return inboxd_note_(in, in->host->exec(in->call, sql, (uint32_t)n - 1, given, &in->rows_));
}

INBOXD_API int inboxd_exec_(inboxd_context *in, size_t n, const struct inboxd_arg_ *args)
{
	return inboxd_send_(in, n, args, true);
}

INBOXD_API int inboxd_queue_(inboxd_context *in, size_t n, const struct inboxd_arg_ *args)
{
	return inboxd_send_(in, n, args, false);
}

INBOXD_API inboxd_node inboxd_query_(inboxd_context *in, size_t n, const struct inboxd_arg_ *args)
{
	(void)inboxd_send_(in, n, args, true);
	return inboxd_node_(in, in->host->rows_tree(in->call, in->rows_));
}

INBOXD_API inboxd_node inboxd_only_row_(inboxd_node rows)
{
	if (rows.tree->count > 1)
		inboxd_misuse_(rows.in, "inboxd_query_row",
			inboxd_format(rows.in, "the statement has returned %u rows",
				(unsigned)rows.tree->count));
	return inboxd_node_(rows.in, rows.tree->count == 1 ? rows.tree->items : NULL);
}

INBOXD_API uint64_t inboxd_affected(inboxd_context *in)
{
	if (in->has_queued_)
		inboxd_misuse_(
			in, "inboxd_affected", "inboxd_queue does not wait: use inboxd_exec");
	return in->host->rows_affected(in->rows_);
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
		if (is_caught && in->later_reason_ != NULL)
			(void)inboxd_end_(in, in->later_result_, in->later_reason_);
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

/* An inboxd that does not call inboxd_describe finds only this. */
INBOXD_API int32_t inboxd_too_old_(const struct inboxd_host *host, struct inboxd_call *call)
{
	return host->bad_option(call, "", "this plugin needs inboxd 0.4 or later");
}

#define INBOXD_CALLBACK_(name)                                                                    \
	static int32_t inboxd_##name##_(const struct inboxd_host *host, struct inboxd_call *call) \
	{                                                                                         \
		return inboxd_run_(inboxd_plugin_.name, host, call);                              \
	}
#define INBOXD_OFFER_(name) h->name = inboxd_plugin_.name != NULL ? inboxd_##name##_ : NULL

/* clang-format off */
#define INBOXD_PLUGIN(...) \
	static const struct inboxd_plugin inboxd_plugin_ = {__VA_ARGS__}; \
	INBOXD_CALLBACK_(check) INBOXD_CALLBACK_(open) INBOXD_CALLBACK_(handle) \
	INBOXD_CALLBACK_(handle_batch) INBOXD_CALLBACK_(after_commit) INBOXD_CALLBACK_(perform) \
	INBOXD_CALLBACK_(reconcile) \
	static void inboxd_close_(const struct inboxd_host *host, struct inboxd_call *call) \
	{ \
		(void)inboxd_run_(inboxd_plugin_.close, host, call); \
	} \
	extern INBOXD_EXPORT struct inboxd_handler inboxd_handler; \
	struct inboxd_handler inboxd_handler = {.abi_major = INBOXD_ABI_MAJOR, \
		.abi_minor = INBOXD_ABI_MINOR, .size = sizeof(struct inboxd_handler), \
		.check = inboxd_too_old_, .handle = inboxd_too_old_}; \
	INBOXD_EXPORT void inboxd_describe(struct inboxd_handler *h); \
	void inboxd_describe(struct inboxd_handler *h) \
	{ \
		static const struct inboxd_option none[] = {{.name = NULL}}; \
		h->version = inboxd_plugin_.version; \
		h->flags = inboxd_plugin_.flags; \
		h->options = inboxd_plugin_.options != NULL ? inboxd_plugin_.options : none; \
		h->statements = inboxd_plugin_.statements; \
		h->counters = inboxd_plugin_.counters; \
		INBOXD_OFFER_(check); INBOXD_OFFER_(open); INBOXD_OFFER_(handle); \
		INBOXD_OFFER_(handle_batch); INBOXD_OFFER_(after_commit); INBOXD_OFFER_(perform); \
		INBOXD_OFFER_(reconcile); INBOXD_OFFER_(close); \
	}
/* clang-format on */

#endif
