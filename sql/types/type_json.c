/* type_json.c: json and jsonb as types. SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/hash.h"
#include "sql/types/json.h"
#include "sql/types/type_internal.h"

#define JSONB_WIRE_VERSION 1

/* ---- json: the text as it came ---- */

static enum status
json_read(const struct styled_text *source, struct arena *arena, struct value *out,
          struct diag *diag)
{
    TRY(type__check_utf8(source->text, diag));
    out->bytes = source->text;
    return json_parse(source->text, arena, NULL, diag);
}

static void
json_show(const struct type *type, const struct value *value, const struct text_style *style,
          struct buf *out)
{
    UNUSED(type);
    UNUSED(style);
    buf_append(out, value->bytes.data, value->bytes.size);
}

static enum status
json_receive(const struct type *type, int32_t typmod, struct slice bytes, struct arena *arena,
             struct value *out, struct diag *diag)
{
    const struct styled_text source = {.type = type, .typmod = typmod, .text = bytes};
    return type->ops->read(&source, arena, out, diag);
}

static enum status
json_send(const struct type *type, const struct value *value, struct buf *out,
          struct diag *diag)
{
    UNUSED(diag);
    json_show(type, value, NULL, out);
    return STATUS_OK;
}

const struct type_ops type_json_ops = {.read = json_read,
                                       .show = json_show,
                                       .receive = json_receive,
                                       .send = json_send,
                                       .recode = type_recode_text};

/* ---- jsonb ---- */

static enum status
jsonb_read(const struct styled_text *source, struct arena *arena, struct value *out,
           struct diag *diag)
{
    struct json_node *node = NULL;
    TRY(type__check_utf8(source->text, diag));
    TRY(json_parse(source->text, arena, &node, diag));
    out->bytes = json_encode(node, arena);
    return STATUS_OK;
}

static void
jsonb_show(const struct type *type, const struct value *value, const struct text_style *style,
           struct buf *out)
{
    UNUSED(type);
    UNUSED(style);
    struct json document = json_open(true, value->bytes);
    json_append(&document, -1, out);
}

static enum status
jsonb_receive(const struct type *type, int32_t typmod, struct slice bytes, struct arena *arena,
              struct value *out, struct diag *diag)
{
    if (bytes.size == 0) {
        return type__short_binary(bytes, diag);
    }
    if (bytes.data[0] != JSONB_WIRE_VERSION) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INTERNAL_ERROR,
                         "unsupported jsonb version number %d", bytes.data[0]);
    }
    return json_receive(type, typmod, slice_make(bytes.data + 1, bytes.size - 1), arena, out,
                        diag);
}

static enum status
jsonb_send(const struct type *type, const struct value *value, struct buf *out,
           struct diag *diag)
{
    UNUSED(diag);
    buf_u8(out, JSONB_WIRE_VERSION);
    jsonb_show(type, value, NULL, out);
    return STATUS_OK;
}

/* A document that is a scalar counts as an array of one, which is below an array of one: an
 * empty array is below all scalars, as PostgreSQL has it. */
static int
jsonb_compare(const struct type *type, const struct value *a, const struct value *b)
{
    UNUSED(type);
    struct json x = json_open(true, a->bytes), y = json_open(true, b->bytes);
    bool x_scalar = x.kind < JSON_ARRAY, y_scalar = y.kind < JSON_ARRAY;
    if (x_scalar == y_scalar || x.kind == JSON_OBJECT || y.kind == JSON_OBJECT) {
        return json_compare(&x, &y);
    }
    const struct json *array = x_scalar ? &y : &x;
    int order = json_count(array) == 0 ? -1 : 1;
    return x_scalar ? -order : order;
}

static uint64_t
jsonb_hash(const struct type *type, const struct value *value)
{
    UNUSED(type);
    struct json document = json_open(true, value->bytes);
    return json_hash(&document);
}

const struct type_ops type_jsonb_ops = {.read = jsonb_read,
                                        .show = jsonb_show,
                                        .receive = jsonb_receive,
                                        .send = jsonb_send,
                                        .recode = type_recode_text,
                                        .compare = jsonb_compare,
                                        .hash = jsonb_hash};
