/* wide_row.c: see wide_row.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/heap/wide_row.h"
#include "base/release.h"
#include "storage/heap/long_value.h"
#include "storage/heap/scan_value.h"
#include "storage/page/pages_versions.h"

#include <stdlib.h>

#define WIDE_ROWS_SINCE RELEASE_NUMBER(0, 6, 1)

/* ---- reading ---- */

enum status
wide_row_read(const struct heap *table, const struct txn *txn, struct slice stand_in,
              struct buf *out, struct diag *diag)
{
    struct column_value reference = tuple_whole_reference(stand_in);
    size_t size = column_value_size(&reference);
    return heap_value_read(table, txn, &reference, buf_extend(out, size), size, diag);
}

enum status
row_make_whole(const struct heap *table, const struct txn *txn, struct slice *tuple,
               struct buf *space, struct diag *diag)
{
    if (tuple->size > 0 && tuple_is_stand_in(*tuple)) {
        buf_clear(space);
        TRY(wide_row_read(table, txn, *tuple, space, diag));
        *tuple = buf_slice(space);
    }
    return STATUS_OK;
}

enum status
rows_make_whole(const struct heap *table, const struct txn *txn, struct row_view *rows,
                unsigned *count_io, struct buf *space, struct diag *diag)
{
    size_t size = 0;
    unsigned count = 0;
    for (; count < *count_io && size < WHOLE_ROWS_BYTES_MAX; count++) {
        if (tuple_is_stand_in(rows[count].tuple)) {
            struct column_value reference = tuple_whole_reference(rows[count].tuple);
            size += column_value_size(&reference);
        }
    }
    *count_io = count;
    if (size == 0) {
        return STATUS_OK;
    }
    buf_clear(space);
    (void)buf_reserve(space, size); /* so that the first tuples do not move */
    for (unsigned i = 0; i < count; i++) {
        if (tuple_is_stand_in(rows[i].tuple)) {
            size_t start = space->size;
            TRY(wide_row_read(table, txn, rows[i].tuple, space, diag));
            rows[i].tuple = slice_make(space->data + start, space->size - start);
        }
    }
    return STATUS_OK;
}

/* ---- writing ---- */

bool
wide_rows_are_allowed(const struct heap *table)
{
    return pages_versions(table->pages).cluster >= WIDE_ROWS_SINCE;
}

static struct column_value *
decode_new(const struct heap *table, struct slice tuple)
{
    unsigned count = tuple_column_count(tuple);
    struct column_value *values = malloc(count * sizeof(*values));
    ASSERT(values != NULL);
    tuple_decode(tuple, table->definition->kinds, count, values);
    return values;
}

static void
encode_stand_in(struct buf *out, const struct heap *table, struct slice whole,
                const struct column_value *reference, const bool *is_key)
{
    struct column_value *values = decode_new(table, whole);
    unsigned count = tuple_column_count(whole);
    tuple_begin_stand_in(out, count, reference);
    for (unsigned i = 0; i < count; i++) {
        size_t size = sizeof(uint16_t) + tuple_column_bytes(&values[i]); /* at most */
        if (is_key[i] && out->size + size <= ROW_BYTES_SMALLEST) {
            tuple_add_copy(out, i, table->definition->kinds[i], &values[i]);
        }
    }
    free(values);
}

enum status
wide_row_write(struct txn *txn, const struct heap *table, const bool *is_key,
               struct buf *tuple_io, struct diag *diag)
{
    if (!wide_rows_are_allowed(table)) {
        return release_refuse_until(diag, WIDE_ROWS_SINCE, "a row that is longer than a page");
    }
    uint8_t reference[REFERENCE_BYTES_MAX];
    struct column_value value = {.bytes = buf_slice(tuple_io)};
    TRY(heap_value_write(txn, table, &value, true, reference, diag));
    struct buf stand_in = BUF_EMPTY;
    encode_stand_in(&stand_in, table, buf_slice(tuple_io), &value, is_key);
    buf_deinit(tuple_io);
    *tuple_io = stand_in;
    return STATUS_OK;
}

/* ---- dropped columns ---- */

struct clearing {
    struct txn *txn;
    const struct heap *table;
    const bool *is_dropped;
    struct buf whole, cleared;
};

/* False: the row has no value to clear. */
static bool
encode_cleared(struct clearing *c)
{
    struct column_value *values = decode_new(c->table, buf_slice(&c->whole));
    unsigned count = tuple_column_count(buf_slice(&c->whole));
    bool changes = false;
    for (unsigned i = 0; i < count; i++) {
        if (c->is_dropped[i] && !values[i].is_null) {
            values[i] = (struct column_value){.is_null = true};
            changes = true;
        }
    }
    buf_clear(&c->cleared);
    tuple_encode_whole(&c->cleared, c->table->definition->kinds, values, count);
    free(values);
    return changes;
}

static enum status
clear_row(struct clearing *c, struct row_view row, struct diag *diag)
{
    struct change_result result;
    buf_clear(&c->whole);
    TRY(wide_row_read(c->table, c->txn, row.tuple, &c->whole, diag));
    if (!encode_cleared(c)) {
        return STATUS_OK;
    }
    TRY(table_update(c->txn, c->table->table, row_in_snapshot(row.row), buf_slice(&c->cleared),
                     &c->whole, &result, diag));
    return txn_check(c->txn, diag);
}

enum status
wide_rows_clear_columns(struct txn *txn, const struct heap *table, const bool *is_dropped,
                        struct diag *diag)
{
    if (body_pieces(table->body) == NULL) {
        return STATUS_OK;
    }
    struct clearing c = {.txn = txn, .table = table, .is_dropped = is_dropped};
    struct table_scan *scan;
    TRY(table_scan_open(txn, table->table, &scan, diag));
    table_scan_leave_uncounted(scan);
    enum status status = STATUS_OK;
    for (unsigned count = 1; status == STATUS_OK && count > 0;) {
        struct row_view row;
        status = table_scan_next_stored(scan, &row, 1, &count, diag);
        if (status == STATUS_OK && count > 0 && tuple_is_stand_in(row.tuple)) {
            status = clear_row(&c, row, diag);
        }
    }
    table_scan_close(scan);
    buf_deinit(&c.whole);
    buf_deinit(&c.cleared);
    return status;
}
