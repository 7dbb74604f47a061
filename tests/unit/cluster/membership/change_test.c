/* change_test.c: which list a change leads to, and what is refused.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/membership/change.h"
#include "tests/lib/unit.h"

#include <stdio.h>

#define NOW_S 1000
#define PORT 7432

/* The voters a, b and c on hosts of their names. a is the primary and reaches all seats. */
struct fixture {
    struct members members;
    struct change_scene scene;
    struct change_outcome outcome;
    struct members_news news;
    struct members before; /* `news` borrows from it */
    struct diag diag;
};

static struct member_change
change_of(enum change_kind kind, const char *name)
{
    struct member_change change = {
        .kind = kind,
        .member = {.peer_port = PORT,
                   .invitation = {.key = "1", .digest = "d1", .expires_s = NOW_S + 1}}};
    snprintf(change.member.name, sizeof(change.member.name), "%s", name);
    snprintf(change.member.host, sizeof(change.member.host), "%s", name);
    return change;
}

static int
open_fixture(void **state)
{
    static struct fixture fixture;
    fixture = (struct fixture){.scene = {.primary_id = 1, .now_s = NOW_S}};
    for (uint8_t i = 0; i < 3; i++) {
        struct member member = {.id = i + 1U, .peer_port = PORT, .voter = true, .seat = i};
        member.name[0] = member.host[0] = (char)('a' + i);
        members_add(&fixture.members, &member);
    }
    for (unsigned i = 0; i < CLUSTER_MEMBERS_MAX; i++) {
        fixture.scene.reached[i] = fixture.scene.caught_up[i] = true;
    }
    *state = &fixture;
    return 0;
}

/* Rule 13 is checked for each change that is made. */
static void
make(struct fixture *f, struct member_change change, const char *news)
{
    f->before = f->members;
    assert_int_equal(change_plan(&change, &f->scene, &f->members, &f->outcome, NULL),
                     STATUS_OK);
    change_describe(&f->before, &f->members, &f->news);
    assert_string_equal(f->news.name, change.member.name);
    assert_string_equal(f->news.what, news);
    assert_in_range(f->news.voters_after, f->news.voters_before - 1, f->news.voters_before + 1);
}

static void
refuse(struct fixture *f, struct member_change change, const char *message, const char *hint)
{
    struct members members = f->members;
    f->diag = (struct diag){0};
    assert_int_not_equal(change_plan(&change, &f->scene, &members, &f->outcome, &f->diag),
                         STATUS_OK);
    if (strstr(f->diag.message, message) == NULL || strstr(f->diag.hint, hint) == NULL) {
        fail_msg("refused with \"%s\", hint \"%s\"", f->diag.message, f->diag.hint);
    }
}

static void
add__after_a_removal__takes_the_free_seat_without_a_vote(void **state)
{
    struct fixture *f = *state;
    make(f, change_of(CHANGE_REMOVE, "b"), "is removed");
    make(f, change_of(CHANGE_ADD, "d"), "is invited");
    const struct member *added = members_find_name(&f->members, "d");
    assert_int_equal(added->seat, 1);
    assert_true(member_is_vacant(added) && member_is_invited(added) && !added->voter);
    assert_int_equal(f->outcome.voter_count, 3);
    refuse(f, change_of(CHANGE_PROMOTE, "d"), "has not caught up", "promote d");
}

static void
add__senseless__is_refused(void **state)
{
    struct fixture *f = *state;
    struct member_change change = change_of(CHANGE_ADD, "d");
    refuse(f, change_of(CHANGE_ADD, "b"), "is a member already", "replace b");
    refuse(f, change_of(CHANGE_ADD, "d seat=1"), "no valid name", "letter");
    change.member.host[0] = 'b';
    refuse(f, change, "has this address", "replace b");
    refuse(f, change_of(CHANGE_REMOVE, "d"), "is not in the cluster", "add-node d");
}

static void
add__in_another_site__stays_a_learner_until_all_seats_are_taken(void **state)
{
    struct fixture *f = *state;
    for (char name[2] = "d"; f->members.count < CLUSTER_MEMBERS_MAX; name[0]++) {
        struct member_change change = change_of(CHANGE_ADD, name);
        snprintf(change.member.site, SITE_NAME_MAX, "dr");
        make(f, change, "is invited");
        assert_true(f->outcome.member.stays_learner);
    }
    refuse(f, change_of(CHANGE_ADD, "z"), "16 members at most", "remove-node");
}

static void
redeem__only_once_in_time_and_with_the_secret(void **state)
{
    struct fixture *f = *state;
    struct member_change guess = change_of(CHANGE_REDEEM, "d");
    guess.member.invitation.digest[1] = '2';
    make(f, change_of(CHANGE_ADD, "d"), "is invited");
    refuse(f, guess, "is not valid", "add-node");
    refuse(f, change_of(CHANGE_REDEEM, "a"), "is not valid", "add-node");
    refuse(f, change_of(CHANGE_REDEEM, "z"), "is not valid", "add-node");
    f->scene.now_s = NOW_S + 1;
    refuse(f, change_of(CHANGE_REDEEM, "d"), "has expired", "replace d");
    f->scene.now_s = NOW_S;
    struct invitation *token = &members_edit(&f->members, "d")->invitation;
    token->issued_s = NOW_S + 100;
    refuse(f, change_of(CHANGE_REDEEM, "d"), "has expired", "replace d");
    token = &members_edit(&f->members, "d")->invitation;
    token->issued_s = NOW_S - 100;
    struct invitation copy = *token;
    assert_false(change_void_token(&copy, NOW_S, 100));
    assert_true(change_void_token(&copy, NOW_S, 200)); /* the clock was set back by 100 s */
    make(f, change_of(CHANGE_REDEEM, "d"), "has redeemed its join token");
    refuse(f, change_of(CHANGE_REDEEM, "d"), "already", "replace d");
}

static void
voters__while_a_node_joins__do_not_change(void **state)
{
    struct fixture *f = *state;
    make(f, change_of(CHANGE_REPLACE, "c"), "is to be replaced");
    refuse(f, change_of(CHANGE_ADD, "d"), "is still joining", "remove-node c");
    refuse(f, change_of(CHANGE_DEMOTE, "b"), "is still joining", "remove-node c");
    make(f, change_of(CHANGE_REMOVE, "c"), "is removed");
    make(f, change_of(CHANGE_DEMOTE, "b"), "is a learner");
    refuse(f, change_of(CHANGE_DEMOTE, "a"), "would lose its quorum", "promote");
    f->scene.caught_up[1] = false;
    refuse(f, change_of(CHANGE_PROMOTE, "b"), "has not caught up", "promote b");
    f->scene.caught_up[1] = true;
    make(f, change_of(CHANGE_PROMOTE, "b"), "has caught up and is a voter");
}

static void
replace__of_an_invited_node_while_another_joins__is_refused(void **state)
{
    struct fixture *f = *state;
    struct member_change renew = change_of(CHANGE_REPLACE, "d");
    renew.member.invitation.key[0] = '2';
    make(f, change_of(CHANGE_ADD, "d"), "is invited");
    members_edit(&f->members, "d")->invitation.expires_s = NOW_S;
    f->scene.reached[3] = false;
    make(f, change_of(CHANGE_ADD, "e"), "is invited");
    refuse(f, renew, "is still joining", "remove-node e");
    make(f, change_of(CHANGE_REMOVE, "e"), "is removed");
    make(f, renew, "is to be replaced");
}

static void
change__that_would_lose_the_quorum__is_refused(void **state)
{
    struct fixture *f = *state;
    struct member_change move = change_of(CHANGE_MOVE, "b");
    move.member.peer_port++;
    f->scene.reached[2] = false;
    refuse(f, change_of(CHANGE_REMOVE, "b"), "1 of 2 voters", "remove-node c");
    refuse(f, change_of(CHANGE_REPLACE, "b"), "1 of 2 voters", "remove-node c");
    refuse(f, move, "1 of 3 voters", "remove-node c");
    make(f, change_of(CHANGE_REMOVE, "c"), "is removed");
    refuse(f, move, "1 of 2 voters", "demote b");
    make(f, change_of(CHANGE_DEMOTE, "b"), "is a learner");
    make(f, move, "has a new address");
}

static void
change__of_the_primary__asks_for_a_hand_over(void **state)
{
    struct fixture *f = *state;
    const enum change_kind kinds[] = {CHANGE_REMOVE, CHANGE_REPLACE, CHANGE_DEMOTE,
                                      CHANGE_MOVE};
    for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
        struct members members = f->members;
        struct member_change change = change_of(kinds[i], "a");
        change.member.peer_port++;
        assert_int_equal(change_plan(&change, &f->scene, &members, &f->outcome, NULL),
                         STATUS_OK);
        assert_true(f->outcome.needs_hand_over);
    }
}

int
main(void)
{
#define CASE(name) cmocka_unit_test_setup(name, open_fixture)
    const struct CMUnitTest tests[] = {
        CASE(add__after_a_removal__takes_the_free_seat_without_a_vote),
        CASE(add__senseless__is_refused),
        CASE(add__in_another_site__stays_a_learner_until_all_seats_are_taken),
        CASE(redeem__only_once_in_time_and_with_the_secret),
        CASE(voters__while_a_node_joins__do_not_change),
        CASE(replace__of_an_invited_node_while_another_joins__is_refused),
        CASE(change__that_would_lose_the_quorum__is_refused),
        CASE(change__of_the_primary__asks_for_a_hand_over),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
