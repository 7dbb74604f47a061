/* changed_tables.c: the primary analyzes a table when a share of its rows has changed.
 *
 * Changes are counted before they commit. So the rows of an open load are left out, and a table
 * is also due when its committed rows differ from those that the last ANALYZE counted.
 * A table is looked up in the catalog only if its figures have moved since the last look.
 * While nothing commits, rounds are rare: they only find the counts that other nodes send.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/background/jobs_internal.h"
#include "sql/accounting/accounting.h"
#include "storage/txn/usage.h"

#include <stdlib.h>

#define LOOK_NS (5 * JOB_SECOND_NS)
#define IDLE_LOOK_NS (600 * JOB_SECOND_NS)
#define REPEAT_US ((int64_t)60 * 1000 * 1000) /* between two such runs for one table */

/* What is noted of each table, as the counters of a tally. */
enum table_note {
    NOTE_SETTLED,   /* the figures with which it needed nothing more */
    NOTE_FAILED_US, /* when its ANALYZE last failed or was skipped */
};
static const struct tally_layout note_layout = {0};

static unsigned
change_percent(const struct jobs *jobs)
{
    const struct settings *settings = &jobs->services->settings;
    return __atomic_load_n(&settings->maintenance_auto_statistics_gather, __ATOMIC_RELAXED)
               ? (unsigned)__atomic_load_n(&settings->maintenance_statistics_change_percent,
                                           __ATOMIC_RELAXED)
               : 0;
}

/* False: the table was locked, or its ANALYZE has failed. */
static bool
analyze(struct jobs *jobs, const struct table_name *table)
{
    const char *name = (const char *)table->text.data;
    struct skip_watch skips = schedule__watch_skips();
    mutex_lock(&jobs->mu);
    struct job *job = job__add(jobs, JOB_OF_NODE, "AUTO ANALYZE", name);
    runner__set_database(job, table->database);
    buf_printf(&job->statements, "ANALYZE (SKIP_LOCKED) %s%c", name, 0);
    mutex_unlock(&jobs->mu);
    return runner__run(job, &skips.sink, &(struct diag){0}) == STATUS_OK &&
           skips.warning[0] == '\0';
}

/* The figures of a table as one number that is not 0, for NOTE_SETTLED. */
static uint64_t
figures_of(const struct tally *counts, const struct table_changes *changes)
{
    return hash_word(hash_word(hash_word(usage_changed(counts)) + changes->live_rows) +
                     changes->percent) |
           1;
}

/* True: an ANALYZE was tried. */
static bool
look_after(struct jobs *jobs, const struct tally *counts, unsigned percent)
{
    struct changed_tables *state = &jobs->changed_tables;
    struct table_changes changes = {.table = {(uint32_t)counts->key},
                                    .changed_rows = analyze_state_of(counts).changed_since,
                                    .percent = percent};
    struct object_size size;
    if (counts->key != changes.table.v || usage_changed(counts) == 0 ||
        object_size(jobs->services->store, changes.table, &size, &(struct diag){0}) !=
            STATUS_OK) {
        return false;
    }
    changes.live_rows = size.live_rows;
    changes.changed_rows -= MIN(changes.changed_rows, (uint64_t)llabs(size.pending_rows));
    struct tally note = *tally_set_get(&state->before, counts->key);
    int64_t now_us = clock_wall_us(jobs->services->env.clock);
    int64_t last_us =
        (int64_t)MAX(counts->values[USAGE_LAST_AUTOANALYZE_US], note.values[NOTE_FAILED_US]);
    struct table_name name = {0};
    note.key = counts->key;
    if (note.values[NOTE_SETTLED] != figures_of(counts, &changes) &&
        (now_us - last_us >= REPEAT_US || now_us < last_us)) {
        struct waiter *waiter = scheduler_waiter(jobs->services->scheduler, TASK_JOBS);
        waiter_reset_cancel(waiter);
        if (sql_engine_table_to_analyze(jobs->services->engine, waiter, &changes, &name,
                                        &(struct diag){0}) == STATUS_OK &&
            (name.text.size == 0 || analyze(jobs, &name))) {
            note.values[NOTE_SETTLED] = figures_of(counts, &changes);
        } else {
            note.values[NOTE_FAILED_US] = (uint64_t)now_us;
        }
    }
    state->is_settled &= note.values[NOTE_SETTLED] == figures_of(counts, &changes);
    tally_set_merge(&state->notes, &note);
    bool has_tried = name.text.size > 0;
    buf_deinit(&name.text);
    return has_tried;
}

/* The notes of dropped tables are not taken over, and so go with the next round. */
static void
begin_round(struct jobs *jobs)
{
    struct changed_tables *state = &jobs->changed_tables;
    tally_set_clear(&state->before);
    state->before = state->notes;
    state->notes = (struct tally_set){.layout = &note_layout};
    state->counts = accounting_read(sql_engine_accounting(jobs->services->engine),
                                    BOOK_RELATIONS, ACCOUNTING_OF_CLUSTER);
    state->next_no = 0;
}

bool
changed__analyze_next(struct jobs *jobs)
{
    struct changed_tables *state = &jobs->changed_tables;
    int64_t now_ns = clock_monotonic_ns(jobs->services->env.clock);
    unsigned percent = change_percent(jobs);
    if (percent == 0 || !role_is_primary(jobs->services->role) ||
        !sql_engine_ready(jobs->services->engine)) {
        return false;
    }
    if (state->counts.count == 0 && now_ns >= state->next_round_ns) {
        state->next_round_ns = now_ns + LOOK_NS;
        const uint64_t index = store_applied_index(jobs->services->store);
        const bool has_news = index != state->applied_index || percent != state->percent;
        if (has_news || !state->is_settled || now_ns - state->round_ns >= IDLE_LOOK_NS) {
            state->round_ns = now_ns;
            state->applied_index = index;
            state->percent = percent;
            state->is_settled = !has_news;
            begin_round(jobs);
        }
    }
    while (state->next_no < state->counts.count) {
        if (look_after(jobs, &state->counts.items[state->next_no++], percent)) {
            return true;
        }
    }
    tally_set_clear(&state->counts);
    return false;
}

void
changed__deinit(struct changed_tables *state)
{
    tally_set_clear(&state->counts);
    tally_set_clear(&state->before);
    tally_set_clear(&state->notes);
}
