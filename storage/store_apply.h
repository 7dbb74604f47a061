/* store_apply.h: what apply keeps between entries, and the work of others that it repeats here.
 * For storage/store_*.c only.
 *
 * Thread: apply.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/table_apply.h"
#include "storage/store_shared.h"
#include "storage/txn/catalog_keys.h"
#include "storage/txn/commit.h"

#include <stdlib.h>

#define ROOM_PATIENCE_NS ((int64_t)10 * 1000 * 1000 * 1000) /* for one record or part */
#define AHEAD_ENTRIES_MAX 128U

/* What transactions of other nodes did, repeated here under one local xid. */
struct foreign {
    struct xid xid; /* 0: nothing yet */
    struct txn_delta *deltas;
    size_t delta_count, delta_capacity;
    struct ddl_list ddl;
    struct buf messages; /* of the transaction in hand */
    struct catalog_keys catalog_keys;
};

/* A large transaction that has not committed: its parts are applied as they arrive (walk H). */
struct early {
    struct gtid gtid;
    struct foreign foreign;
    size_t part_count;  /* of its parts the first ones, applied */
    uint64_t savepoint; /* the highest whose effects are among them; 0: none */
    bool closed;        /* the rest waits for the commit */
    bool commits;       /* in the entry in hand */
};

/* An agreed entry whose rows were applied before its turn. */
struct ahead {
    const uint8_t *bytes; /* where the entry lies: only compared */
    struct foreign foreign;
};

struct spread;

struct apply_scratch {
    struct spread *spread;
    struct ahead ahead[AHEAD_ENTRIES_MAX];
    unsigned ahead_next, ahead_count;
    bool was_ahead;       /* the entry in hand */
    struct foreign entry; /* transactions that the entry in hand brings whole */
    struct foreign *into; /* whose effects are being applied: entry, or one of early */
    struct early *early;
    size_t early_count, early_capacity;
    struct buf old, part;
    uint64_t reads_at_prefetch; /* pages that the thread had read by then */
    /* of the entry in hand */
    struct txn **mine; /* transactions of this node that the entry commits */
    size_t mine_count, mine_capacity;
    struct txn_record *records; /* all; they borrow from the entry */
    size_t record_count, record_capacity;
    uint64_t *rolled_back; /* sorted; of the record in hand */
    size_t rolled_back_count, rolled_back_capacity;
    struct buf messages; /* of all its records */
    int64_t commit_time_us;
    uint32_t cluster_version; /* 0: it stays */
    struct slice sequence_marks;
    struct gtid part_of, dropped_part;
    bool has_part, drops_part, new_term;
};

#define GROW(array, count, capacity)                                                           \
    do {                                                                                       \
        if ((count) == (capacity)) {                                                           \
            (capacity) = (capacity)*2 + 16;                                                    \
            (array) = realloc((array), (capacity) * sizeof(*(array)));                         \
            ASSERT((array) != NULL);                                                           \
        }                                                                                      \
    } while (0)

void store__apply_init(struct store *store);
void store__apply_deinit(struct store *store);

/* Of a transaction that began here, in this life of the node. */
static inline bool
store__is_own(const struct store *store, struct gtid gtid)
{
    return gtid.origin == store->options.origin &&
           gtid.incarnation == store->options.incarnation;
}

static inline void
store__take_messages(struct apply_scratch *a, struct slice messages)
{
    if (UNLIKELY(messages.size > 0)) {
        buf_append(&a->messages, messages.data, messages.size);
    }
}

/* ---- store_rows.c ---- */
struct row_work {
    struct applier applier;
    struct buf *old;                   /* scratch */
    int64_t patience_ns;               /* see store_pause_for_room() */
    struct catalog_keys *catalog_keys; /* may be NULL unless the table is a catalog */
};
/* An effect on rows or pieces. delta_out->body is NULL if nothing has changed. Any thread. */
MUST_CHECK enum status store__apply_to_rows(struct row_work *work, const struct effect *effect,
                                            struct txn_delta *delta_out, struct diag *diag);

/* ---- store_spread.c ---- */
struct spread *spread_new(void);
void spread_delete(struct spread *spread);
/* Begins an empty list of effects. False: so many bytes of them are better applied by one
 * thread. */
bool spread_begin(struct store *store, size_t bytes);
/* False, with nothing added: the effect must be applied alone, after those before it. The xids
 * of `into` must not fall from call to call. */
bool spread_add(struct store *store, struct foreign *into, const struct effect *effect);
/* Takes out the effects of `into`, which are the last ones. */
void spread_withdraw(struct store *store, const struct foreign *into);
size_t spread_row_count(const struct store *store);
/* Applies the effects, and empties the list. After a failure the xids must be undone. */
MUST_CHECK enum status spread_run(struct store *store, struct diag *diag);

/* ---- store_ahead.c ---- */
/* Adds the effects of the first entries to a new list. Returns how many entries these are; 0:
 * the next one is better applied alone. */
unsigned ahead_collect(struct store *store, const struct slice *entries, unsigned count);
/* Applies that list. After a failure nothing is ahead, and apply meets it again by itself. */
void ahead_run(struct store *store);
/* If this entry is the next that is ahead, its work becomes that of the entry in hand.
 * Otherwise all that is ahead is undone. */
void ahead_take(struct store *store, struct slice bytes);
void ahead_undo(struct store *store);

/* ---- store_effects.c ---- */
struct effect_cursor {
    struct reader in;
    bool skips;
    uint32_t writer;
};
/* The next effect that changes something and is of no savepoint in a->rolled_back.
 * STATUS_NOT_FOUND at the end. */
MUST_CHECK enum status store__next_effect(const struct store *store,
                                          struct effect_cursor *cursor,
                                          struct effect *effect_out, struct diag *diag);
/* Fills a->rolled_back from the list of a record. */
MUST_CHECK enum status store__note_rolled_back(struct apply_scratch *a, struct slice numbers,
                                               struct diag *diag);
void foreign_add_delta(struct foreign *to, const struct txn_delta *delta);
/* Repeats what a transaction of another node did, all of it that was not applied early. */
MUST_CHECK enum status store__apply_record(struct store *store, const struct txn_record *record,
                                           struct diag *diag);
/* Effects into a->into, but for those of savepoints in a->rolled_back. */
MUST_CHECK enum status store__apply_effects(struct store *store, struct slice effects,
                                            struct diag *diag);
/* The effects of the part at `index` of the log, good until the next call. */
MUST_CHECK enum status store__read_part(struct store *store, struct gtid gtid, uint64_t index,
                                        struct slice *effects_out, struct diag *diag);
void foreign_undo(struct store *store, struct foreign *foreign);
void foreign_free(struct foreign *foreign);

/* ---- store_early.c ---- */
/* A part came: applies it, if that may be. What cannot be applied now waits for the commit. */
void early_take_part(struct store *store, struct gtid gtid, struct slice effects);
/* Gives up other transactions' early work on an object that DDL is about to change. */
void early_make_way(struct store *store, struct object_id object);
struct early *early_find(struct store *store, struct gtid gtid); /* NULL: none */
void early_drop(struct store *store, struct gtid gtid);          /* undone, if it is there */
void early_drop_older_terms(struct store *store, uint64_t term);
/* Undoes all of it: their commits will apply them whole. False: there was none. */
bool early_give_up(struct store *store);
/* After the last step of an entry: those that it committed are over. */
void early_forget_committed(struct store *store);
