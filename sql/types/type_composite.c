/* type_composite.c: composite types: rows whose fields the type describes.
 * SPDX-License-Identifier: Apache-2.0 */

#include "base/thread.h"
#include "base/wait.h"
#include "sql/types/type_internal.h"

#define RECORD_OPERATOR_CLASS 10034

void
type_make_composite(const struct type_description *of, struct type *type, struct type *array)
{
    *type = *TYPE_RECORD;
    type->oid = of->oid;
    type->name = of->name;
    type->sql_name = of->sql_name;
    type->category = 'C';
    type->column_kind = COLUMN_COMPOSITE;
    type->operator_class = RECORD_OPERATOR_CLASS;
    type->array_type = array;
    type->field_count = of->field_count;
    type->fields = of->fields;
    type->dropped_count = of->dropped_count;
    type->depth = 1;
    for (unsigned i = 0; i < of->field_count; i++) {
        type->depth = MAX(type->depth, of->fields[i].type->depth + 1);
        type->has_domain_field |= type_contains_domain(of->fields[i].type);
    }
    type__make_array(of, type, array);
}

bool
type_contains_domain(const struct type *type)
{
    type = type_named(type);
    return type->base != NULL || type->has_domain_field;
}

bool
type_contains(const struct type *type, uint32_t oid)
{
    type = type_named(type);
    while (type->oid != oid && type->base != NULL) {
        type = type_named(type->base);
    }
    bool found = type->oid == oid || waiter_work(type->field_count) ||
                 thread_check_stack(NULL) != STATUS_OK; /* yes makes callers refuse */
    for (unsigned i = 0; i < type->field_count && !found; i++) {
        found = type_contains(type->fields[i].type, oid);
    }
    return found;
}

bool
type_has_retyped_field(const struct type *type, const struct type *now)
{
    while (type != now && (type->base != NULL || type_is_array(type))) {
        now = type->base != NULL ? now->base : now->element_type;
        type = type->base != NULL ? type->base : type->element_type;
    }
    for (unsigned i = 0, k = 0; type != now && i < type->field_count; i++) {
        const struct type_field *field = &type->fields[i];
        while (k < now->field_count && now->fields[k].attribute_no < field->attribute_no) {
            k++;
        }
        if (k < now->field_count && now->fields[k].attribute_no == field->attribute_no &&
            (field->type->oid != now->fields[k].type->oid ||
             type_has_retyped_field(field->type, now->fields[k].type))) {
            return true;
        }
    }
    return false;
}

bool
type_can_be_altered(const struct type *type)
{
    while (type->base != NULL || type->element_type != NULL) {
        type = type->base != NULL ? type->base : type->element_type;
    }
    return type->labels != NULL || type_is_composite(type);
}
