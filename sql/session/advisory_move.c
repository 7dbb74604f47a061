/* advisory_move.c: the advisory locks of sessions go to the next primary. See sql/sql_move.h.
 *
 * An offer begins with the grants of advisory_retake.c. Then it has a record for each hold: u64
 * stamp, u64 node, u64 session, u32 database, u64 key, u8 whether that is a pair, u8 whether it
 * is shared, u64 count.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/env.h"
#include "base/memory.h"
#include "sql/session/advisory_internal.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"
#include "sql/sql_move.h"

#include <stdio.h>

#define STAMP_TEXT_BYTES 17
#define CONFIRMATION_NS INT64_C(5000000000)
/* The answer with a client's newest stamp may still be on its way to the client's node. */
#define FIRST_QUESTION_NS INT64_C(500000000)

/* It holds the locks of a session until that comes. */
struct reservation {
    struct named named; /* in advisory_locks.reserved_by_stamp */
    struct list link;   /* in advisory_locks.reserved */
    char stamp[STAMP_TEXT_BYTES];
    bool is_wanted; /* for sql_locks_keep_only() */
    struct advisory_owner owner;
};

static int64_t
now_ns(const struct sql_engine *engine)
{
    return clock_monotonic_ns(engine->options.env->clock);
}

/* ---- reservations; the mutex is held ---- */
static void
format_stamp(uint64_t stamp, char text_out[STAMP_TEXT_BYTES])
{
    snprintf(text_out, STAMP_TEXT_BYTES, "%llx", (unsigned long long)stamp);
}

static struct reservation *
find_reservation(struct advisory_locks *locks, uint64_t stamp)
{
    char text[STAMP_TEXT_BYTES];
    format_stamp(stamp, text);
    struct named *named = names_find(&locks->reserved_by_stamp, text);
    return named == NULL ? NULL : CONTAINER_OF(named, struct reservation, named);
}

static void
drop_reservation(struct advisory_locks *locks, struct reservation *reservation)
{
    advisory__delete_holds(locks, &reservation->owner.of_session, 0);
    names_remove(&locks->reserved_by_stamp, &reservation->named);
    list_remove(&reservation->link);
    memory_free(reservation);
}

void
advisory__drop_reserved(struct advisory_locks *locks)
{
    LIST_EACH(it, &locks->reserved)
    {
        drop_reservation(locks, LIST_ITEM(it, struct reservation, link));
    }
}

static bool
is_reserved_for(const struct advisory_owner *holder, const struct advisory_owner *owner)
{
    return holder->waiter == NULL && holder->node_id == owner->node_id &&
           holder->session_no == owner->session_no;
}

void
advisory__drop_own_reservation(struct advisory_locks *locks, const struct advisory_owner *owner,
                               struct advisory_lock *lock)
{
    LIST_EACH(it, &lock->holds)
    {
        struct advisory_owner *holder = LIST_ITEM(it, struct advisory_hold, lock_link)->owner;
        if (is_reserved_for(holder, owner)) {
            drop_reservation(locks, CONTAINER_OF(holder, struct reservation, owner));
            return;
        }
    }
}

static void
reserve_next(struct advisory_locks *locks, struct reader *in)
{
    uint64_t stamp = read_u64(in), node_id = read_u64(in), session_no = read_u64(in);
    uint32_t database = read_u32(in);
    struct advisory_request request = {.key = read_u64(in)};
    request.is_pair = read_u8(in) != 0;
    request.shared = read_u8(in) != 0;
    uint64_t count = read_u64(in);
    if (in->failed) {
        return;
    }
    struct reservation *reservation = find_reservation(locks, stamp);
    if (reservation == NULL) {
        reservation = memory_zalloc_anyway(sizeof(*reservation));
        format_stamp(stamp, reservation->stamp);
        reservation->named.name = reservation->stamp;
        names_add(&locks->reserved_by_stamp, &reservation->named);
        list_push_back(&locks->reserved, &reservation->link);
        advisory_owner_init(&reservation->owner, NULL, session_no, node_id);
        atomic_store(&reservation->owner.stamp, stamp);
    }
    struct advisory_lock *lock = advisory__find_or_add_lock(locks, database, &request);
    struct advisory_hold *hold =
        advisory__find_or_add_hold(lock, &reservation->owner, &request);
    hold->count = count;
    advisory__note_grant(locks, lock, hold->shared);
}

/* ---- on the former primary ---- */
static void
write_hold(const struct advisory_hold *hold, struct buf *out)
{
    buf_u64(out, atomic_load(&hold->owner->stamp));
    buf_u64(out, hold->owner->node_id);
    buf_u64(out, hold->owner->session_no);
    buf_u32(out, hold->lock->database);
    buf_u64(out, hold->lock->request.key);
    buf_u8(out, hold->lock->request.is_pair);
    buf_u8(out, hold->shared);
    buf_u64(out, hold->count);
}

/* This node cannot vouch for an offer that is not confirmed. */
static void
drop_unconfirmed(struct advisory_locks *locks)
{
    if (!locks->is_confirmed) {
        advisory__drop_reserved(locks);
        advisory__drop_inherited(locks);
    }
}

static void
freeze(struct advisory_locks *locks, int64_t now, struct buf *out)
{
    const size_t start = out->size;
    locks->is_frozen = true;
    drop_unconfirmed(locks);
    bool is_needed = advisory__write_grants(locks, now, out);
    LIST_EACH(link, &locks->all)
    {
        LIST_EACH(it, &LIST_ITEM(link, struct advisory_lock, link)->holds)
        {
            const struct advisory_hold *hold = LIST_ITEM(it, struct advisory_hold, lock_link);
            if (!hold->of_transaction) {
                write_hold(hold, out);
                is_needed = true;
            }
        }
    }
    out->size = is_needed ? out->size : start;
}

void
sql_locks_freeze(struct sql_engine *engine, uint64_t term, struct buf *locks_out)
{
    struct advisory_locks *locks = &engine->advisory;
    mutex_lock(&locks->mu);
    if (term != 0 && term == locks->term) {
        freeze(locks, now_ns(engine), locks_out);
    }
    mutex_unlock(&locks->mu);
}

void
sql_locks_freeze_for_good(struct sql_engine *engine, uint64_t term, struct buf *locks_out)
{
    mutex_lock(&engine->advisory.mu);
    engine->advisory.stays_frozen = true;
    mutex_unlock(&engine->advisory.mu);
    sql_locks_freeze(engine, term, locks_out);
}

static void
wake_all(struct list *owners)
{
    LIST_EACH(it, owners)
    {
        waiter_wake(LIST_ITEM(it, struct advisory_owner, waiting_link)->waiter);
    }
}

static void
thaw(struct advisory_locks *locks)
{
    locks->is_frozen = locks->is_frozen && locks->stays_frozen;
    wake_all(&locks->waiting);
    wake_all(&locks->releasing);
}

void
sql_locks_thaw(struct sql_engine *engine)
{
    mutex_lock(&engine->advisory.mu);
    thaw(&engine->advisory);
    mutex_unlock(&engine->advisory.mu);
}

/* A relayed session never gets its locks back: its router claims them for another one. */
static void
send_away(struct sql_engine *engine)
{
    struct advisory_locks *locks = &engine->advisory;
    struct advisory_owner *leaving = NULL;
    LIST_EACH(link, &locks->all)
    {
        LIST_EACH(it, &LIST_ITEM(link, struct advisory_lock, link)->holds)
        {
            const struct advisory_hold *hold = LIST_ITEM(it, struct advisory_hold, lock_link);
            if (!hold->of_transaction && !atomic_exchange(&hold->owner->is_away, true)) {
                hold->owner->walk_next = leaving;
                leaving = hold->owner;
            }
        }
    }
    for (; leaving != NULL; leaving = leaving->walk_next) {
        advisory__delete_holds(locks, &leaving->of_session, 0);
    }
}

void
sql_locks_end_term(struct sql_engine *engine)
{
    struct advisory_locks *locks = &engine->advisory;
    mutex_lock(&locks->mu);
    locks->term = 0;
    advisory__drop_reserved(locks);
    if (locks->is_frozen) {
        send_away(engine);
    }
    thaw(locks);
    mutex_unlock(&locks->mu);
}

/* ---- on the next primary ---- */
bool
sql_locks_take_offer(struct sql_engine *engine, const struct lock_offer *offer)
{
    struct advisory_locks *locks = &engine->advisory;
    struct advisory_offer *kept = &locks->offer;
    mutex_lock(&locks->mu);
    if (offer->offset == 0 && offer->term >= kept->term) {
        buf_deinit(&kept->bytes);
        *kept = (struct advisory_offer){offer->number, offer->term, offer->size,
                                        .bytes = BUF_EMPTY};
    }
    bool fits = offer->number == kept->number && offer->offset == kept->bytes.size;
    if (fits) {
        buf_append(&kept->bytes, offer->bytes.data, offer->bytes.size);
    }
    mutex_unlock(&locks->mu);
    return fits;
}

void
sql_locks_confirm(struct sql_engine *engine, uint64_t number)
{
    struct advisory_locks *locks = &engine->advisory;
    mutex_lock(&locks->mu);
    locks->offer.is_confirmed |= number == locks->offer.number;
    locks->is_confirmed |= number == locks->offer_number;
    mutex_unlock(&locks->mu);
}

void
sql_locks_begin_term(struct sql_engine *engine, uint64_t term, uint64_t term_before)
{
    struct advisory_locks *locks = &engine->advisory;
    struct advisory_offer *offer = &locks->offer;
    mutex_lock(&locks->mu);
    locks->term = term;
    advisory__begin_term(locks, term_before, now_ns(engine));
    locks->offer_number = offer->number;
    locks->is_confirmed = offer->is_confirmed;
    locks->reserved_ns = now_ns(engine);
    struct reader in = reader_make(buf_slice(&offer->bytes));
    bool is_due = offer->term == term_before && offer->size == offer->bytes.size;
    if (is_due && offer->size > 0) {
        advisory__inherit_grants(locks, &in);
    }
    while (is_due && !in.failed && reader_left(&in) > 0) {
        reserve_next(locks, &in);
    }
    buf_deinit(&offer->bytes);
    *offer = (struct advisory_offer){.bytes = BUF_EMPTY};
    mutex_unlock(&locks->mu);
}

static bool
has_id(struct slice ids, uint64_t id)
{
    struct reader in = reader_make(ids);
    while (reader_left(&in) >= sizeof(uint64_t)) {
        if (read_u64(&in) == id) {
            return true;
        }
    }
    return false;
}

uint64_t
sql_locks_awaited_nodes(struct sql_engine *engine, struct buf *ids_out)
{
    struct advisory_locks *locks = &engine->advisory;
    mutex_lock(&locks->mu);
    int64_t age_ns = now_ns(engine) - locks->reserved_ns;
    if (age_ns >= CONFIRMATION_NS) {
        drop_unconfirmed(locks);
    }
    LIST_EACH(it, &locks->reserved)
    {
        uint64_t id = LIST_ITEM(it, struct reservation, link)->owner.node_id;
        if (age_ns >= FIRST_QUESTION_NS && !has_id(buf_slice(ids_out), id)) {
            buf_u64(ids_out, id);
        }
    }
    uint64_t number = locks->offer_number;
    mutex_unlock(&locks->mu);
    return number;
}

void
sql_locks_note_relayed(struct sql_session *session, uint64_t term)
{
    atomic_store_explicit(&session->advisory.relayed_term, term, memory_order_relaxed);
}

/* A unit at the present primary has claimed its session's locks, so it keeps no reservation. */
void
sql_locks_list_stamps(struct sql_engine *engine, struct buf *stamps_out)
{
    const uint64_t term = store_applied_term(engine->options.store);
    mutex_lock(&engine->sessions_mu);
    LIST_EACH(it, &engine->sessions)
    {
        const struct sql_session *session = LIST_ITEM(it, struct sql_session, link);
        uint64_t stamp = sql_lock_stamp(session);
        if (stamp != 0 && session->advisory.node_id == engine->options.origin) {
            buf_u64(stamps_out, stamp);
        }
        if (atomic_load(&session->activity.is_active) &&
            atomic_load(&session->activity.wait) == ACTIVITY_RELAYS &&
            atomic_load(&session->advisory.relayed_term) < term) {
            buf_u64(stamps_out, session->session_no);
        }
    }
    mutex_unlock(&engine->sessions_mu);
}

static void
list_discarded_stamps(struct sql_engine *engine, struct buf *stamps_out)
{
    mutex_lock(&engine->sessions_mu);
    LIST_EACH(it, &engine->sessions)
    {
        const struct sql_session *session = LIST_ITEM(it, struct sql_session, link);
        const uint64_t stamp = atomic_load(&session->advisory.discarded_stamp);
        if (stamp != 0) {
            buf_u64(stamps_out, stamp);
        }
    }
    mutex_unlock(&engine->sessions_mu);
}

void
sql_locks_keep_only(struct sql_engine *engine, uint64_t number, uint64_t node_id,
                    struct slice stamps)
{
    struct advisory_locks *locks = &engine->advisory;
    struct buf discarded = BUF_EMPTY;
    list_discarded_stamps(engine, &discarded);
    mutex_lock(&locks->mu);
    for (struct reader in = reader_make(buf_slice(&discarded)); reader_left(&in) > 0;) {
        struct reservation *stale = find_reservation(locks, read_u64(&in));
        if (stale != NULL) {
            drop_reservation(locks, stale);
        }
    }
    buf_deinit(&discarded);
    struct reader in = reader_make(stamps);
    while (reader_left(&in) >= sizeof(uint64_t)) {
        struct reservation *wanted = find_reservation(locks, read_u64(&in));
        if (wanted != NULL) {
            wanted->is_wanted = true;
        }
    }
    LIST_EACH(it, &locks->reserved)
    {
        struct reservation *reservation = LIST_ITEM(it, struct reservation, link);
        if (number == locks->offer_number && reservation->owner.node_id == node_id &&
            !reservation->is_wanted && !has_id(stamps, reservation->owner.session_no)) {
            drop_reservation(locks, reservation);
        } else {
            reservation->is_wanted = false;
        }
    }
    mutex_unlock(&locks->mu);
}

/* ---- of a session ---- */
uint64_t
sql_lock_stamp(const struct sql_session *session)
{
    return atomic_load(&session->advisory.stamp);
}

bool
sql_locks_are_away(const struct sql_session *session)
{
    return atomic_load(&session->advisory.is_away);
}

/* A former primary cannot tell whether a later change has kept the reservation. */
bool
advisory_locks_are_safe(struct sql_session *session)
{
    struct advisory_locks *locks = &session->engine->advisory;
    if (sql_lock_stamp(session) == 0) {
        return true;
    }
    mutex_lock(&locks->mu);
    const uint64_t term = session->advisory.session_term;
    const bool is_away = sql_locks_are_away(session),
               are_here = !is_away && locks->term != 0 && term == locks->term;
    mutex_unlock(&locks->mu);
    return are_here || (is_away && store_is_at_most_one_term_past(session->cx.store, term));
}

void
sql_set_lock_stamp(struct sql_session *session, uint64_t stamp)
{
    struct advisory_locks *locks = &session->engine->advisory;
    mutex_lock(&locks->mu);
    advisory__delete_holds(locks, &session->advisory.of_session, 0);
    atomic_store(&session->advisory.stamp, stamp);
    atomic_store(&session->advisory.is_away, stamp != 0);
    mutex_unlock(&locks->mu);
}

/* False: it is another session's. */
static bool
take_reserved(struct advisory_locks *locks, struct advisory_owner *owner,
              struct reservation *reservation)
{
    if (!is_reserved_for(&reservation->owner, owner)) {
        return false;
    }
    LIST_EACH(it, &reservation->owner.of_session)
    {
        LIST_ITEM(it, struct advisory_hold, owner_link)->owner = owner;
        atomic_fetch_add(&owner->hold_count, 1);
    }
    list_move_all(&owner->of_session, &reservation->owner.of_session);
    drop_reservation(locks, reservation);
    return true;
}

static enum status
claim(struct sql_session *session, uint64_t stamp, struct slice list, struct diag *diag)
{
    struct advisory_locks *locks = &session->engine->advisory;
    struct advisory_owner *owner = &session->advisory;
    struct reservation *reservation = find_reservation(locks, stamp);
    const bool needs_offer =
        reservation != NULL || advisory__needs_inherited(locks, sql_locks_term_of(list));
    if (locks->term == 0 || session__in_recovery(&session->cx) ||
        (needs_offer && !locks->is_confirmed) || (reservation == NULL && locks->is_frozen)) {
        return diag_fail(diag, STATUS_NOT_LEADER, SQLSTATE_SERIALIZATION_FAILURE,
                         "the primary is changing");
    }
    advisory__delete_holds(locks, &owner->of_session, 0);
    if (reservation != NULL ? !take_reserved(locks, owner, reservation)
                            : !advisory__retake(session, list)) {
        return diag_fail(diag, STATUS_CONFLICT, SQLSTATE_LOCK_NOT_AVAILABLE,
                         "the session's advisory locks are lost");
    }
    owner->session_term = locks->term;
    atomic_store(&owner->stamp, stamp);
    atomic_store(&owner->is_away, false);
    return STATUS_OK;
}

enum status
sql_claim_locks(struct sql_session *session, uint64_t stamp, struct slice list,
                struct diag *diag)
{
    mutex_lock(&session->engine->advisory.mu);
    enum status status = claim(session, stamp, list, diag);
    mutex_unlock(&session->engine->advisory.mu);
    return status;
}
