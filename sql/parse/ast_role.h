/* ast_role.h: the trees of statements about roles. A role name that is NULL stands for
 * CURRENT_USER, CURRENT_ROLE or SESSION_USER; PUBLIC is "public".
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

struct ast_drop_role {
    struct ast_role_list roles;
    bool if_exists;
};

/* GRANT roles TO members, REVOKE roles FROM members */
struct ast_grant_role {
    struct ast_role_list roles, members;
    const char *grantor;
    bool revokes, admin_option;
};
