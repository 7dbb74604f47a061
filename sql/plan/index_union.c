/* index_union.c: an OR whose arms have an index each. The ids of the rows that these indexes
 * find are united, and the rows are then fetched in the order of their ids.
 *
 *   WHERE sender = 77 OR receiver = 77
 *   WHERE (basket, place) IN ((77, 0), (84, 1))
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/access.h"
#include "sql/plan/prune.h"
#include "sql/plan/rewrite.h"

#define ARM_COST 0.1 /* of asking one row, in rows of a sequential scan */

/* The terms of one arm, and behind them the other conditions of the scan, which may bound
 * further columns of the same index. */
struct arm {
    struct scan_request request;
    struct conjuncts conds;
    unsigned term_count;
};

static void
take_arm(struct arm *arm, const struct scan_request *request, const struct expr *terms)
{
    arm->conds.count = 0;
    conjuncts__add(request->pl, &arm->conds, terms);
    arm->term_count = arm->conds.count;
    for (unsigned i = 0; i < request->count; i++) {
        if (request->conjuncts[i].expr->kind != EXPR_OR) {
            conjuncts__add(request->pl, &arm->conds, request->conjuncts[i].expr);
        }
    }
    arm->request = *request;
    arm->request.conjuncts = arm->conds.list;
    arm->request.count = arm->conds.count;
}

bool
index_union__estimate(const struct scan_request *request, const struct conjunct *either,
                      struct union_estimate *out)
{
    const struct table_def *table = request->table;
    if (either->expr->kind != EXPR_OR || table->index_count == 0 || table->as_of != NULL ||
        table->id.v < CATALOG_OBJECT_ID_END ||
        (request->outer_mask != 0 && (either->mask & request->outer_mask) == 0) ||
        expr__is_volatile(either->expr)) {
        return false;
    }
    const struct expr *arms = expr__flatten(request->pl->cx->arena, either->expr, EXPR_OR);
    if (request->pl->plan->node_count + arms->arg_count > PLAN_NODES_MAX / 2) {
        return false;
    }
    struct arm arm = {0};
    *out = (struct union_estimate){.filter_cost = arms->arg_count * ARM_COST};
    for (unsigned i = 0; i < arms->arg_count; i++) {
        double rows, cost;
        take_arm(&arm, request, arms->args[i]);
        if (!access__estimate_search(&arm.request, &rows, &cost)) {
            return false;
        }
        out->rows += rows;
        out->cost += cost;
    }
    out->rows = MIN(out->rows, request->table_rows);
    out->cost += out->rows * FETCH_COST;
    return true;
}

static void
give_ids_only(struct planner *pl, struct plan_node *node)
{
    plan__set_types(pl, node, 1);
    node->types[0] = TYPE_INT8;
    node->scan.columns = arena_new(pl->cx->arena, struct scan_column);
    *node->scan.columns =
        (struct scan_column){.column_no = COLUMN_NO_ROW_ID, .type = TYPE_INT8};
}

enum status
index_union__plan(const struct scan_request *request, const struct conjunct *either,
                  bool *is_exact_out, struct rel *rel)
{
    struct planner *pl = request->pl;
    struct arena *arena = pl->cx->arena;
    const struct expr *arms = expr__flatten(arena, either->expr, EXPR_OR);
    struct plan_node *ids = rel->node->left = plan__node(pl, PLAN_ID_UNION);
    struct plan_append *members = ids->scan.append = arena_new(arena, struct plan_append);
    struct arm arm = {0};
    members->scans = arena_array(arena, struct plan_node *, arms->arg_count);
    ids->rows = rel->node->rows;
    give_ids_only(pl, ids);
    *is_exact_out = true;
    for (unsigned i = 0; i < arms->arg_count; i++) {
        take_arm(&arm, request, arms->args[i]);
        bool *taken = arena_array(arena, bool, arm.conds.count);
        struct rel scan = {.loop = rel->loop}; /* all scans share the parameters of a loop */
        TRY(access__search(&arm.request, taken, &scan));
        rel->loop = scan.loop;
        const bool is_gin = scan.node->kind == PLAN_GIN_FETCH;
        for (unsigned k = 0; k < arm.term_count; k++) {
            *is_exact_out &= taken[k] && !is_gin;
        }
        struct plan_node *member = is_gin ? scan.node->left : scan.node;
        give_ids_only(pl, member);
        members->scans[members->count++] = member;
        ids->cost += member->cost;
    }
    return STATUS_OK;
}
