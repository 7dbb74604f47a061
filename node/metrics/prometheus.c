/* prometheus.c: see prometheus.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/metrics/prometheus.h"
#include "base/release.h"
#include "node/metrics/metrics_internal.h"
#include "node/views/troubles.h"

#include <inttypes.h>
#include <math.h>

#define HISTOGRAM "query_duration_seconds"

static void
write_head(struct buf *out, const char *name, const char *kind, const char *help)
{
    buf_printf(out, "# HELP rustydb_%s %s\n# TYPE rustydb_%s %s\n", name, help, name, kind);
}

static void
write_histogram(struct buf *out, const struct metrics *metrics)
{
    uint64_t count = 0;
    write_head(out, HISTOGRAM, "histogram",
               "Requests that ran a statement on this node, from the first message to the "
               "answer, commit included.");
    for (unsigned i = 0; i < LATENCY_BUCKETS - 1; i++) {
        count += metrics->latency_counts[i];
        buf_printf(out, "rustydb_" HISTOGRAM "_bucket{le=\"%g\"} %" PRIu64 "\n",
                   (double)latency_bounds_us[i] / 1e6, count);
    }
    count += metrics->latency_counts[LATENCY_BUCKETS - 1];
    buf_printf(out, "rustydb_" HISTOGRAM "_bucket{le=\"+Inf\"} %" PRIu64 "\n", count);
    buf_printf(out, "rustydb_" HISTOGRAM "_sum %.6f\n", metrics->latency_sum_seconds);
    buf_printf(out, "rustydb_" HISTOGRAM "_count %" PRIu64 "\n", count);
}

static void
write_troubles(struct buf *out, struct services *services)
{
    struct cluster_state cluster;
    cluster_state(services->cluster, &cluster);
    write_head(out, "member_trouble", "gauge", "1 for each trouble of each member.");
    for (struct trouble_walk walk = {0}; troubles_next(services, &cluster, &walk);) {
        buf_printf(out, "rustydb_member_trouble{member=\"%s\",trouble=\"%s\"} 1\n",
                   walk.member->member.name, troubles_name(walk.trouble));
    }
}

void
prometheus_write(struct measurements *measurements, struct buf *out)
{
    struct metrics metrics;
    unsigned count = 0;
    const struct metric *table = metrics_table(&count);
    metrics_read(measurements, &metrics);
    write_head(out, "info", "gauge", "The name and the version of this node.");
    /* A node's name has no quotes or backslashes. */
    buf_printf(out, "rustydb_info{node=\"%s\",version=\"%s\"} 1\n",
               measurements->services->settings.instance_name,
               release_text(release_running()->version).text);
    for (unsigned i = 0; i < count; i++) {
        double value = metric_value(&table[i], &metrics);
        if (!isnan(value)) {
            write_head(out, table[i].name, metric_kind_name(&table[i]), table[i].help);
            buf_printf(out, "rustydb_%s %.15g\n", table[i].name, value);
        }
    }
    write_troubles(out, measurements->services);
    write_histogram(out, &metrics);
}
