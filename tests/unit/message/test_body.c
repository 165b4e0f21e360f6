/* SPDX-License-Identifier: MIT */
/* Sends one text in each combination of character set, compression and label. */
#include "message/key.h"

#include "base/fd.h"
#include "maker.h"
#include "message/omit.h"
#include "packing.h"
#include "unit.h"

#define COUNT(a) (sizeof(a) / sizeof(a)[0])
#define TEXT "{\"id\": \"Grüße\", \"n\": 1}"

static struct maker mk;
static struct buf out;
static struct err err;

static const struct source_message *sent(struct bytes body, const char *type, const char *encoding)
{
	maker_text(&mk, PROP_CONTENT_TYPE, type);
	maker_text(&mk, PROP_CONTENT_ENCODING, encoding);
	mk.message.body = body;
	mk.message.body_size = body.size;
	return maker_end(&mk);
}

/* Returns the value of a source, or the error. */
static const char *get(const char *source, const struct source_message *sm)
{
	struct source s;
	ck_assert_int_eq(source_parse(source, &s, &err), RC_OK);
	buf_clear(&out);
	const enum source_result result = source_get(&s, sm, SOURCE_AS_VALUE, &out, &err);
	source_done(&s);
	return result == SOURCE_UNUSABLE ? err.text : buf_str(&out);
}

static void add_fingerprint(const struct source_message *sm, bool is_first_form, struct buf *ret)
{
	struct key_rule rule;
	size_t bad;
	ck_assert_int_eq(fingerprint_rule_parse(NULL, 0, &rule, &bad, &err), RC_OK);
	rule.has_first_form = is_first_form;
	ck_assert(fingerprint_compute(&rule, sm, ret, &err));
	key_rule_done(&rule);
}

/* The fingerprint must match that of the plain text and of no other text.  It must also match a
 * fingerprint that was stored for the undecoded bytes. */
static void expect_fingerprints(const struct source_message *sm)
{
	for (int form = 0; form < 2; form++) {
		AUTO(buf) struct buf ours = {0}, stored = {0}, plain = {0}, other = {0};
		struct message m = *sm->message;
		struct source_message undecoded;
		add_fingerprint(sm, form, &ours);
		source_message_init(&undecoded, &m);
		add_fingerprint(&undecoded, form, &stored);
		m.body_size = (m.body = bytes_str(TEXT)).size;
		add_fingerprint(&undecoded, form, &plain);
		m.body_size = --m.body.size;
		add_fingerprint(&undecoded, form, &other);
		ck_assert_uint_eq(stored.size, FINGERPRINT_SIZE);
		ck_assert_mem_eq(ours.data, stored.data, FINGERPRINT_SIZE);
		ck_assert(!fingerprints_differ(buf_bytes(&ours), buf_bytes(&stored)));
		ck_assert(!fingerprints_differ(buf_bytes(&plain), buf_bytes(&ours)));
		ck_assert(fingerprints_differ(buf_bytes(&ours), buf_bytes(&other)));
	}
}

static void expect_text(const struct source_message *sm, const char *about)
{
	struct decoded *copy = NULL;
	ck_assert_msg(strcmp(get("decoded_body", sm), TEXT) == 0, "%s: %s", about,
		get("decoded_body", sm));
	ck_assert_str_eq(get("json:/id", sm), "Grüße");
	expect_fingerprints(sm);
	const struct source_message *view = decoded_of(sm, &copy);
	ck_assert_str_eq(get("body", view), TEXT);
	(void)get("sent_body", view);
	ck_assert(bytes_equal(buf_bytes(&out), sm->message->body));
	if (copy != NULL) {
		ck_assert_str_eq(get("property:content_encoding", view), "");
		ck_assert_str_eq(get("header:compression", view), "");
	}
	decoded_free(copy);
}

static const struct {
	const char *label, *name; /* The publisher sends the label, and iconv knows the name. */
	const char *mark;
} charsets[] = {
	{"", "UTF-8", ""},
	{"UTF-8", "UTF-8", ""},
	{"", "UTF-8", "\xef\xbb\xbf"},
	{"utf-8", "UTF-8", "\xef\xbb\xbf"},
	{"ISO-8859-1", "ISO-8859-1", ""},
	{"latin1", "ISO-8859-1", ""},
	{"windows-1252", "CP1252", ""},
	{"IBM037", "IBM037", ""},
	{"utf-16le", "UTF-16LE", ""},
	{"utf-16le", "UTF-16LE", "\xff\xfe"},
	{"UTF-16BE", "UTF-16BE", ""},
	{"UTF-16", "UTF-16BE", "\xfe\xff"},
	{"utf-16", "UTF-16LE", "\xff\xfe"},
	{"utf-32le", "UTF-32LE", ""},
};

static const struct {
	enum packing packing;
	const char *label, *header, *sent_as;
} packings[] = {
	{PACK_NOT, ""},
	{PACK_GZIP, "gzip", NULL, "gzip"},
	{PACK_GZIP, "x-gzip", NULL, "gzip"},
	{PACK_GZIP, "GZIP", NULL, "gzip"},
	{PACK_ZLIB, "deflate", NULL, "deflate"},
	{PACK_ZLIB, "gzip", NULL, "deflate"},
	{PACK_RAW, "deflate", NULL, "deflate"},
	{PACK_ZLIB, "", "application/x-gzip", "deflate"},
};

static void try_labels(size_t c, size_t p, struct bytes body)
{
	/* NULL puts the character set into content_type. */
	static const char *const joints[] = {":", ", ", ",", NULL};
	for (size_t j = 0; j < COUNT(joints); j++) {
		const char *charset = charsets[c].label;
		const bool is_in_type = joints[j] == NULL && charset[0] != '\0';
		AUTO(free) char *type = is_in_type
			? xasprintf("application/json; v=2; charset=\"%s\"", charset)
			: xstrdup("application/json");
		AUTO(free) char *encoding = joints[j] != NULL
			? xasprintf("%s%s%s", packings[p].label, joints[j], charset)
			: xstrdup(packings[p].label);
		AUTO(free) char *about = xasprintf("charset %zu, packing %zu, joint %zu", c, p, j);
		maker_begin(&mk);
		if (packings[p].header != NULL)
			maker_header(&mk, "compression", packings[p].header);
		const struct source_message *sm = sent(body, type, encoding);
		expect_text(sm, about);
		ck_assert_pstr_eq(sm->body.compression, packings[p].sent_as);
	}
}

START_TEST(each_encoding_gives_the_text_and_is_a_copy_of_it)
{
	for (size_t c = 0; c < COUNT(charsets); c++) {
		for (size_t p = 0; p < COUNT(packings); p++) {
			AUTO(buf) struct buf text = {0}, body = {0};
			buf_add_str(&text, charsets[c].mark);
			encode_text(&text, TEXT, charsets[c].name);
			encode_packed(&body, buf_bytes(&text), packings[p].packing);
			try_labels(c, p, buf_bytes(&body));
		}
	}
}
END_TEST

START_TEST(members_layers_and_sections_are_joined)
{
	AUTO(buf) struct buf members = {0}, twice = {0}, sections = {0};
	encode_packed(&members, bytes_of(TEXT, 5), PACK_GZIP);
	encode_packed(&members, bytes_str(&TEXT[5]), PACK_GZIP);
	encode_packed(&twice, buf_bytes(&members), PACK_ZLIB);
	maker_begin(&mk);
	expect_text(sent(buf_bytes(&members), NULL, "gzip"), "members");
	expect_text(sent(buf_bytes(&twice), NULL, "gzip, deflate"), "twice");
	ck_assert_str_eq(mk.view.body.compression, "gzip, deflate");
	for (size_t at = 0; at < members.size; at += 7) {
		const size_t n = members.size - at < 7 ? members.size - at : 7;
		buf_add(&sections, "\0\x53\x75\xa0", 4);
		buf_add_byte(&sections, (uint8_t)n);
		buf_add(&sections, members.data + at, n);
	}
	maker_text(&mk, PROP_TYPE, "amqp-1.0");
	expect_text(sent(buf_bytes(&sections), NULL, "gzip"), "sections");
}
END_TEST

START_TEST(what_cannot_be_decoded_says_why_and_keeps_its_bytes)
{
	static const struct {
		const char *body, *encoding, *why;
	} cases[] = {
		{"\x1f\x8b\x08 cut", "gzip", "cannot be unpacked"},
		{"plain", "gzip", "cannot be unpacked"},
		{"\x28\xb5\x2f\xfd", "zstd", "a compression other than"},
		{"plain", "zstd", "a compression other than"},
		{"plain", "latin-1", "no known compression or character set"},
		{"plain", "latin1+", "no known compression or character set"},
		{"gr\xfc\xdf", "klingon", "no known compression or character set"},
		{"gr\xfc\xdf", "latin1//TRANSLIT", "no known compression or character set"},
		{"gr\x81", "windows-1252", "not in its declared character set"},
	};
	for (size_t i = 0; i < COUNT(cases); i++) {
		maker_begin(&mk);
		const struct source_message *sm =
			sent(bytes_str(cases[i].body), NULL, cases[i].encoding);
		ck_assert_ptr_nonnull(strstr(get("decoded_body", sm), cases[i].why));
		ck_assert_ptr_nonnull(strstr(get("json:/id", sm), cases[i].why));
		ck_assert_str_eq(get("body", sm), cases[i].body);
	}
}
END_TEST

START_TEST(binary_data_that_begins_like_a_mark_stays)
{
	static const char *const bodies[] = {"\xff\xfe\x90\x64", "\xef\xbb\xbf\xff"};
	for (size_t i = 0; i < COUNT(bodies); i++) {
		maker_begin(&mk);
		ck_assert_str_eq(
			get("decoded_body", sent(bytes_str(bodies[i]), "audio/mpeg", NULL)),
			bodies[i]);
	}
}
END_TEST

START_TEST(the_limit_holds_to_the_byte_and_bounds_the_memory)
{
	static const size_t sizes[] = {1 << 20, (1 << 20) + 1, 40 << 20};
	for (size_t i = 0; i < COUNT(sizes); i++) {
		AUTO(free) char *zeros = xcalloc(sizes[i], 1);
		AUTO(buf) struct buf body = {0};
		encode_packed(&body, bytes_of(zeros, sizes[i]), PACK_GZIP);
		maker_begin(&mk);
		const struct source_message *sm = sent(buf_bytes(&body), NULL, "gzip");
		ck_assert_int_eq(sm->body.state, i == 0 ? BODY_DECODED : BODY_TOO_LARGE);
		ck_assert_uint_le(sm->body.store.cap, i == 0 ? 4 << 20 : 0);
		ck_assert_str_eq(sm->body.compression, "gzip");
	}
}
END_TEST

static void decode_by(const char *encoding)
{
	body_done(&mk.view.body);
	source_message_init(&mk.view, &mk.message);
	source_message_decode(&mk.view, &(struct body_rule){1000, encoding});
}

/* In Windows-1252 these bytes are a letter and a quotation mark, and in UTF-8 one other letter. */
#define AMBIGUOUS "CAF\xc9\x94"

START_TEST(the_label_names_the_character_set_or_else_the_option)
{
	static const struct {
		const char *type, *encoding, *option, *text;
	} cases[] = {
		{NULL, NULL, NULL, "CAFɔ"},
		{NULL, "windows-1252", NULL, "CAFÉ”"},
		{"text/plain; charset=windows-1252", NULL, NULL, "CAFÉ”"},
		{"text/plain; charset=windows-1252", "utf-8", NULL, "CAFÉ”"},
		{"text/plain; charset=utf-8", "windows-1252", NULL, "CAFɔ"},
		{NULL, NULL, "windows-1252", "CAFÉ”"},
		{"text/plain", "identity", "windows-1252", "CAFÉ”"},
		{"text/plain; charset=utf-8", NULL, "windows-1252", "CAFɔ"},
		{NULL, "UTF-8", "windows-1252", "CAFɔ"},
		{NULL, "binary", "windows-1252", AMBIGUOUS},
		{NULL, "windows-1251", "windows-1252", "CAFЙ”"},
		{NULL, "windows-1252", "gzip", "CAFÉ”"},
	};
	AUTO(buf) struct buf packed = {0};
	maker_begin(&mk);
	for (size_t i = 0; i < COUNT(cases); i++) {
		(void)sent(bytes_str(AMBIGUOUS), cases[i].type, cases[i].encoding);
		decode_by(cases[i].option);
		ck_assert_msg(strcmp(get("decoded_body", &mk.view), cases[i].text) == 0,
			"case %zu: %s", i, get("decoded_body", &mk.view));
	}
	encode_packed(&packed, bytes_str(AMBIGUOUS), PACK_GZIP);
	(void)sent(buf_bytes(&packed), NULL, "gzip");
	decode_by("windows-1252");
	ck_assert_str_eq(get("decoded_body", &mk.view), "CAFÉ”");
}
END_TEST

START_TEST(without_a_name_nothing_is_converted_and_json_names_the_option)
{
	static const char *const others[][2] = {
		{"CP1252", ""}, {"UTF-16LE", ""}, {"UTF-16LE", "\xff\xfe"}};
	for (size_t i = 0; i < COUNT(others); i++) {
		AUTO(buf) struct buf body = {0};
		buf_add_str(&body, others[i][1]);
		encode_text(&body, i == 0 ? TEXT : "{\"id\": 1}", others[i][0]);
		maker_begin(&mk);
		const struct source_message *sm = sent(buf_bytes(&body), "application/json", NULL);
		ck_assert_int_eq(sm->body.state, BODY_AS_SENT);
		ck_assert_ptr_nonnull(strstr(get("json:/id", sm), "not UTF-8 text"));
		ck_assert_ptr_nonnull(strstr(err.text, "body.encoding"));
	}
	const char *why = get("json:/id", sent(bytes_str(TEXT), NULL, "IBM037"));
	ck_assert_ptr_nonnull(strstr(why, "check the character set"));
}
END_TEST

START_TEST(converted_xml_loses_the_encoding_of_its_declaration)
{
	static const char *const cases[][3] = {
		{"latin1", "<?xml version=\"1.0\" encoding=\"ISO-8859-1\"?><a>ü</a>",
			"<?xml version=\"1.0\"?><a>ü</a>"},
		{"UTF-16LE",
			"\ufeff<?xml version='1.0'\r\n encoding = 'utf-16' standalone='yes'?><a/>",
			"<?xml version='1.0' standalone='yes'?><a/>"},
		/* The others stay as they are. */
		{"latin1", "<?xml version='1.0'?><a encoding='b'>ü</a>"},
		{"latin1", "<?xml-model encoding='b'?>"},
		{"latin1", "<?xml encoding='b?><a b='c'/>"},
		{"latin1", "<?xml encoding?><a b='c'/>"},
		{"latin1", "<?xml encoding='b'"},
		{"utf-8", "<?xml version='1.0' encoding='utf-8'?><a>ü</a>"},
	};
	for (size_t i = 0; i < COUNT(cases); i++) {
		AUTO(buf) struct buf body = {0};
		encode_text(&body, cases[i][1], cases[i][0]);
		maker_begin(&mk);
		ck_assert_str_eq(get("decoded_body", sent(buf_bytes(&body), NULL, cases[i][0])),
			cases[i][cases[i][2] != NULL ? 2 : 1]);
	}
}
END_TEST

START_TEST(a_decoded_copy_for_the_history_is_not_decoded_again)
{
	static const char option[] = "gzip, latin1";
	static const char text[] = "{\"id\": \"Grüße\", \"n\": null}";
	AUTO(buf) struct buf converted = {0}, packed = {0}, properties = {0}, body = {0};
	struct source part;
	struct source_message copy;
	encode_text(&converted, TEXT, "latin1");
	encode_packed(&packed, buf_bytes(&converted), PACK_GZIP);
	maker_begin(&mk);
	(void)sent(buf_bytes(&packed), NULL, NULL);
	decode_by(option);
	ck_assert_int_eq(source_parse("json:/n", &part, &err), RC_OK);
	ck_assert(omit_parts(&part, 1, &mk.view, &properties, &body));
	const struct message stored = {.properties = buf_bytes(&properties),
		.body = buf_bytes(&body),
		.body_size = body.size};
	source_message_init(&copy, &stored);
	source_message_decode(&copy, &(struct body_rule){1000, option});
	ck_assert_str_eq(get("decoded_body", &copy), text);
	body_done(&copy.body);
	source_done(&part);
}
END_TEST

START_TEST(the_consumer_may_say_the_label)
{
	AUTO(buf) struct buf body = {0};
	encode_packed(&body, bytes_str(TEXT), PACK_GZIP);
	maker_begin(&mk);
	(void)sent(buf_bytes(&body), NULL, NULL);
	ck_assert_ptr_nonnull(strstr(get("json:/id", &mk.view), "not JSON"));
	decode_by("gzip");
	expect_text(&mk.view, "by the rule");
}
END_TEST

#define RAW(text) bytes_of(text, sizeof(text) - 1)

START_TEST(each_section_beside_the_body_is_skipped_unless_it_is_cut_off)
{
	const struct bytes others[] = {RAW("\0\x53\x70\x45"), RAW("\0\x53\x71\xc1\1\0"),
		RAW("\0\x53\x72\x40"), RAW("\0\x53\x73\xd0\0\0\0\5\0\0\0\1\x40"),
		RAW("\0\x53\x74\xd1\0\0\0\4\0\0\0\0"), RAW("\0\x53\x78\xc1\7\2\xa3\1k\xa1\1v"),
		RAW("\0\x80\0\0\0\0\0\0\0\x78\xc1\1\0"), RAW("\0\xa3\017amqp:footer:map\xc1\1\0")};
	const struct bytes heads[] = {RAW("\0\x53\x77\xa1"), RAW("\0\x53\x75\xb0\0\0\0"),
		RAW("\0\x80\0\0\0\0\0\0\0\x77\xa1"), RAW("\0\xa3\021amqp:amqp-value:*\xa1"),
		RAW("\0\x53\x75\xa0\0\0\xa3\020amqp:data:binary\xa0")};
	maker_begin(&mk);
	maker_text(&mk, PROP_TYPE, "amqp-1.0");
	for (size_t i = 0; i < COUNT(others) * COUNT(heads); i++) {
		const struct bytes other = others[i / COUNT(heads)], head = heads[i % COUNT(heads)];
		AUTO(buf) struct buf body = {0};
		buf_add(&body, other.data, other.size);
		buf_add(&body, head.data, head.size);
		buf_add_byte(&body, sizeof TEXT - 1);
		buf_add_str(&body, TEXT);
		buf_add(&body, other.data, other.size);
		expect_text(sent(buf_bytes(&body), NULL, NULL), "sections");
		ck_assert_str_eq(get("body", &mk.view), TEXT);
		for (size_t cut = 1; cut < other.size; cut++)
			ck_assert_int_eq(
				sent(bytes_of(body.data, body.size - cut), NULL, NULL)->body.state,
				BODY_NO_CONTENT);
	}
	/* Invalid bodies are a lone footer, and text with a sequence, map or unknown section. */
	const struct bytes wrong[] = {RAW("\0\x53\x78\xc1\1\0"),
		RAW("\0\x53\x77\xa1\1x\0\x53\x76\x45"), RAW("\0\x53\x77\xa1\1x\0\x53\x77\xc1\1\0"),
		RAW("\0\x53\x77\xa1\1x\0\x53\x79\x45")};
	for (size_t i = 0; i < COUNT(wrong); i++)
		ck_assert_int_eq(sent(wrong[i], NULL, NULL)->body.state, BODY_NO_CONTENT);
}
END_TEST

static bool is_event(const char *source, const char *id)
{
	return strcmp(get("cloudevents", maker_end(&mk)), source) == 0 &&
		strcmp(buf_str(&out) + strlen(source) + 1, id) == 0;
}

START_TEST(an_event_has_headers_without_a_prefix_only_if_nothing_else_names_it)
{
	struct source of_fingerprint;
	ck_assert_int_eq(source_parse("cloudevents", &of_fingerprint, &err), RC_OK);
	of_fingerprint.needs_label = true;
	maker_begin(&mk);
	maker_header(&mk, "id", "1");
	maker_header(&mk, "source", "bare");
	ck_assert_str_eq(get("cloudevents", maker_end(&mk)), "");
	maker_header(&mk, "specversion", "1.0");
	ck_assert(is_event("bare", "1"));
	ck_assert_int_eq(source_get(&of_fingerprint, &mk.view, SOURCE_AS_FINGERPRINT, &out, &err),
		SOURCE_MISSING);
	maker_body(&mk, "{\"specversion\": \"1.0\", \"source\": \"body\", \"id\": \"2\"}");
	ck_assert(is_event("body", "2"));
	maker_header(&mk, "ce-id", "3");
	maker_header(&mk, "ce-source", "prefixed");
	ck_assert(is_event("prefixed", "3"));
	source_done(&of_fingerprint);
}
END_TEST

UNIT_SUITE("message/body", each_encoding_gives_the_text_and_is_a_copy_of_it,
	members_layers_and_sections_are_joined, what_cannot_be_decoded_says_why_and_keeps_its_bytes,
	binary_data_that_begins_like_a_mark_stays,
	the_limit_holds_to_the_byte_and_bounds_the_memory,
	the_label_names_the_character_set_or_else_the_option,
	without_a_name_nothing_is_converted_and_json_names_the_option,
	converted_xml_loses_the_encoding_of_its_declaration,
	a_decoded_copy_for_the_history_is_not_decoded_again, the_consumer_may_say_the_label,
	each_section_beside_the_body_is_skipped_unless_it_is_cut_off,
	an_event_has_headers_without_a_prefix_only_if_nothing_else_names_it)
