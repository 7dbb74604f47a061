/* object_table.h: the hash table of a store's tables, indexes and sequences.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/list.h"
#include "base/lock.h"

struct view_cache;

#define OBJECT_BUCKETS 4096u

struct object; /* txn_objects.h */

struct objects {
    struct mutex mu;           /* OBJECTS */
    _Atomic(uint64_t) version; /* rises with each change that a cached view could miss */
    struct object *buckets[OBJECT_BUCKETS]; /* guarded by mu */
    unsigned object_count, garbage_count;   /* guarded by mu; garbage: to be collected */
    bool has_garbage[OBJECT_BUCKETS];       /* guarded by mu */
    struct list computed;                   /* indexes with key programs; guarded by mu */
    unsigned temporary_count;               /* of object_count; guarded by mu */
    bool has_misplaced;                     /* guarded by mu: see placement.c */
    uint32_t next_temporary;                /* guarded by mu */
    uint64_t temporary_term;                /* to which that number belongs; guarded by mu */
    /* What store_sizes() has found last, and the changes that it knew; guarded by mu. */
    uint64_t table_bytes, index_bytes, measured_changes;
    struct view_cache *apply_views; /* apply only */
};
