/* extra_checks.c: what the settings plpgsql.extra_errors, extra_warnings and
 * print_strict_params add to a running routine.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plpgsql/frame.h"
#include "sql/types/record.h"

bool
pl__checks(const struct pl_frame *f, enum extra_check check)
{
    const struct settings *settings = session_settings(f->call->session);
    return ((settings->extra_errors | settings->extra_warnings) & check) != 0;
}

static bool
is_error(const struct pl_frame *f, enum extra_check check)
{
    return (session_settings(f->call->session)->extra_errors & check) != 0;
}

/* For the failure in cx->diag. */
static enum status
fail_or_warn(struct pl_frame *f, bool fails)
{
    if (fails) {
        return STATUS_INVALID;
    }
    pl__warn(f);
    return STATUS_OK;
}

enum status
pl__check_width(struct pl_frame *f, unsigned field_count, unsigned target_count)
{
    if (field_count == target_count || !pl__checks(f, EXTRA_STRICT_MULTI_ASSIGNMENT)) {
        return STATUS_OK;
    }
    bool fails = is_error(f, EXTRA_STRICT_MULTI_ASSIGNMENT);
    /* Each target without a value has its own warning. */
    for (unsigned left = field_count < target_count ? target_count - field_count : 1; left > 0;
         left--) {
        pl__error(f, "datatype_mismatch",
                  "number of source and target fields in assignment does not match");
        diag_detail(f->cx->diag, "strict_multi_assignment check of %s is active.",
                    fails ? "extra_errors" : "extra_warnings");
        diag_hint(f->cx->diag, "Make sure the query returns the exact list of columns.");
        TRY(fail_or_warn(f, fails));
    }
    return STATUS_OK;
}

static enum status
list_parameter(struct pl_frame *f, const char *name, struct typed_value value, struct buf *out)
{
    buf_printf(out, "%s%s = ", out->size == 0 ? "parameters: " : ", ", name);
    if (value.value.is_null) {
        buf_append_text(out, "NULL");
        return STATUS_OK;
    }
    struct sql_context cx = *f->cx;
    struct buf text = BUF_EMPTY;
    cx.arena = &f->scratch;
    enum status status = value_show(&cx, value.type, &value.value, &text);
    buf_u8(out, '\'');
    for (size_t i = 0; i < text.size; i++) {
        if (text.data[i] == '\'') {
            buf_u8(out, '\'');
        }
        buf_u8(out, text.data[i]);
    }
    buf_u8(out, '\'');
    buf_deinit(&text);
    return status;
}

static enum status
list_field(struct pl_frame *f, const struct variable_field *named, struct buf *out)
{
    struct typed_value value = {TYPE_TEXT, {.is_null = true}, NULL};
    if (!f->values[named->no].is_null) {
        struct record row =
            record_open(type_without_domain(f->types[named->no]), f->values[named->no].bytes);
        for (struct record_field field; record_next(&row, &field);) {
            if (slice_equal(field.name, slice_from_text(named->name))) {
                value = (struct typed_value){field.type, field.value, NULL};
                break;
            }
        }
    }
    return list_parameter(f, named->name, value, out);
}

/* As in PostgreSQL, variables and fields come in the order in which the routine has them. */
static enum status
list_variables(struct pl_frame *f, const struct bind_variables *variables, struct buf *out)
{
    const struct variable_field *field = f->program->fields;
    pl__flatten_all(f);
    for (const struct pl_variable *one = f->program->variables; one != NULL; one = one->next) {
        const struct typed_value value = {f->types[one->no], f->values[one->no], NULL};
        TRY(variables->used_whole[one->no] ? list_parameter(f, one->declared.name, value, out)
                                           : STATUS_OK);
        for (; field != NULL && field->place <= one->no + 1; field = field->next) {
            const struct variable_field *own =
                variable_find_field(variables->fields, field->no, field->name);
            TRY(own != NULL && own->is_used ? list_field(f, own, out) : STATUS_OK);
        }
    }
    return STATUS_OK;
}

static enum status
list_parameters(struct pl_frame *f, const struct pl_rows *rows, struct buf *out)
{
    const struct pl_statement *s = rows->statement;
    for (unsigned i = 0; i < rows->arguments.count; i++) {
        const struct typed_value value = {rows->arguments.types[i], rows->argument_values[i],
                                          NULL};
        TRY(list_parameter(f, arena_printf(&f->scratch, "$%u", i + 1), value, out));
    }
    return s->is_dynamic ? STATUS_OK : list_variables(f, &s->sql->variables, out);
}

enum status
pl__report_row_count(struct pl_frame *f, const struct pl_rows *rows)
{
    const struct pl_statement *s = rows->statement;
    struct buf list = BUF_EMPTY;
    enum status status =
        f->program->prints_strict_params ? list_parameters(f, rows, &list) : STATUS_OK;
    const char *detail = arena_strndup(&f->scratch, list.data, list.size);
    buf_deinit(&list);
    TRY(status);
    if (rows->taken_count == 0) {
        pl__error(f, "no_data_found", "query returned no rows");
    } else {
        pl__error(f, "too_many_rows", "query returned more than one row");
    }
    if (detail[0] != '\0') {
        diag_detail(f->cx->diag, "%s", detail);
    }
    if (rows->taken_count > 0 && !s->is_dynamic) {
        diag_hint(f->cx->diag, "Make sure the query returns a single row, or use LIMIT 1.");
    }
    return fail_or_warn(f, s->is_strict || rows->changes || is_error(f, EXTRA_TOO_MANY_ROWS));
}
