/* drop_order.h: the order in which an event trigger learns of dropped objects.
 *
 * PostgreSQL lists them against the order in which it deletes them. It takes the objects that
 * the command names in turn, and deletes the dependents of each before it, the youngest first.
 * An inner part, such as the rule of a view, leads it to the whole.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"
#include "base/status.h"
#include "sql/func/system/object_address.h"

/* An object depends on another one. Links to objects that stay are ignored. */
struct drop_link {
    uint32_t id, needed;
    bool is_part;
};

/* Sorts objects, which come in the order of their removal. */
MUST_CHECK enum status drop_order_sort(struct event_objects objects,
                                       const struct drop_link *links, size_t link_count,
                                       struct arena *arena, struct diag *diag);
