/* SPDX-License-Identifier: MIT */
/* Does what calls.c does. */
#include <inboxd/plugin.hpp>

#include <filesystem>
#include <fstream>

static void perform(inboxd::Context &in)
{
	const inboxd::Node body = in.body();
	in.background([gate = std::string(body["gate"].str()), end = std::string(body["end"].str()),
			      n = body["n"].integer()] {
		std::ofstream(gate + "." + std::to_string(n)).close();
		while (!std::filesystem::exists(gate))
			std::this_thread::sleep_for(std::chrono::milliseconds(10));
		if (end == "reject")
			throw inboxd::Reject("refused");
		if (end == "unknown")
			throw inboxd::Unknown("no answer");
		return n;
	});
}

static void handle(inboxd::Context &in)
{
	in.queue("INSERT INTO booked VALUES ($1, $2)", in.key(), in.result());
}

INBOXD_PLUGIN(inboxd::Plugin(handle).perform(perform).concurrent())
