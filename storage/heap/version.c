/* version.c: what xmin and xmax of a version mean to whom (version.h).
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/heap/version.h"
#include "storage/store_shared.h"
#include "storage/txn/objects/objects.h"

bool
version_undone(struct store *store, const struct version *version)
{
    struct csn csn;
    if ((version->flags & VERSION_DEAD) != 0) {
        return true;
    }
    return (version->flags & VERSION_XMIN_IS_CSN) == 0 &&
           xid_state(store, (struct xid){version->xmin}, &csn) == XID_ABORTED;
}

static bool
sees(const struct txn *txn, uint64_t value, bool is_csn, uint32_t command)
{
    if (is_csn) {
        return value <= txn_snapshot_csn(txn).v;
    }
    return txn_sees(txn, (struct xid){value}, command);
}

bool
version_visible(const struct txn *txn, const struct version *version)
{
    if ((version->flags & VERSION_DEAD) != 0 ||
        !sees(txn, version->xmin, (version->flags & VERSION_XMIN_IS_CSN) != 0, version->cmin)) {
        return false;
    }
    return version->xmax == 0 ||
           !sees(txn, version->xmax, (version->flags & VERSION_XMAX_IS_CSN) != 0,
                 version->cmax);
}

enum xid_state
version_writer_state(struct store *store, uint64_t value, bool is_csn, struct csn *csn_out)
{
    if (is_csn) {
        csn_out->v = value;
        return XID_COMMITTED;
    }
    return xid_state_for_writer(store, (struct xid){value}, csn_out);
}

bool
version_expired(struct store *store, const struct version *version, struct csn horizon)
{
    if (version->xmax == 0) {
        return false;
    }
    struct csn csn;
    enum xid_state state = version_writer_state(
        store, version->xmax, (version->flags & VERSION_XMAX_IS_CSN) != 0, &csn);
    return state == XID_COMMITTED && csn.v <= horizon.v;
}

/* Unlike a writer, this counts a commit that is not published yet. */
static bool
is_committed(struct store *store, uint64_t value, bool is_csn, struct csn *csn_out)
{
    csn_out->v = value;
    return is_csn || xid_state(store, (struct xid){value}, csn_out) == XID_COMMITTED;
}

static bool
is_committed_by(struct store *store, uint64_t value, bool is_csn, uint64_t moment)
{
    struct csn csn;
    return value != 0 && is_committed(store, value, is_csn, &csn) && csn.v <= moment;
}

bool
version_readable(const struct txn *txn, const struct body *body, const struct version *version)
{
    if (version_visible(txn, version)) {
        return true;
    }
    if (UNLIKELY(body->frozen_command != 0) && body_froze_own_row(body, txn, version->cmin)) {
        return (version->flags & VERSION_DEAD) == 0;
    }
    const uint64_t frozen = atomic_load_explicit(&body->frozen_csn, memory_order_relaxed);
    if (LIKELY(frozen == 0) || frozen <= txn_snapshot_csn(txn).v ||
        (version->flags & VERSION_DEAD) != 0) {
        return false;
    }
    struct store *store = txn_store(txn);
    return is_committed_by(store, version->xmin, (version->flags & VERSION_XMIN_IS_CSN) != 0,
                           frozen) &&
           !is_committed_by(store, version->xmax, (version->flags & VERSION_XMAX_IS_CSN) != 0,
                            frozen);
}

bool
version_outlives(struct store *store, const struct version *version, struct csn moment)
{
    struct csn csn;
    bool min_csn = (version->flags & VERSION_XMIN_IS_CSN) != 0;
    bool max_csn = (version->flags & VERSION_XMAX_IS_CSN) != 0;
    if ((version->flags & VERSION_DEAD) != 0 ||
        !is_committed(store, version->xmin, min_csn, &csn)) {
        return false;
    }
    return version->xmax == 0 || !is_committed(store, version->xmax, max_csn, &csn) ||
           csn.v > moment.v;
}

bool
version_lives_at(struct store *store, const struct version *version, struct csn moment)
{
    return version_outlives(store, version, moment) &&
           !version_begins_after(store, version, moment);
}

static bool
comes_after(struct store *store, uint64_t value, bool is_csn, struct csn moment)
{
    struct csn csn;
    enum xid_state state = version_writer_state(store, value, is_csn, &csn);
    return state == XID_RUNNING || (state == XID_COMMITTED && csn.v > moment.v);
}

bool
version_begins_after(struct store *store, const struct version *version, struct csn moment)
{
    return (version->flags & VERSION_DEAD) == 0 &&
           comes_after(store, version->xmin, (version->flags & VERSION_XMIN_IS_CSN) != 0,
                       moment);
}

bool
version_ends_after(struct store *store, const struct version *version, struct csn moment)
{
    return version->xmax != 0 &&
           comes_after(store, version->xmax, (version->flags & VERSION_XMAX_IS_CSN) != 0,
                       moment);
}

bool
version_live(struct store *store, const struct version *version, version_own_fn own,
             const void *arg)
{
    struct csn csn;
    bool min_csn = (version->flags & VERSION_XMIN_IS_CSN) != 0;
    bool max_csn = (version->flags & VERSION_XMAX_IS_CSN) != 0;
    if ((version->flags & VERSION_DEAD) != 0) {
        return false;
    }
    if ((min_csn || !own(arg, (struct xid){version->xmin})) &&
        version_writer_state(store, version->xmin, min_csn, &csn) != XID_COMMITTED) {
        return false;
    }
    if (version->xmax == 0) {
        return true;
    }
    return (max_csn || !own(arg, (struct xid){version->xmax})) &&
           version_writer_state(store, version->xmax, max_csn, &csn) != XID_COMMITTED;
}
