/* row_access.h: the one rule for who may change or lock a row (this folder only).
 *
 * The caller names the version that it has read. The rule compares it with the newest one:
 *
 *   a running transaction holds the row in a conflicting mode -> wait, then try again
 *   the newest version is the one that was read --------------> it may be claimed or locked
 *   another transaction has committed a newer one:
 *       READ COMMITTED ---------------------------------------> lock it; ROW_CHANGED
 *       REPEATABLE READ --------------------------------------> 40001
 *
 * KEY SHARE neither waits for updates that keep the keys nor takes them for a change.
 *
 * One try is row_access_prepare(), row_access_judge() and, unless the caller has claimed the
 * version, row_access_conclude(). After the last try the caller ends `lock`.
 *
 * Thread: a session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/walk.h"
#include "storage/txn/locks/row_locks.h"

enum access_kind { ACCESS_UPDATE, ACCESS_DELETE, ACCESS_LOCK };

enum verdict {
    VERDICT_OURS,        /* the version may be claimed, or is locked */
    VERDICT_CHANGED,     /* another transaction has committed a newer version */
    VERDICT_GONE,        /* the caller should not have found the row */
    VERDICT_DONE_BEFORE, /* changed by this command */
    VERDICT_OVERTAKEN,   /* changed by a later command of this transaction */
    VERDICT_DELETED,     /* by another transaction, since it was read */
    VERDICT_MOVED,       /* the same, into another table */
    VERDICT_WAIT,        /* for `writer` */
    VERDICT_LOCKED,      /* a row lock is in the way */
    VERDICT_RESTART,     /* the version is not the newest any more */
};

struct row_access {
    /* Set by the caller. */
    struct txn *txn;
    enum access_kind kind;
    struct row_version read;
    enum row_lock_mode mode;
    enum lock_wait wait;
    bool only_locks; /* nothing is claimed: the lock is kept instead */
    bool is_exact;   /* a newer version is not locked */
    bool moves;      /* DELETE: the row goes on in another table */

    const struct heap *heap;
    struct row_request lock;
    uint32_t newest_writer; /* of the version that lock.newest names */
    uint8_t newest_revision;
    enum verdict verdict;
    struct xid writer;     /* a running transaction whose change conflicts with `mode`; or 0 */
    uint64_t awaited_rank; /* of the last `writer` that was waited for; or 0 */
    bool is_superseded;    /* a committed change since `read` conflicts with `mode` */
    bool is_behind_update; /* `read` itself was ended by an update that does not conflict */
};

void row_access_begin(struct row_access *access, const struct heap *heap);
/* Is `version` the one that the caller has read, or an older one? */
bool row_access_has_read(const struct row_access *access, const struct version *version);
/* Walks from the newest version to the one that was read, and notes the changes between them.
 * The caller ends *walk_out, also after a failure. */
MUST_CHECK enum status row_access_walk_back(struct row_access *access, struct walk *walk_out,
                                            bool *there_out, struct diag *diag);
/* Outside the gate, with the newest version that is not undone. */
MUST_CHECK enum status row_access_prepare(struct row_access *access,
                                          const struct version *newest, struct diag *diag);
/* Inside the gate, under the latch of that version: sets the verdict, and takes the row lock
 * where one is kept. */
MUST_CHECK enum status row_access_judge(struct row_access *access, const struct version *newest,
                                        struct diag *diag);
/* Outside the gate, with no version pinned: waits, or gives the outcome and sets *done_out. */
MUST_CHECK enum status row_access_conclude(struct row_access *access,
                                           struct change_result *result, bool *done_out,
                                           struct diag *diag);
/* 40001; `what` is "update" or "delete". */
enum status row_access_conflict(struct diag *diag, const char *what);
