/* ast_role.h: the trees of statements about roles. A role name that is NULL stands for
 * CURRENT_USER or CURRENT_ROLE, and "" for SESSION_USER; PUBLIC is "public".
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdbool.h>

struct ast_role_list {
    unsigned count;
    const char **names;
};

struct ast_role_option {
    const char *name; /* as the grammar calls it: "canlogin", "validUntil" .. */
    int position;
    int number; /* also a Boolean */
    const char *text;
    struct ast_role_list roles;
};

/* CREATE ROLE and ALTER ROLE */
struct ast_role {
    const char *name;
    const char *new_name; /* RENAME TO */
    bool is_user;         /* CREATE USER: LOGIN is the default */
    bool drops_members;   /* ALTER GROUP .. DROP USER */
    unsigned option_count;
    struct ast_role_option *options;
};

/* ALTER ROLE .. SET and ALTER DATABASE .. SET */
struct ast_role_setting {
    bool has_role;
    const char *role;
    const char *database; /* NULL: all */
    struct ast_set *set;
};

struct ast_drop_role {
    struct ast_role_list roles;
    bool if_exists;
};

enum ast_member_option { AST_MEMBER_UNSAID, AST_MEMBER_TRUE, AST_MEMBER_FALSE };

/* GRANT roles TO members, REVOKE roles FROM members */
struct ast_grant_role {
    struct ast_role_list roles, members;
    const char *grantor;
    bool revokes, admin_option;
    enum ast_member_option inherit, set; /* of PostgreSQL 16 */
};

struct ast_privilege {
    const char *name; /* NULL: ALL */
    struct ast_name_list *columns;
};

/* GRANT and REVOKE of privileges, and ALTER DEFAULT PRIVILEGES */
struct ast_grant {
    char kind;         /* as the letters of acldefault() */
    bool of_domains;   /* ON DOMAIN */
    char routine_kind; /* as in struct ast_signature */
    unsigned object_count;
    struct ast_signature *objects; /* only functions have parameters */
    struct ast_name_list *schemas; /* IN SCHEMA; or NULL */
    struct ast_role_list creators; /* FOR ROLE */
    unsigned privilege_count;      /* 0: ALL */
    struct ast_privilege *privileges;
    struct ast_role_list grantees;
    const char *grantor;
    bool revokes, grant_option, cascade;
};

/* REASSIGN OWNED and DROP OWNED */
struct ast_owned_by {
    struct ast_role_list roles;
    const char *new_owner;
    bool cascade;
};

/* CREATE, ALTER and DROP POLICY */
struct ast_policy {
    struct ast_relation *table;
    const char *name;
    const char *new_name; /* RENAME TO */
    char command;         /* as pg_policy.polcmd */
    bool is_permissive, if_exists;
    bool may_lack_only;             /* the statement has LOST_ONLY_MARK */
    struct ast_role_list roles;     /* empty: they stay */
    struct ast_expr *conditions[2]; /* USING and WITH CHECK; NULL: not given */
};
