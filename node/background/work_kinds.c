/* work_kinds.c: see work_kinds.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/background/work_kinds.h"

static const struct {
    enum work_kind kind;
    struct work_properties properties;
} rows[] = {
#define WORK(name, number, weight, rests, task, flags, outcome)                                \
    {WORK_##name, {WEIGHT_##weight, RESTS_##rests, TASK_##task, (flags), (outcome)}},
#include "sql/work.def"
#undef WORK
};

const struct work_properties *
work_properties(enum work_kind kind)
{
    size_t no = ARRAY_SIZE(rows) - 1;
    while (no > 0 && rows[no].kind != kind) {
        no--;
    }
    return &rows[no].properties;
}

bool
work_has(enum work_kind kind, enum work_flag flag)
{
    return (work_properties(kind)->flags & (unsigned)flag) != 0;
}
