/* views.c: views.def as the table that sql asks for.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/views/views.h"

const struct host_view *
node_views(void *host_arg, unsigned *count_out)
{
    static const struct host_view views[] = {
#define VIEW(id, name, definition) {(id), (name), &(definition)},
#include "node/views/views.def"
#undef VIEW
    };
    UNUSED(host_arg);
    *count_out = ARRAY_SIZE(views);
    return views;
}
