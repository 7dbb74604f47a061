/* type_tid.c: tid, the type of ctid: "(block,offset)". See tid.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/types/tid.h"
#include "sql/types/type_internal.h"

#include <errno.h>
#include <stdlib.h>

#define WIRE_BYTES 6

/* As in PostgreSQL 15, text around the parentheses does not matter, a missing number is 0, and
 * a negative block counts from 2^32. */
static enum status
tid_read(const struct styled_text *source, struct arena *arena, struct value *out,
         struct diag *diag)
{
    char *text = arena_strndup(arena, source->text.data, source->text.size), *end = NULL;
    const char *opening = text + strcspn(text, "(,)");
    errno = 0;
    const long long block =
        *opening == '(' || *opening == ',' ? strtoll(opening + 1, &end, 10) : 0;
    if (end == NULL || *end != ',' || block < INT32_MIN || block > UINT32_MAX) {
        return type__bad_text("tid", source->text, diag);
    }
    const long long offset = strtoll(end + 1, &end, 10);
    if (errno != 0 || *end != ')' || offset < 0 || offset > UINT16_MAX) {
        return type__bad_text("tid", source->text, diag);
    }
    out->i64 = tid_make((uint32_t)block, (uint16_t)offset);
    return STATUS_OK;
}

static void
tid_show(const struct type *type, const struct value *value, const struct text_style *style,
         struct buf *out)
{
    UNUSED(type);
    UNUSED(style);
    buf_printf(out, "(%u,%u)", tid_block(value->i64), (unsigned)tid_offset(value->i64));
}

static enum status
tid_receive(const struct type *type, int32_t typmod, struct slice bytes, struct arena *arena,
            struct value *out, struct diag *diag)
{
    uint8_t wide[2 * sizeof(int64_t)] = {0};
    const size_t lacking = sizeof(int64_t) - WIRE_BYTES,
                 size = MIN(bytes.size, sizeof(int64_t));
    UNUSED(typmod);
    UNUSED(arena);
    memcpy(wide + lacking, bytes.data, size);
    return type__receive_fixed(type->physical, slice_make(wide, lacking + size), out, diag);
}

static enum status
tid_send(const struct type *type, const struct value *value, struct buf *out, struct diag *diag)
{
    UNUSED(type);
    UNUSED(diag);
    type__put_big(out, (uint64_t)value->i64, WIRE_BYTES);
    return STATUS_OK;
}

const struct type_ops type_tid_ops = {
    .read = tid_read, .show = tid_show, .receive = tid_receive, .send = tid_send};
