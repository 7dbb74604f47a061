/* sender.c: see sender.h.
 *
 *   sender_append() --all in memory--> sent
 *        | some on disk only, or the way is crowded
 *        v
 *   a run for that member: [next, last]  --wanted--> reader's thread --came--> sent, and the
 *        ^                                                              rest of the run goes on
 *        `-- more for the same member makes the run longer
 *
 * A run is as long as libraft lets a member be behind in what it acknowledges (core.c), which
 * may be many times what the transport's queue holds. One part of one run is read at a time;
 * runs take turns.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/consensus/sender.h"
#include "base/lock.h"
#include "base/log.h"
#include "base/worker.h"
#include "cluster/cluster.h"

#include <stdlib.h>

#define BATCH_BYTES_MAX ((size_t)2 << 20)
#define BATCH_ENTRIES_MAX 256U

/* Entries that a member waits for because they are read from disk, or the way is crowded. */
struct run {
    uint64_t to_id; /* 0: none */
    struct peer_message next;
    uint64_t last;
};

/* Entries in hand, as references. */
struct batch {
    struct wal_item *items[BATCH_ENTRIES_MAX];
    unsigned count;
};

struct sender {
    struct sender_options options;
    struct run runs[CLUSTER_MEMBERS_MAX];
    unsigned turn;         /* of the run that is read */
    bool reading;          /* the reader has the fields below */
    bool forgotten;        /* what it reads is not wanted any more */
    struct worker *reader; /* NULL: not needed so far */
    struct loop_call came;

    /* the reader's while `reading`, else the loop's; handed over by a kick and a post */
    uint64_t wanted_index;
    unsigned wanted_count;
    struct batch read;
    enum status status;
    struct diag diag;
};

static void
release(struct batch *batch)
{
    for (unsigned i = 0; i < batch->count; i++) {
        wal_item_unref(batch->items[i]);
    }
    batch->count = 0;
}

static unsigned
left_of(const struct run *run)
{
    return (unsigned)MIN(run->last - run->next.prev_index, (uint64_t)BATCH_ENTRIES_MAX);
}

/* The next message of the run. */
static void
send_batch(struct sender *sender, struct run *run, struct batch *batch)
{
    struct peer_entry entries[BATCH_ENTRIES_MAX];
    for (unsigned i = 0; i < batch->count; i++) {
        const struct wal_item *item = batch->items[i];
        entries[i] =
            (struct peer_entry){.term = item->term, .type = item->type, .bytes = item->bytes};
    }
    run->next.entries = entries;
    run->next.entry_count = batch->count;
    sender->options.send(sender->options.arg, run->to_id, &run->next);
    run->next.entries = NULL;
    run->next.entry_count = 0;
    run->next.prev_index += batch->count;
    run->next.prev_term = entries[batch->count - 1].term;
    release(batch);
}

static bool
must_wait(const struct sender *sender, const struct run *run)
{
    return sender->options.is_crowded(sender->options.arg, run->to_id);
}

/* Sends what is in memory and need not wait. True: the run is over. */
static bool
send_from_memory(struct sender *sender, struct run *run)
{
    while (run->next.prev_index < run->last &&
           sender->options.reaches(sender->options.arg, run->to_id)) {
        if (must_wait(sender, run)) {
            return false;
        }
        struct batch batch = {.count = 0};
        enum status status =
            wal_read_cached(sender->options.wal, run->next.prev_index + 1, left_of(run),
                            BATCH_BYTES_MAX, batch.items, &batch.count);
        if (status != STATUS_OK) {
            return status == STATUS_NOT_FOUND; /* retention was faster */
        }
        send_batch(sender, run, &batch);
    }
    return true;
}

/* ---- the reader ---- */

static bool
read_step(void *arg)
{
    struct sender *sender = arg;
    sender->status =
        wal_read(sender->options.wal, sender->wanted_index, sender->wanted_count,
                 BATCH_BYTES_MAX, sender->read.items, &sender->read.count, &sender->diag);
    loop_post(sender->options.loop, &sender->came);
    return false;
}

static bool
has_reader(struct sender *sender)
{
    struct diag diag = {0};
    if (sender->reader == NULL &&
        worker_start(sender->options.env->workers, THREAD_BACKGROUND, "log-reader", read_step,
                     sender, &sender->reader, &diag) != STATUS_OK) {
        log_warning(sender->options.env->log, "cluster",
                    "a member that is behind has to wait: %s", diag.message);
    }
    return sender->reader != NULL;
}

static void
read_next(struct sender *sender)
{
    for (unsigned i = 0; i < CLUSTER_MEMBERS_MAX && !sender->reading; i++) {
        sender->turn = (sender->turn + 1) % CLUSTER_MEMBERS_MAX;
        struct run *run = &sender->runs[sender->turn];
        if (run->to_id == 0 || must_wait(sender, run)) {
            continue;
        }
        if (!has_reader(sender)) {
            run->to_id = 0; /* libraft sends it again */
            continue;
        }
        sender->wanted_index = run->next.prev_index + 1;
        sender->wanted_count = left_of(run);
        sender->diag = (struct diag){0};
        sender->reading = true;
        worker_kick(sender->reader);
    }
}

/* The run that was read for goes on with what came. */
static void
go_on(struct sender *sender, struct run *run)
{
    if (sender->status == STATUS_OK) {
        send_batch(sender, run, &sender->read);
        if (!send_from_memory(sender, run)) {
            return;
        }
    } else if (sender->status != STATUS_NOT_FOUND) {
        sender->options.failed(sender->options.arg, &sender->diag);
    }
    run->to_id = 0;
}

/* Loop call. */
static void
entries_came(void *arg)
{
    struct sender *sender = arg;
    sender->reading = false;
    if (!sender->forgotten) {
        go_on(sender, &sender->runs[sender->turn]);
    }
    sender->forgotten = false;
    release(&sender->read);
    read_next(sender);
}

/* ---- calls of the core ---- */

static bool
is_read(const struct sender *sender, const struct run *run)
{
    return sender->reading && !sender->forgotten && run == &sender->runs[sender->turn];
}

void
sender_resume(struct sender *sender)
{
    for (unsigned i = 0; i < CLUSTER_MEMBERS_MAX; i++) {
        struct run *run = &sender->runs[i];
        if (run->to_id != 0 && !is_read(sender, run) && send_from_memory(sender, run)) {
            run->to_id = 0;
        }
    }
    read_next(sender);
}

/* The run of that member; else a place for one. */
static struct run *
run_of(struct sender *sender, uint64_t to_id)
{
    struct run *place = NULL;
    for (unsigned i = 0; i < CLUSTER_MEMBERS_MAX; i++) {
        struct run *run = &sender->runs[i];
        if (run->to_id == to_id) {
            return run;
        }
        place = run->to_id == 0 ? run : place;
    }
    ASSERT(place != NULL); /* there are no more members */
    return place;
}

/* More for a member that waits. libraft takes what it asked for as sent: a sign of life must
 * not refer to entries that have not left yet, or the member would refuse it. */
static void
lengthen(struct sender *sender, struct run *run, const struct peer_message *append,
         unsigned count)
{
    run->next.commit_index = MAX(run->next.commit_index, append->commit_index);
    if (count > 0) {
        run->last = MAX(run->last, append->prev_index + count);
        return;
    }
    sender->options.send(sender->options.arg, run->to_id, &run->next);
}

void
sender_append(struct sender *sender, uint64_t to_id, const struct peer_message *append,
              unsigned count)
{
    ASSERT(to_id != 0);
    struct run *run = run_of(sender, to_id);
    bool waits = run->to_id == to_id;
    if (count > 0 && (!waits || append->prev_index < run->next.prev_index)) {
        /* A member that has refused something would refuse the rest of its old run, too. */
        sender->forgotten = sender->forgotten || is_read(sender, run);
        *run =
            (struct run){.to_id = to_id, .next = *append, .last = append->prev_index + count};
    } else if (waits) {
        lengthen(sender, run, append, count);
    } else {
        sender->options.send(sender->options.arg, to_id, append);
    }
    sender_resume(sender);
}

void
sender_forget(struct sender *sender)
{
    for (unsigned i = 0; i < CLUSTER_MEMBERS_MAX; i++) {
        sender->runs[i].to_id = 0;
    }
    sender->forgotten = sender->reading;
}

/* ---- lifecycle ---- */

struct sender *
sender_new(const struct sender_options *options)
{
    struct sender *sender = calloc(1, sizeof(*sender));
    ASSERT(sender != NULL);
    sender->options = *options;
    loop_call_init(&sender->came, entries_came, sender);
    return sender;
}

void
sender_delete(struct sender *sender)
{
    if (sender != NULL) {
        worker_stop(sender->reader);
        release(&sender->read);
        free(sender);
    }
}
