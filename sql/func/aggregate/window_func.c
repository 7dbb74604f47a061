/* window_func.c: functions that need OVER. sql/exec computes them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/func.h"

#define WINDOW_FUNC(kind_, oid_, name_, result_, arg_count_, ...)                              \
    {                                                                                          \
        .kind = WINDOW_##kind_, .oid = oid_, .name = name_, .result = TYPE_##result_,          \
        .arg_count = arg_count_, .args = {                                                     \
            __VA_ARGS__                                                                        \
        }                                                                                      \
    }
static const struct window_func functions[] = {
    WINDOW_FUNC(CUME_DIST, 3104, "cume_dist", FLOAT8, 0, NULL),
    WINDOW_FUNC(DENSE_RANK, 3102, "dense_rank", INT8, 0, NULL),
    WINDOW_FUNC(FIRST_VALUE, 3112, "first_value", ANYELEMENT, 1, TYPE_ANYELEMENT),
    WINDOW_FUNC(LAG, 3106, "lag", ANYELEMENT, 1, TYPE_ANYELEMENT),
    WINDOW_FUNC(LAG, 3107, "lag", ANYELEMENT, 2, TYPE_ANYELEMENT, TYPE_INT4),
    WINDOW_FUNC(LAG, 3108, "lag", ANYCOMPATIBLE, 3, TYPE_ANYCOMPATIBLE, TYPE_INT4,
                TYPE_ANYCOMPATIBLE),
    WINDOW_FUNC(LAST_VALUE, 3113, "last_value", ANYELEMENT, 1, TYPE_ANYELEMENT),
    WINDOW_FUNC(LEAD, 3109, "lead", ANYELEMENT, 1, TYPE_ANYELEMENT),
    WINDOW_FUNC(LEAD, 3110, "lead", ANYELEMENT, 2, TYPE_ANYELEMENT, TYPE_INT4),
    WINDOW_FUNC(LEAD, 3111, "lead", ANYCOMPATIBLE, 3, TYPE_ANYCOMPATIBLE, TYPE_INT4,
                TYPE_ANYCOMPATIBLE),
    WINDOW_FUNC(NTH_VALUE, 3114, "nth_value", ANYELEMENT, 2, TYPE_ANYELEMENT, TYPE_INT4),
    WINDOW_FUNC(NTILE, 3105, "ntile", INT4, 1, TYPE_INT4),
    WINDOW_FUNC(PERCENT_RANK, 3103, "percent_rank", FLOAT8, 0, NULL),
    WINDOW_FUNC(RANK, 3101, "rank", INT8, 0, NULL),
    WINDOW_FUNC(ROW_NUMBER, 3100, "row_number", INT8, 0, NULL),
};
#undef WINDOW_FUNC

const struct window_func *
window_func_table(unsigned *count_out)
{
    *count_out = ARRAY_SIZE(functions);
    return functions;
}
