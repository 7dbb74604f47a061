/* sampling.c: a sample of a table's rows, and what it says about each column.
 *
 * Rows are taken at random distances over the whole table, so that every part of it counts. A
 * table with fewer rows than a sample is taken whole, and its figures are exact.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/maintenance/sampling.h"
#include "base/env.h"
#include "base/progress.h"
#include "sql/bind/stored_index.h"
#include "sql/catalog/objects/statistics.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/database_rows.h"
#include "sql/catalog/rows/stored_value.h"
#include "sql/exec/key_program.h"
#include "sql/func/func.h"
#include "sql/session/session_state.h"
#include "storage/txn/locks/lock_list.h"

#include <float.h>
#include <limits.h>
#include <math.h>
#include <stdlib.h>

#define SAMPLE_ROWS_MIN 30000U
#define ROWS_PER_TARGET 300U
#define WIDE_BYTES 1024U               /* longer values are counted, and not kept */
#define GIVE_WAY_NS INT64_C(100000000) /* between looks for waiters; a short run always ends */

struct sampled {
    struct value value;
    uint32_t place; /* of its row in the sample */
};

struct column_sample {
    const struct type *type;
    unsigned target; /* how many common values, and parts of the histogram; 0: not wanted */
    unsigned null_count, wide_count, count;
    double width_sum;
    struct sampled *items; /* neither NULL nor wide */
};

struct condition_sample {        /* of an index that is partial or computes keys */
    struct key_program *program; /* NULL: the index is not wanted */
    struct column_sample *keys;  /* of its computed columns, in order; NULL: not wanted */
    struct index_exprs exprs;    /* for the columns that the program reads */
    unsigned held_count;         /* rows of the sample that are in the index */
};

struct sample {
    struct arena arena;
    unsigned capacity, row_count;
    double table_rows, wanted_rows; /* the first is an estimate */
    double next;                    /* the number of the next row to take */
    uint64_t seen;
    struct column_sample *columns;       /* by column of the table; items NULL: not wanted */
    struct condition_sample *conditions; /* by index of the table; NULL: is_inherited */
    bool is_inherited;                   /* it is taken of partitions or children */
    unsigned key_target;                 /* for the computed keys of indexes; 0: not wanted */
    bool gives_way;
    int64_t next_look_ns; /* of give_way(); 0: it has not been called */
};

/* The node's own ANALYZE must not hold up DDL, nor all the statements that queue behind it. */
static enum status
give_way(struct sql_context *cx, struct sample *sample)
{
    const int64_t now_ns = clock_monotonic_ns(cx->engine->options.env->clock);
    const bool is_first = sample->next_look_ns == 0;
    if (!is_first && now_ns < sample->next_look_ns) {
        return STATUS_OK;
    }
    sample->next_look_ns = now_ns + GIVE_WAY_NS;
    return !is_first && locks_keep_waiting(cx->txn)
               ? diag_fail(cx->diag, STATUS_CONFLICT, SQLSTATE_LOCK_NOT_AVAILABLE,
                           "another transaction waits for the table")
               : STATUS_OK;
}

/* ---- taking rows ---- */
static void
add_value(struct sample *sample, struct column_sample *column,
          const struct column_value *stored)
{
    if (stored->is_null) {
        column->null_count++;
        return;
    }
    unsigned fixed = physical_size(column->type->physical);
    bool varies = column->type->physical == PHYSICAL_BYTES;
    size_t size = varies ? column_value_size(stored) : fixed;
    column->width_sum += varies ? (double)size + (size < 127 ? 1 : 4) : column->type->length;
    if (stored->form != COLUMN_PLAIN || size > WIDE_BYTES) {
        column->wide_count++;
        return;
    }
    struct sampled *item = &column->items[column->count++];
    item->place = sample->row_count;
    value_from_column(column->type, stored, &item->value);
    if (varies) {
        item->value.bytes = arena_copy(&sample->arena, item->value.bytes);
    }
}

/* A row for which the program fails is in no index: only an old snapshot still shows it. */
static enum status
test_condition(struct sql_context *cx, struct sample *sample, struct object_id table,
               const struct column_value *values, struct condition_sample *condition)
{
    struct arena arena;
    struct buf bytes = BUF_EMPTY;
    struct column_value keys[INDEX_COLUMNS_MAX];
    struct diag ignored;
    enum status status = STATUS_OK;
    bool holds = false;
    arena_init(&arena);
    diag_clear(&ignored);
    struct column_value *reads =
        arena_array(&arena, struct column_value, condition->exprs.read_count + 1);
    for (unsigned i = 0; status == STATUS_OK && i < condition->exprs.read_count; i++) {
        reads[i] = values[condition->exprs.reads[i]];
        status = reads[i].is_null ? STATUS_OK : stored_value_load(cx, table, &reads[i], &arena);
    }
    holds = status == STATUS_OK &&
            sql_key_programs.run(condition->program, reads, &bytes, keys, &holds, &ignored) ==
                STATUS_OK &&
            holds;
    condition->held_count += holds;
    for (unsigned i = 0; holds && condition->keys != NULL && i < condition->exprs.count; i++) {
        if (condition->keys[i].items != NULL) {
            add_value(sample, &condition->keys[i], &keys[i]);
        }
    }
    buf_deinit(&bytes);
    arena_deinit(&arena);
    return status;
}

/* `map` has the sample's column for each column of `table`. */
static enum status
add_row(struct sql_context *cx, struct sample *sample, const struct table_def *table,
        const uint16_t *map, const struct column_value *values)
{
    for (unsigned i = 0; sample->conditions != NULL && i < table->index_count; i++) {
        struct condition_sample *condition = &sample->conditions[i];
        TRY(condition->program == NULL
                ? STATUS_OK
                : test_condition(cx, sample, table->id, values, condition));
    }
    for (unsigned i = 0; i < table->column_count; i++) {
        if (map[i] != COLUMN_ABSENT && sample->columns[map[i]].items != NULL) {
            add_value(sample, &sample->columns[map[i]], &values[i]);
        }
    }
    sample->row_count++;
    return STATUS_OK;
}

/* Each row has the same chance, whether or not its neighbour was taken. More even distances
 * would miss the repeats of a value whose rows lie together. The chance follows what is left of
 * the sample and of the table, so that both end together. */
static double
rows_to_pass(struct sql_context *cx, const struct sample *sample)
{
    const double rows_left = sample->table_rows - (double)sample->seen - 1;
    const double wanted = sample->wanted_rows - sample->row_count;
    const double chance = rows_left > 0 && wanted > 0
                              ? wanted / rows_left
                              : sample->wanted_rows / MAX(sample->table_rows, 1);
    return chance >= 1 ? 0
                       : floor(log1p(-rng_double(&cx->session->sampling_rng)) / log1p(-chance));
}

static enum status
take_rows(struct sql_context *cx, const struct table_def *whole, const struct table_def *table,
          struct sample *sample)
{
    const uint16_t *map = partition_column_map(table, whole, &sample->arena);
    struct table_scan *scan = NULL;
    struct row_view rows[64];
    struct column_value *values =
        arena_array(&sample->arena, struct column_value, MAX(table->column_count, 1U));
    unsigned count = 0;
    TRY(table_scan_open(cx->txn, table->id, &scan, cx->diag));
    table_scan_leave_uncounted(scan);
    enum status status = STATUS_OK;
    do {
        status = table_scan_next(scan, rows, ARRAY_SIZE(rows), &count, cx->diag);
        unsigned own = status == STATUS_OK ? catalog_keep_own_rows(cx, table, rows, count) : 0;
        for (unsigned i = 0; status == STATUS_OK && i < own; i++, sample->seen++) {
            if ((double)sample->seen >= sample->next && sample->row_count < sample->capacity) {
                table_decode_row(&table->storage, rows[i].tuple, table->column_count, values);
                status = add_row(cx, sample, table, map, values);
                sample->next += 1 + rows_to_pass(cx, sample);
            }
        }
        if (status == STATUS_OK) {
            progress_reach(txn_waiter(cx->txn), sample->seen);
            status = txn_check(cx->txn, cx->diag);
        }
        status = status == STATUS_OK && sample->gives_way ? give_way(cx, sample) : status;
    } while (status == STATUS_OK && count > 0);
    table_scan_close(scan);
    return status;
}

/* ---- what they say ---- */
static int
compare_items(const void *a, const void *b, void *type)
{
    const struct sampled *x = a, *y = b;
    int order = value_compare(type, &x->value, &y->value);
    return order != 0 ? order : (x->place > y->place) - (x->place < y->place);
}

/* Equal values that lie side by side. */
struct run_of_equals {
    unsigned first, count;
};

struct summary {
    const struct column_sample *column;
    double rows, sampled; /* of the table, of the sample */
    unsigned distinct, repeated;
    unsigned common_count;
    struct run_of_equals *common; /* the longest first */
};

static void
note_run(struct summary *s, struct run_of_equals run)
{
    s->distinct++;
    if (run.count < 2) {
        return;
    }
    s->repeated++;
    unsigned at = s->common_count;
    if (at == s->column->target && s->common[at - 1].count >= run.count) {
        return;
    }
    at = at == s->column->target ? at - 1 : s->common_count++;
    for (; at > 0 && s->common[at - 1].count < run.count; at--) {
        s->common[at] = s->common[at - 1];
    }
    s->common[at] = run;
}

static void
find_runs(struct summary *s)
{
    const struct column_sample *column = s->column;
    for (unsigned first = 0, end; first < column->count; first = end) {
        for (end = first + 1;
             end < column->count && value_compare(column->type, &column->items[first].value,
                                                  &column->items[end].value) == 0;) {
            end++;
        }
        note_run(s, (struct run_of_equals){first, end - first});
    }
}

/* How many values the whole table has (Haas and Stokes, 1998: "Duj1"): values met once in the
 * sample speak for others that it missed. */
static double
estimate_distinct(const struct summary *s)
{
    double once = s->distinct - s->repeated + s->column->wide_count;
    double distinct = s->distinct + s->column->wide_count;
    double sampled = s->column->count + s->column->wide_count;
    double rows = s->rows * sampled / s->sampled;
    if (s->repeated == 0) {
        float null_share = (float)(s->column->null_count / s->sampled); /* as it is stored */
        return -(1 - (double)null_share); /* each its own: they grow with the table */
    }
    if (once > 0) {
        double all = sampled * distinct / (sampled - once + once * sampled / rows);
        distinct = floor(MIN(MAX(all, distinct), rows) + 0.5);
    }
    return distinct > 0.1 * s->rows ? -distinct / s->rows : distinct;
}

/* Of a part of the rows, a value counts as common only if it is met clearly more often than the
 * values that are left out are on average: by two standard deviations of such a sample. */
static unsigned
count_common(const struct summary *s, double distinct, double null_share)
{
    unsigned kept = s->common_count;
    double rows = s->rows, sampled = s->sampled, in_kept = 0;
    if (sampled >= rows || (s->repeated == s->distinct && s->distinct <= s->column->target)) {
        return kept;
    }
    for (unsigned i = 0; i + 1 < kept; i++) {
        in_kept += s->common[i].count;
    }
    for (; kept > 0; kept--) {
        double others = MAX((distinct < 0 ? -distinct * rows : distinct) - (kept - 1), 1);
        double expected = MAX(sampled * (1 - null_share) - in_kept, 0) / others;
        double having = s->common[kept - 1].count * rows / sampled;
        double variance = sampled * (having / rows) * (1 - having / rows) * (rows - sampled) /
                          MAX(rows - 1, 1);
        if (s->common[kept - 1].count > expected + 2 * sqrt(variance) + 0.5) {
            break;
        }
        in_kept -= kept > 1 ? s->common[kept - 2].count : 0;
    }
    return kept;
}

/* Values at equal distances among those that are not common. */
static void
find_bounds(const struct summary *s, unsigned kept, struct arena *arena,
            struct column_stats *out)
{
    const struct column_sample *column = s->column;
    unsigned count = MIN(s->distinct - kept, column->target + 1), left = 0;
    if (count < 2) {
        return;
    }
    bool *is_common = arena_array(arena, bool, column->count);
    for (unsigned i = 0; i < kept; i++) {
        memset(&is_common[s->common[i].first], true, s->common[i].count);
    }
    unsigned *others = arena_array(arena, unsigned, column->count);
    for (unsigned i = 0; i < column->count; i++) {
        if (!is_common[i]) {
            others[left++] = i;
        }
    }
    struct value *bounds = arena_array(arena, struct value, count);
    for (unsigned i = 0; i < count; i++) {
        uint64_t at = (uint64_t)i * (left - 1) / (count - 1);
        bounds[i] = column->items[others[at]].value;
    }
    out->bounds = bounds;
    out->bound_count = count;
}

/* Pearson's, of the places in both orders: both are 0 .. n - 1. */
static void
find_correlation(const struct column_sample *column, struct column_stats *out)
{
    double n = column->count, products = 0, places = 0, squares = 0;
    if (column->count < 2) {
        return;
    }
    for (unsigned i = 0; i < column->count; i++) {
        double place = column->items[i].place;
        products += place * i;
        places += place;
        squares += place * place;
    }
    double sum = n * (n - 1) / 2, square_sum = n * (n - 1) * (2 * n - 1) / 6;
    double spread = (n * square_sum - sum * sum) * (n * squares - places * places);
    out->has_correlation = spread > 0;
    out->correlation = spread > 0 ? (n * products - sum * places) / sqrt(spread) : 0;
}

static void
summarise(const struct sample *sample, struct column_sample *column, double rows,
          struct arena *arena, struct column_stats *out)
{
    struct summary s = {.column = column, .rows = rows, .sampled = sample->row_count};
    unsigned there = column->count + column->wide_count;
    *out = (struct column_stats){.null_share = column->null_count / s.sampled,
                                 .width = there > 0 ? (int32_t)(column->width_sum / there) : 0};
    if (there == 0 || operator_func("=", column->type, column->type) == NULL) {
        return;
    }
    qsort_r(column->items, column->count, sizeof(column->items[0]), compare_items,
            (void *)column->type);
    s.common = arena_array(arena, struct run_of_equals, column->target);
    find_runs(&s);
    out->distinct = estimate_distinct(&s);
    unsigned kept = count_common(&s, out->distinct, out->null_share);
    struct value *common = arena_array(arena, struct value, MAX(kept, 1U));
    float *shares = arena_array(arena, float, MAX(kept, 1U));
    for (unsigned i = 0; i < kept; i++) {
        common[i] = column->items[s.common[i].first].value;
        shares[i] = (float)(s.common[i].count / s.sampled);
    }
    out->common_count = kept;
    out->common = common;
    out->common_shares = shares;
    find_bounds(&s, kept, arena, out);
    find_correlation(column, out);
}

/* An option of the column replaces the estimate, unless it is 0. */
static enum status
override_distinct(struct sql_context *cx, const struct table_def *table, unsigned attribute_no,
                  struct column_stats *stats)
{
    const char *wanted = stats->is_inherited ? "n_distinct_inherited" : "n_distinct";
    char **options;
    unsigned count;
    TRY(catalog_column_options(cx, table->id, attribute_no, &options, &count));
    for (unsigned i = 0; i < count; i++) {
        const char *name = strsep(&options[i], "=");
        double value = strtod(options[i], NULL);
        if (strcmp(name, wanted) == 0 && value != 0) {
            stats->distinct = MIN(value, (double)FLT_MAX);
        }
    }
    return STATUS_OK;
}

/* ---- all ---- */
static enum status
write_columns(struct sql_context *cx, const struct table_def *table, struct sample *sample)
{
    for (unsigned i = 0; i < table->column_count && sample->row_count > 0; i++) {
        struct column_stats stats;
        if (sample->columns[i].items != NULL) {
            summarise(sample, &sample->columns[i], (double)sample->seen, &sample->arena,
                      &stats);
            stats.is_inherited = sample->is_inherited;
            TRY(override_distinct(cx, table, i + 1, &stats));
            TRY(catalog_set_statistics(cx, table, i + 1, &stats));
            TRY(txn_check(cx->txn, cx->diag));
        }
    }
    return STATUS_OK;
}

static enum status
write_keys(struct sql_context *cx, const struct index_def *index, struct column_sample *keys,
           struct sample *sample)
{
    for (unsigned i = 0; i < index->storage.column_count; i++) {
        struct column_stats stats;
        if (index->storage.columns[i].column_no == COLUMN_COMPUTED &&
            index->statistics_targets[i] != 0) {
            summarise(sample, &keys[index_computed_no(index, i)], (double)sample->seen,
                      &sample->arena, &stats);
            TRY(catalog_set_index_statistics(cx, index, i + 1, &stats));
        }
    }
    return txn_check(cx->txn, cx->diag);
}

static enum status
write_indexes(struct sql_context *cx, const struct table_def *table, struct sample *sample)
{
    for (unsigned i = 0; sample->conditions != NULL && i < table->index_count; i++) {
        struct column_sample *keys = sample->conditions[i].keys;
        TRY(keys == NULL || sample->row_count == 0
                ? STATUS_OK
                : write_keys(cx, &table->indexes[i], keys, sample));
    }
    return STATUS_OK;
}

/* A high target makes the sample larger, as far as the statement's memory allows. */
static uint64_t
rows_to_take(const struct sql_context *cx, const struct sample *sample,
             const struct table_def *table)
{
    uint64_t rows = 0, row_bytes = 1;
    for (unsigned i = 0; sample->key_target > 0 && i < table->index_count; i++) {
        for (unsigned k = 0; k < table->indexes[i].storage.column_count; k++) {
            const int target = MAX(table->indexes[i].statistics_targets[k], 0);
            rows = MAX(rows, (uint64_t)target * ROWS_PER_TARGET);
        }
    }
    for (unsigned i = 0; i < table->column_count; i++) {
        const struct column_sample *column = &sample->columns[i];
        rows = MAX(rows, (uint64_t)column->target * ROWS_PER_TARGET);
        if (column->target > 0) {
            row_bytes += sizeof(struct sampled) +
                         (column->type->physical == PHYSICAL_BYTES ? WIDE_BYTES : 0);
        }
    }
    return MAX(MIN(rows, cx->memory_limit_bytes / row_bytes), (uint64_t)SAMPLE_ROWS_MIN);
}

static bool
is_sampled_index(const struct index_def *index, struct object_id only)
{
    return index->condition != NULL && (only.v == 0 || only.v == index->id.v);
}

/* The keys of a partial index say nothing about the other rows. */
static bool
has_sampled_keys(const struct index_def *index, const struct sample *sample)
{
    return sample->key_target > 0 && index->condition == NULL && index_computes_keys(index);
}

/* An index that queries cannot use may hold NULLs, or the results of a former function. */
static bool
has_true_keys(const struct sql_context *cx, const struct table_def *table,
              const struct index_def *index, struct index_exprs exprs)
{
    struct diag ignored;
    struct sql_context quiet = *cx;
    diag_clear(&ignored);
    quiet.diag = &ignored;
    return stored_index_staleness(&quiet, table, index, &exprs) == STALE_NOT &&
           exprs.omitted == NULL;
}

static struct column_sample *
new_key_samples(const struct index_def *index, struct sample *sample)
{
    struct column_sample *keys =
        arena_array(&sample->arena, struct column_sample, index->storage.column_count);
    for (unsigned i = 0; i < index->storage.column_count; i++) {
        const int target = index->statistics_targets[i];
        if (index->storage.columns[i].column_no == COLUMN_COMPUTED && target != 0) {
            keys[index_computed_no(index, i)] = (struct column_sample){
                .type = index->computed[i],
                .target = target < 0 ? sample->key_target : (unsigned)target,
                .items = arena_array(&sample->arena, struct sampled, sample->capacity)};
        }
    }
    return keys;
}

static enum status
open_conditions(struct sql_context *cx, const struct table_def *table, struct object_id only,
                struct sample *sample)
{
    if (sample->is_inherited || table->partitioning != NULL) {
        return STATUS_OK;
    }
    sample->conditions =
        arena_array(&sample->arena, struct condition_sample, table->index_count + 1);
    for (unsigned i = 0; i < table->index_count; i++) {
        const struct index_def *index = &table->indexes[i];
        struct condition_sample *condition = &sample->conditions[i];
        const struct slice code =
            is_sampled_index(index, only) || has_sampled_keys(index, sample)
                ? index_program_bytes(cx->txn, index->id)
                : (struct slice){0};
        if (code.size > 0) {
            TRY(sql_key_programs.open(code, &condition->program, cx->diag));
            TRY(stored_bind_index(cx, table, index, &condition->exprs));
            if (has_sampled_keys(index, sample) &&
                has_true_keys(cx, table, index, condition->exprs)) {
                condition->keys = new_key_samples(index, sample);
            }
        }
    }
    return STATUS_OK;
}

/* Returns the shares of struct sample_counts. */
static const double *
close_conditions(struct sql_context *cx, const struct table_def *table, struct sample *sample)
{
    double *shares = arena_array(cx->arena, double, table->index_count + 1);
    for (unsigned i = 0; sample->conditions != NULL && i < table->index_count; i++) {
        const struct condition_sample *condition = &sample->conditions[i];
        shares[i] = (double)condition->held_count / MAX(sample->row_count, 1U);
        sql_key_programs.close(condition->program);
    }
    return shares;
}

enum status
statistics_index_shares(struct sql_context *cx, const struct table_def *table,
                        struct object_id only, const double **shares_out)
{
    const uint64_t live_rows = table_size(cx->txn, table->id).live_rows;
    struct sample sample = {.capacity = UINT_MAX,
                            .table_rows = (double)live_rows,
                            .wanted_rows = CONDITION_SAMPLE_ROWS};
    bool is_needed = false;
    for (unsigned i = 0; i < table->index_count; i++) {
        is_needed |= is_sampled_index(&table->indexes[i], only);
    }
    *shares_out = NULL;
    if (!is_needed) {
        return STATUS_OK;
    }
    arena_init(&sample.arena);
    sample.columns = arena_array(&sample.arena, struct column_sample, table->column_count + 1);
    enum status status = open_conditions(cx, table, only, &sample);
    status = status == STATUS_OK ? take_rows(cx, table, table, &sample) : status;
    *shares_out = close_conditions(cx, table, &sample);
    arena_deinit(&sample.arena);
    return status;
}

enum status
statistics_collect(struct sql_context *cx, const struct partition_tree *tree,
                   const bool *wanted, unsigned default_target,
                   struct sample_counts *counts_out)
{
    const struct table_def *table = tree->tables[0];
    struct sample sample = {.is_inherited = table->partitioning != NULL || tree->count > 1,
                            .key_target = wanted == NULL ? default_target : 0,
                            .gives_way = cx->session->is_of_node};
    uint64_t live_rows = 0;
    for (unsigned i = 0; i < tree->count; i++) {
        live_rows += table_size(cx->txn, tree->tables[i]->id).live_rows;
    }
    arena_init(&sample.arena);
    sample.columns =
        arena_array(&sample.arena, struct column_sample, MAX(table->column_count, 1U));
    for (unsigned i = 0; i < table->column_count; i++) {
        sample.columns[i].type = table->columns[i].type;
        if (!table->columns[i].dropped && (wanted == NULL || wanted[i])) {
            int32_t target = table->columns[i].statistics_target;
            sample.columns[i].target = target < 0 ? default_target : (unsigned)target;
        }
    }
    uint64_t rows = rows_to_take(cx, &sample, table);
    sample.table_rows = (double)live_rows;
    sample.wanted_rows = (double)rows;
    sample.capacity = (unsigned)MIN(live_rows + 1024, rows);
    for (unsigned i = 0; i < table->column_count; i++) {
        if (sample.columns[i].target > 0) {
            sample.columns[i].items =
                arena_array(&sample.arena, struct sampled, sample.capacity);
        }
    }
    progress_begin(txn_waiter(cx->txn), PHASE_SAMPLING, live_rows);
    enum status status = open_conditions(cx, table, (struct object_id){0}, &sample);
    for (unsigned i = 0; status == STATUS_OK && i < tree->count; i++) {
        const struct sample_counts before = {.rows = sample.seen, .sampled = sample.row_count};
        status = take_rows(cx, table, tree->tables[i], &sample);
        counts_out[i] = (struct sample_counts){.rows = sample.seen - before.rows,
                                               .sampled = sample.row_count - before.sampled};
    }
    counts_out[0].index_shares = close_conditions(cx, table, &sample);
    if (status == STATUS_OK) {
        status = write_columns(cx, table, &sample);
    }
    status = status == STATUS_OK ? write_indexes(cx, table, &sample) : status;
    arena_deinit(&sample.arena);
    return status;
}
