/* SPDX-License-Identifier: MIT */
#include "base/base64.h"

#include "base/fd.h"

#include <assert.h>
#include <limits.h>
#include <openssl/evp.h>

void base64_encode(struct bytes data, struct buf *out)
{
	assert(data.size < INT_MAX / 2);
	uint8_t *text = buf_reserve(out, data.size / 3 * 4 + 5);
	out->size += (size_t)EVP_EncodeBlock(text, data.data, (int)data.size);
}

bool base64_decode(struct bytes text, struct buf *out)
{
	AUTO(buf) struct buf plain = {0}, again = {0};
	for (size_t i = 0; i < text.size; i++)
		if (text.data[i] == '\0' || strchr(" \n\r\t", text.data[i]) == NULL)
			buf_add_byte(&plain, text.data[i]);
	size_t n = plain.size, pads = 0;
	while (pads < 2 && pads < n && plain.data[n - 1 - pads] == '=')
		pads++;
	int size = n < INT_MAX ? EVP_DecodeBlock(buf_reserve(out, n + 1), plain.data, (int)n) : -1;
	/* OpenSSL also accepts texts that are not what it would encode; we do not. */
	struct bytes data = bytes_of(out->data + out->size, size > 0 ? (size_t)size - pads : 0);
	base64_encode(data, &again);
	bool is_good = bytes_equal(buf_bytes(&plain), buf_bytes(&again));
	out->size += is_good ? data.size : 0;
	return is_good;
}
