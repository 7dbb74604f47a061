/* sim_errand.h: an operator's command, run inside one simulated member as REST would run it.
 *
 * Promises: the member is busy, and so is not stopped, until the errand is over. An errand
 *           whose member loses its power is over with STATUS_OUTCOME_UNKNOWN.
 * Owns:     nothing; the caller keeps the errand alive until it is over.
 * Thread:   any of the world. No call blocks.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/operate/operate.h"
#include "tests/world/sim_member.h"

enum sim_errand_kind {
    SIM_CHANGE,     /* `change` in, `outcome` out */
    SIM_SWITCHOVER, /* to the node that `change` names */
    SIM_UPGRADE,    /* a restart as `release`; `accepts_downtime` in */
    SIM_FINALIZE,
    SIM_PLAN,  /* `site` in, `plan` out */
    SIM_FORCE, /* `plan` in */
};

struct sim_errand {
    enum sim_errand_kind kind;
    struct member_change change;
    struct change_outcome outcome;
    const struct release *release;
    bool accepts_downtime;
    const char *site;
    struct recovery_plan plan;
    enum status status;
    struct diag diag;

    /* private */
    struct sim_member *member;
    struct node *node;
    bool has_ended;
};

/* A change of the node on machine `number`, at its first address. CHANGE_ADD, CHANGE_REPLACE
 * and CHANGE_REDEEM carry an invitation that follows from `token` and never expires. */
struct sim_errand sim_errand_of_change(enum change_kind kind, unsigned number, uint64_t token);
/* The member is up and not busy. */
void sim_errand_start(struct sim_errand *errand, struct sim_member *member);
bool sim_errand_is_over(const struct sim_errand *errand);
