/* needs.c: which tables ask for a vacuum. SPDX-License-Identifier: Apache-2.0 */
#include "storage/vacuum/needs.h"
#include "storage/heap/heap.h"
#include "storage/store_shared.h"

#include <stdlib.h>

#define CANDIDATE_ROWS 50
#define QUIET_CALLS_MAX 64U

void
store_set_vacuum_threshold(struct store *store, unsigned percent)
{
    ASSERT(percent < 100);
    atomic_store(&store->vacuum_percent, percent);
}

/* So many dead rows are `percent` of the live and dead ones, and 50 rows more. */
static double
threshold_rows(const struct body *body, unsigned percent)
{
    int64_t live = atomic_load(&body->live_rows);
    return CANDIDATE_ROWS + (double)MAX(live, 0) * percent / (100 - percent);
}

/* A replica has the rows of a large transaction before its commit, but not its snapshot. So the
 * horizon moves on, and still no vacuum can remove what that transaction has ended. */
static int64_t
left_for_open_writer(struct store *store, const struct body *body)
{
    struct csn csn;
    struct xid writer = {atomic_load(&body->open_xid)};
    return writer.v != 0 && xid_state(store, writer, &csn) == XID_RUNNING
               ? atomic_load(&body->open_left)
               : 0;
}

/* The need is 1 at the threshold. What the last vacuum had to leave counts again once no
 * snapshot is left that it was left for. */
static double
need_by_dead_rows(struct store *store, const struct body *body, struct csn horizon)
{
    unsigned percent = atomic_load(&store->vacuum_percent);
    if (percent == 0) {
        return 0;
    }
    int64_t dead = atomic_load(&body->dead_rows);
    if (horizon.v <= atomic_load(&body->vacuumed_to)) {
        dead -= atomic_load(&body->dead_left);
    } else {
        dead -= left_for_open_writer(store, body);
    }
    return (double)dead / threshold_rows(body, percent);
}

/* A table that nobody changes keeps old xids, and with them the table of xids. Not again soon
 * if it could not be helped: a snapshot may need them. */
static double
need_by_old_xids(const struct store *store, const struct body *body)
{
    uint64_t next = atomic_load(&store->xids.next), kept = store->xids_kept_max;
    return next - atomic_load(&body->vacuumed_at) <= kept / 8
               ? 0
               : (double)(next - atomic_load(&body->oldest_xid)) / (double)kept;
}

static double
vacuum_need(struct store *store, struct object_id table, struct csn horizon)
{
    struct generation *generation = objects_pin(store, table);
    if (generation == NULL) {
        return 0;
    }
    double need = 0;
    for (const struct body *body = generation->body; body != NULL; body = body_pieces(body)) {
        need = MAX(need, need_by_dead_rows(store, body, horizon));
        need = MAX(need, need_by_old_xids(store, body));
    }
    generation_unpin(generation);
    return need;
}

struct dead_rows
dead_rows_of(struct store *store, struct object_id table)
{
    struct dead_rows dead = {0};
    struct generation *generation = objects_pin(store, table);
    if (generation == NULL) {
        return dead;
    }
    dead.writer_count = atomic_load(&generation->body->writer_count);
    for (const struct body *body = generation->body; body != NULL; body = body_pieces(body)) {
        dead.count += atomic_load(&body->dead_rows);
        dead.threshold += threshold_rows(body, atomic_load(&store->vacuum_percent));
    }
    generation_unpin(generation);
    return dead;
}

struct candidate {
    struct object_id table;
    double need;
};

/* The neediest first; of equal ones the lower id. */
static int
compare_candidates(const void *a, const void *b)
{
    const struct candidate *x = a, *y = b;
    if (x->need != y->need) {
        return x->need > y->need ? -1 : 1;
    }
    return x->table.v < y->table.v ? -1 : x->table.v > y->table.v;
}

/* Needs rise with writes and with the horizon. The mark stays while neither happens; it is 0
 * while a transaction writes. */
static uint64_t
quiet_mark(struct store *store, struct csn horizon)
{
    const uint64_t next = atomic_load(&store->xids.next);
    return xids_first_running(&store->xids).v != next
               ? 0
               : hash_word(hash_word(hash_word(next) ^ horizon.v) ^
                           atomic_load(&store->vacuum_percent));
}

unsigned
store_vacuum_candidates(struct store *store, struct object_id *tables_out, unsigned capacity)
{
    const struct csn horizon = store_horizon(store);
    const uint64_t mark = quiet_mark(store, horizon);
    /* Not for ever: a transaction may count its dead rows just after its end. */
    if (mark != 0 && mark == atomic_load(&store->no_vacuum_mark) &&
        ++store->quiet_call_count % QUIET_CALLS_MAX != 0) {
        return 0;
    }
    unsigned table_count;
    struct object_id *tables = objects_tables(store, &table_count);
    struct candidate *candidates = malloc((table_count + 1) * sizeof(candidates[0]));
    ASSERT(candidates != NULL);
    unsigned count = 0;
    for (unsigned i = 0; i < table_count; i++) {
        double need = vacuum_need(store, tables[i], horizon);
        if (need > 1) {
            candidates[count++] = (struct candidate){.table = tables[i], .need = need};
        }
    }
    atomic_store(&store->no_vacuum_mark, count == 0 ? mark : 0);
    qsort(candidates, count, sizeof(candidates[0]), compare_candidates);
    count = MIN(count, capacity);
    for (unsigned i = 0; i < count; i++) {
        tables_out[i] = candidates[i].table;
    }
    free(candidates);
    free(tables);
    return count;
}
