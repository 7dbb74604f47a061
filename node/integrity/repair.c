/* repair.c: the run of a node that repairs its pages.
 *
 *   bad page --> repair_request() --> the node is opened anew, note.pending
 *     --> local steps at the checkpoint's position K          (apply is held at K)
 *     --> if rows are lacking: a member keeps its rows of L   (apply goes on to L, and is held)
 *         --> they are fetched, and the state hash at L is the proof
 *     --> indexes, checkpoint --> the note is cleared --> the node is opened anew
 *
 * Such a run votes and keeps the log, but serves no client and does not lead. A crash at any
 * step leaves the note, and the next run begins again.
 *
 * A store under repair gives no rows, so members that all lack rows would wait for each other.
 * One of them, chosen by chance, then gives first: its next run opens the old checkpoint as
 * usual, serves no client, and gives rows. Other members seldom lack just those of its bad
 * pages. Its repair begins again when nobody waits any more, or when it meets a bad page.
 *
 * data/raft/repair: u8 next_run | u32 recent_count | u64 recent_us | u64 noted_us | reason.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/repair/repair.h"
#include "base/durable_file.h"
#include "base/errors.h"
#include "base/rng.h"
#include "node/integrity/integrity_internal.h"
#include "node/operate/history.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define NOTE_NAME "repair"
#define NOTE_MAGIC "RDBREPR1"
#define RECENT_US ((int64_t)3600 * 1000 * 1000)
#define RECENT_REPAIRS_MAX 10U /* more within RECENT_US: the disk is failing */
#define NS_PER_S ((int64_t)1000 * 1000 * 1000)
#define POLL_NS (NS_PER_S / 100)
#define RETRY_NS (NS_PER_S / 5)
#define TRIES_PER_WARNING 50U
#define POLLS_PER_SIGN_OF_LIFE 100U
#define TRIES_PER_GIVING 10U /* on average; the other members learn of it much sooner */
#define GIVER_IDLE_TRIES 10U /* a member that waits has said so by then */

enum next_run { NEXT_SERVES = 0, NEXT_REPAIRS = 1, NEXT_GIVES_FIRST = 2 }; /* stored */

/* ---- the note ---- */

static enum status
write_note(struct integrity *integrity, const struct repair_note *note, struct diag *diag)
{
    struct buf bytes = BUF_EMPTY;
    buf_u8(&bytes, note->gives_first ? NEXT_GIVES_FIRST
                   : note->pending   ? NEXT_REPAIRS
                                     : NEXT_SERVES);
    buf_u32(&bytes, note->recent_count);
    buf_u64(&bytes, (uint64_t)note->recent_us);
    buf_u64(&bytes, (uint64_t)note->noted_us);
    buf_append_text(&bytes, note->reason);
    enum status status = durable_file_write(integrity->services->env.vfs, integrity->dir,
                                            NOTE_NAME, NOTE_MAGIC, buf_slice(&bytes), diag);
    buf_deinit(&bytes);
    return status;
}

enum status
repair_load(struct integrity *integrity, struct diag *diag)
{
    struct repair_note *note = &integrity->note;
    struct buf bytes = BUF_EMPTY;
    struct diag met = {0};
    enum status status = durable_file_read(integrity->services->env.vfs, integrity->dir,
                                           NOTE_NAME, NOTE_MAGIC, &bytes, &met);
    if (status == STATUS_OK) {
        struct reader in = reader_make(buf_slice(&bytes));
        uint8_t next_run = read_u8(&in);
        note->pending = next_run != NEXT_SERVES;
        note->gives_first = next_run == NEXT_GIVES_FIRST;
        note->recent_count = read_u32(&in);
        note->recent_us = (int64_t)read_u64(&in);
        note->noted_us = (int64_t)read_u64(&in);
        snprintf(note->reason, sizeof(note->reason), "%.*s", (int)reader_left(&in), in.next);
    }
    buf_deinit(&bytes);
    if (note->gives_first) { /* however this run ends, the next one repairs */
        struct repair_note next = *note;
        next.gives_first = false;
        TRY(write_note(integrity, &next, diag));
    }
    return status == STATUS_OK || status == STATUS_NOT_FOUND
               ? STATUS_OK
               : diag_fail(diag, status, met.sqlstate, "%s", met.message);
}

bool
repair_request(struct integrity *integrity, const char *reason)
{
    struct repair_note note = integrity->note;
    struct diag diag = {0};
    if (note.pending) {
        atomic_store(&integrity->noted, note.gives_first);
        return note.gives_first;
    }
    note.pending = true;
    note.noted_us = clock_wall_us(integrity->services->env.clock);
    if (llabs(note.noted_us - note.recent_us) > RECENT_US) {
        note.recent_us = note.noted_us;
        note.recent_count = 0;
    }
    if (++note.recent_count > RECENT_REPAIRS_MAX) {
        log_error(&integrity->services->log, "repair",
                  "no repair, after %u within an hour: replace the disk", RECENT_REPAIRS_MAX);
        return false;
    }
    snprintf(note.reason, sizeof(note.reason), "%s", reason);
    if (!atomic_exchange(&integrity->noted, true) &&
        write_note(integrity, &note, &diag) != STATUS_OK) {
        log_error(&integrity->services->log, "repair", "the repair cannot be noted: %s",
                  diag.message);
        atomic_store(&integrity->noted, false);
        return false;
    }
    return true;
}

/* ---- apply ---- */

static enum status
admit_entry(struct integrity *integrity, uint64_t index, struct diag *diag)
{
    return index <= atomic_load(&integrity->apply_limit)
               ? STATUS_OK
               : diag_fail(diag, STATUS_LIMIT, SQLSTATE_INSUFFICIENT_RESOURCES,
                           "this node is repairing its pages");
}

/* Returns with apply at rest at the peer's position, or on its way there. */
static enum status
apply_up_to_peer(struct rows_peer *peer, struct diag *diag)
{
    struct integrity *integrity = peer->integrity;
    struct buf ignored = BUF_EMPTY;
    enum status status = STATUS_OK;
    if (peer->position < atomic_load(&integrity->apply_limit)) {
        return diag_fail(diag, STATUS_AGAIN, SQLSTATE_OBJECT_IN_USE,
                         "member=%s has not applied as much as this node", peer->member.name);
    }
    atomic_store(&integrity->apply_limit, peer->position);
    for (unsigned polls = 1;
         status == STATUS_OK && atomic_load(&integrity->applied) < peer->position; polls++) {
        if (!scheduler_sleep(peer->integrity->services->scheduler, TASK_REPAIR, POLL_NS)) {
            status = STATUS_CANCELLED;
        } else if (polls % POLLS_PER_SIGN_OF_LIFE == 0) {
            status = rows_peer_ask(peer, slice_make(NULL, 0), &ignored, diag);
        }
    }
    buf_deinit(&ignored);
    return status;
}

/* ---- rows of another member ---- */

static enum status
fetch_once(struct repair *repair, struct rows_peer *peer, struct diag *diag)
{
    TRY(rows_peer_open(peer, diag));
    enum status status = apply_up_to_peer(peer, diag);
    if (status == STATUS_OK) {
        status = store_repair_fetch(repair, peer->hash, rows_peer_ask, peer, diag);
    }
    rows_peer_close(peer);
    return status;
}

static bool
is_only_member(struct integrity *integrity)
{
    struct cluster_state state;
    cluster_state(integrity->services->cluster, &state);
    return state.member_count == 1;
}

static enum status
refuse_alone(const struct repair *repair, struct diag *diag)
{
    return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                     "table %u has lost rows or long values (%" PRIu64
                     " in all), and this node "
                     "has no other member to fetch them from: restore a backup. The first bad "
                     "page is %s",
                     repair->lacking_table.v, repair->lacking_rows, repair->first_bad);
}

/* Is there another member within reach that has this trouble? */
static bool
another_has(struct integrity *integrity, enum member_trouble trouble)
{
    struct cluster_state state;
    int64_t now_ns = clock_monotonic_ns(integrity->services->env.clock);
    cluster_state(integrity->services->cluster, &state);
    for (unsigned i = 0; i < state.member_count; i++) {
        const struct member_state *member = &state.members[i];
        if (!member->self && member_is_reached(member, now_ns) &&
            (member->trouble & trouble) != 0) {
            return true;
        }
    }
    return false;
}

/* Giving first counts as a repair, so members that all lack the same rows come to rest. */
static bool
may_give_first(struct integrity *integrity)
{
    struct cluster_state state;
    cluster_state(integrity->services->cluster, &state);
    return !integrity->hash_differs && integrity->note.recent_count + 1 < RECENT_REPAIRS_MAX &&
           rows_peer_choose(integrity, &state, 0) == NULL &&
           another_has(integrity, TROUBLE_LACKS_ROWS);
}

/* STATUS_CANCELLED: this run ends. */
static enum status
put_repair_off(struct integrity *integrity, struct diag *diag)
{
    struct repair_note note = integrity->note;
    note.gives_first = true;
    note.recent_count++;
    TRY(write_note(integrity, &note, diag));
    lifecycle_request_renewal(integrity->services->lifecycle,
                              "other members lack rows, too, so it gives its rows first");
    return STATUS_CANCELLED;
}

/* Waits for a member as long as it takes: there is no other way to the rows. */
static enum status
fetch_rows(struct repair *repair, struct rows_peer *peer, struct diag *diag)
{
    struct integrity *integrity = peer->integrity;
    struct rng rng;
    rng_seed(&rng,
             integrity->services->identity.id + integrity->services->identity.incarnation);
    for (unsigned tries = 1;; tries++) {
        if (is_only_member(integrity)) {
            return refuse_alone(repair, diag);
        }
        enum status status = fetch_once(repair, peer, diag);
        if (status != STATUS_AGAIN && status != STATUS_INVALID) {
            return status;
        }
        if (tries % TRIES_PER_WARNING == 0) {
            log_warning(&integrity->services->log, "repair", "waits for rows: %s",
                        diag->message);
        }
        diag_clear(diag);
        if (may_give_first(integrity) && rng_below(&rng, TRIES_PER_GIVING) == 0) {
            return put_repair_off(integrity, diag);
        }
        if (!scheduler_sleep(integrity->services->scheduler, TASK_REPAIR, RETRY_NS)) {
            return STATUS_CANCELLED;
        }
    }
}

/* ---- the run ---- */

static void
report(struct integrity *integrity, const struct repair *repair, const struct rows_peer *peer)
{
    const struct repair_note *note = &integrity->note;
    char what[DIAG_TEXT_MAX], cost[DIAG_TEXT_MAX];
    bool asked = peer->member.id != 0;
    snprintf(what, sizeof(what),
             "repaired %" PRIu64 " bad pages: %" PRIu64 " tables rewritten, %" PRIu64
             " indexes rebuilt, %" PRIu64 " rows fetched%s%s",
             repair->bad_pages, repair->tables_rewritten, repair->indexes_rebuilt,
             repair->rows_fetched, asked ? " from " : "", peer->member.name);
    snprintf(cost, sizeof(cost), "the node was out of service for a repair of %.1f s",
             (double)(clock_wall_us(integrity->services->env.clock) - note->noted_us) / 1e6);
    log_info(&integrity->services->log, "repair", "%s, at position %" PRIu64 "; %s", what,
             store_applied_index(integrity->services->store), cost);
    history_note(integrity->history,
                 &(struct history_event){
                     .kind = "repair",
                     .subject = integrity->services->settings.instance_name,
                     .position = (uint64_t)note->noted_us, /* tells repairs apart */
                     .what = what,
                     .reason = repair->bad_pages > 0 ? repair->first_bad : note->reason,
                     .cost = cost,
                     .pause_ms = -1});
}

static enum status
repair_store(struct integrity *integrity, struct diag *diag)
{
    struct waiter *waiter = scheduler_waiter(integrity->services->scheduler, TASK_REPAIR);
    struct repair repair = {.store = integrity->services->store, .waiter = waiter};
    struct rows_peer peer = {.integrity = integrity, .waiter = waiter};
    struct repair_note done = integrity->note;
    atomic_store(&integrity->applied, store_applied_index(integrity->services->store));
    atomic_store(&integrity->apply_limit, store_applied_index(integrity->services->store));
    log_warning(&integrity->services->log, "repair",
                "checks all pages, and serves no client meanwhile: %s", done.reason);
    TRY(store_repair_locally(&repair, diag));
    if (repair.lacking_table.v != 0) {
        log_info(&integrity->services->log, "repair",
                 "%" PRIu64 " rows are lacking, first of table %u", repair.lacking_rows,
                 repair.lacking_table.v);
        cluster_note_trouble(integrity->services->cluster, TROUBLE_LACKS_ROWS, true);
        TRY(fetch_rows(&repair, &peer, diag));
        cluster_note_trouble(integrity->services->cluster, TROUBLE_LACKS_ROWS, false);
    }
    TRY(store_repair_finish(&repair, diag));
    done.pending = false;
    TRY(write_note(integrity, &done, diag));
    report(integrity, &repair, &peer);
    return STATUS_OK;
}

/* The rows are given by rows_answer() meanwhile. */
static enum status
wait_while_others_lack_rows(struct integrity *integrity)
{
    for (unsigned idle_tries = 0; idle_tries < GIVER_IDLE_TRIES;) {
        if (!scheduler_sleep(integrity->services->scheduler, TASK_REPAIR, RETRY_NS)) {
            return STATUS_CANCELLED;
        }
        idle_tries = another_has(integrity, TROUBLE_LACKS_ROWS) ? 0 : idle_tries + 1;
    }
    return STATUS_OK;
}

void
repair_run(struct integrity *integrity)
{
    struct diag diag = {0}, failure = {0};
    bool gives = integrity->note.gives_first;
    enum status status =
        gives ? wait_while_others_lack_rows(integrity) : repair_store(integrity, &diag);
    if (status == STATUS_OK) {
        lifecycle_request_renewal(integrity->services->lifecycle,
                                  gives ? "no other member lacks rows" : "the repair is done");
    } else if (status != STATUS_CANCELLED) { /* lasting, unless it is a full disk */
        diag_fail(&failure, status, diag.sqlstate, "the pages cannot be repaired: %s",
                  diag.message);
        cluster_report_damage(integrity->services->cluster, &failure);
    }
}

bool
repair_is_pending(const struct integrity *integrity)
{
    return integrity->note.pending;
}

bool
repair_runs(const struct integrity *integrity)
{
    return repair_is_due(&integrity->note);
}

bool
repair_is_requested(const struct integrity *integrity)
{
    return atomic_load(&integrity->noted);
}

void
repair_give_up(struct integrity *integrity, struct diag *diag)
{
    cluster_mark_damaged(&integrity->services->env, integrity->dir, diag);
}

enum status
repair_apply(struct integrity *integrity, uint64_t index, uint64_t term, struct slice bytes,
             struct diag *diag)
{
    TRY(admit_entry(integrity, index, diag));
    TRY(store_apply(integrity->services->store, index, term, bytes, diag));
    atomic_store(&integrity->applied, index);
    return STATUS_OK;
}
