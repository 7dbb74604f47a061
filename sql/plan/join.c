/* join.c: the operators of FROM: parts, then the joins that the search has chosen (path.h).
 *
 * Inner joins and comma lists are one group of parts; a part is a range or an outer join.
 * While all orders can be compared, a LEFT JOIN is taken apart: its left side belongs to the
 * group, and its right side is a part with an option.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/bare_calls.h"
#include "sql/plan/path.h"
#include "sql/plan/rewrite.h"

#define CHEAP_SIDE_COST 100.0 /* in rows of a sequential scan */
#define DEAR_SIDE_FACTOR 10.0

static void
join_layouts(struct planner *pl, const struct rel *left, const struct rel *right,
             struct rel *rel_out)
{
    struct plan_node *node = rel_out->node;
    plan__set_types(pl, node, left->layout.count + right->layout.count);
    for (unsigned i = 0; i < left->layout.count; i++) {
        layout__add(pl, &rel_out->layout, left->layout.slots[i]);
        node->types[i] = left->node->types[i];
    }
    for (unsigned i = 0; i < right->layout.count; i++) {
        layout__add(pl, &rel_out->layout, right->layout.slots[i]);
        node->types[left->layout.count + i] = right->node->types[i];
    }
}

/* What bounds the values that the joins of a group repeat. */
struct group_facts {
    const struct conjuncts *conds;
    double *rows_found; /* by range: its different rows that a loop looks up; 0: unknown */
};

struct join_request {
    struct planner *pl;
    const struct rel *left, *right;
    enum join_kind kind; /* INNER, LEFT, FULL, SEMI, ANTI */
    const struct conjunct *conds;
    unsigned count;
    const struct path *left_path; /* that `left` was made from */
    struct group_facts *facts;    /* NULL: nothing is known */
    double partners; /* of a left row; 0: all that one run of the right side gives */
};

static struct rel
start_join(const struct join_request *request, enum plan_kind kind, const struct rel *right)
{
    struct rel rel = {.mask = request->left->mask | right->mask};
    rel.depends = (request->left->depends | right->depends) & ~rel.mask;
    rel.node = plan__node(request->pl, kind);
    rel.node->left = request->left->node;
    rel.node->right = right->node;
    rel.node->join.kind = request->kind;
    join_layouts(request->pl, request->left, right, &rel);
    return rel;
}

/* Later joins only repeat the rows that these ranges have once all of them are joined. */
static double
rows_of_ranges(const struct path *path, uint64_t ranges)
{
    double rows = path->rows;
    for (; path != NULL && (ranges & ~path->mask) == 0; path = path->left) {
        rows = MIN(rows, path->rows);
        if ((ranges & ~path->right->mask) == 0 && path->right->depends == 0) {
            rows = MIN(rows, path->right->node->rows);
        }
    }
    return rows;
}

static double
count_values(const struct join_request *request, const struct outer_ref *ref)
{
    const struct group_facts *facts = request->facts;
    struct expr column = {.kind = EXPR_COLUMN, .type = ref->type, .typmod = ref->typmod};
    column.column.range_no = ref->range_no;
    column.column.column_no = ref->column_no;
    if (facts != NULL && plan__known_value(facts->conds, &column) != NULL) {
        return 1;
    }
    const double values = plan__distinct_values(request->pl, &column);
    const double found = facts != NULL ? facts->rows_found[ref->range_no] : 0;
    return found > 0 ? MIN(values, found) : values;
}

/* How many combinations of these columns the rows of the left side have; 0: that is unknown. */
static double
count_combinations(const struct join_request *request, const struct outer_refs *refs)
{
    double count = 1;
    uint64_t ranges = 0;
    for (unsigned i = 0; i < refs->count; i++) {
        count *= count_values(request, &refs->refs[i]);
        ranges |= UINT64_C(1) << refs->refs[i].range_no;
    }
    return MIN(count, rows_of_ranges(request->left_path, ranges));
}

/* A computed catalog makes its rows anew for each look-up, so a memo is always worth a try. */
static bool
looks_up_view(const struct plan_node *node)
{
    node = node->kind == PLAN_FILTER ? node->left : node;
    return node->kind == PLAN_FUNCTION_SCAN && node->sets.of_view != NULL;
}

/* Parameters that the left side knows are set by this join, the others by one around it. */
static enum status
set_loop_params(const struct join_request *request, const struct rel *right, struct rel *rel)
{
    struct planner *pl = request->pl;
    struct outer_refs here = {0};
    for (unsigned i = 0; i < right->loop.count; i++) {
        const struct outer_ref *ref = &right->loop.refs[i];
        bool known = (request->left->mask >> ref->range_no & 1) != 0;
        outer_refs__add(pl, known ? &here : &rel->loop, *ref);
    }
    for (unsigned i = 0; i < request->left->loop.count; i++) {
        outer_refs__add(pl, &rel->loop, request->left->loop.refs[i]);
    }
    /* LATERAL has its effects for each row, even if nobody reads what it takes from the row. */
    const bool is_lateral = here.count > 0 || (right->depends & request->left->mask) != 0;
    const bool has_effects = is_lateral && query_rows_have_effects(pl->query);
    rel->node->join.depends = here.count > 0 || has_effects;
    rel->node->join.repeats = here.count > 0 && !has_effects;
    const double runs = rel->node->join.repeats ? count_combinations(request, &here) : 0;
    rel->node->join.memoizes =
        rel->node->join.repeats &&
        (looks_up_view(right->node) || (runs > 0 && 2 * runs <= request->left->node->rows));
    const double partners = request->partners > 0 ? request->partners : right->node->rows;
    for (uint64_t rest = right->mask; request->facts != NULL && rest != 0; rest &= rest - 1) {
        request->facts->rows_found[__builtin_ctzll(rest)] = runs * partners;
    }
    return plan__param_sets(pl, &here, &request->left->layout, &rel->node->join.set_count,
                            &rel->node->join.sets);
}

/* What neither keys nor bounds say. */
static enum status
residual(const struct join_request *request, const bool *taken, struct rel *rel)
{
    const struct expr **exprs =
        arena_array(request->pl->cx->arena, const struct expr *, MAX(request->count, 1U));
    unsigned count = 0;
    for (unsigned i = 0; i < request->count; i++) {
        if (!taken[i]) {
            exprs[count++] = request->conds[i].expr;
        }
    }
    return plan__conjunction(request->pl, exprs, count, &rel->layout, &rel->node->join.on);
}

/* The right side is a table with an index on what the left side knows. */
static enum status
make_index_loop(const struct join_request *request, struct rel *rel_out)
{
    struct rel inner;
    bool *taken;
    unsigned own = request->right->own.count;
    TRY(plan__look_up(request->pl, request->right, request->conds, request->count,
                      request->left->mask, &taken, &inner));
    *rel_out = start_join(request, PLAN_NEST_LOOP, &inner);
    TRY(set_loop_params(request, &inner, rel_out));
    return residual(request, taken + own, rel_out);
}

static enum status
make_part_loop(const struct join_request *request, const struct rel *inner, struct rel *rel_out)
{
    bool *taken = arena_array(request->pl->cx->arena, bool, MAX(request->count, 1U));
    for (unsigned i = 0; i < request->count; i++) {
        taken[i] = loop_part__takes(request->left->mask, inner->mask, request->conds[i].expr);
    }
    *rel_out = start_join(request, PLAN_NEST_LOOP, inner);
    TRY(set_loop_params(request, inner, rel_out));
    return residual(request, taken, rel_out);
}

static enum status
hash_keys(const struct join_request *request, bool *taken, struct plan_node *node)
{
    struct planner *pl = request->pl;
    node->join.left_keys = arena_array(pl->cx->arena, struct px *, MAX(request->count, 1U));
    node->join.right_keys = arena_array(pl->cx->arena, struct px *, MAX(request->count, 1U));
    for (unsigned i = 0; i < request->count; i++) {
        bool flipped;
        const struct expr *expr = request->conds[i].expr;
        if (!path__is_hash_key(request->left->mask, request->right->mask, expr, &flipped)) {
            continue;
        }
        unsigned no = node->join.key_count++;
        TRY(plan__scalar(pl, expr->args[flipped ? 1 : 0], &request->left->layout,
                         &node->join.left_keys[no]));
        TRY(plan__scalar(pl, expr->args[flipped ? 0 : 1], &request->right->layout,
                         &node->join.right_keys[no]));
        taken[i] = true;
    }
    return STATUS_OK;
}

static enum status
make_merge(const struct join_request *request, const struct merge_way *way, struct rel *rel_out)
{
    struct join_request of_key = *request;
    bool *taken = arena_array(request->pl->cx->arena, bool, request->count);
    of_key.right = way->inner;
    of_key.conds += way->condition_no;
    of_key.count = 1;
    *rel_out = start_join(request, PLAN_NEST_LOOP, way->inner);
    rel_out->node->join.descends = way->descends;
    TRY(hash_keys(&of_key, taken + way->condition_no, rel_out->node));
    TRY(set_loop_params(request, way->inner, rel_out));
    return residual(request, taken, rel_out);
}

/* A semi or anti join gives the columns of its left side. */
static void
hide_right(const struct join_request *request, struct rel *rel)
{
    if (request->kind == JOIN_SEMI || request->kind == JOIN_ANTI) {
        rel->layout.count = rel->node->column_count = request->left->layout.count;
    }
}

static enum status
make_hash(const struct join_request *request, struct rel *rel_out)
{
    *rel_out = start_join(request, PLAN_HASH_JOIN, request->right);
    bool *taken = arena_array(request->pl->cx->arena, bool, MAX(request->count, 1U));
    TRY(hash_keys(request, taken, rel_out->node));
    TRY(set_loop_params(request, request->right, rel_out));
    ASSERT(rel_out->node->join.set_count == 0); /* else it is a loop */
    TRY(residual(request, taken, rel_out));
    hide_right(request, rel_out);
    return STATUS_OK;
}

static enum status
make_loop(const struct join_request *request, struct rel *rel_out)
{
    *rel_out = start_join(request, PLAN_NEST_LOOP, request->right);
    TRY(set_loop_params(request, request->right, rel_out));
    bool *taken = arena_array(request->pl->cx->arena, bool, MAX(request->count, 1U));
    TRY(residual(request, taken, rel_out));
    for (unsigned i = 0; i < request->count && rel_out->node->join.arm_count == 0; i++) {
        TRY(plan__key_arms(request->pl, request->left, request->right, request->conds[i].expr,
                           rel_out->node));
    }
    return STATUS_OK;
}

static enum status
make_filter(const struct join_request *request, const struct expr *asked, struct rel *rel_out)
{
    const struct conjunct cond = {.expr = asked};
    *rel_out = *request->left;
    rel_out->mask |= request->right->mask;
    return plan__filter(request->pl, &cond, 1, rel_out);
}

/* If the kept side of a loop turns out empty, a left side that costs far more need not run. */
static bool
asks_right_first(const struct planner *pl, const struct plan_node *join)
{
    return join->kind == PLAN_NEST_LOOP && join->join.kind == JOIN_INNER &&
           !join->join.depends &&
           join->left->cost > MAX(join->right->cost, CHEAP_SIDE_COST) * DEAR_SIDE_FACTOR &&
           !query_rows_have_effects(pl->query);
}

static enum status
make_join(struct join_request *request, const struct path *path, struct rel *rel_out)
{
    request->left_path = path->left;
    struct join_request swapped = *request;
    swapped.left = request->right;
    swapped.right = request->left;
    swapped.kind = request->kind == JOIN_LEFT ? JOIN_RIGHT : request->kind;
    const struct merge_way merge =
        merge_join__plan(request->pl, path, request->conds, request->count);
    request->partners = merge.inner != NULL ? MAX(path->rows / MAX(path->left->rows, 1), 1) : 0;
    enum status status = STATUS_OK;
    switch (path->method) {
    case JOIN_BY_HASH:
        status = make_hash(request, rel_out);
        break;
    case JOIN_BY_HASH_OF_LEFT:
        status = make_hash(&swapped, rel_out);
        break;
    case JOIN_BY_LOOP:
        status = make_loop(request, rel_out);
        break;
    case JOIN_BY_INDEX:
        status = merge.inner != NULL ? make_merge(request, &merge, rel_out)
                                     : make_index_loop(request, rel_out);
        break;
    case JOIN_BY_PART:
        status = merge.inner != NULL ? make_merge(request, &merge, rel_out)
                                     : make_part_loop(request, path->inner, rel_out);
        break;
    case JOIN_BY_ASKING:
        status = make_filter(request, path->asked, rel_out);
        break;
    }
    TRY(status);
    if (path->method != JOIN_BY_ASKING) {
        rel_out->node->join.waiting = asks_right_first(request->pl, rel_out->node)
                                          ? JOIN_SIDE_LEFT
                                          : plan__waiting_side(rel_out->node);
    }
    if (rel__drops_pairs(request->right)) {
        rel_out->node->join.drops_pairs = true;
        rel_out->node->trusts_catalogs = request->right->option->trusts_catalogs;
    }
    rel_out->node->rows = path->rows;
    rel_out->node->cost = path->cost;
    rel_out->ordered = path->ordered;
    rel_out->start = path->start;
    return STATUS_OK;
}

/* The operators of a path. */
static enum status
make_path(struct planner *pl, const struct path *path, struct group_facts *facts,
          struct rel *rel_out)
{
    const struct conjuncts *conds = facts->conds;
    if (path->left == NULL) {
        *rel_out = *path->right;
        return STATUS_OK;
    }
    struct rel left, kept;
    struct conjunct *list = arena_array(pl->cx->arena, struct conjunct, MAX(conds->count, 1U));
    TRY(thread_check_stack(pl->cx->diag));
    TRY(make_path(pl, path->left, facts, &left));
    TRY(path->kept != NULL ? make_path(pl, path->kept, facts, &kept) : STATUS_OK);
    unsigned later_count;
    const struct join_sides sides =
        path__sides(pl, conds, path->left, path->right, list, &later_count);
    struct join_request request = {
        .pl = pl,
        .left = &left,
        .right = path->kept != NULL ? &kept : path->right,
        .kind = sides.kind,
        .conds = sides.conds,
        .count = sides.count,
        .facts = facts,
    };
    TRY(make_join(&request, path, rel_out));
    TRY(plan__filter(pl, list, later_count, rel_out));
    rel_out->node->rows = path->rows;
    return STATUS_OK;
}

static bool
is_never_true(const struct px *px)
{
    return px->kind == EXPR_CONST && (px->constant.is_null || !px->constant.b);
}

/* The terms of rel's filter that are the same for all rows become a filter of their own. If
 * they fail, nothing below it runs. */
static void
ask_constants_once(struct planner *pl, struct rel *rel)
{
    struct plan_node *node = rel->node;
    bool is_and = node->filter->kind == EXPR_AND;
    unsigned count = is_and ? node->filter->arg_count : 1, once_count = 0, other_count = 0;
    struct px **terms = is_and ? node->filter->args : &node->filter;
    struct px **once = arena_array(pl->cx->arena, struct px *, count);
    struct px **others = arena_array(pl->cx->arena, struct px *, count);
    for (unsigned i = 0; i < count; i++) {
        if (terms[i]->slot_count == 0 && !terms[i]->is_volatile) {
            once[once_count++] = terms[i];
        } else {
            others[other_count++] = terms[i];
        }
    }
    if (once_count == 0) {
        return;
    }
    if (other_count > 0) {
        node->filter = plan__all_of(pl, others, other_count);
        rel->node = plan__filter_above(pl, node, NULL);
    }
    rel->node->filter = plan__all_of(pl, once, once_count);
    rel->node->filters_once = true;
    for (unsigned i = 0; i < once_count; i++) {
        if (is_never_true(once[i])) {
            rel->node->rows = rel->node->cost = 1;
            rel->start = 0;
        }
    }
}

enum status
plan__filter(struct planner *pl, const struct conjunct *conds, unsigned count, struct rel *rel)
{
    if (count == 0) {
        return STATUS_OK;
    }
    const struct expr **exprs = arena_array(pl->cx->arena, const struct expr *, count);
    struct plan_node *node = plan__node(pl, PLAN_FILTER);
    node->rows = rel->node->rows;
    for (unsigned i = 0; i < count; i++) {
        exprs[i] = conds[i].expr;
        /* A term without columns keeps all rows in each run that has any. */
        if (expr__mask(exprs[i]) != 0 || expr__is_volatile(exprs[i])) {
            node->rows = MAX(
                node->rows * plan__share_after(pl, i > 0 ? exprs[i - 1] : NULL, exprs[i]), 1);
        }
    }
    node->left = rel->node;
    node->cost = rel->node->cost + rel->node->rows * 0.1;
    plan__set_types(pl, node, rel->layout.count);
    memcpy(node->types, rel->node->types, rel->layout.count * sizeof(*node->types));
    rel->node = node;
    rel->is_leaf = false; /* its own conditions alone no longer tell its rows */
    rel->source = NULL;
    TRY(plan__conjunction(pl, exprs, count, &rel->layout, &node->filter));
    ask_constants_once(pl, rel);
    return STATUS_OK;
}

/* Conditions of `from` on nothing but `mask` move to `to`. */
static void
move_conditions(struct planner *pl, struct conjuncts *from, uint64_t mask, struct conjuncts *to)
{
    for (unsigned i = 0; i < from->count; i++) {
        struct conjunct *cond = &from->list[i];
        if (!cond->placed && cond->mask != 0 && (cond->mask & ~mask) == 0) {
            cond->placed = true;
            conjuncts__add_again(pl, to, cond);
        }
    }
}

static unsigned
unplaced(struct planner *pl, const struct conjuncts *conds, uint64_t mask,
         struct conjunct **list_out)
{
    unsigned count = 0;
    *list_out = arena_array(pl->cx->arena, struct conjunct, MAX(conds->count, 1U));
    for (unsigned i = 0; i < conds->count; i++) {
        if (!conds->list[i].placed && (conds->list[i].mask & ~mask) == 0) {
            (*list_out)[count++] = conds->list[i];
        }
    }
    return count;
}

static enum status
make_outer_join(struct join_request *request, struct rel *rel_out)
{
    struct path left = path__of_rel(request->left), ways[JOIN_WAYS_MAX];
    struct join_sides sides = {
        .pl = request->pl,
        .left = &left,
        .right = request->right,
        .kind = request->kind,
        .conds = request->conds,
        .count = request->count,
    };
    unsigned count = path__join(&sides, ways), best = 0;
    for (unsigned i = 1; i < count; i++) {
        if (path__price(request->pl, &ways[i]) < path__price(request->pl, &ways[best])) {
            best = i;
        }
    }
    return make_join(request, &ways[best], rel_out);
}

/* A constant term that is not true replaces `on`, so that no other term is computed. */
static enum status
keep_false_term(struct planner *pl, struct conjuncts *on, bool *found_out)
{
    const struct layout no_columns = {0};
    *found_out = false;
    for (unsigned i = 0; i < on->count && !*found_out; i++) {
        const struct expr *term = on->list[i].expr;
        struct px *px;
        if (expr__mask(term) != 0 || expr__has_query_inside(term) || expr__is_volatile(term)) {
            continue;
        }
        TRY(plan__scalar(pl, term, &no_columns, &px));
        if (is_never_true(px)) {
            on->list[0] = on->list[i];
            on->count = 1;
            *found_out = true;
        }
    }
    return STATUS_OK;
}

static enum status
add_condition(struct planner *pl, struct conjuncts *conds, const struct expr *written,
              uint64_t inside)
{
    const struct expr *condition;
    TRY(plan__condition(pl, written, &condition));
    conjuncts__add_inside(pl, conds, condition, inside);
    return STATUS_OK;
}

/* Plans that side of an outer join and gives it its option. `known` is true of all rows of the
 * other side that matter, and `above` of those of the join itself. */
static enum status
plan_optional(struct planner *pl, const struct from_item *outer, const struct conjuncts *known,
              const struct conjuncts *above, struct rel *rel_out)
{
    struct from_item *side = from__optional_side(outer);
    struct conjuncts on = {0}, own = {0};
    struct part_option *option = arena_new(pl->cx->arena, struct part_option);
    bool never_fits;
    TRY(add_condition(pl, &on, outer->on, 0));
    TRY(keep_false_term(pl, &on, &never_fits));
    if (outer->join != JOIN_FULL) {
        /* Then the side does not run, and so locks nothing. */
        conjuncts__add(pl, &own, never_fits ? on.list[0].expr : NULL);
        move_conditions(pl, &on, from__mask(side), &own);
        plan__carry_values(pl, known, &on, from__mask(side), &own);
        plan__carry_bounds(pl, known, &on, from__mask(side), &own);
        plan__find_anti_join(pl, side, &on, above, option);
    } else {
        plan__split_merged(pl, above, outer->on, from__mask(side), &own);
    }
    struct part_source *source = loop_part__source(pl, side, &own);
    TRY(plan__group(pl, &side, 1, &own, rel_out));
    struct conjunct *list;
    option->count = unplaced(pl, &on, UINT64_MAX, &list);
    option->on = list;
    for (unsigned i = 0; i < option->count; i++) {
        option->needs |= list[i].mask & ~from__mask(side);
    }
    rel_out->source = source;
    rel_out->option = option;
    return STATUS_OK;
}

/* An outer join as one part. `conds`: conditions of WHERE on it alone; all are applied here. */
static enum status
plan_outer(struct planner *pl, const struct from_item *item, struct conjuncts *conds,
           struct rel *rel_out)
{
    struct from_item *left = from__kept_side(item);
    bool full = item->join == JOIN_FULL;
    struct conjuncts left_conds = {0};
    if (!full) {
        move_conditions(pl, conds, from__mask(left), &left_conds);
    } else {
        plan__split_merged(pl, conds, item->on, from__mask(left), &left_conds);
    }
    struct rel left_rel, right_rel;
    enum wanted_order order = pl->wants_order;
    pl->wants_order = full ? ORDER_ANY : order;
    TRY(plan__group(pl, &left, 1, &left_conds, &left_rel));
    pl->wants_order = ORDER_ANY;
    TRY(plan_optional(pl, item, &left_conds, conds, &right_rel));
    pl->wants_order = order;
    struct join_request request = {
        .pl = pl,
        .left = &left_rel,
        .right = &right_rel,
        .kind = full ? JOIN_FULL : JOIN_LEFT,
        .conds = right_rel.option->on,
        .count = right_rel.option->count,
    };
    TRY(make_outer_join(&request, rel_out));
    struct conjunct *list;
    unsigned count = unplaced(pl, conds, UINT64_MAX, &list);
    return plan__filter(pl, list, count, rel_out);
}

struct parts {
    bool opens_outer_joins;
    bool has_bare_call; /* so only those tests are parts that PostgreSQL joins */
    unsigned count;
    struct from_item *items[RANGES_MAX];
    const struct from_item *tests[RANGES_MAX];  /* the join that asks it; NULL: none */
    const struct from_item *outers[RANGES_MAX]; /* whose optional side it is; NULL: none */
};

static void
add_part(struct parts *parts, struct from_item *item, const struct from_item *test,
         const struct from_item *outer)
{
    ASSERT(parts->count < RANGES_MAX);
    parts->items[parts->count] = item;
    parts->outers[parts->count] = outer;
    parts->tests[parts->count++] = test;
}

/* If its outer joins are taken apart. */
static unsigned
count_parts(const struct from_item *item)
{
    return !item->is_join || item->join == JOIN_FULL ? 1
           : from__is_one_sided(item) || item->asked != NULL
               ? count_parts(from__kept_side(item)) + 1
               : count_parts(item->left) + count_parts(item->right);
}

/* Another order would change how often, and for which rows, effects take place. */
static bool
may_open_outer_joins(const struct planner *pl, struct from_item *const *items, unsigned count)
{
    unsigned part_count = 0;
    bool has_outer_join = false;
    for (unsigned i = 0; i < count; i++) {
        part_count += count_parts(items[i]);
        has_outer_join |= from__has_outer_join(items[i]);
    }
    return has_outer_join && part_count <= PARTS_SEARCHED &&
           !query_rows_have_effects(pl->query);
}

static enum status
flatten(struct planner *pl, struct from_item *item, struct parts *parts,
        struct conjuncts *conds)
{
    if (item->is_join && (item->join == JOIN_INNER || item->join == JOIN_CROSS)) {
        TRY(flatten(pl, item->left, parts, conds));
        TRY(flatten(pl, item->right, parts, conds));
        return add_condition(pl, conds, item->on, 0);
    }
    if (item->is_join && item->asked != NULL) {
        TRY(flatten(pl, item->left, parts, conds));
        if (parts->has_bare_call && !expr__is_joined_in_postgres(item->asked)) {
            return add_condition(pl, conds, item->asked, 0);
        }
        add_part(parts, item->right, item, NULL);
        return add_condition(pl, conds, item->on,
                             item->join == JOIN_ANTI ? from__mask(item->right) : 0);
    }
    if (from__is_one_sided(item) && parts->opens_outer_joins) {
        TRY(flatten(pl, from__kept_side(item), parts, conds));
        add_part(parts, from__optional_side(item), NULL, item);
        return STATUS_OK;
    }
    add_part(parts, item, NULL, NULL);
    return STATUS_OK;
}

static enum status
plan_part(struct planner *pl, const struct parts *parts, unsigned no, struct conjuncts *conds,
          struct rel *rel_out)
{
    struct conjuncts own = {0};
    struct from_item *item = parts->items[no];
    if (parts->outers[no] != NULL) {
        return plan_optional(pl, parts->outers[no], conds, conds, rel_out);
    }
    move_conditions(pl, conds, from__mask(item), &own);
    plan__carry_bounds(pl, conds, conds, from__mask(item), &own);
    struct part_source *source = parts->count > 1 ? loop_part__source(pl, item, &own) : NULL;
    TRY(!item->is_join             ? plan__leaf(pl, item->range_no, &own, rel_out)
        : parts->tests[no] != NULL ? plan__group(pl, &item, 1, &own, rel_out)
                                   : plan_outer(pl, item, &own, rel_out));
    rel_out->source = source;
    return STATUS_OK;
}

static enum status
join_parts(struct planner *pl, const struct rel *parts, unsigned count,
           const struct conjuncts *conds, struct rel *rel_out)
{
    struct join_search search = {.pl = pl, .parts = parts, .count = count, .conds = conds};
    const struct path *path;
    search.between = arena_array(pl->cx->arena, struct conjunct, MAX(conds->count, 1U));
    if (pl->wants_order != ORDER_ANY) {
        TRY(ordered_part__find(&search));
    }
    TRY(path__search(&search, &path));
    struct group_facts facts = {conds,
                                arena_array(pl->cx->arena, double, pl->query->range_count)};
    TRY(make_path(pl, path, &facts, rel_out));
    for (unsigned i = 0; i < conds->count; i++) {
        struct conjunct *cond = &conds->list[i];
        cond->placed = cond->placed || (cond->mask != 0 && (cond->mask & ~path->mask) == 0);
    }
    return STATUS_OK;
}

/* The terms of bare_calls.h are tested among those of the last operator, not behind them. Their
 * calls must not tell of hidden rows. */
static void
place_volatile_terms(const struct planner *pl, const struct parts *parts,
                     struct conjuncts *conds)
{
    uint64_t all = 0;
    for (unsigned i = 0; i < parts->count; i++) {
        all |= parts->tests[i] == NULL ? from__mask(parts->items[i]) : 0;
    }
    for (unsigned i = 0; i < pl->query->range_count; i++) {
        if (pl->query->ranges[i].policy != NULL) {
            return;
        }
    }
    for (unsigned i = 0; i < conds->count; i++) {
        struct conjunct *cond = &conds->list[i];
        if (cond->mask == 0 && expr__is_bare_call(cond->expr)) {
            cond->mask = all;
        }
    }
}

enum status
plan__group(struct planner *pl, struct from_item *const *items, unsigned item_count,
            struct conjuncts *conds, struct rel *rel_out)
{
    struct parts parts = {.opens_outer_joins = may_open_outer_joins(pl, items, item_count)};
    for (unsigned i = 0; i < conds->count; i++) {
        parts.has_bare_call |= expr__is_bare_call(conds->list[i].expr);
    }
    for (unsigned i = 0; i < item_count; i++) {
        TRY(flatten(pl, items[i], &parts, conds));
    }
    plan__spread_values(pl, conds);
    plan__link_equals(pl, conds);
    if (parts.count > 1) {
        plan__split_arms(pl, conds);
    }
    place_volatile_terms(pl, &parts, conds);
    struct rel *rels = arena_array(pl->cx->arena, struct rel, parts.count);
    enum wanted_order order = pl->wants_order;
    pl->wants_order = parts.count > 1 ? ORDER_ANY : order;
    for (unsigned i = 0; i < parts.count; i++) {
        TRY(plan_part(pl, &parts, i, conds, &rels[i]));
    }
    for (unsigned i = 0; i < parts.count; i++) {
        if (parts.tests[i] != NULL) {
            TRY(plan__test(pl, parts.tests[i], conds, &rels[i]));
        }
    }
    pl->wants_order = order;
    if (parts.count > 1) {
        TRY(join_parts(pl, rels, parts.count, conds, rel_out));
    } else {
        *rel_out = rels[0];
    }
    struct conjunct *rest;
    unsigned rest_count = unplaced(pl, conds, UINT64_MAX, &rest);
    return plan__filter(pl, rest, rest_count, rel_out);
}

static enum status
plan_items(struct planner *pl, struct from_item *const *items, unsigned count,
           struct rel *rel_out)
{
    struct conjuncts conds = {0};
    TRY(add_condition(pl, &conds, pl->query->where, 0));
    return plan__group(pl, items, count, &conds, rel_out);
}

static double
price_of_rel(const struct planner *pl, const struct rel *rel)
{
    struct path path = path__of_rel(rel);
    path.start = rel->start;
    return path__price(pl, &path);
}

/* Replaces *rel_io if it is cheaper to make nested outer joins one after the other. */
static enum status
try_lifted_joins(struct planner *pl, struct from_item **items, unsigned count,
                 struct rel *rel_io)
{
    bool is_lifted = false;
    for (unsigned i = 0; pl->query->where != NULL && i < count; i++) {
        const struct from_item *written = items[i];
        items[i] = from__lift_joins(pl->cx->arena, items[i], pl->query->where);
        is_lifted |= items[i] != written;
    }
    if (is_lifted && pl->plan->node_count <= NODES_BEFORE_TRIAL_MAX &&
        !query_has_effects(pl->query) && loop_part__may_plan_again(pl, rel_io->mask)) {
        struct rel lifted;
        TRY(plan_items(pl, items, count, &lifted));
        *rel_io = price_of_rel(pl, &lifted) < price_of_rel(pl, rel_io) ? lifted : *rel_io;
    }
    return STATUS_OK;
}

enum status
plan__from(struct planner *pl, struct rel *rel_out)
{
    const struct query *query = pl->query;
    struct from_item **items =
        arena_array(pl->cx->arena, struct from_item *, query->from_count + 1);
    unsigned count = query->from_count;
    uint64_t mask = 0;
    for (unsigned i = 0; i < count; i++) {
        items[i] = query->from[i];
        mask |= from__mask(items[i]);
    }
    if (query->table != NULL && (mask & 1) == 0) { /* the table changed need not be in FROM */
        items[count++] = arena_new(pl->cx->arena, struct from_item);
    }
    TRY(plan_items(pl, items, count, rel_out));
    TRY(try_lifted_joins(pl, items, count, rel_out));
    plan__note_blind_cost(pl, rel_out);
    return STATUS_OK;
}
