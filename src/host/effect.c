/* SPDX-License-Identifier: MIT */
/* The result of an effect outlives its transaction and its session. */
#include "host/effect.h"

#include <assert.h>
#include <stdlib.h>

void effect_set_done(struct effect *e, struct bytes result, const char *content_type)
{
	assert(e->state != EFFECT_DONE);
	e->state = EFFECT_DONE;
	if (result.data == NULL)
		return;
	buf_add(&e->result, result.data, result.size);
	(void)buf_str(&e->result); /* an empty result is not absent */
	e->content_type = xstrdup(content_type);
}

void effect_clear(struct effect *e)
{
	free(e->steps);
	buf_done(&e->result);
	free(e->content_type);
	*e = (struct effect){.state = EFFECT_UNKNOWN};
}
