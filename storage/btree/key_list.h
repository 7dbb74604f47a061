/* key_list.h: many index entries in memory, collected in any order and then sorted.
 *
 * Promises: entries that came in rising order cost no sort; others are sorted by radix on the
 *           bytes behind their common beginning, so that few comparisons read whole keys.
 * Owns:     its memory. Entries are borrowed from it until it is added to or cleared.
 * Thread:   one at a time.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/word_sort.h"
#include "storage/btree/btree_page.h"
#include "storage/btree/term_set.h"

struct key_list {
    struct buf bytes; /* of each entry: row u64, size of the key and has_null u32, the key */
    struct sort_item *items; /* the payload is the entry's place in `bytes` */
    size_t common_size;      /* of the beginning that all keys share */
    size_t count, capacity, longest_key;
    bool unordered; /* some entry came behind a greater one */
};

/* `has_null`: some column is NULL, so that the entry conflicts with no other. */
void key_list_add(struct key_list *list, struct btree_entry entry, bool has_null);
void key_list_add_terms(struct key_list *list, const struct term_set *terms, struct row_id row);
void key_list_sort(struct key_list *list);
struct btree_entry key_list_entry(const struct key_list *list, size_t i, bool *has_null_out);
/* The next entries are read soon: the memory they lie in has no order of its own. */
void key_list_prefetch(const struct key_list *list, size_t i);
size_t key_list_bytes(const struct key_list *list); /* of memory, sorting included */
/* The same entry as it is stored, to be kept elsewhere. */
struct slice key_list_stored(const struct key_list *list, size_t i);
struct btree_entry key_stored_read(const uint8_t *stored, bool *has_null_out);
/* Of the stored entry that `bytes` begin with; 0: they do not hold all of it. */
size_t key_stored_size(struct slice bytes);
void key_list_clear(struct key_list *list);
void key_list_deinit(struct key_list *list);
