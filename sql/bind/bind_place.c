/* bind_place.c: parts of columns as targets of UPDATE and INSERT: a[1], c.f, a[1].f, j['k'].
 *
 * An assignment to a part becomes an expression for the whole column. Several assignments to
 * one column wrap each other. A part of a part is set in a copy of the old one, whose read
 * repeats operands of the assignment. If those are volatile, both calls get a `place_no`.
 * SPDX-License-Identifier: Apache-2.0 */
#include <stdlib.h>
#include <string.h>

#include "sql/bind/bind_internal.h"
#include "sql/bind/tree_walk.h"
#include "sql/bind/written.h"

/* SET a[1].f reads the array twice, so each such assignment doubles the expression. */
#define REPEATED_NODES_MAX 5000

/* One step from a column towards the part. The last one has no `ast` and describes the part. */
struct place_step {
    const struct ast_expr *ast;
    struct column_def of; /* what the step is applied to */
    unsigned no;          /* from 1 */
    unsigned field_no;
};

/* What is assigned. */
struct new_part {
    struct scope *scope; /* of the subscripts */
    struct expr *value;
    bool is_deferred; /* the values are stand-ins, which volatile ones will overwrite */
};

bool
bind__names_field(const struct type_field *field, const char *name, bool is_stored)
{
    return is_stored ? strtoul(name + 1, NULL, 10) == field->attribute_no
                     : strcmp(field->name, name) == 0;
}

static enum status
find_field(struct binder *b, struct place_step *step)
{
    const struct type *type = step->of.type;
    const struct ast_expr *ast = step->ast;
    struct diag *diag = b->cx->diag;
    if (ast->op.star) {
        return bind__fail_at(b, ast->position,
                             diag_fail(diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                                       "row expansion via \"*\" is not supported here"));
    }
    for (unsigned i = 0; i < type->field_count; i++) {
        const struct type_field *field = &type->fields[i];
        if (bind__names_field(field, ast->op.name, b->stored_query)) {
            written__add(b, (struct written_note){.key = ast, .expr = bind__null(b, type)});
            step->field_no = i;
            step[1].of = (struct column_def){
                .name = field->name, .type = field->type, .typmod = field->typmod};
            return STATUS_OK;
        }
    }
    if (type_is_composite(type)) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_UNDEFINED_COLUMN,
                  "cannot assign to field \"%s\" of column \"%s\" because there is no such "
                  "column in data type %s",
                  ast->op.name, step->of.name, bind__type_text(b, type));
    } else {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                  "cannot assign to field \"%s\" of column \"%s\" because its type %s is not a "
                  "composite type",
                  ast->op.name, step->of.name, bind__type_text(b, type));
    }
    return bind__fail_at(b, ast->position, STATUS_INVALID);
}

struct column_place {
    struct place_step *steps;
    const struct column_def *part;
};

/* `ast` NULL: the whole column. */
static enum status
find_place(struct binder *b, const struct column_def *column, const struct ast_expr *ast,
           struct column_place *out)
{
    unsigned count = 0;
    for (const struct ast_expr *at = ast; at != NULL && at->kind != AST_COLUMN;
         at = at->args.items[0]) {
        count++;
    }
    struct place_step *step = arena_array(b->arena, struct place_step, count + 1);
    *out = (struct column_place){step, &step[count].of};
    for (; count > 0; ast = ast->args.items[0]) {
        step[count - 1] = (struct place_step){.ast = ast, .no = count};
        count--;
    }
    for (step->of = *column; step->ast != NULL; step++) {
        const struct type *type = step->of.type;
        if (step->ast->kind == AST_FIELD) {
            TRY(find_field(b, step));
            continue;
        }
        TRY(bind__check_subscripts(b, type, step->ast));
        step[1].of = step->of;
        step[1].of.type = type->extras != NULL           ? TYPE_TEXT
                          : type->category != 'A'        ? TYPE_JSONB
                          : step->ast->kind == AST_SLICE ? type->element_type->array_type
                                                         : type->element_type;
    }
    return STATUS_OK;
}

static void
count_node(void *arg, struct expr *expr, unsigned depth)
{
    UNUSED(expr);
    UNUSED(depth);
    ++*(size_t *)arg;
}

static enum status
check_size(struct binder *b, const struct expr *expr)
{
    size_t count = 0;
    expr_walk(expr, 0, count_node, &count);
    return count <= REPEATED_NODES_MAX
               ? STATUS_OK
               : diag_fail(b->cx->diag, STATUS_LIMIT, SQLSTATE_STATEMENT_TOO_COMPLEX,
                           "too many assignments to parts of one column");
}

/* Where the new value of a field stands in *row_io; an earlier assignment may have made it. */
static struct expr **
field_slot(struct binder *b, const struct place_step *step, bool is_deferred,
           struct expr **row_io)
{
    const unsigned no = step->field_no;
    struct expr *at = *row_io;
    for (; expr_calls(at, "record_set_field"); at = at->args[0]) {
        if (at->args[1]->constant.u32 == no) {
            return &at->args[2];
        }
    }
    /* The field of a volatile ROW(..) must be read from it, and not be computed again. */
    const bool is_shared = step[1].ast != NULL && (is_deferred || expr__is_volatile(at));
    struct expr *old = bind__composite_field(b, is_shared ? bind__null(b, at->type) : at, no);
    struct expr *args[] = {*row_io, bind__int(b, no), old};
    *row_io = bind__syntax_call(b, "record_set_field", type_without_domain(at->type), 3, args);
    if (is_shared) {
        old->args[0] = at;
        old->op.place_no = (*row_io)->op.place_no = step->no;
    }
    return &(*row_io)->args[2];
}

/* Makes *whole_io the value that has the new part at the end of the steps. */
static enum status
assign(struct binder *b, const struct new_part *to, const struct place_step *step,
       struct expr **whole_io)
{
    struct expr *whole = *whole_io, *old = NULL;
    if (step->ast == NULL) {
        *whole_io = to->value;
        return STATUS_OK;
    }
    TRY(thread_check_stack(b->cx->diag));
    if (whole->kind == EXPR_CAST && whole->type->base != NULL && !whole->op.cast_explicit) {
        whole = whole->args[0]; /* a domain is checked after the last assignment only */
    }
    TRY(check_size(b, whole));
    if (step->ast->kind == AST_FIELD) {
        TRY(assign(b, to, step + 1, field_slot(b, step, to->is_deferred, &whole)));
    } else {
        if (step[1].ast != NULL) {
            TRY(bind__subscripts(b, to->scope, step->ast, whole, NULL, &old));
        }
        struct expr *part = old;
        TRY(assign(b, to, step + 1, &part));
        TRY(bind__subscripts(b, to->scope, step->ast, whole, part, &whole));
        if (old != NULL && (to->is_deferred || expr__is_volatile(old))) {
            old->op.place_no = whole->op.place_no = step->no;
        }
    }
    return bind__coerce(b, whole, step->of.type, -1, CAST_ASSIGNMENT, step->ast->position,
                        whole_io);
}

static enum status
refuse_default(struct binder *b, const struct ast_expr *place, const struct ast_expr *value)
{
    return place == NULL || value->kind != AST_DEFAULT
               ? STATUS_OK
               : bind__fail_at(
                     b, place->position,
                     diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                               "cannot set %s to DEFAULT",
                               place->kind == AST_FIELD ? "a subfield" : "an array element"));
}

/* PL/pgSQL converts through text where there is no assignment cast. *expr_out may be NULL. */
static enum status
coerce_through_text(struct binder *b, struct expr *value, const struct column_def *part,
                    struct expr **expr_out)
{
    TRY(bind__try_coerce(b, value, TYPE_TEXT, -1, CAST_EXPLICIT, expr_out));
    TRY(*expr_out != NULL ? bind__try_coerce(b, *expr_out, type_without_domain(part->type), -1,
                                             CAST_EXPLICIT, expr_out)
                          : STATUS_OK);
    return *expr_out != NULL ? bind__try_coerce(b, *expr_out, part->type, part->typmod,
                                                CAST_ASSIGNMENT, expr_out)
                             : STATUS_OK;
}

enum status
bind__set_part(struct binder *b, struct scope *scope, const struct ast_target *ast,
               const struct column_def *column, struct expr *whole, struct expr **expr_out)
{
    struct column_place place;
    struct expr *value, *as_part;
    TRY(refuse_default(b, ast->place, ast->expr));
    TRY(find_place(b, column, ast->place, &place));
    TRY(bind__expr(b, scope, ast->expr, &value));
    TRY(bind__try_coerce(b, value, place.part->type, place.part->typmod, CAST_ASSIGNMENT,
                         &as_part));
    bool is_variable = column->attribute_no == 0;
    TRY(as_part == NULL && is_variable ? coerce_through_text(b, value, place.part, &as_part)
                                       : STATUS_OK);
    if (as_part == NULL) {
        diag_fail(b->cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                  ast->place->kind == AST_FIELD
                      ? "subfield \"%s\" is of type %s but expression is of type %s"
                      : "subscripted assignment to \"%s\" requires type %s but expression is "
                        "of type %s",
                  place.part->name, bind__type_text(b, place.part->type),
                  bind__type_text(b, value->type));
        diag_hint(b->cx->diag, "You will need to rewrite or cast the expression.");
        return bind__fail_at(b, ast->position, STATUS_INVALID);
    }
    written__add(b, (struct written_note){.key = ast->expr, .expr = as_part});
    *expr_out = whole;
    return assign(b, &(struct new_part){.scope = scope, .value = as_part}, place.steps,
                  expr_out);
}

/* ---- INSERT ---- */

static bool
has_places(const struct ast_insert *ast)
{
    for (unsigned i = 0; i < ast->columns.count; i++) {
        if (ast->columns.items[i].place != NULL) {
            return true;
        }
    }
    return false;
}

enum status
bind__split_insert(struct binder *b, const struct ast_insert *ast, struct query *insert)
{
    if (!has_places(ast)) {
        return STATUS_OK;
    }
    TRY(bind__insert_table_columns(b, ast, insert));
    struct table_def *parts = arena_new(b->arena, struct table_def);
    parts->column_count = ast->columns.count;
    parts->columns = arena_array(b->arena, struct column_def, parts->column_count);
    for (unsigned i = 0; i < parts->column_count; i++) {
        const struct column_def *column = &insert->table->columns[insert->insert_columns[i]];
        struct column_place place;
        TRY(find_place(b, column, ast->columns.items[i].place, &place));
        for (unsigned r = 0; r < ast->source->row_count && i < ast->source->rows[r].count;
             r++) {
            TRY(refuse_default(b, ast->columns.items[i].place, ast->source->rows[r].items[i]));
        }
        parts->columns[i] = *column;
        parts->columns[i].default_sql =
            bind__column_with_default(insert, insert->insert_columns[i])->default_sql;
        parts->columns[i].type = place.part->type;
        parts->columns[i].typmod = place.part->typmod;
        insert->insert_columns[i] = i;
    }
    insert->table = parts;
    insert->view = NULL; /* its columns are not those of `parts`; the caller puts it back */
    return STATUS_OK;
}

/* For a statement that is only shown: each part keeps a value of its own. */
static enum status
keep_parts(struct binder *b, struct scope *scope, const struct ast_insert *ast)
{
    struct query *insert = scope->query;
    const struct table_def *parts = insert->table;
    insert->table = insert->ranges[0].table;
    for (unsigned i = 0; i < parts->column_count; i++) {
        insert->insert_columns[i] = parts->columns[i].attribute_no - 1U;
        const struct column_def *column = &insert->table->columns[insert->insert_columns[i]];
        struct expr *whole = bind__null(b, column->type);
        struct column_place place;
        TRY(find_place(b, column, ast->columns.items[i].place, &place));
        const struct new_part part = {.scope = scope, .value = bind__null(b, place.part->type)};
        TRY(assign(b, &part, place.steps, &whole));
    }
    return STATUS_OK;
}

/* The values of the source are its columns to a query around it. But one row of VALUES with a
 * volatile call takes the assignments itself, so that each value follows its subscripts. Until
 * the end, stand-ins keep such values from counting for REPEATED_NODES_MAX. */
enum status
bind__join_insert(struct binder *b, struct scope *scope, const struct ast_insert *ast)
{
    if (!has_places(ast)) {
        return STATUS_OK;
    }
    if (bind__is_only_shown(b)) {
        struct scope of_places = *scope;
        of_places.clause = CLAUSE_SET;
        return keep_parts(b, &of_places, ast);
    }
    struct query *insert = scope->query;
    const bool is_deferred = insert->has_values_row && query__is_volatile(insert->source);
    struct query *source = is_deferred ? insert->source : bind__wrap(b, insert->source);
    struct scope inner = {
        .parent = scope, .query = source, .with = scope->with, .clause = CLAUSE_SET};
    const struct table_def *parts = insert->table;
    struct expr **values = arena_array(b->arena, struct expr *, parts->column_count),
                **stand_ins = arena_array(b->arena, struct expr *, parts->column_count);
    unsigned count = 0;
    insert->table = insert->ranges[0].table;
    insert->source = source;
    for (unsigned i = 0; i < parts->column_count; i++) {
        unsigned column_no = parts->columns[i].attribute_no - 1U, at = 0;
        const struct column_def *column = &insert->table->columns[column_no];
        values[i] = source->targets[i].expr;
        stand_ins[i] = is_deferred ? bind__null(b, values[i]->type) : values[i];
        const struct new_part part = {&inner, stand_ins[i], is_deferred};
        struct column_place place;
        while (at < count && insert->insert_columns[at] != column_no) {
            at++;
        }
        if (at == count) {
            insert->insert_columns[count++] = column_no;
            source->targets[at].expr = bind__null(b, column->type);
        }
        TRY(find_place(b, column, ast->columns.items[i].place, &place));
        TRY(assign(b, &part, place.steps, &source->targets[at].expr));
    }
    for (unsigned i = 0; is_deferred && i < parts->column_count; i++) {
        *stand_ins[i] = *values[i];
    }
    insert->insert_column_count = source->target_count = count;
    return STATUS_OK;
}
