/* SPDX-License-Identifier: MIT */
/*
 * inboxd/plugin.hpp - write a plugin for inboxd in C++17.  `inboxctl init c++` starts a project.
 *
 *     static void handle(inboxd::Context &in)
 *     {
 *             const inboxd::Node order = in.body();
 *             in.exec("INSERT INTO orders VALUES ($1, $2)", order["id"].str(), order["total"]);
 *     }
 *     INBOXD_PLUGIN(inboxd::Plugin(handle).version("1"))
 *
 * A callback that returns commits.  A missing value or a failed statement throws Failed, and the
 * message has then failed even if that is caught.  Throw Reject or Retry to give a reason.  Any
 * other exception fails the attempt with its backtrace, and the message is retried.
 *
 * Nodes and views are valid until the callback returns.  Use a Context only on its thread.
 */
#ifndef INBOXD_PLUGIN_HPP
#define INBOXD_PLUGIN_HPP

#include <inboxd/handler.h>

#include <array>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <cxxabi.h>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <type_traits>
#include <typeinfo>
#include <unwind.h>
#include <vector>

#pragma GCC visibility push(hidden)

/* NOLINTBEGIN(misc-non-private-member-variables-in-classes) */
namespace inboxd
{

/* ---- outcomes -------------------------------------------------------------------------------- */

/* The reasons are logged, so put no personal data into them. */
struct Reject : std::runtime_error { /* The message is parked for a person. */
	using std::runtime_error::runtime_error;
};
struct Retry : std::runtime_error { /* The message runs again later. */
	using std::runtime_error::runtime_error;
};
struct Unknown : std::runtime_error { /* In perform: the effect may have happened. */
	using std::runtime_error::runtime_error;
};
struct Again : std::exception { /* In reconcile: the effect has not happened. */
};

/* inboxd knows the reason already.  what() is the SQLSTATE of a failed statement, or "". */
struct Failed : std::runtime_error {
	Failed(int32_t code, const char *state) : std::runtime_error(state), result(code)
	{
	}
	std::string_view sqlstate() const
	{
		return what();
	}
	int32_t result;
};

/* ---- reading: JSON, rows and options are all trees of nodes ---------------------------------- */

/* The kind is INBOXD_IS_NULL, _BOOL, _NUMBER, _STRING, _ARRAY, _OBJECT, _RECORD or _BYTES.  A
 * function that finds another kind than it needs fails the message. */
class Node
{
      public:
	Node(const inboxd_host *host, inboxd_call *call, const inboxd_tree *tree)
	    : host_(host), call_(call), tree_(tree)
	{
	}

	int kind() const
	{
		return static_cast<int>(tree_->kind);
	}
	bool is_null() const
	{
		return kind() == INBOXD_IS_NULL;
	}
	std::string_view name() const
	{
		return view(tree_->name);
	}

	/* The member or column must be there, but may be null. */
	Node operator[](std::string_view name) const
	{
		const inboxd_tree *found = search("operator[]", name);
		return found != nullptr ? with(found)
					: refuse("operator[]", std::string(name).c_str(), nullptr);
	}

	/* Returns nothing if the member is missing or null. */
	std::optional<Node> find(std::string_view name) const
	{
		const inboxd_tree *found = is_null() ? nullptr : search("find", name);
		if (found == nullptr && kind() == INBOXD_IS_RECORD)
			refuse("find", std::string(name).c_str(), nullptr);
		if (found == nullptr || found->kind == INBOXD_IS_NULL)
			return std::nullopt;
		return with(found);
	}

	std::string_view str() const
	{
		return text("str", 1U << INBOXD_IS_STRING, "a string");
	}
	std::string_view bytes() const
	{
		return text("bytes", 1U << INBOXD_IS_STRING | 1U << INBOXD_IS_BYTES,
			"a string or bytes");
	}
	/* Returns a string, a number or a bool as it is written. */
	std::string_view scalar() const
	{
		return text("scalar",
			1U << INBOXD_IS_STRING | 1U << INBOXD_IS_NUMBER | 1U << INBOXD_IS_BOOL,
			"a single value");
	}
	bool boolean() const
	{
		return text("boolean", 1U << INBOXD_IS_BOOL, "true or false") == "true";
	}

	int64_t integer() const
	{
		std::string_view digits = text("integer", 1U << INBOXD_IS_NUMBER, "a number");
		const size_t point = digits.find('.');
		int64_t n = 0;
		if (point != digits.npos && digits.find_first_not_of('0', point + 1) == digits.npos)
			digits = digits.substr(0, point);
		if (!parse(digits, n))
			refuse("integer", nullptr, "a whole number of 64 bits");
		return n;
	}

	double real() const
	{
		double x = 0;
		if (!parse(text("real", 1U << INBOXD_IS_NUMBER, "a number"), x))
			refuse("real", nullptr, "one that a double can hold");
		return x;
	}

	class Iterator
	{
	      public:
		Iterator(const inboxd_host *host, inboxd_call *call, const inboxd_tree *at)
		    : host_(host), call_(call), at_(at)
		{
		}
		Node operator*() const
		{
			return {host_, call_, at_};
		}
		Iterator &operator++()
		{
			at_++;
			return *this;
		}
		bool operator!=(const Iterator &other) const
		{
			return at_ != other.at_;
		}

	      private:
		const inboxd_host *host_;
		inboxd_call *call_;
		const inboxd_tree *at_;
	};

	struct Range {
		Iterator first, last;
		Iterator begin() const
		{
			return first;
		}
		Iterator end() const
		{
			return last;
		}
	};

	/* A range-based for loops over an array or over rows, and with members() over an object. */
	Iterator begin() const
	{
		return items("begin", kind() == INBOXD_IS_ARRAY, "an array").first;
	}
	Iterator end() const
	{
		return items("end", kind() == INBOXD_IS_ARRAY, "an array").last;
	}
	Range members() const
	{
		return items("members", is_map(), "an object");
	}

	/* These take an array, or a row for its columns. */
	size_t size() const
	{
		items("size", kind() == INBOXD_IS_ARRAY || kind() == INBOXD_IS_RECORD, "an array");
		return tree_->count;
	}
	Node at(size_t index) const
	{
		return index < size() ? with(tree_->items + index)
				      : refuse("at", std::to_string(index).c_str(), nullptr);
	}

      private:
	friend class Value;

	static std::string_view view(inboxd_value v)
	{
		return {v.data != nullptr ? v.data : "", v.size};
	}
	Node with(const inboxd_tree *tree) const
	{
		return {host_, call_, tree};
	}

	template <class T> static bool parse(std::string_view text, T &ret)
	{
		const auto [end, error] =
			std::from_chars(text.data(), text.data() + text.size(), ret);
		return error == std::errc() && end == text.data() + text.size();
	}

	[[noreturn]] Node refuse(const char *function, const char *name, const char *wanted) const
	{
		host_->unexpected(call_, function, tree_, name, wanted);
		throw Failed(INBOXD_REJECT, "");
	}

	/* PHP writes an empty object as []. */
	bool is_map() const
	{
		return kind() == INBOXD_IS_OBJECT || kind() == INBOXD_IS_RECORD ||
			(kind() == INBOXD_IS_ARRAY && tree_->count == 0 &&
				tree_->text.data != nullptr);
	}

	const inboxd_tree *search(const char *function, std::string_view name) const
	{
		if (!is_map())
			refuse(function, nullptr, "an object or a row");
		for (uint32_t i = tree_->count; i-- != 0;)
			if (view(tree_->items[i].name) == name)
				return &tree_->items[i];
		return nullptr;
	}

	std::string_view text(const char *function, unsigned kinds, const char *wanted) const
	{
		if ((kinds >> tree_->kind & 1U) == 0)
			refuse(function, nullptr, wanted);
		return view(tree_->text);
	}

	Range items(const char *function, bool is_right, const char *wanted) const
	{
		if (!is_right)
			refuse(function, nullptr, wanted);
		return {{host_, call_, tree_->items}, {host_, call_, tree_->items + tree_->count}};
	}

	const inboxd_host *host_;
	inboxd_call *call_;
	const inboxd_tree *tree_;
};

/* ---- values for statements, JSON and messages ------------------------------------------------ */

/* Marks bytes for a bytea. */
struct Bytes {
	std::string_view data;
};

class Json;

/* A string, an integer, a double, a bool, nullptr, a std::optional, Bytes, a Node or Json. */
class Value
{
      public:
	/* NOLINTBEGIN(*-explicit-*) */
	/* cppcheck-suppress-begin noExplicitConstructor */
	Value(std::nullptr_t = nullptr)
	{
	}
	Value(std::nullopt_t /*unused*/)
	{
	}
	Value(std::string_view s) : kind_(INBOXD_IS_STRING), text_(s)
	{
	}
	Value(const std::string &s) : Value(std::string_view(s))
	{
	}
	Value(const char *s) : Value(s != nullptr ? Value(std::string_view(s)) : Value())
	{
	}
	Value(const Bytes &b) : kind_(INBOXD_IS_BYTES), text_(b.data)
	{
	}
	Value(const Json &json);
	template <class T> Value(const std::optional<T> &x) : Value(x ? Value(*x) : Value())
	{
	}

	template <class T,
		std::enable_if_t<std::is_arithmetic_v<T> && !std::is_same_v<T, char>, int> = 0>
	Value(T x)
	{
		if constexpr (std::is_same_v<T, bool>) {
			kind_ = INBOXD_IS_BOOL;
			text_ = x ? "true" : "false";
		} else {
			std::array<char, 64> room{};
			kind_ = INBOXD_IS_NUMBER;
			text_.assign(room.data(),
				std::to_chars(room.data(), room.data() + room.size(), x).ptr);
		}
	}

	Value(const Node &node) : kind_(node.kind()), text_(Node::view(node.tree_->text))
	{
		if (kind_ == INBOXD_IS_INVALID)
			node.refuse("Value", nullptr, "a value that JSON has");
		if (!is_json())
			return;
		const bool is_array = kind_ == INBOXD_IS_ARRAY;
		text_ = is_array ? "[]" : "{}";
		for (uint32_t i = 0; i < node.tree_->count; i++) {
			const Node item = node.with(node.tree_->items + i);
			add(is_array ? std::nullopt : std::optional(item.name()), item);
		}
	}
	/* cppcheck-suppress-end noExplicitConstructor */
	/* NOLINTEND(*-explicit-*) */

      private:
	friend class Json;
	friend class Context;

	bool is_json() const
	{
		return kind_ >= INBOXD_IS_ARRAY && kind_ <= INBOXD_IS_RECORD;
	}

	static bool is_utf8(std::string_view s)
	{
		for (size_t i = 0; i < s.size();) {
			const auto first = static_cast<unsigned char>(s[i++]);
			const unsigned more = first < 0x80 ? 0
				: first < 0xe0             ? 1
				: first < 0xf0             ? 2
							   : 3;
			uint32_t c = first & (0x3fU >> more);
			for (unsigned k = 0; k < more; k++, i++) {
				if (i == s.size() || (s[i] & 0xc0) != 0x80)
					return false;
				c = c << 6 | (static_cast<unsigned char>(s[i]) & 0x3fU);
			}
			if (more != 0 &&
				(first < 0xc2 || first > 0xf4 ||
					c < (more == 2                  ? 0x800U
							    : more == 3 ? 0x10000U
									: 0) ||
					c > 0x10ffff || (c >= 0xd800 && c <= 0xdfff)))
				return false;
		}
		return true;
	}

	void quote(std::string_view s)
	{
		if (!is_utf8(s))
			throw Reject("writing JSON: a string is not UTF-8");
		text_ += '"';
		for (const char c : s) {
			if (c == '"' || c == '\\')
				text_ += {'\\', c};
			else if (static_cast<unsigned char>(c) < ' ')
				text_ += {'\\', 'u', '0', '0', "01"[c / 16],
					"0123456789abcdef"[c % 16]};
			else
				text_ += c;
		}
		text_ += '"';
	}

	void add(std::optional<std::string_view> name, const Value &v)
	{
		const char closer = text_.back();
		if (name.has_value() != (closer == '}'))
			throw Reject("writing JSON: an object takes set, and an array push");
		if (v.kind_ == INBOXD_IS_BYTES ||
			(v.kind_ == INBOXD_IS_NUMBER &&
				(v.text_.back() < '0' || v.text_.back() > '9')))
			throw Reject("writing JSON: it has no bytes, no NaN and no infinity");
		text_.back() = ',';
		if (text_.size() == 2)
			text_.pop_back();
		if (name) {
			quote(*name);
			text_ += ':';
		}
		if (v.kind_ == INBOXD_IS_STRING)
			quote(v.text_);
		else
			text_ += v.kind_ == INBOXD_IS_NULL ? "null" : v.text_;
		text_ += closer;
	}

	int kind_ = INBOXD_IS_NULL;
	std::string text_;
};

/* Json::object().set("id", id).set("lines", Json::array().push(1).push(2)) */
class Json
{
      public:
	static Json object()
	{
		return {INBOXD_IS_OBJECT, "{}"};
	}
	static Json array()
	{
		return {INBOXD_IS_ARRAY, "[]"};
	}

	Json &set(std::string_view name, const Value &v)
	{
		value_.add(name, v);
		return *this;
	}
	Json &push(const Value &v)
	{
		value_.add(std::nullopt, v);
		return *this;
	}
	const std::string &text() const
	{
		return value_.text_;
	}

      private:
	friend class Value;
	Json(int kind, const char *text) : value_(text)
	{
		value_.kind_ = kind;
	}
	Value value_;
};

inline Value::Value(const Json &json) : Value(json.value_)
{
}

/* ---- what a callback gets -------------------------------------------------------------------- */

class Context
{
      public:
	Context(const inboxd_host *h, inboxd_call *c) : host(h), call(c)
	{
	}

	/* These return the body as JSON, any other JSON text, and the consumer's `options`. */
	Node body() const
	{
		return checked(host->json_tree(call, inboxd_null()));
	}
	Node parse(std::string_view json) const
	{
		return checked(host->json_tree(call, value(json)));
	}
	Node options() const
	{
		return {host, call, host->option_tree(call)};
	}

	/* Returns a value by its source: "message_id", "header:tenant", "body" and so on. */
	std::optional<std::string_view> get(const std::string &source) const
	{
		const inboxd_value v = host->get(call, source.c_str());
		require(v.data == nullptr && host->is_failed(call) != 0 ? INBOXD_REJECT
									: INBOXD_DONE);
		return maybe(v);
	}

	/* Runs a statement with values for $1, $2 and so on.  Returns the number of affected rows.
	 */
	template <class... T> uint64_t exec(const std::string &sql, const T &...values) const
	{
		return host->rows_affected(send(true, sql, values...));
	}
	/* Does not wait, which is much faster.  An error fails the message later. */
	template <class... T> void queue(const std::string &sql, const T &...values) const
	{
		send(false, sql, values...);
	}
	/* Returns an array of rows. */
	template <class... T> Node query(const std::string &sql, const T &...values) const
	{
		return {host, call, host->rows_tree(call, send(true, sql, values...))};
	}
	/* Returns the only row, if there is one.  Several rows fail the message. */
	template <class... T>
	std::optional<Node> query_row(const std::string &sql, const T &...values) const
	{
		const Node rows = query(sql, values...);
		if (rows.size() > 1)
			misuse("query_row: the statement has returned " +
				std::to_string(rows.size()) + " rows");
		return rows.size() == 1 ? std::optional(rows.at(0)) : std::nullopt;
	}

	/* Runs `work` behind a savepoint.  If a statement of it fails with an SQLSTATE that begins
	 * with this text, it rolls back to there and returns true. */
	template <class F> bool catching(std::string_view sqlstate, const F &work)
	{
		if (sqlstate.size() != 2 && sqlstate.size() != 5)
			misuse("catching: an SQLSTATE has 5 characters, and a class has 2");
		const std::string name = "inboxd_plugin_" + std::to_string(++savepoints_);
		bool is_caught = false;
		exec("SAVEPOINT " + name);
		try {
			work();
		} catch (const Failed &e) {
			is_caught = e.sqlstate().substr(0, sqlstate.size()) == sqlstate;
			if (is_caught)
				exec("ROLLBACK TO " + name);
			if (host->is_failed(call) != 0)
				throw;
		}
		exec("RELEASE " + name);
		savepoints_--;
		return is_caught;
	}

	/* Publishes a message after the commit.  JSON gets its content type, unless there are
	 * properties. */
	void publish(const std::string &exchange, const std::string &routing_key, const Value &body,
		const std::optional<Json> &properties = std::nullopt) const
	{
		const char *plain =
			body.is_json() ? R"({"content_type": "application/json"})" : nullptr;
		require(host->publish(call, exchange.c_str(), routing_key.c_str(), value(body),
			properties ? properties->text().c_str() : plain, nullptr));
	}

	/* Stores a value with the message's key.  handle gets that of perform from result(). */
	void set_result(const Value &v) const
	{
		require(host->set_result(call, v.text_.data(), v.text_.size(),
			v.is_json() ? "application/json" : "text/plain"));
	}
	std::optional<std::string_view> result() const
	{
		return maybe(host->result(call));
	}

	/* Returns a key for another system, which is the same in all attempts. */
	std::string_view idempotency_key(const char *step = nullptr) const
	{
		const inboxd_value key = host->idempotency_key(call, step);
		if (key.data == nullptr)
			misuse("idempotency_key: there is no message with a key here");
		return {key.data, key.size};
	}

	/* The level is INBOXD_LOG_ERROR, _WARNING, _INFO or _DEBUG. */
	void log(int level, const std::string &text) const
	{
		host->log(call, level, text.c_str());
	}
	/* Adds n to the metric inboxd_plugin_NAME_total, once for each attempt. */
	void count(const char *name, uint64_t n = 1) const
	{
		host->count(call, name, n);
	}

	/* The functions of inboxd/handler.h are called as in.host->NAME(in.call, ...). */
	const inboxd_host *const host;
	inboxd_call *const call;

      private:
	static inboxd_value value(std::string_view s)
	{
		return {s.empty() ? "" : s.data(), s.size()};
	}
	static std::optional<std::string_view> maybe(inboxd_value v)
	{
		return v.data != nullptr ? std::optional(std::string_view(v.data, v.size))
					 : std::nullopt;
	}

	inboxd_value value(const Value &v) const
	{
		const inboxd_value text = value(std::string_view(v.text_));
		return v.kind_ == INBOXD_IS_NULL     ? inboxd_null()
			: v.kind_ == INBOXD_IS_BYTES ? host->bytea(call, text)
						     : text;
	}

	void require(int32_t result) const
	{
		if (result != INBOXD_DONE)
			throw Failed(result, host->sqlstate(call));
	}
	void misuse(const std::string &what) const
	{
		require(host->misuse(call, what.c_str()));
	}

	Node checked(const inboxd_tree *tree) const
	{
		require(host->is_failed(call) != 0 ? INBOXD_REJECT : INBOXD_DONE);
		return {host, call, tree};
	}

	template <class... T>
	inboxd_rows *send(bool waits, const std::string &sql, const T &...given) const
	{
		const std::array<Value, sizeof...(T)> values{Value(given)...};
		std::array<inboxd_value, sizeof...(T) + 1> args{};
		inboxd_rows *rows = nullptr;
		uint32_t n = 0;
		for (const Value &v : values)
			args[n++] = value(v);
		require(waits ? host->exec(call, sql.c_str(), n, args.data(), &rows)
			      : host->queue(call, sql.c_str(), n, args.data()));
		return rows;
	}

	unsigned savepoints_ = 0;
};

/* ---- the plugin ------------------------------------------------------------------------------ */

using Callback = void (*)(Context &in);

/* Option("limit", INBOXD_NUMBER, "the largest total").range(1, 100).otherwise("10") */
struct Option : inboxd_option {
	/* cppcheck-suppress uninitDerivedMemberVar */
	Option(const char *its_name, uint32_t its_type, const char *its_help)
	    : inboxd_option{its_name, its_type, 0, 0, 0, nullptr, nullptr, its_help, nullptr}
	{
	}
	Option &required()
	{
		return flags |= INBOXD_REQUIRED, *this;
	}
	Option &list()
	{
		return flags |= INBOXD_LIST, *this;
	}
	Option &range(uint64_t least, uint64_t most)
	{
		return min = least, max = most, *this;
	}
	Option &otherwise(const char *text)
	{
		return def = text, *this;
	}
};

namespace detail
{

inline thread_local Context *running;

/* The unwinder asks each frame whether it catches, before it removes any.  So an exception that
 * reaches this function's frame still has its stack. */
extern "C" __attribute__((used)) inline _Unwind_Reason_Code inboxd_note_exception(int /*version*/,
	_Unwind_Action actions, uint64_t /*kind*/, _Unwind_Exception * /*exception*/,
	_Unwind_Context * /*frame*/)
{
	if ((actions & _UA_SEARCH_PHASE) != 0 && running != nullptr &&
		running->host->is_failed(running->call) == 0)
		running->host->backtrace(running->call);
	return _URC_CONTINUE_UNWIND;
}

__attribute__((noinline)) inline void watch(Callback callback, Context &in)
{
#if defined(__GCC_HAVE_DWARF2_CFI_ASM) && (defined(__x86_64__) || defined(__aarch64__))
	__asm__ volatile(".cfi_personality 0x1b, inboxd_note_exception");
#endif
	callback(in);
	__asm__ volatile(""); /* A tail call would leave no frame. */
}

/* The text of an exception may quote the message, so it is stored and not logged. */
inline int32_t fail(const Context &in, const char *what, bool is_perform)
{
	const std::type_info *type = abi::__cxa_current_exception_type();
	const std::unique_ptr<char, void (*)(void *)> name(type != nullptr
			? abi::__cxa_demangle(type->name(), nullptr, nullptr, nullptr)
			: nullptr,
		std::free);
	const std::string reason =
		std::string("uncaught exception ") + (name ? name.get() : "of another language");
	in.host->attach(in.call, "error", inboxd_text(what));
	return is_perform ? in.host->unknown(in.call, reason.c_str())
			  : in.host->retry(in.call, reason.c_str(), 0);
}

inline int32_t run(
	Callback callback, bool is_perform, const inboxd_host *host, inboxd_call *call) noexcept
{
	Context in(host, call);
	struct Scope {
		~Scope()
		{
			running = nullptr;
		}
	} const scope;
	/* cppcheck-suppress danglingLifetime */
	running = &in;
	try {
		watch(callback, in);
		return INBOXD_DONE;
	} catch (const Failed &e) {
		return e.result;
	} catch (const Reject &e) {
		return host->reject(call, e.what());
	} catch (const Retry &e) {
		return host->retry(call, e.what(), 0);
	} catch (const Unknown &e) {
		return host->unknown(call, e.what());
	} catch (const Again &) {
		return host->again(call);
	} catch (const std::exception &e) {
		return fail(in, e.what(), is_perform);
	} catch (...) {
		return fail(in, "", is_perform);
	}
}

inline int32_t too_old(const inboxd_host *host, inboxd_call *call)
{
	return host->bad_option(call, "", "this plugin needs inboxd 0.4 or later");
}

} // namespace detail

/* INBOXD_PLUGIN takes one of these.  inboxd/plugin.h describes the callbacks.  All texts must be
 * literals. */
class Plugin
{
      public:
	explicit Plugin(Callback handle)
	{
		callbacks_[HANDLE] = handle;
	}
	Plugin &version(const char *text)
	{
		return version_ = text, *this;
	}
	Plugin &option(const inboxd_option &o)
	{
		return options_.push_back(o), *this;
	}
	Plugin &statement(const char *sql)
	{
		return statements_.push_back(sql), *this;
	}
	Plugin &counter(const char *name, const char *help)
	{
		return counters_.push_back({name, help}), *this;
	}
	Plugin &publishes()
	{
		return flags_ |= INBOXD_PUBLISHES, *this;
	}
	Plugin &check(Callback c)
	{
		return callbacks_[CHECK] = c, *this;
	}
	Plugin &open(Callback c)
	{
		return callbacks_[OPEN] = c, *this;
	}
	Plugin &close(Callback c)
	{
		return callbacks_[CLOSE] = c, *this;
	}
	Plugin &perform(Callback c)
	{
		return callbacks_[PERFORM] = c, *this;
	}
	Plugin &reconcile(Callback c)
	{
		return callbacks_[RECONCILE] = c, *this;
	}
	Plugin &after_commit(Callback c)
	{
		return callbacks_[AFTER_COMMIT] = c, *this;
	}

	void describe(inboxd_handler *h) const
	{
		Plugin &p = *(described = new Plugin(*this));
		p.options_.push_back({});
		p.statements_.push_back(nullptr);
		p.counters_.push_back({});
		h->version = p.version_;
		h->flags = p.flags_;
		h->options = p.options_.data();
		h->statements = p.statements_.data();
		h->counters = p.counters_.data();
		h->check = offer<CHECK>();
		h->open = offer<OPEN>();
		h->handle = offer<HANDLE>();
		h->perform = offer<PERFORM>();
		h->reconcile = offer<RECONCILE>();
		h->after_commit = offer<AFTER_COMMIT>();
		if (callbacks_[CLOSE] != nullptr)
			h->close = [](const inboxd_host *host, inboxd_call *call) {
				run<CLOSE>(host, call);
			};
	}

      private:
	enum Which { CHECK, OPEN, HANDLE, PERFORM, RECONCILE, AFTER_COMMIT, CLOSE, COUNT };

	template <Which which> static int32_t run(const inboxd_host *host, inboxd_call *call)
	{
		return detail::run(described->callbacks_[which], which == PERFORM, host, call);
	}
	template <Which which> decltype(inboxd_handler::handle) offer() const
	{
		return callbacks_[which] != nullptr ? run<which> : nullptr;
	}

	static inline Plugin *described; /* It stays until the process ends. */
	const char *version_ = nullptr;
	uint64_t flags_ = 0;
	std::vector<inboxd_option> options_;
	std::vector<const char *> statements_;
	std::vector<inboxd_counter> counters_;
	std::array<Callback, COUNT> callbacks_{};
};

} // namespace inboxd
/* NOLINTEND(misc-non-private-member-variables-in-classes) */

#pragma GCC visibility pop

#define INBOXD_PLUGIN(...)                                                                        \
	INBOXD_QUIETLY                                                                            \
	extern "C" {                                                                              \
	INBOXD_EXPORT struct inboxd_handler inboxd_handler = {INBOXD_ABI_MAJOR, INBOXD_ABI_MINOR, \
		sizeof(struct inboxd_handler), nullptr, 0, inboxd::detail::too_old, nullptr,      \
		inboxd::detail::too_old};                                                         \
	INBOXD_EXPORT void inboxd_describe(struct inboxd_handler *h);                             \
	void inboxd_describe(struct inboxd_handler *h)                                            \
	{                                                                                         \
		(__VA_ARGS__).describe(h);                                                        \
	}                                                                                         \
	}                                                                                         \
	INBOXD_ALOUD

#endif
