/* tree_walk.c: the places of a tree, then the two passes that go over them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/tree_walk.h"

/* A pass is shown each place. If it copies, the nodes that hold the places are its own by then.
 */
struct pass {
    struct arena *arena; /* of the copy; NULL: the tree is only read */
    void (*expr)(struct pass *pass, struct expr **place, unsigned depth);
    void (*query)(struct pass *pass, struct query **place, unsigned depth);
    union {
        struct {
            expr_visit_fn visit;
            void *arg;
        } walk;
        struct {
            query_visit_fn visit;
            void *arg;
        } children;
        struct {
            const struct tree_copy *how;
            struct copied_with *with;
        } copy;
    };
};

/* Ranges name WITH queries by address: those of a copy name the copied ones. */
struct copied_with {
    struct copied_with *next;
    const struct with_query *from;
    struct with_query *to;
};

/* ---- the places ---- */

/* *place, an array or a node, becomes the copy's own. */
static void
own(const struct pass *pass, void *place, size_t count, size_t size)
{
    void *from;
    memcpy(&from, place, sizeof(from));
    if (pass->arena != NULL && from != NULL && count > 0) {
        void *to = arena_alloc(pass->arena, count * size);
        memcpy(to, from, count * size);
        memcpy(place, &to, sizeof(to));
    }
}
#define OWN(pass, array, count) own(pass, &(array), count, sizeof(*(array)))

static void
exprs_at(struct pass *pass, struct expr ***array, unsigned count, unsigned depth)
{
    OWN(pass, *array, count);
    for (unsigned i = 0; i < count; i++) {
        pass->expr(pass, &(*array)[i], depth);
    }
}

bool
expr_has_query(const struct expr *expr)
{
    return expr->kind == EXPR_SUBQUERY || expr->kind == EXPR_EXISTS ||
           expr->kind == EXPR_IN_SUBQUERY || expr->kind == EXPR_ARRAY_SUBQUERY;
}

static void
places_of_expr(struct pass *pass, struct expr *expr, unsigned depth)
{
    exprs_at(pass, &expr->args, expr->arg_count, depth);
    if (expr->kind == EXPR_AGGREGATE || expr->kind == EXPR_WINDOW) {
        pass->expr(pass, &expr->op.filter, depth);
    }
    if (expr_has_query(expr)) {
        pass->query(pass, &expr->op.subquery, depth + 1);
    }
}

static void
places_of_from(struct pass *pass, struct from_item **item, unsigned depth)
{
    OWN(pass, *item, 1);
    if ((*item)->is_join) {
        places_of_from(pass, &(*item)->left, depth);
        places_of_from(pass, &(*item)->right, depth);
        pass->expr(pass, &(*item)->on, depth);
        pass->expr(pass, &(*item)->asked, depth);
    }
}

/* The copy of a WITH query, if it has been copied. */
static const struct with_query *
copied(const struct pass *pass, const struct with_query *with)
{
    struct copied_with *at = pass->arena != NULL ? pass->copy.with : NULL;
    while (at != NULL && at->from != with) {
        at = at->next;
    }
    return at != NULL ? at->to : with;
}

static void
places_of_range(struct pass *pass, struct range *range, unsigned depth)
{
    if (range->kind == RANGE_SUBQUERY) {
        pass->query(pass, &range->subquery, depth + 1);
    }
    range->with = copied(pass, range->with);
    pass->expr(pass, &range->policy, depth);
    pass->expr(pass, &range->sample, depth);
    exprs_at(pass, &range->calls, range->call_count, depth);
    OWN(pass, range->rows, range->row_count);
    for (unsigned i = 0; i < range->row_count; i++) {
        exprs_at(pass, &range->rows[i], range->column_count, depth);
    }
}

static void
places_of_with(struct pass *pass, struct with_query **with, unsigned depth)
{
    const struct with_query *from = *with;
    if (from->use_count == 0 && !from->changes) {
        return;
    }
    OWN(pass, *with, 1);
    if (pass->arena != NULL) {
        struct copied_with *copied = arena_new(pass->arena, struct copied_with);
        *copied = (struct copied_with){pass->copy.with, from, *with};
        pass->copy.with = copied;
    }
    pass->query(pass, &(*with)->query, depth + 1);
}

static void
places_of_targets(struct pass *pass, struct target **targets, unsigned count, unsigned depth)
{
    OWN(pass, *targets, count);
    for (unsigned i = 0; i < count; i++) {
        pass->expr(pass, &(*targets)[i].expr, depth);
    }
}

static void
places_of_assignments(struct pass *pass, struct assignment **assignments, unsigned count,
                      unsigned depth)
{
    OWN(pass, *assignments, count);
    for (unsigned i = 0; i < count; i++) {
        pass->expr(pass, &(*assignments)[i].expr, depth);
    }
}

static void
places_of_change(struct pass *pass, struct query *query, unsigned depth)
{
    places_of_targets(pass, &query->returning, query->returning_count, depth);
    places_of_assignments(pass, &query->assignments, query->assignment_count, depth);
    OWN(pass, query->conflict, 1);
    if (query->conflict != NULL) {
        places_of_assignments(pass, &query->conflict->assignments,
                              query->conflict->assignment_count, depth);
        pass->expr(pass, &query->conflict->predicate, depth);
        pass->expr(pass, &query->conflict->where, depth);
    }
    pass->expr(pass, &query->merge_on, depth);
    OWN(pass, query->actions, query->action_count);
    for (unsigned i = 0; i < query->action_count; i++) {
        struct merge_action *action = &query->actions[i];
        pass->expr(pass, &action->condition, depth);
        places_of_assignments(pass, &action->assignments, action->assignment_count, depth);
    }
    pass->query(pass, &query->source, depth + 1);
}

static void
places_of_window(struct pass *pass, struct window *window, unsigned depth)
{
    exprs_at(pass, &window->partition, window->partition_count, depth);
    exprs_at(pass, &window->order_by, window->order_count, depth);
    pass->expr(pass, &window->start.offset, depth);
    pass->expr(pass, &window->start.limit, depth);
    pass->expr(pass, &window->end.offset, depth);
    pass->expr(pass, &window->end.limit, depth);
    pass->expr(pass, &window->range_key, depth);
}

static void
places_of_query(struct pass *pass, struct query *query, unsigned depth)
{
    query->recursion = pass->arena != NULL ? copied(pass, query->recursion) : query->recursion;
    OWN(pass, query->with, query->with_count);
    for (unsigned i = 0; i < query->with_count; i++) {
        places_of_with(pass, &query->with[i], depth);
    }
    OWN(pass, query->ranges, query->range_count);
    for (unsigned i = 0; i < query->range_count; i++) {
        places_of_range(pass, &query->ranges[i], depth);
    }
    OWN(pass, query->from, query->from_count);
    for (unsigned i = 0; i < query->from_count; i++) {
        places_of_from(pass, &query->from[i], depth);
    }
    places_of_targets(pass, &query->targets, query->target_count, depth);
    pass->expr(pass, &query->where, depth);
    pass->expr(pass, &query->having, depth);
    OWN(pass, query->windows, query->window_count);
    for (unsigned i = 0; i < query->window_count; i++) {
        OWN(pass, query->windows[i], 1);
        places_of_window(pass, query->windows[i], depth);
    }
    pass->expr(pass, &query->limit, depth);
    pass->expr(pass, &query->offset, depth);
    pass->query(pass, &query->left, depth + 1);
    pass->query(pass, &query->right, depth + 1);
    places_of_change(pass, query, depth);
}

/* ---- a walk ---- */

static void
walk_expr(struct pass *pass, struct expr **place, unsigned depth)
{
    if (*place != NULL) {
        pass->walk.visit(pass->walk.arg, *place, depth);
        places_of_expr(pass, *place, depth);
    }
}

static void
walk_query(struct pass *pass, struct query **place, unsigned depth)
{
    if (*place != NULL) {
        places_of_query(pass, *place, depth);
    }
}

void
expr_walk(const struct expr *expr, unsigned depth, expr_visit_fn visit, void *arg)
{
    struct pass pass = {.expr = walk_expr, .query = walk_query, .walk = {visit, arg}};
    struct expr *root = (struct expr *)expr;
    walk_expr(&pass, &root, depth);
}

void
query_walk(const struct query *query, unsigned depth, expr_visit_fn visit, void *arg)
{
    struct pass pass = {.expr = walk_expr, .query = walk_query, .walk = {visit, arg}};
    struct query *root = (struct query *)query;
    walk_query(&pass, &root, depth);
}

void
window_walk(const struct window *window, unsigned depth, expr_visit_fn visit, void *arg)
{
    struct pass pass = {.expr = walk_expr, .query = walk_query, .walk = {visit, arg}};
    places_of_window(&pass, (struct window *)window, depth);
}

static void
search_expr(struct pass *pass, struct expr **place, unsigned depth)
{
    if (*place != NULL) {
        places_of_expr(pass, *place, depth);
    }
}

static void
visit_child(struct pass *pass, struct query **place, unsigned depth)
{
    UNUSED(depth);
    if (*place != NULL) {
        pass->children.visit(pass->children.arg, *place);
    }
}

void
query_each_child(struct query *query, query_visit_fn visit, void *arg)
{
    struct pass pass = {.expr = search_expr, .query = visit_child, .children = {visit, arg}};
    places_of_query(&pass, query, 0);
}

void
expr_each_query(struct expr *expr, query_visit_fn visit, void *arg)
{
    struct pass pass = {.expr = search_expr, .query = visit_child, .children = {visit, arg}};
    search_expr(&pass, &expr, 0);
}

/* ---- a copy ---- */

static void
copy_expr(struct pass *pass, struct expr **place, unsigned depth)
{
    if (*place == NULL) {
        return;
    }
    const struct tree_copy *how = pass->copy.how;
    struct expr *other = how->replace == NULL ? NULL : how->replace(how->arg, *place, depth);
    if (other != NULL) {
        *place = other;
        return;
    }
    OWN(pass, *place, 1);
    places_of_expr(pass, *place, depth);
}

static void
copy_query(struct pass *pass, struct query **place, unsigned depth)
{
    if (*place != NULL) {
        OWN(pass, *place, 1);
        places_of_query(pass, *place, depth);
    }
}

/* Also an edit in place, where nothing is copied. */
static struct pass
new_copy(const struct tree_copy *copy)
{
    return (struct pass){
        .arena = copy->arena, .expr = copy_expr, .query = copy_query, .copy = {.how = copy}};
}

struct expr *
expr_copy(const struct tree_copy *copy, const struct expr *expr, unsigned depth)
{
    struct pass pass = new_copy(copy);
    struct expr *root = (struct expr *)expr;
    copy_expr(&pass, &root, depth);
    return root;
}

struct query *
query_copy(const struct tree_copy *copy, const struct query *query, unsigned depth)
{
    struct pass pass = new_copy(copy);
    struct query *root = (struct query *)query;
    copy_query(&pass, &root, depth);
    return root;
}

void
query_edit(const struct tree_copy *edit, struct query *query, unsigned depth)
{
    struct pass pass = new_copy(edit);
    pass.arena = NULL;
    places_of_query(&pass, query, depth);
}

struct level_shift {
    struct arena *arena;
    int levels;
};

static struct expr *
shift_level(void *arg, const struct expr *expr, unsigned depth)
{
    const struct level_shift *shift = arg;
    if (expr->kind != EXPR_COLUMN || expr->column.level < depth) {
        return NULL;
    }
    struct expr *column = arena_new(shift->arena, struct expr);
    *column = *expr;
    column->column.level += (unsigned)shift->levels;
    return column;
}

struct expr *
expr_move(struct arena *arena, const struct expr *expr, int levels)
{
    struct level_shift shift = {arena, levels};
    return expr_copy(&(struct tree_copy){arena, shift_level, &shift}, expr, 0);
}

static void
note_query(void *arg, struct expr *expr, unsigned depth)
{
    bool *found = arg;
    UNUSED(depth);
    *found = *found || expr_has_query(expr);
}

bool
expr__has_query_inside(const struct expr *expr)
{
    bool found = false;
    expr_walk(expr, 0, note_query, &found);
    return found;
}
