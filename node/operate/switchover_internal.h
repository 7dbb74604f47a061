/* switchover_internal.h: what switchover.c and switchover_relay.c share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/operate/switchover.h"
#include "node/services/services.h"

#include <stdatomic.h>

struct switchover {
    struct services *services;
    struct frontend *frontend;
    struct history *history;
    struct checkpointer *checkpointer;
    atomic_bool is_running;
    int64_t away_ns; /* the watch task's: when it last tried to leave a failing disk */
};
