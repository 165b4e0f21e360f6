/* SPDX-License-Identifier: MIT */
/* YAML text to a tree of nodes with their places.  The only includer of libyaml.
 *
 * Less than YAML is read, so that a file says what it seems to say: one document, scalar keys, each
 * once in its map, no tags.  A scalar is text; whoever needs a number reads one from the text.
 * Only null is told apart: a plain scalar that is empty, `~` or `null`. */
#ifndef INBOXD_CONFIG_YAML_H
#define INBOXD_CONFIG_YAML_H

#include "base/arena.h"
#include "config/diag.h"
#include "config/privacy.h"
#include "config/yaml_limits.h"

enum node_kind { NODE_NULL, NODE_SCALAR, NODE_LIST, NODE_MAP };

struct yaml_node {
	enum node_kind kind;
	bool is_quoted;  /* scalar: not plain */
	bool is_broken;  /* an error about it was reported already */
	bool is_literal; /* a number, true or false by the option's type: never printed in quotes */
	enum privacy privacy; /* scalar: see mark_privacy */
	struct place place;
	char *text;     /* scalar (and null: as written): UTF-8 without NUL; else empty */
	char *written;  /* the text before environment variables were replaced; NULL: the same */
	int64_t number; /* what the option's type makes of a scalar's text */
	char *secret;   /* the content of the file that an option INBOXD_SECRET names */
	char *secret_file;
	const char
		*unset; /* Names a variable that it needs, and its place: see config_load_lazily. */
	struct yaml_node **keys;  /* map: n scalars, in order of the file */
	struct yaml_node **items; /* map, list: n nodes */
	size_t n;
	const char *anchor; /* the name behind its "&"; NULL: none */
	const char *alias;  /* the name behind its "*"; the node is null until yaml_alias_expand */
	bool is_copy;       /* made by an alias */
	enum privacy *shared_privacy; /* of a scalar and its copies; NULL: there are none */
};

/* Owns nodes, files and texts, so that trees may share parts. */
struct yaml_pool {
	struct arena memory;
	struct diag_file *files;        /* the last one first */
	struct credential *credentials; /* as config_become_service has kept them */
	uint64_t secrets_stamp;         /* see config_secrets_stamp */
};

void yaml_pool_done(struct yaml_pool *pool);

/* A new file of the pool; text is copied, and UTF-8 gets line feeds as line ends. */
struct diag_file *yaml_add_file(
	struct yaml_pool *pool, const char *name, const char *directory, struct bytes text);

/* The file's document, an empty map for an empty file.  NULL if it is not YAML at all; after other
 * errors the tree can be checked further.  All errors go to d. */
struct yaml_node *yaml_parse(struct yaml_pool *pool, const struct diag_file *file, struct diags *d);

/* Replaces aliases and merges with copies, and removes the top-level keys that begin with "x-".
 * Returns root, which may be NULL, or NULL if the copies exceed a limit.  All errors go to d. */
struct yaml_node *yaml_alias_expand(
	struct yaml_pool *pool, struct yaml_node *root, struct diags *d);

/* Value of a key; NULL if there is none, or the node is NULL or no map. */
struct yaml_node *yaml_find(const struct yaml_node *map, const char *key);

/* The node at a path of names and indexes with `separator` between them, "parameters/0"; "" is root
 * itself.  In a name '~1' stands for '/' and '~0' for '~'.  NULL if there is none; *ret_place,
 * unless NULL, is the place of the longest part of the path that is there. */
struct yaml_node *yaml_at(
	struct yaml_node *root, const char *path, char separator, struct place *ret_place);

/* Returns the first `unset` of the node or below it.  The node may be NULL. */
const char *yaml_find_unset(const struct yaml_node *node);

/* The order of a map does not count.  b may be NULL. */
bool yaml_equal(const struct yaml_node *a, const struct yaml_node *b);

/* Place of the key, or of the node if it has no such key. */
struct place yaml_key_place(const struct yaml_node *map, const char *key);

struct yaml_node *yaml_new(struct yaml_pool *pool, enum node_kind kind, struct place place);
struct yaml_node *yaml_new_scalar(struct yaml_pool *pool, struct place place, struct bytes text);
/* Appends to a list (key NULL) or map of the pool. */
void yaml_append(struct yaml_pool *pool, struct yaml_node *to, struct yaml_node *key,
	struct yaml_node *item);

void yaml_remove(struct yaml_node *map, size_t index);

/* Both merge two maps and the maps inside them, and share no value with `from`.  If both have
 * another value, the first keeps that of `into`.  The second takes that of `from`, where ~ or null
 * removes the name. */
void yaml_merge(struct yaml_pool *pool, struct yaml_node *into, const struct yaml_node *from);
void yaml_override(struct yaml_pool *pool, struct yaml_node *into, const struct yaml_node *from);

/* The place `offset` bytes into a scalar's text as written, if the file has that text unchanged on
 * one line; else the scalar's beginning. */
struct place yaml_place_in(const struct yaml_node *scalar, size_t offset);

#endif
