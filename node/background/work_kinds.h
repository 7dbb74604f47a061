/* work_kinds.h: the rows of sql/work.def. SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/services/scheduler.h"
#include "sql/job.h"

enum work_flag {
    /* Each node is asked to do it. The log brings all other work, unasked. */
    ON_OWN_PAGES = 1,
    /* A changed page lies on disk twice until a checkpoint, so the work may need one. */
    REWRITES_PAGES = 2,
    /* A new primary gives it up, because writers wait for its unique indexes. */
    BLOCKS_INDEX_BUILDS = 4,
    /* A new snapshot keeps dead rows and dropped values until a checkpoint has pinned it. */
    NEEDS_SNAPSHOTS_PINNED = 8,
    /* It is done when the node has applied the statement's commits. */
    ONLY_AWAITS_LOG = 16,
};

struct work_properties {
    enum { WEIGHT_LIGHT, WEIGHT_HEAVY, WEIGHT_BY_TABLE, WEIGHT_BY_DIRTY_PAGES } weight;
    enum { RESTS_NEVER, RESTS_ALWAYS, RESTS_ELSEWHERE, RESTS_ON_REPLICA } rests;
    enum task_kind awaited_task; /* TASK_NONE: none */
    unsigned flags;
    const char *outcome;
};
#define TASK_NONE TASK_COUNT

/* A kind that only a later version knows has the properties of WORK_NONE. */
const struct work_properties *work_properties(enum work_kind kind);
bool work_has(enum work_kind kind, enum work_flag flag);
