/* value_row.c: see value_row.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/value_row.h"
#include "sql/bind/written.h"

static enum status
columns_of_star(struct binder *b, struct scope *scope, const struct ast_expr *ast,
                struct row_fields *fields_out)
{
    const struct visible_column *columns;
    unsigned level;
    TRY(bind__star(b, scope, ast, &columns, &fields_out->count, &level));
    fields_out->exprs = arena_array(b->arena, struct expr *, fields_out->count + 1);
    for (unsigned i = 0; i < fields_out->count; i++) {
        fields_out->exprs[i] = bind__copy(b, columns[i].expr, level);
    }
    return STATUS_OK;
}

enum status
bind__expand_row(struct binder *b, struct scope *scope, const struct ast_expr_list *list,
                 struct value_row *row)
{
    *row = (struct value_row){.count = list->count, .items = list->items};
    for (unsigned i = 0, at = 0; i < list->count && row->count <= TARGETS_MAX; i++) {
        const struct ast_expr *ast = bind__star_of_variable(b, scope, list->items[i]);
        struct row_fields inner;
        if (ast->kind == AST_COLUMN && ast->column.star && b->reading != READING_AS_0_6_0) {
            b->reading = READING_AS_POSTGRES; /* release 0.6.0 took t.* for one value */
            TRY(columns_of_star(b, scope, ast, &inner));
        } else if (ast->kind == AST_FIELD && ast->op.star) {
            TRY(bind__fields(b, scope, ast, &inner));
        } else {
            at++;
            continue;
        }
        const struct value_row before = *row;
        row->count = before.count + inner.count - 1;
        row->items = arena_array(b->arena, struct ast_expr *, row->count + 1);
        row->fields = arena_array(b->arena, struct expr *, row->count + 1);
        for (unsigned k = 0; k < row->count; k++) {
            unsigned from = k < at ? k : k < at + inner.count ? at : k + 1 - inner.count;
            row->items[k] = before.items[from];
            row->fields[k] = from == at              ? inner.exprs[k - at]
                             : before.fields != NULL ? before.fields[from]
                                                     : NULL;
        }
        at += inner.count;
    }
    written__add(b, (struct written_note){.key = list, .items = row->items});
    return STATUS_OK;
}

enum status
bind__row_value(struct binder *b, struct scope *scope, const struct value_row *row, unsigned no,
                struct expr **value_out)
{
    *value_out = row->fields != NULL ? row->fields[no] : NULL;
    return *value_out == NULL ? bind__expr(b, scope, row->items[no], value_out) : STATUS_OK;
}
