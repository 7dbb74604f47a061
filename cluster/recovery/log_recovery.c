/* log_recovery.c: the life cycle of struct log_recovery; see log_recovery.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/recovery/recovery_internal.h"

#include <stdlib.h>

struct log_recovery *
log_recovery_new(const struct log_recovery_options *options)
{
    struct log_recovery *recovery = calloc(1, sizeof(*recovery));
    ASSERT(recovery != NULL);
    recovery->options = *options;
    list_init(&recovery->tail_readings);
    return recovery;
}

void
log_recovery_attach_log(struct log_recovery *recovery, struct wal *wal)
{
    recovery->wal = wal;
}

void
log_recovery_attach_core(struct log_recovery *recovery, struct core *core)
{
    recovery->core = core;
}

void
log_recovery_stop(struct log_recovery *recovery)
{
    recovery__end_readings(recovery, true);
}

void
log_recovery_delete(struct log_recovery *recovery)
{
    if (recovery != NULL) {
        buf_deinit(&recovery->last_copies);
        free(recovery);
    }
}

void
log_recovery_describe(struct log_recovery *recovery, struct peer_message *state)
{
    recovery__tell_agreed(recovery, state);
    recovery__testify(recovery, state);
}
