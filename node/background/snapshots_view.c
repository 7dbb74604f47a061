/* snapshots_view.c: v$snapshots: the named snapshots, and the nodes that have their pages.
 *
 * Messages: the request is empty. The reply has u32 id and u64 bytes for each snapshot whose
 * pages the node has.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/backup/head.h"
#include "node/rpc/peer_calls.h"
#include "node/views/views.h"
#include "storage/snapshot/named_snapshot.h"

void
snapshots_answer(struct services *services, struct peer_caller caller, struct slice body)
{
    struct buf list = BUF_EMPTY, reply = BUF_EMPTY;
    struct held_snapshot held;
    UNUSED(body);
    named_snapshots_held(services->store, &list);
    for (size_t at = 0; at < list.size; at += sizeof(held)) {
        memcpy(&held, list.data + at, sizeof(held));
        buf_u32(&reply, held.id.v);
        buf_u64(&reply, held.bytes);
    }
    peer_reply(services, caller, buf_slice(&reply));
    buf_deinit(&reply);
    buf_deinit(&list);
}

/* Raises *bytes_io to what the node holds for the snapshot. */
static bool
node_has(const struct peer_answer *reply, struct object_id snapshot, uint64_t *bytes_io)
{
    bool has = false;
    for (struct reader in = reader_make(buf_slice(&reply->bytes));
         !in.failed && reader_left(&in) > 0;) {
        uint32_t id = read_u32(&in);
        uint64_t bytes = read_u64(&in);
        if (!in.failed && id == snapshot.v) {
            has = true;
            *bytes_io = MAX(*bytes_io, bytes);
        }
    }
    return has;
}

static void
put_snapshot(struct view_writer *out, const struct named_snapshot *snapshot,
             const struct cluster_state *state, const struct peer_replies *replies)
{
    const char *having = NULL, *lacking = NULL;
    uint64_t bytes = 0;
    for (unsigned i = 0; i < state->member_count; i++) {
        const char *name = state->members[i].member.name;
        const char **names =
            node_has(&replies->of[i], snapshot->id, &bytes) ? &having : &lacking;
        if (replies->of[i].came) {
            *names =
                *names == NULL ? name : arena_printf(out->cx->arena, "%s,%s", *names, name);
        }
    }
    bool has_hash = !hash128_equal(snapshot->hash, (struct hash128){0});
    view_put_text(out, snapshot->name);
    view_put_time(out, snapshot->created_us);
    view_put(out, (struct value){.is_null = snapshot->position == 0,
                                 .i64 = (int64_t)snapshot->position});
    view_put_text(out, has_hash ? backup_hash_text(snapshot->hash).text : NULL);
    view_put_count(out, bytes);
    view_put_text(out, having);
    view_put_text(out, lacking);
}

static enum status
snapshots_rows(void *arg, struct view_writer *out)
{
    struct services *services = arg;
    struct sql_context *cx = out->cx;
    unsigned count = 0;
    const struct named_snapshot *list = named_snapshots_list(cx->txn, cx->arena, &count);
    if (count == 0) {
        return STATUS_OK;
    }
    struct cluster_state state;
    struct peer_replies replies;
    struct peer_call call = {.kind = PEER_CALL_SNAPSHOTS, .waiter = txn_waiter(cx->txn)};
    cluster_state(services->cluster, &state);
    TRY(peer_call_all(services, &state, &call, &replies, cx->diag));
    for (unsigned i = 0; i < count; i++) {
        put_snapshot(out, &list[i], &state, &replies);
    }
    peer_replies_deinit(&replies);
    return STATUS_OK;
}

/* The named [snapshots](snapshots.md). */
const struct view_definition snapshots_view = {
    .columns = "snapshot_name text, created_at timestamptz, log_position int8, "
               "state_hash text, bytes_held int8, nodes text, nodes_without text",
    .rows = snapshots_rows,
};
