/* store_prefetch.c: asks the disk for the pages that the next entries will need.
 *
 * Apply has few threads, and the primary wrote with many. If it waited for one page at a time
 * it would fall behind as soon as the data is not in memory. So it decodes the effects of the
 * next entries and takes all of them through each step of table_prefetch() in turn: the reads
 * of one step are under way together. An entry that cannot be decoded is left to apply, which
 * reports it. Then the rows of a backlog are applied ahead (store_ahead.c).
 * See: docs/adr/0063-apply-prefetches.md.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/store_apply.h"
#include "storage/store_shared.h"

#define WINDOW_ROWS 512U /* no further entry is added beyond so many rows */

struct window {
    struct effect *rows; /* without bytes where the table's layout for them is not known */
    size_t row_count, row_capacity;
    /* No definition can have changed between the applied state and the effect in hand. Parts of
     * a large transaction may hide such a change. */
    bool layout_known;
};

static void
add_row(struct window *window, struct effect row)
{
    if (!window->layout_known) {
        row.bytes = slice_make(NULL, 0);
    }
    GROW(window->rows, window->row_count, window->row_capacity);
    window->rows[window->row_count++] = row;
}

static void
add_inserted_rows(struct window *window, const struct effect *effect)
{
    struct reader tuples = reader_make(effect->bytes);
    for (uint64_t i = 0; window->layout_known && i < effect->number; i++) {
        add_row(window, (struct effect){.kind = EFFECT_INSERT,
                                        .object = effect->object,
                                        .row = {effect->row.v + i},
                                        .bytes = read_bytes(&tuples)});
    }
}

static void
add_effects(struct window *window, struct slice effects)
{
    struct reader in = reader_make(effects);
    struct effect effect;
    while (effect_decode(&in, &effect, NULL) == STATUS_OK) {
        if (effect.kind == EFFECT_INSERT || effect.kind == EFFECT_UPDATE ||
            effect.kind == EFFECT_DELETE) {
            add_row(window, effect);
        } else if (effect.kind == EFFECT_INSERT_ROWS) {
            add_inserted_rows(window, &effect);
        } else if (effect.kind == EFFECT_NEW_GENERATION || effect.kind == EFFECT_DROP) {
            window->layout_known = false;
        }
    }
}

static void
add_entry(struct window *window, struct slice bytes)
{
    struct entry_view view;
    struct txn_record record;
    if (bytes.size == 0 || entry_decode(bytes, &view, NULL) != STATUS_OK) {
        return;
    }
    if (view.kind == ENTRY_TXN_PART &&
        txn_part_decode(view.payload, &record.gtid, &record.effects, NULL) == STATUS_OK) {
        window->layout_known = false;
        add_effects(window, record.effects);
    }
    struct reader in = reader_make(view.payload);
    while (view.kind == ENTRY_TXNS && txn_record_decode(&in, &record, NULL) == STATUS_OK) {
        window->layout_known = window->layout_known && record.parts.size == 0;
        add_effects(window, record.effects);
    }
}

static unsigned
prefetch_window(struct store *store, const struct slice *entries, unsigned count)
{
    struct window window = {.layout_known = true};
    unsigned covered = 0;
    while (covered < count && window.row_count < WINDOW_ROWS) {
        add_entry(&window, entries[covered++]);
    }
    for (enum prefetch_step step = 0; step < PREFETCH_STEPS; step++) {
        for (size_t i = 0; i < window.row_count; i++) {
            table_prefetch(store, &window.rows[i], step);
        }
    }
    free(window.rows);
    return covered;
}

unsigned
store_prefetch(struct store *store, const struct slice *entries, unsigned count)
{
    if (store_is_under_repair(store)) {
        return count; /* the repair thread replaces the tables meanwhile */
    }
    struct apply_scratch *a = store->apply;
    const uint64_t reads = pages_counts_of_thread().reads;
    const bool misses_pages = reads != a->reads_at_prefetch;
    a->reads_at_prefetch = reads;
    const unsigned ahead = ahead_collect(store, entries, count);
    if (ahead == 0) {
        return misses_pages ? prefetch_window(store, entries, count) : 1;
    }
    for (unsigned covered = 0; misses_pages && covered < ahead;) {
        covered += prefetch_window(store, entries + covered, ahead - covered);
    }
    ahead_run(store);
    return ahead;
}
