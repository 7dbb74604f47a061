/* type_box.c: rectangles of the plane. A value is its binary form: the upper right corner, then
 * the lower left one. They have no order.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/types/number_text.h"
#include "sql/types/type_internal.h"

#include <math.h>
#include <string.h>

#define CORNER_BYTES ((size_t)16)

static struct slice
make_box(struct value *corners, struct arena *arena)
{
    uint8_t *bytes = arena_alloc(arena, 2 * CORNER_BYTES);
    for (size_t axis = 0; axis < 2; axis++) {
        const double a = corners[0].point[axis], b = corners[1].point[axis];
        const bool is_turned = a < b || (isnan(b) && !isnan(a));
        put_be64(bytes + 8 * axis, get_u64(corners[is_turned].wide + 8 * axis));
        put_be64(bytes + CORNER_BYTES + 8 * axis, get_u64(corners[!is_turned].wide + 8 * axis));
    }
    return slice_make(bytes, 2 * CORNER_BYTES);
}

/* Takes "(1,2)" or "1,2", and a comma behind it, from the start of a text. */
static struct slice
take_corner(struct slice *text_io)
{
    const struct slice text = number_text_trim(*text_io);
    const bool is_enclosed = text.size > 0 && text.data[0] == '(';
    size_t size = 0;
    for (unsigned commas = 0; size < text.size; size++) {
        commas += text.data[size] == ',';
        if (is_enclosed ? size > 0 && text.data[size - 1] == ')' : commas == 2) {
            break;
        }
    }
    *text_io = number_text_trim(slice_make(text.data + size, text.size - size));
    if (text_io->size > 0 && text_io->data[0] == ',') {
        *text_io = slice_make(text_io->data + 1, text_io->size - 1);
    }
    return slice_make(text.data, size);
}

/* Two corners, perhaps within one more pair of parentheses. */
static enum status
box_read(const struct styled_text *source, struct arena *arena, struct value *out,
         struct diag *diag)
{
    struct slice text = number_text_trim(source->text);
    struct value corners[2];
    if (text.size >= 2 && text.data[0] == '(' && text.data[text.size - 1] == ')') {
        const struct slice inner = number_text_trim(slice_make(text.data + 1, text.size - 2));
        const bool is_wrapped = inner.size > 0 && (inner.data[0] == '(' ||
                                                   memchr(inner.data, '(', inner.size) == NULL);
        text = is_wrapped ? inner : text;
    }
    for (size_t i = 0; i < ARRAY_SIZE(corners); i++) {
        const struct styled_text corner = {.type = TYPE_POINT, .text = take_corner(&text)};
        if (type_point_ops.read(&corner, arena, &corners[i], NULL) != STATUS_OK) {
            return type__bad_text("box", source->text, diag);
        }
    }
    out->bytes = make_box(corners, arena);
    return text.size == 0 ? STATUS_OK : type__bad_text("box", source->text, diag);
}

static struct value
corner_of(struct slice box, size_t no)
{
    struct value corner = {0};
    put_u64(corner.wide, get_be64(box.data + no * CORNER_BYTES));
    put_u64(corner.wide + 8, get_be64(box.data + no * CORNER_BYTES + 8));
    return corner;
}

static void
box_show(const struct type *type, const struct value *value, const struct text_style *style,
         struct buf *out)
{
    UNUSED(type);
    for (size_t i = 0; i < 2; i++) {
        const struct value corner = corner_of(value->bytes, i);
        buf_append_text(out, i == 0 ? "" : ",");
        type_point_ops.show(TYPE_POINT, &corner, style, out);
    }
}

static enum status
box_receive(const struct type *type, int32_t typmod, struct slice bytes, struct arena *arena,
            struct value *out, struct diag *diag)
{
    UNUSED(type);
    UNUSED(typmod);
    if (bytes.size != 2 * CORNER_BYTES) {
        return bytes.size < 2 * CORNER_BYTES ? type__short_binary(bytes, diag)
                                             : type__bad_binary(diag);
    }
    out->bytes = make_box((struct value[]){corner_of(bytes, 0), corner_of(bytes, 1)}, arena);
    return STATUS_OK;
}

const struct type_ops type_box_ops = {
    .read = box_read, .show = box_show, .receive = box_receive, .send = type__send_stored};
