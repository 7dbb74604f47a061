/* eval.c: scalars over batches: columns, parameters, functions, casts.
 *
 * NULL first: a strict function never sees a row with a NULL argument; it is marked in the
 * result beforehand. What is the same for all rows is computed once (a constant vector).
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/rows/change.h"
#include "sql/exec/exec_internal.h"
#include "sql/func/func_session.h"
#include "sql/func/text/byte_calls.h"
#include "sql/func/value_text.h"

/* NULL in any argument is NULL in the result. True: in all rows. */
static bool
mark_strict_nulls(const struct vector *args, unsigned arg_count, unsigned count,
                  struct arena *arena, struct vector *out)
{
    for (unsigned a = 0; a < arg_count; a++) {
        if (args[a].nulls == NULL) {
            continue;
        }
        if (args[a].is_constant) {
            if (args[a].nulls[0]) {
                return true;
            }
            continue;
        }
        bool *nulls = vector_nulls(out, count, arena);
        for (unsigned i = 0; i < count; i++) {
            nulls[i] = nulls[i] || args[a].nulls[i];
        }
    }
    return false;
}

static void
set_null_constant(struct vector *out, const struct type *type, struct arena *arena)
{
    vector_set_constant(out, type, &(struct value){.is_null = true}, arena);
}

static bool
all_constant(const struct vector *args, unsigned arg_count)
{
    for (unsigned i = 0; i < arg_count; i++) {
        if (!args[i].is_constant) {
            return false;
        }
    }
    return true;
}

/* After a row that may be large: a batch has a thousand of them. */
static enum status
check_row(const struct execution *ex, const struct arena *arena, size_t bytes)
{
    if (UNLIKELY(waiter_work(1 + bytes / 4))) {
        return waiter_report_work(ex->cx->diag);
    }
    uint64_t limit = ex->cx->memory_limit_bytes;
    return limit != 0 && arena->used_bytes > limit ? sql_out_of_memory(ex->cx) : STATUS_OK;
}

static void
note_unrepeatable(struct sql_context *cx)
{
    if (cx->session_hooks != NULL && cx->session_hooks->note_unrepeatable != NULL) {
        cx->session_hooks->note_unrepeatable(cx);
    }
}

static void
note_effect(struct sql_context *cx)
{
    if (cx->session_hooks != NULL && cx->session_hooks->note_effect != NULL) {
        cx->session_hooks->note_effect(cx);
    }
}

enum status
px__run(struct execution *ex, const struct px *px, const struct func *func,
        const struct vector *args, unsigned arg_count, unsigned rows, struct arena *arena,
        struct vector *out)
{
    const struct type *type = out->type;
    struct func_call call = {
        .cx = ex->cx,
        .arena = arena,
        .diag = ex->cx->diag,
        .result_type = type,
        .arg_count = arg_count,
        .typmod = px->kind == EXPR_CAST ? px->typmod : -1,
        .is_ascii = px->is_ascii,
        .callee = px->user_function,
        .aggregate = px->aggregate,
        .state = ex->func_states[px->state_no],
        .state_arena = &ex->run_arena,
    };
    enum status status = func_run(func, &call, args, rows, out);
    /* A call that has failed may be repeated, and its state may be half built. */
    ex->func_states[px->state_no] = status == STATUS_OK ? call.state : NULL;
    TRY(check_row(ex, arena, 0)); /* whatever the function says: it may have given up */
    out->type = type;
    return status;
}

enum status
px__call(struct execution *ex, const struct px *px, const struct func *func,
         const struct type *type, const struct vector *args, unsigned arg_count, unsigned count,
         struct arena *arena, struct vector *out)
{
    bool once = func->volatility != VOLATILITY_VOLATILE && all_constant(args, arg_count);
    unsigned rows = once ? 1 : count;
    vector_init(out, type, rows, arena);
    if (func->strict && mark_strict_nulls(args, arg_count, rows, arena, out)) {
        set_null_constant(out, type, arena);
        return STATUS_OK;
    }
    if (func->volatility == VOLATILITY_VOLATILE && (func->flags & FUNC_REPEATS) == 0) {
        note_unrepeatable(ex->cx);
    }
    if (UNLIKELY(func_needs_primary(func))) {
        note_effect(ex->cx);
    }
    TRY(px__run(ex, px, func, args, arg_count, rows, arena, out));
    out->is_constant = once;
    return STATUS_OK;
}

struct batch
px__widen_input(const struct px *px, const struct batch *in, struct arena *arena)
{
    struct batch wider = *in;
    const unsigned kept = MIN(in->column_count, px->operand_slot);
    wider.column_count = px->operand_slot + 1;
    wider.columns = arena_array(arena, struct vector, wider.column_count);
    if (kept > 0) {
        memcpy(wider.columns, in->columns, kept * sizeof(*wider.columns));
    }
    return wider;
}

/* An assignment whose value reads the old part: see plan/old_part.c. */
static enum status
eval_assignment(struct execution *ex, const struct px *px, const struct batch *in,
                struct arena *arena, struct vector *out)
{
    const struct px *old = px->old_part;
    const unsigned count = px->arg_count,
                   value_no = func_nth_argument(px->func, count, count - 1);
    struct vector *args = arena_array(arena, struct vector, count);
    for (unsigned i = 0; i + 1 < count; i++) {
        const unsigned no = func_nth_argument(px->func, count, i);
        TRY(px__eval(ex, px->args[no], in, arena, &args[no]));
    }
    struct batch wider = px__widen_input(px, in, arena);
    struct vector *slot = &wider.columns[px->operand_slot];
    *slot = args[0];
    if (old != px->args[0]) {
        args[1] = args[0]; /* the place of the value is still free */
        TRY(px__call(ex, old, old->func, old->type, &args[1], count - 1, in->row_count, arena,
                     slot));
    }
    TRY(px__eval(ex, px->args[value_no], &wider, arena, &args[value_no]));
    return px__call(ex, px, px->func, px->type, args, count, in->row_count, arena, out);
}

/* Has the selected attribute been dropped since the query began? */
static enum status
is_attribute_gone(struct execution *ex, const struct px *px, bool *is_out)
{
    const struct type *old = px->args[0]->type, *now = old;
    const unsigned attribute_no = old->fields[px->args[1]->constant.i32].attribute_no;
    TRY(type_as_present(ex->cx, &now));
    *is_out = true;
    for (unsigned i = 0; i < now->field_count; i++) {
        *is_out &= now->fields[i].attribute_no != attribute_no;
    }
    return STATUS_OK;
}

/* The two arguments of a call that `compares_sizes`. */
static enum status
eval_compared(struct execution *ex, const struct px *px, const struct batch *in,
              struct arena *arena, struct vector *args)
{
    struct object_id tables[2];
    for (unsigned i = 0; i < ARRAY_SIZE(tables); i++) {
        const struct px *arg = px_without_relabels(px->args[i]);
        tables[i] = arg->late_table;
        if (tables[i].v == 0) {
            TRY(px__eval(ex, px->args[i], in, arena, &args[i]));
        } else {
            args[i] = in->columns[arg->no];
            args[i].type = px->args[i]->type;
        }
    }
    for (unsigned i = 0; i < ARRAY_SIZE(tables); i++) {
        TRY(tables[i].v == 0 ? STATUS_OK
                             : late__load_equally_long(ex, tables[i], &args[1 - i],
                                                       in->row_count, arena, &args[i]));
    }
    return STATUS_OK;
}

static enum status
eval_func(struct execution *ex, const struct px *px, const struct batch *in,
          struct arena *arena, struct vector *out)
{
    struct vector few[FUNC_ARGS_DECLARED_MAX];
    struct vector *args = px->arg_count <= ARRAY_SIZE(few)
                              ? few
                              : arena_array(arena, struct vector, px->arg_count);
    TRY(px->compares_sizes ? eval_compared(ex, px, in, arena, args) : STATUS_OK);
    for (unsigned i = 0; !px->compares_sizes && i < px->arg_count; i++) {
        const unsigned no = func_nth_argument(px->func, px->arg_count, i);
        TRY(px__eval(ex, px->args[no], in, arena, &args[no]));
    }
    if (UNLIKELY(px->func->run == NULL)) {
        return diag_fail(ex->cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "function %s is not supported here", px->func->name);
    }
    if (UNLIKELY(ex->cx->present != NULL) && px_selects_attribute(px) &&
        catalog_is_heard(ex->cx->present)) {
        bool is_gone;
        TRY(is_attribute_gone(ex, px, &is_gone));
        if (is_gone) {
            vector_set_constant(out, px->type, &(struct value){.is_null = true}, arena);
            return STATUS_OK;
        }
    }
    if (px->counts_bytes) {
        late__keep_sizes(in->row_count, arena, &args[0]);
    }
    return px__call(ex, px, px->func, px->type, args, px->arg_count, in->row_count, arena, out);
}

static enum status
apply_typmod(struct execution *ex, const struct px *px, unsigned count, struct arena *arena,
             struct vector *out)
{
    if (px->typmod < 0) {
        return STATUS_OK;
    }
    unsigned rows = out->is_constant ? 1 : count;
    struct vector source = *out;
    vector_init(out, px->type, rows, arena);
    out->is_constant = source.is_constant;
    for (unsigned i = 0; i < rows; i++) {
        struct value value;
        vector_get(&source, i, &value);
        if (!value.is_null) {
            TRY(value_apply_typmod(px->type, px->typmod, px->cast_explicit, &value, arena,
                                   ex->cx->diag));
            TRY(check_row(ex, arena, 0));
        } else {
            vector_nulls(out, rows, arena);
        }
        vector_set(out, i, &value);
    }
    return STATUS_OK;
}

/* Through the text form. */
static enum status
cast_by_text(struct execution *ex, const struct px *px, const struct vector *from,
             unsigned count, struct arena *arena, struct vector *out)
{
    unsigned rows = from->is_constant ? 1 : count;
    bool is_bytes = px->type->physical == PHYSICAL_BYTES;
    vector_init(out, px->type, rows, arena);
    out->is_constant = from->is_constant;
    for (unsigned i = 0; i < rows; i++) {
        struct value value;
        vector_get(from, i, &value);
        if (value.is_null) {
            vector_nulls(out, rows, arena);
        } else {
            const struct value_source source = {.type = px->type,
                                                .typmod = px->cast_explicit ? -1 : px->typmod};
            TRY(value_convert(ex->cx, from->type, &source, arena, &value, ex->cx->diag));
            TRY(check_row(ex, arena, is_bytes ? value.bytes.size : 0));
        }
        vector_set(out, i, &value);
    }
    return STATUS_OK;
}

static enum status
eval_cast(struct execution *ex, const struct px *px, const struct batch *in,
          struct arena *arena, struct vector *out)
{
    struct vector from;
    TRY(px__eval(ex, px->args[0], in, arena, &from));
    switch (px->cast.method) {
    case CAST_RELABEL:
        *out = from;
        out->type = px->type;
        break;
    case CAST_FUNC:
        TRY(px__call(ex, px, px->cast.func, px->type, &from, 1, in->row_count, arena, out));
        break;
    case CAST_DOMAIN:
        TRY(px__check_domain(ex, px, &from, in->row_count, arena));
        *out = from;
        out->type = px->type;
        break;
    case CAST_TEXT:
        TRY(cast_by_text(ex, px, &from, in->row_count, arena, out));
        break;
    case CAST_NONE:
        if (type_is_composite(px->type)) { /* see bind__row_to_above() */
            return diag_fail(ex->cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                             "could not convert row type");
        }
        return diag_fail(ex->cx->diag, STATUS_INVALID, SQLSTATE_CANNOT_COERCE,
                         "cannot cast type %s to %s", from.type->sql_name, px->type->sql_name);
    }
    return apply_typmod(ex, px, in->row_count, arena, out);
}

static enum status
eval_param(struct execution *ex, const struct px *px, struct arena *arena, struct vector *out)
{
    if (px->of_executor) {
        *out = vector__borrow(px->type, &ex->params[px->no]);
        return STATUS_OK;
    }
    if (px->no >= ex->cx->param_count) {
        return diag_fail(ex->cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_PARAMETER,
                         "there is no parameter $%u", px->no + 1);
    }
    struct value *copy = arena_new(arena, struct value);
    *copy = ex->cx->params[px->no];
    *out = vector__borrow(px->type, copy);
    return STATUS_OK;
}

static enum status
eval_constant(const struct px *px, struct arena *arena, struct vector *out)
{
    struct value *copy = arena_alloc(arena, sizeof(*copy)); /* the plan is shared: no writes */
    *copy = px->constant;
    *out = vector__borrow(px->type, copy);
    return STATUS_OK;
}

static enum status
eval_operation(struct execution *ex, const struct px *px, const struct batch *in,
               struct arena *arena, struct vector *out)
{
    switch (px->kind) {
    case EXPR_FUNC:
        return UNLIKELY(px->old_part != NULL) ? eval_assignment(ex, px, in, arena, out)
                                              : eval_func(ex, px, in, arena, out);
    case EXPR_CAST:
        return eval_cast(ex, px, in, arena, out);
    case EXPR_SUBQUERY:
    case EXPR_EXISTS:
    case EXPR_IN_SUBQUERY:
    case EXPR_ARRAY_SUBQUERY:
        return px__eval_subplan(ex, px, in, arena, out);
    case EXPR_IN_LIST:
    case EXPR_ANY_ARRAY:
    case EXPR_ARRAY:
        return px__eval_list(ex, px, in, arena, out);
    default:
        return px__eval_logic(ex, px, in, arena, out);
    }
}

enum status
px__eval(struct execution *ex, const struct px *px, const struct batch *in, struct arena *arena,
         struct vector *out)
{
    switch (px->kind) {
    case EXPR_COLUMN:
        ASSERT(px->no < in->column_count);
        *out = in->columns[px->no];
        return LIKELY(px->late_table.v == 0)
                   ? STATUS_OK
                   : late__load(ex, px->late_table, in->row_count, arena, out);
    case EXPR_CONST:
        return eval_constant(px, arena, out);
    case EXPR_PARAM:
        return eval_param(ex, px, arena, out);
    default:
        TRY(thread_check_stack(ex->cx->diag));
        return px__note_outcome(ex, px, eval_operation(ex, px, in, arena, out));
    }
}

enum status
px__eval_rows(struct execution *ex, const struct px *px, const struct batch *in,
              const uint16_t *rows, unsigned count, struct arena *arena, struct vector *out)
{
    if (count == in->row_count) {
        return px__eval(ex, px, in, arena, out);
    }
    struct batch part;
    static const unsigned no_slots[1];
    batch__gather(&part, in, rows, count, px->slots == NULL ? no_slots : px->slots,
                  px->slot_count, arena);
    return px__eval(ex, px, &part, arena, out);
}

enum status
px__value(struct execution *ex, const struct px *px, struct arena *arena,
          struct value *value_out)
{
    if (px->kind == EXPR_CONST) {
        *value_out = px->constant;
        return STATUS_OK;
    }
    struct batch one = {.row_count = 1};
    struct vector result;
    TRY(px__eval(ex, px, &one, arena, &result));
    vector_get(&result, 0, value_out);
    return STATUS_OK;
}
