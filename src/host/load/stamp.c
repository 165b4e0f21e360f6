/* SPDX-License-Identifier: MIT */
/* The stamp is a cryptographic hash, because the options have passwords. */
#include "host/load/stamp.h"

#include "base/fd.h"
#include "base/hash.h"
#include "host/load/loader.h"

#include <string.h>

static void add_file(const struct config *config, const char *handler, struct buf *out)
{
	struct handler_file file = {};
	struct err ignored;
	(void)!handler_find(&config->handler_directories, handler, &file, &ignored);
	const uint64_t facts[] = {file.st.st_ino, (uint64_t)file.st.st_size,
		(uint64_t)file.st.st_ctim.tv_sec, (uint64_t)file.st.st_ctim.tv_nsec};
	buf_add(out, facts, sizeof facts);
}

uint64_t consumer_stamp(const struct config *config, const struct config_consumer *c)
{
	AUTO(buf) struct buf all = {};
	uint8_t hash[HASH_SIZE];
	uint64_t stamp;
	config_print(config, CONFIG_FOR_CONSUMER, c->name, &all);
	config_print(config, CONFIG_FOR_WORKER, c->name, &all);
	for (size_t i = 0; i < c->n_routes; i++)
		if (c->routes[i]->owns_file)
			add_file(config, c->routes[i]->handler, &all);
	hash_sha256(buf_bytes(&all), hash);
	explicit_bzero(all.data, all.size);
	memcpy(&stamp, hash, sizeof stamp);
	return stamp | 1;
}
