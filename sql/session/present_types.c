/* present_types.c: see present_types.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/present_types.h"
#include "sql/catalog/catalog.h"

enum status
present_types_renew(struct present_types *known, struct sql_context *cx,
                    const struct type **type_io)
{
    const uint32_t oid = (*type_io)->oid;
    struct present_type *place = &known->places[oid % PRESENT_TYPE_COUNT];
    if (place->oid != oid || place->catalog_version != catalog_version(cx)) {
        const struct type *type = NULL;
        TRY(catalog_type_by_oid(cx, oid, &type));
        *place = (struct present_type){catalog_version(cx), oid, type};
    }
    if (place->type != NULL && place->type->ops == (*type_io)->ops) {
        *type_io = place->type;
    }
    return STATUS_OK;
}
