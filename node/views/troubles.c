/* troubles.c: see troubles.h; and v$cluster_troubles. SPDX-License-Identifier: Apache-2.0 */
#include "node/views/troubles.h"
#include "node/views/members.h"
#include "node/views/views.h"

#include <stdlib.h>
#include <string.h>

/* Is it silent here only because of a cut? */
static bool
runs_behind_cut(const struct cluster_state *cluster, const struct member_state *member)
{
    for (unsigned i = 0; i < cluster->member_count; i++) {
        if (cluster->members[i].self) {
            return (member->cut_seats & member_seat_bit(&cluster->members[i].member)) != 0;
        }
    }
    return false;
}

unsigned
member_troubles(struct services *services, const struct cluster_state *cluster,
                unsigned member_no)
{
    const struct member_state *member = &cluster->members[member_no];
    int64_t now_ns = clock_monotonic_ns(services->env.clock);
    unsigned troubles = member->trouble;
    if (member_is_reached(member, now_ns)) {
        troubles |= member->expelled ? TROUBLE_LEFT_BEHIND : 0U;
        troubles |= member_behind_ns(cluster, member, now_ns) > LAGGING_NS ? TROUBLE_LAG : 0U;
    } else { /* what it told last may explain its silence, but a stop is over */
        troubles &= ~(unsigned)TROUBLE_STOPPING;
        troubles |= runs_behind_cut(cluster, member) ? 0U : TROUBLE_SILENT;
    }
    return troubles | (member->has_last_copy ? TROUBLE_LAST_COPY : 0U) |
           (member->dropped_commits ? TROUBLE_DROPPED : 0U) |
           (member->cut_seats != 0 ? TROUBLE_CUT : 0U) |
           (member->copy_address[0] != '\0' ? TROUBLE_COPY : 0U) |
           (member_clock_differs(cluster, member, now_ns) ? TROUBLE_CLOCK : 0U);
}

bool
troubles_next(struct services *services, const struct cluster_state *cluster,
              struct trouble_walk *walk)
{
    while ((walk->trouble = troubles_first(walk->left)) == 0) {
        walk->member_no += walk->member != NULL;
        if (walk->member_no >= cluster->member_count) {
            return false;
        }
        walk->member = &cluster->members[walk->member_no];
        walk->left = member_troubles(services, cluster, walk->member_no);
    }
    walk->left &= ~walk->trouble;
    return true;
}

/* ---- advice ---- */

static const char *
replace_all(const char *text, const char *mark, const char *filling, struct arena *arena)
{
    const char *filled = "";
    for (const char *at; (at = strstr(text, mark)) != NULL; text = at + strlen(mark)) {
        filled = arena_printf(arena, "%s%.*s%s", filled, (int)(at - text), text, filling);
    }
    return arena_printf(arena, "%s%s", filled, text);
}

static const char *
names_of_seats(const struct cluster_state *cluster, uint32_t seats, struct arena *arena)
{
    const char *names = "";
    for (unsigned i = 0; i < cluster->member_count; i++) {
        const struct member *member = &cluster->members[i].member;
        if ((seats & member_seat_bit(member)) != 0) {
            names = arena_printf(arena, "%s%s%s", names, names[0] == '\0' ? "" : " and ",
                                 member->name);
        }
    }
    return names;
}

/* Returns a member among `seats` that is heard here but hears nobody, or NULL. */
static const struct member *
unreached_caller(const struct cluster_state *cluster, uint32_t seats)
{
    for (unsigned i = 0; i < cluster->member_count; i++) {
        const struct member_state *state = &cluster->members[i];
        uint32_t bit = member_seat_bit(&state->member);
        if ((seats & bit) != 0 && state->heard_seats == bit) {
            return &state->member;
        }
    }
    return NULL;
}

const char *
member_advice(struct services *services, const struct cluster_state *cluster,
              unsigned member_no, unsigned troubles, struct arena *arena)
{
    const struct member_state *row = &cluster->members[member_no];
    unsigned trouble = troubles_first(troubles);
    const char *advice =
        trouble != 0 ? troubles_advice(trouble) : "wait until {} has caught up";
    if (trouble == TROUBLE_SILENT && member_is_invited(&row->member)) {
        advice =
            row->member.invitation.expires_s > clock_wall_us(services->env.clock) / 1000000
                ? "run `rusty-db-cluster join` on the machine of {}"
                : "the join token of {} has expired, so run `rusty-db-cluster replace {}` or "
                  "`remove-node {}`";
    } else if (trouble == TROUBLE_SILENT && (row->trouble & TROUBLE_DISK) != 0) {
        advice = "make room on the disk of {}, and start {} if it has ended";
    } else if (trouble == TROUBLE_LOG && (row->trouble & TROUBLE_DISK) != 0) {
        advice = troubles_advice(TROUBLE_DISK); /* the log waits for room */
    } else if (trouble == TROUBLE_BAD_PAGES && cluster->member_count == 1) {
        advice = "{} has bad pages, which v$scrub_status names, so restore a backup";
    }
    /* Without its original, a copy cannot be told from a member that has moved. */
    const struct member *caller = unreached_caller(cluster, row->cut_seats);
    if (trouble == TROUBLE_CUT && caller != NULL) {
        advice = arena_printf(
            arena,
            "%s; %s runs, but no member reaches it at %s:%u, so run `rusty-db-cluster "
            "move-node %s` if it has moved, or stop it if it is a copy",
            advice, caller->name, caller->host, caller->peer_port, caller->name);
    }
    const char *detail = trouble == TROUBLE_COPY
                             ? row->copy_address
                             : names_of_seats(cluster, row->cut_seats, arena);
    return replace_all(replace_all(advice, "{}", row->member.name, arena), "{detail}", detail,
                       arena);
}

/* ---- v$cluster_troubles ---- */

static enum status
troubles_rows(void *services, struct view_writer *out)
{
    struct cluster_state *cluster = arena_new(out->cx->arena, struct cluster_state);
    cluster_state(((struct services *)services)->cluster, cluster);
    for (struct trouble_walk walk = {0}; troubles_next(services, cluster, &walk);) {
        view_put_text(out, walk.member->member.name);
        view_put_text(out, troubles_name(walk.trouble));
        view_put_text(out, member_advice(services, cluster, walk.member_no, walk.trouble,
                                         out->cx->arena));
    }
    return STATUS_OK;
}

/* Each trouble of each member, and what to do about it. */
const struct view_definition cluster_troubles_view = {
    .columns = "node_name text, trouble text, advice text",
    .rows = troubles_rows,
};
