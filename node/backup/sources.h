/* sources.h: the backups that programs are reading from this node.
 *
 * Promises: a backup is one checkpoint. It has every commit that a member within reach had
 *           applied when the backup was asked for. Its pin ends with its last page, or when the
 *           reader has been silent for a minute.
 * Does not: write files, compress or encrypt: the reader does (backup/).
 * Thread:   any that may block; one at a time for each backup.
 *
 *   backup_source_begin() --> backup_source_read() up to the end --> backup_source_end()
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/wait.h"
#include "node/backup/records.h"

struct backup_request {
    enum backup_type type;
    uint64_t base_id;     /* 0: the newest backup that fits */
    uint64_t replaces_id; /* the backup whose file it will take; 0: none */
    int64_t rate_mb;      /* MiB a second; 0: [clustering] checkpoint_rate_mb */
    struct waiter *waiter;
};

struct backup_sources;
struct checkpointer;
struct integrity;

struct backup_sources *backup_sources_new(struct services *services,
                                          struct backup_records *backup_records,
                                          struct checkpointer *checkpointer,
                                          struct integrity *integrity);
void backup_sources_delete(struct backup_sources *sources);
/* Gives up all backups. No call may run any more, and the store is still open. */
void backup_sources_stop(struct backup_sources *sources);

/* The head of an encrypted node's backup is encrypted, and *key_out is its key. */
MUST_CHECK enum status backup_source_begin(struct backup_sources *sources,
                                           const struct backup_request *request,
                                           struct backup_head *head_out,
                                           struct backup_key *key_out, struct diag *diag);
/* Appends the next few MiB of the stream of pages (storage/page/pages_stream.h). */
MUST_CHECK enum status backup_source_read(struct backup_sources *sources, uint64_t id,
                                          struct waiter *waiter, struct buf *out,
                                          struct diag *diag);
MUST_CHECK enum status backup_source_end(struct backup_sources *sources, uint64_t id,
                                         const struct backup_outcome *outcome,
                                         struct diag *diag);

/* A head with the facts of this node, a new id and the time. On an encrypted node it reads the
 * master keys and draws a key. */
MUST_CHECK enum status backup_head_of_node(struct services *services, enum backup_type type,
                                           struct backup_head *head_out,
                                           struct backup_key *key_out, struct diag *diag);
