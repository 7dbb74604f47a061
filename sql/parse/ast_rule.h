/* ast_rule.h: CREATE, ALTER and DROP RULE, as they are written. A part of ast.h, which includes
 * it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

struct ast_rule {
    const char *name, *new_name;
    struct ast_relation table;
    char event;                 /* as pg_rewrite.ev_type */
    struct ast_expr *condition; /* NULL: no WHERE */
    unsigned action_count;
    struct ast_statement **actions;
    bool is_instead, or_replace, if_exists;
};
