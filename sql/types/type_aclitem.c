/* type_aclitem.c: an item of an access control list. It is kept as its text with the numbers
 * of the roles, "#16384=r/#10". sql/func/value_text.c reads and shows it with their names.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/types/type_internal.h"

static enum status
item_read(const struct styled_text *source, struct arena *arena, struct value *out,
          struct diag *diag)
{
    UNUSED(diag);
    out->bytes = arena_copy(arena, source->text);
    return STATUS_OK;
}

static void
item_show(const struct type *type, const struct value *value, const struct text_style *style,
          struct buf *out)
{
    UNUSED(type);
    UNUSED(style);
    buf_append(out, value->bytes.data, value->bytes.size);
}

static enum status
lacks_binary(const char *direction, struct diag *diag)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_UNDEFINED_FUNCTION,
                     "no binary %s function available for type aclitem", direction);
}

static enum status
item_receive(const struct type *type, int32_t typmod, struct slice bytes, struct arena *arena,
             struct value *out, struct diag *diag)
{
    UNUSED(type);
    UNUSED(typmod);
    UNUSED(bytes);
    UNUSED(arena);
    UNUSED(out);
    return lacks_binary("input", diag);
}

static enum status
item_send(const struct type *type, const struct value *value, struct buf *out,
          struct diag *diag)
{
    UNUSED(type);
    UNUSED(value);
    UNUSED(out);
    return lacks_binary("output", diag);
}

const struct type_ops type_aclitem_ops = {
    .read = item_read, .show = item_show, .receive = item_receive, .send = item_send};
