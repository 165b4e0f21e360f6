/* SPDX-License-Identifier: MIT */
/* The input is a body with any labels: a line each for type, content_type, content_encoding and the
 * header `compression`, and then the body.  Decoding keeps its bound, and a larger bound changes
 * nothing that fitted.  The body gives the same content after gzip, and is a copy of its decoded
 * form. */
#include "fuzz.h"

#include "message/key.h"
#include "message/maker.h"

#define ZLIB_CONST
#include <zlib.h>

enum { SMALL = 64, LARGE = 20000, SPARE = 4 * 4096 };

static struct bytes take_line(struct bytes *rest)
{
	const uint8_t *end = rest->size != 0 ? memchr(rest->data, '\n', rest->size) : NULL;
	if (end == NULL)
		return bytes_of(NULL, 0);
	const struct bytes line = bytes_of(rest->data, (size_t)(end - rest->data));
	*rest = bytes_of(end + 1, rest->size - line.size - 1);
	return line.size != 0 && line.size <= UINT8_MAX ? line : bytes_of(NULL, 0);
}

static struct bytes content_of(const struct body *b, struct bytes sent)
{
	return b->state == BODY_DECODED ? b->content : sent;
}

/* A body that is only taken out of its sections may be as large as it was sent. */
static void decode(struct body *b, const struct props *props, struct bytes sent, size_t most)
{
	struct err err;
	body_decode(b, props, sent, &(struct body_rule){.max_bytes = most});
	assert((body_check(b, &err) == RC_OK) == (b->state <= BODY_DECODED));
	if (b->state != BODY_DECODED) {
		assert(b->store.data == NULL);
		return;
	}
	const size_t bound = b->compression == NULL && b->charset.size == 0 ? sent.size : most;
	assert(b->content.size <= bound && b->store.cap <= 2 * bound + SPARE);
}

static void check_bounds(const struct props *props, struct bytes sent)
{
	struct body small = {0}, large = {0};
	decode(&small, props, sent, SMALL);
	decode(&large, props, sent, LARGE);
	if (small.state == BODY_DECODED) {
		assert(large.state == BODY_DECODED);
		assert(bytes_equal(small.content, large.content));
	}
	body_done(&small);
	body_done(&large);
}

static void check_packed(struct props props, struct bytes sent)
{
	AUTO(buf) struct buf packed = {0};
	struct body plain = {0}, unpacked = {0};
	z_stream z = {.next_in = sent.data, .avail_in = (uInt)sent.size};
	int result = deflateInit2(&z, 1, Z_DEFLATED, 16 + 9, 1, Z_DEFAULT_STRATEGY);
	assert(result == Z_OK);
	z.avail_out = (uInt)deflateBound(&z, sent.size) + 64;
	z.next_out = buf_reserve(&packed, z.avail_out);
	result = deflate(&z, Z_FINISH);
	assert(result == Z_STREAM_END);
	packed.size = z.total_out;
	(void)deflateEnd(&z);
	props = (struct props){.value[PROP_CONTENT_TYPE] = props.value[PROP_CONTENT_TYPE]};
	decode(&plain, &props, sent, LARGE);
	props.value[PROP_CONTENT_ENCODING] = bytes_str("gzip");
	decode(&unpacked, &props, buf_bytes(&packed), LARGE);
	if (plain.state <= BODY_DECODED && sent.size <= LARGE && sent.data[0] != '{' &&
		sent.data[0] != '[')
		assert(unpacked.state == BODY_DECODED &&
			bytes_equal(unpacked.content, content_of(&plain, sent)));
	body_done(&plain);
	body_done(&unpacked);
}

static void check_decoded(const struct source_message *sm)
{
	AUTO(buf) struct buf before = {0}, after = {0};
	struct decoded *copy = NULL;
	struct key_rule rule;
	struct err err;
	size_t bad;
	const struct source_message *view = decoded_of(sm, &copy);
	const struct body_label label = body_label_read(&view->props, NULL);
	assert(view->has_props && label.layers == 0 && label.other == NULL);
	assert(label.charset.size == 0 && !body_is_amqp1(&view->props));
	const bool is_good = fingerprint_rule_parse(NULL, 0, &rule, &bad, &err) == RC_OK &&
		fingerprint_compute(&rule, sm, &before, &err) &&
		fingerprint_compute(&rule, view, &after, &err);
	assert(is_good && !fingerprints_differ(buf_bytes(&before), buf_bytes(&after)));
	key_rule_done(&rule);
	decoded_free(copy);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct bytes rest = bytes_of(data, size);
	struct maker m = {0};
	maker_begin(&m);
	m.props.value[PROP_TYPE] = take_line(&rest);
	m.props.value[PROP_CONTENT_TYPE] = take_line(&rest);
	m.props.value[PROP_CONTENT_ENCODING] = take_line(&rest);
	const struct bytes compression = take_line(&rest);
	if (compression.size != 0)
		field_add_string(&m.headers, "compression", compression);
	m.message.body = rest;
	m.message.body_size = rest.size;
	const struct source_message *sm = maker_end(&m);
	check_bounds(&sm->props, rest);
	if (rest.size != 0)
		check_packed(sm->props, rest);
	if (sm->body.state == BODY_DECODED)
		check_decoded(sm);
	maker_done(&m);
	return 0;
}
