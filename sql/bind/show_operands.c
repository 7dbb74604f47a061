/* show_operands.c: what follows the name of a function or an array: arguments and subscripts.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/show_internal.h"

enum status
show__arguments(struct shower *s, const struct expr *call)
{
    buf_append_text(s->out, "(");
    TRY(show__list(s, call->args, call->arg_count));
    buf_append_text(s->out, ")");
    return STATUS_OK;
}

enum status
show__subscript(struct shower *s, const struct expr *expr, bool is_slice)
{
    bool is_column =
        expr->args[0]->kind == EXPR_COLUMN || expr_calls(expr->args[0], "record_field");
    buf_append_text(s->out, is_column ? "" : "(");
    TRY(show__expr(s, expr->args[0], true));
    buf_append_text(s->out, is_column ? "" : ")");
    unsigned first = is_slice ? 2 : 1;
    for (unsigned i = first; i < expr->arg_count; i++) {
        bool opens = !is_slice || (i - first) % 2 == 0;
        bool given = !is_slice || (expr->args[1]->constant.i32 >> (i - first) & 1) != 0;
        buf_append_text(s->out, opens ? "[" : ":");
        if (given) {
            TRY(show__expr(s, expr->args[i], false));
        }
        buf_append_text(s->out, opens && is_slice ? "" : "]");
    }
    return STATUS_OK;
}
