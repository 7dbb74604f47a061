/* sim_errand.c: see sim_errand.h. SPDX-License-Identifier: Apache-2.0 */
#include "tests/world/sim_errand.h"
#include "node/node_internal.h"
#include "node/operate/switchover.h"
#include "node/operate/upgrade.h"

#include <inttypes.h>
#include <stdio.h>

#define NEVER_S ((int64_t)1 << 40)

struct sim_errand
sim_errand_of_change(enum change_kind kind, unsigned number, uint64_t token)
{
    struct sim_errand errand = {.kind = SIM_CHANGE, .change.kind = kind};
    struct member *member = &errand.change.member;
    struct invitation *invitation = &member->invitation;
    snprintf(member->name, sizeof(member->name), "n%u", number + 1);
    snprintf(member->host, sizeof(member->host), "127.0.0.%u", number + 1);
    member->peer_port = SIM_PEER_PORT;
    snprintf(invitation->key, sizeof(invitation->key), "%" PRIx64, token);
    snprintf(invitation->digest, sizeof(invitation->digest), "%" PRIx64, token);
    invitation->expires_s = NEVER_S;
    return errand;
}

static enum status
switch_over(struct sim_errand *errand)
{
    struct switchover_request request = {.drain_seconds = 0.2};
    char report[200];
    snprintf(request.from, sizeof(request.from), "n%u", errand->member->number + 1);
    snprintf(request.to, sizeof(request.to), "%s", errand->change.member.name);
    return switchover_run(errand->node->switchover, &request, report, sizeof(report),
                          &errand->diag);
}

static enum status
upgrade(struct sim_errand *errand, struct waiter *waiter)
{
    struct upgrade_request request = {.version = errand->release->version,
                                      .accepts_downtime = errand->accepts_downtime,
                                      .caller_installs = true,
                                      .user = "operator",
                                      .waiter = waiter};
    TRY(upgrade_restart(errand->node->upgrade, &request, &errand->diag));
    errand->member->release = errand->release;
    return STATUS_OK;
}

static enum status
finalize(struct sim_errand *errand, struct waiter *waiter)
{
    struct upgrade_request request = {
        .version = release_running()->version, .user = "operator", .waiter = waiter};
    return upgrade_finalize(errand->node->upgrade, &request, &errand->diag);
}

static enum status
carry_out(struct sim_errand *errand, struct waiter *waiter)
{
    switch (errand->kind) {
    case SIM_CHANGE:
        return operate_change(errand->node->member_admin, errand->change, "operator",
                              &errand->outcome, &errand->diag);
    case SIM_SWITCHOVER:
        return switch_over(errand);
    case SIM_UPGRADE:
        return upgrade(errand, waiter);
    case SIM_FINALIZE:
        return finalize(errand, waiter);
    case SIM_PLAN:
        return recovery_plan(errand->node->recovery, errand->site, waiter, &errand->plan,
                             &errand->diag);
    default:
        return recovery_force(errand->node->recovery, &errand->plan, waiter, &errand->diag);
    }
}

static void
run(void *arg)
{
    struct sim_errand *errand = arg;
    struct waiter waiter;
    waiter_init(&waiter);
    enum status status = carry_out(errand, &waiter);
    waiter_deinit(&waiter);
    errand->status = status;
    errand->has_ended = true;
    errand->member->busy = false;
}

void
sim_errand_start(struct sim_errand *errand, struct sim_member *member)
{
    ASSERT(member->state == SIM_UP && !member->busy);
    errand->member = member;
    errand->node = member->node;
    errand->status = STATUS_OUTCOME_UNKNOWN;
    errand->diag = (struct diag){0};
    errand->has_ended = false;
    member->busy = true;
    sim_member_run(member, run, errand);
}

bool
sim_errand_is_over(const struct sim_errand *errand)
{
    return errand->has_ended || errand->member->node != errand->node;
}
