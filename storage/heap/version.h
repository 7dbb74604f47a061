/* version.h: which snapshots see a row version, and what its writers' states mean.
 *
 * Thread:   any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/heap/heap_page.h"
#include "storage/txn/txn.h"

struct body;

bool version_undone(struct store *store, const struct version *version);
bool version_visible(const struct txn *txn, const struct version *version);
/* The same for a reader, who also sees the frozen commits of the version's body. */
bool version_readable(const struct txn *txn, const struct body *body,
                      const struct version *version);
/* What a writer makes of the xid in xmin or xmax; `is_csn`: of the flags. */
enum xid_state version_writer_state(struct store *store, uint64_t value, bool is_csn,
                                    struct csn *csn_out);
/* Superseded or deleted at or below the horizon: nobody can see it. */
bool version_expired(struct store *store, const struct version *version, struct csn horizon);
/* Its writer has committed, and it was not superseded or deleted at or below `moment`. */
bool version_outlives(struct store *store, const struct version *version, struct csn moment);
/* Does a snapshot at `moment` see it, leaving aside the snapshot's own writes? */
bool version_lives_at(struct store *store, const struct version *version, struct csn moment);
/* Was it written, or ended, by a transaction that runs or has committed after `moment`? */
bool version_begins_after(struct store *store, const struct version *version,
                          struct csn moment);
bool version_ends_after(struct store *store, const struct version *version, struct csn moment);
/* Live for a builder: not undone, not superseded by what committed or is the builder's own. */
typedef bool (*version_own_fn)(const void *arg, struct xid xid);
bool version_live(struct store *store, const struct version *version, version_own_fn own,
                  const void *arg);
