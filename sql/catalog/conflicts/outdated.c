/* outdated.c: see outdated.h.
 *
 * The transaction reads the rows of a definition twice: as its statement sees them, and with
 * the newest snapshot. Both show its own changes, so only those of others make a difference.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/conflicts/outdated.h"
#include "base/thread.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/conflicts/conflicts.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/rows.h"
#include "sql/types/array.h"
#include "storage/txn/snapshot.h"

#define NO_PART 0u /* the first column of a catalog table never names a type */

/* Where the rows of a definition are: each index finds them by the object's id. */
static const struct source {
    uint32_t table, index;
    unsigned type_no; /* the column that names a type inside the object */
    bool of_domain;   /* the id is the second key, behind a zero */
} sources[] = {
    {.table = INHERIT_OID, .index = INHERIT_INDEX},
    {.table = PG_ATTRDEF_OID, .index = ATTRDEF_INDEX},
    {.table = PG_ATTRIBUTE_OID, .index = ATTRIBUTE_INDEX, .type_no = COL_PG_ATTRIBUTE_ATTTYPID},
    {.table = PG_CLASS_OID, .index = CLASS_OID_INDEX},
    {.table = PG_CONSTRAINT_OID, .index = CONSTRAINT_TABLE_INDEX},
    {.table = PG_CONSTRAINT_OID, .index = CONSTRAINT_TABLE_INDEX, .of_domain = true},
    {.table = PG_DEPEND_OID, .index = DEPEND_OBJECT_INDEX},
    {.table = PG_ENUM_OID, .index = ENUM_TYPE_INDEX},
    {.table = PG_INDEX_OID, .index = INDEX_TABLE_INDEX},
    {.table = PG_REWRITE_OID, .index = REWRITE_RELATION_INDEX},
    {.table = PG_SEQUENCE_OID, .index = SEQUENCE_INDEX},
    {.table = RUSTYDB_ACL_OID, .index = ACL_INDEX},
    {.table = RUSTYDB_FUNCTION_OID, .index = FUNCTION_OID_INDEX},
    {.table = RUSTYDB_POLICY_OID, .index = POLICY_TABLE_INDEX},
    {.table = RUSTYDB_TRIGGER_OID, .index = TRIGGER_TABLE_INDEX},
    {.table = RUSTYDB_TYPE_OID,
     .index = TYPE_OID_INDEX,
     .type_no = COL_RUSTYDB_TYPE_TYPBASETYPE},
};

bool
catalog_may_be_outdated(struct sql_context *cx)
{
    return txn_isolation(cx->txn) == ISOLATION_REPEATABLE_READ &&
           store_catalog_csn(cx->store) > catalog_seen_csn(cx).v;
}

/* `objects_io` has the ids that are to be compared, each once. */
static void
add_object(struct buf *objects_io, uint32_t id)
{
    bool is_new = id >= CATALOG_OBJECT_ID_END;
    for (size_t at = 0; is_new && at < objects_io->size; at += sizeof(id)) {
        is_new = get_u32(objects_io->data + at) != id;
    }
    if (is_new) {
        buf_u32(objects_io, id);
    }
}

/* Adds the index or the type that the row names. */
static void
add_part(struct sql_context *cx, const struct source *source, const struct value *row,
         struct buf *objects_io)
{
    if (source->table == PG_INDEX_OID) {
        add_object(objects_io, row[COL_PG_INDEX_INDEXRELID].u32);
    } else if (source->type_no != NO_PART) {
        add_object(objects_io, catalog__type_owner_id(cx, row[source->type_no].u32));
    }
}

/* A sum over the object's rows in one catalog table, whatever their order. */
static enum status
digest_rows(struct sql_context *cx, const struct source *source, uint32_t object,
            struct buf *objects_io, uint64_t *digest_io)
{
    const struct value keys[] = {value_oid(source->of_domain ? 0 : object), value_oid(object)};
    struct catalog_scan scan;
    enum status status;
    bool found;
    TRY(catalog__has_table(cx, source->table, &found));
    if (!found) {
        return STATUS_OK;
    }
    TRY(catalog__scan(cx, source->index, keys, source->of_domain ? 2 : 1, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        *digest_io += catalog__hash_definition(scan.table, scan.values);
        add_part(cx, source, scan.values, objects_io);
    }
    catalog__scan_close(&scan);
    return status;
}

static enum status
digest_definition(struct sql_context *cx, struct snapshot snapshot, uint32_t object,
                  uint64_t *digest_out)
{
    const struct snapshot own = txn_snapshot(cx->txn);
    struct buf objects = BUF_EMPTY;
    enum status status = STATUS_OK;
    *digest_out = 0;
    add_object(&objects, object);
    txn_look_through(cx->txn, snapshot);
    for (size_t at = 0; status == STATUS_OK && at < objects.size; at += sizeof(object)) {
        uint32_t id = get_u32(objects.data + at);
        for (size_t i = 0; status == STATUS_OK && i < ARRAY_SIZE(sources); i++) {
            status = digest_rows(cx, &sources[i], id, &objects, digest_out);
        }
    }
    txn_look_through(cx->txn, own);
    buf_deinit(&objects);
    return status;
}

enum status
catalog_refuse_changed(struct sql_context *cx, uint32_t object, struct csn since)
{
    if (store_catalog_csn(cx->store) <= since.v) {
        return STATUS_OK;
    }
    const struct snapshot newest = txn_newest_snapshot(cx->txn), own = {since, newest.command};
    uint64_t seen, now;
    TRY(digest_definition(cx, own, object, &seen));
    TRY(digest_definition(cx, newest, object, &now));
    return seen == now ? STATUS_OK : catalog__report_outdated(cx);
}

enum status
catalog_refuse_outdated(struct sql_context *cx, uint32_t object)
{
    return catalog_may_be_outdated(cx)
               ? catalog_refuse_changed(cx, object, catalog_seen_csn(cx))
               : STATUS_OK;
}

enum status
catalog_hold_domains(struct sql_context *cx, const struct type *type)
{
    type = type_named(type);
    if (type->oid < CATALOG_OBJECT_ID_END) {
        return STATUS_OK;
    }
    TRY(thread_check_stack(cx->diag));
    TRY(txn_check(cx->txn, cx->diag));
    if (type->base != NULL) { /* ALTER DOMAIN takes EXCLUSIVE before it checks rows */
        TRY(table_lock(cx->txn, (struct object_id){type->oid}, TABLE_LOCK_ROW_SHARE, LOCK_WAIT,
                       cx->diag));
        TRY(catalog_refuse_changed(cx, type->oid, catalog_seen_csn(cx)));
        return catalog_hold_domains(cx, type->base);
    }
    for (unsigned i = 0; i < type->field_count; i++) {
        TRY(catalog_hold_domains(cx, type->fields[i].type));
    }
    return STATUS_OK;
}

enum status
catalog__report_outdated(struct sql_context *cx)
{
    if (cx->diag != NULL && cx->diag->status == STATUS_OK) { /* the first error wins */
        cx->diag->is_stale = true;
    }
    return diag_fail(cx->diag, STATUS_CONFLICT, SQLSTATE_SERIALIZATION_FAILURE,
                     "could not serialize access due to a concurrent change of definitions");
}
