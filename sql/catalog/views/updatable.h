/* updatable.h: whether the system views show a column as updatable.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"

#include <stdbool.h>
#include <stdint.h>

struct sql_context;

MUST_CHECK enum status catalog__possible_changes(struct sql_context *cx, uint32_t relation,
                                                 unsigned attribute_no, bool with_triggers,
                                                 unsigned *changes_out);
