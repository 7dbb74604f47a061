/* extension.h: the extensions that a database has created: rows of rustydb_extension, and those
 * that every database has.
 *
 * Does not: check privileges, or lock an extension.
 * Thread:   the session's. Results lie in cx->arena.
 * See:      ADR 0094.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"
#include "sql/func/system/object_address.h"

struct installed_extension {
    struct installed_extension *next; /* of the same look-up */
    uint32_t id, schema;
    const char *name, *version;
    unsigned member_count;
    uint32_t *members; /* ids: that of its type first, then functions and operators */
    /* The further members that ALTER EXTENSION has added. Each goes only with the extension. */
    unsigned added_count;
    struct object_address *added;
};

/* Each finds the first extension that fits; NULL: none. */
MUST_CHECK enum status catalog_extension_by_name(struct sql_context *cx, const char *name,
                                                 struct installed_extension **extension_out);
/* The objects of a built-in extension lie in pg_catalog, and their names begin with its name.
 * They can also be named with the schema in which it was created. */
MUST_CHECK enum status catalog_shows_built_in(struct sql_context *cx, uint32_t schema,
                                              const char *name, bool *shows_out);
/* For a look-up that has failed: 0A000 if it has asked for an unbuilt member of an extension
 * of the database. That replaces an error in cx->diag. `schema` NULL: the search path. */
MUST_CHECK enum status catalog_refuse_unbuilt_function(struct sql_context *cx,
                                                       const char *schema, const char *name);
MUST_CHECK enum status catalog_refuse_unbuilt_type(struct sql_context *cx, const char *schema,
                                                   const char *name);
MUST_CHECK enum status catalog_extension_by_id(struct sql_context *cx, uint32_t id,
                                               struct installed_extension **extension_out);
MUST_CHECK enum status catalog_extension_of_member(struct sql_context *cx, uint32_t member,
                                                   struct installed_extension **extension_out);
/* The same for a change that relies on the answer: 40001 if others have changed it since the
 * snapshot of REPEATABLE READ. */
MUST_CHECK enum status catalog_newest_extension_of(struct sql_context *cx, uint32_t member,
                                                   struct installed_extension **extension_out);
/* All of the database. */
MUST_CHECK enum status catalog_extensions(struct sql_context *cx,
                                          struct installed_extension **list_out);

/* The types of an extension, which are its first members. */
struct member_types {
    const struct type **items;
    unsigned count;
};
MUST_CHECK enum status catalog_extension_types(struct sql_context *cx,
                                               const struct installed_extension *extension,
                                               struct member_types *types_out);
/* What a model, or the array of one, is among these types; any other type itself. */
const struct type *member_types_own(struct member_types types, const struct type *type);
/* The id of the extension's function with this symbol; 0: none. */
MUST_CHECK enum status catalog_extension_symbol(struct sql_context *cx,
                                                const struct installed_extension *extension,
                                                const char *symbol, uint32_t *id_out);

/* False until the `finalize` of release 0.6.1. */
MUST_CHECK enum status catalog_can_store_extensions(struct sql_context *cx, bool *can_out);
/* 0A000 until then. */
MUST_CHECK enum status catalog_require_extensions(struct sql_context *cx, const char *what);
/* Adds an extension of the current role and gives it an id, or replaces the one whose id it
 * has. 23505 if another transaction has created one of that name meanwhile. */
MUST_CHECK enum status catalog_put_extension(struct sql_context *cx,
                                             struct installed_extension *extension);
/* Makes those that were added to it ordinary objects again. */
MUST_CHECK enum status catalog_release_added(struct sql_context *cx, uint32_t id);
/* With its `members`. The caller drops those that were added. */
MUST_CHECK enum status catalog_drop_extension(struct sql_context *cx, uint32_t id);
/* The id of the catalog table, for locking it. */
uint32_t catalog_extension_table(void);
