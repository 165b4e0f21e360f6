/* SPDX-License-Identifier: MIT */
/* Keeps what plugins count until the end of the transaction, because a batch may run again. */
#include "host/internal.h"

#include "base/fd.h"

enum { COUNTERS_MAX = 32, COUNTER_NAME_MAX = 63 };

struct count {
	const struct inboxd_counter *counter;
	size_t index; /* The index is that of the call. */
	uint64_t n;
};

bool counters_check(struct host *h, struct buf *errors)
{
	const struct inboxd_counter *all = h->plugin->handler->counters;
	for (size_t i = 0; all != NULL && all[i].name != NULL; i++) {
		const size_t n = strspn(all[i].name, "abcdefghijklmnopqrstuvwxyz0123456789_");
		if (i < COUNTERS_MAX && n != 0 && n <= COUNTER_NAME_MAX && all[i].name[n] == '\0' &&
			all[i].help != NULL)
			continue;
		AUTO(free) char *text = xasprintf(
			"the handler's counter \"%.80s\" is refused\n"
			"a handler may have %d counters, each with a help and a name of at most %d "
			"lower-case letters, digits and underscores",
			all[i].name, COUNTERS_MAX, COUNTER_NAME_MAX);
		config_option_error(h->route, "", text, errors);
		return false;
	}
	return true;
}

static void pass_on(const struct host *h, const struct inboxd_counter *counter, uint64_t n)
{
	if (h->hooks.count != NULL)
		h->hooks.count(h->hooks.count_arg, counter, n);
}

void counters_announce(const struct host *h)
{
	for (const struct inboxd_counter *c = h->plugin->handler->counters;
		c != NULL && c->name != NULL; c++)
		pass_on(h, c, 0);
}

void lend_count(struct inboxd_call *call, const char *name, uint64_t n)
{
	struct host *h = call->host;
	const struct inboxd_counter *c = h->plugin->handler->counters;
	while (c != NULL && c->name != NULL && (name == NULL || strcmp(c->name, name) != 0))
		c++;
	const bool may_run_again = h->entry.kind == ENTRY_BATCH ||
		(h->entry.kind == ENTRY_HANDLE && (h->calls.n > 1 || !h->traits->has_perform));
	if (c == NULL || c->name == NULL)
		(void)call_misuse(call, "count: the handler's table has no counter \"%s\"",
			name != NULL ? name : "");
	else if (may_run_again)
		buf_add(&h->counts, &(struct count){c, call->index, n}, sizeof(struct count));
	else
		pass_on(h, c, n);
}

/* Returns whether the run counts as an attempt.  A failed one does only if the message ran alone,
 * and did not fail by a conflict with another transaction. */
static bool is_attempt(const struct host *h, size_t index, bool is_committed)
{
	const struct host_item *item = index < h->calls.n ? &h->calls.items[index] : NULL;
	if (is_committed)
		return item == NULL || item->outcome != HOST_NOT_RUN;
	return h->calls.n == 1 && item != NULL && item->outcome != HOST_DONE &&
		item->outcome != HOST_NOT_RUN && !db_error_is_serialization(item->err.sqlstate);
}

void counters_end_transaction(struct host *h, bool is_committed)
{
	struct count *all = (void *)h->counts.data;
	const size_t n = h->counts.size / sizeof *all;
	for (size_t i = 0; i < n; i++) {
		const struct inboxd_counter *counter = all[i].counter;
		uint64_t sum = 0;
		for (size_t k = i; counter != NULL && k < n; k++) {
			if (all[k].counter != counter)
				continue;
			sum += is_attempt(h, all[k].index, is_committed) ? all[k].n : 0;
			all[k].counter = NULL;
		}
		if (sum != 0)
			pass_on(h, counter, sum);
	}
	buf_clear(&h->counts);
}
