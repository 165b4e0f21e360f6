/* SPDX-License-Identifier: MIT */
/* From YAML nodes to the typed configuration, with errors that say what would be right: what
 * load.c, check.c, identity.c, read_section.c and read.c share. */
#ifndef INBOXD_CONFIG_READ_H
#define INBOXD_CONFIG_READ_H

#include "config/config.h"
#include "config/schema.h"
#include "config/yaml.h"

struct reading {
	struct config *config;
	struct yaml_pool *pool; /* owns the values */
	struct diags *diags;
	struct buf path;             /* name of the current option: "consumers.orders.batch.max" */
	const struct yaml_node *key; /* of the current item of a map */
	bool is_quiet;               /* errors here were reported before */
	bool is_defaults;            /* reading `defaults:`: nothing is required */
	bool is_role; /* reading what config_print wrote: it has only what the role needs */
};

/* ---- errors -------------------------------------------------------------------------------- */

/* Adds a name to the path; returns what read_leave takes to remove it again. */
size_t read_enter(struct reading *r, const char *name);
void read_leave(struct reading *r, size_t mark);

/* Adds the error "PATH text" ("PATH: text" if text begins with a colon), with a hint after a line
 * feed as for diag_add.  Returns false. */
bool read_error(struct reading *r, struct place place, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));

/* Appends all errors and frees them; true if there were none. */
bool read_end(struct reading *r, struct buf *errors);

/* The error "must be …, not …", with this hint; NULL: the default.  Returns false. */
bool read_must_be(
	struct reading *r, const struct option *o, const struct yaml_node *node, const char *hint);

/* Appends what a value must be: "a duration from 1s to 1h". */
void read_describe(const struct option *o, struct buf *out);

/* The hint "NAME: HELP". */
char *read_help(struct reading *r, const struct option *o);

/* The value for an error: quoted, or described if it is secret or from the environment. */
const char *read_quote(struct reading *r, const struct option *o, const struct yaml_node *node);

/* ---- values -------------------------------------------------------------------------------- */

/* Whether node is a scalar with a value; if not, that is an error. */
bool read_is_scalar(struct reading *r, const struct option *o, const struct yaml_node *node);

/* Checks a scalar by the option's type, and sets the node's number and the text to print. */
bool read_scalar(struct reading *r, const struct option *o, struct yaml_node *node);

/* Reads a scalar into a field as enum option_type has it; texts belong to the pool.  If the value
 * is wrong, reports that, leaves the field unchanged and returns false. */
bool read_value(struct reading *r, const struct option *o, struct yaml_node *node, void *field);

/* ---- sections ------------------------------------------------------------------------------ */

/* A section's nodes: its own, and those of `defaults:`; each may be NULL. */
struct level {
	struct yaml_node *own;
	struct yaml_node *defaults;
	struct place place; /* of its name */
};

/* First member of struct config and of each broker, database and consumer. */
struct config_origin {
	struct level level;
	struct yaml_pool *pool;
	char *path; /* "consumers.orders" */
	char *name; /* "orders" */
	/* The value of each option in the section's table, defaults included; NULL: not set. */
	struct yaml_node **values;
};

/* The node of an option ("batch.max") in the section's own map or else in defaults; NULL: none. */
struct yaml_node *level_find(const struct level *at, const char *name);

/* The place of an option's value, or of a list's item; without either, of the section's name. */
struct place option_place(const struct level *at, const char *option, size_t item);

/* Reports names in a map that are no options of the section; prefix: "" for its own map, "batch."
 * for a map in it. False, also reported: it is no map. */
bool read_names(struct reading *r, const struct section *s, const char *prefix,
	const struct yaml_node *map);

/* An option's default as a node of its own: "x", or "[x, y]". */
struct yaml_node *read_default(struct reading *r, const struct option *o, struct place place);

/* Reads a section's options into the struct at base.  Returns config_origin.values. */
struct yaml_node **read_section(
	struct reading *r, enum section_id id, const struct level *at, void *base);

/* The same for a struct that begins with its origin, which this sets. */
void read_origin(struct reading *r, enum section_id id, const char *name, const struct level *at,
	void *base);

/* Sets an option that has no value yet to one that follows from other options. */
void read_computed(
	struct reading *r, enum section_id id, void *base, const char *option, const char *text);

/* ---- checks of options against each other -------------------------------------------------- */

/* Reports an error with its hint at an option's name, "tls.cert"; if that is not in the section
 * itself, at the map or section it belongs to. */
void refuse_if(struct reading *r, const struct level *at, bool is_wrong, const char *option,
	const char *fmt, ...) __attribute__((format(printf, 5, 6)));

/* These read rate and stream_start; also in defaults. */
void check_stream_start(struct reading *r, struct config_consumer *c);
void rate_read(struct reading *r, struct config_consumer *c);
/* The default of prefetch, which is less than `usual` if the rate is low. */
uint64_t rate_prefetch(const struct config_consumer *c, uint64_t usual);
/* Whether the rate lets all held messages run before the broker gives up on them. */
void rate_check(struct reading *r, const struct config_consumer *c);

void check_history(struct reading *r, struct config_consumer *c, struct config_route *route);
void check_group(struct reading *r, const struct config_consumer *c);
void check_endings(struct reading *r, struct config_consumer *c, struct config_route *route);
void check_debounce(struct reading *r, const struct config_route *route);

/* A broker's login and TLS. */
void check_broker(struct reading *r, const struct config_broker *b);

void check_database(struct reading *r, const struct config_database *d);
void check_schedule(struct reading *r, struct config_schedule *s);

/* Returns the "broker" or "database" of a consumer or schedule: the one that is named, or the only
 * one, or the one named default.  Returns NULL with an error if there is none. */
void *find_server(
	struct reading *r, enum section_id id, void *base, const char *option, const char *name);

/* What can be checked in defaults too: compiles key and fingerprint, and checks dead_letter. */
void check_rules(struct reading *r, struct config_consumer *c);

/* Frees what check_rules has made. */
void config_free_rules(struct config_consumer *c);

/* check_rules, sets options that follow from others, broker and database, and checks all that
 * depends on them and on the topology. */
void check_consumer(struct reading *r, struct config_consumer *c);

/* These are for routes, and for the defaults of a consumer. */
void check_route_rules(struct reading *r, struct config_consumer *c, struct config_route *route);
void check_keep(struct reading *r, const struct config_route *route);
/* Also raises the consumer's longest time limit. */
void check_handler_timeout(
	struct reading *r, struct config_consumer *c, const struct config_route *route);
void check_call_keys(struct reading *r, const struct config_route *route);
void complete_options(struct config_route *route);
uint32_t usual_batch_max(const struct config_route *route);

/* After all consumers: gives each its identity, and compares those that share one. */
void check_identities(struct reading *r);

/* Lowers the defaults that would not fit the memory limit of the whole daemon. */
void fit_to_memory(struct reading *r, struct config_consumer *c, uint64_t limit);

/* After that. */
void read_routes(struct reading *r, struct config_consumer *c);

/* Finds the database of the page, and refuses what would open it to strangers. */
void check_web(struct reading *r);
void check_traces(struct reading *r);

#endif
