/* temporary.c: see temporary.h.
 *
 * A copy is made when its first row comes, by a transaction of its own that ends at once: it
 * stays when the statement's is rolled back, and snapshots taken before find it, too.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/rows/temporary.h"
#include "sql/catalog/access/securable.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/rows/rows.h"

#include <stdio.h>

#define FIRST_CSN ((struct csn){1}) /* the catalogs' own: no snapshot is older */

static void
set_schema(struct temporary *temporary, uint32_t schema)
{
    temporary->schema = schema;
    snprintf(temporary->schema_name, sizeof(temporary->schema_name), "pg_temp_%u",
             schema - TEMPORARY_OBJECT_ID + 1);
}

uint32_t
temporary_schema(struct sql_context *cx)
{
    struct temporary *temporary = cx->temporary;
    ASSERT(temporary != NULL);
    if (temporary->schema == 0) {
        set_schema(temporary, object_id_temporary(cx->store).v);
    }
    return temporary->schema;
}

const struct temporary_copy *
temporary__find(const struct sql_context *cx, struct object_id table)
{
    for (unsigned i = 0; temporary_used(cx) && i < cx->temporary->copy_count; i++) {
        if (cx->temporary->copies[i].of.v == table.v) {
            return &cx->temporary->copies[i];
        }
    }
    return NULL;
}

struct object_id
temporary_copy_of(const struct sql_context *cx, struct object_id table)
{
    const struct temporary_copy *copy = temporary__find(cx, table);
    return copy == NULL ? (struct object_id){0} : copy->table;
}

static void
note_use(struct temporary *temporary)
{
    if (!atomic_exchange(&temporary->used, true)) {
        temporary->was_unused = temporary->may_be_empty = true;
    }
}

static struct object_id
next_id(struct sql_context *cx)
{
    struct object_id id = object_id_temporary(cx->store);
    buf_append(&cx->temporary->objects, &id, sizeof(id));
    return id;
}

static enum status
make_objects(struct sql_context *cx, struct txn *txn, const struct table_def *table,
             struct temporary_copy *copy)
{
    copy->of = table->id;
    copy->table = next_id(cx);
    TRY(table_create(txn, copy->table, &table->storage, cx->diag));
    ASSERT(table->index_count <= TEMPORARY_INDEXES_MAX);
    for (unsigned i = 0; i < table->index_count; i++) {
        struct index_definition definition = table->indexes[i].storage;
        struct change_result result;
        definition.table = copy->table;
        definition.index = copy->indexes[i] = next_id(cx);
        TRY(index_create(txn, &definition, &result, cx->diag));
    }
    return STATUS_OK;
}

enum status
temporary__make(struct sql_context *cx, const struct table_def *table,
                const struct temporary_copy **copy_out)
{
    struct temporary *temporary = cx->temporary;
    ASSERT(temporary != NULL);
    note_use(temporary);
    *copy_out = temporary__find(cx, table->id);
    if (*copy_out != NULL) {
        return STATUS_OK;
    }
    ASSERT(temporary->copy_count < TEMPORARY_COPIES_MAX);
    struct temporary_copy copy = {0};
    struct txn *txn = NULL;
    struct txn_options options = {.isolation = ISOLATION_READ_COMMITTED,
                                  .waiter = txn_waiter(cx->txn)};
    TRY(txn_begin(cx->store, &options, &txn, cx->diag));
    txn_take_snapshot(txn);
    enum status status = make_objects(cx, txn, table, &copy);
    if (status == STATUS_OK) {
        status = txn_end_local(txn, FIRST_CSN, cx->diag);
    }
    if (status != STATUS_OK) {
        txn_abort(txn);
        return status;
    }
    temporary->copies[temporary->copy_count] = copy;
    *copy_out = &temporary->copies[temporary->copy_count++];
    return STATUS_OK;
}

/* The schema's own row; a rollback may have taken it back. */
static enum status
describe_schema(struct sql_context *cx)
{
    struct value key = value_oid(temporary_schema(cx));
    struct catalog_scan scan;
    bool found = false;
    TRY(catalog__scan(cx, NAMESPACE_OID_INDEX, &key, 1, &scan));
    enum status status = catalog__scan_next(cx, &scan, &found);
    catalog__scan_close(&scan);
    if (status != STATUS_OK || found) {
        return status;
    }
    struct catalog_row row;
    catalog__row_init(cx->catalog->catalogs, &row, PG_NAMESPACE_OID);
    row.values[COL_PG_NAMESPACE_OID] = key;
    row.values[COL_PG_NAMESPACE_NSPNAME] = value_text(cx->temporary->schema_name);
    row.values[COL_PG_NAMESPACE_NSPOWNER] = value_oid(OWNER_OID);
    row.values[COL_PG_NAMESPACE_NSPDATABASE] = value_oid(cx->database_id);
    TRY(catalog__insert(cx, PG_NAMESPACE_OID, row.values));
    txn_next_command(cx->txn);
    return STATUS_OK;
}

enum status
catalog__relation_id(struct sql_context *cx, uint32_t schema, struct object_id *id_out)
{
    if (!schema_is_temporary(schema)) {
        return object_id_next(cx->txn, id_out, cx->diag);
    }
    note_use(cx->temporary); /* earlier copies count again */
    cx->temporary->discarded = false;
    TRY(describe_schema(cx));
    *id_out = next_id(cx);
    return STATUS_OK;
}

enum status
catalog__part_id(struct sql_context *cx, struct object_id relation, struct object_id *id_out)
{
    if (!object_is_temporary(relation)) {
        return object_id_next(cx->txn, id_out, cx->diag);
    }
    *id_out = next_id(cx);
    return STATUS_OK;
}

enum status
temporary_is_empty(struct sql_context *cx, bool *is_empty_out)
{
    unsigned count = 0;
    for (unsigned i = 0; count == 0 && i < cx->temporary->copy_count; i++) {
        const struct temporary_copy *copy = &cx->temporary->copies[i];
        struct table_scan *scan = NULL;
        struct row_view row;
        if (copy->of.v == PG_NAMESPACE_OID) {
            continue;
        }
        TRY(table_scan_open(cx->txn, copy->table, &scan, cx->diag));
        enum status status = table_scan_next(scan, &row, 1, &count, cx->diag);
        table_scan_close(scan);
        TRY(status);
    }
    *is_empty_out = count == 0;
    return STATUS_OK;
}

void
temporary_committed(struct temporary *temporary)
{
    if (temporary->discarded) {
        atomic_store(&temporary->used, false);
    }
}

void
temporary_aborted(struct temporary *temporary)
{
    if (temporary->was_unused) {
        atomic_store(&temporary->used, false);
    }
}

void
temporary_pack(const struct temporary *temporary, struct buf *image)
{
    buf_be32(image, temporary->schema);
    buf_bytes(image, buf_slice(&temporary->domain_rules));
    buf_u8(image, (uint8_t)temporary->copy_count);
    for (unsigned i = 0; i < temporary->copy_count; i++) {
        buf_be32(image, temporary->copies[i].of.v);
        buf_be32(image, temporary->copies[i].table.v);
        for (unsigned k = 0; k < TEMPORARY_INDEXES_MAX; k++) {
            buf_be32(image, temporary->copies[i].indexes[k].v);
        }
    }
}

void
temporary_unpack(struct temporary *temporary, struct reader *image)
{
    set_schema(temporary, read_be32(image));
    const struct slice rules = read_bytes(image);
    buf_append(&temporary->domain_rules, rules.data, rules.size);
    const unsigned count = read_u8(image);
    image->failed |= count > TEMPORARY_COPIES_MAX;
    temporary->copy_count = image->failed ? 0 : count;
    for (unsigned i = 0; i < temporary->copy_count; i++) {
        temporary->copies[i].of.v = read_be32(image);
        temporary->copies[i].table.v = read_be32(image);
        for (unsigned k = 0; k < TEMPORARY_INDEXES_MAX; k++) {
            temporary->copies[i].indexes[k].v = read_be32(image);
        }
    }
}

void
temporary_close(struct temporary *temporary, struct store *store)
{
    size_t count = temporary->objects.size / sizeof(struct object_id);
    if (count > 0) {
        store_forget_temporary(
            store, (const struct object_id *)(const void *)temporary->objects.data, count);
    }
    buf_deinit(&temporary->objects);
    buf_deinit(&temporary->domain_rules);
    *temporary = (struct temporary){.types = temporary->types};
}

enum status
temporary_refuse_use(struct sql_context *cx, uint32_t oid)
{
    return !oid_is_temporary(oid)
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "a permanent object that uses a temporary function or type is not "
                           "supported");
}
