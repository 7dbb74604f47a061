/* ast_trigger.h: CREATE, ALTER and DROP TRIGGER, as they are written. A part of ast.h, which
 * includes it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

struct ast_trigger {
    const char *name, *new_name;
    struct ast_relation table, function;
    unsigned type;                /* as pg_trigger.tgtype */
    struct ast_name_list columns; /* UPDATE OF */
    struct ast_name_list arguments;
    struct ast_expr *condition; /* NULL: no WHEN */
    bool or_replace, if_exists;
};
