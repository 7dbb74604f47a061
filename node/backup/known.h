/* known.h: the ended backups of all members, past and present, in data/known-backups.
 *
 * The members tell each other what they know, so that v$backup_history keeps the backups of a
 * node that is down or was replaced. Nothing builds on these copies.
 *
 * Promises: it keeps the BACKUP_RECORDS_MAX backups that began last. Members that reach each
 *           other come to know the same.
 * Thread:   any; only known_backups_open() and known_backups_save() block.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"
#include "cluster/cluster.h"
#include "node/backup/records.h"

struct known_backups;

struct known_backup {
    char node_name[NODE_NAME_MAX];
    struct backup_record record;
};

struct known_backups *known_backups_new(struct services *services);
void known_backups_delete(struct known_backups *known);
void known_backups_open(struct known_backups *known);

/* Takes over this node's own records, which backup_record_encode() has written. Tells the
 * other members if that is news, and else lets them check whether they know the same. */
void known_backups_share(struct known_backups *known, struct slice own_records);
/* Writes the file if it is out of date. One thread calls this. */
MUST_CHECK enum status known_backups_save(struct known_backups *known, struct diag *diag);
struct known_backup *known_backups_copy(struct known_backups *known, struct arena *arena,
                                        unsigned *count_out);
