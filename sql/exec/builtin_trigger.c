/* builtin_trigger.c: see builtin_trigger.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/builtin_trigger.h"
#include "base/wait.h"
#include "sql/extensions/extension.h"
#include "sql/func/system/postgres_form.h"
#include "storage/btree/same_value.h"

static bool
same_bytes(const struct type *type, const struct value *a, const struct value *b)
{
    if (a->is_null || b->is_null) {
        return a->is_null == b->is_null;
    }
    return type->physical == PHYSICAL_BYTES
               ? column_bytes_are_same(type->column_kind, a->bytes, b->bytes)
               : memcmp(&a->bytes, &b->bytes, physical_size(type->physical)) ==
                     0; /* the union */
}

/* PostgreSQL compares a stored value as it lies in the row. A computed one is not compressed
 * yet, and that of another column refers to other pieces outside the row. */
static bool
changes_stored_form(const struct trigger_call *call)
{
    const unsigned count = call->table->column_count;
    bool may_change = false, changes = false;
    for (unsigned i = 0; call->sources != NULL && i < count; i++) {
        const struct column_def *column = &call->table->columns[i];
        may_change |= call->sources[i] != SOURCE_SAME_COLUMN && column->type->length == -1;
    }
    if (!may_change) {
        return false;
    }
    struct form_column *row = arena_array(call->arena, struct form_column, count);
    for (unsigned i = 0; i < count; i++) {
        const struct column_def *column = &call->table->columns[i];
        row[i] = (struct form_column){.type = column->type,
                                      .value = call->old[i],
                                      .storage = column->storage_mode,
                                      .compression = column->compression};
    }
    form_store_row(call->arena, row, count);
    for (unsigned i = 0; i < count; i++) {
        changes |= (call->sources[i] == SOURCE_EXPRESSION && row[i].place != FORM_PLAIN) ||
                   (call->sources[i] == SOURCE_OTHER_COLUMN && row[i].place == FORM_OUTSIDE);
    }
    return changes;
}

enum status
trigger_suppress_redundant(struct sql_context *cx, struct trigger_call *call)
{
    const struct table_def *table = call->table;
    const char *fault = call->event != TRIGGER_UPDATE                 ? "on update"
                        : (call->trigger->type & TRIGGER_BEFORE) == 0 ? "before update"
                        : (call->trigger->type & TRIGGER_ROW) == 0    ? "for each row"
                                                                      : NULL;
    if (fault != NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_TRIGGER_PROTOCOL_VIOLATED,
                         "suppress_redundant_updates_trigger: must be called %s", fault);
    }
    bool is_same = !call->is_of_older_form; /* PostgreSQL compares the stored rows */
    for (unsigned i = 0; is_same && i < table->column_count; i++) {
        const struct column_def *column = &table->columns[i];
        is_same = column->dropped || column->generated ||
                  same_bytes(column->type, &call->old[i], &call->new[i]);
    }
    if (!is_same || changes_stored_form(call)) {
        call->result = arena_array(call->arena, struct value, table->column_count);
        memcpy(call->result, call->new, table->column_count * sizeof(*call->new));
    }
    return waiter_report_work(cx->diag);
}

enum status
trigger_call_compiled(struct sql_context *cx, const struct user_function *function,
                      struct trigger_call *call)
{
    const struct extension_function *code =
        extension_function(function->library, function->body);
    if (code == NULL || code->trigger == NULL) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "function %s of extension \"%s\" is not supported",
                         function->func.name, function->library);
    }
    const struct table_def *table = call->table;
    const unsigned count = table->column_count;
    struct type_field *columns = arena_array(call->arena, struct type_field, count + 1);
    for (unsigned i = 0; i < count; i++) {
        const struct column_def *column = &table->columns[i];
        columns[i] = (struct type_field){.name = column->dropped ? "" : column->name,
                                         .type = column->type,
                                         .typmod = column->typmod};
    }
    if (call->new != NULL) {
        call->result = arena_array(call->arena, struct value, count + 1);
        memcpy(call->result, call->new, count * sizeof(*call->new));
    }
    TRY(code->trigger(
        &(struct extension_trigger){.arena = call->arena,
                                    .cx = cx,
                                    .table = table->name,
                                    .operation = trigger_event_name(call->event),
                                    .is_before = (call->trigger->type & TRIGGER_BEFORE) != 0,
                                    .is_for_row = (call->trigger->type & TRIGGER_ROW) != 0,
                                    .argument_count = call->trigger->argument_count,
                                    .arguments = call->trigger->arguments,
                                    .column_count = count,
                                    .columns = columns,
                                    .new = call->result}));
    return waiter_report_work(cx->diag);
}
