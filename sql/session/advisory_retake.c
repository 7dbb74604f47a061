/* advisory_retake.c: after a failover, a router takes its client's advisory locks again.
 *
 * It may do so if nobody else has held one in between. The new primary knows that of its own
 * term, and of those that a switchover has told it of. For the term of the locks the log tells:
 * a lock that has left a session without its router's knowledge is granted to nobody until a
 * *forfeit* of that session is committed. The router's node hears of it by applying the log.
 *
 * The same holds for the locks that a replay takes again. A forfeit of those names their
 * transaction by its start, and leaves the session's own locks and later transactions alone.
 *
 * A list is u64 term, and for each hold: u64 key, u8 whether that is a pair, u8 whether it is
 * shared, u64 count. docs/format/entry.md has the bytes of a forfeit.
 *
 * The grants in an offer are u64 term behind which they begin or 0, and for each block of the
 * filters that is not empty: u32 its number from 1, and its u64 words in `at_all` and `alone`
 * by turns. A u32 0 ends them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/env.h"
#include "base/fault.h"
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
#define AWAITED_NS INT64_C(5000000000) /* nodes tell each second of clients that lack locks */

struct forfeit {
    uint64_t node_id, session_no, key_hash;
    int64_t start_us; /* of the transaction; 0: the lock was the session's */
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
    const bool may_be_retaken =
        hold->of_transaction ? owner->traced_us != 0 : owner->is_listed && !owner->may_release;
    if (may_be_retaken && locks->term != 0) {
        const struct forfeit forfeit = {owner->node_id, owner->session_no, key_hash(hold->lock),
                                        hold->of_transaction ? owner->traced_us : 0};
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
        if (next.node_id != last.node_id || next.session_no != last.session_no ||
            next.start_us != last.start_us) {
            buf_u64(out, next.node_id);
            buf_u64(out, next.session_no);
            buf_u64(out, (uint64_t)next.start_us);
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

#define STAMP_OF_NOBODY UINT64_MAX

void
sql_locks_begin_unit(struct sql_session *session)
{
    session->advisory.logs_stamps = true;
    session->advisory.unit_stamp = sql_lock_stamp(session);
    session->advisory.unit_configures = sql_block_configures(session);
}

enum status
advisory_add_stamp(struct sql_session *session, struct diag *diag)
{
    const struct advisory_owner *owner = &session->advisory;
    const bool configures_unseen = session->transaction.block == BLOCK_OPEN &&
                                   !owner->unit_configures && sql_block_configures(session);
    const uint64_t stamp = configures_unseen || sql_makes_first_temporary(session)
                               ? STAMP_OF_NOBODY
                               : sql_lock_stamp(session);
    if (stamp == 0 || stamp == owner->unit_stamp || !owner->logs_stamps ||
        !txn_has_redo(session->transaction.txn)) {
        return STATUS_OK;
    }
    struct buf message = BUF_EMPTY;
    buf_u32(&message, STAMP_MARK);
    buf_u64(&message, owner->node_id);
    buf_u64(&message, owner->session_no);
    buf_u64(&message, stamp);
    const enum status status =
        txn_add_message(session->transaction.txn, buf_slice(&message), diag);
    buf_deinit(&message);
    return status;
}

/* ---- on the router's node ---- */

/* Reads a node and a session. NULL: that is no client of this node. `sessions_mu` is held. */
static struct advisory_owner *
read_owner(struct sql_engine *engine, struct reader *in)
{
    const uint64_t node_id = read_u64(in), session_no = read_u64(in);
    if (node_id != engine->options.origin) {
        return NULL;
    }
    LIST_EACH(it, &engine->sessions)
    {
        struct advisory_owner *owner = &LIST_ITEM(it, struct sql_session, link)->advisory;
        if (owner->node_id == node_id && owner->session_no == session_no) {
            return owner;
        }
    }
    return NULL;
}

void
advisory_hear_forfeits(struct sql_engine *engine, struct reader *in)
{
    const uint64_t term = read_u64(in);
    mutex_lock(&engine->sessions_mu);
    while (!in->failed && reader_left(in) > 0) {
        struct advisory_owner *owner = read_owner(engine, in);
        const int64_t start_us = (int64_t)read_u64(in);
        if (owner != NULL && start_us == 0) {
            atomic_store(&owner->forfeited_term, term);
        } else if (owner != NULL && start_us > atomic_load(&owner->forfeited_us)) {
            atomic_store(&owner->forfeited_us, start_us);
        }
    }
    mutex_unlock(&engine->sessions_mu);
}

void
advisory_hear_stamp(struct sql_engine *engine, struct reader *in)
{
    mutex_lock(&engine->sessions_mu);
    struct advisory_owner *owner = read_owner(engine, in);
    if (owner != NULL) {
        atomic_store(&owner->logged_stamp, read_u64(in));
    }
    mutex_unlock(&engine->sessions_mu);
}

void
sql_locks_forget_logged(struct sql_session *session)
{
    atomic_store_explicit(&session->advisory.logged_stamp, 0, memory_order_relaxed);
}

bool
sql_locks_were_missed(const struct sql_session *session)
{
    const uint64_t logged = atomic_load(&session->advisory.logged_stamp);
    return logged != 0 && logged != sql_lock_stamp(session);
}

uint64_t
sql_locks_term_of(struct slice list)
{
    struct reader in = reader_make(list);
    return read_u64(&in);
}

/* The term is read first: forfeits are heard before a later term is applied. */
bool
sql_locks_outlasted_term(const struct sql_session *session, uint64_t term, int64_t start_us)
{
    return store_applied_term(session->cx.store) > term &&
           (start_us == 0 ? atomic_load(&session->advisory.forfeited_term) < term
                          : atomic_load(&session->advisory.forfeited_us) < start_us);
}

/* ---- on the next primary ---- */

/* The high 48 bits of the hash choose the bits, and the low ones the block. */
static uint64_t
filter_bit(uint64_t hash, unsigned word)
{
    return UINT64_C(1) << (hash >> (16 + 6 * word)) % 64;
}

static void
filter_add(struct advisory_filter *filter, uint64_t hash)
{
    for (unsigned word = 0; word < ADVISORY_FILTER_WORDS; word++) {
        filter->blocks[hash % ADVISORY_FILTER_BLOCKS][word] |= filter_bit(hash, word);
    }
}

static bool
filter_may_have(const struct advisory_filter *filter, uint64_t hash)
{
    const uint64_t *block = filter->blocks[hash % ADVISORY_FILTER_BLOCKS];
    bool may_have = true;
    for (unsigned word = 0; word < ADVISORY_FILTER_WORDS; word++) {
        may_have &= (block[word] & filter_bit(hash, word)) != 0;
    }
    return may_have;
}

static void
clear_grants(struct advisory_grants *grants)
{
    if (grants->has_any) {
        memset(grants, 0, sizeof(*grants));
    }
}

static bool
may_conflict(const struct advisory_grants *grants, uint64_t hash, bool shared)
{
    return filter_may_have(shared ? &grants->alone : &grants->at_all, hash);
}

void
advisory__drop_inherited(struct advisory_locks *locks)
{
    locks->vouched_term = locks->term_before;
    clear_grants(&locks->inherited);
}

void
advisory__begin_term(struct advisory_locks *locks, uint64_t term_before, int64_t now_ns)
{
    locks->term_before = term_before;
    locks->awaited_ns = now_ns;
    buf_clear(&locks->forfeits);
    clear_grants(&locks->granted);
    advisory__drop_inherited(locks);
}

void
advisory__note_grant(struct advisory_locks *locks, const struct advisory_lock *lock,
                     bool shared)
{
    const uint64_t hash = key_hash(lock);
    locks->granted.has_any = true;
    filter_add(&locks->granted.at_all, hash);
    if (!shared) {
        filter_add(&locks->granted.alone, hash);
    }
}

void
sql_locks_note_awaited(struct sql_engine *engine, uint64_t term)
{
    struct advisory_locks *locks = &engine->advisory;
    mutex_lock(&locks->mu);
    if (term == locks->vouched_term) {
        locks->awaited_ns = clock_monotonic_ns(engine->options.env->clock);
    }
    mutex_unlock(&locks->mu);
}

/* A key sets a bit in each word of its block, so the first word shows whether that is empty. */
bool
advisory__write_grants(const struct advisory_locks *locks, int64_t now_ns, struct buf *out)
{
    const struct advisory_grants *own = &locks->granted, *older = &locks->inherited;
    const bool is_awaited = locks->vouched_term != 0 && now_ns - locks->awaited_ns < AWAITED_NS;
    buf_u64(out, is_awaited ? locks->vouched_term : 0);
    for (uint32_t no = 0; is_awaited && no < ADVISORY_FILTER_BLOCKS; no++) {
        if ((own->at_all.blocks[no][0] | older->at_all.blocks[no][0]) == 0) {
            continue;
        }
        buf_u32(out, no + 1);
        for (unsigned word = 0; word < ADVISORY_FILTER_WORDS; word++) {
            buf_u64(out, own->at_all.blocks[no][word] | older->at_all.blocks[no][word]);
            buf_u64(out, own->alone.blocks[no][word] | older->alone.blocks[no][word]);
        }
    }
    buf_u32(out, 0);
    return is_awaited;
}

void
advisory__inherit_grants(struct advisory_locks *locks, struct reader *in)
{
    struct advisory_grants *grants = &locks->inherited;
    const uint64_t term = read_u64(in);
    uint32_t no = read_u32(in);
    for (; no > 0 && no <= ADVISORY_FILTER_BLOCKS; no = read_u32(in)) {
        grants->has_any = true;
        for (unsigned word = 0; word < ADVISORY_FILTER_WORDS; word++) {
            grants->at_all.blocks[no - 1][word] = read_u64(in);
            grants->alone.blocks[no - 1][word] = read_u64(in);
        }
    }
    in->failed |= no != 0;
    if (term != 0 && !in->failed) {
        locks->vouched_term = term;
    }
}

bool
advisory__needs_inherited(const struct advisory_locks *locks, uint64_t term)
{
    return term == locks->vouched_term && term != locks->term_before;
}

/* This primary knows of all grants since that term. */
static bool
vouches_for(const struct advisory_locks *locks, uint64_t term)
{
    return advisory__needs_inherited(locks, term) ? locks->is_confirmed
                                                  : term == locks->term_before;
}

/* A session of an earlier term of this node may still have a hold. */
static bool
was_free(const struct sql_session *session, const struct advisory_lock *lock, bool shared,
         uint64_t term)
{
    const struct advisory_locks *locks = &session->engine->advisory;
    const uint64_t hash = key_hash(lock);
    const bool may_have_gone = may_conflict(&locks->granted, hash, shared) ||
                               (advisory__needs_inherited(locks, term) &&
                                may_conflict(&locks->inherited, hash, shared));
    bool is_free = !may_have_gone ||
                   fault_fires(session->engine->options.env->faults, FAULT_CANARY_BLIND_RETAKE);
    LIST_EACH(it, &lock->holds)
    {
        const struct advisory_hold *hold = LIST_ITEM(it, struct advisory_hold, lock_link);
        is_free &= hold->owner == &session->advisory || (hold->shared && shared);
    }
    return is_free;
}

/* What the session holds already has passed such a check, or has never left it. */
bool
advisory__vouch(struct sql_session *session, const struct advisory_lock *lock, bool shared,
                uint64_t term)
{
    struct advisory_locks *locks = &session->engine->advisory;
    if (locks->term == 0 || locks->is_frozen || (term != 0 && !vouches_for(locks, term))) {
        return false;
    }
    bool is_free = was_free(session, lock, shared, term);
    LIST_EACH(it, &lock->holds)
    {
        const struct advisory_hold *hold = LIST_ITEM(it, struct advisory_hold, lock_link);
        is_free |= hold->owner == &session->advisory && (shared || !hold->shared);
    }
    if (is_free) {
        advisory__note_grant(locks, lock, shared);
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
    bool is_free = term != 0 && vouches_for(locks, term) && reader_left(&in) > 0;
    while (is_free && reader_left(&in) > 0) {
        struct advisory_request request = {.key = read_u64(&in)};
        request.is_pair = read_u8(&in) != 0;
        request.shared = read_u8(&in) != 0;
        struct advisory_lock *lock =
            advisory__find_or_add_lock(locks, session->cx.database_id, &request);
        struct advisory_hold *hold = advisory__find_or_add_hold(lock, owner, &request);
        hold->count = read_u64(&in);
        is_free = !in.failed && was_free(session, lock, hold->shared, term);
    }
    if (!is_free) {
        advisory__delete_holds(locks, &owner->of_session, 0);
    }
    LIST_EACH(it, &owner->of_session)
    {
        const struct advisory_hold *hold = LIST_ITEM(it, struct advisory_hold, owner_link);
        advisory__note_grant(locks, hold->lock, hold->shared);
    }
    return is_free;
}
