/* exported.c: see exported.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/txn/exported.h"
#include "storage/store_shared.h"
#include "storage/txn/serial/serial.h"
#include "storage/txn/txn_state.h"
#include "storage/txn/txn_table.h"

struct exported_snapshot
txn_export_snapshot(struct txn *txn, uint32_t scope)
{
    struct txns *txns = &txn->store->txns;
    struct exported_snapshot export = {.owner = txn->owner,
                                       .csn = txn->snapshot.csn,
                                       .scope = scope,
                                       .is_serializable = txn->is_serializable,
                                       .is_read_only = txn->read_only,
                                       .is_watched = serial_is_watched(txn)};
    const uint64_t kept = MAX(export.csn.v, 1);
    txn->exported_from = txn->exported_from == 0 ? kept : MIN(txn->exported_from, kept);
    mutex_lock(&txns->mu);
    export.no = ++txns->last_export_no;
    buf_append(&txn->exports, &export, sizeof(export));
    mutex_unlock(&txns->mu);
    return export;
}

static const struct exported_snapshot *
find_export(struct txns *txns, uint64_t no)
{
    ASSERT(mutex_held(&txns->mu));
    for (struct txn *txn = atomic_load(&txns->all); txn != NULL; txn = txn->all_next) {
        const struct exported_snapshot *exports = (const void *)txn->exports.data;
        for (size_t i = 0; i < txn->exports.size / sizeof(*exports); i++) {
            if (exports[i].no == no) {
                return txn__alive(txn) ? &exports[i] : NULL;
            }
        }
    }
    return NULL;
}

bool
txn_find_export(struct txn *txn, uint64_t no, struct exported_snapshot *export_out)
{
    struct txns *txns = &txn->store->txns;
    mutex_lock(&txns->mu);
    const struct exported_snapshot *found = find_export(txns, no);
    *export_out = found != NULL ? *found : (struct exported_snapshot){0};
    mutex_unlock(&txns->mu);
    return found != NULL;
}

/* The exporter cannot withdraw between the announcement and the count, so store_horizon()
 * finds one of the two announcements, or sees that the count has changed. */
bool
txn_import_snapshot(struct txn *txn, const struct exported_snapshot *export)
{
    struct txns *txns = &txn->store->txns;
    ASSERT(!txn->has_snapshot && txn->isolation == ISOLATION_REPEATABLE_READ);
    mutex_lock(&txns->mu);
    const bool is_there = find_export(txns, export->no) != NULL;
    if (is_there) {
        atomic_store(&txn->announced, MAX(export->csn.v, 1));
        atomic_fetch_add(&txns->import_count, 1);
    }
    mutex_unlock(&txns->mu);
    if (txn->serial != NULL) { /* from a snapshot that was forgotten */
        serial_end(txn);
    }
    if (!is_there || (txn->is_serializable && export->is_watched &&
                      !serial_share_snapshot(txn, export->owner, export->csn))) {
        return false;
    }
    txn->snapshot.csn = export->csn;
    txn->snapshot_rank = atomic_load(&txns->last_rank);
    txn__note_first_snapshot(txn, true);
    return true;
}

void
txn_withdraw_exports(struct txn *txn)
{
    if (txn->exported_from != 0) {
        txn->exported_from = 0;
        mutex_lock(&txn->store->txns.mu);
        buf_deinit(&txn->exports);
        txn->exports = BUF_EMPTY;
        mutex_unlock(&txn->store->txns.mu);
    }
}
