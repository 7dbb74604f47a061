/* type_oid.c: oid, and numbers of objects that texts name: regclass, regtype ...
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/types/number_text.h"
#include "sql/types/type_internal.h"

#define TYPE_NAME_MAX 64

static enum status
oid_read(const struct styled_text *source, struct arena *arena, struct value *out,
         struct diag *diag)
{
    UNUSED(arena);
    int64_t value = 0;
    TRY(int_from_text(source->text, INT32_MIN, UINT32_MAX, "oid", &value, diag));
    out->u32 = (uint32_t)value;
    return STATUS_OK;
}

static void
oid_show(const struct type *type, const struct value *value, const struct text_style *style,
         struct buf *out)
{
    UNUSED(type);
    UNUSED(style);
    int_to_text(value->u32, out);
}

const struct type_ops type_oid_ops = {.read = oid_read, .show = oid_show};

/* ---- "-" is the number 0 ---- */

static enum status
named_read(const struct styled_text *source, struct arena *arena, struct value *out,
           struct diag *diag)
{
    struct slice text = number_text_trim(source->text);
    if (text.size == 1 && text.data[0] == '-') {
        out->u32 = 0;
        return STATUS_OK;
    }
    return oid_read(source, arena, out, diag);
}

static void
named_show(const struct type *type, const struct value *value, const struct text_style *style,
           struct buf *out)
{
    if (value->u32 == 0) {
        buf_append(out, "-", 1);
    } else {
        oid_show(type, value, style, out);
    }
}

const struct type_ops type_regclass_ops = {
    .read = named_read, .show = named_show, .names = NAMES_RELATION};
const struct type_ops type_regproc_ops = {
    .read = named_read, .show = named_show, .names = NAMES_FUNCTION};
const struct type_ops type_regprocedure_ops = {
    .read = named_read, .show = named_show, .names = NAMES_SIGNATURE};
const struct type_ops type_regoperator_ops = {
    .read = oid_read, .show = oid_show, .names = NAMES_OPERATOR};
const struct type_ops type_regrole_ops = {
    .read = named_read, .show = named_show, .names = NAMES_ROLE};
const struct type_ops type_regnamespace_ops = {
    .read = named_read, .show = named_show, .names = NAMES_SCHEMA};
const struct type_ops type_regdictionary_ops = {
    .read = named_read, .show = named_show, .names = NAMES_DICTIONARY};

/* ---- regtype ---- */

static enum status
regtype_read(const struct styled_text *source, struct arena *arena, struct value *out,
             struct diag *diag)
{
    struct slice text = number_text_trim(source->text);
    bool is_name = text.size > 0 && text.size < TYPE_NAME_MAX && text.data[0] != '-' &&
                   (text.data[0] < '0' || text.data[0] > '9');
    if (!is_name) {
        return named_read(source, arena, out, diag);
    }
    char name[TYPE_NAME_MAX];
    memcpy(name, text.data, text.size);
    name[text.size] = 0;
    const struct type *type = type_by_name(name);
    if (type == NULL) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_UNDEFINED_OBJECT,
                         "type \"%s\" does not exist", name);
    }
    out->u32 = type->oid;
    return STATUS_OK;
}

static void
regtype_show(const struct type *type, const struct value *value, const struct text_style *style,
             struct buf *out)
{
    const struct type *named = type_by_oid(value->u32);
    if (named == NULL) {
        named_show(type, value, style, out);
    } else if (named == TYPE_BPCHAR) {
        buf_append_text(out,
                        named->sql_name); /* regtype shows no modifier, not even its lack */
    } else {
        type_format(named, -1, out);
    }
}

const struct type_ops type_regtype_ops = {
    .read = regtype_read, .show = regtype_show, .names = NAMES_TYPE};
