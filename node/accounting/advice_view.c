/* advice_view.c: v$missing_indexes. SPDX-License-Identifier: Apache-2.0 */
#include "node/accounting/listing.h"
#include "sql/exec/advice.h"

#define SAVING_MIN 0.5 /* an index that saves less is hardly worth its upkeep */

/* A B-tree index of all rows that begins with one of the wanted columns takes the scan's place,
 * if not always as well as the wanted one. */
static bool
is_served(const struct table_def *table, const struct wanted_index *wanted)
{
    for (unsigned i = 0; i < table->index_count; i++) {
        const struct index_def *index = &table->indexes[i];
        bool is_usable = index->condition == NULL && !index_is_inverted(&index->storage);
        for (unsigned k = 0; is_usable && k < MAX(wanted->equal_count, 1U); k++) {
            if (index->storage.columns[0].column_no == wanted->columns[k]) {
                return true;
            }
        }
    }
    return false;
}

/* "a, b", as CREATE INDEX takes it. False: a column was dropped. */
static bool
append_columns(const struct table_def *table, const struct wanted_index *wanted,
               struct buf *out)
{
    for (unsigned i = 0; i < wanted->count; i++) {
        if (wanted->columns[i] >= table->column_count ||
            table->columns[wanted->columns[i]].dropped) {
            return false;
        }
        buf_append_text(out, i > 0 ? ", " : "");
        catalog_quote_identifier(table->columns[wanted->columns[i]].name, out);
    }
    buf_u8(out, 0);
    return wanted->count > 0;
}

static void
put_statement(struct view_writer *out, const struct table_def *table, const char *columns)
{
    struct buf text = BUF_EMPTY;
    buf_append_text(&text, "CREATE INDEX CONCURRENTLY ON ");
    catalog_quote_identifier(table->schema_name, &text);
    buf_u8(&text, '.');
    catalog_quote_identifier(table->name, &text);
    buf_printf(&text, " (%s)", columns);
    buf_u8(&text, 0);
    view_put_text(out, (const char *)text.data);
    buf_deinit(&text);
}

static enum status
put_advice(struct view_writer *out, const struct tally *advice)
{
    const uint64_t *counts = advice->values;
    const struct table_def *table = NULL;
    struct wanted_index wanted = advice_index(advice);
    struct buf columns = BUF_EMPTY;
    double saving = advice_saving(advice);
    TRY(catalog_find_table_by_id(out->cx, (struct object_id){(uint32_t)counts[ADVICE_TABLE]},
                                 &table));
    if (table != NULL && saving >= SAVING_MIN && !is_served(table, &wanted) &&
        append_columns(table, &wanted, &columns)) {
        view_put_text(out, table->name);
        view_put_text(out, (const char *)columns.data);
        view_put_float(out, 100 * saving);
        view_put_count(out, counts[ADVICE_SCANS]);
        view_put_text(out, table->schema_name);
        view_put_count(out, counts[ADVICE_ROWS_READ]);
        view_put_count(out, counts[ADVICE_ROWS_KEPT]);
        view_put_counted_time(out, counts[ADVICE_LAST_US] + EPOCH_2000_US);
        put_statement(out, table, (const char *)columns.data);
    }
    buf_deinit(&columns);
    return STATUS_OK;
}

static enum status
advice_rows(void *keeper, struct view_writer *out)
{
    struct tally_set advice;
    enum status status = STATUS_OK;
    TRY(keeper_read(keeper, BOOK_ADVICE, out->cx, &advice));
    for (unsigned i = 0; status == STATUS_OK && i < advice.count; i++) {
        status = put_advice(out, &advice.items[i]);
    }
    tally_set_clear(&advice);
    return status;
}

/* Indexes that would have spared scans: [more](statistics.md). */
const struct view_definition missing_indexes_view = {
    .columns = "table_name text, column_names text, estimated_improvement float8, "
               "query_count int8, schema_name text, rows_read int8, rows_kept int8, "
               "last_seen timestamptz, statement text",
    .rows = advice_rows,
};
