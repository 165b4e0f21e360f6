/* SPDX-License-Identifier: MIT */
/* Does what trip.c does. */
#include <inboxd/plugin.hpp>

using inboxd::Json;
using inboxd::Node;

static inboxd::Value native(std::string_view as, const Node &node)
{
	if (node.is_null())
		return nullptr;
	if (as == "int")
		return node.integer();
	if (as == "double")
		return node.real();
	if (as == "bool")
		return node.boolean();
	if (as == "bytes")
		return inboxd::Bytes{node.bytes()};
	return node.str();
}

static void handle(inboxd::Context &in)
{
	if (in.get("header:raw"))
		return in.queue(
			"INSERT INTO raw VALUES ($1, $2)", in.get("message_id"), in.get("body"));
	const Node body = in.body();
	const std::string_view way = body["way"].str();
	const std::string insert(body["insert"].str());
	const int64_t id = body["id"].integer();
	if (way == "queued")
		return in.queue(insert, id, body["v"]);
	if (way == "message")
		return (void)in.exec(insert, id, body["v"]);

	const Node row = in.query_row(std::string(body["select"].str()), id).value();
	if (way == "row")
		return in.publish("", "out", row);
	if (way == "member")
		return in.publish("", "out", Json::object().set("id", id).set("v", row["v"]));
	if (way == "column" || way == "jsonb")
		return in.queue(insert, id, row["v"]);

	if (way == "native")
		return in.queue(insert, id, native(body["as"].str(), row["v"]));
	Json list = Json::array();
	for (const Node item : row["v"])
		list.push(native(body["as"].str(), item));
	in.queue(insert, id, list);
}

INBOXD_PLUGIN(inboxd::Plugin(handle).publishes().join_inserts())
