/* row_hash.c: a chained hash table over kept rows.
 *
 * A batch is looked up in passes: the heads of all chains, then the first row of each chain
 * with the same hash, then the keys column by column. No load of a pass waits for another one,
 * so the cache misses of a large table overlap. Whether a key is found is a matter of chance,
 * so the passes have no branch for that: each lists the keys that the next one has to look at.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/prefetch.h"
#include "sql/exec/exec_internal.h"

#define CAPACITY_MIN 16U

void
row_hash__reset(struct row_hash *hash)
{
    hash->count = 0;
    if (hash->capacity > BATCH_ROWS_MAX) { /* as rows__reset(): it would count as memory used */
        row_hash__deinit(hash);
    } else if (hash->head_count > 0) {
        memset(hash->heads, 0xff, sizeof(*hash->heads) * hash->head_count);
    }
}

void
row_hash__deinit(struct row_hash *hash)
{
    memory_free(hash->heads);
    memory_free(hash->next);
    memory_free(hash->hashes);
    *hash = (struct row_hash){0};
}

static void
link_row(struct row_hash *hash, uint32_t number)
{
    uint32_t *head = &hash->heads[hash->hashes[number] & (hash->head_count - 1)];
    hash->next[number] = *head;
    *head = number;
}

static bool
grow_hash(struct row_hash *hash)
{
    uint32_t capacity = MAX(hash->capacity * 2, CAPACITY_MIN);
    uint32_t head_count = capacity * 2; /* a power of two */
    uint32_t *next = memory_resize(hash->next, sizeof(*next) * capacity);
    hash->next = next != NULL ? next : hash->next;
    uint64_t *hashes = memory_resize(hash->hashes, sizeof(*hashes) * capacity);
    hash->hashes = hashes != NULL ? hashes : hash->hashes;
    uint32_t *heads = memory_resize(hash->heads, sizeof(*heads) * head_count);
    hash->heads = heads != NULL ? heads : hash->heads;
    if (next == NULL || hashes == NULL || heads == NULL) {
        return false;
    }
    hash->capacity = capacity;
    hash->head_count = head_count;
    memset(hash->heads, 0xff, sizeof(*hash->heads) * hash->head_count);
    for (uint32_t i = 0; i < hash->count; i++) {
        link_row(hash, i);
    }
    return true;
}

bool
row_hash__add(struct row_hash *hash, uint64_t value)
{
    if (hash->count == hash->capacity && !grow_hash(hash)) {
        return false;
    }
    hash->hashes[hash->count] = value;
    link_row(hash, hash->count++);
    return true;
}

void
row_hash__put_oldest_first(struct row_hash *hash)
{
    for (uint32_t i = 0; i < hash->count; i++) {
        hash->heads[hash->hashes[i] & (hash->head_count - 1)] = ROW_NONE;
    }
    for (uint32_t i = hash->count; i > 0; i--) {
        link_row(hash, i - 1);
    }
}

/* ---- finding ---- */

struct hashed_keys
hashed_keys__make(const struct vector *columns, unsigned column_count, unsigned row_count,
                  uint64_t *hashes)
{
    vector__hash_all(columns, column_count, row_count, hashes);
    return (struct hashed_keys){.columns = columns,
                                .column_count = column_count,
                                .row_count = row_count,
                                .hashes = hashes};
}

static uint32_t
head_of(const struct row_hash *hash, uint64_t value)
{
    return hash->head_count == 0 ? ROW_NONE : hash->heads[value & (hash->head_count - 1)];
}

/* The first row with that hash, from row `number` on along its chain. */
static uint32_t
skip_to_hash(const struct row_hash *hash, uint32_t number, uint64_t value)
{
    while (number != ROW_NONE && hash->hashes[number] != value) {
        number = hash->next[number];
    }
    return number;
}

uint32_t
row_hash__first_alike(const struct row_hash *hash, uint64_t value)
{
    return skip_to_hash(hash, head_of(hash, value), value);
}

uint32_t
row_hash__next_alike(const struct row_hash *hash, uint32_t number)
{
    return skip_to_hash(hash, hash->next[number], hash->hashes[number]);
}

/* The first row with that key, in the same way. */
static uint32_t
skip_to_key(const struct row_hash *hash, const struct rows *rows,
            const struct hashed_keys *keys, unsigned key_no, uint32_t number)
{
    for (;; number = hash->next[number]) {
        number = skip_to_hash(hash, number, keys->hashes[key_no]);
        if (number == ROW_NONE || rows__equal(rows, number, keys->first_column, keys->columns,
                                              keys->column_count, key_no)) {
            return number;
        }
    }
}

/* Some keys of a batch, by their numbers. */
struct key_numbers {
    unsigned count;
    uint16_t items[BATCH_ROWS_MAX];
};

static inline bool
all_bytes_equal(const uint8_t *kept, const uint32_t *numbers, const uint8_t *keys,
                const struct key_numbers *found, size_t size)
{
    bool equal = true;
    for (unsigned k = 0; k < found->count; k++) {
        const size_t i = found->items[k];
        equal &= memcmp(kept + numbers[i] * size, keys + i * size, size) == 0;
    }
    return equal;
}

/* Do all rows that were found by their hash agree with their keys in this column? */
static bool
column_agrees(const struct rows *rows, const struct hashed_keys *keys, unsigned column_no,
              const uint32_t *numbers, const struct key_numbers *found)
{
    const struct rows_column *kept = &rows->columns[keys->first_column + column_no];
    const struct vector *key = &keys->columns[column_no];
    bool is_plain = kept->nulls == NULL && key->nulls == NULL && !key->is_constant &&
                    type_compares_bytes(kept->type);
    if (is_plain && kept->size == 4) {
        return all_bytes_equal(kept->data, numbers, key->data, found, 4);
    }
    if (is_plain && kept->size == 8) {
        return all_bytes_equal(kept->data, numbers, key->data, found, 8);
    }
    const struct slice *slices = (const void *)kept->data;
    for (unsigned k = 0; kept->is_bytes && rows->count > BATCH_ROWS_MAX && k < found->count;
         k++) {
        prefetch_line(slices[numbers[found->items[k]]].data);
    }
    for (unsigned k = 0; k < found->count; k++) {
        const unsigned i = found->items[k];
        if (!rows__equal(rows, numbers[i], keys->first_column + column_no, key, 1, i)) {
            return false;
        }
    }
    return true;
}

/* skip_to_hash() for all keys, from the heads of their chains on. */
static void
find_hashes(const struct row_hash *hash, const struct hashed_keys *keys, uint32_t *numbers_out,
            struct key_numbers *found_out)
{
    const uint64_t *wanted = keys->hashes, *hashes = hash->hashes;
    const uint32_t *next = hash->next;
    uint16_t open[BATCH_ROWS_MAX];
    unsigned open_count = 0, found_count = 0;
    for (unsigned i = 0, count = keys->row_count; i < count; i++) {
        const uint32_t number = numbers_out[i] = head_of(hash, wanted[i]);
        open[open_count] = (uint16_t)i;
        open_count += number != ROW_NONE;
    }
    while (open_count > 0) {
        const unsigned count = open_count;
        open_count = 0;
        for (unsigned k = 0; hash->count > BATCH_ROWS_MAX && k < count; k++) {
            prefetch_line(&hashes[numbers_out[open[k]]]);
            prefetch_line(&next[numbers_out[open[k]]]);
        }
        for (unsigned k = 0; k < count; k++) {
            const uint16_t i = open[k];
            const uint32_t number = numbers_out[i], later = next[number];
            const uint32_t is_found = hashes[number] == wanted[i];
            numbers_out[i] = later ^ ((later ^ number) & -is_found);
            found_out->items[found_count] = open[open_count] = i;
            found_count += is_found;
            open_count += (is_found ^ 1) & (later != ROW_NONE);
        }
    }
    found_out->count = found_count;
}

enum status
row_hash__find(const struct row_hash *hash, const struct rows *rows,
               const struct hashed_keys *keys, uint32_t *numbers_out)
{
    struct key_numbers found;
    ASSERT(keys->row_count <= BATCH_ROWS_MAX);
    find_hashes(hash, keys, numbers_out, &found);
    bool agree = true;
    for (unsigned c = 0; agree && c < keys->column_count; c++) {
        agree = column_agrees(rows, keys, c, numbers_out, &found);
    }
    for (unsigned i = 0; !agree && i < keys->row_count;
         i++) { /* different keys with one hash */
        numbers_out[i] = skip_to_key(hash, rows, keys, i, numbers_out[i]);
    }
    return waiter_report_work(rows->ex->cx->diag);
}

uint32_t
row_hash__find_next(const struct row_hash *hash, const struct rows *rows,
                    const struct hashed_keys *keys, unsigned key_no, uint32_t number)
{
    return skip_to_key(hash, rows, keys, key_no, hash->next[number]);
}

enum status
row_hash__find_or_add(struct row_hash *hash, struct rows *rows, const struct hashed_keys *keys,
                      uint32_t *numbers_out, uint16_t *added_out)
{
    rows->hash = hash;
    TRY(row_hash__find(hash, rows, keys, numbers_out));
    for (unsigned i = 0; i < keys->row_count; i++) {
        if (numbers_out[i] == ROW_NONE) { /* an earlier key of the batch may have added it */
            numbers_out[i] = skip_to_key(hash, rows, keys, i, head_of(hash, keys->hashes[i]));
        }
        if (numbers_out[i] != ROW_NONE) {
            continue;
        }
        numbers_out[i] = rows->count;
        TRY(rows__append_row(rows, keys->columns, i));
        if (!row_hash__add(hash, keys->hashes[i])) {
            return sql_out_of_memory(rows->ex->cx);
        }
        if (added_out != NULL) {
            *added_out++ = (uint16_t)i;
        }
    }
    return waiter_report_work(rows->ex->cx->diag);
}
