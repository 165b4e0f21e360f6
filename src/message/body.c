/* SPDX-License-Identifier: MIT */
/* Decodes a body in steps, each of which leaves its result in `content`.  zlib undoes the
 * compression, and iconv converts the character set. */
#include "message/body.h"

#include "base/fd.h"
#include "base/utf8.h"
#include "message/amqp1.h"

#include <errno.h>
#include <iconv.h>
#include <strings.h>
#define ZLIB_CONST
#include <zlib.h>

enum {
	PIECE = 4096, /* The output buffer grows by at least PIECE bytes. */
	MOST_LAYERS = 2,
	CHARSET_MAX = 40, /* IANA limits the name of a character set to 40 characters. */
};

static bool begins(struct bytes b, const char *with, size_t n)
{
	return b.size >= n && memcmp(b.data, with, n) == 0;
}

static void take_content(struct body *b, struct buf *take)
{
	buf_done(&b->store);
	b->store = *take;
	*take = (struct buf){0};
	b->content = bytes_or_empty(buf_bytes(&b->store));
}

/* ---- labels ---------------------------------------------------------------------------------- */

#define COUNT(a) (sizeof(a) / sizeof(a)[0])
#define CELERY_HEADER "compression"

static bool is_word(struct bytes text, const char *word)
{
	return text.size == strlen(word) &&
		(text.size == 0 || strncasecmp((const char *)text.data, word, text.size) == 0);
}

static bool is_any(struct bytes text, const char *const *words)
{
	while (*words != NULL && !is_word(text, *words))
		words++;
	return *words != NULL;
}

/* Removes the next word from the text and returns it.  The word is empty at the end of the text. */
static struct bytes next_word(struct bytes *text, const char *separators)
{
	size_t begin = 0;
	while (begin < text->size && strchr(separators, text->data[begin]) != NULL)
		begin++;
	size_t end = begin;
	while (end < text->size && strchr(separators, text->data[end]) == NULL)
		end++;
	if (end == begin)
		return bytes_of(NULL, 0);
	const struct bytes word = bytes_of(text->data + begin, end - begin);
	*text = bytes_of(text->data + end, text->size - end);
	return word;
}

static void note_charset(struct body_label *l, struct bytes word)
{
	static const char *const no_charsets[] = {"identity", "7bit", "8bit", "", NULL};
	if (!is_any(word, no_charsets))
		l->charset = word;
}

/* Returns false if the word names no compression. */
static bool note_compression(struct body_label *l, struct bytes word)
{
	static const char *const ours[] = {"gzip", "deflate", "zlib", NULL};
	static const char *const others[][2] = {{"br", "br"}, {"brotli", "br"}, {"zstd", "zstd"},
		{"bz2", "bzip2"}, {"bzip2", "bzip2"}, {"lzma", "xz"}, {"xz", "xz"}, {"zip", "zip"},
		{"lz4", "lz4"}, {"snappy", "snappy"}};
	static const char *const prefixes[] = {"application/*", "x-*"};
	for (size_t i = 0; i < COUNT(prefixes); i++) {
		const size_t n = strlen(prefixes[i]) - 1;
		if (bytes_match(word, prefixes[i]))
			word = bytes_of(word.data + n, word.size - n);
	}
	if (is_any(word, ours)) {
		l->layers++;
		return true;
	}
	for (size_t i = 0; i < COUNT(others); i++) {
		if (is_word(word, others[i][0])) {
			l->other = others[i][1];
			return true;
		}
	}
	return false;
}

/* Removes the parameters from a content type, and returns the value of the parameter charset. */
static struct bytes take_charset(struct bytes *type)
{
	const uint8_t *semicolon = type->size != 0 ? memchr(type->data, ';', type->size) : NULL;
	if (semicolon == NULL)
		return bytes_of(NULL, 0);
	struct bytes rest = bytes_of(semicolon, (size_t)(type->data + type->size - semicolon));
	type->size -= rest.size;
	for (struct bytes word; (word = next_word(&rest, "; \t=")).size != 0;)
		if (is_word(word, "charset"))
			return next_word(&rest, "; \t=\"'");
	return bytes_of(NULL, 0);
}

/* AMQP has one content_encoding, and publishers use it for compressions, for character sets, and
 * for both: "gzip", "UTF-8", "gzip:UTF-8", "gzip, UTF-8". */
static struct body_label read_encoding(struct bytes words)
{
	struct body_label l = {0};
	for (struct bytes word; (word = next_word(&words, ",:; \t")).size != 0;)
		if (!note_compression(&l, word))
			note_charset(&l, word);
	return l;
}

struct body_label body_label_read(const struct props *props, const char *encoding)
{
	static const char *const unconverted[] = {
		"utf-8", "utf8", "utf-8-sig", "us-ascii", "ascii", "binary", NULL};
	const struct bytes words = props->value[PROP_CONTENT_ENCODING];
	const struct body_label configured = read_encoding(bytes_str(encoding));
	struct body_label l = words.size != 0 ? read_encoding(words) : configured;
	struct bytes type = props->value[PROP_CONTENT_TYPE];
	struct field header;
	note_charset(&l, take_charset(&type));
	if (l.charset.size == 0)
		l.charset = configured.charset;
	if (is_any(l.charset, unconverted))
		l.charset = bytes_of(NULL, 0);
	(void)props_header(props, bytes_str(CELERY_HEADER), &header);
	if (header.kind == FIELD_STRING && l.layers == 0)
		(void)note_compression(&l, header.content);
	return l;
}

void body_label_remove(const struct props *props, struct buf *out)
{
	AUTO(buf) struct buf headers = {0}, type = {0};
	struct props plain = *props;
	struct reader r = reader_of(props->value[PROP_HEADERS]);
	struct field f;
	for (const uint8_t *begin = r.p; field_next(&r, false, &f); begin = r.p)
		if (!bytes_equal(f.name, bytes_str(CELERY_HEADER)))
			buf_add(&headers, begin, (size_t)(r.p - begin));
	if (props->value[PROP_HEADERS].data != NULL && !r.bad)
		plain.value[PROP_HEADERS] = bytes_or_empty(buf_bytes(&headers));
	struct bytes bare = props->value[PROP_CONTENT_TYPE];
	if (take_charset(&bare).size != 0) {
		buf_add(&type, bare.data, bare.size);
		buf_add_str(&type, "; charset=utf-8");
		plain.value[PROP_CONTENT_TYPE] = buf_bytes(&type);
	}
	plain.value[PROP_CONTENT_ENCODING] = bytes_of(NULL, 0);
	props_encode(out, &plain);
}

/* ---- compression ----------------------------------------------------------------------------- */

static bool is_gzip(struct bytes b)
{
	return begins(b, "\x1f\x8b", 2);
}

/* Recognises the header of RFC 1950.  Publishers also use the name "deflate" for data without this
 * header, and the name "gzip" for both forms. */
static bool is_zlib(struct bytes b)
{
	return b.size >= 2 && (b.data[0] & 0x8f) == 8 && (b.data[0] << 8 | b.data[1]) % 31 == 0;
}

static enum body_state run_inflate(z_stream *z, uint64_t max_bytes, struct buf *out)
{
	for (;;) {
		z->next_out = buf_reserve(out, PIECE);
		z->avail_out = PIECE;
		const int result = inflate(z, Z_NO_FLUSH);
		out->size += PIECE - z->avail_out;
		if (result == Z_MEM_ERROR)
			abort(); /* Lack of memory ends the process, as in xmalloc. */
		if (out->size > max_bytes)
			return BODY_TOO_LARGE;
		/* Like gzip itself, this passes over the zeros that fill a publisher's buffer. */
		for (; result == Z_STREAM_END && z->avail_in != 0 && *z->next_in == 0;
			z->avail_in--)
			z->next_in++;
		if (result == Z_STREAM_END && z->avail_in == 0)
			return BODY_DECODED;
		/* A gzip file may have several members. */
		if (result == Z_STREAM_END && is_gzip(bytes_of(z->next_in, z->avail_in)))
			(void)inflateReset(z);
		else if (result != Z_OK)
			return BODY_DAMAGED;
	}
}

static enum body_state unpack_once(struct body *b, uint64_t max_bytes)
{
	enum { GZIP_OR_ZLIB = MAX_WBITS + 32, NO_HEAD = -MAX_WBITS };
	AUTO(buf) struct buf out = {0};
	z_stream z = {.next_in = b->content.data, .avail_in = (uInt)b->content.size};
	const bool has_head = is_gzip(b->content) || is_zlib(b->content);
	if (inflateInit2(&z, has_head ? GZIP_OR_ZLIB : NO_HEAD) != Z_OK)
		abort(); /* Only lack of memory makes inflateInit2 fail. */
	const enum body_state state = run_inflate(&z, max_bytes, &out);
	(void)inflateEnd(&z);
	if (state == BODY_DECODED)
		take_content(b, &out);
	return state;
}

static enum body_state unpack(struct body *b, const struct body_label *label, uint64_t max_bytes)
{
	/* The first index is the outer layer of compression, and the second is the inner one. */
	static const char *const names[2][3] = {{"deflate", "deflate, deflate", "gzip, deflate"},
		{"gzip", "deflate, gzip", "gzip, gzip"}};
	const bool is_outer_gzip = is_gzip(b->content);
	enum body_state state = label->other != NULL || label->layers > MOST_LAYERS
		? BODY_UNKNOWN_COMPRESSION
		: BODY_DECODED;
	b->compression = label->other;
	for (unsigned i = 0; i < label->layers && state == BODY_DECODED; i++) {
		b->compression = names[is_outer_gzip][i == 0 ? 0 : 1 + is_gzip(b->content)];
		state = unpack_once(b, max_bytes);
	}
	return state;
}

/* ---- character sets -------------------------------------------------------------------------- */

/* Returns false if iconv does not know the character set.  It would skip other characters than
 * these, or read them as options. */
static bool open_converter(struct bytes charset, iconv_t *ret)
{
	static const char allowed[] =
		"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.";
	char name[CHARSET_MAX + 1] = "";
	memcpy(name, charset.data, charset.size < CHARSET_MAX ? charset.size : CHARSET_MAX);
	return strspn(name, allowed) == charset.size &&
		(intptr_t)(*ret = iconv_open("UTF-8", name)) != -1;
}

/* An XML parser would read the converted text in the encoding that its declaration names.  Without
 * that name, it reads UTF-8. */
static void remove_xml_encoding(struct buf *text)
{
	static const char spaces[] = " \t\r\n";
	const size_t mark = text->size - utf8_without_mark(buf_bytes(text)).size;
	const char *all = buf_str(text) + mark;
	if (strncmp(all, "<?xml", 5) != 0 || strspn(all + 5, spaces) == 0)
		return;
	const char *end = strstr(all, "?>");
	char *name = end != NULL ? UNCONST(memmem(all, (size_t)(end - all), "encoding", 8)) : NULL;
	if (name == NULL)
		return;
	const char *quote = name + strcspn(name, "\"'");
	const char *last = quote < end ? memchr(quote + 1, *quote, (size_t)(end - quote)) : NULL;
	if (last == NULL)
		return;
	while (strchr(spaces, name[-1]) != NULL)
		name--;
	text->size -= (size_t)(last + 1 - name);
	memmove(name, last + 1, text->size - (size_t)(name - (char *)text->data));
}

static enum body_state convert(struct body *b, struct bytes charset, uint64_t max_bytes)
{
	AUTO(buf) struct buf out = {0};
	char *from = UNCONST(b->content.data);
	size_t left = b->content.size;
	enum body_state state = BODY_DECODED;
	iconv_t converter;
	if (!open_converter(charset, &converter))
		return BODY_UNKNOWN_CHARSET;
	for (bool is_over = false; !is_over && state == BODY_DECODED;) {
		char *to = (char *)buf_reserve(&out, PIECE);
		size_t room = PIECE;
		is_over = left == 0; /* A last call without input flushes the converter. */
		if (iconv(converter, is_over ? NULL : &from, &left, &to, &room) == (size_t)-1 &&
			errno != E2BIG)
			state = BODY_WRONG_CHARSET;
		out.size += PIECE - room;
		if (out.size > max_bytes)
			state = BODY_TOO_LARGE;
	}
	(void)iconv_close(converter);
	if (state == BODY_DECODED) {
		remove_xml_encoding(&out);
		take_content(b, &out);
		b->charset = charset;
	}
	return state;
}

/* Binary data may begin like the mark, and stays as it is. */
static enum body_state drop_mark(struct body *b)
{
	const struct bytes rest = utf8_without_mark(b->content);
	if (rest.size == b->content.size || !utf8_is_valid(rest))
		return BODY_AS_SENT;
	b->content = rest;
	return BODY_DECODED;
}

/* ---- all steps ------------------------------------------------------------------------------- */

bool body_is_amqp1(const struct props *props)
{
	return bytes_equal(props->value[PROP_TYPE], bytes_str("amqp-1.0"));
}

static enum body_state open_sections(struct body *b)
{
	AUTO(buf) struct buf joined = {0};
	if (amqp1_content(b->content, &b->content))
		return BODY_DECODED;
	if (!amqp1_join(b->content, &joined))
		return b->content.data[0] == 0 ? BODY_NO_CONTENT : BODY_AS_SENT;
	take_content(b, &joined);
	return BODY_DECODED;
}

static enum body_state later_of(enum body_state before, enum body_state step)
{
	return step != BODY_AS_SENT ? step : before;
}

/* Nearly all bodies are JSON without a label.  No compression header begins with a bracket. */
static bool is_usual(const struct props *props, struct bytes sent, const struct body_rule *rule)
{
	const struct bytes type = props->value[PROP_CONTENT_TYPE];
	return (sent.data[0] == '{' || sent.data[0] == '[') && rule->encoding == NULL &&
		props->value[PROP_CONTENT_ENCODING].size == 0 &&
		(type.size == 0 || memchr(type.data, ';', type.size) == NULL);
}

static void unwrap(struct body *b, const struct props *props, const struct body_label *label,
	struct bytes sent, uint64_t max_bytes)
{
	b->content = sent;
	if (body_is_amqp1(props))
		b->state = open_sections(b);
	if (b->state <= BODY_DECODED && (label->layers != 0 || label->other != NULL))
		b->state = later_of(b->state, unpack(b, label, max_bytes));
}

void body_unpack(
	struct body *b, const struct props *props, struct bytes sent, const struct body_rule *rule)
{
	const struct body_label label = body_label_read(props, rule->encoding);
	unwrap(b, props, &label, sent, rule->max_bytes);
}

void body_decode(
	struct body *b, const struct props *props, struct bytes sent, const struct body_rule *rule)
{
	if (sent.size == 0 || is_usual(props, sent, rule))
		return;
	const struct body_label label = body_label_read(props, rule->encoding);
	unwrap(b, props, &label, sent, rule->max_bytes);
	if (b->state <= BODY_DECODED && label.charset.size != 0 && b->content.size != 0)
		b->state = convert(b, label.charset, rule->max_bytes);
	if (b->state <= BODY_DECODED)
		b->state = later_of(b->state, drop_mark(b));
	if (b->state > BODY_DECODED)
		body_done(b);
}

enum rc body_check(const struct body *b, struct err *err)
{
	static const char *const texts[] = {
		[BODY_TOO_LARGE] = "the body unpacks to more than max_message_bytes",
		[BODY_UNKNOWN_COMPRESSION] = "the body has a compression other than gzip or "
					     "deflate; let the publisher use one of these",
		[BODY_DAMAGED] = "the body is labelled as compressed, but cannot be unpacked",
		[BODY_UNKNOWN_CHARSET] =
			"content_type, content_encoding or body.encoding names no known "
			"compression "
			"or character set; use gzip, deflate, or a name that `iconv -l` lists",
		[BODY_WRONG_CHARSET] =
			"the body is not in its declared character set; correct the name in "
			"content_type or content_encoding, or else in body.encoding",
		[BODY_NO_CONTENT] = "the body is an AMQP 1.0 value that is neither text nor "
				    "binary; let the publisher send JSON as a string or as data",
	};
	return b->state <= BODY_DECODED ? RC_OK : err_set(err, RC_REJECT, "%s", texts[b->state]);
}
