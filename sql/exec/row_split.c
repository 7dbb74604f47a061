/* row_split.c: rows that an operator puts off because its memory is full, in parts by their
 * hash. Equal rows are in one part, so that parts can be dealt with one after the other. A part
 * that is still too large is split again, by other bits.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/hash.h"
#include "sql/exec/spill.h"

#include <stdlib.h>

#define WAY_BITS 4U
_Static_assert(SPLIT_WAYS == 1U << WAY_BITS, "a level takes so many bits of the hash");

void
row_part__deinit(struct row_part *part)
{
    row_run__deinit(&part->runs[0]);
    row_run__deinit(&part->runs[1]);
}

void
row_split__init(struct row_split *split, struct execution *ex)
{
    *split = (struct row_split){.ex = ex};
}

void
row_split__set_side(struct row_split *split, unsigned side, const struct type *const *types,
                    unsigned column_count)
{
    split->types[side] = types;
    split->column_counts[side] = column_count;
}

void
row_split__reset(struct row_split *split)
{
    for (unsigned i = 0; split->filling != NULL && i < SPLIT_WAYS; i++) {
        row_part__deinit(&split->filling[i]);
    }
    for (unsigned i = 0; i < split->waiting_count; i++) {
        row_part__deinit(&split->waiting[i]);
    }
    memory_free(split->filling);
    memory_free(split->waiting);
    split->filling = split->waiting = NULL;
    split->waiting_count = split->waiting_capacity = 0;
    split->level = 0;
}

static enum status
begin(struct row_split *split)
{
    struct temp_file *file;
    TRY(spill__open_file(split->ex, &file));
    split->filling = memory_zalloc_anyway(SPLIT_WAYS * sizeof(*split->filling));
    ASSERT(split->filling != NULL);
    for (unsigned i = 0; i < SPLIT_WAYS; i++) {
        for (unsigned side = 0; side < 2; side++) {
            row_run__init(&split->filling[i].runs[side], split->ex, file, split->types[side],
                          split->column_counts[side]);
        }
        split->filling[i].level = split->level + 1;
    }
    temp_file_unref(file); /* the runs use it */
    return STATUS_OK;
}

/* Each level sees other bits, and none of them those that a hash table goes by. */
static unsigned
way_of(const struct row_split *split, uint64_t hash)
{
    return (unsigned)(hash_word(hash + split->level + 1) >> (64 - WAY_BITS));
}

enum status
row_split__add(struct row_split *split, unsigned side, const struct vector *columns,
               const uint64_t *hashes, const uint16_t *rows, unsigned count)
{
    uint16_t chosen[SPLIT_WAYS][BATCH_ROWS_MAX];
    unsigned counts[SPLIT_WAYS] = {0};
    if (split->filling == NULL) {
        TRY(begin(split));
    }
    for (unsigned i = 0; i < count; i++) {
        uint16_t row = rows == NULL ? (uint16_t)i : rows[i];
        unsigned way = way_of(split, hashes[row]);
        chosen[way][counts[way]++] = row;
    }
    unsigned column_count = split->column_counts[side];
    struct arena arena;
    arena_init(&arena);
    enum status status = STATUS_OK;
    struct vector *some = arena_array(&arena, struct vector, column_count + 1);
    for (unsigned way = 0; way < SPLIT_WAYS && status == STATUS_OK; way++) {
        for (unsigned c = 0; counts[way] > 0 && c < column_count; c++) {
            vector__gather(&some[c], &columns[c], chosen[way], counts[way], &arena);
        }
        if (counts[way] > 0) {
            status = row_run__add(&split->filling[way].runs[side], some, counts[way]);
        }
    }
    arena_deinit(&arena);
    return status;
}

/* What was filled waits from now on. */
static enum status
close_parts(struct row_split *split)
{
    if (split->waiting_count + SPLIT_WAYS > split->waiting_capacity) {
        split->waiting_capacity = split->waiting_capacity * 2 + SPLIT_WAYS;
        split->waiting = memory_resize_anyway(split->waiting, split->waiting_capacity *
                                                                  sizeof(*split->waiting));
        ASSERT(split->waiting != NULL);
    }
    uint64_t rows[2] = {0};
    for (unsigned i = SPLIT_WAYS; i-- > 0;) {
        for (unsigned side = 0; side < 2; side++) {
            TRY(row_run__finish(&split->filling[i].runs[side]));
            rows[side] += split->filling[i].runs[side].row_count;
        }
    }
    for (unsigned i = SPLIT_WAYS; i-- > 0;) {
        memcpy(split->filling[i].whole_rows, rows, sizeof(rows));
        split->waiting[split->waiting_count++] = split->filling[i];
    }
    memory_free(split->filling);
    split->filling = NULL;
    return STATUS_OK;
}

enum status
row_split__next(struct row_split *split, struct row_part *part_out, bool *any_out)
{
    if (split->filling != NULL) {
        TRY(close_parts(split));
    }
    *any_out = false;
    while (!*any_out && split->waiting_count > 0) {
        *part_out = split->waiting[--split->waiting_count];
        *any_out = part_out->runs[0].row_count + part_out->runs[1].row_count > 0;
        if (!*any_out) {
            row_part__deinit(part_out);
        }
    }
    split->level = *any_out ? part_out->level : 0;
    return STATUS_OK;
}
