/* explain_scalar.c: scalars of a plan as text. A slot is traced down to the operator that fills
 * it; the scalar then becomes an expression again, which sql/bind/show.h writes.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/wait.h"
#include "sql/bind/show.h"
#include "sql/func/user_function.h"
#include "sql/plan/explain_internal.h"

#define TEXT_STEPS 64 /* of waiter_work(), for one piece of text */

bool
explain__proceed(struct explainer *e, size_t bytes)
{
    uint64_t limit = e->cx->memory_limit_bytes;
    e->text_bytes += bytes;
    if (e->status != STATUS_OK) {
        return false;
    }
    if (limit != 0 && e->text_bytes + e->cx->arena->used_bytes + e->out->text.size > limit) {
        e->status = sql_out_of_memory(e->cx);
    } else {
        e->status = waiter_work(TEXT_STEPS) ? waiter_report_work(e->cx->diag)
                                            : thread_check_stack(e->cx->diag);
    }
    return e->status == STATUS_OK;
}

static const char *
take_text(struct explainer *e, struct buf *text)
{
    const char *kept =
        text->size == 0 ? "" : arena_strndup(e->cx->arena, text->data, text->size);
    buf_deinit(text);
    return kept;
}

const char *
explain__name(struct explainer *e, const char *name)
{
    struct buf text = BUF_EMPTY;
    catalog_quote_identifier(name, &text);
    return take_text(e, &text);
}

const char *
explain__join(struct explainer *e, const char *const *texts, unsigned count,
              const char *separator)
{
    struct buf text = BUF_EMPTY;
    for (unsigned i = 0; i < count; i++) {
        buf_printf(&text, "%s%s", i == 0 ? "" : separator, texts[i]);
    }
    return take_text(e, &text);
}

const char *
explain__order(struct explainer *e, const char *key, bool descending, bool nulls_first)
{
    return arena_printf(e->cx->arena, "%s%s%s", key, descending ? " DESC" : "",
                        descending == nulls_first ? ""
                        : nulls_first             ? " NULLS FIRST"
                                                  : " NULLS LAST");
}

const char *
explain__alias(const struct plan_node *node)
{
    return node->range == NULL ? NULL : node->range->alias;
}

const char *
explain__column(struct explainer *e, const char *alias, const char *name, bool qualified)
{
    name = explain__name(e, name);
    return qualified && alias != NULL
               ? arena_printf(e->cx->arena, "%s.%s", explain__name(e, alias), name)
               : name;
}

/* ---- columns of operators ---- */
static const char *
call_text(struct explainer *e, const char *name, struct px *const *args, unsigned count,
          const struct explain_row *row)
{
    const char **texts = arena_array(e->cx->arena, const char *, count + 1);
    for (unsigned i = 0; i < count; i++) {
        texts[i] = explain__scalar(e, args[i], row);
    }
    return arena_printf(e->cx->arena, "%s%s", name,
                        count == 0 ? "*" : explain__join(e, texts, count, ", "));
}

static const char *
aggregate_output(struct explainer *e, const struct plan_node *node, unsigned slot,
                 const struct explain_row *row)
{
    struct arena *arena = e->cx->arena;
    if (slot < node->aggregate.group_count) {
        return explain__scalar(e, node->aggregate.groups[slot], row);
    }
    const struct plan_aggregate *call =
        &node->aggregate.aggregates[slot - node->aggregate.group_count];
    if (call->aggregate == NULL) {
        return "GROUPING(?)";
    }
    const char *text =
        arena_printf(arena, "%s(%s", call->aggregate->name, call->distinct ? "DISTINCT " : "");
    text = call_text(e, text, call->args, call->arg_count - call->order_only_count, row);
    return call->filter == NULL ? arena_printf(arena, "%s)", text)
                                : arena_printf(arena, "%s) FILTER (WHERE %s)", text,
                                               explain__scalar(e, call->filter, row));
}

static const char *
window_output(struct explainer *e, const struct plan_node *node, unsigned call_no,
              const struct explain_row *row)
{
    const struct plan_window_call *call = &node->window->calls[call_no];
    unsigned input_count = node->left->column_count;
    const char **args = arena_array(e->cx->arena, const char *, call->arg_count + 1);
    for (unsigned i = 0; i < call->arg_count; i++) {
        args[i] =
            call->args[i] < input_count
                ? explain__output(e, node->left, call->args[i], row->qualified)
                : explain__scalar(e, node->window->values[call->args[i] - input_count], row);
    }
    return arena_printf(e->cx->arena, "%s(%s) OVER (?)",
                        call->func != NULL ? call->func->name : call->aggregate->name,
                        call->func == NULL && call->arg_count == 0
                            ? "*"
                            : explain__join(e, args, call->arg_count, ", "));
}

static const char *
set_call_output(struct explainer *e, const struct plan_node *node, unsigned column_no,
                const struct explain_row *row)
{
    const struct plan_set_call *call = node->sets.calls;
    for (; column_no >= call->column_count; call++) {
        column_no -= call->column_count;
    }
    if (call->function == NULL) {
        return explain__scalar(e, call->scalar, row);
    }
    if (call->function == &user_function_rows) {
        return explain__scalar(e, call->args[0], row);
    }
    return arena_printf(e->cx->arena, "%s(%s)", call->function->func.name,
                        call_text(e, "", call->args, call->arg_count, row));
}

static const char *
range_output(struct explainer *e, const struct plan_node *node, unsigned column_no,
             bool qualified)
{
    const struct range *range = node->range;
    const char *name =
        column_no == COLUMN_NO_ROW_ID  ? "row_id"
        : column_no == COLUMN_NO_TUPLE ? "stored_row"
        : range != NULL && (column_no < range->column_count || column_is_system(column_no))
            ? range_column(range, column_no)->name
            : "?column?";
    return explain__column(e, explain__alias(node), name, qualified);
}

static const char *
slot_text(struct explainer *e, const struct explain_row *row, unsigned slot)
{
    const struct plan_node *sides[] = {row->left, row->right};
    if (row->table != NULL && slot < row->table->column_count) {
        return explain__column(e, row->table->name, row->table->columns[slot].name,
                               row->qualified);
    }
    if (row->system_of != NULL && row->table != NULL) {
        return range_column(row->system_of,
                            COLUMN_NO_PARTITION + slot - row->table->column_count)
            ->name;
    }
    for (unsigned i = 0; i < 2 && sides[i] != NULL; i++) {
        if (slot < sides[i]->column_count) {
            return explain__output(e, sides[i], slot, row->qualified);
        }
        slot -= sides[i]->column_count;
    }
    return row->rest != NULL ? row->rest : "?";
}

const char *
explain__output(struct explainer *e, const struct plan_node *node, unsigned slot,
                bool qualified)
{
    struct explain_row row = {.left = node->left, .right = node->right, .qualified = qualified};
    if (!explain__proceed(e, 0)) {
        return "";
    }
    switch (node->kind) {
    case PLAN_SEQ_SCAN:
    case PLAN_INDEX_SCAN:
    case PLAN_GIN_FETCH:
    case PLAN_TID_SCAN:
    case PLAN_CURSOR_ROW:
    case PLAN_APPEND:
    case PLAN_VIEW_SCAN:
        return range_output(e, node, node->scan.columns[slot].column_no, qualified);
    case PLAN_LOCK_ROWS:
        return slot < node->left->column_count
                   ? slot_text(e, &row, slot)
                   : explain__scalar(e, node->lock.targets[slot - node->left->column_count],
                                     &row);
    case PLAN_FUNCTION_SCAN:
        return range_output(
            e, node, node->sets.of_view != NULL ? node->sets.of_view[slot].column_no : slot,
            qualified);
    case PLAN_VALUES_SCAN:
    case PLAN_WITH_SCAN:
    case PLAN_WORKING_SCAN:
        return range_output(e, node, slot, qualified);
    case PLAN_PROJECT:
        return explain__scalar(e, node->project.targets[slot], &row);
    case PLAN_AGGREGATE:
        return aggregate_output(e, node, slot, &row);
    case PLAN_WINDOW: {
        unsigned first_call = node->column_count - node->window->call_count;
        return slot < first_call ? slot_text(e, &row, slot)
                                 : window_output(e, node, slot - first_call, &row);
    }
    case PLAN_PROJECT_SET:
        return slot < node->left->column_count
                   ? slot_text(e, &row, slot)
                   : set_call_output(e, node, slot - node->left->column_count, &row);
    case PLAN_INSERT:
        row.table = node->modify.table;
        row.system_of = node->range;
        /* fall through */
    case PLAN_UPDATE:
    case PLAN_DELETE:
        return explain__scalar(e, node->modify.returning[slot], &row);
    default:
        return slot_text(e, &row, slot);
    }
}

/* ---- scalars ---- */
/* NULL: the scalar is an operation or a constant. */
static const char *
leaf_text(struct explainer *e, const struct px *px, const struct explain_row *row)
{
    struct arena *arena = e->cx->arena;
    if (px->kind == EXPR_COLUMN) {
        return slot_text(e, row, px->no);
    }
    if (px->kind == EXPR_PARAM) {
        return !px->of_executor            ? arena_printf(arena, "$%u", px->no + 1)
               : e->params[px->no] != NULL ? e->params[px->no]
                                           : "?";
    }
    if (px->subplan == NULL) {
        return NULL;
    }
    const struct subplan *subplan = px->subplan;
    const char *text =
        subplan->is_constant && px->kind != EXPR_IN_SUBQUERY
            ? arena_printf(arena, "$%u", subplan->no)
            : arena_printf(arena, "(%sSubPlan %u)",
                           subplan->is_reusable && px->kind == EXPR_IN_SUBQUERY ? "hashed "
                                                                                : "",
                           subplan->no + 1);
    return px->negated ? arena_printf(arena, "(NOT %s)", text) : text;
}

static struct expr *
to_expr(struct explainer *e, const struct px *px, const struct explain_row *row)
{
    struct expr *expr = arena_new(e->cx->arena, struct expr);
    const char *text = explain__proceed(e, 0) ? leaf_text(e, px, row) : "";
    *expr = (struct expr){.kind = px->kind, .type = px->type, .typmod = px->typmod};
    if (text != NULL) {
        expr->kind = EXPR_FUNC; /* shown by its words, as CURRENT_DATE is */
        expr->op.words = explain__proceed(e, strlen(text)) ? text : "";
        return expr;
    }
    if (px->kind == EXPR_CONST) {
        expr->constant = px->constant;
        return expr;
    }
    struct explain_row inner = *row;
    expr->op.func = px->func;
    expr->op.cast = px->cast;
    expr->op.cast_explicit = px->cast_explicit;
    expr->op.negated = px->negated;
    expr->op.list_type = px->kind == EXPR_IN_LIST ? px->args[1]->type : NULL;
    expr->arg_count = px->arg_count;
    if (px->has_operand) {
        inner.rest = explain__scalar(e, px->args[--expr->arg_count], row);
    }
    expr->args = arena_array(e->cx->arena, struct expr *, expr->arg_count + 1);
    for (unsigned i = 0; i < expr->arg_count; i++) {
        const bool reads_part =
            px->old_part != NULL &&
            i == func_nth_argument(px->func, px->arg_count, px->arg_count - 1);
        if (px->old_part != NULL) {
            inner.rest = reads_part ? explain__scalar(e, px->old_part, row) : row->rest;
        }
        expr->args[i] = to_expr(e, px->args[i], &inner);
    }
    return expr;
}

const char *
explain__scalar(struct explainer *e, const struct px *px, const struct explain_row *row)
{
    const struct expr *expr = to_expr(e, px, row);
    struct buf text = BUF_EMPTY;
    bool shown;
    if (e->status == STATUS_OK) {
        e->status = expr_show(e->cx, expr, EXPR_TEXT_LINE, NULL, &text, &shown);
    }
    return take_text(e, &text);
}
