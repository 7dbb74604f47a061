/* tid.h: values of the type tid, and the rows that they name.
 *
 * A tid is an int64 with the block above the 16 bits of the offset. A row's ctid is made from
 * its row id and its revision, so it changes with each update, is the same on all nodes and
 * says nothing about pages. Each revision has TID_ROWS_PER_BLOCK offsets in the row's block.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdint.h>

#define TID_ROWS_PER_BLOCK 256U
#define TID_PAGE_BYTES                                                                         \
    8192U /* what PostgreSQL's tools take for a block, whatever our pages are */
#define TID_UNUSED_BIT 0x8000 /* of the offset: no row has it */

static inline int64_t
tid_make(uint32_t block, uint16_t offset)
{
    return (int64_t)block << 16 | offset;
}

static inline uint32_t
tid_block(int64_t tid)
{
    return (uint32_t)(tid >> 16);
}

static inline uint16_t
tid_offset(int64_t tid)
{
    return (uint16_t)tid;
}

static inline int64_t
tid_of_row(uint64_t row, uint64_t revision)
{
    return tid_make(
        (uint32_t)((row - 1) / TID_ROWS_PER_BLOCK),
        (uint16_t)((row - 1) % TID_ROWS_PER_BLOCK + 1 + revision * TID_ROWS_PER_BLOCK));
}

/* The only row that may have this ctid; 0: none. */
static inline uint64_t
tid_row(int64_t tid)
{
    const uint16_t offset = tid_offset(tid);
    return offset == 0 ? 0
                       : (uint64_t)tid_block(tid) * TID_ROWS_PER_BLOCK +
                             (offset - 1U) % TID_ROWS_PER_BLOCK + 1;
}
