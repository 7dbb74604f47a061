/* run_return.c: RETURN, RETURN NEXT and RETURN QUERY. SPDX-License-Identifier: Apache-2.0 */
#include "sql/plpgsql/frame.h"
#include "sql/types/record.h"

static const struct user_function *
function_of(const struct pl_frame *f)
{
    return f->call->routine->function;
}

/* Unlike an assignment, a result is not converted field by field. */
enum status
pl__check_columns(struct pl_frame *f, struct typed_value row, const struct type_field *wanted,
                  unsigned count, const char *message)
{
    struct record fields = record_open(type_without_domain(row.type), row.value.bytes);
    struct record_field field;
    unsigned given = fields.left;
    for (unsigned i = 0; i < count && record_next(&fields, &field); i++) {
        bool is_literal = field.type == TYPE_UNKNOWN;
        if (field.type->oid != wanted[i].type->oid && !is_literal) {
            pl__error(f, "datatype_mismatch", "%s", message);
            diag_detail(f->cx->diag,
                        "Returned type %s does not match expected type %s in column %u.",
                        field.type->sql_name, wanted[i].type->sql_name, i + 1);
            return STATUS_INVALID;
        }
    }
    if (given == count) {
        return STATUS_OK;
    }
    pl__error(f, "datatype_mismatch", "%s", message);
    diag_detail(f->cx->diag,
                "Number of returned columns (%u) does not match expected column count (%u).",
                given, count);
    return STATUS_INVALID;
}

/* A `record` has no columns unless its parameters or its call name them. A result that is no
 * row counts as one column. */
static enum status
result_columns(struct pl_frame *f, const struct type_field **columns_out, unsigned *count_out)
{
    const struct user_function *function = function_of(f);
    const struct type *type = type_without_domain(function->func.result);
    if (!type_is_row(type)) {
        struct type_field *only = arena_new(&f->scratch, struct type_field);
        *only = (struct type_field){.type = function->func.result, .typmod = -1};
        *columns_out = only;
        *count_out = 1;
    } else if (type != TYPE_RECORD) {
        TRY(pl__renew_type(f, &type));
        *columns_out = type->fields;
        *count_out = type->field_count;
    } else {
        *columns_out = function->output_count > 1 ? function->outputs : function->columns;
        *count_out =
            function->output_count > 1 ? function->output_count : function->column_count;
    }
    return STATUS_OK;
}

static enum status
check_result_row(struct pl_frame *f, struct typed_value row, const char *message)
{
    const struct type_field *columns;
    unsigned count;
    TRY(result_columns(f, &columns, &count));
    return pl__check_columns(f, row, columns, count, message);
}

/* Returns the type that release 0.6.0 gives to the columns of the catalogs with this type, or
 * NULL if it is the same. Its functions and the row types of the catalogs have those types. */
static const struct type *
former_type(const struct type *type)
{
    return type == TYPE_ACLITEM         ? TYPE_TEXT
           : type == TYPE_ACLITEM_ARRAY ? TYPE_TEXT_ARRAY
           : type == TYPE_XID           ? TYPE_OID
                                        : NULL;
}

static bool
has_retyped_field(struct typed_value row)
{
    struct record fields = record_open(TYPE_RECORD, row.value.bytes);
    bool has = false;
    for (struct record_field field; !has && record_next(&fields, &field);) {
        has = former_type(field.type) != NULL;
    }
    return has;
}

/* Converts the fields for which the result has their former_type(). */
static enum status
convert_retyped(struct pl_frame *f, struct typed_value *row_io)
{
    if (row_io->type != TYPE_RECORD || !has_retyped_field(*row_io)) {
        return STATUS_OK;
    }
    const struct type_field *columns;
    unsigned count;
    TRY(result_columns(f, &columns, &count));
    struct record fields = record_open(TYPE_RECORD, row_io->value.bytes);
    struct record_field field;
    struct record_builder builder;
    enum status status = STATUS_OK;
    record_begin(&builder, TYPE_RECORD);
    for (unsigned i = 0; status == STATUS_OK && record_next(&fields, &field); i++) {
        const struct type *former = former_type(field.type);
        if (i < count && columns[i].type == former) {
            struct typed_value value = {.type = field.type, .value = field.value};
            status = pl__cast(f, &value, &columns[i]);
            field.type = former;
            field.value = value.value;
        }
        record_add(&builder, &field);
    }
    return record_finish(&builder, status, &f->scratch, &row_io->value.bytes, f->cx->diag);
}

static enum status
give(struct pl_frame *f, struct typed_value value)
{
    const struct type_field result = {.type = function_of(f)->func.result, .typmod = -1};
    TRY(pl__cast(f, &value, &result));
    return routine__give(f->call, &value.value);
}

/* `values` has one for each OUT parameter, or for each column that the call names. */
static enum status
give_record(struct pl_frame *f, const struct value *values)
{
    const struct user_function *function = function_of(f);
    bool has_outputs = user_function_has_output_row(function);
    const struct type_field *columns = has_outputs ? function->outputs : function->columns;
    const unsigned count = has_outputs ? function->output_count : function->column_count;
    struct record_builder builder;
    struct value row = {0};
    record_begin(&builder, TYPE_RECORD);
    for (unsigned i = 0; i < count; i++) {
        const struct type_field *output = &columns[i];
        record_add(&builder, &(struct record_field){slice_from_text(output->name), output->type,
                                                    -1, values[i], false});
    }
    TRY(record_finish(&builder, STATUS_OK, &f->scratch, &row.bytes, f->cx->diag));
    return routine__give(f->call, &row);
}

static enum status
give_outputs(struct pl_frame *f)
{
    const struct user_function *function = function_of(f);
    struct value *values = arena_array(&f->scratch, struct value, function->output_count + 1);
    for (unsigned i = 0, count = 0; i < function->parameter_count; i++) {
        if (parameter_is_output(function->parameters[i].mode)) {
            pl__flatten(f, i);
            struct typed_value value = {f->types[i], f->values[i], NULL};
            const struct type_field to = {.type = function->parameters[i].type, .typmod = -1};
            TRY(value.type->oid == to.type->oid || to.type == TYPE_RECORD
                    ? pl__cast(f, &value, &to)
                    : STATUS_OK);
            values[count++] = value.value;
        }
    }
    /* Without outputs the zeroed value is that of type void. */
    return user_function_has_output_row(function) ? give_record(f, values)
                                                  : routine__give(f->call, values);
}

static enum status
give_expression(struct pl_frame *f, const struct pl_statement *s)
{
    const struct user_function *function = function_of(f);
    struct typed_value value;
    bool is_next = s->kind == PL_RETURN_NEXT;
    TRY(pl__evaluate(f, s->sql, &value));
    bool gives_row =
        !value.value.is_null && (f->call->trigger != NULL ||
                                 type_is_row(type_without_domain(function_of(f)->func.result)));
    if (gives_row && !type_is_row(type_without_domain(value.type))) {
        return pl__error(
            f, "datatype_mismatch",
            "cannot return non-composite value from function returning composite type");
    }
    if (f->call->trigger != NULL) {
        return pl__give_trigger_row(f, value);
    }
    const bool has_columns = function->output_count > 1 || function->column_count > 0;
    const struct type *result = function->func.result;
    /* Another version of the result's own type is converted by attribute numbers. */
    if (gives_row && (result == TYPE_RECORD ? has_columns : value.type->oid != result->oid)) {
        TRY(convert_retyped(f, &value));
        TRY(check_result_row(f, value,
                             is_next
                                 ? "wrong record type supplied in RETURN NEXT"
                                 : "returned record type does not match expected record type"));
    }
    f->casts_result = !is_next;
    enum status status = give(f, value);
    f->casts_result = false;
    return is_next ? status : pl__locate(f, status, 0, PL_CASTING_RESULT);
}

enum status
pl__run_return_next(struct pl_frame *f, const struct pl_statement *s)
{
    return s->sql != NULL ? give_expression(f, s) : give_outputs(f);
}

enum status
pl__run_return(struct pl_frame *f, const struct pl_statement *s)
{
    TRY(function_of(f)->returns_set ? STATUS_OK : pl__run_return_next(f, s));
    f->leaving = s;
    return STATUS_OK;
}

static enum status
check_query_row(struct pl_frame *f, struct typed_value row)
{
    return check_result_row(f, row, "structure of query does not match function result type");
}

/* pl_rows.take */
static enum status
give_query_row(struct pl_frame *f, struct pl_rows *rows, struct typed_value row)
{
    const struct user_function *function = function_of(f);
    TRY(convert_retyped(f, &row));
    TRY(rows->taken_count == 0 ? check_query_row(f, row) : STATUS_OK);
    if (type_is_composite(type_without_domain(function->func.result))) {
        return give(f, row);
    }
    struct record fields = record_open(TYPE_RECORD, row.value.bytes);
    struct record_field field;
    struct value *values = arena_array(&f->scratch, struct value, fields.left);
    for (unsigned i = 0; record_next(&fields, &field); i++) {
        values[i] = field.value;
    }
    return function->func.result == TYPE_RECORD ? give_record(f, values)
                                                : routine__give(f->call, values);
}

enum status
pl__run_return_query(struct pl_frame *f, const struct pl_statement *s)
{
    struct pl_rows rows = {.statement = s, .take = give_query_row};
    TRY(pl__each_row(f, &rows));
    if (!rows.has_result) {
        return pl__error(f, "syntax_error", "query does not return tuples");
    }
    if (rows.taken_count == 0) {
        TRY(convert_retyped(f, &rows.no_row));
        TRY(check_query_row(f, rows.no_row));
    }
    f->row_count = rows.taken_count;
    pl__set_found(f, rows.taken_count > 0);
    return STATUS_OK;
}
