/* scan.c: rows of tables and views as batches: sequential, and the decoding that index scans
 * share. Only the columns wanted are decoded; bytes are borrowed from the pinned page.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/scan.h"
#include "sql/catalog/cache/as_of.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/database_rows.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/exec/advice.h"
#include "sql/exec/attribute_scan.h"
#include "sql/exec/gather.h"
#include "sql/exec/system_columns.h"
#include "sql/exec/view_look_up.h"

#define COPIED_BYTES_MAX ((size_t)64 << 10) /* of a batch that is made of several pages */

static struct value *
missing_values(const struct table_def *table, unsigned count, struct arena *arena)
{
    struct value *values = arena_array(arena, struct value, MAX(count, 1U));
    for (unsigned i = 0; i < count; i++) {
        const struct column_def *column = &table->columns[i];
        values[i].is_null = column->missing.data == NULL;
        if (!values[i].is_null) {
            value_from_column(column->type, &(struct column_value){.bytes = column->missing},
                              &values[i]);
        }
    }
    return values;
}

void
decoder__init(struct decoder *decoder, const struct plan_node *plan, struct arena *arena)
{
    const struct table_def *table = plan->scan.table;
    decoder->source = table->id;
    decoder->row_slot = decoder->tuple_slot = decoder->partition_slot = -1;
    decoder->ctid_slot = decoder->xmin_slot = -1;
    for (unsigned i = 0; i < plan->column_count; i++) {
        unsigned column_no = plan->scan.columns[i].column_no;
        if (column_no == COLUMN_NO_ROW_ID) {
            decoder->row_slot = (int)i;
        } else if (column_no == COLUMN_NO_TUPLE) {
            decoder->tuple_slot = (int)i;
        } else if (column_no == COLUMN_NO_PARTITION) {
            decoder->partition_slot = (int)i;
        } else if (column_no == COLUMN_NO_CTID) {
            decoder->ctid_slot = (int)i;
        } else if (column_no == COLUMN_NO_XMIN) {
            decoder->xmin_slot = (int)i;
        } else {
            decoder->count = MAX(decoder->count, column_no + 1);
        }
    }
    decoder->missing = missing_values(table, decoder->count, arena);
    decoder->steps = arena_array(arena, struct decode_step, MAX(decoder->count, 1U));
    for (unsigned c = 0; c < decoder->count; c++) {
        decoder->steps[c].slot = -1;
        decoder->steps[c].size = column_kind_size(table->storage.kinds[c]);
    }
    for (unsigned i = 0; i < plan->column_count; i++) {
        unsigned column_no = plan->scan.columns[i].column_no;
        if (column_no >= COLUMN_NO_ROW_ID) {
            continue;
        }
        struct decode_step *step = &decoder->steps[column_no];
        unsigned size = physical_size(plan->types[i]->physical);
        step->slot = (int)i;
        step->late = plan->scan.columns[i].late;
        step->is_filtered = plan->filter != NULL && px_reads_slot(plan->filter, i);
        ASSERT(step->size == 0 ? size == sizeof(struct slice) : size == step->size);
    }
}

static inline void
put_fixed(void *data, unsigned row, unsigned size, const uint8_t *bytes)
{
    switch (size) {
    case 1:
        ((uint8_t *)data)[row] = *bytes;
        return;
    case 2:
        memcpy((uint8_t *)data + (size_t)row * 2, bytes, 2);
        return;
    case 4:
        memcpy((uint8_t *)data + (size_t)row * 4, bytes, 4);
        return;
    case 8:
        memcpy((uint8_t *)data + (size_t)row * 8, bytes, 8);
        return;
    default:
        ASSERT(size == 16);
        memcpy((uint8_t *)data + (size_t)row * 16, bytes, 16);
    }
}

/* Walks the tuple once (storage/value/tuple.h has its layout); storage checked it. */
static void
decode_columns(struct decoder *decoder, struct slice tuple, unsigned row, unsigned capacity,
               struct vector *columns, struct arena *arena)
{
    unsigned stored = tuple_column_count(tuple);
    const uint8_t *bitmap = tuple.data + TUPLE_HEADER_BYTES;
    const uint8_t *next = bitmap + (stored + 7U) / 8U;
    for (unsigned c = 0; c < decoder->count; c++) {
        const struct decode_step *step = &decoder->steps[c];
        struct vector *column = step->slot < 0 ? NULL : &columns[step->slot];
        if (UNLIKELY(c >= stored || ((unsigned)bitmap[c / 8] >> (c % 8) & 1U) != 0)) {
            if (column != NULL) {
                static const struct value null = {.is_null = true};
                vector__set_any(column, row, c >= stored ? &decoder->missing[c] : &null,
                                capacity, arena);
            }
            continue;
        }
        if (step->size != 0) {
            if (column != NULL) {
                put_fixed(column->data, row, step->size, next);
            }
            next += step->size;
            continue;
        }
        const uint8_t *start = next;
        uint64_t head = tuple_next_varint(&next);
        size_t size = (size_t)(head >> 1);
        if (UNLIKELY((head & 1) != 0)) {
            size = (size_t)(head >> 3);
            struct long_cell cell = {
                .slot = (unsigned)step->slot,
                .row = row,
                .loaded = step->late,
                .value = {.form = (enum column_form)(head >> 1 & 3),
                          .bytes = slice_make(next, size)},
            };
            if (column != NULL) {
                size_t whole = (size_t)(next + size - start);
                ((struct slice *)column->data)[row] = slice_make(start, whole | SLICE_LATE);
            }
            if (column != NULL && (!step->late || step->is_filtered)) {
                decoder__note_long(decoder, &cell, arena);
            }
        } else if (column != NULL) {
            ((struct slice *)column->data)[row] = slice_make(next, size);
        }
        next += size;
    }
    ASSERT(next <= tuple.data + tuple.size);
}

void
decoder__begin(struct decoder *decoder, const struct plan_node *plan, unsigned capacity,
               struct vector *columns, struct arena *arena)
{
    decoder->cells = NULL;
    decoder->cell_count = decoder->cell_capacity = 0;
    decoder->cell_bytes = 0;
    for (unsigned i = 0; i < plan->column_count; i++) {
        vector_init(&columns[i], plan->types[i], capacity, arena);
    }
    if (decoder->partition_slot >= 0) {
        vector_set_constant(&columns[decoder->partition_slot], TYPE_OID,
                            &(struct value){.u32 = decoder->source.v}, arena);
    }
}

unsigned
decoder__add(struct decoder *decoder, const struct row_view *views, unsigned count,
             unsigned first, unsigned capacity, struct vector *columns, struct arena *arena)
{
    bool done = count > 1 &&
                decoder__add_by_column(decoder, views, count, first, capacity, columns, arena);
    for (unsigned i = 0; !done && i < count; i++) {
        decode_columns(decoder, views[i].tuple, first + i, capacity, columns, arena);
        if (UNLIKELY(decoder->cell_bytes > LONG_BYTES_MAX)) {
            count = i + 1;
        }
    }
    if (decoder->row_slot >= 0) {
        int64_t *rows = columns[decoder->row_slot].data;
        for (unsigned i = 0; i < count; i++) {
            rows[first + i] = (int64_t)views[i].row.v;
        }
    }
    if (decoder->ctid_slot >= 0) {
        int64_t *tids = columns[decoder->ctid_slot].data;
        for (unsigned i = 0; i < count; i++) {
            tids[first + i] = tid_of_row(views[i].row.v, views[i].revision);
        }
    }
    if (decoder->xmin_slot >= 0) {
        uint32_t *xids = columns[decoder->xmin_slot].data;
        for (unsigned i = 0; i < count; i++) {
            xids[first + i] = xmin_of_writer(views[i].writer);
        }
    }
    if (decoder->tuple_slot >= 0) {
        struct slice *tuples = columns[decoder->tuple_slot].data;
        for (unsigned i = 0; i < count; i++) {
            tuples[first + i] = views[i].tuple;
        }
    }
    return count;
}

enum status
scan__filter_batch(struct node *node, bool *any_out)
{
    struct batch *out = &node->out;
    *any_out = out->row_count > 0;
    if (node->plan->filter == NULL || out->row_count == 0) {
        return STATUS_OK;
    }
    struct arena *arena = &node->scratch.arena;
    uint16_t *rows = arena_alloc(arena, out->row_count * sizeof(*rows));
    unsigned count;
    TRY(exec__filter_rows(node, out, rows, &count));
    if (count < out->row_count) {
        for (unsigned i = 0; count > 0 && i < out->column_count; i++) {
            vector_select(&out->columns[i], rows, count);
        }
        out->row_count = count;
    }
    *any_out = count > 0;
    return STATUS_OK;
}

enum status
decoder__filter(struct decoder *decoder, struct node *node, bool *any_out)
{
    if (UNLIKELY(node->ex->counts != NULL)) {
        node->ex->counts[node->plan->no].rows_read += node->out.row_count;
    }
    return LIKELY(decoder->cell_count == 0) ? scan__filter_batch(node, any_out)
                                            : decoder__filter_long(decoder, node, any_out);
}

/* ---- sequential ---- */

struct seq_scan_node {
    struct node node;
    struct table_scan *scan;
    struct decoder decoder;
    struct row_view *views; /* PAGE_ROWS_MAX */
    unsigned view_count, next_view;
    unsigned target; /* rows wanted in a batch: few at first, LIMIT may stop us */
    struct advised_scan advised;
    struct node *gather;               /* above its pipeline; NULL: none */
    struct seq_scan_node *model;       /* of a clone, which gets its counts; else NULL */
    struct attribute_scan *attributes; /* its rows come last; NULL: there are none */
    bool ended, is_in_attributes;
    bool may_filter_first;
    struct decoder filter_decoder; /* of the columns that the filter reads */
    struct row_view *candidates;   /* BATCH_ROWS_MAX; NULL until it first filters first */
};

/* Pages stay pinned while it runs, so it must not wait or run for long. */
static bool
is_self_contained(const struct px *px)
{
    bool is = px_is_repeatable(px) && thread_check_stack(NULL) == STATUS_OK;
    for (unsigned i = 0; is && i < px->arg_count; i++) {
        is = is_self_contained(px->args[i]);
    }
    return is;
}

static enum status
seq_scan_open(struct node *node)
{
    struct seq_scan_node *scan = (struct seq_scan_node *)node;
    decoder__init(&scan->decoder, node->plan, &node->ex->arena);
    scan->views = arena_array(&node->ex->arena, struct row_view, PAGE_ROWS_MAX);
    scan->attributes = attribute_scan__new(node);
    scan->may_filter_first = node->plan->filter != NULL && scan->decoder.tuple_slot < 0 &&
                             scan->decoder.source.v >= CATALOG_OBJECT_ID_END &&
                             is_self_contained(node->plan->filter);
    return STATUS_OK;
}

static void
seq_scan_stop(struct node *node)
{
    struct seq_scan_node *scan = (struct seq_scan_node *)node;
    if (scan->model != NULL) {
        scan->model->advised.rows_read += scan->advised.rows_read;
        scan->model->advised.rows_kept += scan->advised.rows_kept;
    }
    advice_end_scan(&scan->advised, node->plan->scan.table->id, &node->plan->scan.wanted);
    table_scan_close(scan->scan);
    scan->scan = NULL;
    attribute_scan__stop(scan->attributes);
    scan->is_in_attributes = false;
    named_snapshot_end(scan->decoder.past);
    scan->decoder.past = NULL;
    scan->view_count = scan->next_view = 0;
}

static void
seq_scan_restart(struct node *node)
{
    struct seq_scan_node *scan = (struct seq_scan_node *)node;
    seq_scan_stop(node);
    scan->ended = false;
    scan->target = 1;
}

/* Rows that a catalog table has for this session alone come behind the others, and then those
 * that are not stored. */
static enum status
open_next_source(struct seq_scan_node *scan)
{
    struct execution *ex = scan->node.ex;
    struct object_id table = scan->node.plan->scan.table->id;
    bool may_have_copy = table.v < CATALOG_OBJECT_ID_END && scan->decoder.source.v == table.v &&
                         scan->decoder.past == NULL;
    struct object_id copy =
        may_have_copy ? temporary_copy_of(ex->cx, table) : (struct object_id){0};
    scan->ended = copy.v == 0;
    if (!scan->ended) {
        table_scan_close(scan->scan);
        scan->scan = NULL;
        scan->decoder.source = copy;
        TRY(table_scan_open(ex->cx->txn, copy, &scan->scan, ex->cx->diag));
    } else if (scan->attributes != NULL && !scan->is_in_attributes) {
        scan->is_in_attributes = true;
        scan->ended = false;
    }
    return STATUS_OK;
}

/* The rows of the next page that has any for this session. */
static enum status
next_views(struct seq_scan_node *scan)
{
    struct sql_context *cx = scan->node.ex->cx;
    unsigned count;
    scan->next_view = 0;
    scan->decoder.next_page = scan->filter_decoder.next_page = table_scan_prefetch(scan->scan);
    if (UNLIKELY(scan->is_in_attributes)) {
        struct txn *txn = scan->decoder.past != NULL ? scan->decoder.past : cx->txn;
        return attribute_scan__next(scan->attributes, txn, scan->views, &scan->view_count);
    }
    do {
        TRY(table_scan_next(scan->scan, scan->views, PAGE_ROWS_MAX, &count, cx->diag));
        scan->view_count =
            LIKELY(scan->decoder.source.v >= CATALOG_OBJECT_ID_END)
                ? count
                : catalog_keep_own_rows(cx, scan->node.plan->scan.table, scan->views, count);
    } while (scan->view_count == 0 && count > 0);
    return STATUS_OK;
}

/* The rows of the last page borrow their bytes from it; those of the pages before are copied.
 * Whole tuples and long values are not: a page with such ends the batch. */
static enum status
seq_scan_fill(struct seq_scan_node *scan)
{
    struct node *node = &scan->node;
    struct arena *arena = &node->scratch.arena;
    struct batch *out = &node->out;
    const unsigned capacity = scan->target == 1 ? PAGE_ROWS_MAX : BATCH_ROWS_MAX;
    size_t copied_bytes = 0;
    out->row_count = 0;
    decoder__begin(&scan->decoder, node->plan, capacity, out->columns, arena);
    for (;;) {
        if (scan->next_view == scan->view_count) {
            TRY(next_views(scan));
        }
        if (scan->view_count == 0) { /* nothing of its last page is in the batch */
            TRY(open_next_source(scan));
            if (scan->ended) {
                break;
            }
            continue;
        }
        unsigned first = out->row_count,
                 count = MIN(scan->view_count - scan->next_view, capacity - first);
        count = decoder__add(&scan->decoder, scan->views + scan->next_view, count, first,
                             capacity, out->columns, arena);
        scan->next_view += count;
        out->row_count += count;
        if (out->row_count >= scan->target || scan->decoder.cell_count > 0 ||
            copied_bytes >= COPIED_BYTES_MAX) {
            break;
        }
        copied_bytes += batch__own_bytes(out, first, arena);
    }
    if (node->bound == ROWS_UNBOUNDED && scan->decoder.tuple_slot < 0) {
        scan->target = MIN(scan->target * 8, (unsigned)BATCH_ROWS_MAX);
    }
    return STATUS_OK;
}

/* ---- a filter that drops most rows ----
 * Only its own columns are decoded for all rows. The pages of the batch stay pinned meanwhile,
 * so other columns are decoded, and bytes are copied, only for the rows that it leaves. */

static bool
should_filter_first(const struct seq_scan_node *scan)
{
    return scan->may_filter_first && scan->target == BATCH_ROWS_MAX &&
           scan->advised.rows_kept < scan->advised.rows_read / 2;
}

static void
prepare_filter_first(struct seq_scan_node *scan)
{
    struct arena *arena = &scan->node.ex->arena;
    const struct px *filter = scan->node.plan->filter;
    struct decoder *own = &scan->filter_decoder;
    scan->candidates = arena_array(arena, struct row_view, BATCH_ROWS_MAX);
    decoder__init(own, scan->node.plan, arena);
    const unsigned count = own->count;
    own->count = 0;
    for (unsigned c = 0; c < count; c++) {
        bool is_read = false;
        for (unsigned i = 0; i < filter->slot_count; i++) {
            is_read |= (int)filter->slots[i] == own->steps[c].slot;
        }
        own->steps[c].slot = is_read ? own->steps[c].slot : -1;
        own->count = is_read ? c + 1 : own->count;
    }
}

/* Takes rows up to the first one that has a long value. */
static enum status
read_candidates(struct seq_scan_node *scan)
{
    struct node *node = &scan->node;
    struct batch *out = &node->out;
    struct arena *arena = &node->scratch.arena;
    out->row_count = 0;
    decoder__begin(&scan->filter_decoder, node->plan, BATCH_ROWS_MAX, out->columns, arena);
    do {
        if (scan->next_view == scan->view_count) {
            if (out->row_count > 0 && !table_scan_hold(scan->scan)) {
                break;
            }
            TRY(next_views(scan));
        }
        const struct row_view *views = scan->views + scan->next_view;
        const unsigned most =
            MIN(scan->view_count - scan->next_view, BATCH_ROWS_MAX - out->row_count);
        unsigned count = 0;
        for (; count < most && tuple_is_plain(views[count].tuple); count++) {
            scan->candidates[out->row_count + count] = views[count];
        }
        scan->next_view += decoder__add(&scan->filter_decoder, views, count, out->row_count,
                                        BATCH_ROWS_MAX, out->columns, arena);
        out->row_count += count;
    } while (scan->view_count > 0 && scan->next_view == scan->view_count &&
             out->row_count < BATCH_ROWS_MAX);
    return STATUS_OK;
}

static enum status
keep_candidates(struct seq_scan_node *scan)
{
    struct node *node = &scan->node;
    struct batch *out = &node->out;
    struct arena *arena = &node->scratch.arena;
    uint16_t *rows = arena_alloc(arena, out->row_count * sizeof(*rows));
    unsigned count;
    if (UNLIKELY(node->ex->counts != NULL)) {
        node->ex->counts[node->plan->no].rows_read += out->row_count;
    }
    scan->advised.rows_read += out->row_count;
    TRY(exec__filter_rows(node, out, rows, &count));
    scan->advised.rows_kept += count;
    for (unsigned i = 0; i < count; i++) {
        scan->candidates[i] = scan->candidates[rows[i]];
    }
    decoder__begin(&scan->decoder, node->plan, count, out->columns, arena);
    for (out->row_count = 0; out->row_count < count;) {
        out->row_count += decoder__add(&scan->decoder, scan->candidates + out->row_count,
                                       MIN(count - out->row_count, PAGE_ROWS_MAX),
                                       out->row_count, count, out->columns, arena);
    }
    (void)batch__own_bytes(out, 0, arena);
    return STATUS_OK;
}

/* *has_read_out false: the table has ended, or the next row has a long value. */
static enum status
filter_first(struct seq_scan_node *scan, bool *has_read_out)
{
    if (scan->candidates == NULL) {
        prepare_filter_first(scan);
    }
    enum status status = read_candidates(scan);
    *has_read_out = scan->node.out.row_count > 0;
    if (status == STATUS_OK && *has_read_out) {
        status = keep_candidates(scan);
    }
    table_scan_let_go(scan->scan);
    return status;
}

/* ---- running ---- */

static enum status
open_table(struct seq_scan_node *scan)
{
    struct sql_context *cx = scan->node.ex->cx;
    const struct table_def *table = scan->node.plan->scan.table;
    struct decoder *decoder = &scan->decoder;
    decoder->source = table->id;
    if (UNLIKELY(table->as_of != NULL) && decoder->past == NULL) {
        TRY(as_of_begin(cx, table->as_of, &decoder->past));
    }
    return table_scan_open(decoder->past != NULL ? decoder->past : cx->txn, table->id,
                           &scan->scan, cx->diag);
}

static enum status
seq_scan_next(struct node *node, struct batch **batch_out)
{
    struct seq_scan_node *scan = (struct seq_scan_node *)node;
    struct execution *ex = node->ex;
    bool any = false;
    while (!any && !scan->ended) {
        TRY(txn_check(ex->cx->txn, ex->cx->diag));
        if (scan->scan == NULL) {
            TRY(open_table(scan));
            bool is_advised = node->plan->scan.wanted.count > 0 && scan->decoder.past == NULL;
            scan->advised.writer = is_advised ? ex->cx->advice : NULL;
            scan->advised.start_us = ex->cx->statement_start_us;
        }
        if (scan->gather != NULL) {
            (void)gather__offer(scan->gather, table_scan_pages_left(scan->scan));
        }
        scratch__reset(&node->scratch);
        bool has_read = false;
        TRY(should_filter_first(scan) ? filter_first(scan, &has_read) : STATUS_OK);
        if (has_read) {
            any = node->out.row_count > 0;
            continue;
        }
        TRY(seq_scan_fill(scan));
        scan->advised.rows_read += node->out.row_count;
        TRY(decoder__filter(&scan->decoder, node, &any));
        scan->advised.rows_kept += any ? node->out.row_count : 0;
    }
    if (any) {
        *batch_out = &node->out;
    } else if (!node->is_shared) {
        seq_scan_stop(node);
    }
    return STATUS_OK;
}

void
seq_scan__set_gather(struct node *node, struct node *gather)
{
    ((struct seq_scan_node *)node)->gather = gather;
}

struct table_scan *
seq_scan__table_scan(const struct node *node)
{
    return ((const struct seq_scan_node *)node)->scan;
}

uint64_t
seq_scan__rows_read(const struct node *node)
{
    return ((const struct seq_scan_node *)node)->advised.rows_read;
}

void
seq_scan__open_beside(struct node *node, struct node *model)
{
    struct seq_scan_node *scan = (struct seq_scan_node *)node;
    scan->model = (struct seq_scan_node *)model;
    scan->scan = table_scan_open_beside(scan->model->scan, node->ex->cx->txn);
    scan->target = BATCH_ROWS_MAX;
}

void
seq_scan__resume(struct node *node, struct page_range pages)
{
    struct seq_scan_node *scan = (struct seq_scan_node *)node;
    table_scan_set_pages(scan->scan, pages);
    scan->ended = false;
}

const struct node_ops exec__seq_scan_ops = {.size = sizeof(struct seq_scan_node),
                                            .open = seq_scan_open,
                                            .restart = seq_scan_restart,
                                            .next = seq_scan_next,
                                            .stop = seq_scan_stop};

/* ---- views: rows made by a function, all at once ---- */

struct view_scan_node {
    struct node node;
    uint64_t run_no; /* of the values */
    struct value *values;
    unsigned row_count, next_row;
};

static void
view_scan_restart(struct node *node)
{
    ((struct view_scan_node *)node)->next_row = 0;
}

/* The definition of pg_depend alone reads pg_trigger nine times. */
bool
view_scan__made_rows(const struct execution *ex, const struct table_def *view,
                     struct value **values_out, unsigned *row_count_out)
{
    const struct node *node = relation_is_computed_catalog(view) ? ex->newest : NULL;
    for (; node != NULL; node = node->older) {
        const struct view_scan_node *scan = (const struct view_scan_node *)node;
        if (node->ops == &exec__view_scan_ops && node->plan->scan.table == view &&
            scan->run_no == ex->run_no) {
            *values_out = scan->values;
            *row_count_out = scan->row_count;
            return true;
        }
    }
    return false;
}

static enum status
view_scan_fetch(struct view_scan_node *view)
{
    struct execution *ex = view->node.ex;
    const struct table_def *table = view->node.plan->scan.table;
    if (view->run_no == ex->run_no) {
        return STATUS_OK;
    }
    if (!view_scan__made_rows(ex, table, &view->values, &view->row_count)) {
        TRY(catalog_view_rows(ex->cx, table, &view->values, &view->row_count));
    }
    view->run_no = ex->run_no;
    return STATUS_OK;
}

static void
view_scan_column(struct view_scan_node *view, unsigned slot, unsigned count)
{
    struct node *node = &view->node;
    const struct table_def *table = node->plan->scan.table;
    unsigned column_no = node->plan->scan.columns[slot].column_no;
    struct vector *column = &node->out.columns[slot];
    vector_init(column, node->plan->types[slot], count, &node->scratch.arena);
    for (unsigned i = 0; i < count; i++) {
        size_t at = (size_t)(view->next_row + i) * table->column_count + column_no;
        vector__set_any(column, i, &view->values[at], count, &node->scratch.arena);
    }
}

static enum status
view_scan_next(struct node *node, struct batch **batch_out)
{
    struct view_scan_node *view = (struct view_scan_node *)node;
    TRY(view_scan_fetch(view));
    bool any = false;
    while (!any && view->next_row < view->row_count) {
        TRY(txn_check(node->ex->cx->txn, node->ex->cx->diag));
        scratch__reset(&node->scratch);
        unsigned count = MIN(view->row_count - view->next_row, BATCH_ROWS_MAX);
        for (unsigned i = 0; i < node->plan->column_count; i++) {
            view_scan_column(view, i, count);
        }
        node->out.row_count = count;
        view->next_row += count;
        TRY(scan__filter_batch(node, &any));
    }
    *batch_out = any ? &node->out : NULL;
    return STATUS_OK;
}

const struct node_ops exec__view_scan_ops = {.size = sizeof(struct view_scan_node),
                                             .restart = view_scan_restart,
                                             .next = view_scan_next};
