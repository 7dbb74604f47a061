/* extension_needs.h: what DEPENDS ON EXTENSION has said: rows of rustydb_depend with the kind
 * 'x'. They go with their object, and when that is replaced.
 *
 * Does not: check privileges, or lock the object or the extension.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"
#include "sql/func/system/object_address.h"

/* Adds the dependency, or takes it away; either may be so already. */
MUST_CHECK enum status catalog_set_extension_need(struct sql_context *cx,
                                                  struct object_address object,
                                                  uint32_t extension, bool is_needed);
/* Appends a struct object_address for each object that depends on the extension. */
MUST_CHECK enum status catalog_extension_needers(struct sql_context *cx, uint32_t extension,
                                                 struct buf *objects);
