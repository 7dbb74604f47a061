/* rival_test.c: node/maintenance/rival.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/macros.h"
#include "node/maintenance/rival.h"
#include "tests/lib/unit.h"

#define SECOND_NS ((int64_t)1000 * 1000 * 1000)

/* Method: one story with a timeout of 60 s; each row is an answer, or a missed one. */
static void
rival__answers_and_silence__overdue_by_their_own_clocks(void **state)
{
    static const struct {
        int64_t at_s;
        uint64_t id;
        enum stance stance;
        bool is_overdue;
    } story[] = {{0, 1, STANCE_WORKS, false},   {50, 1, STANCE_SILENT, false},
                 {51, 1, STANCE_WORKS, false},  {61, 1, STANCE_WORKS, true},
                 {62, 1, STANCE_IDLE, false},   {63, 1, STANCE_WORKS, false},
                 {70, 1, STANCE_SILENT, false}, {80, 1, STANCE_SILENT, false},
                 {81, 1, STANCE_SILENT, true},  {82, 1, STANCE_WORKS, false},
                 {83, 1, STANCE_SILENT, false}, {124, 1, STANCE_WORKS, true},
                 {125, 2, STANCE_WORKS, false}, {126, 3, STANCE_SILENT, false},
                 {137, 3, STANCE_SILENT, true}, {138, 3, STANCE_UNSURE, false},
                 {149, 3, STANCE_UNSURE, true}};
    struct rival rival = {0};
    UNUSED(state);
    for (size_t i = 0; i < ARRAY_SIZE(story); i++) {
        int64_t now_ns = story[i].at_s * SECOND_NS;
        rival_note(&rival, story[i].id, story[i].stance, now_ns);
        assert_int_equal(rival_is_overdue(&rival, now_ns, 60 * SECOND_NS), story[i].is_overdue);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(rival__answers_and_silence__overdue_by_their_own_clocks),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
