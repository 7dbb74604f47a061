/* turn_protocol_test.c: node/background/turn_protocol.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/macros.h"
#include "node/background/turn_protocol.h"
#include "tests/lib/unit.h"

#define SECOND_NS ((int64_t)1000 * 1000 * 1000)

/* A round with one other node, and a timeout of 60 s. */
static bool
is_way_free(struct turn_protocol *protocol, enum intent own, struct turn_answer answer,
            int64_t at_s)
{
    answer.is_asked = true;
    const struct turn_round round = {.own = own,
                                     .now_ns = at_s * SECOND_NS,
                                     .timeout_ns = 60 * SECOND_NS,
                                     .count = 1,
                                     .answers = {answer}};
    return turn_protocol_judge(protocol, &round) < 0;
}

/* Method: one story. The other node gives each row's answer once a second, up to that time. */
static void
turn_protocol__answers_and_silence__overdue_by_their_own_clocks(void **state)
{
    static const struct {
        int64_t until_s;
        uint64_t id;
        enum intent intent;
        bool is_free;
    } story[] = {{49, 1, INTENT_WORKS, false},   {50, 1, INTENT_SILENT, false},
                 {60, 1, INTENT_WORKS, false},   {61, 1, INTENT_WORKS, true},
                 {62, 1, INTENT_IDLE, true},     {69, 1, INTENT_WORKS, false},
                 {80, 1, INTENT_SILENT, false},  {81, 1, INTENT_SILENT, true},
                 {82, 1, INTENT_WORKS, false},   {83, 1, INTENT_SILENT, false},
                 {124, 1, INTENT_WORKS, true},   {125, 2, INTENT_WORKS, false},
                 {136, 3, INTENT_SILENT, false}, {137, 3, INTENT_SILENT, true},
                 {148, 3, INTENT_UNSURE, false}, {149, 3, INTENT_UNSURE, true}};
    struct turn_protocol protocol = {0};
    int64_t at_s = 0;
    UNUSED(state);
    for (size_t i = 0; i < ARRAY_SIZE(story); i++) {
        const struct turn_answer answer = {
            .id = story[i].id, .intent = story[i].intent, .comes_first = true};
        bool is_free = false;
        while (at_s <= story[i].until_s) {
            is_free = is_way_free(&protocol, INTENT_WANTS, answer, at_s++);
        }
        assert_int_equal(is_free, story[i].is_free);
    }
}

/* Method: two nodes judge each other with all pairs of intents that a waiting node can have. */
static void
turn_protocol__two_nodes_wait__exactly_one_goes_on(void **state)
{
    static const enum intent wishes[] = {INTENT_WANTS_AGAIN, INTENT_WANTS};
    UNUSED(state);
    for (unsigned pair = 0; pair < 4; pair++) {
        enum intent first = wishes[pair / 2], second = wishes[pair % 2];
        bool first_goes = is_way_free(&(struct turn_protocol){0}, first,
                                      (struct turn_answer){.id = 2, .intent = second}, 1);
        bool second_goes =
            is_way_free(&(struct turn_protocol){0}, second,
                        (struct turn_answer){.id = 1, .intent = first, .comes_first = true}, 1);
        assert_int_equal(first_goes, first >= second);
        assert_int_equal(second_goes, !first_goes);
    }
}

static void
turn_protocol__turn_has_just_ended__others_go_first(void **state)
{
    struct turn_protocol protocol = {0};
    UNUSED(state);
    assert_false(turn_protocol_join(&protocol));
    turn_protocol_hold(&protocol);
    assert_true(turn_protocol_join(&protocol));
    turn_protocol_release(&protocol, 4 * SECOND_NS);
    turn_protocol_release(&protocol, 5 * SECOND_NS);
    assert_false(turn_protocol_join(&protocol));
    assert_int_equal(turn_protocol_wish(&protocol, 5 * SECOND_NS), INTENT_WANTS_AGAIN);
    assert_int_equal(turn_protocol_wish(&protocol, 6 * SECOND_NS), INTENT_WANTS);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(turn_protocol__answers_and_silence__overdue_by_their_own_clocks),
        cmocka_unit_test(turn_protocol__two_nodes_wait__exactly_one_goes_on),
        cmocka_unit_test(turn_protocol__turn_has_just_ended__others_go_first),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
