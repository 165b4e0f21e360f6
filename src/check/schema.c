/* SPDX-License-Identifier: MIT */
/* Writes the tables of options, ours and those of handlers, as a JSON Schema. */
#include "check/schema.h"

#include "base/fd.h"
#include "base/json.h"
#include "config/schema.h"
#include "plugin/tools.h"
#include "host/load/loader.h"

#include <ctype.h>
#include <glob.h>
#include <inttypes.h>
#include <string.h>

/* Any scalar may hold variables, ${NAME}. */
static const char definitions[] =
	"\"variable\":{\"type\":\"string\",\"pattern\":\"\\\\$\\\\{\"},"
	"\"text\":{\"type\":[\"string\",\"number\",\"boolean\"]},"
	"\"texts\":{\"anyOf\":[{\"$ref\":\"#/definitions/text\"},"
	"{\"type\":\"array\",\"minItems\":1,\"items\":{\"$ref\":\"#/definitions/text\"}}]},"
	"\"percentage\":{\"type\":\"string\",\"pattern\":\"^[0-9]+ *%$|\\\\$\\\\{\"}";

/* ---- values ---------------------------------------------------------------------------------- */

static void add_text(struct buf *out, const char *text)
{
	json_add_string(out, bytes_str(text));
}

static void add_ref(struct buf *out, const char *definition)
{
	buf_addf(out, "{\"$ref\":\"#/definitions/%s\"}", definition);
}

/* Matches a variable, or the whole text in any case, for which JSON Schema has no flag. */
static void add_pattern(struct buf *out, const char *types, const char *pattern)
{
	AUTO(buf) struct buf text = {0};
	buf_add_str(&text, "^(");
	for (const char *p = pattern; *p != '\0'; p++)
		if (isalpha((unsigned char)*p) != 0)
			buf_addf(&text, "[%c%c]", tolower((unsigned char)*p),
				toupper((unsigned char)*p));
		else
			buf_add_byte(&text, (uint8_t)*p);
	buf_add_str(&text, ")$|\\$\\{");
	buf_addf(out, "{\"type\":%s,\"pattern\":", types);
	add_text(out, buf_str(&text));
	buf_add_byte(out, '}');
}

static void add_quantity(struct buf *out, const char *name, enum scalar_kind kind)
{
	AUTO(buf) struct buf pattern = {0};
	buf_add_str(&pattern, "[0-9]+|([0-9]+(\\.[0-9]+)? *(");
	scalar_add_units(&pattern, kind);
	buf_add_str(&pattern, kind == SCALAR_DURATION ? ") *)+" : "))");
	buf_addf(out, ",\"%s\":", name);
	add_pattern(out, "[\"string\",\"integer\"]", buf_str(&pattern));
}

/* A reader of YAML 1.1 takes some words for booleans. */
static void add_words(struct buf *out, const char *const *words)
{
	AUTO(buf) struct buf pattern = {0};
	buf_add_str(out, "{\"anyOf\":[{\"enum\":[");
	for (const char *const *w = words; *w != NULL; w++) {
		buf_add_str(&pattern, w != words ? "|" : "");
		for (const char *p = *w; *p != '\0'; p++)
			buf_addf(&pattern, "%s%c",
				strchr("\\^$.|?*+()[]{}", *p) != NULL ? "\\" : "", *p);
		buf_add_str(out, w != words ? "," : "");
		add_text(out, *w);
		if (scalar_is_word_of_yaml(*w))
			buf_add_str(out, strcmp(*w, "on") == 0 ? ",true" : ",false");
	}
	buf_add_str(out, "]},");
	add_pattern(out, "\"string\"", buf_str(&pattern));
	buf_add_str(out, "]}");
}

/* zero: a word for 0, or NULL. */
static void add_integer(struct buf *out, uint64_t min, uint64_t max, const char *zero)
{
	buf_addf(out, "{\"anyOf\":[{\"type\":\"integer\",\"minimum\":%" PRIu64, min);
	if (max != 0 && max < NO_MOST)
		buf_addf(out, ",\"maximum\":%" PRIu64, max);
	buf_add_str(out, "},{\"$ref\":\"#/definitions/variable\"}");
	if (zero != NULL)
		buf_addf(out, ",{\"const\":\"%s\"}", zero);
	buf_add_str(out, "]}");
}

/* A member's name, and behind its type what people need to know. */
static void begin_member(struct buf *out, const char *name, bool is_first)
{
	buf_add_str(out, is_first ? "" : ",");
	add_text(out, name);
	buf_add_str(out, ":{\"allOf\":[");
}

static void end_member(struct buf *out, const char *help, const char *def)
{
	AUTO(free) char *text =
		xasprintf("%s%s%s", help, def != NULL ? "; default: " : "", def != NULL ? def : "");
	buf_add_str(out, "],\"description\":");
	add_text(out, text);
	buf_add_byte(out, '}');
}

/* ---- our own options ------------------------------------------------------------------------- */

static const char *const sections[] = {
	[SECTION_BROKER] = "broker",
	[SECTION_DATABASE] = "database",
	[SECTION_CONSUMER] = "consumer",
	[SECTION_BINDING] = "binding",
	[SECTION_ROUTE] = "route",
	[SECTION_SCHEDULE] = "schedule",
};

/* The definition that an option with sections refers to. */
static const char *section_of(const char *name)
{
	if (strcmp(name, "routes") == 0)
		return "route_or_ignore";
	for (int id = SECTION_BROKER; id < SECTION_COUNT; id++)
		if (strncmp(name, sections[id], strlen(sections[id])) == 0)
			return sections[id];
	return "consumer";
}

static void add_type(struct buf *out, const struct option *o)
{
	switch (o->type) {
	case OPTION_WORD:
	case OPTION_WORD_TEXT:
		add_words(out, o->words);
		break;
	case OPTION_COUNT:
		add_integer(out, o->min, o->max, o->zero);
		break;
	case OPTION_RANGE:
		buf_add_str(out, "{\"anyOf\":[");
		add_integer(out, o->min, o->max, o->zero);
		buf_add_str(out,
			",{\"type\":\"string\",\"pattern\":\"^[0-9]+ *([.][.]|-) *[0-9]+$\"}]}");
		break;
	case OPTION_BOOL:
		add_ref(out, "boolean");
		break;
	case OPTION_PERCENT:
		add_ref(out, "percentage");
		break;
	case OPTION_SECONDS:
	case OPTION_DURATION:
		buf_add_str(out, "{\"anyOf\":[{\"$ref\":\"#/definitions/duration\"}");
		if (o->zero != NULL) {
			buf_add_byte(out, ',');
			add_words(out, (const char *const[]){o->zero, NULL});
		}
		buf_add_str(out, "]}");
		break;
	case OPTION_SIZE:
		add_ref(out, "size");
		break;
	case OPTION_PATHS:
	case OPTION_TEXTS:
	case OPTION_URIS:
	case OPTION_SOURCES:
		add_ref(out, "texts");
		break;
	case OPTION_DURATIONS:
		buf_add_str(out,
			"{\"type\":\"array\",\"items\":{\"$ref\":\"#/definitions/duration\"}}");
		break;
	case OPTION_BINDINGS:
		buf_add_str(
			out, "{\"type\":\"array\",\"items\":{\"$ref\":\"#/definitions/binding\"}}");
		break;
	case OPTION_SQLSTATES:
	case OPTION_NAMED_SOURCES:
	case OPTION_ARGUMENTS:
	case OPTION_FREE:
		buf_add_str(out, "{\"type\":[\"object\",\"null\"]}");
		break;
	case OPTION_ONE:
		add_ref(out, section_of(o->name));
		break;
	case OPTION_MANY:
		buf_addf(out,
			"{\"type\":\"object\",\"additionalProperties\":{\"$ref\":\"#/definitions/"
			"%s\"}}",
			section_of(o->name));
		break;
	case OPTION_TEXT:
	case OPTION_NAME:
	case OPTION_HANDLER:
	case OPTION_IDENTIFIER:
	case OPTION_PATH:
	case OPTION_DIRECTORY:
	case OPTION_CONNINFO:
	case OPTION_URI:
	case OPTION_URL:
	case OPTION_ADDRESS:
	case OPTION_SOURCE:
	case OPTION_TYPE_COUNT:
		add_ref(out, "text");
		break;
	}
}

/* Options such as "batch.max" and "batch.time" stand beside each other, in one object. */
static void add_section(struct buf *out, enum section_id id)
{
	const struct section *s = schema_section(id);
	buf_add_str(out,
		"\"type\":[\"object\",\"null\"],\"additionalProperties\":false,\"properties\":{");
	for (size_t i = 0; i < s->n; i++) {
		const struct option *o = &s->options[i];
		if ((o->flags & OPTION_OF_ROLES) != 0)
			continue;
		size_t n = strcspn(o->name, ".");
		bool is_inner = o->name[n] == '.';
		bool begins = is_inner &&
			(i == 0 || strncmp(s->options[i - 1].name, o->name, n + 1) != 0);
		bool ends = is_inner &&
			(i + 1 == s->n || strncmp(s->options[i + 1].name, o->name, n + 1) != 0);
		if (begins)
			buf_addf(out,
				"%s\"%.*s\":{\"type\":[\"object\",\"null\"],"
				"\"additionalProperties\":false,\"properties\":{",
				i != 0 ? "," : "", (int)n, o->name);
		begin_member(out, o->name + (is_inner ? n + 1 : 0), i == 0 || begins);
		add_type(out, o);
		end_member(out, o->help, o->def != NULL ? o->def : o->computed);
		if (ends)
			buf_add_str(out, "}}");
	}
	buf_add_byte(out, '}');
}

/* ---- options of handlers --------------------------------------------------------------------- */

static void add_options(struct buf *out, const struct inboxd_option *options);

static void add_handler_type(struct buf *out, const struct inboxd_option *o)
{
	switch (o->type) {
	case INBOXD_NUMBER:
		add_integer(out, o->min, o->max, NULL);
		break;
	case INBOXD_BOOLEAN:
		add_ref(out, "boolean");
		break;
	case INBOXD_DURATION:
		add_ref(out, "duration");
		break;
	case INBOXD_SIZE:
		add_ref(out, "size");
		break;
	case INBOXD_WORD:
		add_words(out, o->words);
		break;
	case INBOXD_OPTIONS: /* a text alone is the value of the first one */
		buf_add_str(out, "{\"anyOf\":[{\"$ref\":\"#/definitions/text\"},{");
		add_options(out, o->options);
		buf_add_str(out, "}]}");
		break;
	default:
		add_ref(out, "text");
	}
}

static void add_options(struct buf *out, const struct inboxd_option *options)
{
	buf_add_str(out,
		"\"type\":[\"object\",\"null\"],\"additionalProperties\":false,\"properties\":{");
	for (const struct inboxd_option *o = options; o != NULL && o->name != NULL; o++) {
		AUTO(buf) struct buf type = {0};
		add_handler_type(&type, o);
		begin_member(out, o->name, o == options);
		if ((o->flags & INBOXD_MAP) != 0)
			buf_addf(out, "{\"type\":\"object\",\"additionalProperties\":%s}",
				buf_str(&type));
		else if ((o->flags & INBOXD_LIST) != 0)
			buf_addf(out, "{\"anyOf\":[%s,{\"type\":\"array\",\"items\":%s}]}",
				buf_str(&type), buf_str(&type));
		else
			buf_add_str(out, buf_str(&type));
		end_member(out, o->help, o->def);
	}
	buf_add_byte(out, '}');
}

/* "if the handler is this one, its options are these", for each that can be loaded. */
static void add_handlers(struct buf *out, const struct string_list *directories)
{
	glob_t found = {0};
	bool is_first = true;
	for (size_t i = 0; i < directories->n; i++) {
		AUTO(free) char *pattern = xasprintf("%s/*.so", directories->items[i]);
		(void)glob(pattern, i != 0 ? GLOB_APPEND : 0, NULL, &found);
	}
	for (size_t i = 0; i < found.gl_pathc; i++) {
		const char *file = strrchr(found.gl_pathv[i], '/') + 1;
		AUTO(free) char *name = xstrndup(file, strlen(file) - 3);
		struct handler_copy copy = {.fd = -1};
		struct inboxd_handler handler;
		struct err err;
		if (handler_copy_take(directories, name, "/tmp", &copy, &err) != RC_OK ||
			(copy.sanitizers[0] != '\0' && !tools_has_sanitizer()) ||
			handler_load(&copy, &handler, &err) != RC_OK || handler.options == NULL)
			continue;
		buf_addf(out,
			"%s{\"if\":{\"required\":[\"handler\"],\"properties\":{\"handler\":"
			"{\"const\":\"%s\"}}},\"then\":{\"properties\":{\"options\":{",
			is_first ? "" : ",", name);
		add_options(out, handler.options);
		buf_add_str(out, "}}}}");
		is_first = false;
	}
	globfree(&found);
}

/* ---- the whole ------------------------------------------------------------------------------- */

void schema_print(const struct string_list *handler_directories, struct buf *out)
{
	AUTO(buf) struct buf handlers = {0};
	add_handlers(&handlers, handler_directories);
	buf_add_str(out, "{\"$schema\":\"http://json-schema.org/draft-07/schema#\",");
	buf_addf(out, "\"title\":\"inboxd.yaml\",\"definitions\":{%s", definitions);
	buf_add_str(out, ",\"boolean\":");
	add_pattern(out, "[\"boolean\",\"string\"]", "true|false|yes|no|on|off");
	add_quantity(out, "duration", SCALAR_DURATION);
	add_quantity(out, "size", SCALAR_SIZE);
	buf_add_str(out, ",\"route_or_ignore\":{\"anyOf\":[{\"$ref\":\"#/definitions/route\"},");
	add_words(out, (const char *const[]){"ignore", NULL});
	buf_add_str(out, "]}");
	for (int id = SECTION_BROKER; id < SECTION_COUNT; id++) {
		buf_addf(out, ",\"%s\":{", sections[id]);
		add_section(out, (enum section_id)id);
		if ((id == SECTION_CONSUMER || id == SECTION_ROUTE) && handlers.size != 0)
			buf_addf(out, ",\"allOf\":[%s]", buf_str(&handlers));
		buf_add_byte(out, '}');
	}
	buf_add_str(out, "},");
	buf_add_str(out, "\"patternProperties\":{\"^x-\":{}},");
	add_section(out, SECTION_TOP);
	buf_add_str(out, "}\n");
}
