/* collation.h: the built-in collations, and those of users, which are rows of
 * rustydb_collation. All of them sort by code points. They differ in their names, and in
 * whether they know letters beyond ASCII.
 *
 * Does not: check that the caller may change a collation. Owners are those of securable.h.
 * Thread:   the session's. Results are static, or lie in cx->arena.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"
#include "sql/types/collation.h"

enum { COLLATION_ANY_ENCODING = -1 };

struct collation {
    uint32_t oid, schema;
    int encoding; /* its number in PostgreSQL, or COLLATION_ANY_ENCODING */
    const char *name;
    const char *collate, *ctype;  /* names of locales; NULL: those of the database */
    const struct collation *next; /* in a list of catalog_user_collations() */
};

/* Is it C or POSIX? */
bool locale_knows_ascii_only(const char *locale);
/* NULL is fine. The default collation gives false, whatever the database has. */
bool collation_knows_ascii_only(const struct collation *collation);
/* NULL: no built-in collation has this oid. */
const struct collation *collation_builtin(uint32_t oid);
/* NULL: none has this name, or it does not suit the encoding of the database. */
const struct collation *collation_builtin_named(const struct sql_context *cx, const char *name);
const struct collation *collation_builtins(unsigned *count_out);

static inline bool
collation_is_of_user(uint32_t oid)
{
    return oid >= CATALOG_OBJECT_ID_END;
}

/* In these three, *collation_out is NULL if there is none. A name finds only a collation that
 * suits the encoding of the database. */
MUST_CHECK enum status catalog_collation_by_oid(struct sql_context *cx, uint32_t oid,
                                                const struct collation **collation_out);
MUST_CHECK enum status catalog_collation_in(struct sql_context *cx, uint32_t schema,
                                            const char *name,
                                            const struct collation **collation_out);
/* Along the search path if `schema` is NULL. 42501 without USAGE on the named schema. */
MUST_CHECK enum status catalog_find_collation(struct sql_context *cx, const char *schema,
                                              const char *name,
                                              const struct collation **collation_out);
/* The same, but fails if there is none: 3F000, 42704, or 0A000 for one that PostgreSQL has. */
MUST_CHECK enum status catalog_get_collation(struct sql_context *cx, const char *schema,
                                             const char *name,
                                             const struct collation **collation_out);
MUST_CHECK enum status catalog_user_collations(struct sql_context *cx,
                                               const struct collation **list_out);
/* Would its name alone find it? */
MUST_CHECK enum status catalog_collation_is_visible(struct sql_context *cx,
                                                    const struct collation *collation,
                                                    bool *is_out);
/* Appends its quoted name, with the schema unless it is visible. */
MUST_CHECK enum status catalog_show_collation(struct sql_context *cx,
                                              const struct collation *collation,
                                              struct buf *out);
/* Appends " COLLATE " and that name, or nothing if there is no such collation. */
MUST_CHECK enum status catalog_show_collate_clause(struct sql_context *cx, uint32_t oid,
                                                   struct buf *out);
/* Appends the name by which a stored text finds it, and keeps it from being dropped. */
MUST_CHECK enum status catalog_store_collation_name(struct sql_context *cx,
                                                    const struct collation *collation,
                                                    struct buf *out);

/* 0A000 until the `finalize` of release 0.6.1. */
MUST_CHECK enum status catalog_require_collations(struct sql_context *cx);
/* It gets a new oid, and belongs to the current role. */
MUST_CHECK enum status catalog_add_collation(struct sql_context *cx,
                                             const struct collation *collation);
MUST_CHECK enum status catalog_move_collation(struct sql_context *cx, uint32_t oid,
                                              uint32_t schema, const char *name);
MUST_CHECK enum status catalog_drop_collation(struct sql_context *cx, uint32_t oid);
