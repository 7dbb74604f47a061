/* state_hashes_test.c: node/integrity/state_hashes.h. SPDX-License-Identifier: Apache-2.0 */
#include "tests/lib/unit.h"
#include "tests/world/sim_member.h"

#define MEMBERS 3U
#define S INT64_C(1000000000)

static void
run_for(struct sim_world *world, int64_t duration_ns)
{
    int64_t end_ns = sim_world_now_ns(world) + duration_ns;
    while (sim_world_now_ns(world) < end_ns && sim_world_step(world, end_ns)) {
    }
}

/* A node can say what the hash of its checkpoint is, though no entry follows: in a cluster at
 * rest v$state_hash would have nothing to compare. Method: one of three members starts alone,
 * and so has no primary. */
static void
start__nothing_follows__hash_is_known(void **state)
{
    UNUSED(state);
    static struct sim_member members[MEMBERS];
    struct sim_world *world = sim_world_new(22);
    sim_members_found(members, MEMBERS, world);
    run_for(world, 10 * S);
    for (unsigned i = 0; i < MEMBERS; i++) {
        assert_int_equal(members[i].state, SIM_UP);
        sim_member_power_off(&members[i]);
    }
    sim_member_start(&members[0]);
    run_for(world, 5 * S);
    assert_int_equal(members[0].state, SIM_UP);
    assert_int_not_equal(sim_member_hashed_index(&members[0]), 0);
    assert_int_equal(sim_member_hashed_index(&members[0]),
                     sim_member_applied_index(&members[0]));
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(start__nothing_follows__hash_is_known),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
