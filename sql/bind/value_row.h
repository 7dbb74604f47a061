/* value_row.h: the rows of VALUES, with their stars expanded.
 * Owns:   results lie in the binder's arena.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/bind_internal.h"

/* A row of VALUES in which an item such as NEW.* stands once for each of its fields. */
struct value_row {
    unsigned count;
    struct ast_expr **items;
    struct expr **fields; /* what such an item is at that place; NULL: the row has none */
};

MUST_CHECK enum status bind__expand_row(struct binder *b, struct scope *scope,
                                        const struct ast_expr_list *list,
                                        struct value_row *row);
MUST_CHECK enum status bind__row_value(struct binder *b, struct scope *scope,
                                       const struct value_row *row, unsigned no,
                                       struct expr **value_out);
