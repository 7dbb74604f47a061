/* scalar.c: bound expressions to scalars over slots (scalar.h).
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/collate.h"
#include "sql/bind/plan_needs.h"
#include "sql/bind/tree_walk.h"
#include "sql/func/aggregate/user_aggregate.h"
#include "sql/func/func_catalog.h"
#include "sql/func/user_function.h"
#include "sql/plan/planner.h"
#include "sql/plan/rewrite.h"

#define HASHED_LIST_MIN 9U

void
layout__add(struct planner *pl, struct layout *layout, struct slot_ref slot)
{
    if (layout->count == layout->capacity) {
        layout->capacity = MAX(8U, layout->capacity * 2);
        struct slot_ref *grown = arena_array(pl->cx->arena, struct slot_ref, layout->capacity);
        if (layout->count > 0) {
            memcpy(grown, layout->slots, layout->count * sizeof(*grown));
        }
        layout->slots = grown;
    }
    layout->slots[layout->count++] = slot;
}

static int
find_slot(const struct layout *layout, unsigned level, unsigned range_no, unsigned column_no)
{
    for (unsigned i = 0; i < layout->count; i++) {
        const struct slot_ref *slot = &layout->slots[i];
        if (slot->range_no == range_no && slot->column_no == column_no &&
            slot->level == level) {
            return (int)i;
        }
    }
    return -1;
}

int
layout__find(const struct layout *layout, unsigned range_no, unsigned column_no)
{
    return find_slot(layout, 0, range_no, column_no);
}

static bool
is_constant_key(const struct expr *expr)
{
    return expr_without_bare_casts(expr)->is_constant_key;
}

/* Of equal slots its own one comes first. Each aggregate over a volatile call is computed by
 * itself. */
int
layout__find_expr(const struct layout *layout, const struct expr *expr)
{
    for (unsigned i = 0; i < layout->count; i++) {
        if (layout->slots[i].expr == expr) {
            return (int)i;
        }
    }
    for (unsigned i = 0; i < layout->count; i++) {
        if (layout->slots[i].range_no == RANGE_NO_EXPR && !layout->slots[i].is_second &&
            expr_equal(layout->slots[i].expr, expr) &&
            is_constant_key(layout->slots[i].expr) == is_constant_key(expr) &&
            (expr->kind != EXPR_AGGREGATE || !expr__is_volatile(expr))) {
            return (int)i;
        }
    }
    return -1;
}

static struct px *
new_px(struct planner *pl, enum expr_kind kind, const struct type *type, int32_t typmod)
{
    struct px *px = arena_new(pl->cx->arena, struct px);
    px->kind = kind;
    px->type = type;
    px->typmod = typmod;
    px->physical = type == NULL ? PHYSICAL_BYTES : type->physical;
    px->is_safe = true;
    return px;
}

struct px *
plan__slot(struct planner *pl, unsigned slot, const struct type *type, int32_t typmod)
{
    struct px *px = new_px(pl, EXPR_COLUMN, type, typmod);
    px->no = slot;
    px->slot_count = 1;
    px->slots = arena_array(pl->cx->arena, unsigned, 1);
    px->slots[0] = slot;
    return px;
}

void
outer_refs__add(struct planner *pl, struct outer_refs *refs, struct outer_ref ref)
{
    for (unsigned i = 0; i < refs->count; i++) {
        if (refs->refs[i].param_no == ref.param_no) {
            return;
        }
    }
    if (refs->count == refs->capacity) {
        refs->capacity = MAX(4U, refs->capacity * 2);
        struct outer_ref *grown = arena_array(pl->cx->arena, struct outer_ref, refs->capacity);
        if (refs->count > 0) {
            memcpy(grown, refs->refs, refs->count * sizeof(*grown));
        }
        refs->refs = grown;
    }
    refs->refs[refs->count++] = ref;
}

static struct px *
executor_param(struct planner *pl, struct outer_refs *refs, const struct expr *column,
               unsigned level)
{
    struct px *px = new_px(pl, EXPR_PARAM, column->type, column->typmod);
    px->of_executor = true;
    for (unsigned i = 0; i < refs->count; i++) {
        const struct outer_ref *ref = &refs->refs[i];
        if (ref->level == level && ref->range_no == column->column.range_no &&
            ref->column_no == column->column.column_no) {
            px->no = ref->param_no;
            return px;
        }
    }
    px->no = pl->plan->param_count++;
    outer_refs__add(pl, refs,
                    (struct outer_ref){
                        .level = level,
                        .range_no = column->column.range_no,
                        .column_no = column->column.column_no,
                        .type = column->type,
                        .typmod = column->typmod,
                        .param_no = px->no,
                    });
    return px;
}

static enum status
compile_column(struct planner *pl, const struct expr *expr, const struct layout *layout,
               struct px **px_out)
{
    unsigned level = expr->column.level;
    int slot = find_slot(layout, level, expr->column.range_no, expr->column.column_no);
    if (slot >= 0) {
        *px_out = plan__slot(pl, (unsigned)slot, expr->type, expr->typmod);
        return STATUS_OK;
    }
    if (level == 0 && pl->loop == NULL && column_is_system(expr->column.column_no)) {
        return diag_fail(
            pl->cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
            "system column \"%s\" is not supported here",
            range_column(&pl->query->ranges[expr->column.range_no], expr->column.column_no)
                ->name);
    }
    if (level > 0) {
        *px_out = executor_param(pl, &pl->outer, expr, level);
        return STATUS_OK;
    }
    if (pl->loop != NULL) {
        *px_out = executor_param(pl, pl->loop, expr, 0);
        return STATUS_OK;
    }
    return diag_fail(pl->cx->diag, STATUS_INVALID, SQLSTATE_INTERNAL_ERROR,
                     "column %u of range %u is not at hand where it is needed",
                     expr->column.column_no, expr->column.range_no);
}

void
plan__inherit(struct planner *pl, const struct outer_refs *refs, struct outer_refs *beside)
{
    for (unsigned i = 0; i < refs->count; i++) {
        struct outer_ref ref = refs->refs[i];
        if (ref.level > 1) { /* the query around us sets it before it runs us */
            ref.level--;
            outer_refs__add(pl, &pl->outer, ref);
        } else if (beside != NULL) {
            ref.level = 0;
            outer_refs__add(pl, beside, ref);
        }
    }
}

enum status
plan__param_sets(struct planner *pl, const struct outer_refs *refs, const struct layout *layout,
                 unsigned *count_out, struct param_set **sets_out)
{
    *count_out = 0;
    *sets_out = arena_array(pl->cx->arena, struct param_set, MAX(refs->count, 1U));
    for (unsigned i = 0; i < refs->count; i++) {
        const struct outer_ref *ref = &refs->refs[i];
        if (ref->level > 1) {
            continue;
        }
        struct expr *column = arena_new(pl->cx->arena, struct expr);
        column->kind = EXPR_COLUMN;
        column->type = ref->type;
        column->typmod = ref->typmod;
        column->column.range_no = ref->range_no;
        column->column.column_no = ref->column_no;
        struct param_set *set = &(*sets_out)[(*count_out)++];
        set->param_no = ref->param_no;
        TRY(plan__scalar(pl, column, layout, &set->px));
    }
    return STATUS_OK;
}

/* A sub-query has one plan and one state, also if a condition with it is compiled several
 * times: for each partition of a table, and for the recheck of a changed row. So whatever in it
 * reads no outer row runs once. */
struct planned_subquery {
    struct planned_subquery *next;
    const struct expr *expr;
    struct subplan subplan; /* without its sets, which depend on the layout */
    struct outer_refs outer;
    bool is_volatile, is_ordered, locks_rows, reads_round;
};

static enum status
plan_subquery(struct planner *pl, const struct expr *expr, struct planned_subquery *planned)
{
    struct planner child;
    struct subplan *subplan = &planned->subplan;
    const struct query *query = expr->op.subquery;
    if (expr->kind == EXPR_EXISTS) {
        query = query__drop_targets(pl->cx->arena, query, NULL);
    }
    unsigned round_scans_before = pl->plan->round_scan_count;
    unsigned row_locks_before = pl->plan->row_lock_count;
    const double rows = expr->kind == EXPR_EXISTS && !query_has_effects(query) ? 1 : 0;
    TRY(plan__child_for_rows(pl, query, false, rows, &child, &subplan->root));
    if (expr->kind == EXPR_EXISTS) {
        plan__pace(pl, &subplan->root);
    }
    subplan->no = pl->plan->subplan_count++;
    planned->reads_round = pl->plan->round_scan_count > round_scans_before;
    subplan->is_constant = child.outer.count == 0 && !planned->reads_round;
    plan__inherit(pl, &child.outer, NULL);
    subplan->params = arena_array(pl->cx->arena, unsigned, MAX(child.outer.count, 1U));
    for (unsigned i = 0; i < child.outer.count; i++) {
        subplan->params[subplan->param_count++] = child.outer.refs[i].param_no;
    }
    planned->expr = expr;
    planned->outer = child.outer;
    planned->is_ordered = plan__order_calls(pl, &subplan->root) && !subplan->is_constant;
    plan__finish_tree(pl->cx, subplan->root);
    planned->is_volatile =
        planned->is_ordered || (!subplan->is_constant && query__is_volatile(query));
    planned->locks_rows = pl->plan->row_lock_count > row_locks_before && !subplan->is_constant;
    return STATUS_OK;
}

static enum status
compile_subquery(struct planner *pl, const struct expr *expr, const struct layout *layout,
                 struct px *px)
{
    struct planned_subquery *planned = pl->subqueries;
    while (planned != NULL && planned->expr != expr) {
        planned = planned->next;
    }
    if (planned == NULL) {
        planned = arena_new(pl->cx->arena, struct planned_subquery);
        TRY(plan_subquery(pl, expr, planned));
        if (pl->shares_subqueries) {
            planned->next = pl->subqueries;
            pl->subqueries = planned;
        }
    }
    struct subplan *subplan = px->subplan = arena_new(pl->cx->arena, struct subplan);
    *subplan = planned->subplan;
    TRY(plan__param_sets(pl, &planned->outer, layout, &subplan->set_count, &subplan->sets));
    px->is_safe = false;
    px->is_volatile |= planned->is_volatile || planned->locks_rows;
    px->is_ordered |= planned->is_ordered || planned->locks_rows;
    subplan->is_reusable =
        subplan->is_constant ||
        (subplan->set_count == 0 && !planned->is_volatile && !planned->reads_round);
    return STATUS_OK;
}

void
px_note_slots(struct arena *arena, struct px *px)
{
    unsigned most = 0;
    for (unsigned i = 0; i < px->arg_count; i++) {
        most += px->args[i]->slot_count;
    }
    for (unsigned i = 0; px->subplan != NULL && i < px->subplan->set_count; i++) {
        most += px->subplan->sets[i].px->slot_count;
    }
    px->slots = arena_array(arena, unsigned, MAX(most, 1U));
    unsigned part_count = px->arg_count + (px->subplan != NULL ? px->subplan->set_count : 0);
    for (unsigned i = 0; i < part_count; i++) {
        const struct px *part =
            i < px->arg_count ? px->args[i] : px->subplan->sets[i - px->arg_count].px;
        px->is_safe = px->is_safe && part->is_safe;
        px->is_volatile = px->is_volatile || part->is_volatile;
        px->is_ordered = px->is_ordered || part->is_ordered;
        px->runs_routine = px->runs_routine || part->runs_routine;
        for (unsigned s = 0; s < part->slot_count; s++) {
            unsigned at = 0;
            while (at < px->slot_count && px->slots[at] != part->slots[s]) {
                at++;
            }
            bool is_own =
                (px->has_operand || px->old_part != NULL) && part->slots[s] == px->operand_slot;
            if (at == px->slot_count && !is_own) {
                px->slots[px->slot_count++] = part->slots[s];
            }
        }
    }
}

static bool
uses_func(enum expr_kind kind)
{
    return kind == EXPR_FUNC || kind == EXPR_DISTINCT || kind == EXPR_NULLIF ||
           kind == EXPR_IN_LIST || kind == EXPR_ANY_ARRAY || kind == EXPR_IN_SUBQUERY;
}

/* 0: the node calls nothing that has privileges. */
static uint32_t
called_oid(const struct expr *expr)
{
    const struct func *func = uses_func(expr->kind) ? expr->op.func : NULL;
    switch (expr->kind) {
    case EXPR_AGGREGATE:
    case EXPR_WINDOW:
        return expr->op.aggregate != NULL ? expr->op.aggregate->oid : expr->op.window_func->oid;
    case EXPR_SET_CALL:
        return expr->op.set_func->func.oid;
    case EXPR_CAST:
        return expr->op.cast.method == CAST_FUNC ? expr->op.cast.func->oid : 0;
    case EXPR_FUNC:
        if (expr->op.user_call != NULL || expr_calls(expr, "variadic_call") ||
            expr_calls(expr, "variadic_call_stable")) {
            return expr->args[0]->constant.u32;
        }
        return expr->op.words == NULL ? func->oid : 0; /* CURRENT_USER is no call */
    default:
        return func != NULL ? func->oid : 0;
    }
}

enum status
plan__require_call(struct planner *pl, const struct expr *expr)
{
    struct sql_context *cx = pl->cx;
    const bool is_checked = sql_role(cx) != BOOTSTRAP_ROLE;
    const uint32_t oid = is_checked || cx->needs != NULL ? called_oid(expr) : 0;
    if (oid != 0) {
        TRY(is_checked ? cx->catalog_hooks->require(cx, ACL_FUNCTION, oid, RIGHT_EXECUTE)
                       : STATUS_OK);
        plan_needs_note_call(cx, oid);
    }
    return STATUS_OK;
}

/* A text is stored in UTF-8, so its length in another encoding needs its bytes. */
static bool
counts_bytes(const struct sql_context *cx, const struct expr *expr)
{
    enum { OF_BYTEA = 720, OF_TEXT = 1374, OF_BPCHAR = 1375, BYTEA_LENGTH = 2010 }; /* oids */
    const uint32_t oid = expr->kind == EXPR_FUNC ? expr->op.func->oid : 0;
    return oid == OF_BYTEA || oid == BYTEA_LENGTH ||
           ((oid == OF_TEXT || oid == OF_BPCHAR) && cx->encoding == DATABASE_UTF8);
}

static bool
compares_sizes(const struct expr *expr)
{
    enum { TEXT_EQ = 67, TEXT_NE = 157, BYTEA_EQ = 1948, BYTEA_NE = 1953 }; /* oids */
    const uint32_t oid = expr->kind == EXPR_FUNC ? expr->op.func->oid : 0;
    return oid == TEXT_EQ || oid == TEXT_NE || oid == BYTEA_EQ || oid == BYTEA_NE;
}

static void
take_operation(struct planner *pl, const struct expr *expr, struct px *px)
{
    px->negated = expr->op.negated;
    /* A key program must fail for the same rows on the nodes of every release. */
    px->stops_at_match = expr->kind == EXPR_IN_LIST && pl->query != NULL;
    if (uses_func(expr->kind)) {
        px->func = expr->op.func;
        px->aggregate = expr->op.aggregate;
        px->is_ascii = call_is_ascii(pl->cx, expr);
        px->counts_bytes = counts_bytes(pl->cx, expr);
        px->compares_sizes = compares_sizes(expr);
        if (expr->kind == EXPR_FUNC && expr->op.user_call != NULL) {
            px->user_function = expr->op.user_call->function;
        }
        px->is_volatile = px->func != NULL && px->func->volatility == VOLATILITY_VOLATILE;
        px->is_ordered = plan__note_call(pl, px->func);
        px->is_seeded = plan__note_random(pl, px->func);
        px->is_safe = px->func != NULL && func_operator_name(px->func) != NULL;
        px->state_no = pl->plan->state_count++;
    }
    if (expr->kind == EXPR_CAST) {
        px->cast = expr->op.cast;
        px->cast_explicit = expr->op.cast_explicit;
        px->is_safe = px->cast.method == CAST_RELABEL && px->typmod < 0;
        px->state_no = pl->plan->state_count++;
    }
    if (expr->kind == EXPR_ANY_ARRAY || expr->kind == EXPR_ARRAY) {
        px->is_safe = false; /* reads and makes text forms */
    }
}

enum status
plan__domain(struct planner *pl, const struct domain_check *check, struct px *px)
{
    struct px_domain *domain = arena_new(pl->cx->arena, struct px_domain);
    struct layout value = plan__row_layout(pl, check->row);
    *domain = (struct px_domain){
        .domain = check->domain,
        .schema_name = check->row->schema_name,
        .not_null = check->not_null,
        .count = check->check_count,
        .conditions = arena_array(pl->cx->arena, struct px *, check->check_count + 1),
        .names = arena_array(pl->cx->arena, const char *, check->check_count + 1),
    };
    for (unsigned i = 0; i < check->check_count; i++) {
        domain->names[i] = check->checks[i].constraint->name;
        TRY(plan__scalar(pl, check->checks[i].condition, &value, &domain->conditions[i]));
        px->is_ordered |= domain->conditions[i]->is_ordered;
        px->is_volatile |= domain->conditions[i]->is_volatile;
        px->runs_routine |= domain->conditions[i]->runs_routine;
    }
    px->domain = domain;
    return STATUS_OK;
}

static bool
is_routine_call(const struct expr *expr)
{
    if (expr->kind == EXPR_AGGREGATE || expr->kind == EXPR_WINDOW ||
        expr_ends_aggregate(expr)) {
        return aggregate_runs_routine(expr->op.aggregate);
    }
    return (expr->kind == EXPR_FUNC || expr->kind == EXPR_SET_CALL) &&
           expr->op.user_call != NULL && expr->op.user_call->function->library == NULL;
}

/* expr_visit_fn. The volatile check of a domain counts as a routine that its cast calls. */
static void
note_routine(void *found, struct expr *expr, unsigned depth)
{
    const bool is_checked = expr->kind == EXPR_CAST && expr->op.cast.method == CAST_DOMAIN;
    *(bool *)found |= is_routine_call(expr);
    for (unsigned i = 0; is_checked && i < expr->op.domain->check_count; i++) {
        const struct expr *condition = expr->op.domain->checks[i].condition;
        *(bool *)found |= expr__is_volatile(condition);
        expr_walk(condition, depth, note_routine, found);
    }
}

/* Does the operation call a routine, itself or in a sub-query that reads the row? */
static bool
calls_routine(const struct expr *expr, const struct px *px)
{
    bool found = is_routine_call(expr);
    if (px->subplan != NULL && px->subplan->set_count > 0) {
        query_walk(expr->op.subquery, 0, note_routine, &found);
    }
    return found;
}

/* May sql/exec/hashed_list.c answer it? */
static bool
has_hashable_list(const struct px *px)
{
    const bool is_array = px->kind == EXPR_ANY_ARRAY;
    if (!is_array && (px->kind != EXPR_IN_LIST || px->arg_count <= HASHED_LIST_MIN)) {
        return false;
    }
    const struct type *type = px->args[0]->type;
    const char *name = func_comparison_name(px->func);
    bool fits = name != NULL && strcmp(name, is_array && px->negated ? "<>" : "=") == 0 &&
                plan__types_hash(type, type) && !type_is_row(type) &&
                type->element_type == NULL;
    for (unsigned i = 1; fits && i < px->arg_count; i++) {
        const struct type *other =
            is_array ? px->args[i]->type->element_type : px->args[i]->type;
        fits = px_constancy(px->args[i]) != CONSTANCY_NONE &&
               ((other == type && px->func->args[0] == type) ||
                (type_is_integer(type) && type_is_integer(other)));
    }
    return fits;
}

static enum status
compile_arguments(struct planner *pl, const struct expr *expr, const struct layout *layout,
                  struct px *px)
{
    px->arg_count = expr->arg_count;
    px->args = arena_array(pl->cx->arena, struct px *, expr->arg_count + 1);
    if (plan__case_is_volatile(expr)) {
        return plan__case_parts(pl, expr, layout, px);
    }
    if (plan__keeps_old_part(expr)) {
        return plan__assignment_parts(pl, expr, layout, px);
    }
    for (unsigned i = 0; i < expr->arg_count; i++) {
        TRY(plan__scalar(pl, expr->args[i], layout, &px->args[i]));
    }
    return STATUS_OK;
}

static enum constancy
constancy_of(const struct expr *expr, const struct px *px)
{
    enum constancy least = px->domain == NULL ? CONSTANCY_FULL : CONSTANCY_NONE;
    for (unsigned i = 0; i < px->arg_count; i++) {
        least = MIN(least, px_constancy(px->args[i]));
    }
    return least != CONSTANCY_NONE && expr__operation_is_immutable(expr) ? least
                                                                         : CONSTANCY_NONE;
}

static enum status
compile_operation(struct planner *pl, const struct expr *expr, const struct layout *layout,
                  struct px **px_out)
{
    if (expr->kind == EXPR_AGGREGATE) {
        return diag_fail(pl->cx->diag, STATUS_INVALID, SQLSTATE_GROUPING_ERROR,
                         "aggregate functions are not allowed here");
    }
    TRY(plan__require_call(pl, expr));
    TRY(plan__lock_for_call(pl, expr));
    expr = plan__measure_in_row(pl, expr, layout);
    struct px *px = new_px(pl, expr->kind, expr->type, expr->typmod);
    px->position = expr->position;
    take_operation(pl, expr, px);
    if (expr->kind == EXPR_CAST && expr->op.cast.method == CAST_DOMAIN) {
        TRY(plan__domain(pl, expr->op.domain, px));
    }
    TRY(compile_arguments(pl, expr, layout, px));
    if (expr_has_query(expr)) {
        TRY(compile_subquery(pl, expr, layout, px));
    }
    px_note_slots(pl->cx->arena, px);
    px->runs_routine = px->slot_count > 0 && (px->runs_routine || calls_routine(expr, px));
    px->constancy = constancy_of(expr, px);
    plan__order_operands(px);
    plan__fold(pl->cx, px);
    plan__fold_params(pl, expr, px);
    /* Key programs, which belong to no query, keep the form in which they are stored. */
    if (pl->query != NULL || px->is_volatile) {
        plan__fold_null(pl, expr, px);
    }
    if (pl->query != NULL && has_hashable_list(px)) {
        px->list_no = ++pl->plan->state_count;
    }
    if (px->kind == EXPR_CONST && (expr->kind == EXPR_CAST || expr->kind == EXPR_FUNC)) {
        pl->plan->has_zoned_constant |= /* all operators are folded, also the STABLE ones */
            expr->kind == EXPR_CAST ? px->cast.method == CAST_FUNC && px->type->category == 'D'
                                    : !expr__operation_is_immutable(expr);
    }
    *px_out = px;
    return STATUS_OK;
}

enum status
plan__scalar(struct planner *pl, const struct expr *expr, const struct layout *layout,
             struct px **px_out)
{
    *px_out = NULL;
    TRY(plan__proceed(pl, layout->count + 1));
    const struct expr *aggregate = query_lifted_aggregate(pl->query, expr, 0);
    int slot = layout__find_expr(layout, aggregate != NULL ? aggregate : expr);
    if (slot >= 0) {
        *px_out = plan__slot(pl, (unsigned)slot, expr->type, expr->typmod);
        return STATUS_OK;
    }
    switch (expr->kind) {
    case EXPR_CONST:
        *px_out = new_px(pl, EXPR_CONST, expr->type, expr->typmod);
        (*px_out)->constant = expr->constant;
        return STATUS_OK;
    case EXPR_PARAM:
        *px_out = new_px(pl, EXPR_PARAM, expr->type, expr->typmod);
        (*px_out)->no = expr->param_no - 1;
        if (expr->param_no >= LOOP_PARAM_FIRST) {
            (*px_out)->of_executor = true;
            (*px_out)->no = expr->param_no - LOOP_PARAM_FIRST;
            outer_refs__add(
                pl, &pl->outer,
                (struct outer_ref){.level = LOOP_PARAM_FIRST, .param_no = (*px_out)->no});
        } else if (pl->plan->has_literals) {
            (*px_out)->kind = EXPR_CONST;
            (*px_out)->constant = pl->cx->params[expr->param_no - 1];
        }
        return STATUS_OK;
    case EXPR_COLUMN:
        return compile_column(pl, expr, layout, px_out);
    default: {
        const struct expr *body = expr->kind == EXPR_FUNC && expr->op.place_no != 0
                                      ? plan__read_old_part(pl, expr, layout)
                                      : plan__inline_call(pl, expr);
        if (body != expr) {
            return plan__scalar(pl, body, layout, px_out);
        }
        TRY(expr->kind == EXPR_EXISTS ? plan__choose_exists(pl, &expr) : STATUS_OK);
        TRY(expr->kind == EXPR_IN_SUBQUERY ? plan__hash_row_in(pl, expr, layout, px_out)
                                           : STATUS_OK);
        return *px_out != NULL ? STATUS_OK : compile_operation(pl, expr, layout, px_out);
    }
    }
}

struct px *
plan__and(struct planner *pl, struct px *a, struct px *b)
{
    if (a == NULL || b == NULL) {
        return a == NULL ? b : a;
    }
    struct px *px = new_px(pl, EXPR_AND, TYPE_BOOL, -1);
    px->arg_count = 2;
    px->args = arena_array(pl->cx->arena, struct px *, 2);
    px->args[0] = a;
    px->args[1] = b;
    px_note_slots(pl->cx->arena, px);
    return px;
}

struct px *
plan__all_of(struct planner *pl, struct px **terms, unsigned count)
{
    if (count <= 1) {
        return count == 0 ? NULL : terms[0];
    }
    struct px *px = new_px(pl, EXPR_AND, TYPE_BOOL, -1);
    px->arg_count = count;
    px->args = terms;
    px_note_slots(pl->cx->arena, px);
    return px;
}

struct px *
plan__in_row(struct planner *pl, const struct expr *in, struct px *left, struct px *right,
             bool unknown)
{
    struct px *equal = new_px(pl, EXPR_FUNC, TYPE_BOOL, -1);
    equal->position = in->position;
    equal->func = in->op.func;
    equal->state_no = pl->plan->state_count++;
    equal->arg_count = 2;
    equal->args = arena_array(pl->cx->arena, struct px *, 2);
    equal->args[0] = left;
    equal->args[1] = right;
    px_note_slots(pl->cx->arena, equal);
    if (!unknown) {
        return equal;
    }
    struct px *px = new_px(pl, EXPR_IS_NOT_FALSE, TYPE_BOOL, -1);
    px->arg_count = 1;
    px->args = arena_array(pl->cx->arena, struct px *, 1);
    px->args[0] = equal;
    px_note_slots(pl->cx->arena, px);
    return px;
}

enum status
plan__conjunction(struct planner *pl, const struct expr *const *exprs, unsigned count,
                  const struct layout *layout, struct px **px_out)
{
    *px_out = NULL;
    if (count == 0) {
        return STATUS_OK;
    }
    if (count == 1) {
        return plan__scalar(pl, exprs[0], layout, px_out);
    }
    struct px *px = new_px(pl, EXPR_AND, TYPE_BOOL, -1);
    px->args = arena_array(pl->cx->arena, struct px *, count);
    for (unsigned i = 0; i < count; i++) {
        TRY(plan__scalar(pl, exprs[i], layout, &px->args[i]));
    }
    px->arg_count = count;
    plan__order_terms(pl, px->args, count);
    px_note_slots(pl->cx->arena, px);
    *px_out = px;
    return STATUS_OK;
}

void
layout__add_table(struct planner *pl, struct layout *layout, unsigned range_no,
                  const struct table_def *table)
{
    for (unsigned i = 0; i < table->column_count; i++) {
        layout__add(pl, layout, (struct slot_ref){.range_no = range_no, .column_no = i});
    }
}

struct layout
plan__row_layout(struct planner *pl, const struct table_def *table)
{
    struct layout row = {0};
    layout__add_table(pl, &row, 0, table);
    return row;
}

enum status
plan_over_row(struct sql_context *cx, const struct table_def *table, const struct expr *expr,
              struct px_scope *scope_out)
{
    struct planner pl = {.cx = cx, .plan = arena_new(cx->arena, struct plan)};
    struct layout row = plan__row_layout(&pl, table);
    scope_out->plan = pl.plan;
    return plan__scalar(&pl, expr, &row, &scope_out->px);
}

enum status
plan_over_two_rows(struct sql_context *cx, const struct table_def *table,
                   const struct expr *expr, struct px_scope *scope_out)
{
    struct planner pl = {.cx = cx, .plan = arena_new(cx->arena, struct plan)};
    struct layout both = plan__row_layout(&pl, table);
    layout__add_table(&pl, &both, 1, table);
    for (unsigned i = 0; i < 2 * SYSTEM_COLUMN_COUNT; i++) { /* of range 0, then of range 1 */
        layout__add(
            &pl, &both,
            (struct slot_ref){.range_no = i / SYSTEM_COLUMN_COUNT,
                              .column_no = COLUMN_NO_PARTITION + i % SYSTEM_COLUMN_COUNT});
    }
    scope_out->plan = pl.plan;
    return plan__scalar(&pl, expr, &both, &scope_out->px);
}

enum status
plan_over_columns(struct sql_context *cx, const struct px_over_columns *over,
                  const struct expr *expr, struct px **px_out)
{
    struct planner pl = {.cx = cx, .plan = arena_new(cx->arena, struct plan)};
    struct layout row = {0};
    for (unsigned i = 0; i < over->count; i++) {
        layout__add(&pl, &row, (struct slot_ref){.column_no = over->columns[i]});
    }
    return plan__scalar(&pl, expr, &row, px_out);
}

enum status
plan_scalar(struct sql_context *cx, const struct expr *expr, struct px_scope *scope_out)
{
    static const struct table_def none = {0};
    return plan_over_row(cx, &none, expr, scope_out);
}
