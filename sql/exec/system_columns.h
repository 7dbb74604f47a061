/* system_columns.h: the values of ctid and xmin for one row.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/exec_internal.h"
#include "sql/types/tid.h"

#include <assert.h>

static_assert((ROW_REVISION_MAX + 1) * TID_ROWS_PER_BLOCK < TID_UNUSED_BIT, "revisions fit");

/* PostgreSQL's number for a frozen row, which is older than all transactions. */
#define XMIN_UNKNOWN 2U

static inline uint32_t
xmin_of_writer(uint32_t writer)
{
    return writer != 0 ? writer : XMIN_UNKNOWN;
}

/* Of the version that a change has made or met. */
static inline int64_t
ctid_of_result(const struct change_result *result)
{
    return tid_of_row(result->row.v, result->revision);
}

static inline void
vector__set_ctid(struct vector *column, int64_t tid, struct arena *arena)
{
    vector_set_constant(column, TYPE_TID, &(struct value){.i64 = tid}, arena);
}

static inline void
vector__set_xid(struct vector *column, uint32_t xid, struct arena *arena)
{
    vector_set_constant(column, TYPE_XID, &(struct value){.u32 = xid}, arena);
}
