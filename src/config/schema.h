/* SPDX-License-Identifier: MIT */
/* The table of options: what the configuration may contain, of which type, and where the value
 * goes. Reading, printing and the tests of the manual page all follow it. */
#ifndef INBOXD_CONFIG_SCHEMA_H
#define INBOXD_CONFIG_SCHEMA_H

#include "config/scalar.h"

enum section_id {
	SECTION_TOP,
	SECTION_BROKER,
	SECTION_DATABASE,
	SECTION_CONSUMER,
	SECTION_BINDING,
	SECTION_ROUTE,
	SECTION_SCHEDULE,
	SECTION_COUNT,
};

/* Type of an option, and of its field in the section's struct. */
enum option_type {
	/* char *; NULL: not set */
	OPTION_TEXT,       /* min to max bytes; max 0: any */
	OPTION_NAME,       /* CONFIG_NAME_MAX of [A-Za-z0-9_.-] */
	OPTION_HANDLER,    /* a name without .so */
	OPTION_IDENTIFIER, /* an SQL identifier */
	OPTION_PATH,       /* of a file, made absolute; may name a credential of the service */
	OPTION_DIRECTORY,  /* made absolute */
	OPTION_WORD_TEXT,  /* one of words */
	OPTION_CONNINFO,   /* a connection string of libpq */
	OPTION_URI,
	OPTION_URL,     /* http or https */
	OPTION_ADDRESS, /* to listen on */
	OPTION_SOURCE,
	OPTION_RANGE, /* a number from min to max, two such as "2..8", or the word `zero` */
	/* numbers from min to max */
	OPTION_COUNT,    /* uint32_t */
	OPTION_PERCENT,  /* uint32_t */
	OPTION_SECONDS,  /* uint32_t, in s; min and max in ms */
	OPTION_DURATION, /* uint32_t, in ms */
	OPTION_SIZE,     /* uint64_t */
	OPTION_WORD,     /* unsigned, index into words */
	OPTION_BOOL,     /* bool */
	/* lists and maps: a pointer to the items, and behind it their number */
	OPTION_PATHS, /* of directories; these four also take a single text */
	OPTION_TEXTS,
	OPTION_URIS,
	OPTION_SOURCES,
	OPTION_DURATIONS,
	OPTION_SQLSTATES,
	OPTION_NAMED_SOURCES,
	OPTION_ARGUMENTS,
	OPTION_BINDINGS,
	/* others */
	OPTION_FREE, /* struct yaml_node *: the handler's own options */
	OPTION_ONE,  /* a section with a struct of its own */
	OPTION_MANY, /* a map of names to such sections */
	OPTION_TYPE_COUNT,
};

enum {
	OPTION_REQUIRED = 1,
	OPTION_SECRET = 2,       /* never shown */
	OPTION_OWN = 4,          /* of one consumer only: not in defaults */
	OPTION_OF_BROKER = 8,    /* left out for workers */
	OPTION_OF_DATABASE = 16, /* left out for consumer processes */
	OPTION_OF_HANDLER = 32,  /* left out for all but workers */
	OPTION_AT_START = 64,    /* a change takes effect when the service is restarted */
	OPTION_OF_SERVICE =
		128,            /* left out for all roles but web: a change does not concern them */
	OPTION_OF_TRACER = 256, /* left out for all other roles */
	OPTION_OF_ROLES = 512,  /* computed for the roles: people neither write nor see it */
};

struct option {
	const char *name; /* "workers"; "batch.max" inside a map */
	const char *help;
	enum option_type type;
	size_t offset;     /* of the field */
	const char *def;   /* YAML text of the default; NULL: none, or computed */
	uint64_t min, max; /* NO_MOST: any that is not below min */
	unsigned flags;
	const char *const *words; /* NULL-terminated */
	const char *zero;         /* a word for 0, which is not between min and max; NULL: none */
	const char *computed;     /* describes a computed default */
	const char *refused;      /* a value that is refused for a reason … ("0", "off") */
	const char *why;          /* … which is this */
	const char *beyond;       /* what to do in place of a value above max; NULL: nothing */
	const char *others;       /* names in other programs: " host url "; NULL: none */
};

#define DELIVERY_LIMIT_MAX 1000000
#define NO_MOST ((uint64_t)INT64_MAX)

struct section {
	const char *name; /* as errors name it: "broker" */
	const struct option *options;
	size_t n;
	size_t size; /* of its struct */
	size_t list; /* where struct config has the list of all of them, and then their number */
};

const struct section *schema_section(enum section_id id);

/* The option, or the first of the map with that name ("batch" finds "batch.max"); NULL: none. */
const struct option *schema_find(const struct section *s, const char *name);

/* The name among n that was probably meant by `name`; NULL if none is near. */
const char *schema_nearest(const char *name, const char *const *names, size_t n);

/* Appends a hint for an unknown option; map: where it is, "batch." or "". */
void schema_hint_unknown(
	const struct section *s, const char *map, const char *name, struct buf *out);

#endif
