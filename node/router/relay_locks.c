/* relay_locks.c: a client's advisory locks follow it to the next primary.
 *
 * The session on the primary tells its stamp (sql/sql_move.h) as rustydb.locks, and the session
 * here keeps it. Nothing more runs for the client until a session on the next primary, or the
 * one here, has claimed the locks with that stamp. If they are lost, the client's session ends.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/release.h"
#include "node/router/relay_internal.h"
#include "sql/sql_move.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* ---- on the primary ---- */

bool
relay_tell_locks(struct client *client)
{
    uint64_t stamp = sql_lock_stamp(client->session);
    if (!client->is_relayed || stamp == client->lock_stamp_told) {
        return true;
    }
    if (!client->router_repeats || !sessions_may_move(client->services)) {
        return false;
    }
    char value[17];
    snprintf(value, sizeof(value), "%" PRIx64, stamp);
    wire_parameter(&client->out, "rustydb.locks", value);
    client->lock_stamp_told = stamp;
    return true;
}

enum status
relay__take_claim(struct client *client, struct reader *record, struct diag *diag)
{
    uint64_t stamp = read_be64(record);
    TRY(sql_claim_locks(client->session, stamp, diag));
    client->lock_stamp_told = stamp;
    return STATUS_OK;
}

/* ---- on the client's node ---- */

void
relay__hear_locks(struct relay *relay, const char *value)
{
    relay->lock_stamp_there = strtoull(value, NULL, 16);
    relay->has_changed_locks = true;
}

void
relay__adopt_locks(struct relay *relay)
{
    if (relay->has_changed_locks) {
        relay->has_changed_locks = false;
        sql_set_lock_stamp(relay->client->session, relay->lock_stamp_there);
    }
}

bool
relay__state_is_elsewhere(const struct client *client)
{
    const struct relay *relay = client->relay;
    return ((relay != NULL && (relay->image.size > 0 || relay->lost_kept)) ||
            (sql_lock_stamp(client->session) != 0 &&
             (sql_locks_are_away(client->session) ||
              !role_is_primary(client->services->role)))) &&
           sql_txn_status(client->session) == SQL_TXN_IDLE;
}

/* False: the session there has the locks. */
static bool
write_claim(struct relay *relay, struct buf *out)
{
    uint64_t stamp = sql_lock_stamp(relay->client->session);
    if (stamp == 0 || stamp == relay->lock_stamp_there) {
        return false;
    }
    uint8_t record[1 + sizeof(stamp)] = {RECORD_CLAIM};
    put_be64(record + 1, stamp);
    relay__write_record(out, slice_make(record, sizeof(record)));
    relay->lock_stamp_there = stamp;
    return true;
}

enum status
relay__tell_sequences_and_locks(struct relay *relay, struct diag *diag)
{
    if (relay->primary_release == RELEASE_FIRST &&
        sql_lock_stamp(relay->client->session) != 0) {
        relay->lost_kept = true; /* it would ignore the claim */
        return STATUS_CONFLICT;
    }
    struct buf unit = BUF_EMPTY;
    bool has_sequences = relay__write_sequences(relay, &unit);
    if (!write_claim(relay, &unit) && !has_sequences) {
        return STATUS_OK;
    }
    enum status status = relay__run_own_unit(relay, buf_slice(&unit), diag);
    buf_deinit(&unit);
    TRY(status);
    if (strcmp(relay->own_error, SQLSTATE_LOCK_NOT_AVAILABLE) == 0) {
        relay->lost_kept = true;
        return STATUS_CONFLICT;
    }
    return relay->own_error[0] == '\0' ? STATUS_OK : STATUS_IO;
}

enum status
relay__claim_here(struct client *client)
{
    struct diag ignored = {0};
    return sql_locks_are_away(client->session)
               ? sql_claim_locks(client->session, sql_lock_stamp(client->session), &ignored)
               : STATUS_OK;
}
