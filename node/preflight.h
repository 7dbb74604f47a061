/* preflight.h: whether a configuration fits this machine and the node's data directory.
 *
 * Promises: no file is written, so a server may run meanwhile.
 * Thread:   any that may block. It waits for the name service.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cluster/cluster.h"
#include "node/config/settings.h"

/* Fails for what would keep the node from starting. What may be over by then, such as a port
 * that is in use or a member's name that is unknown, is a warning on standard error. */
MUST_CHECK enum status preflight_check(const struct settings *settings,
                                       const struct member *founders, unsigned founder_count,
                                       struct arena *arena, struct diag *diag);
