/* restricted.c: the built-in functions on which PUBLIC has no EXECUTE until it is granted. A
 * function that acts on the server is volatile, so a new one is restricted until it is listed
 * here. pg_init_privs (system_views.def) names the restricted ones for pg_dump.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/func.h"

/* These are harmless, or check privileges themselves. */
static const char *const for_any_role[] = {"clock_timestamp",
                                           "current_query",
                                           "currval",
                                           "gen_random_uuid",
                                           "lastval",
                                           "lo_close",
                                           "lo_creat",
                                           "lo_create",
                                           "lo_from_bytea",
                                           "lo_get",
                                           "lo_lseek",
                                           "lo_lseek64",
                                           "lo_open",
                                           "lo_put",
                                           "lo_tell",
                                           "lo_tell64",
                                           "lo_truncate",
                                           "lo_truncate64",
                                           "lo_unlink",
                                           "loread",
                                           "lowrite",
                                           "nextval",
                                           "pg_advisory_lock",
                                           "pg_advisory_lock_shared",
                                           "pg_advisory_unlock",
                                           "pg_advisory_unlock_all",
                                           "pg_advisory_unlock_shared",
                                           "pg_advisory_xact_lock",
                                           "pg_advisory_xact_lock_shared",
                                           "pg_blocking_pids",
                                           "pg_cancel_backend",
                                           "pg_current_wal_lsn",
                                           "pg_database_size",
                                           "pg_indexes_size",
                                           "pg_is_in_recovery",
                                           "pg_last_wal_receive_lsn",
                                           "pg_last_wal_replay_lsn",
                                           "pg_last_xact_replay_timestamp",
                                           "pg_relation_size",
                                           "pg_sequence_last_value",
                                           "pg_sleep",
                                           "pg_table_size",
                                           "pg_tablespace_size",
                                           "pg_terminate_backend",
                                           "pg_total_relation_size",
                                           "pg_try_advisory_lock",
                                           "pg_try_advisory_lock_shared",
                                           "pg_try_advisory_xact_lock",
                                           "pg_try_advisory_xact_lock_shared",
                                           "random",
                                           "rustydb_current_gtid",
                                           "rustydb_transaction_status",
                                           "set_config",
                                           "setseed",
                                           "setval",
                                           "timeofday"};

bool
func_is_restricted(const struct func *func)
{
    bool restricted = func->volatility == VOLATILITY_VOLATILE && func->oid != 0;
    for (unsigned i = 0; restricted && i < ARRAY_SIZE(for_any_role); i++) {
        restricted = strcmp(func->name, for_any_role[i]) != 0;
    }
    return restricted;
}
