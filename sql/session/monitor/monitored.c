/* monitored.c: see monitored.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/monitor/monitored.h"
#include "sql/accounting/accounting.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/objects/database_share.h"
#include "sql/catalog/objects/tablespaces.h"
#include "sql/session/session_state.h"
#include "storage/heap/own_size.h"

enum status
monitored_table_count(struct sql_context *cx, uint32_t relation, unsigned counter,
                      int64_t *count_out)
{
    const struct object_id id = {relation};
    const char *schema, *name;
    *count_out = 0;
    TRY(catalog_relation_name(cx, relation, &schema, &name));
    if (name != NULL) { /* The counts of a dropped relation stay for a while. */
        *count_out = (int64_t)accounting_read_table(cx->engine->accounting, cx->database_id, id)
                         .values[counter];
    }
    return STATUS_OK;
}

enum status
monitored_table_rows(struct sql_context *cx, uint32_t relation, bool of_dead,
                     int64_t *count_out)
{
    const struct object_id id = {relation};
    const char *schema, *name;
    *count_out = 0;
    TRY(catalog_relation_name(cx, relation, &schema, &name));
    if (name != NULL) {
        struct object_size size = table_committed_rows(cx->store, id);
        TRY(catalog_keep_own_size(cx, id, &size));
        *count_out = (int64_t)(of_dead ? size.dead_rows : size.live_rows);
    }
    return STATUS_OK;
}

enum status
monitored_temp_files(struct sql_context *cx, uint32_t tablespace, struct buf *files_out)
{
    bool may;
    TRY(access_is_member(cx, sql_role(cx), MEMBERSHIP_INHERITED, ROLE_MONITOR_OID, &may));
    if (!may) {
        return access_deny(cx, "permission denied for function pg_ls_tmpdir");
    }
    return tablespace == TABLESPACE_DEFAULT_OID /* no other one has temporary files */
               ? temp_files_list(store_temp_files(cx->store), files_out, cx->diag)
               : STATUS_OK;
}
