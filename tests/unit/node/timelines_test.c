/* timelines_test.c: forced recovery and rewind (rule 14), with whole nodes: n1 is the main
 * site, and n2 the standby site.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/unit/node/operated.h"

#define MAIN 0U
#define STANDBY 1U
#define SITE "dr"

/* The sites share the row 1, and are cut off from each other. */
static struct operated *
split_sites(void)
{
    struct operated *cluster = operated_found(1);
    operated_add(cluster, MAIN, STANDBY, SITE);
    OPERATED_WAIT(cluster, operated_lists(cluster, STANDBY, STANDBY, false));
    operated_sql(cluster, MAIN, "INSERT INTO t VALUES (1)");
    operated_sql(cluster, MAIN, "CHECKPOINT");
    operated_run_for(cluster, OPERATED_S / 2);
    operated_cut(cluster, MAIN, true);
    operated_run_for(cluster, 2 * OPERATED_S);
    return cluster;
}

static struct sim_errand
planned(struct operated *cluster, unsigned on)
{
    struct sim_errand errand = {.kind = SIM_PLAN, .site = SITE};
    assert_int_equal(operated_errand(cluster, on, &errand), STATUS_OK);
    errand.kind = SIM_FORCE;
    return errand;
}

static void
force(struct operated *cluster, unsigned on)
{
    struct sim_errand errand = planned(cluster, on);
    assert_int_equal(operated_errand(cluster, on, &errand), STATUS_OK);
}

/* The main site commits the row 10, which a checkpoint holds; the standby site the row 100. */
static struct operated *
diverge(void)
{
    struct operated *cluster = split_sites();
    operated_sql(cluster, MAIN, "INSERT INTO t VALUES (10)");
    operated_sql(cluster, MAIN, "CHECKPOINT");
    force(cluster, STANDBY);
    operated_sql(cluster, STANDBY, "INSERT INTO t VALUES (100)");
    operated_cut(cluster, MAIN, false);
    OPERATED_WAIT(cluster, sim_member_must_rewind(&cluster->members[MAIN]));
    return cluster;
}

static void
assert_lists_lost_commits(const struct sim_member *member)
{
    struct vfs_file *file = NULL;
    assert_int_equal(
        vfs_open(member->env.vfs, "srv/data/lost-commits.1", VFS_READ, &file, NULL), STATUS_OK);
    vfs_close(file);
}

/* A checkpoint of the other site would have renewed the node again, and nobody restarts it. */
static void
assert_main_is_back(struct operated *cluster)
{
    struct sim_member *member = &cluster->members[MAIN];
    OPERATED_WAIT(cluster, member->state != SIM_OPENING);
    assert_string_equal(member->diag.message, "");
    OPERATED_WAIT(cluster, operated_lists(cluster, MAIN, MAIN, false));
    assert_int_equal(operated_sql(cluster, MAIN, "SELECT sum(n) FROM t"), 101);
    assert_lists_lost_commits(member);
}

/* Between the news and the end of the node its upkeep goes on, and must keep the old root. */
static void
old_primary__slow_to_stop__returns_by_difference(void **state)
{
    UNUSED(state);
    struct operated *cluster = diverge();
    operated_run_for(cluster, 3 * OPERATED_S);
    assert_false(sim_member_is_primary(&cluster->members[MAIN]));
    operated_restart(cluster, MAIN);
    assert_main_is_back(cluster);
}

/* n1 is the primary and n2 its read replica. They have the row 10, which the standby site n3
 * lacks. */
static struct operated *
split_with_follower(void)
{
    struct operated *cluster = operated_found(2);
    operated_change(cluster, 0, CHANGE_DEMOTE, 1);
    operated_add(cluster, 0, 2, SITE);
    OPERATED_WAIT(cluster, operated_lists(cluster, 2, 2, false));
    operated_sql(cluster, 1, "CHECKPOINT");
    operated_run_for(cluster, OPERATED_S / 2);
    operated_cut(cluster, 2, true);
    operated_sql(cluster, 1, "INSERT INTO t VALUES (10)");
    return cluster;
}

/* After its crash the follower does not know the commit as agreed, and needs no rewind. */
static void
old_follower__crashed_before_a_checkpoint__lists_lost_commits(void **state)
{
    UNUSED(state);
    struct operated *cluster = split_with_follower();
    operated_sql(cluster, 1, "SELECT * FROM t");
    operated_run_for(cluster, OPERATED_S / 50);
    sim_member_power_off(&cluster->members[0]);
    sim_member_power_off(&cluster->members[1]);
    operated_run_for(cluster, 3 * OPERATED_S);
    force(cluster, 2);
    operated_cut(cluster, 2, false);
    sim_member_start(&cluster->members[1]);
    OPERATED_WAIT(cluster,
                  cluster->members[1].state == SIM_UP &&
                      sim_member_list(&cluster->members[1])->members.timeline.count == 1);
    operated_run_for(cluster, OPERATED_S);
    assert_false(sim_member_must_rewind(&cluster->members[1]));
    assert_lists_lost_commits(&cluster->members[1]);
}

/* The follower still names the old primary while it stops. */
static void
old_follower__slow_to_stop__returns_by_difference(void **state)
{
    UNUSED(state);
    struct operated *cluster = split_with_follower();
    operated_run_for(cluster, 3 * OPERATED_S); /* with a checkpoint on each node */
    force(cluster, 2);
    sim_world_cut(cluster->world, 1, 2, false);
    OPERATED_WAIT(cluster, sim_member_must_rewind(&cluster->members[1]));
    operated_run_for(cluster, 3 * OPERATED_S);
    operated_restart(cluster, 1);
    OPERATED_WAIT(cluster, cluster->members[1].state != SIM_OPENING);
    assert_string_equal(cluster->members[1].diag.message, "");
    OPERATED_WAIT(cluster, operated_lists(cluster, 1, 1, false));
    assert_int_equal(operated_sql(cluster, 1, "SELECT count(*) FROM t"), 0);
}

/* The power goes at the first sync of a start, at the second of the next start, and so on. */
static void
rewind__power_lost_again_and_again__ends_well(void **state)
{
    UNUSED(state);
    struct operated *cluster = diverge();
    struct sim_member *member = &cluster->members[MAIN];
    for (uint64_t syncs = 1; member->state != SIM_UP || sim_member_must_rewind(member);
         syncs++) {
        sim_member_power_off(member);
        sim_member_start(member);
        sim_world_power_off_at_sync(cluster->world, MAIN, syncs);
        OPERATED_WAIT(cluster,
                      member->state != SIM_OPENING || sim_world_is_off(cluster->world, MAIN));
        assert_int_not_equal(member->state, SIM_REFUSED);
    }
    sim_world_power_off_at_sync(cluster->world, MAIN, 0);
    assert_main_is_back(cluster);
}

/* The old primary has nothing to give up. Its log still calls it the only voter when it loses
 * its power, right after it has heard of the new timeline. */
static void
old_sole_voter__knows_the_timeline__never_leads_again(void **state)
{
    UNUSED(state);
    struct operated *cluster = split_sites();
    struct sim_member *member = &cluster->members[MAIN];
    force(cluster, STANDBY);
    operated_cut(cluster, MAIN, false);
    OPERATED_WAIT(cluster, sim_member_list(member)->members.timeline.count == 1);
    operated_cut(cluster, MAIN, true);
    operated_run_for(cluster, 2 * OPERATED_S);
    assert_false(sim_member_is_primary(member));
    sim_member_power_off(member);
    sim_member_start(member);
    operated_run_for(cluster, 2 * OPERATED_S);
    assert_int_equal(member->state, SIM_UP);
    assert_false(sim_member_is_primary(member));
    operated_cut(cluster, MAIN, false);
    operated_sql(cluster, MAIN, "INSERT INTO t VALUES (100)");
    assert_int_equal(operated_sql(cluster, STANDBY, "SELECT sum(n) FROM t"), 101);
}

/* The links return while the forced list is on its way to the survivor's disk. The old primary
 * would learn the survivor's term, elect itself in a higher one, and overwrite the list. */
static void
force__old_primary_returns_meanwhile__is_completed(void **state)
{
    UNUSED(state);
    struct operated *cluster = split_sites();
    struct sim_member *survivor = &cluster->members[STANDBY];
    struct sim_errand errand = planned(cluster, STANDBY);
    survivor->faults.chance[FAULT_LOG_SYNC_SLOW] = 1;
    sim_errand_start(&errand, survivor);
    OPERATED_WAIT(cluster, sim_member_has_open_change(survivor));
    sim_world_disk_delay(cluster->world, STANDBY, 2 * OPERATED_S);
    operated_cut(cluster, MAIN, false);
    operated_restart(cluster, MAIN); /* it calls at once */
    operated_run_for(cluster, OPERATED_S / 4);
    sim_world_disk_delay(cluster->world, STANDBY, OPERATED_S / 1000);
    OPERATED_WAIT(cluster, sim_errand_is_over(&errand));
    assert_int_equal(errand.status, STATUS_OK);
    OPERATED_WAIT(cluster, sim_member_is_primary(survivor));
}

/* n1 misses two recoveries, so it cannot tell which of its commits were kept. */
static void
old_site__two_recoveries_later__keeps_its_data_and_says_why(void **state)
{
    UNUSED(state);
    struct operated *cluster = split_sites();
    struct sim_member *member = &cluster->members[MAIN];
    force(cluster, STANDBY);
    operated_add(cluster, STANDBY, 2, "");
    OPERATED_WAIT(cluster, operated_lists(cluster, STANDBY, 2, true));
    sim_member_power_off(&cluster->members[2]);
    operated_run_for(cluster, 2 * OPERATED_S);
    force(cluster, STANDBY);
    operated_cut(cluster, MAIN, false);
    OPERATED_WAIT(cluster, sim_member_must_rewind(member));
    operated_restart(cluster, MAIN);
    OPERATED_WAIT(cluster, member->state == SIM_REFUSED);
    assert_non_null(strstr(member->diag.hint, "resync n1"));
}

/* The standby site is lost too, before it has admitted the rewound directory: the only list
 * that n1 has names its former Raft id. */
static void
force__on_a_directory_that_is_not_listed_yet__takes_over(void **state)
{
    UNUSED(state);
    struct operated *cluster = diverge();
    struct sim_errand errand = {.kind = SIM_PLAN, .site = FOUNDERS_SITE};
    sim_member_power_off(&cluster->members[STANDBY]);
    operated_restart(cluster, MAIN);
    OPERATED_WAIT(cluster, cluster->members[MAIN].state == SIM_UP);
    assert_int_equal(operated_errand(cluster, MAIN, &errand), STATUS_OK);
    errand.kind = SIM_FORCE;
    assert_int_equal(operated_errand(cluster, MAIN, &errand), STATUS_OK);
    assert_int_equal(operated_sql(cluster, MAIN, "SELECT sum(n) FROM t"), 1);
}

/* In a cluster of one site n3 is cut off. After `wait_ns` the others commit the row 10, and n1
 * writes a checkpoint. Then n3 is forced to go on alone, and n1 hears of that and restarts. */
static struct operated *
lose_quorum(int64_t wait_ns)
{
    struct operated *cluster = operated_found(3);
    struct sim_member *member = &cluster->members[0];
    struct sim_errand errand = {.kind = SIM_PLAN, .site = ""};
    operated_sql(cluster, 0, "CHECKPOINT");
    operated_run_for(cluster, OPERATED_S / 2);
    operated_cut(cluster, 2, true);
    operated_run_for(cluster, wait_ns);
    operated_sql(cluster, 0, "INSERT INTO t VALUES (10)");
    operated_sql(cluster, 0, "CHECKPOINT");
    operated_run_for(cluster, 2 * OPERATED_S);
    assert_int_equal(operated_errand(cluster, 2, &errand), STATUS_OK);
    errand.kind = SIM_FORCE;
    assert_int_equal(operated_errand(cluster, 2, &errand), STATUS_OK);
    operated_cut(cluster, 2, false);
    OPERATED_WAIT(cluster, sim_member_must_rewind(member));
    operated_restart(cluster, 0);
    OPERATED_WAIT(cluster, member->state != SIM_OPENING);
    assert_lists_lost_commits(member);
    return cluster;
}

static void
old_majority__survivor_was_out_of_reach__returns_by_difference(void **state)
{
    UNUSED(state);
    struct operated *cluster = lose_quorum(3 * OPERATED_S);
    assert_string_equal(cluster->members[0].diag.message, "");
    OPERATED_WAIT(cluster, operated_lists(cluster, 0, 0, true));
    assert_int_equal(operated_sql(cluster, 0, "SELECT count(*) FROM t WHERE n = 10"), 0);
}

/* The checkpoint comes before the cut is noticed. */
static void
old_majority__no_root_before_the_fork__lists_its_commits_and_stays_down(void **state)
{
    UNUSED(state);
    struct operated *cluster = lose_quorum(0);
    assert_int_equal(cluster->members[0].state, SIM_REFUSED);
}

/* Each recovery raises the term by far, and members ignore terms too far above their own. */
static void
new_directory__after_many_recoveries__hears_the_primary(void **state)
{
    UNUSED(state);
    struct operated *cluster = operated_found(2);
    for (unsigned i = 0; i < 17; i++) {
        struct sim_errand errand = {.kind = SIM_PLAN, .site = ""};
        sim_member_stop(&cluster->members[1]);
        OPERATED_WAIT(cluster, cluster->members[1].state == SIM_DOWN);
        operated_run_for(cluster, OPERATED_S * 3 / 4);
        assert_int_equal(operated_errand(cluster, 0, &errand), STATUS_OK);
        errand.kind = SIM_FORCE;
        assert_int_equal(operated_errand(cluster, 0, &errand), STATUS_OK);
        sim_member_start(&cluster->members[1]);
        OPERATED_WAIT(cluster, operated_lists(cluster, 0, 1, true));
    }
    operated_add(cluster, 0, 2, "");
    OPERATED_WAIT(cluster, operated_lists(cluster, 0, 2, true));
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(old_primary__slow_to_stop__returns_by_difference),
        cmocka_unit_test(old_follower__slow_to_stop__returns_by_difference),
        cmocka_unit_test(old_follower__crashed_before_a_checkpoint__lists_lost_commits),
        cmocka_unit_test(rewind__power_lost_again_and_again__ends_well),
        cmocka_unit_test(old_sole_voter__knows_the_timeline__never_leads_again),
        cmocka_unit_test(force__old_primary_returns_meanwhile__is_completed),
        cmocka_unit_test(old_majority__survivor_was_out_of_reach__returns_by_difference),
        cmocka_unit_test(old_site__two_recoveries_later__keeps_its_data_and_says_why),
        cmocka_unit_test(
            old_majority__no_root_before_the_fork__lists_its_commits_and_stays_down),
        cmocka_unit_test(force__on_a_directory_that_is_not_listed_yet__takes_over),
        cmocka_unit_test(new_directory__after_many_recoveries__hears_the_primary),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
