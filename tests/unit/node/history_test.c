/* history_test.c: node/operate/history.h, with whole nodes.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/node_internal.h"
#include "node/operate/history.h"
#include "tests/unit/node/operated.h"

#define RESTARTS 40

static void
note_event(void *arg)
{
    struct sim_member *member = arg;
    history_note(member->node->history,
                 &(struct history_event){.kind = "test",
                                         .subject = "n1",
                                         .position = (uint64_t)sim_world_now_ns(member->world),
                                         .what = "happened",
                                         .reason = "a test"});
}

/* A member that starts connects to the others before they have connected to it, and what they
 * send in between is dropped. Method: the starts fall at all moments of the sender's round. */
static void
history__member_was_down__learns_the_event(void **state)
{
    struct operated *cluster = operated_found(2);
    struct sim_member *away = &cluster->members[1];
    UNUSED(state);
    for (long i = 1; i <= RESTARTS; i++) {
        sim_member_stop(away);
        OPERATED_WAIT(cluster, away->state == SIM_DOWN);
        sim_member_run(&cluster->members[0], note_event, &cluster->members[0]);
        operated_run_for(cluster, OPERATED_S * i / RESTARTS);
        sim_member_start(away);
        operated_run_for(cluster, 3 * OPERATED_S);
        assert_int_equal(
            operated_sql(cluster, 1,
                         "SELECT count(*) FROM v_cluster_history WHERE kind = 'test'"),
            i);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(history__member_was_down__learns_the_event),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
