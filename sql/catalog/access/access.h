/* access.h: what a role may do with an object.
 *
 * Promises: PostgreSQL 15's rules: superusers, owners, PUBLIC, inherited and predefined roles.
 *           Answers go by cx->catalog. They take no memory of cx->arena, and a repeated
 *           question reads no catalog table.
 * Thread:   the session's. Needs a snapshot in cx->txn.
 * Fails:    42501 with PostgreSQL's messages.
 * See:      ADR 0050.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/access/roles.h"
#include "sql/catalog/access/securable.h"

#define ACCESS_CACHE_SIZE 64u

/* The recent answers of one session. It starts zeroed. */
struct access_cache {
    struct access_answer {
        uint64_t catalog_version;
        struct object_ref ref;
        uint32_t role, rights;
    } answers[ACCESS_CACHE_SIZE];
};

/* What the ACL gives to these roles and to PUBLIC. The owner has all grant options. */
uint32_t access_granted(const struct securable *object, const struct role_set *roles);
/* The rights on a column include those on its relation. */
MUST_CHECK enum status access_rights(struct sql_context *cx, uint32_t role,
                                     struct object_ref ref, uint32_t *rights_out);
/* The rights on the relation or on at least one of its columns. */
MUST_CHECK enum status access_any_column(struct sql_context *cx, uint32_t role,
                                         const struct table_def *table, uint32_t *rights_out);
/* A superuser counts as having every attribute, and as a member of every role. */
MUST_CHECK enum status access_has_attribute(struct sql_context *cx, uint32_t role,
                                            enum role_flag flag, bool *has_out);
enum membership { MEMBERSHIP_ANY, MEMBERSHIP_INHERITED, MEMBERSHIP_ADMIN };
MUST_CHECK enum status access_is_member(struct sql_context *cx, uint32_t member,
                                        enum membership how, uint32_t role, bool *is_out);

/* ---- about the current role ---- */
/* Fails unless it has at least one of the rights. */
MUST_CHECK enum status access_require(struct sql_context *cx, enum acl_kind kind, uint32_t id,
                                      uint32_t rights);
MUST_CHECK enum status access_require_column(struct sql_context *cx,
                                             const struct table_def *table,
                                             unsigned attribute_no, uint32_t rights);
MUST_CHECK enum status access_require_type(struct sql_context *cx, const struct type *type,
                                           uint32_t rights);
/* Not about the current role: the owner of a user's aggregate needs EXECUTE on its steps. */
MUST_CHECK enum status access_require_step(struct sql_context *cx, uint32_t aggregate,
                                           uint32_t step);
/* It must own the object or its schema. */
MUST_CHECK enum status access_require_drop(struct sql_context *cx, enum acl_kind kind,
                                           uint32_t id, uint32_t schema);
MUST_CHECK enum status access_require_attribute(struct sql_context *cx, enum role_flag flag,
                                                const char *message);
MUST_CHECK enum status access_require_member(struct sql_context *cx, const struct role *role);
/* May errors and statistics show values of the column (0: of all)? Leaves cx->diag alone. */
bool access_may_show(const struct sql_context *cx, const struct table_def *table,
                     unsigned attribute_no);

/* The error for missing `rights`. */
enum status access_refuse(struct sql_context *cx, struct object_ref ref, uint32_t rights);
#define access_deny(cx, ...)                                                                   \
    diag_fail((cx)->diag, STATUS_INVALID, SQLSTATE_INSUFFICIENT_PRIVILEGE, __VA_ARGS__)
