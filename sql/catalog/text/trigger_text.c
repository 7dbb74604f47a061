/* trigger_text.c: pg_get_triggerdef(). SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/objects/key_triggers.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/objects/trigger.h"
#include "sql/func/builtin_proc.h"

static void
append_events(const struct sql_context *cx, const struct table_def *table,
              const struct trigger_def *trigger, struct buf *out)
{
    const char *separator = " ";
    buf_printf(out, " %s", trigger_timing_name(trigger));
    for (unsigned event = TRIGGER_INSERT; event <= TRIGGER_TRUNCATE; event *= 2) {
        if ((trigger->type & event) == 0) {
            continue;
        }
        buf_printf(out, "%s%s", separator, trigger_event_name(event));
        separator = " OR ";
        for (unsigned i = 0; event == TRIGGER_UPDATE && i < trigger->column_count; i++) {
            buf_append_text(out, i == 0 ? " OF " : ", ");
            catalog_show_identifier(cx, table->columns[trigger->columns[i] - 1].name, out);
        }
    }
}

/* The pretty form has no schema where the search path finds the table. */
enum status
catalog__append_owning_table(struct sql_context *cx, const struct table_def *table, bool pretty,
                             struct buf *out)
{
    const struct table_def *found = NULL;
    TRY(pretty ? catalog_find_table(cx, NULL, table->name, &found) : STATUS_OK);
    if (found == NULL || found->id.v != table->id.v) {
        catalog_show_identifier(
            cx, object_is_temporary(table->id) ? "pg_temp" : table->schema_name, out);
        buf_append_text(out, ".");
    }
    catalog_show_identifier(cx, table->name, out);
    return STATUS_OK;
}

static enum status
append_constraint(struct sql_context *cx, const struct trigger_def *trigger, struct buf *out)
{
    if (trigger->from.v != 0) {
        const struct table_def *from;
        TRY(catalog_table_by_id(cx, trigger->from, &from));
        buf_append_text(out, " FROM ");
        TRY(catalog__append_owning_table(cx, from, true, out));
    }
    buf_printf(out, " %sDEFERRABLE INITIALLY %s", trigger->deferrable ? "" : "NOT ",
               trigger->deferred ? "DEFERRED" : "IMMEDIATE");
    return STATUS_OK;
}

static void
append_transitions(const struct sql_context *cx, const struct trigger_def *trigger,
                   struct buf *out)
{
    buf_append_text(out, trigger_has_transitions(trigger) ? " REFERENCING" : "");
    for (unsigned side = 0; side < TRANSITION_SIDES; side++) {
        if (trigger->transitions[side] != NULL) {
            buf_printf(out, " %s TABLE AS ", side == TRANSITION_OLD ? "OLD" : "NEW");
            catalog_show_identifier(cx, trigger->transitions[side], out);
        }
    }
}

static enum status
append_call(struct sql_context *cx, const struct trigger_def *trigger, struct buf *out)
{
    buf_append_text(out, " EXECUTE FUNCTION ");
    struct builtin_proc builtin;
    if (builtin_proc_find(trigger->function, &builtin)) {
        catalog_show_identifier(cx, builtin.func.name, out);
    } else {
        struct user_function *function;
        TRY(user_function_get(cx, trigger->function, &function));
        TRY(user_function_show(cx, function, false, out));
    }
    buf_append_text(out, "(");
    for (unsigned i = 0; i < trigger->argument_count; i++) {
        buf_append_text(out, i == 0 ? "'" : ", '");
        for (const char *at = trigger->arguments[i]; *at != '\0'; at++) {
            buf_append(out, at, text_style_doubles(cx->style, *at));
            buf_append(out, at, 1);
        }
        buf_append_text(out, "'");
    }
    buf_append_text(out, ")");
    return STATUS_OK;
}

enum status
catalog__trigger_text(struct sql_context *cx, uint32_t oid, bool pretty, struct buf *out,
                      bool *found_out)
{
    struct trigger_def *trigger;
    const struct table_def *table;
    TRY(catalog_trigger_by_id(cx, oid, &trigger));
    TRY(trigger == NULL ? catalog__find_key_trigger(cx, oid, &trigger) : STATUS_OK);
    *found_out = trigger != NULL;
    if (trigger == NULL) {
        return STATUS_OK;
    }
    TRY(catalog_table_by_id(cx, trigger->table, &table));
    buf_append_text(out,
                    trigger->is_constraint ? "CREATE CONSTRAINT TRIGGER " : "CREATE TRIGGER ");
    catalog_show_identifier(cx, trigger->name, out);
    append_events(cx, table, trigger, out);
    buf_append_text(out, " ON ");
    TRY(catalog__append_owning_table(cx, table, pretty, out));
    TRY(trigger->is_constraint ? append_constraint(cx, trigger, out) : STATUS_OK);
    append_transitions(cx, trigger, out);
    buf_printf(out, " FOR EACH %s", (trigger->type & TRIGGER_ROW) != 0 ? "ROW" : "STATEMENT");
    if (trigger->condition != NULL) {
        buf_append_text(out, " WHEN (");
        TRY(cx->catalog->catalogs->show_expression(cx, table, trigger->condition, pretty, out));
        buf_append_text(out, ")");
    }
    return append_call(cx, trigger, out);
}
