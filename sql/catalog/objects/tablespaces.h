/* tablespaces.h: the tablespaces of users (rustydb_tablespace), and which one a relation is in.
 *
 * Does not: touch a volume. Each node makes its own folders from these rows.
 *           Owners and ACLs are in securable.h.
 * Thread:   the session's. Results lie in cx->arena.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

/* As in PostgreSQL. Storage and the definitions say 0 for pg_default, but pg_class says 0 for
 * the tablespace of the database. */
#define TABLESPACE_DEFAULT_OID 1663u
#define TABLESPACE_GLOBAL_OID 1664u

struct tablespace_def {
    uint32_t id;
    const char *name, *location; /* location "": a built-in one */
};

struct tablespace_list {
    unsigned count;
    struct tablespace_def *items;
};
#define TABLESPACES_BUILTIN 2u

/* That of the session's database; 0: pg_default. */
MUST_CHECK enum status catalog_database_tablespace(struct sql_context *cx,
                                                   uint32_t *tablespace_out);
/* The tablespace that a value of pg_class.reltablespace stands for. */
static inline uint32_t
tablespace_of_class(uint32_t stored, uint32_t of_database)
{
    return stored == 0 ? of_database : stored == TABLESPACE_DEFAULT_OID ? 0 : stored;
}

/* The built-in ones come first. */
MUST_CHECK enum status catalog_tablespaces(struct sql_context *cx,
                                           struct tablespace_list *list_out);
/* By its name, or with `name` NULL by `id`. *found_out NULL: there is none. */
MUST_CHECK enum status catalog_find_tablespace(struct sql_context *cx, const char *name,
                                               uint32_t id,
                                               const struct tablespace_def **found_out);
MUST_CHECK enum status catalog_add_tablespace(struct sql_context *cx, const char *name,
                                              const char *location, uint32_t owner,
                                              uint32_t *id_out);
MUST_CHECK enum status catalog_rename_tablespace(struct sql_context *cx, uint32_t id,
                                                 const char *name);
/* 55000 while a relation is in it. The caller holds its lock exclusively. */
MUST_CHECK enum status catalog_drop_tablespace(struct sql_context *cx,
                                               const struct tablespace_def *tablespace);
/* Of a table or an index. Its pages move once the transaction has committed. */
MUST_CHECK enum status catalog_set_tablespace(struct sql_context *cx, struct object_id relation,
                                              uint32_t tablespace);
/* The bytes of a table with its long values, or of an index, on this node. */
uint64_t catalog_relation_bytes(struct sql_context *cx, struct object_id relation,
                                bool is_index);
