/* type_text.c: text, varchar(n), char(n), name and "char".
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/types/type_internal.h"
#include "sql/types/utf8.h"

#define LENGTH_MAX 10485760 /* PostgreSQL's MaxAttrSize in characters */
#define TYPMOD_OFFSET 4
#define NAME_SIZE_MAX 63U

static enum status
text_read(const struct styled_text *source, struct arena *arena, struct value *out,
          struct diag *diag)
{
    UNUSED(arena);
    out->bytes = source->text;
    return type__check_utf8(source->text, diag);
}

static void
text_show(const struct type *type, const struct value *value, const struct text_style *style,
          struct buf *out)
{
    UNUSED(type);
    UNUSED(style);
    buf_append(out, value->bytes.data, value->bytes.size);
}

/* A text is the same in both forms. */
static enum status
text_receive(const struct type *type, int32_t typmod, struct slice bytes, struct arena *arena,
             struct value *out, struct diag *diag)
{
    const struct styled_text source = {.type = type, .typmod = typmod, .text = bytes};
    return type->ops->read(&source, arena, out, diag);
}

static enum status
text_send(const struct type *type, const struct value *value, struct buf *out,
          struct diag *diag)
{
    UNUSED(type);
    UNUSED(diag);
    buf_append(out, value->bytes.data, value->bytes.size);
    return STATUS_OK;
}

const struct type_ops type_text_ops = {.read = text_read,
                                       .show = text_show,
                                       .receive = text_receive,
                                       .send = text_send,
                                       .recode = type_recode_text};

/* ---- with a length ---- */

static bool
only_spaces(struct slice text, size_t from)
{
    for (size_t i = from; i < text.size; i++) {
        if (text.data[i] != ' ') {
            return false;
        }
    }
    return true;
}

static enum status
limited_apply(const struct type *type, int32_t typmod, bool is_explicit, struct value *value,
              struct arena *arena, struct diag *diag)
{
    ASSERT(typmod > TYPMOD_OFFSET);
    bool padded = type->order == ORDER_PADDED;
    size_t limit = (size_t)typmod - TYPMOD_OFFSET;
    struct slice *text = &value->bytes;
    if (!padded && text->size <= limit) {
        return STATUS_OK; /* bytes are never fewer than characters */
    }
    size_t length = utf8_length(*text);
    if (length > limit) {
        size_t kept = utf8_offset(*text, limit);
        if (!is_explicit && !only_spaces(*text, kept)) {
            return diag_fail(diag, STATUS_INVALID, SQLSTATE_STRING_DATA_RIGHT_TRUNCATION,
                             "value too long for type %s(%zu)", type->sql_name, limit);
        }
        text->size = kept;
    } else if (padded && length < limit) {
        size_t padding = limit - length;
        uint8_t *bytes = arena_alloc(arena, text->size + padding);
        if (text->size > 0) {
            memcpy(bytes, text->data, text->size);
        }
        memset(bytes + text->size, ' ', padding);
        *text = slice_make(bytes, text->size + padding);
    }
    return STATUS_OK;
}

static enum status
limited_read(const struct styled_text *source, struct arena *arena, struct value *out,
             struct diag *diag)
{
    TRY(type__check_utf8(source->text, diag));
    out->bytes = source->text;
    return value_apply_typmod(source->type, source->typmod, false, out, arena, diag);
}

static enum status
read_length(const int32_t *modifiers, unsigned count, const char *type, int32_t *typmod_out,
            struct diag *diag)
{
    if (count != 1) {
        return type__bad_typmod(diag, "invalid type modifier");
    }
    if (modifiers[0] < 1) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "length for type %s must be at least 1", type);
    }
    if (modifiers[0] > LENGTH_MAX) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "length for type %s cannot exceed %d", type, LENGTH_MAX);
    }
    *typmod_out = modifiers[0] + TYPMOD_OFFSET;
    return STATUS_OK;
}

static enum status
varchar_read_typmod(const int32_t *modifiers, unsigned count, int32_t *typmod_out,
                    struct diag *diag)
{
    return read_length(modifiers, count, "varchar", typmod_out, diag);
}

static enum status
bpchar_read_typmod(const int32_t *modifiers, unsigned count, int32_t *typmod_out,
                   struct diag *diag)
{
    return read_length(modifiers, count, "char", typmod_out, diag);
}

static void
limited_format(const struct type *type, int32_t typmod, struct buf *out)
{
    if (typmod >= 0) {
        buf_printf(out, "%s(%d)", type->sql_name, typmod - TYPMOD_OFFSET);
    } else { /* "character" alone would mean character(1) */
        buf_append_text(out, type->order == ORDER_PADDED ? type->name : type->sql_name);
    }
}

const struct type_ops type_varchar_ops = {.read = limited_read,
                                          .show = text_show,
                                          .receive = text_receive,
                                          .send = text_send,
                                          .recode = type_recode_text,
                                          .read_typmod = varchar_read_typmod,
                                          .apply_typmod = limited_apply,
                                          .format = limited_format};
const struct type_ops type_bpchar_ops = {.read = limited_read,
                                         .show = text_show,
                                         .receive = text_receive,
                                         .send = text_send,
                                         .recode = type_recode_text,
                                         .read_typmod = bpchar_read_typmod,
                                         .apply_typmod = limited_apply,
                                         .format = limited_format};

/* ---- name, "char" ---- */

/* Borrowed, but cut as PostgreSQL does. */
static enum status
name_read(const struct styled_text *source, struct arena *arena, struct value *out,
          struct diag *diag)
{
    UNUSED(arena);
    struct slice text = source->text;
    size_t size = MIN(text.size, NAME_SIZE_MAX);
    while (size > 0 && size < text.size && (text.data[size] & 0xc0) == 0x80) {
        size--;
    }
    out->bytes = slice_make(text.data, size);
    return type__check_utf8(text, diag);
}

const struct type_ops type_name_ops = {.read = name_read,
                                       .show = text_show,
                                       .receive = text_receive,
                                       .send = text_send,
                                       .recode = type_recode_text};

static bool
is_octal(const uint8_t *p)
{
    return p[0] >= '0' && p[0] <= '3' && p[1] >= '0' && p[1] <= '7' && p[2] >= '0' &&
           p[2] <= '7';
}

uint8_t
char_from_text(struct slice text)
{
    if (text.size == 4 && text.data[0] == '\\' && is_octal(text.data + 1)) {
        return (uint8_t)((text.data[1] - '0') << 6 | (text.data[2] - '0') << 3 |
                         (text.data[3] - '0'));
    }
    return text.size > 0 ? text.data[0] : 0;
}

struct slice
char_to_text(uint8_t byte, uint8_t text[4])
{
    if (byte < 0x80) {
        text[0] = byte;
        return slice_make(text, byte != 0);
    }
    text[0] = '\\';
    for (unsigned i = 1; i < 4; i++) {
        text[i] = (uint8_t)('0' + (byte >> (9 - 3 * i) & 7));
    }
    return slice_make(text, 4);
}

static enum status
char_read(const struct styled_text *source, struct arena *arena, struct value *out,
          struct diag *diag)
{
    UNUSED(arena);
    UNUSED(diag);
    out->b = char_from_text(source->text);
    return STATUS_OK;
}

static void
char_show(const struct type *type, const struct value *value, const struct text_style *style,
          struct buf *out)
{
    UNUSED(type);
    UNUSED(style);
    uint8_t text[4];
    struct slice shown = char_to_text(value->b, text);
    buf_append(out, shown.data, shown.size);
}

const struct type_ops type_char_ops = {.read = char_read, .show = char_show};
