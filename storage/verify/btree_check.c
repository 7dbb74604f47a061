/* btree_check.c: level by level along the right links. SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "storage/verify/verify.h"

#include <stdlib.h>

struct tree_check {
    const struct btree *tree;
    uint8_t *data; /* of the page at hand */
    struct buf fence;
    struct row_id fence_row; /* everything to come is at or above it */
    uint64_t entry_count;
    uint32_t page_count;
    struct diag *diag;
};

static bool
broken(struct tree_check *check, struct page_no no, const char *why)
{
    (void)diag_fail(check->diag, STATUS_CORRUPT, SQLSTATE_INDEX_CORRUPTED,
                    "index page %u of space %u: %s", no.v, check->tree->space.v, why);
    return false;
}

static bool
read_page(struct tree_check *check, struct page_no no)
{
    struct page *page = NULL;
    if (no.v >= space_page_count(check->tree->pages, check->tree->space)) {
        return broken(check, no, "a link leads beyond the last page");
    }
    if (page_pin(check->tree->pages, check->tree->space, no, PIN_SCAN, &page, check->diag) !=
        STATUS_OK) {
        return false;
    }
    page_latch_shared(page);
    memcpy(check->data, page_data(page), check->tree->page_size);
    page_unlatch(page);
    page_unpin(page);
    return true;
}

static bool
load(struct tree_check *check, struct btree_link link)
{
    return read_page(check, link.page) &&
           (btree_page_use(check->data) == link.use ||
            broken(check, link.page, "the page was freed since the link to it was made"));
}

/* Each page is met once, in one of the levels or on the list of free pages. */
static bool
count_page(struct tree_check *check, struct page_no no)
{
    return ++check->page_count <= space_page_count(check->tree->pages, check->tree->space) ||
           broken(check, no, "the links go in a circle");
}

static bool
check_page(struct tree_check *check, struct page_no no, unsigned level)
{
    const char *why = NULL;
    if (!btree_page_check(check->data, check->tree->page_size, &why)) {
        return broken(check, no, why);
    }
    if (btree_page_level(check->data) != level) {
        return broken(check, no, "the level is not that of its siblings");
    }
    unsigned count = btree_page_count(check->data);
    unsigned first = level == 0 ? 0 : 1;
    struct btree_entry fence = {.key = buf_slice(&check->fence), .row = check->fence_row};
    if (count > first) {
        const struct btree_item lowest = btree_page_item(check->data, first);
        if (btree_compare(btree_item_first(&lowest), fence) < 0) {
            return broken(check, no, "an item lies below the page's lower fence");
        }
    }
    if (level > 0 && count == 0) {
        return broken(check, no, "an inner page is empty");
    }
    for (unsigned slot = 0; level == 0 && slot < count; slot++) {
        check->entry_count += row_list_count(btree_page_item(check->data, slot).gaps);
    }
    return true;
}

/* Follows the right links of one level from its first page. */
static bool
check_level(struct tree_check *check, struct btree_link at, unsigned level,
            struct btree_link *below_out)
{
    buf_clear(&check->fence);
    check->fence_row.v = 0;
    for (bool first = true; at.page.v != PAGE_NO_NONE; first = false) {
        if (!load(check, at) || !check_page(check, at.page, level)) {
            return false;
        }
        if (first && level > 0) {
            *below_out = btree_page_item(check->data, 0).child;
        }
        struct btree_entry high;
        if (btree_page_high(check->data, &high)) {
            buf_clear(&check->fence);
            buf_append(&check->fence, high.key.data, high.key.size);
            check->fence_row = high.row;
        }
        if (!count_page(check, at.page)) {
            return false;
        }
        at = btree_page_right(check->data);
    }
    return true;
}

static bool
is_zeros(const uint8_t *data, size_t size)
{
    return data[0] == 0 && memcmp(data, data + 1, size - 1) == 0;
}

/* The pages that `list` names hold nothing. */
static bool
check_listed(struct tree_check *check, const uint8_t *list)
{
    size_t size = check->tree->page_size - PAGE_HEADER_BYTES;
    for (unsigned i = 0; i < btree_page_free_count(list); i++) {
        struct page_no no = btree_page_free_item(list, i);
        if (!read_page(check, no) || !count_page(check, no)) {
            return false;
        }
        if (!is_zeros(check->data + PAGE_HEADER_BYTES, size)) {
            return broken(check, no, "a page that is listed as free is in use");
        }
    }
    return true;
}

static bool
check_free(struct tree_check *check)
{
    if (!load(check, BTREE_ROOT)) {
        return false;
    }
    bool good = true;
    struct page_no no = btree_page_free_list(check->data);
    uint8_t *list = malloc(check->tree->page_size);
    ASSERT(list != NULL);
    while (good && no.v != PAGE_NO_NONE) {
        good = read_page(check, no) && count_page(check, no);
        if (good && btree_page_level(check->data) != BTREE_LEVEL_FREE) {
            good = broken(check, no, "a list of free pages is in use");
        }
        if (good) {
            memcpy(list, check->data, check->tree->page_size);
            no = btree_page_right(list).page;
            good = check_listed(check, list);
        }
    }
    free(list);
    return good;
}

bool
btree_check(const struct btree *tree, uint64_t *entry_count_out, struct diag *diag)
{
    *entry_count_out = 0;
    if (space_page_count(tree->pages, tree->space) == 0) {
        return true;
    }
    struct tree_check check = {.tree = tree, .diag = diag, .data = malloc(tree->page_size)};
    ASSERT(check.data != NULL);
    struct btree_link at = BTREE_ROOT;
    bool good = load(&check, at);
    for (unsigned level = btree_page_level(check.data) + 1; good && level-- > 0;) {
        struct btree_link below = {.page = {PAGE_NO_NONE}};
        good = check_level(&check, at, level, &below);
        at = below;
    }
    good = good && check_free(&check);
    *entry_count_out = check.entry_count;
    buf_deinit(&check.fence);
    free(check.data);
    return good;
}
