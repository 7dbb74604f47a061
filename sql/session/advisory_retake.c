/* advisory_retake.c: after a failover, a router takes its client's advisory locks again.
 *
 * It may do so if nobody else has held one in between. The new primary knows that of its own
 * term, which must directly follow the term of the locks. For that earlier term the log tells:
 * a lock that has left a session without its router's knowledge is granted to nobody until a
 * *forfeit* of that session is committed. The router's node hears of it by applying the log.
 *
 * A list is u64 term, and for each hold: u64 key, u8 whether that is a pair, u8 whether it is
 * shared, u64 count. docs/format/entry.md has the bytes of a forfeit.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/hash.h"
#include "base/memory.h"
#include "sql/session/advisory_internal.h"
#include "sql/session/commit.h"
#include "sql/session/notify/commit_messages.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"
#include "sql/sql_move.h"

#define LISTED_HOLDS_MAX 1024U /* the whole list is sent after each change */
#define UNLOGGED_FORFEITS_MAX 1024U

struct forfeit {
    uint64_t node_id, session_no, key_hash;
};

static uint64_t
key_hash(const struct advisory_lock *lock)
{
    return hash64(slice_from_text(lock->key), 0);
}

/* ---- on the former primary ---- */
void
sql_locks_describe(struct sql_session *session, struct buf *list_out)
{
    struct advisory_locks *locks = &session->engine->advisory;
    struct advisory_owner *owner = &session->advisory;
    mutex_lock(&locks->mu);
    owner->is_listed = true;
    if (locks->term != 0 && owner->session_term == locks->term &&
        atomic_load(&owner->hold_count) <= LISTED_HOLDS_MAX) {
        buf_u64(list_out, locks->term);
        LIST_EACH(it, &owner->of_session)
        {
            const struct advisory_hold *hold = LIST_ITEM(it, struct advisory_hold, owner_link);
            buf_u64(list_out, hold->lock->request.key);
            buf_u8(list_out, hold->lock->request.is_pair);
            buf_u8(list_out, hold->shared);
            buf_u64(list_out, hold->count);
        }
    }
    mutex_unlock(&locks->mu);
}

void
sql_locks_expect_release(struct sql_session *session, bool expects)
{
    session->advisory.may_release = expects;
}

void
advisory__note_release(struct advisory_locks *locks, const struct advisory_hold *hold)
{
    const struct advisory_owner *owner = hold->owner;
    if (owner->is_listed && !owner->may_release && locks->term != 0) {
        const struct forfeit forfeit = {owner->node_id, owner->session_no,
                                        key_hash(hold->lock)};
        struct memory_account *before = memory_swap_account(NULL); /* it outlasts the client */
        buf_append(&locks->forfeits, &forfeit, sizeof(forfeit));
        UNUSED(memory_swap_account(before));
    }
}

static struct forfeit
forfeit_at(const struct advisory_locks *locks, size_t at)
{
    struct forfeit forfeit;
    memcpy(&forfeit, locks->forfeits.data + at, sizeof(forfeit));
    return forfeit;
}

bool
advisory__owes_forfeits(const struct advisory_locks *locks, const struct advisory_lock *lock)
{
    if (locks->forfeits.size == 0) {
        return false;
    }
    const uint64_t hash = key_hash(lock);
    bool owes = locks->forfeits.size > UNLOGGED_FORFEITS_MAX * sizeof(struct forfeit);
    for (size_t at = 0; !owes && at < locks->forfeits.size; at += sizeof(struct forfeit)) {
        owes = forfeit_at(locks, at).key_hash == hash;
    }
    return owes;
}

static void
write_forfeits(const struct advisory_locks *locks, struct buf *out)
{
    struct forfeit last = {0};
    buf_u32(out, FORFEIT_MARK);
    buf_u64(out, locks->term);
    for (size_t at = 0; at < locks->forfeits.size; at += sizeof(struct forfeit)) {
        const struct forfeit next = forfeit_at(locks, at);
        if (next.node_id != last.node_id || next.session_no != last.session_no) {
            buf_u64(out, next.node_id);
            buf_u64(out, next.session_no);
        }
        last = next;
    }
}

enum status
advisory__log_forfeits(struct sql_context *cx)
{
    struct advisory_locks *locks = &cx->engine->advisory;
    const uint64_t term = locks->term, end = locks->logged_bytes + locks->forfeits.size;
    struct buf message = BUF_EMPTY;
    write_forfeits(locks, &message);
    mutex_unlock(&locks->mu);
    const enum status status =
        commit_message_alone(cx->engine, cx->session->waiter, buf_slice(&message), cx->diag);
    buf_deinit(&message);
    mutex_lock(&locks->mu);
    if (status == STATUS_OK && term == locks->term && end > locks->logged_bytes) {
        buf_consume(&locks->forfeits, end - locks->logged_bytes);
        locks->logged_bytes = end;
    }
    return status;
}

/* ---- on the router's node ---- */
void
advisory_hear_forfeits(struct sql_engine *engine, struct reader *in)
{
    const uint64_t term = read_u64(in);
    while (!in->failed && reader_left(in) > 0) {
        const uint64_t node_id = read_u64(in), session_no = read_u64(in);
        if (node_id != engine->options.origin) {
            continue;
        }
        mutex_lock(&engine->sessions_mu);
        LIST_EACH(it, &engine->sessions)
        {
            struct advisory_owner *owner = &LIST_ITEM(it, struct sql_session, link)->advisory;
            if (owner->node_id == node_id && owner->session_no == session_no) {
                atomic_store(&owner->forfeited_term, term);
            }
        }
        mutex_unlock(&engine->sessions_mu);
    }
}

uint64_t
sql_locks_term_of(struct slice list)
{
    struct reader in = reader_make(list);
    return read_u64(&in);
}

/* The term is read first: forfeits are heard before a later term is applied. */
bool
sql_locks_outlasted_term(const struct sql_session *session, uint64_t term)
{
    return store_applied_term(session->cx.store) > term &&
           atomic_load(&session->advisory.forfeited_term) < term;
}

/* ---- on the next primary ---- */
void
advisory__begin_term(struct advisory_locks *locks, uint64_t term_before)
{
    locks->term_before = term_before;
    buf_clear(&locks->forfeits);
    if (locks->has_granted) {
        memset(locks->granted, 0, sizeof(locks->granted));
        memset(locks->granted_alone, 0, sizeof(locks->granted_alone));
        locks->has_granted = false;
    }
}

void
advisory__note_grant(struct advisory_locks *locks, const struct advisory_hold *hold)
{
    const uint64_t hash = key_hash(hold->lock);
    const size_t at = hash / 8 % ADVISORY_FILTER_BYTES;
    const uint8_t bit = (uint8_t)(1U << hash % 8);
    locks->has_granted = true;
    locks->granted[at] |= bit;
    if (!hold->shared) {
        locks->granted_alone[at] |= bit;
    }
}

/* A session of an earlier term of this node may still have a hold. */
static bool
was_free(const struct advisory_locks *locks, const struct advisory_hold *wanted)
{
    const uint64_t hash = key_hash(wanted->lock);
    const uint8_t *filter = wanted->shared ? locks->granted_alone : locks->granted;
    bool is_free = (filter[hash / 8 % ADVISORY_FILTER_BYTES] & 1U << hash % 8) == 0;
    LIST_EACH(it, &wanted->lock->holds)
    {
        const struct advisory_hold *hold = LIST_ITEM(it, struct advisory_hold, lock_link);
        is_free &= hold->owner == wanted->owner || (hold->shared && wanted->shared);
    }
    return is_free;
}

bool
advisory__retake(struct sql_session *session, struct slice list)
{
    struct advisory_locks *locks = &session->engine->advisory;
    struct advisory_owner *owner = &session->advisory;
    struct reader in = reader_make(list);
    const uint64_t term = read_u64(&in);
    bool is_free = term != 0 && term == locks->term_before && reader_left(&in) > 0;
    while (is_free && reader_left(&in) > 0) {
        struct advisory_request request = {.key = read_u64(&in)};
        request.is_pair = read_u8(&in) != 0;
        request.shared = read_u8(&in) != 0;
        struct advisory_lock *lock =
            advisory__find_or_add_lock(locks, session->cx.database_id, &request);
        struct advisory_hold *hold = advisory__find_or_add_hold(lock, owner, &request);
        hold->count = read_u64(&in);
        is_free = !in.failed && was_free(locks, hold);
    }
    if (!is_free) {
        advisory__delete_holds(locks, &owner->of_session, 0);
    }
    LIST_EACH(it, &owner->of_session)
    {
        advisory__note_grant(locks, LIST_ITEM(it, struct advisory_hold, owner_link));
    }
    return is_free;
}
