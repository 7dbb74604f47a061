/* series.c: functions in FROM: generate_series, unnest, string_to_table.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/datetime/datetime_func.h"
#include "sql/func/func_internal.h"
#include "sql/func/implement.h"
#include "sql/func/json/json_func.h"
#include "sql/func/set_func.h"
#include "sql/types/array.h"
#include "sql/types/datetime.h"
#include "sql/types/numeric.h"

/* Made at the first batch, in call.state_arena. */
struct int_series {
    int64_t next, stop, step;
    bool done;
};

static enum status
zero_step(struct func_call *call)
{
    return func__invalid(call, "step size cannot equal zero");
}

static bool
any_null(const struct set_func_call *call, unsigned arg_count)
{
    for (unsigned a = 0; a < arg_count; a++) {
        if (call->args[a].is_null) {
            return true;
        }
    }
    return false;
}

static int64_t
int_arg(const struct set_func_call *call, unsigned a, bool wide)
{
    return wide ? call->args[a].i64 : call->args[a].i32;
}

static enum status
next_ints(struct set_func_call *call, unsigned arg_count, bool wide, struct vector *result,
          unsigned *count_out)
{
    struct int_series *s = call->state;
    if (s == NULL) {
        s = arena_new(call->call.state_arena, struct int_series);
        call->state = s;
        s->done = any_null(call, arg_count);
        if (!s->done) {
            s->next = int_arg(call, 0, wide);
            s->stop = int_arg(call, 1, wide);
            s->step = arg_count == 3 ? int_arg(call, 2, wide) : 1;
            if (s->step == 0) {
                return zero_step(&call->call);
            }
        }
    }
    unsigned count = 0;
    while (!s->done && count < BATCH_ROWS_MAX) {
        if (s->step > 0 ? s->next > s->stop : s->next < s->stop) {
            s->done = true;
            break;
        }
        if (wide) {
            ((int64_t *)result->data)[count++] = s->next;
        } else {
            ((int32_t *)result->data)[count++] = (int32_t)s->next;
        }
        s->done = __builtin_add_overflow(s->next, s->step, &s->next);
    }
    *count_out = count;
    return STATUS_OK;
}
static enum status
series_i32(SET_PARAMETERS)
{
    return next_ints(call, 2, false, result, count_out);
}
static enum status
series_i32_step(SET_PARAMETERS)
{
    return next_ints(call, 3, false, result, count_out);
}
static enum status
series_i64(SET_PARAMETERS)
{
    return next_ints(call, 2, true, result, count_out);
}
static enum status
series_i64_step(SET_PARAMETERS)
{
    return next_ints(call, 3, true, result, count_out);
}

/* ---- numeric ---- */

struct numeric_series {
    struct numeric next, stop, step;
    bool done;
};

static enum status
start_numeric(struct set_func_call *call, unsigned arg_count, struct numeric_series *s)
{
    struct arena *arena = call->call.state_arena;
    s->done = any_null(call, arg_count);
    if (s->done) {
        return STATUS_OK;
    }
    numeric_decode(call->args[0].bytes, arena, &s->next);
    numeric_decode(call->args[1].bytes, arena, &s->stop);
    numeric_from_int64(1, arena, &s->step);
    if (arg_count == 3) {
        numeric_decode(call->args[2].bytes, arena, &s->step);
    }
    static const char *const names[] = {"start", "stop", "step size"};
    const struct numeric *parts[] = {&s->next, &s->stop, &s->step};
    for (unsigned i = 0; i < 3; i++) {
        if (numeric_is_special(parts[i])) {
            return func__invalid(
                &call->call, arena_printf(call->call.arena, "%s value cannot be %s", names[i],
                                          parts[i]->flags == NUMERIC_NAN ? "NaN" : "infinity"));
        }
    }
    return numeric_is_zero(&s->step) ? zero_step(&call->call) : STATUS_OK;
}

static enum status
next_numerics(struct set_func_call *call, unsigned arg_count, struct vector *result,
              unsigned *count_out)
{
    struct numeric_series *s = call->state;
    *count_out = 0;
    if (s == NULL) {
        s = arena_new(call->call.state_arena, struct numeric_series);
        call->state = s;
        TRY(start_numeric(call, arg_count, s));
    }
    unsigned count = 0;
    while (!s->done && count < BATCH_ROWS_MAX) {
        int order = numeric_compare(&s->next, &s->stop);
        if (s->step.flags == NUMERIC_MINUS ? order < 0 : order > 0) {
            s->done = true;
            break;
        }
        TRY(numeric_encode(&s->next, call->call.arena, (struct slice *)result->data + count++,
                           call->call.diag));
        struct numeric sum;
        numeric_add(&s->next, &s->step, call->call.state_arena, &sum);
        s->next = sum;
    }
    *count_out = count;
    return STATUS_OK;
}
static enum status
series_numeric(SET_PARAMETERS)
{
    return next_numerics(call, 2, result, count_out);
}
static enum status
series_numeric_step(SET_PARAMETERS)
{
    return next_numerics(call, 3, result, count_out);
}

/* ---- timestamps ---- */

struct timestamp_series {
    int64_t next;
    bool started, done, falls;
};

static enum status
next_timestamps(struct set_func_call *call, bool in_zone, struct vector *result,
                unsigned *count_out)
{
    struct timestamp_series *s = call->state;
    *count_out = 0;
    if (s == NULL) {
        s = arena_new(call->call.state_arena, struct timestamp_series);
        call->state = s;
        s->done = any_null(call, 3);
        if (!s->done) {
            __int128 span = interval_span(&call->args[2].interval);
            if (span == 0) {
                return zero_step(&call->call);
            }
            s->falls = span < 0;
            s->next = call->args[0].i64;
        }
    }
    unsigned count = 0;
    while (!s->done && count < BATCH_ROWS_MAX) {
        int64_t stop = call->args[1].i64;
        if (s->falls ? s->next < stop : s->next > stop) {
            s->done = true;
            break;
        }
        ((int64_t *)result->data)[count++] = s->next;
        const struct interval *step = &call->args[2].interval;
        TRY(in_zone ? func__add_in_zone(&call->call, s->next, step, &s->next)
                    : timestamp_add_interval(s->next, step, &s->next, call->call.diag));
    }
    *count_out = count;
    return STATUS_OK;
}
static enum status
series_timestamp(SET_PARAMETERS)
{
    return next_timestamps(call, false, result, count_out);
}
static enum status
series_timestamptz(SET_PARAMETERS)
{
    return next_timestamps(call, true, result, count_out);
}

/* ---- elements of an array ---- */

void
set__start_elements(struct set_func_call *call, const struct type *type, struct slice bytes)
{
    struct array *array = arena_new(call->call.state_arena, struct array);
    *array = array_open(type, bytes);
    call->state = array;
}

enum status
set__next_elements(SET_PARAMETERS)
{
    unsigned count = 0;
    struct value value;
    while (count < BATCH_ROWS_MAX && array_next(call->state, &value)) {
        if (value.is_null) {
            (void)vector_nulls(result, BATCH_ROWS_MAX, call->call.arena);
        }
        vector_set(result, count++, &value);
    }
    *count_out = count;
    return STATUS_OK;
}

static enum status
unnest(SET_PARAMETERS)
{
    if (call->state == NULL) {
        set__start_elements(call, call->arg_types[0], call->args[0].bytes);
    }
    return set__next_elements(call, result, count_out);
}

/* The subscripts of a dimension, from its lower bound, or from the other end. */
static enum status
subscripts(SET_PARAMETERS, bool backwards)
{
    struct int_series *s = call->state;
    if (s == NULL) {
        struct array array = array_open(call->arg_types[0], call->args[0].bytes);
        int32_t no = call->args[1].i32;
        s = arena_new(call->call.state_arena, struct int_series);
        s->done = no < 1 || (unsigned)no > array.shape.dimensions;
        if (!s->done) {
            int64_t first = array.shape.lower[no - 1];
            int64_t last = first + array.shape.sizes[no - 1] - 1;
            s->next = backwards ? last : first;
            s->stop = backwards ? first : last;
            s->step = backwards ? -1 : 1;
        }
        call->state = s;
    }
    return next_ints(call, 2, false, result, count_out);
}
static enum status
generate_subscripts(SET_PARAMETERS)
{
    return subscripts(call, result, count_out, false);
}
static enum status
generate_subscripts_reverse(SET_PARAMETERS)
{
    return subscripts(call, result, count_out, call->args[2].b != 0);
}

/* The elements of an array of one dimension, and their numbers from 1. */
static enum status
pg_expandarray(SET_PARAMETERS)
{
    if (call->state == NULL) {
        set__start_elements(call, call->arg_types[0], call->args[0].bytes);
    }
    struct array *array = call->state;
    int32_t first = (int32_t)array->position;
    TRY(set__next_elements(call, &result[0], count_out));
    for (unsigned i = 0; i < *count_out; i++) {
        ((int32_t *)result[1].data)[i] = first + (int32_t)i + 1;
    }
    return STATUS_OK;
}

/* Splits each "name=value" of an array. */
static enum status
options_to_table(SET_PARAMETERS)
{
    TRY(unnest(call, &result[0], count_out));
    (void)vector_nulls(&result[1], BATCH_ROWS_MAX, call->call.arena);
    for (unsigned i = 0; i < *count_out; i++) {
        struct slice *name = (struct slice *)result[0].data + i;
        const uint8_t *sign = vector_is_null(&result[0], i) || name->size == 0
                                  ? NULL
                                  : memchr(name->data, '=', name->size);
        struct value value = {.is_null = sign == NULL};
        if (sign != NULL) {
            size_t size = (size_t)(sign - name->data);
            value.bytes = slice_make(sign + 1, name->size - size - 1);
            name->size = size;
        }
        vector_set(&result[1], i, &value);
    }
    return STATUS_OK;
}

#define SET_FUNC(oid_, name_, result_, next_, strict_, arg_count_, ...)                        \
    {                                                                                          \
        .func = {.oid = oid_,                                                                  \
                 .name = name_,                                                                \
                 .result = TYPE_##result_,                                                     \
                 .arg_count = arg_count_,                                                      \
                 .args = FUNC_TYPES(__VA_ARGS__),                                              \
                 .strict = strict_},                                                           \
        .next = next_                                                                          \
    }
/* With names for its columns. */
#define SET_FUNC_OF(oid_, name_, result_, next_, arg_, column_count_, ...)                     \
    {                                                                                          \
        .func = {.oid = oid_,                                                                  \
                 .name = name_,                                                                \
                 .result = TYPE_##result_,                                                     \
                 .arg_count = 1,                                                               \
                 .args = FUNC_TYPES(arg_),                                                     \
                 .strict = true},                                                              \
        .column_count = column_count_, .columns = {__VA_ARGS__}, .next = next_                 \
    }
/* Rows of several columns, without arguments. */
#define SET_FUNC_LIST(oid_, name_, next_, column_count_, ...)                                  \
    {                                                                                          \
        .func = {.oid = oid_, .name = name_, .result = TYPE_RECORD, .strict = true},           \
        .column_count = column_count_, .columns = {__VA_ARGS__}, .next = next_                 \
    }
/* One row about the object with a class, an oid and a column number. */
#define SET_FUNC_OF_OBJECT(oid_, name_, next_, column_count_, ...)                             \
    {                                                                                          \
        .func = {.oid = oid_,                                                                  \
                 .name = name_,                                                                \
                 .result = TYPE_RECORD,                                                        \
                 .arg_count = 3,                                                               \
                 .args = FUNC_TYPES(TYPE_OID, TYPE_OID, TYPE_INT4)},                           \
        .is_scalar = true, .column_count = column_count_, .columns = {__VA_ARGS__},            \
        .next = next_                                                                          \
    }
/* One row, without arguments. */
#define SET_FUNC_ROW(oid_, name_, next_, column_count_, ...)                                   \
    {                                                                                          \
        .func = {.oid = oid_, .name = name_, .result = TYPE_RECORD, .strict = true},           \
        .is_scalar = true, .column_count = column_count_, .columns = {__VA_ARGS__},            \
        .next = next_                                                                          \
    }
static const struct set_func set_funcs[] = {
    SET_FUNC(1066, "generate_series", INT4, series_i32_step, true, 3, TYPE_INT4, TYPE_INT4,
             TYPE_INT4),
    SET_FUNC(1067, "generate_series", INT4, series_i32, true, 2, TYPE_INT4, TYPE_INT4),
    SET_FUNC(1068, "generate_series", INT8, series_i64_step, true, 3, TYPE_INT8, TYPE_INT8,
             TYPE_INT8),
    SET_FUNC(1069, "generate_series", INT8, series_i64, true, 2, TYPE_INT8, TYPE_INT8),
    SET_FUNC(3259, "generate_series", NUMERIC, series_numeric_step, true, 3, TYPE_NUMERIC,
             TYPE_NUMERIC, TYPE_NUMERIC),
    SET_FUNC(3260, "generate_series", NUMERIC, series_numeric, true, 2, TYPE_NUMERIC,
             TYPE_NUMERIC),
    SET_FUNC(938, "generate_series", TIMESTAMP, series_timestamp, true, 3, TYPE_TIMESTAMP,
             TYPE_TIMESTAMP, TYPE_INTERVAL),
    SET_FUNC(939, "generate_series", TIMESTAMPTZ, series_timestamptz, true, 3, TYPE_TIMESTAMPTZ,
             TYPE_TIMESTAMPTZ, TYPE_INTERVAL),
    SET_FUNC_OF(3425, "pg_partition_ancestors", REGCLASS, partition_ancestors, TYPE_REGCLASS, 1,
                {"relid", TYPE_REGCLASS}),
    SET_FUNC_OF(3423, "pg_partition_tree", RECORD, partition_tree, TYPE_REGCLASS, 4,
                {"relid", TYPE_REGCLASS}, {"parentrelid", TYPE_REGCLASS}, {"isleaf", TYPE_BOOL},
                {"level", TYPE_INT4}),
    SET_FUNC_OF(5030, "pg_ls_tmpdir", RECORD, list_temp_files, TYPE_OID, 3, {"name", TYPE_TEXT},
                {"size", TYPE_INT8}, {"modification", TYPE_TIMESTAMPTZ}),
    SET_FUNC_OF(1689, "aclexplode", RECORD, acl_explode, TYPE_TEXT_ARRAY, 4,
                {"grantor", TYPE_OID}, {"grantee", TYPE_OID}, {"privilege_type", TYPE_TEXT},
                {"is_grantable", TYPE_BOOL}),
    SET_FUNC(5064, "pg_snapshot_xip", XID8, snapshot_running, true, 1, TYPE_PG_SNAPSHOT),
    SET_FUNC(2947, "txid_snapshot_xip", INT8, snapshot_running, true, 1, TYPE_TXID_SNAPSHOT),
    SET_FUNC(3035, "pg_listening_channels", TEXT, list_channels, true, 0, TYPE_INVALID),
    SET_FUNC_LIST(1686, "pg_get_keywords", list_keywords, 5, {"word", TYPE_TEXT},
                  {"catcode", TYPE_CHAR}, {"barelabel", TYPE_BOOL}, {"catdesc", TYPE_TEXT},
                  {"baredesc", TYPE_TEXT}),
    SET_FUNC_LIST(3082, "pg_available_extensions", list_extensions, 3, {"name", TYPE_NAME},
                  {"default_version", TYPE_TEXT}, {"comment", TYPE_TEXT}),
    SET_FUNC_ROW(3441, "pg_control_system", control_system, 4,
                 {"pg_control_version", TYPE_INT4}, {"catalog_version_no", TYPE_INT4},
                 {"system_identifier", TYPE_INT8},
                 {"pg_control_last_modified", TYPE_TIMESTAMPTZ}),
    SET_FUNC_OF_OBJECT(3839, "pg_identify_object", identify_object, 4, {"type", TYPE_TEXT},
                       {"schema", TYPE_TEXT}, {"name", TYPE_TEXT}, {"identity", TYPE_TEXT}),
    SET_FUNC_OF_OBJECT(3382, "pg_identify_object_as_address", identify_object_as_address, 3,
                       {"type", TYPE_TEXT}, {"object_names", TYPE_TEXT_ARRAY},
                       {"object_args", TYPE_TEXT_ARRAY}),
    SET_FUNC_LIST(4568, "pg_event_trigger_ddl_commands", event_trigger_commands, 9,
                  {"classid", TYPE_OID}, {"objid", TYPE_OID}, {"objsubid", TYPE_INT4},
                  {"command_tag", TYPE_TEXT}, {"object_type", TYPE_TEXT},
                  {"schema_name", TYPE_TEXT}, {"object_identity", TYPE_TEXT},
                  {"in_extension", TYPE_BOOL}, {"command", TYPE_TEXT}),
    SET_FUNC_LIST(3566, "pg_event_trigger_dropped_objects", event_trigger_dropped, 12,
                  {"classid", TYPE_OID}, {"objid", TYPE_OID}, {"objsubid", TYPE_INT4},
                  {"original", TYPE_BOOL}, {"normal", TYPE_BOOL}, {"is_temporary", TYPE_BOOL},
                  {"object_type", TYPE_TEXT}, {"schema_name", TYPE_TEXT},
                  {"object_name", TYPE_TEXT}, {"object_identity", TYPE_TEXT},
                  {"address_names", TYPE_TEXT_ARRAY}, {"address_args", TYPE_TEXT_ARRAY}),
    SET_FUNC(2331, "unnest", ANYELEMENT, unnest, true, 1, TYPE_ANYARRAY),
    SET_FUNC(1293, "unnest", ANYRANGE, unnest, true, 1, TYPE_ANYMULTIRANGE),
    SET_FUNC(1191, "generate_subscripts", INT4, generate_subscripts_reverse, true, 3,
             TYPE_ANYARRAY, TYPE_INT4, TYPE_BOOL),
    SET_FUNC(1192, "generate_subscripts", INT4, generate_subscripts, true, 2, TYPE_ANYARRAY,
             TYPE_INT4),
    SET_FUNC(6160, "string_to_table", TEXT, string_to_table, false, 2, TYPE_TEXT, TYPE_TEXT),
    SET_FUNC(6161, "string_to_table", TEXT, string_to_table, false, 3, TYPE_TEXT, TYPE_TEXT,
             TYPE_TEXT),
    SET_FUNC(2763, "regexp_matches", TEXT_ARRAY, regexp_matches, true, 2, TYPE_TEXT, TYPE_TEXT),
    SET_FUNC(2764, "regexp_matches", TEXT_ARRAY, regexp_matches, true, 3, TYPE_TEXT, TYPE_TEXT,
             TYPE_TEXT),
    SET_FUNC(2765, "regexp_split_to_table", TEXT, regexp_split_to_table, true, 2, TYPE_TEXT,
             TYPE_TEXT),
    SET_FUNC(2766, "regexp_split_to_table", TEXT, regexp_split_to_table, true, 3, TYPE_TEXT,
             TYPE_TEXT, TYPE_TEXT),
    SET_FUNC(3961, "json_populate_recordset", ANYELEMENT, json_populate_recordset, false, 3,
             TYPE_ANYELEMENT, TYPE_JSON, TYPE_BOOL),
    SET_FUNC(3475, "jsonb_populate_recordset", ANYELEMENT, json_populate_recordset, false, 2,
             TYPE_ANYELEMENT, TYPE_JSONB),
    SET_FUNC(3205, "json_to_recordset", RECORD, json_populate_recordset, false, 1, TYPE_JSON),
    SET_FUNC(3491, "jsonb_to_recordset", RECORD, json_populate_recordset, false, 1, TYPE_JSONB),
    SET_FUNC(3957, "json_object_keys", TEXT, json_object_keys, true, 1, TYPE_JSON),
    SET_FUNC(3931, "jsonb_object_keys", TEXT, jsonb_object_keys, true, 1, TYPE_JSONB),
    SET_FUNC_OF(12011, "_pg_expandarray", RECORD, pg_expandarray, TYPE_ANYARRAY, 2,
                {"x", TYPE_ANYELEMENT}, {"n", TYPE_INT4}),
    SET_FUNC_OF(2289, "pg_options_to_table", RECORD, options_to_table, TYPE_TEXT_ARRAY, 2,
                {"option_name", TYPE_TEXT}, {"option_value", TYPE_TEXT}),
    SET_FUNC(4006, "jsonb_path_query", JSONB, jsonb_path_query, true, 4, TYPE_JSONB,
             TYPE_JSONPATH, TYPE_JSONB, TYPE_BOOL),
    SET_FUNC(1179, "jsonb_path_query_tz", JSONB, jsonb_path_query_tz, true, 4, TYPE_JSONB,
             TYPE_JSONPATH, TYPE_JSONB, TYPE_BOOL),
    SET_FUNC_OF(3955, "json_array_elements", JSON, json_array_elements, TYPE_JSON, 1,
                {"value", TYPE_JSON}),
    SET_FUNC_OF(3969, "json_array_elements_text", TEXT, json_array_elements_text, TYPE_JSON, 1,
                {"value", TYPE_TEXT}),
    SET_FUNC_OF(3219, "jsonb_array_elements", JSONB, jsonb_array_elements, TYPE_JSONB, 1,
                {"value", TYPE_JSONB}),
    SET_FUNC_OF(3465, "jsonb_array_elements_text", TEXT, jsonb_array_elements_text, TYPE_JSONB,
                1, {"value", TYPE_TEXT}),
    SET_FUNC_OF(3958, "json_each", RECORD, json_each, TYPE_JSON, 2, {"key", TYPE_TEXT},
                {"value", TYPE_JSON}),
    SET_FUNC_OF(3959, "json_each_text", RECORD, json_each_text, TYPE_JSON, 2,
                {"key", TYPE_TEXT}, {"value", TYPE_TEXT}),
    SET_FUNC_OF(3208, "jsonb_each", RECORD, jsonb_each, TYPE_JSONB, 2, {"key", TYPE_TEXT},
                {"value", TYPE_JSONB}),
    SET_FUNC_OF(3932, "jsonb_each_text", RECORD, jsonb_each_text, TYPE_JSONB, 2,
                {"key", TYPE_TEXT}, {"value", TYPE_TEXT}),
};

const struct set_func *
func__set_funcs(unsigned *count_out)
{
    *count_out = ARRAY_SIZE(set_funcs);
    return set_funcs;
}
