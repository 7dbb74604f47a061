/* foreign.h: foreign-data wrappers, their servers, and the user mappings of these: rows of
 * rustydb_foreign, in the caller's transaction.
 *
 * Promises: owners and ACLs are those of securable.h. The role of a mapping counts as its
 *           owner, so the role cannot be dropped before the mapping.
 * Does not: lock. A writer calls foreign__lock() of sql/define/foreign.h first.
 * Thread:   the session's. Results lie in cx->arena.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/access/securable.h"

#define RUSTYDB_FOREIGN_OID 16020u

struct foreign_object {
    struct foreign_object *next; /* of a list */
    uint32_t id;
    enum acl_kind kind;         /* ACL_WRAPPER, ACL_SERVER or ACL_USER_MAPPING */
    const char *name;           /* "" for a mapping */
    uint32_t parent;            /* the wrapper of a server, the server of a mapping; else 0 */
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
/* The servers of a wrapper or the mappings of a server, the oldest first. */
MUST_CHECK enum status catalog_foreign_children(struct sql_context *cx, uint32_t parent,
                                                struct foreign_object **list_out);

/* Adds the object and gives it an id, or replaces the one whose id it has. */
MUST_CHECK enum status catalog_put_foreign(struct sql_context *cx,
                                           struct foreign_object *object);
MUST_CHECK enum status catalog_drop_foreign(struct sql_context *cx, uint32_t id);
