/* fake_collations.c: the collations of the fake catalog, which are the built-in ones.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/catalog/objects/collation.h"

enum status
catalog_collation_by_oid(struct sql_context *cx, uint32_t oid,
                         const struct collation **collation_out)
{
    UNUSED(cx);
    *collation_out = collation_builtin(oid);
    return STATUS_OK;
}

enum status
catalog_collation_in(struct sql_context *cx, uint32_t schema, const char *name,
                     const struct collation **collation_out)
{
    *collation_out = schema == SCHEMA_PG_CATALOG ? collation_builtin_named(cx, name) : NULL;
    return STATUS_OK;
}

enum status
catalog_find_collation(struct sql_context *cx, const char *schema, const char *name,
                       const struct collation **collation_out)
{
    const bool is_catalog = schema == NULL || strcmp(schema, "pg_catalog") == 0;
    return catalog_collation_in(cx, is_catalog ? SCHEMA_PG_CATALOG : 0, name, collation_out);
}

enum status
catalog_get_collation(struct sql_context *cx, const char *schema, const char *name,
                      const struct collation **collation_out)
{
    TRY(catalog_find_collation(cx, schema, name, collation_out));
    return *collation_out != NULL
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_OBJECT,
                           "collation \"%s\" for encoding \"UTF8\" does not exist", name);
}

enum status
catalog_show_collation(struct sql_context *cx, const struct collation *collation,
                       struct buf *out)
{
    UNUSED(cx);
    buf_printf(out, "\"%s\"", collation->name);
    return STATUS_OK;
}

enum status
catalog_show_collate_clause(struct sql_context *cx, uint32_t oid, struct buf *out)
{
    const struct collation *collation = collation_builtin(oid);
    if (collation == NULL) {
        return STATUS_OK;
    }
    buf_append_text(out, " COLLATE ");
    return catalog_show_collation(cx, collation, out);
}

enum status
catalog_store_collation_name(struct sql_context *cx, const struct collation *collation,
                             struct buf *out)
{
    buf_append_text(out, "pg_catalog.");
    return catalog_show_collation(cx, collation, out);
}
