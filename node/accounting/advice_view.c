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

/* "a, b", as CREATE INDEX takes it. NULL: a column was dropped. */
static const char *
column_list(struct arena *arena, const struct table_def *table,
            const struct wanted_index *wanted)
{
    struct buf text = BUF_EMPTY;
    bool exists = wanted->count > 0;
    for (unsigned i = 0; exists && i < wanted->count; i++) {
        exists = wanted->columns[i] < table->column_count &&
                 !table->columns[wanted->columns[i]].dropped;
        if (exists) {
            buf_append_text(&text, i > 0 ? ", " : "");
            catalog_quote_identifier(table->columns[wanted->columns[i]].name, &text);
        }
    }
    const char *list = exists ? arena_strndup(arena, text.data, text.size) : NULL;
    buf_deinit(&text);
    return list;
}

/* An index to make. That of a partitioned table stands for those of its partitions. */
struct proposal {
    const struct table_def *table;
    const char *columns;
    uint64_t scans, rows_read, rows_kept, last_us;
    double saved; /* in rows read */
};

struct proposals {
    struct proposal *list;
    unsigned count;
    double rows_read; /* of all */
};

static struct proposal *
find_or_add(struct proposals *proposals, const struct table_def *table, const char *columns)
{
    for (unsigned i = 0; i < proposals->count; i++) {
        struct proposal *known = &proposals->list[i];
        if (known->table->id.v == table->id.v && strcmp(known->columns, columns) == 0) {
            return known;
        }
    }
    proposals->list[proposals->count] = (struct proposal){.table = table, .columns = columns};
    return &proposals->list[proposals->count++];
}

static enum status
add_advice(struct sql_context *cx, const struct tally *advice, struct proposals *proposals)
{
    const uint64_t *counts = advice->values;
    const struct table_def *table = NULL;
    struct wanted_index wanted = advice_index(advice);
    double saving = advice_saving(advice);
    TRY(catalog_find_table_by_id(cx, (struct object_id){(uint32_t)counts[ADVICE_TABLE]},
                                 &table));
    if (table == NULL || saving < SAVING_MIN || is_served(table, &wanted)) {
        return STATUS_OK;
    }
    const char *columns = column_list(cx->arena, table, &wanted);
    while (table != NULL && table->parent.v != 0) {
        TRY(catalog_find_table_by_id(cx, table->parent, &table));
    }
    if (table != NULL && columns != NULL) {
        struct proposal *proposal = find_or_add(proposals, table, columns);
        proposal->scans += counts[ADVICE_SCANS];
        proposal->rows_read += counts[ADVICE_ROWS_READ];
        proposal->rows_kept += counts[ADVICE_ROWS_KEPT];
        proposal->last_us = MAX(proposal->last_us, counts[ADVICE_LAST_US]);
        proposal->saved += saving * (double)counts[ADVICE_ROWS_READ];
        proposals->rows_read += (double)counts[ADVICE_ROWS_READ];
    }
    return STATUS_OK;
}

static void
put_statement(struct view_writer *out, const struct table_def *table, const char *columns)
{
    struct buf text = BUF_EMPTY;
    buf_printf(&text, "CREATE INDEX %sON ", table->partitioning == NULL ? "CONCURRENTLY " : "");
    catalog_quote_identifier(table->schema_name, &text);
    buf_u8(&text, '.');
    catalog_quote_identifier(table->name, &text);
    buf_printf(&text, " (%s)", columns);
    buf_u8(&text, 0);
    view_put_text(out, (const char *)text.data);
    buf_deinit(&text);
}

static enum status
advice_rows(void *keeper, struct view_writer *out)
{
    struct tally_set advice;
    enum status status = STATUS_OK;
    TRY(keeper_read(keeper, BOOK_ADVICE, out->cx, &advice));
    struct proposals proposals = {
        .list = arena_array(out->cx->arena, struct proposal, advice.count + 1)};
    for (unsigned i = 0; status == STATUS_OK && i < advice.count; i++) {
        status = add_advice(out->cx, &advice.items[i], &proposals);
    }
    tally_set_clear(&advice);
    for (unsigned i = 0; status == STATUS_OK && i < proposals.count; i++) {
        const struct proposal *proposal = &proposals.list[i];
        view_put_text(out, proposal->table->name);
        view_put_text(out, proposal->columns);
        view_put_float(out, 100 * proposal->saved / proposals.rows_read);
        view_put_count(out, proposal->scans);
        view_put_text(out, proposal->table->schema_name);
        view_put_count(out, proposal->rows_read);
        view_put_count(out, proposal->rows_kept);
        view_put_counted_time(out, proposal->last_us + EPOCH_2000_US);
        put_statement(out, proposal->table, proposal->columns);
    }
    return status;
}

/* Indexes that would have spared scans: [more](statistics.md). */
const struct view_definition missing_indexes_view = {
    .columns = "table_name text, column_names text, estimated_improvement float8, "
               "query_count int8, schema_name text, rows_read int8, rows_kept int8, "
               "last_seen timestamptz, statement text",
    .rows = advice_rows,
};
