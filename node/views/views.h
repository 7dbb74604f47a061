/* views.h: the definitions that views.def names, and all that is needed to write one.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/node_internal.h"
#include "sql/catalog/view_writer.h"

#define VIEW(id, name, definition) extern const struct view_definition definition;
#include "node/views/views.def"
#undef VIEW

/* In a query over v$metrics, the value of one measurement. */
#define VALUE_OF(name) "sum(value) FILTER (WHERE name = '" name "')"
