/* large_object.c: see large_object.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/large_object.h"
#include "sql/catalog/access/roles.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/rows.h"
#include "sql/func/func_session.h"
#include "storage/txn/snapshot.h"

#define DRAWN_ID_MIN 16384U /* up to INT32_MAX: some drivers keep an OID in a signed integer */

/* ---- the object's row ---- */

static enum status
report_missing(struct sql_context *cx, uint32_t id)
{
    diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
              "large object %u does not exist", id);
    return STATUS_NOT_FOUND;
}

/* Sets the size of the object, if it is found. */
static enum status
find_row(struct sql_context *cx, struct large_object *object_io, struct row_id *row_out,
         bool *found_out)
{
    struct value key = value_oid(object_io->id);
    struct catalog_scan scan;
    *row_out = (struct row_id){0};
    TRY(catalog__has_table(cx, LARGE_OBJECT_OID, found_out));
    if (!*found_out) {
        return STATUS_OK;
    }
    TRY(catalog__scan(cx, LARGE_OBJECT_INDEX, &key, 1, &scan));
    enum status status = catalog__scan_next(cx, &scan, found_out);
    if (*found_out) {
        *row_out = object_io->row = scan.row;
        object_io->size = scan.values[COL_RUSTYDB_LARGE_OBJECT_LOMSIZE].i64;
    }
    catalog__scan_close(&scan);
    return status;
}

enum status
large_object_find(struct sql_context *cx, uint32_t id, struct large_object *object_out)
{
    struct row_id row;
    bool found;
    *object_out = (struct large_object){.id = id};
    TRY(find_row(cx, object_out, &row, &found));
    return found ? STATUS_OK : report_missing(cx, id);
}

enum status
large_object_lock(struct sql_context *cx, uint32_t id, struct large_object *object_out)
{
    struct row_id row;
    struct buf newest = BUF_EMPTY;
    struct change_result result = {0};
    bool found;
    *object_out = (struct large_object){.id = id};
    TRY(find_row(cx, object_out, &row, &found));
    enum status status = !found ? STATUS_OK
                                : table_lock_row(cx->txn, (struct object_id){LARGE_OBJECT_OID},
                                                 row_in_snapshot(row), ROW_LOCK_UPDATE,
                                                 LOCK_WAIT, &newest, &result, cx->diag);
    buf_deinit(&newest);
    TRY(status);
    if (!found || result.outcome == ROW_GONE || result.outcome == ROW_DONE_BEFORE) {
        return report_missing(cx, id);
    }
    if (result.outcome == ROW_DONE) {
        return STATUS_OK;
    }
    txn_look_through(cx->txn, txn_newest_snapshot(cx->txn));
    txn_next_command(cx->txn);
    return large_object_find(cx, id, object_out);
}

/* The ids of tables are never used again. Any role may create large objects, and could use all
 * of them up, so large objects do not draw on that sequence. */
static uint32_t
draw_id(struct sql_context *cx)
{
    uint64_t chance;
    rng_system_bytes(&chance, sizeof(chance));
    func_note_chance(cx, &chance, sizeof(chance), 1);
    return DRAWN_ID_MIN + (uint32_t)(chance % (INT32_MAX - DRAWN_ID_MIN));
}

enum status
large_object_create(struct sql_context *cx, uint32_t *id_io)
{
    struct large_object object = {.id = *id_io};
    if (object_is_temporary((struct object_id){object.id})) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "a large object with an OID as high as %u is not supported",
                         object.id);
    }
    for (bool is_taken = object.id == 0; is_taken;) {
        struct row_id row;
        TRY(txn_check(cx->txn, cx->diag));
        object.id = draw_id(cx);
        TRY(find_row(cx, &object, &row, &is_taken));
    }
    *id_io = object.id;
    const struct value row[] = {
        value_oid(object.id), value_oid(sql_role(cx)), {.is_null = true}, value_i64(0)};
    TRY(catalog_hold_role(cx, sql_role(cx)));
    TRY(catalog__insert(cx, LARGE_OBJECT_OID, row));
    txn_next_command(cx->txn);
    return STATUS_OK;
}

/* catalog_edit_fn */
static void
edit_size(struct value *values, const void *size)
{
    values[COL_RUSTYDB_LARGE_OBJECT_LOMSIZE] = value_i64(*(const int64_t *)size);
}

/* Ends a change of the object, also one that leaves its size. */
static enum status
store_size(struct sql_context *cx, uint32_t id, int64_t size)
{
    struct value key = value_oid(id);
    TRY(catalog__edit_row(cx, LARGE_OBJECT_INDEX, &key, 1, edit_size, &size));
    txn_next_command(cx->txn);
    return STATUS_OK;
}

/* ---- pages ---- */

struct large_page {
    struct value key[2]; /* the object and the number of the page */
    bool is_stored;
    struct row_id row;
    size_t size;
    uint8_t bytes[LARGE_PAGE_BYTES]; /* zero beyond `size` */
};

/* Reads the page in which `offset` lies. It takes no memory of cx->arena. */
static enum status
load_page(struct sql_context *cx, uint32_t id, int64_t offset, struct large_page *page)
{
    struct catalog_scan scan;
    *page = (struct large_page){
        .key = {value_oid(id), value_i32((int32_t)(offset / LARGE_PAGE_BYTES))}};
    TRY(txn_check(cx->txn, cx->diag));
    TRY(catalog__scan(cx, LARGE_PAGE_INDEX, page->key, 2, &scan));
    struct arena_mark mark = arena_mark(cx->arena);
    enum status status = catalog__scan_next(cx, &scan, &page->is_stored);
    if (page->is_stored) {
        struct slice data = scan.values[COL_PG_LARGEOBJECT_DATA].bytes;
        page->row = scan.row;
        page->size = MIN(data.size, sizeof(page->bytes));
        memcpy(page->bytes, data.data, page->size);
    }
    catalog__scan_close(&scan);
    arena_rewind(cx->arena, mark);
    return status;
}

static enum status
store_page(struct sql_context *cx, const struct large_page *page)
{
    const struct value row[] = {
        page->key[0], page->key[1], {.bytes = slice_make(page->bytes, page->size)}};
    return page->is_stored ? catalog__update(cx, PG_LARGEOBJECT_OID, page->row, NULL, row)
                           : catalog__insert(cx, PG_LARGEOBJECT_OID, row);
}

enum status
large_object_read(struct sql_context *cx, uint32_t id, int64_t offset, uint8_t *bytes_out,
                  size_t size)
{
    for (size_t done = 0, part; done < size; done += part, offset += (int64_t)part) {
        struct large_page page;
        size_t start = (size_t)(offset % LARGE_PAGE_BYTES);
        part = MIN(size - done, LARGE_PAGE_BYTES - start);
        TRY(load_page(cx, id, offset, &page));
        memcpy(bytes_out + done, page.bytes + start, part);
    }
    return STATUS_OK;
}

enum status
large_object_write(struct sql_context *cx, const struct large_object *object, int64_t offset,
                   struct slice bytes)
{
    for (size_t done = 0, part; done < bytes.size; done += part, offset += (int64_t)part) {
        struct large_page page;
        size_t start = (size_t)(offset % LARGE_PAGE_BYTES);
        part = MIN(bytes.size - done, LARGE_PAGE_BYTES - start);
        TRY(load_page(cx, object->id, offset, &page));
        memcpy(page.bytes + start, bytes.data + done, part);
        page.size = MAX(page.size, start + part);
        TRY(store_page(cx, &page));
    }
    return bytes.size == 0 ? STATUS_OK : store_size(cx, object->id, MAX(object->size, offset));
}

/* Appends a struct row_id for each page that begins at `offset` or later. */
static enum status
list_pages(struct sql_context *cx, uint32_t id, int64_t offset, struct buf *rows)
{
    struct value key = value_oid(id);
    struct catalog_scan scan;
    struct arena_mark mark = arena_mark(cx->arena);
    bool found;
    enum status status;
    TRY(catalog__scan(cx, LARGE_PAGE_INDEX, &key, 1, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        if ((int64_t)scan.values[COL_PG_LARGEOBJECT_PAGENO].i32 * LARGE_PAGE_BYTES >= offset) {
            buf_append(rows, &scan.row, sizeof(scan.row));
        }
        arena_rewind(cx->arena, mark);
    }
    catalog__scan_close(&scan);
    return status;
}

static enum status
delete_pages(struct sql_context *cx, uint32_t id, int64_t offset)
{
    struct buf rows = BUF_EMPTY;
    struct row_id row;
    enum status status = list_pages(cx, id, offset, &rows);
    for (size_t at = 0; status == STATUS_OK && at < rows.size; at += sizeof(row)) {
        memcpy(&row, rows.data + at, sizeof(row));
        status = txn_check(cx->txn, cx->diag);
        status = status == STATUS_OK ? catalog__delete(cx, PG_LARGEOBJECT_OID, row) : status;
    }
    buf_deinit(&rows);
    return status;
}

enum status
large_object_resize(struct sql_context *cx, const struct large_object *object, int64_t size)
{
    size_t kept = (size_t)(size % LARGE_PAGE_BYTES);
    struct large_page last;
    TRY(load_page(cx, object->id, size, &last));
    if (kept > 0 && last.size > kept) {
        last.size = kept;
        TRY(store_page(cx, &last));
    }
    TRY(size < object->size ? delete_pages(cx, object->id, size) : STATUS_OK);
    return store_size(cx, object->id, size);
}

enum status
large_object_drop(struct sql_context *cx, const struct large_object *object)
{
    struct value key = value_oid(object->id);
    TRY(delete_pages(cx, object->id, 0));
    TRY(catalog__drop_large_comment(cx, object->id));
    TRY(catalog__delete_where(cx, LARGE_OBJECT_INDEX, &key, 1));
    txn_next_command(cx->txn);
    return STATUS_OK;
}
