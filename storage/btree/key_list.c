/* key_list.c: see key_list.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/btree/key_list.h"
#include "base/memory.h"
#include "base/prefetch.h"

#include <stdlib.h>

#define ENTRY_HEAD_BYTES 12
#define HAS_NULL (UINT32_C(1) << 31)
#define PREFETCH_AHEAD 16U

struct btree_entry
key_stored_read(const uint8_t *stored, bool *has_null_out)
{
    uint32_t size = get_u32(stored + 8);
    *has_null_out = (size & HAS_NULL) != 0;
    struct slice key = slice_make(stored + ENTRY_HEAD_BYTES, size & ~HAS_NULL);
    return (struct btree_entry){.key = key, .row = {get_u64(stored)}};
}

size_t
key_stored_size(struct slice bytes)
{
    if (bytes.size < ENTRY_HEAD_BYTES) {
        return 0;
    }
    size_t size = ENTRY_HEAD_BYTES + (get_u32(bytes.data + 8) & ~HAS_NULL);
    return size <= bytes.size ? size : 0;
}

struct slice
key_list_stored(const struct key_list *list, size_t i)
{
    const uint8_t *at = list->bytes.data + list->items[i].payload;
    return slice_make(at, ENTRY_HEAD_BYTES + (get_u32(at + 8) & ~HAS_NULL));
}

struct btree_entry
key_list_entry(const struct key_list *list, size_t i, bool *has_null_out)
{
    return key_stored_read(list->bytes.data + list->items[i].payload, has_null_out);
}

void
key_list_prefetch(const struct key_list *list, size_t i)
{
    if (list->unordered && i + PREFETCH_AHEAD < list->count) {
        prefetch_line(list->bytes.data + list->items[i + PREFETCH_AHEAD].payload);
    }
}

/* How many bytes all keys begin with, once `key` is one of them. */
static size_t
common_size_with(const struct key_list *list, struct slice key)
{
    if (list->count == 0) {
        return key.size;
    }
    const uint8_t *first = list->bytes.data + ENTRY_HEAD_BYTES;
    size_t same = 0, most = MIN(list->common_size, key.size);
    while (same < most && first[same] == key.data[same]) {
        same++;
    }
    return same;
}

void
key_list_add(struct key_list *list, struct btree_entry entry, bool has_null)
{
    bool ignored;
    if (list->count == list->capacity) {
        list->capacity = MAX((size_t)1024, list->capacity * 2);
        list->items =
            memory_resize_anyway(list->items, list->capacity * sizeof(list->items[0]));
        ASSERT(list->items != NULL);
    }
    if (!list->unordered && list->count > 0) {
        struct btree_entry last = key_list_entry(list, list->count - 1, &ignored);
        list->unordered = btree_compare(last, entry) > 0;
    }
    list->common_size = common_size_with(list, entry.key);
    list->items[list->count++] = (struct sort_item){.payload = list->bytes.size};
    list->longest_key = MAX(list->longest_key, entry.key.size);
    buf_u64(&list->bytes, entry.row.v);
    buf_u32(&list->bytes, (uint32_t)entry.key.size | (has_null ? HAS_NULL : 0));
    buf_append(&list->bytes, entry.key.data, entry.key.size);
}

void
key_list_add_terms(struct key_list *list, const struct term_set *terms, struct row_id row)
{
    for (size_t i = 0; i < terms->count; i++) {
        key_list_add(list, (struct btree_entry){.key = term_set_key(terms, i), .row = row},
                     false);
    }
}

/* ---- sorting ---- */

static int
compare_items(const void *a, const void *b, void *bytes)
{
    bool ignored;
    const uint8_t *stored = bytes;
    return btree_compare(
        key_stored_read(stored + ((const struct sort_item *)a)->payload, &ignored),
        key_stored_read(stored + ((const struct sort_item *)b)->payload, &ignored));
}

/* By the eight bytes behind the common beginning. */
static void
sort_by_words(struct key_list *list)
{
    bool ignored;
    for (size_t i = 0; i < list->count; i++) {
        list->items[i].word =
            word_of_bytes(key_list_entry(list, i, &ignored).key, list->common_size);
    }
    struct sort_item *spare = memory_alloc_anyway(list->count * sizeof(*spare));
    ASSERT(spare != NULL);
    word_sort(list->items, spare, list->count, NULL);
    memory_free(spare);
}

static bool
is_ordered(const struct key_list *list, size_t from, size_t to)
{
    for (size_t i = from + 1; i < to; i++) {
        if (compare_items(&list->items[i - 1], &list->items[i], list->bytes.data) > 0) {
            return false;
        }
    }
    return true;
}

static void
sort_range(struct key_list *list, size_t from, size_t to)
{
    if (!is_ordered(list, from, to)) { /* equal keys came with rising rows mostly */
        qsort_r(list->items + from, to - from, sizeof(list->items[0]), compare_items,
                list->bytes.data);
    }
}

void
key_list_sort(struct key_list *list)
{
    if (!list->unordered) {
        return;
    }
    sort_by_words(list);
    for (size_t from = 0, to; from < list->count; from = to) {
        to = from + word_sort_ties(list->items + from, list->count - from);
        if (to - from > 1) {
            sort_range(list, from, to);
        }
    }
}

size_t
key_list_bytes(const struct key_list *list)
{
    return list->bytes.size + 2 * list->count * sizeof(list->items[0]);
}

void
key_list_clear(struct key_list *list)
{
    buf_clear(&list->bytes);
    list->count = list->longest_key = 0;
    list->unordered = false;
}

void
key_list_deinit(struct key_list *list)
{
    buf_deinit(&list->bytes);
    memory_free(list->items);
    *list = (struct key_list){0};
}
