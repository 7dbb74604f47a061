/* id_snapshot.h: values of pg_snapshot and txid_snapshot.
 *
 * A value is PostgreSQL's binary form: a count of 32 bits, then xmin, xmax and the ascending
 * ids of running transactions in 64 bits each, all with the highest byte first.
 * Thread: any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"
#include "base/slice.h"

enum { ID_SNAPSHOT_XMIN, ID_SNAPSHOT_XMAX, ID_SNAPSHOT_RUNNING };

struct slice id_snapshot_make(uint64_t xmin, uint64_t xmax, const uint64_t *running,
                              size_t running_count, struct arena *arena);
size_t id_snapshot_count(struct slice snapshot); /* of its ids, with xmin and xmax */
uint64_t id_snapshot_at(struct slice snapshot, size_t no);
bool id_snapshot_sees(struct slice snapshot, uint64_t id);
