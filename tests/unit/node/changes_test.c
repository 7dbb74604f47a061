/* changes_test.c: changes of members at their worst moments (rule 13), with whole nodes.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/integrity/integrity_internal.h"
#include "node/node_internal.h"
#include "tests/unit/node/operated.h"

/* libraft keeps a follower's progress by its place in the list, and must not take the old
 * directory's for that of the new one. */
static void
new_directory__under_the_same_primary__gets_the_log(void **state)
{
    UNUSED(state);
    struct operated *cluster = operated_found(3);
    struct sim_member *emptied = &cluster->members[2];
    operated_sql(cluster, 2, "INSERT INTO t VALUES (1)");
    sim_member_power_off(emptied);
    sim_member_lose_disk(emptied);
    sim_member_start(emptied);
    OPERATED_WAIT(cluster, operated_lists(cluster, 0, 2, true));
    assert_int_equal(operated_sql(cluster, 2, "SELECT count(*) FROM t"), 1);
}

/* A primary that is cut off logs the removal of n3. The others never hear of it, and n3 becomes
 * their primary: the old primary must take the log from it. */
static void
removal__never_agreed__does_not_shut_the_new_primary_out(void **state)
{
    UNUSED(state);
    struct operated *cluster = operated_found(3);
    struct sim_errand removal = sim_errand_of_change(CHANGE_REMOVE, 2, 0);
    operated_cut(cluster, 0, true);
    assert_int_equal(operated_errand(cluster, 0, &removal), STATUS_OUTCOME_UNKNOWN);
    assert_true(sim_member_has_open_change(&cluster->members[0]));
    operated_make_primary(cluster, 2);
    operated_cut(cluster, 0, false);
    OPERATED_WAIT(cluster, !sim_member_has_open_change(&cluster->members[0]));
    operated_sql(cluster, 0, "INSERT INTO t VALUES (1)");
}

/* A learner applies entries before its own log has them on disk. If it got its vote for that,
 * a power loss would leave a voter that does not know itself as a member, and no quorum. */
static void
vote__power_lost_when_it_is_logged__a_primary_is_elected(void **state)
{
    UNUSED(state);
    struct operated *cluster = operated_found(1);
    cluster->members[1].faults.chance[FAULT_LOG_SYNC_SLOW] = 1;
    operated_add(cluster, 0, 1, "");
    OPERATED_WAIT(cluster, operated_lists(cluster, 0, 1, false) &&
                               sim_member_has_open_change(&cluster->members[0]));
    sim_member_power_off(&cluster->members[1]);
    OPERATED_WAIT(cluster, !sim_member_is_primary(&cluster->members[0]));
    sim_member_start(&cluster->members[1]);
    operated_sql(cluster, 0, "INSERT INTO t VALUES (1)");
}

static void
promote__learner_has_nothing_on_disk__waits_for_its_disk(void **state)
{
    UNUSED(state);
    struct operated *cluster = operated_found(1);
    struct sim_member *learner = &cluster->members[1];
    struct sim_errand promotion = sim_errand_of_change(CHANGE_PROMOTE, 1, 0);
    learner->faults.chance[FAULT_LOG_SYNC_SLOW] = 1;
    operated_add(cluster, 0, 1, "dr");
    OPERATED_WAIT(cluster, operated_lists(cluster, 1, 1, false));
    operated_run_for(cluster, OPERATED_S / 10); /* it has told what it has applied */
    uint64_t admitted_index = sim_member_list(learner)->index;
    assert_true(sim_member_durable_index(learner) < admitted_index);
    sim_errand_start(&promotion, &cluster->members[0]);
    OPERATED_WAIT(cluster, sim_member_has_open_change(&cluster->members[0]));
    assert_true(sim_member_durable_index(learner) >= admitted_index);
    OPERATED_WAIT(cluster, sim_errand_is_over(&promotion));
    assert_int_equal(promotion.status, STATUS_OK);
}

static void
removal__of_the_primary__hands_over_and_the_node_stops(void **state)
{
    UNUSED(state);
    struct operated *cluster = operated_found(2);
    struct sim_errand removal = sim_errand_of_change(CHANGE_REMOVE, 0, 0);
    assert_int_equal(operated_errand(cluster, 0, &removal), STATUS_OK);
    assert_true(removal.outcome.needs_hand_over);
    OPERATED_WAIT(cluster, sim_member_is_primary(&cluster->members[1]));
    operated_change(cluster, 1, CHANGE_REMOVE, 0);
    OPERATED_WAIT(cluster, sim_member_is_dismissed(&cluster->members[0]));
    operated_sql(cluster, 1, "INSERT INTO t VALUES (1)");
}

/* n3 is away while both nodes that it knows give way to n4. */
static void
member__away_while_all_others_change__follows_the_new_primary(void **state)
{
    UNUSED(state);
    struct operated *cluster = operated_found(3);
    sim_member_power_off(&cluster->members[2]);
    operated_change(cluster, 0, CHANGE_DEMOTE, 2);
    operated_add(cluster, 0, 3, "");
    OPERATED_WAIT(cluster, operated_lists(cluster, 0, 3, true));
    operated_make_primary(cluster, 3);
    operated_change(cluster, 3, CHANGE_REMOVE, 0);
    operated_change(cluster, 3, CHANGE_REMOVE, 1);
    sim_member_start(&cluster->members[2]);
    operated_sql(cluster, 2, "INSERT INTO t VALUES (1)");
}

/* The target confirms the first of two entries after the transfer has begun. It then gets the
 * order to take over while it still writes the second entry, and ignores it. */
static void
switchover__target_still_writes__takes_no_election_timeout(void **state)
{
    UNUSED(state);
    struct operated *cluster = operated_found(3);
    for (unsigned round = 0; round < 12; round++) { /* the disk's delays are drawn */
        unsigned from = round % 3, to = (round + 1) % 3;
        struct sim_errand errand = sim_errand_of_change(CHANGE_MOVE, to, 0);
        errand.kind = SIM_SWITCHOVER;
        operated_run_for(cluster, OPERATED_S / 2);
        sim_world_disk_delay(cluster->world, to, OPERATED_S / 25);
        operated_sql(cluster, from, "INSERT INTO t VALUES (1)");
        operated_sql(cluster, from, "INSERT INTO t VALUES (2)");
        int64_t begin_ns = sim_world_now_ns(cluster->world);
        assert_int_equal(operated_errand(cluster, from, &errand), STATUS_OK);
        assert_in_range(sim_world_now_ns(cluster->world) - begin_ns, 0, OPERATED_S / 4 - 1);
        sim_world_disk_delay(cluster->world, to, OPERATED_S / 1000);
    }
}

static void
delay_disks(struct operated *cluster, int64_t most_ns)
{
    for (unsigned i = 0; i < OPERATED_MACHINES; i++) {
        sim_world_disk_delay(cluster->world, i, most_ns);
    }
}

/* The target's election needs several syncs, one after the other, and the old primary may
 * win it. */
static void
switchover__disks_are_slow_for_a_while__succeeds(void **state)
{
    UNUSED(state);
    struct operated *cluster = operated_found(2);
    for (unsigned round = 0; round < 6; round++) { /* the disk's delays are drawn */
        struct sim_errand errand = sim_errand_of_change(CHANGE_MOVE, (round + 1) % 2, 0);
        errand.kind = SIM_SWITCHOVER;
        operated_run_for(cluster, OPERATED_S);
        delay_disks(cluster, 3 * OPERATED_S / 2);
        sim_errand_start(&errand, &cluster->members[round % 2]);
        operated_run_for(cluster, 2 * OPERATED_S);
        delay_disks(cluster, OPERATED_S / 1000);
        OPERATED_WAIT(cluster, sim_errand_is_over(&errand));
        assert_string_equal(errand.diag.message, "");
        assert_int_equal(errand.status, STATUS_OK);
    }
}

/* Method: both standbys pause while they apply a definition. */
static void
stop__standbys_are_a_little_late__hands_over(void **state)
{
    UNUSED(state);
    struct operated *cluster = operated_found(3);
    struct cluster_state seen;
    cluster->members[1].faults.chance[FAULT_PUBLISH_SLOW] = 1;
    cluster->members[2].faults.chance[FAULT_PUBLISH_SLOW] = 1;
    operated_sql(cluster, 0, "CREATE TABLE u ()");
    operated_run_for(cluster, OPERATED_S / 4);
    sim_member_stop(&cluster->members[0]);
    OPERATED_WAIT(cluster, cluster->members[0].state == SIM_DOWN);
    operated_sql(cluster, 1, "INSERT INTO t VALUES (2)");
    unsigned successor = sim_member_is_primary(&cluster->members[1]) ? 1 : 2;
    cluster_state(cluster->members[successor].node->services->cluster, &seen);
    assert_true(seen.last_primary.handed_over);
}

/* A voter that did not know the move as agreed would go on calling the old address. */
static void
move__primary_dies_after_its_answer__the_others_elect(void **state)
{
    UNUSED(state);
    struct operated *cluster = operated_found(3);
    struct sim_errand move = sim_errand_of_change(CHANGE_MOVE, 2, 0);
    move.change.member.peer_port++;
    assert_int_equal(operated_errand(cluster, 0, &move), STATUS_OK);
    sim_member_configure(&cluster->members[2], &sim_member_list(&cluster->members[0])->members);
    sim_member_power_off(&cluster->members[0]);
    sim_member_power_off(&cluster->members[2]);
    sim_member_start(&cluster->members[2]);
    operated_sql(cluster, 1, "INSERT INTO t VALUES (1)");
}

/* The machine of n3 gives way to another one with the same port. It comes back with an empty
 * disk, so it has no list that would show it as replaced. */
static void
replace__old_machine_returns_empty__does_not_take_the_seat(void **state)
{
    UNUSED(state);
    struct operated *cluster = operated_found(3);
    struct sim_member *old = &cluster->members[2];
    struct sim_errand replacement = sim_errand_of_change(CHANGE_REPLACE, 2, 0);
    strcpy(replacement.change.member.host, "127.0.0.4");
    sim_member_power_off(old);
    assert_int_equal(operated_errand(cluster, 0, &replacement), STATUS_OK);
    operated_change(cluster, 0, CHANGE_REDEEM, 2);
    sim_member_lose_disk(old);
    sim_member_start(old);
    operated_run_for(cluster, 2 * OPERATED_S);
    struct cluster_state seen;
    cluster_state(cluster->members[0].node->services->cluster, &seen);
    assert_false(cluster_find(&seen, "n3")->connected);
}

static void
assert_switchover_to_n2_is_refused(struct operated *cluster, const char *message)
{
    struct sim_errand errand = sim_errand_of_change(CHANGE_MOVE, 1, 0);
    errand.kind = SIM_SWITCHOVER;
    uint64_t term = sim_member_applied_term(&cluster->members[0]);
    assert_int_equal(operated_errand(cluster, 0, &errand), STATUS_AGAIN);
    assert_string_equal(errand.diag.message, message);
    assert_string_equal(errand.diag.hint,
                        "`rusty-db-cluster switchover --from n1 --to n3` would work.");
    assert_true(sim_member_is_primary(&cluster->members[0]));
    assert_int_equal(sim_member_applied_term(&cluster->members[0]), term);
}

/* Apply is held on n2 by the means of a repair, which the node does not announce. */
static void
switchover__target_lags__is_refused_and_names_another(void **state)
{
    UNUSED(state);
    struct operated *cluster = operated_found(3);
    cluster->members[1].node->integrity->note.pending = true;
    operated_sql(cluster, 0, "INSERT INTO t VALUES (1)");
    operated_run_for(cluster, OPERATED_S);
    assert_switchover_to_n2_is_refused(cluster, "node \"n2\" did not catch up in time");
}

/* In an idle cluster a node that hangs does not lag. Clients must not be held for it. */
static void
switchover__target_has_just_hung__is_refused_and_names_another(void **state)
{
    UNUSED(state);
    struct operated *cluster = operated_found(3);
    operated_run_for(cluster, OPERATED_S);
    operated_cut(cluster, 1, true);
    operated_run_for(cluster, OPERATED_S / 100);
    assert_switchover_to_n2_is_refused(cluster, "node \"n2\" cannot be reached");
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(new_directory__under_the_same_primary__gets_the_log),
        cmocka_unit_test(removal__never_agreed__does_not_shut_the_new_primary_out),
        cmocka_unit_test(vote__power_lost_when_it_is_logged__a_primary_is_elected),
        cmocka_unit_test(promote__learner_has_nothing_on_disk__waits_for_its_disk),
        cmocka_unit_test(removal__of_the_primary__hands_over_and_the_node_stops),
        cmocka_unit_test(member__away_while_all_others_change__follows_the_new_primary),
        cmocka_unit_test(switchover__target_still_writes__takes_no_election_timeout),
        cmocka_unit_test(switchover__disks_are_slow_for_a_while__succeeds),
        cmocka_unit_test(stop__standbys_are_a_little_late__hands_over),
        cmocka_unit_test(move__primary_dies_after_its_answer__the_others_elect),
        cmocka_unit_test(replace__old_machine_returns_empty__does_not_take_the_seat),
        cmocka_unit_test(switchover__target_lags__is_refused_and_names_another),
        cmocka_unit_test(switchover__target_has_just_hung__is_refused_and_names_another),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
