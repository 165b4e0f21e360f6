/* SPDX-License-Identifier: MIT */
/* Does what items.c does. */
#include <inboxd/plugin.hpp>

using inboxd::Json;
using inboxd::Node;

static void build(inboxd::Context &in, int64_t count)
{
	Json list = Json::array();
	for (int64_t n = 0; n < count; n++)
		list.push(Json::object().set("id", n).set("name", "a pen").set("unit", "box"));
	in.set_result(Json::object().set("order", Json::object().set("lines", list)));
}

static void handle(inboxd::Context &in)
{
	const Node body = in.body();
	const std::string_view action = body["do"].str();
	const int64_t count = body["count"].integer();
	if (action == "build")
		return build(in, count);
	for (int64_t n = 0; action == "queue" && n < count; n++)
		in.queue("INSERT INTO effect VALUES ($1, $2)", "a", n);
	const Node items = action != "query"
		? body["items"]
		: in.query("SELECT n::text AS id, 'a pen' AS name, 'box' AS unit "
			   "FROM generate_series(1, $1) n",
			  count);
	size_t size = 0;
	for (const Node item : items)
		size += item["id"].str().size() + item["name"].str().size() +
			item["unit"].str().size();
	in.queue("INSERT INTO effect VALUES ('size', $1)", size);
}

INBOXD_PLUGIN(inboxd::Plugin(handle))
