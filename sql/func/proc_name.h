/* proc_name.h: functions and operators by name, for regproc, regprocedure and regoperator.
 *
 * Promises: all functions that pg_proc lists are found, those of operators and casts, too.
 * Thread:   constant tables.
 * Fails:    42883 for none, 42725 for several of one name.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/func/func.h"

/* "now", or with its arguments "lower(text)". A name alone has its schema unless it finds only
 * this function. False: there is none of that number. */
MUST_CHECK enum status proc_name_show(struct sql_context *cx, uint32_t oid, bool with_args,
                                      struct buf *out, bool *found_out);
MUST_CHECK enum status proc_by_name(struct sql_context *cx, struct slice name,
                                    uint32_t *oid_out, struct diag *diag);
MUST_CHECK enum status proc_by_signature(struct sql_context *cx, struct slice text,
                                         struct arena *arena, uint32_t *oid_out,
                                         struct diag *diag);
/* "=(integer,integer)", or "-(NONE,integer)". */
MUST_CHECK enum status operator_name_show(struct sql_context *cx, uint32_t oid, struct buf *out,
                                          bool *found_out);
MUST_CHECK enum status operator_by_signature(struct sql_context *cx, struct slice text,
                                             struct arena *arena, uint32_t *oid_out,
                                             struct diag *diag);
/* The type of a parameter or result, which has no length. */
MUST_CHECK enum status proc_type_show(struct sql_context *cx, const struct type *type,
                                      struct buf *out);
