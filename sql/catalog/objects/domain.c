/* domain.c: domains, read as tables of one column, and changed.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/rows.h"

/* A domain over a domain stores this expression if it has no default. Release 0.6.0 stored no
 * expression for such a domain, which means the current default of the base domain. */
#define NO_DEFAULT "NULL"

struct value
catalog__domain_default(const struct type *base, const char *default_sql)
{
    return value_text(default_sql == NULL && base->base != NULL ? NO_DEFAULT : default_sql);
}

unsigned
catalog_domains_of(const struct table_def *table, struct arena *arena,
                   struct object_id **ids_out)
{
    struct buf ids = BUF_EMPTY;
    for (unsigned i = 0; i < table->column_count; i++) {
        const struct type *type = table->columns[i].dropped ? NULL : table->columns[i].type;
        for (; type != NULL && type->base != NULL; type = type->base) {
            if (type->oid >= CATALOG_OBJECT_ID_END) {
                buf_append(&ids, &(struct object_id){type->oid}, sizeof(struct object_id));
            }
        }
    }
    unsigned count = (unsigned)(ids.size / sizeof(struct object_id));
    *ids_out = count == 0 ? NULL : memcpy(arena_alloc(arena, ids.size), ids.data, ids.size);
    buf_deinit(&ids);
    return count;
}

/* The schema, NOT NULL and the stored default. */
static enum status
read_row(struct sql_context *cx, const struct type *domain, uint32_t *schema_out,
         struct column_def *value)
{
    struct value key = value_oid(domain->oid);
    struct catalog_scan scan;
    TRY(catalog__scan(cx, TYPE_OID_INDEX, &key, 1, &scan));
    bool found = false;
    enum status status = catalog__scan_next(cx, &scan, &found);
    if (status == STATUS_OK && found) {
        const struct value *text = &scan.values[COL_RUSTYDB_TYPE_TYPDEFAULTBIN];
        *schema_out = scan.values[COL_RUSTYDB_TYPE_TYPNAMESPACE].u32;
        value->not_null = scan.values[COL_RUSTYDB_TYPE_TYPNOTNULL].b != 0;
        value->default_sql =
            text->is_null ? NULL : arena_strndup(cx->arena, text->bytes.data, text->bytes.size);
    }
    catalog__scan_close(&scan);
    return status;
}

/* From the stored default to the one that holds. */
static enum status
resolve_default(struct sql_context *cx, struct column_def *value)
{
    for (const struct type *base = value->type;
         value->default_sql == NULL && base->base != NULL; base = base->base) {
        struct column_def of_base = {0};
        uint32_t schema;
        TRY(read_row(cx, base, &schema, &of_base));
        value->default_sql = of_base.default_sql;
    }
    if (value->default_sql != NULL && strcmp(value->default_sql, NO_DEFAULT) == 0) {
        value->default_sql = NULL;
    }
    return STATUS_OK;
}

enum status
catalog_domain(struct sql_context *cx, const struct type *domain,
               const struct table_def **def_out)
{
    struct table_def *def = arena_new(cx->arena, struct table_def);
    struct column_def *value = arena_new(cx->arena, struct column_def);
    ASSERT(domain->base != NULL);
    *value = (struct column_def){.name = "value",
                                 .type = domain->base,
                                 .typmod = domain->base_typmod,
                                 .attribute_no = 1};
    *def = (struct table_def){.id = {domain->oid},
                              .name = domain->name,
                              .kind = RELATION_DOMAIN,
                              .column_count = 1,
                              .columns = value};
    *def_out = def;
    TRY(read_row(cx, domain, &def->schema, value));
    TRY(resolve_default(cx, value));
    TRY(catalog__schema_name(cx, def->schema, cx->arena, &def->schema_name));
    return catalog__load_checks(cx, def);
}

static void
edit_default(struct value *values, const void *arg)
{
    values[COL_RUSTYDB_TYPE_TYPDEFAULTBIN] = *(const struct value *)arg;
}

enum status
catalog_set_domain_default(struct sql_context *cx, const struct type *domain,
                           const char *default_sql)
{
    struct value key = value_oid(domain->oid);
    struct value stored = catalog__domain_default(domain->base, default_sql);
    TRY(catalog__edit_row(cx, TYPE_OID_INDEX, &key, 1, edit_default, &stored));
    return catalog__finish_change(cx);
}

static void
edit_not_null(struct value *values, const void *arg)
{
    values[COL_RUSTYDB_TYPE_TYPNOTNULL] = value_bool(*(const bool *)arg);
}

enum status
catalog_set_domain_not_null(struct sql_context *cx, uint32_t domain, bool not_null)
{
    struct value key = value_oid(domain);
    TRY(catalog__edit_row(cx, TYPE_OID_INDEX, &key, 1, edit_not_null, &not_null));
    return catalog__finish_change(cx);
}
