/* index_only.h: what the keys of an index lack, and the types of their columns tell.
 * Thread: pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

struct plan_node;

/* Of key column `no`, for index_scan_use_widths(). */
int32_t index_key_width(const struct table_def *table, const struct index_definition *index,
                        unsigned no);
/* Do these keys give all that the scan reads? *key_count_out: the leading ones that do. */
bool index_keys_serve_scan(const struct index_definition *keys, const struct plan_node *node,
                           unsigned *key_count_out);
