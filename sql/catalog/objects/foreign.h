/* foreign.h: foreign-data wrappers, their servers, and the user mappings and foreign tables of
 * these: rows of rustydb_foreign, in the caller's transaction.
 *
 * Promises: owners and ACLs are those of securable.h. The role of a mapping counts as its
 *           owner, so the role cannot be dropped before the mapping. The row of a foreign table
 *           has the id of its relation, and is dropped with it.
 * Does not: lock. A writer calls foreign__lock() of sql/define/foreign.h first.
 * Thread:   the session's. Results lie in cx->arena.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/access/securable.h"

#define RUSTYDB_FOREIGN_OID 16020u

struct foreign_object {
    struct foreign_object *next; /* of a list */
    uint32_t id;
    enum acl_kind kind; /* ACL_WRAPPER, ACL_SERVER, ACL_USER_MAPPING or ACL_RELATION */
    const char *name;   /* "" for a mapping or a table */
    /* The extension of a wrapper or 0, the wrapper of a server, the server of the others. */
    uint32_t parent;
    uint32_t role;              /* of a mapping, which may be for ROLE_PUBLIC */
    const char *type, *version; /* of a server; NULL: none */
    struct value options;       /* a text[] of "name=value", or NULL */
};

static inline bool
acl_kind_is_foreign(enum acl_kind kind)
{
    return kind == ACL_WRAPPER || kind == ACL_SERVER || kind == ACL_USER_MAPPING;
}

/* All three give NULL if there is no such object. */
MUST_CHECK enum status catalog_foreign_by_id(struct sql_context *cx, uint32_t id,
                                             struct foreign_object **object_out);
MUST_CHECK enum status catalog_foreign_by_name(struct sql_context *cx, enum acl_kind kind,
                                               const char *name,
                                               struct foreign_object **object_out);
MUST_CHECK enum status catalog_user_mapping(struct sql_context *cx, uint32_t server,
                                            uint32_t role, struct foreign_object **object_out);
/* Those that have this parent, the oldest first. */
MUST_CHECK enum status catalog_foreign_children(struct sql_context *cx, uint32_t parent,
                                                struct foreign_object **list_out);

/* Adds the object and gives it an id, or replaces the one whose id it has. */
MUST_CHECK enum status catalog_put_foreign(struct sql_context *cx,
                                           struct foreign_object *object);
MUST_CHECK enum status catalog_drop_foreign(struct sql_context *cx, uint32_t id);

/* pg_attribute.attfdwoptions, which has the form of foreign_object.options. */
MUST_CHECK enum status catalog_foreign_column_options(struct sql_context *cx,
                                                      struct object_id table,
                                                      unsigned attribute_no,
                                                      struct value *options_out);
MUST_CHECK enum status catalog_set_foreign_column_options(struct sql_context *cx,
                                                          struct object_id table,
                                                          unsigned attribute_no,
                                                          struct value options);

/* The wrapper at or above `object`, and what its extension says about it; NULL: it has none. */
struct extension_wrapper;
MUST_CHECK enum status catalog_wrapper_of(struct sql_context *cx,
                                          const struct foreign_object *object,
                                          const char **name_out,
                                          const struct extension_wrapper **code_out);
/* The error for a change of a foreign table's rows. `action` is such as "insert into". */
enum status catalog_refuse_foreign_change(struct sql_context *cx, const struct table_def *table,
                                          const char *action);
/* table_def.view_rows of a foreign table. Its rows come from sql/exec/foreign_scan.c. */
enum status catalog_scan_foreign_table(const struct table_def *table, struct sql_context *cx,
                                       struct value **values_out, unsigned *row_count_out);

struct foreign_option {
    const char *name, *value;
};
/* Splits an item of foreign_object.options. */
struct foreign_option foreign_option_of(struct arena *arena, struct slice item);

/* Where the rows of a foreign table are. */
struct foreign_file {
    const char *path;
    struct foreign_option *options; /* the other options of the table */
    unsigned option_count;
};
/* 55000 if the wrapper has no handler. */
MUST_CHECK enum status catalog_foreign_file(struct sql_context *cx,
                                            const struct table_def *table,
                                            struct foreign_file *file_out);
