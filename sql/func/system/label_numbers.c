/* label_numbers.c: see label_numbers.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/system/label_numbers.h"

bool
type_shows_labels(const struct type *type)
{
    type = type_without_domain(type);
    bool shows = type == TYPE_ACLITEM || type->labels != NULL ||
                 (type->element_type != NULL && type_shows_labels(type->element_type));
    for (unsigned i = 0; !shows && i < type->field_count; i++) {
        shows = type_shows_labels(type->fields[i].type);
    }
    return shows;
}

const struct type *
type_with_numbers(const struct type *type, struct arena *arena)
{
    type = type_without_domain(type);
    if (type == TYPE_ACLITEM || !type_shows_labels(type)) {
        return type; /* an aclitem has numbers unless value_show() names them */
    }
    struct type *copy = arena_new(arena, struct type);
    if (type->labels != NULL) {
        *copy = *TYPE_INT8; /* a copy, so that a range over it is not taken as discrete */
        copy->oid = type->oid;
        return copy;
    }
    struct type_field *fields = arena_array(arena, struct type_field, type->field_count + 1);
    *copy = *type;
    for (unsigned i = 0; i < type->field_count; i++) {
        fields[i] = type->fields[i];
        fields[i].type = type_with_numbers(fields[i].type, arena);
        copy->fields = fields;
    }
    if (type->element_type != NULL) {
        copy->element_type = type_with_numbers(type->element_type, arena);
    }
    return copy;
}
