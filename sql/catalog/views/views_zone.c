/* views_zone.c: pg_timezone_names and pg_timezone_abbrevs.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/views/views.h"
#include "sql/types/datetime.h"
#include "sql/types/text_style.h"
#include "sql/types/zone.h"

#include <ctype.h>

struct zone_rows {
    struct view_rows rows;
    int64_t now;
};

static void
add_zone(void *arg, const struct zone *zone)
{
    struct zone_rows *all = arg;
    struct zone_moment moment = zone_at(zone, all->now);
    struct value *v = view_rows_add(&all->rows);
    v[COL_PG_TIMEZONE_NAMES_NAME] = value_text(zone_name(zone));
    v[COL_PG_TIMEZONE_NAMES_ABBREV] = value_text(moment.abbreviation);
    v[COL_PG_TIMEZONE_NAMES_UTC_OFFSET] =
        (struct value){.interval.microseconds = moment.offset_seconds * SECOND_US};
    v[COL_PG_TIMEZONE_NAMES_IS_DST] = value_bool(moment.is_daylight);
}

enum status
view_zone_names(const struct table_def *table, struct sql_context *cx,
                struct value **values_out, unsigned *row_count_out)
{
    struct zone_rows all = {.now = cx->txn_start_us};
    view_rows_init(&all.rows, table, cx);
    zones_each(cx->style != NULL ? cx->style->zones : NULL, add_zone, &all);
    return view_rows_give(&all.rows, values_out, row_count_out);
}

enum status
view_zone_abbreviations(const struct table_def *table, struct sql_context *cx,
                        struct value **values_out, unsigned *row_count_out)
{
    struct view_rows rows;
    const char *name;
    view_rows_init(&rows, table, cx);
    for (size_t no = 0; (name = wall_clock_abbreviation(no)) != NULL; no++) {
        struct wall_clock clock;
        char *upper = arena_strdup(cx->arena, name);
        for (char *at = upper; *at != '\0'; at++) {
            *at = (char)toupper(*at);
        }
        (void)wall_clock_find(cx->style != NULL ? cx->style->zones : NULL, name, &clock);
        struct value *v = view_rows_add(&rows);
        v[COL_PG_TIMEZONE_ABBREVS_ABBREV] = value_text(upper);
        v[COL_PG_TIMEZONE_ABBREVS_UTC_OFFSET] = (struct value){
            .interval.microseconds = wall_clock_offset(&clock, cx->txn_start_us)};
        v[COL_PG_TIMEZONE_ABBREVS_IS_DST] =
            value_bool(wall_clock_is_daylight(name, &clock, cx->txn_start_us));
    }
    return view_rows_give(&rows, values_out, row_count_out);
}
