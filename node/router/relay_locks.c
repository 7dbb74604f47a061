/* relay_locks.c: a client's advisory locks follow it to the next primary.
 *
 * The session on the primary tells its stamp (sql/sql_move.h) as rustydb.locks, and the session
 * here keeps it. Nothing more runs for the client until a session on the next primary, or the
 * one here, has claimed the locks with that stamp. If they are lost, the client's session ends.
 * For a client that is at rest, the node's watch task asks for the claim (lock_moves.c).
 *
 * After a switchover the locks are reserved there. For a failover the router also keeps their
 * list, which the claim brings along (sql/session/advisory_retake.c).
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/release.h"
#include "node/router/relay_internal.h"
#include "node/router/replay.h"
#include "sql/sql_move.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define STAMP_UNLISTED UINT64_MAX /* as client->lock_stamp_told: the list is still to come */

/* ---- on the primary ---- */

static void
tell_stamp(struct client *client, uint64_t stamp)
{
    char value[17];
    snprintf(value, sizeof(value), "%" PRIx64, stamp);
    wire_parameter(&client->out, "rustydb.locks", value);
}

static bool
may_tell(const struct client *client)
{
    return client->router_repeats && sessions_may_move(client->services);
}

bool
relay_tell_locks(struct client *client)
{
    uint64_t stamp = sql_lock_stamp(client->session);
    if (!client->is_relayed || stamp == client->lock_stamp_told) {
        return true;
    }
    if (!may_tell(client)) {
        return false;
    }
    tell_stamp(client, stamp);
    struct buf list = BUF_EMPTY;
    sql_locks_describe(client->session, &list);
    relay__tell_bytes(client, "rustydb.lock_list", buf_slice(&list));
    buf_deinit(&list);
    client->lock_stamp_told = stamp;
    return true;
}

/* A statement may take a lock for each row, so the list waits for its end. Without a list the
 * router ends its client's session at a loss. */
void
relay_warn_of_locks(struct client *client)
{
    const uint64_t stamp = client->is_relayed ? sql_lock_stamp(client->session) : 0;
    if (stamp == 0 || stamp == client->lock_stamp_told ||
        client->lock_stamp_told == STAMP_UNLISTED) {
        return;
    }
    if (may_tell(client)) {
        tell_stamp(client, stamp);
        client->lock_stamp_told = STAMP_UNLISTED;
    } else if (!client->keeps_told) {
        wire_parameter(&client->out, "rustydb.keeps", "on");
        client->keeps_told = true;
    }
}

enum status
relay__take_claim(struct client *client, struct reader *record, struct diag *diag)
{
    uint64_t stamp = read_be64(record);
    return sql_claim_locks(client->session, stamp, read_slice(record, reader_left(record)),
                           diag);
}

/* ---- on the client's node ---- */

void
relay__hear_locks(struct relay *relay, const char *value)
{
    relay->lock_stamp_there = strtoull(value, NULL, 16);
    relay->has_changed_locks = true;
    buf_clear(&relay->lock_list); /* the new one follows */
}

void
relay__hear_lock_list(struct relay *relay, const char *value)
{
    relay__hear_bytes(value, &relay->lock_list);
}

/* A release that this misses, as in a function, costs the primary a forfeit. */
bool
relay__write_unlock(struct relay *relay, const char *text, struct buf *out)
{
    if (text == NULL || relay->may_unlock || relay->primary_release <= RELEASE_FIRST ||
        (strcasestr(text, "advisory_unlock") == NULL &&
         strcasestr(text, "discard all") == NULL)) {
        return false;
    }
    relay->may_unlock = true;
    relay__write_record(out, slice_make((const uint8_t[]){RECORD_UNLOCK}, 1));
    return true;
}

/* Another session may have had a lock that the first run has released. That is harmless if the
 * client does nothing under it any more, and is told that it has released it. */
bool
relay__repeats_unlock(struct relay *relay, struct slice unit)
{
    if (!relay->may_unlock || relay->lost_count > 0 ||
        !relay__holds_for_all_texts(relay->client, unit, sql_text_only_unlocks)) {
        return false;
    }
    relay->may_unlock = false;
    relay->repeats_unlock = true;
    return true;
}

void
relay__end_unlock(struct relay *relay, bool failed)
{
    relay->lost_kept |= relay->repeats_unlock && failed;
    relay->repeats_unlock = false;
}

bool
relay__may_retake_locks(const struct relay *relay)
{
    return relay->lock_list.size > 0 && !relay->may_unlock;
}

/* Empty unless the log vouches for it. */
static struct slice
list_to_claim(const struct client *client)
{
    const struct slice list =
        client->relay == NULL ? slice_make("", 0) : buf_slice(&client->relay->lock_list);
    return list.size > 0 &&
                   sql_locks_outlasted_term(client->session, sql_locks_term_of(list), 0)
               ? list
               : slice_make("", 0);
}

/* Only the first entry of a later term shows that the log has no more forfeits. */
static enum status
await_end_of_term(struct relay *relay, struct diag *diag)
{
    const uint64_t term = sql_locks_term_of(buf_slice(&relay->lock_list));
    while (term != 0 && relay->primary_term > term &&
           store_applied_term(relay->client->services->store) <= term) {
        TRY(relay_rest(relay, relay->attempt_end_ns, diag));
    }
    return STATUS_OK;
}

/* If the primary goes on, only the link has broken, and waiting would not help. */
bool
relay__await_end_of_locks(struct client *client, uint64_t term, int64_t start_us)
{
    struct diag diag = {0};
    struct cluster_state state;
    if (term == 0) {
        return true;
    }
    const int64_t end_ns = client_patience_end(client);
    do {
        cluster_state(client->services->cluster, &state);
    } while (store_applied_term(client->services->store) <= term &&
             (state.leader_id == 0 || state.term > term) &&
             relay_rest(relay_of(client), end_ns, &diag) == STATUS_OK);
    return sql_locks_outlasted_term(client->session, term, start_us);
}

void
relay__adopt_locks(struct relay *relay)
{
    if (relay->has_changed_locks) {
        relay->has_changed_locks = false;
        sql_set_lock_stamp(relay->client->session, relay->lock_stamp_there);
    }
}

/* Else a replica goes on reading, as it must while there is no majority. */
static bool
must_end_doubt(const struct client *client)
{
    return client->relay->is_in_doubt &&
           (sql_locks_were_missed(client->session) || role_is_primary(client->services->role));
}

bool
relay__state_is_elsewhere(const struct client *client)
{
    const struct relay *relay = client->relay;
    return (relay__lacks_kept(client) || (relay != NULL && must_end_doubt(client)) ||
            (sql_lock_stamp(client->session) != 0 &&
             (sql_locks_are_away(client->session) ||
              !role_is_primary(client->services->role)))) &&
           sql_txn_status(client->session) == SQL_TXN_IDLE;
}

static void
write_claim(struct relay *relay, struct buf *out)
{
    const struct slice list = list_to_claim(relay->client);
    struct buf record = BUF_EMPTY;
    relay->lock_stamp_there = sql_lock_stamp(relay->client->session);
    buf_u8(&record, RECORD_CLAIM);
    buf_be64(&record, relay->lock_stamp_there);
    buf_append(&record, list.data, list.size);
    relay__write_record(out, buf_slice(&record));
    buf_deinit(&record);
}

enum status
relay__tell_sequences_and_locks(struct relay *relay, struct diag *diag)
{
    const uint64_t stamp = sql_lock_stamp(relay->client->session);
    const bool claims = stamp != 0 && stamp != relay->lock_stamp_there;
    if (relay->primary_release == RELEASE_FIRST && stamp != 0) {
        relay->lost_kept = true; /* it would ignore the claim */
        return STATUS_CONFLICT;
    }
    TRY(claims ? await_end_of_term(relay, diag) : STATUS_OK);
    struct buf unit = BUF_EMPTY;
    if (!relay__write_sequences(relay, &unit) && !claims) {
        return STATUS_OK;
    }
    if (claims) { /* a link that is given up behind its claim takes the locks with it */
        relay__extend_attempt(relay, PRIMARY_TIMEOUT_NS);
        write_claim(relay, &unit);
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
    if (!sql_locks_are_away(client->session)) {
        return STATUS_OK;
    }
    TRY(sql_claim_locks(client->session, sql_lock_stamp(client->session), list_to_claim(client),
                        &ignored));
    if (client->relay != NULL) {
        buf_deinit(&client->relay->lock_list);
    }
    return STATUS_OK;
}

/* Temporary objects and held cursors do not outlast a failover. After a switchover, the locks
 * of their session stay reserved until its next statement brings the image. */
bool
relay_has_unclaimed_locks(const struct client *client)
{
    if (client->session == NULL || client->is_relayed || !client_is_at_rest(client) ||
        sql_lock_stamp(client->session) == 0 || client->keeps_here ||
        relay__lacks_kept(client) || cluster_leader_id(client->services->cluster) == 0) {
        return false;
    }
    if (role_is_primary(client->services->role)) {
        return sql_locks_are_away(client->session);
    }
    return client->relay == NULL || !relay__needs_link(client->relay);
}

uint64_t
relay_lock_term(const struct client *client)
{
    const uint64_t term =
        client->relay == NULL ? 0 : sql_locks_term_of(buf_slice(&client->relay->lock_list));
    return term != 0 ? term : replay_lock_term(client);
}

bool
relay_claim_locks(struct client *client)
{
    struct diag ignored = {0};
    enum status status = STATUS_AGAIN;
    waiter_reset_cancel(&client->waiter);
    if (!role_is_primary(client->services->role)) {
        status = relay_ready_link(relay_of(client), client_patience_end(client), &ignored);
    }
    if (status == STATUS_AGAIN) {
        status = relay__claim_here(client);
    }
    if (status == STATUS_CONFLICT) {
        relay__end_session(client);
    }
    return status != STATUS_CONFLICT;
}
