/* definition.c: the extension pg_stat_statements. Release 0.6.0 has its views and functions in
 * pg_catalog without CREATE EXTENSION, so they stay there, and it has no members.
 * catalog_shows_built_in() leads to them from the schema of the extension.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/extensions/extension.h"

const struct extension extension_pg_stat_statements = {
    .name = "pg_stat_statements",
    .version = "1.10",
    .comment = "track planning and execution statistics of all SQL statements executed",
    .is_built_in = true,
};
