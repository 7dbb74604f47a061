/* btree.h: an index tree: entries (key, row id) in order.
 *
 * Promises: readers and writers go on together (Lehman and Yao: every page knows its right
 *           sibling and the key where that begins). Page 0 is the root for ever. A split is
 *           whole within one hold of the gate; the parent hears of it in a later one, and if a
 *           crash comes between, the right link serves. A leaf that removals leave nearly empty
 *           is merged into its left sibling, and its page used again.
 * Does not: know rows: the unique check and vacuum's look at the row are callbacks that run
 *           under the leaf's exclusive latch, inside the gate (rule 8).  Borrows: pages.
 * Thread:   any.
 * Fails:    as pages.h; STATUS_LIMIT 54000 for a key beyond btree_key_max().
 * See:      storage/btree/README.md, docs/format/btree.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/btree/btree_page.h"

#include <stdatomic.h>

struct btree {
    struct pages *pages;
    struct space_id space;
    uint32_t page_size;
    /* Number of the last leaf, once an entry went to its end; 0: unknown. Rising keys need no
     * descent then. Kept by the owner with the tree; NULL: nowhere. */
    _Atomic(uint32_t) *last_leaf;
};

/* Pages that must be in memory for a step inside the gate: pinned outside, kept until the
 * operation ends. */
#define WARM_PAGES_MAX 8
struct warm {
    struct page *pinned[WARM_PAGES_MAX];
    unsigned count, next;
    /* set by a step that answers STATUS_AGAIN: what it lacked */
    bool need_room, need_page;
    struct space_id space;
    struct page_no no;
};
/* As page_pin(PIN_IN_GATE); a miss is noted in warm and answered with STATUS_AGAIN. */
MUST_CHECK enum status warm_pin(struct warm *warm, struct pages *pages, struct space_id space,
                                struct page_no no, struct page **page_out, struct diag *diag);
/* As page_append(). */
MUST_CHECK enum status warm_append(struct warm *warm, struct pages *pages,
                                   struct space_id space, struct page_no *no_out,
                                   struct page **page_out, struct diag *diag);
/* Outside the gate: appends zeroed pages until the space has page `no`. Two at once may append
 * more than needed. */
MUST_CHECK enum status warm_reach(struct warm *warm, struct pages *pages, struct space_id space,
                                  struct page_no no, struct diag *diag);
/* Outside the gate: the page will be there inside it. */
MUST_CHECK enum status warm_keep(struct warm *warm, struct pages *pages, struct space_id space,
                                 struct page_no no, struct diag *diag);
/* Outside the gate, after STATUS_AGAIN: fetches what was lacking. */
MUST_CHECK enum status warm_fetch(struct warm *warm, struct pages *pages, struct diag *diag);
void warm_release(struct warm *warm);

/* What an insertion asks of its caller. */
struct btree_hooks {
    void *arg;
    struct warm *warm;
    /* Right after each gate_enter(): may this writer still write? (rule 3) NULL: yes. */
    enum status (*admit)(void *arg, struct diag *diag);
    /* Unique check, NULL for none: an entry of the same key belongs to `other`. STATUS_OK: not
     * in the way. Any other status ends the insertion with it, except STATUS_AGAIN with
     * something noted in warm, which is fetched before the insertion starts over. */
    enum status (*check)(void *arg, struct row_id other, struct diag *diag);
    /* The check has asked about an entry, and the key's next leaf is not in memory. STATUS_OK:
     * the other entries are not in the way. Other statuses as above; NULL: STATUS_AGAIN. */
    enum status (*lacks_leaf)(void *arg);
    /* The checked entry is there, and no other check of its key has run since. May be NULL. */
    void (*passed)(void *arg, struct btree_entry entry);
};

/* Outside the gate. An entry that is there already stays (after the check). */
MUST_CHECK enum status btree_insert(const struct btree *tree, struct btree_entry entry,
                                    const struct btree_hooks *hooks, struct diag *diag);

/* As page_read_ahead() for the leaf of an entry. Reads the pages above it; if that fails, the
 * diag says why. Outside the gate. */
void btree_read_ahead(const struct btree *tree, struct btree_entry entry, struct diag *diag);

/* Inserts entries of the sorted list from `at` on that belong to one leaf, under one latch:
 * *done_out of them, and 0 when the first needs btree_insert(). `unique`: entries without NULL
 * whose key is there already are such, too; hooks->check is not asked. STATUS_AGAIN as for the
 * steps inside the gate: warm_fetch(), then again. Outside the gate. */
struct key_list;
MUST_CHECK enum status btree_insert_run(const struct btree *tree, const struct key_list *list,
                                        size_t at, bool unique, const struct btree_hooks *hooks,
                                        size_t *done_out, struct diag *diag);

/* Removes entries of the sorted list from *at on that lie on one leaf, under one latch; *at
 * moves behind those that are settled. Asks `keep` for each that is there whether it must stay;
 * statuses as for check above. Outside the gate, by one thread of a tree at a time. */
typedef enum status (*btree_keep_fn)(void *arg, struct btree_entry entry, bool *keep_out,
                                     struct diag *diag);
MUST_CHECK enum status btree_remove_run(const struct btree *tree, const struct key_list *list,
                                        size_t *at, struct warm *warm, btree_keep_fn keep,
                                        void *arg, size_t *removed_out, struct diag *diag);

/* ---- reading: a leaf at a time, copied ---- */
struct btree_bound {
    struct slice key; /* data NULL: unbounded; compared over its own length */
    bool inclusive;
};

struct btree_copied {
    uint16_t offset, size; /* of the key in `bytes` */
    uint16_t slot, mark;   /* where it lay on its leaf; see btree_page_mark() */
    struct row_id row;
};

struct btree_cursor {
    struct btree tree;
    bool backward, done;
    struct buf from, to;    /* keys in [from, to); to empty: no end */
    struct btree_link next; /* forward: leaf to read next; none: find `from` */
    struct buf upper;       /* backward: go on below this entry; forward: from it on */
    struct row_id upper_row;
    bool upper_open;              /* backward: from the very end */
    bool is_within_leaf;          /* forward: `upper` is where it has stopped on a leaf */
    struct buf bytes;             /* keys of the entries */
    struct btree_copied *entries; /* of the leaf last read, in the cursor's direction */
    unsigned count, capacity;
    struct btree_link leaf; /* that they are of */
    bool copies_notes;      /* the caller's to set; a start leaves it */
    /* The caller's to set while it looks up one key after another in the same tree. If two in
     * turn have begun on one leaf, the next one tries that leaf before it descends. */
    bool tries_last_leaf;
    bool has_stayed;
    uint16_t first_slot;          /* a guess for the next start on `first_leaf`; 0: none */
    struct btree_link first_leaf; /* of the last forward start */
    struct buf note;              /* of that leaf (page/page_note.h); empty: it has none */
};

void btree_cursor_init(struct btree_cursor *cursor);
void btree_cursor_deinit(struct btree_cursor *cursor);
/* Starts (over), keeping memory. The bounds are copied. */
void btree_cursor_start(struct btree_cursor *cursor, const struct btree *tree,
                        struct btree_bound low, struct btree_bound high, bool backward);
/* Copies the entries within the bounds of the next leaf that has some; count 0: the end. A leaf
 * with long lists of rows comes in several parts. */
MUST_CHECK enum status btree_cursor_next(struct btree_cursor *cursor, struct diag *diag);

static inline size_t
btree_cursor_bytes(const struct btree_cursor *cursor)
{
    return cursor->from.capacity + cursor->to.capacity + cursor->upper.capacity +
           cursor->bytes.capacity + cursor->capacity * sizeof(*cursor->entries);
}

static inline struct btree_entry
btree_cursor_entry(const struct btree_cursor *cursor, unsigned i)
{
    const struct btree_copied *copied = &cursor->entries[i];
    return (struct btree_entry){
        .key = slice_make(cursor->bytes.data + copied->offset, copied->size),
        .row = copied->row};
}

#define BTREE_ROWS_END UINT64_MAX
struct btree_rows {
    struct row_id *items; /* the caller's */
    unsigned count, capacity;
    struct row_id rest; /* where to read on; BTREE_ROWS_END: the key has no more rows */
};
/* Reads rows of from.key, from from.row on, out of one leaf, which may have none. */
MUST_CHECK enum status btree_read_rows(const struct btree *tree, struct btree_entry from,
                                       struct btree_rows *rows, struct diag *diag);

/* ---- bulk build into an empty tree that nobody else knows yet; outside the gate ---- */
struct btree_build;
struct btree_build *btree_build_new(const struct btree *tree, size_t longest_key);
/* In rising order. */
MUST_CHECK enum status btree_build_add(struct btree_build *build, struct btree_entry entry,
                                       struct diag *diag);
MUST_CHECK enum status btree_build_finish(struct btree_build *build, struct diag *diag);
void btree_build_delete(struct btree_build *build);

/* Is the entry there? For verify. */
MUST_CHECK enum status btree_contains(const struct btree *tree, struct btree_entry entry,
                                      bool *found_out, struct diag *diag);

/* ---- inside the package ---- */
/* A page that was found, pinned but not latched: the same page while its use stands. */
struct btree_place {
    struct page *page;
    uint32_t use;
};

/* Latches it; false, unlatched: it was freed meanwhile, or the root has grown. */
bool btree__latch_place(const struct btree_place *place, unsigned level);
/* Finds, unlatched, a page of `level` at or left of the one that covers `entry`; with `before`
 * at or left of the one that covers what comes before `entry`. The tree is not empty and has
 * that level. Outside the gate. */
MUST_CHECK enum status btree__descend(const struct btree *tree, struct btree_entry entry,
                                      unsigned level, bool before,
                                      struct btree_place *place_out, struct diag *diag);
/* Moves the exclusive latch right to the page that covers `entry` (or what comes before it),
 * inside the gate. `held` is latched; *page_out is latched and pinned once more, and may be
 * `held` itself. */
MUST_CHECK enum status btree__move_right(const struct btree *tree, struct page *held,
                                         struct btree_entry entry, bool before,
                                         struct warm *warm, struct page **page_out,
                                         struct diag *diag);
void btree__let_go(struct page *page, const struct page *held);
/* Where to start looking for the place of `from`, pinned. STATUS_AGAIN: the tree is empty. */
MUST_CHECK enum status btree__find_start(const struct btree *tree, struct btree_entry from,
                                         unsigned level, struct btree_place *start_out,
                                         struct diag *diag);
/* Enters the gate; not when the writer is refused. */
MUST_CHECK enum status btree__enter_admitted(const struct btree *tree,
                                             const struct btree_hooks *hooks,
                                             struct diag *diag);
/* An entry went to the leaf, which is latched: if it is the last one of the tree, remember it.
 */
void btree__note_last_leaf(const struct btree *tree, struct page *page);
/* What is needed to free a page or to take one: latched, inside the gate, after pages of the
 * tree. `root`: if the caller has it latched, else NULL. */
struct btree_free {
    struct page *root, *list; /* list NULL: no page is free */
    bool root_is_callers;
};
MUST_CHECK enum status btree__latch_free(const struct btree *tree, struct warm *warm,
                                         struct page *root, struct btree_free *free_out,
                                         struct diag *diag);
void btree__unlatch_free(const struct btree_free *free);
/* `page` is latched and dirty, and no link leads to it any more. */
void btree__free_page(const struct btree *tree, const struct btree_free *free,
                      struct page *page);
/* An empty page, pinned, latched and dirty: a free one, or appended. `root` as above. */
MUST_CHECK enum status btree__new_page(const struct btree *tree, struct warm *warm,
                                       struct page *root, struct btree_link *link_out,
                                       struct page **page_out, struct diag *diag);
/* Tells the parents of the page at `child`, of `level`, that begins at `separator`. */
MUST_CHECK enum status btree__tell_parent(const struct btree *tree, unsigned level,
                                          struct btree_entry separator, struct btree_link child,
                                          struct warm *warm, struct diag *diag);
/* The leaf at `leaf`, whose range holds `inside`, has little on it: merges it into its left
 * sibling if that has room. Outside the gate. */
MUST_CHECK enum status btree__merge_leaf(const struct btree *tree, struct btree_link leaf,
                                         struct btree_entry inside, struct warm *warm,
                                         struct diag *diag);
