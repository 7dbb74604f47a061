/* securable.h: the owner and the ACL of any object, wherever the catalogs keep them.
 *
 * Promises: a role that is written into either is locked against DROP and RENAME.
 * Does not: check that the caller may change them (access.h).
 * Thread:   the session's. Results lie in cx->arena.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"
#include "sql/func/system/acl.h"

#define LANGUAGE_INTERNAL_OID 12u
#define LANGUAGE_C_OID 13u
#define LANGUAGE_SQL_OID 14u
#define LANGUAGE_PLPGSQL_OID 16300u

static inline bool
language_is_trusted(uint32_t oid)
{
    return oid != LANGUAGE_INTERNAL_OID && oid != LANGUAGE_C_OID;
}

struct object_ref {
    enum acl_kind kind;
    uint32_t id;
    unsigned attribute_no; /* of ACL_COLUMN; else 0 */
};

struct securable {
    struct object_ref ref;            /* a relation gets the kind that fits it */
    enum relation_kind relation_kind; /* of a relation, its column or its row type; else 0 */
    uint32_t owner;
    bool has_acl; /* false: NULL is stored, and `acl` is the default */
    struct acl acl;
};

struct securable_list {
    size_t count;
    struct securable *items;
};

/* The id under which a type's owner and ACL lie. An array has those of its element.
 * A multirange from before `finalize` has those of its range, until it is separated. */
MUST_CHECK enum status securable_type_id(struct sql_context *cx, const struct type *type,
                                         uint32_t *id_out);
/* The same before they are changed. After `finalize`, a multirange first gets a copy of what it
 * shares with its range, whichever of the two `type` is. */
MUST_CHECK enum status securable_separate_type(struct sql_context *cx, const struct type *type,
                                               uint32_t *id_out);

/* Is it a database or a tablespace, which belong to no database? */
bool securable_is_shared(struct object_ref ref);

/* An object that does not exist reads as one of the first role. */
MUST_CHECK enum status securable_load(struct sql_context *cx, struct object_ref ref,
                                      struct securable *out);
MUST_CHECK enum status securable_store(struct sql_context *cx, const struct securable *object);
/* Waits for open GRANTs on a relation and on the sequences of its columns, and keeps further
 * ones waiting. Only a new snapshot shows what they have changed. */
MUST_CHECK enum status securable_lock_acls(struct sql_context *cx, struct object_id relation);
/* Indexes, the sequences of columns and the row type follow a relation. */
MUST_CHECK enum status securable_set_owner(struct sql_context *cx, struct object_ref ref,
                                           uint32_t owner);
/* The objects that the role owns or whose ACL names it, the oldest first. Indexes are left
 * out. */
MUST_CHECK enum status securables_of_role(struct sql_context *cx, uint32_t role,
                                          struct securable_list *list_out);
/* Appends the u32 id of each user's role that owns a temporary object of the session, or that
 * its ACL names. */
MUST_CHECK enum status securables_temporary_roles(struct sql_context *cx, struct buf *ids_out);

/* ---- securable_name.c ---- */
/* As "does not exist" and dependencies call the kind: "server", not "foreign server". */
const char *securable_kind_name(enum acl_kind kind);
/* "table", "view" .. */
const char *securable_noun(const struct securable *object);
/* The bare name; of a column that of its relation. NULL: there is no such object. */
MUST_CHECK enum status securable_name(struct sql_context *cx, struct object_ref ref,
                                      const char **name_out);
/* "column a of table s.t", "function f(integer)" */
MUST_CHECK enum status securable_describe(struct sql_context *cx,
                                          const struct securable *object,
                                          const char **text_out);
/* Finds a schema, database, language, tablespace, wrapper, server or large object, or fails. */
MUST_CHECK enum status securable_find(struct sql_context *cx, enum acl_kind kind,
                                      const char *name, uint32_t *id_out);

/* ---- default_acl.c: ALTER DEFAULT PRIVILEGES ---- */
struct default_acl {
    uint32_t role, schema; /* schema 0: all */
    enum acl_kind kind;
    uint32_t id; /* 0: it is not stored */
    struct acl acl;
};

/* Fills `id` and `acl`. */
MUST_CHECK enum status default_acl_load(struct sql_context *cx, struct default_acl *entry);
MUST_CHECK enum status default_acl_store(struct sql_context *cx, struct default_acl *entry);
MUST_CHECK enum status default_acl_drop(struct sql_context *cx, uint32_t id);
MUST_CHECK enum status default_acl_replace(struct sql_context *cx, uint32_t id, struct acl acl);
