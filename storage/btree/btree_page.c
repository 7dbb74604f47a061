/* btree_page.c: see btree_page.h. SPDX-License-Identifier: Apache-2.0 */
#include "storage/btree/btree_page.h"
#include "base/prefetch.h"

/* Page header behind the pages' own (docs/format/btree.md). */
enum {
    AT_LEVEL = 33,
    AT_COUNT = 34,
    AT_RIGHT = 36, /* 0: none; page 0 is the root and nobody's right sibling */
    AT_DATA_BEGIN = 40,
    AT_GARBAGE = 42,
    AT_HIGH_OFFSET = 44, /* 0: no high key */
    AT_HIGH_SIZE = 46,
    AT_RIGHT_USE = 48,
    AT_USE = 52,       /* from here on: of the page, whatever it holds */
    AT_FREE_LIST = 56, /* of the root */
    AT_FREED = 60,     /* of the root: how many pages of the tree were freed so far */
};
#define CACHE_LINE_BYTES 64U
#define SEARCH_PARTS 8U
#define SLOT_BYTES 4
#define LEAF_ITEM_BYTES 8   /* row, then the key */
#define INNER_ITEM_BYTES 16 /* row, child, its use, then the key */
#define BTREE_PAGE_SIZE_MAX 32768
#define HAS_LIST                                                                               \
    0x8000U /* in a slot's size: behind the key are gaps, and a byte with their size */

size_t
btree_key_max(uint32_t page_size)
{
    return (page_size - BTREE_SLOTS_AT) / 5 - SLOT_BYTES - INNER_ITEM_BYTES + 1;
}

static size_t
list_bytes(const struct btree_item *item)
{
    return item->gaps.size + (item->gaps.size > 0);
}

size_t
btree_leaf_bytes(const struct btree_item *item)
{
    return SLOT_BYTES + LEAF_ITEM_BYTES + item->entry.key.size + list_bytes(item);
}

size_t
btree_build_reserve_bytes(uint32_t page_size, size_t longest_key)
{
    return MAX(page_size / 10, longest_key + 16);
}

unsigned
btree_page_level(const uint8_t *page)
{
    return page[AT_LEVEL];
}

unsigned
btree_page_count(const uint8_t *page)
{
    return get_u16(page + AT_COUNT);
}

static struct page_no
page_or_none(uint32_t no)
{
    return (struct page_no){no == 0 ? PAGE_NO_NONE : no};
}

struct btree_link
btree_page_right(const uint8_t *page)
{
    return (struct btree_link){page_or_none(get_u32(page + AT_RIGHT)),
                               get_u32(page + AT_RIGHT_USE)};
}

static void
set_right(uint8_t *page, struct btree_link right)
{
    put_u32(page + AT_RIGHT, right.page.v == PAGE_NO_NONE ? 0 : right.page.v);
    put_u32(page + AT_RIGHT_USE, right.use);
}

uint32_t
btree_page_use(const uint8_t *page)
{
    return get_u32(page + AT_USE);
}

static size_t
item_header(const uint8_t *page)
{
    return page[AT_LEVEL] == 0 ? LEAF_ITEM_BYTES : INNER_ITEM_BYTES;
}

static const uint8_t *
slot_at(const uint8_t *page, unsigned slot)
{
    return page + BTREE_SLOTS_AT + (size_t)slot * SLOT_BYTES;
}

static size_t
item_size(const uint8_t *page, unsigned slot)
{
    return get_u16(slot_at(page, slot) + 2) & ~HAS_LIST;
}

static size_t
data_begin(const uint8_t *page, uint32_t page_size)
{
    size_t begin = get_u16(page + AT_DATA_BEGIN);
    return begin == 0 ? page_size : begin;
}

static struct btree_entry
entry_at(const uint8_t *page, size_t header, size_t offset, size_t size)
{
    ASSERT(size >= header && offset + size <= BTREE_PAGE_SIZE_MAX);
    return (struct btree_entry){.key = slice_make(page + offset + header, size - header),
                                .row = {get_u64(page + offset)}};
}

static inline struct btree_entry
slot_entry(const uint8_t *page, size_t header, unsigned slot)
{
    const uint8_t *at = slot_at(page, slot);
    size_t offset = get_u16(at), size = get_u16(at + 2);
    if (size >= HAS_LIST) {
        size -= HAS_LIST + 1;
        ASSERT(offset + size < BTREE_PAGE_SIZE_MAX && page[offset + size] <= size);
        size -= page[offset + size];
    }
    return entry_at(page, header, offset, size);
}

bool
btree_page_high(const uint8_t *page, struct btree_entry *high_out)
{
    size_t offset = get_u16(page + AT_HIGH_OFFSET);
    *high_out = (struct btree_entry){0};
    if (offset == 0) {
        return false;
    }
    *high_out = entry_at(page, LEAF_ITEM_BYTES, offset, get_u16(page + AT_HIGH_SIZE));
    return true;
}

struct btree_item
btree_page_item(const uint8_t *page, unsigned slot)
{
    ASSERT(slot < btree_page_count(page));
    struct btree_item item = {.entry = slot_entry(page, item_header(page), slot),
                              .child = {.page = {PAGE_NO_NONE}}};
    if (page[AT_LEVEL] != 0) {
        const uint8_t *at = page + get_u16(slot_at(page, slot));
        item.child = (struct btree_link){{get_u32(at + 8)}, get_u32(at + 12)};
    } else if (get_u16(slot_at(page, slot) + 2) >= HAS_LIST) {
        const struct slice key = item.entry.key;
        item.gaps = slice_make(key.data + key.size,
                               item_size(page, slot) - LEAF_ITEM_BYTES - key.size - 1);
    }
    return item;
}

/* An item has eight bytes for one row, and at least one more for each other row. So its marks
 * end before those of the item that lies behind it. */
unsigned
btree_page_mark(const uint8_t *page, unsigned slot, unsigned index)
{
    return get_u16(slot_at(page, slot)) / 8U + index / 8;
}

/* Each step of a binary search would wait for memory. So the slots are fetched at once, and
 * with them the items of the first three steps. */
static inline void
prefetch_search(const uint8_t *page, unsigned count)
{
    for (unsigned slot = 0; slot < count; slot += CACHE_LINE_BYTES / SLOT_BYTES) {
        prefetch_line(slot_at(page, slot));
    }
    for (unsigned part = 1; count > SEARCH_PARTS && part < SEARCH_PARTS; part++) {
        prefetch_line(page + get_u16(slot_at(page, count * part / SEARCH_PARTS)));
    }
}

/* The items at which the search may go on after `middle`. */
static inline void
prefetch_next_step(const uint8_t *page, unsigned low, unsigned middle, unsigned high)
{
    prefetch_line(page + get_u16(slot_at(page, (low + middle) / 2)));
    prefetch_line(page + get_u16(slot_at(page, (middle + high) / 2)));
}

unsigned
btree_page_lower_bound(const uint8_t *page, struct btree_entry entry)
{
    size_t header = item_header(page);
    unsigned low = 0, high = btree_page_count(page);
    prefetch_search(page, high);
    if (high > 0 && btree_compare(slot_entry(page, header, high - 1), entry) < 0) {
        return high; /* rising keys */
    }
    while (low < high) {
        unsigned middle = (low + high) / 2;
        prefetch_next_step(page, low, middle, high);
        if (btree_compare(slot_entry(page, header, middle), entry) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

bool
btree_page_is_bound_inside(const uint8_t *page, unsigned slot, struct btree_entry entry)
{
    return page[AT_LEVEL] == 0 && slot > 0 && slot < btree_page_count(page) &&
           btree_compare(slot_entry(page, LEAF_ITEM_BYTES, slot - 1), entry) < 0 &&
           btree_compare(slot_entry(page, LEAF_ITEM_BYTES, slot), entry) >= 0;
}

/* The first eight bytes of a key, filled up with zeros. Keys whose heads differ are in the
 * order of those. It reads backwards from a short key's end, into the header of its item. */
static inline uint64_t
head_of_stored(struct slice key)
{
    const size_t size = MIN(key.size, sizeof(uint64_t));
    const unsigned half_shift = (unsigned)(sizeof(uint64_t) - size) * 4;
    return btree__big_endian(key.data + size - sizeof(uint64_t), sizeof(uint64_t))
           << half_shift << half_shift;
}

static inline void
prefetch_middle(const struct btree_search *search, size_t header)
{
    /* A search that has ended may be behind the last slot, which still lies within the page. */
    const uint8_t *slot = slot_at(search->page, (search->low + search->high) / 2);
    prefetch_line(search->page + get_u16(slot) + header);
}

static void
begin_search(struct btree_search *search, unsigned level, size_t header)
{
    search->high = search->page == NULL ? 0 : btree_page_count(search->page);
    search->low = MIN(level > 0 ? 1U : 0U, search->high);
    search->head = 0;
    for (size_t i = 0; i < MIN(search->key.size, sizeof(search->head)); i++) {
        search->head |= (uint64_t)search->key.data[i] << (sizeof(search->head) - 1 - i) * 8;
    }
    if (search->low < search->high) {
        prefetch_middle(search, header);
        prefetch_line(search->page + get_u16(search->page + AT_HIGH_OFFSET) + LEAF_ITEM_BYTES);
    }
}

void
btree_pages_search(struct btree_search *searches, unsigned count, unsigned level)
{
    const size_t header = level == 0 ? LEAF_ITEM_BYTES : INNER_ITEM_BYTES;
    struct btree_search *const end = searches + count;
    for (struct btree_search *search = searches; search < end; search++) {
        begin_search(search, level, header);
    }
    for (bool goes_on = true; goes_on;) {
        goes_on = false;
        for (struct btree_search *search = searches; search < end; search++) {
            if (search->low == search->high) {
                continue;
            }
            const unsigned middle = (search->low + search->high) / 2;
            const struct btree_entry item = slot_entry(search->page, header, middle);
            const uint64_t head = head_of_stored(item.key);
            bool is_below = head < search->head;
            if (UNLIKELY(head == search->head)) {
                is_below = btree_compare(item, (struct btree_entry){.key = search->key}) <= 0;
            }
            const unsigned if_below = -(unsigned)is_below;
            search->low += (middle + 1 - search->low) & if_below; /* no branch to mispredict */
            search->high = middle + ((search->high - middle) & if_below);
            prefetch_middle(search, header);
            goes_on = true;
        }
    }
}

unsigned
btree_page_child_slot(const uint8_t *page, struct btree_entry entry)
{
    unsigned low = 0, high = btree_page_count(page);
    ASSERT(high > 0);
    while (high - low > 1) { /* item[low] <= entry, slot 0 taken as the lowest of all */
        unsigned middle = (low + high) / 2;
        if (btree_compare(slot_entry(page, INNER_ITEM_BYTES, middle), entry) <= 0) {
            low = middle;
        } else {
            high = middle;
        }
    }
    return low;
}

void
btree_page_init(uint8_t *page, unsigned level)
{
    memset(page + PAGE_HEADER_BYTES, 0, AT_USE - PAGE_HEADER_BYTES);
    page[AT_LEVEL] = (uint8_t)level;
}

static size_t
contiguous(const uint8_t *page, uint32_t page_size)
{
    return data_begin(page, page_size) - BTREE_SLOTS_AT -
           (size_t)btree_page_count(page) * SLOT_BYTES;
}

size_t
btree_page_used(const uint8_t *page, uint32_t page_size)
{
    return page_size - contiguous(page, page_size) - get_u16(page + AT_GARBAGE);
}

bool
btree_page_fits(const uint8_t *page, uint32_t page_size, size_t key_size)
{
    return SLOT_BYTES + item_header(page) + key_size <=
           page_size - btree_page_used(page, page_size);
}

/* Takes `size` bytes of the data area; room was made. */
static size_t
take_bytes(uint8_t *page, uint32_t page_size, size_t size)
{
    ASSERT(contiguous(page, page_size) >= size);
    size_t offset = data_begin(page, page_size) - size;
    put_u16(page + AT_DATA_BEGIN, (uint16_t)offset);
    return offset;
}

static size_t
size_on(const uint8_t *page, const struct btree_item *item)
{
    return item_header(page) + item->entry.key.size + list_bytes(item);
}

static void
write_item(uint8_t *page, unsigned slot, size_t offset, const struct btree_item *item)
{
    size_t header = item_header(page), size = size_on(page, item);
    put_u64(page + offset, item->entry.row.v);
    if (page[AT_LEVEL] != 0) {
        put_u32(page + offset + 8, item->child.page.v);
        put_u32(page + offset + 12, item->child.use);
    }
    if (item->entry.key.size > 0) { /* the key of a leftmost child is nothing at all */
        memcpy(page + offset + header, item->entry.key.data, item->entry.key.size);
    }
    if (item->gaps.size > 0) {
        memcpy(page + offset + header + item->entry.key.size, item->gaps.data, item->gaps.size);
        page[offset + size - 1] = (uint8_t)item->gaps.size;
        size |= HAS_LIST;
    }
    uint8_t *at = page + BTREE_SLOTS_AT + (size_t)slot * SLOT_BYTES;
    put_u16(at, (uint16_t)offset);
    put_u16(at + 2, (uint16_t)size);
}

static void
put_item(uint8_t *page, uint32_t page_size, unsigned slot, const struct btree_item *item)
{
    write_item(page, slot, take_bytes(page, page_size, size_on(page, item)), item);
}

static void
put_high(uint8_t *page, uint32_t page_size, struct btree_entry high)
{
    size_t size = LEAF_ITEM_BYTES + high.key.size;
    size_t offset = take_bytes(page, page_size, size);
    put_u64(page + offset, high.row.v);
    memcpy(page + offset + LEAF_ITEM_BYTES, high.key.data, high.key.size);
    put_u16(page + AT_HIGH_OFFSET, (uint16_t)offset);
    put_u16(page + AT_HIGH_SIZE, (uint16_t)size);
}

/* Appends slots [begin, end) of `from` to `page`. */
static void
copy_items(uint8_t *page, uint32_t page_size, const uint8_t *from, unsigned begin, unsigned end)
{
    for (unsigned slot = begin; slot < end; slot++) {
        struct btree_item item = btree_page_item(from, slot);
        unsigned count = btree_page_count(page);
        put_u16(page + AT_COUNT, (uint16_t)(count + 1));
        put_item(page, page_size, count, &item);
    }
}

static void
compact(uint8_t *page, uint32_t page_size)
{
    uint8_t old[BTREE_PAGE_SIZE_MAX];
    ASSERT(page_size <= sizeof(old));
    memcpy(old, page, page_size);
    btree_page_init(page, btree_page_level(old));
    set_right(page, btree_page_right(old));
    struct btree_entry high;
    if (btree_page_high(old, &high)) {
        put_high(page, page_size, high);
    }
    copy_items(page, page_size, old, 0, btree_page_count(old));
}

void
btree_page_insert(uint8_t *page, uint32_t page_size, unsigned slot,
                  const struct btree_item *item)
{
    if (contiguous(page, page_size) < SLOT_BYTES + size_on(page, item)) {
        compact(page, page_size);
    }
    unsigned count = btree_page_count(page);
    ASSERT(slot <= count);
    uint8_t *at = page + BTREE_SLOTS_AT + (size_t)slot * SLOT_BYTES;
    memmove(at + SLOT_BYTES, at, (size_t)(count - slot) * SLOT_BYTES);
    put_u16(page + AT_COUNT, (uint16_t)(count + 1));
    put_item(page, page_size, slot, item);
}

static void
add_garbage(uint8_t *page, size_t size)
{
    put_u16(page + AT_GARBAGE, (uint16_t)(get_u16(page + AT_GARBAGE) + size));
}

void
btree_page_delete(uint8_t *page, unsigned slot)
{
    unsigned count = btree_page_count(page);
    ASSERT(slot < count);
    uint8_t *at = page + BTREE_SLOTS_AT + (size_t)slot * SLOT_BYTES;
    add_garbage(page, item_size(page, slot));
    memmove(at, at + SLOT_BYTES, (size_t)(count - slot - 1) * SLOT_BYTES);
    put_u16(page + AT_COUNT, (uint16_t)(count - 1));
}

/* The item that was written last grows where it is, so a sorted load leaves no garbage. */
void
btree_page_replace(uint8_t *page, uint32_t page_size, unsigned slot,
                   const struct btree_item *item)
{
    const size_t offset = get_u16(slot_at(page, slot)), size = size_on(page, item);
    const size_t room = contiguous(page, page_size), old_size = item_size(page, slot);
    if (offset == data_begin(page, page_size) && size <= room + old_size) {
        put_u16(page + AT_DATA_BEGIN, (uint16_t)(offset + old_size));
        put_item(page, page_size, slot, item);
    } else if (size <= room) {
        add_garbage(page, old_size);
        put_item(page, page_size, slot, item);
    } else {
        btree_page_delete(page, slot);
        btree_page_insert(page, page_size, slot, item);
    }
}

void
btree_page_shrink(uint8_t *page, unsigned slot, const struct btree_item *item)
{
    ASSERT(size_on(page, item) <= item_size(page, slot));
    add_garbage(page, item_size(page, slot) - size_on(page, item));
    write_item(page, slot, get_u16(slot_at(page, slot)), item);
}

size_t
btree_separator(struct btree_entry left, struct btree_entry right, struct row_id *row_out)
{
    size_t common = 0, shorter = MIN(left.key.size, right.key.size);
    while (common < shorter && left.key.data[common] == right.key.data[common]) {
        common++;
    }
    if (common == right.key.size) { /* equal keys: only the rows tell them apart */
        *row_out = right.row;
        return right.key.size;
    }
    row_out->v = 0;
    return common + 1;
}

static size_t
item_bytes(const uint8_t *page, unsigned slot)
{
    return SLOT_BYTES + item_size(page, slot);
}

/* Of an ascending load: as many as fit beside the high key that the page gets now. */
static unsigned
full_left(const uint8_t *page, uint32_t page_size, size_t new_key_size)
{
    unsigned keep = 0, count = btree_page_count(page);
    size_t header = item_header(page), used = BTREE_SLOTS_AT;
    while (keep < count) {
        used += item_bytes(page, keep);
        size_t high =
            keep + 1 < count ? item_bytes(page, keep + 1) - SLOT_BYTES - header : new_key_size;
        if (used + LEAF_ITEM_BYTES + high > page_size) {
            break;
        }
        keep++;
    }
    return keep;
}

static bool
has_key(const uint8_t *leaf, unsigned slot, struct slice key)
{
    return slice_equal(slot_entry(leaf, LEAF_ITEM_BYTES, slot).key, key);
}

/* If the rows of `key` take half of the leaf and end in or just before `slot`, returns the
 * slot behind them. Otherwise returns 0. */
static unsigned
end_of_long_run(const uint8_t *leaf, uint32_t page_size, unsigned slot, struct slice key)
{
    const unsigned count = btree_page_count(leaf);
    const unsigned end = slot < count && has_key(leaf, slot, key) ? slot + 1 : slot;
    struct btree_entry high;
    if (end < count ? has_key(leaf, end, key)
                    : btree_page_high(leaf, &high) && slice_equal(high.key, key)) {
        return 0;
    }
    size_t bytes = 0;
    for (unsigned i = end; i > 0 && has_key(leaf, i - 1, key); i--) {
        bytes += item_bytes(leaf, i - 1);
    }
    return bytes >= page_size / 2 ? end : 0;
}

/* How many items stay left, so that the new one of `key` at `slot` likely fits on its side. An
 * ascending load (the last slot of the last page) leaves the left page full. The rows of a
 * frequent key are such a load, too: the key gets a last leaf of its own, and fills it. */
static unsigned
split_point(const uint8_t *page, uint32_t page_size, unsigned slot, struct slice key)
{
    unsigned count = btree_page_count(page);
    size_t bytes = SLOT_BYTES + item_header(page) + key.size;
    if (slot == count && btree_page_right(page).page.v == PAGE_NO_NONE) {
        return full_left(page, page_size, key.size);
    }
    unsigned end = page[AT_LEVEL] == 0 ? end_of_long_run(page, page_size, slot, key) : 0;
    if (end > 0) { /* a new row within the last list is not beyond all items */
        end = MIN(end, slot == count ? count : count - 1);
        return MIN(end, full_left(page, page_size, key.size));
    }
    size_t total = bytes, left = 0;
    for (unsigned i = 0; i < count; i++) {
        total += item_bytes(page, i);
    }
    unsigned keep = 0;
    while (keep < count && left < total / 2) {
        left += item_bytes(page, keep) + (keep == slot ? bytes : 0);
        keep++;
    }
    return MAX(1U, MIN(keep, count - 1));
}

struct row_id
btree_page_split(uint8_t *left, uint8_t *right, struct btree_link right_link,
                 uint32_t page_size, unsigned slot, const struct btree_item *item,
                 struct buf *separator_out)
{
    uint8_t old[BTREE_PAGE_SIZE_MAX];
    ASSERT(page_size <= sizeof(old));
    memcpy(old, left, page_size);
    unsigned count = btree_page_count(old);
    unsigned keep = split_point(old, page_size, slot, item->entry.key);
    ASSERT(keep > 0 && keep <= count);
    struct btree_entry left_last = btree_page_item(old, keep - 1).entry;
    const struct btree_item right_item = keep < count ? btree_page_item(old, keep) : *item;
    struct btree_entry right_first = btree_item_first(&right_item);
    struct btree_entry separator = right_first, high;
    if (btree_page_level(old) == 0) {
        separator.key.size = btree_separator(left_last, right_first, &separator.row);
    }
    btree_page_init(right, btree_page_level(old));
    set_right(right, btree_page_right(old));
    if (btree_page_high(old, &high)) {
        put_high(right, page_size, high);
    }
    copy_items(right, page_size, old, keep, count);
    btree_page_init(left, btree_page_level(old));
    set_right(left, right_link);
    put_high(left, page_size, separator);
    copy_items(left, page_size, old, 0, keep);
    buf_append(separator_out, separator.key.data, separator.key.size);
    return separator.row;
}

void
btree_page_close(uint8_t *page, uint32_t page_size, struct btree_entry high,
                 struct btree_link right)
{
    ASSERT(right.page.v != PAGE_NO_NONE && right.page.v != 0);
    set_right(page, right);
    put_high(page, page_size, high);
}

void
btree_page_push_down(uint8_t *root, uint8_t *below, struct btree_link below_link,
                     uint32_t page_size)
{
    unsigned level = btree_page_level(root);
    memcpy(below + PAGE_HEADER_BYTES, root + PAGE_HEADER_BYTES, AT_USE - PAGE_HEADER_BYTES);
    memcpy(below + BTREE_SLOTS_AT, root + BTREE_SLOTS_AT, page_size - BTREE_SLOTS_AT);
    btree_page_init(root, level + 1);
    btree_page_insert(root, page_size, 0, &(struct btree_item){.child = below_link});
}

/* ---- merging ---- */

/* Of `left` after it has absorbed `right`. */
static size_t
used_together(const uint8_t *left, const uint8_t *right, uint32_t page_size)
{
    size_t used = btree_page_used(left, page_size) - get_u16(left + AT_HIGH_SIZE) +
                  get_u16(right + AT_HIGH_SIZE);
    if (btree_page_level(right) > 0) {
        return used;
    }
    return used + btree_page_used(right, page_size) - BTREE_SLOTS_AT -
           get_u16(right + AT_HIGH_SIZE);
}

bool
btree_page_can_absorb(const uint8_t *left, const uint8_t *right, uint32_t page_size)
{
    size_t used = used_together(left, right, page_size);
    if (btree_page_level(right) > 0) {
        return btree_page_count(right) == 1 && used <= page_size;
    }
    /* A page that is full again after a merge would be split again soon. */
    return used <= (btree_page_count(right) == 0 ? page_size : page_size / 4 * 3);
}

void
btree_page_absorb(uint8_t *left, const uint8_t *right, uint32_t page_size)
{
    uint8_t old[BTREE_PAGE_SIZE_MAX];
    struct btree_entry high;
    ASSERT(page_size <= sizeof(old));
    memcpy(old, left, page_size);
    btree_page_init(left, btree_page_level(old));
    set_right(left, btree_page_right(right));
    if (btree_page_high(right, &high)) {
        put_high(left, page_size, high);
    }
    copy_items(left, page_size, old, 0, btree_page_count(old));
    if (btree_page_level(right) == 0) {
        copy_items(left, page_size, right, 0, btree_page_count(right));
    }
}

/* ---- free pages ---- */

struct page_no
btree_page_free_list(const uint8_t *root)
{
    return page_or_none(get_u32(root + AT_FREE_LIST));
}

uint32_t
btree_page_next_use(const uint8_t *root)
{
    return get_u32(root + AT_FREED) + 1;
}

void
btree_page_begin_use(uint8_t *page, uint32_t use)
{
    ASSERT(btree_page_use(page) == 0 && use != 0);
    put_u32(page + AT_USE, use);
}

unsigned
btree_page_free_count(const uint8_t *list)
{
    ASSERT(btree_page_level(list) == BTREE_LEVEL_FREE);
    return btree_page_count(list);
}

struct page_no
btree_page_free_item(const uint8_t *list, unsigned i)
{
    ASSERT(i < btree_page_free_count(list));
    return (struct page_no){get_u32(slot_at(list, i))};
}

static void
clear(uint8_t *page, uint32_t page_size)
{
    memset(page + PAGE_HEADER_BYTES, 0, page_size - PAGE_HEADER_BYTES);
}

void
btree_page_free(uint8_t *page, struct page_no no, uint8_t *list, uint32_t page_size,
                uint8_t *root)
{
    unsigned count = list == NULL ? 0 : btree_page_free_count(list);
    uint32_t freed = get_u32(root + AT_FREED) + 1;
    put_u32(root + AT_FREED, freed == UINT32_MAX ? 0 : freed);
    clear(page, page_size);
    if (list != NULL && BTREE_SLOTS_AT + (size_t)(count + 1) * SLOT_BYTES <= page_size) {
        put_u32(list + BTREE_SLOTS_AT + (size_t)count * SLOT_BYTES, no.v);
        put_u16(list + AT_COUNT, (uint16_t)(count + 1));
        return;
    }
    btree_page_init(page, BTREE_LEVEL_FREE);
    put_u32(page + AT_RIGHT, get_u32(root + AT_FREE_LIST));
    put_u32(root + AT_FREE_LIST, no.v);
}

struct page_no
btree_page_next_free(const uint8_t *list, struct page_no no)
{
    unsigned count = btree_page_free_count(list);
    return count == 0 ? no : btree_page_free_item(list, count - 1);
}

void
btree_page_take_free(uint8_t *page, uint8_t *list, uint32_t page_size, uint8_t *root)
{
    unsigned count = btree_page_free_count(list);
    ASSERT((count == 0) == (page == list));
    if (count == 0) {
        put_u32(root + AT_FREE_LIST, get_u32(list + AT_RIGHT));
        clear(page, page_size);
    } else {
        put_u16(list + AT_COUNT, (uint16_t)(count - 1));
    }
}

static const char *
check_order(const uint8_t *page)
{
    struct btree_entry high;
    bool bounded = btree_page_high(page, &high);
    unsigned count = btree_page_count(page);
    unsigned first = btree_page_level(page) == 0 ? 0 : 1; /* slot 0 of an inner page: any key */
    for (unsigned slot = first; slot < count; slot++) {
        const struct btree_item item = btree_page_item(page, slot);
        if (!row_list_is_valid(item.entry.row, item.gaps)) {
            return "a list of rows is damaged";
        }
        if (slot > first && btree_compare(btree_page_item(page, slot - 1).entry,
                                          btree_item_first(&item)) >= 0) {
            return "items are out of order";
        }
        if (bounded && btree_compare(item.entry, high) >= 0) {
            return "an item is not below the high key";
        }
    }
    return NULL;
}

/* Can the item, which ends at `end` and has `size` bytes, have the list that it claims? */
static bool
holds_list(const uint8_t *page, size_t end, size_t size)
{
    return page[AT_LEVEL] == 0 && page[end - 1] > 0 &&
           LEAF_ITEM_BYTES + (size_t)page[end - 1] < size;
}

bool
btree_page_check(const uint8_t *page, uint32_t page_size, const char **why_out)
{
    size_t begin = data_begin(page, page_size), used = 0;
    unsigned count = btree_page_count(page);
    *why_out = NULL;
    if (begin > page_size || BTREE_SLOTS_AT + (size_t)count * SLOT_BYTES > begin) {
        *why_out = "slots run into the items";
        return false;
    }
    for (unsigned slot = 0; slot < count; slot++) {
        size_t offset = get_u16(slot_at(page, slot)), size = item_size(page, slot);
        if (offset < begin || size < item_header(page) || offset + size > page_size) {
            *why_out = "a slot points outside the items";
            return false;
        }
        if (get_u16(slot_at(page, slot) + 2) >= HAS_LIST &&
            !holds_list(page, offset + size, size)) {
            *why_out = "a list of rows does not fit its item";
            return false;
        }
        used += size;
    }
    size_t high_offset = get_u16(page + AT_HIGH_OFFSET);
    size_t high_size = high_offset == 0 ? 0 : get_u16(page + AT_HIGH_SIZE);
    if (high_offset != 0 && (high_offset < begin || high_offset + high_size > page_size ||
                             high_size < LEAF_ITEM_BYTES)) {
        *why_out = "the high key lies outside the items";
        return false;
    }
    if (used + high_size + get_u16(page + AT_GARBAGE) != page_size - begin) {
        *why_out = "items and garbage do not add up to the page";
    } else if ((high_offset == 0) != (btree_page_right(page).page.v == PAGE_NO_NONE)) {
        *why_out = "a page has a right sibling without a high key, or the other way round";
    } else {
        *why_out = check_order(page);
    }
    return *why_out == NULL;
}
