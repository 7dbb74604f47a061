/* unlink.c: takes dead versions out of their rows' chains.
 *
 * Chains are walked outside the gate, for a long one may lie on more pages than fit the pool.
 * A chain grows only at its head, and what is dead stays dead. But writers prune dead versions
 * and swing lines meanwhile, so the same lines may come to hold other versions of the same row.
 * Each change therefore verifies under the latch that its line still holds what was found. The
 * address of the tuple tells, because our pin keeps it from being moved or used again.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/heap/row_map.h"
#include "storage/heap/version.h"
#include "storage/heap/walk.h"
#include "storage/vacuum/vacuum_internal.h"

/* What `stop` answers true for, first from the head, and what comes before it. Pages stay
 * pinned until found_release(). */
struct found {
    bool there;
    uint64_t versions_walked;
    struct version_at at, before_at;
    struct page *page, *before; /* before NULL: it is the head */
    const uint8_t *before_bytes;
    struct version version;
};
typedef bool (*stop_fn)(const struct vacuum *vacuum, const struct walk *walk, const void *arg);

static void
found_release(struct found *found)
{
    page_unpin(found->page);
    page_unpin(found->before);
    found->page = found->before = NULL;
}

static void
remember(struct page **pinned, struct page *page)
{
    page_ref(page);
    page_unpin(*pinned);
    *pinned = page;
}

static enum status
find(struct vacuum *vacuum, struct row_id row, stop_fn stop, const void *arg,
     struct found *found, struct diag *diag)
{
    struct walk walk;
    *found = (struct found){.there = true};
    walk_init(&walk, &vacuum->heap, row, NULL);
    enum status status;
    for (;;) {
        unsigned restarts = walk.restarts;
        status = walk_step(&walk, &found->there, diag);
        if (status != STATUS_OK || !found->there) {
            break;
        }
        if (walk.restarts != restarts) { /* at the head again */
            page_unpin(found->before);
            found->before = NULL;
        }
        if (stop(vacuum, &walk, arg)) {
            remember(&found->page, walk.page);
            found->at = walk.at;
            found->version = walk.version;
            break;
        }
        found->versions_walked++;
        remember(&found->before, walk.page);
        found->before_at = walk.at;
        found->before_bytes = walk.version.tuple.data;
    }
    walk_end(&walk);
    return status;
}

static bool
stop_at_ended(const struct vacuum *vacuum, const struct walk *walk, const void *arg)
{
    UNUSED(arg);
    return vacuum__has_ended(vacuum, &walk->version);
}

/* By its bytes, not by its place: a writer may have swung the line, and what lies there now is
 * the living version. */
static bool
stop_at_bytes(const struct vacuum *vacuum, const struct walk *walk, const void *arg)
{
    return walk->version.tuple.data == arg ||
           !version_undone(vacuum->store, &walk->version); /* no undone one lies behind */
}

/* The version before `found` gets `next` as its previous one, if it still has `found`. Nothing
 * happens when a swung line came between: the caller looks again. */
static void
relink(struct vacuum *vacuum, const struct found *found, struct version_at next)
{
    struct version version;
    struct page *page = found->before;
    uint8_t *data = page_data(page);
    gate_enter(vacuum->heap.pages);
    page_latch_exclusive(page);
    if (heap_page_read(data, vacuum->heap.page_size, found->before_at.line, &version) &&
        version.tuple.data == found->before_bytes &&
        version_at_equal(version.prev, found->at)) {
        page_dirty(page);
        version.prev = next;
        version.flags &= (uint8_t)~VERSION_KEYS_SAME;
        heap_page_write_header(data, found->before_at.line, &version);
    }
    page_unlatch(page);
    gate_leave(vacuum->heap.pages);
}

/* The row map names a deleted version that expired: the row is gone. */
static void
forget_row(struct vacuum *vacuum, struct row_id row, const struct found *found,
           struct page *map_page)
{
    struct version now;
    gate_enter(vacuum->heap.pages);
    page_latch_exclusive(map_page);
    page_latch_shared(found->page);
    if (version_at_equal(row_map_get(&vacuum->heap, map_page, row), found->at) &&
        heap_page_read(page_data(found->page), vacuum->heap.page_size, found->at.line, &now) &&
        now.tuple.data == found->version.tuple.data) {
        page_dirty(map_page);
        row_map_put(&vacuum->heap, map_page, row, VERSION_AT_NONE);
    }
    page_unlatch(found->page);
    page_unlatch(map_page);
    gate_leave(vacuum->heap.pages);
}

/* Cuts the row's chain before its first version that expired, until there is none: everything
 * behind is dead and becomes orphans, and the next walk along this chain is short. */
static enum status
cut_expired(struct vacuum *vacuum, struct row_id row, struct page *map_page, struct diag *diag)
{
    for (;;) {
        struct found found;
        enum status status = find(vacuum, row, stop_at_ended, NULL, &found, diag);
        bool there = status == STATUS_OK && found.there;
        if (there && found.before == NULL) {
            forget_row(vacuum, row, &found, map_page);
        } else if (there) {
            relink(vacuum, &found, VERSION_AT_NONE);
        }
        found_release(&found);
        if (!there) {
            if (status == STATUS_OK && found.versions_walked > LONG_CHAIN_VERSIONS) {
                vacuum->chains.versions_walked += found.versions_walked;
                long_chains_note_cut(&vacuum->chains, row);
            }
            return status;
        }
    }
}

/* Leads the chain past an undone version, unless it is the head: to what it wanted to
 * supersede, perhaps undone too, perhaps alive. */
static enum status
bypass_undone(struct vacuum *vacuum, const struct dead *dead, struct diag *diag)
{
    for (;;) {
        struct found found;
        const uint8_t *bytes = dead->version.tuple.data;
        enum status status =
            find(vacuum, dead->version.row, stop_at_bytes, bytes, &found, diag);
        bool there = status == STATUS_OK && found.there && found.before != NULL &&
                     found.version.tuple.data == bytes;
        if (there) {
            relink(vacuum, &found, found.version.prev);
        }
        found_release(&found);
        if (!there) {
            return status;
        }
    }
}

enum status
vacuum__unlink(struct vacuum *vacuum, const struct dead *dead, struct diag *diag)
{
    struct row_id row = dead->version.row;
    struct page *map_page = NULL;
    bool is_undone = version_undone(vacuum->store, &dead->version);
    const bool follows_cut = dead != vacuum->dead && dead[-1].version.row.v == row.v &&
                             !version_undone(vacuum->store, &dead[-1].version);
    if (!is_undone && (follows_cut || long_chains_is_cut(&vacuum->chains, row))) {
        return STATUS_OK;
    }
    TRY(row_map_pin(&vacuum->heap, row, &vacuum->warm, &map_page, diag));
    enum status status = is_undone ? bypass_undone(vacuum, dead, diag)
                                   : cut_expired(vacuum, row, map_page, diag);
    page_unpin(map_page);
    warm_release(&vacuum->warm);
    return status;
}
