/* same_bytes.c: see same_bytes.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/define/table/same_bytes.h"
#include "sql/types/datetime.h"
#include "sql/types/zone.h"

static bool
is_text(const struct type *type)
{
    return type == TYPE_TEXT || type == TYPE_VARCHAR;
}

static bool
is_timestamp(const struct type *type)
{
    return type == TYPE_TIMESTAMP || type == TYPE_TIMESTAMPTZ;
}

bool
same_bytes_compare_alike(const struct type *a, const struct type *b)
{
    return a == b || (is_text(a) && is_text(b));
}

/* The place of an interval's smallest field: 0 for seconds, and higher for larger fields. */
static unsigned
smallest_field(int32_t typmod)
{
    static const unsigned fields[] = {INTERVAL_SECOND, INTERVAL_MINUTE, INTERVAL_HOUR,
                                      INTERVAL_DAY, INTERVAL_MONTH};
    unsigned place = 0;
    while (place < ARRAY_SIZE(fields) && (interval_fields(typmod) & fields[place]) == 0) {
        place++;
    }
    return place;
}

static bool
widens_interval(int32_t from, int32_t to)
{
    const int digits_from = MIN(from & INTERVAL_ALL_DIGITS, SECOND_DIGITS_MAX);
    return smallest_field(to) <= smallest_field(from) &&
           (smallest_field(from) > 0 || (to & INTERVAL_ALL_DIGITS) >= digits_from);
}

/* Does the modifier `to` of the type admit all values that `from` admits, unchanged? */
static bool
widens(const struct type *type, int32_t from, int32_t to)
{
    if (to < 0 || from == to) {
        return true;
    }
    if (type == TYPE_INTERVAL) {
        return widens_interval(from, to);
    }
    if (type == TYPE_TIME || type == TYPE_TIMETZ || is_timestamp(type)) {
        return to >= (from < 0 ? SECOND_DIGITS_MAX : from);
    }
    const bool keeps_scale = type == TYPE_NUMERIC && (uint16_t)from == (uint16_t)to;
    return from >= 0 && to >= from &&
           (type == TYPE_VARCHAR || type == TYPE_VARBIT || keeps_scale);
}

static bool
keeps_bytes(const struct sql_context *cx, const struct expr *cast)
{
    const struct expr *arg = cast->args[0];
    const struct type *from = type_without_domain(arg->type);
    const struct type *to = type_without_domain(cast->type);
    const int32_t typmod = type_base_typmod(cast->type, cast->typmod);
    if (cast->op.cast.method == CAST_DOMAIN) {
        return false;
    }
    if (from == to) {
        return widens(to, type_base_typmod(arg->type, arg->typmod), typmod);
    }
    const bool keeps_value =
        is_timestamp(from) && is_timestamp(to)
            ? cx->style == NULL || zone_is_utc(cx->style->zone)
            : cast_keeps_bytes(from, to) || (cast->op.cast.method == CAST_RELABEL &&
                                             from->column_kind == to->column_kind);
    return keeps_value && widens(to, -1, typmod);
}

bool
same_bytes_as_column(const struct sql_context *cx, const struct expr *value, unsigned no)
{
    while (value->kind == EXPR_CAST && keeps_bytes(cx, value)) {
        value = value->args[0];
    }
    return value->kind == EXPR_COLUMN && value->column.column_no == no;
}
