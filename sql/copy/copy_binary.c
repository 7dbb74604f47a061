/* copy_binary.c: the binary format of COPY, both ways.
 *
 *   signature (11 bytes), flags, size of an extension | rows | -1
 *   row: number of fields, then for each its size (-1: NULL) and its bytes; all big-endian
 *
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/copy/copy_internal.h"

#define SIGNATURE_BYTES 11U
#define HEADER_BYTES (SIGNATURE_BYTES + 8U)
#define TRAILER UINT16_MAX
#define FLAGS_CRITICAL 0xffff0000U /* whoever does not know one of them must stop */

static const uint8_t signature[SIGNATURE_BYTES] = {'P',  'G',  'C',  'O',  'P', 'Y',
                                                   '\n', 0xff, '\r', '\n', 0};

void
copy_binary__header(struct buf *out)
{
    buf_append(out, signature, sizeof(signature));
    buf_be32(out, 0);
    buf_be32(out, 0);
}

void
copy_binary__trailer(struct buf *out)
{
    buf_be16(out, TRAILER);
}

enum status
copy_binary__row(struct sql_context *cx, const struct encoding_map *map,
                 const struct batch *batch, unsigned row, struct buf *field, struct buf *out)
{
    buf_be16(out, (uint16_t)batch->column_count);
    for (unsigned i = 0; i < batch->column_count; i++) {
        const struct vector *vector = &batch->columns[i];
        if (vector_is_null(vector, row)) {
            buf_be32(out, UINT32_MAX);
            continue;
        }
        struct value value;
        vector_get(vector, row, &value);
        buf_clear(field);
        TRY(value_send(vector->type, &value, map, field, cx->diag));
        TRY(value_make_room(out, 0, 4 + field->size, cx->diag));
        buf_be32(out, (uint32_t)field->size);
        buf_append(out, field->data, field->size);
    }
    return STATUS_OK;
}

/* ---- COPY FROM ---- */
/* *size_out 0: it is not whole yet. */
static enum status
read_header(const struct copy_in *copy, struct slice bytes, size_t *size_out)
{
    *size_out = 0;
    if (memcmp(bytes.data, signature, MIN(bytes.size, sizeof(signature))) != 0) {
        return copy__fail_input(copy, "COPY file signature not recognized", NULL);
    }
    if (bytes.size < HEADER_BYTES) {
        return STATUS_OK;
    }
    uint32_t flags = get_be32(bytes.data + SIGNATURE_BYTES);
    uint32_t extension = get_be32(bytes.data + SIGNATURE_BYTES + 4);
    if ((flags & FLAGS_CRITICAL) != 0) {
        return copy__fail_input(copy, "unrecognized critical flags in COPY file header", NULL);
    }
    if (extension > INT32_MAX) {
        return copy__fail_input(copy, "invalid COPY file header (missing length)", NULL);
    }
    *size_out = bytes.size - HEADER_BYTES < extension ? 0 : HEADER_BYTES + (size_t)extension;
    return STATUS_OK;
}

/* The size of the row that the bytes begin with; 0: it is not whole yet, and breaks off in the
 * field *reached_out. */
static enum status
measure_row(const struct copy_in *copy, struct slice bytes, size_t *size_out,
            unsigned *reached_out)
{
    size_t at = 2;
    *size_out = 0;
    for (unsigned i = 0; i < copy->column_count; i++) {
        *reached_out = i;
        if (bytes.size - at < 4) {
            return STATUS_OK;
        }
        uint32_t size = get_be32(bytes.data + at);
        at += 4;
        if (size == UINT32_MAX) {
            continue;
        }
        if (size > INT32_MAX) {
            return copy__fail_input(copy, "invalid field size", NULL);
        }
        if (bytes.size - at < size) {
            return STATUS_OK;
        }
        at += size;
    }
    *size_out = at;
    return STATUS_OK;
}

static enum status
read_value(struct copy_in *copy, unsigned no, struct slice bytes, struct value *value_out)
{
    const struct column_def *column = &copy->table->columns[no];
    struct diag *diag = copy->cx->diag;
    TRY(memory_check_room(bytes.size, diag));
    struct binary_source source = {copy->types[no],
                                   type_base_typmod(column->type, column->typmod),
                                   arena_copy(&copy->line_arena, bytes), copy->options.map};
    enum status status = value_receive(&source, &copy->line_arena, value_out, diag);
    if (copy__retry_with_first(copy, no, status)) {
        source.type = copy->first_types[no];
        status = value_receive(&source, &copy->line_arena, value_out, diag);
    }
    TRY(status);
    return column->typmod < 0 ? STATUS_OK
                              : value_apply_typmod(column->type, column->typmod, false,
                                                   value_out, &copy->line_arena, diag);
}

static enum status
read_row(struct copy_in *copy, struct slice row)
{
    size_t at = 2;
    arena_reset(&copy->line_arena);
    for (unsigned i = 0; i < copy->column_count; i++) {
        uint32_t size = get_be32(row.data + at);
        const unsigned no = copy->columns[i];
        struct value *value = &copy->values[no];
        at += 4;
        value->is_null = size == UINT32_MAX;
        enum status status = STATUS_OK;
        if (!value->is_null) {
            status = read_value(copy, no, slice_make(row.data + at, size), value);
            at += size;
        }
        if (status == STATUS_OK && copy->taker != NULL) {
            status = copy->taker->check(copy->taker, no, value);
        }
        if (status != STATUS_OK) {
            diag_while(copy->cx->diag, "COPY %s, line %llu, column %s", copy->table->name,
                       (unsigned long long)copy->line_no, copy->table->columns[no].name);
            return status;
        }
    }
    return copy__take_row(copy, (struct slice){0}, row.size);
}

/* One step further; *size_out 0: it needs more bytes. */
static enum status
take_next(struct copy_in *copy, struct slice bytes, size_t *size_out)
{
    *size_out = 0;
    if (copy->skip_header) {
        TRY(read_header(copy, bytes, size_out));
        copy->skip_header = *size_out == 0;
        return STATUS_OK;
    }
    if (copy->ended) {
        return copy__fail_input(copy, "received copy data after EOF marker", NULL);
    }
    if (bytes.size < 2) {
        return STATUS_OK;
    }
    uint16_t count = get_be16(bytes.data);
    if (count == TRAILER) {
        copy->ended = true;
        *size_out = 2;
        return STATUS_OK;
    }
    uint64_t line_before = copy->line_no++;
    if (count != copy->column_count) {
        return copy__fail_input(copy,
                                arena_printf(&copy->line_arena,
                                             "row field count is %d, expected %u",
                                             (int)(int16_t)count, copy->column_count),
                                NULL);
    }
    unsigned reached = 0;
    TRY(measure_row(copy, bytes, size_out, &reached));
    if (*size_out == 0) {
        copy->line_no = line_before;
        return STATUS_OK;
    }
    return read_row(copy, slice_make(bytes.data, *size_out));
}

/* What of the bytes is whole is taken from their beginning. */
static enum status
take_all(struct copy_in *copy, struct slice bytes, size_t *taken_out)
{
    size_t size;
    *taken_out = 0;
    do {
        struct slice rest = slice_make(bytes.data + *taken_out, bytes.size - *taken_out);
        size = 0;
        if (rest.size > 0) {
            TRY(take_next(copy, rest, &size));
        }
        *taken_out += size;
    } while (size > 0);
    return STATUS_OK;
}

enum status
copy_binary__take(struct copy_in *copy, struct slice data)
{
    size_t taken;
    if (copy->pending.size == 0) {
        TRY(take_all(copy, data, &taken));
        return copy__keep_part(copy, data.data + taken, data.size - taken);
    }
    TRY(copy__keep_part(copy, data.data, data.size));
    TRY(take_all(copy, buf_slice(&copy->pending), &taken));
    copy->pending.size -= taken;
    memmove(copy->pending.data, copy->pending.data + taken, copy->pending.size);
    return STATUS_OK;
}

enum status
copy_binary__finish(struct copy_in *copy)
{
    if (copy->skip_header) {
        return copy__fail_input(copy, "COPY file signature not recognized", NULL);
    }
    if (copy->pending.size == 0) {
        return STATUS_OK;
    }
    size_t size;
    unsigned reached = 0;
    struct diag *diag = copy->cx->diag;
    if (copy->pending.size >= 2) {
        TRY(measure_row(copy, buf_slice(&copy->pending), &size, &reached));
    }
    diag_fail(diag, STATUS_INVALID, SQLSTATE_BAD_COPY_FILE_FORMAT,
              "unexpected EOF in COPY data");
    if (copy->column_count == 0) {
        return STATUS_INVALID;
    }
    diag_while(diag, "COPY %s, line %llu, column %s", copy->table->name,
               (unsigned long long)copy->line_no + 1,
               copy->table->columns[copy->columns[reached]].name);
    return STATUS_INVALID;
}
