/* bind_field.c: fields of rows: (r).name and (r).*.
 * SPDX-License-Identifier: Apache-2.0 */
#include <stdlib.h>
#include <string.h>

#include "sql/bind/bind_internal.h"
#include "sql/bind/bound_names.h"
#include "sql/bind/collate.h"
#include "sql/bind/variables.h"
#include "sql/types/array.h"

static const struct expr *
target_of(const struct query *query, unsigned column_no)
{
    while (query->set_operation != SET_NONE) {
        query = query->left;
    }
    for (unsigned i = 0; i < query->target_count; i++) {
        if (!query->targets[i].junk && column_no-- == 0) {
            return query->targets[i].expr;
        }
    }
    return NULL;
}

/* The call that made the row which `expr` is: a column may bring it out of a sub-query. NULL:
 * it is not known which fields there are. Sets *via_scalar_io if it passes a scalar
 * sub-query. */
static const struct expr *
maker_of(const struct scope *scope, const struct expr *expr, bool *via_scalar_io)
{
    const struct query *query = scope != NULL ? scope->query : NULL;
    for (unsigned i = 0; expr->kind == EXPR_COLUMN && i < expr->column.level; i++) {
        scope = scope->parent;
        query = scope->query;
    }
    while (expr != NULL && (expr->kind == EXPR_COLUMN || expr->kind == EXPR_SUBQUERY)) {
        const struct range *range =
            expr->kind == EXPR_COLUMN ? &query->ranges[expr->column.range_no] : NULL;
        *via_scalar_io |= range == NULL;
        query = range == NULL                   ? expr->op.subquery
                : range->kind == RANGE_SUBQUERY ? range->subquery
                : range->kind == RANGE_WITH     ? range->with->query
                                                : NULL;
        expr =
            query == NULL ? NULL : target_of(query, range != NULL ? expr->column.column_no : 0);
        if (expr != NULL && expr->kind == EXPR_COLUMN && expr->column.level > 0) {
            return NULL;
        }
    }
    const struct user_function *function =
        expr != NULL ? expr_function_with_outputs(expr) : NULL;
    bool has_outputs = function != NULL && user_function_has_output_row(function);
    return has_outputs || (expr != NULL && expr_makes_row(expr)) ? expr : NULL;
}

/* A row, and which fields it has. */
struct described_row {
    struct expr *row;
    unsigned count;
    const struct type_field *fields;
    bool via_scalar; /* the fields were found in a scalar sub-query */
};

static enum status
describe_made(struct binder *b, const struct expr *maker, struct described_row *out)
{
    const struct user_function *function = expr_function_with_outputs(maker);
    if (function != NULL) {
        out->count = function->output_count;
        out->fields = function->outputs;
        return STATUS_OK;
    }
    struct type_field *fields = arena_array(b->arena, struct type_field, maker->arg_count);
    struct array names = array_open(TYPE_TEXT_ARRAY, maker->args[0]->constant.bytes);
    struct value name;
    for (out->fields = fields; out->count + 1 < maker->arg_count && array_next(&names, &name);
         out->count++) {
        struct expr **field = &maker->args[out->count + 1];
        TRY((*field)->kind == EXPR_CONST ? STATUS_OK : bind__resolve_unknown(b, field));
        fields[out->count] = (struct type_field){
            .name = arena_strndup(b->arena, name.bytes.data, name.bytes.size),
            .type = (*field)->type == TYPE_UNKNOWN ? TYPE_TEXT : (*field)->type,
            .typmod = (*field)->typmod,
            .collation = expr_collation(*field)};
    }
    return STATUS_OK;
}

static enum status
no_such_field(struct binder *b, const struct ast_expr *ast, struct expr *row)
{
    struct diag *diag = b->cx->diag;
    const char *type = bind__type_text(b, row->type), *name = ast->op.name;
    if (ast->op.star && row->type == TYPE_RECORD) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "record type has not been registered");
    }
    if (ast->op.star) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "type %s is not composite", type);
    }
    if (row->type == TYPE_RECORD) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_UNDEFINED_COLUMN,
                  "could not identify column \"%s\" in record data type", name);
    } else if (type_is_composite(row->type)) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_UNDEFINED_COLUMN,
                  "column \"%s\" not found in data type %s", name, type);
    } else {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                  "column notation .%s applied to type %s, which is not a composite type", name,
                  type);
    }
    return bind__fail_at(b, bind__leftmost(ast->position, 1, &row), STATUS_INVALID);
}

/* A variable may have got its fields before ALTER TYPE. */
static enum status
renew_fields(struct binder *b, struct described_row *row_io)
{
    struct type_field *fields = arena_array(b->arena, struct type_field, row_io->count + 1);
    for (unsigned i = 0; i < row_io->count; i++) {
        const struct type *now = row_io->fields[i].type;
        fields[i] = row_io->fields[i];
        TRY(type_can_be_altered(now) ? bind_renew_type(b->cx, &now) : STATUS_OK);
        fields[i].type = type_has_retyped_field(fields[i].type, now) ? fields[i].type : now;
    }
    row_io->fields = fields;
    return STATUS_OK;
}

static enum status
describe(struct binder *b, struct scope *scope, const struct ast_expr *ast,
         struct described_row *out)
{
    struct expr *row;
    TRY(bind__expr(b, scope, ast->args.items[0], &row));
    *out = (struct described_row){row, row->type->field_count, row->type->fields, false};
    if (type_is_composite(row->type)) {
        return STATUS_OK;
    }
    const struct row_shape *shape = bind__shape_of_variable(b, row);
    if (shape != NULL) {
        *out = (struct described_row){row, shape->count, shape->fields, false};
        return renew_fields(b, out);
    }
    const struct expr *maker =
        row->type == TYPE_RECORD ? maker_of(scope, row, &out->via_scalar) : NULL;
    return maker != NULL ? describe_made(b, maker, out) : no_such_field(b, ast, row);
}

/* A row that is made on the spot is not needed: its argument is the field, unless a composite
 * type gives the field another collation. The cast to a parent's row stays, because a stored
 * one finds the child's column by its name. */
static struct expr *
select_field(struct binder *b, const struct described_row *of, unsigned no)
{
    struct expr *row = of->row;
    const struct type_field *fields = of->fields;
    struct expr *given = expr_makes_row(row) && !expr_is_row_for_parent(row)
                             ? row_field_as_typed(b->arena, row, no)
                             : NULL;
    if (given != NULL &&
        (!type_is_composite(row->type) || expr_collation(given) == fields[no].collation)) {
        return given;
    }
    struct expr *args[] = {row, bind__int(b, no), bind__new(b, EXPR_CONST, TYPE_TEXT, 0)};
    args[2]->constant.bytes = slice_from_text(fields[no].name);
    struct expr *field = bind__syntax_call(b, "record_field", fields[no].type, 3, args);
    field->typmod = fields[no].typmod;
    field->op.field_collation = fields[no].collation;
    field->op.via_scalar = of->via_scalar;
    return field;
}

struct expr *
bind__composite_field(struct binder *b, struct expr *row, unsigned no)
{
    return select_field(b, &(struct described_row){.row = row, .fields = row->type->fields},
                        no);
}

/* Each field gets a tree of its own, because the planner changes trees in place. */
enum status
bind__fields(struct binder *b, struct scope *scope, const struct ast_expr *ast,
             struct row_fields *fields_out)
{
    struct described_row of;
    TRY(describe(b, scope, ast, &of));
    *fields_out =
        (struct row_fields){of.count, arena_array(b->arena, const char *, of.count + 1),
                            arena_array(b->arena, struct expr *, of.count + 1)};
    for (unsigned i = 0; i < of.count; i++) {
        if (i > 0 && !expr_makes_row(of.row)) {
            TRY(bind__expr(b, scope, ast->args.items[0], &of.row));
        }
        fields_out->names[i] = of.fields[i].name;
        fields_out->exprs[i] = select_field(b, &of, i);
    }
    return STATUS_OK;
}

enum status
bind__field(struct binder *b, struct scope *scope, const struct ast_expr *ast,
            struct expr **expr_out)
{
    struct described_row of;
    TRY(describe(b, scope, ast, &of));
    if (ast->op.star) {
        return bind__fail_at(b, ast->position,
                             diag_fail(b->cx->diag, STATUS_INVALID,
                                       SQLSTATE_FEATURE_NOT_SUPPORTED,
                                       "row expansion via \"*\" is not supported here"));
    }
    const char *name = ast->op.name;
    TRY(bound_names__field(b, of.row->type, &name));
    bool by_number =
        b->no_positions && name[0] == '$' && type_is_composite(of.row->type); /* show_row.c */
    for (unsigned i = 0; i < of.count; i++) {
        if (by_number ? of.fields[i].attribute_no == strtoul(name + 1, NULL, 10)
                      : strcmp(of.fields[i].name, name) == 0) {
            *expr_out = select_field(b, &of, i);
            return STATUS_OK;
        }
    }
    return no_such_field(b, ast, of.row);
}
