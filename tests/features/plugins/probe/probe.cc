/* SPDX-License-Identifier: MIT */
/* Does what probe.c does. */
#include <inboxd/plugin.hpp>

#include <cstdio>

using inboxd::Context;
using inboxd::Json;
using inboxd::Node;

static Json of(const inboxd::Value &value)
{
	return Json::array().push(value);
}

static Json types(const Context &in, Node v)
{
	const Node row =
		in.query_row("SELECT $1::text t, $2::bigint i, $3::float8 d, $4::boolean b, "
			     "$5::text n, $6::bytea y, $7::bytea e, $8::jsonb::text j",
			  "ä'\"", INT64_MIN, 0.1, true, nullptr, inboxd::Bytes{{"\0\1\377", 3}},
			  inboxd::Bytes{}, v)
			.value();
	return of(row["t"].str())
		.push(row["i"].integer())
		.push(row["d"].real())
		.push(row["b"].boolean())
		.push(row.find("n").has_value())
		.push(row["y"].bytes().size())
		.push(row.find("e").has_value())
		.push(row["j"].str());
}

static Json columns(const Context &in, std::string_view what, Node v)
{
	const Node row =
		in.query_row(R"(SELECT ARRAY['a', 'b c'] AS tags, '{"n": [7]}'::jsonb AS doc)")
			.value();
	if (what == "columns")
		return of(row["tags"].at(1).str()).push(row["doc"]["n"]);
	return of(row["tags"].str())
		.push(in.parse(row["doc"].str()))
		.push(in.query_row(
			"SELECT $1::jsonb AS j, $2::bytea AS y, jsonb_array_elements_text($3) AS e",
			Json::array().push(1).text(), "\\x41", v));
}

static Json reading(std::string_view what, Node v)
{
	Json all = Json::array();
	int64_t sum = 0;
	if (what == "string")
		return of(v.str()); /* at: string */
	if (what == "int")
		return of(v.integer());
	if (what == "double")
		return of(v.real());
	if (what == "bool")
		return of(v.boolean());
	if (what == "scalar")
		return of(v.scalar());
	if (what == "member")
		return of(v["n"]);
	if (what == "has")
		return of(v.find("n").has_value());
	if (what == "item")
		return of(v.at(2));
	if (what == "names") {
		for (const Node member : v.members())
			all.push(member.name());
		return all;
	}
	if (what == "sum") {
		for (const Node line : v)
			sum += line["n"].integer();
		return of(sum);
	}
	return of(v);
}

static Json answer(Context &in, std::string_view what, const Node &v)
{
	const auto insert = [&] { in.exec("INSERT INTO seen VALUES ($1)", v); };
	if (what == "types")
		return types(in, v);
	if (what == "scaled")
		return of(v.scaled(2));
	if (what == "decimal") {
		const inboxd::Decimal money{v.integer(), 2};
		return of(money).push(in.query_row("SELECT $1::numeric::text AS t", money));
	}
	if (what == "any")
		return of(in.query_row("SELECT 1 = ANY ($1) AS a, 'x' = ANY ($2) AS b", v,
			std::vector<std::string>{"y", "x"}));
	if (what == "twice")
		return of(Json::object().set("a", 1).set("b", 2).set("a", 3));
	if (what == "facts")
		return of(in.key())
			.push(in.attempt())
			.push(in.time_left().count() > 0)
			.push(in.headers())
			.push(in.state<int>());
	if (what == "columns" || what == "as_text")
		return columns(in, what, v);
	if (what == "catch")
		return of(in.catching("23505", insert));
	if (what == "catch_queued")
		return of(
			in.catching("23505", [&] { in.queue("INSERT INTO seen VALUES ($1)", v); }));
	if (what == "ignore") {
		try {
			insert();
		} catch (const inboxd::Failed &) {
			return of(nullptr);
		}
	}
	if (what == "too_few")
		in.queue("SELECT $1::integer, $2::integer", 1);
	if (what == "too_many")
		in.exec("SELECT $1::integer", 1, 2);
	if (what == "column")
		return of(in.query_row("SELECT 1 AS a").value().find("b").has_value());
	if (what == "row")
		return of(in.query_row("SELECT generate_series(1, $1) AS a", v));
	if (what == "get")
		return of(in.get(std::string(v.str())));
	if (what == "option")
		return of(in.options()[v.str()]);
	return reading(what, v);
}

static void handle(Context &in)
{
	const std::string_view what = in.body()["do"].str();
	const Node v = in.body()["v"];
	if (what == "publish")
		return in.publish("", "out", Json::object().set("v", v));
	if (what == "reject")
		throw inboxd::Reject("no 1");
	if (what == "retry")
		throw inboxd::Retry("not yet 2");
	if (what == "retry_in")
		throw inboxd::Retry("in an hour", std::chrono::hours(1));
	if (what == "wait")
		throw inboxd::Wait("order 17");
	if (what == "hold_back")
		throw inboxd::HoldBack("busy", std::chrono::hours(1));
	if (what == "duplicate")
		return in.duplicate();
	if (what == "mismatch")
		throw inboxd::Mismatch();
	if (what == "misled") {
		try {
			in.exec("SELECT 1 / 0");
		} catch (const inboxd::Failed &) {
			throw std::logic_error("no such row");
		}
	}
	if (what == "count")
		in.count(std::string(v.str()).c_str(), 2);
	if (what == "print" || what == "fault")
		(void)std::printf("first line\nsecond line\n");
	if (what == "throw")
		throw std::runtime_error(std::string(v.str())); /* at: throw */
	if (what == "fault")
		*static_cast<volatile int *>(in.host->state(in.call)) = 1; /* at: fault */
	for (volatile bool spins = what == "spin"; spins;) {               /* at: spin */
	}
	in.set_result(answer(in, what, v));
}

INBOXD_PLUGIN(inboxd::Plugin(handle)
		.version("1.2")
		.open([](Context &in) { in.set_state(42); })
		.option(inboxd::Option("limit", INBOXD_NUMBER, "a number")
				.range(0, 100)
				.otherwise("7"))
		.option(inboxd::Option("token", INBOXD_SECRET, "a secret"))
		.statement("INSERT INTO seen VALUES ($1)")
		.counter("things", "Counts things.")
		.publishes())
