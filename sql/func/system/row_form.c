/* row_form.c: see postgres_form.h. While a row is too long, its longest value is compressed or
 * moved outside. Columns with STORAGE MAIN come last, and those with PLAIN never.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/wait.h"
#include "sql/func/system/postgres_form.h"
#include "storage/heap/pack.h"

#define ROW_BYTES_WANTED 2032U /* four rows a page */
#define ROW_BYTES_OF_PAGE 8160U
#define POINTER_BYTES 18U
#define WORTHWHILE_BYTES 24U       /* a value up to this size is left alone */
#define COMPRESSED_HEADER_BYTES 8U /* both sizes */

struct shrinking {
    struct arena *arena;
    struct form_column *columns;
    unsigned count;
    bool *is_short, *was_tried;
};

static size_t
stored_row_size(const struct shrinking *s)
{
    size_t size = 0;
    bool has_null = false;
    for (unsigned i = 0; i < s->count; i++) {
        const struct form_column *column = &s->columns[i];
        has_null |= column->value.is_null;
        if (!column->value.is_null) {
            size = column->place == FORM_OUTSIDE ? size + POINTER_BYTES
                   : s->is_short[i]              ? size + column->size
                                    : form_padded(size, column->type->align) + column->size;
        }
    }
    return form_row_header_size(s->count, has_null) + size;
}

/* The number of the next column to shrink. `count`: there is none, or the row fits. */
static unsigned
choose(const struct shrinking *s, size_t room, bool of_main, bool to_compress)
{
    unsigned chosen = s->count;
    size_t longest = WORTHWHILE_BYTES;
    if (waiter_work(s->count) || stored_row_size(s) <= room) {
        return chosen;
    }
    for (unsigned i = 0; i < s->count; i++) {
        const struct form_column *column = &s->columns[i];
        if (column->size > longest && column->type->length == -1 && column->storage != 'p' &&
            (column->storage == 'm') == of_main && column->place != FORM_OUTSIDE &&
            !(to_compress && s->was_tried[i])) {
            chosen = i;
            longest = column->size;
        }
    }
    return chosen;
}

static size_t
lz4_size(struct arena *arena, struct slice bytes)
{
    const struct arena_mark mark = arena_mark(arena);
    uint8_t *packed = arena_alloc(arena, pack_bound(MIN(bytes.size, PACK_BLOCK_BYTES)));
    size_t total = 0;
    for (size_t at = 0; at < bytes.size && !waiter_work(PACK_BLOCK_BYTES);
         at += PACK_BLOCK_BYTES) {
        const struct slice block =
            slice_make(bytes.data + at, MIN(bytes.size - at, PACK_BLOCK_BYTES));
        const size_t size = pack(block, packed);
        total += size == 0 ? block.size : size;
    }
    arena_rewind(arena, mark);
    return total;
}

static void
compress(const struct shrinking *s, unsigned no)
{
    struct form_column *column = &s->columns[no];
    struct buf form = BUF_EMPTY;
    s->was_tried[no] = true;
    if (column->storage == 'e') {
        return;
    }
    form_append(&form, s->arena, column->type, &column->value);
    const struct slice data =
        slice_make(form.data + FORM_LENGTH_BYTES, form.size - FORM_LENGTH_BYTES);
    const size_t size = (column->compression == 'l' ? lz4_size : pglz_size)(s->arena, data);
    if (size > 0 && COMPRESSED_HEADER_BYTES + size + 2 < data.size) {
        column->place = FORM_COMPRESSED;
        column->size = COMPRESSED_HEADER_BYTES + size;
        s->is_short[no] = false;
    }
    buf_deinit(&form);
}

/* Outside the row, the length does not count. */
static void
move_outside(const struct shrinking *s, unsigned no)
{
    s->columns[no].place = FORM_OUTSIDE;
    s->columns[no].size -= s->is_short[no] ? 1 : FORM_LENGTH_BYTES;
}

void
form_store_row(struct arena *arena, struct form_column *columns, unsigned count)
{
    const struct arena_mark mark = arena_mark(arena);
    const struct shrinking s = {arena, columns, count, arena_array(arena, bool, count),
                                arena_array(arena, bool, count)};
    struct buf form = BUF_EMPTY;
    bool has_null = false;
    for (unsigned i = 0; i < count; i++) {
        struct form_column *column = &columns[i];
        has_null |= column->value.is_null;
        buf_clear(&form);
        if (!column->value.is_null) {
            form_append(&form, arena, column->type, &column->value);
            s.is_short[i] = column->type->length == -1 && column->storage != 'p' &&
                            form.size - FORM_LENGTH_BYTES < FORM_SHORT_BYTES_MAX;
        }
        column->place = FORM_PLAIN;
        column->size = s.is_short[i] ? form.size - FORM_LENGTH_BYTES + 1 : form.size;
    }
    buf_deinit(&form);
    unsigned no;
    while ((no = choose(&s, ROW_BYTES_WANTED, false, true)) < count) {
        compress(&s, no);
        if (form_row_header_size(count, has_null) + columns[no].size > ROW_BYTES_WANTED) {
            move_outside(&s, no);
        }
    }
    while ((no = choose(&s, ROW_BYTES_WANTED, false, false)) < count) {
        move_outside(&s, no);
    }
    while ((no = choose(&s, ROW_BYTES_WANTED, true, true)) < count) {
        compress(&s, no);
    }
    while ((no = choose(&s, ROW_BYTES_OF_PAGE, true, false)) < count) {
        move_outside(&s, no);
    }
    arena_rewind(arena, mark);
}
