/* rival.c: see rival.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/maintenance/rival.h"
#include "base/macros.h"

int64_t
stance_patience_ns(enum stance stance, int64_t timeout_ns)
{
    bool is_doubtful = stance == STANCE_SILENT || stance == STANCE_UNSURE;
    return is_doubtful ? MIN(DOUBT_NS, timeout_ns) : timeout_ns;
}

void
rival_note(struct rival *rival, uint64_t id, enum stance stance, int64_t now_ns)
{
    bool is_silent = stance == STANCE_SILENT;
    if (rival->id != id || (!is_silent && rival->stance != stance)) {
        *rival = (struct rival){.id = id, .stance = stance, .since_ns = now_ns};
    }
    if (!rival->is_silent) {
        rival->silent_since_ns = now_ns;
    }
    rival->is_silent = is_silent;
}

bool
rival_is_overdue(const struct rival *rival, int64_t now_ns, int64_t timeout_ns)
{
    return rival->is_silent
               ? now_ns - rival->silent_since_ns > stance_patience_ns(STANCE_SILENT, timeout_ns)
               : now_ns - rival->since_ns > stance_patience_ns(rival->stance, timeout_ns);
}
