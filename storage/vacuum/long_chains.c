/* long_chains.c: see long_chains.h. One hash table with linear probing holds all notes.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/vacuum/long_chains.h"
#include "base/hash.h"

#include <stdlib.h>

#define NOTES_MAX ((size_t)1 << 20)

/* A note's topic. The lower bits hold the id of an index, or the hash of a key. */
#define TOPIC_NONE 0
#define TOPIC_CUT 1
#define TOPIC_COVERED (UINT64_C(1) << 62)
#define TOPIC_KEY (UINT64_C(1) << 63)

struct chain_note {
    uint64_t row, topic, value;
};

/* The note, or the free slot where it belongs. The table must have slots. */
static struct chain_note *
slot_of(const struct long_chains *chains, uint64_t row, uint64_t topic)
{
    for (uint64_t at = hash_word(hash_word(row) ^ topic);; at++) {
        struct chain_note *note = &chains->notes[at & (chains->capacity - 1)];
        if (note->topic == TOPIC_NONE || (note->topic == topic && note->row == row)) {
            return note;
        }
    }
}

static const struct chain_note *
find(const struct long_chains *chains, struct row_id row, uint64_t topic)
{
    const struct chain_note *note = chains->count == 0 ? NULL : slot_of(chains, row.v, topic);
    return note != NULL && note->topic != TOPIC_NONE ? note : NULL;
}

static void
grow(struct long_chains *chains)
{
    struct long_chains old = *chains;
    chains->capacity = MAX(old.capacity * 2, (size_t)256);
    chains->notes = calloc(chains->capacity, sizeof(chains->notes[0]));
    ASSERT(chains->notes != NULL);
    for (size_t i = 0; i < old.capacity; i++) {
        if (old.notes[i].topic != TOPIC_NONE) {
            *slot_of(chains, old.notes[i].row, old.notes[i].topic) = old.notes[i];
        }
    }
    free(old.notes);
}

/* A full table takes nothing, so no moment is noted after a key was left out. */
static void
put(struct long_chains *chains, struct chain_note note)
{
    if (long_chains_are_full(chains)) {
        return;
    }
    if (chains->count * 2 >= chains->capacity) {
        grow(chains);
    }
    struct chain_note *slot = slot_of(chains, note.row, note.topic);
    chains->count += slot->topic == TOPIC_NONE;
    *slot = note;
}

void
long_chains_clear(struct long_chains *chains)
{
    free(chains->notes);
    *chains = (struct long_chains){0};
}

bool
long_chains_are_full(const struct long_chains *chains)
{
    return chains->count == NOTES_MAX;
}

void
long_chains_note_cut(struct long_chains *chains, struct row_id row)
{
    put(chains, (struct chain_note){.row = row.v, .topic = TOPIC_CUT});
}

bool
long_chains_is_cut(const struct long_chains *chains, struct row_id row)
{
    return find(chains, row, TOPIC_CUT) != NULL;
}

void
long_chains_note_covered(struct long_chains *chains, struct indexed_row of, struct csn moment)
{
    put(chains, (struct chain_note){of.row.v, TOPIC_COVERED | of.index, moment.v});
}

bool
long_chains_covered(const struct long_chains *chains, struct indexed_row of,
                    struct csn *moment_out)
{
    const struct chain_note *note = find(chains, of.row, TOPIC_COVERED | of.index);
    moment_out->v = note == NULL ? 0 : note->value;
    return note != NULL;
}

static uint64_t
topic_of_key(struct indexed_row of, struct slice key)
{
    return TOPIC_KEY | hash64(key, of.index);
}

void
long_chains_note_key(struct long_chains *chains, struct indexed_row of, struct slice key)
{
    put(chains, (struct chain_note){.row = of.row.v, .topic = topic_of_key(of, key)});
}

bool
long_chains_has_key(const struct long_chains *chains, struct indexed_row of, struct slice key)
{
    return find(chains, of.row, topic_of_key(of, key)) != NULL;
}
