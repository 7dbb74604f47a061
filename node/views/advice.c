/* advice.c: forecasts and recommendations, as queries of the measurements.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/views/views.h"

/* clang-format off */
#define DAYS_UNTIL(share) \
    "CASE WHEN used >= " share " * size THEN 0 " \
    "WHEN growth > 0 THEN round((" share " * size - used) / growth) END"

/* When each resource of this node runs out, by a straight line through the last 30 days of
 * `v$capacity_days`. The days are NULL if it does not grow, or if there is only one day of
 * history. The disk grows as its file system or as the database does, whichever is faster.
 * Memory and connections go by the daily peaks. */
const struct view_definition capacity_forecast_view = {
    .columns = "resource_type text, current_usage_percent float8, "
               "days_until_80_percent float8, "
               "days_until_90_percent float8, days_until_full float8, current_value float8, "
               "limit_value float8, unit text, growth_per_day float8, days_of_history int8",
    .query =
        "WITH days AS (SELECT * FROM (SELECT *, "
        "    metric_date - (clock_timestamp() AT TIME ZONE 'UTC')::date AS x "
        "    FROM v$capacity_days) m WHERE x BETWEEN -30 AND 0), "
        "today AS (SELECT * FROM days ORDER BY x DESC LIMIT 1), "
        "slopes AS (SELECT count(*) AS history, greatest(regr_slope(disk_used_gb, x), "
        "    regr_slope(total_data_size_gb + total_index_size_gb + total_log_size_gb, x)) "
        "        AS disk, "
        "    regr_slope(peak_memory_gb, x) AS memory, "
        "    regr_slope(total_connections, x) AS connections FROM days) "
        "SELECT name, round(10000 * used / size) / 100, "
        DAYS_UNTIL("0.8") ", " DAYS_UNTIL("0.9") ", " DAYS_UNTIL("1") ", "
        "used, size, unit, growth, history FROM today, slopes, LATERAL (VALUES "
        "    ('disk', disk_used_gb, disk_size_gb, 'GiB', disk), "
        "    ('memory', peak_memory_gb, memory_size_gb, 'GiB', memory), "
        "    ('connections', total_connections, max_connections, 'connections', connections) "
        ") r (name, used, size, unit, growth)",
};

/* The size of the buffer pool that holds all tables and indexes and a fifth more, within a
 * quarter of the memory. It is never below the present size. */
const struct view_definition tuning_advisor_view = {
    .columns = "advisor text, recommended_buffer_pool_size_mb float8, "
               "current_buffer_pool_size_mb float8, recommended_buffer_pool_pages int8, "
               "buffer_hit_ratio float8",
    .query =
        "SELECT 'buffer_pool', wanted, size_mb, wanted * total_pages / size_mb, "
        "    buffer_hit_ratio "
        "FROM v$buffer_pool_stats, (SELECT ceil(least("
        "    1.2 * sum(value) FILTER (WHERE name IN ('data_bytes', 'index_bytes')), "
        "    sum(value) FILTER (WHERE name = 'memory_limit_bytes') / 4) / 1048576) AS enough "
        "    FROM v$metrics) m, LATERAL (SELECT greatest(size_mb, enough) AS wanted) w",
};

/* A row for each resource that needs attention: it is 80 % full or will be within 90 days, or
 * the buffer pool is too small. The recommended size is 70 % full after half a year. */
const struct view_definition capacity_recommendations_view = {
    .columns = "resource_type text, current_value float8, recommended_value float8, "
               "reason text, "
               "urgency text, unit text",
    .query =
        "SELECT resource_type, limit_value, "
        "    ceil((current_value + 180 * greatest(growth_per_day, 0)) / 0.7), "
        "    current_usage_percent || ' % are in use' || CASE WHEN days_until_80_percent > 0 "
        "        THEN ', and 80 % will be in ' || days_until_80_percent "
        "        || ' days.' ELSE '.' END, "
        "    CASE WHEN days_until_90_percent <= 7 THEN 'high' "
        "        WHEN days_until_80_percent <= 30 THEN 'medium' ELSE 'low' END, unit "
        "FROM v$capacity_forecast WHERE days_until_80_percent <= 90 "
        "UNION ALL "
        "SELECT advisor, current_buffer_pool_size_mb, recommended_buffer_pool_size_mb, "
        "    'The data does not fit, and the hit ratio is ' || "
        "    round(buffer_hit_ratio::numeric, 3) "
        "        || '. Set [storage] buffer_pool_pages = ' || "
        "    recommended_buffer_pool_pages || '.', "
        "    CASE WHEN buffer_hit_ratio < 0.9 THEN 'medium' ELSE 'low' END, 'MiB' "
        "FROM v$tuning_advisor WHERE buffer_hit_ratio < 0.99 "
        "    AND recommended_buffer_pool_size_mb > current_buffer_pool_size_mb",
};
/* clang-format on */
