/* upgrade.c: see upgrade.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/operate/upgrade.h"
#include "base/errors.h"
#include "base/release.h"
#include "base/thread.h"
#include "node/operate/history.h"
#include "node/operate/installed.h"
#include "node/rpc/peer_calls.h"
#include "node/services/services.h"
#include "storage/page/pages_versions.h"

#include <stdio.h>

#define LAG_SECONDS_MAX 5

#define refuse(diag, ...)                                                                      \
    diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE, __VA_ARGS__)

struct upgrade {
    struct services *services;
    struct history *history;
    atomic_bool is_busy;  /* a step of an upgrade is under way here */
    int64_t drain_end_ns; /* set before the restart is requested */
};

struct upgrade *
upgrade_new(struct services *services, struct history *history)
{
    struct upgrade *upgrade = arena_new(&services->arena, struct upgrade);
    upgrade->services = services;
    upgrade->history = history;
    return upgrade;
}

/* ---- asking the members ---- */

/* What the members say of themselves now, in the order of `state.members`. Heartbeats would be
 * too old to keep two steps apart. */
struct roll_call {
    struct cluster_state state;
    struct roll_answer {
        uint32_t version, cluster_version; /* 0: no answer */
        bool is_busy, keeps_up;
    } of[CLUSTER_MEMBERS_MAX];
};

void
upgrade_answer_roll_call(struct upgrade *upgrade, struct peer_caller caller, struct slice body)
{
    UNUSED(body);
    struct cluster_state state;
    struct buf reply = BUF_EMPTY;
    cluster_state(upgrade->services->cluster, &state);
    const struct member_state *self =
        cluster_find(&state, upgrade->services->settings.instance_name);
    bool keeps_up =
        self != NULL && state.leader_id != 0 &&
        log_waits_has_caught_up(upgrade->services->log_waits) &&
        !troubles_have(self->trouble, FALLS_BEHIND) &&
        member_behind_ns(&state, self, clock_monotonic_ns(upgrade->services->env.clock)) <
            LAG_SECONDS_MAX * INT64_C(1000000000);
    buf_u32(&reply, release_running()->version);
    buf_u32(&reply, pages_versions(store_pages(upgrade->services->store)).cluster);
    buf_u8(&reply, atomic_load(&upgrade->is_busy));
    buf_u8(&reply, keeps_up);
    peer_reply(upgrade->services, caller, buf_slice(&reply));
    buf_deinit(&reply);
}

static enum status
refuse_second_step(const char *name, struct diag *diag)
{
    refuse(diag, "node \"%s\" is in a step of an upgrade", name);
    diag_hint(diag, "Repeat the command when `rusty-db-cluster status` shows it healthy.");
    return STATUS_CONFLICT;
}

/* Refused if another member is busy. */
static enum status
call_roll(struct upgrade *upgrade, struct waiter *waiter, struct roll_call *roll_out,
          struct diag *diag)
{
    struct peer_call call = {.kind = PEER_CALL_ROLL_CALL, .waiter = waiter};
    struct peer_replies replies;
    const char *busy = NULL;
    *roll_out = (struct roll_call){0};
    cluster_state(upgrade->services->cluster, &roll_out->state);
    TRY(peer_call_all(upgrade->services, &roll_out->state, &call, &replies, diag));
    for (unsigned i = 0; i < roll_out->state.member_count; i++) {
        const struct member_state *member = &roll_out->state.members[i];
        struct roll_answer *answer = &roll_out->of[i];
        struct reader reader = reader_make(buf_slice(&replies.of[i].bytes));
        answer->version = read_u32(&reader);
        answer->cluster_version = read_u32(&reader);
        answer->is_busy = read_u8(&reader) != 0;
        answer->keeps_up = read_u8(&reader) != 0;
        busy = answer->is_busy && !member->self ? member->member.name : busy;
    }
    peer_replies_deinit(&replies);
    return busy == NULL ? STATUS_OK : refuse_second_step(busy, diag);
}

/* Runs `step` while this node is marked busy, unless it is a dry run, and audits it. */
static enum status
run_step(struct upgrade *upgrade, const char *action, const struct upgrade_request *request,
         enum status (*step)(struct upgrade *, const struct upgrade_request *, struct diag *),
         struct diag *diag)
{
    if (request->dry_run ? atomic_load(&upgrade->is_busy)
                         : atomic_exchange(&upgrade->is_busy, true)) {
        return refuse_second_step(upgrade->services->settings.instance_name, diag);
    }
    enum status status = step(upgrade, request, diag);
    if (!request->dry_run) {
        atomic_store(&upgrade->is_busy,
                     lifecycle_has_reason(upgrade->services->lifecycle, NODE_RESTARTS));
        audit_write(upgrade->services->audit,
                    &(struct audit_event){.action = action,
                                          .status = status == STATUS_OK ? "ok" : diag->sqlstate,
                                          .user = request->user,
                                          .detail = release_text(request->version).text});
    }
    return status;
}

/* ---- a restart ---- */

/* At most two versions run together: the cluster's, and the one that it is going to. */
static enum status
check_path(const struct roll_call *roll, uint32_t target, struct diag *diag)
{
    uint32_t cluster = RELEASE_FIRST;
    for (unsigned i = 0; i < roll->state.member_count; i++) {
        cluster = MAX(cluster, roll->of[i].cluster_version);
    }
    if (target < cluster) {
        refuse(diag, "the cluster version is %s, so no node can go back to %s",
               release_text(cluster).text, release_text(target).text);
        diag_hint(diag, "After finalize, only a backup from before it leads back.");
        return STATUS_CONFLICT;
    }
    for (unsigned i = 0; i < roll->state.member_count && target != cluster; i++) {
        uint32_t version = roll->of[i].version;
        if (version != 0 && version != cluster && version != target) {
            refuse(diag, "the upgrade to %s, which node \"%s\" runs, is not finalized",
                   release_text(version).text, roll->state.members[i].member.name);
            diag_hint(diag,
                      "First run `rusty-db-cluster upgrade --rollback`, or `rusty-db-cluster "
                      "upgrade --to %s` and `rusty-db-cluster finalize`.",
                      release_text(version).text);
            return STATUS_CONFLICT;
        }
    }
    return STATUS_OK;
}

/* The voters that remain must be a majority without those that lag. */
static enum status
check_margin(struct upgrade *upgrade, const struct roll_call *roll, struct diag *diag)
{
    unsigned voter_count = 0, ready_count = 0, wanting = CLUSTER_MEMBERS_MAX;
    for (unsigned i = 0; i < roll->state.member_count; i++) {
        const struct member_state *member = &roll->state.members[i];
        voter_count += member->member.voter;
        if (member->member.voter && !member->self) {
            ready_count += roll->of[i].keeps_up;
            wanting = roll->of[i].keeps_up ? wanting : i;
        }
    }
    if (ready_count > voter_count / 2) {
        return STATUS_OK;
    }
    refuse(diag, "without node \"%s\" only %u of %u voters are ready, which is no majority",
           upgrade->services->settings.instance_name, ready_count, voter_count);
    if (wanting == CLUSTER_MEMBERS_MAX) {
        diag_hint(diag, "Add voters until there are three, or pass --accept-downtime.");
        return STATUS_CONFLICT;
    }
    diag_detail(diag, "Node \"%s\" %s.", roll->state.members[wanting].member.name,
                roll->of[wanting].version == 0 ? "does not answer" : "lags or has no primary");
    diag_hint(diag, "Repeat the command when `rusty-db-cluster status` shows it healthy, or "
                    "pass --accept-downtime.");
    return STATUS_CONFLICT;
}

static enum status
check_own_files(struct upgrade *upgrade, uint32_t target, struct diag *diag)
{
    const char *name = upgrade->services->settings.instance_name;
    struct pages_versions versions = pages_versions(store_pages(upgrade->services->store));
    if (target < versions.reader) {
        refuse(diag, "node \"%s\" has pages of format %u, which need RustyDB %s", name,
               versions.page_format, release_text(versions.reader).text);
        diag_hint(diag, "Stop it, move its data directory away, and start RustyDB %s there.",
                  release_text(target).text);
        return STATUS_CONFLICT;
    }
    uint64_t lacking_bytes = disk_lacks_for_restart(upgrade->services->disk);
    if (lacking_bytes > 0) {
        diag_fail(diag, STATUS_LIMIT, SQLSTATE_DISK_FULL,
                  "the disk of node \"%s\" has too little room for a restart", name);
        diag_hint(diag, "Free %llu MiB there.", (unsigned long long)(lacking_bytes >> 20) + 1);
        return STATUS_LIMIT;
    }
    return STATUS_OK;
}

static enum status
restart(struct upgrade *upgrade, const struct upgrade_request *request, struct diag *diag)
{
    struct roll_call roll;
    TRY(call_roll(upgrade, request->waiter, &roll, diag));
    TRY(check_path(&roll, request->version, diag));
    TRY(check_own_files(upgrade, request->version, diag));
    if (!request->caller_installs) {
        TRY(installed_check(&upgrade->services->settings, request->version,
                            pages_versions(store_pages(upgrade->services->store)).cluster,
                            diag));
    }
    if (!request->accepts_downtime) {
        TRY(check_margin(upgrade, &roll, diag));
    }
    if (request->dry_run) {
        return STATUS_OK;
    }
    if (!request->caller_installs) {
        TRY(installed_choose(&upgrade->services->settings, request->version, diag));
    }
    log_info(&upgrade->services->log, "node", "restarts as RustyDB %s, asked by %s",
             release_text(request->version).text, request->user);
    upgrade->drain_end_ns = clock_monotonic_ns(upgrade->services->env.clock) +
                            (int64_t)(request->drain_seconds * 1e9);
    lifecycle_request_restart(upgrade->services->lifecycle);
    return STATUS_OK;
}

int64_t
upgrade_drain_end_ns(const struct upgrade *upgrade)
{
    return upgrade->drain_end_ns;
}

enum status
upgrade_restart(struct upgrade *upgrade, const struct upgrade_request *request,
                struct diag *diag)
{
    return run_step(upgrade, "upgrade", request, restart, diag);
}

/* ---- the cluster version ---- */

static enum status
raise_cluster_version(struct upgrade *upgrade, uint32_t version, const char *reason,
                      struct waiter *waiter, struct diag *diag)
{
    uint32_t before = pages_versions(store_pages(upgrade->services->store)).cluster;
    char what[64], cost[64];
    if (version <= before) {
        return STATUS_OK;
    }
    struct buf payload = BUF_EMPTY;
    upgrade_entry_encode(&payload, version);
    enum status status = log_waits_propose(upgrade->services->log_waits, ENTRY_UPGRADE,
                                           buf_slice(&payload), waiter, diag);
    buf_deinit(&payload);
    TRY(status);
    snprintf(what, sizeof(what), "has cluster version %s", release_text(version).text);
    snprintf(cost, sizeof(cost), "no rollback to %s", release_text(before).text);
    history_note(upgrade->history, &(struct history_event){.kind = "version",
                                                           .subject = "(cluster)",
                                                           .position = version,
                                                           .what = what,
                                                           .reason = reason,
                                                           .cost = cost});
    log_info(&upgrade->services->log, "cluster", "the cluster %s: %s", what, reason);
    return STATUS_OK;
}

/* Learners count, too: a member that stayed behind could never follow the log again. */
static enum status
check_all_run(const struct roll_call *roll, uint32_t version, struct diag *diag)
{
    for (unsigned i = 0; i < roll->state.member_count; i++) {
        const struct member *member = &roll->state.members[i].member;
        uint32_t own = roll->of[i].version;
        if (own == version || member_is_invited(member)) {
            continue;
        }
        if (own == 0) {
            refuse(diag, "node \"%s\" does not answer, so its version is not known",
                   member->name);
            diag_hint(diag, "Start it, or run `rusty-db-cluster remove-node %s`.",
                      member->name);
        } else {
            refuse(diag, "node \"%s\" runs %s, and the primary %s", member->name,
                   release_text(own).text, release_text(version).text);
            diag_hint(diag, "First run `rusty-db-cluster upgrade --to %s`.",
                      release_text(MAX(own, version)).text);
        }
        return STATUS_CONFLICT;
    }
    return STATUS_OK;
}

static enum status
finalize(struct upgrade *upgrade, const struct upgrade_request *request, struct diag *diag)
{
    struct roll_call roll;
    char reason[DIAG_TEXT_MAX];
    if (!role_is_primary(upgrade->services->role)) {
        refuse(diag, "node \"%s\" is not the primary",
               upgrade->services->settings.instance_name);
        diag_hint(diag, "`rusty-db-cluster finalize` finds the primary.");
        return STATUS_CONFLICT;
    }
    TRY(call_roll(upgrade, request->waiter, &roll, diag));
    TRY(check_all_run(&roll, request->version, diag));
    snprintf(reason, sizeof(reason), "finalize by %s", request->user);
    if (request->dry_run) {
        return STATUS_OK;
    }
    TRY(raise_cluster_version(upgrade, request->version, reason, request->waiter, diag));
    /* If this fails, the first writer of a new catalog table makes it. */
    STATUS_IGNORED(
        sql_engine_bootstrap(upgrade->services->engine, request->waiter, &(struct diag){0}));
    return STATUS_OK;
}

enum status
upgrade_finalize(struct upgrade *upgrade, const struct upgrade_request *request,
                 struct diag *diag)
{
    return run_step(upgrade, "finalize", request, finalize, diag);
}

enum status
upgrade_found(struct upgrade *upgrade, struct waiter *waiter, struct diag *diag)
{
    struct cluster_state state;
    uint32_t oldest = release_running()->version;
    cluster_state(upgrade->services->cluster, &state);
    for (unsigned i = 0; i < state.member_count; i++) {
        oldest = MIN(oldest, release_parse(state.members[i].version));
    }
    return raise_cluster_version(upgrade, oldest, "founding", waiter, diag);
}
