/* metrics_internal.h: the insides of struct measurements.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/metrics/metrics.h"
#include "node/services/services.h"

struct measurements {
    struct services *services;
    struct measured_modules of;
    struct capacity *capacity; /* capacity.h; NULL until it is opened */
    struct mutex mu;           /* LEAF */
    struct metrics *samples;   /* guarded by mu: a ring of SAMPLES_MAX */
    uint64_t sample_count;     /* guarded by mu: ever taken */
};
