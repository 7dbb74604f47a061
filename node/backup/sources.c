/* sources.c: see sources.h.
 *
 * A source lies in the idle list only between calls. A call takes it out and puts it back, so
 * that no lock is held while pages are read, and nothing expires that is in use.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/backup/sources.h"
#include "base/errors.h"
#include "base/rate_limiter.h"
#include "base/release.h"
#include "node/background/checkpointer.h"
#include "node/config/sites.h"
#include "node/integrity/integrity.h"
#include "node/rpc/peer_calls.h"
#include "node/views/views.h"
#include "sql/types/utf8.h"
#include "storage/page/pages_copy.h"
#include "storage/page/pages_stream.h"

#include <stdio.h>
#include <stdlib.h>

#define NS_PER_S ((int64_t)1000000000)
#define SOURCES_MAX 8U
#define SILENCE_NS (60 * NS_PER_S)
#define VERIFY_NS (6 * 3600 * NS_PER_S) /* the reader is silent while it verifies its file */
#define CATCH_UP_NS (30 * NS_PER_S)
#define STEP_BYTES (256U << 10) /* are read between two looks at the rate */
#define BUSY_SLOWDOWN 3
#define PIECE_BYTES ((size_t)8 << 20)
#define BUSY_PIECE_BYTES ((size_t)1 << 20) /* commits wait while the reader writes a piece */

struct source {
    struct list link;
    struct list progress_link; /* in `under_way` until its last page is read */
    _Atomic(bool) has_checkpoint;
    _Atomic(uint64_t) streamed_bytes;
    uint64_t id, pin_id;         /* pin_id 0: all pages were read */
    struct pages_export *export; /* while it is pinned */
    int64_t rate_mb;
    uint64_t seen_index; /* applied at the last step */
    bool gives_way;      /* at that step */
    struct rate_limiter limiter;
    int64_t expiry_ns; /* when it is given up */
};

struct backup_sources {
    struct services *services;
    struct backup_records *backup_records;
    struct checkpointer *checkpointer;
    struct integrity *integrity;
    struct mutex mu;
    struct list idle; /* guarded by mu; the longest silent first */
    unsigned idle_count;
    struct list under_way;
};

/* ---- the list ---- */

static void
release_pages(struct backup_sources *sources, struct source *source)
{
    struct diag diag = {0};
    mutex_lock(&sources->mu);
    list_remove(&source->progress_link);
    mutex_unlock(&sources->mu);
    pages_export_close(source->export);
    if (source->pin_id != 0 && pages_unpin(store_pages(sources->services->store),
                                           source->pin_id, &diag) != STATUS_OK) {
        log_warning(&sources->services->log, "backup", "a pinned checkpoint stays: %s",
                    diag.message);
    }
    source->export = NULL;
    source->pin_id = 0;
}

/* Takes source. */
static void
give_up(struct backup_sources *sources, struct source *source, const char *reason)
{
    struct backup_outcome outcome = {.status = BACKUP_FAILED};
    snprintf(outcome.failure, sizeof(outcome.failure), "%.200s", reason);
    log_warning(&sources->services->log, "backup", "backup %s is given up: %s",
                backup_id_text(source->id).text, reason);
    release_pages(sources, source);
    STATUS_IGNORED(backup_records_end(sources->backup_records, source->id, &outcome,
                                      NULL)); /* it is logged */
    free(source);
}

static void
put_back(struct backup_sources *sources, struct source *source)
{
    source->expiry_ns = clock_monotonic_ns(sources->services->env.clock) +
                        (source->pin_id != 0 ? SILENCE_NS : VERIFY_NS);
    mutex_lock(&sources->mu);
    list_push_back(&sources->idle, &source->link);
    sources->idle_count++;
    mutex_unlock(&sources->mu);
}

/* Takes out the source with `id`. With 0: one that has expired by `now_ns`, or is one too many.
 * Killed readers thus never keep a new backup out. */
static struct source *
take_out(struct backup_sources *sources, uint64_t id, int64_t now_ns)
{
    struct source *found = NULL;
    mutex_lock(&sources->mu);
    LIST_EACH(link, &sources->idle)
    {
        struct source *source = LIST_ITEM(link, struct source, link);
        if (id != 0 ? source->id == id
                    : source->expiry_ns <= now_ns || sources->idle_count > SOURCES_MAX) {
            found = source;
            list_remove(link);
            sources->idle_count--;
            break;
        }
    }
    mutex_unlock(&sources->mu);
    return found;
}

static void
expire(struct backup_sources *sources, int64_t now_ns, const char *reason)
{
    for (struct source *source; (source = take_out(sources, 0, now_ns)) != NULL;) {
        give_up(sources, source, reason);
    }
}

void
backup_sources_expire(struct backup_sources *sources)
{
    expire(sources, clock_monotonic_ns(sources->services->env.clock),
           "the program that read it fell silent");
}

struct backup_sources *
backup_sources_new(struct services *services, struct backup_records *backup_records,
                   struct checkpointer *checkpointer, struct integrity *integrity)
{
    struct backup_sources *sources = arena_new(&services->arena, struct backup_sources);
    sources->services = services;
    sources->backup_records = backup_records;
    sources->checkpointer = checkpointer;
    sources->integrity = integrity;
    mutex_init(&sources->mu, LOCK_RANK_LEAF);
    list_init(&sources->idle);
    list_init(&sources->under_way);
    return sources;
}

void
backup_sources_stop(struct backup_sources *sources)
{
    expire(sources, INT64_MAX, "the node stopped");
}

void
backup_sources_delete(struct backup_sources *sources)
{
    mutex_deinit(&sources->mu);
}

/* ---- beginning ---- */

void
backup_answer_position(struct backup_sources *sources, struct peer_caller caller,
                       struct slice body)
{
    uint8_t reply[sizeof(uint64_t)];
    UNUSED(body);
    put_u64(reply, store_applied_index(sources->services->store));
    peer_reply(sources->services, caller, slice_make(reply, sizeof(reply)));
}

/* It needs no quorum: the backup of a node that is cut off may be the only one to be had. */
static enum status
catch_up(struct backup_sources *sources, struct waiter *waiter, struct diag *diag)
{
    struct cluster_state state;
    struct peer_replies replies;
    struct peer_call call = {.kind = PEER_CALL_BACKUP_POSITION, .waiter = waiter};
    uint64_t position = 0;
    cluster_state(sources->services->cluster, &state);
    TRY(peer_call_all(sources->services, &state, &call, &replies, diag));
    for (unsigned i = 0; i < state.member_count; i++) {
        struct reader in = reader_make(buf_slice(&replies.of[i].bytes));
        uint64_t applied = read_u64(&in);
        position = MAX(position, applied);
    }
    peer_replies_deinit(&replies);
    enum status status =
        log_waits_await(sources->services->log_waits, position, waiter,
                        clock_monotonic_ns(sources->services->env.clock) + CATCH_UP_NS, diag);
    if (status == STATUS_TIMEOUT) {
        diag_hint(diag, "This node lags behind: take the backup from another one.");
    }
    return status;
}

enum status
backup_head_of_node(struct services *services, enum backup_type type,
                    struct backup_head *head_out, struct backup_key *key_out, struct diag *diag)
{
    struct master_keys masters;
    *key_out = (struct backup_key){0};
    *head_out = (struct backup_head){.type = type,
                                     .id = backup_id_draw(),
                                     .created_us = clock_wall_us(services->env.clock),
                                     .lineage = cluster_lineage(services->cluster)};
    snprintf(head_out->cluster_name, NODE_NAME_MAX, "%s",
             services->settings.clustering_cluster_name);
    utf8_mend(head_out->cluster_name); /* a longer name may be cut inside a character */
    snprintf(head_out->version, sizeof(head_out->version), "%s",
             release_text(release_running()->version).text);
    snprintf(head_out->node_name, NODE_NAME_MAX, "%s", services->settings.instance_name);
    enum status status = master_keys_read(&services->settings, &masters, diag);
    if (status == STATUS_OK && masters.count > 0) {
        backup_head_encrypt(head_out, &masters, key_out);
    }
    master_keys_wipe(&masters);
    return status;
}

static void
describe_sites(struct services *services, struct backup_head *head)
{
    struct cluster_state state;
    struct arena arena;
    arena_init(&arena);
    cluster_state(services->cluster, &state);
    const char *text = sites_text(&state, &arena);
    if (strlen(text) < sizeof(head->sites)) {
        snprintf(head->sites, sizeof(head->sites), "%s", text);
    } else {
        log_warning(&services->log, "node",
                    "the backup has no room for the sites: keep a copy of " SITES_FILE_NAME);
    }
    arena_deinit(&arena);
}

static enum status
describe_root(struct backup_sources *sources, const struct pin_info *pin,
              struct backup_head *head, struct diag *diag)
{
    struct buf root = BUF_EMPTY;
    TRY(store_pinned_state(sources->services->store, pin->id, &head->state_hash,
                           &head->commit_time_us, diag));
    TRY(pages_copy_record(store_pages(sources->services->store), pin->id, &root, diag));
    memcpy(head->root, root.data, sizeof(head->root));
    buf_deinit(&root);
    describe_sites(sources->services, head);
    head->position = pin->applied_index;
    head->term = pin->applied_term;
    head->page_size = (uint32_t)sources->services->settings.storage_page_size;
    return STATUS_OK;
}

static enum status
open_source(struct backup_sources *sources, struct source *source, uint64_t since_epoch,
            const struct backup_request *request, struct backup_head *head, struct diag *diag)
{
    struct pin_info pin;
    uint64_t needs = 0; /* parts of open transactions: the archive has them for a replay */
    TRY(checkpoint_wait(sources->checkpointer, request->waiter,
                        diag)); /* it rests while transactions commit */
    TRY(checkpointer_pin(sources->checkpointer, "for a backup", &pin, &needs, diag));
    source->pin_id = pin.id;
    atomic_store(&source->has_checkpoint, true);
    TRY(describe_root(sources, &pin, head, diag));
    TRY(pages_export_open(store_pages(sources->services->store), pin.id, since_epoch,
                          &source->export, diag));
    struct backup_record record = {.id = head->id,
                                   .base_id = head->base_id,
                                   .type = head->type,
                                   .start_us = head->created_us,
                                   .position = head->position,
                                   .state_hash = head->state_hash,
                                   .epoch = pin.epoch};
    return backup_records_add(sources->backup_records, &record, request->replaces_id, diag);
}

static enum status
refuse_wrong_rows(struct backup_sources *sources, struct diag *diag)
{
    struct cluster_state state;
    cluster_state(sources->services->cluster, &state);
    const struct member_state *self =
        cluster_find(&state, sources->services->settings.instance_name);
    if (self == NULL || (self->trouble & TROUBLE_HASH_DIFFERS) == 0) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
              "the rows of this node differ from the majority's");
    diag_hint(diag, "Take the backup from another node.");
    return STATUS_INVALID;
}

enum status
backup_source_begin(struct backup_sources *sources, const struct backup_request *request,
                    struct backup_head *head_out, struct backup_key *key_out, struct diag *diag)
{
    struct backup_record base = {0};
    int64_t start_us =
        clock_wall_us(sources->services->env.clock); /* before the base is chosen */
    TRY(refuse_wrong_rows(sources, diag));
    if (request->type != BACKUP_FULL) {
        TRY(backup_records_find_base(sources->backup_records, request->type, request->base_id,
                                     request->replaces_id, &base, diag));
    }
    TRY(catch_up(sources, request->waiter, diag));
    TRY(backup_head_of_node(sources->services, request->type, head_out, key_out, diag));
    head_out->base_id = base.id;
    head_out->created_us = start_us;
    struct source *source = calloc(1, sizeof(*source));
    ASSERT(source != NULL);
    source->id = head_out->id;
    source->rate_mb = request->rate_mb;
    mutex_lock(&sources->mu);
    list_push_back(&sources->under_way, &source->progress_link);
    mutex_unlock(&sources->mu);
    enum status status = open_source(sources, source, base.epoch, request, head_out, diag);
    if (status != STATUS_OK) {
        give_up(sources, source, diag->message);
        return status;
    }
    log_info(&sources->services->log, "backup", "%s backup %s begins at position %llu",
             backup_type_name(request->type), backup_id_text(source->id).text,
             (unsigned long long)head_out->position);
    put_back(sources, source);
    return STATUS_OK;
}

/* ---- reading and ending ---- */

/* A backup without a rate of its own gives way while transactions commit. */
static uint64_t
bytes_per_second(struct backup_sources *sources, struct source *source)
{
    uint64_t index = store_applied_index(sources->services->store);
    source->gives_way = source->rate_mb == 0 && index != source->seen_index;
    int64_t rate_mb = source->rate_mb != 0
                          ? source->rate_mb
                          : sources->services->settings.clustering_checkpoint_rate_mb;
    source->seen_index = index;
    return ((uint64_t)rate_mb << 20) / (source->gives_way ? BUSY_SLOWDOWN : 1);
}

static enum status
wait_for_rate(struct backup_sources *sources, struct source *source, struct waiter *waiter,
              struct diag *diag)
{
    const struct rate_charge charge = {.bytes = STEP_BYTES,
                                       .bytes_per_second = bytes_per_second(sources, source),
                                       .now_ns =
                                           clock_monotonic_ns(sources->services->env.clock)};
    return rate_limiter_wait(&source->limiter, charge, waiter)
               ? STATUS_OK
               : diag_fail(diag, STATUS_CANCELLED, SQLSTATE_ADMIN_SHUTDOWN, "the node stopped");
}

static enum status
read_piece(struct backup_sources *sources, struct source *source, struct waiter *waiter,
           struct buf *out, struct diag *diag)
{
    unsigned step_pages = STEP_BYTES / (unsigned)sources->services->settings.storage_page_size;
    while (source->export != NULL &&
           out->size < (source->gives_way ? BUSY_PIECE_BYTES : PIECE_BYTES)) {
        size_t before = out->size;
        TRY(wait_for_rate(sources, source, waiter, diag));
        TRY(pages_export_read(source->export, step_pages, out, diag));
        atomic_fetch_add(&source->streamed_bytes, out->size - before);
        if (out->size == before) {
            release_pages(sources, source);
        }
    }
    return STATUS_OK;
}

enum status
backup_source_read(struct backup_sources *sources, uint64_t id, struct waiter *waiter,
                   struct buf *out, struct diag *diag)
{
    struct source *source = take_out(sources, id, 0);
    if (source == NULL) {
        diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                  "backup %s is not waiting to be read", backup_id_text(id).text);
        diag_hint(diag, "Begin it again; v$backup_history says why it ended.");
        return STATUS_NOT_FOUND;
    }
    enum status status = read_piece(sources, source, waiter, out, diag);
    if (status == STATUS_CORRUPT || status == STATUS_IO) {
        scrub_request(
            sources->integrity); /* it knows the remedies; memory may have the only good copy */
        diag_hint(diag, "The scrubber has begun a pass: see v$scrub_status. Repeat the backup "
                        "after it, or take it from another node.");
    }
    if (status == STATUS_OK) {
        put_back(sources, source);
    } else {
        give_up(sources, source, diag->message);
    }
    return status;
}

enum status
backup_source_end(struct backup_sources *sources, uint64_t id,
                  const struct backup_outcome *outcome, struct diag *diag)
{
    struct source *source = take_out(sources, id, 0);
    if (source != NULL) {
        release_pages(sources, source);
        free(source);
    }
    TRY(backup_records_end(sources->backup_records, id, outcome, diag));
    log_info(&sources->services->log, "backup", "backup %s %s", backup_id_text(id).text,
             outcome->status == BACKUP_COMPLETED ? "is complete" : "did not succeed");
    return STATUS_OK;
}

/* ---- pg_stat_progress_basebackup ---- */

static enum status
progress_rows(void *arg, struct view_writer *out)
{
    struct backup_sources *sources = arg;
    struct buf amounts = BUF_EMPTY;
    bool is_shown;
    TRY(view_shows_role(out->cx, 0, &is_shown));
    mutex_lock(&sources->mu);
    LIST_EACH(link, &sources->under_way)
    {
        const struct source *source = LIST_ITEM(link, struct source, progress_link);
        buf_u8(&amounts, atomic_load(&source->has_checkpoint));
        buf_u64(&amounts, atomic_load(&source->streamed_bytes));
    }
    mutex_unlock(&sources->mu);
    for (struct reader in = reader_make(buf_slice(&amounts)); reader_left(&in) > 0;) {
        bool has_checkpoint = read_u8(&in) != 0;
        uint64_t streamed_bytes = read_u64(&in);
        view_put_null(out);
        if (is_shown) {
            view_put_text(out, has_checkpoint ? "streaming database files"
                                              : "waiting for checkpoint to finish");
            view_put_null(out);
            view_put_count(out, streamed_bytes);
        }
        view_end_row(out);
    }
    buf_deinit(&amounts);
    return STATUS_OK;
}

/* PostgreSQL's view: each backup whose pages this node has not all sent. `backup_streamed`
 * counts bytes before compression. It and `phase` need `pg_read_all_stats`; the other columns
 * are NULL. */
const struct view_definition progress_basebackup_view = {
    .columns = "pid int4, phase text, backup_total int8, backup_streamed int8, "
               "tablespaces_total int8, tablespaces_streamed int8",
    .rows = progress_rows,
};
