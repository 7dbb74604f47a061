/* administration.c: hints for PostgreSQL's functions for administrators that are not built.
 * The list is asked only after a look-up has failed.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/system/administration.h"
#include "base/macros.h"

#include <string.h>

#define NO_WRAPAROUND "Transaction ids do not wrap around, so their age needs no watching."
#define LOG_FILES "Read wal_size_bytes in v$metrics, and v$archive_status."
#define BACKUPS "Take a backup with rusty-db-backup, or run CREATE SNAPSHOT."
#define NO_SLOTS "Members need no slots: [wal] keep_mb keeps log for them."
#define NO_FILES "No statement reads files of the server. Collect them with rusty-db-diag."

/* How a signature begins, and what to do instead. The first row that fits counts. */
static const char *const advice[][2] = {
    {"age(oid)", NO_WRAPAROUND}, /* the type of relfrozenxid before finalize */
    {"mxid_age(oid)", NO_WRAPAROUND},
    {"pg_backup_start(", BACKUPS},
    {"pg_backup_stop(", BACKUPS},
    {"pg_control_system(", NULL}, /* it is built */
    {"pg_control_", "Read v$instance, v$cluster_status and v$raft_status."},
    {"pg_create_logical_replication_slot(", NO_SLOTS},
    {"pg_create_physical_replication_slot(", NO_SLOTS},
    {"pg_create_restore_point(", BACKUPS},
    {"pg_current_wal_flush_lsn(", "Call pg_current_wal_lsn()."},
    {"pg_current_wal_insert_lsn(", "Call pg_current_wal_lsn()."},
    {"pg_drop_replication_slot(", NO_SLOTS},
    {"pg_ls_archive_statusdir(", LOG_FILES},
    {"pg_ls_dir(", NO_FILES},
    {"pg_ls_logdir(", NO_FILES},
    {"pg_ls_waldir(", LOG_FILES},
    {"pg_promote(", "Run `rusty-db-cluster --switchover`."},
    {"pg_read_binary_file(", NO_FILES},
    {"pg_read_file(", NO_FILES},
    {"pg_stat_file(", NO_FILES},
    {"pg_stat_get_last_", NULL}, /* these are built */
    {"pg_stat_get_", "Read the pg_stat_* view that has this value."},
    {"pg_stat_reset_", "pg_stat_reset() and pg_stat_statements_reset() reset all counts."},
    {"pg_switch_wal(", LOG_FILES},
    {"pg_wal_replay_",
     "A standby always applies the log. CREATE SNAPSHOT keeps an older state."},
    {"pg_walfile_name", LOG_FILES},
};

const char *
func__administration_hint(const char *signature)
{
    for (unsigned i = 0; i < ARRAY_SIZE(advice); i++) {
        if (strncmp(signature, advice[i][0], strlen(advice[i][0])) == 0) {
            return advice[i][1];
        }
    }
    return NULL;
}
