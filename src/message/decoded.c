/* SPDX-License-Identifier: MIT */
/* Makes the copy. */
#include "message/decoded.h"

#include "message/label.h"

#include <stdlib.h>

const struct source_message *decoded_of(const struct source_message *sm, struct decoded **ret)
{
	if (sm->body.state != BODY_DECODED)
		return sm;
	decoded_free(*ret);
	struct decoded *d = *ret = xcalloc(1, sizeof *d);
	struct props props = sm->props;
	if (body_is_amqp1(&props))
		props.value[PROP_TYPE] = bytes_of(NULL, 0);
	label_remove(&props, &d->properties);
	d->message = *sm->message;
	d->message.properties = buf_bytes(&d->properties);
	d->message.body = sm->body.content;
	d->message.body_size = sm->body.content.size;
	source_message_init(&d->view, &d->message);
	d->view.sent = sm->sent;
	return &d->view;
}

void decoded_free(struct decoded *d)
{
	if (d == NULL)
		return;
	buf_done(&d->properties);
	free(d);
}
