/* giver.c: see giver.h. A thread answers one member's questions:
 *
 *   begin --> takes and pins a checkpoint --> pages, log, in any order --> the connection ends
 *
 * Thread: what is not atomic in a giver is its own thread's while it runs.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/resync/giver.h"
#include "base/clock.h"
#include "base/errors.h"
#include "base/lock.h"
#include "base/log.h"
#include "base/rate_limiter.h"
#include "base/release.h"
#include "base/thread.h"
#include "cluster/resync/line.h"

#include <inttypes.h>
#include <stdatomic.h>
#include <stdlib.h>

#define SILENCE_MS 30000 /* a member that asks for nothing for so long is gone */
#define SLEEP_US_MAX 50000
#define LOG_ENTRIES_MAX 256U
#define LOG_BYTES_MAX ((size_t)256 << 10)

struct giver {
    struct givers *givers;
    struct thread thread;
    struct stream *stream;
    struct line line;
    void *source; /* NULL: nothing was asked for yet */
    struct buf answer;
    bool used;                  /* cluster loop: the thread was started and not joined */
    _Atomic(bool) running;      /* false: it may be joined */
    _Atomic(uint64_t) log_from; /* UINT64_MAX: it needs none */
};

struct givers {
    struct givers_options options;
    struct giver list[GIVERS_MAX];
    struct mutex mu;
    struct rate_limiter limiter; /* all givers share the rate */
};

struct givers *
givers_new(const struct givers_options *options)
{
    struct givers *givers = calloc(1, sizeof(*givers));
    ASSERT(givers != NULL);
    givers->options = *options;
    mutex_init(&givers->mu, LOCK_RANK_LEAF);
    for (unsigned i = 0; i < GIVERS_MAX; i++) {
        givers->list[i].givers = givers;
        atomic_store(&givers->list[i].log_from, UINT64_MAX);
    }
    return givers;
}

void
givers_delete(struct givers *givers)
{
    if (givers != NULL) {
        mutex_deinit(&givers->mu);
        free(givers);
    }
}

/* ---- the rate ---- */

static void
wait_for_rate(struct giver *giver, size_t bytes)
{
    struct givers *givers = giver->givers;
    struct clock *clock = givers->options.env->clock;
    int64_t now_ns = clock_monotonic_ns(clock);
    const struct rate_charge charge = {.bytes = bytes,
                                       .bytes_per_second =
                                           givers->options.ops->rate(givers->options.ops_arg),
                                       .now_ns = now_ns};
    int64_t due_ns = rate_limiter_charge(&givers->limiter, charge);
    while (now_ns < due_ns && !loop_stopping(giver->line.loop)) {
        thread_sleep_us(MIN((due_ns - now_ns) / 1000 + 1, (int64_t)SLEEP_US_MAX));
        now_ns = clock_monotonic_ns(clock);
    }
}

static enum status
send_piece(struct giver *giver, const struct peer_message *piece, struct diag *diag)
{
    wait_for_rate(giver, giver->answer.size);
    return line_send(&giver->line, piece, diag);
}

/* ---- answers ---- */

/* The reason goes to the member, which tries again or elsewhere. */
static enum status
refuse(struct giver *giver, const struct diag *why, struct diag *diag)
{
    struct peer_message piece = {.kind = PEER_PIECE, .payload = slice_from_text(why->message)};
    return line_send(&giver->line, &piece, diag);
}

static enum status
open_source(struct giver *giver, struct checkpoint_position *position,
            struct membership *membership, uint64_t *term_out, struct buf *head,
            struct diag *diag)
{
    const struct givers_options *options = &giver->givers->options;
    TRY(options->ops->source_open(options->ops_arg, &giver->source, position, head, diag));
    atomic_store(&giver->log_from, position->log_from);
    options->look(options->arg, membership, term_out);
    /* The member starts from the checkpoint with the list that holds there. */
    return membership->index <= position->index
               ? STATUS_OK
               : diag_fail(diag, STATUS_AGAIN, SQLSTATE_OBJECT_IN_USE,
                           "the members have just changed: try again");
}

static enum status
begin(struct giver *giver, uint32_t binary_version, struct diag *diag)
{
    struct checkpoint_position position;
    struct membership membership;
    uint64_t term = 0;
    struct diag why = {0};
    struct buf head = BUF_EMPTY, members = BUF_EMPTY, past = BUF_EMPTY;
    ASSERT(giver->source == NULL);
    enum status status = open_source(giver, &position, &membership, &term, &head, &why);
    if (status == STATUS_OK && position.reader_version > MAX(binary_version, RELEASE_FIRST)) {
        status = diag_fail(&why, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "its checkpoint needs RustyDB %s or newer",
                           release_text(position.reader_version).text);
    }
    if (status != STATUS_OK) {
        buf_deinit(&head);
        return refuse(giver, &why, diag);
    }
    struct wal_past terms;
    wal_past(giver->givers->options.wal, position.log_from - 1, &terms);
    wal_past_encode(&terms, &past);
    membership_encode(&membership, &members);
    buf_clear(&giver->answer);
    buf_bytes(&giver->answer, buf_slice(&members));
    buf_bytes(&giver->answer, buf_slice(&past));
    buf_bytes(&giver->answer, buf_slice(&head));
    struct peer_message piece = {.kind = PEER_PIECE,
                                 .granted = true,
                                 .term = term,
                                 .applied_index = position.index,
                                 .last_term = position.term,
                                 .first_index = position.log_from,
                                 .payload = buf_slice(&giver->answer)};
    log_info(giver->givers->options.env->log, "cluster",
             "sends the checkpoint of position %" PRIu64 " to %s", position.index,
             stream_peer_name(giver->line.stream));
    status = send_piece(giver, &piece, diag);
    buf_deinit(&members);
    buf_deinit(&past);
    buf_deinit(&head);
    return status;
}

static enum status
send_pages(struct giver *giver, struct slice question, struct diag *diag)
{
    const struct checkpoint_ops *ops = giver->givers->options.ops;
    TRY(ops->source_answer(giver->source, question, &giver->answer, diag));
    struct peer_message piece = {
        .kind = PEER_PIECE, .granted = true, .payload = buf_slice(&giver->answer)};
    return send_piece(giver, &piece, diag);
}

static enum status
send_log(struct giver *giver, uint64_t index, uint64_t last, struct diag *diag)
{
    struct wal_item *items[LOG_ENTRIES_MAX];
    struct peer_entry entries[LOG_ENTRIES_MAX];
    unsigned count = 0;
    uint64_t most = index <= last ? MIN(last - index + 1, (uint64_t)LOG_ENTRIES_MAX) : 0;
    enum status status = most == 0 ? STATUS_NOT_FOUND
                                   : wal_read(giver->givers->options.wal, index, (unsigned)most,
                                              LOG_BYTES_MAX, items, &count, diag);
    if (status != STATUS_OK) {
        return diag_fail(diag, status, SQLSTATE_DATA_CORRUPTED,
                         "entry %" PRIu64 " is not in the log", index);
    }
    size_t bytes = 0;
    for (unsigned i = 0; i < count; i++) {
        entries[i] = (struct peer_entry){
            .term = items[i]->term, .type = items[i]->type, .bytes = items[i]->bytes};
        bytes += items[i]->bytes.size;
    }
    struct peer_message piece = {
        .kind = PEER_APPEND, .prev_index = index - 1, .entries = entries, .entry_count = count};
    wait_for_rate(giver, bytes);
    status = line_send(&giver->line, &piece, diag);
    for (unsigned i = 0; i < count; i++) {
        wal_item_unref(items[i]);
    }
    return status;
}

static enum status
answer(struct giver *giver, const struct peer_message *question, struct diag *diag)
{
    bool begun = giver->source != NULL;
    if (question->kind == PEER_FETCH && question->number == PEER_FETCH_BEGIN && !begun) {
        return begin(giver, question->binary_version, diag);
    }
    if (question->kind == PEER_FETCH && question->number == PEER_FETCH_PAGES && begun) {
        return send_pages(giver, question->payload, diag);
    }
    if (question->kind == PEER_FETCH && question->number == PEER_FETCH_LOG && begun) {
        return send_log(giver, question->first_index, question->log_index, diag);
    }
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION,
                     "a member that fetches a checkpoint asked for something else");
}

/* ---- the thread ---- */

static void
run(void *arg)
{
    struct giver *giver = arg;
    const struct givers_options *options = &giver->givers->options;
    struct diag diag = {0};
    enum status status = STATUS_OK;
    line_take(&giver->line, giver->stream);
    while (status == STATUS_OK) {
        struct peer_message question;
        status = line_receive(&giver->line, SILENCE_MS, &question, &diag);
        if (status == STATUS_OK) {
            status = answer(giver, &question, &diag);
        }
    }
    log_info(options->env->log, "cluster", "a checkpoint is not sent any more: %s",
             diag.message);
    if (giver->source != NULL) {
        options->ops->source_close(giver->source);
        giver->source = NULL;
    }
    line_hang_up(&giver->line);
    buf_deinit(&giver->answer);
    atomic_store(&giver->log_from, UINT64_MAX);
    atomic_store(&giver->running, false);
}

/* ---- the cluster loop's ---- */

static void
end_giver(struct giver *giver)
{
    thread_join(&giver->thread);
    line_close(&giver->line);
    giver->used = false;
}

static struct giver *
free_giver(struct givers *givers)
{
    for (unsigned i = 0; i < GIVERS_MAX; i++) {
        struct giver *giver = &givers->list[i];
        if (giver->used && !atomic_load(&giver->running)) {
            end_giver(giver);
        }
        if (!giver->used) {
            return giver;
        }
    }
    return NULL;
}

void
givers_accept(struct givers *givers, struct stream *stream)
{
    struct giver *giver = free_giver(givers);
    if (giver == NULL || line_open(&giver->line, givers->options.env, givers->options.loops,
                                   NULL) != STATUS_OK) {
        stream_close(stream);
        return;
    }
    giver->stream = stream;
    atomic_store(&giver->running, true);
    giver->used = thread_start(&giver->thread, THREAD_BACKGROUND, "checkpoint out", run, giver,
                               NULL) == STATUS_OK;
    if (!giver->used) {
        atomic_store(&giver->running, false);
        line_close(&giver->line);
        stream_close(stream);
    }
}

void
givers_stop(struct givers *givers)
{
    for (unsigned i = 0; i < GIVERS_MAX; i++) {
        if (givers->list[i].used) {
            line_stop(&givers->list[i].line);
        }
    }
    for (unsigned i = 0; i < GIVERS_MAX; i++) {
        if (givers->list[i].used) {
            end_giver(&givers->list[i]);
        }
    }
}

uint64_t
givers_need(const struct givers *givers)
{
    uint64_t need = UINT64_MAX;
    for (unsigned i = 0; i < GIVERS_MAX; i++) {
        need = MIN(need, atomic_load(&givers->list[i].log_from));
    }
    return need;
}

unsigned
givers_busy(const struct givers *givers)
{
    unsigned count = 0;
    for (unsigned i = 0; i < GIVERS_MAX; i++) {
        count += atomic_load(&givers->list[i].running);
    }
    return count;
}
