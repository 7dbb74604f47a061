/* type_point.c: points of the plane: two doubles. They have no order.
 * SPDX-License-Identifier: Apache-2.0 */
#include <string.h>

#include "base/errors.h"
#include "sql/types/number_text.h"
#include "sql/types/type_internal.h"

/* "(1,2)" or "1,2" */
static enum status
point_read(const struct styled_text *source, struct arena *arena, struct value *out,
           struct diag *diag)
{
    UNUSED(arena);
    struct slice text = number_text_trim(source->text);
    if (text.size >= 2 && text.data[0] == '(' && text.data[text.size - 1] == ')') {
        text = slice_make(text.data + 1, text.size - 2);
    }
    const uint8_t *comma = text.size > 0 ? memchr(text.data, ',', text.size) : NULL;
    if (comma == NULL) {
        return type__bad_text("point", source->text, diag);
    }
    size_t first = (size_t)(comma - text.data);
    const struct slice numbers[] = {{text.data, first}, {comma + 1, text.size - first - 1}};
    for (unsigned i = 0; i < 2; i++) {
        struct diag why;
        diag_clear(&why);
        if (double_from_text(numbers[i], &out->point[i], &why) != STATUS_OK) {
            return strcmp(why.sqlstate, SQLSTATE_NUMERIC_VALUE_OUT_OF_RANGE) == 0
                       ? double_from_text(number_text_trim(numbers[i]), &out->point[i], diag)
                       : type__bad_text("point", source->text, diag);
        }
    }
    return STATUS_OK;
}

static void
point_show(const struct type *type, const struct value *value, const struct text_style *style,
           struct buf *out)
{
    UNUSED(type);
    for (unsigned i = 0; i < 2; i++) {
        buf_u8(out, i == 0 ? '(' : ',');
        value_to_styled_text(TYPE_FLOAT8, &(struct value){.f64 = value->point[i]}, style, out);
    }
    buf_u8(out, ')');
}

static enum status
point_receive(const struct type *type, int32_t typmod, struct slice bytes, struct arena *arena,
              struct value *out, struct diag *diag)
{
    UNUSED(type);
    UNUSED(typmod);
    UNUSED(arena);
    if (bytes.size != sizeof(out->point)) {
        return bytes.size < sizeof(out->point) ? type__short_binary(bytes, diag)
                                               : type__bad_binary(diag);
    }
    put_u64(out->wide, get_be64(bytes.data));
    put_u64(out->wide + 8, get_be64(bytes.data + 8));
    return STATUS_OK;
}

static enum status
point_send(const struct type *type, const struct value *value, struct buf *out,
           struct diag *diag)
{
    UNUSED(type);
    UNUSED(diag);
    buf_be64(out, get_u64(value->wide));
    buf_be64(out, get_u64(value->wide + 8));
    return STATUS_OK;
}

const struct type_ops type_point_ops = {
    .read = point_read, .show = point_show, .receive = point_receive, .send = point_send};
