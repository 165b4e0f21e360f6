/* SPDX-License-Identifier: MIT */
/* inboxd/plugin_types.h - the types and macros behind inboxd/plugin.h, which is the file to read.
 * A name that ends with an underscore is private. */
#ifndef INBOXD_PLUGIN_TYPES_H
#define INBOXD_PLUGIN_TYPES_H

#ifdef __cplusplus
#error "C++ has a header of its own: include <inboxd/plugin.hpp>"
#endif

#include <inboxd/handler.h>

#include <stdbool.h>

/* Before C23 these are of the type int, which JSON would get as 1 and 0. */
#if __STDC_VERSION__ < 202311L && defined(true)
#undef true
#undef false
#define true ((_Bool) + 1U)
#define false ((_Bool) + 0U)
#endif

#define INBOXD_API static inline __attribute__((unused))
#define INBOXD_PRINTF_(at) __attribute__((format(printf, at, (at) + 1)))

struct inboxd_ending_ {
	enum {
		INBOXD_NONE_,
		INBOXD_REJECT_,
		INBOXD_RETRY_,
		INBOXD_HOLD_BACK_,
		INBOXD_WAIT_,
		INBOXD_MISMATCH_
	} how;
	const char *reason;
	uint64_t ms;
};

/* The functions of inboxd/handler.h are called as in->host->NAME(in->call, ...). */
typedef struct inboxd_context {
	const struct inboxd_host *host;
	struct inboxd_call *call;
	uint64_t n_affected_; /* The last statement has affected so many rows. */
	int32_t failure_;     /* Holds the result of a failure whose SQLSTATE is not read yet. */
	struct inboxd_ending_ later_; /* The plugin has given this outcome during that failure. */
	bool has_queued_;             /* The last statement has no result yet. */
	unsigned n_savepoints_, n_unset_; /* So many await their inboxd_catch, and were not set. */
} inboxd_context;

typedef struct inboxd_node {
	inboxd_context *in;
	const struct inboxd_tree *tree;
} inboxd_node;

typedef struct inboxd_json {
	inboxd_context *in;
	struct inboxd_tree value_, *items_;
} inboxd_json;

/* ---- typed arguments ------------------------------------------------------------------------- */

struct inboxd_arg_ {
	enum {
		INBOXD_TEXT_,
		INBOXD_INT_,
		INBOXD_UINT_,
		INBOXD_FLOAT_,
		INBOXD_DOUBLE_,
		INBOXD_BOOL_,
		INBOXD_NODE_,
		INBOXD_JSON_,
		INBOXD_POINTER_,
	} type;
	union {
		struct inboxd_value text;
		long long integer;
		unsigned long long natural;
		double real;
		const struct inboxd_tree *tree;
		const inboxd_json *json;
		const void *pointer;
	} as;
};

#define INBOXD_MAKER_(name, parameter, type_, member, value)           \
	INBOXD_API struct inboxd_arg_ inboxd_of_##name##_(parameter) { \
		struct inboxd_arg_ arg = {type_, {.member = (value)}}; \
		return arg;                                            \
	}
INBOXD_MAKER_(string, const char *x, INBOXD_TEXT_, text, inboxd_text(x))
INBOXD_MAKER_(value, struct inboxd_value x, INBOXD_TEXT_, text, x)
INBOXD_MAKER_(int, long long x, INBOXD_INT_, integer, x)
INBOXD_MAKER_(uint, unsigned long long x, INBOXD_UINT_, natural, x)
INBOXD_MAKER_(float, float x, INBOXD_FLOAT_, real, (double)x)
INBOXD_MAKER_(double, double x, INBOXD_DOUBLE_, real, x)
INBOXD_MAKER_(bool, bool x, INBOXD_BOOL_, integer, x)
INBOXD_MAKER_(node, inboxd_node x, INBOXD_NODE_, tree, x.tree)
INBOXD_MAKER_(json, const inboxd_json *x, INBOXD_JSON_, json, x)
INBOXD_MAKER_(pointer, const void *x, INBOXD_POINTER_, pointer, x)

/* Any other type does not compile. */
/* clang-format off */
#define INBOXD_ARG_(x) _Generic((x), \
	char *: inboxd_of_string_, const char *: inboxd_of_string_, \
	struct inboxd_value: inboxd_of_value_, \
	signed char: inboxd_of_int_, short: inboxd_of_int_, int: inboxd_of_int_, \
	long: inboxd_of_int_, long long: inboxd_of_int_, \
	unsigned char: inboxd_of_uint_, unsigned short: inboxd_of_uint_, unsigned: inboxd_of_uint_, \
	unsigned long: inboxd_of_uint_, unsigned long long: inboxd_of_uint_, \
	float: inboxd_of_float_, double: inboxd_of_double_, bool: inboxd_of_bool_, \
	inboxd_node: inboxd_of_node_, \
	inboxd_json *: inboxd_of_json_, const inboxd_json *: inboxd_of_json_, \
	void *: inboxd_of_pointer_, inboxd_context *: inboxd_of_pointer_)(x)

#define INBOXD_COUNT_(...) INBOXD_PICK_(__VA_ARGS__, \
	33, 32, 31, 30, 29, 28, 27, 26, 25, 24, 23, 22, 21, 20, 19, 18, 17, \
	16, 15, 14, 13, 12, 11, 10, 9, 8, 7, 6, 5, 4, 3, 2, 1, 0)
#define INBOXD_PICK_(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u, v, w, x, y, z, \
	aa, ab, ac, ad, ae, af, ag, count, ...) count
/* clang-format on */

#define INBOXD_JOIN_(a, n, b) a##n##b
#define INBOXD_MAP_(n, ...) INBOXD_JOIN_(INBOXD_MAP_, n, _)(__VA_ARGS__)
#define INBOXD_MAP_1_(a) INBOXD_ARG_(a)
#define INBOXD_MAP_2_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_1_(__VA_ARGS__)
#define INBOXD_MAP_3_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_2_(__VA_ARGS__)
#define INBOXD_MAP_4_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_3_(__VA_ARGS__)
#define INBOXD_MAP_5_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_4_(__VA_ARGS__)
#define INBOXD_MAP_6_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_5_(__VA_ARGS__)
#define INBOXD_MAP_7_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_6_(__VA_ARGS__)
#define INBOXD_MAP_8_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_7_(__VA_ARGS__)
#define INBOXD_MAP_9_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_8_(__VA_ARGS__)
#define INBOXD_MAP_10_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_9_(__VA_ARGS__)
#define INBOXD_MAP_11_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_10_(__VA_ARGS__)
#define INBOXD_MAP_12_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_11_(__VA_ARGS__)
#define INBOXD_MAP_13_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_12_(__VA_ARGS__)
#define INBOXD_MAP_14_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_13_(__VA_ARGS__)
#define INBOXD_MAP_15_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_14_(__VA_ARGS__)
#define INBOXD_MAP_16_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_15_(__VA_ARGS__)
#define INBOXD_MAP_17_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_16_(__VA_ARGS__)
#define INBOXD_MAP_18_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_17_(__VA_ARGS__)
#define INBOXD_MAP_19_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_18_(__VA_ARGS__)
#define INBOXD_MAP_20_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_19_(__VA_ARGS__)
#define INBOXD_MAP_21_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_20_(__VA_ARGS__)
#define INBOXD_MAP_22_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_21_(__VA_ARGS__)
#define INBOXD_MAP_23_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_22_(__VA_ARGS__)
#define INBOXD_MAP_24_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_23_(__VA_ARGS__)
#define INBOXD_MAP_25_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_24_(__VA_ARGS__)
#define INBOXD_MAP_26_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_25_(__VA_ARGS__)
#define INBOXD_MAP_27_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_26_(__VA_ARGS__)
#define INBOXD_MAP_28_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_27_(__VA_ARGS__)
#define INBOXD_MAP_29_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_28_(__VA_ARGS__)
#define INBOXD_MAP_30_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_29_(__VA_ARGS__)
#define INBOXD_MAP_31_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_30_(__VA_ARGS__)
#define INBOXD_MAP_32_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_31_(__VA_ARGS__)
#define INBOXD_MAP_33_(a, ...) INBOXD_ARG_(a), INBOXD_MAP_32_(__VA_ARGS__)

/* Expands to the number of the arguments, and an array of them. */
#define INBOXD_ARGS_(...)                      \
	INBOXD_COUNT_(__VA_ARGS__),            \
		((const struct inboxd_arg_[]){ \
			INBOXD_MAP_(INBOXD_COUNT_(__VA_ARGS__), __VA_ARGS__)})

/* ---- loops ----------------------------------------------------------------------------------- */

struct inboxd_loop_ {
	inboxd_node node;
	const struct inboxd_tree *end;
};

/* NOLINTBEGIN(bugprone-macro-parentheses): item is the name of a variable. */
#define INBOXD_LOOP_(item, first)                                                         \
	for (struct inboxd_loop_ item##_loop_ = (first); item##_loop_.end != NULL;        \
		item##_loop_.end = NULL)                                                  \
		for (inboxd_node item = item##_loop_.node; item.tree != item##_loop_.end; \
			item.tree = ++item##_loop_.node.tree)
/* NOLINTEND(bugprone-macro-parentheses) */

#endif
