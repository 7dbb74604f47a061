/* with.c: ranges that name a WITH query.
 *
 * A query that is named once, and only reads, is planned where it is named, as a sub-query in
 * FROM is. Any other one is planned once; its rows are kept while the statement runs, and every
 * range that names it reads them: volatile functions give one answer, and row locks are taken
 * once.
 *
 * Columns of outer queries: a WITH query counts levels from its own place, the list of the
 * query that owns it. A range that names it `distance` queries further in reads the same
 * columns from that much further away.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

/* NOT MATERIALIZED plans a query for each range that names it, and such queries may name each
 * other: beyond this number their rows are kept. */
#define INLINED_MAX 100

bool
plan__starts_once(const struct planner *pl)
{
    bool once = pl->runs_once;
    for (unsigned i = 0; once && i < pl->query->range_count; i++) {
        once = range__depends(&pl->query->ranges[i]) == 0;
    }
    return once;
}

/* The planner of the query that has `with` in its list, and how many queries are between. */
static struct planner *
owner_of(struct planner *pl, const struct with_query *with, unsigned *index_out,
         unsigned *distance_out)
{
    *distance_out = 0;
    for (struct planner *at = pl; at != NULL; at = at->parent, (*distance_out)++) {
        for (unsigned i = 0; i < at->query->with_count; i++) {
            if (at->query->with[i] == with) {
                *index_out = i;
                return at;
            }
        }
    }
    return NULL;
}

static bool
is_inlined(struct planner *pl, const struct with_query *with)
{
    return with__may_inline(with) &&
           (with->use_count == 1 || pl->plan->inlined_count++ < INLINED_MAX);
}

static void
read_from_further(struct planner *pl, const struct outer_refs *refs, unsigned distance)
{
    for (unsigned i = 0; i < refs->count; i++) {
        struct outer_ref ref = refs->refs[i];
        ASSERT(ref.level > 1); /* level 1 is the owner, whose FROM it does not see */
        ref.level += distance - 1;
        outer_refs__add(pl, &pl->outer, ref);
    }
}

static enum status
plan_kept(struct planner *owner, const struct with_query *with, struct with_plan *out)
{
    struct planner child;
    struct plan *plan = owner->plan;
    struct plan_with *kept = arena_new(owner->cx->arena, struct plan_with);
    TRY(plan__child(owner, with->query, true, &child, &kept->root));
    kept->is_ordered = plan__order_calls(owner, &kept->root);
    kept->sequences = plan__sequence_use(kept->root);
    out->plan = kept;
    out->outer = child.outer;
    kept->name = with->name;
    kept->no = plan->with_count++;
    kept->next = plan->with;
    kept->changes = with->changes;
    kept->round_of = owner->round_of;
    plan->with = kept;
    kept->params = arena_array(owner->cx->arena, unsigned, MAX(child.outer.count, 1U));
    for (unsigned i = 0; i < child.outer.count; i++) {
        kept->params[kept->param_count++] = child.outer.refs[i].param_no;
    }
    return STATUS_OK;
}

enum status
plan__changes(struct planner *pl)
{
    for (unsigned i = 0; i < pl->query->with_count; i++) {
        const struct with_query *with = pl->query->with[i];
        if (with->changes && pl->with[i].plan == NULL) {
            TRY(plan_kept(pl, with, &pl->with[i]));
        }
    }
    return STATUS_OK;
}

/* A node of a range, with the types of its columns. */
static struct plan_node *
scan_of(struct planner *pl, enum plan_kind kind, const struct range *range)
{
    struct plan_node *node = plan__node(pl, kind);
    node->range = range;
    plan__set_types(pl, node, range->column_count);
    for (unsigned i = 0; i < range->column_count; i++) {
        node->types[i] = range->columns[i].type;
    }
    return node;
}

void
plan__keep_rows(struct planner *pl, const struct range *range, unsigned round_of,
                struct plan_node **node_io)
{
    struct plan_with *kept = arena_new(pl->cx->arena, struct plan_with);
    struct plan_node *node = scan_of(pl, PLAN_WITH_SCAN, range);
    *kept = (struct plan_with){.next = pl->plan->with,
                               .no = pl->plan->with_count++,
                               .name = range->alias,
                               .root = *node_io,
                               .owner = node,
                               .round_of = round_of};
    kept->is_ordered = plan__order_calls(pl, &kept->root);
    kept->sequences = plan__sequence_use(kept->root);
    pl->plan->with = kept;
    node->with.query = kept;
    node->rows = node->cost = kept->root->rows;
    *node_io = node;
}

void
plan__working(struct planner *pl, const struct range *range, struct plan_node **node_out)
{
    const struct planner *at = pl;
    while (at->query->recursion != range->with) {
        at = at->parent;
    }
    struct plan_node *node = *node_out = scan_of(pl, PLAN_WORKING_SCAN, range);
    node->working.work_no = at->round_of - 1;
    pl->plan->round_scan_count++;
    node->rows = node->cost = 100;
}

enum status
plan__with(struct planner *pl, const struct range *range, struct plan_node **node_out)
{
    unsigned index = 0, distance;
    const struct with_query *with = range->with;
    struct planner *owner = owner_of(pl, with, &index, &distance);
    ASSERT(owner != NULL);
    if (is_inlined(pl, with)) {
        struct planner child;
        TRY(plan__child(owner, with->query, plan__starts_once(pl), &child, node_out));
        read_from_further(pl, &child.outer, distance);
        return STATUS_OK;
    }
    struct with_plan *planned = &owner->with[index];
    if (planned->plan == NULL) {
        TRY(plan_kept(owner, with, planned));
        planned->plan->is_passed_on =
            with->use_count == 1 && !with->changes && plan__starts_once(pl);
    } else { /* named once, but in a query that is planned where it is named, several times */
        planned->plan->is_passed_on = false;
    }
    read_from_further(pl, &planned->outer, distance);
    struct plan_node *node = *node_out = scan_of(pl, PLAN_WITH_SCAN, range);
    node->with.query = planned->plan;
    pl->plan->round_scan_count += planned->plan->round_of != 0;
    node->rows = planned->plan->root->rows;
    node->cost = node->rows;
    return STATUS_OK;
}
