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

#include <any>
#include <array>
#include <charconv>
#include <chrono>
#include <cmath>
#include <cstdlib>
#include <cxxabi.h>
#include <future>
#include <map>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <thread>
#include <type_traits>
#include <typeinfo>
#include <unwind.h>
#include <utility>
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
struct Retry : std::runtime_error { /* The message runs again, after this or the usual delay. */
	explicit Retry(const std::string &why, std::chrono::milliseconds its_delay = {})
	    : std::runtime_error(why), delay(its_delay)
	{
	}
	std::chrono::milliseconds delay;
};
struct HoldBack : Retry { /* Another system is busy.  The consumer waits, and uses no attempt. */
	using Retry::Retry;
};
struct Wait : std::runtime_error { /* The message runs again when its entity or this name wakes. */
	explicit Wait(const std::string &name = "") : std::runtime_error(name)
	{
	}
};
struct Mismatch : std::exception { /* For `dedup: own_key`: the row has other content. */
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

namespace detail
{

inline const inboxd_host *functions; /* The first callback sets it. */

inline inboxd_value lend(std::string_view s)
{
	return {s.empty() ? "" : s.data(), s.size()};
}
inline std::string_view view(inboxd_value v)
{
	return {v.data != nullptr ? v.data : "", v.size};
}

} // namespace detail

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
		return detail::view(tree_->name);
	}

	/* The member or column must be there, but may be null. */
	Node operator[](std::string_view name) const
	{
		return with(read("operator[]", INBOXD_AS_NODE, 0, detail::lend(name)).node);
	}
	/* Returns nothing if the member is missing or null. */
	std::optional<Node> find(std::string_view name) const
	{
		const Node found =
			with(read("find", INBOXD_AS_OPTIONAL, 0, detail::lend(name)).node);
		return found.is_null() ? std::nullopt : std::optional(found);
	}

	/* A column of an array, composite or JSON type is also the string that PostgreSQL prints.
	 */
	std::string_view str() const
	{
		return detail::view(read("str", INBOXD_AS_STRING).text);
	}
	std::string_view bytes() const
	{
		return detail::view(read("bytes", INBOXD_AS_BYTES).text);
	}
	/* Returns a string, a number or a bool as it is written. */
	std::string_view scalar() const
	{
		return detail::view(read("scalar", INBOXD_AS_SCALAR).text);
	}
	bool boolean() const
	{
		return read("boolean", INBOXD_AS_BOOL).integer != 0;
	}
	int64_t integer() const
	{
		return read("integer", INBOXD_AS_INT).integer;
	}
	/* With the scale 2, both 12.3 and "12.30" are 1230.  It fails rather than rounds. */
	int64_t scaled(int scale) const
	{
		return read("scaled", INBOXD_AS_SCALED, scale).integer;
	}
	double real() const
	{
		return read("real", INBOXD_AS_DOUBLE).real;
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
		return items("begin", INBOXD_AS_ARRAY).first;
	}
	Iterator end() const
	{
		return items("end", INBOXD_AS_ARRAY).last;
	}
	Range members() const
	{
		return items("members", INBOXD_AS_MAP);
	}

	/* These take an array, or a row for its columns. */
	size_t size() const
	{
		return read("size", INBOXD_AS_LIST).node->count;
	}
	Node at(size_t index) const
	{
		return with(read("at", INBOXD_AS_ITEM, static_cast<int64_t>(index)).node);
	}

      private:
	friend class Value;

	Node with(const inboxd_tree *tree) const
	{
		return {host_, call_, tree};
	}

	inboxd_reading read(
		std::string_view function, int32_t as, int64_t n = 0, inboxd_value name = {}) const
	{
		inboxd_reading r;
		const int32_t result =
			host_->read(call_, detail::lend(function), tree_, name, as, n, &r);
		if (result != INBOXD_DONE)
			throw Failed(result, "");
		return r;
	}
	Range items(std::string_view function, int32_t as) const
	{
		const inboxd_tree *all = read(function, as).node;
		return {{host_, call_, all->items}, {host_, call_, all->items + all->count}};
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

/* Decimal{1230, 2} is exactly 12.30. */
struct Decimal {
	int64_t units;
	int scale;
};

class Json;

/* A string, an integer, a double, a bool, nullptr, a std::optional, a std::vector, Bytes, a
 * Decimal, a Node or Json.  It is converted for the type of its parameter: see docs/values.md. */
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
	Value(std::string_view s) : kind_(INBOXD_OWN_TEXT), text_(s)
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
	Value(const Decimal &d)
	    : kind_(INBOXD_OWN_DECIMAL), scale_(static_cast<uint32_t>(d.scale)),
	      text_(std::to_string(d.units))
	{
	}
	Value(const Node &node) : node_(node)
	{
	}
	Value(const Json &json);
	template <class T> Value(const std::optional<T> &x) : Value(x ? Value(*x) : Value())
	{
	}
	/* A vector of bytes is a bytea, and any other is an array. */
	template <class T> Value(const std::vector<T> &all) : kind_(INBOXD_OWN_ARRAY)
	{
		if constexpr (sizeof(T) == 1 && !std::is_same_v<T, bool>)
			*this = Bytes{{reinterpret_cast<const char *>(all.data()), all.size()}};
		else
			for (const auto &item : all)
				add("", static_cast<const T &>(item));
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
	/* cppcheck-suppress-end noExplicitConstructor */
	/* NOLINTEND(*-explicit-*) */

      private:
	friend class Json;
	friend class Context;

	/* It holds the items of the trees that inboxd gets. */
	using Room = std::vector<std::vector<inboxd_tree>>;
	using Items = std::vector<Value>;

	/* A node is copied, because an array or object may outlast its callback. */
	void add(std::string_view name, Value v)
	{
		if (const std::optional<Node> node = std::exchange(v.node_, std::nullopt)) {
			const inboxd_tree *copy = node->read("Value", INBOXD_AS_COPY).node;
			v.kind_ = copy->kind;
			v.text_ = detail::view(copy->text);
		}
		v.name_ = name;
		if (items_.use_count() != 1)
			items_ = std::make_shared<Items>(items_ ? *items_ : Items());
		items_->push_back(std::move(v));
	}

	inboxd_tree tree(Room &room) const
	{
		inboxd_tree all{detail::lend(name_), {}, nullptr, scale_, kind_};
		std::vector<inboxd_tree> items;
		if (kind_ != INBOXD_IS_NULL)
			all.text = detail::lend(text_);
		if (items_) {
			items.reserve(items_->size());
			for (const Value &item : *items_)
				items.push_back(item.tree(room));
			all.count = static_cast<uint32_t>(items.size());
			all.items = room.emplace_back(std::move(items)).data();
		}
		return node_ ? *node_->tree_ : all;
	}

	uint32_t kind_ = INBOXD_IS_NULL, scale_ = 0;
	std::string name_, text_;
	std::shared_ptr<Items> items_; /* Copies share them until one is changed. */
	std::optional<Node> node_;
};

/* Json::object().set("id", id).set("lines", Json::array().push(1).push(2))
 * Like a std::vector, it keeps a copy of what it gets.  So fill an array before you set it. */
class Json
{
      public:
	static Json object()
	{
		return Json(INBOXD_OWN_OBJECT);
	}
	static Json array()
	{
		return Json(INBOXD_OWN_ARRAY);
	}

	/* A name that is set again is replaced. */
	Json &set(std::string_view name, const Value &v)
	{
		return add(INBOXD_OWN_OBJECT, name, v);
	}
	Json &push(const Value &v)
	{
		return add(INBOXD_OWN_ARRAY, "", v);
	}
	/* inboxd writes the text, so it is not available before the first callback. */
	const std::string &text() const
	{
		Value::Room room;
		const inboxd_tree tree = value_.tree(room);
		const std::unique_ptr<char, void (*)(void *)> text(detail::functions != nullptr
				? const_cast<char *>(
					  detail::functions->json_text(nullptr, &tree).data)
				: nullptr,
			std::free);
		if (!text)
			throw Reject("writing JSON: it has only UTF-8, no NaN and no infinity");
		if (text_ != text.get()) /* An earlier result may still be in use. */
			text_ = text.get();
		return text_;
	}

      private:
	friend class Value;
	explicit Json(uint32_t kind)
	{
		value_.kind_ = kind;
	}
	Json &add(uint32_t kind, std::string_view name, const Value &v)
	{
		if (value_.kind_ != kind)
			throw Reject("writing JSON: an object takes set, and an array push");
		value_.add(name, v);
		return *this;
	}
	Value value_;
	mutable std::string text_;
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

	/* These return the body as JSON, the headers, any other JSON text, and the consumer's
	 * `options`. */
	Node body() const
	{
		return checked(host->json_tree(call, inboxd_null()));
	}
	Node headers() const
	{
		return checked(host->header_tree(call));
	}
	Node parse(std::string_view json) const
	{
		return checked(host->json_tree(call, detail::lend(json)));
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

	/* Returns the message's key as the log shows it. */
	std::optional<std::string_view> key() const
	{
		return maybe(host->key(call));
	}
	/* Returns the number of this attempt, from 1. */
	uint32_t attempt() const
	{
		return host->attempt(call) + 1;
	}
	/* Returns the time until the end of `handler_timeout`. */
	std::chrono::milliseconds time_left() const
	{
		return std::chrono::milliseconds(host->time_left(call));
	}

	/* Runs a statement with values for $1, $2 and so on.  Returns the number of affected rows.
	 */
	template <class... T> uint64_t exec(const std::string &sql, const T &...values) const
	{
		return static_cast<uint64_t>(send(INBOXD_EXEC, sql, values...).integer);
	}
	/* Does not wait, which is much faster.  An error fails the message later. */
	template <class... T> void queue(const std::string &sql, const T &...values) const
	{
		send(INBOXD_QUEUE, sql, values...);
	}
	/* Returns an array of rows. */
	template <class... T> Node query(const std::string &sql, const T &...values) const
	{
		return {host, call, send(INBOXD_QUERY, sql, values...).node};
	}
	/* Returns the only row, if there is one.  Several rows fail the message. */
	template <class... T>
	std::optional<Node> query_row(const std::string &sql, const T &...values) const
	{
		const Node row(host, call, send(INBOXD_QUERY_ROW, sql, values...).node);
		return row.is_null() ? std::nullopt : std::optional(row);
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

	/* Publishes a message after the commit.  JSON gets its content type, unless the properties
	 * have one. */
	void publish(const std::string &exchange, const std::string &routing_key, const Value &body,
		const std::optional<Json> &properties = std::nullopt) const
	{
		Value::Room room;
		const Value given = properties;
		const inboxd_tree content = body.tree(room), more = given.tree(room);
		require(host->publish_value(call, exchange.c_str(), routing_key.c_str(), &content,
			properties ? &more : nullptr));
	}

	/* Stores a value with the message's key.  handle gets that of perform from result(). */
	void set_result(const Value &v) const
	{
		Value::Room room;
		const inboxd_tree tree = v.tree(room);
		require(host->set_result_value(call, &tree));
	}
	std::optional<std::string_view> result() const
	{
		return maybe(host->result(call));
	}
	/* In check: with these options there is no outside call, so only handle runs. */
	void omit_perform() const
	{
		host->omit_entry(call, "perform");
	}

	/* For `dedup: own_key`: the message's row is there already, with the same content. */
	void duplicate() const
	{
		host->duplicate(call);
	}

	/* Makes the outside call of perform or reconcile, as their last step.  With `concurrency`,
	 * `work` runs on a thread of its own, so it must not use the Context or any node.  What it
	 * returns is the result, and what it throws the outcome. */
	template <class F> void background(F work) const
	{
		const auto task = std::make_shared<std::packaged_task<Value()>>(
			[work = std::move(work)]() mutable {
				if constexpr (std::is_void_v<decltype(work())>)
					return work(), Value();
				else
					return Value(work());
			});
		auto end = std::make_unique<std::future<Value>>(task->get_future());
		require(host->is_failed(call) != 0 ? INBOXD_REJECT : INBOXD_DONE);
		inboxd_ticket *ticket = host->defer(call, end.get());
		const auto run = [task, ticket, complete = host->complete] {
			(*task)();
			complete(ticket);
		};
		if (ticket == nullptr)
			return run(), finish(*end);
		(void)end.release(); /* collect takes it. */
		try {
			std::thread(run).detach();
		} catch (const std::system_error &) {
			run();
		}
	}

	/* Keeps a value from open to close, for this consumer or route.  It must be copyable, as a
	 * std::shared_ptr is. */
	void set_state(std::any value) const
	{
		held() = std::move(value);
	}
	template <class T> T &state() const
	{
		return std::any_cast<T &>(held());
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
	friend class Plugin;

	static std::optional<std::string_view> maybe(inboxd_value v)
	{
		return v.data != nullptr ? std::optional(std::string_view(v.data, v.size))
					 : std::nullopt;
	}

	void finish(std::future<Value> &end) const
	{
		const Value result = end.get();
		if (result.kind_ != INBOXD_IS_NULL)
			set_result(result);
	}

	/* A plugin may also use the state of inboxd/handler.h, so its options tell it from others.
	 */
	std::any &held() const
	{
		static std::map<const inboxd_tree *, std::any> states;
		return states[host->option_tree(call)];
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
	inboxd_reading send(int32_t how, const std::string &sql, const T &...given) const
	{
		const std::array<Value, sizeof...(T)> values{Value(given)...};
		std::array<inboxd_tree, sizeof...(T) + 1> trees{};
		Value::Room room;
		inboxd_reading r;
		uint32_t n = 0;
		for (const Value &v : values)
			trees[n++] = v.tree(room);
		require(host->execute(call, sql.c_str(), n, trees.data(), how, &r));
		return r;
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
	if (in.host->is_failed(in.call) != 0) /* The first error decides. */
		return INBOXD_DONE;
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

inline uint64_t milliseconds(const Retry &e)
{
	return e.delay.count() > 0 ? static_cast<uint64_t>(e.delay.count()) : 0;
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
	if (functions == nullptr)
		functions = host;
	try {
		watch(callback, in);
		return INBOXD_DONE;
	} catch (const Failed &e) {
		return e.result;
	} catch (const Reject &e) {
		return host->reject(call, e.what());
	} catch (const HoldBack &e) {
		return host->hold_back(call, e.what(), milliseconds(e));
	} catch (const Retry &e) {
		return host->retry(call, e.what(), milliseconds(e));
	} catch (const Wait &e) {
		return host->wait(call, e.what());
	} catch (const Mismatch &) {
		return host->mismatch(call);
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

/* The first five are in the order of INBOXD_HAS_HANDLE and the following. */
enum Which { HANDLE, PERFORM, RECONCILE, AFTER_COMMIT, COLLECT, CHECK, OPEN, CLOSE, COUNT };
using Callbacks = std::array<Callback, COUNT>;

} // namespace detail

/* Gives a route of the configuration its own callbacks.  It needs handle or perform.  The name may
 * also be that of a consumer without routes, or CONSUMER/ROUTE. */
class Route
{
      public:
	explicit Route(const char *name, Callback handle = nullptr)
	    : name_(name), callbacks_{handle}
	{
	}
	Route &perform(Callback c)
	{
		return callbacks_[detail::PERFORM] = c, *this;
	}
	Route &reconcile(Callback c)
	{
		return callbacks_[detail::RECONCILE] = c, *this;
	}
	Route &after_commit(Callback c)
	{
		return callbacks_[detail::AFTER_COMMIT] = c, *this;
	}

      private:
	friend class Plugin;
	const char *name_;
	detail::Callbacks callbacks_;
};

/* INBOXD_PLUGIN takes one of these.  inboxd/plugin.h describes the callbacks.  All texts must be
 * literals. */
class Plugin
{
      public:
	/* Routes that the plugin does not name use its own callbacks, or are refused. */
	explicit Plugin(Callback handle = nullptr) : callbacks_{handle}
	{
	}
	Plugin &route(const Route &r)
	{
		return routes_.push_back(r), flags_ |= INBOXD_HAS_ROUTES, *this;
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
	/* Messages that only queue plain INSERTs share a transaction: see INBOXD_JOIN_INSERTS. */
	Plugin &join_inserts()
	{
		return flags_ |= INBOXD_JOIN_INSERTS, *this;
	}
	/* Allows the option `concurrency`, for a perform that uses background. */
	Plugin &concurrent()
	{
		callbacks_[detail::COLLECT] = [](Context &in) {
			using End = std::future<Value>;
			in.finish(*std::unique_ptr<End>(
				static_cast<End *>(in.host->deferred(in.call))));
		};
		return *this;
	}
	Plugin &check(Callback c)
	{
		return callbacks_[detail::CHECK] = c, *this;
	}
	Plugin &open(Callback c)
	{
		return callbacks_[detail::OPEN] = c, *this;
	}
	Plugin &close(Callback c)
	{
		return callbacks_[detail::CLOSE] = c, *this;
	}
	Plugin &perform(Callback c)
	{
		return callbacks_[detail::PERFORM] = c, *this;
	}
	Plugin &reconcile(Callback c)
	{
		return callbacks_[detail::RECONCILE] = c, *this;
	}
	Plugin &after_commit(Callback c)
	{
		return callbacks_[detail::AFTER_COMMIT] = c, *this;
	}

	void describe(inboxd_handler *h) const
	{
		Plugin &p = *(described = new Plugin(*this));
		p.options_.push_back({});
		p.statements_.push_back(nullptr);
		p.counters_.push_back({});
		p.describe_routes();
		h->routes = p.entries_.data();
		h->version = p.version_;
		h->flags = p.flags_;
		h->options = p.options_.data();
		h->statements = p.statements_.data();
		h->counters = p.counters_.data();
		h->check = p.offer<detail::CHECK>();
		h->open = p.offer<detail::OPEN>();
		h->handle = p.offer<detail::HANDLE>();
		h->perform = p.offer<detail::PERFORM>();
		h->reconcile = p.offer<detail::RECONCILE>();
		h->after_commit = p.offer<detail::AFTER_COMMIT>();
		h->collect = p.offer<detail::COLLECT>();
		h->close = [](const inboxd_host *host, inboxd_call *call) {
			if (described->callbacks_[detail::CLOSE] != nullptr)
				run<detail::CLOSE>(host, call);
			Context(host, call).held().reset();
		};
	}

      private:
	void describe_routes()
	{
		routes_.emplace_back(nullptr).callbacks_ = callbacks_;
		for (Route &r : routes_) {
			uint64_t has = 0;
			r.callbacks_[detail::COLLECT] = callbacks_[detail::COLLECT];
			for (unsigned which = detail::HANDLE; which <= detail::COLLECT; which++)
				has |= r.callbacks_[which] != nullptr ? 1u << which : 0u;
			entries_.push_back({r.name_, has});
		}
	}
	template <detail::Which which>
	static int32_t run(const inboxd_host *host, inboxd_call *call)
	{
		const std::vector<Route> &all = described->routes_;
		const Route &r = which <= detail::COLLECT && all.size() > 1 ? all[host->route(call)]
									    : all.back();
		return r.callbacks_[which] == nullptr
			? INBOXD_DONE
			: detail::run(r.callbacks_[which],
				  which == detail::PERFORM || which == detail::COLLECT, host, call);
	}
	template <detail::Which which> decltype(inboxd_handler::handle) offer() const
	{
		bool has = which == detail::HANDLE && routes_.size() > 1;
		for (const Route &r : routes_)
			has |= r.callbacks_[which] != nullptr;
		return has ? run<which> : nullptr;
	}

	static inline Plugin *described; /* It stays until the process ends. */
	const char *version_ = nullptr;
	uint64_t flags_ = 0;
	std::vector<inboxd_option> options_;
	std::vector<const char *> statements_;
	std::vector<inboxd_counter> counters_;
	std::vector<Route> routes_;
	std::vector<inboxd_route_entry> entries_;
	detail::Callbacks callbacks_;
};

} // namespace inboxd
/* NOLINTEND(misc-non-private-member-variables-in-classes) */

#pragma GCC visibility pop

#define INBOXD_PLUGIN(...)                                                          \
	INBOXD_QUIETLY_                                                             \
	extern "C" {                                                                \
	INBOXD_EXPORT struct inboxd_handler inboxd_handler = {                      \
		INBOXD_ABI_MAJOR, INBOXD_ABI_MINOR, sizeof(struct inboxd_handler)}; \
	INBOXD_EXPORT void inboxd_describe(struct inboxd_handler *h);               \
	void inboxd_describe(struct inboxd_handler *h)                              \
	{                                                                           \
		(__VA_ARGS__).describe(h);                                          \
	}                                                                           \
	}                                                                           \
	INBOXD_ALOUD_

#endif
