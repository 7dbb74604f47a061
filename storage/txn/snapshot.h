/* snapshot.h: what a transaction looks through, as a value.
 *
 * Promises: a transaction reads through one snapshot at a time. One that it took earlier can be
 *           put back at any moment, so that a cursor goes on where it was while other
 *           statements ran: each sees the state that it began with. Writes carry the
 *           newest command, until txn_resume_command().
 *           Between txn_look_at_newest() and txn_look_again() a REPEATABLE READ transaction
 *           reads what is committed now, as a foreign key must. Rows changed since its own
 *           snapshot can be read and locked then; to update or delete one is 40001 still. One
 *           of READ COMMITTED has the newest snapshot anyway: nothing changes for it.
 * Thread:   the transaction's session.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/txn/txn.h"

struct snapshot {
    struct csn csn;   /* sees what was committed up to it */
    uint32_t command; /* and what earlier commands of the transaction did */
};

struct snapshot txn_snapshot(const struct txn *txn);
/* Sees all that is committed by now, and all that the transaction did, in this command, too. */
struct snapshot txn_newest_snapshot(const struct txn *txn);
bool txn_keeps(const struct txn *txn, struct csn csn); /* may it still look through that? */
/* `snapshot` was taken by this transaction, and is kept since: txn_keep_from(). */
void txn_look_through(struct txn *txn, struct snapshot snapshot);
/* A statement goes on writing as `command` (txn_command_id()) after a function has run later
 * ones. To update or delete a row that those have changed is an error then (27000). */
void txn_resume_command(struct txn *txn, uint32_t command);
/* Of the innermost savepoint, or of the transaction; 0 before its first write. */
struct xid txn_innermost_xid(const struct txn *txn);
/* Rises with each write: while it stays, the transaction has done nothing to be undone. */
uint64_t txn_write_count(const struct txn *txn);
/* The oldest CSN that the transaction may look through again; 0: none. Vacuum leaves alone what
 * it shows. Counts when the next snapshot is taken: call it before. */
void txn_keep_from(struct txn *txn, struct csn oldest);
/* After TRUNCATE or a rewrite: the ids of the snapshot's rows now stand for others. */
bool txn_sees_replaced_rows(struct txn *txn, struct object_id table);
/* The same, but not after table_renew() or the restore of a named snapshot. */
bool txn_missed_truncation(struct txn *txn, struct object_id table);
/* Has no other transaction replaced the rows since the snapshot? */
bool txn_has_renewed_alone(struct txn *txn, struct object_id table);
/* Would a lock have kept others from replacing the rows, had this node been the primary since
 * the snapshot? It is the transaction's own lock, or perhaps that of the exporter. */
bool txn_relies_on_rows(struct txn *txn, struct object_id table);
/* How a table had changed since the snapshot, before the transaction locked it. */
struct late_table {
    struct object_id table;
    bool has_new_name, has_new_shape;
    unsigned column_count;   /* of the new shape */
    uint32_t last_partition; /* the highest id of its partitions */
    uint64_t shape;          /* the caller's hash of it */
};
void txn_note_late(struct txn *txn, struct late_table late);
/* No change, unless one was noted. */
struct late_table txn_lateness(const struct txn *txn, struct object_id table);
/* From now on the transaction's earlier snapshots read the newest rows and indexes of that
 * table instead. */
void txn_leave_replaced_rows(struct txn *txn, struct object_id table);
bool txn_has_left_rows(struct txn *txn, struct object_id table);

void txn_look_at_newest(struct txn *txn);
/* Goes back to what an earlier txn_look_at_newest() showed. */
void txn_look_at_newest_again(struct txn *txn, struct snapshot snapshot);
/* Between these two calls, txn_look_through() is not allowed. */
bool txn_looks_at_newest(const struct txn *txn);
struct csn txn_own_csn(const struct txn *txn); /* of its own snapshot meanwhile; else 0 */
void txn_look_again(struct txn *txn); /* through its own snapshot; fine when it never left it */

/* Does a transaction that has ended still keep vacuum below `before`? Its locks go at once, but
 * its snapshot only when its session frees it. Any thread. */
bool store_has_ended_snapshot(struct store *store, struct csn before);
