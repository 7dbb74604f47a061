/* dead_entries.c: see dead_entries.h. Each row is read again under the latch of its entry's
 * leaf. What cannot be decided there, a long chain or a long value, is left to vacuum.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/heap/index/dead_entries.h"
#include "storage/btree/key.h"
#include "storage/btree/terms.h"
#include "storage/heap/heap_memory.h"
#include "storage/heap/index/keys.h"
#include "storage/heap/long_value.h"
#include "storage/heap/version.h"
#include "storage/heap/walk.h"
#include "storage/store_room.h"
#include "storage/store_shared.h"

struct removal {
    const struct heap *heap;
    const struct index_definition *definition;
    struct csn horizon;
    struct warm warm;
    struct buf key;
    struct term_set terms;
    struct key_source key_source;
};

/* Returns false if the terms cannot be told without reading long values, or not at all. */
static bool
find_terms(struct removal *r, struct slice tuple, struct term_set *terms_out)
{
    struct diag ignored;
    diag_clear(&ignored);
    return key_source_tuple(&r->key_source, r->heap, r->definition, &tuple) &&
           terms_from_tuple(terms_out, r->definition, r->heap->definition, tuple, &ignored) ==
               STATUS_OK &&
           !term_set_has(terms_out, TERM_OVERFLOW);
}

static bool
may_have_key(struct removal *r, struct slice tuple, struct slice key)
{
    key_source_forget(&r->key_source);
    if (index_is_inverted(r->definition)) {
        return !find_terms(r, tuple, &r->terms) || term_set_has(&r->terms, get_be64(key.data));
    }
    return !key_source_tuple(&r->key_source, r->heap, r->definition, &tuple) ||
           (key_of_version(&r->key, r->definition, r->heap->definition, tuple) != KEY_ABSENT &&
            slice_equal(buf_slice(&r->key), key));
}

/* Under the leaf's latch, inside the gate. All that lies behind an expired version is dead. */
static enum status
keep_entry(void *arg, struct btree_entry entry, bool *keep_out, struct diag *diag)
{
    struct removal *r = arg;
    struct walk walk;
    bool there = false;
    *keep_out = false;
    walk_init(&walk, r->heap, entry.row, &r->warm);
    enum status status = walk_step(&walk, &there, diag);
    while (status == STATUS_OK && there) {
        bool is_undone = version_undone(r->heap->store, &walk.version);
        if (!is_undone && version_expired(r->heap->store, &walk.version, r->horizon)) {
            break;
        }
        if (walk_is_too_long(&walk) ||
            (!is_undone && may_have_key(r, walk.version.tuple, entry.key))) {
            *keep_out = true;
            break;
        }
        status = walk_step(&walk, &there, diag);
    }
    walk_end(&walk);
    return status;
}

static bool
is_committed_generation(struct store *store, const struct generation *generation)
{
    struct generation *now = objects_pin(store, generation->id);
    if (now != NULL) {
        generation_unpin(now);
    }
    return now == generation;
}

/* One thread at a time removes entries from a tree, so this takes the turn of the table's
 * vacuum. The commits of a temporary table have no CSN that the horizon could go by. */
void
dead_entries_remove(const struct heap *heap, const struct generation *table,
                    const struct generation *index, struct key_list *entries)
{
    struct store *store = heap->store;
    struct diag ignored = {0};
    if (heap->body->is_temporary || store_room_need(store) >= 1 ||
        store_check_room(store, &ignored) != STATUS_OK ||
        !heap_memory_begin_vacuum(heap->memory)) {
        return;
    }
    struct removal r = {
        .heap = heap, .definition = index->index_def, .horizon = store_horizon(store)};
    struct btree tree = btree_of(store, index);
    bool goes_on =
        is_committed_generation(store, table) && is_committed_generation(store, index);
    key_list_sort(entries);
    for (size_t at = 0, removed; goes_on && at < entries->count;) {
        goes_on = btree_remove_run(&tree, entries, &at, &r.warm, keep_entry, &r, &removed,
                                   &ignored) == STATUS_OK;
    }
    warm_release(&r.warm);
    heap_memory_end_vacuum(heap->memory);
    buf_deinit(&r.key);
    term_set_deinit(&r.terms);
    key_source_deinit(&r.key_source);
}

/* A row that has had no other version is not suspected, so its terms are not computed. */
bool
dead_entries_suspect(const struct heap *heap, const struct generation *table,
                     const struct generation *index, struct row_id row, struct csn horizon,
                     struct term_set *needed_out)
{
    struct store *store = heap->store;
    struct diag ignored;
    struct walk walk;
    bool there = false, is_suspect = false;
    diag_clear(&ignored);
    needed_out->count = 0;
    walk_init(&walk, heap, row, NULL);
    bool is_read = !heap->body->is_temporary && walk_step(&walk, &there, &ignored) == STATUS_OK;
    const bool has_undone = is_read && there && version_undone(store, &walk.version);
    is_read = has_undone ? walk_newest(&walk, &there, &ignored) == STATUS_OK : is_read;
    if (is_read) {
        const struct version *newest = &walk.version;
        is_suspect = !there || version_expired(store, newest, horizon);
        if (!is_suspect && (has_undone || !version_at_none(newest->prev)) &&
            !version_begins_after(store, newest, horizon) &&
            is_committed_generation(store, table) && is_committed_generation(store, index)) {
            struct removal r = {.heap = heap, .definition = index->index_def};
            is_suspect = find_terms(&r, newest->tuple, needed_out);
            key_source_deinit(&r.key_source);
        }
    }
    walk_end(&walk);
    return is_suspect;
}
