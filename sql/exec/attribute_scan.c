/* attribute_scan.c: see attribute_scan.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/attribute_scan.h"
#include "sql/catalog/rows/database_rows.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/catalog/views/system_attributes.h"
#include "sql/exec/scan.h"

#define RELATIONS_MAX (PAGE_ROWS_MAX / SYSTEM_ATTRIBUTE_COUNT) /* at a time */

struct attribute_scan {
    struct node *node;
    struct system_attributes attributes;
    struct scratch tuples;
    /* of a sequential scan */
    struct table_scan *relations;
    struct object_id source; /* pg_class, and then the session's copy of it */
    /* of an index scan */
    size_t relation_key_size;
    struct slice number_keys[SYSTEM_ATTRIBUTE_COUNT];
    struct row_view found[SYSTEM_ATTRIBUTE_COUNT];
    unsigned found_count, taken_count;
};

struct attribute_scan *
attribute_scan__new(struct node *node)
{
    if (!node->plan->scan.has_system_attributes) {
        return NULL;
    }
    struct attribute_scan *scan = arena_new(&node->ex->arena, struct attribute_scan);
    scan->node = node;
    return scan;
}

void
attribute_scan__stop(struct attribute_scan *scan)
{
    if (scan != NULL) {
        table_scan_close(scan->relations);
        scan->relations = NULL;
        scratch__deinit(&scan->tuples);
    }
}

/* Most look-ups never get here, because they ask for the number of a user's column. */
static const struct table_def *
begin_rows(struct attribute_scan *scan)
{
    struct execution *ex = scan->node->ex;
    if (scan->attributes.pg_class == NULL) {
        system_attributes_init(&scan->attributes, ex->cx, &ex->arena);
    }
    scratch__reset(&scan->tuples);
    return scan->attributes.pg_class;
}

/* ---- all relations ---- */

static enum status
open_relations(struct attribute_scan *scan, struct txn *txn, struct object_id source)
{
    table_scan_close(scan->relations);
    scan->relations = NULL;
    scan->source = source;
    TRY(table_scan_open(txn, source, &scan->relations, scan->node->ex->cx->diag));
    table_scan_leave_uncounted(scan->relations);
    return STATUS_OK;
}

enum status
attribute_scan__next(struct attribute_scan *scan, struct txn *txn, struct row_view *rows_out,
                     unsigned *count_out)
{
    struct sql_context *cx = scan->node->ex->cx;
    const struct table_def *pg_class = begin_rows(scan);
    const struct object_id copy = temporary_copy_of(cx, pg_class->id);
    TRY(scan->relations == NULL ? open_relations(scan, txn, pg_class->id) : STATUS_OK);
    for (*count_out = 0; *count_out == 0;) {
        struct row_view relations[RELATIONS_MAX];
        unsigned count;
        TRY(table_scan_next(scan->relations, relations, RELATIONS_MAX, &count, cx->diag));
        if (count == 0 && (copy.v == 0 || scan->source.v != pg_class->id.v || txn != cx->txn)) {
            break;
        }
        TRY(count == 0 ? open_relations(scan, txn, copy) : STATUS_OK);
        if (scan->source.v == pg_class->id.v) {
            count = catalog_keep_own_rows(cx, pg_class, relations, count);
        }
        for (unsigned i = 0; i < count; i++) {
            *count_out += system_attributes_make(&scan->attributes, &relations[i],
                                                 &scan->tuples.arena, rows_out + *count_out);
        }
    }
    return STATUS_OK;
}

/* ---- one relation ---- */

/* A key of the index is that of attrelid, and then that of attnum. */
static void
encode_numbers(struct attribute_scan *scan)
{
    const struct index_definition *index = &scan->node->plan->scan.index->storage;
    uint8_t relation[sizeof(uint32_t)] = {0}, number[sizeof(int16_t)];
    const struct column_value values[] = {{.bytes = {relation, sizeof(relation)}},
                                          {.bytes = {number, sizeof(number)}}};
    struct buf key = BUF_EMPTY;
    index_key_encode(&key, index, values, 1);
    const size_t first = scan->relation_key_size = key.size;
    for (int i = 0; i < SYSTEM_ATTRIBUTE_COUNT; i++) {
        put_u16(number, (uint16_t)(i - SYSTEM_ATTRIBUTE_COUNT));
        buf_clear(&key);
        index_key_encode(&key, index, values, ARRAY_SIZE(values));
        scan->number_keys[i] =
            arena_copy(&scan->node->ex->arena, slice_make(key.data + first, key.size - first));
    }
    buf_deinit(&key);
}

/* Compares a key of attnum with what a bound has behind attrelid. 0 if it has nothing. */
static int
compare_number(const struct attribute_scan *scan, unsigned no, struct slice bound)
{
    const struct slice key = scan->number_keys[no];
    return memcmp(key.data, bound.data + scan->relation_key_size,
                  MIN(key.size, bound.size - scan->relation_key_size));
}

static bool
is_in_range(const struct attribute_scan *scan, unsigned no, const struct index_range *range)
{
    const int low = compare_number(scan, no, range->low),
              high = compare_number(scan, no, range->high);
    return (low > 0 || (low == 0 && range->low_inclusive)) &&
           (high < 0 || (high == 0 && range->high_inclusive));
}

/* The first index of pg_class is that of its oid, so its keys are those of attrelid. */
static enum status
make_rows_of(struct attribute_scan *scan, struct slice key, struct row_view *rows_out,
             unsigned *count_out)
{
    struct sql_context *cx = scan->node->ex->cx;
    const struct table_def *pg_class = begin_rows(scan);
    const struct index_range range = {key, key, .low_inclusive = true, .high_inclusive = true};
    struct index_scan *index = NULL;
    struct row_view relation;
    unsigned count = 0;
    TRY(index_scan_open(cx->txn, pg_class->indexes[0].id, &range, &index, cx->diag));
    const enum status status = index_scan_next(index, &relation, 1, &count, cx->diag);
    *count_out =
        status == STATUS_OK && catalog_keep_own_rows(cx, pg_class, &relation, count) > 0
            ? system_attributes_make(&scan->attributes, &relation, &scan->tuples.arena,
                                     rows_out)
            : 0;
    index_scan_close(index);
    return status;
}

enum status
attribute_scan__seek(struct attribute_scan *scan, const struct index_range *range)
{
    unsigned wanted[SYSTEM_ATTRIBUTE_COUNT], wanted_count = 0, made_count = 0;
    struct row_view made[SYSTEM_ATTRIBUTE_COUNT];
    if (scan->relation_key_size == 0) {
        encode_numbers(scan);
    }
    for (unsigned i = 0; i < SYSTEM_ATTRIBUTE_COUNT; i++) {
        const unsigned no = range->backward ? SYSTEM_ATTRIBUTE_COUNT - 1 - i : i;
        if (is_in_range(scan, no, range)) {
            wanted[wanted_count++] = no;
        }
    }
    scan->found_count = scan->taken_count = 0;
    const struct slice relation = slice_make(range->low.data, scan->relation_key_size);
    TRY(wanted_count > 0 ? make_rows_of(scan, relation, made, &made_count) : STATUS_OK);
    for (unsigned i = 0; made_count > 0 && i < wanted_count; i++) {
        scan->found[scan->found_count++] = made[wanted[i]];
    }
    return STATUS_OK;
}

unsigned
attribute_scan__take(struct attribute_scan *scan, struct row_view *rows_out, unsigned capacity)
{
    const unsigned count = MIN(scan->found_count - scan->taken_count, capacity);
    memcpy(rows_out, scan->found + scan->taken_count, count * sizeof(*rows_out));
    scan->taken_count += count;
    return count;
}
