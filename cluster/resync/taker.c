/* taker.c: see taker.h.
 *
 *   call --> begin --> pages until none is missing --> log --> all synced --> ended()
 *
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/resync/taker.h"
#include "base/clock.h"
#include "base/codec.h"
#include "base/durable_file.h"
#include "base/errors.h"
#include "base/log.h"
#include "base/release.h"
#include "base/thread.h"
#include "base/vfs.h"
#include "cluster/consensus/core.h"
#include "cluster/log/wal.h"
#include "cluster/membership/identity.h"
#include "cluster/resync/line.h"

#include <inttypes.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>

#define ANSWER_MS 30000
#define BEGIN_MS 300000 /* it takes a checkpoint first */
#define PROGRESS_NS ((int64_t)10 * 1000 * 1000 * 1000)
#define ORIGIN_NAME "origin"
#define ORIGIN_MAGIC "RDBORIG1"

struct taker {
    struct taker_options options;
    struct thread thread;
    struct line line;
    struct member from;
    uint64_t least_index;
    char dir[CLUSTER_PATH_MAX]; /* data/coming */
    bool used;                  /* cluster loop: started, and its result not taken */
    _Atomic(bool) running;
    _Atomic(uint64_t) index;
    /* the thread's, then the loop's: */
    uint64_t origin_id;
    bool interrupted;
    struct arrival arrival;
    uint64_t log_from;
    struct wal_past past; /* before log_from */
    uint64_t bytes;       /* of pages that came in this try */
    int64_t told_ns;      /* of how many */
    enum status status;
    struct diag diag;
};

static uint64_t
read_origin(const struct taker *taker)
{
    struct buf bytes = BUF_EMPTY;
    enum status status = durable_file_read(taker->options.env->vfs, taker->dir, ORIGIN_NAME,
                                           ORIGIN_MAGIC, &bytes, NULL);
    uint64_t id = status == STATUS_OK && bytes.size == 8 ? get_u64(bytes.data) : 0;
    buf_deinit(&bytes);
    return id;
}

struct taker *
taker_new(const struct taker_options *options)
{
    struct taker *taker = calloc(1, sizeof(*taker));
    ASSERT(taker != NULL);
    taker->options = *options;
    snprintf(taker->dir, sizeof(taker->dir), "%s/" COMING_DIR, options->data_dir);
    taker->origin_id = read_origin(taker);
    return taker;
}

void
taker_delete(struct taker *taker)
{
    if (taker != NULL) {
        ASSERT(!taker->used);
        free(taker);
    }
}

/* ---- the folder ---- */

static enum status
write_origin(struct taker *taker, uint64_t origin_id, struct diag *diag)
{
    uint8_t id[8];
    put_u64(id, origin_id);
    taker->origin_id = 0;
    TRY(durable_file_write(taker->options.env->vfs, taker->dir, ORIGIN_NAME, ORIGIN_MAGIC,
                           slice_make(id, 8), diag));
    taker->origin_id = origin_id;
    return STATUS_OK;
}

/* What came from another directory is of no use: its pages lie elsewhere. */
static enum status
keep_if_from(struct taker *taker, struct diag *diag)
{
    if (taker->origin_id != 0 && taker->origin_id == taker->from.id) {
        return STATUS_OK;
    }
    TRY(arrival_empty(taker->options.env, taker->options.data_dir, COMING_DIR "/pages", diag));
    return write_origin(taker, taker->from.id, diag);
}

static enum status
make_folder(struct taker *taker, const char *name, struct diag *diag)
{
    char path[CLUSTER_PATH_MAX + 16];
    snprintf(path, sizeof(path), "%s/%s", taker->dir, name);
    return vfs_make_dir(taker->options.env->vfs, path, diag);
}

static enum status
prepare_folder(struct taker *taker, struct diag *diag)
{
    const struct taker_options *options = &taker->options;
    TRY(vfs_make_dir(options->env->vfs, taker->dir, diag));
    TRY(vfs_sync_dir(options->env->vfs, options->data_dir, diag));
    TRY(keep_if_from(taker, diag));
    TRY(arrival_empty(options->env, options->data_dir, COMING_DIR "/wal", diag));
    TRY(arrival_empty(options->env, options->data_dir, COMING_DIR "/raft", diag));
    TRY(make_folder(taker, "pages", diag));
    TRY(make_folder(taker, "wal", diag));
    TRY(make_folder(taker, "raft", diag));
    return vfs_sync_dir(options->env->vfs, taker->dir, diag);
}

/* ---- the conversation ---- */

static enum status
ask(struct taker *taker, const struct peer_message *question, int64_t patience_ms,
    struct peer_message *answer_out, struct diag *diag)
{
    TRY(line_send(&taker->line, question, diag));
    TRY(line_receive(&taker->line, patience_ms, answer_out, diag));
    bool log = question->number == PEER_FETCH_LOG;
    if (answer_out->kind != (log ? PEER_APPEND : PEER_PIECE)) {
        return diag_fail(diag, STATUS_IO, SQLSTATE_PROTOCOL_VIOLATION,
                         "the other member answers something else");
    }
    return log || answer_out->granted
               ? STATUS_OK
               : diag_fail(diag, STATUS_AGAIN, SQLSTATE_OBJECT_IN_USE, "it says: %.*s",
                           (int)answer_out->payload.size,
                           (const char *)answer_out->payload.data);
}

/* `head` borrows from the answer. */
static enum status
begin(struct taker *taker, struct slice *head, struct diag *diag)
{
    struct peer_message question = {.kind = PEER_FETCH,
                                    .number = PEER_FETCH_BEGIN,
                                    .binary_version = release_running()->version};
    struct peer_message answer;
    TRY(ask(taker, &question, BEGIN_MS, &answer, diag));
    struct reader reader = reader_make(answer.payload);
    struct slice members = read_bytes(&reader);
    struct slice past = read_bytes(&reader);
    *head = read_bytes(&reader);
    taker->arrival = (struct arrival){
        .index = answer.applied_index, .term = answer.last_term, .known_term = answer.term};
    taker->log_from = answer.first_index;
    if (!reader_done(&reader) || taker->log_from == 0 ||
        taker->log_from > taker->arrival.index || taker->arrival.term == 0) {
        return diag_fail(diag, STATUS_IO, SQLSTATE_PROTOCOL_VIOLATION,
                         "the other member describes no checkpoint");
    }
    if (taker->arrival.index < taker->least_index) {
        return diag_fail(diag, STATUS_AGAIN, SQLSTATE_OBJECT_IN_USE,
                         "its checkpoint ends at entry %" PRIu64 ", and %" PRIu64 " is needed",
                         taker->arrival.index, taker->least_index);
    }
    TRY(wal_past_decode(past, &taker->past, diag));
    TRY(membership_decode(members, &taker->arrival.membership, diag));
    atomic_store(&taker->index, taker->arrival.index + 1);
    return STATUS_OK;
}

/* Now and then, for whoever waits for the node. */
static void
tell_progress(struct taker *taker, size_t bytes)
{
    int64_t now_ns = clock_monotonic_ns(taker->options.env->clock);
    taker->bytes += bytes;
    if (now_ns - taker->told_ns > PROGRESS_NS) {
        taker->told_ns = now_ns;
        log_info(taker->options.env->log, "cluster",
                 "receives the checkpoint of position %" PRIu64 ": %" PRIu64 " MiB so far",
                 taker->arrival.index, taker->bytes >> 20);
    }
}

static enum status
fetch_pages(struct taker *taker, void *sink, struct diag *diag)
{
    const struct checkpoint_ops *ops = taker->options.ops;
    struct buf wanted = BUF_EMPTY;
    enum status status = STATUS_OK;
    while ((status = ops->sink_ask(sink, &wanted, diag)) == STATUS_OK && wanted.size > 0) {
        struct peer_message question = {.kind = PEER_FETCH,
                                        .number = PEER_FETCH_PAGES,
                                        .payload = buf_slice(&wanted)},
                            answer;
        status = ask(taker, &question, ANSWER_MS, &answer, diag);
        if (status == STATUS_OK) {
            tell_progress(taker, answer.payload.size);
            status = ops->sink_take(sink, answer.payload, diag);
        }
        if (status != STATUS_OK) {
            break;
        }
    }
    buf_deinit(&wanted);
    return status;
}

/* ---- the log ---- */

static void
on_log_durable(void *arg)
{
    UNUSED(arg);
}

static void
on_log_damage(void *arg, const struct diag *diag)
{
    UNUSED(arg);
    UNUSED(diag); /* whoever waits for the log hears of it */
}

static enum status
fetch_entries(struct taker *taker, struct wal *wal, struct diag *diag)
{
    uint64_t last = taker->arrival.index;
    while (wal_last_index(wal) < last) {
        struct peer_message question = {.kind = PEER_FETCH,
                                        .number = PEER_FETCH_LOG,
                                        .first_index = wal_last_index(wal) + 1,
                                        .log_index = last},
                            answer;
        TRY(ask(taker, &question, ANSWER_MS, &answer, diag));
        if (answer.entry_count == 0 || answer.entry_count > last - wal_last_index(wal)) {
            return diag_fail(diag, STATUS_IO, SQLSTATE_PROTOCOL_VIOLATION,
                             "the other member sends other log than was asked for");
        }
        for (unsigned i = 0; i < answer.entry_count; i++) {
            const struct peer_entry *entry = &answer.entries[i];
            if (entry->term == 0 || entry->term < wal_term_of(wal, wal_last_index(wal)) ||
                entry->type < CORE_COMMAND || entry->type > CORE_CHANGE) {
                return diag_fail(diag, STATUS_IO, SQLSTATE_PROTOCOL_VIOLATION,
                                 "the other member sends a senseless log");
            }
            wal_append(wal, wal_item_copy(entry->type, entry->term, entry->bytes));
        }
        TRY(wal_write_now(wal, diag));
    }
    return wal_term_of(wal, last) == taker->arrival.term
               ? STATUS_OK
               : diag_fail(diag, STATUS_IO, SQLSTATE_PROTOCOL_VIOLATION,
                           "the checkpoint and its log do not fit");
}

static enum status
fetch_log(struct taker *taker, struct diag *diag)
{
    char dir[CLUSTER_PATH_MAX + 16], mark_dir[CLUSTER_PATH_MAX + 16];
    struct wal *wal = NULL;
    snprintf(dir, sizeof(dir), "%s/wal", taker->dir);
    snprintf(mark_dir, sizeof(mark_dir), "%s/raft", taker->dir);
    struct wal_options options = {.env = taker->options.env,
                                  .dir = dir,
                                  .mark_dir = mark_dir,
                                  .segment_bytes = taker->options.segment_bytes,
                                  .first_index = taker->log_from,
                                  .past = taker->past,
                                  .marked_type = CORE_CHANGE,
                                  .on_durable = on_log_durable,
                                  .on_damage = on_log_damage};
    TRY(wal_open(&options, &wal, diag));
    enum status status = fetch_entries(taker, wal, diag);
    wal_close(wal);
    return status;
}

/* ---- the thread ---- */

static enum status
fetch(struct taker *taker, struct diag *diag)
{
    const struct taker_options *options = &taker->options;
    struct line_target target = {
        .host = taker->from.host, .name = taker->from.name, .port = taker->from.peer_port};
    char dir[CLUSTER_PATH_MAX + 16];
    struct slice head;
    void *sink = NULL;
    snprintf(dir, sizeof(dir), "%s/pages", taker->dir);
    TRY(prepare_folder(taker, diag));
    TRY(line_call(&taker->line, &target, &options->self, options->secret, diag));
    TRY(begin(taker, &head, diag));
    TRY(options->ops->sink_open(options->ops_arg, dir, head, &sink, diag));
    enum status status = fetch_pages(taker, sink, diag);
    taker->interrupted = status == STATUS_LIMIT ||
                         (status != STATUS_OK && status != STATUS_CORRUPT && taker->bytes > 0);
    if (status == STATUS_OK) {
        status = fetch_log(taker, diag);
    }
    if (status == STATUS_OK) {
        status = options->ops->sink_finish(sink, diag);
    }
    options->ops->sink_close(sink);
    TRY(status);
    return vfs_sync_dir(options->env->vfs, taker->dir, diag);
}

static void
run(void *arg)
{
    struct taker *taker = arg;
    int64_t begun_ns = clock_monotonic_ns(taker->options.env->clock);
    taker->bytes = 0;
    taker->interrupted = false;
    taker->told_ns = begun_ns;
    taker->status = fetch(taker, &taker->diag);
    if (taker->status == STATUS_OK) {
        log_info(taker->options.env->log, "cluster",
                 "received the checkpoint of position %" PRIu64 " from member=%s: %" PRIu64
                 " MiB in %.1f s",
                 taker->arrival.index, taker->from.name, taker->bytes >> 20,
                 (double)(clock_monotonic_ns(taker->options.env->clock) - begun_ns) / 1e9);
    }
    atomic_store(&taker->running, false);
    taker->options.ended(taker->options.arg);
}

static void
run_clear(void *arg)
{
    static const char *const folders[] = {COMING_DIR "/pages", COMING_DIR "/wal",
                                          COMING_DIR "/raft"};
    struct taker *taker = arg;
    for (size_t i = 0; i < ARRAY_SIZE(folders); i++) {
        STATUS_IGNORED(arrival_empty(taker->options.env, taker->options.data_dir, folders[i],
                                     &taker->diag)); /* the next start tries again */
    }
    if (taker->origin_id != 0) {
        STATUS_IGNORED(write_origin(taker, 0, &taker->diag));
    }
    taker->status = STATUS_CANCELLED;
    atomic_store(&taker->running, false);
    taker->options.ended(taker->options.arg);
}

/* ---- the cluster loop's ---- */

static enum status
start(struct taker *taker, void (*thread_run)(void *), struct diag *diag)
{
    taker->diag = (struct diag){0};
    TRY(line_open(&taker->line, taker->options.env, taker->options.loops, diag));
    atomic_store(&taker->index, 0);
    atomic_store(&taker->running, true);
    enum status status = thread_start(&taker->thread, THREAD_BACKGROUND, "checkpoint in",
                                      thread_run, taker, diag);
    taker->used = status == STATUS_OK;
    if (status != STATUS_OK) {
        atomic_store(&taker->running, false);
        line_close(&taker->line);
    }
    return status;
}

enum status
taker_start(struct taker *taker, const struct member *from, uint64_t least_index,
            struct diag *diag)
{
    if (taker->used) {
        return STATUS_CONFLICT;
    }
    taker->from = *from;
    taker->least_index = least_index;
    return start(taker, run, diag);
}

enum status
taker_clear(struct taker *taker, struct diag *diag)
{
    return taker->used ? STATUS_CONFLICT : start(taker, run_clear, diag);
}

static void
end_thread(struct taker *taker)
{
    thread_join(&taker->thread);
    line_close(&taker->line);
    taker->used = false;
}

bool
taker_take_result(struct taker *taker, enum status *status_out, struct arrival *arrival_out,
                  struct diag *diag)
{
    if (!taker->used || atomic_load(&taker->running)) {
        return false;
    }
    end_thread(taker);
    *status_out = taker->status;
    *arrival_out = taker->arrival;
    *diag = taker->diag;
    return true;
}

uint64_t
taker_origin(const struct taker *taker)
{
    ASSERT(!taker->used);
    return taker->origin_id;
}

bool
taker_was_interrupted(const struct taker *taker)
{
    return taker->interrupted;
}

bool
taker_runs(const struct taker *taker)
{
    return taker->used;
}

uint64_t
taker_index(const struct taker *taker)
{
    return taker->used ? atomic_load(&taker->index) : 0;
}

uint64_t
taker_end_of_term(const struct taker *taker, uint64_t term)
{
    const struct wal_term_run *runs = taker->past.runs;
    for (unsigned i = 0; i < taker->past.count; i++) {
        if (runs[i].term > term) {
            return i > 0 && runs[i - 1].term < term ? 0 : runs[i].first_index - 1;
        }
    }
    return taker->arrival.term > term ? taker->arrival.index - 1 : UINT64_MAX;
}

void
taker_stop(struct taker *taker)
{
    if (taker->used) {
        line_stop(&taker->line);
        end_thread(taker);
    }
}
