/* SPDX-License-Identifier: MIT */
#include "relay/session/session.h"

#include <stdlib.h>

struct name *names_find(const struct name *names, struct bytes own)
{
	struct name *found = NULL;
	HASH_FIND(hh, names, own.data, own.size, found);
	return found;
}

struct name *names_put(struct name **names, struct bytes own, const struct verb *v)
{
	struct name *n = names_find(*names, own);
	if (n == NULL) {
		n = xcalloc(1, sizeof *n + own.size);
		n->size = own.size;
		memcpy(n->own, own.data, own.size);
		n->wire = xstrndup((const char *)own.data, own.size);
		HASH_ADD_KEYPTR(hh, *names, n->own, n->size, n);
	}
	n->verb = *v;
	effects_done(&n->effects);
	return n;
}

void names_remove(struct name **names, struct name *n)
{
	HASH_DEL(*names, n);
	buf_done(&n->parse);
	dict_done(&n->settings);
	effects_done(&n->effects);
	free(n->wire);
	free(n);
}

void names_forget(struct name **names, struct bytes own)
{
	struct name *n = names_find(*names, own);
	if (n != NULL)
		names_remove(names, n);
}
