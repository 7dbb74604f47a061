/* view_look_up.h: the rows that a computed catalog has for some keys (sql/exec only).
 * plan/view_look_up.c makes its plan.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/exec_internal.h"

extern const struct node_ops exec__view_look_up_ops;

/* scan.c: all rows of the view, if it is a computed catalog and a scan has made them in this
 * run. They last as long as the run. */
bool view_scan__made_rows(const struct execution *ex, const struct table_def *view,
                          struct value **values_out, unsigned *row_count_out);
