/* ast_user_type.h: the part of ast.h about the types of users. Only ast.h includes it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* Names that are NULL were not given. */
struct ast_create_range {
    struct ast_relation name;
    struct ast_type_name subtype, multirange, difference, collation;
};

struct ast_create_composite {
    struct ast_relation name;
    struct ast_field_list fields;
};

/* ALTER TYPE or DOMAIN .. RENAME TO, SET SCHEMA. NULL: that stays as it is. */
struct ast_move_type {
    struct ast_relation type;
    bool is_domain;
    const char *new_name, *new_schema;
};

struct ast_create_enum {
    struct ast_relation name;
    struct ast_name_list labels;
};
struct ast_alter_enum { /* ADD VALUE, or RENAME VALUE */
    struct ast_relation name;
    const char *label;
    const char *renamed;  /* the old label; NULL: one is added */
    const char *neighbor; /* NULL: at the end */
    bool is_after, if_not_exists;
};

struct ast_create_domain {
    struct ast_relation name;
    struct ast_type_name type;
    struct ast_relation collation; /* no name: none given */
    bool not_null;
    struct ast_expr *default_expr; /* NULL: none */
    unsigned check_count;
    struct ast_constraint *checks;
};
enum ast_alter_domain_kind { /* as the grammar tells them */
                             AST_DOMAIN_DEFAULT = 'T',
                             AST_DOMAIN_DROP_NOT_NULL = 'N',
                             AST_DOMAIN_SET_NOT_NULL = 'O',
                             AST_DOMAIN_ADD_CHECK = 'C',
                             AST_DOMAIN_DROP_CHECK = 'X',
                             AST_DOMAIN_VALIDATE = 'V',
                             AST_DOMAIN_RENAME_CHECK = 'R',
};
struct ast_alter_domain {
    enum ast_alter_domain_kind kind;
    struct ast_relation name;
    const char *constraint;        /* DROP, VALIDATE, RENAME */
    const char *new_name;          /* RENAME */
    struct ast_expr *default_expr; /* NULL: none */
    struct ast_constraint check;
    bool if_exists;
};

/* Without attributes, it makes a shell. Names that are NULL were not given. */
struct ast_create_base {
    struct ast_relation name;
    bool is_shell;
    struct ast_type_name functions[2], like; /* INPUT and OUTPUT; LIKE */
    struct ast_option_list layout;           /* all other attributes */
};
