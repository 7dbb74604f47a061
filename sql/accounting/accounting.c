/* accounting.c: see accounting.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "sql/accounting/accounting_internal.h"
#include "sql/accounting/counters.h"
#include "sql/exec/advice.h"
#include "storage/txn/usage.h"

#include <stdlib.h>

struct accounting *
accounting_new(struct clock *clock, uint64_t origin)
{
    static const struct tally_layout *const layouts[BOOK_COUNT] = {
        [BOOK_RELATIONS] = &usage_layout,
        [BOOK_STATEMENTS] = &statement_layout,
        [BOOK_ADVICE] = &advice_layout,
        [BOOK_DATABASE] = &database_layout,
        [BOOK_FUNCTIONS] = &function_layout};
    struct accounting *accounting = calloc(1, sizeof(*accounting));
    ASSERT(accounting != NULL);
    accounting->clock = clock;
    accounting->origin = origin;
    mutex_init(&accounting->mu, LOCK_RANK_ACCOUNTING);
    for (unsigned i = 0; i < BOOK_COUNT; i++) {
        tally_book_init(&accounting->books[i].own, layouts[i], clock);
    }
    return accounting;
}

static void
forget_shares(struct shared_book *book)
{
    while (book->share_count > 0) {
        tally_set_clear(&book->shares[--book->share_count].set);
    }
}

void
accounting_delete(struct accounting *accounting)
{
    for (unsigned i = 0; i < BOOK_COUNT; i++) {
        forget_shares(&accounting->books[i]);
        tally_book_deinit(&accounting->books[i].own);
    }
    mutex_deinit(&accounting->mu);
    free(accounting);
}

struct tally_book *
accounting_book(struct accounting *accounting, enum book book)
{
    return &accounting->books[book].own;
}

/* ---- reading ---- */

struct tally_set
accounting_read(struct accounting *accounting, enum book book, enum accounting_scope scope)
{
    struct shared_book *shared = &accounting->books[book];
    struct tally_set sum = {.layout = shared->own.layout, .clock = accounting->clock};
    mutex_lock(&accounting->mu);
    tally_book_read(&shared->own, 0, &sum);
    for (unsigned s = 0; scope == ACCOUNTING_OF_CLUSTER && s < shared->share_count; s++) {
        const struct tally_set *set = &shared->shares[s].set;
        for (unsigned i = 0; i < set->count; i++) {
            tally_set_merge_foreign(&sum, &set->items[i]);
        }
    }
    mutex_unlock(&accounting->mu);
    tally_set_hide_future(&sum);
    return sum;
}

/* Of all nodes. */
struct tally
accounting_read_table(struct accounting *accounting, struct object_id table)
{
    struct shared_book *shared = &accounting->books[BOOK_RELATIONS];
    struct tally_set sum = {.layout = &usage_layout, .clock = accounting->clock};
    mutex_lock(&accounting->mu);
    tally_book_read(&shared->own, table.v, &sum);
    for (unsigned s = 0; s < shared->share_count; s++) {
        const struct tally *theirs = tally_set_get(&shared->shares[s].set, table.v);
        if (theirs->key != 0) {
            tally_set_merge_foreign(&sum, theirs);
        }
    }
    mutex_unlock(&accounting->mu);
    tally_set_hide_future(&sum);
    struct tally total = *tally_set_get(&sum, table.v);
    tally_set_clear(&sum);
    return total;
}

/* ---- maintenance of tables ---- */

void
accounting_note_vacuum(struct accounting *accounting, struct object_id table, bool is_automatic)
{
    struct tally note = {.key = table.v};
    note.values[is_automatic ? USAGE_AUTOVACUUMS : USAGE_VACUUMS] = 1;
    note.values[is_automatic ? USAGE_LAST_AUTOVACUUM_US : USAGE_LAST_VACUUM_US] =
        (uint64_t)clock_wall_us(accounting->clock);
    note.values[USAGE_INSERTED_AT_VACUUM] =
        accounting_read_table(accounting, table).values[USAGE_INSERTED];
    tally_book_merge(accounting_book(accounting, BOOK_RELATIONS), &note);
}

void
accounting_note_analyze(struct accounting *accounting, struct object_id table,
                        bool is_automatic)
{
    struct tally total = accounting_read_table(accounting, table), note = {.key = table.v};
    note.values[is_automatic ? USAGE_AUTOANALYZES : USAGE_ANALYZES] = 1;
    note.values[is_automatic ? USAGE_LAST_AUTOANALYZE_US : USAGE_LAST_ANALYZE_US] =
        (uint64_t)clock_wall_us(accounting->clock);
    note.values[USAGE_CHANGED_AT_ANALYZE] = usage_changed(&total);
    tally_book_merge(accounting_book(accounting, BOOK_RELATIONS), &note);
}

struct analyze_state
analyze_state_of(const struct tally *table)
{
    const uint64_t *values = table->values;
    uint64_t changed = usage_changed(table);
    return (struct analyze_state){
        .last_us =
            (int64_t)MAX(values[USAGE_LAST_ANALYZE_US], values[USAGE_LAST_AUTOANALYZE_US]),
        .changed_since = changed - MIN(changed, values[USAGE_CHANGED_AT_ANALYZE])};
}

struct analyze_state
accounting_analyze_state(struct accounting *accounting, struct object_id table)
{
    struct tally total = accounting_read_table(accounting, table);
    return analyze_state_of(&total);
}

/* ---- resets ---- */

void
accounting__follow_reset(struct shared_book *book, int64_t reset_us)
{
    if (reset_us > book->reset_us) {
        book->reset_us = reset_us;
        forget_shares(book);
        tally_book_remove(&book->own, NULL, NULL, 0);
    }
}

void
accounting_reset(struct accounting *accounting, enum book book)
{
    struct shared_book *shared = &accounting->books[book];
    int64_t now_us = clock_wall_us(accounting->clock);
    mutex_lock(&accounting->mu);
    accounting__follow_reset(shared, MAX(now_us, shared->reset_us + 1));
    mutex_unlock(&accounting->mu);
}

static bool
is_among(void *keys, const struct tally *tally)
{
    return tally_set_get(keys, tally->key)->key != 0;
}

void
accounting_remove(struct accounting *accounting, enum book book, struct tally_set *keys)
{
    struct shared_book *shared = &accounting->books[book];
    mutex_lock(&accounting->mu);
    tally_book_remove(&shared->own, is_among, keys, 0);
    for (unsigned s = 0; s < shared->share_count; s++) {
        struct tally_set *set = &shared->shares[s].set, kept = {.layout = set->layout};
        for (unsigned i = 0; i < set->count; i++) {
            if (!is_among(keys, &set->items[i])) {
                tally_set_merge(&kept, &set->items[i]);
            }
        }
        tally_set_clear(set);
        *set = kept;
    }
    mutex_unlock(&accounting->mu);
}

int64_t
accounting_reset_us(struct accounting *accounting, enum book book)
{
    mutex_lock(&accounting->mu);
    int64_t reset_us = accounting->books[book].reset_us;
    mutex_unlock(&accounting->mu);
    return reset_us;
}
