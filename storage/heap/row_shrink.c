/* row_shrink.c: a row that is too long for a page, or takes too much of one, is made smaller:
 * its longest value is compressed, and if the row is still too long the longest goes out, and
 * so on. What an index needs stays in the row as it is, unless the row would not fit at all.
 * A row that has too many columns for that goes out as a whole (wide_row.h).
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/arena.h"
#include "base/errors.h"
#include "base/release.h"
#include "storage/heap/long_value.h"
#include "storage/heap/walk.h"
#include "storage/heap/wide_row.h"
#include "storage/page/pages_versions.h"
#include "storage/value/jsonb_layout.h"

#define JSONB_OFFSETS_SINCE RELEASE_NUMBER(0, 6, 1)
#define LONG_ENOUGH ((size_t)128) /* to be worth a look, while the row would fit */
/* The reference to a short value: two sizes of a byte each, and a piece number, which a row map
 * limits to 44 bits. */
#define SHORT_REFERENCE_BYTES ((size_t)9)

struct shrinking {
    struct txn *txn;
    const struct table_view *view;
    struct heap heap;
    struct arena arena;
    unsigned count;
    struct column_value *values;
    bool *is_key, *was_packed; /* by column */
    size_t size;               /* of the row, as the values are now */
    bool keeps_short_values;   /* to move them out would not make the row fit */
};

static struct column_value *
decode(struct shrinking *s, struct slice tuple, unsigned *count_out)
{
    *count_out = tuple_column_count(tuple);
    struct column_value *values =
        arena_array(&s->arena, struct column_value, MAX(*count_out, 1U));
    tuple_decode(tuple, s->heap.definition->kinds, *count_out, values);
    return values;
}

static void
begin(struct shrinking *s, struct slice tuple)
{
    s->values = decode(s, tuple, &s->count);
    s->is_key = arena_array(&s->arena, bool, MAX(s->count, 1U));
    s->was_packed = arena_array(&s->arena, bool, MAX(s->count, 1U));
    for (unsigned i = 0; i < s->view->index_count; i++) {
        const struct index_definition *index = s->view->indexes[i]->index_def;
        for (unsigned c = 0; c < index_source_count(index); c++) {
            if (index_source(index, c) < s->count) {
                s->is_key[index_source(index, c)] = true;
            }
        }
    }
    s->size = TUPLE_HEADER_BYTES + (s->count + 7) / 8;
    size_t least = s->size;
    for (unsigned i = 0; i < s->count; i++) {
        unsigned fixed = column_kind_size(s->heap.definition->kinds[i]);
        column_value_take_lent(&s->values[i]);
        if (!s->values[i].is_null) {
            size_t size = fixed != 0 ? fixed : tuple_column_bytes(&s->values[i]);
            s->size += size;
            least += fixed != 0 ? fixed : MIN(size, SHORT_REFERENCE_BYTES + 1);
        }
    }
    s->keeps_short_values =
        least > heap_tuple_max(s->heap.page_size) && wide_rows_are_allowed(&s->heap);
}

static void
replace(struct shrinking *s, unsigned column, const struct column_value *by)
{
    s->size -= tuple_column_bytes(&s->values[column]);
    s->values[column] = *by;
    s->size += tuple_column_bytes(by);
}

/* An application that writes the whole row again gives long values that are there already. */
static enum status
share_unchanged(struct shrinking *s, struct slice old, struct diag *diag)
{
    if (old.size == 0 || tuple_is_plain(old)) {
        return STATUS_OK;
    }
    unsigned old_count;
    const struct column_value *values = decode(s, old, &old_count);
    for (unsigned i = 0; i < MIN(s->count, old_count); i++) {
        bool equal = false;
        if (values[i].form == COLUMN_LONG && s->values[i].form == COLUMN_PLAIN &&
            !s->values[i].is_null) {
            TRY(heap_value_equals(&s->heap, NULL, &values[i], s->values[i].bytes, &equal,
                                  diag));
        }
        if (equal) {
            replace(s, i, &values[i]);
        }
    }
    return STATUS_OK;
}

/* Offsets are added after the first search for an unchanged value, which may have none. */
static enum status
add_jsonb_offsets(struct shrinking *s, struct slice old, struct diag *diag)
{
    if (pages_versions(s->heap.pages).cluster < JSONB_OFFSETS_SINCE) {
        return STATUS_OK;
    }
    const size_t size_before = s->size;
    for (unsigned i = 0; i < s->count; i++) {
        struct column_value value = s->values[i];
        if (s->heap.definition->kinds[i] == COLUMN_JSONB && value.form == COLUMN_PLAIN &&
            !value.is_null && value.bytes.size > ROW_BYTES_GOAL) {
            value.bytes = jsonb_with_offsets(value.bytes, &s->arena);
            replace(s, i, &value);
        }
    }
    return s->size == size_before ? STATUS_OK : share_unchanged(s, old, diag);
}

static bool
has_flag(const struct shrinking *s, unsigned column, unsigned flag)
{
    return (s->heap.definition->storage_flags[column] & flag) != 0;
}

static bool
may_pack(const struct shrinking *s, unsigned column)
{
    return !s->was_packed[column] && s->values[column].form == COLUMN_PLAIN &&
           s->values[column].bytes.size <= TUPLE_PACKED_MAX &&
           !has_flag(s, column, COLUMN_NOT_PACKED);
}

/* The longest value that may be made smaller; s->count: none. */
static unsigned
find_longest(const struct shrinking *s, bool must_fit)
{
    size_t longest = must_fit && !s->keeps_short_values ? SHORT_REFERENCE_BYTES : LONG_ENOUGH;
    unsigned found = s->count;
    for (unsigned i = 0; i < s->count; i++) {
        const struct column_value *value = &s->values[i];
        bool may = column_kind_size(s->heap.definition->kinds[i]) == 0 && !value->is_null &&
                   value->form != COLUMN_LONG &&
                   (must_fit || !s->is_key[i] || value->bytes.size > ROW_BYTES_GOAL);
        may &= must_fit || !has_flag(s, i, COLUMN_STAYS_IN_ROW) || may_pack(s, i);
        if (may && value->bytes.size > longest) {
            longest = value->bytes.size;
            found = i;
        }
    }
    return found;
}

/* The value stays as it is if compression does not pay. */
static void
pack_value(struct shrinking *s, unsigned column)
{
    struct slice bytes = s->values[column].bytes;
    s->was_packed[column] = true;
    struct arena_mark mark = arena_mark(&s->arena);
    uint8_t *packed = arena_alloc(&s->arena, pack_bound(bytes.size) + 8);
    size_t size = pack(bytes, packed + 3);
    if (size == 0) {
        arena_rewind(&s->arena, mark);
        return;
    }
    packed[0] = (uint8_t)(bytes.size | 0x80); /* the size as a varint of three bytes */
    packed[1] = (uint8_t)(bytes.size >> 7 | 0x80);
    packed[2] = (uint8_t)(bytes.size >> 14);
    replace(
        s, column,
        &(struct column_value){.form = COLUMN_PACKED, .bytes = slice_make(packed, size + 3)});
}

/* The value to make smaller next; s->count: the row stays as it is. */
static unsigned
next_column(const struct shrinking *s)
{
    unsigned column = s->size > ROW_BYTES_GOAL ? find_longest(s, false) : s->count;
    return column == s->count && s->size > ROW_BYTES_SMALLEST ? find_longest(s, true) : column;
}

static enum status
shrink(struct shrinking *s, struct diag *diag)
{
    for (;;) {
        unsigned column = next_column(s);
        if (column == s->count) {
            return STATUS_OK;
        }
        if (may_pack(s, column)) {
            pack_value(s, column);
            continue;
        }
        uint8_t *reference = arena_alloc(&s->arena, REFERENCE_BYTES_MAX);
        struct column_value value = s->values[column];
        TRY(heap_value_write(s->txn, &s->heap, &value, !has_flag(s, column, COLUMN_NOT_PACKED),
                             reference, diag));
        replace(s, column, &value);
    }
    return STATUS_OK;
}

static bool
is_too_wide(const struct shrinking *s)
{
    return s->size > heap_tuple_max(s->heap.page_size);
}

bool
row_can_shrink(struct txn *txn, const struct table_view *view, struct slice tuple)
{
    struct shrinking s = {
        .txn = txn, .view = view, .heap = heap_of(txn_store(txn), view->table)};
    arena_init(&s.arena);
    begin(&s, tuple);
    bool can = is_too_wide(&s) || next_column(&s) != s.count;
    arena_deinit(&s.arena);
    return can;
}

enum status
row_shrink(struct txn *txn, const struct table_view *view, struct slice tuple, struct slice old,
           struct buf *out, struct diag *diag)
{
    struct buf old_whole = BUF_EMPTY;
    struct shrinking s = {
        .txn = txn, .view = view, .heap = heap_of(txn_store(txn), view->table)};
    arena_init(&s.arena);
    begin(&s, tuple);
    enum status status = row_make_whole(&s.heap, NULL, &old, &old_whole, diag);
    if (status == STATUS_OK) {
        status = share_unchanged(&s, old, diag);
    }
    if (status == STATUS_OK) {
        status = add_jsonb_offsets(&s, old, diag);
    }
    if (status == STATUS_OK) {
        status = shrink(&s, diag);
    }
    if (status == STATUS_OK) {
        buf_clear(out);
        tuple_encode(out, s.heap.definition->kinds, s.values, s.count);
        status = is_too_wide(&s) ? wide_row_write(txn, &s.heap, s.is_key, out, diag) : status;
    }
    buf_deinit(&old_whole);
    arena_deinit(&s.arena);
    return status;
}
