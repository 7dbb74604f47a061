/* long_cells.c: values of scanned rows that are compressed or lie beside them: loaded only if
 * somebody reads them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/rows/stored_value.h"
#include "sql/exec/scan.h"

void
decoder__note_long(struct decoder *decoder, const struct long_cell *cell, struct arena *arena)
{
    if (decoder->cell_count == decoder->cell_capacity) {
        decoder->cell_capacity = decoder->cell_capacity * 2 + 32;
        struct long_cell *cells = arena_array(arena, struct long_cell, decoder->cell_capacity);
        if (decoder->cell_count > 0) {
            memcpy(cells, decoder->cells, decoder->cell_count * sizeof(*cells));
        }
        decoder->cells = cells;
    }
    decoder->cells[decoder->cell_count++] = *cell;
    decoder->cell_bytes += column_value_size(&cell->value);
}

static enum status
load(const struct decoder *decoder, struct node *node, struct long_cell *cell, unsigned row)
{
    struct column_value value = cell->value;
    struct sql_context *cx = node->ex->cx, then;
    if (UNLIKELY(decoder->past != NULL)) {
        then = *cx;
        then.txn = decoder->past;
        cx = &then;
    }
    TRY(stored_value_load(cx, decoder->source, &value, &node->scratch.arena));
    ((struct slice *)node->out.columns[cell->slot].data)[row] = value.bytes;
    cell->loaded = true;
    return STATUS_OK;
}

/* The rows that the filter leaves, at their old numbers; the batch is narrowed. */
static enum status
select_rows(struct decoder *decoder, struct node *node, uint16_t *rows, unsigned *count_out)
{
    const struct px *filter = node->plan->filter;
    struct batch *out = &node->out;
    for (unsigned i = 0; i < decoder->cell_count; i++) {
        if (px_reads_bytes(filter, decoder->cells[i].slot)) {
            TRY(load(decoder, node, &decoder->cells[i], decoder->cells[i].row));
        }
    }
    TRY(exec__filter_rows(node, out, rows, count_out));
    for (unsigned i = 0; *count_out > 0 && i < out->column_count; i++) {
        vector_select(&out->columns[i], rows, *count_out);
    }
    out->row_count = *count_out;
    return STATUS_OK;
}

enum status
decoder__filter_long(struct decoder *decoder, struct node *node, bool *any_out)
{
    unsigned row_count = node->out.row_count, count = row_count;
    uint16_t *rows = arena_alloc(&node->scratch.arena, row_count * sizeof(*rows));
    int *place = arena_alloc(&node->scratch.arena, row_count * sizeof(*place));
    for (unsigned i = 0; i < row_count; i++) {
        rows[i] = (uint16_t)i;
        place[i] = -1;
    }
    if (node->plan->filter != NULL) {
        TRY(select_rows(decoder, node, rows, &count));
    }
    for (unsigned i = 0; i < count; i++) {
        place[rows[i]] = (int)i;
    }
    for (unsigned i = 0; i < decoder->cell_count; i++) {
        struct long_cell *cell = &decoder->cells[i];
        if (!cell->loaded && place[cell->row] >= 0) {
            TRY(load(decoder, node, cell, (unsigned)place[cell->row]));
        }
    }
    *any_out = count > 0;
    return STATUS_OK;
}

/* ---- loaded behind the last operator ---- */

static struct column_value
reference_of(struct slice late)
{
    struct reader in = reader_make(slice_make(late.data, late.size & ~SLICE_LATE));
    uint64_t head = read_varint(&in);
    return (struct column_value){.form = (enum column_form)(head >> 1 & 3),
                                 .bytes = slice_make(in.next, reader_left(&in))};
}

static struct slice
late_slice(const struct execution *ex, unsigned no, unsigned row)
{
    const struct vector *column = &ex->late.from->columns[ex->plan->late[no].slot];
    return vector_is_null(column, row) ? (struct slice){0}
                                       : VECTOR_AT(column, struct slice, row);
}

/* How many rows come next: all that have no long values, or a few. */
static unsigned
count_rows(const struct execution *ex, bool *any_out)
{
    size_t bytes = 0;
    unsigned row = ex->late.next;
    *any_out = false;
    for (; row < ex->late.from->row_count && bytes <= LONG_BYTES_MAX; row++) {
        for (unsigned i = 0; i < ex->plan->late_count; i++) {
            struct slice late = late_slice(ex, i, row);
            if (UNLIKELY((late.size & SLICE_LATE) != 0)) {
                struct column_value value = reference_of(late);
                bytes += column_value_size(&value);
                *any_out = true;
            }
        }
    }
    return row - ex->late.next;
}

/* Rows [next, next + count) of the column, borrowed. */
static struct vector
window(const struct vector *from, unsigned next)
{
    struct vector part = *from;
    if (!from->is_constant) {
        size_t size = physical_size(from->type->physical);
        part.data = (uint8_t *)from->data + next * size;
        part.nulls = from->nulls == NULL ? NULL : from->nulls + next;
    }
    return part;
}

static enum status
load_late(struct execution *ex, unsigned no, unsigned count)
{
    struct arena *arena = &ex->late.scratch.arena;
    struct vector *column = &ex->late.out.columns[ex->plan->late[no].slot];
    struct vector loaded;
    vector_init(&loaded, column->type, count, arena);
    for (unsigned i = 0; i < count; i++) {
        struct slice bytes = late_slice(ex, no, ex->late.next + i);
        if ((bytes.size & SLICE_LATE) != 0) {
            struct column_value value = reference_of(bytes);
            TRY(stored_value_load(ex->cx, ex->plan->late[no].table, &value, arena));
            bytes = value.bytes;
        }
        ((struct slice *)loaded.data)[i] = bytes;
        if (vector_is_null(column, i)) {
            vector_nulls(&loaded, count, arena)[i] = true;
        }
    }
    *column = loaded;
    return STATUS_OK;
}

enum status
late__next(struct execution *ex, struct batch **batch_out)
{
    struct late_rows *late = &ex->late;
    *batch_out = NULL;
    if (late->from == NULL || late->next == late->from->row_count) {
        late->next = 0;
        TRY(exec__next(ex->root, &late->from));
        if (late->from == NULL) {
            return STATUS_OK;
        }
    }
    bool any;
    unsigned count = count_rows(ex, &any);
    if (LIKELY(!any && late->next == 0)) {
        *batch_out = late->from;
        late->next = count;
        return STATUS_OK;
    }
    scratch__reset(&late->scratch);
    late->out = (struct batch){.row_count = count, .column_count = late->from->column_count};
    late->out.columns =
        arena_array(&late->scratch.arena, struct vector, late->out.column_count);
    for (unsigned i = 0; i < late->out.column_count; i++) {
        late->out.columns[i] = window(&late->from->columns[i], late->next);
    }
    for (unsigned i = 0; i < ex->plan->late_count; i++) {
        TRY(load_late(ex, i, count));
    }
    late->next += count;
    *batch_out = &late->out;
    return STATUS_OK;
}
