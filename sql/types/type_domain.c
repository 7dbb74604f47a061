/* type_domain.c: domains: other types under names of their own.
 *
 * Operators and functions take their values as those of the base type (type_without_domain()):
 * only assignments, casts and pg_typeof() tell a domain from it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/types/type_internal.h"

#define DOMAIN_IN 2597 /* pg_proc: domain_in(), domain_recv() */
#define DOMAIN_RECEIVE 2598

void
type_make_domain(const struct type_description *of, struct type *type, struct type *array)
{
    *type = *of->base;
    type->oid = of->oid;
    type->name = of->name;
    type->sql_name = of->sql_name;
    type->preferred = false;
    type->array_type = array;
    type->io[0] = DOMAIN_IN;
    type->io[2] = DOMAIN_RECEIVE;
    type->base = of->base;
    type->depth++;
    type->base_typmod = of->base_typmod;
    type->collation = of->collation != 0 ? of->collation : of->base->collation;
    type__make_array(of, type, array);
}

const struct type *
type_without_domain(const struct type *type)
{
    if (type == NULL) {
        return NULL;
    }
    const struct type *element = type->base == NULL && type_is_array(type)
                                     ? type_without_domain(type->element_type)
                                     : type->element_type;
    if (element != type->element_type) {
        return element->array_type != NULL ? element->array_type
                                           : type; /* no arrays of arrays */
    }
    while (type->base != NULL) {
        type = type->base;
    }
    return type;
}

int32_t
type_base_typmod(const struct type *type, int32_t typmod)
{
    for (type = type_named(type); type->base != NULL; type = type_named(type->base)) {
        typmod = type->base_typmod;
    }
    return typmod;
}
