/* state_hash.c: v$state_hash: every member's hash at one position of the log.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/integrity/state_hashes.h"
#include "node/views/views.h"

#include <inttypes.h>

static enum status
state_hash_rows(void *hashes, struct view_writer *out)
{
    struct sql_context *cx = out->cx;
    struct member_hash members[CLUSTER_MEMBERS_MAX];
    unsigned count = 0;
    uint64_t position = 0;
    TRY(state_hashes_ask(hashes, txn_waiter(cx->txn), members, &count, &position, cx->diag));
    for (unsigned i = 0; i < count; i++) {
        const char *hex = arena_printf(cx->arena, "%016" PRIx64 "%016" PRIx64,
                                       members[i].hash.high, members[i].hash.low);
        view_put_text(out, members[i].name);
        view_put_count(out, position);
        view_put_text(out, members[i].known ? hex : NULL);
    }
    return STATUS_OK;
}

/* Each member's hash of all rows at one position of the log. Equal hashes mean equal rows. */
const struct view_definition state_hash_view = {
    .columns = "node_name text, log_position int8, state_hash text",
    .rows = state_hash_rows,
};
