/* states_test.c: the state machines of client and router.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/macros.h"
#include "node/client/client_state.h"
#include "node/router/relay_state.h"
#include "tests/lib/unit.h"

static const struct machine_case {
    const struct state_machine *machine;
    unsigned state_count, event_count;
    unsigned last_state; /* can be reached from every state */
} machines[] = {
    {&client_machine, CLIENT_STATES, CLIENT_EVENTS, CLIENT_DISMISSED},
    {&relay_link_machine, RELAY_LINK_STATES, LINK_EVENTS, RELAY_DOWN},
    {&relay_there_machine, THERE_STATES, THERE_EVENTS, THERE_NOTHING},
    {&relay_here_machine, HERE_STATES, HERE_EVENTS, HERE_NOTHING},
};

#define NO_EVENT 99u

/* The states that can be reached from `states` without the event `avoided`. */
static uint32_t
reachable(const struct state_machine *machine, uint32_t states, unsigned avoided)
{
    for (uint32_t before = 0; before != states;) {
        before = states;
        for (size_t i = 0; i < machine->transition_count; i++) {
            const struct state_transition *transition = &machine->transitions[i];
            if (transition->event != avoided && (transition->from & states) != 0) {
                states |= FROM(transition->to);
            }
        }
    }
    return states;
}

/* Every event has a row, and no row hides another. */
static void
machines__each_event__has_one_meaning(void **state)
{
    UNUSED(state);
    for (size_t m = 0; m < ARRAY_SIZE(machines); m++) {
        const struct state_machine *machine = machines[m].machine;
        for (unsigned event = 0; event < machines[m].event_count; event++) {
            uint32_t seen = 0;
            for (size_t i = 0; i < machine->transition_count; i++) {
                if (machine->transitions[i].event == event) {
                    assert_int_equal(seen & machine->transitions[i].from, 0);
                    seen |= machine->transitions[i].from;
                }
            }
            assert_int_not_equal(seen, 0);
        }
    }
}

/* A machine begins in state 0, as its owner is zeroed. */
static void
machines__each_state__is_reached_and_no_dead_end(void **state)
{
    UNUSED(state);
    for (size_t m = 0; m < ARRAY_SIZE(machines); m++) {
        const struct machine_case *c = &machines[m];
        assert_int_equal(reachable(c->machine, FROM(0), NO_EVENT), FROM(c->state_count) - 1);
        for (unsigned from = 0; from < c->state_count; from++) {
            assert_true(reachable(c->machine, FROM(from), NO_EVENT) & FROM(c->last_state));
        }
    }
}

/* The promises of the READMEs, each in the form: from these states, only this event leads out
 * of those states. */
static void
machines__without_an_event__stay_within_states(void **state)
{
    UNUSED(state);
    static const struct {
        const struct state_machine *machine;
        uint32_t from;
        unsigned event;
        uint32_t also; /* besides `from` */
    } cases[] = {
        {&client_machine, FROM(CLIENT_STARTUP), CLIENT_ON_SESSION, CLIENT_CLOSING},
        {&client_machine, FROM(CLIENT_SKIPPING), CLIENT_ON_SYNC, CLIENT_CLOSING},
        {&client_machine, CLIENT_WAITING, CLIENT_ON_ANSWER, 0},
        {&client_machine, CLIENT_IN_SCRIPT, CLIENT_ON_QUERY_END, CLIENT_CLOSING},
        {&client_machine, ~CLIENT_IN_SCRIPT, CLIENT_ON_QUERY, 0},
        {&client_machine, CLIENT_CLOSING, NO_EVENT, 0},
        {&relay_link_machine, FROM(RELAY_BROKEN), LINK_ON_CLOSE, 0},
        {&relay_link_machine, FROM(RELAY_DOWN), LINK_ON_CONNECT, 0},
        {&relay_there_machine, FROM(THERE_PART_LOST), THERE_ON_SYNC, 0},
        {&relay_here_machine, FROM(HERE_WROTE), HERE_ON_SYNC, 0},
    };
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        assert_int_equal(reachable(cases[i].machine, cases[i].from, cases[i].event),
                         cases[i].from | cases[i].also);
    }
}

/* A primary cannot stop this node by an answer at the wrong time, nor by its end. */
static void
router__reads_answers__takes_any(void **state)
{
    UNUSED(state);
    for (unsigned from = 0; from < THERE_STATES; from++) {
        bool reads = (FROM(from) & THERE_ANSWERING) != 0;
        assert_int_equal(states_allow(&relay_there_machine, from, THERE_ON_READY), reads);
        assert_int_equal(states_allow(&relay_there_machine, from, THERE_ON_COPY), reads);
        assert_true(!reads || states_allow(&relay_there_machine, from, THERE_ON_HANG_UP));
    }
}

/* libpq sends Execute and Sync, then the data, and Sync again. Here the data is wrong. */
static void
extended_copy__fails__both_sides_wait_for_the_second_sync(void **state)
{
    UNUSED(state);
    unsigned router = states_next(&relay_there_machine, THERE_NOTHING, THERE_ON_SYNC);
    unsigned primary = states_next(&client_machine, CLIENT_IDLE, CLIENT_ON_COPY);
    assert_false(states_allow(&client_machine, primary, CLIENT_ON_SYNC));
    router = states_next(&relay_there_machine, router, THERE_ON_COPY);
    assert_int_equal(states_next(&client_machine, primary, CLIENT_ON_ERROR), CLIENT_SKIPPING);
    assert_int_equal(states_next(&relay_there_machine, router, THERE_ON_COPY_END), THERE_PART);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(machines__each_event__has_one_meaning),
        cmocka_unit_test(machines__each_state__is_reached_and_no_dead_end),
        cmocka_unit_test(machines__without_an_event__stay_within_states),
        cmocka_unit_test(router__reads_answers__takes_any),
        cmocka_unit_test(extended_copy__fails__both_sides_wait_for_the_second_sync),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
