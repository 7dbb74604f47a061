/* fold.c: constants computed once, while planning.
 *
 * The plan keeps its constants as long as it is kept: a large one is left to the execution,
 * where the statement's memory bounds it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/dead_calls.h"
#include "sql/func/text/byte_calls.h"
#include "sql/func/value_text.h"
#include "sql/plan/planner.h"
#include "sql/plan/premises.h"
#include "sql/types/array.h"

#define FOLD_WORK_BYTES_MAX ((size_t)1 << 20)
#define FOLD_VALUE_BYTES_MAX ((size_t)16 << 10)

static bool
all_constant(const struct px *px)
{
    for (unsigned i = 0; i < px->arg_count; i++) {
        if (px->args[i]->kind != EXPR_CONST) {
            return false;
        }
    }
    return true;
}

static bool
is_null_constant(const struct px *px)
{
    return px->kind == EXPR_CONST && px->constant.is_null;
}

static bool
any_null(const struct px *px)
{
    for (unsigned i = 0; i < px->arg_count; i++) {
        if (is_null_constant(px->args[i])) {
            return true;
        }
    }
    return false;
}

/* Calls `func` over one row of constants. */
static enum status
call_constant(struct sql_context *cx, const struct func *func, struct px *px, struct diag *diag,
              struct value *value_out)
{
    if (func->strict && any_null(px)) {
        *value_out = (struct value){.is_null = true};
        return STATUS_OK;
    }
    struct vector *args = arena_array(cx->arena, struct vector, MAX(px->arg_count, 1U));
    for (unsigned i = 0; i < px->arg_count; i++) {
        vector_set_constant(&args[i], px->args[i]->type, &px->args[i]->constant, cx->arena);
    }
    struct func_call call = {
        .cx = cx,
        .arena = cx->arena,
        .diag = diag,
        .result_type = px->type,
        .arg_count = px->arg_count,
        .typmod = px->typmod,
        .is_ascii = px->is_ascii,
        .state_arena = cx->arena,
    };
    struct vector result;
    vector_init(&result, px->type, 1, cx->arena);
    enum status status = func_run(func, &call, args, 1, &result);
    TRY(waiter_report_work(diag));
    TRY(status);
    if (vector_is_null(&result, 0)) {
        *value_out = (struct value){.is_null = true};
    } else {
        vector_get(&result, 0, value_out);
    }
    return STATUS_OK;
}

/* Drivers send a list in the smallest type that holds its values. */
static bool
converts_elements(const struct px *cast)
{
    const struct type *from = cast->args[0]->type;
    return cast->cast.method == CAST_TEXT && cast->constancy == CONSTANCY_FULL &&
           type_is_array(from) && type_by_oid(from->oid) == from && type_is_array(cast->type) &&
           type_by_oid(cast->type->oid) == cast->type;
}

static enum status
cast_constant(struct sql_context *cx, struct px *px, struct diag *diag, struct value *value_out)
{
    const struct px *arg = px->args[0];
    *value_out = arg->constant;
    if (px->cast.method == CAST_FUNC) {
        TRY(call_constant(cx, px->cast.func, px, diag, value_out));
    } else if (converts_elements(px) && !value_out->is_null) {
        const struct value_source to = {.type = px->type, .typmod = -1};
        TRY(value_convert(cx, arg->type, &to, cx->arena, value_out, diag));
    } else if (px->cast.method != CAST_RELABEL && !converts_elements(px)) {
        return STATUS_UNSUPPORTED; /* by its text form: left to the execution */
    }
    if (px->typmod >= 0 && !value_out->is_null) {
        TRY(value_apply_typmod(px->type, px->typmod, px->cast_explicit, value_out, cx->arena,
                               diag));
    }
    return STATUS_OK;
}

/* Arrays of several dimensions are left to the execution. */
static enum status
array_constant(const struct px *px, struct arena *arena, struct value *value_out)
{
    struct array_builder builder;
    array_begin(&builder, px->type->element_type);
    for (unsigned i = 0; i < px->arg_count; i++) {
        if (px->args[i]->type == px->type || builder.bytes.size > FOLD_VALUE_BYTES_MAX) {
            array_abandon(&builder);
            return STATUS_UNSUPPORTED;
        }
        array_add(&builder, &px->args[i]->constant);
    }
    *value_out = (struct value){.bytes = array_finish(&builder, arena)};
    return STATUS_OK;
}

/* Computes it in `work`; the value is copied into the plan's memory, or refused as too large.
 */
static enum status
compute(struct sql_context *cx, struct px *px, struct arena *work, struct value *value_out)
{
    struct diag ignored;
    struct sql_context inner = *cx;
    diag_clear(&ignored);
    inner.arena = work;
    inner.diag = &ignored;
    inner.memory_limit_bytes = FOLD_WORK_BYTES_MAX;
    TRY(px->kind == EXPR_ARRAY  ? array_constant(px, work, value_out)
        : px->kind == EXPR_FUNC ? call_constant(&inner, px->func, px, &ignored, value_out)
                                : cast_constant(&inner, px, &ignored, value_out));
    if (!value_out->is_null && px->type->physical == PHYSICAL_BYTES) {
        if (value_out->bytes.size > FOLD_VALUE_BYTES_MAX) {
            return STATUS_LIMIT;
        }
        value_out->bytes = arena_copy(cx->arena, value_out->bytes);
    }
    return STATUS_OK;
}

static bool
is_foldable(const struct px *px)
{
    bool is_func = px->kind == EXPR_FUNC;
    bool is_cast = px->kind == EXPR_CAST && px->cast.method != CAST_DOMAIN;
    const struct func *func = is_func ? px->func : is_cast ? px->cast.func : NULL;
    return (is_func ? func->run != NULL : is_cast || px->kind == EXPR_ARRAY) &&
           (func == NULL || func->volatility == VOLATILITY_IMMUTABLE);
}

/* An error stays for the execution to report, if it ever gets there: CASE may never do. */
void
plan__fold(struct sql_context *cx, struct px *px)
{
    bool is_null =
        px->kind == EXPR_FUNC && px->func->strict && any_null(px) && !px->is_volatile;
    if (!is_foldable(px) || !(is_null || all_constant(px))) {
        return;
    }
    struct arena work;
    struct value value;
    arena_init(&work);
    enum status status = compute(cx, px, &work, &value);
    arena_deinit(&work);
    if (status != STATUS_OK) {
        return;
    }
    px->kind = EXPR_CONST;
    px->constant = value;
    px->arg_count = px->slot_count = 0;
    px->is_safe = true;
}

/* inquiry_fn. The detail is the operation, whose arguments are those of the expression. */
static struct finding
find_result(struct planner *pl, const struct inquiry *inquiry)
{
    const struct expr *expr = inquiry->exprs[0];
    struct px call = *(const struct px *)inquiry->detail;
    struct px *constants = arena_array(pl->cx->arena, struct px, call.arg_count);
    call.args = arena_array(pl->cx->arena, struct px *, call.arg_count);
    call.constancy = call.constancy == CONSTANCY_NONE ? CONSTANCY_NONE : CONSTANCY_FULL;
    for (unsigned i = 0; i < call.arg_count; i++) {
        constants[i] = (struct px){.kind = EXPR_CONST,
                                   .type = expr->args[i]->type,
                                   .constant = expr->args[i]->constant};
        call.args[i] = &constants[i];
    }
    plan__fold(pl->cx, &call);
    return call.kind == EXPR_CONST ? (struct finding){.is_known = true, .value = call.constant}
                                   : (struct finding){0};
}

static bool
all_known(const struct px *px)
{
    for (unsigned i = 0; i < px->arg_count; i++) {
        const struct px *arg = px->args[i];
        if (arg->kind != EXPR_CONST && (arg->kind != EXPR_PARAM || arg->of_executor)) {
            return false;
        }
    }
    return true;
}

/* The operation with the arguments of `px`, in which parts have been folded. */
static const struct expr *
with_known_args(struct arena *arena, const struct expr *expr, const struct px *px)
{
    struct expr *call = memcpy(arena_new(arena, struct expr), expr, sizeof(*expr));
    call->args = arena_array(arena, struct expr *, px->arg_count);
    for (unsigned i = 0; i < px->arg_count; i++) {
        const struct px *arg = px->args[i];
        struct expr *leaf = call->args[i] = arena_new(arena, struct expr);
        *leaf = (struct expr){.kind = arg->kind, .type = arg->type, .typmod = arg->typmod};
        if (arg->kind == EXPR_CONST) {
            leaf->constant = arg->constant;
        } else {
            leaf->param_no = arg->no + 1;
        }
    }
    return call;
}

/* A truth value or a NULL may decide what else is computed, so it becomes a constant. */
void
plan__fold_params(struct planner *pl, const struct expr *expr, struct px *px)
{
    const bool is_routine = px->user_function != NULL || !px_is_repeatable(px);
    if (pl->plan->partitions == PARTITIONS_NONE) {
        pl->plan->guesses |=
            px->kind == EXPR_FUNC && px->constancy == CONSTANCY_BY_PARAMS && !is_routine;
    }
    if (pl->plan->premises == NULL || !is_foldable(px) || !all_known(px) || all_constant(px)) {
        return;
    }
    if (is_routine) { /* it would run for each plan whose premises are checked */
        premises__give_up(pl);
        return;
    }
    const struct expr *call = with_known_args(pl->cx->arena, expr, px);
    const struct premise *premise = premises__ask(
        pl, &(struct inquiry){.find = find_result,
                              .use = px->type == TYPE_BOOL ? FINDING_DECISION : FINDING_PARAM,
                              .type = px->type,
                              .count = 1,
                              .exprs = &call,
                              .detail = px,
                              .detail_size = sizeof(*px)});
    if (premise == NULL || premise->expr == NULL) {
        return;
    }
    px->kind = premise->expr->kind;
    px->constant = premise->finding.value;
    px->no = px->kind == EXPR_PARAM ? premise->expr->param_no - 1 : 0;
    px->func = NULL;
    px->arg_count = px->slot_count = 0;
    px->is_safe = true;
}

/* The search for a NULL among choices, such as COALESCE, may cost a premise. It is made only if
 * the call has effects, or if another operand has effects or may fail. */
void
plan__fold_null(struct planner *pl, const struct expr *expr, struct px *px)
{
    const unsigned count = MIN(expr_strict_arg_count(expr), px->arg_count);
    unsigned unsafe_count = 0;
    for (unsigned i = 0; count > 0 && i < px->arg_count; i++) {
        unsafe_count += !px->args[i]->is_safe;
    }
    bool is_null = false;
    for (unsigned i = 0; !is_null && i < count; i++) {
        const struct px *arg = px->args[i];
        const bool is_settled = arg->kind == EXPR_CONST || (is_foldable(arg) && all_known(arg));
        const bool matters = px->is_volatile || (!is_settled && unsafe_count > !arg->is_safe);
        is_null = is_null_constant(arg) ||
                  (matters && plan__always_passes(pl, expr->args[i], EXPR_IS_NULL));
    }
    if (is_null) {
        *px = (struct px){.kind = EXPR_CONST,
                          .type = px->type,
                          .typmod = px->typmod,
                          .position = px->position,
                          .physical = px->physical,
                          .is_safe = true,
                          .constant.is_null = true};
    }
}

/* ---- for estimates ---- */

#define PRESENT_ARGS_MAX 3
#define PRESENT_DEPTH_MAX 6

/* Estimates are made often, so only calls that are cheap and read no table are computed. */
static bool
is_cheap_call(const struct expr *expr)
{
    bool is_time = expr->type->category == 'D' || expr->type->category == 'T';
    if (expr->kind == EXPR_CAST) {
        return is_time || (expr->type->category == 'N' && expr->args[0]->type->category == 'N');
    }
    bool is_arithmetic = type_is_integer(expr->type) && expr->kind == EXPR_FUNC &&
                         expr->op.func->volatility == VOLATILITY_IMMUTABLE &&
                         expr->arg_count > 0 && type_is_integer(expr->args[0]->type);
    return expr->kind == EXPR_FUNC && (is_time || is_arithmetic) &&
           expr->op.user_call == NULL && expr->op.func->volatility != VOLATILITY_VOLATILE &&
           expr->arg_count <= PRESENT_ARGS_MAX;
}

static bool
compute_present(struct sql_context *cx, const struct expr *expr, unsigned depth,
                struct arena *work, struct value *value_out)
{
    if (expr->kind == EXPR_CONST) {
        *value_out = expr->constant;
        return !value_out->is_null;
    }
    if (depth == PRESENT_DEPTH_MAX || !is_cheap_call(expr)) {
        return false;
    }
    struct px constants[PRESENT_ARGS_MAX], *args[PRESENT_ARGS_MAX] = {0};
    for (unsigned i = 0; i < expr->arg_count; i++) {
        constants[i] = (struct px){.kind = EXPR_CONST, .type = expr->args[i]->type};
        args[i] = &constants[i];
        if (!compute_present(cx, expr->args[i], depth + 1, work, &constants[i].constant)) {
            return false;
        }
    }
    struct px call = {
        .kind = expr->kind,
        .type = expr->type,
        .typmod = expr->typmod,
        .func = expr->op.func,
        .cast = expr->op.cast,
        .arg_count = expr->arg_count,
        .args = args,
    };
    return compute(cx, &call, work, value_out) == STATUS_OK && !value_out->is_null;
}

bool
plan__present_value(struct sql_context *cx, const struct expr *expr, struct value *value_out)
{
    struct arena work;
    arena_init(&work);
    bool is_known = compute_present(cx, expr, 0, &work, value_out);
    arena_deinit(&work);
    return is_known;
}
