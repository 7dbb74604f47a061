/* btree.c: finding and inserting entries. Latches: a writer holds at most the leaf it
 * checks and pages further right; readers hold one page at a time. Parents are latched after
 * their children were let go.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/btree/btree.h"
#include "base/errors.h"
#include "base/wait.h"
#include "storage/btree/btree_leaf.h"

static enum status
too_deep(struct diag *diag, const struct btree *tree)
{
    return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_INDEX_CORRUPTED,
                     "the index in space %u has no leaf where one must be", tree->space.v);
}

/* Does the page end before `entry`, or before what comes before it? */
static bool
ends_before(const uint8_t *page, struct btree_entry entry, bool before)
{
    struct btree_entry high;
    return btree_page_high(page, &high) &&
           (before ? btree_compare(high, entry) < 0 : btree_compare(entry, high) >= 0);
}

/* Next page on the way down, under the page's shared latch. */
static struct btree_link
next_down(const uint8_t *page, struct btree_entry entry, bool before)
{
    if (ends_before(page, entry, before)) {
        return btree_page_right(page);
    }
    unsigned slot = btree_page_child_slot(page, entry);
    if (before && slot > 0 && btree_compare(btree_page_item(page, slot).entry, entry) == 0) {
        slot--;
    }
    return btree_page_item(page, slot).child;
}

enum status
btree__descend(const struct btree *tree, struct btree_entry entry, unsigned level, bool before,
               struct btree_place *place_out, struct diag *diag)
{
    struct btree_link at = BTREE_ROOT;
    *place_out = (struct btree_place){0};
    for (unsigned steps = 0; steps < 1U << 20; steps++) {
        struct page *page = NULL;
        TRY(page_pin(tree->pages, tree->space, at.page, 0, &page, diag));
        page_latch_shared(page);
        const uint8_t *data = page_data(page);
        bool stale = btree_page_use(data) != at.use;
        if (!stale && btree_page_level(data) <= level) {
            bool found = btree_page_level(data) == level;
            page_unlatch(page);
            if (found) {
                *place_out = (struct btree_place){page, at.use};
                return STATUS_OK;
            }
            page_unpin(page);
            break;
        }
        at = stale ? BTREE_ROOT : next_down(data, entry, before);
        page_unlatch(page);
        page_unpin(page);
    }
    return too_deep(diag, tree);
}

void
btree_read_ahead(const struct btree *tree, struct btree_entry entry, struct diag *diag)
{
    struct btree_place parent;
    if (space_page_count(tree->pages, tree->space) <= 1 ||
        btree__descend(tree, entry, 1, false, &parent, diag) != STATUS_OK) {
        return;
    }
    page_latch_shared(parent.page);
    const uint8_t *data = page_data(parent.page);
    bool stands = btree_page_use(data) == parent.use && btree_page_level(data) == 1;
    struct btree_link leaf = stands ? next_down(data, entry, false) : BTREE_ROOT;
    page_unlatch(parent.page);
    page_unpin(parent.page);
    page_read_ahead(tree->pages, tree->space, leaf.page);
}

bool
btree__latch_place(const struct btree_place *place, unsigned level)
{
    page_latch_exclusive(place->page);
    const uint8_t *data = page_data(place->page);
    bool same = btree_page_use(data) == place->use && btree_page_level(data) == level;
    if (!same) {
        page_unlatch(place->page);
    }
    return same;
}

enum status
btree__move_right(const struct btree *tree, struct page *held, struct btree_entry entry,
                  bool before, struct warm *warm, struct page **page_out, struct diag *diag)
{
    struct page *page = held;
    page_ref(page);
    while (ends_before(page_data(page), entry, before)) {
        struct page *right = NULL; /* it stays in use while we have its left sibling latched */
        enum status status = warm_pin(warm, tree->pages, tree->space,
                                      btree_page_right(page_data(page)).page, &right, diag);
        if (status == STATUS_OK) {
            page_latch_exclusive(right);
        }
        btree__let_go(page, held);
        if (status != STATUS_OK) {
            return status;
        }
        page = right;
    }
    *page_out = page;
    return STATUS_OK;
}

void
btree__let_go(struct page *page, const struct page *held)
{
    if (page != held) {
        page_unlatch(page);
    }
    page_unpin(page);
}

/* ---- insertion ---- */
struct insertion {
    const struct btree *tree;
    struct btree_item item;
    unsigned level;
    const struct btree_hooks *hooks;
    struct warm *warm;
    struct btree_place near; /* of a checked item, at or left of its leaf; no page: unknown */
    bool split;              /* what the last step left for the parent */
    struct btree_item separator;
    struct buf separator_key;
};

/* The root is full and dirty. Its content moves to a new page, so that a split can follow. */
static enum status
push_root_down(struct insertion *in, struct page *root, struct diag *diag)
{
    struct btree_link link;
    struct page *below = NULL;
    TRY(btree__new_page(in->tree, in->warm, root, &link, &below, diag));
    btree_page_push_down(page_data(root), page_data(below), link, in->tree->page_size);
    page_unlatch(below);
    page_unpin(below);
    in->warm->need_room = false;
    return STATUS_AGAIN;
}

/* Returns false if the page has no room. A key that was checked for uniqueness is hardly ever
 * repeated, so it does not look for an item to join. */
static bool
add_item(const struct insertion *in, uint8_t *data, unsigned slot)
{
    const struct btree *tree = in->tree;
    if (in->level == 0) {
        return btree_leaf_add(data, tree->page_size, slot, in->item.entry,
                              in->hooks->check == NULL && btree_leaf_may_list(tree->pages));
    }
    bool fits = btree_page_fits(data, tree->page_size, in->item.entry.key.size);
    if (fits) {
        btree_page_insert(data, tree->page_size, slot, &in->item);
    }
    return fits;
}

/* Splits `page`, which is latched and dirty; the item goes to its side if it fits there.
 * STATUS_AGAIN without it. */
static enum status
split(struct insertion *in, struct page *page, unsigned slot, struct diag *diag)
{
    const struct btree *tree = in->tree;
    struct btree_link link;
    struct page *right = NULL;
    TRY(btree__new_page(tree, in->warm, NULL, &link, &right, diag));
    uint8_t *left_data = page_data(page), *right_data = page_data(right);
    buf_clear(&in->separator_key);
    in->separator.entry.row = btree_page_split(left_data, right_data, link, tree->page_size,
                                               slot, &in->item, &in->separator_key);
    in->separator.entry.key = buf_slice(&in->separator_key);
    in->separator.child = link;
    in->split = true;
    bool to_right = btree_compare(in->item.entry, in->separator.entry) >= 0;
    uint8_t *data = to_right ? right_data : left_data;
    bool fits = add_item(in, data, btree_page_lower_bound(data, in->item.entry));
    page_unlatch(right);
    page_unpin(right);
    return fits ? STATUS_OK : STATUS_AGAIN;
}

void
btree__note_last_leaf(const struct btree *tree, struct page *page)
{
    uint32_t no = page_number(page).v;
    if (tree->last_leaf != NULL && btree_page_right(page_data(page)).page.v == PAGE_NO_NONE &&
        atomic_load_explicit(tree->last_leaf, memory_order_relaxed) != no) {
        atomic_store_explicit(tree->last_leaf, no, memory_order_relaxed);
    }
}

/* `page` covers the item and is latched. */
static enum status
put_on_page(struct insertion *in, struct page *page, struct diag *diag)
{
    uint8_t *data = page_data(page);
    unsigned slot = btree_page_lower_bound(data, in->item.entry);
    if (in->level > 0) {
        slot = MAX(slot, 1U); /* slot 0 stands for everything below */
    }
    if (btree_leaf_has(data, slot, in->item.entry)) { /* an inner item is one without a list */
        return STATUS_OK;
    }
    const bool is_at_end = in->level == 0 && slot == btree_page_count(data);
    page_dirty(page);
    if (add_item(in, data, slot)) {
        if (is_at_end) {
            btree__note_last_leaf(in->tree, page);
        }
        return STATUS_OK;
    }
    if (page_number(page).v == 0) {
        return push_root_down(in, page, diag);
    }
    return split(in, page, slot, diag);
}

static enum status
check_rows(struct insertion *in, const struct btree_item *item, struct diag *diag)
{
    struct row_id rows[ROW_LIST_MAX];
    const unsigned count = row_list_read(item->entry.row, item->gaps, rows);
    for (unsigned i = 0; i < count; i++) {
        if (rows[i].v != in->item.entry.row.v) {
            TRY(in->hooks->check(in->hooks->arg, rows[i], diag));
        }
    }
    return STATUS_OK;
}

/* Asks about every entry of the same key, from `first` (latched, covers (key, row 0)) to the
 * right. Nobody else can pass: all who insert this key latch `first`. */
static enum status
check_unique(struct insertion *in, struct page *first, struct diag *diag)
{
    struct btree_entry own = in->item.entry, from = {.key = own.key};
    struct page *page = first;
    enum status status = STATUS_OK;
    bool has_asked = false;
    page_ref(page);
    for (unsigned slot = btree_page_lower_bound(page_data(page), from);; slot++) {
        const uint8_t *data = page_data(page);
        if (slot < btree_page_count(data)) {
            const struct btree_item item = btree_page_item(data, slot);
            if (!slice_equal(item.entry.key, own.key)) {
                break;
            }
            status = check_rows(in, &item, diag);
            has_asked = true;
            if (status != STATUS_OK) {
                break;
            }
            continue;
        }
        struct btree_entry high;
        if (!btree_page_high(data, &high) || slice_compare(high.key, own.key) > 0) {
            break;
        }
        struct page *right = NULL;
        status = warm_pin(in->warm, in->tree->pages, in->tree->space,
                          btree_page_right(data).page, &right, diag);
        if (status == STATUS_AGAIN && has_asked && in->hooks->lacks_leaf != NULL) {
            status = in->hooks->lacks_leaf(in->hooks->arg);
            break;
        }
        if (status != STATUS_OK) {
            break;
        }
        page_latch_exclusive(right);
        btree__let_go(page, first);
        page = right;
        slot = UINT32_MAX; /* from 0 */
    }
    btree__let_go(page, first);
    return status;
}

/* Latches `near` if it lies right of `first`, which ends before the item. It could lie on the
 * left, so its latch is not waited for. */
static bool
try_near(const struct insertion *in, struct page *first)
{
    struct btree_entry high;
    if (in->near.page == NULL || in->near.page == first ||
        !ends_before(page_data(first), in->item.entry, false) ||
        !btree_page_high(page_data(first), &high) || !page_try_latch_exclusive(in->near.page)) {
        return false;
    }
    const uint8_t *data = page_data(in->near.page);
    const bool is_right = btree_page_use(data) == in->near.use && btree_page_level(data) == 0 &&
                          !ends_before(data, high, false);
    if (!is_right) {
        page_unlatch(in->near.page);
    }
    return is_right;
}

/* `first` stays latched. The leaves between it and `near` need not be in memory. */
static enum status
put_from(struct insertion *in, struct page *first, struct diag *diag)
{
    struct page *from = try_near(in, first) ? in->near.page : first, *page = NULL;
    enum status status =
        btree__move_right(in->tree, from, in->item.entry, false, in->warm, &page, diag);
    if (status == STATUS_OK) {
        status = put_on_page(in, page, diag);
        btree__let_go(page, from);
    }
    if (from != first) {
        page_unlatch(from);
    }
    return status;
}

/* One try inside the gate; `place` is at or left of the page that covers the item. */
static enum status
insert_step(struct insertion *in, const struct btree_place *place, struct diag *diag)
{
    struct page *start = place->page;
    struct page *first = NULL;
    bool unique = in->level == 0 && in->hooks->check != NULL;
    struct btree_entry from = in->item.entry;
    if (unique) {
        from.row.v = 0;
    }
    if (!btree__latch_place(place, in->level)) {
        return STATUS_AGAIN;
    }
    enum status status =
        btree__move_right(in->tree, start, from, false, in->warm, &first, diag);
    if (status != STATUS_OK) {
        page_unlatch(start);
        return status;
    }
    if (first != start) {
        page_unlatch(start);
    }
    if (unique) {
        status = check_unique(in, first, diag);
    }
    if (status == STATUS_OK) {
        status = put_from(in, first, diag);
    }
    if (status == STATUS_OK && unique && in->hooks->passed != NULL) {
        in->hooks->passed(in->hooks->arg, in->item.entry);
    }
    page_unlatch(first);
    page_unpin(first);
    return status;
}

/* Inside the gate: an empty space gets its root, a zeroed page. Two at once may make two pages:
 * the second is never referred to. */
static enum status
make_root(struct insertion *in, struct diag *diag)
{
    if (space_page_count(in->tree->pages, in->tree->space) > 0) {
        return STATUS_OK;
    }
    struct page_no no;
    struct page *page = NULL;
    TRY(warm_append(in->warm, in->tree->pages, in->tree->space, &no, &page, diag));
    page_unlatch(page);
    page_unpin(page);
    return STATUS_OK;
}

enum status
btree__enter_admitted(const struct btree *tree, const struct btree_hooks *hooks,
                      struct diag *diag)
{
    gate_enter(tree->pages);
    enum status status = STATUS_OK;
    if (hooks->admit != NULL) {
        status = hooks->admit(hooks->arg, diag);
    }
    if (status != STATUS_OK) {
        gate_leave(tree->pages);
    }
    return status;
}

/* The last leaf, pinned, if `from` belongs on it or to its right: while the page is in use its
 * lower bound never changes, and it has none above. Otherwise it is forgotten, so that keys in
 * no order pay for it once. */
static bool
try_last_leaf(const struct btree *tree, struct btree_entry from, struct btree_place *place_out)
{
    uint32_t no = tree->last_leaf == NULL
                      ? 0
                      : atomic_load_explicit(tree->last_leaf, memory_order_relaxed);
    struct page *page = NULL;
    if (no == 0 || page_pin(tree->pages, tree->space, (struct page_no){no}, PIN_IN_GATE, &page,
                            NULL) != STATUS_OK) {
        return false;
    }
    page_latch_shared(page);
    const uint8_t *data = page_data(page);
    bool fits = btree_page_level(data) == 0 && btree_page_right(data).page.v == PAGE_NO_NONE &&
                btree_page_count(data) > 0 &&
                btree_compare(btree_page_item(data, 0).entry, from) <= 0;
    *place_out = (struct btree_place){page, btree_page_use(data)};
    page_unlatch(page);
    if (!fits) {
        atomic_store_explicit(tree->last_leaf, 0, memory_order_relaxed);
        page_unpin(page);
    }
    return fits;
}

enum status
btree__find_start(const struct btree *tree, struct btree_entry from, unsigned level,
                  struct btree_place *start_out, struct diag *diag)
{
    if (level == 0 && try_last_leaf(tree, from, start_out)) {
        return STATUS_OK;
    }
    if (space_page_count(tree->pages, tree->space) == 0) {
        return STATUS_AGAIN;
    }
    return btree__descend(tree, from, level, false, start_out, diag);
}

static enum status
insert_once(struct insertion *in, struct diag *diag)
{
    struct pages *pages = in->tree->pages;
    struct btree_place start;
    struct btree_entry from = in->item.entry;
    if (in->level == 0 && in->hooks->check != NULL) {
        from.row.v = 0;
    }
    enum status status = btree__find_start(in->tree, from, in->level, &start, diag);
    if (status == STATUS_AGAIN) {
        TRY(btree__enter_admitted(in->tree, in->hooks, diag));
        status = make_root(in, diag);
        gate_leave(pages);
        return status == STATUS_OK ? STATUS_AGAIN : status;
    }
    TRY(status);
    status = btree__enter_admitted(in->tree, in->hooks, diag);
    if (status == STATUS_OK) {
        status = insert_step(in, &start, diag);
        gate_leave(pages);
    }
    page_unpin(start.page);
    return status;
}

static enum status
insert_at_level(struct insertion *in, struct diag *diag)
{
    for (;;) {
        enum status status = insert_once(in, diag);
        if (in->near.page != NULL) {
            page_unpin(in->near.page);
            in->near.page = NULL;
        }
        if (in->split || status != STATUS_AGAIN) {
            return status;
        }
        TRY(warm_fetch(in->warm, in->tree->pages, diag));
        /* One key's entries may fill many leaves. A new tree may still lack its root. */
        if (in->hooks->check != NULL &&
            space_page_count(in->tree->pages, in->tree->space) > 0) {
            TRY(waiter_progress(in->tree->page_size, diag));
            TRY(btree__descend(in->tree, in->item.entry, 0, false, &in->near, diag));
        }
    }
}

/* Tells the parents of a split, one level after the other. */
static enum status
insert_upwards(struct insertion *in, struct diag *diag)
{
    enum status status = insert_at_level(in, diag);
    const struct btree_hooks parent_hooks = {
        .arg = in->hooks->arg, .warm = in->warm, .admit = in->hooks->admit};
    while (in->split) {
        struct insertion up = {.tree = in->tree,
                               .item = in->separator,
                               .level = in->level + 1,
                               .hooks = &parent_hooks,
                               .warm = in->warm};
        struct buf key = in->separator_key;
        in->separator_key = BUF_EMPTY;
        in->split = false;
        enum status up_status = insert_upwards(&up, diag); /* at most BTREE_LEVELS_MAX deep */
        buf_deinit(&key);
        if (up_status != STATUS_OK) {
            return up_status;
        }
        if (status == STATUS_AGAIN) { /* split, but not yet on the page */
            status = insert_at_level(in, diag);
        }
    }
    buf_deinit(&in->separator_key);
    return status;
}

enum status
btree_insert(const struct btree *tree, struct btree_entry entry,
             const struct btree_hooks *hooks, struct diag *diag)
{
    ASSERT(!gate_held(tree->pages));
    if (entry.key.size > btree_key_max(tree->page_size)) {
        return diag_fail(diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                         "index row size %zu exceeds btree maximum %zu", entry.key.size,
                         btree_key_max(tree->page_size));
    }
    struct insertion in = {
        .tree = tree, .item = {.entry = entry}, .hooks = hooks, .warm = hooks->warm};
    return insert_upwards(&in, diag);
}

enum status
btree__tell_parent(const struct btree *tree, unsigned level, struct btree_entry separator,
                   struct btree_link child, struct warm *warm, struct diag *diag)
{
    const struct btree_hooks hooks = {.warm = warm};
    struct insertion in = {.tree = tree,
                           .item = {.entry = separator, .child = child},
                           .level = level + 1,
                           .hooks = &hooks,
                           .warm = warm};
    return insert_upwards(&in, diag);
}
