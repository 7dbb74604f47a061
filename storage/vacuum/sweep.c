/* sweep.c: index entries of undone versions whose keys cannot be computed any more. They are
 * found by their row ids, in one pass over the index
 * (docs/adr/0045-undone-versions-and-key-claims.md).
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/btree/key.h"
#include "storage/heap/version.h"
#include "storage/heap/walk.h"
#include "storage/vacuum/vacuum_internal.h"

static bool
reads_long_value(const struct vacuum *vacuum, const struct index_definition *definition,
                 struct slice tuple)
{
    struct column_value values[TUPLE_COLUMNS_MAX];
    tuple_decode(tuple, vacuum->heap.definition->kinds, key_columns_needed(definition), values);
    for (unsigned i = 0; i < index_source_count(definition); i++) {
        uint16_t no = index_source(definition, i);
        if (no != COLUMN_COMPUTED &&
            (values[no].form == COLUMN_LONG || values[no].form == COLUMN_ELSEWHERE)) {
            return true;
        }
    }
    return false;
}

/* An undone version may have columns that were undone with it, in the places where the table
 * has others by now. If its xid is younger than the index, the index's columns were there
 * first. Its long values are never read: another primary may have used their numbers again. */
bool
vacuum__knows_keys(const struct vacuum *vacuum, const struct generation *index,
                   const struct version *version)
{
    if (!version_undone(vacuum->store, version)) {
        return true;
    }
    return version->xmin >= index->body->first_xid &&
           (tuple_is_plain(version->tuple) ||
            !reads_long_value(vacuum, index->index_def, version->tuple));
}

bool
vacuum__note_for_sweep(struct vacuum *vacuum)
{
    size_t before = vacuum->sweep_rows.count;
    for (unsigned d = 0; d < vacuum->dead_count; d++) {
        const struct version *version = &vacuum->dead[d].version;
        bool unknown = false;
        for (unsigned i = 0; i < vacuum->index_count; i++) {
            if (!vacuum__knows_keys(vacuum, vacuum->indexes[i], version)) {
                vacuum->sweeps[i] = unknown = true;
            }
        }
        if (unknown) {
            term_set_add(&vacuum->sweep_rows, version->row.v);
        }
    }
    return vacuum->sweep_rows.count > before;
}

/* Terms are removed row by row, so the row id is put in front of them for sorting. */
static void
add_found(struct key_list *found, const struct generation *index, struct btree_entry entry)
{
    uint8_t key[sizeof(entry.row.v) + TERM_BYTES];
    if (index_is_inverted(index->index_def)) {
        put_u64(key, entry.row.v);
        memcpy(key + sizeof(entry.row.v), entry.key.data, TERM_BYTES);
        entry.key = slice_make(key, sizeof(key));
    }
    key_list_add(found, entry, false);
}

static enum status
remove_by_row(struct vacuum *vacuum, const struct generation *index, struct key_list *found,
              struct diag *diag)
{
    struct term_set terms = {0};
    enum status status = STATUS_OK;
    bool ignored;
    key_list_sort(found);
    for (size_t i = 0; status == STATUS_OK && i < found->count; i++) {
        struct btree_entry entry = key_list_entry(found, i, &ignored);
        term_set_add(&terms, get_be64(entry.key.data + sizeof(entry.row.v)));
        if (i + 1 == found->count ||
            key_list_entry(found, i + 1, &ignored).row.v != entry.row.v) {
            status = vacuum__remove_terms(vacuum, index, entry.row, &terms, diag);
        }
    }
    term_set_deinit(&terms);
    return status;
}

static enum status
sweep_index(struct vacuum *vacuum, const struct generation *index, struct btree_cursor *cursor,
            struct key_list *found, struct diag *diag)
{
    struct btree tree = btree_of(vacuum->store, index);
    struct btree_bound all = {0};
    btree_cursor_start(cursor, &tree, all, all, false);
    do {
        TRY(vacuum__check_cancel(vacuum, diag));
        TRY(btree_cursor_next(cursor, diag));
        for (unsigned i = 0; i < cursor->count; i++) {
            struct btree_entry entry = btree_cursor_entry(cursor, i);
            if (term_set_has(&vacuum->sweep_rows, entry.row.v)) {
                add_found(found, index, entry);
            }
        }
        if (cursor->count == 0 || key_list_bytes(found) > COLLECTED_BYTES_MAX) {
            TRY(index_is_inverted(index->index_def)
                    ? remove_by_row(vacuum, index, found, diag)
                    : vacuum__remove_keys(vacuum, index, found, diag));
            key_list_clear(found);
        }
    } while (cursor->count > 0);
    return STATUS_OK;
}

enum status
vacuum__sweep(struct vacuum *vacuum, struct diag *diag)
{
    struct btree_cursor cursor;
    struct key_list found = {0};
    enum status status = STATUS_OK;
    btree_cursor_init(&cursor);
    term_set_sort(&vacuum->sweep_rows);
    for (unsigned i = 0; status == STATUS_OK && i < vacuum->index_count; i++) {
        if (vacuum->sweeps[i] && generation_index_state(vacuum->indexes[i]) != INDEX_INVALID) {
            status = sweep_index(vacuum, vacuum->indexes[i], &cursor, &found, diag);
        }
        vacuum->sweeps[i] = false;
    }
    vacuum->sweep_rows.count = 0;
    key_list_deinit(&found);
    btree_cursor_deinit(&cursor);
    return status;
}
