/* by_value.h: pg_type.typbyval and pg_attribute.attbyval.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/types/type.h"

/* Does PostgreSQL pass the values in a machine word? It keeps macaddr8 as eight bytes. */
static inline bool
type_is_by_value(const struct type *type)
{
    const int length = type->length;
    return (length == 1 || length == 2 || length == 4 || length == 8) &&
           type_without_domain(type) != TYPE_MACADDR8;
}
