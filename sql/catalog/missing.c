/* missing.c: system relations of PostgreSQL 15, and v$ views, that are not built: asking for
 * one is 0A000, not 42P01. The list is asked only after a look-up has failed.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/catalog_internal.h"

#include <stdlib.h>
#include <string.h>

static const char *const missing[] = {
    "pg_available_extension_versions",
    "pg_available_extensions",
    "pg_backend_memory_contexts",
    "pg_config",
    "pg_file_settings",
    "pg_hba_file_rules",
    "pg_ident_file_mappings",
    "pg_prepared_statements",
    "pg_prepared_xacts",
    "pg_publication_tables",
    "pg_replication_origin",
    "pg_replication_origin_status",
    "pg_rules",
    "pg_seclabel",
    "pg_shmem_allocations",
    "pg_stat_gssapi",
    "pg_stat_progress_basebackup",
    "pg_stat_progress_cluster",
    "pg_stat_progress_copy",
    "pg_stat_recovery_prefetch",
    "pg_stat_replication_slots",
    "pg_stat_slru",
    "pg_stat_ssl",
    "pg_stat_subscription",
    "pg_stat_subscription_stats",
    "pg_stat_user_functions",
    "pg_stat_wal_receiver",
    "pg_stat_xact_all_tables",
    "pg_stat_xact_sys_tables",
    "pg_stat_xact_user_functions",
    "pg_stat_xact_user_tables",
    "pg_statio_all_sequences",
    "pg_statio_sys_sequences",
    "pg_statio_user_sequences",
    "pg_statistic_ext_data",
    "pg_stats_ext",
    "pg_stats_ext_exprs",
    "pg_subscription_rel",
    "pg_timezone_abbrevs",
    "v$memory_leaks",
    "v$split_brain_detection",
    "v$suspicious_queries",
    "v$transaction_log",
};

static int
compare(const void *name, const void *item)
{
    return strcmp(name, *(const char *const *)item);
}

bool
catalog__is_not_built(const char *name)
{
    return bsearch(name, missing, ARRAY_SIZE(missing), sizeof(missing[0]), compare) != NULL;
}
