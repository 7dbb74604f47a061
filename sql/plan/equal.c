/* equal.c: what follows from equalities: a.id = b.id AND b.id = 5 says that a.id = 5, too, for
 * which a may have an index.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

static bool
is_own_column(const struct expr *expr)
{
    return expr->kind == EXPR_COLUMN && expr->column.level == 0;
}

/* "=" of two values of one type: with it, what equals the same is equal. */
static bool
is_equality(const struct expr *expr)
{
    return plan__is_hashable(expr) && expr->args[0]->type == expr->args[1]->type;
}

/* The same, or "=" of two integers of any sizes. */
static bool
is_exact(const struct expr *expr)
{
    return is_equality(expr) ||
           (plan__is_hashable(expr) && type_is_integer(expr->args[0]->type) &&
            type_is_integer(expr->args[1]->type));
}

bool
plan__equates_columns(const struct expr *condition)
{
    return is_exact(condition) && is_own_column(condition->args[0]) &&
           is_own_column(condition->args[1]);
}

struct expr *
plan__equated_column(const struct expr *condition, const struct expr *column)
{
    if (!plan__equates_columns(condition)) {
        return NULL;
    }
    return expr_equal(condition->args[0], column)   ? condition->args[1]
           : expr_equal(condition->args[1], column) ? condition->args[0]
                                                    : NULL;
}

/* Does `expr` say what value the column has? NULL: no. The value reads no row of this query. */
static struct expr *
value_of(const struct expr *expr, const struct expr *column)
{
    for (unsigned i = 0; is_exact(expr) && i < 2; i++) {
        struct expr *value = expr->args[1 - i];
        if (expr_equal(expr->args[i], column) && expr__mask(value) == 0 &&
            !expr__is_volatile(value) && !expr__has_query_inside(value)) {
            return value;
        }
    }
    return NULL;
}

const struct expr *
plan__known_value(const struct conjuncts *conds, const struct expr *column)
{
    const struct expr *value = NULL;
    for (unsigned i = 0; i < conds->count && value == NULL; i++) {
        value = conds->list[i].inside != 0 ? NULL : value_of(conds->list[i].expr, column);
    }
    return value;
}

/* `link`, "column = column", with the value that `conds` know of one of them in its place.
 * NULL: none is known. */
static struct expr *
with_value(struct planner *pl, const struct expr *link, const struct conjuncts *conds)
{
    if (!plan__equates_columns(link)) {
        return NULL;
    }
    for (unsigned i = 0; i < 2; i++) {
        const struct expr *value = plan__known_value(conds, link->args[i]);
        if (value != NULL) {
            struct expr *equal = arena_new(pl->cx->arena, struct expr);
            *equal = *link;
            equal->args = arena_array(pl->cx->arena, struct expr *, 2);
            equal->args[0] = link->args[1 - i];
            equal->args[1] = (struct expr *)value;
            if (!is_equality(link) || value->type != link->args[i]->type) {
                equal->op.func = operator_func("=", equal->args[0]->type, value->type);
            }
            return equal->op.func != NULL ? equal : NULL;
        }
    }
    return NULL;
}

void
plan__spread_values(struct planner *pl, struct conjuncts *conds)
{
    bool changed = true;
    while (changed) {
        changed = false;
        for (unsigned i = 0; i < conds->count; i++) {
            struct conjunct *cond = &conds->list[i];
            const struct expr *equal = cond->placed ? NULL : with_value(pl, cond->expr, conds);
            if (equal != NULL) {
                cond->expr = equal;
                cond->mask = conjunct__mask(equal, cond->inside);
                changed = true;
            }
        }
    }
}

void
plan__carry_values(struct planner *pl, const struct conjuncts *left, const struct conjuncts *on,
                   uint64_t right_mask, struct conjuncts *right)
{
    for (unsigned i = 0; i < on->count; i++) {
        const struct expr *equal =
            on->list[i].placed ? NULL : with_value(pl, on->list[i].expr, left);
        if (equal != NULL && (expr__mask(equal) & ~right_mask) == 0) {
            conjuncts__add(pl, right, equal);
            on->list[i].is_implied = true;
        }
    }
}

void
plan__limit_distinct_on(struct planner *pl)
{
    const struct query *query = pl->query;
    if (query->distinct_on_count == 0 || query->where == NULL || query->offset != NULL ||
        (query->limit != NULL && plan__constant_rows(query->limit) < 1) || query->with_ties ||
        query->has_set_calls || query->grouping_set_count > 0 || query__is_volatile(query) ||
        query_has_effects(query)) {
        return;
    }
    struct conjuncts conds = {0};
    conjuncts__add(pl, &conds, query->where);
    for (unsigned i = 0; i < query->distinct_on_count; i++) {
        const struct expr *key = query->targets[query->distinct_on[i]].expr;
        if (!is_own_column(key) || plan__known_value(&conds, key) == NULL) {
            return;
        }
    }
    struct query *first = arena_new(pl->cx->arena, struct query);
    *first = *query;
    first->distinct = false;
    first->distinct_on_count = 0;
    first->limit = plan__row_count(pl->cx->arena, 1);
    pl->query = first;
}

void
plan__drop_fixed_keys(struct planner *pl)
{
    const struct query *query = pl->query;
    if (query->sort_count < 2 || query->set_operation != SET_NONE ||
        query->distinct_on_count > 0 || query->grouping_set_count > 0 ||
        query->window_count > 0 || plan__rows_wanted(pl) == 0) {
        return;
    }
    struct conjuncts conds = {0};
    conjuncts__add(pl, &conds, query->where);
    struct sort_key *keys = arena_array(pl->cx->arena, struct sort_key, query->sort_count);
    unsigned count = 0;
    for (unsigned i = 0; i < query->sort_count; i++) {
        const struct expr *key = query->targets[query->sort_keys[i].target_no].expr;
        if (plan__as_constant(pl, key) == NULL &&
            (!is_own_column(key) || plan__known_value(&conds, key) == NULL)) {
            keys[count++] = query->sort_keys[i];
        }
    }
    if (count > 0 && count < query->sort_count) {
        struct query *less =
            memcpy(arena_new(pl->cx->arena, struct query), query, sizeof(*less));
        less->sort_keys = keys;
        less->sort_count = count;
        less->implied_sort_count = 0;
        pl->query = less;
    }
}

/* ---- sets of equal columns ---- */

#define SET_MEMBERS_MAX 16 /* each pair is a condition: a larger set stays as it was written */

struct equal_column {
    const struct expr *column;
    unsigned set_no;
};
struct equal_columns {
    unsigned count, set_count;
    struct equal_column *list;
};

/* A new column is a set of its own. */
static struct equal_column *
member(struct equal_columns *columns, const struct expr *column)
{
    for (unsigned i = 0; i < columns->count; i++) {
        if (expr_equal(columns->list[i].column, column)) {
            return &columns->list[i];
        }
    }
    columns->list[columns->count] = (struct equal_column){column, ++columns->set_count};
    return &columns->list[columns->count++];
}

static bool
links_columns(const struct conjunct *cond)
{
    return !cond->placed && cond->inside == 0 && plan__equates_columns(cond->expr);
}

static void
collect(const struct conjuncts *conds, struct equal_columns *columns)
{
    for (unsigned i = 0; i < conds->count; i++) {
        if (!links_columns(&conds->list[i])) {
            continue;
        }
        unsigned to = member(columns, conds->list[i].expr->args[0])->set_no;
        unsigned from = member(columns, conds->list[i].expr->args[1])->set_no;
        for (unsigned k = 0; k < columns->count; k++) {
            struct equal_column *column = &columns->list[k];
            column->set_no = column->set_no == from ? to : column->set_no;
        }
    }
}

/* The condition for a pair of a set, made like `like`, which is one of the set. */
static void
add_pair(struct planner *pl, struct conjuncts *conds, const struct expr *like,
         const struct equal_column *a, const struct equal_column *b)
{
    for (unsigned i = 0; i < conds->count; i++) {
        const struct expr *const *args = (const struct expr *const *)conds->list[i].expr->args;
        if (conds->list[i].set_no == a->set_no &&
            ((expr_equal(args[0], a->column) && expr_equal(args[1], b->column)) ||
             (expr_equal(args[0], b->column) && expr_equal(args[1], a->column)))) {
            return;
        }
    }
    struct expr *equal = arena_new(pl->cx->arena, struct expr);
    *equal = *like;
    equal->args = arena_array(pl->cx->arena, struct expr *, 2);
    equal->args[0] = (struct expr *)a->column;
    equal->args[1] = (struct expr *)b->column;
    if (a->column->type != like->args[0]->type || b->column->type != like->args[1]->type) {
        equal->op.func = operator_func("=", a->column->type, b->column->type);
        ASSERT(equal->op.func != NULL); /* both are integers */
    }
    conjuncts__add(pl, conds, equal);
    conds->list[conds->count - 1].set_no = a->set_no;
}

static void
link_set(struct planner *pl, struct conjuncts *conds, struct equal_columns *columns,
         unsigned set_no)
{
    const struct equal_column *members[SET_MEMBERS_MAX];
    unsigned count = 0, written = conds->count;
    const struct expr *like = NULL;
    for (unsigned i = 0; i < columns->count; i++) {
        if (columns->list[i].set_no == set_no) {
            if (count == SET_MEMBERS_MAX) {
                return;
            }
            members[count++] = &columns->list[i];
        }
    }
    for (unsigned i = 0; i < written && count > 2; i++) {
        struct conjunct *cond = &conds->list[i];
        if (links_columns(cond) && member(columns, cond->expr->args[0])->set_no == set_no) {
            cond->set_no = set_no;
            like = cond->expr;
        }
    }
    for (unsigned a = 0; like != NULL && a < count; a++) {
        for (unsigned b = a + 1; b < count; b++) {
            add_pair(pl, conds, like, members[a], members[b]);
        }
    }
}

void
plan__link_equals(struct planner *pl, struct conjuncts *conds)
{
    struct equal_columns columns = {0};
    columns.list = arena_array(pl->cx->arena, struct equal_column, 2 * conds->count + 1);
    collect(conds, &columns);
    for (unsigned i = 1; i <= columns.set_count; i++) {
        link_set(pl, conds, &columns, i);
    }
}

/* Returns the side's column of COALESCE(a.x, b.x) if ON says that a.x = b.x; else NULL. */
static struct expr *
merged_column(struct arena *arena, const struct expr *expr, const struct expr *on,
              uint64_t side_mask)
{
    if (expr->kind != EXPR_COALESCE || expr->arg_count != 2 || on == NULL) {
        return NULL;
    }
    const unsigned no = (expr__mask(expr->args[0]) & side_mask) != 0 ? 0 : 1;
    struct expr *own = expr->args[no], *other = expr->args[1 - no];
    if (own->kind != EXPR_COLUMN || other->kind != EXPR_COLUMN || own->type != other->type ||
        (expr__mask(own) & side_mask) == 0 || (expr__mask(other) & ~side_mask) == 0) {
        return NULL;
    }
    const struct expr *terms = expr__flatten(arena, on, EXPR_AND);
    for (unsigned i = 0; i < terms->arg_count; i++) {
        const struct expr *equated = plan__equated_column(terms->args[i], own);
        if (equated != NULL && expr_equal(equated, other)) {
            return own;
        }
    }
    return NULL;
}

/* Two partners pass or fail such a comparison together, so no row loses its partner. */
void
plan__split_merged(struct planner *pl, const struct conjuncts *conds, const struct expr *on,
                   uint64_t side_mask, struct conjuncts *side)
{
    struct arena *arena = pl->cx->arena;
    for (unsigned i = 0; i < conds->count; i++) {
        const struct expr *term = conds->list[i].expr;
        const bool compares = term->kind == EXPR_FUNC && term->arg_count == 2 &&
                              func_comparison_name(term->op.func) != NULL &&
                              !expr__is_costly(term);
        for (unsigned k = 0; compares && k < 2; k++) {
            struct expr *column = merged_column(arena, term->args[k], on, side_mask);
            if (column != NULL && expr__mask(term->args[1 - k]) == 0 &&
                !query_rows_have_effects(pl->query)) {
                conjuncts__add(pl, side,
                               expr__with_arg(arena, term, (struct expr *)term, k, column));
            }
        }
    }
}
