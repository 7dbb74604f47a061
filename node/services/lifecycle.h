/* lifecycle.h: why a run of the node is to end. Modules ask for the end, and the thread that
 * opened the node carries it out.
 *
 * Thread: any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"

struct lifecycle;
struct services;

/* If there are several reasons, the first one of this list counts. */
enum node_end {
    NODE_DAMAGED,
    NODE_STOPS,
    NODE_RESTARTS, /* the binary of HOME/current is to take its place (installed.h) */
    NODE_RENEWED,  /* it is to be closed without a checkpoint, and opened with other data */
};

struct lifecycle *lifecycle_new(struct services *services);
void lifecycle_delete(struct lifecycle *lifecycle);

void lifecycle_request_stop(struct lifecycle *lifecycle);
void lifecycle_request_restart(struct lifecycle *lifecycle);
void lifecycle_request_renewal(struct lifecycle *lifecycle, const char *reason);
/* Only the first fault is kept. */
void lifecycle_report_damage(struct lifecycle *lifecycle, const struct diag *fault);

/* Sleeps until there is a reason. */
enum node_end lifecycle_wait(struct lifecycle *lifecycle);
bool lifecycle_has_reason(const struct lifecycle *lifecycle, enum node_end reason);
const struct diag *lifecycle_fault(const struct lifecycle *lifecycle); /* after NODE_DAMAGED */
