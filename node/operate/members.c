/* members.c: the node's side of changes of members. SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/node_internal.h"
#include "node/operate/operate.h"
#include "node/seeds.h"

#include <stdio.h>

/* ---- what the cluster tells ---- */

static void
changed(void *node, const struct members_news *news)
{
    char cost[64];
    snprintf(cost, sizeof(cost), "voters: %u instead of %u", news->voters_after,
             news->voters_before);
    history_note(node, &(struct history_event){
                           .kind = "membership",
                           .subject = news->name,
                           .term = news->term,
                           .position = news->index,
                           .what = news->what,
                           .reason = news->reason,
                           .cost = news->voters_after < news->voters_before ? cost : NULL});
}

static void
seated(void *arg, unsigned seat)
{
    struct node *node = arg;
    clients_set_rank(&node->clients, seat);
}

/* Sessions would wait for commits that they saw on the lost primary. */
static void
forked(void *arg)
{
    struct node *node = arg;
    atomic_store(&node->seen_index, 0);
}

static void
removed(void *arg)
{
    struct node *node = arg;
    log_warning(&node->log, "node",
                "this node was removed from its cluster or replaced, and stops; its data "
                "directory may be deleted");
    node_request_stop(node);
}

static void
must_rewind(void *node)
{
    node_request_renewal(node, "it holds commits that a forced recovery gave up");
}

const struct member_ops node_member_ops = {.changed = changed,
                                           .seated = seated,
                                           .forked = forked,
                                           .removed = removed,
                                           .must_rewind = must_rewind};

void
operate_watch(struct node *node, uint64_t *listed_index)
{
    struct cluster_state state;
    struct diag diag = {0};
    cluster_state(node->cluster, &state);
    history_watch(node, &state);
    if (state.members_index > 1 && state.members_index != *listed_index &&
        state.leader_id != 0) {
        *listed_index = state.members_index;
        if (seeds_save(node->env.vfs, &node->settings, &state, &diag) != STATUS_OK) {
            log_warning(&node->log, "node",
                        "[clustering] seeds should name today's members: %s", diag.message);
        }
    }
}

/* ---- what operators ask ---- */

/* A node that was founded alone is listed where it listened then, which others may not
 * reach. */
static enum status
check_reach(struct node *node, const struct member_change *change, struct diag *diag)
{
    struct cluster_state state;
    const char *host = change->member.host;
    cluster_state(node->cluster, &state);
    const struct member_state *self = cluster_find(&state, node->settings.instance_name);
    if (host[0] == '\0' || self == NULL) {
        return STATUS_OK;
    }
    TRY(settings_check_host(&node->settings, host, "address", diag));
    const char *own = self->member.host;
    if (change->kind != CHANGE_MOVE && !settings_is_loopback(host) &&
        (settings_is_loopback(own) || own[strspn(own, "0.:")] == '\0')) {
        diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                  "another machine cannot reach the primary at %s", own);
        diag_hint(diag, "First run `rusty-db-cluster move-node %s --address HOST:PORT`.",
                  self->member.name);
        return STATUS_CONFLICT;
    }
    return STATUS_OK;
}

static enum status
run_change(struct node *node, const struct member_change *change, struct change_outcome *result,
           struct diag *diag)
{
    TRY(check_reach(node, change, diag));
    TRY(cluster_change_members(node->cluster, change, result, diag));
    if (!result->needs_hand_over || change->dry_run) {
        return STATUS_OK;
    }
    switchover_away(node, change->reason);
    if (node_is_primary(node)) {
        diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                  "no voter is ready to take over from \"%s\"", change->member.name);
        diag_hint(diag, "First run `rusty-db-cluster switchover --from %s --to NODE`.",
                  change->member.name);
        return STATUS_CONFLICT;
    }
    return STATUS_OK;
}

enum status
operate_change(struct node *node, struct member_change change, const char *user,
               struct change_outcome *result_out, struct diag *diag)
{
    static const char *const verbs[] = {
        [CHANGE_ADD] = "add-node",    [CHANGE_REPLACE] = "replace",
        [CHANGE_REDEEM] = "join",     [CHANGE_REMOVE] = "remove-node",
        [CHANGE_PROMOTE] = "promote", [CHANGE_DEMOTE] = "demote",
        [CHANGE_MOVE] = "move-node"};
    char reason[DIAG_TEXT_MAX];
    snprintf(reason, sizeof(reason), "%s by %s", verbs[change.kind],
             user != NULL ? user : "token");
    change.reason = reason;
    *result_out = (struct change_outcome){0};
    enum status status = run_change(node, &change, result_out, diag);
    if (!change.dry_run && !result_out->needs_hand_over) {
        audit_write(node->audit,
                    &(struct audit_event){.action = verbs[change.kind],
                                          .status = status == STATUS_OK ? "ok" : diag->sqlstate,
                                          .user = user,
                                          .detail = change.member.name});
    }
    return status;
}
