/* serial_keys.c: see serial_keys.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/heap/serial_keys.h"
#include "base/errors.h"
#include "storage/btree/key.h"
#include "storage/heap/index/row_keys.h"
#include "storage/heap/long_value.h"
#include "storage/store_shared.h"
#include "storage/txn/snapshot.h"

static bool
is_watched(const struct generation *table)
{
    return table->kind == OBJECT_TABLE && table->id.v >= CATALOG_OBJECT_ID_END &&
           !table->body->is_temporary;
}

/* A rewrite may change the meaning of keys and keep their definitions. It makes a new body. */
uint64_t
serial_layout(const struct table_view *view)
{
    if (!is_watched(view->table)) {
        return 0;
    }
    uint64_t layout = hash_word(view->table->body->first_xid);
    for (unsigned i = 0; i < view->index_count; i++) {
        layout += hash64(view->indexes[i]->definition, 0);
    }
    return MAX(layout, 1U);
}

enum status
serial_read_table(struct txn *txn, const struct generation *table, struct diag *diag)
{
    const struct span span = span_of_table(table->id);
    return is_watched(table) ? serial_note_read(txn, &span, txn_snapshot_csn(txn), diag)
                             : STATUS_OK;
}

enum status
serial_read_range(struct txn *txn, struct object_id table, uint64_t layout,
                  const struct key_range *range, struct diag *diag)
{
    struct span_room room;
    return layout != 0 && span_of_range(&room, table, layout, range)
               ? serial_note_read(txn, &room.span, txn_snapshot_csn(txn), diag)
               : STATUS_OK;
}

/* It also removes the rows that its snapshot does not show, so it comes after their writers. */
enum status
serial_write_table(struct txn *txn, struct object_id table, struct diag *diag)
{
    const struct table_view *view = objects_table_write(txn, table);
    const struct span span = span_of_table(table);
    if (view == NULL || !is_watched(view->table)) {
        return STATUS_OK;
    }
    TRY(serial_note_read(txn, &span, txn_newest_snapshot(txn).csn, diag));
    return serial_note_write(txn, &span, (struct csn){0}, diag);
}

/* ---- the keys of a row ---- */

enum key_use { USE_READ = 1, USE_WRITE = 2 };

struct row_notes {
    struct txn *txn;
    struct heap heap;
    uint64_t layout;
    struct csn replaced;
    bool has_noted;
    struct buf key;
};

static enum status
note_key(struct row_notes *notes, struct object_id index, struct slice key, unsigned uses,
         struct diag *diag)
{
    const struct key_range range = {index, key, key, .includes_to = true};
    struct span_room room;
    UNUSED(span_of_range(&room, notes->heap.table, notes->layout, &range));
    notes->has_noted = true;
    if ((uses & USE_READ) != 0) {
        TRY(serial_note_read(notes->txn, &room.span, txn_snapshot_csn(notes->txn), diag));
    }
    return (uses & USE_WRITE) != 0
               ? serial_note_write(notes->txn, &room.span, notes->replaced, diag)
               : STATUS_OK;
}

static enum status
note_terms(struct row_notes *notes, const struct index_definition *index, struct slice tuple,
           struct diag *diag)
{
    struct term_set terms = {0};
    enum status status = terms_of_version(&terms, &notes->heap, index, tuple, diag);
    for (size_t i = 0; status == STATUS_OK && i < terms.count; i++) {
        status = note_key(notes, index->index, term_set_key(&terms, i), USE_WRITE, diag);
    }
    term_set_deinit(&terms);
    return status;
}

static enum status
note_version(struct row_notes *notes, const struct index_definition *index, struct slice tuple,
             unsigned uses, struct diag *diag)
{
    if (tuple.data == NULL) {
        return STATUS_OK;
    }
    if (index_is_inverted(index)) {
        return note_terms(notes, index, tuple, diag);
    }
    struct key_source source = {0};
    enum status status = key_source_plain(&source, &notes->heap, index, &tuple, diag);
    enum key_form form = status == STATUS_OK
                             ? key_of_version(&notes->key, index, notes->heap.definition, tuple)
                             : KEY_ABSENT;
    if (form != KEY_ABSENT) {
        status = note_key(notes, index->index, buf_slice(&notes->key),
                          form == KEY_HAS_NULL ? uses & USE_WRITE : uses, diag);
    }
    key_source_deinit(&source);
    return status;
}

/* Giving up a unique key counts as a read of it. A concurrent transaction may take the key
 * afterwards although its snapshot shows the old row, and must then come second. */
static enum status
note_change(struct row_notes *notes, const struct table_view *view, struct row_versions row,
            struct diag *diag)
{
    for (unsigned i = 0; i < view->index_count; i++) {
        const struct index_definition *index = view->indexes[i]->index_def;
        if (generation_index_state(view->indexes[i]) == INDEX_INVALID) {
            const struct span table = span_of_table(notes->heap.table); /* keys are unknown */
            return serial_note_write(notes->txn, &table, notes->replaced, diag);
        }
        bool stays = row.old.data != NULL &&
                     row.new.data != NULL &&keys_equal(&notes->heap, index, row.old, row.new);
        bool frees = !stays && (index->unique || index->deferrable);
        TRY(note_version(notes, index, row.old, frees ? USE_READ | USE_WRITE : USE_WRITE,
                         diag));
        TRY(stays ? STATUS_OK : note_version(notes, index, row.new, USE_WRITE, diag));
    }
    /* A row that is in no index conflicts with scans of the table all the same. */
    return notes->has_noted
               ? STATUS_OK
               : note_key(notes, (struct object_id){0}, (struct slice){0}, USE_WRITE, diag);
}

/* A duplicate that the snapshot does not show gets 40001 if the attempt to write it closes a
 * cycle, as after both transactions have looked for the key. Otherwise the error remains 23505,
 * but the transaction knows more than its snapshot and must not commit. */
static enum status
note_duplicate(struct row_notes *notes, const struct table_view *view, struct slice tuple,
               const struct change_result *result, struct diag *diag)
{
    bool is_seen =
        result->conflicting_is_seen && !serial_is_concurrent(notes->txn, result->csn);
    struct diag refusal;
    diag_clear(&refusal);
    enum status status = STATUS_OK;
    for (unsigned i = 0; i < view->index_count; i++) {
        if (view->indexes[i]->id.v == result->conflicting.v) {
            status = note_version(notes, view->indexes[i]->index_def, tuple,
                                  is_seen ? USE_READ : USE_WRITE, &refusal);
        }
    }
    if (!is_seen) {
        serial_doom(notes->txn);
    }
    if (status != STATUS_OK) {
        *diag = refusal;
    }
    return status;
}

enum status
serial_write_row(struct txn *txn, const struct table_view *view, struct row_versions row,
                 enum status status, struct change_result *result, struct diag *diag)
{
    const bool is_duplicate = status == STATUS_CONFLICT && result->conflicting.v != 0;
    struct row_notes notes = {
        .txn = txn, .layout = serial_layout(view), .replaced = row.old_commit};
    if (notes.layout == 0 || (status != STATUS_OK && !is_duplicate)) {
        return status;
    }
    notes.heap = heap_of(txn_store(txn), view->table);
    enum status noted = is_duplicate ? note_duplicate(&notes, view, row.new, result, diag)
                                     : note_change(&notes, view, row, diag);
    buf_deinit(&notes.key);
    if (noted == STATUS_OK) {
        return status;
    }
    result->conflicting.v = 0; /* the error is not that of a key */
    return noted;
}
