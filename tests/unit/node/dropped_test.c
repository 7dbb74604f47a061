/* dropped_test.c: when commits that a former primary drops raise the alarm.
 * SPDX-License-Identifier: Apache-2.0 */
#include "cluster/log/dropped_file.h"
#include "node/node_internal.h"
#include "tests/lib/sim_client.h"
#include "tests/unit/node/operated.h"

#define CLIENT_HOST 11U

static void
insert_once(void *arg)
{
    struct operated *cluster = arg;
    struct sim_client client;
    sim_client_init(&client, cluster->world, CLIENT_HOST);
    if (sim_client_connect(&client, 0, SIM_SQL_PORT)) {
        UNUSED(sim_client_query(&client, "INSERT INTO t VALUES (1)"));
    }
    sim_client_deinit(&client);
}

/* Machine 0 loses its power with a commit that only it has, and machine 1 leads afterwards. */
static struct operated *
fail_over(void)
{
    struct operated *cluster = operated_found(3);
    struct sim_member *primary = &cluster->members[0];
    operated_run_for(cluster, OPERATED_S);
    uint64_t index = sim_member_durable_index(primary);
    operated_cut(cluster, 0, true);
    sim_world_start(cluster->world, CLIENT_HOST, "client", insert_once, cluster);
    OPERATED_WAIT(cluster, sim_member_durable_index(primary) > index);
    operated_run_for(cluster, OPERATED_S / 10); /* for the synced mark */
    sim_member_power_off(primary);
    operated_sql(cluster, 1, "INSERT INTO t VALUES (2)");
    operated_make_primary(cluster, 1);
    return cluster;
}

struct look {
    struct sim_member *member;
    bool has_alarm, has_list, has_entries, is_done;
};

static void
take_look(void *arg)
{
    struct look *look = arg;
    struct cluster_state state;
    cluster_state(look->member->node->services->cluster, &state);
    look->has_alarm = state.members[0].dropped_commits;
    look->has_list = dropped_file_exists(&look->member->env, "srv/data", "doubtful-");
    look->has_entries = dropped_file_exists(&look->member->env, "srv/data", "dropped-log");
    look->is_done = true;
}

/* What machine 0 shows. The alarm counts if it was raised at any time in three seconds. */
static struct look
watch(struct operated *cluster)
{
    struct look look = {0};
    bool had_alarm = false;
    OPERATED_WAIT(cluster, cluster->members[0].state == SIM_UP);
    for (unsigned i = 0; i < 30; i++) {
        look = (struct look){.member = &cluster->members[0]};
        sim_member_run(look.member, take_look, &look);
        OPERATED_WAIT(cluster, look.is_done);
        had_alarm |= look.has_alarm;
        operated_run_for(cluster, OPERATED_S / 10);
    }
    look.has_alarm = had_alarm;
    return look;
}

static struct look
come_back(struct operated *cluster)
{
    sim_member_start(&cluster->members[0]);
    return watch(cluster);
}

static void
failover__the_others_kept_running__no_alarm(void **state)
{
    UNUSED(state);
    struct operated *cluster = fail_over();
    operated_cut(cluster, 0, false);
    struct look look = come_back(cluster);
    assert_true(look.has_entries);
    assert_false(look.has_alarm || look.has_list);
}

/* Its disk might have lost the commit without a trace. */
static void
failover__another_voter_restarted__alarm(void **state)
{
    UNUSED(state);
    struct operated *cluster = fail_over();
    operated_restart(cluster, 2);
    operated_cut(cluster, 0, false);
    struct look look = come_back(cluster);
    assert_true(look.has_alarm && look.has_list);
}

static void
failover__a_witness_is_heard_late__the_alarm_ends(void **state)
{
    UNUSED(state);
    struct operated *cluster = fail_over();
    sim_world_cut(cluster->world, 0, 1, false);
    struct look look = come_back(cluster);
    assert_true(look.has_alarm && look.has_list);
    operated_cut(cluster, 0, false);
    operated_run_for(cluster, 10 * OPERATED_S);
    look = watch(cluster);
    assert_true(look.has_entries);
    assert_false(look.has_alarm || look.has_list);
}

static void
write_file_of_the_future(void *arg)
{
    struct look *look = arg;
    struct dropped_name name = {
        .dir = "srv/data", .kind = "dropped-log", .number = UINT64_C(8000000000000000)};
    look->is_done = dropped_file_write_text(&look->member->env, name, slice_from_text("x"),
                                            NULL) == STATUS_OK;
}

static void
look_for_later_file(void *arg)
{
    struct look *look = arg;
    look->has_entries =
        dropped_file_exists(&look->member->env, "srv/data", "dropped-log.8000000001");
    look->is_done = true;
}

static void
failover__the_clock_was_ahead__the_new_file_is_the_newest(void **state)
{
    UNUSED(state);
    struct operated *cluster = fail_over();
    struct look look = {.member = &cluster->members[0]};
    come_back(cluster);
    sim_member_run(look.member, write_file_of_the_future, &look);
    OPERATED_WAIT(cluster, look.is_done);
    operated_cut(cluster, 0, false);
    operated_run_for(cluster, 10 * OPERATED_S);
    look.is_done = false;
    sim_member_run(look.member, look_for_later_file, &look);
    OPERATED_WAIT(cluster, look.is_done);
    assert_true(look.has_entries);
}

/* The others write more than the log keeps, so machine 0 never truncates its own. */
static struct look
come_back_by_checkpoint(struct operated *cluster)
{
    struct sim_member *member = &cluster->members[0];
    operated_sql(cluster, 1, "CREATE TABLE large (v text)");
    for (unsigned i = 0; i < 11; i++) {
        operated_sql(cluster, 1,
                     "INSERT INTO large SELECT repeat('x', 1000) FROM generate_series(1, "
                     "4000); TRUNCATE large");
        operated_run_for(cluster, 2 * OPERATED_S);
    }
    operated_cut(cluster, 0, false);
    sim_member_start(member);
    OPERATED_WAIT(cluster, sim_member_is_renewed(member));
    operated_restart(cluster, 0);
    return watch(cluster);
}

static void
checkpoint__replaces_the_commits__alarm_only_without_witnesses(void **state)
{
    UNUSED(state);
    struct look look = come_back_by_checkpoint(fail_over());
    assert_false(look.has_alarm || look.has_list);
    struct operated *cluster = fail_over();
    operated_restart(cluster, 2);
    look = come_back_by_checkpoint(cluster);
    assert_true(look.has_alarm && look.has_list);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(failover__the_others_kept_running__no_alarm),
        cmocka_unit_test(failover__another_voter_restarted__alarm),
        cmocka_unit_test(failover__a_witness_is_heard_late__the_alarm_ends),
        cmocka_unit_test(failover__the_clock_was_ahead__the_new_file_is_the_newest),
        cmocka_unit_test(checkpoint__replaces_the_commits__alarm_only_without_witnesses),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
