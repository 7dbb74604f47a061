/* show_sql_form.c: shows the calls that SQL's grammar writes with key words, such as EXTRACT.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/show_internal.h"

/* Functions with a form of their own in the grammar: words between the arguments, which are in
 * the order `order`. */
static const struct sql_form {
    const char *name, *begin, *words[3], *end;
    unsigned char order[4];
} sql_forms[] = {
    {"timezone", "(", {" AT TIME ZONE "}, ")", {1, 0}},
    {"position", "POSITION((", {") IN ("}, "))", {1, 0}},
    {"substring", "SUBSTRING(", {" FROM ", " FOR "}, ")", {0, 1, 2}},
    {"overlaps", "((", {", ", ") OVERLAPS (", ", "}, "))", {0, 1, 2, 3}},
    {"overlay", "OVERLAY(", {" PLACING ", " FROM ", " FOR "}, ")", {0, 1, 2, 3}},
    {"overlaps", "((", {", ", ") OVERLAPS (", ", "}, "))", {0, 1, 2, 3}},
    {"btrim", "TRIM(BOTH ", {" FROM "}, ")", {1, 0}},
    {"ltrim", "TRIM(LEADING ", {" FROM "}, ")", {1, 0}},
    {"rtrim", "TRIM(TRAILING ", {" FROM "}, ")", {1, 0}},
};

/* The field of EXTRACT may be any string. Only a word may go without quotes. The parser folds
 * capitals, so they keep their quotes in a text that has to give the same expression again. */
static void
append_field(const struct shower *s, struct slice field)
{
    const bool may_fold = s->form != EXPR_TEXT_STORED && !s->cx->shows_for_parser;
    bool is_word = field.size > 0;
    for (size_t i = 0; i < field.size; i++) {
        const uint8_t c = field.data[i];
        is_word &= (c >= 'a' && c <= 'z') || c == '_' || (may_fold && c >= 'A' && c <= 'Z');
    }
    if (is_word) {
        buf_append(s->out, field.data, field.size);
    } else {
        show__literal(s, field);
    }
}

/* The grammar gives the normalization form as a constant, and takes it as a key word. */
static enum status
show_normalization(struct shower *s, const struct expr *expr, bool is_test)
{
    const struct slice form =
        expr->arg_count == 2 ? expr->args[1]->constant.bytes : slice_from_text("");
    buf_append_text(s->out, is_test ? "(" : "NORMALIZE(");
    TRY(is_test ? show__inside(s, expr->args[0], false, expr)
                : show__expr(s, expr->args[0], false));
    buf_append_text(s->out, is_test ? " IS" : "");
    buf_append_text(s->out, form.size == 0 ? "" : is_test ? " " : ", ");
    buf_append(s->out, form.data, form.size);
    buf_append_text(s->out, is_test ? " NORMALIZED)" : ")");
    return STATUS_OK;
}

enum status
show__sql_form(struct shower *s, const struct expr *expr)
{
    const char *name = expr->op.func->name;
    if (strcmp(name, "normalize") == 0 || strcmp(name, "is_normalized") == 0) {
        return show_normalization(s, expr, name[0] == 'i');
    }
    if (strcmp(name, "extract") == 0 && expr->args[0]->kind == EXPR_CONST) {
        buf_append_text(s->out, "EXTRACT(");
        append_field(s, expr->args[0]->constant.bytes);
        buf_append_text(s->out, " FROM ");
        TRY(show__expr(s, expr->args[1], false));
        buf_append_text(s->out, ")");
        return STATUS_OK;
    }
    const struct sql_form *form = NULL;
    for (unsigned i = 0; i < ARRAY_SIZE(sql_forms); i++) {
        form = strcmp(name, sql_forms[i].name) == 0 ? &sql_forms[i] : form;
    }
    if (form == NULL || expr->arg_count > ARRAY_SIZE(form->order)) {
        s->shown = false;
        return STATUS_OK;
    }
    buf_append_text(s->out, form->begin);
    bool is_trim = expr->arg_count == 1;
    buf_append_text(s->out, is_trim ? "FROM " : "");
    for (unsigned i = 0; i < expr->arg_count; i++) {
        buf_append_text(s->out, i == 0 ? "" : form->words[i - 1]);
        TRY(show__inside(s, expr->args[is_trim ? 0 : form->order[i]], false, expr));
    }
    buf_append_text(s->out, form->end);
    return STATUS_OK;
}
