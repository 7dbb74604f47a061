/* store_ahead.c: the rows of several agreed entries, applied together before their turn.
 *
 * One entry of small transactions is too little to divide among threads. So while apply is
 * behind, it takes the effects of the next entries as one list (store_spread.c), each entry
 * under an xid of its own. Nobody sees them yet. store_apply() then takes the last step of
 * each entry in turn, so the order of the log stays the order in which commits become visible.
 *
 * The list ends before an entry that does anything but change rows of users' tables.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/store_apply.h"

#define AHEAD_ROWS_MAX 8192U /* the first entry becomes visible only after all of them */

static bool
add_record(struct store *store, struct foreign *into, const struct txn_record *record)
{
    if (store__is_own(store, record->gtid) || record->gtid.term != store->applied_term ||
        record->parts.size > 0 ||
        store__note_rolled_back(store->apply, record->rolled_back, NULL) != STATUS_OK) {
        return false;
    }
    if (into->xid.v == 0) {
        into->xid = xids_assign(&store->xids);
    }
    struct effect_cursor cursor = {.in = reader_make(record->effects)};
    struct effect effect;
    enum status status;
    while ((status = store__next_effect(store, &cursor, &effect, NULL)) == STATUS_OK &&
           spread_add(store, into, &effect)) {
    }
    return status == STATUS_NOT_FOUND;
}

static bool
add_entry(struct store *store, struct ahead *ahead, struct slice bytes)
{
    struct entry_view view;
    if (bytes.size == 0 || entry_decode(bytes, &view, NULL) != STATUS_OK ||
        view.kind != ENTRY_TXNS) {
        return false;
    }
    struct reader in = reader_make(view.payload);
    struct txn_record record;
    enum status status;
    while ((status = txn_record_decode(&in, &record, NULL)) == STATUS_OK &&
           add_record(store, &ahead->foreign, &record)) {
    }
    if (status != STATUS_NOT_FOUND) {
        spread_withdraw(store, &ahead->foreign);
        foreign_undo(store, &ahead->foreign);
    }
    ahead->bytes = bytes.data;
    return status == STATUS_NOT_FOUND;
}

unsigned
ahead_collect(struct store *store, const struct slice *entries, unsigned count)
{
    struct apply_scratch *a = store->apply;
    size_t bytes = 0;
    ahead_undo(store);
    count = MIN(count, AHEAD_ENTRIES_MAX);
    for (unsigned i = 0; i < count; i++) {
        bytes += entries[i].size;
    }
    if (count < 2 || !spread_begin(store, bytes)) {
        return 0;
    }
    while (a->ahead_count < count && spread_row_count(store) < AHEAD_ROWS_MAX &&
           add_entry(store, &a->ahead[a->ahead_count], entries[a->ahead_count])) {
        a->ahead_count++;
    }
    return a->ahead_count;
}

void
ahead_run(struct store *store)
{
    if (spread_run(store, NULL) != STATUS_OK) {
        ahead_undo(store);
    }
}

void
ahead_take(struct store *store, struct slice bytes)
{
    struct apply_scratch *a = store->apply;
    if (a->ahead_next == a->ahead_count || a->new_term ||
        a->ahead[a->ahead_next].bytes != bytes.data) {
        ahead_undo(store);
        return;
    }
    struct foreign *done = &a->ahead[a->ahead_next++].foreign;
    const struct foreign empty = a->entry;
    a->entry = *done;
    *done = empty;
    a->was_ahead = true;
    store__take_messages(a, buf_slice(&a->entry.messages));
    buf_deinit(&a->entry.messages);
}

/* The last one first: no version may seem to follow one that is undone. */
void
ahead_undo(struct store *store)
{
    struct apply_scratch *a = store->apply;
    while (a->ahead_count > a->ahead_next) {
        foreign_undo(store, &a->ahead[--a->ahead_count].foreign);
    }
    a->ahead_count = a->ahead_next = 0;
}
