/* tie_order.h: the order in which PostgreSQL's sort leaves rows with equal keys.
 *
 * SQL leaves that order open, but the tests of applications often expect it. It follows from
 * the quicksort of Bentley and McIlroy ("Engineering a Sort Function", 1993), which PostgreSQL
 * uses with one addition: a part that is in order already stays as it is.
 *
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/exec_internal.h"

/* Rearranges the equal rows of a sorted order. Those of a larger order than one batch stay as
 * they came, so that a large sort does not pay for a second one. */
void tie_order__imitate(struct row_order *order);
