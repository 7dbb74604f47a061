/* kept_rows.c: see kept_rows.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/rows/kept_rows.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"

#define KEY_BYTES_MAX ((size_t)512 << 10) /* of one key's rows; all columns of a table fit */

/* The tuples lie behind the rows. */
struct kept_rows {
    size_t count;
    struct row_view rows[];
};

/* Large objects are no definitions, and change without a new generation. */
static bool
holds_definitions(const struct table_def *table)
{
    return table->id.v != LARGE_OBJECT_OID && table->id.v != PG_LARGEOBJECT_OID;
}

bool
kept_rows_find(struct sql_context *cx, uint32_t index, struct slice key,
               struct catalog_scan *scan)
{
    struct catalog *catalog = holds_definitions(scan->table) ? catalog__settled(cx) : NULL;
    const struct kept_key wanted = {index, key};
    const struct kept_rows *found = catalog == NULL ? NULL : kept_find(catalog, wanted);
    if (found == NULL) {
        scan->kept = (struct scan_keeping){.keeper = catalog, .key = wanted};
        return false;
    }
    scan->kept = (struct scan_keeping){.next = found->rows, .left_count = found->count};
    return true;
}

void
kept_rows_fetch(struct catalog_scan *scan)
{
    struct scan_keeping *kept = &scan->kept;
    scan->row_count = (unsigned)MIN(kept->left_count, ARRAY_SIZE(scan->rows));
    memcpy(scan->rows, kept->next, scan->row_count * sizeof(*scan->rows));
    kept->next += scan->row_count;
    kept->left_count -= scan->row_count;
}

static void
publish(const struct scan_keeping *kept)
{
    const size_t count = kept->rows.size / sizeof(struct row_view);
    struct kept_rows *all =
        kept_begin(kept->keeper, count > 0 ? KEPT_ROWS : KEPT_NO_ROWS, kept->key,
                   sizeof(*all) + kept->rows.size + kept->tuples.size);
    if (all == NULL) {
        return;
    }
    all->count = count;
    uint8_t *tuple = (uint8_t *)&all->rows[count];
    if (count > 0) {
        memcpy(all->rows, kept->rows.data, kept->rows.size);
        memcpy(tuple, kept->tuples.data, kept->tuples.size);
    }
    for (size_t i = 0; i < count; i++) {
        all->rows[i].tuple.data = tuple;
        tuple += all->rows[i].tuple.size;
    }
    kept_publish(kept->keeper, all);
}

/* The place of such a value may change without a new generation. */
static bool
has_long_value(const struct table_def *table, struct slice tuple)
{
    struct column_value columns[CATALOG_COLUMNS_MAX];
    bool has = false;
    tuple_decode(tuple, table->storage.kinds, table->column_count, columns);
    for (unsigned i = 0; i < table->column_count; i++) {
        has |= columns[i].form != COLUMN_PLAIN && columns[i].form != COLUMN_PACKED;
    }
    return has;
}

void
kept_rows_note(struct sql_context *cx, struct catalog_scan *scan, bool are_last)
{
    struct scan_keeping *kept = &scan->kept;
    bool may_keep = kept->keeper != NULL && kept->keeper == catalog__settled(cx);
    for (unsigned i = 0; may_keep && i < scan->row_count; i++) {
        const struct row_view *row = &scan->rows[i];
        may_keep = kept->tuples.size + row->tuple.size <= KEY_BYTES_MAX &&
                   !has_long_value(scan->table, row->tuple);
        if (may_keep) {
            buf_append(&kept->rows, row, sizeof(*row));
            buf_append(&kept->tuples, row->tuple.data, row->tuple.size);
        }
    }
    if (may_keep && are_last) {
        publish(kept);
    }
    if (!may_keep || are_last) {
        kept_rows_close(scan);
    }
}

void
kept_rows_close(struct catalog_scan *scan)
{
    if (scan->kept.keeper != NULL) {
        buf_deinit(&scan->kept.rows);
        buf_deinit(&scan->kept.tuples);
    }
    scan->kept = (struct scan_keeping){0};
}
