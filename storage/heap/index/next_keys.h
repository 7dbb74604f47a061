/* next_keys.h: an index scan that restarts for key after key. It learns the next keys, and
 * brings their leaves and rows into the processor's cache together (btree_probe.h).
 *
 * Promises: the rows that the scan gives do not depend on it.
 * Thread:   the scan's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/table.h"

#define NEXT_KEYS_MAX 16U

/* Is it known that index_scan_next() has no more rows before a restart? */
bool index_scan_is_drained(const struct index_scan *scan);
/* Is the table too large for the processor's cache to hold it? */
bool index_scan_is_of_large_table(const struct index_scan *scan);
/* The next restarts will probably begin at these keys, in this order. Their bytes are borrowed
 * until the next call, or until the scan stops. *are_scattered_out is false if they lie so
 * close together that they gain nothing. */
MUST_CHECK enum status index_scan_expect_keys(struct index_scan *scan, const struct slice *keys,
                                              unsigned count, bool *are_scattered_out,
                                              struct diag *diag);
