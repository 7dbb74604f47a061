/* mentions.h: finds the definitions that name an object, without reading all others.
 *
 * Promises: a search gives every definition that names the object in the rows which the caller
 *           sees. It may give more, such as one that was rolled back, so the caller looks at
 *           each. It knows types, functions, collations, schemas, roles, defaults, reg*
 *           constants and what keys and triggers derive from; rustydb_depend has what needs
 *           a relation.
 * Owns:     an index in the memory of the engine.
 * Thread:   any session's.
 * See:      docs/adr/0120-mentions.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/rows/change.h"

struct mentions;
struct user_function;

struct sought {
    uint32_t ids[2];  /* either of them, such as a type and its array type; 0: none */
    bool as_constant; /* as in '16390'::regclass; else in any other way */
    bool as_role;     /* see mentions_role_users() */
};

struct mentions *mentions_new(void);
void mentions_free(struct mentions *mentions); /* NULL is fine */
/* Does the stored text name a temporary function or type? */
bool mentions_has_temporary(struct slice stored);
/* 0A000 if this catalog row of a permanent object names one. */
MUST_CHECK enum status mentions_refuse_temporary(struct sql_context *cx,
                                                 const struct table_def *table,
                                                 const struct value *values);
/* The transaction has written this row into a catalog table that all sessions see. */
void mentions_note_row(struct sql_context *cx, const struct table_def *table,
                       const struct value *values);

/* Appends the ids of the relations, types and functions that may name it, ascending. A relation
 * names its schema and the ids of its defaults, too. */
MUST_CHECK enum status mentions_find(struct sql_context *cx, struct sought sought,
                                     struct buf *ids);
/* As catalog_each_table(), for the relations among them. */
MUST_CHECK enum status mentions_each_table(struct sql_context *cx, struct sought sought,
                                           catalog_each_fn each, void *arg);
/* The same for all that may hold a value of the type, also inside of other types. */
MUST_CHECK enum status mentions_each_holder(struct sql_context *cx, uint32_t type,
                                            catalog_each_fn each, void *arg);

/* The result of one search, for a caller that looks at several kinds of definitions. */
struct mention_users {
    bool are_all;   /* the index does not know built-in objects, such as the schema `public` */
    struct buf ids; /* its bytes lie in cx->arena */
};
MUST_CHECK enum status mentions_users(struct sql_context *cx, struct sought sought,
                                      struct mention_users *users_out);
/* The relations, policies and objects of rustydb_acl that may belong to the role or name it. */
MUST_CHECK enum status mentions_role_users(struct sql_context *cx, uint32_t id,
                                           struct mention_users *users_out);
/* As catalog_find_functions(), catalog_each_type() and catalog_each_table(), among them. */
MUST_CHECK enum status mention_users_functions(struct sql_context *cx,
                                               const struct mention_users *users,
                                               struct user_function **list_out);
MUST_CHECK enum status mention_users_each_type(
    struct sql_context *cx, const struct mention_users *users,
    enum status (*visit)(void *arg, const struct type *type, uint32_t schema), void *arg);
MUST_CHECK enum status mention_users_each_table(struct sql_context *cx,
                                                const struct mention_users *users,
                                                catalog_each_fn each, void *arg);
