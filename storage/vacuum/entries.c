/* entries.c: index entries of dead versions. They are collected in the order of the heap, where
 * a row's versions are near, and removed in the order of the keys, where entries are.
 *
 * An entry goes if no living version of its row has the key. That is asked twice: when the dead
 * version is met, so that few entries are collected in vain; and under the latch of the entry's
 * leaf (rule 8), for the row may have got the key back since. Most rows whose entries go are
 * gone themselves, and the second question costs a look at the row map.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "storage/vacuum/vacuum_internal.h"

struct key_question {
    struct vacuum *vacuum;
    const struct index_definition *definition;
    struct row_id row;
    struct slice key;
};

/* MUST_READ: vacuum->key_source wants long values, which cannot be read here. */
#define MUST_READ STATUS_TIMEOUT

static enum status
lives_with_key(const struct key_question *question, const struct version *version,
               bool *lives_out)
{
    struct vacuum *vacuum = question->vacuum;
    struct slice tuple = version->tuple;
    *lives_out = false;
    if (vacuum__is_dead(vacuum, version)) {
        return STATUS_OK;
    }
    if (!key_source_tuple(&vacuum->key_source, &vacuum->heap, question->definition, &tuple)) {
        return MUST_READ;
    }
    enum key_form form = key_of_version(&vacuum->other_key, question->definition,
                                        vacuum->heap.definition, tuple);
    *lives_out =
        form != KEY_ABSENT && slice_equal(buf_slice(&vacuum->other_key), question->key);
    return STATUS_OK;
}

/* Does a living version of the row have the key? `warm` NULL: outside the gate. */
static enum status
ask_chain(const struct key_question *question, struct warm *warm, bool *keep_out,
          struct diag *diag)
{
    struct walk walk;
    bool there = true;
    enum status status = STATUS_OK;
    *keep_out = false;
    walk_init(&walk, &question->vacuum->heap, question->row, warm);
    while (status == STATUS_OK && !*keep_out) {
        status = walk_step(&walk, &there, diag);
        if (status != STATUS_OK || !there ||
            vacuum__has_ended(question->vacuum, &walk.version)) {
            break;
        }
        status = lives_with_key(question, &walk.version, keep_out);
    }
    walk_end(&walk);
    return status;
}

/* ---- collecting ---- */

static enum status
collect_entry(struct vacuum *vacuum, unsigned index, const struct dead *dead, struct diag *diag)
{
    const struct index_definition *definition = vacuum->indexes[index]->index_def;
    struct slice tuple = dead->version.tuple;
    TRY(key_source_plain(&vacuum->key_source, &vacuum->heap, definition, &tuple, diag));
    if (key_of_version(&vacuum->key, definition, vacuum->heap.definition, tuple) ==
        KEY_ABSENT) {
        return STATUS_OK;
    }
    struct key_question question = {.vacuum = vacuum,
                                    .definition = definition,
                                    .row = dead->version.row,
                                    .key = buf_slice(&vacuum->key)};
    bool keep = false;
    enum status status;
    while ((status = ask_chain(&question, NULL, &keep, diag)) == MUST_READ &&
           vacuum->key_source.wanted != NULL) {
        TRY(key_source_read(&vacuum->key_source, &vacuum->heap, diag));
    }
    if (status == STATUS_OK && !keep) {
        struct btree_entry entry = {.key = question.key, .row = question.row};
        key_list_add(&vacuum->entries[index], entry, false);
        vacuum->entry_count++;
        vacuum->entry_bytes += entry.key.size + sizeof(struct sort_item) * 2;
    }
    return status;
}

static void
forget_long_values(struct vacuum *vacuum)
{
    if (UNLIKELY(vacuum->key_source.arena.used_bytes > 0)) {
        key_source_deinit(&vacuum->key_source);
    }
}

enum status
vacuum__collect_entries(struct vacuum *vacuum, const struct dead *dead, struct diag *diag)
{
    enum status status = STATUS_OK;
    for (unsigned i = 0; i < vacuum->index_count && status == STATUS_OK; i++) {
        status = index_is_inverted(vacuum->indexes[i]->index_def)
                     ? vacuum__remove_terms(vacuum, vacuum->indexes[i], dead, diag)
                     : collect_entry(vacuum, i, dead, diag);
        forget_long_values(vacuum);
    }
    return status;
}

/* ---- removing ---- */

/* Under the leaf's latch, inside the gate. */
static enum status
keep_entry(void *arg, struct btree_entry entry, bool *keep_out, struct diag *diag)
{
    struct key_question *question = arg;
    question->row = entry.row;
    question->key = entry.key;
    return ask_chain(question, &question->vacuum->warm, keep_out, diag);
}

static enum status
remove_from_index(struct vacuum *vacuum, const struct generation *index,
                  const struct key_list *list, struct diag *diag)
{
    struct btree tree = btree_of(vacuum->store, index);
    struct key_question question = {.vacuum = vacuum, .definition = index->index_def};
    for (size_t at = 0; at < list->count;) {
        size_t removed = 0;
        TRY(vacuum__check_cancel(vacuum, diag));
        enum status status = btree_remove_run(&tree, list, &at, &vacuum->warm, keep_entry,
                                              &question, &removed, diag);
        vacuum->result->index_entries_removed += removed;
        if (status == MUST_READ && vacuum->key_source.wanted != NULL) {
            TRY(key_source_read(&vacuum->key_source, &vacuum->heap, diag));
            continue; /* the values are needed for the next look */
        }
        TRY(status);
        forget_long_values(vacuum);
    }
    return STATUS_OK;
}

enum status
vacuum__remove_entries(struct vacuum *vacuum, struct diag *diag)
{
    for (unsigned i = 0; i < vacuum->index_count; i++) {
        struct key_list *list = &vacuum->entries[i];
        key_list_sort(list);
        TRY(remove_from_index(vacuum, vacuum->indexes[i], list, diag));
        key_list_clear(list);
        warm_release(&vacuum->warm);
    }
    vacuum->entry_count = vacuum->entry_bytes = 0;
    return STATUS_OK;
}
