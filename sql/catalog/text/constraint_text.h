/* constraint_text.h: parts of the SQL text of a constraint.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdbool.h>

struct buf;

/* " DEFERRABLE INITIALLY DEFERRED" */
void catalog__append_timing(bool deferrable, bool deferred, struct buf *out);
