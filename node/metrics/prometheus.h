/* prometheus.h: the measurements in Prometheus' text format.
 * Thread: as metrics_read().
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"

#define PROMETHEUS_CONTENT_TYPE "text/plain; version=0.0.4; charset=utf-8"

struct measurements;

/* Appends each row of metrics.def as rustydb_NAME, the histogram of requests, and rustydb_info.
 * A value that is not known is left out. */
void prometheus_write(struct measurements *measurements, struct buf *out);
