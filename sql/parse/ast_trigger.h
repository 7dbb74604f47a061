/* ast_trigger.h: CREATE, ALTER and DROP TRIGGER, as they are written. A part of ast.h, which
 * includes it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* An item of REFERENCING. */
struct ast_transition {
    const char *name;
    bool is_new, is_table;
};

struct ast_trigger {
    const char *name, *new_name;
    struct ast_relation table, function;
    unsigned type;                /* as pg_trigger.tgtype */
    struct ast_name_list columns; /* UPDATE OF */
    struct ast_name_list arguments;
    struct ast_expr *condition; /* NULL: no WHEN */
    unsigned transition_count;
    struct ast_transition *transitions;
    struct ast_relation *from; /* NULL: no FROM */
    bool is_constraint, deferrable, deferred;
    bool or_replace, if_exists;
};
