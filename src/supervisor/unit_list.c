/* SPDX-License-Identifier: MIT */
/* Lists the units that the supervisor starts, and whose processes `inboxd --check` counts. */
#include "supervisor/unit_list.h"

#include "base/fd.h"
#include "publisher/publisher.h"

bool unit_list_each(const struct config *config, unit_list_take_fn *take, void *arg)
{
	bool is_fine = config->web.listen == NULL || take(arg, "web", "", NULL);
	if (is_fine && config->traces.enabled)
		is_fine = take(arg, "tracer", "", NULL);
	for (size_t i = 0; is_fine && i < config->n_databases; i++)
		is_fine = config_is_for_page_only(config, config->databases[i]) ||
			(take(arg, "janitor", config->databases[i]->name, NULL) &&
				take(arg, "observer", config->databases[i]->name, NULL));
	for (size_t i = 0; is_fine && i < config->n_consumers; i++)
		is_fine = take(arg, "consumer", config->consumers[i]->name, config->consumers[i]);
	for (size_t i = 0; is_fine && i < config->n_brokers * config->n_databases; i++) {
		const struct config_broker *broker = config->brokers[i / config->n_databases];
		const struct config_database *database = config->databases[i % config->n_databases];
		AUTO(free) char *name = xasprintf("%s/%s", broker->name, database->name);
		is_fine = !publisher_is_wanted(config, broker, database) ||
			take(arg, "publisher", name, NULL);
	}
	return is_fine;
}

static bool count(
	void *n, const char *role, const char *name, const struct config_consumer *consumer)
{
	(void)role;
	(void)name;
	*(size_t *)n += 1 + (consumer != NULL ? config_least_workers(consumer) : 0);
	return true;
}

size_t unit_list_count_processes(const struct config *config)
{
	size_t n = 1;
	(void)unit_list_each(config, count, &n);
	return n;
}
