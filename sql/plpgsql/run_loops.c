/* run_loops.c: loops, EXIT and CONTINUE. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/cache/former_names.h"
#include "sql/plpgsql/frame.h"

#define ROUNDS_UNCHECKED 64 /* a check reads the clock, which takes longer than a short round */

enum status
pl__run_round(struct pl_frame *f, const struct pl_statement *loop, bool *is_over_out)
{
    *is_over_out = true;
    if (f->round_count++ % ROUNDS_UNCHECKED == 0) { /* the body may run no query */
        pl__end_stretch(f);
        TRY(txn_check(f->cx->txn, f->cx->diag));
    }
    TRY(pl__run_list(f, loop->body));
    const struct pl_statement *leaving = f->leaving;
    bool is_meant = leaving != NULL && leaving->kind != PL_RETURN && leaving->left == loop;
    *is_over_out = leaving != NULL && !(is_meant && leaving->kind == PL_CONTINUE);
    f->leaving = is_meant ? NULL : leaving;
    return STATUS_OK;
}

enum status
pl__run_exit(struct pl_frame *f, const struct pl_statement *s)
{
    bool holds = true;
    TRY(s->sql != NULL ? pl__test(f, s->sql, &holds) : STATUS_OK);
    f->leaving = holds ? s : NULL;
    return STATUS_OK;
}

enum status
pl__run_while(struct pl_frame *f, const struct pl_statement *s)
{
    for (bool holds = true, is_over = false; !is_over;) {
        TRY(s->sql != NULL ? pl__test(f, s->sql, &holds) : STATUS_OK);
        if (!holds) {
            break;
        }
        TRY(pl__run_round(f, s, &is_over));
    }
    return STATUS_OK;
}

static enum status
read_integer(struct pl_frame *f, struct pl_sql *sql, const char *noun, int64_t *number_out)
{
    struct value value;
    TRY(pl__evaluate_as(f, sql, TYPE_INT4, &value));
    if (value.is_null) {
        return pl__error(f, "null_value_not_allowed", "%s of FOR loop cannot be null", noun);
    }
    *number_out = value.i32;
    return STATUS_OK;
}

enum status
pl__run_for_integers(struct pl_frame *f, const struct pl_statement *s)
{
    int64_t first = 0, last = 0, step = 1;
    bool is_over = false;
    TRY(read_integer(f, s->sql, "lower bound", &first));
    TRY(read_integer(f, s->arguments, "upper bound", &last));
    TRY(s->arguments->next != NULL ? read_integer(f, s->arguments->next, "BY value", &step)
                                   : STATUS_OK);
    if (step <= 0) {
        return pl__error(f, "invalid_parameter_value",
                         "BY value of FOR loop must be greater than zero");
    }
    int64_t at = first;
    for (; !is_over && (s->is_reverse ? at >= last : at <= last);
         at += s->is_reverse ? -step : step) {
        f->values[s->targets->variable->no] = (struct value){.i32 = (int32_t)at};
        TRY(pl__run_round(f, s, &is_over));
    }
    pl__set_found(f, at != first);
    return STATUS_OK;
}

/* pl_rows.take */
static enum status
run_with_row(struct pl_frame *f, struct pl_rows *rows, struct typed_value row)
{
    TRY(pl__store_row(f, rows->statement->targets, row));
    return pl__run_round(f, rows->statement, &rows->is_done);
}

enum status
pl__run_for_rows(struct pl_frame *f, const struct pl_statement *s)
{
    struct pl_rows rows = {.statement = s, .take = run_with_row};
    TRY(pl__each_row(f, &rows));
    if (!rows.has_result) {
        return pl__error(f, "invalid_cursor_definition",
                         "cannot loop over a query that returns no rows");
    }
    TRY(rows.taken_count == 0 ? pl__store_row(f, s->targets, rows.no_row) : STATUS_OK);
    pl__set_found(f, rows.taken_count > 0);
    return STATUS_OK;
}

static enum status
find_target_type(struct pl_frame *f, const struct pl_target *target,
                 const struct type **type_out)
{
    const struct pl_variable *variable = target->variable;
    *type_out = variable->declared.type;
    if (target->field == NULL) {
        return STATUS_OK;
    }
    TRY(pl__renew_variable(f, variable->no));
    const struct type *row = type_without_domain(f->types[variable->no]);
    const struct row_shape *shape = f->shapes[variable->no];
    if (row == TYPE_RECORD && shape == NULL) {
        return variable_report_unassigned(f->cx->diag, variable->declared.name);
    }
    const struct type_field *fields = shape != NULL ? shape->fields : row->fields;
    const char *name = target->field;
    TRY(catalog_follow_missing_field(f->cx, row, &name));
    for (unsigned i = 0; i < (shape != NULL ? shape->count : row->field_count); i++) {
        if (strcmp(fields[i].name, name) == 0) {
            *type_out = fields[i].type;
            return STATUS_OK;
        }
    }
    return variable_report_no_field(f->cx->diag, variable->declared.name, target->field);
}

static enum status
check_foreach(struct pl_frame *f, const struct pl_statement *s, struct typed_value array)
{
    const struct pl_target *target = s->targets;
    if (array.value.is_null) {
        return pl__error(f, "null_value_not_allowed", "FOREACH expression must not be null");
    }
    if (!type_is_array(array.type)) {
        return pl__error(f, "datatype_mismatch",
                         "FOREACH expression must yield an array, not type %s",
                         array.type->sql_name);
    }
    unsigned dimensions = array_open(array.type, array.value.bytes).shape.dimensions;
    if (s->slice_dimensions > dimensions) {
        return pl__error(f, "array_subscript_error",
                         "slice dimension (%u) is out of the valid range 0..%u",
                         s->slice_dimensions, dimensions);
    }
    const struct type *type = TYPE_RECORD;
    TRY(target->next == NULL ? find_target_type(f, target, &type) : STATUS_OK);
    bool takes_arrays = type_is_array(type) && type->base == NULL;
    if (takes_arrays != (s->slice_dimensions > 0)) {
        return pl__error(f, "datatype_mismatch", "FOREACH %s be of an array type",
                         s->slice_dimensions > 0 ? "... SLICE loop variable must"
                                                 : "loop variable must not");
    }
    return target->next == NULL || type_is_row(array.type->element_type)
               ? STATUS_OK
               : pl__error(f, "datatype_mismatch",
                           "cannot assign non-composite value to a row variable");
}

/* The next elements, as an array with the bounds of the last `dimensions` of `elements`. */
static struct value
next_slice(struct pl_frame *f, struct array *elements, unsigned dimensions)
{
    struct array_shape shape = {.dimensions = dimensions};
    const unsigned skipped = elements->shape.dimensions - dimensions;
    uint32_t count = 1;
    for (unsigned i = 0; i < dimensions; i++) {
        shape.sizes[i] = elements->shape.sizes[skipped + i];
        shape.lower[i] = elements->shape.lower[skipped + i];
        count *= (uint32_t)shape.sizes[i];
    }
    struct array_builder builder;
    array_begin(&builder, elements->element);
    for (struct value element; builder.count < count && array_next(elements, &element);) {
        array_add(&builder, &element);
    }
    return (struct value){.bytes = array_finish_shaped(&builder, &shape, &f->scratch)};
}

enum status
pl__run_foreach(struct pl_frame *f, const struct pl_statement *s)
{
    struct typed_value array;
    TRY(pl__evaluate(f, s->sql, &array));
    array.type = type_without_domain(array.type);
    TRY(check_foreach(f, s, array));
    struct array elements = array_open(array.type, array.value.bytes);
    for (bool is_over = false; !is_over && elements.position < elements.count;) {
        struct arena_mark mark = arena_mark(&f->scratch);
        struct typed_value part = {.type = array.type->element_type};
        if (s->slice_dimensions > 0) {
            part.type = array.type;
            part.value = next_slice(f, &elements, s->slice_dimensions);
        } else {
            (void)array_next(&elements, &part.value);
        }
        TRY(s->targets->next != NULL ? pl__store_row(f, s->targets, part)
                                     : pl__store(f, s->targets, part));
        arena_rewind(&f->scratch, mark);
        TRY(pl__run_round(f, s, &is_over));
    }
    pl__set_found(f, elements.count > 0);
    return STATUS_OK;
}
