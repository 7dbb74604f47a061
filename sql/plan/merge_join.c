/* merge_join.c: a loop whose left rows come in the order of the join's key, and ask for most
 * keys of the right side, reads that side once in the same order.
 *
 *   FROM sale JOIN product ON product.id = sale.product ORDER BY sale.product LIMIT 99
 *   the right side:  product WHERE id >= $sale.product ORDER BY id
 *
 * The executor sets the parameter again to leap over a gap (sql/exec/merge_cursor.h). So a
 * merge join costs little more than the loop if the estimates are wrong.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/access.h"
#include "sql/plan/path.h"
#include "sql/plan/prune.h"
#include "sql/plan/rewrite.h"

#define FIRST_ROWS_ASKED 20.0 /* of the right side, so that it starts early */

/* Is one pass over the right side cheaper than a look-up for each key of the left? */
static bool
is_dense(const struct planner *pl, const struct path *path, const struct expr *key)
{
    const struct path *left = path->left;
    const struct rel *right = path->right;
    const double values = plan__distinct_values(pl, key);
    const double pass =
        right->is_leaf ? pl->total_rows[right->range_no] * FETCH_COST : right->node->cost * 2;
    return pass < MIN(values, left->rows) * path->look_up;
}

/* Behind a condition or a join, the next row may lie any distance ahead. */
static bool
gives_all_rows(const struct plan_node *node)
{
    const struct plan_append *append = node->kind == PLAN_APPEND ? node->scan.append : NULL;
    bool gives = node->filter == NULL && node->kind != PLAN_NEST_LOOP &&
                 node->kind != PLAN_HASH_JOIN &&
                 (node->left != NULL || append != NULL || node->kind == PLAN_SEQ_SCAN);
    for (unsigned i = 0; gives && append != NULL && i < append->count; i++) {
        gives = gives_all_rows(append->scans[i]);
    }
    return gives && (node->left == NULL || gives_all_rows(node->left)) &&
           (node->right == NULL || gives_all_rows(node->right));
}

/* NULL: it cannot give its first rows early in that order. */
static const struct rel *
plan_right(struct planner *pl, const struct path *path, struct expr *column, struct expr *key,
           bool descends)
{
    struct expr bound = {.kind = EXPR_FUNC,
                         .type = TYPE_BOOL,
                         .typmod = -1,
                         .arg_count = 2,
                         .args = (struct expr *[]){column, key}};
    bound.op.func = operator_func(descends ? "<=" : ">=", column->type, key->type);
    if (bound.op.func == NULL) {
        return NULL;
    }
    const struct planner before = *pl;
    plan__want_order_of(pl, column, descends);
    pl->wants_order = path->right->is_leaf ? ORDER_NEEDED : ORDER_WELCOME;
    pl->rows_wanted = FIRST_ROWS_ASKED;
    const struct rel *rel =
        loop_part__with(pl, path->left->mask, path->right, (const struct expr *[]){&bound}, 1);
    plan__want_order_as(pl, &before);
    return rel != NULL && rel->ordered > 0 ? rel : NULL;
}

static bool
may_merge(const struct planner *pl, const struct path *path)
{
    return (path->method == JOIN_BY_INDEX || path->method == JOIN_BY_PART) &&
           path->left->ordered > 0 && pl->plan->node_count <= NODES_BEFORE_TRIAL_MAX &&
           path->right->own.count == 0 &&
           (path->right->with_carried.count > 0 || gives_all_rows(path->right->node)) &&
           !query_rows_have_effects(pl->query);
}

struct merge_way
merge_join__plan(struct planner *pl, const struct path *path, const struct conjunct *conds,
                 unsigned count)
{
    if (!may_merge(pl, path)) {
        return (struct merge_way){0};
    }
    const struct sort_key *order = &pl->query->sort_keys[0];
    struct expr *key = pl->query->targets[order->target_no].expr;
    for (unsigned i = 0; i < count; i++) {
        /* If the key is the right side's, the left is ordered by a column that equals it. */
        struct expr *other = plan__equated_column(conds[i].expr, key);
        const bool is_left = (expr__mask(key) & path->left->mask) != 0;
        struct expr *left = is_left ? key : other, *right = is_left ? other : key;
        if (other != NULL && (expr__mask(left) & path->left->mask) != 0 &&
            (expr__mask(right) & path->right->mask) != 0 && is_dense(pl, path, left)) {
            return (struct merge_way){plan_right(pl, path, right, left, order->descending), i,
                                      order->descending};
        }
    }
    return (struct merge_way){0};
}
