/* index_scan.c: rows by an index: one key, a range or a list of keys, which a skip scan looks
 * for behind each value of the first column; or the ranges of an OR. The look-up of a single
 * row is the short path of every prepared statement: no allocation once it has run.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/working_set.h"
#include "sql/catalog/rows/database_rows.h"
#include "sql/catalog/rows/stored_value.h"
#include "sql/exec/attribute_scan.h"
#include "sql/exec/key_ranges.h"
#include "sql/exec/next_runs.h"
#include "sql/exec/scan.h"
#include "sql/plan/index_only.h"
#include "sql/types/cross_type.h"
#include "sql/types/record.h"
#include "storage/heap/index/key_widths.h"
#include "storage/heap/index/next_keys.h"
#include "storage/heap/index/row_sieve.h"
#include "storage/heap/index/stored_keys.h"

#include <stdlib.h>

#define INDEX_ROWS_MAX 128U
#define FETCHES_PER_CHECK 8U /* a check reads the clock, and a fetch may be of one row */
#define NEXT_KEY_BYTES_MAX 256U
#define SIEVE_BITS_PER_ROW 16
#define SIEVE_LOG2_MIN 12U
#define SIEVE_LOG2_MAX 24U

/* The keys of a column with IN (..), in order and each once. */
struct key_list {
    struct slice *keys;
    unsigned count, at;
};

struct index_scan_node {
    struct node node;
    struct index_scan *scan; /* kept for the next run, or NULL */
    struct decoder decoder;
    struct row_view *views;
    unsigned view_capacity, view_count, next_view;
    unsigned fetch_count; /* since it was stopped */
    bool is_open, started, ended, is_index_only;
    bool has_last_views;               /* no rows follow those in `views` */
    int32_t widths[INDEX_COLUMNS_MAX]; /* of an index-only scan */
    struct buf low, high;
    struct scratch key_room; /* of `lists` and `arms`; a restart frees them */
    struct key_list *lists;  /* by column; one without a list has no keys */
    struct key_ranges arms;
    struct buf prefix; /* a skip scan's key of the first column; empty before the first one */
    struct buf next_keys;    /* lent to `scan` */
    struct node *sieve_scan; /* of plan->scan.sieve; NULL until it is needed */
    struct row_sieve sieve;
    struct attribute_scan *attributes; /* NULL: all its rows are stored */
};

void
index_scan__add_working_set(const struct node *node, struct working_set *set)
{
    const struct index_scan_node *scan = (const struct index_scan_node *)node;
    working_set_add(set, scan->low.data, 1);
    working_set_add(set, scan->decoder.steps, sizeof(*scan->decoder.steps));
    if (scan->scan != NULL) {
        index_scan_add_working_set(scan->scan, set);
    }
}

static enum status
index_scan_node_open(struct node *node)
{
    struct index_scan_node *scan = (struct index_scan_node *)node;
    decoder__init(&scan->decoder, node->plan, &node->ex->arena);
    unsigned key_count;
    scan->is_index_only = plan_node_is_index_only(node->plan, &key_count);
    scan->view_capacity = node->plan->scan.bounds->is_single ? 1 : INDEX_ROWS_MAX;
    scan->views = arena_array(&node->ex->arena, struct row_view, scan->view_capacity);
    scan->attributes = attribute_scan__new(node);
    return STATUS_OK;
}

static void
index_scan_node_stop(struct node *node)
{
    struct index_scan_node *scan = (struct index_scan_node *)node;
    index_scan_stop(scan->scan);
    scan->is_open = false;
    scan->fetch_count = 0;
}

static void
index_scan_node_close(struct node *node)
{
    struct index_scan_node *scan = (struct index_scan_node *)node;
    index_scan_close(scan->scan);
    attribute_scan__stop(scan->attributes);
    buf_deinit(&scan->low);
    buf_deinit(&scan->high);
    buf_deinit(&scan->prefix);
    buf_deinit(&scan->next_keys);
    scratch__deinit(&scan->key_room);
}

static void
index_scan_node_restart(struct node *node)
{
    struct index_scan_node *scan = (struct index_scan_node *)node;
    scan->started = scan->ended = scan->has_last_views = false;
    scan->view_count = scan->next_view = 0;
}

/* The tree that is open decides: a rebuild may have changed its columns since the plan. */
static void
spare_heap(struct index_scan_node *scan)
{
    const struct plan_node *plan = scan->node.plan;
    const struct index_definition *keys = index_scan_definition(scan->scan);
    struct plan_counts *counts = scan->node.ex->counts;
    unsigned key_count;
    if (!index_keys_serve_scan(keys, plan, &key_count)) {
        return;
    }
    for (unsigned i = 0; i < keys->column_count; i++) {
        scan->widths[i] = index_key_width(plan->scan.table, keys, i);
    }
    index_scan_spare_heap(scan->scan, key_count,
                          counts != NULL ? &counts[plan->no].heap_fetches : NULL);
    index_scan_use_widths(scan->scan, scan->widths);
}

static const struct value null_value = {.is_null = true};

static const struct type *
key_type(const struct index_scan_node *scan, unsigned no)
{
    const struct plan_node *plan = scan->node.plan;
    return index_key_type(plan->scan.table, plan->scan.index, no);
}

static void
encode_column(const struct index_scan_node *scan, unsigned no, const struct value *value,
              struct buf *out)
{
    uint8_t fixed[16];
    struct column_value stored;
    struct arena arena;
    arena_init(&arena);
    value_to_column(key_type(scan, no), value, fixed, &stored);
    record_remove_strays(key_type(scan, no), &stored, &arena);
    struct index_definition one; /* a key is its columns' keys behind one another */
    one.column_count = 1;
    one.columns[0] = scan->node.plan->scan.index->storage.columns[no];
    index_key_encode(out, &one, &stored, 1);
    arena_deinit(&arena);
}

static struct value_place
place_in_column(const struct index_scan_node *scan, unsigned no, const struct type *type,
                const struct value *value)
{
    return cross_type_place(type, value, key_type(scan, no), plan_zone(scan->node.ex->cx));
}

/* Appends to scan->low. False: no value of the column equals `value`. */
static bool
encode_exact(struct index_scan_node *scan, unsigned no, const struct type *type,
             const struct value *value)
{
    if (value->is_null || type == key_type(scan, no)) {
        encode_column(scan, no, value, &scan->low);
        return !value->is_null;
    }
    struct value_place place = place_in_column(scan, no, type, value);
    encode_column(scan, no, &place.low, &scan->low);
    return place.is_exact;
}

/* A list gives the key that it is at. *empty_out: no row can match. */
static enum status
encode_equal(struct index_scan_node *scan, bool *empty_out)
{
    const struct index_bounds *bounds = scan->node.plan->scan.bounds;
    *empty_out = false;
    for (unsigned i = 0; i < bounds->equal_count && !*empty_out; i++) {
        if (lists_have_column(bounds->lists, i)) {
            const struct key_list *list = &scan->lists[i];
            struct slice key =
                list->keys[bounds->backward ? list->count - 1 - list->at : list->at];
            buf_append(&scan->low, key.data, key.size);
        } else if (i == 0 && bounds->skips) {
            buf_append(&scan->low, scan->prefix.data, scan->prefix.size);
        } else if (bounds->equal[i] == NULL) {
            encode_column(scan, i, &null_value, &scan->low);
        } else {
            struct value value;
            TRY(px__value(scan->node.ex, bounds->equal[i], &scan->node.scratch.arena, &value));
            *empty_out = !encode_exact(scan, i, bounds->equal[i]->type, &value);
        }
    }
    return STATUS_OK;
}

/* Appends to `end`, which is scan->low or scan->high. The key stops at a value that its column
 * cannot hold exactly. An open side stops before the NULLs. */
static enum status
encode_end(struct index_scan_node *scan, const struct index_arm *sides, struct buf *end,
           bool *inclusive_out, bool *empty_io)
{
    const struct plan_node *plan = scan->node.plan;
    unsigned first = plan->scan.bounds->equal_count;
    const struct index_column *column = &plan->scan.index->storage.columns[first];
    bool is_start = end == &scan->low, is_low = is_start != column->descending;
    const struct index_side *side = is_low ? &sides->low : &sides->high;
    *inclusive_out = side->count > 0 ? side->inclusive : is_start != column->nulls_first;
    if (side->count == 0 && !*inclusive_out) {
        encode_column(scan, first, &null_value, end);
    }
    for (unsigned i = 0; i < side->count; i++) {
        struct value value;
        TRY(px__value(scan->node.ex, side->values[i], &scan->node.scratch.arena, &value));
        if (value.is_null) { /* (a, b) >= (1, NULL) is true only if a > 1 */
            *empty_io |= i == 0;
            *inclusive_out = false;
            break;
        }
        struct value_place place =
            place_in_column(scan, first + i, side->values[i]->type, &value);
        encode_column(scan, first + i, is_low ? &place.low : &place.high, end);
        if (!place.is_exact) {
            *inclusive_out = true;
            break;
        }
    }
    return STATUS_OK;
}

static struct slice
end_of_range(const struct buf *key)
{
    return key->size > 0 ? buf_slice(key) : (struct slice){0};
}

/* scan->low has the equal columns. */
static enum status
encode_ends(struct index_scan_node *scan, const struct index_arm *sides,
            struct index_range *range, bool *empty_io)
{
    buf_clear(&scan->high);
    buf_append(&scan->high, scan->low.data, scan->low.size);
    TRY(encode_end(scan, sides, &scan->low, &range->low_inclusive, empty_io));
    TRY(encode_end(scan, sides, &scan->high, &range->high_inclusive, empty_io));
    range->low = end_of_range(&scan->low);
    range->high = end_of_range(&scan->high);
    return STATUS_OK;
}

static enum status
make_range(struct index_scan_node *scan, struct index_range *range, bool *empty_out)
{
    const struct index_bounds *bounds = scan->node.plan->scan.bounds;
    *range = (struct index_range){
        .low_inclusive = true, .high_inclusive = true, .backward = bounds->backward};
    buf_clear(&scan->low);
    TRY(encode_equal(scan, empty_out));
    if (*empty_out || (bounds->low.count == 0 && bounds->high.count == 0)) {
        range->low = range->high = end_of_range(&scan->low);
        return STATUS_OK;
    }
    return encode_ends(scan, &(struct index_arm){.low = bounds->low, .high = bounds->high},
                       range, empty_out);
}

static enum status
seek(struct index_scan_node *scan, const struct index_range *range)
{
    struct execution *ex = scan->node.ex;
    if (UNLIKELY(scan->attributes != NULL)) {
        TRY(attribute_scan__seek(scan->attributes, range));
    }
    if (scan->is_open) {
        return index_scan_restart(scan->scan, range, ex->cx->diag);
    }
    TRY(index_scan_reopen(ex->cx->txn, scan->node.plan->scan.index->id, range, &scan->scan,
                          ex->cx->diag));
    scan->is_open = true;
    if (scan->is_index_only) {
        spare_heap(scan);
    }
    return STATUS_OK;
}

/* ---- the keys of the next runs ---- */

/* What a column of the key equals in each run. False: that is not known ahead. */
static bool
find_next_values(const struct next_runs *runs, const struct px *equal, struct vector *out)
{
    if (equal != NULL && equal->kind == EXPR_CONST) {
        *out = vector__borrow(equal->type, (struct value *)&equal->constant);
        return true;
    }
    const bool is_set = equal != NULL && equal->kind == EXPR_PARAM && equal->of_executor;
    for (unsigned i = 0; is_set && i < runs->set_count; i++) {
        if (runs->sets[i].param_no == equal->no) {
            *out = runs->values[i];
            return true;
        }
    }
    return false;
}

static bool
find_next_columns(const struct index_scan_node *scan, const struct next_runs *runs,
                  struct vector *columns_out)
{
    const struct index_bounds *bounds = scan->node.plan->scan.bounds;
    bool is_known = bounds->equal_count > 0 && bounds_have_one_range(bounds) &&
                    !bounds->backward && bounds->low.count == 0 && bounds->high.count == 0 &&
                    scan->attributes == NULL && index_scan_is_of_large_table(scan->scan);
    for (unsigned i = 0; is_known && i < bounds->equal_count; i++) {
        is_known = find_next_values(runs, bounds->equal[i], &columns_out[i]);
    }
    return is_known;
}

/* Makes the key of that row in scan->low. False: no run will seek it, or it is too long. */
static bool
encode_next_key(struct index_scan_node *scan, const struct vector *columns, unsigned row)
{
    const struct index_bounds *bounds = scan->node.plan->scan.bounds;
    bool is_sought = true;
    buf_clear(&scan->low);
    for (unsigned i = 0; is_sought && i < bounds->equal_count; i++) {
        struct value value;
        vector_get(&columns[i], row, &value);
        is_sought = encode_exact(scan, i, bounds->equal[i]->type, &value);
    }
    return is_sought && scan->low.size <= NEXT_KEY_BYTES_MAX;
}

enum status
index_scan__expect_runs(struct node *inner, struct next_runs *runs, unsigned row)
{
    while (inner->ops != &exec__index_scan_ops && inner->left != NULL) {
        inner = inner->left;
    }
    struct index_scan_node *scan =
        inner->ops == &exec__index_scan_ops ? (struct index_scan_node *)inner : NULL;
    struct vector columns[INDEX_COLUMNS_MAX];
    if (scan != NULL && !scan->is_open) { /* its first run opens it */
        return STATUS_OK;
    }
    runs->told_end = runs->row_count;
    if (scan == NULL || !find_next_columns(scan, runs, columns)) {
        return STATUS_OK;
    }
    struct slice keys[NEXT_KEYS_MAX];
    unsigned count = 0;
    const unsigned end = MIN(row + NEXT_KEYS_MAX, runs->row_count);
    uint8_t *room = buf_reserve(&scan->next_keys, (size_t)NEXT_KEYS_MAX * NEXT_KEY_BYTES_MAX);
    for (; row < end; row++) {
        if (encode_next_key(scan, columns, row) &&
            (count == 0 || !slice_equal(keys[count - 1], buf_slice(&scan->low)))) {
            keys[count++] =
                slice_make(memcpy(room, scan->low.data, scan->low.size), scan->low.size);
            room += scan->low.size;
        }
    }
    bool are_scattered;
    TRY(index_scan_expect_keys(scan->scan, keys, count, &are_scattered, inner->ex->cx->diag));
    runs->told_end = are_scattered ? end : runs->row_count;
    return STATUS_OK;
}

/* ---- a list of keys ---- */

static int
compare_keys(const void *a, const void *b)
{
    return slice_compare(*(const struct slice *)a, *(const struct slice *)b);
}

enum status
scan__list_values(struct node *node, const struct px *any, const struct type **type_out,
                  struct value **values_out, unsigned *count_out)
{
    struct execution *ex = node->ex;
    struct arena *arena = &node->scratch.arena;
    *type_out = any->args[1]->type;
    *count_out = 0;
    if (any->kind == EXPR_IN_LIST) {
        *values_out = arena_array(arena, struct value, any->arg_count);
        for (unsigned i = 1; i < any->arg_count; i++) {
            TRY(px__value(ex, any->args[i], arena, &(*values_out)[(*count_out)++]));
        }
        return STATUS_OK;
    }
    struct value array;
    TRY(px__value(ex, any->args[1], arena, &array));
    const struct type *array_type = *type_out;
    *type_out = array_type->element_type;
    return array.is_null
               ? STATUS_OK
               : array__values(ex, array_type, array.bytes, arena, values_out, count_out);
}

static enum status
make_list(struct index_scan_node *scan, unsigned column_no)
{
    struct key_list *list = &scan->lists[column_no];
    struct arena *arena = &scan->key_room.arena;
    struct value *values = NULL;
    unsigned count, found = 0;
    const struct type *type;
    TRY(scan__list_values(&scan->node, scan->node.plan->scan.bounds->equal[column_no], &type,
                          &values, &count));
    list->keys = arena_array(arena, struct slice, MAX(count, 1U));
    for (unsigned i = 0; i < count; i++) {
        buf_clear(&scan->low);
        if (encode_exact(scan, column_no, type, &values[i])) {
            list->keys[found++] = arena_copy(arena, buf_slice(&scan->low));
        }
    }
    qsort(list->keys, found, sizeof(*list->keys), compare_keys);
    for (unsigned i = 0; i < found; i++) {
        if (list->count == 0 || !slice_equal(list->keys[list->count - 1], list->keys[i])) {
            list->keys[list->count++] = list->keys[i];
        }
    }
    return STATUS_OK;
}

/* The scan ends if one of them is empty. */
static enum status
make_lists(struct index_scan_node *scan)
{
    const struct index_bounds *bounds = scan->node.plan->scan.bounds;
    scratch__reset(&scan->key_room);
    scan->lists = arena_array(&scan->key_room.arena, struct key_list, bounds->equal_count);
    for (unsigned i = 0; i < bounds->equal_count; i++) {
        if (lists_have_column(bounds->lists, i)) {
            TRY(make_list(scan, i));
            scan->ended |= scan->lists[i].count == 0;
        }
    }
    return STATUS_OK;
}

/* Goes to the next combination of keys. False: there is none, and the first one comes again. */
static bool
advance_lists(struct index_scan_node *scan)
{
    const struct index_bounds *bounds = scan->node.plan->scan.bounds;
    for (unsigned i = bounds->lists == 0 ? 0 : bounds->equal_count; i > 0; i--) {
        struct key_list *list = &scan->lists[i - 1];
        if (++list->at < list->count) {
            return true;
        }
        list->at = 0;
    }
    return false;
}

/* ---- the arms of an OR ---- */

/* scan->low has the equal columns. */
static enum status
add_arm(struct index_scan_node *scan, const struct index_arm *arm,
        const struct index_range *frame)
{
    struct arena *arena = &scan->key_room.arena;
    struct index_range range = {
        .low_inclusive = true, .high_inclusive = true, .backward = frame->backward};
    if (arm->list == NULL) {
        bool is_empty = false;
        TRY(encode_ends(scan, arm, &range, &is_empty));
        if (!is_empty) {
            key_ranges__add(&scan->arms, &range, frame, arena);
        }
        return STATUS_OK;
    }
    const size_t equal_size = scan->low.size;
    const struct type *type;
    struct value *values = NULL;
    unsigned count;
    TRY(scan__list_values(&scan->node, arm->list, &type, &values, &count));
    for (unsigned i = 0; i < count; i++) {
        scan->low.size = equal_size;
        if (encode_exact(scan, scan->node.plan->scan.bounds->equal_count, type, &values[i])) {
            range.low = range.high = buf_slice(&scan->low);
            key_ranges__add(&scan->arms, &range, frame, arena);
        }
    }
    return STATUS_OK;
}

/* An arm whose bound fails may have any row of the frame. The filter raises the error again if
 * a row gets as far as that term. */
static enum status
add_arm_or_frame(struct index_scan_node *scan, const struct index_arm *arm,
                 const struct index_range *frame)
{
    const enum status status = add_arm(scan, arm, frame);
    if (status == STATUS_OK || !exec__may_repeat(scan->node.ex, NULL, 0)) {
        return status;
    }
    diag_clear(scan->node.ex->cx->diag);
    key_ranges__add(&scan->arms, frame, frame, &scan->key_room.arena);
    return STATUS_OK;
}

static enum status
make_arms(struct index_scan_node *scan)
{
    const struct index_bounds *bounds = scan->node.plan->scan.bounds;
    struct index_range frame;
    scratch__reset(&scan->key_room);
    scan->arms = (struct key_ranges){0};
    TRY(make_range(scan, &frame, &scan->ended));
    frame = key_ranges__copy(frame, &scan->key_room.arena);
    for (unsigned i = 0; i < bounds->arm_count && !scan->ended; i++) {
        buf_clear(&scan->low);
        TRY(encode_equal(scan, &scan->ended));
        TRY(add_arm_or_frame(scan, &bounds->arms[i], &frame));
    }
    key_ranges__merge(&scan->arms);
    return STATUS_OK;
}

static enum status
open_next_arm(struct index_scan_node *scan)
{
    struct key_ranges *arms = &scan->arms;
    scan->ended = arms->at == arms->count;
    if (scan->ended) {
        return STATUS_OK;
    }
    const unsigned no = arms->at++;
    return seek(
        scan, &arms->list[scan->node.plan->scan.bounds->backward ? arms->count - 1 - no : no]);
}

/* ---- skipping ---- */

/* Moves `prefix` to the first column of the first row behind those that have it. */
static enum status
next_prefix(struct index_scan_node *scan)
{
    struct sql_context *cx = scan->node.ex->cx;
    const struct plan_node *plan = scan->node.plan;
    struct arena *arena = &scan->node.scratch.arena;
    struct index_range range = {.backward = plan->scan.bounds->backward};
    struct row_view row;
    unsigned count;
    *(range.backward ? &range.high : &range.low) = end_of_range(&scan->prefix);
    TRY(seek(scan, &range));
    TRY(index_scan_next(scan->scan, &row, 1, &count, cx->diag));
    scan->ended = count == 0;
    if (scan->ended) {
        return STATUS_OK;
    }
    const unsigned column_no = plan->scan.index->storage.columns[0].column_no;
    struct column_value *columns = arena_array(arena, struct column_value, column_no + 1);
    struct value value = null_value;
    table_decode_row(&plan->scan.table->storage, row.tuple, column_no + 1, columns);
    if (!columns[column_no].is_null) {
        TRY(stored_value_load(cx, plan->scan.table->id, &columns[column_no], arena));
        value_from_column(key_type(scan, 0), &columns[column_no], &value);
    }
    buf_clear(&scan->prefix);
    encode_column(scan, 0, &value, &scan->prefix);
    return STATUS_OK;
}

/* ---- rows ---- */

/* A range that is empty for one key of a list, or for one prefix, is empty for all. */
static enum status
open_range(struct index_scan_node *scan)
{
    struct index_range range;
    TRY(scan->ended ? STATUS_OK : make_range(scan, &range, &scan->ended));
    return scan->ended ? STATUS_OK : seek(scan, &range);
}

static enum status
next_range(struct index_scan_node *scan)
{
    if (scan->node.plan->scan.bounds->arm_count > 0) {
        return open_next_arm(scan);
    }
    if (!advance_lists(scan)) {
        scan->ended = !scan->node.plan->scan.bounds->skips;
        TRY(scan->ended ? STATUS_OK : next_prefix(scan));
    }
    return open_range(scan);
}

static enum status
start_range(struct index_scan_node *scan)
{
    const struct index_bounds *bounds = scan->node.plan->scan.bounds;
    scan->started = true;
    if (bounds->arm_count > 0) {
        TRY(make_arms(scan));
        return open_next_arm(scan);
    }
    buf_clear(&scan->prefix);
    TRY(bounds->lists != 0 ? make_lists(scan) : STATUS_OK);
    TRY(bounds->skips && !scan->ended ? next_prefix(scan) : STATUS_OK);
    return open_range(scan);
}

static void
clear_sieve(struct index_scan_node *scan)
{
    struct row_sieve *sieve = &scan->sieve;
    const double wanted = scan->node.plan->scan.sieve->rows * SIEVE_BITS_PER_ROW;
    if (sieve->words == NULL) {
        unsigned log2 = SIEVE_LOG2_MIN;
        while (log2 < SIEVE_LOG2_MAX && (double)(1U << log2) < wanted) {
            log2++;
        }
        sieve->bit_count_log2 = log2;
        sieve->words = arena_alloc(&scan->node.ex->arena, (1U << log2) / 8);
    }
    memset(sieve->words, 0, (1U << sieve->bit_count_log2) / 8);
    sieve->added_count = 0;
}

/* A sieve that is full lacks rows, so it is not used. */
static enum status
fill_sieve(struct index_scan_node *scan)
{
    struct execution *ex = scan->node.ex;
    if (scan->sieve_scan == NULL) {
        TRY(exec__open_node(ex, scan->node.plan->scan.sieve, &scan->sieve_scan));
    }
    struct index_scan_node *other = (struct index_scan_node *)scan->sieve_scan;
    clear_sieve(scan);
    exec__restart(&other->node);
    scratch__reset(&other->node.scratch);
    TRY(start_range(other));
    while (!other->ended && !row_sieve_is_full(&scan->sieve)) {
        TRY(index_scan_fill_sieve(other->scan, &scan->sieve, ex->cx->diag));
        other->ended = bounds_have_one_range(other->node.plan->scan.bounds);
        TRY(other->ended ? STATUS_OK : next_range(other));
    }
    index_scan_node_stop(&other->node);
    index_scan_use_sieve(scan->scan, row_sieve_is_full(&scan->sieve) ? NULL : &scan->sieve);
    return STATUS_OK;
}

static enum status
start(struct index_scan_node *scan)
{
    TRY(start_range(scan));
    return scan->node.plan->scan.sieve == NULL || scan->ended ? STATUS_OK : fill_sieve(scan);
}

/* Their numbers are below those of the stored rows. */
static bool
take_system_attributes(struct index_scan_node *scan, unsigned capacity)
{
    scan->view_count = attribute_scan__take(scan->attributes, scan->views, capacity);
    return scan->view_count > 0;
}

/* Rows of the index to `views`; *any_out false: the next key's turn, or the end. */
static enum status
fetch_views(struct index_scan_node *scan, bool *any_out)
{
    struct node *node = &scan->node;
    const struct index_bounds *bounds = node->plan->scan.bounds;
    unsigned capacity = (unsigned)MIN(scan->view_capacity, MAX(node->bound, 1));
    if (node->expected > 0) {
        capacity = MIN(capacity, node->expected);
        node->expected = MIN(node->expected * 2, INDEX_ROWS_MAX);
    }
    if (node->plan->filter != NULL) { /* if it drops these rows, the next fetch takes more */
        node->bound = (uint64_t)capacity * 4;
    }
    scan->next_view = 0;
    *any_out = UNLIKELY(scan->attributes != NULL) && !bounds->backward &&
               take_system_attributes(scan, capacity);
    if (*any_out) {
        return STATUS_OK;
    }
    TRY(index_scan_next(scan->scan, scan->views, capacity, &scan->view_count,
                        node->ex->cx->diag));
    *any_out = scan->view_count > 0;
    if (*any_out) {
        scan->ended = bounds->is_single && !txn_may_see_key_twice(node->ex->cx->txn);
        scan->has_last_views = bounds_have_one_range(bounds) && scan->attributes == NULL &&
                               index_scan_is_drained(scan->scan);
        if (UNLIKELY(scan->decoder.source.v < CATALOG_OBJECT_ID_END)) {
            scan->view_count = catalog_keep_own_rows(node->ex->cx, node->plan->scan.table,
                                                     scan->views, scan->view_count);
            *any_out = scan->view_count > 0;
            scan->ended &= *any_out; /* another database may have the same key */
        }
        return STATUS_OK;
    }
    *any_out = UNLIKELY(scan->attributes != NULL) && take_system_attributes(scan, capacity);
    if (*any_out) {
        return STATUS_OK;
    }
    if (!bounds_have_one_range(bounds)) {
        return next_range(scan);
    }
    scan->ended = true;
    return STATUS_OK;
}

static enum status
fetch(struct index_scan_node *scan)
{
    struct node *node = &scan->node;
    struct arena *arena = &node->scratch.arena;
    bool any = true;
    node->out.row_count = 0;
    scan->decoder.cell_count = 0;
    if (scan->next_view == scan->view_count) {
        TRY(fetch_views(scan, &any));
    }
    if (any) {
        unsigned count = scan->view_count - scan->next_view;
        decoder__begin(&scan->decoder, node->plan, count, node->out.columns, arena);
        node->out.row_count = decoder__add(&scan->decoder, scan->views + scan->next_view, count,
                                           0, count, node->out.columns, arena);
        scan->next_view += node->out.row_count;
    }
    return STATUS_OK;
}

static enum status
index_scan_node_next(struct node *node, struct batch **batch_out)
{
    struct index_scan_node *scan = (struct index_scan_node *)node;
    bool any = false;
    scratch__reset(&node->scratch);
    if (!scan->started) {
        TRY(start(scan));
    }
    while (!any && !scan->ended) {
        if (scan->fetch_count++ % FETCHES_PER_CHECK == 0) {
            TRY(txn_check(node->ex->cx->txn, node->ex->cx->diag));
        }
        scratch__reset(&node->scratch);
        TRY(fetch(scan));
        scan->ended |= scan->has_last_views && scan->next_view == scan->view_count;
        TRY(decoder__filter(&scan->decoder, node, &any));
    }
    *batch_out = any ? &node->out : NULL;
    return STATUS_OK;
}

const struct node_ops exec__index_scan_ops = {.size = sizeof(struct index_scan_node),
                                              .open = index_scan_node_open,
                                              .restart = index_scan_node_restart,
                                              .next = index_scan_node_next,
                                              .stop = index_scan_node_stop,
                                              .close = index_scan_node_close};
