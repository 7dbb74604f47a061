/* index_concurrent.c: CREATE INDEX beside writers, in one transaction.
 *
 *   build:     the tree gets the rows as of one CSN; writers do not know it
 *   catch up:  the pages that writers changed bring it to a newer CSN: entries of the versions
 *              that ended go, then those of the versions that began come
 *   lock:      SHARE, at a moment when that holds writers up only briefly; catch up once more
 *
 * After each round the tree has exactly the entries of one committed state. So two entries of
 * one key are a violation of uniqueness, and the last state is the one that an ordinary CREATE
 * INDEX would have read. The transaction's snapshot keeps all versions in between from vacuum.
 * See: docs/adr/0066-indexes-beside-writers.md.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/progress.h"
#include "storage/btree/key_list.h"
#include "storage/heap/index/index_build.h"
#include "storage/heap/index/page_watch.h"
#include "storage/heap/version.h"
#include "storage/store_shared.h"

#define FEW_PAGES 32U /* to be read while writers wait */

struct concurrent {
    struct index_build build;
    struct store *store;
    struct csn from, to; /* the tree is as of `from`, and is being brought to `to` */
    struct buf pages;    /* struct page_no: of this round */
    struct index_joining joining;
    struct key_list leaving;
    struct row_id joining_row;
};

/* ---- which versions ---- */

/* A page with changes beyond this round is read again in the next one. */
static bool
has_begun(void *arg, struct page_no no, const struct version *version)
{
    struct concurrent *c = arg;
    if (version_begins_after(c->store, version, c->to) ||
        version_ends_after(c->store, version, c->to)) {
        page_watch_note(c->build.heap->watch, no);
    }
    return version_lives_at(c->store, version, c->to) &&
           (c->from.v == 0 || !version_lives_at(c->store, version, c->from));
}

static bool
has_ended(void *arg, struct page_no no, const struct version *version)
{
    struct concurrent *c = arg;
    UNUSED(no);
    return version_lives_at(c->store, version, c->from) &&
           !version_lives_at(c->store, version, c->to);
}

/* ---- their entries ---- */

static enum status
keep_none(void *arg, struct btree_entry entry, bool *keep_out, struct diag *diag)
{
    UNUSED(arg);
    UNUSED(entry);
    UNUSED(diag);
    *keep_out = false;
    return STATUS_OK;
}

static enum status
remove_entry(void *arg, struct btree_entry entry, bool has_null, struct diag *diag)
{
    struct concurrent *c = arg;
    key_list_clear(&c->leaving);
    key_list_add(&c->leaving, entry, has_null);
    for (size_t at = 0, removed = 0; at == 0;) {
        TRY(btree_remove_run(&c->joining.tree, &c->leaving, &at, &c->joining.warm, keep_none,
                             NULL, &removed, diag));
    }
    return STATUS_OK;
}

static enum status
refuse_other(void *arg, struct row_id other, struct diag *diag)
{
    struct concurrent *c = arg;
    UNUSED(other);
    return index_build_duplicate(&c->build, c->joining_row, diag);
}

static enum status
insert_entry(void *arg, struct btree_entry entry, bool has_null, struct diag *diag)
{
    struct concurrent *c = arg;
    bool is_unique = c->build.index->index_def->unique && !has_null;
    struct btree_hooks hooks = {
        .arg = c, .warm = &c->joining.warm, .check = is_unique ? refuse_other : NULL};
    c->joining_row = entry.row;
    return btree_insert(&c->joining.tree, entry, &hooks, diag);
}

/* ---- rounds ---- */

/* The CSN is read first: whatever it covers has been noted by then. */
static enum status
catch_up(struct concurrent *c, size_t *page_count_out, struct diag *diag)
{
    c->from = c->to;
    c->to.v = atomic_load(&c->store->visible_csn);
    *page_count_out = page_watch_take(c->build.heap->watch, &c->pages);
    progress_begin(txn_waiter(c->build.txn), PHASE_CATCHING_UP, *page_count_out);
    c->build.takes = has_ended;
    enum status status =
        index_build_visit(&c->build, buf_slice(&c->pages), remove_entry, c, diag);
    if (status == STATUS_OK) {
        c->build.takes = has_begun;
        status = index_build_visit(&c->build, buf_slice(&c->pages), insert_entry, c, diag);
    }
    warm_release(&c->joining.warm);
    return status;
}

/* table_lock_gently(): leaves little to do under the lock, as far as more rounds help. */
static enum status
come_close(void *arg, struct diag *diag)
{
    size_t before, now = SIZE_MAX;
    do {
        before = now;
        TRY(catch_up(arg, &now, diag));
    } while (now > FEW_PAGES && now < before);
    return STATUS_OK;
}

static enum status
build_and_lock(struct concurrent *c, struct diag *diag)
{
    size_t page_count;
    c->to.v = atomic_load(&c->store->visible_csn);
    c->build.takes = has_begun;
    TRY(index_build_run(&c->build, diag));
    TRY(table_lock_gently(c->build.txn, c->build.heap->table, come_close, c, diag));
    return catch_up(c, &page_count, diag);
}

enum status
index_build_concurrently(struct index_build build, struct diag *diag)
{
    struct concurrent c = {.build = build,
                           .store = build.heap->store,
                           .joining.tree = btree_of(build.heap->store, build.index)};
    c.build.takes_arg = &c;
    TRY(page_watch_begin(build.heap->watch, txn_waiter(build.txn), diag));
    enum status status = build_and_lock(&c, diag);
    page_watch_end(build.heap->watch);
    key_list_deinit(&c.leaving);
    buf_deinit(&c.pages);
    txn_forget_snapshot(build.txn);
    txn_take_snapshot(build.txn);
    return status;
}
