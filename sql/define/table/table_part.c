/* table_part.c: see table_part.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/define/table/table_part.h"
#include "sql/catalog/access/access.h"
#include "sql/define/common.h"
#include "sql/session/statements.h"

enum status
ddl__lock_for_part(struct sql_session *session, const struct ast_relation *name, uint32_t right,
                   enum table_lock_mode mode, const struct table_def **table_out)
{
    struct sql_context *cx = session_context(session);
    for (uint32_t locked = 0;; locked = (*table_out)->id.v) {
        TRY(catalog_get_table(cx, name->schema, name->name, table_out));
        const struct table_def *table = *table_out;
        if (table->id.v < CATALOG_OBJECT_ID_END) {
            return access_deny(cx, "permission denied: \"%s\" is a system catalog",
                               table->name);
        }
        TRY(access_require(cx, ACL_RELATION, table->id.v, right));
        if (table->id.v == locked) {
            return STATUS_OK;
        }
        TRY(ddl_lock(session, table->id, mode));
    }
}

/* *missing_out names the first part of the trigger's name that does not exist, or is NULL. */
static enum status
find_missing(struct sql_context *cx, const struct named_part *part, const char **missing_out)
{
    const struct ast_relation *name = part->table;
    const struct table_def *table = NULL;
    uint32_t schema = SCHEMA_PUBLIC; /* any but none */
    TRY(name->schema == NULL ? STATUS_OK : catalog_schema_id(cx, name->schema, &schema));
    TRY(schema == 0 ? STATUS_OK : catalog_find_table(cx, name->schema, name->name, &table));
    const char *written = name->schema == NULL
                              ? name->name
                              : arena_printf(cx->arena, "%s.%s", name->schema, name->name);
    *missing_out = schema == 0     ? arena_printf(cx->arena, "schema \"%s\"", name->schema)
                   : table == NULL ? arena_printf(cx->arena, "relation \"%s\"", written)
                   : !part->exists(table, part->name)
                       ? arena_printf(cx->arena, "%s \"%s\" for relation \"%s\"", part->kind,
                                      part->name, written)
                       : NULL;
    return STATUS_OK;
}

enum status
ddl__skip_missing_part(struct sql_session *session, const struct named_part *part,
                       struct sql_sink *sink, bool *is_skipped_out)
{
    const char *missing = NULL;
    TRY(find_missing(session_context(session), part, &missing));
    *is_skipped_out = missing != NULL;
    if (missing != NULL) {
        session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS, "%s does not exist, skipping",
                       missing);
    }
    return STATUS_OK;
}
