/* entries.c: index entries of dead versions. They are collected in the order of the heap, where
 * a row's versions are near, and removed in the order of the keys, where entries are.
 *
 * An entry goes if no living version of its row has the key. That is asked twice: when the dead
 * version is met, so that few entries are collected in vain; and under the latch of the entry's
 * leaf (rule 8), for the row may have got the key back since. Most rows whose entries go are
 * gone themselves, and the second question costs a look at the row map.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "storage/btree/key.h"
#include "storage/btree/key_pieces.h"
#include "storage/heap/index/row_keys.h"
#include "storage/heap/version.h"
#include "storage/heap/walk.h"
#include "storage/store.h"
#include "storage/vacuum/vacuum_internal.h"

/* Does a living version of the row have the key, or piece of one? living.answered: yes. */
struct key_question {
    struct living living;
    struct slice key;
    /* Under the latch that is still held, the notes had all versions of this row. A writer that
     * gives it a key of this leaf makes its entry after us. */
    struct row_id noted_row;
};

static enum status
compare_key(void *arg, struct slice tuple, bool in_gate, struct diag *diag)
{
    struct key_question *question = arg;
    struct vacuum *vacuum = question->living.vacuum;
    const struct index_definition *definition = question->living.definition;
    key_source_forget(&vacuum->key_source);
    if (!in_gate) {
        TRY(key_source_plain(&vacuum->key_source, &vacuum->heap, definition, &tuple, diag));
    } else if (!key_source_tuple(&vacuum->key_source, &vacuum->heap, definition, &tuple)) {
        return VISIT_OUTSIDE;
    }
    enum key_form form =
        key_of_version(&vacuum->other_key, definition, vacuum->heap.definition, tuple);
    question->living.answered =
        form != KEY_ABSENT &&
        key_has_piece(buf_slice(&vacuum->other_key), question->key, vacuum->heap.page_size);
    return STATUS_OK;
}

static void
recall_key(void *arg, struct indexed_row of, bool in_gate)
{
    UNUSED(in_gate);
    struct key_question *question = arg;
    question->living.answered =
        long_chains_has_key(&question->living.vacuum->chains, of, question->key);
}

static void
question_init(struct key_question *question, struct vacuum *vacuum,
              const struct generation *index)
{
    *question = (struct key_question){.living = {.vacuum = vacuum,
                                                 .definition = index->index_def,
                                                 .visit = compare_key,
                                                 .recall = recall_key,
                                                 .arg = question}};
}

/* ---- collecting ---- */

/* A living version may share some full pieces: the second question keeps those. */
static void
collect_pieces(struct vacuum *vacuum, unsigned index, struct row_id row)
{
    struct key_pieces pieces;
    for (key_pieces_first(&pieces, buf_slice(&vacuum->key), vacuum->heap.page_size);
         pieces.piece.data != NULL; key_pieces_next(&pieces)) {
        key_list_add(&vacuum->entries[index], (struct btree_entry){pieces.piece, row}, false);
        vacuum->entry_count++;
        vacuum->entry_bytes += pieces.piece.size + sizeof(struct sort_item) * 2;
    }
}

static enum status
collect_entry(struct vacuum *vacuum, unsigned index, const struct dead *dead, struct diag *diag)
{
    const struct index_definition *definition = vacuum->indexes[index]->index_def;
    struct slice tuple = dead->version.tuple;
    key_source_forget(&vacuum->key_source);
    TRY(key_source_plain(&vacuum->key_source, &vacuum->heap, definition, &tuple, diag));
    if (key_of_version(&vacuum->key, definition, vacuum->heap.definition, tuple) ==
        KEY_ABSENT) {
        return STATUS_OK;
    }
    struct key_pieces pieces;
    key_pieces_first(&pieces, buf_slice(&vacuum->key), vacuum->heap.page_size);
    struct btree_entry entry = {.key = key_pieces_last(&pieces), .row = dead->version.row};
    struct key_question question;
    question_init(&question, vacuum, vacuum->indexes[index]);
    question.living.row = entry.row;
    question.key = entry.key;
    enum status status = vacuum__guess_living(&question.living, diag);
    if (status == STATUS_OK && !question.living.answered) {
        collect_pieces(vacuum, index, entry.row);
    }
    vacuum__forget_living(&question.living);
    return status;
}

static enum status
remove_terms(struct vacuum *vacuum, const struct generation *index, const struct dead *dead,
             struct diag *diag)
{
    struct term_set terms = {0};
    enum status status =
        terms_of_version(&terms, &vacuum->heap, index->index_def, dead->version.tuple, diag);
    if (status == STATUS_OK) {
        status = vacuum__remove_terms(vacuum, index, dead->version.row, &terms, diag);
    }
    term_set_deinit(&terms);
    return status;
}

/* Has the dead version before this one on the page had the same entries in the index? */
static bool
repeats_dead(const struct vacuum *vacuum, const struct generation *index,
             const struct dead *dead)
{
    if (dead == vacuum->dead) {
        return false;
    }
    const struct version *before = &dead[-1].version;
    return before->row.v == dead->version.row.v && vacuum__knows_keys(vacuum, index, before) &&
           keys_equal(&vacuum->heap, index->index_def, before->tuple, dead->version.tuple);
}

enum status
vacuum__collect_entries(struct vacuum *vacuum, const struct dead *dead, struct diag *diag)
{
    for (unsigned i = 0; i < vacuum->index_count; i++) {
        const struct generation *index = vacuum->indexes[i];
        if (vacuum__knows_keys(vacuum, index, &dead->version) && /* else it has been swept */
            !repeats_dead(vacuum, index, dead)) {
            TRY(index_is_inverted(index->index_def) ? remove_terms(vacuum, index, dead, diag)
                                                    : collect_entry(vacuum, i, dead, diag));
        }
    }
    return STATUS_OK;
}

/* ---- removing ---- */

/* Under the leaf's latch, inside the gate. Goes on from the last call if that was about the
 * same entry. */
static enum status
keep_entry(void *arg, struct btree_entry entry, bool *keep_out, struct diag *diag)
{
    struct key_question *question = arg;
    struct living *living = &question->living;
    if (entry.row.v == question->noted_row.v) {
        const struct indexed_row of = {entry.row, living->definition->index.v};
        *keep_out = long_chains_has_key(&living->vacuum->chains, of, entry.key);
        return STATUS_OK;
    }
    if (entry.row.v != living->row.v || !slice_equal(entry.key, question->key)) {
        vacuum__forget_living(living);
        living->row = entry.row;
        question->key = entry.key;
    }
    TRY(living->answered ? STATUS_OK : vacuum__visit_living(living, true, diag));
    *keep_out = living->answered;
    if (!living->answered && living->versions_walked == 0 && living->mark_page == NULL) {
        question->noted_row = entry.row;
    }
    return STATUS_OK;
}

enum status
vacuum__remove_keys(struct vacuum *vacuum, const struct generation *index,
                    const struct key_list *list, struct diag *diag)
{
    struct btree tree = btree_of(vacuum->store, index);
    struct key_question question;
    enum status status = STATUS_OK;
    question_init(&question, vacuum, index);
    for (size_t at = 0; status == STATUS_OK && at < list->count;) {
        size_t removed = 0;
        question.noted_row.v = 0;
        status = btree_remove_run(&tree, list, &at, &vacuum->warm, keep_entry, &question,
                                  &removed, diag);
        vacuum->result->index_entries_removed += removed;
        if (status == VISIT_OUTSIDE) {
            status = vacuum__visit_living(&question.living, false, diag);
        }
        status = status == STATUS_OK ? vacuum__check_cancel(vacuum, diag) : status;
    }
    vacuum__forget_living(&question.living);
    warm_release(&vacuum->warm);
    return status;
}

enum status
vacuum__remove_entries(struct vacuum *vacuum, struct diag *diag)
{
    for (unsigned i = 0; i < vacuum->index_count; i++) {
        struct key_list *list = &vacuum->entries[i];
        key_list_sort(list);
        TRY(vacuum__remove_keys(vacuum, vacuum->indexes[i], list, diag));
        key_list_clear(list);
    }
    vacuum->entry_count = vacuum->entry_bytes = 0;
    return STATUS_OK;
}
