/* roles.h: the stored roles (pg_authid) and their memberships (rustydb_role_member).
 *
 * Does not: check names, rights or cycles; sql/roles does.
 * Thread:   the session's. Texts lie in cx->arena.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

#define ROLE_MONITOR_OID 3373u
#define ROLE_READ_ALL_SETTINGS_OID 3374u
#define ROLE_READ_ALL_STATS_OID 3375u
#define ROLE_SIGNAL_BACKEND_OID 4200u
#define ROLE_CHECKPOINT_OID 4544u
#define ROLE_READ_SERVER_FILES_OID 4569u
#define ROLE_READ_ALL_DATA_OID 6181u
#define ROLE_WRITE_ALL_DATA_OID 6182u
#define ROLE_DATABASE_OWNER_OID 6171u
#define ROLE_MEMBER_OID 9030u /* the table of memberships */

/* In the order of the columns of pg_authid. */
enum role_flag {
    ROLE_SUPERUSER,
    ROLE_INHERIT,
    ROLE_CREATEROLE,
    ROLE_CREATEDB,
    ROLE_LOGIN,
    ROLE_REPLICATION,
    ROLE_BYPASSRLS,
    ROLE_FLAG_COUNT
};

struct role {
    uint32_t id; /* 0: there is no such role */
    const char *name;
    bool flags[ROLE_FLAG_COUNT];
    int32_t connection_limit;
    const char *verifier;     /* NULL: no password */
    struct value valid_until; /* timestamptz */
};

struct role_member {
    uint32_t role, member, grantor;
    bool is_admin;
};

struct role_set {
    unsigned count, capacity;
    uint32_t *ids;
};

MUST_CHECK enum status catalog_role_by_name(struct sql_context *cx, const char *name,
                                            struct role *role_out);
MUST_CHECK enum status catalog_role_by_id(struct sql_context *cx, uint32_t id,
                                          struct role *role_out);
/* The name as pg_authid stores it. `role->name` is what the database sees (byte_text.h). */
const char *catalog_stored_role_name(struct sql_context *cx, const struct role *role);
/* As catalog_role_by_name(); 42704 if there is no such role. */
MUST_CHECK enum status catalog_require_role(struct sql_context *cx, const char *name,
                                            struct role *role_out);
/* The same for a name in a statement: NULL is CURRENT_USER, and "" is SESSION_USER. */
MUST_CHECK enum status catalog_named_role(struct sql_context *cx, const char *name,
                                          struct role *role_out);
/* The locks on a role. A DROP conflicts with a use, and a rename with all. */
#define ROLE_LOCK_NAME TABLE_LOCK_ACCESS_SHARE
#define ROLE_LOCK_USE TABLE_LOCK_ROW_SHARE
#define ROLE_LOCK_DROP TABLE_LOCK_EXCLUSIVE
#define ROLE_LOCK_RENAME TABLE_LOCK_ACCESS_EXCLUSIVE
/* Keeps others from dropping or renaming the role; fails with diag.is_stale if they have done
 * so since the snapshot. Call it after the wait for a row that names the role: DROP OWNED may
 * have that row, and its transaction goes on to DROP ROLE. */
MUST_CHECK enum status catalog_hold_role(struct sql_context *cx, uint32_t id);
/* The same against a rename alone. Call it before the wait for a row that has the role's name,
 * because a rename locks the role and then writes those rows. */
MUST_CHECK enum status catalog_hold_role_name(struct sql_context *cx, uint32_t id);
/* Sets role->id. */
MUST_CHECK enum status catalog_add_role(struct sql_context *cx, struct role *role);
MUST_CHECK enum status catalog_update_role(struct sql_context *cx, const struct role *role);
/* Also removes the memberships in both directions. */
MUST_CHECK enum status catalog_drop_role(struct sql_context *cx, uint32_t id);

/* Finds a direct membership; found_out->role is 0 if there is none. */
MUST_CHECK enum status catalog_find_membership(struct sql_context *cx, uint32_t role,
                                               uint32_t member, struct role_member *found_out);
/* Adds or replaces a membership. */
MUST_CHECK enum status catalog_set_membership(struct sql_context *cx,
                                              const struct role_member *membership);
MUST_CHECK enum status catalog_drop_membership(struct sql_context *cx, uint32_t role,
                                               uint32_t member);
/* `member` and the roles that it is a direct or indirect member of, the nearest first.
 * `inherited`: only those whose privileges it inherits. */
MUST_CHECK enum status catalog_roles_of(struct sql_context *cx, uint32_t member, bool inherited,
                                        struct role_set *set_out);
bool role_set_has(const struct role_set *set, uint32_t role);
/* Is `member` the role itself, or a direct or indirect member of it? */
MUST_CHECK enum status catalog_is_member(struct sql_context *cx, uint32_t role, uint32_t member,
                                         bool *is_member_out);

/* What ALTER ROLE .. SET has stored. Role or database 0: for all. */
struct role_setting {
    struct role_setting *next;
    uint32_t role, database;
    const char *name, *value;
};
MUST_CHECK enum status catalog_role_settings(struct sql_context *cx, uint32_t role,
                                             uint32_t database, struct role_setting **list_out);
/* A value that is NULL removes it. */
MUST_CHECK enum status catalog_put_role_setting(struct sql_context *cx,
                                                const struct role_setting *setting);
