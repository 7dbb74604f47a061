/* hash_watch.c: each node compares its state hash with the others', and judges itself alone.
 *
 *   a majority of the voters has this node's hash  --> sound; a mark is taken back
 *   a majority of the voters has another hash      --> "differs": marked, and does not lead
 *   no majority, and an unmarked voter has another --> "disputed": an alarm, and no more
 *
 * A majority counts only if one of its voters is not marked: a marked node that is left as the
 * only voter must neither clear itself nor condemn the others.
 * Without a majority nobody can tell which node is right, and to bar both would stop the
 * cluster. The mark is data/raft/diverged, so that it holds from the start of the next run.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/durable_file.h"
#include "base/errors.h"
#include "node/integrity/integrity_internal.h"
#include "node/integrity/state_hashes.h"
#include "node/operate/history.h"

#include <inttypes.h>
#include <stdio.h>

#define MARK_NAME "diverged"
#define MARK_MAGIC "RDBDIVG1"
#define TURN_NS ((int64_t)1000 * 1000 * 1000)
#define CATCH_UP_NS (TURN_NS / 20)

enum verdict { VERDICT_NONE, VERDICT_SOUND, VERDICT_DIFFERS, VERDICT_DISPUTED };

struct comparison {
    struct cluster_state state;
    uint64_t position;
    struct hash128 own;
    struct position_hash of[CLUSTER_MEMBERS_MAX]; /* in the order of state.members */
};

void
hash_watch_load(struct integrity *integrity)
{
    struct buf bytes = BUF_EMPTY;
    enum status status = durable_file_read(integrity->services->env.vfs, integrity->dir,
                                           MARK_NAME, MARK_MAGIC, &bytes, NULL);
    integrity->hash_differs = status == STATUS_OK && bytes.size > 0;
    buf_deinit(&bytes);
}

enum status
hash_watch_check_rows(struct integrity *integrity, struct diag *diag)
{
    if (LIKELY(!atomic_load_explicit(&integrity->hash_differs, memory_order_relaxed))) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_AGAIN, SQLSTATE_CANNOT_CONNECT_NOW,
              "the rows of this node differ from the majority's");
    diag_hint(diag, "Connect to another node, and run `rusty-db-cluster resync %s --force`.",
              integrity->services->settings.instance_name);
    return STATUS_AGAIN;
}

/* ---- the verdict ---- */

static bool
has_majority(const struct comparison *c, struct hash128 hash)
{
    unsigned voters = 0, count = 0, unmarked_count = 0;
    for (unsigned i = 0; i < c->state.member_count; i++) {
        const struct member_state *member = &c->state.members[i];
        bool agrees =
            member->member.voter && c->of[i].known && hash128_equal(c->of[i].hash, hash);
        voters += member->member.voter;
        count += agrees;
        unmarked_count += agrees && (member->trouble & TROUBLE_HASH_DIFFERS) == 0;
    }
    return count > voters / 2 && unmarked_count > 0;
}

static enum verdict
judge(const struct comparison *c)
{
    enum verdict verdict = VERDICT_NONE;
    if (has_majority(c, c->own)) {
        return VERDICT_SOUND;
    }
    for (unsigned i = 0; i < c->state.member_count; i++) {
        const struct member_state *member = &c->state.members[i];
        if (!c->of[i].known || hash128_equal(c->of[i].hash, c->own)) {
            continue;
        }
        if (has_majority(c, c->of[i].hash)) {
            return VERDICT_DIFFERS;
        }
        if (member->member.voter && (member->trouble & TROUBLE_HASH_DIFFERS) == 0) {
            verdict = VERDICT_DISPUTED;
        }
    }
    return verdict;
}

/* ---- asking ---- */

/* Adds to what is known. *behind_out: a member has not reached the position yet. */
static enum status
ask_all(struct integrity *integrity, struct comparison *c, bool *behind_out)
{
    struct position_hash answers[CLUSTER_MEMBERS_MAX];
    TRY(state_hashes_ask_at(integrity->state_hashes, &c->state,
                            scheduler_waiter(integrity->services->scheduler, TASK_HASHES),
                            c->position, answers, NULL));
    *behind_out = false;
    for (unsigned i = 0; i < c->state.member_count; i++) {
        if (c->state.members[i].self) {
            c->of[i] = (struct position_hash){.known = true, .hash = c->own};
        } else if (answers[i].known) {
            c->of[i] = answers[i];
        } else {
            *behind_out |= answers[i].newest != 0 && answers[i].newest < c->position;
        }
    }
    return STATUS_OK;
}

/* Without a primary the members' logs may have parted, and equal positions mean nothing. */
static enum verdict
compare(struct integrity *integrity, struct comparison *c)
{
    bool behind = false;
    *c = (struct comparison){0};
    cluster_state(integrity->services->cluster, &c->state);
    store_state_hash(integrity->services->store, &c->position, &c->own);
    if (c->state.leader_id == 0 || c->position == 0 ||
        ask_all(integrity, c, &behind) != STATUS_OK) {
        return VERDICT_NONE;
    }
    if (behind && scheduler_sleep(integrity->services->scheduler, TASK_HASHES, CATCH_UP_NS)) {
        STATUS_IGNORED(ask_all(integrity, c, &behind)); /* then the first answers count */
    }
    return judge(c);
}

/* ---- consequences ---- */

static void
report(struct integrity *integrity, const struct comparison *c, enum verdict verdict)
{
    static const char *const texts[] = {
        [VERDICT_SOUND] = "has the state hash of the majority again",
        [VERDICT_DIFFERS] = "has another state hash than the majority, and does not lead",
        [VERDICT_DISPUTED] = "has another state hash than a voter, and no majority decides"};
    char reason[DIAG_TEXT_MAX];
    snprintf(reason, sizeof(reason),
             "its hash at position %" PRIu64 " is %016" PRIx64 "%016" PRIx64, c->position,
             c->own.high, c->own.low);
    log_write(&integrity->services->log, verdict == VERDICT_SOUND ? LOG_INFO : LOG_ERROR,
              "integrity", "this node %s: %s", texts[verdict], reason);
    history_note(integrity->history,
                 &(struct history_event){.kind = "hash",
                                         .subject = integrity->services->settings.instance_name,
                                         .term = verdict, /* tells the events apart */
                                         .position = c->position,
                                         .what = texts[verdict],
                                         .reason = reason,
                                         .pause_ms = -1});
}

static void
act_on(struct integrity *integrity, const struct comparison *c, enum verdict verdict)
{
    bool differs =
        verdict == VERDICT_DIFFERS || (verdict == VERDICT_DISPUTED && integrity->hash_differs);
    bool disputed = verdict == VERDICT_DISPUTED && !differs;
    if (differs == integrity->hash_differs && disputed == integrity->hash_disputed) {
        return;
    }
    cluster_note_trouble(integrity->services->cluster, TROUBLE_HASH_DIFFERS, differs);
    cluster_note_trouble(integrity->services->cluster, TROUBLE_HASH_DISPUTED, disputed);
    if (differs != integrity->hash_differs) { /* if this fails, the next run compares anew */
        STATUS_IGNORED(durable_file_write(integrity->services->env.vfs, integrity->dir,
                                          MARK_NAME, MARK_MAGIC,
                                          slice_from_text(differs ? "differs" : ""), NULL));
    }
    integrity->hash_differs = differs;
    integrity->hash_disputed = disputed;
    report(integrity, c, verdict);
}

void
hash_watch_run(struct integrity *integrity)
{
    struct comparison comparison;
    while (scheduler_sleep(integrity->services->scheduler, TASK_HASHES, TURN_NS)) {
        enum verdict verdict = compare(integrity, &comparison);
        if (verdict != VERDICT_NONE) {
            act_on(integrity, &comparison, verdict);
        }
    }
}
