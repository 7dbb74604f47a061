/* run_trigger.c: the variables of a trigger function, and the row that it returns.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/trigger.h"
#include "sql/func/system/object_address.h"
#include "sql/plpgsql/frame.h"
#include "sql/types/record.h"
#include "sql/types/tid.h"

/* The rows of a table without a row type are records. */
static const struct type *
row_type_of(struct pl_frame *f)
{
    if (f->program->row_type == NULL) {
        struct sql_context cx = *f->cx;
        cx.arena = &f->scratch;
        const struct type *type = catalog_row_type(&cx, f->call->trigger->table);
        f->program->row_type = type != NULL ? type : TYPE_RECORD;
    }
    return f->program->row_type;
}

/* As in PostgreSQL, a row that is not stored has a ctid that finds nothing, and no table. */
static void
set_identity(struct pl_frame *f, const struct pl_variable *variable,
             struct row_identity identity)
{
    const bool is_null = f->values[variable->no].is_null, is_stored = identity.ctid != 0;
    const struct pl_system_columns columns = {
        .are_known = true,
        .values = {
            [VARIABLE_CTID] = {.i64 = is_stored ? identity.ctid : tid_make(UINT32_MAX, 0),
                               .is_null = is_null},
            [VARIABLE_XMIN] = {.u32 = identity.xmin, .is_null = is_null},
            [VARIABLE_TABLEOID] = {.u32 = is_stored ? f->call->trigger->table->id.v : 0,
                                   .is_null = is_null}}};
    pl__set_system_columns(f, variable->no, &columns);
}

/* Without a row the variable is NULL, and still has the fields of the table. */
static enum status
set_row(struct pl_frame *f, const struct pl_variable *variable, const struct value *row)
{
    const struct table_def *table = f->call->trigger->table;
    struct typed_value value = {.type = row_type_of(f)};
    struct record_builder builder;
    record_begin(&builder, value.type);
    for (unsigned i = 0; i < table->column_count; i++) {
        const struct column_def *column = &table->columns[i];
        if (!column->dropped) {
            record_add(&builder,
                       &(struct record_field){
                           .name = slice_from_text(column->name),
                           .type = column->type,
                           .typmod = column->typmod,
                           .value = row != NULL ? row[i] : (struct value){.is_null = true}});
        }
    }
    TRY(record_finish(&builder, STATUS_OK, &f->scratch, &value.value.bytes, f->cx->diag));
    TRY(pl__set(f, variable, value));
    f->values[variable->no].is_null = row == NULL;
    return STATUS_OK;
}

static struct value
text_value(const char *text)
{
    return (struct value){.bytes = slice_from_text(text)};
}

/* The first subscript is 0. */
static struct value
argument_array(struct pl_frame *f, const struct trigger_def *trigger)
{
    struct array_builder builder;
    if (trigger->argument_count == 0) {
        return (struct value){.is_null = true};
    }
    const struct array_shape shape = {.dimensions = 1,
                                      .sizes = {(int32_t)trigger->argument_count}};
    array_begin(&builder, TYPE_TEXT);
    for (unsigned i = 0; i < trigger->argument_count; i++) {
        const struct value argument = text_value(trigger->arguments[i]);
        array_add(&builder, &argument);
    }
    return (struct value){.bytes = array_finish_shaped(&builder, &shape, &f->scratch)};
}

enum status
pl__set_trigger_variables(struct pl_frame *f)
{
    const struct trigger_call *call = f->call->trigger;
    const struct trigger_def *trigger = call->trigger;
    const struct pl_variable *new = f->program->found->next, *old = new->next;
    struct value *v = &f->values[new->no];
    v[TG_NAME] = text_value(trigger->name);
    v[TG_WHEN] = text_value(trigger_timing_name(trigger));
    v[TG_LEVEL] = text_value((trigger->type & TRIGGER_ROW) != 0 ? "ROW" : "STATEMENT");
    v[TG_OP] = text_value(trigger_event_name(call->event));
    v[TG_RELID] = (struct value){.u32 = call->table->id.v};
    v[TG_RELNAME] = v[TG_TABLE_NAME] = text_value(call->table->name);
    v[TG_TABLE_SCHEMA] = text_value(call->table->schema_name);
    v[TG_NARGS] = (struct value){.i32 = (int32_t)trigger->argument_count};
    v[TG_ARGV] = argument_array(f, trigger);
    TRY(set_row(f, new, call->new));
    TRY(set_row(f, old, call->old));
    if (f->program->system_nos != NULL) {
        set_identity(f, new, call->new_identity);
        set_identity(f, old, call->old_identity);
    }
    return STATUS_OK;
}

void
pl__set_event_variables(struct pl_frame *f)
{
    struct value *v = &f->values[f->program->found->next->no];
    v[0] = text_value(f->cx->ddl_event->name);
    v[1] = text_value(f->cx->ddl_event->tag);
}

/* A row of another type than the table's must have its columns. */
static enum status
check_structure(struct pl_frame *f, struct typed_value row)
{
    const struct table_def *table = f->call->trigger->table;
    struct type_field *wanted =
        arena_array(&f->scratch, struct type_field, table->column_count + 1);
    unsigned count = 0;
    for (unsigned i = 0; i < table->column_count; i++) {
        wanted[count].type = table->columns[i].type;
        count += !table->columns[i].dropped;
    }
    return pl__check_columns(
        f, row, wanted, count,
        "returned row structure does not match the structure of the triggering table");
}

static enum status
give_row(struct pl_frame *f, struct typed_value row)
{
    struct trigger_call *call = f->call->trigger;
    const struct table_def *table = call->table;
    bool fits = row.type != TYPE_RECORD && row.type == row_type_of(f);
    TRY(fits ? STATUS_OK : check_structure(f, row));
    struct record fields = record_open(type_without_domain(row.type), row.value.bytes);
    struct record_field field;
    call->result = arena_array(call->arena, struct value, table->column_count + 1);
    for (unsigned i = 0; i < table->column_count; i++) {
        const struct column_def *column = &table->columns[i];
        if (column->dropped || !record_next(&fields, &field)) {
            call->result[i].is_null = true;
            continue;
        }
        struct typed_value value = {field.type, field.value, NULL};
        const struct type_field to = {.type = column->type, .typmod = column->typmod};
        TRY(field.type == to.type && (fits || field.typmod == to.typmod)
                ? STATUS_OK
                : pl__cast(f, &value, &to));
        if (!value.value.is_null && to.type->physical == PHYSICAL_BYTES) {
            value.value.bytes = arena_copy(call->arena, value.value.bytes);
        }
        call->result[i] = value.value;
    }
    return STATUS_OK;
}

enum status
pl__give_trigger_row(struct pl_frame *f, struct typed_value row)
{
    return row.value.is_null || (f->call->trigger->trigger->type & TRIGGER_ROW) == 0
               ? STATUS_OK
               : pl__locate(f, give_row(f, row), 0, "during function exit");
}
