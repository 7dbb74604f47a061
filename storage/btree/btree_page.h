/* btree_page.h: one page of an index tree, as bytes. See docs/format/btree.md.
 *
 * Promises: items lie in (key, row) order; a zeroed page is an empty leaf without siblings.
 * Does not: latch or dirty.
 * Thread:   the caller holds the latch, exclusive for changes.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/codec.h"
#include "storage/btree/row_list.h"
#include "storage/page/pages.h"

#include <endian.h>

#define BTREE_SLOTS_AT 64
#define BTREE_LEVELS_MAX 32
#define BTREE_LEVEL_FREE 255 /* the page lists free pages */

/* A place in the order of an index. */
struct btree_entry {
    struct slice key;
    struct row_id row;
};

/* A page, in one of its uses. Pages are freed and used again: whoever arrives by a link and
 * finds the page in another use has come too late and starts at the root. No two uses of a page
 * have the same number; 0 is that of the root, and of pages that are free. */
struct btree_link {
    struct page_no page; /* PAGE_NO_NONE: there is none */
    uint32_t use;
};
#define BTREE_ROOT ((struct btree_link){0})

/* What a page holds in a slot. Borrowed from the page. */
struct btree_item {
    struct btree_entry entry; /* with a list: the last of its entries */
    struct btree_link child;  /* inner pages only */
    struct slice gaps; /* leaves only: the lower rows of the key (row_list.h), or empty */
};

static inline struct btree_entry
btree_item_first(const struct btree_item *item)
{
    return (struct btree_entry){item->entry.key, row_list_first(item->entry.row, item->gaps)};
}

static inline bool
btree_link_equal(struct btree_link a, struct btree_link b)
{
    return a.page.v == b.page.v && a.use == b.use;
}

static inline uint64_t
btree__big_endian(const uint8_t *at, size_t size)
{
    uint64_t word = 0;
    memcpy(&word, at, size);
    return be64toh(word);
}

/* As slice_compare(). Most keys are a few integers, for which calling memcmp() costs more than
 * the comparison. The second word ends with the common bytes, and may overlap the first. */
static inline int
btree_compare_keys(struct slice a, struct slice b)
{
    const size_t common = MIN(a.size, b.size);
    uint64_t x, y;
    if (common < 4 || common > 16) {
        return slice_compare(a, b);
    }
    if (common < 8) {
        x = btree__big_endian(a.data, 4) | btree__big_endian(a.data + common - 4, 4) >> 32;
        y = btree__big_endian(b.data, 4) | btree__big_endian(b.data + common - 4, 4) >> 32;
    } else {
        const size_t at = memcmp(a.data, b.data, 8) == 0 ? common - 8 : 0;
        x = btree__big_endian(a.data + at, 8);
        y = btree__big_endian(b.data + at, 8);
    }
    return x != y ? (x > y) - (x < y) : (a.size > b.size) - (a.size < b.size);
}

static inline int
btree_compare(struct btree_entry a, struct btree_entry b)
{
    int order = btree_compare_keys(a.key, b.key);
    return order != 0 ? order : (a.row.v > b.row.v) - (a.row.v < b.row.v);
}

/* Longest key of an entry. Its item takes a fifth of the page's room and one byte. So half of
 * a full page and a new item, one more item and a high key fit a page: a split always can. */
size_t btree_key_max(uint32_t page_size);

unsigned btree_page_level(const uint8_t *page); /* 0: leaf */
unsigned btree_page_count(const uint8_t *page);
struct btree_link btree_page_right(const uint8_t *page); /* none: the last of its level */
uint32_t btree_page_use(const uint8_t *page);
/* Everything on the page and under it is below the high key. False: there is none. */
bool btree_page_high(const uint8_t *page, struct btree_entry *high_out);
struct btree_item btree_page_item(const uint8_t *page, unsigned slot);
/* A number below an eighth of the page size for the row at `index` in the item of a leaf. Up to
 * eight neighbours in one list share it. It holds until the page changes. */
unsigned btree_page_mark(const uint8_t *page, unsigned slot, unsigned index);
/* First slot that has an entry >= `entry`; the count when none has. Leaves. */
unsigned btree_page_lower_bound(const uint8_t *page, struct btree_entry entry);
/* Is this a leaf with that lower bound, and with items on both sides of it? */
bool btree_page_is_bound_inside(const uint8_t *page, unsigned slot, struct btree_entry entry);
/* The lower bounds of keys in several pages of one level; in an inner page, the slot behind
 * that of the key's child. The searches take their steps in turn, so that they wait for memory
 * at the same time. Each page's high key is prefetched, too. */
struct btree_search {
    const uint8_t *page; /* NULL: it is left out */
    struct slice key;
    unsigned low, high; /* both end at the answer */
    uint64_t head;      /* of `key`; the search sets it */
};
void btree_pages_search(struct btree_search *searches, unsigned count, unsigned level);
/* Inner pages: the slot whose child covers `entry`; slot 0 stands for everything below slot 1.
 */
unsigned btree_page_child_slot(const uint8_t *page, struct btree_entry entry);

/* An empty page of `level`; its use stays, and what the root says of free pages. */
void btree_page_init(uint8_t *page, unsigned level);
bool btree_page_fits(const uint8_t *page, uint32_t page_size, size_t key_size);
/* It fits; compacts when it must. */
void btree_page_insert(uint8_t *page, uint32_t page_size, unsigned slot,
                       const struct btree_item *item);
void btree_page_delete(uint8_t *page, unsigned slot);
/* In these two, `item` borrows nothing from the page. It fits in place of the old one. */
void btree_page_replace(uint8_t *page, uint32_t page_size, unsigned slot,
                        const struct btree_item *item);
/* It is no larger than the old one. Nothing else moves. */
void btree_page_shrink(uint8_t *page, unsigned slot, const struct btree_item *item);
/* Moves the upper part of `left` to the empty page `right` (at right_link), so that `item`,
 * which belongs at `slot`, likely fits on its side; links them. An item beyond all others of
 * the last page leaves `left` full and `right` empty. The separator (new high key of left) is
 * appended to `separator_out`, its row is returned. */
struct row_id btree_page_split(uint8_t *left, uint8_t *right, struct btree_link right_link,
                               uint32_t page_size, unsigned slot, const struct btree_item *item,
                               struct buf *separator_out);
/* For bulk builds: the high key and right link of a page that is complete. It fits. */
void btree_page_close(uint8_t *page, uint32_t page_size, struct btree_entry high,
                      struct btree_link right);
/* The root's content moves to the empty page `below`; the root has that one child then. */
void btree_page_push_down(uint8_t *root, uint8_t *below, struct btree_link below_link,
                          uint32_t page_size);

/* ---- merging: `left` takes over the range of its right sibling ---- */
/* Does it have room for that, and for the sibling's items if the two are leaves? An inner page
 * must have one child left, which goes on without a parent. */
bool btree_page_can_absorb(const uint8_t *left, const uint8_t *right, uint32_t page_size);
void btree_page_absorb(uint8_t *left, const uint8_t *right, uint32_t page_size);

/* ---- free pages: see btree_free.c ---- */
/* The root names the first page that lists free ones; PAGE_NO_NONE: there are none. */
struct page_no btree_page_free_list(const uint8_t *root);
/* The use that a page begins which is taken now. */
uint32_t btree_page_next_use(const uint8_t *root);
void btree_page_begin_use(uint8_t *page, uint32_t use);
/* `page`, of number `no`, is free. `list` is the first page that lists some; NULL: none. */
void btree_page_free(uint8_t *page, struct page_no no, uint8_t *list, uint32_t page_size,
                     uint8_t *root);
/* The free page to take next, which may be the one that lists others: `no` of `list`. */
struct page_no btree_page_next_free(const uint8_t *list, struct page_no no);
/* Takes it from the list; `page` may be `list` itself. It is zeros afterwards. */
void btree_page_take_free(uint8_t *page, uint8_t *list, uint32_t page_size, uint8_t *root);
/* How many pages `list` names beside itself, and which. */
unsigned btree_page_free_count(const uint8_t *list);
struct page_no btree_page_free_item(const uint8_t *list, unsigned i);

size_t btree_page_used(const uint8_t *page, uint32_t page_size);
size_t btree_leaf_bytes(const struct btree_item *item); /* with its slot */
/* What a bulk build leaves free on each page: for the high key, and for later inserts. */
size_t btree_build_reserve_bytes(uint32_t page_size, size_t longest_key);
/* Shortest key that is > `left` and <= `right`: its size as a prefix of right's key; its row.
 */
size_t btree_separator(struct btree_entry left, struct btree_entry right,
                       struct row_id *row_out);
MUST_CHECK bool btree_page_check(const uint8_t *page, uint32_t page_size, const char **why_out);
