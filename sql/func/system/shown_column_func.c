/* shown_column_func.c: the function that the binder puts around a column of a catalog table
 * whose value is computed (sql/catalog/views/shown_columns.h).
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/func_catalog.h"
#include "sql/func/implement.h"

/* The arguments are the stored value, the number of the rule, and the rule's three inputs. */
DEFINE_ROWS(shown_column, 5)
{
    *out = v[0];
    return call->cx->catalog_hooks->show_column(call->cx, (unsigned)v[1].i32, &v[2],
                                                call->arena, out);
}
