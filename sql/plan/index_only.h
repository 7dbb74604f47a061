/* index_only.h: what the keys of an index lack, and the types of their columns tell.
 * Thread: pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

/* Of key column `no`, for index_scan_use_widths(). */
int32_t index_key_width(const struct table_def *table, const struct index_definition *index,
                        unsigned no);
