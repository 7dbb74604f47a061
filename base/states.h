/* states.h: a state machine as a table of its legal transitions.
 *
 * Promises: states_next() gives the state that the table names for a state and an event.
 * Fails:    an event that is not legal in the state is a bug: the process stops and names both.
 *           Callers therefore check input before they make an event of it.
 * Thread:   any; a machine is constant, and its owner keeps the current state.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The set of one state; sets are joined with |. A machine has 32 states at most. */
#define FROM(state) (UINT32_C(1) << (state))

struct state_transition {
    unsigned event;
    uint32_t from;
    unsigned to;
};

struct state_machine {
    const char *name;
    const struct state_transition *transitions;
    size_t transition_count;
};

bool states_allow(const struct state_machine *machine, unsigned state, unsigned event);
unsigned states_next(const struct state_machine *machine, unsigned state, unsigned event);
