/* index_sieve.c: two conditions with an index each. The entries of the second index tell which
 * rows the scan of the first need not fetch. Both conditions stay as they are.
 *
 *   WHERE customer = 7 AND status = 3
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/access.h"
#include "sql/plan/rewrite.h"

#define ROWS_MIN 100.0 /* fewer are fetched before a second scan has begun */
#define ENTRY_COST 0.3 /* of reading an entry without its row, in rows of a sequential scan */
#define GAIN_MIN 2.0   /* by what it costs: the conditions may well be correlated */

/* expr_visit_fn */
static void
note_query(void *found, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    *(bool *)found |= expr_has_query(expr);
}

/* The conditions that are left to the filter, and may be computed a second time. */
static struct scan_request
rest_of(const struct scan_request *request, const bool *taken)
{
    struct scan_request rest = *request;
    struct conjunct *list =
        arena_array(request->pl->cx->arena, struct conjunct, request->count);
    rest.gives_ids = true;
    rest.conjuncts = list;
    rest.count = 0;
    for (unsigned i = 0; i < request->count; i++) {
        const struct conjunct *one = &request->conjuncts[i];
        bool has_query = false;
        expr_walk(one->expr, 0, note_query, &has_query);
        if (!taken[i] && !has_query && one->mask == UINT64_C(1) << request->range_no) {
            list[rest.count++] = *one;
        }
    }
    return rest;
}

static bool
may_gain(const struct scan_request *request, const struct rel *rel)
{
    const struct planner *pl = request->pl;
    const struct table_def *table = request->table;
    unsigned key_count;
    return rel->node->kind == PLAN_INDEX_SCAN && rel->node->rows >= ROWS_MIN &&
           request->count > 1 && table->index_count > 1 && request->outer_mask == 0 &&
           pl->runs_once &&
           (pl->rows_wanted == 0 || (rel->ordered == 0 && pl->wants_order != ORDER_ANY)) &&
           table->as_of == NULL && table->id.v >= CATALOG_OBJECT_ID_END &&
           !access__disabled(pl).bitmap_scan && !plan_node_is_index_only(rel->node, &key_count);
}

enum status
index_sieve__plan(const struct scan_request *request, const bool *taken, struct rel *rel)
{
    struct plan_node *node = rel->node;
    if (!may_gain(request, rel)) {
        return STATUS_OK;
    }
    struct scan_request rest = rest_of(request, taken);
    double rows, cost;
    rest.unwanted = node->scan.index;
    if (!access__estimate_search(&rest, &rows, &cost)) {
        return STATUS_OK;
    }
    const double spared =
        (node->cost - node->rows * ENTRY_COST) * (1 - rows / request->table_rows);
    if (spared < GAIN_MIN * (LOOP_LOOK_UP_COST + rows * ENTRY_COST)) {
        return STATUS_OK;
    }
    struct rel other = {0};
    TRY(access__search(&rest, arena_array(request->pl->cx->arena, bool, rest.count + 1),
                       &other));
    if (other.node->kind == PLAN_INDEX_SCAN && !other.node->scan.bounds->skips &&
        other.loop.count == 0) {
        node->scan.sieve = other.node;
    }
    return STATUS_OK;
}
