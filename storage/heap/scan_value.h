/* scan_value.h: long values of the rows that a scan gives, also when the table has had another
 * generation since it was opened (sql/exec/rewrite.h).
 *
 * Thread:   the session's.
 * Fails:    as table_read_value().
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/table.h"

MUST_CHECK enum status table_scan_read_value(const struct table_scan *scan,
                                             const struct column_value *value, uint8_t *to,
                                             size_t size, struct diag *diag);

/* As table_scan_next(), but a wide row comes as its stand-in (wide_row.h). */
MUST_CHECK enum status table_scan_next_stored(struct table_scan *scan, struct row_view *rows,
                                              unsigned capacity, unsigned *count_out,
                                              struct diag *diag);
