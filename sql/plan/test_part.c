/* test_part.c: parts of FROM that only say which rows of the others stay (EXISTS, IN and their
 * opposites; row_test.c). There are three ways to ask:
 *
 *   - a hash join of all its rows, once;
 *   - the sub-query as it was written, run again for each row: with an index, or for few rows;
 *     an IN gives its value to the sub-query, if an index can find it there;
 *   - its rows first, each once, and then a usual join: it may find the others by an index.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/path.h"
#include "sql/plan/rewrite.h"
#include "sql/types/cross_type.h"

/* Sub-queries inside each other are planned twice at each level: 2^n times but for this. */
#define TESTED_MAX 64
#define RUN_COST 25.0 /* to start a sub-query, in rows of a sequential scan */
#define LOOK_UP_COST 1.3
#define KEEP_COST 1.5
#define HASHED_ASKS_MIN 20.0
/* An IN with far more outer rows than estimated must not read much of its query for each. */
#define LOOK_UP_SHARE_MAX 0.05
#define SORTED_ROWS_MAX 2.0

static bool
has_effects(const struct part_test *test)
{
    return query_has_effects(expr__row_test(test->asked).query);
}

static enum status
price_asking(struct planner *pl, struct part_test *test)
{
    struct planner child;
    struct plan_node *node;
    const struct query *query = expr__row_test(test->asked).query;
    test->can_ask = pl->plan->tested_count++ < TESTED_MAX;
    if (!test->can_ask) {
        return STATUS_OK;
    }
    TRY(plan__child(pl, query, false, &child, &node));
    if (child.outer.count == 0) {
        test->once_cost = node->cost + node->rows * KEEP_COST;
        test->row_cost = LOOK_UP_COST;
    } else {
        test->row_cost = RUN_COST + node->cost / 2;
    }
    return STATUS_OK;
}

static enum status
price_looking_up(struct planner *pl, const struct rel *part, struct part_test *test)
{
    const double most = part->node->cost * LOOK_UP_SHARE_MAX;
    const struct expr *exists = test->can_ask && most > RUN_COST && !has_effects(test)
                                    ? expr__in_as_exists(pl->cx->arena, test->asked)
                                    : NULL;
    if (exists == NULL) {
        return STATUS_OK;
    }
    struct part_test *look_up = arena_new(pl->cx->arena, struct part_test);
    look_up->asked = exists;
    look_up->may_pass_none = expr__row_test(test->asked).query->having != NULL;
    TRY(price_asking(pl, look_up));
    test->look_up = look_up->can_ask && look_up->row_cost < most ? look_up : NULL;
    return STATUS_OK;
}

/* The columns of `part` that the others have to equal. false: there are other conditions. */
static bool
linked_columns(struct planner *pl, const struct rel *part, const struct conjuncts *conds,
               struct layout *columns)
{
    for (unsigned i = 0; i < conds->count; i++) {
        const struct conjunct *cond = &conds->list[i];
        bool flipped;
        if (cond->placed || (cond->mask & part->mask) == 0) {
            continue;
        }
        if (!path__is_hash_key(~part->mask, part->mask, cond->expr, &flipped)) {
            return false;
        }
        const struct expr *column = cond->expr->args[flipped ? 0 : 1];
        const struct expr *other = cond->expr->args[flipped ? 1 : 0];
        if (column->kind != EXPR_COLUMN || cross_type_is_ambiguous(column->type, other->type)) {
            return false;
        }
        if (layout__find(columns, column->column.range_no, column->column.column_no) < 0) {
            layout__add(pl, columns,
                        (struct slot_ref){.range_no = column->column.range_no,
                                          .column_no = column->column.column_no});
        }
    }
    return columns->count > 0;
}

static struct plan_node *
columns_of(struct planner *pl, const struct rel *part, const struct layout *columns)
{
    struct plan_node *node = plan__node(pl, PLAN_PROJECT);
    node->left = part->node;
    node->rows = part->node->rows;
    node->cost = part->node->cost;
    node->project.targets = arena_array(pl->cx->arena, struct px *, columns->count);
    plan__set_types(pl, node, columns->count);
    for (unsigned i = 0; i < columns->count; i++) {
        const struct slot_ref *slot = &columns->slots[i];
        int from = layout__find(&part->layout, slot->range_no, slot->column_no);
        ASSERT(from >= 0);
        node->types[i] = part->node->types[from];
        node->project.targets[i] = plan__slot(pl, (unsigned)from, node->types[i], -1);
    }
    return node;
}

/* PostgreSQL makes values distinct by a sort where it expects too few for a hash table, and
 * applications rely on the order that the join then has. An estimate of one row is too often
 * far too low for that. */
static bool
has_few_values(const struct plan_node *distinct)
{
    return distinct->left->rows > 1 && distinct->left->rows <= SORTED_ROWS_MAX;
}

static bool
can_be_sorted(const struct plan_node *node)
{
    bool can = true;
    for (unsigned i = 0; i < node->column_count; i++) {
        can &= node->types[i]->acts_as->operator_class != 0;
    }
    return can;
}

static struct plan_node *
sorted(struct planner *pl, struct plan_node *distinct)
{
    struct plan_node *node = plan__filter_above(pl, distinct, NULL);
    node->kind = PLAN_SORT;
    node->sort.key_count = node->column_count;
    node->sort.keys = arena_array(pl->cx->arena, struct plan_sort_key, node->column_count);
    for (unsigned i = 0; i < node->column_count; i++) {
        node->sort.keys[i] =
            (struct plan_sort_key){.px = plan__slot(pl, i, node->types[i], -1)};
    }
    return node;
}

static void
make_distinct(struct planner *pl, const struct rel *part, const struct conjuncts *conds,
              struct part_test *test)
{
    struct layout columns = {0};
    if (test->kind != JOIN_SEMI || !linked_columns(pl, part, conds, &columns)) {
        return;
    }
    struct rel *distinct = arena_new(pl->cx->arena, struct rel);
    struct plan_node *node = plan__node(pl, PLAN_DISTINCT);
    *distinct = (struct rel){.mask = part->mask, .node = node, .layout = columns};
    node->left = columns_of(pl, part, &columns);
    node->rows = node->left->rows;
    node->cost = node->left->cost + node->left->rows * KEEP_COST;
    plan__set_types(pl, node, columns.count);
    memcpy(node->types, node->left->types, columns.count * sizeof(*node->types));
    if (columns.count == 1) {
        struct expr column = {.kind = EXPR_COLUMN, .type = node->types[0]};
        column.column.range_no = columns.slots[0].range_no;
        column.column.column_no = columns.slots[0].column_no;
        double values = plan__distinct_values(pl, &column);
        node->rows = values > 0 ? MIN(node->rows, values) : node->rows;
    }
    /* A sort makes all effects take place before the statement changes its first row. */
    if (can_be_sorted(node) && (has_few_values(node) || has_effects(test))) {
        distinct->node = sorted(pl, node);
    } else if (has_effects(test)) {
        return;
    }
    test->distinct = distinct;
}

enum status
plan__test(struct planner *pl, const struct from_item *item, const struct conjuncts *conds,
           struct rel *part)
{
    struct part_test *test = arena_new(pl->cx->arena, struct part_test);
    *test = (struct part_test){
        .kind = item->join, .needs = expr__mask(item->asked), .asked = item->asked};
    TRY(price_asking(pl, test));
    TRY(price_looking_up(pl, part, test));
    make_distinct(pl, part, conds, test);
    part->test = test;
    return STATUS_OK;
}

/* How often it will be asked is not known here. So the rows are hashed only if a few runs for
 * single rows would cost as much, which is so when no index helps. */
enum status
plan__choose_exists(struct planner *pl, const struct expr **exists_io)
{
    bool has_many_rows = false;
    for (unsigned i = 0; pl->query != NULL && i < pl->query->range_count; i++) {
        has_many_rows |= pl->total_rows[i] >= HASHED_ASKS_MIN;
    }
    const struct expr *hashed = has_many_rows && pl->round_of == 0
                                    ? expr__exists_as_in(pl->cx->arena, *exists_io)
                                    : NULL;
    struct part_test by_row = {.asked = *exists_io};
    if (hashed == NULL) {
        return STATUS_OK;
    }
    TRY(price_asking(pl, &by_row));
    if (!by_row.can_ask) {
        return STATUS_OK;
    }
    struct planner child;
    struct plan_node *node;
    TRY(plan__child(pl, hashed->args[0]->op.subquery, false, &child, &node));
    if (child.outer.count == 0 &&
        node->cost + node->rows * KEEP_COST < by_row.row_cost * HASHED_ASKS_MIN) {
        *exists_io = hashed;
    }
    return STATUS_OK;
}

/* An IN of rows that was rewritten. Each partition must get the same result, so that they share
 * one run of its sub-query. */
struct split_in {
    struct split_in *next;
    const struct expr *in, *by_fields;
};

static const struct expr *
split_in(struct planner *pl, const struct expr *in)
{
    struct split_in *split = pl->split_ins;
    while (split != NULL && split->in != in) {
        split = split->next;
    }
    if (split != NULL) {
        return split->by_fields;
    }
    const struct expr *by_fields =
        pl->plan->tested_count < TESTED_MAX ? expr__in_by_fields(pl->cx->arena, in) : NULL;
    if (by_fields != NULL) {
        pl->plan->tested_count++;
        split = arena_new(pl->cx->arena, struct split_in);
        *split = (struct split_in){pl->split_ins, in, by_fields};
        pl->split_ins = split;
    }
    return by_fields;
}

enum status
plan__hash_row_in(struct planner *pl, const struct expr *in, const struct layout *layout,
                  struct px **px_out)
{
    *px_out = NULL;
    const struct expr *by_fields = split_in(pl, in);
    if (by_fields == NULL) {
        return STATUS_OK;
    }
    struct px *px;
    TRY(plan__scalar(pl, by_fields, layout, &px));
    if (px->subplan != NULL && px->subplan->is_reusable) {
        *px_out = px;
    }
    return STATUS_OK;
}
