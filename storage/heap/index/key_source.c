/* key_source.c: see long_value.h. Keys are made of plain values. A key column that is packed or
 * long is rare: then the row is written again with that column plain, and the key is made of
 * that. The same is done for a key column of which a stand-in has no copy (wide_row.h).
 *
 * A long value may have to be read from disk, which nobody may do who holds a latch. Such a
 * look notes what it lacks; its caller lets go, has it read, and looks again.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "storage/btree/key.h"
#include "storage/btree/key_pieces.h"
#include "storage/heap/long_value.h"
#include "storage/heap/walk.h"

struct known_value {
    struct known_value *next;
    struct row_id first; /* piece */
    struct column_value value;
    size_t size;        /* to be read */
    struct slice bytes; /* data NULL: its pieces are gone, with all who could see it */
};

void
key_source_deinit(struct key_source *source)
{
    arena_deinit(&source->arena);
    buf_deinit(&source->tuple);
    source->known = source->wanted = NULL;
}

static struct known_value *
find_known(const struct key_source *source, struct row_id first)
{
    struct known_value *known = source->known;
    while (known != NULL && known->first.v != first.v) {
        known = known->next;
    }
    return known;
}

/* A program needs the whole text: it may be md5(). Terms need the whole tsvector.
 * Otherwise the key of a longer text is refused, or found to be none, all the same. */
static size_t
bytes_needed(enum column_kind kind, const struct column_value *value, bool whole)
{
    size_t size = column_value_size(value);
    return kind == COLUMN_BYTES && !whole ? MIN(size, KEY_BYTES_MAX) : size;
}

static void
want(struct key_source *source, const struct column_value *value, size_t size)
{
    struct known_value *wanted = arena_new(&source->arena, struct known_value);
    *wanted = (struct known_value){.next = source->wanted,
                                   .first = long_value_of(value).first,
                                   .value = *value,
                                   .size = size};
    wanted->value.bytes = arena_copy(&source->arena, value->bytes);
    source->wanted = wanted;
}

/* *value becomes plain; false: not yet. */
static bool
make_plain(struct key_source *source, const struct heap *heap, enum column_kind kind,
           bool whole, struct column_value *value)
{
    column_value_take_lent(value); /* of a row that is looked for before it is stored */
    size_t size = bytes_needed(kind, value, whole);
    struct column_value plain = {0};
    if (value->form == COLUMN_PLAIN) {
        plain.bytes = slice_make(value->bytes.data, size);
    } else if (value->form == COLUMN_PACKED) {
        uint8_t *bytes = arena_alloc(&source->arena, MAX(size, 1U));
        plain.is_null = heap_value_read(heap, NULL, value, bytes, size, NULL) != STATUS_OK;
        plain.bytes = slice_make(bytes, size);
    } else {
        const struct known_value *known = find_known(source, long_value_of(value).first);
        if (known == NULL || known->size < size) {
            want(source, value, size);
            return false;
        }
        plain.is_null = known->bytes.data == NULL;
        plain.bytes = known->bytes;
    }
    *value = plain;
    return true;
}

static bool
lacks_copy(const struct index_definition *definition, const struct column_value *values,
           unsigned count)
{
    for (unsigned i = 0; i < index_source_count(definition); i++) {
        unsigned no = index_source(definition, i);
        if (no < count && values[no].form == COLUMN_ELSEWHERE) {
            return true;
        }
    }
    return false;
}

/* `values` are those of the stand-in `tuple`. Afterwards none of them is elsewhere: they are
 * those of the whole tuple if the index needs that, and else NULL. False: not yet. */
static bool
resolve_stand_in(struct key_source *source, const struct heap *heap,
                 const struct index_definition *definition, struct slice tuple,
                 struct column_value *values, unsigned count)
{
    if (lacks_copy(definition, values, count)) {
        struct column_value whole = tuple_whole_reference(tuple);
        if (!make_plain(source, heap, COLUMN_BYTES, true, &whole)) {
            return false;
        }
        if (!whole.is_null) {
            tuple_decode(whole.bytes, heap->definition->kinds, count, values);
        }
    }
    for (unsigned i = 0; i < count; i++) {
        if (values[i].form == COLUMN_ELSEWHERE) {
            values[i] = (struct column_value){.is_null = true};
        }
    }
    return true;
}

bool
key_source__tuple(struct key_source *source, const struct heap *heap,
                  const struct index_definition *definition, struct slice *tuple)
{
    struct column_value values[TUPLE_COLUMNS_MAX]; /* only the first ones are touched */
    /* The version may have later columns, which this definition of the table does not know. */
    unsigned count = MIN(tuple_column_count(*tuple), key_columns_needed(definition));
    bool all = true, changed = tuple_is_stand_in(*tuple);
    tuple_decode(*tuple, heap->definition->kinds, count, values);
    if (changed && !resolve_stand_in(source, heap, definition, *tuple, values, count)) {
        return false;
    }
    bool whole = definition->program.size > 0 || index_is_inverted(definition);
    for (unsigned i = 0; i < index_source_count(definition); i++) {
        unsigned no = index_source(definition, i);
        if (no < count && !values[no].is_null && values[no].form != COLUMN_PLAIN) {
            enum column_kind kind = heap->definition->kinds[no];
            changed = true;
            all = make_plain(source, heap, kind, whole, &values[no]) && all;
        }
    }
    if (all && changed) {
        buf_clear(&source->tuple);
        tuple_encode_whole(&source->tuple, heap->definition->kinds, values, count);
        *tuple = buf_slice(&source->tuple);
    }
    return all;
}

enum status
key_source_read(struct key_source *source, const struct heap *heap, struct diag *diag)
{
    while (source->wanted != NULL) {
        struct known_value *wanted = source->wanted;
        struct diag local;
        diag_clear(&local);
        uint8_t *bytes = arena_alloc(&source->arena, MAX(wanted->size, 1U));
        enum status status =
            heap_value_read(heap, NULL, &wanted->value, bytes, wanted->size, &local);
        if (status != STATUS_OK && status != STATUS_NOT_FOUND) {
            return diag_fail(diag, status, local.sqlstate, "%s", local.message);
        }
        wanted->bytes = slice_make(status == STATUS_OK ? bytes : NULL, wanted->size);
        source->wanted = wanted->next;
        wanted->next = source->known;
        source->known = wanted;
    }
    return STATUS_OK;
}

enum status
key_source_plain(struct key_source *source, const struct heap *heap,
                 const struct index_definition *definition, struct slice *tuple,
                 struct diag *diag)
{
    while (!key_source_tuple(source, heap, definition, tuple)) {
        TRY(key_source_read(source, heap, diag));
    }
    return STATUS_OK;
}
