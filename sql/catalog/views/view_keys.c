/* view_keys.c: see view_keys.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/views/view_keys.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/columns.h"
#include "sql/catalog/views/view_writer.h"

#include <stdlib.h>

#define PG_DESCRIPTION_OID 2609U
#define DERIVED_DEPEND_OID 9144U

/* The ids of pg_stat_*_tables and the like, with the places of relid, relname, indexrelid and
 * indexrelname. They never change. */
/* clang-format off */
#define KEYS_OF_TABLES(view) {view, .column_no = 0}, {view, .column_no = 2}
#define KEYS_OF_INDEXES(view) {view, .column_no = 0}, {view, .column_no = 1}, \
                              {view, .column_no = 3}, {view, .column_no = 4}
/* clang-format on */

const struct view_key *
view_keys(unsigned *count_out)
{
    static const struct view_key keys[] = {
        {PG_TYPE_OID, COL_PG_TYPE_OID, .add_rows = view_types_by_oid},
        {PG_TYPE_OID, COL_PG_TYPE_TYPNAME, .add_rows = view_types_by_name},
        {PG_TRIGGER_OID, COL_PG_TRIGGER_TGRELID, .add_rows = view_triggers_by_table},
        {PG_TRIGGER_OID, COL_PG_TRIGGER_TGISINTERNAL, view_triggers_of_users,
         .is_coarse = true},
        {PG_DESCRIPTION_OID, COL_PG_DESCRIPTION_OBJOID,
         .add_rows = view_descriptions_by_object},
        {PG_PROC_OID, COL_PG_PROC_OID, .add_rows = view_functions_by_oid},
        {PG_PROC_OID, COL_PG_PROC_PRONAME, .add_rows = view_functions_by_name},
        {DERIVED_DEPEND_OID, COL_RUSTYDB_DERIVED_DEPEND_OBJID,
         .add_rows = view_derived_by_object},
        {DERIVED_DEPEND_OID, COL_RUSTYDB_DERIVED_DEPEND_REFOBJID,
         .add_rows = view_derived_by_needed},
        {DERIVED_DEPEND_OID, COL_RUSTYDB_DERIVED_DEPEND_CLASSID, view_derived_by_class,
         .is_coarse = true},
        {DERIVED_DEPEND_OID, COL_RUSTYDB_DERIVED_DEPEND_REFCLASSID,
         view_derived_by_needed_class, .is_coarse = true},
        KEYS_OF_TABLES(15500),  /* pg_stat_all_tables */
        KEYS_OF_TABLES(15502),  /* pg_stat_user_tables */
        KEYS_OF_TABLES(15512),  /* pg_statio_user_tables */
        KEYS_OF_TABLES(15564),  /* pg_stat_xact_all_tables */
        KEYS_OF_TABLES(15566),  /* pg_stat_xact_user_tables */
        KEYS_OF_INDEXES(15506), /* pg_stat_all_indexes */
        KEYS_OF_INDEXES(15508), /* pg_stat_user_indexes */
        KEYS_OF_INDEXES(15516), /* pg_statio_all_indexes */
        KEYS_OF_INDEXES(15518), /* pg_statio_user_indexes */
    };
    *count_out = ARRAY_SIZE(keys);
    return keys;
}

double
view_keys_row_count(struct store *store)
{
    struct object_size size;
    return object_size(store, (struct object_id){PG_CLASS_OID}, &size, NULL) == STATUS_OK
               ? (double)size.live_rows
               : 0;
}

static int
compare_oids(const void *a, const void *b)
{
    const uint32_t x = ((const struct value *)a)->u32, y = ((const struct value *)b)->u32;
    return (x > y) - (x < y);
}

static int
compare_booleans(const void *a, const void *b)
{
    return ((const struct value *)a)->b - ((const struct value *)b)->b;
}

static int
compare_names(const void *a, const void *b)
{
    return slice_compare(((const struct value *)a)->bytes, ((const struct value *)b)->bytes);
}

const struct table_def *
view_keys_view(const struct sql_context *cx, const struct view_key *key)
{
    return catalog__builtin_by_id(cx->catalog->catalogs, key->view);
}

typedef int compare_fn(const void *a, const void *b);

static compare_fn *
comparison_of(const struct table_def *view, const struct view_key *key)
{
    const struct type *type = view->columns[key->column_no].type;
    return type == TYPE_OID    ? compare_oids
           : type == TYPE_BOOL ? compare_booleans
                               : compare_names;
}

/* Rows with the same key keep their order. */
static int
compare_rows(const void *a, const void *b, void *compare)
{
    const struct value *x = *(const struct value *const *)a,
                       *y = *(const struct value *const *)b;
    const int order = (*(compare_fn **)compare)(x, y);
    return order != 0 ? order : (x > y) - (x < y);
}

struct sorted_view
view_keys_sort(const struct sql_context *cx, const struct view_key *key,
               const struct value *rows, unsigned count, struct arena *arena)
{
    const struct table_def *view = view_keys_view(cx, key);
    const struct value **keys = arena_array(arena, const struct value *, count);
    compare_fn *compare = comparison_of(view, key);
    for (size_t i = 0; i < count; i++) {
        keys[i] = &rows[i * view->column_count + key->column_no];
    }
    qsort_r((void *)keys, count, sizeof(*keys), compare_rows, (void *)&compare);
    return (struct sorted_view){keys, count};
}

static void
copy_row(const struct value *row, struct view_rows *rows)
{
    memcpy(view_rows_add(rows), row, rows->column_count * sizeof(*row));
}

static void
add_sorted_rows(const struct sorted_view *whole, const struct view_key *key,
                compare_fn *compare, const struct value *value, struct view_rows *rows)
{
    unsigned first = 0;
    for (unsigned end = whole->count; first < end;) {
        const unsigned middle = first + (end - first) / 2;
        if (compare(whole->keys[middle], value) < 0) {
            first = middle + 1;
        } else {
            end = middle;
        }
    }
    for (; first < whole->count && compare(whole->keys[first], value) == 0; first++) {
        copy_row(whole->keys[first] - key->column_no, rows);
    }
}

static enum status
ask_host(struct sql_context *cx, const struct view_key *key, const struct value *values,
         size_t count, struct sorted_view *sorted_out)
{
    const struct table_def *view = view_keys_view(cx, key);
    const struct wanted_relations wanted = {
        .keys = values, .count = count, .are_oids = comparison_of(view, key) == compare_oids};
    struct view_rows rows;
    TRY(view_of_host_about(view, cx, &wanted, &rows));
    *sorted_out = view_keys_sort(cx, key, rows.values, rows.count, cx->arena);
    return STATUS_OK;
}

enum status
view_keys_look_up(struct sql_context *cx, const struct view_key *key,
                  const struct sorted_view *whole, struct value *values, size_t count,
                  struct view_rows *rows_out)
{
    const struct table_def *view = view_keys_view(cx, key);
    compare_fn *compare = comparison_of(view, key);
    /* As catalog_view_rows(), it shows the definitions of the snapshot. */
    struct sql_context reading = cx->catalog->ahead_csn.v != 0 ? catalog__behind(cx) : *cx;
    struct view_rows found;
    view_rows_init(rows_out, view, cx);
    view_rows_init(&found, view, cx);
    qsort(values, count, sizeof(*values), compare);
    struct sorted_view of_host;
    if (whole == NULL && key->add_rows == NULL) {
        TRY(ask_host(cx, key, values, count, &of_host));
        whole = &of_host;
    }
    for (size_t i = 0; i < count; i++) {
        if (i > 0 && compare(&values[i - 1], &values[i]) == 0) {
            continue;
        }
        TRY(txn_check(cx->txn, cx->diag));
        if (whole != NULL) {
            add_sorted_rows(whole, key, compare, &values[i], rows_out);
            continue;
        }
        found.count = 0;
        TRY(key->add_rows(&reading, &values[i], &found));
        for (size_t no = 0; no < found.count; no++) {
            const struct value *row = &found.values[no * found.column_count];
            if (compare(&row[key->column_no], &values[i]) == 0) {
                copy_row(row, rows_out);
            }
        }
    }
    return STATUS_OK;
}
