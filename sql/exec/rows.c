/* rows.c: rows kept in memory, by column. The query's memory is counted here
 * (53200 beyond it).
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/prefetch.h"
#include "sql/exec/exec_internal.h"

#include <stdlib.h>

#define ROWS_CAPACITY_MIN 16U

static void
init(struct rows *rows, struct execution *ex, const struct type *const *types,
     unsigned column_count, struct rows_column *columns)
{
    *rows = (struct rows){.ex = ex, .column_count = column_count, .columns = columns};
    for (unsigned i = 0; i < column_count; i++) {
        rows->columns[i].type = types[i];
        rows->columns[i].order = types[i]->order;
        rows->columns[i].size = physical_size(types[i]->physical);
        rows->columns[i].is_bytes = types[i]->physical == PHYSICAL_BYTES;
    }
    arena_init(&rows->bytes);
}

void
rows__init(struct rows *rows, struct execution *ex, const struct type *const *types,
           unsigned column_count)
{
    init(rows, ex, types, column_count,
         arena_array(&ex->arena, struct rows_column, MAX(column_count, 1U)));
}

void
rows__init_own(struct rows *rows, struct execution *ex, const struct type *const *types,
               unsigned column_count)
{
    struct rows_column *columns =
        memory_zalloc_anyway(MAX(column_count, 1U) * sizeof(*columns));
    ASSERT(columns != NULL);
    init(rows, ex, types, column_count, columns);
}

void
rows__init_view(struct rows *rows, const struct rows *like)
{
    struct rows_column *columns =
        memory_zalloc_anyway(MAX(like->column_count, 1U) * sizeof(*columns));
    ASSERT(columns != NULL);
    *rows =
        (struct rows){.ex = like->ex, .column_count = like->column_count, .columns = columns};
    for (unsigned i = 0; i < like->column_count; i++) {
        columns[i] = like->columns[i];
        columns[i].data = NULL;
        columns[i].nulls = NULL;
    }
}

static void
account(struct rows *rows, size_t bytes)
{
    rows->ex->memory_used += bytes;
    rows->ex->memory_used -= rows->accounted;
    rows->accounted = bytes;
}

static void
free_columns(struct rows *rows)
{
    for (unsigned i = 0; i < rows->column_count; i++) {
        memory_free(rows->columns[i].data);
        memory_free(rows->columns[i].nulls);
        rows->columns[i].data = NULL;
        rows->columns[i].nulls = NULL;
    }
    rows->capacity = 0;
}

void
rows__reset(struct rows *rows)
{
    rows->count = 0;
    arena_reset(&rows->bytes);
    if (rows->capacity > BATCH_ROWS_MAX) {
        free_columns(rows);
    }
    for (unsigned i = 0; i < rows->column_count; i++) {
        memory_free(rows->columns[i].nulls);
        rows->columns[i].nulls = NULL;
    }
    account(rows, 0);
}

void
rows__deinit(struct rows *rows)
{
    if (rows->ex == NULL) {
        return;
    }
    free_columns(rows);
    arena_deinit(&rows->bytes);
    account(rows, 0);
    rows->count = 0;
}

void
rows__deinit_own(struct rows *rows)
{
    rows__deinit(rows);
    memory_free(rows->columns);
    *rows = (struct rows){0};
}

static enum status
grow(struct rows *rows, uint32_t needed)
{
    if (needed > UINT32_MAX / 2) {
        return sql_out_of_memory(rows->ex->cx);
    }
    uint32_t capacity = MAX(rows->capacity, ROWS_CAPACITY_MIN);
    while (capacity < needed) {
        capacity *= 2;
    }
    for (unsigned i = 0; i < rows->column_count; i++) {
        struct rows_column *column = &rows->columns[i];
        void *data = memory_resize(column->data, (size_t)capacity * column->size);
        if (data == NULL) {
            return sql_out_of_memory(rows->ex->cx);
        }
        column->data = data;
        if (column->nulls == NULL) {
            continue;
        }
        void *nulls = memory_resize(column->nulls, capacity);
        if (nulls == NULL) {
            return sql_out_of_memory(rows->ex->cx);
        }
        column->nulls = nulls;
        memset(column->nulls + rows->capacity, 0, capacity - rows->capacity);
    }
    rows->capacity = capacity;
    return STATUS_OK;
}

static enum status
check_memory(struct rows *rows)
{
    size_t bytes = rows->bytes.used_bytes;
    for (unsigned i = 0; i < rows->column_count; i++) {
        const struct rows_column *column = &rows->columns[i];
        bytes += (size_t)rows->capacity * (column->size + (column->nulls != NULL ? 1U : 0U));
    }
    if (rows->hash != NULL) {
        bytes += (sizeof(*rows->hash->next) + sizeof(*rows->hash->hashes)) *
                     (size_t)rows->hash->capacity +
                 sizeof(*rows->hash->heads) * (size_t)rows->hash->head_count;
    }
    account(rows, bytes);
    uint64_t limit = rows->ex->cx->memory_limit_bytes;
    return limit != 0 && rows->ex->memory_used > limit ? sql_out_of_memory(rows->ex->cx)
                                                       : STATUS_OK;
}

/* false, as all below: no memory, or the statement is cancelled. */
static bool
mark_null(struct rows *rows, struct rows_column *column, uint32_t at)
{
    if (column->nulls == NULL) {
        column->nulls = memory_zalloc(rows->capacity);
        if (column->nulls == NULL) {
            return false;
        }
    }
    column->nulls[at] = true;
    memset(column->data + (size_t)at * column->size, 0, column->size);
    return true;
}

static inline bool
store_bytes(struct rows *rows, struct slice bytes, struct slice *out)
{
    *out = slice_make("", 0);
    if (bytes.size > 0) {
        size_t size = bytes.size & ~SLICE_LATE;
        uint8_t *copy = waiter_pass(size) ? NULL : arena_try_alloc(&rows->bytes, size);
        if (copy == NULL) {
            return false;
        }
        memcpy(copy, bytes.data, size);
        *out = slice_make(copy, bytes.size);
    }
    return true;
}

static inline bool
store_value(struct rows *rows, struct rows_column *column, const struct vector *vector,
            unsigned row, uint32_t at)
{
    if (vector_is_null(vector, row)) {
        return mark_null(rows, column, at);
    }
    if (column->nulls != NULL) {
        column->nulls[at] = false;
    }
    unsigned from = vector->is_constant ? 0 : row;
    if (column->is_bytes) {
        return store_bytes(rows, ((const struct slice *)vector->data)[from],
                           (struct slice *)(void *)column->data + at);
    }
    const uint8_t *data = (const uint8_t *)vector->data + (size_t)from * column->size;
    memcpy(column->data + (size_t)at * column->size, data, column->size);
    return true;
}

static enum status
report_not_stored(const struct rows *rows)
{
    TRY(waiter_report_work(rows->ex->cx->diag));
    return sql_out_of_memory(rows->ex->cx);
}

enum status
rows__append(struct rows *rows, const struct vector *vectors, unsigned count)
{
    rows->bytes.budget_bytes = rows->ex->cx->memory_limit_bytes; /* a batch may be too much */
    if (rows->count + count > rows->capacity) {
        TRY(grow(rows, rows->count + count));
    }
    for (unsigned c = 0; c < rows->column_count; c++) {
        struct rows_column *column = &rows->columns[c];
        const struct vector *vector = &vectors[c];
        if (!column->is_bytes && !vector->is_constant && vector->nulls == NULL) {
            memcpy(column->data + (size_t)rows->count * column->size, vector->data,
                   (size_t)count * column->size);
            if (column->nulls != NULL) {
                memset(column->nulls + rows->count, 0, count);
            }
            continue;
        }
        for (unsigned i = 0; i < count; i++) {
            if (!store_value(rows, column, vector, i, rows->count + i)) {
                return report_not_stored(rows);
            }
        }
    }
    rows->count += count;
    return check_memory(rows);
}

enum status
rows__append_row(struct rows *rows, const struct vector *vectors, unsigned row)
{
    rows->bytes.budget_bytes = rows->ex->cx->memory_limit_bytes;
    bool grows = rows->count == rows->capacity;
    if (grows) {
        TRY(grow(rows, rows->count + 1));
    }
    for (unsigned c = 0; c < rows->column_count; c++) {
        if (!store_value(rows, &rows->columns[c], &vectors[c], row, rows->count)) {
            return report_not_stored(rows);
        }
    }
    rows->count++;
    return grows || rows->count % 256 == 0 ? check_memory(rows) : STATUS_OK;
}

void
rows__value(const struct rows *rows, unsigned column_no, uint32_t number,
            struct value *value_out)
{
    const struct rows_column *column = &rows->columns[column_no];
    if (column->nulls != NULL && column->nulls[number]) {
        *value_out = (struct value){.is_null = true};
        return;
    }
    const struct vector stored = {.type = column->type, .data = column->data};
    vector_get(&stored, number, value_out);
}

#define GATHER_LOOP(ctype)                                                                     \
    do {                                                                                       \
        ctype *to = out->data;                                                                 \
        const ctype *from = (const ctype *)(const void *)column->data;                         \
        for (unsigned i = 0; i < count; i++) {                                                 \
            if (LIKELY(numbers[i] != ROW_NONE)) {                                              \
                to[i] = from[numbers[i]];                                                      \
            }                                                                                  \
        }                                                                                      \
    } while (0)

struct wide {
    uint64_t word[2];
};

void
rows__gather(const struct rows *rows, unsigned column_no, const uint32_t *numbers,
             unsigned count, struct vector *out, struct arena *arena)
{
    const struct rows_column *column = &rows->columns[column_no];
    vector_init(out, column->type, count, arena);
    switch (column->size) {
    case 1:
        GATHER_LOOP(uint8_t);
        break;
    case 2:
        GATHER_LOOP(uint16_t);
        break;
    case 4:
        GATHER_LOOP(uint32_t);
        break;
    case 8:
        GATHER_LOOP(uint64_t);
        break;
    default:
        GATHER_LOOP(struct wide);
        break;
    }
    for (unsigned i = 0; i < count; i++) {
        if (numbers[i] == ROW_NONE) {
            vector__set_any(out, i, &(struct value){.is_null = true}, count, arena);
        } else if (column->nulls != NULL && column->nulls[numbers[i]]) {
            vector_nulls(out, count, arena)[i] = true;
        }
    }
    /* The bytes of many rows lie scattered, and their reader would wait for each in turn. */
    for (unsigned i = 0; column->is_bytes && rows->count > BATCH_ROWS_MAX && i < count; i++) {
        prefetch_line(((const struct slice *)out->data)[i].data);
    }
}

void
rows__window(const struct rows *rows, unsigned column_no, uint32_t first, struct vector *out)
{
    const struct rows_column *column = &rows->columns[column_no];
    *out = (struct vector){
        .type = column->type,
        .nulls = column->nulls == NULL ? NULL : column->nulls + first,
        .data = column->data + (size_t)first * column->size,
    };
}

static bool
column_equal(const struct rows_column *column, uint32_t number, const struct vector *vector,
             unsigned row)
{
    bool a_null = column->nulls != NULL && column->nulls[number];
    bool b_null = vector_is_null(vector, row);
    if (a_null || b_null) {
        return a_null && b_null;
    }
    const uint8_t *a = column->data + (size_t)number * column->size;
    if (column->is_bytes) { /* the same bytes are an equal value of any type */
        const struct value x = {.bytes = *(const struct slice *)(const void *)a};
        const struct value y = {.bytes = VECTOR_AT(vector, struct slice, row)};
        return waiter_pass(y.bytes.size) || slice_equal(x.bytes, y.bytes) ||
               (!type_compares_bytes(column->type) &&
                (waiter_pass(x.bytes.size) || value_compare(column->type, &x, &y) == 0));
    }
    if (!type_compares_bytes(column->type)) {
        struct vector stored = {.type = column->type, .data = column->data};
        struct value x, y;
        vector_get(&stored, number, &x);
        vector_get(vector, row, &y);
        return value_compare(column->type, &x, &y) == 0;
    }
    unsigned from = vector->is_constant ? 0 : row;
    const uint8_t *b = (const uint8_t *)vector->data + (size_t)from * column->size;
    return column->size == 8   ? memcmp(a, b, 8) == 0
           : column->size == 4 ? memcmp(a, b, 4) == 0
                               : memcmp(a, b, column->size) == 0;
}

bool
rows__equal(const struct rows *rows, uint32_t number, unsigned first_column,
            const struct vector *vectors, unsigned vector_count, unsigned row)
{
    for (unsigned i = 0; i < vector_count; i++) {
        if (!column_equal(&rows->columns[first_column + i], number, &vectors[i], row)) {
            return false;
        }
    }
    return true;
}

#define COMPARE(ctype)                                                                         \
    do {                                                                                       \
        const ctype *x_data = (const ctype *)(const void *)x->data;                            \
        const ctype *y_data = (const ctype *)(const void *)y->data;                            \
        return x_data[a] < y_data[b] ? -1 : x_data[a] > y_data[b];                             \
    } while (0)

int
rows__compare_columns(const struct rows_column *x, uint32_t a, const struct rows_column *y,
                      uint32_t b)
{
    if (x->is_bytes) { /* only counted here: a sort looks after each comparison */
        (void)waiter_pass(((const struct slice *)(const void *)x->data)[a].size);
    }
    switch (x->order) {
    case ORDER_I16:
        COMPARE(int16_t);
    case ORDER_I32:
        COMPARE(int32_t);
    case ORDER_I64:
        COMPARE(int64_t);
    case ORDER_BYTES:
        return slice_compare(((const struct slice *)(const void *)x->data)[a],
                             ((const struct slice *)(const void *)y->data)[b]);
    case ORDER_PADDED:
        if (slice_equal(((const struct slice *)(const void *)x->data)[a],
                        ((const struct slice *)(const void *)y->data)[b])) {
            return 0; /* spares looking for trailing spaces */
        }
        break;
    default:
        break;
    }
    struct vector x_stored = {.type = x->type, .data = x->data};
    struct vector y_stored = {.type = y->type, .data = y->data};
    struct value x_value, y_value;
    vector_get(&x_stored, a, &x_value);
    vector_get(&y_stored, b, &y_value);
    return value_compare(x->type, &x_value, &y_value);
}
