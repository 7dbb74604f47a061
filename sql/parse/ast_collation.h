/* ast_collation.h: CREATE and ALTER COLLATION, as they are written. A part of ast.h, which
 * includes it. DROP, COMMENT and OWNER TO have the forms of other objects.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

enum ast_collation_action {
    AST_COLLATION_CREATE,
    AST_COLLATION_RENAME,
    AST_COLLATION_SET_SCHEMA,
    AST_COLLATION_REFRESH,
};

struct ast_collation {
    enum ast_collation_action action;
    struct ast_relation name;
    const char *target; /* the new name or schema */
    bool if_not_exists;
    struct ast_option_list options;
    struct ast_relation from; /* the value of the option `from`; no name: none is given */
};
