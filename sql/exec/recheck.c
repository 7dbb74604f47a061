/* recheck.c: see recheck.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/recheck.h"

#include "sql/catalog/partition/partition.h"
#include "sql/catalog/rows/stored_value.h"
#include "sql/exec/system_columns.h"

void
recheck__begin(struct recheck *recheck, struct node *node, const struct batch *in, unsigned row)
{
    struct arena *arena = &node->scratch.arena;
    struct batch read;
    batch__gather(&read, in, &(uint16_t){(uint16_t)row}, 1, NULL, 0, arena);
    unsigned count = read.column_count;
    /* The row as it was read lies behind the row itself, where only the judging sees it. */
    struct vector *columns = arena_array(arena, struct vector, 2 * count + 1);
    memcpy(columns, read.columns, count * sizeof(*columns));
    memcpy(columns + count, read.columns, count * sizeof(*columns));
    *recheck =
        (struct recheck){.node = node,
                         .row = {.row_count = 1, .column_count = count, .columns = columns},
                         .ctid_slots = arena_array(arena, unsigned, count + 1)};
}

enum status
recheck__put_version(struct recheck *recheck, const struct row_slots *slots,
                     struct slice newest, const struct change_result *met)
{
    struct sql_context *cx = recheck->node->ex->cx;
    struct arena *arena = &recheck->node->scratch.arena;
    struct vector *columns = recheck->row.columns;
    const struct table_def *table = slots->table;
    const uint16_t *map = NULL;
    if (table_has_tables_below(table)) {
        TRY(catalog_table_by_id(cx, row_slots__table(slots, &recheck->row, 0), &table));
        map = partition_column_map(slots->table, table, arena);
    }
    struct column_value *values =
        arena_array(arena, struct column_value, MAX(table->column_count, 1U));
    struct slice copy = arena_copy(arena, newest);
    table_decode_row(&table->storage, copy, table->column_count, values);
    for (unsigned i = 0; i < slots->column_count; i++) {
        unsigned column_no = slots->columns[i].column_no;
        column_no = map == NULL ? column_no : map[column_no];
        const struct type *type = table->columns[column_no].type;
        struct value value = {.is_null = true};
        TRY(stored_value_load(cx, table->id, &values[column_no], arena));
        if (!values[column_no].is_null) {
            value_from_column(type, &values[column_no], &value);
        }
        vector_set_constant(&columns[slots->columns[i].slot], type, &value, arena);
    }
    vector_set_constant(&columns[slots->tuple_slot], TYPE_BYTEA, &(struct value){.bytes = copy},
                        arena);
    if (slots->xmin_slot >= 0) {
        vector__set_xid(&columns[slots->xmin_slot], xmin_of_writer(met->writer), arena);
    }
    if (slots->ctid_slot >= 0) {
        struct vector *ctid = &columns[slots->ctid_slot];
        if (VECTOR_AT(ctid, int64_t, 0) == ctid_of_result(met)) {
            recheck->ctid_slots[recheck->ctid_count++] = (unsigned)slots->ctid_slot;
        }
        vector__set_ctid(ctid, ctid_of_result(met), arena);
    }
    return STATUS_OK;
}

static enum status
run_step(struct node *node, const struct recheck_step *step, struct batch *both)
{
    struct arena *arena = &node->scratch.arena;
    bool keeps;
    TRY(px__holds(node->ex, step->condition, both, arena, &keeps));
    for (unsigned i = 0; i < step->slot_count; i++) {
        struct vector *column = &both->columns[step->slots[i]];
        if (!keeps) {
            vector_set_constant(column, column->type, &(struct value){.is_null = true}, arena);
        } else if (step->values[i] != NULL) {
            struct vector value;
            TRY(px__eval(node->ex, step->values[i], both, arena, &value));
            *column = value;
        }
    }
    return STATUS_OK;
}

static enum status
judge(struct recheck *recheck, const struct plan_recheck *plan, bool *fits_out)
{
    struct node *node = recheck->node;
    struct batch both = recheck->row;
    both.column_count *= 2;
    TRY(px__holds(node->ex, plan->of_scans, &both, &node->scratch.arena, fits_out));
    if (!*fits_out) {
        return STATUS_OK;
    }
    for (unsigned i = 0; i < plan->step_count; i++) {
        TRY(run_step(node, &plan->steps[i], &both));
    }
    return px__holds(node->ex, plan->condition, &both, &node->scratch.arena, fits_out);
}

/* A statement that has chosen a row by its ctid skips it once another transaction has changed
 * it. The ctid may have stayed, before finalize or after a round of revisions. While such a
 * row is judged, its ctid therefore has an offset that no row has. */
enum status
recheck__judge(struct recheck *recheck, const struct plan_recheck *plan, bool *fits_out)
{
    struct vector *columns = recheck->row.columns;
    const struct vector *as_read = columns + recheck->row.column_count;
    for (unsigned i = 0; i < recheck->ctid_count; i++) {
        const unsigned slot = recheck->ctid_slots[i];
        vector__set_ctid(&columns[slot], VECTOR_AT(&as_read[slot], int64_t, 0) | TID_UNUSED_BIT,
                         &recheck->node->scratch.arena);
    }
    enum status status = judge(recheck, plan, fits_out);
    for (unsigned i = 0; i < recheck->ctid_count; i++) {
        columns[recheck->ctid_slots[i]] = as_read[recheck->ctid_slots[i]];
    }
    return status;
}
