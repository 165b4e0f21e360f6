/* SPDX-License-Identifier: MIT */
/* Finds the consumers that a reload would leave as they are, so that its check can skip them. */
#include "check/internal.h"

#include "base/fd.h"
#include "host/load/stamp.h"
#include "stats/stats.h"

#include <fcntl.h>

static bool is_running_as(
	struct stats *running, const struct config *config, const struct config_consumer *c)
{
	const struct stats_slot *slot = stats_slot_find(running, STATS_CONSUMER, c->name, 0);
	return slot != nullptr && stats_is_alive(slot) && stats_state_is_well(stats_state(slot)) &&
		stats_get(slot, STATS_stamp) == consumer_stamp(config, c);
}

/* The password files of broker and database may have changed. */
static bool is_first_of_its_servers(const struct config *config, size_t i)
{
	const struct config_consumer *c = config->consumers[i];
	while (i-- != 0)
		if (config->consumers[i]->broker == c->broker &&
			config->consumers[i]->database == c->database)
			return false;
	return true;
}

void check_find_unchanged(const struct config *config, bool *ret)
{
	AUTO(free) char *path = xasprintf("%s/stats", config->runtime_directory);
	AUTO(fd) int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
	struct stats *running = nullptr;
	struct err ignored;
	if (fd < 0 || stats_map(fd, false, &running, &ignored) != RC_OK)
		return;
	for (size_t i = 0; i < config->n_consumers; i++)
		ret[i] = !is_first_of_its_servers(config, i) &&
			is_running_as(running, config, config->consumers[i]);
	stats_unmap(running);
}
