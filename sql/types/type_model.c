/* type_model.c: the type of an extension in one database, which gives it its oid and its name.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/types/type_internal.h"

void
type_make_from_model(const struct type_description *of, struct type *type, struct type *array)
{
    *type = *of->model;
    type->oid = of->oid;
    type->name = of->name;
    type->sql_name = of->sql_name;
    type->array_type = array;
    type__make_array(of, type, array);
}
