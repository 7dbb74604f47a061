/* table_apply_rows.c: many new rows of another node (EFFECT_INSERT_ROWS). They go in together,
 * as they did there; one by one only where the row map knows some of their numbers already,
 * from a writer or an attempt that was undone (walks C and D).
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "storage/heap/discard.h"
#include "storage/heap/new_rows.h"
#include "storage/heap/place.h"
#include "storage/heap/row_map.h"
#include "storage/store_shared.h"

#include <stdlib.h>

struct applied_rows {
    const struct applier *applier;
    const struct effect *effect;
    struct heap heap;
    struct slice *tuples;
};

static enum status
read_tuples(struct applied_rows *a, struct hash128 *hash_out, struct diag *diag)
{
    struct reader in = reader_make(a->effect->bytes); /* the decoder has counted them */
    const struct table_definition *definition = a->heap.definition;
    for (uint64_t i = 0; i < a->effect->number; i++) {
        struct row_id row = {a->effect->row.v + i};
        a->tuples[i] = read_bytes(&in);
        TRY(tuple_check(a->tuples[i], definition->kinds, definition->column_count, diag));
        TRY(place_check_size(&a->heap, a->tuples[i], diag));
        *hash_out = hash128_add(*hash_out, heap_row_hash(&a->heap, row, a->tuples[i]));
    }
    return STATUS_OK;
}

static enum status
are_unknown(const struct applied_rows *a, bool *unknown_out, struct diag *diag)
{
    *unknown_out = true;
    for (uint64_t i = 0; i < a->effect->number && *unknown_out; i++) {
        struct version_at at;
        TRY(row_map_read(&a->heap, (struct row_id){a->effect->row.v + i}, NULL, &at, diag));
        *unknown_out = version_at_none(at);
    }
    return STATUS_OK;
}

static enum status
apply_together(const struct applied_rows *a,
               enum status (*step)(struct new_rows *rows, struct diag *diag), struct diag *diag)
{
    unsigned count = (unsigned)a->effect->number; /* an entry has fewer bytes than that */
    for (unsigned from = 0; from < count; from += TABLE_ROWS_MAX) {
        struct new_rows rows = {.heap = &a->heap,
                                .view = a->applier->view,
                                .xid = a->applier->xid,
                                .writer = a->effect->writer,
                                .first = {a->effect->row.v + from},
                                .tuples = a->tuples + from,
                                .count = MIN(count - from, TABLE_ROWS_MAX)};
        TRY(step(&rows, diag));
    }
    return STATUS_OK;
}

static enum status
apply_one_by_one(const struct applied_rows *a, struct diag *diag)
{
    struct buf old = BUF_EMPTY; /* stays empty: they are new */
    enum status status = STATUS_OK;
    for (uint64_t i = 0; i < a->effect->number && status == STATUS_OK; i++) {
        struct effect effect = {.kind = EFFECT_INSERT,
                                .object = a->effect->object,
                                .writer = a->effect->writer,
                                .row = {a->effect->row.v + i},
                                .bytes = a->tuples[i]};
        status = table_apply_row(a->applier, &effect, &old, diag);
    }
    buf_deinit(&old);
    return status;
}

static enum status
apply(struct applied_rows *a, struct hash128 *hash_out, struct diag *diag)
{
    bool unknown = false;
    TRY(read_tuples(a, hash_out, diag));
    TRY(are_unknown(a, &unknown, diag));
    if (!unknown) {
        return apply_one_by_one(a, diag);
    }
    body_raise_row_mark(a->heap.body,
                        (struct row_id){a->effect->row.v + a->effect->number - 1});
    return apply_together(a, new_rows_insert, diag);
}

static struct applied_rows
begin(const struct applier *applier, const struct effect *effect)
{
    struct applied_rows a = {
        .applier = applier, .effect = effect, .heap = applier_heap(applier)};
    a.tuples = malloc((size_t)effect->number * sizeof(a.tuples[0]));
    ASSERT(a.tuples != NULL);
    return a;
}

enum status
table_apply_rows(const struct applier *applier, const struct effect *effect,
                 struct hash128 *hash_out, struct diag *diag)
{
    struct applied_rows a = begin(applier, effect);
    *hash_out = (struct hash128){0};
    enum status status = apply(&a, hash_out, diag);
    free(a.tuples);
    return status;
}

enum status
table_apply__entries_of_rows(const struct applier *applier, const struct effect *effect,
                             struct diag *diag)
{
    struct applied_rows a = begin(applier, effect);
    struct reader in = reader_make(effect->bytes);
    for (uint64_t i = 0; i < effect->number; i++) {
        a.tuples[i] = read_bytes(&in);
    }
    enum status status = apply_together(&a, new_rows_add_entries, diag);
    free(a.tuples);
    return status;
}
