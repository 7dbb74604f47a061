/* living.c: the versions of a row that may still need an index entry.
 *
 * Rule 8 wants all of them known under the latch of the entry's leaf, where neither a long
 * chain nor a long value can be read. So a walk outside the gate marks the head that it began
 * with, and later walks end at that mark. They miss nothing, because a chain grows only at its
 * head. The mark is recognized by the address of its tuple, which a pin keeps unique. If it has
 * left the chain, a walk goes on to the end.
 *
 * A mark serves one question. For a long chain the keys are also noted (long_chains.h), so that
 * the next question walks only over what was not yet committed at the time of the notes.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/btree/key.h"
#include "storage/btree/key_pieces.h"
#include "storage/heap/index/row_keys.h"
#include "storage/heap/version.h"
#include "storage/heap/walk.h"
#include "storage/store.h"
#include "storage/vacuum/vacuum_internal.h"

/* A version and a pin on its page. */
static void
hold(struct version *version, struct page **page, const struct walk *walk)
{
    page_ref(walk->page);
    page_unpin(*page);
    *page = walk->page;
    *version = walk->version;
}

/* Has `tuple` the keys of a version that was walked over? One that is dead proves nothing: it
 * was not visited, or its long values may have been unreadable. */
static bool
repeats(const struct living *living, const struct version *earlier, struct slice tuple)
{
    return earlier->tuple.data != NULL && !vacuum__is_dead(living->vacuum, earlier) &&
           keys_equal(&living->vacuum->heap, living->definition, earlier->tuple, tuple);
}

/* Are the keys of this version noted, and so those of all behind it? */
static bool
is_covered(const struct living *living, const struct version *version)
{
    struct csn csn;
    return living->covered.v != 0 && (version->flags & VERSION_DEAD) == 0 &&
           version_writer_state(living->vacuum->store, version->xmin,
                                (version->flags & VERSION_XMIN_IS_CSN) != 0,
                                &csn) == XID_COMMITTED &&
           csn.v <= living->covered.v;
}

/* The walk is at the head. */
static enum status
visit_chain(struct living *living, struct walk *walk, struct diag *diag)
{
    const struct version *version = &walk->version;
    struct version last = {0};
    struct page *last_page = NULL;
    bool there = true, in_gate = walk->warm != NULL;
    unsigned pages_checked = walk->pages_visited;
    enum status status = STATUS_OK;
    while (status == STATUS_OK && there && version->tuple.data != living->mark.tuple.data &&
           !vacuum__has_ended(living->vacuum, version) && !is_covered(living, version) &&
           !(living->stops_if_long && living->versions_walked > LONG_CHAIN_VERSIONS)) {
        living->versions_walked++;
        if (!vacuum__is_dead(living->vacuum, version) &&
            !repeats(living, &living->mark, version->tuple) &&
            !repeats(living, &last, version->tuple)) {
            status = living->visit(living->arg, version->tuple, in_gate, diag);
            if (status != STATUS_OK || living->answered) {
                break;
            }
            hold(&last, &last_page, walk);
        }
        if (!in_gate && walk->pages_visited != pages_checked) {
            pages_checked = walk->pages_visited;
            status = vacuum__check_cancel(living->vacuum, diag);
        }
        if (status == STATUS_OK) {
            status = walk_is_too_long(walk) ? VISIT_OUTSIDE : walk_step(walk, &there, diag);
        }
    }
    page_unpin(last_page);
    return status;
}

static enum status
visit_row(struct living *living, bool in_gate, struct diag *diag)
{
    struct vacuum *vacuum = living->vacuum;
    struct walk walk;
    bool there = false;
    living->versions_walked = 0;
    walk_init(&walk, &vacuum->heap, living->row, in_gate ? &vacuum->warm : NULL);
    enum status status = walk_step(&walk, &there, diag);
    if (status == STATUS_OK && there) {
        struct walk head = walk;
        page_ref(head.page);
        status = visit_chain(living, &walk, diag);
        if (status == STATUS_OK && !in_gate && !living->answered) {
            hold(&living->mark, &living->mark_page, &head);
        }
        walk_end(&head);
    }
    walk_end(&walk);
    return status;
}

static struct indexed_row
indexed_row_of(const struct living *living)
{
    return (struct indexed_row){living->row, living->definition->index.v};
}

static enum status
note_terms(void *arg, struct slice tuple, bool in_gate, struct diag *diag)
{
    UNUSED(in_gate);
    struct living *living = arg;
    struct vacuum *vacuum = living->vacuum;
    struct term_set terms = {0};
    enum status status =
        terms_of_version(&terms, &vacuum->heap, living->definition, tuple, diag);
    for (size_t i = 0; status == STATUS_OK && i < terms.count; i++) {
        long_chains_note_key(&vacuum->chains, indexed_row_of(living), term_set_key(&terms, i));
    }
    term_set_deinit(&terms);
    return status;
}

static enum status
note_pieces(void *arg, struct slice tuple, bool in_gate, struct diag *diag)
{
    UNUSED(in_gate);
    struct living *living = arg;
    struct vacuum *vacuum = living->vacuum;
    struct key_pieces pieces;
    key_source_forget(&vacuum->key_source);
    TRY(key_source_plain(&vacuum->key_source, &vacuum->heap, living->definition, &tuple, diag));
    if (key_of_version(&vacuum->other_key, living->definition, vacuum->heap.definition,
                       tuple) == KEY_ABSENT) {
        return STATUS_OK;
    }
    for (key_pieces_first(&pieces, buf_slice(&vacuum->other_key), vacuum->heap.page_size);
         pieces.piece.data != NULL; key_pieces_next(&pieces)) {
        long_chains_note_key(&vacuum->chains, indexed_row_of(living), pieces.piece);
    }
    return STATUS_OK;
}

/* Notes the keys of the versions that have come since the last notes. The moment is taken
 * before the walk: what was committed by then is in the chain. */
static enum status
update_notes(struct living *living, struct diag *diag)
{
    struct vacuum *vacuum = living->vacuum;
    struct csn now = {store_visible_csn(vacuum->store)};
    if (now.v == living->covered.v || long_chains_are_full(&vacuum->chains)) {
        return STATUS_OK;
    }
    struct living notes = {.vacuum = vacuum,
                           .definition = living->definition,
                           .row = living->row,
                           .visit =
                               index_is_inverted(living->definition) ? note_terms : note_pieces,
                           .arg = &notes,
                           .covered = living->covered};
    enum status status = visit_row(&notes, false, diag);
    vacuum__forget_living(&notes);
    TRY(status);
    vacuum->chains.versions_walked += notes.versions_walked;
    long_chains_note_covered(&vacuum->chains, indexed_row_of(living), now);
    UNUSED(long_chains_covered(&vacuum->chains, indexed_row_of(living), &living->covered));
    return STATUS_OK;
}

/* The commits of a temporary table share a CSN, so no moment can tell its versions apart. */
enum status
vacuum__visit_living(struct living *living, bool in_gate, struct diag *diag)
{
    struct vacuum *vacuum = living->vacuum;
    struct indexed_row of = indexed_row_of(living);
    bool is_long = long_chains_covered(&vacuum->chains, of, &living->covered);
    if (is_long) {
        TRY(in_gate ? STATUS_OK : update_notes(living, diag));
        living->recall(living->arg, of, in_gate);
    }
    TRY(living->answered ? STATUS_OK : visit_row(living, in_gate, diag));
    if (!is_long && !in_gate && living->versions_walked > LONG_CHAIN_VERSIONS &&
        !vacuum->heap.body->is_temporary) {
        long_chains_note_covered(&vacuum->chains, of, (struct csn){0});
    }
    return STATUS_OK;
}

enum status
vacuum__guess_living(struct living *living, struct diag *diag)
{
    struct indexed_row of = indexed_row_of(living);
    if (!long_chains_covered(&living->vacuum->chains, of, &living->covered)) {
        living->stops_if_long = !living->vacuum->heap.body->is_temporary;
        const enum status status = vacuum__visit_living(living, false, diag);
        living->stops_if_long = false;
        if (status != STATUS_OK || living->answered ||
            living->versions_walked <= LONG_CHAIN_VERSIONS) {
            return status;
        }
        vacuum__forget_living(living); /* the walk did not reach all behind its mark */
        if (!long_chains_covered(&living->vacuum->chains, of, &living->covered)) {
            return STATUS_OK;
        }
    }
    TRY(update_notes(living, diag));
    living->recall(living->arg, of, false);
    return STATUS_OK;
}

void
vacuum__forget_living(struct living *living)
{
    page_unpin(living->mark_page);
    living->mark_page = NULL;
    living->mark = (struct version){0};
    living->answered = false;
}
