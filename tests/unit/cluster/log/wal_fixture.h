/* wal_fixture.h: a log on a simulated disk, and what it should hold.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/rng.h"
#include "cluster/log/wal_internal.h"
#include "tests/lib/sim_vfs.h"
#include "tests/lib/unit.h"

struct wal_fixture {
    struct sim_vfs *sim;
    struct env env;
    struct wal *wal;
    struct rng rng;
    /* What the log should hold. */
    uint64_t last;
    uint64_t term[4096];
    unsigned size[4096];
    unsigned damage_count;
    uint64_t owner_id; /* for the next open; 0: as a release without the synced mark */
};

struct wal_fixture *fixture_new(uint64_t seed); /* with an open, empty log */
void fixture_delete(struct wal_fixture *f);

enum status open_log(struct wal_fixture *f, struct diag *diag);
void reopen(struct wal_fixture *f);

/* The bytes of an entry follow from its index, term and size. */
struct wal_item *item_for(uint64_t index, uint64_t term, unsigned size);
void append(struct wal_fixture *f, uint64_t term, unsigned size);

/* Everything from `first` to `last` reads back as it was appended. */
void check_content(struct wal_fixture *f, uint64_t first, uint64_t last);
