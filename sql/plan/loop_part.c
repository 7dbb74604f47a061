/* loop_part.c: a sub-query or an outer join as the inner side of a nested loop. It is planned a
 * second time, with the keys of the join as conditions of its own. The columns of the left side
 * are parameters in them, which reach indexes at any depth, as constants would.
 *
 *   FROM sale JOIN (product LEFT JOIN maker ON ..) ON product.id = sale.product
 *   for each sale:  product LEFT JOIN maker ON .. WHERE product.id = $sale.product
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/access.h"
#include "sql/plan/path.h"
#include "sql/plan/rewrite.h"

/* A loop is a disaster if its left side has many more rows than estimated and its right side
 * finds no index. So the right side must cost at most this share of all of its rows. */
#define COST_SHARE_MAX 0.05
/* A carried bound may leave it only a few keys. Then this share will do for a cheap run. */
#define CARRIED_SHARE_MAX 0.5
#define CHEAP_RUN_COST 1000.0

struct trial {
    struct trial *next;
    unsigned count;
    const struct expr **keys;
    const struct rel *rel; /* NULL: it is of no use */
};

struct part_source {
    struct from_item *item;
    struct conjuncts conds; /* on the part alone; copied, because planning changes them */
    struct trial *trials;
};

bool
loop_part__may_plan_again(const struct planner *pl, uint64_t ranges)
{
    bool may = true;
    for (; may && ranges != 0; ranges &= ranges - 1) {
        const struct range *range = &pl->query->ranges[__builtin_ctzll(ranges)];
        may = range->kind == RANGE_SUBQUERY
                  ? !query_has_effects(range->subquery) && range__depends(range) == 0
                  : range->kind == RANGE_TABLE && range->table->view_rows == NULL;
    }
    return may;
}

struct part_source *
loop_part__source(struct planner *pl, struct from_item *item, const struct conjuncts *conds)
{
    if ((!item->is_join && pl->query->ranges[item->range_no].kind != RANGE_SUBQUERY) ||
        !loop_part__may_plan_again(pl, from__mask(item))) {
        return NULL;
    }
    struct part_source *source = arena_new(pl->cx->arena, struct part_source);
    source->item = item;
    source->conds = conjuncts__copy(pl, conds, true);
    return source;
}

enum status
loop_part__in_order(struct planner *pl, const struct rel *part, struct rel *rel_out)
{
    struct conjuncts conds = conjuncts__copy(pl, &part->source->conds, true);
    *rel_out = (struct rel){0};
    return pl->may_segment && pl->plan->node_count <= NODES_BEFORE_TRIAL_MAX
               ? plan__group(pl, &part->source->item, 1, &conds, rel_out)
               : STATUS_OK;
}

bool
loop_part__takes(uint64_t left, uint64_t right, const struct expr *condition)
{
    bool flipped;
    const uint64_t mask = expr__mask(condition);
    const bool is_either = condition->kind == EXPR_OR && (mask & left) != 0 &&
                           (mask & right) != 0 && (mask & ~(left | right)) == 0;
    return (is_either || path__is_hash_key(left, right, condition, &flipped)) &&
           !expr__has_query_inside(condition);
}

struct outer_row {
    struct planner *pl;
    uint64_t mask;
    struct outer_refs refs;
};

/* expr_replace_fn */
static struct expr *
as_parameter(void *arg, const struct expr *expr, unsigned depth)
{
    struct outer_row *row = arg;
    if (expr->kind != EXPR_COLUMN || expr->column.level != depth ||
        (row->mask >> expr->column.range_no & 1) == 0) {
        return NULL;
    }
    const struct outer_ref ref = {.range_no = expr->column.range_no,
                                  .column_no = expr->column.column_no,
                                  .type = expr->type,
                                  .typmod = expr->typmod,
                                  .param_no = row->pl->plan->param_count++};
    outer_refs__add(row->pl, &row->refs, ref);
    struct expr *param = arena_new(row->pl->cx->arena, struct expr);
    *param = (struct expr){.kind = EXPR_PARAM, .type = expr->type, .typmod = expr->typmod};
    param->param_no = LOOP_PARAM_FIRST + ref.param_no;
    return param;
}

/* The loop that sets these parameters is part of the query, so they do not make the query
 * depend on anything outside. */
static void
forget_parameters(struct outer_refs *outer, unsigned first, unsigned end)
{
    unsigned kept = 0;
    for (unsigned i = 0; i < outer->count; i++) {
        if (outer->refs[i].param_no < first || outer->refs[i].param_no >= end) {
            outer->refs[kept++] = outer->refs[i];
        }
    }
    outer->count = kept;
}

/* A failure only rules this way out. A cancel or a lack of memory shows again at the next step
 * of planning. */
struct rel *
loop_part__with(struct planner *pl, uint64_t left, const struct rel *part,
                const struct expr *const *conditions, unsigned count)
{
    struct arena *arena = pl->cx->arena;
    struct from_item table = {.range_no = part->range_no};
    struct from_item *item = part->source != NULL ? part->source->item : &table;
    struct outer_row row = {.pl = pl, .mask = left};
    struct conjuncts conds =
        conjuncts__copy(pl, part->source != NULL ? &part->source->conds : &part->own, false);
    const unsigned first_param = pl->plan->param_count;
    for (unsigned i = 0; i < count; i++) {
        conjuncts__add(
            pl, &conds,
            expr_copy(&(struct tree_copy){arena, as_parameter, &row}, conditions[i], 0));
    }
    const struct planner before = *pl;
    const size_t size = pl->query->range_count * sizeof(*pl->total_rows);
    struct diag *diag = pl->cx->diag, ignored;
    struct rel *rel = arena_new(arena, struct rel);
    diag_clear(&ignored);
    pl->cx->diag = &ignored;
    pl->total_rows = memcpy(arena_alloc(arena, size), before.total_rows, size);
    pl->runs_once = false;
    const enum status status = plan__group(pl, &item, 1, &conds, rel);
    pl->cx->diag = diag;
    pl->total_rows = before.total_rows;
    pl->runs_once = before.runs_once;
    forget_parameters(&pl->outer, first_param, first_param + row.refs.count);
    if (status != STATUS_OK || rel->loop.count > 0) {
        return NULL;
    }
    rel->loop = row.refs;
    return rel;
}

static double
cost_allowed(const struct rel *part)
{
    const struct conjuncts *conds = &part->source->conds;
    bool has_carried = false;
    for (unsigned i = 0; i < conds->count; i++) {
        has_carried |= conds->list[i].is_carried;
    }
    const double whole = part->node->cost;
    return MAX(whole * COST_SHARE_MAX,
               has_carried ? MIN(whole * CARRIED_SHARE_MAX, CHEAP_RUN_COST) : 0);
}

static const struct rel *
plan_trial(const struct join_sides *sides, const struct trial *trial)
{
    struct planner *pl = sides->pl;
    const enum wanted_order order = pl->wants_order;
    const double rows_wanted = pl->rows_wanted;
    pl->wants_order = ORDER_ANY;
    pl->rows_wanted = 0;
    const struct rel *rel =
        loop_part__with(pl, sides->left->mask, sides->right, trial->keys, trial->count);
    pl->wants_order = order;
    pl->rows_wanted = rows_wanted;
    return rel != NULL && rel->node->cost <= cost_allowed(sides->right) ? rel : NULL;
}

/* The other way may cost more than all rows of the part: without a hash key it meets them for
 * each row of the left, and a hash join loses the order that lets a LIMIT end the work. */
static bool
may_pay(const struct join_sides *sides)
{
    const struct planner *pl = sides->pl;
    const struct path *left = sides->left;
    const bool ends_early = left->ordered > 0 && pl->rows_wanted != 0;
    const double loops =
        path__has_hash_key(sides) && !ends_early
            ? left->rows * plan__share_read(pl, left->rows, left->leaders, left->ordered)
            : 0;
    return sides->right->node->cost > (loops + 2) * 2 * LOOP_LOOK_UP_COST;
}

const struct rel *
loop_part__plan(const struct join_sides *sides)
{
    struct planner *pl = sides->pl;
    struct part_source *source = sides->right->source;
    if (source == NULL || sides->count == 0 || !may_pay(sides)) {
        return NULL;
    }
    struct trial wanted = {.next = source->trials,
                           .keys =
                               arena_array(pl->cx->arena, const struct expr *, sides->count)};
    for (unsigned i = 0; i < sides->count; i++) {
        if (loop_part__takes(sides->left->mask, sides->right->mask, sides->conds[i].expr)) {
            wanted.keys[wanted.count++] = sides->conds[i].expr;
        }
    }
    for (const struct trial *trial = source->trials; trial != NULL; trial = trial->next) {
        if (trial->count == wanted.count &&
            memcmp((const void *)trial->keys, (const void *)wanted.keys,
                   wanted.count * sizeof(const struct expr *)) == 0) {
            return trial->rel;
        }
    }
    if (wanted.count > 0 && pl->plan->node_count <= NODES_BEFORE_TRIAL_MAX &&
        !query_has_volatile_rows(pl->query)) {
        wanted.rel = plan_trial(sides, &wanted);
    }
    source->trials = arena_new(pl->cx->arena, struct trial);
    *source->trials = wanted;
    return wanted.rel;
}
