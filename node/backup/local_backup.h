/* local_backup.h: a backup that the node itself writes into a file, in the background.
 *
 * Promises: the file is the one that rusty-db-backup writes, and it has its name only when it
 *           is complete and durable. v$backup_history has the outcome. One runs at a time.
 * Thread:   any that may block.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/thread.h"
#include "node/backup/sources.h"

#include <stdatomic.h>

struct local_backup_request {
    enum backup_type type;
    const char *dir; /* on this node; the file is ID.backup in it */
    bool compresses;
    struct waiter *waiter;
};

struct local_backup_start {
    uint64_t id;
    int64_t started_us;
    char path[BACKUP_TEXT_BYTES];
};

struct local_backup {
    struct services *services;
    struct backup_sources *sources;
    atomic_bool is_starting; /* whoever sets it may start and join the thread */
    atomic_bool is_writing;  /* the thread has not finished its file */
    struct waiter waiter;
    struct thread thread;
    bool has_thread; /* that is not joined yet */
    struct backup_head head;
    struct backup_key key;
    char dir[BACKUP_TEXT_BYTES], path[BACKUP_TEXT_BYTES];
};

void local_backup_init(struct local_backup *backup, struct services *services,
                       struct backup_sources *sources);
/* Ends a backup that runs, as failed. No call of local_backup_start() may run any more. */
void local_backup_deinit(struct local_backup *backup);
/* Returns when the checkpoint is pinned. Fails: 55006 while another one runs. */
MUST_CHECK enum status local_backup_start(struct local_backup *backup,
                                          const struct local_backup_request *request,
                                          struct local_backup_start *start_out,
                                          struct diag *diag);
