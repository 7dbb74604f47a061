/* ast_foreign.h: statements about foreign-data wrappers, servers and user mappings, for ast.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdbool.h>

struct ast_foreign_option {
    enum { AST_OPTION_ADD, AST_OPTION_SET, AST_OPTION_DROP } action;
    const char *name, *value;
};

struct ast_foreign_options {
    unsigned count;
    struct ast_foreign_option *items;
};

struct ast_foreign {
    char kind;           /* of enum acl_kind */
    unsigned name_count; /* above 1 only in DROP */
    const char **names;  /* a user mapping has the name of its server */
    const char *role;    /* of a user mapping, or of OWNER TO; as in ast_role.h */
    const char *wrapper, *type, *version; /* of a server; NULL: none */
    const char *new_name;                 /* RENAME TO */
    bool sets_owner, sets_version, cascade;
    bool may_skip;         /* IF EXISTS, IF NOT EXISTS */
    bool clears_functions; /* NO HANDLER, NO VALIDATOR */
    struct ast_foreign_options options;
};
