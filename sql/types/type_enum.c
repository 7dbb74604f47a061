/* type_enum.c: enums of users: a value is the place of its label in the order.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/types/text_style.h"
#include "sql/types/type_internal.h"

const struct enum_labels *
type_labels(const struct type *type)
{
    return atomic_load_explicit(type->labels, memory_order_acquire); /* type.c sets it */
}

static enum status
enum_read(const struct styled_text *source, struct arena *arena, struct value *out,
          struct diag *diag)
{
    UNUSED(arena);
    const struct enum_labels *labels = type_labels(source->type);
    for (unsigned i = 0; i < labels->count; i++) {
        if (slice_equal(slice_from_text(labels->items[i].name), source->text)) {
            out->i64 = labels->items[i].value;
            return STATUS_OK;
        }
    }
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_TEXT_REPRESENTATION,
                     "invalid input value for enum %s: \"%.*s\"", source->type->sql_name,
                     (int)source->text.size, (const char *)source->text.data);
}

static void
enum_show(const struct type *type, const struct value *value, const struct text_style *style,
          struct buf *out)
{
    const struct enum_labels *labels = type_labels(type);
    for (unsigned i = 0; i < labels->count; i++) {
        if (labels->items[i].value == value->i64) {
            buf_append_text(out, labels->items[i].name);
            return;
        }
    }
    if (style != NULL && style->lacks_label != NULL) {
        *style->lacks_label = true;
    }
}

static enum status
enum_receive(const struct type *type, int32_t typmod, struct slice bytes, struct arena *arena,
             struct value *out, struct diag *diag)
{
    const struct styled_text source = {.type = type, .typmod = typmod, .text = bytes};
    return enum_read(&source, arena, out, diag);
}

static enum status
enum_send(const struct type *type, const struct value *value, struct buf *out,
          struct diag *diag)
{
    UNUSED(diag);
    enum_show(type, value, NULL, out);
    return STATUS_OK;
}

const struct type_ops type_enum_ops = {.read = enum_read,
                                       .show = enum_show,
                                       .receive = enum_receive,
                                       .send = enum_send,
                                       .recode = type_recode_text};

void
type__make_array(const struct type_description *of, const struct type *element,
                 struct type *array)
{
    *array = *TYPE_TEXT_ARRAY;
    array->oid = of->array_oid;
    array->name = of->array_name;
    array->sql_name = of->array_sql_name;
    array->element_type = element;
    array->align = element->align == 'd' ? 'd' : 'i';
    array->depth = element->depth;
}

void
type_make_enum(const struct type_description *of, struct type *type, struct type *array)
{
    *type = (struct type){.oid = of->oid,
                          .name = of->name,
                          .sql_name = of->sql_name,
                          .physical = PHYSICAL_I64,
                          .order = ORDER_I64,
                          .column_kind = COLUMN_INT8,
                          .length = 4,
                          .align = 'i',
                          .storage = 'p',
                          .category = 'E',
                          .operator_class = 10069,
                          .acts_as = TYPE_ANYENUM,
                          .array_type = array,
                          .ops = &type_enum_ops,
                          .io = {3506, 3507, 3532, 3533},
                          .labels = of->labels};
    type__make_array(of, type, array);
}

bool
type_is_relabeled(const struct type *old, const struct type *now)
{
    if (old == now || old == NULL || now == NULL) {
        return old == now;
    }
    bool is = old->oid == now->oid && strcmp(old->name, now->name) == 0 &&
              old->ops == now->ops && old->collation == now->collation &&
              old->field_count == now->field_count && type_is_relabeled(old->base, now->base);
    if (!is || old->base != NULL) {
        return is;
    }
    for (unsigned i = 0; is && i < old->field_count; i++) {
        const struct type_field *a = &old->fields[i], *b = &now->fields[i];
        is = a->attribute_no == b->attribute_no && a->typmod == b->typmod &&
             a->collation == b->collation && strcmp(a->name, b->name) == 0 &&
             type_is_relabeled(a->type, b->type);
    }
    return is && type_is_relabeled(old->element_type, now->element_type);
}
