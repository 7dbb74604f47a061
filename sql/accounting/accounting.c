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

struct tally_set
accounting_read_relations(struct accounting *accounting, enum accounting_scope scope,
                          const uint64_t *keys, size_t count)
{
    struct shared_book *shared = &accounting->books[BOOK_RELATIONS];
    struct tally_set sum = {.layout = &usage_layout, .clock = accounting->clock};
    mutex_lock(&accounting->mu);
    for (size_t i = 0; i < count; i++) {
        tally_book_read(&shared->own, keys[i], &sum);
        for (unsigned s = 0; scope == ACCOUNTING_OF_CLUSTER && s < shared->share_count; s++) {
            const struct tally *theirs = tally_set_get(&shared->shares[s].set, keys[i]);
            if (theirs->key != 0) {
                tally_set_merge_foreign(&sum, theirs);
            }
        }
    }
    mutex_unlock(&accounting->mu);
    tally_set_hide_future(&sum);
    return sum;
}

struct tally
accounting_read_table(struct accounting *accounting, uint32_t database, struct object_id table)
{
    const uint64_t key = usage_key(database_tally_owner(database), table);
    struct tally_set sum =
        accounting_read_relations(accounting, ACCOUNTING_OF_CLUSTER, &key, 1);
    struct tally total = *tally_set_get(&sum, key);
    tally_set_clear(&sum);
    return total;
}

/* ---- maintenance of tables ---- */

static struct tally
note_of(uint32_t database, struct object_id table)
{
    const uint32_t owner = database_tally_owner(database);
    return (struct tally){.key = usage_key(owner, table), .values[USAGE_OWNER] = owner};
}

void
accounting_note_vacuum(struct accounting *accounting, uint32_t database, struct object_id table,
                       bool is_automatic)
{
    struct tally note = note_of(database, table);
    note.values[is_automatic ? USAGE_AUTOVACUUMS : USAGE_VACUUMS] = 1;
    note.values[is_automatic ? USAGE_LAST_AUTOVACUUM_US : USAGE_LAST_VACUUM_US] =
        (uint64_t)clock_wall_us(accounting->clock);
    note.values[USAGE_INSERTED_AT_VACUUM] =
        accounting_read_table(accounting, database, table).values[USAGE_INSERTED];
    tally_book_merge(accounting_book(accounting, BOOK_RELATIONS), &note);
}

void
accounting_note_analyze(struct accounting *accounting, uint32_t database,
                        struct object_id table, bool is_automatic)
{
    struct tally total = accounting_read_table(accounting, database, table),
                 note = note_of(database, table);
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

struct ownership {
    const struct tally_layout *layout;
    uint32_t database;
};

/* A node notes each index without knowing its database: see usage_follow_objects(). */
static bool
has_no_owner(const struct tally *relation)
{
    for (unsigned i = 0; i < TALLY_COUNTERS_MAX; i++) {
        if (relation->values[i] != 0 && i != USAGE_COUNTED_SINCE_US) {
            return false;
        }
    }
    return true;
}

static bool
is_owned(void *arg, const struct tally *tally)
{
    const struct ownership *by = arg;
    if (by->layout == &statement_layout) {
        return database_tally_owner((uint32_t)tally->values[STATEMENT_DATABASE]) ==
               database_tally_owner(by->database);
    }
    if (by->layout->owner_no == 0) {
        return tally->key == database_tally_key(by->database);
    }
    return tally->values[by->layout->owner_no] == database_tally_owner(by->database) &&
           (by->layout != &usage_layout || !has_no_owner(tally));
}

static void
remove_owned(struct shared_book *book, uint32_t database)
{
    struct ownership by = {book->own.layout, database};
    tally_book_remove(&book->own, is_owned, &by, 0);
    for (unsigned s = 0; s < book->share_count; s++) {
        struct tally_set *set = &book->shares[s].set, kept = {.layout = set->layout};
        for (unsigned i = 0; i < set->count; i++) {
            if (!is_owned(&by, &set->items[i])) {
                tally_set_merge(&kept, &set->items[i]);
            }
        }
        tally_set_clear(set);
        *set = kept;
    }
}

/* That of the same database, a new one, or the earliest. */
static struct database_reset *
place_of_reset(struct shared_book *book, uint32_t database)
{
    struct database_reset *earliest = &book->resets[0];
    for (unsigned i = 0; i < book->reset_count; i++) {
        if (book->resets[i].database == database) {
            return &book->resets[i];
        }
        earliest = book->resets[i].reset_us < earliest->reset_us ? &book->resets[i] : earliest;
    }
    if (book->reset_count == RESETS_MAX) {
        return earliest;
    }
    book->resets[book->reset_count] = (struct database_reset){.database = database};
    return &book->resets[book->reset_count++];
}

void
accounting__follow_database_reset(struct shared_book *book, struct database_reset reset)
{
    struct database_reset *place = place_of_reset(book, reset.database);
    if (reset.reset_us <= place->reset_us) {
        return;
    }
    *place = reset;
    remove_owned(book, reset.database);
    if (book->own.layout == &database_layout) {
        tally_book_merge(
            &book->own, &(struct tally){.key = database_tally_key(reset.database),
                                        .values[DATABASE_RESET_US] = (uint64_t)reset.reset_us});
    }
}

void
accounting_reset_database(struct accounting *accounting, enum book book, uint32_t database)
{
    struct shared_book *shared = &accounting->books[book];
    const int64_t now_us = clock_wall_us(accounting->clock);
    mutex_lock(&accounting->mu);
    const int64_t before_us = place_of_reset(shared, database)->reset_us;
    accounting__follow_database_reset(
        shared, (struct database_reset){database, MAX(now_us, before_us + 1)});
    mutex_unlock(&accounting->mu);
}

struct forgetting {
    bool (*is_gone)(void *arg, uint32_t database);
    void *arg;
};

static bool
is_of_gone_database(void *arg, const struct tally *relation)
{
    const struct forgetting *forgetting = arg;
    const uint32_t owner = (uint32_t)relation->values[USAGE_OWNER];
    return owner != 0 && forgetting->is_gone(forgetting->arg, owner);
}

void
accounting_forget_databases(struct accounting *accounting,
                            bool (*is_gone)(void *arg, uint32_t database), void *arg)
{
    tally_book_remove(accounting_book(accounting, BOOK_RELATIONS), is_of_gone_database,
                      &(struct forgetting){is_gone, arg}, 0);
}

int64_t
accounting_database_reset_us(struct accounting *accounting, uint32_t database)
{
    struct tally_set set = {.layout = &database_layout};
    const uint64_t key = database_tally_key(database);
    tally_book_read(accounting_book(accounting, BOOK_DATABASE), key, &set);
    const int64_t own_us = (int64_t)tally_set_get(&set, key)->values[DATABASE_RESET_US];
    tally_set_clear(&set);
    return own_us != 0 ? own_us : accounting_reset_us(accounting, BOOK_DATABASE);
}

int64_t
accounting_reset_us(struct accounting *accounting, enum book book)
{
    mutex_lock(&accounting->mu);
    int64_t reset_us = accounting->books[book].reset_us;
    mutex_unlock(&accounting->mu);
    return reset_us;
}
