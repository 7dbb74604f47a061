/* unit_checks.c: the invariants of rules 15 and 16. They compare the agreed log with what the
 * client was told. They also hold after the client's last answer, while lost sessions run on.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/model/failover/unit_state.h"

/* What the client's sessions have left in the agreed log. */
struct effects {
    uint8_t rows, rows_twice;
    uint8_t drawn;
    uint8_t position; /* of the last commit, or else the end of the log */
    unsigned setval_count;
};

uint8_t
row_read_by(char statement)
{
    return statement == 'x' ? ROW_X : statement == 'y' ? ROW_Y : 0;
}

uint8_t
row_written_by(char statement)
{
    return statement == 'X' ? ROW_X : statement == 'Y' ? ROW_Y : 0;
}

unsigned
setup_count(const struct unit_setup *setup, char statement)
{
    unsigned count = 0;
    for (unsigned i = 0; i < UNITS_MAX && setup->units[i] != NULL; i++) {
        for (const char *at = setup->units[i]; *at != '\0'; at++) {
            count += *at == statement;
        }
    }
    return count;
}

static struct effects
effects_of(const struct model_log *log)
{
    struct effects effects = {.position = log->agreed};
    for (uint8_t i = 0; i < log->agreed; i++) {
        const struct model_entry *entry = &log->entries[i];
        effects.setval_count += entry->kind == MODEL_SETVAL;
        if (entry->kind == MODEL_COMMIT && entry->owner != 0) {
            effects.rows_twice |= effects.rows & entry->rows;
            effects.rows |= entry->rows;
            effects.drawn = entry->drawn;
            effects.position = i;
        }
    }
    return effects;
}

static bool
explains_answers(const struct step *step, uint8_t snapshot)
{
    const struct unit_setup *setup = step->setup;
    const struct unit_state *state = step->state;
    bool explains = true;
    for (unsigned i = 0; i < state->router.hand_no; i++) {
        for (const char *at = setup->units[i]; *at != '\0'; at++) {
            explains &= row_read_by(*at) == 0 ||
                        model_log_version(&state->log, row_read_by(*at), snapshot) ==
                            state->router.record[i].version;
        }
    }
    return explains;
}

/* One snapshot gives all the client's answers, and has every earlier write to its rows. */
static bool
is_isolated(const struct step *step, const struct effects *effects)
{
    const struct unit_state *state = step->state;
    for (uint8_t snapshot = model_log_version(&state->log, effects->rows, effects->position);
         snapshot <= effects->position; snapshot++) {
        if (explains_answers(step, snapshot)) {
            return true;
        }
    }
    return false;
}

static void
check_outcome(struct step *step, const struct effects *effects)
{
    const struct unit_setup *setup = step->setup;
    const struct unit_state *state = step->state;
    const unsigned all_rows =
        (setup_count(setup, 'X') > 0 ? ROW_X : 0) | (setup_count(setup, 'Y') > 0 ? ROW_Y : 0);
    const uint8_t told = state->router.stage;
    step_require(step, INVARIANT_TRUTH,
                 told == ROUTER_COMMITTED ? effects->rows == all_rows
                 : told == ROUTER_FAILED  ? effects->rows == 0
                                          : effects->rows != 0);
    const bool is_alone =
        !setup->may_fail && !state->has_rival_committed && state->fault_count <= 1;
    const bool is_spared = all_rows == 0 && !state->has_unplanned_fault;
    step_require(step, INVARIANT_UNNOTICED,
                 told == ROUTER_COMMITTED || !(is_alone || is_spared));
}

void
unit_check(struct step *step)
{
    const struct unit_setup *setup = step->setup;
    const struct unit_state *state = step->state;
    const struct router *router = &state->router;
    const struct effects effects = effects_of(&state->log);
    step_require(step, INVARIANT_ONCE,
                 effects.rows_twice == 0 && effects.setval_count <= 1 &&
                     router->kept.lock_count <= 1 && router->kept.fetch_count <= 1);
    step_require(step, INVARIANT_ONE_REPEAT, state->run_count <= 2);
    step_require(step, INVARIANT_ISOLATION,
                 setup->is_read_committed || is_isolated(step, &effects));
    for (unsigned i = 0; i < router->hand_no && effects.rows != 0; i++) {
        step_require(step, INVARIANT_SAME_DRAWS,
                     router->record[i].drawn == 0 || router->record[i].drawn == effects.drawn);
    }
    if (router->stage >= ROUTER_COMMITTED) {
        check_outcome(step, &effects);
    }
}
