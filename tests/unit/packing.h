/* SPDX-License-Identifier: MIT */
/* Encodes bodies as publishers do. */
#ifndef INBOXD_TESTS_PACKING_H
#define INBOXD_TESTS_PACKING_H

#include "base/buf.h"

#include <check.h>
#include <iconv.h>
#define ZLIB_CONST
#include <zlib.h>

/* The values of enum packing are those of zlib's parameter windowBits. */
enum packing { PACK_NOT = 0, PACK_ZLIB = 15, PACK_GZIP = 31, PACK_RAW = -15 };

static inline void encode_packed(struct buf *out, struct bytes data, enum packing packing)
{
	z_stream z = {.next_in = data.data, .avail_in = (uInt)data.size};
	if (packing == PACK_NOT) {
		buf_add(out, data.data, data.size);
		return;
	}
	ck_assert_int_eq(deflateInit2(&z, 1, Z_DEFLATED, packing, 8, Z_DEFAULT_STRATEGY), Z_OK);
	z.avail_out = (uInt)deflateBound(&z, data.size);
	z.next_out = buf_reserve(out, z.avail_out);
	ck_assert_int_eq(deflate(&z, Z_FINISH), Z_STREAM_END);
	out->size += z.total_out;
	(void)deflateEnd(&z);
}

static inline void encode_text(struct buf *out, const char *text, const char *charset)
{
	iconv_t converter = iconv_open(charset, "UTF-8");
	char *from = UNCONST(text);
	size_t left = strlen(text), room = 4 * left;
	char *begin = (char *)buf_reserve(out, room), *to = begin;
	ck_assert_uint_eq(iconv(converter, &from, &left, &to, &room), 0);
	out->size += (size_t)(to - begin);
	(void)iconv_close(converter);
}

#endif
