/* access_rows.h: loads and stores owners, privileges and policies.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/access/securable.h"

struct cached_table;

/* Languages. The list ends with id 0. */
extern const struct fixed_object {
    enum acl_kind kind;
    uint32_t id;
    const char *name;
} catalog__fixed_objects[];

struct privilege_inquiry;

/* ---- securable.c ---- */
/* An ACL as it is stored. Holds the names of its roles. */
MUST_CHECK enum status catalog__acl_value(struct sql_context *cx, const struct acl *acl,
                                          struct value *value_out);
/* catalog_hold_role() for the owner and each role of the ACL. */
MUST_CHECK enum status catalog__hold_roles(struct sql_context *cx, uint32_t owner,
                                           const struct acl *acl);
/* These three are for objects whose owner and ACL lie in rustydb_acl. */
MUST_CHECK enum status catalog__add_securable(struct sql_context *cx, enum acl_kind kind,
                                              uint32_t id, uint32_t schema);
/* After `finalize` it always writes a row: a multirange without one follows its range. */
MUST_CHECK enum status catalog__add_multirange_securable(struct sql_context *cx, uint32_t id,
                                                         uint32_t schema);
MUST_CHECK enum status catalog__drop_securable(struct sql_context *cx, uint32_t id);
MUST_CHECK enum status catalog__show_securable(struct sql_context *cx, struct object_ref ref,
                                               struct value *owner_out, struct value *acl_out);

/* ---- system_acl.c ---- */
bool catalog__is_system_schema(struct object_ref ref);
/* Has the built-in relation passwords or users' values? Everybody may read the others. */
bool catalog__is_confidential(uint32_t relation);
/* The first ACL of a built-in table or view. */
struct value catalog__system_relation_acl(struct arena *arena, uint32_t relation);
/* The ACL that a system relation or schema has in the context's database, as it is stored. */
MUST_CHECK enum status catalog__system_acl(struct sql_context *cx, struct object_ref ref,
                                           struct value *acl_out);
/* Copies the ACL that a built-in relation has in `postgres`, which is the context's database,
 * into its relacl; counts it if that was another. */
MUST_CHECK enum status catalog__mirror_acl(struct sql_context *cx, uint32_t relation,
                                           unsigned *changed_io);
/* Gives the system schemas their first ACLs in `postgres`, which is being dropped. */
MUST_CHECK enum status catalog__reset_system_schemas(struct sql_context *cx);
/* Ends the copy of a template, which has brought all rows of rustydb_acl but those of
 * schemas. */
MUST_CHECK enum status catalog__copy_system_acls(struct sql_context *from,
                                                 struct sql_context *to);

/* ---- default_acl.c ---- */
/* The same for a new object of the current role. */
MUST_CHECK enum status catalog__new_acl(struct sql_context *cx, enum acl_kind kind,
                                        uint32_t schema, struct value *value_out);

/* ---- policy.c ---- */
MUST_CHECK enum status catalog__load_policies(struct sql_context *cx,
                                              struct cached_table *table);
MUST_CHECK enum status catalog__row_security_active(struct sql_context *cx, uint32_t relation,
                                                    bool *active_out);

/* ---- access_inquiry.c ---- */
MUST_CHECK enum status catalog__has_privilege(struct sql_context *cx,
                                              const struct privilege_inquiry *inquiry,
                                              struct value *answer_out);
