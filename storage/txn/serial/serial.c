/* serial.c: see serial.h. R -> W says that R must come before the concurrent W in a serial
 * order, mostly because R has read what W writes. Every cycle contains
 *
 *     in -> pivot -> out          (`in` and `out` may be one transaction)
 *
 * where `out` is the first of the cycle to commit. If `in` writes nothing, `out` has even
 * committed before its snapshot. One of the three is doomed as soon as such a structure is
 * complete: the pivot if it still runs, because its retry then sees `out`.
 *
 * A certified transaction cannot be doomed, and its CSN is unknown until the log has decided.
 * So each comparison takes the earliest possible CSN of `out` and the latest of the others.
 *
 * A pivot that endangers a reader has an older snapshot than the reader, and so is of its term.
 * This node has the footprints of them all, so a reader goes on when the term has ended.
 *
 * Edges join only open transactions. An ended neighbour lives on in `first_out` or `last_in`.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/txn/serial/serial.h"
#include "base/errors.h"
#include "storage/store_shared.h"
#include "storage/txn/serial/footprint.h"
#include "storage/txn/txn_state.h"

#include <stdlib.h>

#define NEVER UINT64_MAX
/* Beyond either limit, the oldest committed transactions are merged into one. */
#define ENDED_COUNT_MAX 1024U
#define ENDED_BYTES_MAX ((size_t)32 << 20)
/* After so many, a table that fills a footprint counts as a whole, and needs no mutex. */
#define COARSENINGS_MAX 8U

/* One watched transaction. It changes under the set's mutex. While it runs, only its session
 * changes the footprints and the fields up to `is_read_only`, and reads them without the mutex.
 */
struct serial {
    struct list link;
    struct footprint reads, writes;
    uint64_t owner;
    uint64_t term;     /* that admitted writers at the snapshot; 0: none */
    uint64_t snapshot; /* later commits are concurrent */
    uint64_t seen;     /* the newest CSN that it has read by */
    unsigned coarsenings;
    bool is_read_only; /* declared so, or certified without writes */
    bool is_certified, has_ended;
    bool is_unsafe; /* a pivot has committed whose `out` its snapshot shows */
    _Atomic(bool) is_doomed;
    _Atomic(uint64_t) csn; /* of its commit; 0: not known. Merged: the latest */
    uint64_t earliest;     /* lower bound of that CSN; NEVER: it is no certified writer */
    uint64_t first_out;    /* least `earliest` of those that it precedes */
    uint64_t last_in;      /* greatest latest() of the ended ones that precede it */
    uint64_t ended_at;     /* the visible CSN then */
    struct serial **ins;   /* the open ones that precede it */
    size_t in_count, in_capacity;
    struct waiter *deferrer; /* while it waits for a safe snapshot */
};

struct serial_set {
    struct mutex mu;   /* SERIAL */
    struct list open;  /* by snapshot */
    struct list ended; /* committed, and concurrent with an open one; by ended_at */
    size_t ended_count, ended_bytes;
};

static struct serial_set *
set_of(const struct txn *txn)
{
    return txn->store->txns.serial;
}

static struct serial *
serial_at(struct list *link)
{
    return LIST_ITEM(link, struct serial, link);
}

/* The latest CSN that an `out` may have for this transaction to be the `in` or the pivot. */
static uint64_t
latest(const struct serial *serial)
{
    uint64_t csn = atomic_load(&serial->csn);
    return csn != 0 ? csn : serial->is_read_only ? serial->seen : NEVER;
}

static bool
is_blank(const struct serial *serial)
{
    return serial->reads.count == 0 && serial->writes.count == 0;
}

static struct serial *
serial_new(const struct txn *txn)
{
    struct serial *serial = calloc(1, sizeof(*serial));
    ASSERT(serial != NULL);
    list_init(&serial->link);
    serial->owner = txn->owner;
    serial->earliest = serial->first_out = NEVER;
    return serial;
}

static void
serial_delete(struct serial *serial)
{
    footprint_deinit(&serial->reads);
    footprint_deinit(&serial->writes);
    free(serial->ins);
    free(serial);
}

struct serial_set *
serial_set_new(void)
{
    struct serial_set *set = calloc(1, sizeof(*set));
    ASSERT(set != NULL);
    mutex_init(&set->mu, LOCK_RANK_SERIAL);
    list_init(&set->open);
    list_init(&set->ended);
    return set;
}

void
serial_set_delete(struct serial_set *set)
{
    ASSERT(list_empty(&set->open) && list_empty(&set->ended));
    mutex_deinit(&set->mu);
    free(set);
}

void
txn_set_serializable(struct txn *txn, bool is_serializable)
{
    txn->is_serializable = is_serializable;
    if (!is_serializable && txn->serial != NULL) { /* from a snapshot that was forgotten */
        serial_end(txn);
    }
}

bool
txn_is_serializable(const struct txn *txn)
{
    return txn->is_serializable;
}

bool
serial_is_watched(const struct txn *txn)
{
    return txn->serial != NULL;
}

bool
serial_is_concurrent(const struct txn *txn, struct csn commit)
{
    return commit.v > txn->serial->snapshot;
}

void
serial_doom(struct txn *txn)
{
    atomic_store(&txn->serial->is_doomed, true);
}

/* ---- the end ---- */

static size_t
bytes_of(const struct serial *serial)
{
    return serial->reads.bytes + serial->writes.bytes;
}

static void
forget_ended(struct serial_set *set, struct serial *serial)
{
    list_remove(&serial->link);
    set->ended_count--;
    set->ended_bytes -= bytes_of(serial);
    serial_delete(serial);
}

/* The result conflicts with whatever one of the two conflicts with. */
static void
merge_oldest(struct serial_set *set)
{
    struct serial *oldest = serial_at(set->ended.next), *next = serial_at(oldest->link.next);
    set->ended_bytes -= bytes_of(oldest);
    footprint_add_all(&oldest->reads, &next->reads);
    footprint_add_all(&oldest->writes, &next->writes);
    set->ended_bytes += bytes_of(oldest);
    atomic_store(&oldest->csn, MAX(latest(oldest), latest(next)));
    oldest->earliest = MIN(oldest->earliest, next->earliest);
    oldest->first_out = MIN(oldest->first_out, next->first_out);
    oldest->ended_at = next->ended_at;
    forget_ended(set, next);
}

static void
trim_ended(struct serial_set *set)
{
    uint64_t horizon = list_empty(&set->open) ? NEVER : serial_at(set->open.next)->snapshot;
    LIST_EACH(it, &set->ended)
    {
        if (serial_at(it)->ended_at > horizon) {
            break;
        }
        forget_ended(set, serial_at(it));
    }
    while (set->ended_count > 1 &&
           (set->ended_count > ENDED_COUNT_MAX || set->ended_bytes > ENDED_BYTES_MAX)) {
        merge_oldest(set);
    }
}

static void
tell_end(struct serial *open, const struct serial *ended, bool has_committed)
{
    for (size_t i = 0; i < open->in_count; i++) {
        if (open->ins[i] == ended) {
            open->ins[i] = open->ins[--open->in_count];
            open->last_in = has_committed ? MAX(open->last_in, latest(ended)) : open->last_in;
            break;
        }
    }
    open->is_unsafe |= has_committed && ended->first_out <= open->snapshot;
    if (open->deferrer != NULL) {
        waiter_wake(open->deferrer);
    }
}

void
serial_committed(struct txn *txn, struct csn csn)
{
    if (txn->serial->earliest != NEVER) {
        atomic_store(&txn->serial->csn, csn.v);
    }
}

void
serial_end(struct txn *txn)
{
    struct serial_set *set = set_of(txn);
    struct serial *serial = txn->serial;
    txn->serial = NULL;
    mutex_lock(&set->mu);
    list_remove(&serial->link);
    const bool has_committed = serial->is_certified && latest(serial) != NEVER;
    if (serial->is_read_only || serial->first_out > latest(serial)) {
        serial->first_out = NEVER; /* it is no pivot */
    }
    LIST_EACH(it, &set->open)
    {
        tell_end(serial_at(it), serial, has_committed);
    }
    if (has_committed && !is_blank(serial)) {
        serial->has_ended = true;
        serial->earliest = serial->is_read_only ? NEVER : latest(serial);
        serial->ended_at = atomic_load(&txn->store->visible_csn);
        list_push_back(&set->ended, &serial->link);
        set->ended_count++;
        set->ended_bytes += bytes_of(serial);
    } else {
        serial_delete(serial);
    }
    trim_ended(set);
    mutex_unlock(&set->mu);
}

/* ---- snapshots ---- */

/* Only a writer with an older snapshot can precede a commit that the reader sees. */
static bool
is_older_writer(const struct serial *other, const struct serial *reader)
{
    return other->snapshot < reader->snapshot && !other->is_read_only &&
           other->term == reader->term && !atomic_load(&other->is_doomed);
}

static bool
has_older_writer(struct serial_set *set, const struct serial *reader)
{
    LIST_EACH(it, &set->open)
    {
        if (is_older_writer(serial_at(it), reader)) {
            return true;
        }
    }
    return false;
}

void
serial_list_blockers(struct store *store, uint64_t owner, struct buf *owners_out)
{
    struct serial_set *set = store->txns.serial;
    const struct serial *reader = NULL;
    mutex_lock(&set->mu);
    LIST_EACH(it, &set->open)
    {
        const struct serial *one = serial_at(it);
        reader = one->owner == owner && one->deferrer != NULL && !one->is_unsafe ? one : reader;
    }
    LIST_EACH(it, &set->open)
    {
        if (reader != NULL && is_older_writer(serial_at(it), reader)) {
            buf_append(owners_out, &serial_at(it)->owner, sizeof(uint64_t));
        }
    }
    mutex_unlock(&set->mu);
}

/* A transaction that takes another snapshot after it has read or written keeps the first one
 * as its beginning. The term is read on both sides of the CSN, so that the snapshot shows all
 * commits of earlier terms, and none of later ones. */
struct csn
serial_take_snapshot(struct txn *txn)
{
    struct serial_set *set = set_of(txn);
    struct serial *serial = txn->serial;
    if (serial == NULL) {
        serial = txn->serial = serial_new(txn);
    }
    bool is_safe = false;
    mutex_lock(&set->mu);
    uint64_t term = atomic_load(&txn->store->writer_term);
    const struct csn csn = {atomic_load(&txn->store->visible_csn)};
    term = term == atomic_load(&txn->store->writer_term) ? term : 0;
    if (is_blank(serial)) {
        serial->term = term;
        serial->snapshot = serial->seen = csn.v;
        serial->is_read_only = txn->read_only && txn->depth == 0; /* no rollback undoes it */
        serial->is_unsafe = false;
        list_remove(&serial->link);
        list_push_back(&set->open, &serial->link);
        is_safe = serial->is_read_only && term != 0 && !has_older_writer(set, serial);
    }
    mutex_unlock(&set->mu);
    if (is_safe) {
        serial_end(txn);
    }
    return csn;
}

/* The exporter has kept the transactions that have ended since its snapshot. */
bool
serial_share_snapshot(struct txn *txn, uint64_t owner, struct csn snapshot)
{
    struct serial_set *set = set_of(txn);
    ASSERT(txn->serial == NULL);
    mutex_lock(&set->mu);
    LIST_EACH(it, &set->open)
    {
        const struct serial *exporter = serial_at(it);
        if (exporter->owner == owner && exporter->snapshot == snapshot.v) {
            struct serial *serial = txn->serial = serial_new(txn);
            serial->term = exporter->term;
            serial->snapshot = serial->seen = snapshot.v;
            serial->is_read_only = txn->read_only;
            serial->is_unsafe = exporter->is_unsafe;
            list_push_back(it, &serial->link); /* before the exporter */
            break;
        }
    }
    mutex_unlock(&set->mu);
    return txn->serial != NULL;
}

static enum status
check_term(const struct txn *txn, struct diag *diag)
{
    uint64_t term = txn->serial->term;
    return LIKELY(term != 0 && term == atomic_load(&txn->store->writer_term))
               ? STATUS_OK
               : txn__killed(diag);
}

enum status
txn_await_safe_snapshot(struct txn *txn, bool *is_safe_out, struct diag *diag)
{
    struct serial_set *set = set_of(txn);
    struct serial *serial = txn->serial;
    *is_safe_out = true;
    if (serial == NULL || !serial->is_read_only || !is_blank(serial)) {
        return STATUS_OK;
    }
    enum status status = STATUS_OK;
    for (bool waits = true; waits;) {
        waiter_arm(txn->waiter);
        status = status == STATUS_OK ? check_term(txn, diag) : status;
        mutex_lock(&set->mu);
        *is_safe_out = !serial->is_unsafe;
        waits = status == STATUS_OK && *is_safe_out && has_older_writer(set, serial);
        serial->deferrer = waits ? txn->waiter : NULL;
        mutex_unlock(&set->mu);
        if (waits) {
            status = txn_woken(txn, waiter_wait(txn->waiter, WAIT_FOREVER), diag);
        }
    }
    if (status == STATUS_OK && *is_safe_out) {
        serial_end(txn);
    }
    return status;
}

/* ---- dependencies ---- */

static enum status
refuse(const char *step, struct diag *diag)
{
    diag_fail(diag, STATUS_CONFLICT, SQLSTATE_SERIALIZATION_FAILURE,
              "could not serialize access due to read/write dependencies among transactions");
    diag_detail(diag, "Reason code: Canceled on identification as a pivot, during %s.", step);
    diag_hint(diag, "The transaction might succeed if retried.");
    return STATUS_CONFLICT;
}

/* Would it be a pivot if it preceded a transaction that commits at `out` or later? */
static bool
is_pivot(const struct serial *serial, uint64_t out)
{
    if (out == NEVER || out > latest(serial)) {
        return false;
    }
    for (size_t i = 0; i < serial->in_count; i++) {
        if (out <= latest(serial->ins[i]) && !atomic_load(&serial->ins[i]->is_doomed)) {
            return true;
        }
    }
    return out <= serial->last_in;
}

static void
add_in(struct serial *serial, struct serial *in)
{
    for (size_t i = 0; i < serial->in_count; i++) {
        if (serial->ins[i] == in) {
            return;
        }
    }
    if (serial->in_count == serial->in_capacity) {
        serial->in_capacity = 2 * serial->in_capacity + 4;
        serial->ins = realloc(serial->ins, serial->in_capacity * sizeof(struct serial *));
        ASSERT(serial->ins != NULL);
    }
    serial->ins[serial->in_count++] = in;
}

/* Notes first -> second. One of the two is the caller's transaction, which runs. */
static void
add_edge(struct serial *first, struct serial *second)
{
    if (atomic_load(&first->is_doomed) || atomic_load(&second->is_doomed)) {
        return;
    }
    if (first->has_ended) {
        second->last_in = MAX(second->last_in, latest(first));
    } else if (!second->has_ended) {
        add_in(second, first);
    }
    if (second->first_out != NEVER && second->first_out <= MIN(latest(first), latest(second))) {
        atomic_store(second->is_certified ? &first->is_doomed : &second->is_doomed, true);
    } else if (second->earliest != NEVER) {
        first->first_out = MIN(first->first_out, MAX(second->earliest, first->snapshot + 1));
        if (is_pivot(first, first->first_out)) {
            atomic_store(&first->is_doomed, true);
        }
    }
}

/* A new read or write of a running transaction. */
struct access {
    struct serial *serial;
    const struct span *span; /* NULL: the whole footprint, which has become coarser */
    bool writes;
    uint64_t seen;     /* of a read */
    uint64_t replaced; /* of a write: the commit of the version that it replaces; 0: none */
};

/* A reader that precedes the writer of a version also precedes whoever replaces that version.
 * An edge of its own would show no further cycle, and could only cancel more transactions. */
static bool
precedes_replaced(struct serial_set *set, const struct serial *reader, uint64_t replaced)
{
    if (reader->has_ended || replaced <= MAX(reader->snapshot, reader->seen)) {
        return false;
    }
    for (struct list *it = set->ended.prev;
         it != &set->ended && serial_at(it)->ended_at > reader->snapshot; it = it->prev) {
        const struct serial *writer = serial_at(it);
        if (atomic_load(&writer->csn) == replaced) {
            return footprints_overlap(&reader->reads, &writer->writes);
        }
    }
    return false;
}

static void
compare_with(struct serial_set *set, const struct access *access, struct serial *other)
{
    struct serial *own = access->serial;
    const struct footprint *theirs = access->writes ? &other->reads : &other->writes;
    const uint64_t last = latest(other);
    if (other == own || last <= own->snapshot ||
        !(access->span != NULL
              ? footprint_touches(theirs, access->span)
              : footprints_overlap(theirs, access->writes ? &own->writes : &own->reads))) {
        return;
    }
    if (precedes_replaced(set, other, access->replaced)) {
        return;
    }
    /* A foreign key reads the newest rows, and so comes after the writers that it has seen.
     * Merged transactions may lie on both sides. */
    const uint64_t first = other->has_ended ? other->earliest : last;
    if (access->writes || (access->seen > own->snapshot && first <= access->seen)) {
        add_edge(other, own);
    }
    if (!access->writes && (last > access->seen || access->span == NULL)) {
        add_edge(own, other);
    }
}

static void
compare_with_all(struct serial_set *set, const struct access *access)
{
    LIST_EACH(it, &set->open)
    {
        compare_with(set, access, serial_at(it));
    }
    for (struct list *it = set->ended.prev;
         it != &set->ended && serial_at(it)->ended_at > access->serial->snapshot;
         it = it->prev) {
        compare_with(set, access, serial_at(it));
    }
}

/* Of a reader and a writer, the one that comes second finds the span of the other. So a span
 * that the footprint covers needs no second look, and a coarser footprint needs one at once.
 * Reads by different CSNs order the same writer differently, and are all looked at. */
static enum status
note(struct txn *txn, struct access access, struct diag *diag)
{
    struct serial_set *set = set_of(txn);
    struct serial *serial = access.serial;
    struct footprint *footprint = access.writes ? &serial->writes : &serial->reads;
    const bool only_reads_snapshot = serial->term != 0 && !access.writes &&
                                     serial->writes.count == 0 &&
                                     access.seen <= serial->snapshot;
    TRY(only_reads_snapshot ? STATUS_OK : check_term(txn, diag));
    if (!footprint_covers(footprint, access.span) ||
        (!access.writes && MAX(access.seen, serial->seen) > serial->snapshot)) {
        mutex_lock(&set->mu);
        serial->seen = MAX(serial->seen, access.seen);
        footprint_add(footprint, access.span);
        compare_with_all(set, &access);
        bool is_coarser = footprint_coarsen(footprint);
        if (is_coarser && ++serial->coarsenings > COARSENINGS_MAX) {
            const struct span table = span_of_table(access.span->table);
            footprint_add(footprint, &table);
        }
        if (is_coarser) {
            access.span = NULL;
            compare_with_all(set, &access);
        }
        mutex_unlock(&set->mu);
    }
    return UNLIKELY(atomic_load(&serial->is_doomed))
               ? refuse(access.writes ? "write" : "read", diag)
               : STATUS_OK;
}

enum status
serial_note_read(struct txn *txn, const struct span *span, struct csn seen, struct diag *diag)
{
    return note(txn, (struct access){.serial = txn->serial, .span = span, .seen = seen.v},
                diag);
}

enum status
serial_note_write(struct txn *txn, const struct span *span, struct csn replaced,
                  struct diag *diag)
{
    if (txn->serial->is_read_only) { /* others have relied on that */
        serial_doom(txn);
    }
    return note(
        txn,
        (struct access){
            .serial = txn->serial, .span = span, .writes = true, .replaced = replaced.v},
        diag);
}

/* Makes the writer an `out` of those that precede it. False: one of them would be a pivot, but
 * is certified already. */
static bool
become_out(struct serial *writer, uint64_t earliest)
{
    for (size_t i = 0; i < writer->in_count; i++) {
        if (writer->ins[i]->is_certified && is_pivot(writer->ins[i], earliest)) {
            return false;
        }
    }
    writer->earliest = earliest;
    for (size_t i = 0; i < writer->in_count; i++) {
        struct serial *in = writer->ins[i];
        in->first_out = MIN(in->first_out, earliest);
        if (!in->is_certified && is_pivot(in, earliest)) {
            atomic_store(&in->is_doomed, true);
        }
    }
    return true;
}

enum status
txn_certify(struct txn *txn, struct diag *diag)
{
    struct serial *serial = txn->serial;
    if (LIKELY(serial == NULL)) {
        return STATUS_OK;
    }
    struct serial_set *set = set_of(txn);
    const bool writes = serial->writes.count > 0 && txn_has_redo(txn);
    TRY(writes ? check_term(txn, diag) : STATUS_OK);
    mutex_lock(&set->mu);
    const bool passes =
        !atomic_load(&serial->is_doomed) &&
        (!writes || become_out(serial, atomic_load(&txn->store->visible_csn) + 1));
    serial->is_certified = passes;
    if (passes && !writes) {
        serial->is_read_only = true;
        serial->first_out = NEVER;
        footprint_deinit(&serial->writes); /* savepoints have undone them */
    }
    mutex_unlock(&set->mu);
    return passes ? STATUS_OK : refuse("commit attempt", diag);
}
