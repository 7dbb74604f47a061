/* show_sublink.c: queries inside expressions as SQL text.
 *
 * The binder rewrites comparisons with a query (bind_subquery.c). They are shown as they were
 * written. Before `finalize`, a stored text has the rewritten form, as those of 0.6.0 have.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/show_internal.h"

#include <string.h>

static bool
shows_as_written(const struct shower *s)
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

/* The comparisons of the fields of a row with the columns of a query. */
struct row_test {
    struct expr *const *fields;
    unsigned count;
    const char *sign; /* NULL: it is no such test */
};

static bool
compares_with_column(const struct expr *field, unsigned no)
{
    if (field->kind != EXPR_FUNC || field->arg_count != 2) {
        return false;
    }
    const struct expr *right = show__without_implicit_casts(field->args[1]);
    return right->kind == EXPR_COLUMN && right->column.level == 0 &&
           right->column.range_no == 0 && right->column.column_no == no;
}

static enum status
find_row_test(struct shower *s, const struct query *query, struct row_test *test_out)
{
    *test_out = (struct row_test){0};
    if (!query->compares_rows || !shows_as_written(s)) {
        return STATUS_OK;
    }
    const struct expr *all = query->target_count > 0 ? query->targets[0].expr : query->where;
    if ((all->kind != EXPR_AND && all->kind != EXPR_OR) ||
        all->arg_count != query->ranges[0].column_count) {
        return STATUS_OK;
    }
    const char *wanted = all->kind == EXPR_AND ? "=" : "<>";
    for (unsigned i = 0; i < all->arg_count; i++) {
        const char *sign = NULL;
        TRY(compares_with_column(all->args[i], i) ? find_bare_sign(s, all->args[i], &sign)
                                                  : STATUS_OK);
        if (sign == NULL || strcmp(sign, wanted) != 0) {
            return STATUS_OK;
        }
    }
    *test_out = (struct row_test){all->args, all->arg_count, wanted};
    return STATUS_OK;
}

static enum status
show_fields(struct shower *s, const struct row_test *test)
{
    for (unsigned i = 0; i < test->count; i++) {
        buf_append_text(s->out, i == 0 ? "(" : ", ");
        TRY(show__item(s, test->fields[i]->args[0], true));
    }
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
    enum status status = show_fields(s, test);
    buf_printf(s->out, " %s ", words);
    around->is_wrapper = true;
    frame.is_of_row = false;
    status = status == STATUS_OK ? show__subquery(s, query->ranges[0].subquery) : status;
    s->frames = frame.outer;
    return status;
}

/* ---- all of them ---- */

/* What stands between the left operand and the query. */
static const char *
words_of(struct shower *s, const struct expr *expr, const char *sign)
{
    if (expr->kind == EXPR_SUBQUERY) {
        return sign;
    }
    const bool is_all = expr->kind == EXPR_IN_SUBQUERY && expr->op.sql_syntax;
    return !is_all && strcmp(sign, "=") == 0
               ? "IN"
               : arena_printf(s->cx->arena, "%s %s", sign, is_all ? "ALL" : "ANY");
}

static enum status
show_test(struct shower *s, const struct expr *expr, const struct row_test *row, bool is_all)
{
    if (row->sign != NULL) {
        return show_row_test(s, expr->op.subquery, row, words_of(s, expr, row->sign));
    }
    if (expr->kind == EXPR_EXISTS) {
        buf_append_text(s->out, "EXISTS ");
    } else {
        TRY(show__inside(s, expr->args[0], true, expr));
        buf_append_text(s->out, is_all ? " <> ALL " : " IN ");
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
    const bool is_in = expr->kind == EXPR_IN_SUBQUERY;
    const bool is_all = is_in && expr->op.sql_syntax && shows_as_written(s);
    const bool has_not = is_in && expr->op.negated && !is_all;
    if (has_not) {
        show__open(s);
        buf_append_text(s->out, "NOT ");
    }
    buf_append_text(s->out, "(");
    TRY(show_test(s, expr, &row, is_all));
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
    TRY(query != NULL && shows_as_written(s) ? find_bare_sign(s, expr, &sign) : STATUS_OK);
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
