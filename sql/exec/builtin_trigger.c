/* builtin_trigger.c: see builtin_trigger.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/builtin_trigger.h"

static bool
same_bytes(const struct type *type, const struct value *a, const struct value *b)
{
    if (a->is_null || b->is_null) {
        return a->is_null == b->is_null;
    }
    return type->physical == PHYSICAL_BYTES
               ? slice_equal(a->bytes, b->bytes)
               : memcmp(&a->bytes, &b->bytes, physical_size(type->physical)) ==
                     0; /* the union */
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
    if (!is_same) {
        call->result = arena_array(call->arena, struct value, table->column_count);
        memcpy(call->result, call->new, table->column_count * sizeof(*call->new));
    }
    return STATUS_OK;
}
