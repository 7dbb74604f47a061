/* key_literals.h: the literals of a query that stand where a key has a constant.
 *
 * The planner finds an index or a partition key by its whole expression. So a parameter must
 * not stand for the 'a' of j ->> 'a' if a key has that operation with that value.
 *
 * Thread: the session's; needs a transaction in cx->txn.
 * See:    docs/adr/0102-plans-by-shape.md
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/bind/tree.h"

struct key_literal_search {
    bool (*is_wanted)(void *arg, const struct expr *constant);
    /* `of_key` stands at the place of `constant` in the same operation, and lives only during
     * the call. It is NULL if the keys cannot be read. */
    void (*visit)(void *arg, struct expr *constant, const struct expr *of_key);
    void *arg;
};
/* It reads the definitions of partitions only if a wanted constant stands beside a column. */
void query_each_key_literal(const struct sql_context *cx, struct query *query,
                            const struct key_literal_search *search);
