/* change.c: see change.h. SPDX-License-Identifier: Apache-2.0 */
#include "cluster/membership/change.h"
#include "base/clock.h"
#include "base/errors.h"

#include <stdio.h>

#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_."

/* `node "NAME" WHAT`, and the hint "BEFORE `rusty-db-cluster VERB NAME`." */
static enum status
refuse(struct diag *diag, const struct member *member, const char *what, const char *before,
       const char *verb)
{
    diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
              "node \"%s\" %s", member->name, what);
    diag_hint(diag, "%s `rusty-db-cluster %s %s`.", before, verb, member->name);
    return STATUS_CONFLICT;
}

static enum status
check_spelling(const char *what, const char *text, const char *characters, struct diag *diag)
{
    if (text[0] == '\0' || text[0] == '-' || text[0] == '.' ||
        text[strspn(text, characters)] != '\0') {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                  "\"%s\" is no valid %s", text, what);
        diag_hint(
            diag,
            "Begin with a letter or digit, and go on with those, \"-\", \"_\" and \".\".");
        return STATUS_INVALID;
    }
    return STATUS_OK;
}

/* ---- the kinds ---- */

static enum status
move(const struct members *members, struct member *member, const struct member *to,
     struct diag *diag)
{
    if (to->site[0] != '\0') {
        TRY(check_spelling("site", to->site, NAME_CHARACTERS, diag));
        memcpy(member->site, to->site, sizeof(member->site));
    }
    if (to->peer_port == 0 && member->peer_port != 0) {
        return STATUS_OK;
    }
    TRY(check_spelling("host", to->host, NAME_CHARACTERS ":", diag));
    for (unsigned i = 0; i < members->count; i++) {
        const struct member *other = &members->list[i];
        if (other != member && other->peer_port == to->peer_port &&
            strcmp(other->host, to->host) == 0) {
            return refuse(diag, other, "has this address", "Choose another address, or run",
                          "replace");
        }
    }
    memcpy(member->host, to->host, sizeof(member->host));
    member->peer_port = to->peer_port;
    return STATUS_OK;
}

static enum status
take_seat(struct members *members, const struct member *wanted,
          const struct change_scene *scene, struct diag *diag)
{
    const struct member *primary = members_find(members, scene->primary_id);
    struct member member = {.stays_learner = wanted->stays_learner};
    unsigned taken = 0;
    TRY(check_spelling("name", wanted->name, NAME_CHARACTERS, diag));
    if (members_find_name(members, wanted->name) != NULL) {
        return refuse(diag, wanted, "is a member already", "For a new join token, run",
                      "replace");
    }
    if (members->count == CLUSTER_MEMBERS_MAX) {
        diag_fail(diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                  "a cluster has %d members at most", CLUSTER_MEMBERS_MAX);
        diag_hint(diag, "Make room with `rusty-db-cluster remove-node`.");
        return STATUS_LIMIT;
    }
    for (unsigned i = 0; i < members->count; i++) {
        taken |= 1U << members->list[i].seat;
    }
    member.seat = (uint8_t)__builtin_ctz(~taken);
    memcpy(member.name, wanted->name, sizeof(member.name));
    memcpy(member.site, primary->site, sizeof(member.site));
    /* A vote in another site would make commits wait for the way there. */
    member.stays_learner |=
        wanted->site[0] != '\0' && strcmp(wanted->site, member_site(primary)) != 0;
    members_add(members, &member);
    return STATUS_OK;
}

bool
change_void_token(struct invitation *invitation, int64_t now_s, int64_t known_for_s)
{
    const int64_t skew_s = CLOCK_SKEW_MAX_US / 1000000;
    if (invitation->issued_s == 0 || invitation->expires_s <= now_s ||
        now_s >= invitation->issued_s + known_for_s - skew_s) {
        return false;
    }
    invitation->expires_s = 1;
    invitation->issued_s = 0;
    return true;
}

/* Who does not know the secret learns nothing, not even whether the name is a member's. */
static enum status
check_token(const struct member *member, const struct member *holder, int64_t now_s,
            struct diag *diag)
{
    if (member == NULL || member->invitation.key[0] == '\0' ||
        strcmp(member->invitation.digest, holder->invitation.digest) != 0) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_INSUFFICIENT_PRIVILEGE,
                  "the join token is not valid");
        diag_hint(
            diag,
            "`rusty-db-cluster add-node` and `replace` make one, and void the former one.");
        return STATUS_INVALID;
    }
    struct invitation invitation = member->invitation;
    if (invitation.expires_s <= now_s || change_void_token(&invitation, now_s, 0)) {
        return refuse(diag, member,
                      member_is_invited(member) ? "has a join token that has expired"
                                                : "has used its join token already",
                      "For a new one, run", "replace");
    }
    return STATUS_OK;
}

static enum status
edit(const struct member_change *change, const struct change_scene *scene,
     struct members *members, struct member *member, struct diag *diag)
{
    switch (change->kind) {
    case CHANGE_ADD:
    case CHANGE_REPLACE:
        member_vacate(member);
        member->invitation = change->member.invitation;
        return move(members, member, &change->member, diag);
    case CHANGE_MOVE:
        return move(members, member, &change->member, diag);
    case CHANGE_REDEEM:
        member->invitation.expires_s = member->invitation.issued_s = 0;
        return STATUS_OK;
    case CHANGE_PROMOTE:
        if (!member->voter && (member_is_vacant(member) || !scene->caught_up[member->seat])) {
            return refuse(diag, member,
                          scene->reached[member->seat] ? "has not caught up"
                                                       : "cannot be reached",
                          "When it is healthy and has no lag, run", "promote");
        }
        member->voter = true;
        member->stays_learner = false;
        return STATUS_OK;
    default:
        member->voter = false;
        member->stays_learner = true;
        return STATUS_OK;
    }
}

/* ---- what holds for all ---- */

/* A node on its way to a vote is a change in flight: the quorum is about to be another one. */
static enum status
check_none_joins(const struct members *members, const struct member *changed,
                 const struct change_scene *scene, struct diag *diag)
{
    for (unsigned i = 0; i < members->count; i++) {
        const struct member *other = &members->list[i];
        if (other != changed && !other->voter && !other->stays_learner &&
            (other->invitation.expires_s > scene->now_s || scene->reached[other->seat])) {
            return refuse(diag, other, "is still joining, and voters change one at a time",
                          "Wait until it votes, or first run",
                          member_is_invited(other) ? "remove-node" : "demote");
        }
    }
    return STATUS_OK;
}

/* `moved` has a new address, and will not be reached until it listens there. */
static enum status
check_quorum(const struct members *members, const struct member *moved,
             const struct change_scene *scene, struct diag *diag)
{
    unsigned voters = members_voter_count(members), reached = 0;
    const struct member *missing = NULL;
    for (unsigned i = 0; i < members->count; i++) {
        const struct member *member = &members->list[i];
        reached += member->voter && scene->reached[member->seat] && member != moved;
        missing = member->voter && !scene->reached[member->seat] ? member : missing;
    }
    if (reached * 2 > voters) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
              "the cluster would lose its quorum: %u of %u voters would be within reach",
              reached, voters);
    if (missing != NULL) {
        diag_hint(diag, "Start node %s, or first run `rusty-db-cluster remove-node %s`.",
                  missing->name, missing->name);
    } else if (moved != NULL) {
        diag_hint(diag, "First run `rusty-db-cluster demote %s`.", moved->name);
    }
    diag_hint(diag,
              "First give another node a vote with `rusty-db-cluster add-node` or `promote`.");
    return STATUS_CONFLICT;
}

enum status
change_plan(const struct member_change *change, const struct change_scene *scene,
            struct members *members, struct change_outcome *result_out, struct diag *diag)
{
    const struct member *wanted = &change->member;
    TRY(change->kind == CHANGE_ADD ? take_seat(members, wanted, scene, diag) : STATUS_OK);
    struct member *member = members_edit(members, wanted->name);
    TRY(change->kind == CHANGE_REDEEM ? check_token(member, wanted, scene->now_s, diag)
                                      : STATUS_OK);
    if (member == NULL) {
        diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                  "node \"%s\" is not in the cluster", wanted->name);
        diag_hint(diag,
                  "`rusty-db-cluster status` lists the nodes; `rusty-db-cluster add-node %s "
                  "--address HOST:PORT` adds one.",
                  wanted->name);
        return STATUS_NOT_FOUND;
    }
    const struct member before = *member;
    TRY(edit(change, scene, members, member, diag));
    bool leaves_address =
        member->voter && members_voter_count(members) > 1 &&
        (member->peer_port != before.peer_port || strcmp(member->host, before.host) != 0);
    bool invites = change->kind == CHANGE_ADD || change->kind == CHANGE_REPLACE;
    if (member->voter != before.voter || (invites && !member->stays_learner)) {
        TRY(check_none_joins(members, member, scene, diag));
    }
    TRY(check_quorum(members, leaves_address ? member : NULL, scene, diag));
    *result_out =
        (struct change_outcome){.member = *member,
                                .needs_hand_over = before.id == scene->primary_id &&
                                                   (!member->voter || leaves_address)};
    if (change->kind == CHANGE_REMOVE) {
        members_remove(members, member->id);
    }
    for (unsigned i = 0; i < members->count; i++) {
        result_out->voter_count += !members->list[i].stays_learner;
    }
    return STATUS_OK;
}

/* ---- in words ---- */

/* After a forced recovery, a directory also takes a new id when it undoes the commits that were
 * given up. The lists do not tell that from a new directory. */
static const char *
new_id_in_words(const struct member *after, const struct timeline *timeline)
{
    if (timeline->count != 0) {
        return member_is_vacant(after) ? "no longer has all that it had acknowledged"
                                       : "follows as a learner";
    }
    return member_is_vacant(after) ? "lost its data directory: the old one has no vote any more"
                                   : "has a new data directory and is a learner now";
}

/* NULL: nothing. */
static const char *
difference(const struct member *before, const struct member *after,
           const struct timeline *timeline)
{
    if (before == NULL || strcmp(before->invitation.key, after->invitation.key) != 0) {
        return before == NULL ? "is invited" : "is to be replaced";
    }
    if (before->id != after->id) {
        return new_id_in_words(after, timeline);
    }
    if (before->voter != after->voter || before->stays_learner != after->stays_learner) {
        return after->voter ? "has caught up and is a voter" : "is a learner";
    }
    if (member_is_invited(before) != member_is_invited(after)) {
        return "has redeemed its join token";
    }
    if (before->invitation.expires_s != after->invitation.expires_s) {
        return "has lost its join token, because a clock was wrong";
    }
    if (before->peer_port != after->peer_port || strcmp(before->host, after->host) != 0) {
        return "has a new address";
    }
    return strcmp(member_site(before), member_site(after)) != 0 ? "is in another site" : NULL;
}

void
change_describe(const struct members *before, const struct members *after,
                struct members_news *news)
{
    news->what = NULL;
    news->voters_before = members_voter_count(before);
    news->voters_after = members_voter_count(after);
    for (unsigned i = 0; i < after->count && news->what == NULL; i++) {
        news->name = after->list[i].name;
        news->what = difference(members_find_name(before, news->name), &after->list[i],
                                &after->timeline);
    }
    for (unsigned i = 0; i < before->count && news->what == NULL; i++) {
        news->name = before->list[i].name;
        news->what = members_find_name(after, news->name) == NULL ? "is removed" : NULL;
    }
}
