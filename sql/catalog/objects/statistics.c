/* statistics.c: rows of pg_statistic. A row has five
 * places, as in PostgreSQL, and each says which kind of figure it holds.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/statistics.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/columns.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/rows.h"
#include "sql/func/func.h"
#include "sql/func/system/label_numbers.h"
#include "sql/func/value_text.h"
#include "sql/types/array.h"
#include "storage/txn/snapshot.h"

#define PLACES 5U
enum { KIND_COMMON = 1, KIND_BOUNDS = 2, KIND_CORRELATION = 3 };
/* Texts with labels go out of date. The last places, which have no kind, hold them with
 * numbers, behind a NULL by which pg_stats knows that form. */
#define COMMON_NUMBERED COL_PG_STATISTIC_STAVALUES4
#define BOUNDS_NUMBERED COL_PG_STATISTIC_STAVALUES5

/* ---- writing ---- */
static struct value
texts_of(struct sql_context *cx, const struct type *type, const struct value *values,
         unsigned count)
{
    struct array_builder builder;
    struct buf text = BUF_EMPTY;
    const bool is_acl = type_named(type_without_domain(type)) == TYPE_ACLITEM;
    array_begin(&builder, TYPE_TEXT);
    for (unsigned i = 0; i < count; i++) {
        buf_clear(&text);
        if (is_acl) {
            value_describe(cx, type, &values[i], &text);
        } else {
            value_to_text(type, &values[i], &text);
        }
        array_add(&builder, &(struct value){.bytes = buf_slice(&text)});
    }
    buf_deinit(&text);
    return (struct value){.bytes = array_finish(&builder, cx->arena)};
}

static struct value
numbered_texts_of(struct sql_context *cx, const struct type *type, const struct value *values,
                  unsigned count)
{
    if (count == 0 || !type_shows_labels(type)) {
        return (struct value){.is_null = true};
    }
    const struct type *numbered = type_with_numbers(type, cx->arena);
    struct array_builder builder;
    struct buf text = BUF_EMPTY;
    array_begin(&builder, TYPE_TEXT);
    array_add(&builder, &(struct value){.is_null = true});
    for (unsigned i = 0; i < count; i++) {
        buf_clear(&text);
        value_to_text(numbered, &values[i], &text);
        array_add(&builder, &(struct value){.bytes = buf_slice(&text)});
    }
    buf_deinit(&text);
    return (struct value){.bytes = array_finish(&builder, cx->arena)};
}

static struct value
numbers_of(struct sql_context *cx, const float *numbers, unsigned count)
{
    struct array_builder builder;
    array_begin(&builder, TYPE_FLOAT4);
    for (unsigned i = 0; i < count; i++) {
        array_add(&builder, &(struct value){.f32 = numbers[i]});
    }
    return (struct value){.bytes = array_finish(&builder, cx->arena)};
}

static uint32_t
operator_oid(const char *name, const struct type *type)
{
    unsigned count;
    const struct operator_entry *operators = operator_table(&count);
    const struct func *func = operator_func(name, type, type);
    for (unsigned i = 0; i < count; i++) {
        if (&operators[i].func == func) {
            return operators[i].oid;
        }
    }
    return 0;
}

static void
set_place(struct value *v, unsigned place, int kind, const char *operator,
          const struct type * type)
{
    v[COL_PG_STATISTIC_STAKIND1 + place] = value_i16(kind);
    v[COL_PG_STATISTIC_STAOP1 + place] = value_oid(operator_oid(operator, type));
    v[COL_PG_STATISTIC_STACOLL1 + place] = value_oid(type_collation(type));
}

/* The table's lock keeps ANALYZE out by now. It may have run since the snapshot, by itself. */
enum status
catalog__delete_statistics(struct sql_context *cx, const struct value *keys, unsigned key_count)
{
    const struct snapshot own = txn_snapshot(cx->txn);
    txn_look_through(cx->txn, (struct snapshot){txn_newest_snapshot(cx->txn).csn, own.command});
    enum status status = catalog__delete_where(cx, STATISTIC_INDEX, keys, key_count);
    txn_look_through(cx->txn, own);
    return status;
}

static enum status
write_row(struct sql_context *cx, struct object_id relation, unsigned attribute_no,
          const struct type *type, const struct column_stats *stats)
{
    struct value keys[] = {value_oid(relation.v), value_i16((int)attribute_no),
                           value_bool(stats->is_inherited)};
    struct catalog_row row;
    unsigned place = 0;
    TRY(catalog__delete_statistics(cx, keys, ARRAY_SIZE(keys)));
    catalog__row_init(cx->catalog->catalogs, &row, PG_STATISTIC_OID);
    struct value *v = row.values;
    v[COL_PG_STATISTIC_STARELID] = keys[0];
    v[COL_PG_STATISTIC_STAATTNUM] = keys[1];
    v[COL_PG_STATISTIC_STAINHERIT] = keys[2];
    v[COL_PG_STATISTIC_STANULLFRAC] = (struct value){.f32 = (float)stats->null_share};
    v[COL_PG_STATISTIC_STAWIDTH] = value_i32(stats->width);
    v[COL_PG_STATISTIC_STADISTINCT] = (struct value){.f32 = (float)stats->distinct};
    if (stats->common_count > 0) {
        set_place(v, place, KIND_COMMON, "=", type);
        v[COL_PG_STATISTIC_STANUMBERS1 + place] =
            numbers_of(cx, stats->common_shares, stats->common_count);
        v[COL_PG_STATISTIC_STAVALUES1 + place++] =
            texts_of(cx, type, stats->common, stats->common_count);
    }
    if (stats->bound_count > 0) {
        set_place(v, place, KIND_BOUNDS, "<", type);
        v[COL_PG_STATISTIC_STAVALUES1 + place++] =
            texts_of(cx, type, stats->bounds, stats->bound_count);
    }
    if (stats->has_correlation) {
        const float correlation = (float)stats->correlation;
        set_place(v, place, KIND_CORRELATION, "<", type);
        v[COL_PG_STATISTIC_STANUMBERS1 + place] = numbers_of(cx, &correlation, 1);
    }
    v[COMMON_NUMBERED] = numbered_texts_of(cx, type, stats->common, stats->common_count);
    v[BOUNDS_NUMBERED] = numbered_texts_of(cx, type, stats->bounds, stats->bound_count);
    return catalog__insert(cx, PG_STATISTIC_OID, row.values);
}

enum status
catalog_set_statistics(struct sql_context *cx, const struct table_def *table,
                       unsigned attribute_no, const struct column_stats *stats)
{
    return write_row(cx, table->id, attribute_no, table->columns[attribute_no - 1].type, stats);
}

enum status
catalog_set_index_statistics(struct sql_context *cx, const struct index_def *index,
                             unsigned attribute_no, const struct column_stats *stats)
{
    return write_row(cx, index->id, attribute_no, index->computed[attribute_no - 1], stats);
}

/* ---- reading ---- */
/* Values that cannot be read any more are left out: an enum may have lost a label. */
static unsigned
read_values(const struct type *type, const struct value *texts, const struct value *numbered,
            struct arena *arena, const struct value **values_out)
{
    if (!numbered->is_null) {
        type = type_with_numbers(type, arena);
        texts = numbered;
    }
    struct array array = array_open(TYPE_TEXT_ARRAY, texts->bytes);
    struct value *values = arena_array(arena, struct value, MAX(array.count, 1U));
    struct value text;
    struct diag ignored;
    unsigned count = 0;
    diag_clear(&ignored);
    while (array_next(&array, &text)) {
        if (text.is_null) {
            continue;
        }
        if (value_from_text(type, -1, arena_copy(arena, text.bytes), arena, &values[count],
                            &ignored) != STATUS_OK) {
            return 0;
        }
        count++;
    }
    *values_out = values;
    return count;
}

static unsigned
read_numbers(const struct value *numbers, struct arena *arena, const float **numbers_out)
{
    struct array array = array_open(TYPE_FLOAT4_ARRAY, numbers->bytes);
    float *read = arena_array(arena, float, MAX(array.count, 1U));
    struct value number;
    unsigned count = 0;
    while (array_next(&array, &number)) {
        read[count++] = number.f32;
    }
    *numbers_out = read;
    return count;
}

static void
read_row(const struct type *type, const struct value *v, struct arena *arena,
         struct column_stats *stats)
{
    const float *numbers;
    *stats = (struct column_stats){.null_share = (double)v[COL_PG_STATISTIC_STANULLFRAC].f32,
                                   .width = v[COL_PG_STATISTIC_STAWIDTH].i32,
                                   .distinct = (double)v[COL_PG_STATISTIC_STADISTINCT].f32};
    for (unsigned i = 0; i < PLACES; i++) {
        const struct value *values = &v[COL_PG_STATISTIC_STAVALUES1 + i];
        switch (v[COL_PG_STATISTIC_STAKIND1 + i].i16) {
        case KIND_COMMON:
            stats->common_count =
                read_values(type, values, &v[COMMON_NUMBERED], arena, &stats->common);
            if (read_numbers(&v[COL_PG_STATISTIC_STANUMBERS1 + i], arena,
                             &stats->common_shares) != stats->common_count) {
                stats->common_count = 0;
            }
            break;
        case KIND_BOUNDS:
            stats->bound_count =
                read_values(type, values, &v[BOUNDS_NUMBERED], arena, &stats->bounds);
            break;
        case KIND_CORRELATION:
            stats->has_correlation =
                read_numbers(&v[COL_PG_STATISTIC_STANUMBERS1 + i], arena, &numbers) == 1;
            stats->correlation = stats->has_correlation ? (double)numbers[0] : 0;
            break;
        default:
            break;
        }
    }
}

enum status
catalog_get_statistics(struct sql_context *cx, const struct table_def *table,
                       unsigned attribute_no, bool is_inherited, struct column_stats *stats_out)
{
    const struct value keys[] = {value_oid(table->id.v), value_i16((int)attribute_no),
                                 value_bool(is_inherited)};
    struct value *row;
    *stats_out = (struct column_stats){0};
    TRY(catalog__read_row(cx, STATISTIC_INDEX, keys, ARRAY_SIZE(keys), &row));
    if (row != NULL) {
        read_row(table->columns[attribute_no - 1].type, row, cx->arena, stats_out);
    }
    stats_out->is_inherited = is_inherited;
    return STATUS_OK;
}

static enum status
load_index_statistics(struct sql_context *cx, struct index_def *index, struct arena *arena)
{
    const struct value key = value_oid(index->id.v);
    struct catalog_scan scan;
    enum status status;
    bool found;
    TRY(catalog__scan(cx, STATISTIC_INDEX, &key, 1, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        const unsigned no = (unsigned)scan.values[COL_PG_STATISTIC_STAATTNUM].i16 - 1;
        if (no >= index->storage.column_count ||
            index->storage.columns[no].column_no != COLUMN_COMPUTED) {
            continue;
        }
        if (index->stats == NULL) {
            index->stats =
                arena_array(arena, const struct column_stats *, index->storage.column_count);
        }
        struct column_stats *stats = arena_new(arena, struct column_stats);
        read_row(index->computed[no], scan.values, arena, stats);
        index->stats[no] = stats;
    }
    catalog__scan_close(&scan);
    return status;
}

enum status
catalog__load_statistics(struct sql_context *cx, struct cached_table *table)
{
    struct value key = value_oid(table->def.id.v);
    struct catalog_scan scan;
    TRY(catalog__scan(cx, STATISTIC_INDEX, &key, 1, &scan));
    bool found = true;
    enum status status = STATUS_OK;
    while (status == STATUS_OK && found) {
        status = catalog__scan_next(cx, &scan, &found);
        int no = scan.values[COL_PG_STATISTIC_STAATTNUM].i16;
        if (status != STATUS_OK || !found || no < 1 || (unsigned)no > table->def.column_count) {
            continue;
        }
        if (scan.values[COL_PG_STATISTIC_STAINHERIT].b && table->def.partitioning == NULL) {
            continue; /* a parent and its children are planned one by one */
        }
        struct column_def *column = &table->def.columns[no - 1];
        struct column_stats *stats = arena_new(&table->arena, struct column_stats);
        read_row(column->type, scan.values, &table->arena, stats);
        column->stats = stats;
    }
    catalog__scan_close(&scan);
    for (unsigned i = 0; status == STATUS_OK && i < table->def.index_count; i++) {
        struct index_def *index = &table->def.indexes[i];
        status = index_computes_keys(index) ? load_index_statistics(cx, index, &table->arena)
                                            : STATUS_OK;
    }
    return status;
}
