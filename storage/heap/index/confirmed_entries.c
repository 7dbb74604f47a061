/* confirmed_entries.c: see confirmed_entries.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/heap/index/confirmed_entries.h"
#include "storage/heap/version.h"
#include "storage/page/page_note.h"

void
confirmer_begin(struct confirmer *confirmer, const struct heap *heap,
                const struct btree_cursor *cursor, struct csn snapshot)
{
    confirmer->heap = heap;
    confirmer->cursor = cursor;
    confirmer->stamps = heap->body->is_temporary ? NULL : key_losses_watch(heap);
    confirmer->snapshot = snapshot;
    confirmer->found_from.v = 0;
    buf_clear(&confirmer->found);
}

static bool
has_slot(const struct leaf_note *note, unsigned slot)
{
    return ((unsigned)note->slots[slot / 8] >> slot % 8 & 1U) != 0;
}

bool
confirmer_holds(const struct confirmer *confirmer, unsigned no)
{
    const struct btree_cursor *cursor = confirmer->cursor;
    const struct leaf_note *note = (const void *)cursor->note.data;
    return cursor->note.size > 0 && confirmer->stamps != NULL &&
           note->stamps_mask == confirmer->stamps->mask &&
           note->as_of.v <= confirmer->snapshot.v &&
           has_slot(note, btree_cursor_slot(cursor, no)) &&
           last_key_loss(confirmer->stamps, cursor->entries[no].row).v < note->as_of.v;
}

void
confirmer_add(struct confirmer *confirmer, unsigned no, const struct version *version)
{
    struct store *store = confirmer->heap->store;
    struct csn begun, ended;
    if (confirmer->stamps == NULL ||
        version_writer_state(store, version->xmin, (version->flags & VERSION_XMIN_IS_CSN) != 0,
                             &begun) != XID_COMMITTED ||
        (version->xmax != 0 &&
         version_writer_state(store, version->xmax, (version->flags & VERSION_XMAX_IS_CSN) != 0,
                              &ended) != XID_ABORTED)) {
        return;
    }
    const uint64_t lost = last_key_loss(confirmer->stamps, version->row).v;
    const uint64_t from = MAX(begun.v, lost + 1);
    if (from <= confirmer->snapshot.v) {
        confirmer->found_from.v = MAX(confirmer->found_from.v, from);
        buf_u16(&confirmer->found, (uint16_t)no);
    }
}

/* Brings the note to the snapshot. The entries that still hold are kept. */
static void
renew(const struct confirmer *confirmer, const uint8_t *leaf, struct leaf_note *note)
{
    const bool has_same_stamps = note->stamps_mask == confirmer->stamps->mask;
    const unsigned count = note->stamps_mask != 0 ? btree_page_count(leaf) : 0;
    for (unsigned slot = 0; slot < count; slot++) {
        if (has_slot(note, slot) &&
            (!has_same_stamps ||
             last_key_loss(confirmer->stamps, btree_page_item(leaf, slot).entry.row).v >=
                 note->as_of.v)) {
            note->slots[slot / 8] &= (uint8_t) ~(1U << slot % 8);
        }
    }
    note->as_of = confirmer->snapshot;
    note->stamps_mask = confirmer->stamps->mask;
}

/* The leaf may have changed since the cursor read it, so each entry is compared. Its stamp is
 * read again: another scan may have moved the note beyond a loss that followed our look. */
static void
add_found(const struct confirmer *confirmer, const uint8_t *leaf, struct leaf_note *note)
{
    if (note->stamps_mask != confirmer->stamps->mask ||
        note->as_of.v < confirmer->found_from.v) {
        renew(confirmer, leaf, note);
    }
    const unsigned count = btree_page_count(leaf);
    for (size_t at = 0; at < confirmer->found.size; at += sizeof(uint16_t)) {
        const unsigned no = get_u16(confirmer->found.data + at);
        const unsigned slot = btree_cursor_slot(confirmer->cursor, no);
        const struct btree_entry entry = btree_cursor_entry(confirmer->cursor, no);
        if (slot < count && btree_compare(btree_page_item(leaf, slot).entry, entry) == 0 &&
            last_key_loss(confirmer->stamps, entry.row).v < confirmer->snapshot.v) {
            note->slots[slot / 8] |= (uint8_t)(1U << slot % 8);
        }
    }
}

enum status
confirmer_flush(struct confirmer *confirmer, struct diag *diag)
{
    if (confirmer->found.size == 0) {
        return STATUS_OK;
    }
    const struct btree_cursor *cursor = confirmer->cursor;
    struct page *page = NULL;
    TRY(page_pin(cursor->tree.pages, cursor->tree.space, cursor->leaf.page, 0, &page, diag));
    struct leaf_note *note = page_try_latch_note(page);
    if (note != NULL) {
        const uint8_t *leaf = page_data(page);
        if (btree_page_use(leaf) == cursor->leaf.use && btree_page_level(leaf) == 0) {
            add_found(confirmer, leaf, note);
        }
        page_unlatch(page);
    }
    page_unpin(page);
    confirmer->found_from.v = 0;
    buf_clear(&confirmer->found);
    return STATUS_OK;
}
