/* missing.c: system relations of PostgreSQL 15, and v$ views, that are not built: asking for
 * one is 0A000, not 42P01. The sorted lists are asked only after a look-up has failed.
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
    "pg_publication_tables",
    "pg_replication_origin",
    "pg_replication_origin_status",
    "pg_rules",
    "pg_seclabel",
    "pg_shmem_allocations",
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

static const char *const missing_information[] = {
    "administrable_role_authorizations",
    "attributes",
    "character_sets",
    "check_constraint_routine_usage",
    "collation_character_set_applicability",
    "collations",
    "column_column_usage",
    "column_domain_usage",
    "column_options",
    "column_privileges",
    "column_udt_usage",
    "constraint_table_usage",
    "data_type_privileges",
    "domain_constraints",
    "domain_udt_usage",
    "domains",
    "element_types",
    "foreign_data_wrapper_options",
    "foreign_data_wrappers",
    "foreign_server_options",
    "foreign_servers",
    "foreign_table_options",
    "foreign_tables",
    "information_schema_catalog_name",
    "parameters",
    "role_column_grants",
    "role_routine_grants",
    "role_udt_grants",
    "role_usage_grants",
    "routine_column_usage",
    "routine_privileges",
    "routine_routine_usage",
    "routine_sequence_usage",
    "routine_table_usage",
    "routines",
    "sql_features",
    "sql_implementation_info",
    "sql_parts",
    "sql_sizing",
    "transforms",
    "triggered_update_columns",
    "triggers",
    "udt_privileges",
    "usage_privileges",
    "user_defined_types",
    "user_mapping_options",
    "user_mappings",
    "view_column_usage",
    "view_routine_usage",
    "view_table_usage",
};

static int
compare(const void *name, const void *item)
{
    return strcmp(name, *(const char *const *)item);
}

bool
catalog__is_not_built(const char *schema, const char *name)
{
    if (schema != NULL && strcmp(schema, "information_schema") == 0) {
        return bsearch(name, missing_information, ARRAY_SIZE(missing_information),
                       sizeof(missing_information[0]), compare) != NULL;
    }
    return (schema == NULL || strcmp(schema, "pg_catalog") == 0) &&
           bsearch(name, missing, ARRAY_SIZE(missing), sizeof(missing[0]), compare) != NULL;
}
