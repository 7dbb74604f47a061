/* members.c: the node's side of changes of members. SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/client/frontend.h"
#include "node/config/seeds.h"
#include "node/config/sites.h"
#include "node/operate/carried.h"
#include "node/operate/operate.h"
#include "node/operate/switchover.h"
#include "node/services/services.h"

#include <stdio.h>

struct member_admin {
    struct services *services;
    struct frontend *frontend;
    struct history *history;
    struct switchover *switchover;
    uint64_t listed_index; /* the watch task's: the list of members that the seeds name */
    struct carried carried;
};

struct member_admin *
member_admin_new(struct services *services, struct frontend *frontend, struct history *history,
                 struct switchover *switchover)
{
    struct member_admin *member_admin = arena_new(&services->arena, struct member_admin);
    member_admin->services = services;
    member_admin->frontend = frontend;
    member_admin->history = history;
    member_admin->switchover = switchover;
    return member_admin;
}

/* ---- what the cluster tells ---- */

static void
changed(void *arg, const struct members_news *news)
{
    struct member_admin *member_admin = arg;
    char cost[64];
    snprintf(cost, sizeof(cost), "voters: %u instead of %u", news->voters_after,
             news->voters_before);
    history_note(member_admin->history,
                 &(struct history_event){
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
    struct member_admin *member_admin = arg;
    frontend_set_rank(member_admin->frontend, seat);
}

/* Sessions would wait for commits that they saw on the lost primary. */
static void
forked(void *arg)
{
    struct member_admin *member_admin = arg;
    log_waits_forget_seen(member_admin->services->log_waits);
}

static void
removed(void *arg)
{
    struct member_admin *member_admin = arg;
    log_warning(&member_admin->services->log, "node",
                "this node was removed from its cluster or replaced, and stops; its data "
                "directory may be deleted");
    lifecycle_request_stop(member_admin->services->lifecycle);
}

static void
must_rewind(void *arg)
{
    struct member_admin *member_admin = arg;
    lifecycle_request_renewal(member_admin->services->lifecycle,
                              "it holds commits that a forced recovery gave up");
}

const struct member_ops member_admin_ops = {.changed = changed,
                                            .seated = seated,
                                            .forked = forked,
                                            .removed = removed,
                                            .must_rewind = must_rewind};

void
member_admin_stop(struct member_admin *member_admin)
{
    struct cluster_state state;
    cluster_state(member_admin->services->cluster, &state);
    carried_watch(&member_admin->carried, member_admin->services, member_admin->frontend,
                  member_admin->history, &state);
}

void
member_admin_watch(struct member_admin *member_admin)
{
    struct services *services = member_admin->services;
    struct cluster_state state;
    struct diag diag = {0};
    cluster_state(services->cluster, &state);
    carried_watch(&member_admin->carried, services, member_admin->frontend,
                  member_admin->history, &state);
    history_watch(member_admin->history, &state);
    if (state.members_index == member_admin->listed_index || state.leader_id == 0) {
        return;
    }
    member_admin->listed_index = state.members_index;
    if (state.members_index > 1 &&
        seeds_save(services->env.vfs, &services->settings, &state, &diag) != STATUS_OK) {
        log_warning(&services->log, "node",
                    "[clustering] seeds should name today's members: %s", diag.message);
    }
    diag_clear(&diag);
    if (sites_save(services->env.vfs, &services->settings, &state, &diag) != STATUS_OK) {
        log_warning(&services->log, "node", "a restore here would not keep the sites: %s",
                    diag.message);
    }
}

/* ---- what operators ask ---- */

/* A node that was founded alone is listed where it listened then, which others may not
 * reach. */
static enum status
check_reach(struct member_admin *member_admin, const struct member_change *change,
            struct diag *diag)
{
    struct cluster_state state;
    const char *host = change->member.host;
    cluster_state(member_admin->services->cluster, &state);
    const struct member_state *self =
        cluster_find(&state, member_admin->services->settings.instance_name);
    if (host[0] == '\0' || self == NULL) {
        return STATUS_OK;
    }
    TRY(settings_check_host(&member_admin->services->settings, host, "address", diag));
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
run_change(struct member_admin *member_admin, const struct member_change *change,
           struct change_outcome *result, struct diag *diag)
{
    TRY(check_reach(member_admin, change, diag));
    TRY(cluster_change_members(member_admin->services->cluster, change, result, diag));
    if (!result->needs_hand_over || change->dry_run) {
        return STATUS_OK;
    }
    switchover_away(member_admin->switchover, change->reason);
    if (role_is_primary(member_admin->services->role)) {
        diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                  "no voter is ready to take over from \"%s\"", change->member.name);
        diag_hint(diag, "First run `rusty-db-cluster switchover --from %s --to NODE`.",
                  change->member.name);
        return STATUS_CONFLICT;
    }
    return STATUS_OK;
}

enum status
operate_change(struct member_admin *member_admin, struct member_change change, const char *user,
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
    enum status status = run_change(member_admin, &change, result_out, diag);
    if (!change.dry_run && !result_out->needs_hand_over) {
        audit_write(member_admin->services->audit,
                    &(struct audit_event){.action = verbs[change.kind],
                                          .status = status == STATUS_OK ? "ok" : diag->sqlstate,
                                          .user = user,
                                          .detail = change.member.name});
    }
    return status;
}
