/* row_set.c: the rows of a sub-query of IN, in a hash table or in a file (row_set.h).
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/row_set.h"

#define BLOCK_ROWS 128U   /* a look-up reads a whole block */
#define HASH_OF_NULL (-1) /* of a row that has a NULL: it sorts before all others */

void
row_set__init(struct row_set *set, struct execution *ex, const struct type *const *types,
              unsigned column_count)
{
    *set = (struct row_set){
        .ex = ex, .column_count = column_count, .by_hash = {.column = column_count}};
    set->types = arena_array(&ex->arena, const struct type *, column_count + 1);
    memcpy(set->types, types, column_count * sizeof(*types));
    set->types[column_count] = TYPE_INT8;
    rows__init(&set->rows, ex, set->types, column_count);
    row_sorter__init(&set->sorter, ex, set->types, column_count + 1, &set->by_hash, 1);
}

void
row_set__reset(struct row_set *set)
{
    rows__reset(&set->rows);
    row_hash__reset(&set->hash);
    row_sorter__reset(&set->sorter);
    run_reader__deinit(&set->reader);
    row_run__deinit(&set->run);
    arena_reset(&set->arena);
    set->is_spilled = false;
}

void
row_set__deinit(struct row_set *set)
{
    if (set->ex != NULL) {
        row_set__reset(set);
        rows__deinit(&set->rows);
        row_hash__deinit(&set->hash);
        row_sorter__deinit(&set->sorter);
        arena_deinit(&set->arena);
    }
}

static bool
key_has_null(const struct hashed_keys *keys, unsigned key_no)
{
    bool has_null = false;
    for (unsigned c = 0; c < keys->column_count; c++) {
        has_null |= vector_is_null(&keys->columns[c], key_no);
    }
    return has_null;
}

static bool
is_kept_null(const struct rows *rows, unsigned column, uint32_t number)
{
    return rows->columns[column].nulls != NULL && rows->columns[column].nulls[number];
}

/* The hash of a key as the file has it. */
static int64_t
file_hash(const struct hashed_keys *keys, unsigned key_no)
{
    return key_has_null(keys, key_no) ? HASH_OF_NULL : (int64_t)(keys->hashes[key_no] >> 1);
}

/* ---- adding ---- */

static enum status
add_to_sorter(struct row_set *set, const struct hashed_keys *keys, struct arena *arena)
{
    struct vector *columns = arena_array(arena, struct vector, set->column_count + 1);
    struct vector *hashes = &columns[set->column_count];
    memcpy(columns, keys->columns, set->column_count * sizeof(*columns));
    vector_init(hashes, TYPE_INT8, keys->row_count, arena);
    for (unsigned i = 0; i < keys->row_count; i++) {
        ((int64_t *)hashes->data)[i] = file_hash(keys, i);
    }
    return row_sorter__add(&set->sorter, columns, keys->row_count);
}

/* Moves the rows of the hash table to the sorter. */
static enum status
spill(struct row_set *set, struct arena *arena)
{
    struct vector *columns = arena_array(arena, struct vector, set->column_count);
    uint64_t hashes[BATCH_ROWS_MAX];
    set->is_spilled = true;
    row_hash__deinit(&set->hash);
    for (uint32_t first = 0; first < set->rows.count; first += BATCH_ROWS_MAX) {
        unsigned count = MIN(set->rows.count - first, (uint32_t)BATCH_ROWS_MAX);
        for (unsigned c = 0; c < set->column_count; c++) {
            rows__window(&set->rows, c, first, &columns[c]);
        }
        struct hashed_keys keys = hashed_keys__make(columns, set->column_count, count, hashes);
        arena_reset(&set->arena);
        TRY(add_to_sorter(set, &keys, &set->arena));
    }
    rows__reset(&set->rows);
    return STATUS_OK;
}

enum status
row_set__add(struct row_set *set, const struct hashed_keys *keys, struct arena *arena)
{
    if (set->is_spilled) {
        return add_to_sorter(set, keys, arena);
    }
    uint32_t numbers[BATCH_ROWS_MAX];
    TRY(row_hash__find_or_add(&set->hash, &set->rows, keys, numbers, NULL));
    /* While they are moved, the rows lie in the table and in the sorter. */
    return spill__is_due(set->ex, 2 * set->rows.accounted) ? spill(set, arena) : STATUS_OK;
}

/* Returns how many rows have a NULL; `numbers_out` may be NULL. */
static uint32_t
list_rows_with_null(const struct rows *rows, uint32_t *numbers_out)
{
    uint32_t count = 0;
    for (uint32_t number = 0; number < rows->count; number++) {
        bool has_null = false;
        for (unsigned c = 0; c < rows->column_count; c++) {
            has_null |= is_kept_null(rows, c, number);
        }
        if (has_null && numbers_out != NULL) {
            numbers_out[count] = number;
        }
        count += has_null;
    }
    return count;
}

static enum status
write_sorted(struct row_set *set)
{
    struct temp_file *file;
    TRY(row_sorter__finish(&set->sorter));
    TRY(spill__open_file(set->ex, &file));
    row_run__init(&set->run, set->ex, file, set->types, set->column_count + 1);
    temp_file_unref(file); /* the run uses it */
    set->run.block_rows_max = BLOCK_ROWS;
    for (;;) {
        unsigned count;
        arena_reset(&set->arena);
        struct vector *columns = arena_array(&set->arena, struct vector, set->column_count + 1);
        TRY(txn_check(set->ex->cx->txn, set->ex->cx->diag));
        TRY(row_sorter__next(&set->sorter, columns, &count, &set->arena));
        if (count == 0) {
            row_sorter__reset(&set->sorter);
            return row_run__finish(&set->run);
        }
        TRY(row_run__add(&set->run, columns, count));
    }
}

/* The hashes of the block in hand. */
static const int64_t *
block_hashes(const struct row_set *set)
{
    return (const int64_t *)(const void *)set->reader.rows.columns[set->column_count].data;
}

static enum status
load_block(struct row_set *set, uint32_t block_no)
{
    if (set->reader.rows.count > 0 && set->reader.next_block == block_no + 1) {
        return STATUS_OK;
    }
    TRY(txn_check(set->ex->cx->txn, set->ex->cx->diag));
    return run_reader__load(&set->reader, block_no);
}

enum status
row_set__finish(struct row_set *set)
{
    if (!set->is_spilled) {
        set->with_null_count = list_rows_with_null(&set->rows, NULL);
        if (set->with_null_count > 0) {
            set->with_null = arena_array(&set->arena, uint32_t, set->with_null_count);
            list_rows_with_null(&set->rows, set->with_null);
        }
        return STATUS_OK;
    }
    TRY(write_sorted(set));
    run_reader__init(&set->reader, &set->run);
    set->last_hashes = arena_array(&set->arena, int64_t, set->run.block_count);
    set->null_block_count = 0;
    for (uint32_t block_no = 0; block_no < set->run.block_count; block_no++) {
        TRY(load_block(set, block_no));
        set->last_hashes[block_no] = block_hashes(set)[set->reader.rows.count - 1];
        set->null_block_count += block_hashes(set)[0] == HASH_OF_NULL;
    }
    return STATUS_OK;
}

/* ---- asking ---- */

/* Is one of `count` rows equal to the key wherever neither is NULL? `numbers` NULL: the first
 * rows. */
static bool
may_equal_some(const struct rows *rows, const uint32_t *numbers, uint32_t count,
               const struct hashed_keys *keys, unsigned key_no)
{
    bool fits = false;
    for (uint32_t i = 0; i < count && !fits && !waiter_work(1); i++) {
        uint32_t number = numbers == NULL ? i : numbers[i];
        fits = true;
        for (unsigned c = 0; fits && c < keys->column_count; c++) {
            const struct vector *field = &keys->columns[c];
            fits = vector_is_null(field, key_no) || is_kept_null(rows, c, number) ||
                   rows__equal(rows, number, c, field, 1, key_no);
        }
    }
    return fits;
}

static enum status
ask_memory(const struct row_set *set, const struct hashed_keys *keys, struct value *answers_out)
{
    const struct rows *rows = &set->rows;
    uint32_t numbers[BATCH_ROWS_MAX];
    TRY(row_hash__find(&set->hash, rows, keys, numbers));
    for (unsigned i = 0; i < keys->row_count; i++) {
        struct value *answer = &answers_out[i];
        *answer = (struct value){.b = false};
        if (key_has_null(keys, i)) {
            answer->is_null = may_equal_some(rows, NULL, rows->count, keys, i);
        } else if (numbers[i] == ROW_NONE) {
            answer->is_null =
                may_equal_some(rows, set->with_null, set->with_null_count, keys, i);
        } else {
            answer->b = true;
        }
    }
    return STATUS_OK;
}

/* The first place in ascending `hashes` that has `hash` or more; else `count`. */
static uint32_t
first_not_below(const int64_t *hashes, uint32_t count, int64_t hash)
{
    uint32_t low = 0, high = count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (hashes[middle] < hash) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* Rows with the hash of the key may go on in the next block. */
static enum status
find_in_file(struct row_set *set, const struct hashed_keys *keys, unsigned key_no,
             bool *found_out)
{
    const struct rows *rows = &set->reader.rows;
    int64_t hash = file_hash(keys, key_no);
    uint32_t block_no = first_not_below(set->last_hashes, set->run.block_count, hash);
    bool goes_on = hash != HASH_OF_NULL;
    *found_out = false;
    for (; goes_on && block_no < set->run.block_count; block_no++) {
        TRY(load_block(set, block_no));
        const int64_t *hashes = block_hashes(set);
        for (uint32_t at = first_not_below(hashes, rows->count, hash);
             !*found_out && at < rows->count && hashes[at] == hash; at++) {
            *found_out = rows__equal(rows, at, 0, keys->columns, keys->column_count, key_no);
        }
        goes_on = !*found_out && set->last_hashes[block_no] == hash;
    }
    return STATUS_OK;
}

/* Makes NULL of the answers that are false only because of NULLs. A key with a NULL is compared
 * with all rows, any other key with the rows that have one. Each block is read once. */
static enum status
find_unknown_in_file(struct row_set *set, const struct hashed_keys *keys, struct value *answers)
{
    const struct rows *rows = &set->reader.rows;
    uint16_t open[BATCH_ROWS_MAX];
    unsigned open_count = 0;
    for (unsigned i = 0; i < keys->row_count; i++) {
        open[open_count] = (uint16_t)i;
        open_count += !answers[i].b;
    }
    for (uint32_t block_no = 0; open_count > 0 && block_no < set->run.block_count; block_no++) {
        unsigned kept = 0;
        TRY(load_block(set, block_no));
        for (unsigned i = 0; i < open_count; i++) {
            unsigned key_no = open[i];
            if (block_no < set->null_block_count || key_has_null(keys, key_no)) {
                answers[key_no].is_null = may_equal_some(rows, NULL, rows->count, keys, key_no);
                open[kept] = (uint16_t)key_no;
                kept += !answers[key_no].is_null;
            }
        }
        open_count = kept;
    }
    return STATUS_OK;
}

static enum status
ask_file(struct row_set *set, const struct hashed_keys *keys, struct value *answers_out)
{
    for (unsigned i = 0; i < keys->row_count; i++) {
        bool found;
        TRY(find_in_file(set, keys, i, &found));
        answers_out[i] = (struct value){.b = found};
    }
    return find_unknown_in_file(set, keys, answers_out);
}

enum status
row_set__contains(struct row_set *set, const struct hashed_keys *keys,
                  struct value *answers_out)
{
    TRY(set->is_spilled ? ask_file(set, keys, answers_out)
                        : ask_memory(set, keys, answers_out));
    return waiter_report_work(set->ex->cx->diag);
}
