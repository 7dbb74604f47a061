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

/* Loads for all rows what the filter needs of all. *filter_out loads the rest itself. */
static enum status
prepare_filter(struct decoder *decoder, struct node *node, struct px **filter_out)
{
    struct px *filter = *filter_out = node->plan->filter;
    const enum bytes_need most =
        decoder->past == NULL && decoder->source.v >= CATALOG_OBJECT_ID_END ? BYTES_OF_SOME_ROWS
                                                                            : BYTES_OF_NO_ROW;
    for (unsigned s = 0; s < filter->slot_count; s++) {
        const unsigned slot = filter->slots[s];
        const enum bytes_need need = px_needs_bytes(filter, slot);
        if (need == BYTES_OF_SOME_ROWS && need <= most) {
            *filter_out =
                px_with_loads(&node->scratch.arena, *filter_out, slot, decoder->source);
        }
        for (unsigned i = 0; need > most && i < decoder->cell_count; i++) {
            struct long_cell *cell = &decoder->cells[i];
            TRY(cell->slot == slot ? load(decoder, node, cell, cell->row) : STATUS_OK);
        }
    }
    return STATUS_OK;
}

/* The rows that the filter leaves, at their old numbers; the batch is narrowed. */
static enum status
select_rows(struct decoder *decoder, struct node *node, uint16_t *rows, unsigned *count_out)
{
    struct px *filter;
    struct batch *out = &node->out;
    TRY(prepare_filter(decoder, node, &filter));
    TRY(exec__filter_rows_by(node, filter, out, rows, count_out));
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

/* ---- references in batches ---- */

/* A reference that names its table begins with this byte and the table's id. The head of a long
 * value in a row is odd. */
#define NAMES_TABLE 0U
#define NAME_BYTES (1 + sizeof(struct object_id))

static bool
names_table(struct slice late)
{
    return late.data[0] == NAMES_TABLE;
}

static struct object_id
table_of(struct slice late, struct object_id table)
{
    if (names_table(late)) {
        memcpy(&table, late.data + 1, sizeof(table));
    }
    return table;
}

static struct column_value
reference_of(struct slice late)
{
    const size_t skipped = names_table(late) ? NAME_BYTES : 0;
    struct reader in =
        reader_make(slice_make(late.data + skipped, (late.size & ~SLICE_LATE) - skipped));
    uint64_t head = read_varint(&in);
    return (struct column_value){.form = (enum column_form)(head >> 1 & 3),
                                 .bytes = slice_make(in.next, reader_left(&in))};
}

static bool
is_reference(const struct vector *column, unsigned row)
{
    return !vector_is_null(column, row) &&
           (VECTOR_AT(column, struct slice, row).size & SLICE_LATE) != 0;
}

static bool
has_references(const struct vector *column, unsigned row_count)
{
    const struct slice *values = column->data;
    const unsigned count = column->is_constant ? MIN(row_count, 1U) : row_count;
    size_t sizes = 0;
    for (unsigned i = 0; i < count; i++) {
        sizes |= column->nulls != NULL && column->nulls[i] ? 0 : values[i].size;
    }
    return (sizes & SLICE_LATE) != 0;
}

/* Gives the vector slices of its own, because others may read it too. Returns their number. */
static unsigned
own_slices(struct vector *column, unsigned row_count, struct arena *arena)
{
    const unsigned count = column->is_constant ? 1 : row_count;
    const size_t size = count * sizeof(struct slice);
    column->data = memcpy(arena_alloc(arena, size), column->data, size);
    return count;
}

enum status
late__load(struct execution *ex, struct object_id table, unsigned row_count,
           struct arena *arena, struct vector *column)
{
    const unsigned count =
        has_references(column, row_count) ? own_slices(column, row_count, arena) : 0;
    struct slice *values = column->data;
    for (unsigned i = 0; i < count; i++) {
        if (is_reference(column, i)) {
            struct column_value value = reference_of(values[i]);
            TRY(stored_value_load(ex->cx, table_of(values[i], table), &value, arena));
            values[i] = value.bytes;
        }
    }
    return STATUS_OK;
}

void
late__keep_sizes(unsigned row_count, struct arena *arena, struct vector *column)
{
    const unsigned count =
        has_references(column, row_count) ? own_slices(column, row_count, arena) : 0;
    struct slice *values = column->data;
    for (unsigned i = 0; i < count; i++) {
        if (is_reference(column, i)) {
            const struct column_value value = reference_of(values[i]);
            values[i] = (struct slice){.size = column_value_size(&value)};
        }
    }
}

static size_t
size_of_value(const struct vector *column, unsigned row)
{
    const struct slice bytes = VECTOR_AT(column, struct slice, row);
    if (!is_reference(column, row)) {
        return bytes.size;
    }
    const struct column_value value = reference_of(bytes);
    return column_value_size(&value);
}

/* Has one of the rows [first, end) a value of that size? */
static bool
has_size(const struct vector *column, unsigned first, unsigned end, size_t size)
{
    for (unsigned row = first; row < end; row++) {
        if (!vector_is_null(column, row) && size_of_value(column, row) == size) {
            return true;
        }
    }
    return false;
}

enum status
late__load_equally_long(struct execution *ex, struct object_id table,
                        const struct vector *other, unsigned row_count, struct arena *arena,
                        struct vector *column)
{
    const unsigned count =
        has_references(column, row_count) ? own_slices(column, row_count, arena) : 0;
    struct slice *values = column->data;
    for (unsigned i = 0; i < count; i++) {
        if (!is_reference(column, i)) {
            continue;
        }
        struct column_value value = reference_of(values[i]);
        const size_t size = column_value_size(&value);
        if (has_size(other, i, column->is_constant ? row_count : i + 1, size)) {
            TRY(stored_value_load(ex->cx, table_of(values[i], table), &value, arena));
            values[i] = value.bytes;
        } else {
            values[i] = (struct slice){.size = size};
        }
    }
    return STATUS_OK;
}

static void
name_table(struct object_id table, unsigned row_count, struct arena *arena,
           struct vector *column)
{
    const unsigned count =
        has_references(column, row_count) ? own_slices(column, row_count, arena) : 0;
    struct slice *values = column->data;
    for (unsigned i = 0; i < count; i++) {
        if (is_reference(column, i) && !names_table(values[i])) {
            const size_t size = values[i].size & ~SLICE_LATE;
            uint8_t *named = arena_alloc(arena, NAME_BYTES + size);
            named[0] = NAMES_TABLE;
            memcpy(named + 1, &table, sizeof(table));
            memcpy(named + NAME_BYTES, values[i].data, size);
            values[i] = slice_make(named, (NAME_BYTES + size) | SLICE_LATE);
        }
    }
}

/* How many of the rows in hand come next. The first batches are small, because the reader may
 * need only a few rows, as a queue does that locks the first free one. */
static unsigned
count_rows(const struct node *node)
{
    const struct late_rows *late = node->late;
    size_t bytes = 0;
    unsigned row = late->next;
    const unsigned end = MIN(late->from->row_count, 2 * row + 2);
    for (; row < end && bytes <= LONG_BYTES_MAX; row++) {
        for (const struct plan_late *one = node->plan->late; one != NULL; one = one->next) {
            const struct vector *column = &late->from->columns[one->slot];
            if (is_reference(column, row)) {
                const struct column_value value =
                    reference_of(VECTOR_AT(column, struct slice, row));
                bytes += column_value_size(&value);
            }
        }
    }
    return row - late->next;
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
give_next_rows(struct node *node, struct batch **batch_out)
{
    struct late_rows *late = node->late;
    struct batch *out = &late->out;
    struct arena *arena = &late->scratch.arena;
    TRY(txn_check(node->ex->cx->txn, node->ex->cx->diag));
    scratch__reset(&late->scratch);
    *out =
        (struct batch){.row_count = count_rows(node), .column_count = late->from->column_count};
    out->columns = arena_array(arena, struct vector, out->column_count);
    for (unsigned i = 0; i < out->column_count; i++) {
        out->columns[i] = window(&late->from->columns[i], late->next);
    }
    for (const struct plan_late *one = node->plan->late; one != NULL; one = one->next) {
        struct vector *column = &out->columns[one->slot];
        if (one->action == LATE_LOAD) {
            TRY(late__load(node->ex, one->table, out->row_count, arena, column));
        } else if (one->action == LATE_NAME) {
            name_table(one->table, out->row_count, arena, column);
        }
    }
    late->next += out->row_count;
    late->from = late->next < late->from->row_count ? late->from : NULL;
    *batch_out = out;
    return STATUS_OK;
}

enum status
late__next(struct node *node, struct batch **batch_out)
{
    struct late_rows *late = node->late;
    *batch_out = NULL;
    if (late->from == NULL) {
        struct batch *all;
        bool any = false;
        TRY(exec__next_whole(node, &all));
        for (const struct plan_late *one = node->plan->late; all != NULL && one != NULL;
             one = one->next) {
            any = any || has_references(&all->columns[one->slot], all->row_count);
        }
        if (LIKELY(!any)) {
            *batch_out = all;
            return STATUS_OK;
        }
        late->from = all;
        late->next = 0;
    }
    return give_next_rows(node, batch_out);
}
