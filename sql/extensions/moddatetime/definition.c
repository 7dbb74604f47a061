/* definition.c: moddatetime, a trigger that stamps a row with the time of its update.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/context.h"
#include "sql/extensions/extension.h"
#include "sql/func/value_text.h"

#define SQLSTATE_TRIGGERED_ACTION_EXCEPTION "09000"

/* PostgreSQL gives these errors no code of their own. */
static enum status
check_trigger(const struct extension_trigger *call)
{
    struct diag *diag = call->cx->diag;
    if (!call->is_for_row || !call->is_before) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INTERNAL_ERROR,
                         "moddatetime: must be fired %s",
                         call->is_for_row ? "before event" : "for row");
    }
    if (strcmp(call->operation, "UPDATE") != 0) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INTERNAL_ERROR,
                         "moddatetime: cannot process %s events", call->operation);
    }
    return call->argument_count == 1
               ? STATUS_OK
               : diag_fail(diag, STATUS_INVALID, SQLSTATE_INTERNAL_ERROR,
                           "moddatetime (%s): A single argument was expected", call->table);
}

static enum status
moddatetime(struct extension_trigger *call)
{
    TRY(check_trigger(call));
    struct sql_context cx = *call->cx; /* which notes that "now" was read */
    const char *name = call->arguments[0];
    unsigned no = 0;
    while (no < call->column_count && strcmp(call->columns[no].name, name) != 0) {
        no++;
    }
    if (no == call->column_count || name[0] == '\0') {
        return diag_fail(cx.diag, STATUS_INVALID, SQLSTATE_TRIGGERED_ACTION_EXCEPTION,
                         "\"%s\" has no attribute \"%s\"", call->table, name);
    }
    const struct type *type = call->columns[no].type;
    if (type != TYPE_TIMESTAMP && type != TYPE_TIMESTAMPTZ) {
        return diag_fail(cx.diag, STATUS_INVALID, SQLSTATE_TRIGGERED_ACTION_EXCEPTION,
                         "attribute \"%s\" of \"%s\" must be type TIMESTAMP or TIMESTAMPTZ",
                         name, call->table);
    }
    const struct value_source now = {type, -1, slice_from_text("now")};
    call->new[no] = (struct value){0};
    return value_read(&cx, &now, call->arena, &call->new[no], cx.diag);
}

static const struct extension_function functions[] = {
    {.name = "moddatetime",
     .symbol = "moddatetime",
     .trigger = moddatetime,
     .volatility = VOLATILITY_VOLATILE,
     .result = TYPE_TRIGGER,
     .takes_nulls = true,
     .is_parallel_unsafe = true},
};

const struct extension extension_moddatetime = {
    .name = "moddatetime",
    .version = "1.0",
    .comment = "functions for tracking last modification time",
    .functions = functions,
    .function_count = ARRAY_SIZE(functions),
};
