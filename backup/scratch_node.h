/* scratch_node.h: what a program needs to run a temporary node on loopback.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"
#include "base/status.h"

#define SCRATCH_HOST "127.0.0.1"

enum { PORT_SQL, PORT_REST, PORT_PEER, PORT_COUNT };

/* Different ports that are free at this moment. Servers that start together need theirs from
 * one call, because another call may find the same. */
MUST_CHECK enum status scratch_find_ports(unsigned *ports_out, unsigned count,
                                          struct diag *diag);
/* Removes the variables of RustyDB and libpq. Those of an instance would give the scratch node
 * that instance's ports and data directory, and those of libpq would lead clients elsewhere. */
void scratch_clear_environment(struct arena *arena);
