/* bind_order.c: ORDER BY, DISTINCT, groups, LIMIT: by name, by position, by expression; and the
 * rule that columns are grouped or aggregated.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "sql/bind/bind_internal.h"
#include "sql/bind/collate.h"
#include "sql/func/base_type.h"

#define TARGET_STEPS 32 /* to compare a target with a new one, and to copy it */

unsigned
bind__add_target(struct binder *b, struct query *query, struct target target)
{
    struct target *grown = arena_array(b->arena, struct target, query->target_count + 1);
    if (query->target_count > 0) {
        memcpy(grown, query->targets, query->target_count * sizeof(*grown));
    }
    grown[query->target_count] = target;
    query->targets = grown;
    return query->target_count++;
}

/* A constant in ORDER BY or GROUP BY: an integer is a position, others make no sense. */
static enum status
find_position(struct binder *b, const struct query *query, const struct ast_expr *ast,
              const char *clause, unsigned *target_no_out, bool *found_out)
{
    *found_out = true;
    switch (ast->kind) {
    case AST_INTEGER:
        if (ast->integer >= 1 && (unsigned)ast->integer <= bind__visible_count(query)) {
            *target_no_out = (unsigned)ast->integer - 1;
            return STATUS_OK;
        }
        return bind__fail_at(
            b, ast->position,
            diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_INVALID_COLUMN_REFERENCE,
                      "%s position %d is not in select list", clause, ast->integer));
    case AST_NUMBER:
    case AST_STRING:
    case AST_BITS:
    case AST_BOOLEAN:
    case AST_NULL:
        return bind__fail_at(b, ast->position,
                             diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                                       "non-integer constant in %s", clause));
    default:
        *found_out = false;
        return STATUS_OK;
    }
}

/* A name of the result list. */
static enum status
find_output_name(struct binder *b, const struct query *query, const struct ast_expr *ast,
                 const char *clause, unsigned *target_no_out, bool *found_out)
{
    *found_out = false;
    if (ast->kind != AST_COLUMN || ast->column.star || ast->column.name_count != 1) {
        return STATUS_OK;
    }
    const char *name = ast->column.names[0];
    unsigned count = bind__visible_count(query);
    for (unsigned i = 0; i < count; i++) {
        if (strcmp(query->targets[i].name, name) != 0) {
            continue;
        }
        if (*found_out &&
            !bind__are_equal(b, query->targets[i].expr, query->targets[*target_no_out].expr)) {
            return bind__fail_at(b, ast->position,
                                 diag_fail(b->cx->diag, STATUS_INVALID,
                                           SQLSTATE_AMBIGUOUS_COLUMN, "%s \"%s\" is ambiguous",
                                           clause, name));
        }
        if (!*found_out) {
            *target_no_out = i;
        }
        *found_out = true;
    }
    return STATUS_OK;
}

static enum status
find_expression(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                bool ignores_collate, unsigned *target_no_out)
{
    struct query *query = scope->query;
    struct expr *expr = NULL;
    TRY(bind__expr(b, scope, ast, &expr));
    for (unsigned i = 0; expr->type == TYPE_UNKNOWN && i < query->target_count; i++) {
        if (bind__are_equal(b, query->targets[i].expr, expr)) {
            *target_no_out = i;
            return STATUS_OK;
        }
    }
    TRY(bind__resolve_unknown(b, &expr));
    for (unsigned i = 0; i < query->target_count; i++) {
        const struct expr *target = query->targets[i].expr;
        if (bind__are_equal(b, target, expr) &&
            expr_is_bare_cast(target) == expr_is_bare_cast(expr) &&
            (ignores_collate || expr_collated_alike(target, expr))) {
            *target_no_out = i;
            return STATUS_OK;
        }
    }
    TRY(waiter_progress(query->target_count * (uint64_t)TARGET_STEPS, b->cx->diag));
    *target_no_out = bind__add_target(
        b, query, (struct target){.expr = expr, .name = "?column?", .junk = true});
    return STATUS_OK;
}

/* A box or a user's base type within the type; NULL: there is none, or the statement is to end.
 * Arrays and rows of json and point compare by their bytes, because release 0.6.0 does so. */
static const struct type *
incomparable_part(const struct type *type)
{
    for (type = type_named(type); type->base != NULL;) {
        type = type_named(type->base);
    }
    const struct type *found = type == TYPE_BOX || type_is_user_base(type) ? type : NULL;
    for (unsigned i = 0; found == NULL && i < type->field_count && !waiter_work(1); i++) {
        found = incomparable_part(type->fields[i].type);
    }
    return found;
}

enum status
bind__check_comparable(struct binder *b, const struct expr *expr, bool orders, int position)
{
    const struct type *type = type_named(expr->type)->acts_as;
    TRY(orders ? bind__check_acl_order(b, expr) : STATUS_OK);
    if ((type->operator_class != 0 || operator_func("=", type, type) != NULL) &&
        incomparable_part(expr->type) == NULL) {
        return waiter_report_work(b->cx->diag);
    }
    if (type == TYPE_TSQUERY) { /* the one type that only PostgreSQL can sort */
        return bind__fail_at(b, position,
                             diag_fail(b->cx->diag, STATUS_UNSUPPORTED,
                                       SQLSTATE_FEATURE_NOT_SUPPORTED,
                                       "sorting or grouping by tsquery is not supported"));
    }
    diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_FUNCTION,
              "could not identify an %s operator for type %s", orders ? "ordering" : "equality",
              bind__type_text(b, expr->type));
    if (orders) {
        diag_hint(b->cx->diag, "Use an explicit ordering operator or modify the query.");
    }
    return bind__fail_at(b, position, STATUS_INVALID);
}

enum status
bind__check_inner_comparison(struct binder *b, const char *name, const struct expr *first)
{
    static const char *const equalities[] = {
        "array_eq",      "array_ne",       "arraycontained",  "arraycontains",
        "arrayoverlap",  "array_position", "array_positions", "array_remove",
        "array_replace", "record_eq",      "record_ne"};
    static const char *const orders[] = {
        "array_lt",  "array_le",  "array_gt", "array_ge", "record_lt",    "record_le",
        "record_gt", "record_ge", "min",      "max",      "array_larger", "array_smaller"};
    const char *lacking = NULL;
    const struct type *part = incomparable_part(first->type);
    for (size_t i = 0; first->type == TYPE_ACLITEM_ARRAY && i < ARRAY_SIZE(orders); i++) {
        TRY(strcmp(name, orders[i]) == 0 ? bind__check_acl_order(b, first) : STATUS_OK);
    }
    if (part == NULL) {
        return waiter_report_work(b->cx->diag);
    }
    for (size_t i = 0; i < ARRAY_SIZE(equalities); i++) {
        lacking = strcmp(name, equalities[i]) == 0 ? "an equality operator" : lacking;
    }
    for (size_t i = 0; i < ARRAY_SIZE(orders); i++) {
        lacking = strcmp(name, orders[i]) == 0 ? "a comparison function" : lacking;
    }
    return lacking == NULL ? STATUS_OK
                           : diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_FUNCTION,
                                       "could not identify %s for type %s", lacking,
                                       bind__type_text(b, part));
}

/* A literal that sorts or groups is text; other targets may get their types later. */
static enum status
make_key(struct binder *b, struct query *query, unsigned target_no, bool orders, int position)
{
    TRY(bind__resolve_unknown(b, &query->targets[target_no].expr));
    return bind__check_comparable(b, query->targets[target_no].expr, orders, position);
}

/* ---- ORDER BY ---- */

/* Where an expression that was not bound begins. */
static int
begin_of(const struct ast_expr *ast)
{
    int position = ast->position;
    bool starts_inside = ast->args.count > 0 && ast->kind != AST_FUNC && ast->kind != AST_CASE;
    if (starts_inside) {
        int inner = begin_of(ast->args.items[0]);
        position = inner > 0 && inner < position ? inner : position;
    }
    return position;
}

static void
add_sort_key(struct query *query, const struct ast_sort *ast, unsigned target_no)
{
    for (unsigned i = 0; i < query->sort_count; i++) {
        if (query->sort_keys[i].target_no == target_no) {
            return; /* equal there, equal here */
        }
    }
    query->sort_keys[query->sort_count++] = (struct sort_key){
        .target_no = target_no, .descending = ast->descending, .nulls_first = ast->nulls_first};
}

/* A number or a name of the result's columns. */
static enum status
find_output(struct binder *b, const struct query *query, const struct ast_expr *ast,
            const char *clause, unsigned *target_no_out, bool *found_out)
{
    TRY(find_position(b, query, ast, clause, target_no_out, found_out));
    return *found_out ? STATUS_OK
                      : find_output_name(b, query, ast, clause, target_no_out, found_out);
}

/* ---- DISTINCT ON ---- */

static bool
is_distinct_on(const struct query *query, unsigned target_no)
{
    for (unsigned i = 0; i < query->distinct_on_count; i++) {
        if (query->distinct_on[i] == target_no) {
            return true;
        }
    }
    return false;
}

/* ORDER BY has to begin with the expressions of DISTINCT ON, as far as it names them. */
static enum status
check_order_begins(struct binder *b, const struct ast_select *ast, const struct query *query,
                   const unsigned *targets)
{
    unsigned at = 0, late = UINT32_MAX; /* late: one that is named behind others */
    while (at < query->sort_count && is_distinct_on(query, query->sort_keys[at].target_no)) {
        at++;
    }
    for (unsigned i = at; i < query->sort_count && late == UINT32_MAX; i++) {
        unsigned target_no = query->sort_keys[i].target_no;
        late = is_distinct_on(query, target_no) ? target_no : UINT32_MAX;
    }
    for (unsigned i = 0; i < ast->distinct_on.count && at < query->sort_count; i++) {
        bool is_named = false;
        for (unsigned k = 0; k < at; k++) {
            is_named |= query->sort_keys[k].target_no == targets[i];
        }
        if (!is_named && (late == UINT32_MAX || late == targets[i])) {
            return bind__fail_at(
                b, begin_of(ast->distinct_on.items[i]),
                diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_INVALID_COLUMN_REFERENCE,
                          "SELECT DISTINCT ON expressions must match initial ORDER BY "
                          "expressions"));
        }
    }
    return STATUS_OK;
}

/* Of rows that are equal in these expressions the first one stays: they are all ordered by. */
static enum status
bind_distinct_on(struct binder *b, struct scope *scope, const struct ast_select *ast,
                 bool ignores_collate)
{
    struct query *query = scope->query;
    unsigned count = ast->distinct_on.count;
    unsigned *targets = arena_array(b->arena, unsigned, count);
    query->distinct_on = arena_array(b->arena, unsigned, count);
    for (unsigned i = 0; i < count; i++) {
        const struct ast_expr *item = ast->distinct_on.items[i];
        bool found;
        TRY(find_output(b, query, item, "DISTINCT ON", &targets[i], &found));
        if (!found) {
            TRY(find_expression(b, scope, item, ignores_collate, &targets[i]));
        }
        TRY(make_key(b, query, targets[i], false, begin_of(item)));
        if (!is_distinct_on(query, targets[i])) {
            query->distinct_on[query->distinct_on_count++] = targets[i];
        }
    }
    TRY(check_order_begins(b, ast, query, targets));
    unsigned written_count = query->sort_count;
    for (unsigned i = 0; i < query->distinct_on_count; i++) {
        add_sort_key(query, &(struct ast_sort){0}, query->distinct_on[i]);
    }
    query->implied_sort_count = query->sort_count - written_count;
    return STATUS_OK;
}

static enum status
bind_sort_keys(struct binder *b, struct scope *scope, const struct ast_select *ast,
               bool ignores_collate)
{
    struct query *query = scope->query;
    scope->clause = CLAUSE_ORDER_BY;
    query->sort_keys =
        arena_array(b->arena, struct sort_key, ast->order_by.count + ast->distinct_on.count);
    for (unsigned i = 0; i < ast->order_by.count; i++) {
        const struct ast_sort *sort = &ast->order_by.items[i];
        unsigned target_no = 0;
        bool found;
        TRY(find_output(b, query, sort->expr, "ORDER BY", &target_no, &found));
        if (!found) {
            TRY(find_expression(b, scope, sort->expr, ignores_collate, &target_no));
        }
        if (query->distinct && ast->distinct_on.count == 0 && query->targets[target_no].junk) {
            return bind__fail_at(
                b, begin_of(sort->expr),
                diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_INVALID_COLUMN_REFERENCE,
                          "for SELECT DISTINCT, ORDER BY expressions must appear in select "
                          "list"));
        }
        TRY(make_key(b, query, target_no, true, begin_of(sort->expr)));
        add_sort_key(query, sort, target_no);
    }
    for (unsigned i = 0;
         query->distinct && ast->distinct_on.count == 0 && i < query->target_count; i++) {
        TRY(bind__check_comparable(b, query->targets[i].expr, false,
                                   query->targets[i].expr->position));
    }
    return ast->distinct_on.count == 0 ? STATUS_OK
                                       : bind_distinct_on(b, scope, ast, ignores_collate);
}

/* Release 0.6.0 accepts keys of DISTINCT and ORDER BY that differ in their COLLATE. */
enum status
bind__order_by(struct binder *b, struct scope *scope, const struct ast_select *ast)
{
    struct query *query = scope->query;
    const unsigned target_count = query->target_count;
    const bool has_keys = ast->distinct_on.count > 0;
    const enum status status = bind_sort_keys(b, scope, ast, query->distinct && !has_keys);
    if (status == STATUS_OK || !has_keys || query->distinct_on_count == 0 ||
        strcmp(b->cx->diag->sqlstate, SQLSTATE_INVALID_COLUMN_REFERENCE) != 0) {
        return status;
    }
    diag_clear(b->cx->diag);
    query->target_count = target_count;
    query->sort_count = query->distinct_on_count = 0;
    return bind_sort_keys(b, scope, ast, true);
}

enum status
bind__set_order_by(struct binder *b, const struct ast_select *ast, struct query *query)
{
    query->sort_keys = arena_array(b->arena, struct sort_key, ast->order_by.count);
    for (unsigned i = 0; i < ast->order_by.count; i++) {
        const struct ast_sort *sort = &ast->order_by.items[i];
        unsigned target_no = 0;
        bool found;
        TRY(find_output(b, query, sort->expr, "ORDER BY", &target_no, &found));
        if (!found && sort->expr->kind == AST_COLUMN && sort->expr->column.name_count == 1 &&
            !sort->expr->column.star) {
            return bind__fail_at(
                b, sort->position,
                diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_COLUMN,
                          "column \"%s\" does not exist", sort->expr->column.names[0]));
        }
        if (!found) {
            enum status status =
                diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                          "invalid UNION/INTERSECT/EXCEPT ORDER BY clause");
            diag_detail(b->cx->diag,
                        "Only result column names can be used, not expressions or functions.");
            diag_hint(b->cx->diag, "Add the expression/function to every SELECT, or move the "
                                   "UNION into a FROM clause.");
            return bind__fail_at(b, begin_of(sort->expr), status);
        }
        add_sort_key(query, sort, target_no);
    }
    return STATUS_OK;
}

/* ---- GROUP BY ---- */

static bool
names_input_column(const struct scope *scope, const struct ast_expr *ast)
{
    unsigned count;
    return ast->kind == AST_COLUMN && ast->column.name_count == 1 && scope->names != NULL &&
           bind__find_visible(scope->names, ast->column.names[0], &count) != NULL;
}

struct aggregate_search {
    const struct query *query;
    const struct expr *found; /* an aggregate or a call over a window */
};

static void
note_aggregate(void *arg, struct expr *expr, unsigned depth)
{
    struct aggregate_search *search = arg;
    bool is_one = expr->kind == EXPR_AGGREGATE || expr->kind == EXPR_GROUPING ||
                  expr->kind == EXPR_WINDOW;
    bool is_lifted = query_lifted_aggregate(search->query, expr, depth) != NULL;
    if (((is_one && depth == 0) || is_lifted) && search->found == NULL) {
        search->found = expr;
    }
}

static enum status
add_group(struct binder *b, struct query *query, unsigned target_no, unsigned *group_no_out)
{
    struct aggregate_search search = {.query = query};
    expr_walk(query->targets[target_no].expr, 0, note_aggregate, &search);
    if (search.found != NULL) {
        bool is_window = search.found->kind == EXPR_WINDOW;
        return bind__fail_at(
            b, search.found->position,
            diag_fail(b->cx->diag, STATUS_INVALID,
                      is_window ? SQLSTATE_WINDOWING_ERROR : SQLSTATE_GROUPING_ERROR,
                      "%s functions are not allowed in GROUP BY",
                      is_window ? "window" : "aggregate"));
    }
    for (*group_no_out = 0; *group_no_out < query->group_count; ++*group_no_out) {
        if (query->group_targets[*group_no_out] == target_no) {
            return STATUS_OK;
        }
    }
    unsigned *grown = arena_array(b->arena, unsigned, query->group_count + 1);
    if (query->group_count > 0) {
        memcpy(grown, query->group_targets, query->group_count * sizeof(*grown));
    }
    grown[query->group_count++] = target_no;
    query->group_targets = grown;
    return STATUS_OK;
}

enum status
bind__group(struct binder *b, struct scope *scope, const struct ast_expr *ast,
            unsigned *group_no_out)
{
    struct query *query = scope->query;
    unsigned target_no = 0;
    bool found;
    TRY(find_position(b, query, ast, "GROUP BY", &target_no, &found));
    if (!found && !names_input_column(scope, ast)) {
        TRY(find_output_name(b, query, ast, "GROUP BY", &target_no, &found));
    }
    if (!found) {
        TRY(find_expression(b, scope, ast, false, &target_no));
    }
    TRY(make_key(b, query, target_no, false, begin_of(ast)));
    return add_group(b, query, target_no, group_no_out);
}

/* ---- the rule of GROUP BY ---- */

struct group_check {
    struct binder *b;
    struct query *query;
    struct query *picking; /* the same query in bind__pick_group_rows(); else NULL */
    enum status status;
};

static bool
is_grouped(const struct binder *b, const struct query *query, const struct expr *expr)
{
    for (unsigned i = 0; i < query->group_count; i++) {
        if (bind__are_equal(b, query->targets[query->group_targets[i]].expr, expr)) {
            return true;
        }
    }
    return false;
}

static bool
is_grouped_column(const struct binder *b, const struct query *query, unsigned range_no,
                  unsigned column_no)
{
    const struct range_column *def = range_column(&query->ranges[range_no], column_no);
    struct expr column = {.kind = EXPR_COLUMN, .type = def->type, .typmod = def->typmod};
    column.column.range_no = range_no;
    column.column.column_no = column_no;
    return is_grouped(b, query, &column);
}

/* Is the column a group of every grouping set? */
static bool
is_always_grouped(const struct query *query, unsigned range_no, unsigned column_no)
{
    for (unsigned i = 0; i < query->group_count; i++) {
        const struct expr *group = query->targets[query->group_targets[i]].expr;
        bool found = group->kind == EXPR_COLUMN && group->column.level == 0 &&
                     group->column.range_no == range_no && group->column.column_no == column_no;
        for (unsigned set = 0; found && set < query->grouping_set_count; set++) {
            found = (query->grouping_sets[set] >> i & 1) != 0;
        }
        if (found) {
            return true;
        }
    }
    return false;
}

/* All columns of the primary key are grouped: the others depend on them. */
static bool
is_dependent(const struct query *query, unsigned range_no)
{
    const struct range *range = &query->ranges[range_no];
    if (range->kind != RANGE_TABLE) {
        return false;
    }
    for (unsigned i = 0; i < range->table->index_count; i++) {
        const struct index_def *index = &range->table->indexes[i];
        if (index->constraint != CONSTRAINT_PRIMARY || index->storage.deferrable) {
            continue;
        }
        for (unsigned k = 0; k < index->storage.column_count; k++) {
            if (!is_always_grouped(query, range_no, index->storage.columns[k].column_no)) {
                return false;
            }
        }
        return true;
    }
    return false;
}

/* Children may repeat the primary key of their parent. */
static bool
may_repeat_key(const struct range *range)
{
    return range->by_key && range->table->child_count > 0 && !range->is_only;
}

/* expr_visit_fn */
static void
note_picked(void *found, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    *(bool *)found |=
        expr->kind == EXPR_AGGREGATE && expr->op.aggregate == aggregate_of_first_row();
}

/* Replaces the column with its value in the first row of the group. */
static void
pick_first(struct binder *b, struct query *query, struct expr *column)
{
    struct expr *call = bind__new(b, EXPR_AGGREGATE, column->type, column->position);
    const unsigned level = column->column.level;
    call->typmod = column->typmod;
    call->op.aggregate = aggregate_of_first_row();
    call->arg_count = 1;
    call->args = arena_new(b->arena, struct expr *);
    call->args[0] = arena_new(b->arena, struct expr);
    *call->args[0] = *column;
    query->has_aggregates = true;
    *column = level == 0 ? *call : *bind__lift_aggregate(b, query, level, call);
}

static void
check_column(struct group_check *check, struct expr *expr, bool in_subquery)
{
    const struct query *query = check->query;
    unsigned range_no = expr->column.range_no, column_no = expr->column.column_no;
    struct range *range = &query->ranges[range_no];
    if (check->status != STATUS_OK || is_grouped_column(check->b, query, range_no, column_no)) {
        return;
    }
    if (check->picking != NULL) {
        if (may_repeat_key(range)) {
            pick_first(check->b, check->picking, expr);
        }
        return;
    }
    if (is_dependent(query, range_no)) {
        range->by_key = true;
        return;
    }
    struct diag *diag = check->b->cx->diag;
    if (in_subquery) {
        check->status = diag_fail(diag, STATUS_INVALID, SQLSTATE_GROUPING_ERROR,
                                  "subquery uses ungrouped column \"%s.%s\" from outer query",
                                  range->alias, range_column(range, column_no)->name);
    } else {
        check->status =
            diag_fail(diag, STATUS_INVALID, SQLSTATE_GROUPING_ERROR,
                      "column \"%s.%s\" must appear in the GROUP BY clause or be used in an "
                      "aggregate function",
                      range->alias, range_column(range, column_no)->name);
    }
    check->status = bind__fail_at(check->b, expr->position, check->status);
}

static void check_expr(struct group_check *check, struct expr *expr);

/* One name may stand for a call over columns: a whole row, or a computed column of a catalog.
 * Returns the first of those columns, or NULL for any other expression. */
static const struct expr *
column_behind_name(const struct expr *expr)
{
    const bool is_name =
        (expr_makes_row(expr) && expr->op.is_whole_row) || expr_calls(expr, "shown_column");
    for (unsigned i = 0; is_name && i < expr->arg_count; i++) {
        if (expr->args[i]->kind == EXPR_COLUMN) {
            return expr->args[i];
        }
    }
    return is_name ? column_behind_name(expr->args[0]) : NULL;
}

/* If such a name is a group, a sub-query reads it as one value of the outer query, like one of
 * its aggregates. The columns behind it are no groups. */
static void
lift_grouped_name(struct group_check *check, struct expr *expr, unsigned depth)
{
    const struct expr *column = column_behind_name(expr);
    if (column == NULL || column->column.level != depth ||
        !is_grouped(check->b, check->query, expr_move(check->b->arena, expr, -(int)depth))) {
        return;
    }
    check->query->has_aggregates = true;
    *expr = *bind__lift_aggregate(check->b, check->query, depth, expr);
}

static void
check_inner_column(void *arg, struct expr *expr, unsigned depth)
{
    struct group_check *check = arg;
    lift_grouped_name(check, expr, depth);
    struct expr *aggregate = query_lifted_aggregate(check->query, expr, depth);
    if (aggregate != NULL) {
        check_expr(check, aggregate);
    } else if (expr->kind == EXPR_COLUMN && depth > 0 && expr->column.level == depth) {
        check_column(arg, expr, true);
    }
}

static void
note_column(void *arg, struct expr *expr, unsigned depth)
{
    struct expr **found = arg;
    if (expr->kind == EXPR_COLUMN && expr->column.level == depth) {
        *found = expr;
    }
}

/* An argument before WITHIN GROUP is taken from a row of the group, where no grouping set has
 * made it NULL. */
static void
check_direct_argument(struct group_check *check, struct expr *arg)
{
    struct expr *column = NULL;
    check_expr(check, arg);
    expr_walk(arg, 0, note_column, &column);
    if (check->status == STATUS_OK && column != NULL && check->query->grouping_set_count > 0) {
        check->status =
            diag_fail(check->b->cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                      "a column before WITHIN GROUP is not supported with grouping sets");
    }
    bool is_picked = false;
    expr_walk(check->picking != NULL ? arg : NULL, 0, note_picked, &is_picked);
    if (check->status == STATUS_OK && is_picked) {
        check->status =
            diag_fail(check->b->cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                      "an ungrouped column of a table with children is not supported before "
                      "WITHIN GROUP");
    }
}

static void
check_grouping(struct group_check *check, const struct expr *expr)
{
    for (unsigned i = 0; i < expr->arg_count; i++) {
        if (!is_grouped(check->b, check->query, expr->args[i])) {
            check->status = bind__fail_at(
                check->b, expr->args[i]->position,
                diag_fail(check->b->cx->diag, STATUS_INVALID, SQLSTATE_GROUPING_ERROR,
                          "arguments to GROUPING must be grouping expressions of the "
                          "associated query level"));
            return;
        }
    }
}

static void
check_expr(struct group_check *check, struct expr *expr)
{
    if (expr == NULL || check->status != STATUS_OK ||
        is_grouped(check->b, check->query, expr)) {
        return;
    }
    if (expr->kind == EXPR_AGGREGATE) {
        bool is_plain = expr->op.aggregate->kind == AGGREGATE_PLAIN;
        for (unsigned i = 0; !is_plain && i < expr->arg_count - expr->op.order_count; i++) {
            check_direct_argument(check, expr->args[i]);
        }
        return;
    }
    if (expr->kind == EXPR_GROUPING) {
        check_grouping(check, expr);
        return;
    }
    if (expr->kind == EXPR_COLUMN) {
        if (expr->column.level == 0) {
            check_column(check, expr, false);
        }
        return;
    }
    for (unsigned i = 0; i < expr->arg_count; i++) {
        check_expr(check, expr->args[i]);
    }
    if (expr->kind == EXPR_WINDOW) {
        check_expr(check, expr->op.filter);
    }
    if (expr_has_query(expr)) {
        query_walk(expr->op.subquery, 1, check_inner_column, check);
    }
}

static enum status
check_clauses(struct group_check check)
{
    const struct query *query = check.query;
    for (unsigned i = 0; i < query->target_count; i++) {
        check_expr(&check, query->targets[i].expr);
    }
    check_expr(&check, query->having);
    for (unsigned w = 0; w < query->window_count; w++) {
        const struct window *window = query->windows[w];
        for (unsigned i = 0; i < window->partition_count; i++) {
            check_expr(&check, window->partition[i]);
        }
        for (unsigned i = 0; i < window->order_count; i++) {
            check_expr(&check, window->order_by[i]);
        }
    }
    return check.status;
}

enum status
bind__check_groups(struct binder *b, struct query *query)
{
    return query->has_aggregates || query->group_count > 0 || query->having != NULL
               ? check_clauses((struct group_check){.b = b, .query = query})
               : STATUS_OK;
}

enum status
bind__pick_group_rows(struct binder *b, struct query *query)
{
    bool any = false;
    for (unsigned i = 0; i < query->range_count; i++) {
        any |= may_repeat_key(&query->ranges[i]);
    }
    return any ? check_clauses((struct group_check){.b = b, .query = query, .picking = query})
               : STATUS_OK;
}

/* ---- LIMIT ---- */

static enum status
bind_limit_expr(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                enum clause clause, struct expr **expr_out)
{
    *expr_out = NULL;
    if (ast == NULL) {
        return STATUS_OK;
    }
    scope->clause = clause;
    TRY(bind__expr(b, scope, ast, expr_out));
    TRY(bind__require(b, *expr_out, TYPE_INT8, bind__clause_name(clause), expr_out));
    struct expr *column = NULL;
    expr_walk(*expr_out, 0, note_column, &column);
    if (column == NULL) {
        return STATUS_OK;
    }
    return bind__fail_at(
        b, column->position,
        diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_INVALID_COLUMN_REFERENCE,
                  "argument of %s must not contain variables", bind__clause_name(clause)));
}

/* bind_clauses_fn */
static enum status
bind_count(struct binder *b, struct scope *scope, const void *select)
{
    const struct ast_select *ast = select;
    return bind_limit_expr(b, scope, ast->limit, CLAUSE_LIMIT, &scope->query->limit);
}

/* bind_clauses_fn */
static enum status
bind_offset(struct binder *b, struct scope *scope, const void *select)
{
    const struct ast_select *ast = select;
    return bind_limit_expr(b, scope, ast->offset, CLAUSE_OFFSET, &scope->query->offset);
}

enum status
bind__limit(struct binder *b, struct scope *scope, const struct ast_select *ast)
{
    scope->query->with_ties = ast->with_ties;
    if (ast->limit != NULL && ast->offset != NULL) {
        return bind__clauses(b, scope, ast, bind_count, bind_offset);
    }
    TRY(bind_count(b, scope, ast));
    return bind_offset(b, scope, ast);
}
