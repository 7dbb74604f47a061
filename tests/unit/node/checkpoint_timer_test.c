/* checkpoint_timer_test.c: node/background/checkpoint_timer.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/macros.h"
#include "node/background/checkpoint_timer.h"
#include "tests/lib/unit.h"

#include <math.h>

/* A node with changes, whose interval and turn_timeout are 1000 ms. */
static struct checkpoint_facts
at(int64_t now_ms)
{
    return (struct checkpoint_facts){
        .now_ms = now_ms, .interval_ms = 1000, .turn_timeout_ms = 1000, .has_changes = true};
}

static struct checkpoint_facts
asked_at(int64_t now_ms)
{
    struct checkpoint_facts facts = at(now_ms);
    facts.is_asked = true;
    return facts;
}

static void
checkpoint_timer__interval_is_over__waits_for_turn_timeout(void **state)
{
    struct checkpoint_timer timer = {0};
    UNUSED(state);
    for (int64_t from_ms = 0; from_ms <= 2000; from_ms += 2000) {
        assert_int_equal(checkpoint_timer_look(&timer, at(from_ms + 999)).reason, REASON_NONE);
        struct checkpoint_plan plan = checkpoint_timer_look(&timer, at(from_ms + 1000));
        assert_int_equal(plan.reason, REASON_INTERVAL);
        assert_true(plan.wants_turn && plan.gives_way);
        assert_true(checkpoint_timer_look(&timer, at(from_ms + 1999)).gives_way);
        plan = checkpoint_timer_look(&timer, at(from_ms + 2000));
        assert_true(plan.wants_turn && !plan.gives_way);
        checkpoint_timer_note_end(&timer, from_ms + 2000);
    }
}

/* What a DROP or a failed index build has left comes back only with a checkpoint. */
static void
checkpoint_timer__disk_is_nearly_full__is_due_within_seconds(void **state)
{
    struct checkpoint_timer timer = {0};
    struct checkpoint_facts facts = at(5000);
    UNUSED(state);
    facts.interval_ms = 60000;
    assert_int_equal(checkpoint_timer_look(&timer, facts).reason, REASON_NONE);
    facts.disk_is_low = true;
    assert_int_equal(checkpoint_timer_look(&timer, facts).reason, REASON_INTERVAL);
    facts.has_changes = false;
    assert_int_equal(checkpoint_timer_look(&timer, facts).reason, REASON_NONE);
}

static void
checkpoint_timer__disk_or_log_needs_it__does_not_wait(void **state)
{
    static const struct {
        struct checkpoint_facts facts;
        enum checkpoint_reason reason;
    } cases[] = {{{.disk_is_low = true, .has_changes = true}, REASON_INTERVAL},
                 {{.disk_is_low = true, .has_new_snapshot = true}, REASON_SNAPSHOT},
                 {{.log_need = 2, .has_new_snapshot = true}, REASON_WRITES},
                 {{.pages_need = 2}, REASON_WRITES},
                 {{.has_failed = true, .has_changes = true}, REASON_PRESSING}};
    UNUSED(state);
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        struct checkpoint_facts facts = cases[i].facts;
        facts.now_ms = facts.interval_ms = facts.turn_timeout_ms = 1000;
        struct checkpoint_plan plan =
            checkpoint_timer_look(&(struct checkpoint_timer){0}, facts);
        assert_int_equal(plan.reason, cases[i].reason);
        assert_false(plan.gives_way);
    }
}

static void
checkpoint_timer__much_was_written__waits_longer_than_an_interval(void **state)
{
    struct checkpoint_timer timer = {0};
    struct checkpoint_facts facts = {
        .interval_ms = 1000, .turn_timeout_ms = 9000, .log_need = 1.9};
    UNUSED(state);
    for (; facts.now_ms < 9000; facts.now_ms += 3000) {
        struct checkpoint_plan plan = checkpoint_timer_look(&timer, facts);
        assert_int_equal(plan.reason, REASON_WRITES);
        assert_true(plan.wants_turn && plan.gives_way);
    }
}

static bool
gives_way_at(struct checkpoint_timer *timer, double pages_need)
{
    const struct checkpoint_facts facts = {.turn_timeout_ms = 1, .pages_need = pages_need};
    return checkpoint_timer_look(timer, facts).gives_way;
}

static void
checkpoint_timer__stopped__its_own_pages_are_not_pressing(void **state)
{
    struct checkpoint_timer timer = {0};
    UNUSED(state);
    assert_true(gives_way_at(&timer, 1));
    checkpoint_timer_note_stop(&timer, 5);
    assert_true(gives_way_at(&timer, 5.5));
    checkpoint_timer_note_stop(&timer, 8.5);
    assert_true(gives_way_at(&timer, 8.9));
    assert_false(gives_way_at(&timer, 9));
    assert_false(gives_way_at(&timer, 0)); /* another thread has taken one */
    assert_true(gives_way_at(&timer, 1));
    assert_false(gives_way_at(&timer, 2));
    checkpoint_timer_note_stop(&timer, INFINITY);
    assert_false(gives_way_at(&timer, INFINITY));
}

static void
checkpoint_timer__statement_is_cancelled__own_wait_goes_on(void **state)
{
    struct checkpoint_timer timer = {0};
    UNUSED(state);
    assert_true(checkpoint_timer_look(&timer, at(1000)).gives_way);
    assert_int_equal(checkpoint_timer_look(&timer, asked_at(1500)).reason, REASON_ASKED);
    checkpoint_timer_note_stop(&timer, 0);
    assert_true(checkpoint_timer_look(&timer, at(1999)).gives_way);
    struct checkpoint_plan plan = checkpoint_timer_look(&timer, at(2000));
    assert_int_equal(plan.reason, REASON_INTERVAL);
    assert_false(plan.gives_way);
}

/* At each look another statement asks, and each is cancelled. */
static void
checkpoint_timer__cancels_without_end__overdue_one_is_not_stopped(void **state)
{
    struct checkpoint_timer timer = {0};
    UNUSED(state);
    for (int64_t now_ms = 0; now_ms < 2000; now_ms += 500) {
        assert_int_equal(checkpoint_timer_look(&timer, asked_at(now_ms)).reason, REASON_ASKED);
        checkpoint_timer_note_stop(&timer, 0);
    }
    assert_int_equal(checkpoint_timer_look(&timer, asked_at(2000)).reason, REASON_PRESSING);
}

static bool
rests_at(struct checkpoint_facts facts)
{
    return checkpoint_timer_look(&(struct checkpoint_timer){0}, facts).rests;
}

static void
checkpoint_timer__nothing_presses__rests(void **state)
{
    struct checkpoint_facts much_log = at(1000), low_disk = at(1000);
    UNUSED(state);
    much_log.log_need = 1;
    low_disk.disk_is_low = true;
    assert_true(rests_at(at(1000)));
    assert_true(rests_at(asked_at(0)));
    assert_false(rests_at(much_log));
    assert_false(rests_at(low_disk));
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(checkpoint_timer__interval_is_over__waits_for_turn_timeout),
        cmocka_unit_test(checkpoint_timer__disk_is_nearly_full__is_due_within_seconds),
        cmocka_unit_test(checkpoint_timer__disk_or_log_needs_it__does_not_wait),
        cmocka_unit_test(checkpoint_timer__much_was_written__waits_longer_than_an_interval),
        cmocka_unit_test(checkpoint_timer__nothing_presses__rests),
        cmocka_unit_test(checkpoint_timer__stopped__its_own_pages_are_not_pressing),
        cmocka_unit_test(checkpoint_timer__statement_is_cancelled__own_wait_goes_on),
        cmocka_unit_test(checkpoint_timer__cancels_without_end__overdue_one_is_not_stopped),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
