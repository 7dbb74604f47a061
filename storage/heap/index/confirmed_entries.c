/* confirmed_entries.c: see confirmed_entries.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/heap/index/confirmed_entries.h"
#include "storage/heap/version.h"
#include "storage/page/page_note.h"

void
confirmer_forget(struct confirmer *confirmer)
{
    confirmer->found_from.v = 0;
    buf_clear(&confirmer->found);
}

void
confirmer_begin(struct confirmer *confirmer, const struct heap *heap,
                const struct btree_cursor *cursor, struct csn snapshot)
{
    const struct loss_stamps *stamps = heap->body->is_temporary ? NULL : key_losses_watch(heap);
    if (stamps != confirmer->stamps || snapshot.v != confirmer->snapshot.v) {
        confirmer_forget(confirmer);
    }
    confirmer->heap = heap;
    confirmer->cursor = cursor;
    confirmer->stamps = stamps;
    confirmer->snapshot = snapshot;
}

static bool
has_mark(const struct leaf_note *note, unsigned mark)
{
    return ((unsigned)note->marks[mark / 8] >> mark % 8 & 1U) != 0;
}

bool
confirmer_holds(const struct confirmer *confirmer, unsigned no)
{
    const struct btree_cursor *cursor = confirmer->cursor;
    const struct leaf_note *note = (const void *)cursor->note.data;
    return cursor->note.size > 0 && confirmer->stamps != NULL &&
           note->stamps_mask == confirmer->stamps->mask &&
           note->as_of.v <= confirmer->snapshot.v && has_mark(note, cursor->entries[no].mark) &&
           last_key_loss(confirmer->stamps, cursor->entries[no].row).v < note->as_of.v;
}

void
confirmer_prefetch(const struct confirmer *confirmer, unsigned first, unsigned end)
{
    for (unsigned no = first; confirmer->stamps != NULL && no < end; no++) {
        __builtin_prefetch(stamp_of_row(confirmer->stamps, confirmer->cursor->entries[no].row));
    }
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
        const struct btree_item item = btree_page_item(leaf, slot);
        struct row_id rows[ROW_LIST_MAX];
        const unsigned row_count = row_list_read(item.entry.row, item.gaps, rows);
        for (unsigned i = 0; i < row_count; i++) {
            const unsigned mark = btree_page_mark(leaf, slot, i);
            if (has_mark(note, mark) &&
                (!has_same_stamps ||
                 last_key_loss(confirmer->stamps, rows[i]).v >= note->as_of.v)) {
                note->marks[mark / 8] &= (uint8_t) ~(1U << mark % 8);
            }
        }
    }
    note->as_of = confirmer->snapshot;
    note->stamps_mask = confirmer->stamps->mask;
}

static const struct btree_copied *
found_at(const struct confirmer *confirmer, size_t i)
{
    return &confirmer->cursor->entries[get_u16(confirmer->found.data + i * sizeof(uint16_t))];
}

/* The found entries from `begin` to `end` were of one slot. The leaf may have changed since the
 * cursor read it, so each is compared. Its stamp is read again: another scan may have moved the
 * note beyond a loss that followed our look. */
static void
add_item(const struct confirmer *confirmer, const uint8_t *leaf, size_t begin, size_t end,
         struct leaf_note *note)
{
    const struct btree_cursor *cursor = confirmer->cursor;
    const struct btree_copied *first = found_at(confirmer, begin);
    const struct btree_item item = btree_page_item(leaf, first->slot);
    if (!slice_equal(item.entry.key,
                     slice_make(cursor->bytes.data + first->offset, first->size))) {
        return;
    }
    struct row_id rows[ROW_LIST_MAX];
    const unsigned count = row_list_read(item.entry.row, item.gaps, rows);
    size_t passed = 0; /* of the found entries, by rising rows */
    bool holds = true; /* for all rows so far that have the mark at hand */
    for (unsigned i = 0; i < count; i++) {
        bool is_found = false;
        for (; passed < end - begin; passed++) {
            const struct row_id row =
                found_at(confirmer, cursor->backward ? end - 1 - passed : begin + passed)->row;
            if (row.v >= rows[i].v) {
                is_found = row.v == rows[i].v;
                break;
            }
        }
        holds = holds && is_found &&
                last_key_loss(confirmer->stamps, rows[i]).v < confirmer->snapshot.v;
        const unsigned mark = btree_page_mark(leaf, first->slot, i);
        if (i + 1 == count || btree_page_mark(leaf, first->slot, i + 1) != mark) {
            note->marks[mark / 8] |= (uint8_t)((holds ? 1U : 0U) << mark % 8);
            holds = true;
        }
    }
}

static void
add_found(const struct confirmer *confirmer, size_t count, const uint8_t *leaf,
          struct leaf_note *note)
{
    if (note->stamps_mask != confirmer->stamps->mask ||
        note->as_of.v < confirmer->found_from.v) {
        renew(confirmer, leaf, note);
    }
    for (size_t begin = 0, end = 0; begin < count; begin = end) {
        const unsigned slot = found_at(confirmer, begin)->slot;
        while (end < count && found_at(confirmer, end)->slot == slot) {
            end++;
        }
        if (slot < btree_page_count(leaf)) {
            add_item(confirmer, leaf, begin, end, note);
        }
    }
}

/* Returns how many of the found entries need not wait for others of their mark. */
static size_t
count_ready(const struct confirmer *confirmer)
{
    const struct btree_cursor *cursor = confirmer->cursor;
    size_t count = confirmer->found.size / sizeof(uint16_t);
    if (count > 0) {
        const struct btree_copied *next = found_at(confirmer, count - 1) + 1;
        while (count > 0 && next < cursor->entries + cursor->count &&
               found_at(confirmer, count - 1)->mark == next->mark) {
            count--;
        }
    }
    return count;
}

enum status
confirmer_flush(struct confirmer *confirmer, struct diag *diag)
{
    const size_t ready = count_ready(confirmer), ready_bytes = ready * sizeof(uint16_t);
    if (ready == 0) {
        return STATUS_OK;
    }
    const struct btree_cursor *cursor = confirmer->cursor;
    struct page *page = NULL;
    TRY(page_pin(cursor->tree.pages, cursor->tree.space, cursor->leaf.page, 0, &page, diag));
    struct leaf_note *note = page_try_latch_note(page);
    if (note != NULL) {
        const uint8_t *leaf = page_data(page);
        if (btree_page_use(leaf) == cursor->leaf.use && btree_page_level(leaf) == 0) {
            add_found(confirmer, ready, leaf, note);
        }
        page_unlatch(page);
    }
    page_unpin(page);
    confirmer->found.size -= ready_bytes;
    memmove(confirmer->found.data, confirmer->found.data + ready_bytes, confirmer->found.size);
    if (confirmer->found.size == 0) {
        confirmer_forget(confirmer);
    }
    return STATUS_OK;
}
