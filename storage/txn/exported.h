/* exported.h: snapshots that other transactions of this node can take over.
 *
 * Promises: an export can be imported until its transaction ends. The importer sees what was
 *           committed up to the snapshot, and none of the exporter's own changes. Vacuum
 *           leaves that state alone until both have ended.
 * Thread:   the transaction's session.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/txn/txn.h"

struct exported_snapshot {
    uint64_t no;    /* unique since the store was opened */
    uint64_t owner; /* of the exporter (txn_options) */
    struct csn csn;
    uint32_t scope; /* the caller's */
    bool is_serializable, is_read_only;
    bool is_watched; /* serial_is_watched() */
};

/* Exports the snapshot that the transaction looks through now. */
struct exported_snapshot txn_export_snapshot(struct txn *txn, uint32_t scope);
/* Returns false if no running transaction has an export with that number. */
bool txn_find_export(struct txn *txn, uint64_t no, struct exported_snapshot *export_out);
/* In place of the first snapshot of a REPEATABLE READ transaction. A SERIALIZABLE one needs a
 * serializable exporter, and must be read-only if the exporter is. Returns false if the
 * exporter has ended since txn_find_export(). */
bool txn_import_snapshot(struct txn *txn, const struct exported_snapshot *export);
/* Before the transaction stops announcing its snapshot. */
void txn_withdraw_exports(struct txn *txn);
