/* dead_terms.c: the entries of a dead version in an inverted index.
 *
 * The terms of the row's living versions are subtracted from those of the dead one, outside the
 * gate. The rest is removed. A writer may give the row such a term again meanwhile; it links
 * its version before it inserts entries (rule 8). So the chain is read again under each leaf's
 * latch, and a version with values that were not subtracted starts another round.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/heap/index/row_keys.h"
#include "storage/heap/version.h"
#include "storage/heap/walk.h"
#include "storage/store.h"
#include "storage/vacuum/vacuum_internal.h"

struct removal {
    struct living living;
    struct btree tree;
    struct term_set *unneeded;
    struct term_set terms; /* of the version at hand */
};

static enum status
subtract(void *arg, struct slice tuple, bool in_gate, struct diag *diag)
{
    struct removal *r = arg;
    if (in_gate) {
        return VISIT_OUTSIDE;
    }
    TRY(terms_of_version(&r->terms, &r->living.vacuum->heap, r->living.definition, tuple,
                         diag));
    term_set_subtract(r->unneeded, &r->terms);
    r->living.answered = r->unneeded->count == 0;
    return STATUS_OK;
}

/* The notes change only outside the gate, where they were subtracted. */
static void
subtract_noted(void *arg, struct indexed_row of, bool in_gate)
{
    struct removal *r = arg;
    struct term_set *unneeded = r->unneeded;
    if (in_gate) {
        return;
    }
    size_t kept = 0;
    for (size_t i = 0; i < unneeded->count; i++) {
        if (!long_chains_has_key(&r->living.vacuum->chains, of, term_set_key(unneeded, i))) {
            unneeded->items[kept++] = unneeded->items[i];
        }
    }
    unneeded->count = kept;
    r->living.answered = kept == 0;
}

/* Runs under the leaf's latch, inside the gate. */
static enum status
keep_entry(void *arg, struct btree_entry entry, bool *keep_out, struct diag *diag)
{
    UNUSED(entry);
    *keep_out = false;
    return vacuum__visit_living(arg, true, diag);
}

/* Leaves in r->unneeded what is still to do because the row has changed. */
static enum status
run_round(struct removal *r, struct key_list *list, struct diag *diag)
{
    struct vacuum *vacuum = r->living.vacuum;
    size_t at = 0;
    TRY(vacuum__visit_living(&r->living, false, diag));
    key_list_clear(list);
    key_list_add_terms(list, r->unneeded, r->living.row);
    enum status status = STATUS_OK;
    while (status == STATUS_OK && at < list->count) {
        size_t removed = 0;
        TRY(vacuum__check_cancel(vacuum, diag));
        status = btree_remove_run(&r->tree, list, &at, &vacuum->warm, keep_entry, &r->living,
                                  &removed, diag);
        vacuum->result->index_entries_removed += removed;
    }
    r->unneeded->count -= at;
    memmove(r->unneeded->items, r->unneeded->items + at, r->unneeded->count * TERM_BYTES);
    return status == VISIT_OUTSIDE ? STATUS_OK : status;
}

enum status
vacuum__remove_terms(struct vacuum *vacuum, const struct generation *index, struct row_id row,
                     struct term_set *terms, struct diag *diag)
{
    struct removal r = {.tree = btree_of(vacuum->store, index), .unneeded = terms};
    r.living = (struct living){.vacuum = vacuum,
                               .definition = index->index_def,
                               .row = row,
                               .visit = subtract,
                               .recall = subtract_noted,
                               .arg = &r};
    struct key_list list = {0};
    enum status status = STATUS_OK;
    while (status == STATUS_OK && terms->count > 0) {
        status = run_round(&r, &list, diag);
    }
    vacuum__forget_living(&r.living);
    warm_release(&vacuum->warm);
    key_list_deinit(&list);
    term_set_deinit(&r.terms);
    return status;
}
