/* bind_window.c: calls with OVER, and the windows that they look through.
 *
 * A window is bound where it is first met and kept in its query: calls whose windows say the
 * same share one, and with it one sort. An offset of RANGE becomes an expression, the sort key
 * with the offset taken off or added, so that the executor only compares.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/func/aggregate/user_aggregate.h"

static enum status
fail(struct binder *b, int position, const char *sqlstate, const char *message)
{
    return bind__fail_at(b, position,
                         diag_fail(b->cx->diag, STATUS_INVALID, sqlstate, "%s", message));
}

/* ---- frames ---- */

static void
note_variable(void *arg, struct expr *expr, unsigned depth)
{
    const struct expr **found = arg;
    if (*found == NULL && expr->kind == EXPR_COLUMN && expr->column.level == depth) {
        *found = expr;
    }
}

static enum status
bind_offset(struct binder *b, struct scope *scope, const struct ast_window *ast,
            const struct ast_expr *offset, struct expr **expr_out)
{
    static const char *const modes[] = {
        [AST_FRAME_RANGE] = "RANGE", [AST_FRAME_ROWS] = "ROWS", [AST_FRAME_GROUPS] = "GROUPS"};
    *expr_out = NULL;
    if (offset == NULL) {
        return STATUS_OK;
    }
    scope->clause = CLAUSE_FRAME;
    TRY(bind__expr(b, scope, offset, expr_out));
    if (ast->mode != AST_FRAME_RANGE) {
        TRY(bind__require(b, *expr_out, TYPE_INT8, modes[ast->mode], expr_out));
    }
    const struct expr *variable = NULL;
    expr_walk(*expr_out, 0, note_variable, &variable);
    return variable == NULL
               ? STATUS_OK
               : fail(b, variable->position, SQLSTATE_INVALID_COLUMN_REFERENCE,
                      arena_printf(b->arena, "argument of %s must not contain variables",
                                   modes[ast->mode]));
}

/* In which type a key is compared once an offset is added to it: one where that fits. */
static bool
range_types(const struct type *key, const struct type *offset, const struct type **as_out,
            const struct type **offset_out)
{
    static const struct range_rule {
        const struct type *key, *as, *offset;
    } rules[] = {
        {TYPE_INT2, TYPE_NUMERIC, TYPE_INT8},
        {TYPE_INT4, TYPE_NUMERIC, TYPE_INT8},
        {TYPE_INT8, TYPE_NUMERIC, TYPE_INT8},
        {TYPE_FLOAT4, TYPE_FLOAT8, TYPE_FLOAT8},
        {TYPE_FLOAT8, TYPE_FLOAT8, TYPE_FLOAT8},
        {TYPE_NUMERIC, TYPE_NUMERIC, TYPE_NUMERIC},
        {TYPE_DATE, TYPE_TIMESTAMP, TYPE_INTERVAL},
        {TYPE_TIMESTAMP, TYPE_TIMESTAMP, TYPE_INTERVAL},
        {TYPE_TIMESTAMPTZ, TYPE_TIMESTAMPTZ, TYPE_INTERVAL},
        {TYPE_INTERVAL, TYPE_INTERVAL, TYPE_INTERVAL},
        {TYPE_TIME, TYPE_INTERVAL, TYPE_INTERVAL}, /* past midnight is beyond all */
    };
    for (size_t i = 0; i < ARRAY_SIZE(rules); i++) {
        if (rules[i].key == key) {
            bool is_small = (key == TYPE_INT2 || key == TYPE_INT4) &&
                            (offset == TYPE_INT2 || offset == TYPE_INT4);
            *as_out = is_small ? TYPE_INT8 : rules[i].as;
            *offset_out = rules[i].offset;
            return true;
        }
    }
    return false;
}

static enum status
refuse_range(struct binder *b, const struct type *key, const struct type *offset, int position)
{
    enum status status;
    if (offset == NULL) {
        status = diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "RANGE with offset PRECEDING/FOLLOWING is not supported for column "
                           "type %s",
                           bind__type_text(b, key));
    } else {
        status = diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "RANGE with offset PRECEDING/FOLLOWING is not supported for column "
                           "type %s and offset type %s",
                           bind__type_text(b, key), bind__type_text(b, offset));
        diag_hint(b->cx->diag, "Cast the offset value to an appropriate type.");
    }
    return bind__fail_at(b, position, status);
}

/* A time of day ignores the days and months of an offset: step - date_trunc('day', step). */
static enum status
drop_days(struct binder *b, struct expr **step_io)
{
    enum { INTERVAL_TRUNC_OID = 1218 };
    struct expr *days = bind__new(b, EXPR_FUNC, TYPE_INTERVAL, 0);
    days->op.func = func_by_oid(INTERVAL_TRUNC_OID);
    days->arg_count = 2;
    days->args = arena_array(b->arena, struct expr *, 2);
    days->args[0] = bind__new(b, EXPR_CONST, TYPE_TEXT, 0);
    days->args[0]->constant.bytes = slice_from_text("day");
    days->args[1] = *step_io;
    return bind__operator(b, "pg_catalog", "-", *step_io, days, 0, step_io);
}

/* PRECEDING is towards smaller keys, with DESC towards larger ones. */
static enum status
bind_range_edge(struct binder *b, struct window *window, struct frame_edge *edge)
{
    if (edge->offset == NULL) {
        return STATUS_OK;
    }
    struct expr *key = window->order_by[0];
    int position = edge->offset->position;
    const struct type *sorted = type_without_domain(key->type);
    if (sorted == TYPE_TIMETZ) { /* compared as moments of one day */
        TRY(bind__operator(b, "pg_catalog", "+", bind__new(b, EXPR_CONST, TYPE_DATE, 0), key, 0,
                           &key));
    }
    const struct type *given = edge->offset->type, *as, *wanted;
    if (!range_types(type_without_domain(key->type), given, &as, &wanted)) {
        return refuse_range(b, key->type, NULL, position);
    }
    struct expr *offset = NULL;
    TRY(bind__try_coerce(b, edge->offset, wanted, -1, CAST_IMPLICIT, &offset));
    if (offset == NULL) {
        return refuse_range(b, key->type, given, position);
    }
    edge->offset = offset;
    if (window->range_key == NULL || window->range_key->type != as) {
        /* both edges compare in one type */
        as = window->range_key == NULL ? as : TYPE_NUMERIC;
        TRY(bind__coerce(b, key, as, -1, CAST_EXPLICIT, position, &window->range_key));
    }
    bool is_down = (edge->bound == BOUND_PRECEDING) != window->directions[0].descending;
    struct expr *step = offset;
    TRY(bind__coerce(b, offset, as == TYPE_NUMERIC || as == TYPE_INT8 ? as : wanted, -1,
                     CAST_IMPLICIT, position, &step));
    TRY(sorted == TYPE_TIME || sorted == TYPE_TIMETZ ? drop_days(b, &step) : STATUS_OK);
    if (as == TYPE_FLOAT8) {
        struct expr *args[] = {window->range_key, step, bind__bool(b, is_down)};
        edge->limit = bind__syntax_call(b, "frame_limit", as, ARRAY_SIZE(args), args);
        return STATUS_OK;
    }
    return bind__operator(b, "pg_catalog", is_down ? "-" : "+", window->range_key, step,
                          position, &edge->limit);
}

static enum status
bind_frame(struct binder *b, struct scope *scope, const struct ast_window *ast,
           struct window *window)
{
    window->has_frame = ast->has_frame;
    window->has_end = ast->has_end;
    window->mode = (enum frame_mode)ast->mode;
    window->start.bound = (enum frame_bound)ast->start;
    window->end.bound = (enum frame_bound)ast->end;
    window->exclusion = (enum frame_exclusion)ast->exclusion;
    bool has_offset = ast->start_offset != NULL || ast->end_offset != NULL;
    if (has_offset && ast->mode == AST_FRAME_RANGE && window->order_count != 1) {
        return fail(b, ast->position, SQLSTATE_WINDOWING_ERROR,
                    "RANGE with offset PRECEDING/FOLLOWING requires exactly one ORDER BY "
                    "column");
    }
    if (ast->mode == AST_FRAME_GROUPS && window->order_count == 0) {
        return fail(b, ast->position, SQLSTATE_WINDOWING_ERROR,
                    "GROUPS mode requires an ORDER BY clause");
    }
    TRY(bind_offset(b, scope, ast, ast->start_offset, &window->start.offset));
    TRY(bind_offset(b, scope, ast, ast->end_offset, &window->end.offset));
    if (ast->mode != AST_FRAME_RANGE) {
        return STATUS_OK;
    }
    TRY(bind_range_edge(b, window, &window->start));
    TRY(bind_range_edge(b, window, &window->end));
    if (window->start.limit != NULL && window->start.limit->type != window->range_key->type) {
        return bind_range_edge(b, window, &window->start); /* the end asked for a wider type */
    }
    return STATUS_OK;
}

/* ---- windows ---- */

/* Its number; -1: there is none. */
static int
find_named(const struct query *query, const char *name)
{
    for (unsigned i = 0; i < query->window_count; i++) {
        if (query->windows[i]->name != NULL && strcmp(query->windows[i]->name, name) == 0) {
            return (int)i;
        }
    }
    return -1;
}

static enum status
no_window(struct binder *b, const char *name, int position)
{
    return fail(b, position, SQLSTATE_UNDEFINED_OBJECT,
                arena_printf(b->arena, "window \"%s\" does not exist", name));
}

/* OVER (base ..): what the base says stands, and what it leaves open may be added. */
static enum status
take_base(struct binder *b, const struct scope *scope, const struct ast_window *ast,
          struct window *window)
{
    int base_no = find_named(scope->query, ast->base);
    if (base_no < 0) {
        return no_window(b, ast->base, ast->position);
    }
    const struct window *base = scope->query->windows[base_no];
    const char *problem = NULL;
    if (ast->partition_count > 0) {
        problem = arena_printf(b->arena, "cannot override PARTITION BY clause of window \"%s\"",
                               ast->base);
    } else if (ast->order_by.count > 0 && base->order_count > 0) {
        problem = arena_printf(b->arena, "cannot override ORDER BY clause of window \"%s\"",
                               ast->base);
    } else if (base->has_frame) {
        problem = arena_printf(
            b->arena, "cannot copy window \"%s\" because it has a frame clause", ast->base);
    }
    if (problem != NULL) {
        enum status status = fail(b, ast->position, SQLSTATE_WINDOWING_ERROR, problem);
        if (base->has_frame && ast->name == NULL && ast->order_by.count == 0 &&
            !ast->has_frame) {
            diag_hint(b->cx->diag, "Omit the parentheses in this OVER clause.");
        }
        return status;
    }
    window->base = ast->base;
    window->has_base_order = base->order_count > 0;
    window->partition_count = base->partition_count;
    window->partition = base->partition;
    window->order_count = base->order_count;
    window->order_by = base->order_by;
    window->directions = base->directions;
    return STATUS_OK;
}

static enum status
bind_keys(struct binder *b, struct scope *scope, const struct ast_window *ast,
          struct window *window)
{
    scope->clause = CLAUSE_WINDOW;
    if (ast->partition_count > 0) {
        window->partition = arena_array(b->arena, struct expr *, ast->partition_count);
        for (unsigned i = 0; i < ast->partition_count; i++) {
            TRY(bind__expr(b, scope, ast->partition_by[i], &window->partition[i]));
            TRY(bind__resolve_unknown(b, &window->partition[i]));
            TRY(bind__check_comparable(b, window->partition[i], false,
                                       window->partition[i]->position));
        }
        window->partition_count = ast->partition_count;
    }
    if (ast->order_by.count == 0) {
        return STATUS_OK;
    }
    window->order_by = arena_array(b->arena, struct expr *, ast->order_by.count);
    window->directions = arena_array(b->arena, struct arg_order, ast->order_by.count);
    for (unsigned i = 0; i < ast->order_by.count; i++) {
        const struct ast_sort *by = &ast->order_by.items[i];
        TRY(bind__expr(b, scope, by->expr, &window->order_by[i]));
        TRY(bind__resolve_unknown(b, &window->order_by[i]));
        TRY(bind__check_comparable(b, window->order_by[i], true,
                                   window->order_by[i]->position));
        window->directions[i] =
            (struct arg_order){.descending = by->descending, .nulls_first = by->nulls_first};
    }
    window->order_count = ast->order_by.count;
    return STATUS_OK;
}

static bool
exprs_equal(const struct binder *b, struct expr *const *x, struct expr *const *y,
            unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        if (!bind__are_equal(b, x[i], y[i])) {
            return false;
        }
    }
    return true;
}

static bool
edges_equal(const struct binder *b, const struct frame_edge *x, const struct frame_edge *y)
{
    return x->bound == y->bound && (x->offset == NULL) == (y->offset == NULL) &&
           (x->offset == NULL || bind__are_equal(b, x->offset, y->offset));
}

static bool
windows_equal(const struct binder *b, const struct window *x, const struct window *y)
{
    if (x->partition_count != y->partition_count || x->order_count != y->order_count ||
        x->mode != y->mode || x->exclusion != y->exclusion ||
        !edges_equal(b, &x->start, &y->start) || !edges_equal(b, &x->end, &y->end) ||
        !exprs_equal(b, x->partition, y->partition, x->partition_count) ||
        !exprs_equal(b, x->order_by, y->order_by, x->order_count)) {
        return false;
    }
    for (unsigned i = 0; i < x->order_count; i++) {
        if (x->directions[i].descending != y->directions[i].descending ||
            x->directions[i].nulls_first != y->directions[i].nulls_first) {
            return false;
        }
    }
    return true;
}

static void
add_window(struct binder *b, struct query *query, struct window *window)
{
    struct window **grown = arena_array(b->arena, struct window *, query->window_count + 1);
    if (query->window_count > 0) {
        memcpy(grown, query->windows, query->window_count * sizeof(*grown));
    }
    grown[query->window_count++] = window;
    query->windows = grown;
}

static enum status
bind_window(struct binder *b, struct scope *scope, const struct ast_window *ast,
            struct window **window_out)
{
    struct window *window = *window_out = arena_new(b->arena, struct window);
    enum clause outer = scope->clause;
    if (ast->base != NULL) {
        TRY(take_base(b, scope, ast, window));
    }
    const unsigned set_call_count = scope->set_call_count;
    enum status status = bind_keys(b, scope, ast, window);
    scope->set_call_count =
        set_call_count; /* those in keys belong to no CASE around the call */
    if (status == STATUS_OK) {
        status = bind_frame(b, scope, ast, window);
    }
    scope->clause = outer;
    return status;
}

enum status
bind__named_windows(struct binder *b, struct scope *scope)
{
    for (unsigned i = 0; i < scope->select->window_count; i++) {
        const struct ast_window *ast = &scope->select->windows[i];
        if (find_named(scope->query, ast->name) >= 0) {
            return fail(b, ast->position, SQLSTATE_WINDOWING_ERROR,
                        arena_printf(b->arena, "window \"%s\" is already defined", ast->name));
        }
        struct window *window;
        TRY(bind_window(b, scope, ast, &window));
        TRY(bind__repeat_window(b, window));
        window->name = ast->name;
        add_window(b, scope->query, window);
    }
    return STATUS_OK;
}

/* expr_visit_fn */
static void
note_set_call(void *found, struct expr *expr, unsigned depth)
{
    *(bool *)found |= expr->kind == EXPR_SET_CALL && depth == 0;
}

static void
add_set_keys(struct binder *b, struct query *query, struct expr *const *keys, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        bool has_call = false;
        expr_walk(keys[i], 0, note_set_call, &has_call);
        query->has_set_keys |= has_call;
        if (has_call || expr__is_volatile(keys[i])) {
            (void)bind__add_target(
                b, query, (struct target){.expr = keys[i], .name = "?column?", .junk = true});
        }
    }
}

void
bind__window_set_keys(struct binder *b, struct query *query)
{
    for (unsigned i = 0; i < query->window_count; i++) {
        const struct window *window = query->windows[i];
        add_set_keys(b, query, window->partition, window->partition_count);
        add_set_keys(b, query, window->order_by, window->order_count);
    }
}

static enum status
window_of(struct binder *b, struct scope *scope, const struct ast_window *ast,
          unsigned *window_no_out)
{
    if (ast->name != NULL) {
        int window_no = find_named(scope->query, ast->name);
        *window_no_out = (unsigned)window_no;
        return window_no >= 0 ? STATUS_OK : no_window(b, ast->name, ast->position);
    }
    struct window *window;
    TRY(bind_window(b, scope, ast, &window));
    TRY(bind__repeat_window(b, window));
    for (unsigned i = 0; i < scope->query->window_count; i++) {
        if (windows_equal(b, scope->query->windows[i], window)) {
            *window_no_out = i;
            return STATUS_OK;
        }
    }
    if (scope->query->window_count >= TARGETS_MAX) {
        return diag_fail(b->cx->diag, STATUS_LIMIT, SQLSTATE_TOO_MANY_COLUMNS,
                         "a query can have at most %u windows", TARGETS_MAX);
    }
    *window_no_out = scope->query->window_count;
    add_window(b, scope->query, window);
    return STATUS_OK;
}

/* ---- calls ---- */

static enum status
check_place(struct binder *b, enum clause clause, int position)
{
    switch (clause) {
    case CLAUSE_TARGETS:
    case CLAUSE_ORDER_BY:
        return STATUS_OK;
    case CLAUSE_AGGREGATE:
        return fail(b, position, SQLSTATE_GROUPING_ERROR,
                    "aggregate function calls cannot contain window function calls");
    case CLAUSE_WINDOW_CALL:
        return fail(b, position, SQLSTATE_WINDOWING_ERROR,
                    "window function calls cannot be nested");
    default:
        return fail(b, position, SQLSTATE_WINDOWING_ERROR,
                    arena_printf(b->arena, "window functions are not allowed in %s",
                                 bind__clause_name(clause)));
    }
}

static enum status
check_call(struct binder *b, const struct ast_expr *ast, const struct func_match *match)
{
    const char *name = ast->op.name;
    bool is_aggregate = match->kind == FUNC_KIND_AGGREGATE;
    if (!is_aggregate && match->kind != FUNC_KIND_WINDOW) {
        return fail(b, ast->position, SQLSTATE_WRONG_OBJECT_TYPE,
                    arena_printf(b->arena,
                                 "OVER specified, but %s is not a window function nor an "
                                 "aggregate function",
                                 name));
    }
    if (is_aggregate && match->aggregate->kind != AGGREGATE_PLAIN) {
        return fail(b, ast->position, SQLSTATE_WRONG_OBJECT_TYPE,
                    arena_printf(b->arena,
                                 "WITHIN GROUP is required for ordered-set aggregate %s",
                                 name));
    }
    const char *missing = NULL;
    if (ast->op.distinct) {
        missing = "DISTINCT is not implemented for window functions";
    } else if (ast->op.order_by.count > 0) {
        missing = "aggregate ORDER BY is not implemented for window functions";
    } else if (ast->op.filter != NULL && !is_aggregate) {
        missing = "FILTER is not implemented for non-aggregate window functions";
    }
    if (missing != NULL) {
        return fail(b, ast->position, SQLSTATE_FEATURE_NOT_SUPPORTED, missing);
    }
    return is_aggregate && ast->args.count == 0 && !ast->op.star
               ? fail(b, ast->position, SQLSTATE_WRONG_OBJECT_TYPE,
                      arena_printf(b->arena,
                                   "%s(*) must be used to call a parameterless aggregate "
                                   "function",
                                   name))
               : STATUS_OK;
}

static enum status
bind_args(struct binder *b, struct scope *scope, const struct ast_expr *ast, struct expr *call)
{
    TRY(bind__args(b, scope, ast, call->args));
    return bind__condition(b, scope, ast->op.filter, "FILTER", &call->op.filter);
}

enum status
bind__window_call(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                  struct expr **expr_out)
{
    if (ast->op.within_group) {
        return fail(b, ast->position, SQLSTATE_FEATURE_NOT_SUPPORTED,
                    arena_printf(b->arena, "OVER is not supported for ordered-set aggregate %s",
                                 ast->op.name));
    }
    enum clause outer = scope == NULL ? CLAUSE_DEFAULT : scope->clause;
    struct expr *call = bind__new(b, EXPR_WINDOW, NULL, ast->position);
    call->arg_count = ast->args.count;
    call->args = arena_array(b->arena, struct expr *, MAX(ast->args.count, 1U));
    bool may_stand = outer == CLAUSE_TARGETS || outer == CLAUSE_ORDER_BY;
    if (may_stand) {
        scope->clause = CLAUSE_WINDOW_CALL;
    }
    enum status status = bind_args(b, scope, ast, call);
    if (scope != NULL) {
        scope->clause = outer;
    }
    TRY(status);
    struct func_match match;
    TRY(bind__resolve_aggregate(b, ast, call->args, ast->args.count, &match));
    TRY(check_call(b, ast, &match));
    TRY(check_place(b, outer, ast->position));
    if (aggregate_is_of_user(match.aggregate)) { /* VARIADIC may have collected some */
        call->arg_count = match.aggregate->arg_count;
    }
    call->type = match.result;
    call->op.window_func = match.window;
    call->op.aggregate = match.aggregate;
    *expr_out = call;
    return window_of(b, scope, ast->op.over, &call->op.window_no);
}
