/* failover_model.c: failover_model [--deep] [SCENARIO | FLAW]: do rules 15 to 17 hold in every
 * order of events?
 *
 * Each scenario is searched to its end. It must keep all invariants and reach its goals. Then
 * each flaw of flaws.def must break its invariant. A name limits the run to that scenario, or
 * prints the shortest trace of that flaw. --deep allows one more fault and one more term.
 * Exit status 1 when something has failed.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/model/failover/models.h"

#include <stdio.h>
#include <string.h>

#define UNITS(...) &unit_model, (&(const struct unit_setup){.units = __VA_ARGS__})
#define LOCKS(is_of_transaction) &lock_model, (&(const struct lock_setup){is_of_transaction})
#define SERIAL(...) &serial_model, (&(const struct serial_setup){{__VA_ARGS__}})
#define RESERVATIONS(...)                                                                      \
    &reservation_model, (&(const struct reservation_setup){.units = __VA_ARGS__})
#define ROUTINES(...) &routine_model, (&(const struct routine_setup){{__VA_ARGS__}})
#define OWN_NODE(...) &own_node_model, (&(const struct own_node_setup){__VA_ARGS__})
#define GOALS_OF_OWN_NODE (GOAL_ANEW | GOAL_OWN_DOUBT | GOAL_REPEAT | GOAL_RECEIPT)
#define GOALS_OF_DOUBT (GOAL_RECEIPT | GOAL_BARRIER | GOAL_REPEAT)

static const struct scenario scenarios[] = {
    {"statement", UNITS({"Xc"}, .has_rival = true), GOALS_OF_DOUBT},
    {"procedure", UNITS({"XcYc"}, .may_fail = true), GOALS_OF_DOUBT | GOAL_PARTLY},
    {"setval", UNITS({"sXc"}, .may_fail = true), GOAL_RECEIPT},
    {"fatal statement", UNITS({"X!c"}, .may_fail = true), GOAL_CRASH},
    {"block", UNITS({"x", "yX", "c"}, .has_rival = true),
     GOALS_OF_DOUBT | GOAL_DIFFERS | GOAL_STAY},
    {"parts", UNITS({"xY", "Xc"}, .is_in_parts = true, .has_rival = true),
     GOALS_OF_DOUBT | GOAL_DIFFERS},
    {"drawn value", UNITS({"nX", "c"}, .has_rival = true), GOAL_REPEAT | GOAL_DIFFERS},
    {"work behind COMMIT", UNITS({"X", "cYc"}, .may_fail = true), GOAL_REPEAT | GOAL_PARTLY},
    {"setval in a block", UNITS({"X", "s", "c"}, .may_fail = true), GOAL_REPEAT},
    {"session lock", UNITS({"Xl", "c"}), GOAL_REPEAT},
    {"held cursor", UNITS({"Xh", "c"}, .may_fail = true), GOAL_REPEAT},
    {"fatal block", UNITS({"X", "!", "c"}, .may_fail = true), GOAL_CRASH},
    {"reader that stays", UNITS({"x", "y", "c"}, .has_rival = true), GOAL_STAY | GOAL_REPEAT},
    {"reader's last Query", UNITS({"x", "yc"}), GOAL_STAY | GOAL_REPEAT},
    {"reader that moves", UNITS({"x", "Y", "c"}, .is_read_committed = true),
     GOAL_MOVE | GOAL_REPEAT},
    {"only a reader", UNITS({"x", "y", "c"}, .is_read_committed = true, .has_rival = true),
     GOAL_MOVE},
    {"session locks", LOCKS(false), GOAL_RETAKE | GOAL_RESERVED | GOAL_INHERIT},
    {"transaction locks", LOCKS(true), GOAL_RETAKE | GOAL_INHERIT},
    {"write skew", SERIAL("xYc", "yXc", "xc"),
     GOAL_REPEAT | GOAL_DIFFERS | GOAL_REPLAY_CANCELLED},
    {"read-only anomaly", SERIAL("yXc", "Yc", "yxc"),
     GOAL_REPEAT | GOAL_STAY | GOAL_STAY_CANCELLED | GOAL_REPLAY_CANCELLED},
    {"holder that stays",
     RESERVATIONS({"a", "r", "r", "c", "A"}, .rival = "aA", .goes_back = true),
     GOAL_STAY | GOAL_RESERVED | GOAL_REPEAT},
    {"unlock", RESERVATIONS({"a", "b", "A", "B"}, .rival = "bB", .goes_back = true),
     GOAL_RESERVED | GOAL_UNLOCK_MOVES},
    {"two unlocks", RESERVATIONS({"a", "b", "AB"}, .rival = "bB"), GOAL_UNLOCK_MOVES},
    {"own reservation", RESERVATIONS({"a", "D", "a", "A"}, .rival = "aA", .goes_back = true),
     GOAL_OWN_DROPPED | GOAL_UNWANTED},
    {"stale reservation", RESERVATIONS({"a", "D", "b", "B"}, .rival = "baAB"), GOAL_UNWANTED},
    {"discard and return",
     RESERVATIONS({"a", "D", "b", "B"}, .rival = "baAB", .goes_back = true), GOAL_UNWANTED},
    {"reading routines", ROUTINES("rr", "rr"), GOAL_STAY},
    {"empty COMMIT", ROUTINES("rc", "rcrX"), GOAL_STAY | GOAL_REPEAT},
    {"COMMIT of a part", ROUTINES("rcXcrcY", "ncrcX"), GOAL_REPEAT | GOAL_PARTLY},
    {"reads behind a part", ROUTINES("Xcrcr", "XcrY"), GOAL_STAY},
    {"rest of a unit", ROUTINES("rCXCrY", "XCYcrX"), GOAL_REST | GOAL_PARTLY},
    {"own statement", OWN_NODE("Xc", 2), GOALS_OF_OWN_NODE},
    {"own Query", OWN_NODE("bXc", 2), GOALS_OF_OWN_NODE},
    {"own block", OWN_NODE("bxX|Yc", 2), GOALS_OF_OWN_NODE | GOAL_DIFFERS},
    {"own procedure", OWN_NODE("XcsYc", 0), GOALS_OF_OWN_NODE | GOAL_PARTLY},
    {"own setval", OWN_NODE("bsXc", 0), GOALS_OF_OWN_NODE},
    {"own fatal Query", OWN_NODE("bX!c", 1), GOAL_CRASH},
    {"own front", OWN_NODE("bXCbYc", 1), GOALS_OF_OWN_NODE | GOAL_REST | GOAL_PARTLY},
    {"own block and rest", OWN_NODE("bxX|CYc", 1), GOAL_REST | GOAL_PARTLY | GOAL_DIFFERS},
    {"own front and call", OWN_NODE("bXCYcsc", 0), GOAL_REST | GOAL_PARTLY},
    {"own front and setval", OWN_NODE("bXCsYc", 0), GOAL_REST | GOAL_PARTLY},
    {"own empty front", OWN_NODE("bxCsXc", 0), GOALS_OF_OWN_NODE},
    {"own late front", OWN_NODE("bxCbXCYc", 1), GOAL_REST | GOAL_PARTLY},
    {"lease", &lease_model, NULL, GOAL_LEASE | GOAL_HANDOVER},
};

static const struct canary {
    enum flaw flaw;
    enum invariant invariant;
    const char *name, *scenario, *text;
} canaries[] = {
#define FLAW(name, scenario, invariant, text)                                                  \
    {FLAW_##name, INVARIANT_##invariant, #name, scenario, text},
#include "tests/model/failover/flaws.def"
#undef FLAW
};

static const struct scenario *
find_scenario(const char *name)
{
    size_t i = 0;
    while (strcmp(scenarios[i].name, name) != 0) {
        i++;
        ASSERT(i < ARRAY_SIZE(scenarios));
    }
    return &scenarios[i];
}

static bool
check_scenario(const struct scenario *scenario, unsigned depth)
{
    const struct search_result result = search_run(&(struct search_options){
        .scenario = scenario, .depth = depth, .watched = INVARIANT_ALL, .prints_trace = true});
    const unsigned missed = scenario->goals & ~result.goals;
    if (result.broken != 0) {
        printf("FAILED %s: the trace above breaks \"%s\"\n", scenario->name,
               invariant_text(result.broken));
    } else if (missed != 0) {
        printf("FAILED %s: the goals %#x of search.h are not reached\n", scenario->name,
               missed);
    } else {
        printf("clean  %-20s %9zu states\n", scenario->name, result.state_count);
    }
    return result.broken == 0 && missed == 0;
}

static bool
check_canary(const struct canary *canary, bool prints_trace)
{
    const struct search_result result =
        search_run(&(struct search_options){.scenario = find_scenario(canary->scenario),
                                            .flaw = canary->flaw,
                                            .watched = canary->invariant,
                                            .prints_trace = prints_trace});
    if (result.broken == 0) {
        printf("FAILED %s is not caught: %s\n", canary->name, canary->text);
        return false;
    }
    printf("caught %-20s %9u moves: %s\n", canary->name, result.trace_length, canary->text);
    if (prints_trace) {
        printf("It breaks \"%s\".\n", invariant_text(result.broken));
    }
    return true;
}

int
main(int argc, char **argv)
{
    const bool is_deep = argc > 1 && strcmp(argv[1], "--deep") == 0;
    const char *only = argc > 1 + is_deep ? argv[1 + is_deep] : NULL;
    unsigned run_count = 0, failed_count = 0;
    setvbuf(stdout, NULL, _IOLBF, 0);
    for (size_t i = 0; i < ARRAY_SIZE(scenarios); i++) {
        if (only == NULL || strcmp(only, scenarios[i].name) == 0) {
            run_count++;
            failed_count += !check_scenario(&scenarios[i], is_deep);
        }
    }
    for (size_t i = 0; i < ARRAY_SIZE(canaries); i++) {
        if (only == NULL || strcmp(only, canaries[i].name) == 0) {
            run_count++;
            failed_count += !check_canary(&canaries[i], only != NULL);
        }
    }
    if (run_count == 0) {
        fprintf(stderr, "usage: failover_model [--deep] [SCENARIO | FLAW]\n");
        return 2;
    }
    printf("failover_model: %u passed, %u failed\n", run_count - failed_count, failed_count);
    return failed_count == 0 ? 0 : 1;
}
