/* restore_statistics.c: see restore_statistics.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/maintenance/restore_statistics.h"
#include "sql/catalog/objects/statistics.h"
#include "sql/catalog/rows/change.h"
#include "sql/define/define.h"
#include "sql/func/value_text.h"
#include "sql/session/maintenance/maintenance.h"
#include "sql/session/notice.h"
#include "sql/session/routine/routine.h"
#include "sql/session/session.h"

#include <float.h>
#include <stdlib.h>
#include <strings.h>

enum argument {
    ARG_SCHEMA,
    ARG_RELATION,
    ARG_VERSION,
    ARG_PAGES, /* the first of a relation */
    ARG_ROWS,
    ARG_VISIBLE_PAGES, /* these two count the marks of a map that RustyDB does not have */
    ARG_FROZEN_PAGES,
    ARG_COLUMN_NAME, /* the first of a column */
    ARG_COLUMN_NO,
    ARG_INHERITED,
    ARG_NULL_SHARE,
    ARG_WIDTH,
    ARG_DISTINCT,
    ARG_COMMON,
    ARG_COMMON_SHARES,
    ARG_BOUNDS,
    ARG_CORRELATION,
    ARG_ELEMENTS, /* the first that ANALYZE does not collect */
    ARG_ELEMENT_SHARES,
    ARG_ELEMENT_COUNTS,
    ARG_RANGE_LENGTHS,
    ARG_EMPTY_SHARE,
    ARG_RANGE_BOUNDS,
    ARG_COUNT
};

static const struct {
    const char *name;
    const struct type *type;
} arguments[ARG_COUNT] = {
    [ARG_SCHEMA] = {"schemaname", TYPE_TEXT},
    [ARG_RELATION] = {"relname", TYPE_TEXT},
    [ARG_VERSION] = {"version", TYPE_INT4},
    [ARG_PAGES] = {"relpages", TYPE_INT4},
    [ARG_ROWS] = {"reltuples", TYPE_FLOAT4},
    [ARG_VISIBLE_PAGES] = {"relallvisible", TYPE_INT4},
    [ARG_FROZEN_PAGES] = {"relallfrozen", TYPE_INT4},
    [ARG_COLUMN_NAME] = {"attname", TYPE_TEXT},
    [ARG_COLUMN_NO] = {"attnum", TYPE_INT2},
    [ARG_INHERITED] = {"inherited", TYPE_BOOL},
    [ARG_NULL_SHARE] = {"null_frac", TYPE_FLOAT4},
    [ARG_WIDTH] = {"avg_width", TYPE_INT4},
    [ARG_DISTINCT] = {"n_distinct", TYPE_FLOAT4},
    [ARG_COMMON] = {"most_common_vals", TYPE_TEXT},
    [ARG_COMMON_SHARES] = {"most_common_freqs", TYPE_FLOAT4_ARRAY},
    [ARG_BOUNDS] = {"histogram_bounds", TYPE_TEXT},
    [ARG_CORRELATION] = {"correlation", TYPE_FLOAT4},
    [ARG_ELEMENTS] = {"most_common_elems", TYPE_TEXT},
    [ARG_ELEMENT_SHARES] = {"most_common_elem_freqs", TYPE_FLOAT4_ARRAY},
    [ARG_ELEMENT_COUNTS] = {"elem_count_histogram", TYPE_FLOAT4_ARRAY},
    [ARG_RANGE_LENGTHS] = {"range_length_histogram", TYPE_TEXT},
    [ARG_EMPTY_SHARE] = {"range_empty_frac", TYPE_FLOAT4},
    [ARG_RANGE_BOUNDS] = {"range_bounds_histogram", TYPE_TEXT},
};

struct restoring {
    struct routine_call call;
    struct sql_context *cx;
    bool of_column, is_whole;
    const struct value *given[ARG_COUNT]; /* NULL: it is missing or NULL */
    const struct table_def *table;
    const struct index_def *index; /* NULL: the table is meant */
};

static void
warn(struct restoring *r, const char *sqlstate, const char *message)
{
    struct sql_session *session = r->cx->session;
    session_notice(session, session_sink(session), "WARNING", sqlstate, "%s", message);
    r->is_whole = false;
}

#define WARN_OF_VALUE(r, ...)                                                                  \
    warn(r, SQLSTATE_INVALID_PARAMETER_VALUE, arena_printf((r)->cx->arena, __VA_ARGS__))
#define REFUSE_VALUE(r, ...)                                                                   \
    diag_fail((r)->cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE, __VA_ARGS__)

/* ---- arguments ---- */

static const char *
text_of(const struct restoring *r, const struct value *value)
{
    return arena_strndup(r->cx->arena, value->bytes.data, value->bytes.size);
}

static void
take_argument(struct restoring *r, const char *name, const struct type *type,
              const struct value *value)
{
    unsigned no = 0;
    while (no < ARG_COUNT && strcasecmp(arguments[no].name, name) != 0) {
        no++;
    }
    if (no == ARG_COUNT || (no >= ARG_PAGES && (no >= ARG_COLUMN_NAME) != r->of_column)) {
        WARN_OF_VALUE(r, "unrecognized argument name: \"%s\"", name);
    } else if (type != arguments[no].type) {
        WARN_OF_VALUE(r, "argument \"%s\" has type %s, expected type %s", name, type->sql_name,
                      arguments[no].type->sql_name);
    } else {
        r->given[no] = value;
    }
}

static enum status
take_arguments(struct restoring *r, unsigned count, const struct type *const *types,
               const struct value *args)
{
    if (count % 2 != 0) {
        return REFUSE_VALUE(r, "variadic arguments must be name/value pairs");
    }
    for (unsigned i = 0; i < count; i += 2) {
        if (args[i].is_null) {
            return REFUSE_VALUE(r, "name at variadic position %u is null", i + 1);
        }
        if (types[i] != TYPE_TEXT) {
            return REFUSE_VALUE(r,
                                "name at variadic position %u has type %s, expected type text",
                                i + 1, types[i]->sql_name);
        }
        if (!args[i + 1].is_null) {
            take_argument(r, text_of(r, &args[i]), types[i + 1], &args[i + 1]);
        }
    }
    return STATUS_OK;
}

static enum status
require(const struct restoring *r, enum argument no)
{
    return r->given[no] != NULL
               ? STATUS_OK
               : REFUSE_VALUE(r, "argument \"%s\" must not be null", arguments[no].name);
}

/* Returns whether the argument is given, and lies within the bounds. */
static bool
take_number(struct restoring *r, enum argument no, double min, double max, double *number_io)
{
    if (r->given[no] == NULL) {
        return false;
    }
    const double number = (double)r->given[no]->f32;
    if (!(number >= min && number <= max)) {
        WARN_OF_VALUE(r, "argument \"%s\" is out of range", arguments[no].name);
        return false;
    }
    *number_io = number;
    return true;
}

/* ---- the relation ---- */

static enum status
find_relation(struct restoring *r)
{
    struct sql_context *cx = r->cx;
    const char *schema = text_of(r, r->given[ARG_SCHEMA]),
               *name = text_of(r, r->given[ARG_RELATION]);
    bool may;
    TRY(catalog_find_index(cx, schema, name, &r->table, &r->index));
    TRY(r->index != NULL ? STATUS_OK : catalog_get_table(cx, schema, name, &r->table));
    if (!relation_stores_rows(r->table)) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "cannot modify statistics for relation \"%s\"", name);
    }
    TRY(maintenance_is_allowed(cx, r->table, &may));
    if (!may) {
        return access_deny(cx, "permission denied for table %s", r->table->name);
    }
    return r->table->id.v >= CATALOG_OBJECT_ID_END
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "restoring statistics of a system catalog is not supported");
}

/* The name may be another relation's after the wait. */
static enum status
lock_relation(struct restoring *r)
{
    TRY(require(r, ARG_SCHEMA));
    TRY(require(r, ARG_RELATION));
    TRY(find_relation(r));
    for (struct object_id locked = {0}; locked.v != r->table->id.v;) {
        locked = r->table->id;
        TRY(ddl_lock(r->cx->session, locked, TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE));
        TRY(find_relation(r));
    }
    return STATUS_OK;
}

static enum status
restore_counts(struct restoring *r)
{
    const struct object_id id = r->index != NULL ? r->index->id : r->table->id;
    double rows;
    int32_t pages;
    TRY(catalog_get_counts(r->cx, id, &rows, &pages));
    (void)take_number(r, ARG_ROWS, -1, (double)FLT_MAX, &rows);
    pages = r->given[ARG_PAGES] != NULL ? r->given[ARG_PAGES]->i32 : pages;
    return (r->index != NULL ? catalog_set_index_counts : catalog_set_counts)(r->cx, id, rows,
                                                                              pages);
}

/* ---- a column ---- */

static enum status
find_column(const struct restoring *r, unsigned *no_out)
{
    const struct value *name = r->given[ARG_COLUMN_NAME], *number = r->given[ARG_COLUMN_NO];
    const struct table_def *table = r->table;
    if ((name == NULL) == (number == NULL)) {
        return REFUSE_VALUE(r, name == NULL ? "must specify either \"attname\" or \"attnum\""
                                            : "cannot specify both \"attname\" and \"attnum\"");
    }
    if (name != NULL) {
        return ddl_find_column(r->cx->session, table->id, text_of(r, name), &table, no_out);
    }
    *no_out = (unsigned)(number->i16 - 1);
    return *no_out < table->column_count && !table->columns[*no_out].dropped
               ? STATUS_OK
               : diag_fail(r->cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_COLUMN,
                           "column %d of relation \"%s\" does not exist", number->i16,
                           table->name);
}

static enum status
read_values(struct restoring *r, enum argument no, const struct column_def *column,
            struct value **values_out, unsigned *count_out)
{
    struct sql_context *cx = r->cx;
    struct value_source source = {TYPE_TEXT_ARRAY, -1, r->given[no]->bytes};
    struct value list, text;
    if (operator_func("=", column->type, column->type) == NULL) {
        return REFUSE_VALUE(r, "could not determine an equality operator for column \"%s\"",
                            column->name);
    }
    TRY(value_read(cx, &source, cx->arena, &list, cx->diag));
    struct array texts = array_open(TYPE_TEXT_ARRAY, list.bytes);
    *values_out = arena_array(cx->arena, struct value, texts.count + 1);
    while (array_next(&texts, &text)) {
        if (text.is_null) {
            return REFUSE_VALUE(r, "\"%s\" array must not contain null values",
                                arguments[no].name);
        }
        source = (struct value_source){type_without_domain(column->type), -1, text.bytes};
        TRY(value_read(cx, &source, cx->arena, &(*values_out)[(*count_out)++], cx->diag));
        TRY(txn_check(cx->txn, cx->diag));
    }
    return STATUS_OK;
}

/* *values_out is NULL if the argument is missing, or got a warning. */
static enum status
take_values(struct restoring *r, enum argument no, const struct column_def *column,
            struct value **values_out, unsigned *count_out)
{
    struct diag *diag = r->cx->diag;
    *values_out = NULL;
    *count_out = 0;
    const enum status status =
        r->given[no] == NULL ? STATUS_OK : read_values(r, no, column, values_out, count_out);
    if (status == STATUS_OK || strncmp(diag->sqlstate, "22", 2) != 0) {
        return status;
    }
    warn(r, diag->sqlstate, diag->message);
    diag_clear(diag);
    *values_out = NULL;
    return STATUS_OK;
}

static enum status
take_common(struct restoring *r, const struct column_def *column, struct column_stats *stats)
{
    struct value *values, share;
    unsigned count, valid_count = 0;
    if ((r->given[ARG_COMMON] == NULL) != (r->given[ARG_COMMON_SHARES] == NULL)) {
        WARN_OF_VALUE(r, "most_common_vals and most_common_freqs must be specified together");
        return STATUS_OK;
    }
    TRY(take_values(r, ARG_COMMON, column, &values, &count));
    if (values == NULL) {
        return STATUS_OK;
    }
    struct array given = array_open(TYPE_FLOAT4_ARRAY, r->given[ARG_COMMON_SHARES]->bytes);
    const bool is_as_long = given.count == count;
    float *shares = arena_array(r->cx->arena, float, given.count + 1);
    while (array_next(&given, &share) && !share.is_null && share.f32 >= 0 && share.f32 <= 1) {
        shares[valid_count++] = share.f32;
    }
    if (!is_as_long || valid_count != count) {
        WARN_OF_VALUE(r, "most_common_freqs must have a number from 0 to 1 for each value");
        return STATUS_OK;
    }
    stats->common_count = count;
    stats->common = values;
    stats->common_shares = shares;
    return STATUS_OK;
}

static int
compare_bounds(const void *a, const void *b, void *type)
{
    return value_compare(type, a, b);
}

/* The server that wrote the bounds may have another order of texts. */
static enum status
take_bounds(struct restoring *r, const struct column_def *column, struct column_stats *stats)
{
    struct value *values;
    unsigned count;
    TRY(take_values(r, ARG_BOUNDS, column, &values, &count));
    if (values != NULL) {
        qsort_r(values, count, sizeof(*values), compare_bounds, (void *)column->type);
        stats->bound_count = count;
        stats->bounds = values;
    }
    return STATUS_OK;
}

static void
skip_uncollected(struct restoring *r, const char *column)
{
    for (unsigned no = ARG_ELEMENTS; no < ARG_COUNT; no++) {
        if (r->given[no] != NULL) {
            warn(r, SQLSTATE_FEATURE_NOT_SUPPORTED,
                 arena_printf(r->cx->arena, "skipping statistics of the %s of column \"%s\"",
                              no < ARG_RANGE_LENGTHS ? "elements" : "ranges", column));
            return;
        }
    }
}

static enum status
restore_column(struct restoring *r)
{
    struct sql_context *cx = r->cx;
    struct column_stats stats;
    unsigned no = 0;
    if (r->index != NULL) {
        warn(r, SQLSTATE_FEATURE_NOT_SUPPORTED,
             arena_printf(cx->arena, "skipping statistics of an expression of index \"%s\"",
                          r->index->name));
        return STATUS_OK;
    }
    TRY(find_column(r, &no));
    TRY(require(r, ARG_INHERITED));
    const struct column_def *column = &r->table->columns[no];
    TRY(catalog_get_statistics(cx, r->table, no + 1, r->given[ARG_INHERITED]->b, &stats));
    (void)take_number(r, ARG_NULL_SHARE, 0, 1, &stats.null_share);
    (void)take_number(r, ARG_DISTINCT, -1, (double)FLT_MAX, &stats.distinct);
    stats.has_correlation |= take_number(r, ARG_CORRELATION, -1, 1, &stats.correlation);
    stats.width = r->given[ARG_WIDTH] != NULL ? MAX(r->given[ARG_WIDTH]->i32, 0) : stats.width;
    TRY(take_common(r, column, &stats));
    TRY(take_bounds(r, column, &stats));
    skip_uncollected(r, column->name);
    TRY(catalog_set_statistics(cx, r->table, no + 1, &stats));
    return restore_counts(r); /* as after ANALYZE, this has the table's definition read anew */
}

/* ---- the call ---- */

static enum status
restore(struct routine_call *call)
{
    struct restoring *r = CONTAINER_OF(call, struct restoring, call);
    r->cx = session_context(call->session);
    TRY(lock_relation(r));
    return r->of_column ? restore_column(r) : restore_counts(r);
}

static enum status
run_body(struct routine_call *call)
{
    return routine_query__define(call, restore);
}

enum status
restore_statistics__call(struct func_call *call, bool of_column,
                         const struct type *const *types, const struct value *args,
                         bool *is_whole_out)
{
    struct sql_context caller = *call->cx;
    struct restoring r = {.cx = &caller, .of_column = of_column, .is_whole = true};
    caller.arena = call->arena;
    caller.diag = call->diag;
    TRY(take_arguments(&r, call->arg_count, types, args));
    TRY(routine__visit_built_in(
        &caller, of_column ? "pg_restore_attribute_stats()" : "pg_restore_relation_stats()",
        &r.call, run_body));
    *is_whole_out = r.is_whole;
    return STATUS_OK;
}
