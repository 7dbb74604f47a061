/* btree_cursor.c: reading entries in order. Forward it follows right links, and comes down
 * again where the next leaf was merged into the one before; backward it comes down again for
 * each leaf, below the lower fence of the one before, which stays while that is in use.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "storage/btree/btree.h"
#include "storage/page/page_note.h"
#include <stdlib.h>

void
btree_cursor_init(struct btree_cursor *cursor)
{
    memset(cursor, 0, sizeof(*cursor));
}

void
btree_cursor_deinit(struct btree_cursor *cursor)
{
    buf_deinit(&cursor->from);
    buf_deinit(&cursor->to);
    buf_deinit(&cursor->upper);
    buf_deinit(&cursor->bytes);
    buf_deinit(&cursor->note);
    free(cursor->entries);
    memset(cursor, 0, sizeof(*cursor));
}

/* The smallest key above all that begin with `prefix`; empty when there is none. */
static void
set_after(struct buf *out, struct slice prefix)
{
    buf_append(out, prefix.data, prefix.size);
    while (out->size > 0 && out->data[out->size - 1] == 0xff) {
        out->size--;
    }
    if (out->size > 0) {
        out->data[out->size - 1]++;
    }
}

void
btree_cursor_start(struct btree_cursor *cursor, const struct btree *tree,
                   struct btree_bound low, struct btree_bound high, bool backward)
{
    cursor->has_stayed &= cursor->tries_last_leaf && cursor->tree.space.v == tree->space.v;
    cursor->tree = *tree;
    cursor->backward = backward;
    cursor->done = false;
    cursor->next.page.v = PAGE_NO_NONE;
    cursor->upper_open = cursor->is_within_leaf = false;
    buf_clear(&cursor->from);
    buf_clear(&cursor->to);
    buf_clear(&cursor->upper);
    if (low.key.data != NULL && low.inclusive) {
        buf_append(&cursor->from, low.key.data, low.key.size);
    } else if (low.key.data != NULL) {
        set_after(&cursor->from, low.key);
        cursor->done = cursor->from.size == 0;
    }
    if (high.key.data != NULL && !high.inclusive) {
        buf_append(&cursor->to, high.key.data, high.key.size);
        cursor->done = cursor->done || high.key.size == 0;
    } else if (high.key.data != NULL) {
        set_after(&cursor->to, high.key);
    }
    cursor->upper_row.v = 0;
    cursor->upper_open = cursor->to.size == 0;
    if (!cursor->upper_open) {
        buf_append(&cursor->upper, cursor->to.data, cursor->to.size);
    }
    cursor->count = 0;
}

/* Appends the entries of an item, which is at `slot`, in the cursor's direction: those whose
 * rows are at least `least` and at most `most`. */
static inline void
keep_item(struct btree_cursor *cursor, const uint8_t *leaf, unsigned slot,
          const struct btree_item *item, uint64_t least, uint64_t most)
{
    if (cursor->count + item->gaps.size >= cursor->capacity) {
        cursor->capacity = MAX(16U, cursor->capacity * 2) + (unsigned)item->gaps.size;
        cursor->entries = realloc(cursor->entries, cursor->capacity * sizeof(*cursor->entries));
        ASSERT(cursor->entries != NULL);
    }
    struct btree_copied copied = {.offset = (uint16_t)cursor->bytes.size,
                                  .size = (uint16_t)item->entry.key.size,
                                  .slot = (uint16_t)slot};
    struct row_id rows[ROW_LIST_MAX];
    rows[0] = item->entry.row;
    const unsigned count = item->gaps.size == 0 ? 1 : row_list_read(rows[0], item->gaps, rows);
    for (unsigned i = 0; i < count; i++) {
        const unsigned index = cursor->backward ? count - 1 - i : i;
        copied.row = rows[index];
        copied.mark = cursor->copies_notes ? (uint16_t)btree_page_mark(leaf, slot, index) : 0;
        cursor->entries[cursor->count] = copied;
        cursor->count += copied.row.v >= least && copied.row.v <= most;
    }
    buf_append(&cursor->bytes, item->entry.key.data, item->entry.key.size);
}

/* A scan that ends early is not to unpack thousands of rows. Only lists reach this number. */
static bool
has_enough(const struct btree_cursor *cursor)
{
    return cursor->count >= cursor->tree.page_size / 8;
}

static void
let_go(struct page *page)
{
    page_unlatch(page);
    page_unpin(page);
}

/* NULL in *page_out: it was freed since the link was read. */
static enum status
pin_shared(const struct btree *tree, struct btree_link link, struct page **page_out,
           struct diag *diag)
{
    TRY(page_pin(tree->pages, tree->space, link.page, 0, page_out, diag));
    page_latch_shared(*page_out);
    if (UNLIKELY(btree_page_use(page_data(*page_out)) != link.use)) {
        let_go(*page_out);
        *page_out = NULL;
    }
    return STATUS_OK;
}

static void
keep_note(struct btree_cursor *cursor, struct page *leaf)
{
    const void *note = page_note(leaf);
    cursor->leaf = (struct btree_link){page_number(leaf), btree_page_use(page_data(leaf))};
    buf_clear(&cursor->note);
    if (note != NULL) {
        buf_append(&cursor->note, note, page_note_bytes(cursor->tree.page_size));
    }
}

/* ---- forward ---- */
static void
go_on_from(struct btree_cursor *cursor, struct btree_entry entry)
{
    buf_clear(&cursor->upper);
    buf_append(&cursor->upper, entry.key.data, entry.key.size);
    cursor->upper_row = entry.row;
}

/* Copies from `slot` on, and of that slot the rows from `least` on. */
static void
copy_forward(struct btree_cursor *cursor, struct page *leaf, unsigned slot, uint64_t least)
{
    const uint8_t *data = page_data(leaf);
    if (cursor->copies_notes) {
        keep_note(cursor, leaf);
    }
    cursor->is_within_leaf = false;
    unsigned count = btree_page_count(data);
    struct slice to = buf_slice(&cursor->to);
    struct btree_entry high;
    const bool is_last =
        !btree_page_high(data, &high) || (to.size > 0 && btree_compare_keys(high.key, to) >= 0);
    for (; slot < count; slot++, least = 0) {
        const struct btree_item item = btree_page_item(data, slot);
        if (is_last && to.size > 0 && btree_compare_keys(item.entry.key, to) >= 0) {
            cursor->done = true;
            return;
        }
        if (has_enough(cursor)) {
            go_on_from(cursor, btree_item_first(&item));
            cursor->is_within_leaf = true;
            return;
        }
        keep_item(cursor, data, slot, &item, least, UINT64_MAX);
    }
    cursor->next = btree_page_right(data);
    if (is_last) {
        cursor->done = true;
        return;
    }
    go_on_from(cursor, high);
}

/* The leaf that covers `from`, pinned and latched. */
static inline enum status
find_leaf(const struct btree *tree, struct btree_entry from, struct page **leaf_out,
          struct diag *diag)
{
    struct btree_entry high;
    struct btree_link at = BTREE_ROOT;
    for (;;) {
        struct page *page = NULL;
        TRY(pin_shared(tree, at, &page, diag));
        if (UNLIKELY(page == NULL)) {
            at = BTREE_ROOT;
            continue;
        }
        const uint8_t *data = page_data(page);
        if (btree_page_high(data, &high) && btree_compare(from, high) >= 0) {
            at = btree_page_right(data);
        } else if (btree_page_level(data) > 0) {
            at = btree_page_item(data, btree_page_child_slot(data, from)).child;
        } else {
            *leaf_out = page;
            return STATUS_OK;
        }
        let_go(page);
    }
}

/* The leaf does not know its lower fence, but its first item is at least that. */
static bool
surely_covers(const uint8_t *page, struct btree_entry entry)
{
    struct btree_entry high;
    return btree_page_level(page) == 0 && btree_page_count(page) > 0 &&
           (!btree_page_high(page, &high) || btree_compare(entry, high) < 0) &&
           btree_compare(btree_page_item(page, 0).entry, entry) <= 0;
}

/* As find_leaf(), with the lower bound in it. Keys of a join often rise slowly. A miss at the
 * edge of a leaf is followed by a descent to the same leaf, or to a new one that the next key
 * confirms. */
static enum status
find_near(struct btree_cursor *cursor, struct btree_entry from, struct page **leaf_out,
          unsigned *slot_out, struct diag *diag)
{
    *slot_out = cursor->first_slot;
    cursor->first_slot = 0;
    if (cursor->has_stayed) {
        TRY(pin_shared(&cursor->tree, cursor->first_leaf, leaf_out, diag));
        const uint8_t *data = *leaf_out != NULL ? page_data(*leaf_out) : NULL;
        if (data != NULL && btree_page_is_bound_inside(data, *slot_out, from)) {
            return STATUS_OK;
        }
        if (data != NULL && surely_covers(data, from)) {
            *slot_out = btree_page_lower_bound(data, from);
            return STATUS_OK;
        }
        if (*leaf_out != NULL) {
            let_go(*leaf_out);
        }
    }
    TRY(find_leaf(&cursor->tree, from, leaf_out, diag));
    const struct btree_link found = {page_number(*leaf_out),
                                     btree_page_use(page_data(*leaf_out))};
    cursor->has_stayed = cursor->tries_last_leaf && btree_link_equal(found, cursor->first_leaf);
    cursor->first_leaf = found;
    *slot_out = btree_page_lower_bound(page_data(*leaf_out), from);
    return STATUS_OK;
}

static enum status
find_from(struct btree_cursor *cursor, struct btree_entry from, struct diag *diag)
{
    struct page *leaf = NULL;
    unsigned slot;
    TRY(find_near(cursor, from, &leaf, &slot, diag));
    const uint8_t *data = page_data(leaf);
    const bool is_of_key = from.row.v > 0 && slot < btree_page_count(data) &&
                           slice_equal(btree_page_item(data, slot).entry.key, from.key);
    copy_forward(cursor, leaf, slot, is_of_key ? from.row.v : 0);
    let_go(leaf);
    return STATUS_OK;
}

static enum status
read_forward(struct btree_cursor *cursor, struct diag *diag)
{
    if (cursor->next.page.v == PAGE_NO_NONE && !cursor->is_within_leaf) {
        return find_from(cursor, (struct btree_entry){.key = buf_slice(&cursor->from)}, diag);
    }
    struct page *page = NULL;
    if (!cursor->is_within_leaf) {
        TRY(pin_shared(&cursor->tree, cursor->next, &page, diag));
    }
    if (page == NULL) {
        struct buf key = BUF_EMPTY; /* copy_forward() writes to `upper` */
        buf_append(&key, cursor->upper.data, cursor->upper.size);
        struct btree_entry from = {.key = buf_slice(&key), .row = cursor->upper_row};
        enum status status = find_from(cursor, from, diag);
        buf_deinit(&key);
        return status;
    }
    copy_forward(cursor, page, 0, 0);
    let_go(page);
    return STATUS_OK;
}

/* ---- backward ---- */
struct fence {
    struct buf key;
    struct row_id row;
    bool there; /* false: the leftmost page of its level */
};

static void
fence_set(struct fence *fence, struct btree_entry entry)
{
    buf_clear(&fence->key);
    buf_append(&fence->key, entry.key.data, entry.key.size);
    fence->row = entry.row;
    fence->there = true;
}

static bool
below_upper(const struct btree_cursor *cursor, struct btree_entry entry)
{
    struct btree_entry upper = {.key = buf_slice(&cursor->upper), .row = cursor->upper_row};
    return cursor->upper_open || btree_compare(entry, upper) < 0;
}

/* The last child that begins below the upper bound. */
static unsigned
last_child_below(const struct btree_cursor *cursor, const uint8_t *data)
{
    unsigned low = 0, high = btree_page_count(data);
    while (high - low > 1) {
        unsigned middle = (low + high) / 2;
        if (below_upper(cursor, btree_page_item(data, middle).entry)) {
            low = middle;
        } else {
            high = middle;
        }
    }
    return low;
}

/* Raises the fence to where it has stopped, if that is within the leaf. */
static void
copy_backward(struct btree_cursor *cursor, struct page *leaf, struct fence *fence)
{
    const uint8_t *data = page_data(leaf);
    if (cursor->copies_notes) {
        keep_note(cursor, leaf);
    }
    struct slice from = buf_slice(&cursor->from);
    const struct btree_entry upper = {buf_slice(&cursor->upper), cursor->upper_row};
    const unsigned count = btree_page_count(data);
    unsigned slot = cursor->upper_open ? count : btree_page_lower_bound(data, upper);
    if (slot < count && upper.row.v > 0) { /* the bound may lie within a list */
        const struct btree_item item = btree_page_item(data, slot);
        if (slice_equal(item.entry.key, upper.key)) {
            keep_item(cursor, data, slot, &item, 0, upper.row.v - 1);
        }
    }
    while (slot-- > 0) {
        const struct btree_item item = btree_page_item(data, slot);
        if (btree_compare_keys(item.entry.key, from) < 0) {
            cursor->done = true;
            return;
        }
        if (has_enough(cursor)) {
            fence_set(fence, btree_cursor_entry(cursor, cursor->count - 1));
            return;
        }
        keep_item(cursor, data, slot, &item, 0, UINT64_MAX);
    }
}

static enum status
descend_backward(struct btree_cursor *cursor, struct fence *fence, struct diag *diag)
{
    struct btree_link at = BTREE_ROOT;
    struct btree_entry high;
    for (;;) {
        struct page *page = NULL;
        TRY(pin_shared(&cursor->tree, at, &page, diag));
        if (UNLIKELY(page == NULL)) {
            at = BTREE_ROOT;
            fence->there = false;
            continue;
        }
        const uint8_t *data = page_data(page);
        if (btree_page_high(data, &high) && below_upper(cursor, high)) {
            fence_set(fence, high);
            at = btree_page_right(data);
        } else if (btree_page_level(data) > 0) {
            unsigned slot = last_child_below(cursor, data);
            struct btree_item item = btree_page_item(data, slot);
            if (slot > 0) {
                fence_set(fence, item.entry);
            }
            at = item.child;
        } else {
            copy_backward(cursor, page, fence);
            let_go(page);
            return STATUS_OK;
        }
        let_go(page);
    }
}

static enum status
read_backward(struct btree_cursor *cursor, struct diag *diag)
{
    struct fence fence = {0};
    enum status status = descend_backward(cursor, &fence, diag);
    if (!fence.there || slice_compare(buf_slice(&fence.key), buf_slice(&cursor->from)) < 0) {
        cursor->done = true;
    }
    buf_deinit(&cursor->upper);
    cursor->upper = fence.key;
    cursor->upper_row = fence.row;
    cursor->upper_open = false;
    return status;
}

enum status
btree_cursor_next(struct btree_cursor *cursor, struct diag *diag)
{
    cursor->count = 0;
    while (cursor->count == 0 && !cursor->done) {
        buf_clear(&cursor->bytes);
        if (space_page_count(cursor->tree.pages, cursor->tree.space) == 0) {
            cursor->done = true;
            break;
        }
        TRY(cursor->backward ? read_backward(cursor, diag) : read_forward(cursor, diag));
    }
    return STATUS_OK;
}

/* ---- the rows of one key ---- */
static void
copy_rows(const uint8_t *data, struct btree_entry from, struct btree_rows *rows)
{
    struct btree_entry entry;
    for (unsigned slot = btree_page_lower_bound(data, from); slot < btree_page_count(data);
         slot++) {
        const struct btree_item item = btree_page_item(data, slot);
        if (!slice_equal(item.entry.key, from.key)) {
            return;
        }
        struct row_id listed[ROW_LIST_MAX];
        const unsigned count = row_list_read(item.entry.row, item.gaps, listed);
        for (unsigned i = 0; i < count; i++) {
            if (listed[i].v < from.row.v) {
                continue;
            }
            if (rows->count == rows->capacity) {
                rows->rest = listed[i];
                return;
            }
            rows->items[rows->count++] = listed[i];
        }
    }
    if (btree_page_high(data, &entry) && slice_equal(entry.key, from.key)) {
        rows->rest = entry.row;
    }
}

enum status
btree_read_rows(const struct btree *tree, struct btree_entry from, struct btree_rows *rows,
                struct diag *diag)
{
    rows->count = 0;
    rows->rest.v = BTREE_ROWS_END;
    if (space_page_count(tree->pages, tree->space) > 0) {
        struct page *leaf = NULL;
        TRY(find_leaf(tree, from, &leaf, diag));
        copy_rows(page_data(leaf), from, rows);
        let_go(leaf);
    }
    return STATUS_OK;
}

enum status
btree_contains(const struct btree *tree, struct btree_entry entry, bool *found_out,
               struct diag *diag)
{
    struct row_id first = {0};
    struct btree_rows rows = {.items = &first, .capacity = 1};
    enum status status = btree_read_rows(tree, entry, &rows, diag);
    *found_out = rows.count > 0 && first.v == entry.row.v;
    return status;
}
