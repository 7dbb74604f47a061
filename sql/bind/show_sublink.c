/* show_sublink.c: queries inside expressions, and comparisons of rows, as SQL text.
 *
 * The binder rewrites comparisons with a query (bind_subquery.c). They are shown as they were
 * written. Before `finalize`, a stored text has the rewritten form, as those of 0.6.0 have.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/show_internal.h"

#include <string.h>

bool
show__is_as_written(const struct shower *s)
{
    return s->form != EXPR_TEXT_STORED || show__is_finalized(s);
}

/* NULL: the operator is not built in, or would need its schema. */
static enum status
find_bare_sign(struct shower *s, const struct expr *expr, const char **sign_out)
{
    const bool is_built_in = expr->op.user_call == NULL && expr->op.user_operator == NULL &&
                             expr->op.func->origin == NULL;
    const char *bare = is_built_in ? func_operator_sign(expr->op.func) : NULL, *sign = bare;
    TRY(bare == NULL ? STATUS_OK : show__qualify_sign(s, expr, &sign));
    *sign_out = sign == bare ? bare : NULL;
    return STATUS_OK;
}

/* ---- rows ---- */

/* A comparison of two rows, by the comparisons of their fields. */
struct row_test {
    struct expr *const *fields;
    unsigned count;
    const char *sign; /* NULL: it is no such test */
};

static bool
is_order_step(const struct expr *expr)
{
    return expr->kind == EXPR_CASE && expr->op.sql_syntax;
}

/* (a, b) <= (c, d) is CASE WHEN a = c THEN b <= d ELSE a < c END. */
static struct row_test
ordered_fields(struct arena *arena, const struct expr *order)
{
    unsigned count = 1;
    for (const struct expr *step = order; is_order_step(step); step = step->args[1]) {
        count++;
    }
    struct expr **fields = arena_array(arena, struct expr *, count);
    for (unsigned i = 0; i + 1 < count; i++, order = order->args[1]) {
        fields[i] = order->args[2];
        fields[i + 1] = order->args[1];
    }
    return (struct row_test){.fields = fields, .count = count};
}

/* `all` has to be the binder's form of a comparison of rows. */
static enum status
find_fields(struct shower *s, const struct expr *all, struct row_test *test_out)
{
    const bool is_list = all->kind == EXPR_AND || all->kind == EXPR_OR;
    *test_out = is_list ? (struct row_test){.fields = all->args, .count = all->arg_count}
                : is_order_step(all) ? ordered_fields(s->cx->arena, all)
                                     : (struct row_test){0};
    for (unsigned i = 0; i < test_out->count; i++) {
        const struct expr *field = test_out->fields[i];
        test_out->sign = NULL;
        TRY(field->kind == EXPR_FUNC && field->arg_count == 2
                ? find_bare_sign(s, field, &test_out->sign)
                : STATUS_OK);
        if (test_out->sign == NULL) {
            break;
        }
    }
    return STATUS_OK;
}

static bool
compares_with_columns(const struct row_test *test, const struct range *range)
{
    for (unsigned i = 0; i < test->count; i++) {
        const struct expr *right = show__without_implicit_casts(test->fields[i]->args[1]);
        if (right->kind != EXPR_COLUMN || right->column.level != 0 ||
            right->column.range_no != 0 || right->column.column_no != i) {
            return false;
        }
    }
    return test->count == range->column_count;
}

static enum status
find_row_test(struct shower *s, const struct query *query, struct row_test *test_out)
{
    *test_out = (struct row_test){0};
    if (!query->compares_rows || !show__is_as_written(s)) {
        return STATUS_OK;
    }
    TRY(find_fields(s, query->target_count > 0 ? query->targets[0].expr : query->where,
                    test_out));
    if (test_out->sign != NULL && !compares_with_columns(test_out, &query->ranges[0])) {
        test_out->sign = NULL;
    }
    return STATUS_OK;
}

static enum status
show_fields(struct shower *s, const struct row_test *test, unsigned side)
{
    for (unsigned i = 0; i < test->count; i++) {
        buf_append_text(s->out, i == 0 ? "(" : ", ");
        TRY(show__item(s, test->fields[i]->args[side], true));
    }
    buf_append_text(s->out, ")");
    return STATUS_OK;
}

/* A text that is compared keeps the CASE, which is all that release 0.6.0 has stored. */
enum status
show__ordered_rows(struct shower *s, const struct expr *expr, bool *is_shown_out)
{
    struct row_test test = {0};
    TRY(!s->cx->shows_as_0_6_0 && show__is_as_written(s) ? find_fields(s, expr, &test)
                                                         : STATUS_OK);
    *is_shown_out = test.sign != NULL;
    if (test.sign == NULL) {
        return STATUS_OK;
    }
    buf_append_text(s->out, "(ROW");
    TRY(show_fields(s, &test, 0));
    buf_printf(s->out, " %s ROW", test.sign);
    TRY(show_fields(s, &test, 1));
    buf_append_text(s->out, ")");
    return STATUS_OK;
}

/* The binder reads the row inside `query`, and the written query before it makes `query`. So
 * that is a level of a stored text only for the row. */
static enum status
show_row_test(struct shower *s, const struct query *query, const struct row_test *test,
              const char *words)
{
    struct query *around = arena_new(s->cx->arena, struct query);
    struct show_frame frame = {.outer = s->frames, .query = around, .is_of_row = true};
    *around = *query;
    show__name_ranges(s, &frame);
    s->frames = &frame;
    enum status status = show_fields(s, test, 0);
    buf_printf(s->out, " %s ", words);
    around->is_wrapper = true;
    frame.is_of_row = false;
    status = status == STATUS_OK ? show__subquery(s, query->ranges[0].subquery) : status;
    s->frames = frame.outer;
    return status;
}

/* ---- all of them ---- */

static bool
is_shown_with_all(const struct shower *s, const struct expr *expr)
{
    return expr->kind == EXPR_IN_SUBQUERY && expr->op.sql_syntax && show__is_as_written(s);
}

/* What stands between the left operand and the query. */
static const char *
words_of(struct shower *s, const struct expr *expr, const char *sign)
{
    if (expr->kind == EXPR_SUBQUERY) {
        return sign;
    }
    const bool is_all = is_shown_with_all(s, expr);
    return !is_all && strcmp(sign, "=") == 0
               ? "IN"
               : arena_printf(s->cx->arena, "%s %s", sign, is_all ? "ALL" : "ANY");
}

static enum status
show_test(struct shower *s, const struct expr *expr, const struct row_test *row)
{
    if (row->sign != NULL) {
        return show_row_test(s, expr->op.subquery, row, words_of(s, expr, row->sign));
    }
    if (expr->kind == EXPR_EXISTS) {
        buf_append_text(s->out, "EXISTS ");
    } else {
        const char *sign = is_shown_with_all(s, expr) ? "<>" : "=";
        const bool is_of_extension = expr->op.func->origin != NULL;
        TRY(show__inside(s, expr->args[0], true, expr));
        TRY(is_of_extension && s->form != EXPR_TEXT_STORED ? show__qualify_sign(s, expr, &sign)
                                                           : STATUS_OK);
        buf_printf(s->out, " %s ", words_of(s, expr, sign));
    }
    return show__subquery(s, expr->op.subquery);
}

/* NOT IN is a NOT around it, as PostgreSQL reads it. */
enum status
show__sublink(struct shower *s, const struct expr *expr)
{
    struct row_test row;
    TRY(find_row_test(s, expr->op.subquery, &row));
    if (row.sign == NULL &&
        (expr->kind == EXPR_SUBQUERY || expr->kind == EXPR_ARRAY_SUBQUERY)) {
        buf_append_text(s->out, expr->kind == EXPR_SUBQUERY ? "" : "ARRAY");
        return show__subquery(s, expr->op.subquery);
    }
    const bool has_not =
        expr->kind == EXPR_IN_SUBQUERY && expr->op.negated && !is_shown_with_all(s, expr);
    if (has_not) {
        show__open(s);
        buf_append_text(s->out, "NOT ");
    }
    buf_append_text(s->out, "(");
    TRY(show_test(s, expr, &row));
    buf_append_text(s->out, ")");
    if (has_not) {
        show__close(s);
    }
    return STATUS_OK;
}

const struct query *
show__quantified_query(const struct expr *expr)
{
    const struct expr *array = show__without_implicit_casts(expr->args[1]);
    return array->kind == EXPR_ARRAY_SUBQUERY && array->op.sql_syntax ? array->op.subquery
                                                                      : NULL;
}

enum status
show__quantified(struct shower *s, const struct expr *expr)
{
    const struct query *query = show__quantified_query(expr);
    const char *sign = NULL;
    TRY(query != NULL && show__is_as_written(s) ? find_bare_sign(s, expr, &sign) : STATUS_OK);
    if (sign == NULL) {
        return show__any_array(s, expr);
    }
    buf_append_text(s->out, "(");
    TRY(show__inside(s, expr->args[0], true, expr));
    buf_printf(s->out, " %s %s ", sign, expr->op.negated ? "ALL" : "ANY");
    TRY(show__subquery(s, query));
    buf_append_text(s->out, ")");
    return STATUS_OK;
}
