/* SPDX-License-Identifier: MIT */
/* Texts that are kept with an attempt if it fails. */
#include "host/internal.h"

#include "base/fd.h"
#include "base/utf8.h"

const char *attached_copy(struct host *h, struct bytes text)
{
	char clean[ATTACHED_TEXT_MAX];
	utf8_clean(text, clean, sizeof clean);
	return (const char *)arena_copy(&h->calls.attached, bytes_str(clean)).data;
}

/* Returns at most the last `most` bytes of text, starting at a character boundary. */
static struct bytes end_of(struct bytes text, size_t most)
{
	size_t at = text.size > most ? text.size - most : 0;
	while (at != 0 && at < text.size && (text.data[at] & 0xc0) == 0x80)
		at++;
	return bytes_of(text.data + at, text.size - at);
}

static const char *copy_output(struct host *h, struct bytes text)
{
	static const char ellipsis[] = "…";
	AUTO(buf) struct buf lines = {0}, clean = {0};
	const struct bytes end = end_of(text, ATTACHED_OUTPUT_MAX);
	for (size_t i = 0; i < end.size; i++)
		if (end.data[i] != '\r')
			buf_add_byte(&lines, end.data[i]);
	while (lines.size != 0 && lines.data[lines.size - 1] == '\n')
		lines.size--;
	if (lines.size == 0)
		return NULL;
	const size_t room = (lines.size + 1) * sizeof UTF8_REPLACEMENT;
	char *all = (char *)buf_reserve(&clean, room);
	utf8_clean(buf_bytes(&lines), all, room);
	const char *kept =
		(const char *)end_of(bytes_str(all), ATTACHED_OUTPUT_MAX - strlen(ellipsis)).data;
	return arena_printf(&h->calls.attached, "%s%s",
		kept != all || end.size != text.size ? ellipsis : "", kept);
}

void lend_attach(struct inboxd_call *call, const char *name, struct inboxd_value text)
{
	struct attached *to = &call->item->attached;
	const struct bytes b = bytes_of(text.data, text.size);
	if (!call_has_message(call) || b.data == NULL || b.size == 0)
		return;
	if (strcmp(name, "output") == 0)
		to->output = copy_output(call->host, b);
	else if (strcmp(name, "statement") == 0)
		to->statement = attached_copy(call->host, b);
	else if (strcmp(name, "error") == 0)
		to->error = attached_copy(call->host, b);
}
