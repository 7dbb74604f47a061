/* outlook.c: v$cluster_status, with the sentence that --status begins with, and v$raft_status.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/operate/electorate.h"
#include "node/operate/operate.h"
#include "node/views/members.h"
#include "node/views/troubles.h"
#include "node/views/views.h"

#include <inttypes.h>

struct outlook {
    struct services *services;
    struct cluster_state state;
    unsigned troubles[CLUSTER_MEMBERS_MAX]; /* of member_troubles() */
    const struct member_state *primary;     /* or NULL, as the next two */
    const struct member_state *ailing;      /* the member that most needs an operator */
    const struct member_state *learner;     /* a healthy one of the primary's site */
    const char *standby_site;               /* one with a healthy member; or NULL */
    int voters, able_voters;
    int spare_voters; /* beyond a quorum; negative: missing */
    int tolerance;    /* how many voters may fail, so that a quorum and a primary remain */
    int64_t now_ns;   /* monotonic */
};

/* A voter whose rows are wrong still counts for the quorum. */
static bool
acknowledges(const struct member_state *row, const struct outlook *outlook)
{
    return row->member.voter && member_is_reached(row, outlook->now_ns) && !row->expelled &&
           !troubles_have(row->trouble, ACKNOWLEDGES_NOTHING) &&
           !(row->self && outlook->state.damaged);
}

static int
count_tolerance(const struct outlook *outlook)
{
    struct electorate electorate = {.voter_count = (unsigned)outlook->voters};
    for (unsigned i = 0; i < outlook->state.member_count; i++) {
        const struct member_state *row = &outlook->state.members[i];
        uint32_t bit = member_seat_bit(&row->member);
        if (acknowledges(row, outlook) && !troubles_have(row->trouble, MAY_FAIL)) {
            electorate.able |= bit;
            electorate.fit |= troubles_have(row->trouble, IS_UNSOUND | HAS_HUNG_DISK) ? 0 : bit;
            electorate.cut[row->member.seat] = row->cut_seats;
        }
    }
    return (int)electorate_tolerance(&electorate);
}

static void
look(struct services *services, struct outlook *out)
{
    *out = (struct outlook){.services = services,
                            .now_ns = clock_monotonic_ns(services->env.clock)};
    cluster_state(services->cluster, &out->state);
    for (unsigned i = 0; i < out->state.member_count; i++) {
        out->primary = out->state.members[i].leader ? &out->state.members[i] : out->primary;
    }
    for (unsigned i = 0; i < out->state.member_count; i++) {
        const struct member_state *row = &out->state.members[i];
        const struct member *member = &row->member;
        enum health health = member_health_of(services, &out->state, i);
        out->troubles[i] = member_troubles(services, &out->state, i);
        out->voters += member->voter;
        out->able_voters += acknowledges(row, out);
        if (health != HEALTH_HEALTHY || row->cut_seats != 0 ||
            (!member->voter && !member->stays_learner)) {
            out->ailing = out->ailing == NULL || (member->voter && !out->ailing->member.voter)
                              ? row
                              : out->ailing;
        } else if (out->primary != NULL &&
                   strcmp(member_site(member), member_site(&out->primary->member)) != 0) {
            out->standby_site = member_site(member);
        } else if (!member->voter) {
            out->learner = row;
        }
    }
    out->spare_voters = out->able_voters - (out->voters / 2 + 1);
    out->tolerance = count_tolerance(out);
}

/* Returns the first member that has one of `troubles`, or NULL. */
static const struct member_state *
member_with(const struct outlook *outlook, unsigned troubles)
{
    for (unsigned i = 0; i < outlook->state.member_count; i++) {
        if ((outlook->troubles[i] & troubles) != 0) {
            return &outlook->state.members[i];
        }
    }
    return NULL;
}

/* Returns the next step for the first of `troubles` that the member has. */
static const char *
advice(const struct outlook *outlook, const struct member_state *row, unsigned troubles,
       struct arena *arena)
{
    unsigned i = (unsigned)(row - outlook->state.members);
    return member_advice(outlook->services, &outlook->state, i, outlook->troubles[i] & troubles,
                         arena);
}

static const char *
remedy(const struct outlook *outlook, struct arena *arena)
{
    return advice(outlook, outlook->ailing, troubles_hampering(~0U) | TROUBLE_CUT, arena);
}

static const char *
next_step(const struct outlook *outlook, struct arena *arena)
{
    unsigned all = 0;
    for (unsigned i = 0; i < outlook->state.member_count; i++) {
        all |= outlook->troubles[i];
    }
    unsigned first = troubles_first(all);
    /* A cut explains why a member lags, and the last copy must be saved before any repair. */
    if (outlook->ailing != NULL && first != TROUBLE_LAST_COPY && first != TROUBLE_CUT) {
        return remedy(outlook, arena);
    }
    if (first != 0) {
        return advice(outlook, member_with(outlook, first), first, arena);
    }
    if (outlook->voters >= 3) {
        return "nothing needs to be done";
    }
    return outlook->learner != NULL
               ? arena_printf(arena, "three voters would, so run `rusty-db-cluster promote %s`",
                              outlook->learner->member.name)
               : "three voters would, so run `rusty-db-cluster add-node`";
}

/* NULL: none. */
static const char *
absent_voters(const struct outlook *outlook, struct arena *arena)
{
    const char *names = NULL;
    for (unsigned i = 0; i < outlook->state.member_count; i++) {
        const struct member_state *row = &outlook->state.members[i];
        if (row->member.voter && !member_is_reached(row, outlook->now_ns)) {
            names = names == NULL ? row->member.name
                                  : arena_printf(arena, "%s, %s", names, row->member.name);
        }
    }
    return names;
}

/* An absent voter may have the only copy of the lost entries, so nothing here gives it up. */
static const char *
waiting_for_lost_log(const struct outlook *outlook, struct arena *arena)
{
    const char *names = absent_voters(outlook, arena);
    return arena_printf(
        arena,
        "The disk of %s has lost the end of the log, and the cluster takes no writes until a "
        "node that has those entries is elected; %s.",
        member_with(outlook, TROUBLE_SHORT_LOG)->member.name,
        names != NULL ? arena_printf(arena, "start or reconnect %s", names)
                      : "if that lasts, run `rusty-db-cluster recover`");
}

static const char *
without_quorum(const struct outlook *outlook, struct arena *arena)
{
    const char *names = absent_voters(outlook, arena);
    return arena_printf(
        arena,
        "The cluster has no quorum that this node can reach, and takes no writes "
        "here; start or reconnect %d of %s, or run "
        "`rusty-db-cluster recover` or `promote-site` if they are lost.",
        -outlook->spare_voters, names != NULL ? names : "the voters");
}

static const char *
summary(const struct outlook *outlook, struct arena *arena)
{
    if (outlook->primary == NULL && member_with(outlook, TROUBLE_SHORT_LOG) != NULL) {
        return waiting_for_lost_log(outlook, arena);
    }
    if (outlook->voters == 1 && outlook->ailing != NULL && outlook->ailing->member.voter &&
        (outlook->ailing->trouble & TROUBLE_FILES) != 0) { /* no voter is missing */
        return arena_printf(arena, "The cluster takes no writes; %s.", remedy(outlook, arena));
    }
    const struct member_state *cut = member_with(outlook, TROUBLE_CUT);
    if (cut != NULL && (outlook->primary == NULL || outlook->spare_voters < 0)) {
        /* The others may serve, so this node must not advise a forced recovery. */
        return arena_printf(arena, "This node has no primary with a quorum within reach; %s.",
                            advice(outlook, cut, TROUBLE_CUT, arena));
    }
    if (outlook->spare_voters < 0) {
        return without_quorum(outlook, arena);
    }
    if (outlook->primary == NULL) {
        return "The cluster is electing a primary; wait a moment.";
    }
    return arena_printf(
        arena, "The cluster %s%s; %s.",
        outlook->tolerance == 0
            ? "does not survive the loss of a voter"
            : arena_printf(arena, "survives the loss of any %d of its %d voters",
                           outlook->tolerance, outlook->voters),
        outlook->standby_site == NULL
            ? ""
            : arena_printf(arena, ", and site %s can take over", outlook->standby_site),
        next_step(outlook, arena));
}

const char *
outlook_summary(struct services *services, struct arena *arena)
{
    struct outlook outlook;
    look(services, &outlook);
    return summary(&outlook, arena);
}

static enum status
cluster_status_rows(void *arg, struct view_writer *out)
{
    struct services *services = arg;
    struct outlook outlook;
    look(services, &outlook);
    view_put_text(out, services->settings.clustering_cluster_name);
    view_put_text(out, health_name(outlook.primary == NULL || outlook.spare_voters < 0
                                       ? HEALTH_UNHEALTHY
                                   : outlook.ailing != NULL ? HEALTH_DEGRADED
                                                            : HEALTH_HEALTHY));
    view_put_text(out, outlook.primary == NULL ? NULL : outlook.primary->member.name);
    view_put_count(out, outlook.state.member_count);
    view_put_int(out, outlook.voters);
    view_put_int(out, outlook.able_voters);
    view_put_int(out, outlook.tolerance);
    view_put_text(out, summary(&outlook, out->cx->arena));
    return STATUS_OK;
}

/* Whether the cluster survives a failure, and what to do next. */
const struct view_definition cluster_status_view = {
    .columns = "cluster_name text, status text, primary_name text, nodes int8, voters int8, "
               "available_voters int8, failure_tolerance int8, summary text",
    .rows = cluster_status_rows,
};

static enum status
raft_status_rows(void *arg, struct view_writer *out)
{
    struct services *services = arg;
    struct outlook outlook;
    look(services, &outlook);
    const struct cluster_state *state = &outlook.state;
    const struct member_state *self = cluster_find(state, services->settings.instance_name);
    const uint64_t numbers[] = {state->timeline,      state->term,          state->first_index,
                                state->last_index,    state->durable_index, state->commit_index,
                                state->applied_index, state->members_index};
    view_put_text(out, services->settings.instance_name);
    view_put_text(out, self == NULL || !self->member.voter ? "learner"
                       : self->leader                      ? "leader"
                                                           : "follower");
    view_put_text(out, outlook.primary == NULL ? NULL : outlook.primary->member.name);
    for (size_t i = 0; i < ARRAY_SIZE(numbers); i++) {
        view_put_count(out, numbers[i]);
    }
    return STATUS_OK;
}

/* This node's state in the consensus. */
const struct view_definition raft_status_view = {
    .columns = "node_name text, state text, leader_name text, timeline int8, term int8, "
               "first_index int8, last_index int8, durable_index int8, commit_index int8, "
               "applied_index int8, membership_index int8",
    .rows = raft_status_rows,
};
