/* cursor_image.c: the held cursors of a session as bytes.
 *
 * A held cursor has read all its rows, so it needs no plan on the next primary. Its portal gets
 * an empty SELECT as its statement, which never runs.
 *
 *   cursor:  u8 1 | name | text | flags | position | rows read | time | columns | chunks
 *   chunk:   number of its first row | rows | for each column its type and its values
 *
 * A zero byte ends the list of cursors. Values are in the executor's form: a value of a fixed
 * size is its 16 bytes without the zeros at their end. A type is its oid and a digest of its
 * shape, 4 bytes each. A `record` has that for each field in place of the type's address.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/catalog.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/cursor/cursor_internal.h"
#include "sql/types/record.h"

enum { SCROLLS = 1, HAS_SCROLL = 2, IS_BINARY = 4, IS_BEHIND = 8 };

static uint64_t
type_key(const struct type *type)
{
    return (uint64_t)type->oid << 32 | (uint32_t)references_shape(type);
}

static enum status
find_type(struct sql_context *cx, uint64_t key, const struct type **type_out)
{
    const uint32_t oid = (uint32_t)(key >> 32);
    TRY(catalog_type_by_oid(cx, oid, type_out));
    return *type_out != NULL && type_key(*type_out) == key
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                           "type %u, which a held cursor needs, was dropped or changed", oid);
}

/* Changes the records within a value in place: addresses of types become keys if `cx` is NULL,
 * and else the keys become addresses again. */
static enum status
relink(struct sql_context *cx, const struct type *type, struct value value)
{
    if (!value.is_null && type == TYPE_RECORD_ARRAY) {
        struct array array = array_open(type, value.bytes);
        for (struct value element; array_next(&array, &element);) {
            TRY(relink(cx, TYPE_RECORD, element));
        }
    }
    if (value.is_null || type != TYPE_RECORD) {
        return STATUS_OK;
    }
    for (struct record record = record_open(type, value.bytes); record.left > 0;) {
        uint8_t *link = (uint8_t *)(uintptr_t)record.reader.next;
        struct record_field field = {0};
        if (cx != NULL) {
            TRY(find_type(cx, get_be64(link), &field.type));
            memcpy(link, &field.type, sizeof(void *));
        }
        UNUSED(record_next(&record, &field));
        TRY(relink(cx, field.type, field.value));
        if (cx == NULL) {
            put_be64(link, type_key(field.type));
        }
    }
    return STATUS_OK;
}

static void
pack_text(const char *text, struct buf *image)
{
    buf_append(image, text, strlen(text) + 1);
}

static void
pack_vector(const struct vector *column, unsigned row_count, struct buf *image)
{
    buf_be64(image, type_key(column->type));
    for (unsigned row = 0; row < row_count; row++) {
        buf_u8(image, vector_is_null(column, row));
        if (vector_is_null(column, row)) {
            continue;
        }
        struct value value;
        memset(&value, 0, sizeof(value));
        vector_get(column, row, &value);
        size_t size = sizeof(value.wide);
        while (size > 0 && value.wide[size - 1] == 0) {
            size--;
        }
        buf_bytes(image, column->type->physical == PHYSICAL_BYTES
                             ? value.bytes
                             : slice_make(value.wide, size));
        if (column->type->physical == PHYSICAL_BYTES) {
            value.bytes.data = image->data + image->size - value.bytes.size;
            STATUS_IGNORED(relink(NULL, column->type, value)); /* that cannot fail */
        }
    }
}

static void
pack_head(const struct portal *portal, struct buf *image)
{
    const struct cursor *cursor = portal->cursor;
    buf_u8(image, 1);
    pack_text(portal->named.name, image);
    pack_text(cursor->text, image);
    buf_u8(image, (cursor->scrolls ? SCROLLS : 0) | (cursor->has_scroll ? HAS_SCROLL : 0) |
                      (cursor->is_binary ? IS_BINARY : 0) |
                      (cursor->is_behind ? IS_BEHIND : 0));
    buf_be64(image, cursor->position);
    buf_be64(image, cursor->rows.read_count);
    buf_be64(image, (uint64_t)portal->created_us);
    buf_be16(image, (uint16_t)cursor->column_count);
    for (unsigned i = 0; i < cursor->column_count; i++) {
        const struct sql_column *column = &cursor->columns[i];
        pack_text(column->name, image);
        buf_be32(image, column->table_id);
        buf_be16(image, column->attribute_no);
        buf_be32(image, (uint32_t)column->typmod);
        buf_be64(image, type_key(column->type));
    }
    buf_u8(image, cursor->rows.ended);
    buf_be32(image, cursor->rows.count);
}

enum status
cursors_pack(struct sql_session *session, size_t limit_bytes, struct buf *image,
             struct diag *diag)
{
    for (struct portal *portal = NULL; (portal = portal_next(session, portal)) != NULL;) {
        const struct cursor *cursor = portal->cursor;
        if (cursor == NULL || !cursor->is_held) {
            continue;
        }
        pack_head(portal, image);
        for (unsigned i = 0; i < cursor->rows.count; i++) {
            const struct cursor_chunk *chunk = cursor->rows.chunks[i];
            buf_be64(image, chunk->first_no);
            buf_be32(image, chunk->batch.row_count);
            for (unsigned c = 0; c < cursor->column_count; c++) {
                pack_vector(&chunk->batch.columns[c], chunk->batch.row_count, image);
            }
            if (image->size > limit_bytes) {
                return diag_fail(diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                                 "the held cursors have more than %zu MiB", limit_bytes >> 20);
            }
        }
    }
    buf_u8(image, 0);
    return STATUS_OK;
}

static const char *
unpack_text(struct reader *image, struct arena *arena)
{
    const char *text = read_cstring(image);
    return text == NULL ? "" : arena_strndup(arena, text, strlen(text));
}

static enum status
unpack_vector(struct sql_context *cx, struct reader *image, unsigned row_count,
              struct vector *column)
{
    const struct type *type = NULL;
    TRY(find_type(cx, read_be64(image), &type));
    vector_init(column, type, row_count, cx->arena);
    for (unsigned row = 0; row < row_count; row++) {
        if (read_u8(image) != 0 || image->failed) {
            vector_nulls(column, row_count, cx->arena)[row] = true;
            continue;
        }
        struct value value = {.wide = {0}};
        const struct slice bytes = read_bytes(image);
        if (type->physical == PHYSICAL_BYTES) {
            value.bytes = arena_copy(cx->arena, bytes);
            TRY(relink(cx, type, value));
        } else if (bytes.size > 0) {
            memcpy(value.wide, bytes.data, MIN(bytes.size, sizeof(value.wide)));
        }
        vector_set(column, row, &value);
    }
    return STATUS_OK;
}

static enum status
unpack_rows(struct sql_context *cx, struct reader *image, struct cursor *cursor)
{
    cursor->rows.ended = read_u8(image) != 0;
    for (uint32_t left = read_be32(image); left > 0 && !image->failed; left--) {
        const struct arena_mark mark = arena_mark(cx->arena);
        const uint64_t first_no = read_be64(image);
        struct batch batch = {.row_count = read_be32(image),
                              .column_count = cursor->column_count};
        batch.columns = arena_array(cx->arena, struct vector, batch.column_count + 1);
        for (unsigned c = 0; c < batch.column_count; c++) {
            TRY(unpack_vector(cx, image, batch.row_count, &batch.columns[c]));
        }
        cursor_rows__add(&cursor->rows, &batch, 0, first_no);
        arena_rewind(cx->arena, mark);
    }
    return STATUS_OK;
}

static enum status
unpack_cursor(struct sql_session *session, struct reader *image, struct sql_prepared *stand_in)
{
    struct sql_context *cx = session_context(session);
    const char *name = unpack_text(image, cx->arena);
    if (portal_find(session, name) != NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_CURSOR,
                         "cursor \"%s\" already exists", name);
    }
    struct portal *portal = portal_new(session, name);
    run_init(&portal->run, session, stand_in, &stand_in->statements[0], &portal->arena);
    portal->run.started = true;
    portal->run.cx.txn = NULL;
    struct cursor *cursor = portal->cursor = arena_new(&portal->arena, struct cursor);
    *cursor = (struct cursor){.with_hold = true, .is_held = true};
    cursor->rows = (struct cursor_rows){.run = &portal->run, .keeps = true};
    cursor->text = unpack_text(image, &portal->arena);
    const unsigned flags = read_u8(image);
    cursor->scrolls = (flags & SCROLLS) != 0;
    cursor->has_scroll = (flags & HAS_SCROLL) != 0;
    cursor->is_binary = (flags & IS_BINARY) != 0;
    cursor->is_behind = (flags & IS_BEHIND) != 0;
    cursor->position = read_be64(image);
    cursor->rows.read_count = read_be64(image);
    portal->created_us = (int64_t)read_be64(image);
    cursor->column_count = read_be16(image);
    struct sql_column *columns =
        arena_array(&portal->arena, struct sql_column, cursor->column_count + 1);
    cursor->columns = columns;
    for (unsigned i = 0; i < cursor->column_count; i++) {
        columns[i].name = unpack_text(image, &portal->arena);
        columns[i].table_id = read_be32(image);
        columns[i].attribute_no = read_be16(image);
        columns[i].typmod = (int32_t)read_be32(image);
        TRY(find_type(cx, read_be64(image), &columns[i].type));
    }
    TRY(unpack_rows(cx, image, cursor));
    return portal_take_bytes(session, portal, cx->diag);
}

enum status
cursors_unpack(struct sql_session *session, struct reader *image)
{
    struct sql_prepared *stand_in = NULL;
    TRY(prepared_read(session, "SELECT", NULL, 0, &stand_in, session_context(session)->diag));
    enum status status = STATUS_OK;
    while (status == STATUS_OK && read_u8(image) != 0) {
        status = unpack_cursor(session, image, stand_in);
    }
    prepared_unref(stand_in);
    return status;
}
