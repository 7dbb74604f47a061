/* long_chains.h: what one vacuum has learned about rows with many living versions.
 *
 * Without these notes each dead version of a row would cost a walk over all its living ones.
 * Beside a writer that keeps lengthening the chain, such a vacuum practically never ends.
 *
 * Promises: the notes take at most 48 MiB. What does not fit is not noted, which costs time
 *           only. They hold for one horizon.
 * Owns:     its table. A zeroed struct is empty.
 * Thread:   the vacuum's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"
#include "storage/heap/heap_page.h"

#define LONG_CHAIN_VERSIONS 16 /* a shorter chain is walked again */

struct long_chains {
    struct chain_note *notes;
    size_t count, capacity;
    uint64_t versions_walked; /* what it would cost to learn the notes again */
};

/* A row, as one index sees it. */
struct indexed_row {
    struct row_id row;
    uint32_t index;
};

void long_chains_clear(struct long_chains *chains);
bool long_chains_are_full(const struct long_chains *chains);

/* The row's chain has no expired version any more. */
void long_chains_note_cut(struct long_chains *chains, struct row_id row);
bool long_chains_is_cut(const struct long_chains *chains, struct row_id row);

/* The keys of the living versions that were committed up to `moment` are all noted. */
void long_chains_note_covered(struct long_chains *chains, struct indexed_row of,
                              struct csn moment);
/* False: the row is not known to be long. */
bool long_chains_covered(const struct long_chains *chains, struct indexed_row of,
                         struct csn *moment_out);

/* A key stands here as its hash. A collision keeps an entry that no version needs, which every
 * reader passes over (rule 8). */
void long_chains_note_key(struct long_chains *chains, struct indexed_row of, struct slice key);
bool long_chains_has_key(const struct long_chains *chains, struct indexed_row of,
                         struct slice key);
