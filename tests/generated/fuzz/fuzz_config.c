/* SPDX-License-Identifier: MIT */
/* A configuration as anybody may write it: it is refused with an error, or what it says, printed and read
 * again, prints the same. */
#include "fuzz.h"

#include "config/config.h"
#include "config/mask.h"

/* The check refuses such a URI.  Once it is masked, its parameters may be readable. */
static bool has_unreadable_parameters(const struct config *c)
{
	for (size_t i = 0; i < c->n_brokers; i++)
		for (size_t k = 0; k < c->brokers[i]->uris.n; k++)
			if (strchr(c->brokers[i]->uris.items[k], '?') != NULL)
				return true;
	return false;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	AUTO(buf) struct buf errors = {0};
	AUTO(buf) struct buf once = {0};
	AUTO(buf) struct buf twice = {0};
	struct config *c = config_parse("fuzz.yaml", bytes_of(data, size), &errors);
	if (c == NULL) {
		assert(errors.size > 0);
		return 0;
	}
	assert(errors.size == 0);
	config_print(c, CONFIG_FOR_PEOPLE, NULL, &once);
	struct config *again = config_parse("printed.yaml", buf_bytes(&once), &errors);
	if (again != NULL)
		config_print(again, CONFIG_FOR_PEOPLE, NULL, &twice);
	/* An alias of a hidden value is masked wherever it stands, also in place of a number. */
	assert(bytes_equal(buf_bytes(&once), buf_bytes(&twice)) || has_unreadable_parameters(c) ||
		(memchr(data, '*', size) != NULL && strstr(buf_str(&once), MASK) != NULL));
	config_free(again);
	config_free(c);
	return 0;
}
