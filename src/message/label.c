/* SPDX-License-Identifier: MIT */
/* AMQP has one content_encoding, and publishers use it for compressions, for character sets, and
 * for both: "gzip", "UTF-8", "gzip:UTF-8", "gzip, UTF-8". */
#include "message/label.h"

#include "base/fd.h"

#include <strings.h>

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

static void note_charset(struct label *l, struct bytes word)
{
	static const char *const plain[] = {"utf-8", "utf8", "identity", "binary", "7bit", "8bit",
		"us-ascii", "ascii", "utf-8-sig", "", NULL};
	if (!is_any(word, plain))
		l->charset = word;
}

/* Returns false if the word names no compression. */
static bool note_compression(struct label *l, struct bytes word)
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

static bool contains(struct bytes text, const char *part)
{
	return memmem(text.data, text.size, part, strlen(part)) != NULL;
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

struct label label_read(const struct props *props, const char *encoding)
{
	struct label l = {0};
	struct bytes words = props->value[PROP_CONTENT_ENCODING];
	struct bytes type = props->value[PROP_CONTENT_TYPE];
	struct field header;
	if (words.size == 0)
		words = bytes_str(encoding);
	for (struct bytes word; (word = next_word(&words, ",:; \t")).size != 0;)
		if (!note_compression(&l, word))
			note_charset(&l, word);
	note_charset(&l, take_charset(&type));
	(void)props_header(props, bytes_str(CELERY_HEADER), &header);
	if (header.kind == FIELD_STRING && l.layers == 0)
		(void)note_compression(&l, header.content);
	l.is_binary = type.size != 0 && !contains(type, "json") && !contains(type, "text") &&
		!contains(type, "xml");
	return l;
}

void label_remove(const struct props *props, struct buf *out)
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
