/* dead_terms.c: the entries of a dead version in an inverted index.
 *
 * The terms of the row's living versions are subtracted from those of the dead one, outside the
 * gate. The rest is removed. A writer may give the row such a term again meanwhile; it links
 * its version before it inserts entries (rule 8). So the chain is read again under each leaf's
 * latch, and a version with values that were not subtracted starts another round.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/hash.h"
#include "storage/vacuum/vacuum_internal.h"

struct removal {
    struct vacuum *vacuum;
    const struct index_definition *definition;
    struct btree tree;
    struct row_id row;
    struct term_set unneeded, living;       /* terms: to be removed; of the version at hand */
    struct term_set subtracted, this_round; /* fingerprints of versions */
    bool row_changed;
};

/* A hash of the stored columns that the index reads. Updates of other columns keep it. */
static uint64_t
fingerprint(const struct removal *r, struct slice tuple)
{
    struct column_value values[TUPLE_COLUMNS_MAX];
    uint64_t hash = 0;
    table_decode_row(r->vacuum->heap.definition, tuple, key_columns_needed(r->definition),
                     values);
    for (unsigned i = 0; i < index_source_count(r->definition); i++) {
        uint16_t no = index_source(r->definition, i);
        hash = no == COLUMN_COMPUTED || values[no].is_null
                   ? hash_word(hash + 1)
                   : hash64(values[no].bytes, hash + values[no].form);
    }
    return hash;
}

typedef enum status (*visit_fn)(struct removal *r, struct slice tuple, struct diag *diag);

/* `warm` NULL: outside the gate. */
static enum status
visit_living(struct removal *r, struct warm *warm, visit_fn visit, struct diag *diag)
{
    struct walk walk;
    bool there = true;
    enum status status = STATUS_OK;
    walk_init(&walk, &r->vacuum->heap, r->row, warm);
    while (status == STATUS_OK && r->unneeded.count > 0) {
        status = walk_step(&walk, &there, diag);
        if (status != STATUS_OK || !there || vacuum__has_ended(r->vacuum, &walk.version)) {
            break;
        }
        if (!vacuum__is_dead(r->vacuum, &walk.version)) {
            status = visit(r, walk.version.tuple, diag);
        }
    }
    walk_end(&walk);
    return status;
}

static enum status
subtract(struct removal *r, struct slice tuple, struct diag *diag)
{
    uint64_t print = fingerprint(r, tuple);
    if (term_set_has(&r->subtracted, print)) {
        return STATUS_OK;
    }
    TRY(vacuum__check_cancel(r->vacuum, diag));
    TRY(terms_of_version(&r->living, &r->vacuum->heap, r->definition, tuple, diag));
    term_set_subtract(&r->unneeded, &r->living);
    term_set_add(&r->this_round, print);
    return STATUS_OK;
}

static enum status
subtract_living(struct removal *r, struct diag *diag)
{
    r->this_round.count = 0;
    TRY(visit_living(r, NULL, subtract, diag));
    for (size_t i = 0; i < r->this_round.count; i++) {
        term_set_add(&r->subtracted, term_set_at(&r->this_round, i));
    }
    term_set_sort(&r->subtracted);
    return STATUS_OK;
}

static enum status
expect_subtracted(struct removal *r, struct slice tuple, struct diag *diag)
{
    UNUSED(diag);
    r->row_changed = !term_set_has(&r->subtracted, fingerprint(r, tuple));
    return r->row_changed ? STATUS_CONFLICT : STATUS_OK;
}

/* Runs under the leaf's latch, inside the gate. */
static enum status
keep_entry(void *arg, struct btree_entry entry, bool *keep_out, struct diag *diag)
{
    struct removal *r = arg;
    UNUSED(entry);
    *keep_out = false;
    return visit_living(r, &r->vacuum->warm, expect_subtracted, diag);
}

/* Leaves in r->unneeded what is still to do because the row has changed. */
static enum status
run_round(struct removal *r, struct key_list *list, struct diag *diag)
{
    size_t at = 0;
    TRY(subtract_living(r, diag));
    key_list_clear(list);
    key_list_add_terms(list, &r->unneeded, r->row);
    r->row_changed = false;
    while (at < list->count && !r->row_changed) {
        size_t removed = 0;
        TRY(vacuum__check_cancel(r->vacuum, diag));
        enum status status = btree_remove_run(&r->tree, list, &at, &r->vacuum->warm, keep_entry,
                                              r, &removed, diag);
        r->vacuum->result->index_entries_removed += removed;
        TRY(status == STATUS_CONFLICT && r->row_changed ? STATUS_OK : status);
    }
    r->unneeded.count -= at;
    memmove(r->unneeded.items, r->unneeded.items + at, r->unneeded.count * TERM_BYTES);
    return STATUS_OK;
}

enum status
vacuum__remove_terms(struct vacuum *vacuum, const struct generation *index,
                     const struct dead *dead, struct diag *diag)
{
    struct removal r = {.vacuum = vacuum,
                        .definition = index->index_def,
                        .tree = btree_of(vacuum->store, index),
                        .row = dead->version.row};
    struct key_list list = {0};
    enum status status =
        terms_of_version(&r.unneeded, &vacuum->heap, r.definition, dead->version.tuple, diag);
    while (status == STATUS_OK && r.unneeded.count > 0) {
        status = run_round(&r, &list, diag);
    }
    warm_release(&vacuum->warm);
    key_list_deinit(&list);
    term_set_deinit(&r.unneeded);
    term_set_deinit(&r.living);
    term_set_deinit(&r.subtracted);
    term_set_deinit(&r.this_round);
    return status;
}
