/* join_cost.c: what joins cost, in rows of a sequential scan.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/access.h"
#include "sql/plan/path.h"
#include "sql/types/cross_type.h"

#define HASH_BUILD_COST 1.5
#define HASH_PROBE_COST 1.2
#define PAIR_COST 0.1
#define REPEAT_COST 4.0 /* of an outer row that gets the inner rows of the one before */
#define TURNED_ROWS_LEAST 10000.0 /* of the right side of a LEFT JOIN that is not hashed */
#define HALF_FITS 0.5
#define SINGLE_ROWS_MAX 1.5 /* an estimate below this stands for one row */
/* A guess that no row lacks a partner makes all later joins look free, and is often wrong. */
#define UNMATCHED_SHARE_LEAST 0.05
#define SHARE_LEAST 0.001 /* of the rows of a semi or anti join: all of this is a guess */
/* Where the rows of a join without a key lie is unknown. If they may fill the page, an index in
 * its order wins over a scan of the table, which costs about this share of the whole walk. So a
 * wrong choice costs a constant factor, where the scan could lose by the size of the table. */
#define KEYLESS_SHARE_MAX 0.3

struct path
path__of_rel(const struct rel *rel)
{
    return (struct path){
        .mask = rel->mask,
        .rows = rel->node->rows,
        .cost = rel->node->cost,
        .ordered = rel->ordered,
        .leaders = rel->node->rows,
        .single = rel->mask,
        .right = rel,
    };
}

bool
plan__types_hash(const struct type *a, const struct type *b)
{
    return cross_type_common(a, b) != NULL;
}

bool
plan__is_hashable(const struct expr *expr)
{
    if (expr->kind != EXPR_FUNC || expr->arg_count != 2) {
        return false;
    }
    const char *name = func_operator_name(expr->op.func);
    return name != NULL && strcmp(name, "=") == 0 &&
           plan__types_hash(expr->args[0]->type, expr->args[1]->type);
}

/* expr_visit_fn */
static void
note_sequence(void *found, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    *(bool *)found |= expr->kind == EXPR_FUNC && expr->op.user_call == NULL &&
                      plan__uses_sequence(expr->op.func);
}

/* A call that uses a sequence runs for each pair of rows, so it is no key. */
bool
path__is_hash_key(uint64_t left, uint64_t right, const struct expr *expr, bool *flipped_out)
{
    if (!plan__is_hashable(expr)) {
        return false;
    }
    uint64_t a = expr__mask(expr->args[0]), b = expr__mask(expr->args[1]);
    *flipped_out = (a & ~right) == 0;
    bool straight = a != 0 && b != 0 && (a & ~left) == 0 && (b & ~right) == 0;
    bool flipped = a != 0 && b != 0 && (a & ~right) == 0 && (b & ~left) == 0;
    bool uses_sequence = false;
    if (straight || flipped) {
        expr_walk(expr, 0, note_sequence, &uses_sequence);
    }
    return (straight || flipped) && !uses_sequence;
}

/* Values of an expression that differ; not known: as if it were the key of its table. */
static double
distinct_values(const struct planner *pl, const struct expr *expr)
{
    uint64_t mask = expr__mask(expr);
    bool is_single = mask != 0 && (mask & (mask - 1)) == 0;
    double known = is_single ? plan__distinct_values(pl, expr) : 0;
    return known > 0 ? known : is_single ? pl->total_rows[__builtin_ctzll(mask)] : 0;
}

/* NULL: the column is of another kind of range. */
static const struct query *
subquery_of(const struct planner *pl, const struct expr *column)
{
    const struct range *range = &pl->query->ranges[column->column.range_no];
    return range->kind == RANGE_SUBQUERY ? range->subquery : NULL;
}

/* The same for one argument of a key, within its bounds. The other side tells how many values
 * are left of "y / 2", and of a bounded column of a sub-query whose rows are no groups. */
static double
values_of_key(struct planner *pl, const struct conjunct *key, unsigned no)
{
    struct expr *const *args = key->expr->args;
    const double values = distinct_values(pl, args[no]);
    if (key->bounds[no] == NULL) {
        const double other =
            plan__may_merge_values(pl, args[no]) && plan__column_stats(pl, args[1 - no]) != NULL
                ? distinct_values(pl, args[1 - no])
                : values;
        return MIN(values, other);
    }
    const struct query *query = subquery_of(pl, args[no]);
    if (query == NULL) {
        return MAX(values * plan__selectivity(pl, key->bounds[no]), 1);
    }
    return query->group_count > 0 || query->distinct || subquery_of(pl, args[1 - no]) != NULL
               ? values
               : MIN(values, values_of_key(pl, key, 1 - no));
}

static double
share_of_pairs(const struct join_sides *sides, const struct conjunct *cond)
{
    const struct expr *condition = cond->expr;
    bool flipped;
    double values = 0;
    if (condition->kind == EXPR_OR) {
        double none = 1;
        for (unsigned i = 0; i < condition->arg_count; i++) {
            none *= 1 - share_of_pairs(sides, &(struct conjunct){.expr = condition->args[i]});
        }
        return 1 - none;
    }
    if (path__is_hash_key(sides->left->mask, sides->right->mask, condition, &flipped)) {
        values = MAX(values_of_key(sides->pl, cond, 0), values_of_key(sides->pl, cond, 1));
    }
    return values >= 1 ? 1 / values : plan__selectivity(sides->pl, condition);
}

/* The two tables whose columns a key compares; 0 for any other condition. */
static uint64_t
tables_of_key(const struct join_sides *sides, const struct conjunct *cond)
{
    bool flipped;
    const uint64_t mask = sides->count > 1 ? expr__mask(cond->expr) : 0;
    return __builtin_popcountll(mask) == 2 &&
                   path__is_hash_key(sides->left->mask, sides->right->mask, cond->expr,
                                     &flipped)
               ? mask
               : 0;
}

/* The columns of a composite key are not independent: together they have no more values than
 * the larger table has rows. */
static double
share_of_all_pairs(const struct join_sides *sides)
{
    uint64_t tables = 0;
    double share = 1, share_of_key = 1;
    unsigned key_count = 0;
    for (unsigned i = 0; i < sides->count; i++) {
        if (sides->conds[i].is_implied) {
            continue;
        }
        const uint64_t own = tables_of_key(sides, &sides->conds[i]);
        tables = tables == 0 ? own : tables;
        const bool is_of_key = own != 0 && own == tables;
        *(is_of_key ? &share_of_key : &share) *= share_of_pairs(sides, &sides->conds[i]);
        key_count += is_of_key;
    }
    if (key_count > 1) {
        const double *rows = sides->pl->total_rows;
        const double most =
            MAX(rows[__builtin_ctzll(tables)], rows[63 - __builtin_clzll(tables)]);
        share_of_key = most >= 1 ? MAX(share_of_key, 1 / most) : share_of_key;
    }
    return share * share_of_key;
}

static double
join_rows(const struct join_sides *sides)
{
    double left = sides->left->rows, right = sides->right->node->rows;
    double rows = left * right * share_of_all_pairs(sides);
    rows = sides->kind == JOIN_INNER ? rows : MAX(rows, left);
    return MAX(sides->kind == JOIN_FULL ? MAX(rows, right) : rows, 1);
}

/* Of several rows on the right, one nearly always differs from the left row. */
static bool
is_inequality(const struct expr *expr)
{
    const char *name = expr->kind == EXPR_FUNC ? func_comparison_name(expr->op.func) : NULL;
    return name != NULL && strcmp(name, "<>") == 0;
}

/* The part of the left rows for which there is one on the right: all values of the smaller side
 * are taken to be among those of the larger one. */
static double
share_that_fits(const struct join_sides *sides)
{
    double share = 1, rows = sides->right->node->rows;
    for (unsigned i = 0; i < sides->count; i++) {
        const struct expr *expr = sides->conds[i].expr;
        bool flipped;
        if (!path__is_hash_key(sides->left->mask, sides->right->mask, expr, &flipped)) {
            share *= is_inequality(expr) ? 1 : HALF_FITS;
            continue;
        }
        double left = values_of_key(sides->pl, &sides->conds[i], flipped ? 1 : 0);
        double right = values_of_key(sides->pl, &sides->conds[i], flipped ? 0 : 1);
        right = right >= 1 ? MIN(right, rows) : rows;
        share *= left >= 1 ? MIN(right / left, 1) : HALF_FITS;
    }
    return MIN(MAX(share, SHARE_LEAST), 1 - SHARE_LEAST);
}

static double
test_rows(const struct join_sides *sides)
{
    double share = share_that_fits(sides);
    return MAX(sides->left->rows *
                   (sides->kind == JOIN_SEMI ? share : MAX(1 - share, UNMATCHED_SHARE_LEAST)),
               1);
}

/* IS NULL also keeps the left rows without a partner, of which statistics know nothing. */
double
path__share_after_outer(const struct join_sides *sides, const struct expr *condition)
{
    const double share = plan__selectivity(sides->pl, condition);
    if (condition->kind != EXPR_IS_NULL || condition->args[0]->kind != EXPR_COLUMN ||
        (expr__mask(condition) & ~sides->right->mask) != 0) {
        return share;
    }
    const double fits =
        MIN(share_that_fits(sides), sides->right->node->rows * share_of_all_pairs(sides));
    return MAX(share,
               MAX(1 - fits, UNMATCHED_SHARE_LEAST) * sides->left->rows / join_rows(sides));
}

bool
path__has_hash_key(const struct join_sides *sides)
{
    bool flipped;
    for (unsigned i = 0; i < sides->count; i++) {
        if (path__is_hash_key(sides->left->mask, sides->right->mask, sides->conds[i].expr,
                              &flipped)) {
            return true;
        }
    }
    return false;
}

/* A hash join gives the rows of the side that it does not keep in their order, but for those of
 * a LEFT JOIN that match nothing. */
static void
price_hash(const struct join_sides *sides, struct path *path)
{
    const struct path *left = sides->left;
    const struct plan_node *right = sides->right->node;
    bool keeps_left = path->method == JOIN_BY_HASH_OF_LEFT;
    double build = keeps_left ? left->rows : right->rows;
    double probe = keeps_left ? right->rows : left->rows;
    path->start =
        (keeps_left ? left->cost : right->cost + left->start) + build * HASH_BUILD_COST;
    path->cost = left->cost + right->cost + build * HASH_BUILD_COST + probe * HASH_PROBE_COST +
                 path->rows * PAIR_COST;
    if (!path__has_hash_key(sides)) {
        path->cost += build * probe * PAIR_COST;
    }
    path->ordered = 0; /* beyond its memory it joins in parts */
}

/* ANY compares each pair of rows once for each element. */
static double
pair_cost(const struct join_sides *sides)
{
    bool is_any = sides->count > 0 && sides->conds[0].expr->kind == EXPR_ANY_ARRAY;
    return PAIR_COST *
           (is_any ? MAX(plan__list_length(sides->pl, sides->conds[0].expr), 1) : 1);
}

static void
price_loop(const struct join_sides *sides, struct path *path)
{
    const struct path *left = sides->left;
    const bool depends = (sides->right->depends & left->mask) != 0;
    double again = depends ? sides->right->node->cost : 0;
    path->start = left->start + sides->right->node->cost;
    path->cost = left->cost + sides->right->node->cost + left->rows * again +
                 left->rows * sides->right->node->rows * pair_cost(sides);
    path->ordered = left->ordered;
}

/* Do the conditions read only what a row of the first part determines? */
static bool
follows_leader(const struct join_sides *sides)
{
    uint64_t read = sides->right->depends;
    for (unsigned i = 0; i < sides->count; i++) {
        read |= sides->conds[i].mask;
    }
    return (read & sides->left->mask & ~sides->left->single) == 0;
}

/* Neighbouring rows with the same values share one run of the right side. In an ordered path,
 * the rows of one leader are neighbours, and so are those that agree in the first key. */
static double
count_runs(const struct join_sides *sides)
{
    const struct path *left = sides->left;
    const struct query *query = sides->pl->query;
    if (left->ordered == 0) {
        return left->rows;
    }
    const struct expr *key = query->targets[query->sort_keys[0].target_no].expr;
    const double runs = follows_leader(sides) ? MIN(left->leaders, left->rows) : left->rows;
    const double values = sides->count == 1 && (expr__mask(key) & left->mask) != 0 &&
                                  plan__equated_column(sides->conds[0].expr, key) != NULL
                              ? plan__distinct_values(sides->pl, key)
                              : 0;
    return values > 0 ? MIN(runs, values) : runs;
}

static bool
price_index(const struct join_sides *sides, struct path *path)
{
    double look_up;
    if (sides->kind == JOIN_FULL) {
        return false;
    }
    path->inner = loop_part__plan(sides);
    path->method = path->inner != NULL ? JOIN_BY_PART : JOIN_BY_INDEX;
    if (path->inner != NULL) {
        look_up = path->inner->node->cost + 2 * LOOP_LOOK_UP_COST;
    } else if (!plan__look_up_cost(sides->pl, sides->right, sides->conds, sides->count,
                                   sides->left->mask, &look_up)) {
        return false;
    }
    if (rel__drops_pairs(sides->right) && look_up > LOOP_LOOK_UP_COST) {
        const double partners = MAX(path->rows / MAX(sides->left->rows, 1), 1);
        look_up = LOOP_LOOK_UP_COST + (look_up - LOOP_LOOK_UP_COST) / partners;
    }
    path->start = sides->left->start + look_up;
    const double runs = count_runs(sides);
    const double repeat = MIN(REPEAT_COST + path->rows / MAX(sides->left->rows, 1), look_up);
    path->look_up = look_up;
    path->cost = sides->left->cost + runs * look_up + (sides->left->rows - runs) * repeat;
    path->ordered = sides->left->ordered;
    return true;
}

/* For sure, not as a guess: there is nothing to gain from a hash of it. */
static bool
gives_one_row(const struct plan_node *node)
{
    return (node->kind == PLAN_INDEX_SCAN || node->kind == PLAN_TID_SCAN) &&
           node->scan.bounds->is_single;
}

/* A LEFT JOIN that keeps its left side in memory gives the rows in the order of the right side.
 * Locks and effects would follow that order, and small joins have too little to gain. */
static bool
may_turn_right(const struct join_sides *sides)
{
    return sides->kind == JOIN_LEFT &&
           sides->right->node->rows >= MAX(TURNED_ROWS_LEAST, 2 * sides->left->rows) &&
           sides->pl->query->kind == QUERY_SELECT && !query_has_effects(sides->pl->query);
}

/* A join whose conditions read only what the first part determines drops rows of that part with
 * all that other joins make of them, whichever join comes first. */
static void
count_leaders(const struct join_sides *sides, struct path *path)
{
    const struct path *left = sides->left;
    const bool is_determined = follows_leader(sides);
    const double factor = path->rows / MAX(left->rows, 1);
    path->leaders = MIN(left->leaders * (is_determined ? MIN(factor, 1) : 1), path->rows);
    path->single =
        left->single | (is_determined && factor < SINGLE_ROWS_MAX ? sides->right->mask : 0);
}

/* Semi and anti joins. */
static unsigned
join_test(const struct join_sides *sides, struct path ways_out[JOIN_WAYS_MAX])
{
    const struct part_test *test = sides->right->test;
    const struct path *left = sides->left;
    struct path path = {
        .mask = left->mask | sides->right->mask,
        .hidden = left->hidden | sides->right->mask,
        .rows = test_rows(sides),
        .left = left,
        .right = sides->right,
        .method = JOIN_BY_HASH,
    };
    count_leaders(sides, &path);
    price_hash(sides, &path);
    ways_out[0] = path;
    unsigned count = 1;
    for (; test != NULL && test->can_ask; test = test->look_up) {
        path.method = JOIN_BY_ASKING;
        path.asked = test->asked;
        path.cost = left->cost + test->once_cost + left->rows * test->row_cost;
        path.start =
            test->may_pass_none ? path.cost : left->start + test->once_cost + test->row_cost;
        path.ordered = left->ordered;
        ways_out[count++] = path;
    }
    return count;
}

struct path
path__loop(const struct join_sides *sides)
{
    struct path path = {
        .mask = sides->left->mask | sides->right->mask,
        .hidden = sides->left->hidden,
        .rows = join_rows(sides),
        .left = sides->left,
        .right = sides->right,
        .method = JOIN_BY_LOOP,
    };
    count_leaders(sides, &path);
    price_loop(sides, &path);
    return path;
}

unsigned
path__join(const struct join_sides *sides, struct path ways_out[JOIN_WAYS_MAX])
{
    if (sides->right->test != NULL) {
        return join_test(sides, ways_out);
    }
    unsigned count = 0;
    const struct path loop = path__loop(sides);
    struct path path = loop;
    if ((sides->right->depends & sides->left->mask) != 0) {
        ways_out[count++] = loop;
        return count;
    }
    if (price_index(sides, &path)) {
        ways_out[count++] = path;
    }
    bool needs_loop = !path__has_hash_key(sides) && sides->kind != JOIN_FULL;
    if (needs_loop || (sides->kind != JOIN_FULL && gives_one_row(sides->right->node))) {
        ways_out[count] = loop;
        ways_out[count++].is_keyless = needs_loop && sides->count > 0;
    }
    if (needs_loop) {
        return count;
    }
    path.method = JOIN_BY_HASH;
    price_hash(sides, &path);
    ways_out[count++] = path;
    if (sides->kind == JOIN_INNER || may_turn_right(sides)) {
        path.method = JOIN_BY_HASH_OF_LEFT;
        price_hash(sides, &path);
        ways_out[count++] = path;
    }
    return count;
}

double
path__rows(const struct join_sides *sides)
{
    return sides->right->test != NULL ? test_rows(sides) : join_rows(sides);
}

double
path__price(const struct planner *pl, const struct path *path)
{
    return path__price_in(pl, path, path->rows);
}

double
path__price_in(const struct planner *pl, const struct path *path, double result_rows)
{
    bool sorts = pl->wants_order != ORDER_ANY && !plan__is_final_order(pl, path->ordered);
    double whole = path->cost + (sorts ? path->rows * SORT_COST : 0);
    if (sorts && path->ordered == 0) {
        return whole;
    }
    const struct path *first = path;
    bool is_keyless = false;
    for (; first->left != NULL; first = first->left) {
        is_keyless |= first->is_keyless;
    }
    /* A sort waits at least for all that the joins make of one row of the first part. */
    double share = MAX(plan__share_read(pl, result_rows, path->leaders, path->ordered),
                       sorts ? 1 / MAX(first->rows, 1) : 0);
    if (is_keyless && path->ordered > 0 && share < 1) {
        share = MIN(share, KEYLESS_SHARE_MAX);
    }
    return path->start + MAX(whole - path->start, 0) * share;
}
